/* SPDX-License-Identifier: BSD-2-Clause */
/* test-tags: ci */
/* The main class of a job, its files, its class path, and jobs that only compile. */

#include "config.h"

#include <libgen.h>
#include <stdlib.h>

#include <jsl/err.h>

#include "copies.h"
#include "processes.h"

#include "base/util.h"

static const char program[] =
	"package p; import java.nio.file.*;"
	"public class A { public static void main(String[] a) throws Exception {"
	" System.err.print(Path.of(\"\").toAbsolutePath());"
	" System.out.print(Files.readString(Path.of(\"d/..e/\\u00e4\"))"
	"  + Files.size(Path.of(\"big\")) + Files.size(Path.of(\"...\"))"
	"  + new String(System.in.readAllBytes())); } }"
	"class B { public static void main(String[] a) { System.out.print(\"B\"); } }"
	"class C {}";

static char zeros[12 << 20];

static bool start(struct fixture *f, enum jsl_isolation isolation)
{
	struct jsl_runner_opts opts = JSL_RUNNER_OPTS_INIT;

	opts.slots = 3;
	opts.isolation = isolation;
	return fixture_init_opts(f, &opts);
}

static void expect(struct fixture *f, enum jsl_status status, const char *message)
{
	run(f, program);
	ck_assert_msg(f->status == status, "%s %s%s", f->message, f->detail,
		      f->error_output);
	ck_assert_str_eq(f->message, message);
}

static void compile_three_at_once(struct fixture *f)
{
	struct jsl_runner_stats stats;

	f->compile_only = 1;
	for (int i = 0; i < 3; i++)
		submit(f, program, strlen(program));
	wait_done(f, 3);
	ck_assert_int_eq(f->status, JSL_STATUS_OK);
	ck_assert_int_eq(f->entry, JSL_ENTRY_NONE);
	jsl_runner_stats(f->runner, &stats);
	ck_assert_uint_eq(stats.compiles, 1);
	ck_assert_uint_eq(stats.compiler_starts, 1);
	ck_assert_uint_eq(stats.pool_starts, 0);
	f->compile_only = 0;
}

static void choose_main(struct fixture *f)
{
	f->main = "p.B";
	expect(f, JSL_STATUS_OK, "");
	ck_assert_str_eq(f->output, "B");
	f->main = "B";
	expect(f, JSL_STATUS_EXCEPTION, "Main class not found: B");
	ck_assert_str_eq(f->detail, "The sources declare p.A, p.B, p.C\n");
	f->main = "jsl.agent.Main";
	expect(f, JSL_STATUS_EXCEPTION, "Main class not found: jsl.agent.Main");
	f->main = "p.C";
	expect(f, JSL_STATUS_EXCEPTION, "Could not create and run instance of class");
	ck_assert_ptr_nonnull(strstr(f->detail, "p.C has no public static void main"));
	f->main = "";
}

/* The files are nearly as large as the heap. */
static void read_files(struct fixture *f)
{
	static const struct jsl_file files[] = {{"d/..e/\xc3\xa4", {"text ", 5}},
						{"big", {zeros, sizeof(zeros)}},
						{"...", {NULL, 0}}};

	f->files = files;
	f->n_files = 3;
	f->input = " input";
	f->limits = (struct jsl_limits){.disk_mb = 11};
	expect(f, JSL_STATUS_DISK_LIMIT, "Disk limit exceeded: 11 MB");
	f->limits = (struct jsl_limits){.memory_mb = 16};
	expect(f, JSL_STATUS_OK, "");
	ck_assert_str_eq(f->output, "text 125829120 input");
}

static void fail_to_write(struct fixture *f)
{
	/* Their bytes fit into 1 MB, but their pages do not. */
	static const struct jsl_file pages[] = {{"a", {zeros, 1}},
						{"b", {zeros, (1 << 20) - 1}}};
	static const struct jsl_file bad[] = {
		{.name = "a/b"}, {.name = "a"}, {.name = "\xff"}};

	f->limits = (struct jsl_limits){.inodes = 1};
	expect(f, JSL_STATUS_DISK_LIMIT, "Disk limit exceeded: 1 inodes");
	f->limits = (struct jsl_limits){.disk_mb = 1};
	f->files = pages;
	f->n_files = 2;
	expect(f, JSL_STATUS_DISK_LIMIT, "Disk limit exceeded: 1 MB");
	f->files = bad;
	expect(f, JSL_STATUS_EXCEPTION, "Could not create file: a");
	f->files = bad + 1;
	expect(f, JSL_STATUS_EXCEPTION, "Could not create file: \xef\xbf\xbd");
}

START_TEST(one_compilation_serves_every_main_class_and_all_files)
{
	struct jsl_runner_stats stats;
	struct fixture f;

	if (!start(&f, JSL_ISOLATION_SANDBOX))
		return;
	compile_three_at_once(&f);
	choose_main(&f);
	read_files(&f);
	fail_to_write(&f);
	jsl_runner_stats(f.runner, &stats);
	ck_assert_uint_eq(stats.compiles, 1);
	ck_assert_uint_eq(stats.starts_failed, 0);
	fixture_deinit(&f);
}
END_TEST

START_TEST(jobs_that_wait_for_a_failed_or_cancelled_twin_get_their_errors)
{
	static const char wrong[] = "class A {\nint i = \"\"; }";
	struct jsl_runner_job *first;
	struct fixture f;

	if (!start(&f, JSL_ISOLATION_SANDBOX))
		return;
	f.compile_only = 1;
	first = submit(&f, wrong, strlen(wrong));
	submit(&f, wrong, strlen(wrong));
	submit(&f, wrong, strlen(wrong));
	event_base_loop(f.base, EVLOOP_ONCE);
	jsl_runner_cancel(f.runner, first);
	wait_done(&f, 2);
	ck_assert_int_eq(f.status, JSL_STATUS_COMPILE_ERROR);
	ck_assert_uint_eq(f.line, 2);
	fixture_deinit(&f);
}
END_TEST

#define BODY(code)                                                     \
	"import java.nio.file.*; import java.util.*; public class A {" \
	" public static void main(String[] a) throws Exception {" code "} }"

static void expect_output(struct fixture *f, const char *source, const char *output)
{
	run(f, source);
	ck_assert_msg(f->status == JSL_STATUS_OK, "%s %s%s", f->message, f->detail,
		      f->error_output);
	ck_assert_str_eq(f->output, output);
}

/* tests/integration/java_surroundings.sh has many more of these questions. */
static void sees_itself(struct fixture *f)
{
	static const struct jsl_file words[] = {{"words", {"pear", 4}}};
	static const char source[] = BODY(
		"ClassLoader l = A.class.getClassLoader();"
		"System.out.print(List.of(l.getName(), Locale.getDefault(),"
		" javax.tools.ToolProvider.getSystemJavaCompiler() != null,"
		" new String(l.getResourceAsStream(\"words\").readAllBytes()),"
		" A.class.desiredAssertionStatus()));"
		"for (String p : System.getProperty(\"java.class.path\").split(\":\"))"
		" System.out.print(Arrays.toString(new java.io.File(p).list()));");

	f->limits = (struct jsl_limits){0};
	f->files = words;
	f->n_files = 1;
	expect_output(f, source, "[app, en_US, true, pear, false][A.class][words]");
	f->assertions = 1;
	expect_output(f, source, "[app, en_US, true, pear, true][A.class][words]");
	f->assertions = f->n_files = 0;
}

/** A program whose class has more than 1 MB. It fills the disk. Given. */
static char *large_program(void)
{
	char *text = NULL;
	size_t size;
	FILE *out = open_memstream(&text, &size);

	fputs("class B {", out);
	for (int i = 0; i < 20; i++)
		fprintf(out, "static final String S%d = \"%060000d\";", i, i);
	fputs("} class A { public static void main(String[] a) throws Exception {"
	      " java.nio.file.Files.write(java.nio.file.Path.of(\"all\"), new byte[1 << "
	      "20]);"
	      " System.out.print(new java.io.File(\"/jsl/classes/B.class\").length() >> "
	      "20);"
	      " System.out.print(new java.io.File(\"/jsl/classes/d\").mkdir()); } }",
	      out);
	ck_assert_int_eq(fclose(out), 0);
	return text;
}

START_TEST(a_program_has_a_real_class_path_and_all_of_its_limits)
{
	char *large = large_program();
	struct fixture f;

	if (start(&f, JSL_ISOLATION_SANDBOX)) {
		sees_itself(&f);
		f.limits = (struct jsl_limits){.disk_mb = 1, .inodes = 1};
		expect_output(&f, large, "1false");
		f.limits = (struct jsl_limits){.memory_mb = 64};
		expect_output(&f,
			      BODY("System.out.print(new byte[56 << 20].length >> 20);"),
			      "56");
		fixture_deinit(&f);
	}
	free(large);
}
END_TEST

/* The runner ends while a program runs. The program has named its directory in a file. */
static void free_running(struct fixture *f)
{
	char note[] = "/tmp/jsl-test-XXXXXX", dir[64] = "";
	int fd = mkstemp(note);
	const char *source = BODY(
		"Files.writeString(Path.of(new String(System.in.readAllBytes())),"
		" Path.of(\"..\").toRealPath().toString(), StandardOpenOption.WRITE);"
		"System.out.print(1); Thread.sleep(99999);");

	ck_assert_int_eq(fchmod(fd, 0666), 0);
	f->input = note;
	submit(f, source, strlen(source));
	while (pread(fd, dir, sizeof(dir) - 1, 0) == 0)
		ck_assert_int_eq(event_base_loop(f->base, EVLOOP_ONCE), 0);
	ck_assert_int_eq(access(dir, F_OK), 0);
	fixture_deinit(f);
	ck_assert_int_eq(access(dir, F_OK), -1);
	close(fd);
	unlink(note);
	f->input = NULL;
}

START_TEST(without_a_sandbox_a_job_has_a_directory_that_goes_with_it)
{
	struct jsl_runner_opts opts = JSL_RUNNER_OPTS_INIT;
	struct copies c;
	struct fixture f;

	copies_init(&c, 0755); /* the user of the job may not reach the build tree */
	opts.isolation = JSL_ISOLATION_NONE;
	opts.agent_jar = c.jar;
	opts.box = c.box;
	ck_assert(fixture_init_opts(&f, &opts));
	read_files(&f);
	ck_assert_ptr_nonnull(strstr(f.error_output, "/tmp/jsl-job-"));
	ck_assert_int_eq(access(dirname(f.error_output), F_OK), -1);
	sees_itself(&f);
	free_running(&f);
	copies_deinit(&c);
}
END_TEST

static void never(void *arg, const struct jsl_result *result)
{
	(void)arg;
	ck_abort_msg("%s", result->message);
}

START_TEST(names_that_leave_the_directory_are_refused)
{
	char longest[JSL_FILE_NAME_MAX + 2] = "";
	const char *names[] = {NULL,   "",     ".",	"..",	"/a",	"a/",
			       "a//b", "../a", "a/./b", "a/..", longest};
	struct jsl_bytes source = {program, strlen(program)};
	struct jsl_file file = {0};
	struct jsl_spec spec = {
		.sources = &source, .n_sources = 1, .files = &file, .n_files = 1};
	struct jsl_runner_job *job;
	struct fixture f;

	ck_assert(start(&f, JSL_ISOLATION_NONE));
	memset(longest, 'a', JSL_FILE_NAME_MAX + 1);
	for (size_t i = 0; i < JSL_COUNT(names); i++) {
		file.name = names[i];
		ck_assert_int_eq(jsl_runner_run(f.runner, &spec, never, NULL, &job),
				 -EINVAL);
	}
	file.name = longest + 1;
	ck_assert_int_eq(jsl_runner_run(f.runner, &spec, never, NULL, &job), 0);
	spec.n_files = JSL_SPEC_FILES_MAX + 1;
	ck_assert_int_eq(jsl_runner_run(f.runner, &spec, never, NULL, &job), JSL_E_LIMIT);
	fixture_deinit(&f);
}
END_TEST

SUITE_MAIN("main class and files", one_compilation_serves_every_main_class_and_all_files,
	   jobs_that_wait_for_a_failed_or_cancelled_twin_get_their_errors,
	   without_a_sandbox_a_job_has_a_directory_that_goes_with_it,
	   a_program_has_a_real_class_path_and_all_of_its_limits,
	   names_that_leave_the_directory_are_refused)
