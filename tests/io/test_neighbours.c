/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The key A fills each shared resource of a gateway, while the key B and an administrator
 * are served. The tests shrink the capacities.
 */

#include "config.h"

#include "../lib/suite.h"
#include "base/cleanup.h"
#include "scripted_leader.h"
#include "app/gateway/core/gateway_int.h"
#include "base/util.h"

#define PATIENT_MS 600000
#define A	   BEARER("A")
#define B	   BEARER("B")
#define ONE_BYTE   JAVA "Content-Length: 1\r\n"
#define STREAM	   "Accept: text/event-stream\r\n"
#define LARGE	   (8u << 20) /* more than the buffers of two sockets hold */
#define OVER(bound) \
	" 429 ", "Retry-After: 1\r\n", "RateLimit: \"", bound, "\";r=0;t=1\r\n"

static struct client held[128];
static size_t n_held;

static void begin_with(enum jsl_resource resource, uint64_t capacity)
{
	begin(PATIENT_MS);
	f.gateway->ledger.capacity[resource] = capacity;
	tell_key(SECRET("A"), 1);
	tell_key(SECRET("B"), 2);
}

static struct client *hold(struct client c)
{
	ck_assert_uint_lt(n_held, JSL_COUNT(held));
	held[n_held] = c;
	return &held[n_held++];
}

static void end(void)
{
	while (n_held > 0)
		client_close(&held[--n_held]);
	finish();
}

static struct client release(struct client *c)
{
	struct client was = *c;

	*c = (struct client){.fd = -1};
	return was;
}

struct total {
	enum jsl_resource resource;
	uint64_t amount;
};

static bool is_reached(void *arg)
{
	const struct total *t = arg;

	return f.gateway->ledger.total[t->resource] == t->amount;
}

static void await_total(enum jsl_resource resource, uint64_t amount)
{
	ck_assert(client_until(f.base, is_reached, &(struct total){resource, amount}));
}

/* The last @len characters of a large text. */
static const char *text_of(char c, size_t len)
{
	static char text[LARGE + 1];

	return memset(text + LARGE - len, c, len);
}

static struct client post(const char *line, const char *bearer, size_t len)
{
	char headers[256];
	struct client c;

	snprintf(headers, sizeof(headers), "%s" JAVA "Content-Length: %zu\r\n", bearer,
		 len);
	c = request(line, headers, "");
	client_say(&c, text_of('x', len));
	return c;
}

/* The connection stays open after the answer. */
static void ask_again(struct client *c, const char *bearer)
{
	c->len = 0;
	c->text[0] = '\0';
	client_say(c, "GET /cluster-info HTTP/1.1\r\nHost: localhost\r\n");
	client_say(c, bearer);
	client_say(c, "\r\n");
	client_hear(c, 1);
	ck_assert_int_eq(client_status(c), 200);
}

static struct client *idle(const char *bearer)
{
	struct client *c = hold(client_open(f.base, f.port));

	ask_again(c, bearer);
	return c;
}

static void wait_for_job(const char *bearer, int times)
{
	for (int i = 0; i < times; i++) {
		hold(request("GET " JOB, bearer, ""));
		ASKED(JOB);
	}
}

static void others_are_served(void)
{
	const char *bearers[] = {B, ADMIN};

	for (size_t i = 0; i < JSL_COUNT(bearers); i++) {
		struct client c = post("POST /jobs", bearers[i], 1000);

		answer(ASKED(SUBMIT), text_of('y', 100000));
		EXPECT(c, " 202 ");
	}
	EXPECT(request("GET /healthz", A, ""), " 200 ");
}

START_TEST(open_requests_are_bounded)
{
	begin_with(JSL_RESOURCE_CONNECTIONS, 32);
	wait_for_job(A, 27);
	EXPECT(request("GET /jobs", A, ""), OVER("connections"), "\"code\":\"quota\"",
	       "the key has 27 open requests at this gateway, and may have 27 now: send");
	EXPECT(post("POST /compileandrun", A, 1), OVER("connections"), JSL_HTTP_TEXT,
	       "\r\nToo Many Requests: the key has");
	EXPECT(post("POST /api/v2/execute", A, 1), OVER("connections"),
	       "{\"message\":\"the key");
	EXPECT(post("GET /healthz", A, 1), OVER("connections"));
	others_are_served();
	wait_for_job(B, 3);
	tell_key(SECRET("C"), 3);
	EXPECT(request("GET /jobs", BEARER("C"), ""), " 503 ", "Retry-After", "\"full\"",
	       "other clients");
	EXPECT(request("GET /metrics", ADMIN, ""),
	       "\njsl_gateway_over_bound_total{bound=\"connections\"} 4\n",
	       "\njsl_gateway_crowded_out_total 1\n");
	wait_for_job(ADMIN, 2);
	EXPECT(client_open(f.base, f.port), " 503 ", "\r\nService Unavailable\n");
	end();
}
END_TEST

START_TEST(silent_connections_give_way_to_new_ones)
{
	struct client *of_b;

	begin_with(JSL_RESOURCE_CONNECTIONS, 16);
	of_b = idle(B);
	for (int i = 0; i < 40; i++)
		client_say(hold(client_open(f.base, f.port)),
			   i % 2 == 0 ? "" : "GET /he");
	others_are_served();
	EXPECT(release(&held[1]), " 503 ", "Retry-After");
	ask_again(of_b, B);
	end();
}
END_TEST

START_TEST(a_request_that_has_arrived_survives_a_burst_of_connections)
{
	struct client c;

	begin_with(JSL_RESOURCE_CONNECTIONS, 16);
	c = request("GET " JOB, B, "");
	for (int i = 0; i < 40; i++)
		hold(client_open(f.base, f.port));
	answer(ASKED(JOB), "");
	EXPECT(c, " 200 ");
	end();
}
END_TEST

START_TEST(the_key_with_most_idle_connections_loses_them)
{
	struct client *of_b;

	begin_with(JSL_RESOURCE_CONNECTIONS, 16);
	of_b = idle(B);
	for (int i = 0; i < 20; i++)
		idle(A);
	others_are_served();
	EXPECT(release(&held[1]), " 200 ");
	ask_again(of_b, B);
	EXPECT(request("GET /metrics", ADMIN, ""), "\njsl_http_displaced_total 6\n");
	end();
}
END_TEST

START_TEST(a_refusal_reaches_its_client_while_many_others_linger)
{
	struct client c;

	begin_with(JSL_RESOURCE_CONNECTIONS, 1000);
	for (int i = 0; i < 70; i++)
		client_hear(hold(request("PUT /keys/a", A ONE_BYTE, "")), 1);
	c = request("PUT /keys/a", B ONE_BYTE, "");
	ck_assert(client_send(&c, text_of('x', LARGE), LARGE));
	ck_assert_uint_le(f.gateway->ledger.total[JSL_RESOURCE_LINGERING], 64);
	EXPECT(c, " 403 ");
	end();
}
END_TEST

START_TEST(uploads_are_bounded)
{
	struct client *slow;

	begin_with(JSL_RESOURCE_UPLOADS, 128000);
	slow = hold(request("POST /jobs", A "Content-Length: 100000\r\n", ""));
	await_total(JSL_RESOURCE_UPLOADS, 100000);
	EXPECT(post("POST /jobs", A, 5001), OVER("uploads"), "100000 bytes", "105000");
	EXPECT(request("POST /jobs", A "Transfer-Encoding: chunked\r\n",
		       "1\r\nx\r\n1388\r\n"),
	       OVER("uploads"));
	others_are_served();
	client_say(slow, text_of('x', 100000));
	ASKED(SUBMIT);
	await_total(JSL_RESOURCE_UPLOADS, 0);
	hold(post("POST /jobs", ADMIN, 200000));
	ASKED(SUBMIT);
	end();
}
END_TEST

START_TEST(waiting_requests_are_bounded)
{
	const Store__RpcRequest *q;
	struct client first;

	begin_with(JSL_RESOURCE_REQUESTS, 128000);
	first = post("POST /compileandrun", A, 100000);
	q = ASKED(CALL);
	hold(post("POST /compileandrun", A, 100000)); /* it joins, and keeps the call */
	await_total(JSL_RESOURCE_CONNECTIONS, 2);
	await_total(JSL_RESOURCE_UPLOADS, 0);
	client_close(&first);
	await_total(JSL_RESOURCE_CONNECTIONS, 1);
	EXPECT(post("POST /jobs", A, 5000), OVER("requests"), "\"quota\"");
	EXPECT(post("POST /functions/f", A, 5000), OVER("requests"), "\"quota\"");
	EXPECT(post("POST /compileandrun", A, 5000), OVER("requests"),
	       "Cached-Response: false", "\r\nthe key has");
	others_are_served();
	wait_for_job(A, 1);
	job.status = JSL_STATUS_OK;
	answer(q, "");
	await_total(JSL_RESOURCE_REQUESTS, 0);
	end();
}
END_TEST

START_TEST(idempotency_keys_that_join_a_flight_are_bounded)
{
	begin_with(JSL_RESOURCE_REQUESTS, 2 * sizeof(struct jsl_idempotency_key));
	hold(request("POST /compileandrun", A ONE_BYTE "Idempotency-Key: 1\r\n", "x"));
	ASKED(CALL);
	EXPECT(request("POST /compileandrun", A ONE_BYTE "Idempotency-Key: 2\r\n", "x"),
	       OVER("requests"));
	end();
}
END_TEST

START_TEST(unread_answers_are_bounded)
{
	struct client c;

	begin_with(JSL_RESOURCE_ANSWERS, 11u << 20);
	job.status = JSL_STATUS_OK;
	hold(post("POST /compileandrun", A, 1));
	answer(ASKED(CALL), text_of('x', LARGE));
	EXPECT(post("POST /compileandrun", A, 1), OVER("answers"), "read them");
	c = request("GET " JOB, A, "");
	answer(ASKED(JOB), text_of('x', 200000));
	EXPECT(c, OVER("answers"), "\"quota\"");
	others_are_served();
	/* These are small until JSON makes six bytes of each. */
	f.gateway->ledger.capacity[JSL_RESOURCE_ANSWERS] = LARGE;
	c = request("GET " JOB, A, "");
	answer(ASKED(JOB), text_of('\1', 10000));
	EXPECT(c, OVER("answers"), "\"quota\"");
	c = request("GET " JOB, A STREAM, "");
	answer(ASKED(WATCH), text_of('\1', 10000));
	EXPECT(c, " 200 ", "\r\n\r\n0\r\n\r\n");
	c = request("GET " JOB, A, "");
	answer(ASKED(JOB), "small");
	EXPECT(c, " 200 ");
	end();
}
END_TEST

START_TEST(one_huge_answer_is_sent_and_spares_the_administrators)
{
	struct client c;

	begin_with(JSL_RESOURCE_ANSWERS, 1u << 20);
	job.status = JSL_STATUS_OK;
	hold(post("POST /functions/f", A, 1));
	answer(ASKED(CALL), text_of('x', LARGE));
	await_total(JSL_RESOURCE_ANSWERS, LARGE);
	c = request("GET " JOB, ADMIN, "");
	answer(ASKED(JOB), text_of('x', 100000));
	EXPECT(c, " 200 ");
	end();
}
END_TEST

static void run(const char *bearer, int n, bool is_known)
{
	char headers[256], source[16];
	struct client c;

	snprintf(source, sizeof(source), "%02d", n);
	snprintf(headers, sizeof(headers),
		 "%s" JAVA "Content-Length: 2\r\nIdempotency-Key: %d\r\n", bearer, n);
	c = request("POST /compileandrun", headers, source);
	if (!is_known)
		answer(ASKED(CALL), text_of('x', 1000));
	EXPECT(c, " 200 ", is_known ? "Cached-Response: true" : "Cached-Response: false");
}

START_TEST(a_key_evicts_its_own_answers)
{
	begin_with(JSL_RESOURCE_CACHE, 20000);
	f.gateway->ledger.capacity[JSL_RESOURCE_IDEMPOTENCY] = 20000;
	job.status = JSL_STATUS_OK;
	run(B, 0, false);
	for (int i = 0; i < 30; i++)
		run(A, i, false);
	run(A, 29, true);
	run(A, 0, false);
	run(B, 0, true);
	ck_assert_uint_eq(f.gateway->replayed, 2);
	EXPECT(request("POST /compileandrun", B JAVA "Content-Length: 2\r\n", "00"),
	       "Cached-Response: true");
	end();
}
END_TEST

static bool has_no_account(void *arg)
{
	(void)arg;
	return f.gateway->ledger.by_key.count == 0;
}

/* The second turn deletes the key while the gateway has no leader. */
START_TEST(a_deleted_key_loses_all_that_it_holds)
{
	for (int turn = 0; turn < 2; turn++) {
		struct client upload, call, stream, *resting, *other;

		n_seen = 0;
		begin_with(JSL_RESOURCE_CONNECTIONS, 1000);
		job.status = JSL_STATUS_OK;
		run(A, 0, false);
		hold(post("POST /functions/f", A, 1));
		answer(ASKED(CALL), text_of('x', LARGE));
		upload = request("POST /jobs", A ONE_BYTE, "");
		resting = idle(A);
		other = idle(ADMIN);
		job.status = JSL_STORE_RUNNING;
		stream = request("GET " JOB, A STREAM, "");
		answer(ASKED(WATCH), "");
		ASKED(WATCH);
		call = post("POST /functions/f", A, 1);
		ASKED(CALL);
		if (turn == 0)
			tell_key(SECRET("A"), 0);
		else
			tell_welcome();
		EXPECT(upload, " 401 ", "no_key");
		EXPECT(call, " 401 ", "no_key");
		EXPECT(stream, "event: job", "\r\n0\r\n\r\n");
		EXPECT(release(resting), " 200 ");
		ck_assert(client_until(f.base, has_no_account, NULL));
		ask_again(other, ADMIN);
		end();
	}
}
END_TEST

SUITE_MAIN("neighbours", open_requests_are_bounded,
	   silent_connections_give_way_to_new_ones,
	   a_request_that_has_arrived_survives_a_burst_of_connections,
	   the_key_with_most_idle_connections_loses_them,
	   a_refusal_reaches_its_client_while_many_others_linger, uploads_are_bounded,
	   waiting_requests_are_bounded, idempotency_keys_that_join_a_flight_are_bounded,
	   unread_answers_are_bounded,
	   one_huge_answer_is_sent_and_spares_the_administrators,
	   a_key_evicts_its_own_answers, a_deleted_key_loses_all_that_it_holds)
