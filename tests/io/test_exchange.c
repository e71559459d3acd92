/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The routes of the store at moments that a real cluster cannot be made to hit: a leader
 * that fails between two questions, half a character, clients that stall or leave, and a
 * drain.
 */

#include "config.h"

#include "../lib/suite.h"
#include "base/cleanup.h"
#include "scripted_leader.h"
#include "app/gateway/core/gateway_int.h"
#include "base/util.h"

#define PATIENT_MS 600000
#define ONE_BYTE   JAVA "Content-Length: 1\r\n"
#define WAIT	   "Prefer: wait=9999\r\n"
#define CHUNKED	   "Transfer-Encoding: chunked\r\n"
#define LARGE	   (16u << 20) /* more than the buffers of two sockets hold */

static char *repeated(char c, size_t n)
{
	return memset(calloc(1, n + 1), c, n);
}

START_TEST(the_server_refuses_before_the_body)
{
	begin(PATIENT_MS);
	tell_key(SECRET("A"), 1);
	EXPECT(request("POST /jobs", ONE_BYTE, ""), " 401 ", JSL_HTTP_PROBLEM, "no_key");
	EXPECT(request("POST /jobs", BEARER("B") ONE_BYTE, ""), " 401 ", "no_key");
	EXPECT(request("POST /compileandrun", BEARER("B") ONE_BYTE, ""), " 401 ",
	       "\r\nUnauthorized\n");
	EXPECT(request("PUT /keys/a", BEARER("A") ONE_BYTE, ""), " 403 ", "forbidden");
	EXPECT(request("TRACE /functions/a", ADMIN, ""), " 405 ",
	       "Allow: GET, HEAD, POST, PUT, DELETE, PATCH\r\n", "\"method\"");
	EXPECT(request("GET /jobs//request", ADMIN, ""), " 404 ", "no such route");
	EXPECT(request("GET /jobsx", ADMIN, ""), " 404 ", "\r\nNot Found\n");
	EXPECT(request("POST /jobs", ADMIN "Content-Length: 8388609\r\n", ""), " 413 ",
	       "too_large", "8388608");
	EXPECT(request("GET /openapi.json", "", ""), " 200 ", "3.1.0");
	EXPECT(request("GET /openapi.json", "Content-Length: 1025\r\n", ""), " 413 ");
	ck_assert_uint_eq(n_questions, 0);
	finish();
}
END_TEST

START_TEST(only_a_complete_upload_reaches_the_leader)
{
	jsl_autofree char *body = repeated('x', 8u << 20);
	struct client c;

	begin(PATIENT_MS);
	c = request("POST /jobs", ADMIN CHUNKED, "fffffff\r\n");
	client_say(&c, body);
	EXPECT(c, " 413 ", "too_large", "8388608");
	c = request("POST /jobs", ADMIN "Content-Length: 9\r\n", "class");
	shutdown(c.fd, SHUT_WR);
	EXPECT(c, "");
	ck_assert_uint_eq(n_questions, 0);
	c = request("POST /jobs", ADMIN CHUNKED, "1\r\nx\r\n0\r\n\r\n");
	answer(ASKED(SUBMIT), "");
	EXPECT(c, " 202 ");
	finish();
}
END_TEST

START_TEST(a_half_closed_client_learns_that_its_job_is_stored)
{
	const Store__RpcRequest *q;
	struct client c;

	begin(PATIENT_MS);
	c = request("POST /jobs", ADMIN ONE_BYTE, "x");
	shutdown(c.fd, SHUT_WR);
	q = ASKED(SUBMIT);
	client_pause(f.base, 20);
	answer(q, "");
	EXPECT(c, "HTTP/1.1 202 ", "Location: " JOB);
	finish();
}
END_TEST

START_TEST(without_a_leader_it_tells_what_it_knows)
{
	struct jsl_service_event lost = {.type = JSL_SERVICE_LEADER_LOST};

	begin(PATIENT_MS);
	f.cluster.infos[0].app_meta = f.cluster.infos[1].app_meta = "17 a=21 b=25";
	f.cluster.infos[0].app_meta_len = 12;
	f.cluster.infos[1].app_meta_len = 7;
	tell_key(SECRET("A"), 1);
	jsl_gateway_service(f.gateway, &lost);
	EXPECT(request("GET /jobs", BEARER("B"), ""), " 503 ", "Retry-After",
	       "no_leader");
	EXPECT(request("GET /about", BEARER("A"), ""), " 200 ",
	       "{\"name\":null,\"version\":\"17\"}", "\"21\"}]", "[\"junit4.jar\"]",
	       "\"usage\":null", "\"queue\":null", "LEADING");
	finish();
}
END_TEST

START_TEST(an_accepted_job_is_reported_if_the_wait_fails)
{
	const Store__RpcRequest *q;
	struct client c;

	begin(PATIENT_MS);
	c = request("POST /jobs", ADMIN WAIT ONE_BYTE, "x");
	q = ASKED(SUBMIT);
	ck_assert(!q->has_api_key_hash && q->ceiling->queue_wait_ms == 86400000);
	answer(q, "");
	answer_with(ASKED(JOB), STORE__CODE__NO_LEADER, "");
	EXPECT(c, " 202 ", "Location: " JOB, "\"running\"");
	finish();
}
END_TEST

START_TEST(a_call_ends_with_its_client_or_expires)
{
	struct client c;

	begin(PATIENT_MS);
	tell_key(SECRET("A"), 1);
	for (int i = 0; i < 2; i++) {
		const char *line = i == 0 ? "POST /functions/f" : "POST /compileandrun";

		c = request(line, BEARER("A") ONE_BYTE, "x");
		ck_assert(ASKED(CALL)->has_api_key_hash);
		client_close(&c);
		ASKED(FORGET);
		c = request(line, BEARER("A") ONE_BYTE, "x");
		job.status = JSL_STATUS_EXPIRED;
		answer(ASKED(CALL), "");
		EXPECT(c, " 504 ", i == 0 ? "\"code\":\"expired\"" : "within 60000 ms");
	}
	finish();
}
END_TEST

static void runs_once(const char *headers, const char *output)
{
	struct client c = request("POST /compileandrun", headers, "x");

	answer(ASKED(CALL), output);
	EXPECT(c, "Cached-Response: false", output);
	EXPECT(request("POST /compileandrun", headers, "x"), "Cached-Response: true",
	       output);
}

START_TEST(keys_share_no_answers)
{
	struct client c;

	begin(PATIENT_MS);
	job.status = JSL_STATUS_OK;
	tell_key(SECRET("A"), 1);
	tell_key(SECRET("B"), 2);
	runs_once(BEARER("A") ONE_BYTE "Idempotency-Key: k\r\n", "for A");
	runs_once(BEARER("B") ONE_BYTE "Idempotency-Key: k\r\n", "for B");
	limits.output_kb = 1;
	tell_key(SECRET("A"), 1);
	runs_once(BEARER("A") ONE_BYTE, "with less");
	c = request("POST /compileandrun",
		    BEARER("A") ONE_BYTE "Expect: 100-continue\r\n", "");
	client_hear(&c, 1);
	tell_key(SECRET("A"), 0);
	client_say(&c, "x");
	EXPECT(c, " 100 ", " 401 ");
	ck_assert_uint_eq(f.cluster.submitted, 0);
	finish();
}
END_TEST

START_TEST(a_new_history_ends_keys_and_cached_answers)
{
	struct jsl_service_event ev = {.type = JSL_SERVICE_NEW_HISTORY};

	begin(PATIENT_MS);
	job.status = JSL_STATUS_OK;
	tell_key(SECRET("A"), 1);
	runs_once(BEARER("A") ONE_BYTE "Idempotency-Key: k\r\n", "for A");
	jsl_gateway_service(f.gateway, &ev);
	ck_assert_uint_eq(f.gateway->cache.map.count, 0);
	EXPECT(request("POST /compileandrun", BEARER("A") ONE_BYTE, "x"), " 503 ");
	tell_welcome();
	EXPECT(request("POST /compileandrun", BEARER("A") ONE_BYTE, "x"), " 401 ");
	/* The new history gives the same number to another client. */
	tell_key(SECRET("B"), 1);
	runs_once(BEARER("B") ONE_BYTE "Idempotency-Key: k\r\n", "for B");
	finish();
}
END_TEST

START_TEST(only_since_tells_of_missed_jobs)
{
	Store__Message m = STORE__MESSAGE__INIT;
	Store__RpcReply a = STORE__RPC_REPLY__INIT;
	struct client c;

	begin(PATIENT_MS);
	m.rpc_reply = &a;
	JSL_STORE_SET(&a, missed, true);
	c = request("GET /jobs?since=3", ADMIN, "");
	a.number = ASKED(LIST)->number;
	tell(&m);
	EXPECT(c, " 200 ", "\"missed\":true}");
	c = request("GET /jobs", ADMIN, "");
	a.number = ASKED(LIST)->number;
	tell(&m);
	EXPECT(c, " 200 ", "\"next\":null}");
	finish();
}
END_TEST

START_TEST(events_hold_back_half_a_character)
{
	const Store__RpcRequest *q;
	struct client c;

	begin(PATIENT_MS);
	c = request("GET " JOB, EVENTS "Last-Event-ID: 5.1.0.0\r\n", "");
	answer(ASKED(WATCH), "b\xe2");
	answer(ASKED(WATCH), "\x82");
	q = ASKED(WATCH);
	ck_assert(q->wait && q->cursor->output == 4);
	answer(q, "\xac\xe2");
	job.status = JSL_STATUS_OK;
	answer(ASKED(WATCH), "ab€€\n");
	EXPECT(c, "event: job\nid: 5.1.0.0\n", "id: 5.2.0.0\ndata: \"b\"\n", "\n:\n\n",
	       "id: 5.5.0.0\ndata: \"€\"\n", "event: job",
	       "id: 5.9.0.0\ndata: \"€\\n\"\n", "event: end\nid: end\n");
	finish();
}
END_TEST

START_TEST(an_ended_job_gives_the_remaining_output)
{
	jsl_autofree char *binary = repeated('\xff', 6000);
	struct client c;

	begin(PATIENT_MS);
	job.status = JSL_STATUS_OK;
	c = request("GET " JOB, EVENTS "Last-Event-ID: 4.2.0.0\r\n", "");
	answer(ASKED(WATCH), binary);
	EXPECT(c, "id: 5.0.0.0\n", "id: 5.5333.0.0\n", "id: 5.6000.0.0\n",
	       "stdout_base64");
	c = request("GET " JOB, EVENTS "Last-Event-ID: 5.99.0.0\r\n", "");
	answer(ASKED(WATCH), "short");
	EXPECT(c, "}\n\nevent: end");
	EXPECT(request("GET " JOB, EVENTS "Last-Event-ID: 5.1\r\n", ""), " 400 ");
	finish();
}
END_TEST

START_TEST(cases_come_in_the_order_of_their_ends)
{
	Store__Run runs[3], *cases[3];
	struct client c;

	begin(PATIENT_MS);
	for (uint32_t i = 0; i < 3; i++) {
		runs[i] = whole;
		runs[i].index = i;
		runs[i].order = 3 - i;
		cases[i] = &runs[i];
	}
	view.cases = cases;
	view.n_cases = 3;
	job.with_cases = true;
	job.status = JSL_STATUS_OK;
	c = request("GET " JOB, EVENTS "Last-Event-ID: 4.0.0.1\r\n", "");
	answer(ASKED(WATCH), "");
	view.cases = NULL;
	EXPECT(c, "\"ahead\":null}\n\nevent: case\nid: 5.0.0.2\ndata: {\"index\":1,",
	       "id: 5.0.0.3\ndata: {\"index\":0,", "event: end");
	finish();
}
END_TEST

static bool has_dropped_a_client(void *arg)
{
	const struct jsl_gateway *g = arg;
	struct jsl_http_stats stats;

	jsl_http_stats(g->http, &stats);
	return stats.gone > 0;
}

START_TEST(request_ms_ends_a_stalled_stream_and_no_idle_one)
{
	jsl_autofree char *large = repeated('x', LARGE);
	struct client idle, stalled;
	const Store__RpcRequest *q;

	begin(3000);
	idle = request("GET " JOB, EVENTS, "");
	answer(ASKED(WATCH), "");
	q = ASKED(WATCH);
	stalled = request("GET " JOB, EVENTS "Last-Event-ID: 5.0.0.0\r\n", "");
	answer(ASKED(WATCH), large);
	ck_assert(client_until(f.base, has_dropped_a_client, f.gateway));
	for (size_t i = n_seen; i < n_questions; i++) /* none for the stalled one */
		ck_assert_uint_eq(questions[i]->rpc_request->number, q->number);
	job.status = JSL_STATUS_OK;
	answer(q, "");
	EXPECT(idle, "event: end");
	client_close(&stalled);
	finish();
}
END_TEST

static bool is_relieved(void *arg)
{
	return !jsl_http_is_congested(arg);
}

START_TEST(unread_answers_are_bounded)
{
	jsl_autofree char *large = repeated('x', LARGE);
	struct client c, stalled[JSL_HTTP_UNSENT_MAX / LARGE + 1];
	size_t n = 0;

	begin(PATIENT_MS);
	job.status = JSL_STATUS_OK;
	for (; n < JSL_COUNT(stalled); n++) {
		stalled[n] = request("POST /functions/f", ADMIN, "");
		answer(ASKED(CALL), large);
	}
	c = request("GET " JOB, ADMIN, "");
	answer(ASKED(JOB), large + LARGE - 100000);
	EXPECT(c, " 503 ", "Retry-After", "\"full\"", "128 MiB");
	c = request("GET " JOB, ADMIN, "");
	answer(ASKED(JOB), "small");
	EXPECT(c, " 200 ");
	while (n > 0)
		client_close(&stalled[--n]);
	ck_assert(client_until(f.base, is_relieved, f.gateway->http));
	finish();
}
END_TEST

static void set(void *arg)
{
	*(bool *)arg = true;
}

static bool is_set(void *arg)
{
	return *(bool *)arg;
}

START_TEST(streams_and_waits_do_not_hold_up_a_drain)
{
	jsl_autofree char *large = repeated('x', LARGE);
	struct client idle, stalled, waiting;
	const Store__RpcRequest *q;
	bool drained = false;

	begin(PATIENT_MS);
	stalled = request("GET " JOB, EVENTS "Last-Event-ID: 5.0.0.0\r\n", "");
	answer(ASKED(WATCH), large);
	idle = request("GET " JOB, EVENTS, "");
	answer(ASKED(WATCH), "");
	ASKED(WATCH);
	waiting = request("GET " JOB, ADMIN WAIT, "");
	ck_assert(ASKED(JOB)->wait);
	jsl_gateway_drain(f.gateway, set, &drained);
	ASKED(FORGET);
	ASKED(FORGET);
	q = ASKED(JOB);
	ck_assert(!q->wait);
	answer(q, "");
	ck_assert(client_until(f.base, is_set, &drained));
	EXPECT(waiting, " 200 ", "Preference-Applied: wait=600", "\"running\"");
	EXPECT(idle, "event: job", "\r\n0\r\n\r\n");
	client_close(&stalled);
	finish();
}
END_TEST

SUITE_MAIN("exchange", the_server_refuses_before_the_body,
	   only_a_complete_upload_reaches_the_leader,
	   a_half_closed_client_learns_that_its_job_is_stored,
	   without_a_leader_it_tells_what_it_knows,
	   an_accepted_job_is_reported_if_the_wait_fails,
	   a_call_ends_with_its_client_or_expires, keys_share_no_answers,
	   a_new_history_ends_keys_and_cached_answers, only_since_tells_of_missed_jobs,
	   events_hold_back_half_a_character, an_ended_job_gives_the_remaining_output,
	   cases_come_in_the_order_of_their_ends,
	   request_ms_ends_a_stalled_stream_and_no_idle_one, unread_answers_are_bounded,
	   streams_and_waits_do_not_hold_up_a_drain)
