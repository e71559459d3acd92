/* SPDX-License-Identifier: BSD-2-Clause */
/* test-tags: long-runner */
/* Inputs and expected outputs that are stored files, and large outputs for checkers. */

#include "config.h"

#include <fcntl.h>
#include <stdlib.h>
#include <sys/stat.h>

#include "base/cleanup.h"
#include "base/util.h"
#include "processes.h"
#include "runner/runner_int.h"

#define ECHO MAIN("System.in.transferTo(System.out); System.out.flush();")

enum { LINES = 400000, LINE_LEN = 8, OUTPUT_KB = 16 }; /* far beyond pipes and pieces */

static struct fixture f;
static char dir[] = "/tmp/jsl-data-XXXXXX";
/* The first byte of a file's hash is its index. */
static struct jsl_stored_file files[2];
static char paths[JSL_COUNT(files)][64];
static int n_held;

static int get_file(void *arg, const struct jsl_stored_file *file,
		    jsl_runner_file_fn done, void *tag, void **ret_handle)
{
	*ret_handle = arg;
	n_held++;
	done(tag, 0, paths[file->sha256[0]], NULL);
	return 0;
}

static void release_file(void *arg, void *handle)
{
	(void)arg;
	(void)handle;
	n_held--;
}

static bool begin(void)
{
	struct jsl_runner_opts opts = JSL_RUNNER_OPTS_INIT;

	opts.slots = 1;
	opts.limits.wall_ms = opts.limits.cpu_ms = 120000;
	opts.limits.output_kb = OUTPUT_KB;
	opts.get_file = get_file;
	opts.release_file = release_file;
	opts.files_arg = &f;
	memcpy(strrchr(dir, '-'), "-XXXXXX", 7);
	ck_assert_ptr_nonnull(mkdtemp(dir));
	ck_assert_int_eq(chmod(dir, 0755), 0);
	opts.unpack_dir = dir; /* so finish() notices what a spool leaves */
	if (!fixture_init_opts(&f, &opts)) {
		rmdir(dir);
		return false;
	}
	for (size_t i = 0; i < JSL_COUNT(files); i++)
		snprintf(paths[i], sizeof(paths[i]), "%s/%zu", dir, i);
	jsl_runner_warm(f.runner, true);
	return true;
}

static void finish(void)
{
	pid_t pids[PIDS_MAX];

	fixture_deinit(&f);
	ck_assert_int_eq(n_held, 0);
	ck_assert_int_eq(descendants(getpid(), pids, 0), 0);
	for (size_t i = 0; i < JSL_COUNT(files); i++)
		unlink(paths[i]);
	ck_assert_int_eq(rmdir(dir), 0);
}

static const struct jsl_stored_file *put(uint8_t index, const char *text)
{
	FILE *out = fopen(paths[index], "we");

	ck_assert_ptr_nonnull(out);
	fputs(text, out);
	fclose(out);
	files[index] = (struct jsl_stored_file){.sha256 = {index}, .size = strlen(text)};
	return &files[index];
}

static void give(const char *input, const char *expected)
{
	f.input_file = input != NULL ? put(0, input) : NULL;
	f.expected_file = expected != NULL ? put(1, expected) : NULL;
}

/* Returns LINES numbers (given), each on a line. */
static char *numbers(void)
{
	char *text = malloc(LINES * LINE_LEN + 1);

	for (int i = 0; i < LINES; i++)
		sprintf(text + i * LINE_LEN, "%07d\n", i);
	return text;
}

static void expect(enum jsl_status status, uint64_t wrong_line)
{
	ck_assert_msg(f.status == status, "%s: %s", jsl_status_str(f.status), f.message);
	ck_assert_uint_eq(f.numbers.compared, 1);
	ck_assert_uint_eq(f.numbers.wrong_line, wrong_line);
}

START_TEST(s10_a_large_output_gets_its_verdict)
{
	jsl_autofree char *text = numbers();

	if (!begin())
		return;
	give(text, text);
	run(&f, ECHO);
	expect(JSL_STATUS_OK, 0);
	ck_assert(f.truncated && f.output_len == OUTPUT_KB << 10);
	ck_assert_mem_eq(f.output, text, f.output_len);
	text[(LINES - 1) * LINE_LEN] = '1';
	put(0, text);
	run(&f, ECHO);
	expect(JSL_STATUS_OK, LINES);
	text[LINE_LEN] = '1'; /* the rest is no reason for a limit */
	put(0, text);
	run(&f, ECHO);
	expect(JSL_STATUS_OK, 2);
	finish();
}
END_TEST

START_TEST(s10_the_spec_chooses_what_is_compared_and_how)
{
	if (!begin())
		return;
	give("1.0004\n\n2", "1 2 ");
	f.compare = JSL_COMPARE_WORDS;
	f.tolerance = 1e-3;
	run(&f, ECHO);
	expect(JSL_STATUS_OK, 0);
	ck_assert(!f.truncated);
	f.compare = JSL_COMPARE_EXACT;
	give("", "");
	run(&f, ECHO);
	expect(JSL_STATUS_OK, 0);
	give(NULL, "a\nb");
	run(&f, "public class R { public String run() {"
		" System.out.print(\"other\"); return \"a\\nb\"; } }");
	expect(JSL_STATUS_OK, 0);
	run(&f, MAIN("System.out.print(\"a\\n\"); System.exit(3);"));
	expect(JSL_STATUS_NONZERO_EXIT, 2);
	finish();
}
END_TEST

START_TEST(wrong_and_uncompared_outputs_have_a_limit)
{
	jsl_autofree char *text = numbers();

	if (!begin())
		return;
	give(text, "x\nx\n"); /* it never reads that input */
	run(&f, MAIN("for (;;) System.out.println('x');"));
	expect(JSL_STATUS_OUTPUT_LIMIT, 3);
	give(text, NULL);
	run(&f, ECHO);
	ck_assert(f.status == JSL_STATUS_OUTPUT_LIMIT && f.numbers.compared == 0);
	finish();
}
END_TEST

START_TEST(a_cut_file_is_not_the_fault_of_the_program)
{
	if (!begin())
		return;
	for (size_t i = 0; i < JSL_COUNT(files); i++) {
		give("abc", "abc");
		files[i].size++;
		run(&f, ECHO);
		ck_assert_int_eq(f.status, JSL_STATUS_INTERNAL);
		ck_assert_ptr_nonnull(strstr(f.message, "could not read"));
		ck_assert_ptr_nonnull(strstr(f.log, "after 3 of 4 bytes"));
	}
	finish();
}
END_TEST

/* A named pipe stands for a disk that answers when the test wants it. */
static void make_slow(uint8_t index)
{
	ck_assert(unlink(paths[index]) == 0 && mkfifo(paths[index], 0600) == 0);
}

/* The runner reads no further output, so its memory is bounded. */
static void wait_until_held(const struct jsl_runner_job *job)
{
	while (job->state != JSL_JOB_RUNNING ||
	       event_pending(&job->attempt.vm->out.ev, EV_READ, NULL)) {
		ck_assert_int_eq(event_base_loop(f.base, EVLOOP_ONCE), 0);
		ck_assert(f.n_done == 0 && job->state <= JSL_JOB_RUNNING);
	}
	ck_assert_int_ge(job->attempt.vm->out.fd, 0);
}

static void answer_late(uint8_t index, const char *text)
{
	jsl_autoclose int fd = open(paths[index], O_WRONLY | O_CLOEXEC);

	ck_assert_int_eq(fcntl(fd, F_SETFL, O_NONBLOCK), 0);
	for (size_t left = strlen(text); left > 0;) {
		ssize_t n = write(fd, text, left);

		ck_assert(n > 0 || errno == EAGAIN);
		text += n > 0 ? n : 0;
		left -= n > 0 ? (size_t)n : 0;
		ck_assert_int_ge(event_base_loop(f.base, EVLOOP_NONBLOCK), 0);
	}
}

START_TEST(f6_the_loop_never_waits_for_the_disk)
{
	jsl_autofree char *text = numbers();
	struct jsl_runner_job *job;

	if (!begin())
		return;
	give(text, text);
	make_slow(1);
	job = submit(&f, ECHO, strlen(ECHO));
	wait_until_held(job);
	jsl_runner_cancel(f.runner, job);
	finish();
	ck_assert(begin());
	give(text, text);
	make_slow(1);
	wait_until_held(submit(&f, ECHO, strlen(ECHO)));
	answer_late(1, text);
	wait_done(&f, 1);
	expect(JSL_STATUS_OK, 0);
	finish();
}
END_TEST

/* ---- checkers ---- */

#define SAME_AS_INPUT                                                                    \
	MAIN("byte[] in = new java.io.FileInputStream(args[0]).readAllBytes();"          \
	     "System.exit(java.util.Arrays.equals(in, System.in.readAllBytes()) ? 42 : " \
	     "43);")

static void expect_verdict(enum jsl_status status, enum jsl_verdict verdict)
{
	ck_assert_msg(f.status == status, "%s: %s", jsl_status_str(f.status), f.message);
	ck_assert_uint_eq(f.numbers.verdict, verdict);
}

START_TEST(s35_a_checker_reads_the_whole_output)
{
	jsl_autofree char *text = numbers();

	if (!begin())
		return;
	f.checker = SAME_AS_INPUT;
	give(text, NULL);
	run(&f, ECHO);
	expect_verdict(JSL_STATUS_OK, JSL_VERDICT_ACCEPTED);
	ck_assert(f.truncated && f.output_len == OUTPUT_KB << 10);
	run(&f, MAIN("System.in.transferTo(System.out); System.out.println();"));
	expect_verdict(JSL_STATUS_OK, JSL_VERDICT_REJECTED);
	give(text, "a short answer");
	run(&f, ECHO);
	expect_verdict(JSL_STATUS_OUTPUT_LIMIT, JSL_VERDICT_NONE);
	finish();
}
END_TEST

START_TEST(s35_a_returned_text_counts_in_place_of_stdout)
{
	jsl_autofree char *text = numbers();

	if (!begin())
		return;
	f.checker = SAME_AS_INPUT;
	give("text", text);
	run(&f, "public class R { public String run() {"
		"System.out.print(\"x\".repeat(99999)); return \"text\"; } }");
	expect_verdict(JSL_STATUS_OK, JSL_VERDICT_ACCEPTED);
	finish();
}
END_TEST

START_TEST(s35_a_checker_has_the_limits_of_the_runner)
{
	if (!begin())
		return;
	f.runner->host.limits.cpu_ms = 1000;
	f.limits.cpu_ms = 999;
	f.checker = MAIN("for (;;) System.out.println(\"debug\");");
	run(&f, MAIN(""));
	expect_verdict(JSL_STATUS_CHECKER_ERROR, JSL_VERDICT_NONE);
	ck_assert_str_eq(f.message,
			 "The checker failed: CPU time limit exceeded: 1000 ms");
	finish();
}
END_TEST

START_TEST(s35_a_full_disk_is_no_verdict)
{
	jsl_autofree char *text = numbers();

	if (!begin())
		return;
	f.runner->dirs.reserve_bytes = UINT64_C(1) << 60;
	f.checker = SAME_AS_INPUT;
	give(text, NULL);
	run(&f, ECHO);
	expect_verdict(JSL_STATUS_INTERNAL, JSL_VERDICT_NONE);
	ck_assert_ptr_nonnull(strstr(f.message, "No space left"));
	finish();
}
END_TEST

/* Returns a job whose checker runs, with a spool. */
static struct jsl_runner_job *start_checker(const char *text)
{
	struct jsl_runner_stats before;
	struct jsl_runner_job *job;

	f.checker = MAIN("Thread.sleep(999999);");
	give(text, NULL);
	jsl_runner_stats(f.runner, &before);
	job = submit(&f, ECHO, strlen(ECHO));
	wait_until_running(&f, before.pool_hits + before.pool_misses + 2);
	ck_assert_uint_eq(f.runner->jobs.n_active, 1);
	return job;
}

START_TEST(s35_a_checker_ends_with_its_job)
{
	jsl_autofree char *text = numbers();

	if (!begin())
		return;
	jsl_runner_cancel(f.runner, start_checker(text));
	ck_assert(f.runner->jobs.n_active == 0 && jsl_list_empty(&f.runner->jobs.active));
	(void)start_checker(text);
	ck_assert_int_eq(f.n_done, 0);
	finish();
}
END_TEST

SUITE_MAIN("runner_data", s10_a_large_output_gets_its_verdict,
	   s10_the_spec_chooses_what_is_compared_and_how,
	   wrong_and_uncompared_outputs_have_a_limit,
	   a_cut_file_is_not_the_fault_of_the_program,
	   f6_the_loop_never_waits_for_the_disk, s35_a_checker_reads_the_whole_output,
	   s35_a_returned_text_counts_in_place_of_stdout,
	   s35_a_checker_has_the_limits_of_the_runner, s35_a_full_disk_is_no_verdict,
	   s35_a_checker_ends_with_its_job)
