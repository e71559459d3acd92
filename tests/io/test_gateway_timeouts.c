/* SPDX-License-Identifier: BSD-2-Clause */
/* The gateway's timeouts of a minute or longer. The test plays the leader. */

#include "config.h"

#include "../lib/fake_clock.h"
#include "../lib/suite.h"
#include "base/cleanup.h"
#include "scripted_leader.h"
#include "app/gateway/core/gateway_int.h"
#include "app/store/model/features.h"
#include "transfer_world.h"

/* The default time for sending a request. It must not limit the wait for a response. */
#define REQUEST_MS 30000

static void pass(int seconds)
{
	fake_clock_skip(seconds);
	event_base_loop(f.base, EVLOOP_NONBLOCK);
}

/**
 * The gateway lets the leader hold @q for @seconds, and then asks for an immediate reply.
 * The last steps are small, because the leader has only ten seconds for that reply.
 */
static void expect_wait(const Store__RpcRequest *q, int seconds)
{
	enum { MARGIN_S = 20 };

	ck_assert(q->wait);
	pass(seconds - MARGIN_S);
	ck_assert(!has_question(NULL));
	for (int i = 0; i <= MARGIN_S && !has_question(NULL); i++)
		pass(1);
	ck_assert(has_question(NULL));
	ck_assert(!asked(q->kind)->wait);
}

START_TEST(a_client_waits_at_most_ten_minutes_for_a_job)
{
	const Store__RpcRequest *q;
	struct client c;

	begin(REQUEST_MS);
	c = request("GET " JOB, ADMIN "Prefer: wait=9999\r\n", "");
	q = ASKED(JOB);
	expect_wait(q, 600);
	answer(q, "");
	EXPECT(c, " 200 ", "\"running\"");
	finish();
}
END_TEST

START_TEST(an_upload_waits_a_minute_for_its_confirmation)
{
	const Store__RpcRequest *q;
	struct client c;

	world_begin();
	begin(REQUEST_MS);
	f.gateway->net = net;
	for (size_t i = 0; i < JSL_COUNT(f.cluster.infos); i++)
		f.cluster.infos[i].features = JSL_FEATURE_FILES;
	c = request("POST /files", ADMIN "Content-Length: 1\r\n", "x");
	while (!has_question(NULL)) {
		event_base_loop(net.base, EVLOOP_NONBLOCK);
		client_pause(f.base, 1);
	}
	q = ASKED(ADD_FILE);
	expect_wait(q, 60);
	answer_with(q, STORE__CODE__NO_LEADER, "");
	EXPECT(c, " 503 ");
	finish();
	world_end();
}
END_TEST

static void count(void *arg, enum jsl_log_level level, const char *module,
		  const char *text)
{
	(void)level, (void)module;
	*(int *)arg += strstr(text, "gets 429") != NULL;
}

START_TEST(a_key_at_its_limit_is_logged_once_a_minute)
{
	static const char headers[] = BEARER("A") JAVA "Content-Length: 1\r\n";
	struct client first;
	int lines = 0;

	begin(REQUEST_MS);
	f.gateway->log =
		(struct jsl_log){.fn = count, .arg = &lines, .level = JSL_LOG_WARN};
	tell_key(SECRET("A"), 1);
	first = request("POST /compileandrun", headers, "x");
	ASKED(CALL);
	f.gateway->ledger.capacity[JSL_RESOURCE_REQUESTS] = 1;
	for (int i = 0; i < 4; i++) {
		EXPECT(request("POST /compileandrun", headers, "y"), " 429 ");
		ck_assert_int_eq(lines, 1 + i / 2);
		pass(31);
	}
	client_close(&first);
	finish();
}
END_TEST

SUITE_MAIN("gateway_timeouts", a_client_waits_at_most_ten_minutes_for_a_job,
	   an_upload_waits_a_minute_for_its_confirmation,
	   a_key_at_its_limit_is_logged_once_a_minute)
