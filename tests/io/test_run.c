/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The one way of every request: each route that runs a program has Idempotency-Keys,
 * Server-Timing and metrics, and only /compileandrun shares jobs and has a cache.
 */

#include "config.h"

#include "../lib/suite.h"
#include "base/util.h"
#include "scripted_leader.h"

#define PATIENT_MS  600000
#define KEY(value)  "Idempotency-Key: " value "\r\n"
#define AS_JSON	    "Content-Type: application/json\r\n"
#define PISTON(src) "{\"language\":\"java\",\"files\":[{\"content\":\"" src "\"}]}"

static const struct {
	const char *line, *body, *other_body;
} routes[] = {
	{"POST /functions/f", "a", "b"},
	{"POST /api/v2/execute", PISTON("a"), PISTON("b")},
	{"POST /compileandrun", "a", "b"},
};

static void begin_with_key(void)
{
	begin(PATIENT_MS);
	tell_key(SECRET("A"), 1);
	tell_key(SECRET("B"), 2);
	job.status = JSL_STATUS_OK;
	start.worker = 7;
}

static struct client post(const char *line, const char *headers, const char *body)
{
	char all[512];

	snprintf(all, sizeof(all), "%s%sContent-Length: %zu\r\n", headers,
		 strstr(headers, "Content-Type") != NULL ? "" : JAVA, strlen(body));
	return request(line, all, body);
}

static void expect_metric(const char *line)
{
	struct client c = request("GET /metrics", ADMIN, "");

	ck_assert_msg(strstr(client_hear(&c, 0), line) != NULL, "no %s", line);
	client_close(&c);
}

static Store__Request *request_of(const Store__RpcRequest *q)
{
	return jsl_store_unpack(&store__request__descriptor, q->request);
}

START_TEST(every_route_is_timed_and_counted)
{
	begin_with_key();
	for (size_t i = 0; i < JSL_COUNT(routes); i++) {
		struct client c = post(routes[i].line, BEARER("A"), routes[i].body);

		answer(ASKED(CALL), "out");
		EXPECT(c, " 200 ", "Server-Timing: queue;dur=", "out");
	}
	expect_metric("jsl_gateway_verdicts_total{status=\"ok\"} 3\n");
	expect_metric("jsl_gateway_job_seconds_count 3\n");
	expect_metric("jsl_gateway_jobs_total 3\n");
	expect_metric("jsl_flights 0\n");
	finish();
}
END_TEST

START_TEST(every_route_obeys_an_idempotency_key)
{
	for (size_t i = 0; i < JSL_COUNT(routes); i++) {
		const char *line = routes[i].line, *body = routes[i].body;
		struct client first, retry;
		const Store__RpcRequest *q;

		begin_with_key();
		n_seen = 0;
		first = post(line, BEARER("A") KEY("k"), body);
		q = ASKED(CALL);
		retry = post(line, BEARER("A") KEY("k"), body);
		EXPECT(post(line, BEARER("A") KEY("k"), routes[i].other_body), " 422 ",
		       "was used for another request");
		answer(q, "once");
		EXPECT(first, " 200 ", "once");
		EXPECT(retry, " 200 ", "Cached-Response: true", "once");
		EXPECT(post(line, BEARER("A") KEY("k"), body), " 200 ",
		       "Cached-Response: true", "once");
		ck_assert_uint_eq(n_questions, n_seen);
		first = post(line, BEARER("B") KEY("k"), body);
		answer(ASKED(CALL), "other client");
		EXPECT(first, " 200 ", "other client");
		finish();
	}
}
END_TEST

START_TEST(a_failure_of_the_cluster_is_not_remembered)
{
	struct client c;

	begin_with_key();
	c = post("POST /functions/f", ADMIN KEY("k"), "a");
	job.status = JSL_STATUS_EXPIRED;
	answer(ASKED(CALL), "");
	EXPECT(c, " 504 ", "\"expired\"");
	c = post("POST /functions/f", ADMIN KEY("k"), "a");
	job.status = JSL_STATUS_EXCEPTION;
	answer(ASKED(CALL), "");
	EXPECT(c, " 502 ", "\"exception\"");
	EXPECT(post("POST /functions/f", ADMIN KEY("k"), "a"), " 502 ",
	       "Cached-Response: true", "\"exception\"");
	EXPECT(post("POST /functions/g", ADMIN KEY("k"), "a"), " 422 ", "key_reused");
	expect_metric("jsl_gateway_verdicts_total{status=\"expired\"} 1\n");
	finish();
}
END_TEST

START_TEST(identical_calls_run_apart)
{
	const Store__RpcRequest *q[2];
	struct client c[2];

	begin_with_key();
	for (int round = 0; round < 2; round++) {
		for (int i = 0; i < 2; i++) {
			c[i] = post("POST /functions/f", ADMIN, "a");
			q[i] = ASKED(CALL);
		}
		answer(q[0], "one");
		answer(q[1], "two");
		EXPECT(c[0], " 200 ", "one");
		EXPECT(c[1], " 200 ", "two");
	}
	finish();
}
END_TEST

START_TEST(the_main_class_is_obeyed_and_in_the_cache_key)
{
	static const char *const headers[] = {BEARER("A") "JSL-Main: A\r\n",
					      BEARER("A") "JSL-Main: B\r\n"};

	begin_with_key();
	for (int i = 0; i < 2; i++) {
		struct client c = post("POST /compileandrun", headers[i], "x");
		const Store__RpcRequest *q = ASKED(CALL);
		jsl_autorelease Store__Request *sent = request_of(q);

		ck_assert_str_eq(sent->main, i == 0 ? "A" : "B");
		answer(q, sent->main);
		EXPECT(c, " 200 ", "Cached-Response: false");
	}
	EXPECT(post("POST /compileandrun", BEARER("A") AS_JSON,
		    "{\"sources\":[{\"name\":\"X.java\",\"text\":\"x\"}],\"main\":\"B\","
		    "\"args\":[],\"stdin\":\"\",\"limits\":{\"wall_ms\":999999}}"),
	       " 200 ", "Cached-Response: true", "\r\n\r\nB");
	EXPECT(post("POST /compileandrun", BEARER("A") "JSL-Main: a b\r\n", "x"), " 400 ",
	       "JSL-Main must be the name of a class");
	finish();
}
END_TEST

START_TEST(no_cache_gets_a_run_of_its_own)
{
	const char *fresh = BEARER("A") "Cache-Control: max-age=0, No-Cache\r\n";
	const Store__RpcRequest *q[2];
	struct client c[2];

	begin_with_key();
	for (int round = 0; round < 2; round++) {
		for (int i = 0; i < 2; i++) {
			c[i] = post("POST /compileandrun", fresh, "dice");
			q[i] = ASKED(CALL);
		}
		answer(q[0], "one");
		answer(q[1], "two");
		EXPECT(c[0], "Cached-Response: false", "one");
		EXPECT(c[1], "Cached-Response: false", "two");
	}
	EXPECT(post("POST /compileandrun", BEARER("A") "Cache-Control: no-caches\r\n",
		    "dice"),
	       "Cached-Response: true", "two");
	finish();
}
END_TEST

START_TEST(no_cache_shares_no_job_at_the_leader)
{
	static const struct jsl_queue_id none;
	struct client c;

	begin_with_key();
	c = post("POST /compileandrun", ADMIN "Cache-Control: no-cache\r\n", "dice");
	fixture_until(&f, 1, 0);
	ck_assert_mem_eq(&f.cluster.jobs[0].key, &none, sizeof(none));
	client_close(&c);
	finish();
}
END_TEST

START_TEST(compileandrun_has_no_fields_of_stored_jobs)
{
	jsl_autorelease Store__Request *sent = NULL;
	const Store__RpcRequest *q;
	struct client c;

	begin_with_key();
	EXPECT(post("POST /compileandrun", ADMIN AS_JSON, "{\"function\":\"f\"}"),
	       " 400 ", "function is a field of stored jobs");
	EXPECT(post("POST /compileandrun", ADMIN AS_JSON, "{}"), " 400 ", "needs source");
	EXPECT(post("POST /compileandrun", ADMIN AS_JSON, "class A {}"), " 400 ",
	       "Content-Type must be text/x-java-source or multipart/form-data");
	c = post("POST /compileandrun",
		 BEARER("A") "JSL-Label: l\r\nJSL-Queue-Wait-Ms: 1\r\nJSL-Other: 1\r\n",
		 "x");
	q = ASKED(CALL);
	sent = request_of(q);
	ck_assert(sent->label == NULL && sent->limits == NULL);
	answer(q, "");
	EXPECT(c, " 200 ");
	finish();
}
END_TEST

START_TEST(only_an_ended_job_has_times)
{
	struct client c;

	begin_with_key();
	c = request("GET " JOB, ADMIN, "");
	answer(ASKED(JOB), "");
	EXPECT(c, " 200 ", "Server-Timing: queue;dur=");
	job.status = JSL_STORE_RUNNING;
	c = request("GET " JOB, ADMIN, "");
	answer(ASKED(JOB), "");
	ck_assert_ptr_null(strstr(client_hear(&c, 0), "Server-Timing"));
	client_close(&c);
	finish();
}
END_TEST

START_TEST(the_leader_reports_stored_jobs_for_the_metrics)
{
	Store__Message m = STORE__MESSAGE__INIT;
	struct client c;

	begin_with_key();
	c = request("GET " JOB, ADMIN, "");
	answer(ASKED(JOB), "");
	EXPECT(c, " 200 ");
	expect_metric("jsl_gateway_verdicts_total{status=\"ok\"} 0\n");
	whole.has_result = false;
	m.ended = &view;
	job.status = JSL_STORE_WRONG_ANSWER;
	tell(&m);
	job.status = JSL_STATUS_EXPIRED;
	tell(&m);
	expect_metric("jsl_gateway_verdicts_total{status=\"wrong_answer\"} 1\n");
	expect_metric("jsl_gateway_verdicts_total{status=\"expired\"} 1\n");
	finish();
}
END_TEST

SUITE_MAIN("run", every_route_is_timed_and_counted, every_route_obeys_an_idempotency_key,
	   a_failure_of_the_cluster_is_not_remembered, identical_calls_run_apart,
	   the_main_class_is_obeyed_and_in_the_cache_key, no_cache_gets_a_run_of_its_own,
	   no_cache_shares_no_job_at_the_leader,
	   compileandrun_has_no_fields_of_stored_jobs, only_an_ended_job_has_times,
	   the_leader_reports_stored_jobs_for_the_metrics)
