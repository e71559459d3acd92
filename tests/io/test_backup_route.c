/* SPDX-License-Identifier: BSD-2-Clause */
/* GET /backup at a gateway whose leader is the test. */

#include "config.h"

#include "../lib/fake_clock.h"
#include "../lib/suite.h"
#include "app/gateway/core/gateway_int.h"
#include "base/cleanup.h"
#include "base/clock.h"
#include "scripted_leader.h"
#include "../lib/whole_backup.h"

#define PATIENT_MS 600000
#define FILE_BYTES 1000000
#define PIECE	   (256u << 10)

static uint64_t n_files; /* 0 or 1 */

/* Sends the first @n of @of pieces. */
static void send_state(const Store__RpcRequest *q, size_t n, size_t of)
{
	jsl_autofree uint8_t *data = memset(malloc(PIECE), 's', PIECE);
	Store__Message m = STORE__MESSAGE__INIT;
	Store__Backup about = STORE__BACKUP__INIT;
	Store__RpcReply a = STORE__RPC_REPLY__INIT;
	Store__Piece piece = STORE__PIECE__INIT;

	about.size = of * PIECE;
	about.jobs = of;
	JSL_STORE_SET(&about, files, n_files);
	jsl_backup_put(data + PIECE - sizeof(uint64_t), sizeof(uint64_t), FILE_BYTES);
	piece.data = (ProtobufCBinaryData){PIECE, data};
	a.number = q->number;
	a.piece = &piece;
	m.rpc_reply = &a;
	for (size_t i = 0; i < n; i++) {
		piece.begins = i == 0 ? &about : NULL;
		piece.offset = i * PIECE;
		tell(&m);
	}
}

static const Store__RpcRequest *asked_for_backup(void)
{
	ASKED(KEEP_FILES);
	return ASKED(BACKUP);
}

static void lose_leader(void)
{
	jsl_gateway_service(f.gateway,
			    &(struct jsl_service_event){.type = JSL_SERVICE_LEADER_LOST});
}

static struct client ask_for_backup(void)
{
	struct client c = client_open(f.base, f.port);

	client_say(&c, "GET /backup HTTP/1.0\r\n" ADMIN "\r\n");
	return c;
}

static struct whole_backup hear_backup(struct client c)
{
	char why[JSL_BACKUP_WHY_MAX];
	struct whole_backup backup;
	const char *body;

	client_hear(&c, 0);
	ck_assert(fixture_has(&c, "Content-Type: application/octet-stream"));
	ck_assert_uint_eq(client_answer_len(c.text, c.len), c.len);
	body = fixture_body(&c);
	ck_assert_msg(read_whole_backup((const uint8_t *)body,
					c.len - (size_t)(body - c.text), &backup,
					why) == 0,
		      "%s", why);
	client_close(&c);
	return backup;
}

static void hear_cut(struct client c)
{
	client_hear(&c, 0);
	ck_assert(!c.late && c.len < FILE_BYTES);
	client_close(&c);
}

START_TEST(a_new_leader_begins_again)
{
	struct client c;

	begin(PATIENT_MS);
	c = ask_for_backup();
	send_state(asked_for_backup(), 1, 2);
	lose_leader();
	tell_welcome();
	send_state(asked_for_backup(), 3, 3);
	ck_assert_uint_eq(hear_backup(c).head.jobs, 3);
	finish();
}
END_TEST

/* This cluster has no peer that could deliver the file. */
START_TEST(a_file_is_missing_only_while_a_leader_keeps_it)
{
	const Store__RpcRequest *keep;
	struct client c;

	begin(PATIENT_MS);
	n_files = 1;
	c = ask_for_backup();
	send_state(asked_for_backup(), 1, 1);
	ck_assert_uint_eq(hear_backup(c).n_missing, 1);
	ASKED(FORGET);
	c = ask_for_backup();
	keep = ASKED(KEEP_FILES);
	send_state(ASKED(BACKUP), 1, 1);
	answer_with(keep, STORE__CODE__NO_LEADER, "");
	hear_cut(c);
	c = ask_for_backup();
	send_state(asked_for_backup(), 1, 1);
	lose_leader();
	hear_cut(c);
	n_files = 0;
	finish();
}
END_TEST

static bool is_idle(void *arg)
{
	(void)arg;
	return jsl_list_empty(&f.gateway->exchanges);
}

START_TEST(unread_backups_are_bounded_and_hold_up_nothing_else)
{
	enum { PIECES = JSL_HTTP_UNSENT_MAX / PIECE + 1 };
	struct client stalled, waiting;

	begin(PATIENT_MS);
	stalled = request("GET /backup", ADMIN, "");
	send_state(asked_for_backup(), PIECES, PIECES);
	ASKED(FORGET); /* it has no files to keep */
	ck_assert(!jsl_http_is_congested(f.gateway->http));
	waiting = request("GET /backup", ADMIN, "");
	send_state(asked_for_backup(), 1, 2);
	EXPECT(request("GET /backup", ADMIN, ""), " 503 ", "Retry-After", "2 backups");
	client_close(&stalled);
	client_close(&waiting);
	ASKED(FORGET);
	ASKED(FORGET);
	ck_assert(client_until(f.base, is_idle, NULL));
	waiting = request("GET /backup", ADMIN, "");
	send_state(asked_for_backup(), 1, 1);
	EXPECT(waiting, " 200 ", "jsl backup");
	finish();
}
END_TEST

START_TEST(refusals_and_head_need_no_backup)
{
	struct client c;

	begin(PATIENT_MS);
	tell_key(SECRET("A"), 1);
	EXPECT(request("GET /backup", BEARER("A"), ""), " 403 ");
	EXPECT(request("HEAD /backup", ADMIN, ""), " 200 ", JSL_HTTP_BYTES);
	ck_assert_uint_eq(n_questions, 0);
	c = request("GET /backup", ADMIN, "");
	answer_with(asked_for_backup(), STORE__CODE__BAD_REQUEST, "");
	EXPECT(c, " 501 Not Implemented", "too_old");
	ASKED(FORGET);
	c = request("GET /backup", ADMIN, "");
	answer_with(ASKED(KEEP_FILES), STORE__CODE__NO_LEADER, "");
	EXPECT(c, " 503 ", "no_leader");
	finish();
}
END_TEST

/* The clock advances when the state has arrived, but the file has not been sent. */
START_TEST(a_backup_may_take_a_week)
{
	begin(UINT64_C(30) * 86400 * 1000);
	n_files = 1;
	for (int days = 6; days <= 8; days += 2) {
		struct client c = ask_for_backup();

		send_state(asked_for_backup(), 1, 1);
		fake_clock_skip(days * INT64_C(86400));
		jsl_store_client_timer(f.gateway->store_client, jsl_now_us());
		if (days < 7)
			ck_assert_uint_eq(hear_backup(c).n_missing, 1);
		else
			hear_cut(c);
		n_seen = n_questions;
	}
	n_files = 0;
	finish();
	fake_clock_reset();
}
END_TEST

SUITE_MAIN("backup_route", a_new_leader_begins_again,
	   a_file_is_missing_only_while_a_leader_keeps_it,
	   unread_backups_are_bounded_and_hold_up_nothing_else,
	   refusals_and_head_need_no_backup, a_backup_may_take_a_week)
