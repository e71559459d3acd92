/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * An instance for tests; see instance_fixture.h. The callbacks check their order.
 */

#include "config.h"

#include <check.h>
#include <stdio.h>
#include <string.h>
#include <sys/vfs.h>

#include <linux/magic.h>

#include "../lib/skip.h"
#include "base/util.h"
#include "instance_fixture.h"
#include "runner/box/box_proto.h"

static void on_needs_volume(void *arg)
{
	struct instance *t = arg;

	ck_assert(!t->needs_volume && !t->ready && !t->ended);
	t->needs_volume = true;
}

static void on_ready(void *arg)
{
	struct instance *t = arg;

	ck_assert(!t->ready && !t->ended);
	t->ready = true;
}

static void on_draining(void *arg)
{
	struct instance *t = arg;

	ck_assert(t->ready && !t->draining && !t->ended);
	t->draining = true;
}

static void on_health(void *arg, bool healthy, const char *why)
{
	struct instance *t = arg;

	ck_assert(t->ready && !t->draining && healthy == t->unhealthy);
	t->unhealthy = !healthy;
	snprintf(t->health, sizeof(t->health), "%s", why);
}

void keep_degraded(void *arg, const char *why)
{
	struct instance *t = arg;

	ck_assert(t->ready && !t->draining && t->degraded[0] == '\0');
	snprintf(t->degraded, sizeof(t->degraded), "%s", why);
}

static void on_asleep(void *arg, const struct jsl_sleep_info *info)
{
	struct instance *t = arg;

	ck_assert(t->sleep == SLEEP_DUE && !t->draining);
	t->sleep = ASLEEP;
	t->image_bytes = info->image_bytes;
	t->may_retry = info->may_retry;
	snprintf(t->why, sizeof(t->why), "%s", info->why);
}

static void on_awake(void *arg)
{
	struct instance *t = arg;

	ck_assert(t->sleep == WAKE_DUE && !t->draining);
	t->sleep = AWAKE;
}

static void copy_bytes(char *to, size_t size, struct jsl_bytes bytes)
{
	if (bytes.len > 0)
		memcpy(to, bytes.data, jsl_min(bytes.len, size - 1));
}

static void on_answer(void *arg, void *tag, const struct jsl_call_result *result)
{
	struct instance *t = arg;
	struct answer *a = tag;

	ck_assert(!t->ended && a->n == 0);
	t->n_open--;
	*a = (struct answer){.n = 1, .result = *result, .after_draining = t->draining};
	snprintf(a->message, sizeof(a->message), "%s", result->message);
	snprintf(a->detail, sizeof(a->detail), "%s", result->detail);
	copy_bytes(a->headers, sizeof(a->headers), result->headers);
	copy_bytes(a->body, sizeof(a->body), result->body);
	if (t->after_answer != NULL)
		t->after_answer(t);
}

static void on_log(void *arg, enum jsl_instance_stream stream, const char *request_id,
		   struct jsl_bytes line)
{
	struct instance *t = arg;
	size_t len = strlen(t->log);

	t->n_notes += stream == JSL_INSTANCE_NOTE;
	snprintf(t->log + len, sizeof(t->log) - len, "%d %s %.*s\n", stream,
		 request_id != NULL ? request_id : "-", (int)line.len,
		 (const char *)line.data);
}

static void on_end(void *arg, const struct jsl_result *why)
{
	struct instance *t = arg;

	ck_assert(!t->ended && t->n_open == 0);
	t->ended = true;
	t->status = why->status;
	snprintf(t->message, sizeof(t->message), "%s", why->message);
	snprintf(t->detail, sizeof(t->detail), "%s", why->detail);
}

bool instance_init(struct instance *t, struct fixture *f)
{
	struct jsl_runner_opts opts = JSL_RUNNER_OPTS_INIT;

	*t = (struct instance){.f = f, .opts.on_degraded = keep_degraded};
	opts.slots = 1;
	opts.applications = true;
	return fixture_init_opts(f, &opts);
}

void instance_deinit(struct instance *t)
{
	jsl_instance_free(t->i);
	fixture_deinit(t->f);
}

void instance_begin(struct instance *t, struct fixture *f, const char *source)
{
	struct jsl_bytes file = {source, strlen(source)};
	struct jsl_spec spec = {.sources = &file,
				.n_sources = 1,
				.limits = f->limits,
				.network = f->network,
				.n_network = f->n_network,
				.loopback = f->loopback,
				.application = f->application,
				.jvm_options = f->jvm_options,
				.n_jvm_options = f->n_jvm_options,
				.files = f->files,
				.n_files = f->n_files,
				.handler = "H"};

	instance_begin_spec(t, f, &spec);
}

void instance_begin_spec(struct instance *t, struct fixture *f,
			 const struct jsl_spec *spec)
{
	struct jsl_instance_opts opts = JSL_INSTANCE_OPTS_INIT;

	opts.spec = spec;
	opts.concurrency = t->opts.concurrency;
	opts.start_ms = t->opts.start_ms;
	opts.owner = t->opts.owner;
	opts.share = t->opts.share;
	opts.arg = t;
	opts.on_ready = on_ready;
	opts.on_answer = on_answer;
	opts.on_draining = on_draining;
	opts.on_health = on_health;
	opts.on_degraded = t->opts.on_degraded;
	opts.on_head = t->opts.on_head;
	opts.on_detach = t->opts.on_detach;
	opts.max_streams = t->opts.max_streams;
	opts.hibernate = t->opts.hibernate;
	opts.is_candidate = t->opts.is_candidate;
	opts.volume_path = t->opts.volume_path;
	opts.on_needs_volume = on_needs_volume;
	opts.on_asleep = on_asleep;
	opts.on_awake = on_awake;
	opts.on_log = on_log;
	opts.on_end = on_end;
	jsl_instance_free(t->i);
	*t = (struct instance){.f = f, .opts = t->opts};
	ck_assert_int_eq(jsl_instance_new(&t->i, f->runner, &opts), 0);
}

void turn(struct fixture *f)
{
	if (event_base_loop(f->base, EVLOOP_ONCE) != 0)
		ck_abort_msg("the loop has no events");
}

void instance_start(struct instance *t, struct fixture *f, const char *source)
{
	instance_begin(t, f, source);
	wait_ready(t);
}

void wait_ready(struct instance *t)
{
	while (!t->ready && !t->ended)
		turn(t->f);
	ck_assert_msg(t->ready, "%s\n%s\n%s", t->message, t->detail, t->log);
}

void wait_end(struct instance *t)
{
	while (!t->ended)
		turn(t->f);
}

void expect_part(const char *text, const char *part)
{
	ck_assert_msg(strstr(text, part) != NULL, "no \"%s\" in: %.2000s", part, text);
}

void wait_log(struct instance *t, const char *text)
{
	while (strstr(t->log, text) == NULL && !t->ended)
		turn(t->f);
	expect_part(t->log, text);
}

bool can_store_images(void)
{
	struct statfs fs;

	if (JSL_HAS_TWIN && statfs(".", &fs) == 0 && fs.f_type != TMPFS_MAGIC)
		return true;
	skip_test("images need jsl-twin.so and a disk");
	return false;
}

void begin_sleep(struct instance *t, uint64_t max_image_bytes)
{
	ck_assert_int_eq(jsl_instance_hibernate(t->i, max_image_bytes), 0);
	t->sleep = SLEEP_DUE;
}

void fall_asleep(struct instance *t, uint64_t max_image_bytes)
{
	begin_sleep(t, max_image_bytes);
	while (t->sleep == SLEEP_DUE && !t->ended)
		turn(t->f);
	ck_assert_msg(!t->ended, "%s\n%s", t->message, t->log);
}

void wake(struct instance *t)
{
	ck_assert_int_eq(jsl_instance_wake(t->i), 0);
	t->sleep = WAKE_DUE;
	while (t->sleep == WAKE_DUE && !t->ended)
		turn(t->f);
	ck_assert_msg(!t->ended, "%s\n%s", t->message, t->log);
}

void expect_degraded(struct instance *t, const char *why)
{
	while (t->degraded[0] == '\0' && !t->ended)
		turn(t->f);
	ck_assert_str_eq(t->degraded, why);
}

void send_call(struct instance *t, const struct jsl_call *call, struct answer *a)
{
	*a = (struct answer){0};
	ck_assert_int_eq(jsl_instance_call(t->i, call, a), 0);
	t->n_open++;
}

void send_get(struct instance *t, const char *target, struct answer *a)
{
	send_call(t, &(struct jsl_call){.method = "GET", .target = target}, a);
}

void wait_answer(struct instance *t, const struct answer *a)
{
	while (a->n == 0)
		turn(t->f);
}

struct answer get(struct instance *t, const char *target)
{
	struct answer a;

	send_get(t, target, &a);
	wait_answer(t, &a);
	return a;
}

void expect_body(struct instance *t, const char *target, const char *body)
{
	struct answer a = get(t, target);

	ck_assert_msg(a.result.status == JSL_STATUS_OK, "%s\n%s", a.message, a.detail);
	ck_assert_str_eq(a.body, body);
}

void expect_failure(const struct answer *a, enum jsl_status status, const char *message)
{
	ck_assert_int_eq(a->n, 1);
	ck_assert_str_eq(a->message, message);
	ck_assert_int_eq(a->result.status, status);
	ck_assert(a->result.started);
	ck_assert_uint_eq(a->result.code, 0);
}

void expect_end(struct instance *t, enum jsl_status status, const char *message)
{
	wait_end(t);
	ck_assert_str_eq(t->message, message);
	ck_assert_int_eq(t->status, status);
}
