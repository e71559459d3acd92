/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The events of /compileandrun with a leader that changes, fails, or is one of 0.2.
 */

#include "config.h"

#include "../lib/suite.h"
#include "scripted_leader.h"

#define PATIENT_MS 600000
#define OUT(text)  "event: stdout\ndata: {\"text\":\"" text "\"}\n\n"

static const Store__RpcRequest *call;

static struct client post(void)
{
	struct client c =
		request("POST /compileandrun", EVENTS JAVA "Content-Length: 1\r\n", "a");

	call = ASKED(CALL);
	return c;
}

/* Starts the program, lets it print "one", and returns the open watch. */
static const Store__RpcRequest *print_one(void)
{
	start.worker = 7;
	answer(ASKED(WATCH_CALL), "");
	answer(ASKED(WATCH_CALL), "one");
	return ASKED(WATCH_CALL);
}

static void end_with(uint32_t status, const char *output)
{
	job.status = status;
	answer(call, output);
}

START_TEST(a_new_leader_continues_the_output)
{
	const Store__RpcRequest *q;
	struct client c;

	begin(PATIENT_MS);
	c = post();
	q = print_one();
	job.started++;
	answer(q, "");
	q = ASKED(WATCH_CALL);
	ck_assert_uint_eq(q->cursor->started, job.started);
	ck_assert_uint_eq(q->cursor->output, 3);
	end_with(JSL_STATUS_OK, "onetwo");
	EXPECT(c, " 200 ", "Cached-Response: false", OUT("one"), OUT("two") "event: end");
	finish();
}
END_TEST

START_TEST(the_result_of_another_execution_restarts_the_output)
{
	struct client c;

	begin(PATIENT_MS);
	c = post();
	print_one();
	start.attempt++;
	end_with(JSL_STATUS_OK, "other");
	EXPECT(c, OUT("one"), "event: restart\ndata: {}\n\n" OUT("other") "event: end");
	finish();
}
END_TEST

START_TEST(a_leader_of_0_2_gives_all_events_at_the_end)
{
	struct client c;

	begin(PATIENT_MS);
	c = post();
	answer_with(ASKED(WATCH_CALL), STORE__CODE__BAD_REQUEST, "");
	end_with(JSL_STATUS_OK, "one");
	EXPECT(c, " 200 ", "JSL-Job-Id", OUT("one") "event: end");
	finish();
}
END_TEST

START_TEST(a_failure_is_plain_until_the_program_has_started)
{
	struct client c;

	begin(PATIENT_MS);
	c = post();
	answer(ASKED(WATCH_CALL), "");
	ASKED(WATCH_CALL);
	answer_with(call, STORE__CODE__QUOTA, "");
	ASKED(FORGET);
	EXPECT(c, " 429 ", "the reason");
	c = post();
	print_one();
	answer_with(call, STORE__CODE__NO_LEADER, "");
	ASKED(FORGET);
	EXPECT(c, " 200 ", OUT("one") "\r\n0\r\n\r\n");
	c = post();
	ASKED(WATCH_CALL);
	end_with(JSL_STATUS_EXPIRED, "");
	EXPECT(c, "HTTP/1.1 50", "Not started within");
	finish();
}
END_TEST

SUITE_MAIN("run events", a_new_leader_continues_the_output,
	   the_result_of_another_execution_restarts_the_output,
	   a_leader_of_0_2_gives_all_events_at_the_end,
	   a_failure_is_plain_until_the_program_has_started)
