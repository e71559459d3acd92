/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Exports and imports when one end is slow or fails. The test is the leader, the worker
 * and the client. volume_routes.py among the integration tests has real archives.
 */

#include "config.h"

#include <jsl/stream.h>

#include "../lib/suite.h"
#include "app/functions/pack.h"
#include "app/gateway/core/gateway_int.h"
#include "base/cleanup.h"
#include "scripted_leader.h"

#define PATIENT_MS  600000
#define SHORT_MS    200
#define EXPORT	    "GET /volumes/wiki/export"
#define IMPORT	    "PUT /volumes/wiki/import"
#define HUGE	    "Content-Length: 10000000000\r\n"
#define REPLY(code) FUNCTIONS__VOLUME_REPLY__CODE__##code

/* The request that the worker has got. */
static struct {
	struct jsl_stream *archive;
	void (*done)(void *arg, const struct jsl_node_reply *reply);
	void *arg;
	bool is_cancelled;
} worker;

static int on_request(void *arg, uint64_t to, struct jsl_blob *data,
		      struct jsl_stream *stream, uint64_t timeout_ms,
		      void (*done)(void *arg, const struct jsl_node_reply *reply),
		      void *done_arg, uint64_t *ret_id)
{
	(void)arg;
	ck_assert(to == 2 && timeout_ms == 0);
	ck_assert_uint_eq(jsl_message_kind(data), JSL_MESSAGE_VOLUME);
	worker.archive = jsl_stream_ref(stream);
	worker.done = done;
	worker.arg = done_arg;
	*ret_id = 1;
	return 0;
}

static void on_cancel(void *arg, uint64_t id)
{
	(void)arg;
	(void)id;
	worker.is_cancelled = true;
}

static void tell_record(bool is_unclaimed)
{
	Store__Volume volume = STORE__VOLUME__INIT;
	Store__VolumeView shown = STORE__VOLUME_VIEW__INIT;
	Store__RpcReply reply = STORE__RPC_REPLY__INIT;
	Store__Message m = STORE__MESSAGE__INIT;
	Store__VolumeView *views[] = {&shown};

	volume.name = (char *)"wiki";
	volume.path = (char *)"/data";
	volume.worker = 2;
	volume.state = STORE__VOLUME__STATE__READY;
	shown.volume = &volume;
	shown.is_unclaimed = is_unclaimed;
	reply.number = ASKED(VOLUMES)->number;
	reply.code = STORE__CODE__OK;
	reply.volumes = views;
	reply.n_volumes = 1;
	m.rpc_reply = &reply;
	tell(&m);
}

/* Starts a gateway, and returns a client whose request has reached the worker. */
static struct client transfer(uint64_t request_ms, const char *line, const char *headers,
			      const char *body)
{
	struct client c;

	begin(request_ms);
	tell_key(SECRET("A"), 1);
	f.gateway->cluster.request_stream = on_request;
	f.gateway->cluster.cancel_request = on_cancel;
	c = request(line, headers, body);
	tell_record(false);
	ck_assert(worker.done != NULL);
	return c;
}

static void end(void)
{
	jsl_stream_unref(jsl_steal(&worker.archive));
	finish();
}

static void reply_with(Functions__VolumeReply__Code code, struct jsl_stream *stream)
{
	Functions__VolumeReply m = FUNCTIONS__VOLUME_REPLY__INIT;
	jsl_autounref struct jsl_blob *data = NULL;

	m.code = code;
	m.message = (char *)"the reason";
	data = jsl_store_pack(&m.base);
	jsl_stream_unref(jsl_steal(&worker.archive));
	worker.done(worker.arg, &(struct jsl_node_reply){
					.sent = true, .data = data, .stream = stream});
}

/* ---- exports ---- */

static bool has_room(void *writer)
{
	return jsl_stream_room(writer) != 0;
}

/* Replies with the start of an archive, and returns its writer. */
static struct jsl_stream_writer *begin_archive(void)
{
	struct jsl_stream_writer *writer;
	struct jsl_stream *stream;

	ck_assert_int_eq(jsl_stream_new(&stream, &writer, f.base), 0);
	reply_with(REPLY(OK), stream);
	jsl_stream_unref(stream);
	ck_assert(client_until(f.base, has_room, writer));
	ck_assert_int_eq(jsl_stream_write(writer, "tar", 3), 0);
	return writer;
}

START_TEST(an_export_waits_for_a_slow_worker)
{
	struct client c =
		transfer(SHORT_MS, EXPORT "?data=replaced&compression=zstd", ADMIN, "");

	client_pause(f.base, 2 * SHORT_MS);
	jsl_stream_close(begin_archive(), 0);
	EXPECT(c, " 200 ", "filename=\"wiki-replaced.tar.zst\"", "application/zstd",
	       "3\r\ntar\r\n0\r\n\r\n");
	end();
}
END_TEST

START_TEST(a_failed_export_has_no_last_chunk)
{
	struct client c = transfer(PATIENT_MS, EXPORT, ADMIN, "");

	jsl_stream_close(begin_archive(), -EIO);
	client_hear(&c, 0);
	ck_assert_str_eq(client_body(&c), "3\r\ntar\r\n");
	EXPECT(c, " 200 ");
	end();
}
END_TEST

START_TEST(an_export_ends_with_its_key)
{
	struct client c = transfer(PATIENT_MS, EXPORT, BEARER("A"), "");
	struct jsl_stream_writer *writer = begin_archive();

	tell_key(SECRET("A"), 0);
	client_hear(&c, 0);
	ck_assert_ptr_null(strstr(client_body(&c), "0\r\n\r\n"));
	ck_assert_int_eq(jsl_stream_room(writer), -EPIPE);
	jsl_stream_close(writer, 0);
	EXPECT(c, " 200 ");
	end();
}
END_TEST

/* ---- imports ---- */

/* Consumes what has arrived. *@arg gets the result of the last peek. */
static bool has_ended(void *arg)
{
	struct jsl_bytes piece;
	int *r = arg;

	while ((*r = jsl_stream_peek(worker.archive, &piece)) > 0)
		jsl_stream_consume(worker.archive, piece.len);
	return *r != -EAGAIN;
}

static int read_archive(void)
{
	int r;

	ck_assert(client_until(f.base, has_ended, &r));
	return r;
}

START_TEST(an_import_is_invited_when_a_slow_worker_reads)
{
	struct client c =
		transfer(SHORT_MS, IMPORT,
			 ADMIN "Content-Length: 3\r\nExpect: 100-continue\r\n", "");
	int r;

	client_pause(f.base, 2 * SHORT_MS);
	ck_assert_int_eq(recv(c.fd, &r, 1, MSG_DONTWAIT), -1);
	ck_assert(!has_ended(&r));
	ck_assert_str_eq(client_hear(&c, 1), "HTTP/1.1 100 Continue\r\n\r\n");
	client_say(&c, "tar");
	ck_assert_int_eq(read_archive(), 0);
	client_pause(f.base, 2 * SHORT_MS);
	reply_with(REPLY(OK), NULL);
	EXPECT(c, " 200 ", "\"bytes\":");
	end();
}
END_TEST

START_TEST(a_cut_import_fails_at_the_worker)
{
	struct client c =
		transfer(PATIENT_MS, IMPORT, ADMIN "Transfer-Encoding: chunked\r\n",
			 "3\r\ntar\r\n");

	client_close(&c);
	ck_assert_int_lt(read_archive(), 0);
	ck_assert(worker.is_cancelled);
	end();
}
END_TEST

START_TEST(a_stalled_import_fails_at_both_ends)
{
	struct client c = transfer(SHORT_MS, IMPORT, ADMIN HUGE, "tar");

	ck_assert_int_lt(read_archive(), 0);
	ck_assert(worker.is_cancelled);
	EXPECT(c, " 408 ");
	end();
}
END_TEST

START_TEST(a_client_may_send_for_long_before_it_reads_the_error)
{
	static const char piece[4096];
	struct client c = transfer(SHORT_MS, IMPORT, ADMIN HUGE, "tar");

	reply_with(REPLY(NO_SPACE), NULL);
	for (int i = 0; i < 30; i++) {
		ck_assert(client_send(&c, piece, sizeof(piece)));
		client_pause(f.base, SHORT_MS / 10);
	}
	EXPECT(c, " 507 ", "no_space", "the reason");
	end();
}
END_TEST

START_TEST(a_lost_worker_and_an_unclaimed_volume_are_named)
{
	struct client c = transfer(PATIENT_MS, IMPORT, ADMIN HUGE, "tar");

	worker.done(worker.arg,
		    &(struct jsl_node_reply){.err = -ECONNRESET, .sent = true});
	EXPECT(c, " 503 ", "Retry-After", "volume_unavailable", "either its old data");
	c = request(IMPORT, ADMIN HUGE, "tar");
	tell_record(true);
	EXPECT(c, " 409 ", "volume_conflict", "adopt");
	end();
}
END_TEST

SUITE_MAIN("volume_routes", an_export_waits_for_a_slow_worker,
	   a_failed_export_has_no_last_chunk, an_export_ends_with_its_key,
	   an_import_is_invited_when_a_slow_worker_reads,
	   a_cut_import_fails_at_the_worker, a_stalled_import_fails_at_both_ends,
	   a_client_may_send_for_long_before_it_reads_the_error,
	   a_lost_worker_and_an_unclaimed_volume_are_named)
