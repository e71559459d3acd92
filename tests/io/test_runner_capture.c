/* SPDX-License-Identifier: BSD-2-Clause */
/* test-tags: long-runner */
/* The limits and the failures of heap dumps and profiles (W33). */

#include "config.h"

#include "../lib/fake_clock.h"
#include "../lib/suite.h"
#include "instance_fixture.h"
#include "runner/instance/instance_int.h"

static struct instance t;
static struct fixture f;
static struct jsl_capture result;
static bool has_result;

static bool start(void)
{
	if (!instance_init(&t, &f))
		return false;
	t.opts.hibernate = 1;
	instance_start(&t, &f, HANDLER(""));
	return true;
}

static void keep(void *arg, const struct jsl_capture *capture)
{
	(void)arg;
	ck_assert(!has_result && !t.ended);
	has_result = true;
	result = *capture;
	(void)jsl_stream_ref(result.stream);
}

/** Without @seconds, it is a heap dump. */
static int begin(uint32_t seconds)
{
	has_result = false;
	return jsl_instance_capture(
		t.i, seconds > 0 ? JSL_CAPTURE_STACKS : JSL_CAPTURE_HEAP_DUMP, seconds,
		keep, NULL);
}

static void expect_result(int err)
{
	while (!has_result)
		turn(&f);
	ck_assert_int_eq(result.err, err);
}

/** Read the file slowly, but without a stall. */
static void expect_whole_file(void)
{
	struct jsl_bytes bytes;
	int r;

	expect_result(0);
	while ((r = jsl_stream_peek(result.stream, &bytes)) != 0) {
		ck_assert(r == 1 || r == -EAGAIN);
		if (r == 1) {
			jsl_stream_consume(result.stream, bytes.len);
			fake_clock_skip(2);
		} else {
			turn(&f);
		}
	}
	ck_assert_uint_eq(jsl_stream_position(result.stream), result.bytes);
	jsl_stream_unref(result.stream);
}

START_TEST(w33_unread_files_are_limited_and_expire)
{
	struct jsl_stream *streams[JSL_CAPTURES_MAX];

	if (!start())
		return;
	for (size_t n = 0; n < JSL_CAPTURES_MAX; n++) {
		ck_assert_int_eq(begin(0), 0);
		expect_result(0);
		streams[n] = result.stream;
	}
	ck_assert_int_eq(begin(0), -EUSERS);
	fake_clock_skip(JSL_CAPTURE_STALL_MS / 1000);
	while (jsl_stream_error(streams[0]) == 0)
		turn(&f);
	ck_assert_int_eq(begin(0), 0); /* never told */
	for (size_t n = 0; n < JSL_CAPTURES_MAX; n++)
		jsl_stream_unref(streams[n]);
	instance_deinit(&t);
}
END_TEST

START_TEST(w33_a_stop_waits_for_a_heap_dump_which_outlives_the_instance)
{
	if (!start())
		return;
	ck_assert_int_eq(begin(0), 0);
	jsl_instance_stop(t.i);
	wait_end(&t);
	expect_whole_file();
	instance_deinit(&t);
}
END_TEST

START_TEST(w33_the_instance_survives_a_timeout_and_a_full_disk)
{
	if (!start())
		return;
	ck_assert_int_eq(begin(JSL_CAPTURE_SECONDS_MAX + 1), -EINVAL);
	ck_assert_int_eq(begin(JSL_CAPTURE_SECONDS_MAX), 0);
	fake_clock_skip(JSL_CAPTURE_SECONDS_MAX);
	expect_body(&t, "/", "fine");
	ck_assert(!has_result);
	fake_clock_skip(60);
	expect_result(-ETIMEDOUT);
	t.i->set->jobs->dirs->reserve_bytes = UINT64_MAX / 2;
	ck_assert_int_eq(begin(0), 0);
	expect_result(-ENOSPC);
	expect_body(&t, "/", "fine");
	instance_deinit(&t);
}
END_TEST

START_TEST(w33_a_hibernation_or_a_stop_ends_a_profile)
{
	if (!start())
		return;
	ck_assert_int_eq(begin(JSL_CAPTURE_SECONDS_MAX), 0);
	fall_asleep(&t, 0);
	expect_result(-EHOSTDOWN);
	wake(&t);
	ck_assert_int_eq(begin(JSL_CAPTURE_SECONDS_MAX), 0);
	jsl_instance_stop(t.i);
	expect_result(-ESHUTDOWN);
	instance_deinit(&t);
}
END_TEST

SUITE_MAIN("runner capture", w33_unread_files_are_limited_and_expire,
	   w33_a_stop_waits_for_a_heap_dump_which_outlives_the_instance,
	   w33_the_instance_survives_a_timeout_and_a_full_disk,
	   w33_a_hibernation_or_a_stop_ends_a_profile)
