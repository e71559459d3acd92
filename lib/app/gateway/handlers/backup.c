/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * GET /backup. The gateway collects the whole file before it answers, for two reasons. A
 * new leader begins again (S18), which a client that has part of the file cannot do. And
 * all replies of the leader share one window (S12), so a slow client must not set the
 * pace. The gateway then sends the file in pieces as the client takes them, so a large
 * backup does not count as congestion and holds up no other answer.
 */

#include "config.h"

#include <event2/buffer.h>

#include "app/gateway/exchange.h"
#include "base/util.h"

#define BACKUPS_MAX 2 /* at once; each takes up to journal-mb of memory */
#define PIECE_BYTES (256u << 10)

static void send_piece(void *arg)
{
	struct jsl_exchange *x = arg;
	struct jsl_exchange_backup *b = &x->backup;
	size_t len = jsl_min(b->len - b->sent, PIECE_BYTES);
	struct evbuffer *buf = len > 0 ? evbuffer_new() : NULL;

	/* Without memory the file stays cut, which Content-Length shows. */
	if (buf != NULL && evbuffer_add(buf, b->file + b->sent, len) == 0) {
		b->sent += len;
		jsl_http_stream_send(x->req, buf);
	} else {
		jsl_http_stream_end(x->req);
		jsl_exchange_free(x);
	}
	if (buf != NULL)
		evbuffer_free(buf);
}

static void on_complete(struct jsl_exchange *x, const Store__RpcReply *reply)
{
	(void)reply;
	x->backup.file = jsl_backup_copy_finish(&x->backup.copy, &x->backup.len);
	if (x->backup.file == NULL) {
		jsl_exchange_unavailable(x, "the gateway has no memory for the backup");
		return;
	}
	jsl_http_set(x->req, "Content-Disposition",
		     "attachment; filename=\"jsl.backup\"");
	jsl_http_reply_stream(x->req, 200, JSL_HTTP_BYTES, x->backup.len, send_piece);
	send_piece(x);
}

static size_t count_backups(struct jsl_gateway *g)
{
	size_t n = 0;

	jsl_list_foreach (it, &g->exchanges)
		n += jsl_container_of(it, struct jsl_exchange, node)->backup.wanted;
	return n;
}

void jsl_api_backup(struct jsl_exchange *x, struct jsl_reader *r)
{
	Store__RpcRequest q = STORE__RPC_REQUEST__INIT;

	if (jsl_http_is_head(x->req)) {
		jsl_http_reply_head(x->req, JSL_HTTP_BYTES);
		jsl_exchange_free(x);
	} else if (count_backups(x->gateway) >= BACKUPS_MAX) {
		jsl_reader_refuse(r, 503, "this gateway already sends %d backups",
				  BACKUPS_MAX);
	} else {
		q.kind = STORE__RPC_REQUEST__KIND__BACKUP;
		x->backup.wanted = true;
		jsl_exchange_rpc(x, &q, 0, on_complete);
	}
}
