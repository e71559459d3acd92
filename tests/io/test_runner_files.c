/* SPDX-License-Identifier: BSD-2-Clause */
/* test-tags: ci */
/*
 * How a runner asks the application for stored files, and gives them back.
 * tests/integration/jars has what programs do with them.
 */

#include "config.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include <jsl/err.h>

#include "../lib/suite.h"
#include "runner/runner_int.h"
#include "runner_fixture.h"

/** A source that answers when the test says so. */
struct source {
	int refusal; /* of get_file */
	int n_asked, n_held;
	jsl_runner_file_fn done; /* of the last question */
	void *tag;
};

struct world {
	struct fixture f;
	struct source source;
	bool ended, frees_runner;
	enum jsl_status status;
	char text[256]; /* the message and the output */
};

static const char program[] =
	"public class A { public static void main(String[] a) throws Exception {"
	"System.out.print(java.nio.file.Files.readString(java.nio.file.Path.of(\"d/"
	"f\")));"
	"} }";
static const struct jsl_bytes source_file = {program, sizeof(program) - 1};
static const struct jsl_stored_file file = {"d/f", {0xab}, 4};
static const struct jsl_spec with_file = {.sources = &source_file,
					  .n_sources = 1,
					  .stored_files = &file,
					  .n_stored_files = 1};
static const struct jsl_spec with_archive = {.archive = &file};

static int get_file(void *arg, const struct jsl_stored_file *wanted,
		    jsl_runner_file_fn done, void *tag, void **ret_handle)
{
	struct source *s = arg;

	ck_assert_mem_eq(wanted->sha256, file.sha256, sizeof(file.sha256));
	s->n_asked++;
	if (s->refusal != 0)
		return s->refusal;
	s->n_held++;
	s->done = done;
	s->tag = tag;
	*ret_handle = s;
	return 0;
}

static void release_file(void *arg, void *handle)
{
	struct source *s = arg;

	ck_assert_ptr_eq(handle, s);
	ck_assert_int_ge(--s->n_held, 0);
}

static bool begin(struct world *w)
{
	struct jsl_runner_opts opts = JSL_RUNNER_OPTS_INIT;

	memset(w, 0, sizeof(*w));
	opts.slots = 2;
	opts.get_file = get_file;
	opts.release_file = release_file;
	opts.files_arg = &w->source;
	return fixture_init_opts(&w->f, &opts);
}

static void end(struct world *w)
{
	fixture_deinit(&w->f);
	ck_assert_int_eq(w->source.n_held, 0);
}

static void on_done(void *arg, const struct jsl_result *r)
{
	struct world *w = arg;

	w->ended = true;
	w->status = r->status;
	snprintf(w->text, sizeof(w->text), "%s%.*s", r->message, (int)r->output.len,
		 r->output.len > 0 ? (const char *)r->output.data : "");
	if (!w->frees_runner)
		return;
	jsl_runner_free(w->f.runner);
	w->f.runner = NULL;
}

static void on_answer(void *arg, void *tag, const struct jsl_call_result *r)
{
	(void)arg;
	(void)tag;
	(void)r;
}

static struct jsl_runner_job *start(struct world *w, const struct jsl_spec *spec)
{
	struct jsl_runner_job *job;

	w->ended = false;
	ck_assert_int_eq(jsl_runner_run(w->f.runner, spec, on_done, w, &job), 0);
	event_base_loop(w->f.base, EVLOOP_NONBLOCK);
	return job;
}

static void expect_end(struct world *w, enum jsl_status status, const char *text)
{
	while (!w->ended)
		event_base_loop(w->f.base, EVLOOP_ONCE);
	ck_assert_msg(w->status == status && strstr(w->text, text) != NULL, "%s",
		      w->text);
	ck_assert_int_eq(w->source.n_held, 0);
}

START_TEST(f5_a_job_waits_for_its_file_and_then_gives_it_back)
{
	char path[] = "/tmp/jsl-test.XXXXXX";
	struct world w;
	int fd;

	if (!begin(&w))
		return;
	fd = mkstemp(path);
	ck_assert(write(fd, "data", 4) == 4 && fchmod(fd, 0444) == 0 && close(fd) == 0);
	start(&w, &with_file);
	ck_assert(!w.ended && w.source.n_held == 1);
	w.source.done(w.source.tag, 0, path, NULL);
	w.frees_runner = true;
	expect_end(&w, JSL_STATUS_OK, "data");
	ck_assert_int_eq(unlink(path), 0);
	end(&w);
}
END_TEST

START_TEST(a_file_that_cannot_be_had_is_named)
{
	struct world w;

	if (!begin(&w))
		return;
	start(&w, &with_archive);
	w.source.done(w.source.tag, -EIO, NULL, "no voter has it");
	expect_end(&w, JSL_STATUS_INTERNAL, "00: no voter has it");
	w.source.refusal = -ENOSPC;
	start(&w, &with_archive);
	expect_end(&w, JSL_STATUS_INTERNAL, "Could not get the file ab00");
	end(&w);
}
END_TEST

START_TEST(a_start_that_fails_with_files_does_not_pause_the_pool)
{
	char path[64]; /* only this process has it, so bubblewrap cannot mount it */
	struct world w;

	if (!begin(&w))
		return;
	snprintf(path, sizeof(path), "/proc/self/task/%d/comm", (int)getpid());
	start(&w, &with_archive);
	w.source.done(w.source.tag, 0, path, NULL);
	expect_end(&w, JSL_STATUS_NO_SANDBOX, path);
	ck_assert_uint_eq(w.f.runner->pool.fitness.not_before_us, 0);
	end(&w);
}
END_TEST

START_TEST(an_instance_fetches_no_input_and_no_expected_output)
{
	const struct jsl_spec spec = {.sources = &source_file,
				      .n_sources = 1,
				      .handler = "A",
				      .input_file = &file,
				      .expected_file = &file};
	struct jsl_instance_opts opts = JSL_INSTANCE_OPTS_INIT;
	struct jsl_instance *instance;
	struct world w;

	if (!begin(&w))
		return;
	opts.spec = &spec;
	opts.arg = &w;
	opts.on_answer = on_answer;
	opts.on_end = on_done;
	ck_assert_int_eq(jsl_instance_new(&instance, w.f.runner, &opts), 0);
	event_base_loop(w.f.base, EVLOOP_NONBLOCK);
	ck_assert_int_eq(w.source.n_asked, 0);
	jsl_instance_free(instance);
	end(&w);
}
END_TEST

START_TEST(f5_jobs_share_an_archive_until_the_last_is_cancelled)
{
	struct jsl_runner_job *first, *second;
	struct world w;

	if (!begin(&w))
		return;
	first = start(&w, &with_archive);
	second = start(&w, &with_archive);
	jsl_runner_cancel(w.f.runner, first);
	event_base_loop(w.f.base, EVLOOP_NONBLOCK);
	ck_assert(w.source.n_asked == 1 && w.source.n_held == 1);
	jsl_runner_cancel(w.f.runner, second);
	event_base_loop(w.f.base, EVLOOP_NONBLOCK);
	ck_assert_int_eq(w.source.n_held, 0);
	end(&w);
}
END_TEST

START_TEST(a_freed_runner_gives_all_files_back)
{
	const struct jsl_spec waiting = {.archive = &file, .jars = &file, .n_jars = 1};
	struct world w;

	if (!begin(&w))
		return;
	start(&w, &with_archive);
	start(&w, &with_file);
	start(&w, &waiting);
	ck_assert_int_eq(w.source.n_held, 2); /* a job without a slot asks for nothing */
	end(&w);
}
END_TEST

START_TEST(rule_8_the_name_of_a_stored_file_is_checked)
{
	const struct jsl_stored_file outside = {.name = "../f"};
	const struct jsl_spec spec = {
		.archive = &file, .stored_files = &outside, .n_stored_files = 1};
	struct jsl_runner_job *job;
	struct world w;

	if (!begin(&w))
		return;
	ck_assert_int_eq(jsl_runner_run(w.f.runner, &spec, on_done, &w, &job), -EINVAL);
	end(&w);
}
END_TEST

SUITE_MAIN("stored files of a runner", f5_a_job_waits_for_its_file_and_then_gives_it_back,
	   a_file_that_cannot_be_had_is_named,
	   a_start_that_fails_with_files_does_not_pause_the_pool,
	   an_instance_fetches_no_input_and_no_expected_output,
	   f5_jobs_share_an_archive_until_the_last_is_cancelled,
	   a_freed_runner_gives_all_files_back,
	   rule_8_the_name_of_a_stored_file_is_checked)
