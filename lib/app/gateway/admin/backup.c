/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * GET /backup (S18). The gateway collects the whole state before it answers, for two
 * reasons. A new leader begins again, which a client that has part of the file cannot do.
 * And all replies of the leader share one window (S12), so a slow client must not set the
 * pace.
 *
 * The gateway then sends the file in pieces as the client takes them, so a large backup
 * does not count as congestion and holds up no other answer. It reads the stored files
 * from the voters at that pace. A second RPC keeps them listed meanwhile, at every
 * leader.
 */

#include "config.h"

#include <errno.h>
#include <event2/buffer.h>
#include <string.h>

#include "app/gateway/admin/backup.h"
#include "app/store/backup/writer.h"
#include "app/transfer/read.h"
#include "base/cleanup.h"
#include "base/log.h"
#include "base/util.h"

#define BACKUPS_MAX 2 /* at once; each takes up to journal-mb of memory */
#define LONGEST_S   (7 * 24 * 3600)

struct backup {
	struct jsl_backup_writer writer;
	struct jsl_store_rpc *keep; /* KEEP_FILES; NULL: it has ended */
	struct jsl_read *read;	    /* of the present stored file, or NULL */
	struct evbuffer *out;	    /* the next piece of the answer */
	bool answering;
};

static void stop_keeping(struct jsl_exchange *x, struct backup *b)
{
	if (b->keep != NULL)
		jsl_store_client_forget(x->gateway->store_client, jsl_steal(&b->keep));
}

static void cancel_backup(struct jsl_exchange *x, void *context)
{
	struct backup *b = context;

	stop_keeping(x, b);
	jsl_read_free(b->read);
	jsl_backup_writer_deinit(&b->writer);
	if (b->out != NULL)
		evbuffer_free(b->out);
}

static const struct jsl_context_type backup_context = {
	.size = sizeof(struct backup),
	.cleanup = cancel_backup,
};

static struct backup *backup_of(const struct jsl_exchange *x)
{
	return jsl_exchange_context(x, &backup_context);
}

/* Content-Length shows the client that the file is cut. */
static void cut(struct jsl_exchange *x, const char *why)
{
	jsl_log_write(&x->gateway->log, JSL_LOG_WARN, "gateway", "a backup was cut: %s",
		      why);
	jsl_http_abort(x->req);
	jsl_exchange_free(x);
}

/* ---- the answer ---- */

static void send_more(void *arg);

static void on_file_piece(void *arg, struct jsl_bytes piece, struct jsl_blob *holder)
{
	struct jsl_exchange *x = arg;
	struct backup *b = backup_of(x);

	(void)holder;
	if (evbuffer_add(b->out, piece.data, piece.len) < 0) {
		cut(x, strerror(ENOMEM));
		return;
	}
	jsl_backup_writer_note(&b->writer, piece);
	if (b->writer.file_left == 0)
		jsl_read_free(jsl_steal(&b->read));
	send_more(x);
}

/*
 * A file that no peer delivers is left out. Without a leader, or after damage on the way,
 * the backup is cut instead, because a second try may get the file.
 */
static void on_file_error(void *arg, int err, const char *why)
{
	struct jsl_exchange *x = arg;
	struct backup *b = backup_of(x);
	char name[2 * sizeof(b->writer.entry.sha256) + 1];

	if (err != -ENOENT || !jsl_store_client_has_leader(x->gateway->store_client)) {
		cut(x, why);
		return;
	}
	jsl_hex(b->writer.entry.sha256, sizeof(b->writer.entry.sha256), name);
	jsl_log_write(&x->gateway->log, JSL_LOG_WARN, "gateway",
		      "a backup lacks the file %s: %s", name, why);
	jsl_read_free(jsl_steal(&b->read));
	jsl_backup_writer_skip(&b->writer);
	send_more(x);
}

static void read_file(struct jsl_exchange *x)
{
	struct backup *b = backup_of(x);
	const struct jsl_backup_entry *file = &b->writer.entry;

	if (b->read != NULL) {
		jsl_read_next(b->read);
		return;
	}
	b->read = jsl_read_new(&(struct jsl_read_opts){.net = &x->gateway->net,
						       .sha256 = file->sha256,
						       .size = file->size,
						       .len = file->size,
						       .on_piece = on_file_piece,
						       .on_error = on_file_error,
						       .arg = x});
	if (b->read == NULL)
		cut(x, strerror(ENOMEM));
}

/* The backup waits either for the client or for a voter, never for both. */
static void send_more(void *arg)
{
	struct jsl_exchange *x = arg;
	struct backup *b = backup_of(x);
	enum jsl_backup_step step = JSL_BACKUP_GIVES;
	struct jsl_bytes bytes;

	while (step == JSL_BACKUP_GIVES &&
	       evbuffer_get_length(b->out) < JSL_BACKUP_PIECE_MAX) {
		step = jsl_backup_write(&b->writer, &bytes);
		if (step == JSL_BACKUP_GIVES &&
		    evbuffer_add(b->out, bytes.data, bytes.len) < 0)
			step = JSL_BACKUP_FAILED;
	}
	if (step == JSL_BACKUP_FAILED) {
		cut(x, strerror(ENOMEM));
	} else if (evbuffer_get_length(b->out) > 0) {
		jsl_http_stream_send(x->req, b->out);
	} else if (step == JSL_BACKUP_NEEDS_FILE) {
		read_file(x);
	} else {
		jsl_http_stream_end(x->req);
		jsl_exchange_free(x);
	}
}

/* ---- the leader ---- */

static void on_state(void *arg, const Store__RpcReply *reply)
{
	struct jsl_exchange *x = arg;
	struct backup *b = backup_of(x);

	x->rpc = NULL;
	if (reply->code != STORE__CODE__OK) {
		jsl_exchange_refuse(x, reply);
		return;
	}
	b->out = evbuffer_new();
	if (b->out == NULL || !jsl_backup_writer_start(&b->writer)) {
		jsl_exchange_unavailable(x, "the gateway has no memory for the backup");
		return;
	}
	if (b->writer.head.files == 0)
		stop_keeping(x, b);
	b->answering = true;
	jsl_http_set(x->req, "Content-Disposition",
		     "attachment; filename=\"jsl.backup\"");
	jsl_http_reply_stream(x->req, 200, JSL_HTTP_BYTES, b->writer.head.length,
			      send_more);
	send_more(x);
}

/* From now on, a leader may unlist files that the backup has not read. */
static void on_keeping_ended(void *arg, const Store__RpcReply *reply)
{
	static const char too_slow[] = "the backup has taken a week";
	struct jsl_exchange *x = arg;
	struct backup *b = backup_of(x);
	bool refused = reply->code != STORE__CODE__OK;

	b->keep = NULL;
	if (b->answering)
		cut(x, refused ? reply->detail : too_slow);
	else if (refused)
		jsl_exchange_refuse(x, reply);
	else
		jsl_exchange_unavailable(x, too_slow);
}

/* The leader serves both in this order, so it keeps every file of the state. */
static void ask(struct jsl_exchange *x)
{
	struct backup *b = backup_of(x);
	Store__RpcRequest q = STORE__RPC_REQUEST__INIT;

	q.kind = JSL_STORE_RPC(KEEP_FILES);
	b->keep = jsl_exchange_send(x, &q, LONGEST_S, on_keeping_ended, x);
	q.kind = JSL_STORE_RPC(BACKUP);
	if (b->keep != NULL)
		x->rpc = jsl_exchange_send(x, &q, 0, on_state, x);
	if (x->rpc == NULL)
		jsl_exchange_unavailable(x, JSL_GATEWAY__BUSY);
	else
		jsl_store_rpc_read_pieces(x->rpc, jsl_backup_writer_add, &b->writer);
}

static size_t count_backups(struct jsl_gateway *g)
{
	size_t n = 0;

	jsl_list_foreach (it, &g->exchanges)
		n += backup_of(jsl_container_of(it, struct jsl_exchange, node)) != NULL;
	return n;
}

void jsl_api_backup(struct jsl_exchange *x, struct jsl_reader *r)
{
	if (jsl_http_is_head(x->req)) {
		jsl_http_reply_head(x->req, JSL_HTTP_BYTES);
		jsl_exchange_free(x);
	} else if (count_backups(x->gateway) >= BACKUPS_MAX) {
		jsl_reader_refuse(r, 503, "this gateway already sends %d backups",
				  BACKUPS_MAX);
	} else if (jsl_exchange_attach(x, &backup_context) == NULL) {
		jsl_reader_refuse(r, 503, "the gateway has no memory for the backup");
	} else {
		ask(x);
	}
}
