/* SPDX-License-Identifier: BSD-2-Clause */
/* test-tags: long-runner */
/* The place of a volume in each layout, and the deployed files that it hides. */

#include "config.h"

#include <sched.h>
#include <stdarg.h>
#include <sys/mount.h>

#include "volume_fixture.h"

#define HIDES "hides deployed files"

static char shelf[] = "/tmp/jsl-places-XXXXXX", jar_path[64];
static struct jsl_stored_file jar = {.name = "app.jar"};
static const char *const here[] = {"."};
static const struct jsl_file files[] = {{"data/seed", {"seed", 4}},
					{"other", {"other", 5}}};

#define AS_DIRECTORY \
	.archive = &jar, .application = 1, .class_path = here, .n_class_path = 1

__attribute__((format(printf, 1, 2))) static void shell(const char *fmt, ...)
{
	char command[1024];
	va_list ap;

	va_start(ap, fmt);
	vsnprintf(command, sizeof(command), fmt, ap);
	va_end(ap);
	ck_assert_msg(system(command) == 0, "%s", command);
}

static int get_file(void *arg, const struct jsl_stored_file *file,
		    jsl_runner_file_fn done, void *tag, void **ret_handle)
{
	(void)file;
	*ret_handle = arg;
	done(tag, 0, jar_path, NULL);
	return 0;
}

static void release_file(void *arg, void *handle)
{
	(void)arg;
	(void)handle;
}

/** Besides H, the jar has the files conf/a, data/packed and plain. */
static void make_jar(void)
{
	const char *home = f.runner->host.jdk.home;
	char path[64];
	struct stat st;
	FILE *out;

	snprintf(path, sizeof(path), "%s/H.java", shelf);
	snprintf(jar_path, sizeof(jar_path), "%s/app.jar", shelf);
	out = fopen(path, "we");
	ck_assert_ptr_nonnull(out);
	fputs(volume_source, out);
	fclose(out);
	shell("cd %s && %s/bin/javac -d in H.java && cd in && mkdir conf data && "
	      "printf a >conf/a && : >data/packed && : >plain && "
	      "%s/bin/jar cfe ../app.jar H . && chmod 644 ../app.jar",
	      shelf, home, home);
	ck_assert_int_eq(stat(jar_path, &st), 0);
	jar.size = (uint64_t)st.st_size;
}

static void make_shelf(void)
{
	memcpy(strrchr(shelf, '-'), "-XXXXXX", 7);
	ck_assert_ptr_nonnull(mkdtemp(shelf));
	ck_assert_int_eq(chmod(shelf, 0755), 0);
}

static bool begin_in(enum jsl_isolation isolation, const char *unpack_dir)
{
	struct jsl_runner_opts opts = JSL_RUNNER_OPTS_INIT;

	opts.isolation = isolation;
	opts.application_native = 1;
	opts.get_file = get_file;
	opts.release_file = release_file;
	opts.files_arg = &f;
	opts.unpack_dir = unpack_dir;
	if (!begin_with(opts)) {
		remove_dir(shelf);
		return false;
	}
	make_jar();
	return true;
}

/** The instance sees the volume at @path, and nothing else has been written there. */
static void expect_volume(const char *path, bool hides)
{
	const char *warning = jsl_instance_warning(t.i);
	char target[128];

	snprintf(target, sizeof(target), "/list?%s", path);
	expect_body(&t, target, "[]");
	snprintf(target, sizeof(target), "/put?%s/f", path);
	expect_body(&t, target, "fine");
	ck_assert_int_eq(size_of("f"), 4);
	shell("rm %s/f", volume_dir);
	ck_assert_msg((warning != NULL) == hides, "%s: %s", path, t.log);
	if (!hides)
		return;
	expect_part(warning, HIDES);
	expect_part(t.log, HIDES);
}

static void check_relative_places(void)
{
	START("data", .files = files, .n_files = 2);
	expect_volume("data", true);
	expect_body(&t, "/get?other", "other");
	START("data", .archive = &jar, .files = files + 1, .n_files = 1);
	expect_volume("data", true);
	expect_body(&t, "/get?conf/a", "a");
	START("conf/db", .archive = &jar);
	expect_volume("conf/db", false);
	expect_body(&t, "/get?conf/a", "a");
	START("data", .archive = &jar, .server = 1, .stored_files = &jar,
	      .n_stored_files = 1);
	expect_volume("data", false);
	START("app.jar/x", .stored_files = &jar, .n_stored_files = 1);
	expect_volume("app.jar/x", true);
	START("data", AS_DIRECTORY, .files = files, .n_files = 2);
	expect_volume("data", true);
	START("plain/db", AS_DIRECTORY);
	expect_volume("plain/db", true);
	START("conf/new/db", AS_DIRECTORY);
	expect_volume("conf/new/db", false);
	expect_body(&t, "/list?conf", "[a, new]");
	expect_body(&t, "/put?conf/b", "fine");
}

static void check_absolute_places(const char *view_type)
{
	START("/var/task/data", .archive = &jar);
	expect_volume("data", true);
	expect_part(get(&t, "/put?conf/b").body, "Read-only");
	expect_part(get(&t, "/mount?/var/task").body, view_type);
	START("/tmp/data", .files = files, .n_files = 2);
	expect_volume("data", true);
	START("/tmp/data", AS_DIRECTORY, .native = 1);
	expect_volume("/tmp/data", false);
	ck_assert_ptr_null(strstr(get(&t, "/mount?/tmp/data").body, "noexec"));
	START("/var/lib/donn\xc3\xa9\x65s", AS_DIRECTORY);
	expect_volume("/var/lib/donn%C3%A9es", false);
}

/** No honest unpacker makes links, so the test adds one to the open bundle. */
static void check_link_in_the_way(void)
{
	const struct jsl_runner__bundle *b;

	jsl_instance_kill(t.i);
	wait_end(&t);
	launch("link/db", (struct jsl_spec){AS_DIRECTORY});
	wait_for_need();
	b = jsl_runner__job_of(f.runner->jobs.active.next)->bundle;
	shell("ln -s conf %s/link", b->task);
	give_volume(0);
	wait_ready(&t);
	expect_volume("link/db", false);
	expect_body(&t, "/list?conf", "[a]");
}

START_TEST(mounts_in_each_layout)
{
	make_shelf();
	if (!begin_in(JSL_ISOLATION_SANDBOX, shelf))
		return;
	check_relative_places();
	check_absolute_places("");
	check_link_in_the_way();
	finish();
	remove_dir(shelf);
}
END_TEST

/* The kernel refuses a third overlay on top of two others. */
START_TEST(mounts_in_each_layout_without_an_overlay)
{
	char second[64];

	if (geteuid() != 0 || unshare(CLONE_NEWNS) < 0) {
		skip_test("mounting needs root");
		return;
	}
	ck_assert_int_eq(mount(NULL, "/", NULL, MS_REC | MS_SLAVE, NULL), 0);
	make_shelf();
	ck_assert_int_eq(mount("tmpfs", shelf, "tmpfs", 0, "mode=0755"), 0);
	shell("cd %s && mkdir 0 1 2 u1 u2 w1 w2 && for n in 1 2; do mount -t overlay "
	      "-o lowerdir=$((n - 1)),upperdir=u$n,workdir=w$n overlay $n || exit; done",
	      shelf);
	snprintf(second, sizeof(second), "%s/2", shelf);
	if (begin_in(JSL_ISOLATION_SANDBOX, second)) {
		check_relative_places();
		check_absolute_places("tmpfs");
		check_link_in_the_way();
		finish();
	}
	ck_assert_int_eq(umount2(shelf, MNT_DETACH), 0);
	remove_dir(shelf);
}
END_TEST

START_TEST(needs_a_relative_path_without_a_sandbox)
{
	make_shelf();
	if (!begin_in(JSL_ISOLATION_NONE, shelf))
		return;
	check_relative_places();
	expect_body(&t, "/put?conf/new/db/f", "fine");
	jsl_instance_stop(t.i);
	wait_end(&t);
	ck_assert_int_eq(size_of("f"), 4); /* it survives the JVM's own directory */
	launch("/data", (struct jsl_spec){0});
	wait_end(&t);
	expect_part(t.message, "relative to the working directory");
	ck_assert(!t.needs_volume);
	finish();
	remove_dir(shelf);
}
END_TEST

SUITE_MAIN("runner_volume_places", mounts_in_each_layout,
	   mounts_in_each_layout_without_an_overlay,
	   needs_a_relative_path_without_a_sandbox)
