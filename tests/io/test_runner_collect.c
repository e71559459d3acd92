/* SPDX-License-Identifier: BSD-2-Clause */
/* test-tags: long-runner */
/* The files that a job collects, from its sandbox to put_file and into its result. */

#include "config.h"

#include <errno.h>
#include <stdlib.h>

#include "base/util.h"
#include "processes.h"
#include "runner/runner_int.h"
#include "spec/output_file.h"

#define PROGRAM(body)	  "import java.io.*; import java.nio.file.*;" MAIN(body)
#define WRITE(name, text) "Files.writeString(Path.of(\"" name "\"), \"" text "\");"

enum { OWNER = 7, DISK_MB = 2 };

static struct fixture f;
static enum { AT_ONCE, LATER, REFUSE, FAIL } way;
static struct {
	jsl_runner_put_fn done;
	void *tag;
} waiting;
static int n_held;
static char seen[2048]; /* "NAME SIZE FIRST-BYTE" or "NAME SIZE ERROR", line by line */

/* The hash of a file is its first bytes. */
static int put_file(void *arg, const struct jsl_runner_collected *file,
		    jsl_runner_put_fn done, void *tag, void **ret_handle)
{
	uint8_t sha256[JSL_SHA256_LEN] = {0};

	ck_assert_uint_eq(file->owner, OWNER);
	ck_assert_int_gt(pread(file->fd, sha256, sizeof(sha256) - 1, 0), 0);
	if (way == FAIL)
		return -ENOMEM;
	*ret_handle = arg;
	n_held++;
	waiting.done = done;
	waiting.tag = tag;
	if (way != LATER)
		done(tag, way == AT_ONCE ? sha256 : NULL, "no room");
	return 0;
}

static void release_put(void *arg, void *handle)
{
	ck_assert_ptr_eq(arg, handle);
	n_held--;
}

static void on_done(void *arg, const struct jsl_result *r)
{
	size_t len = 0;

	(void)arg;
	seen[0] = '\0';
	for (size_t i = 0; i < r->n_outputs; i++)
		len += (size_t)snprintf(seen + len, sizeof(seen) - len, "%s %d %s%s\n",
					r->outputs[i].name, (int)r->outputs[i].size,
					(const char *)r->outputs[i].sha256,
					r->outputs[i].error);
	f.status = r->status;
	f.n_done++;
	event_base_loopbreak(f.base);
}

static bool begin(enum jsl_isolation isolation, bool keeps)
{
	struct jsl_runner_opts opts = JSL_RUNNER_OPTS_INIT;

	opts.slots = 1;
	opts.isolation = isolation;
	opts.limits.wall_ms = opts.limits.cpu_ms = 120000;
	opts.limits.disk_mb = DISK_MB;
	opts.limits.output_kb = 1;
	opts.put_file = keeps ? put_file : NULL;
	opts.release_put = keeps ? release_put : NULL;
	opts.put_arg = &f;
	way = AT_ONCE;
	return fixture_init_opts(&f, &opts);
}

static void finish(void)
{
	fixture_deinit(&f);
	ck_assert_int_eq(n_held, 0);
}

/* @names ends with NULL. */
static int start(const char *source, const char *const *names,
		 struct jsl_runner_job **ret_job)
{
	struct jsl_bytes text = {source, strlen(source)};
	struct jsl_spec spec = {.sources = &text,
				.n_sources = 1,
				.collect = names,
				.collect_owner = OWNER};

	while (names[spec.n_collect] != NULL)
		spec.n_collect++;
	return jsl_runner_run(f.runner, &spec, on_done, NULL, ret_job);
}

#define NAMES(...) ((const char *const[]){__VA_ARGS__, NULL})

static void collect(const char *source, const char *const *names, enum jsl_status status)
{
	struct jsl_runner_job *job;

	ck_assert_int_eq(start(source, names, &job), 0);
	wait_done(&f, f.n_done + 1);
	ck_assert_str_eq(jsl_status_str(f.status), jsl_status_str(status));
}

#define NOT_REGULAR "it is not a regular file, or its name leads through a link\n"

START_TEST(f7_only_regular_files_of_the_program_are_taken)
{
	static const enum jsl_isolation both[] = {JSL_ISOLATION_SANDBOX,
						  JSL_ISOLATION_NONE};

	for (size_t i = 0; i < JSL_COUNT(both) && begin(both[i], true); i++) {
		collect(PROGRAM("new File(\"d\").mkdir();" WRITE("d/a", "first")
					WRITE("empty", "") WRITE("shut", "x") WRITE(
						"last",
						"z") "new "
						     "File(\"shut\").setReadable(false, "
						     "false);"
						     "Files.createSymbolicLink(Path.of("
						     "\"link\"), Path.of(\"last\"));"
						     "Files.createSymbolicLink(Path.of("
						     "\"way\"), Path.of(\"d\"));"),
			NAMES("d/a", "missing", "last/below", "empty", "link", "way/a",
			      "d", "shut", "last"),
			JSL_STATUS_OK);
		ck_assert_str_eq(seen,
				 "d/a 5 first\nempty 0 \nlink 0 " NOT_REGULAR
				 "way/a 0 " NOT_REGULAR "d 0 " NOT_REGULAR
				 "shut 0 the worker cannot read the file\nlast 1 z\n");
		finish();
	}
}
END_TEST

#define TOO_LARGE \
	"the collected files together have more than 2 MB, the limit of disk-mb\n"

START_TEST(f7_holes_and_hard_links_count_in_full)
{
	if (!begin(JSL_ISOLATION_SANDBOX, true))
		return;
	collect(PROGRAM(WRITE("a", "a") WRITE("b", "b") WRITE(
			"small",
			"s") "new RandomAccessFile(\"a\", \"rw\").setLength(1500000);"
			     "new RandomAccessFile(\"b\", \"rw\").setLength(1500000);"
			     "Files.createLink(Path.of(\"twin\"), Path.of(\"a\"));"),
		NAMES("a", "twin", "b", "small"), JSL_STATUS_OK);
	ck_assert_str_eq(seen,
			 "a 1500000 a\ntwin 0 " TOO_LARGE "b 0 " TOO_LARGE "small 1 s\n");
	finish();
}
END_TEST

START_TEST(a_program_that_fails_keeps_its_files)
{
	if (!begin(JSL_ISOLATION_SANDBOX, true))
		return;
	collect(PROGRAM(WRITE("out", "so far") "for (;;) System.out.println();"),
		NAMES("out"), JSL_STATUS_OUTPUT_LIMIT);
	ck_assert_str_eq(seen, "out 6 so far\n");
	collect(PROGRAM("nonsense"), NAMES("out"), JSL_STATUS_COMPILE_ERROR);
	ck_assert_str_eq(seen, "");
	finish();
}
END_TEST

static const char writer[] = PROGRAM(WRITE("out", "7"));

START_TEST(a_file_that_is_not_kept_has_its_cause)
{
	struct jsl_runner_job *job;

	if (!begin(JSL_ISOLATION_SANDBOX, true))
		return;
	ck_assert_int_eq(start(writer, NAMES("../out"), &job), -EINVAL);
	ck_assert_int_eq(start(writer, NAMES("/etc/passwd"), &job), -EINVAL);
	way = REFUSE;
	collect(writer, NAMES("out"), JSL_STATUS_OK);
	ck_assert_str_eq(seen, "out 1 no room\n");
	way = FAIL;
	collect(writer, NAMES("out"), JSL_STATUS_OK);
	ck_assert_ptr_nonnull(strcasestr(seen, "memory"));
	finish();
	ck_assert(begin(JSL_ISOLATION_SANDBOX, false));
	collect(writer, NAMES("out"), JSL_STATUS_OK);
	ck_assert_str_eq(seen, "out 1 this worker keeps no files\n");
	finish();
}
END_TEST

static struct jsl_runner_job *start_and_hold(void)
{
	struct jsl_runner_job *job;
	struct jsl_runner_stats stats;

	way = LATER;
	ck_assert_int_eq(start(writer, NAMES("out"), &job), 0);
	while (n_held == 0)
		event_base_loop(f.base, EVLOOP_ONCE);
	jsl_runner_stats(f.runner, &stats);
	ck_assert_uint_eq(stats.running, 1);
	return job;
}

START_TEST(a_job_waits_in_its_slot_for_the_answer)
{
	if (!begin(JSL_ISOLATION_SANDBOX, true))
		return;
	jsl_runner_cancel(f.runner, start_and_hold());
	ck_assert_int_eq(n_held, 0);
	(void)start_and_hold();
	ck_assert_int_eq(f.n_done, 0);
	waiting.done(waiting.tag, (const uint8_t[JSL_SHA256_LEN]){"late"}, NULL);
	wait_done(&f, 1);
	ck_assert_str_eq(seen, "out 1 late\n");
	(void)start_and_hold();
	finish();
}
END_TEST

struct search {
	const struct jsl_runner_job *job;
	struct event *timer;
};

static int find_timer(const struct event_base *base, const struct event *ev, void *arg)
{
	struct search *s = arg;

	(void)base;
	if (event_get_callback_arg(ev) == s->job->upload)
		s->timer = (struct event *)ev;
	return 0;
}

/* The test fires the timer, in place of a wait. */
START_TEST(f7_a_job_waits_only_until_its_deadline)
{
	struct timeval now, due;
	struct search s = {0};

	if (!begin(JSL_ISOLATION_SANDBOX, true))
		return;
	s.job = start_and_hold();
	event_base_foreach_event(f.base, find_timer, &s);
	ck_assert(s.timer != NULL && event_pending(s.timer, EV_TIMEOUT, &due));
	event_base_gettimeofday_cached(f.base, &now);
	ck_assert_int_le(due.tv_sec - now.tv_sec, JSL_OUTPUT_STORE_MS / 1000 + 1);
	event_active(s.timer, EV_TIMEOUT, 0);
	wait_done(&f, 1);
	ck_assert_int_eq(f.status, JSL_STATUS_OK);
	ck_assert_str_eq(seen, "out 1 storing the file took too long\n");
	ck_assert(n_held == 0 && f.runner->jobs.n_active == 0);
	finish();
}
END_TEST

SUITE_MAIN("runner_collect", f7_only_regular_files_of_the_program_are_taken,
	   f7_holes_and_hard_links_count_in_full, a_program_that_fails_keeps_its_files,
	   a_file_that_is_not_kept_has_its_cause, a_job_waits_in_its_slot_for_the_answer,
	   f7_a_job_waits_only_until_its_deadline)
