/* SPDX-License-Identifier: BSD-2-Clause */
/* A download of an exchange; see download.h. Parts reach the socket without a copy. */

#include "config.h"

#include <event2/buffer.h>
#include <stdio.h>

#include "app/gateway/files/download.h"
#include "app/transfer/read.h"
#include "base/cleanup.h"
#include "base/log.h"
#include "base/util.h"

#define NAME_BYTES (2 * JSL_SHA256_LEN + 1)
#define ETAG_BYTES (NAME_BYTES + 2)

struct jsl_download {
	struct jsl_http_range range;
	uint64_t sent;
	struct jsl_charge charge;
	struct jsl_read *read;
	struct evbuffer *piece;
};

void jsl_download_end(struct jsl_exchange *x)
{
	struct jsl_download *d = jsl_steal(&x->download);

	if (d == NULL)
		return;
	jsl_read_free(d->read);
	jsl_charge_release(&d->charge);
	if (d->piece != NULL)
		evbuffer_free(d->piece);
	free(d);
}

static const char *etag_of(const struct jsl_exchange *x, char ret_etag[ETAG_BYTES])
{
	char name[NAME_BYTES];

	jsl_hex(x->file.sha256, JSL_SHA256_LEN, name);
	snprintf(ret_etag, ETAG_BYTES, "\"%s\"", name);
	return ret_etag;
}

static void set_headers(struct jsl_exchange *x, struct jsl_http_range range)
{
	char etag[ETAG_BYTES];

	jsl_http_set(x->req, "ETag", etag_of(x, etag));
	jsl_http_set(x->req, "Accept-Ranges", "bytes");
	jsl_http_set_range(x->req, range, x->file.size);
}

/* Once the answer has begun, this takes the place of a refusal. */
static void cut(struct jsl_exchange *x, const Store__RpcReply *reply)
{
	(void)reply;
	jsl_http_abort(x->req);
	jsl_exchange_free(x);
}

static void on_error(void *arg, int err, const char *why)
{
	struct jsl_exchange *x = arg;
	char name[NAME_BYTES];

	(void)err;
	jsl_hex(x->file.sha256, JSL_SHA256_LEN, name);
	jsl_log_write(&x->gateway->log, JSL_LOG_WARN, "gateway",
		      "cannot send the file %s: %s", name, why);
	jsl_exchange_unavailable(x, why);
}

static void on_taken(void *arg)
{
	struct jsl_exchange *x = arg;

	jsl_read_next(x->download->read);
}

static void release(const void *data, size_t len, void *holder)
{
	(void)data;
	(void)len;
	jsl_blob_unref(holder);
}

static void on_piece(void *arg, struct jsl_bytes piece, struct jsl_blob *holder)
{
	struct jsl_exchange *x = arg;
	struct jsl_download *d = x->download;

	if (evbuffer_add_reference(d->piece, piece.data, piece.len, release, holder) <
	    0) {
		jsl_exchange_unavailable(x, "out of memory");
		return;
	}
	jsl_blob_ref(holder);
	if (d->sent == 0) {
		set_headers(x, d->range);
		jsl_http_stream_await(x->req);
		jsl_http_reply_stream(x->req, d->range.status, JSL_HTTP_BYTES,
				      d->range.len, on_taken);
		x->on_refusal = cut;
	}
	d->sent += piece.len;
	jsl_http_stream_send(x->req, d->piece);
	if (d->sent == d->range.len) {
		jsl_http_stream_end(x->req);
		jsl_exchange_free(x);
	}
}

static void begin_read(struct jsl_exchange *x, struct jsl_http_range range)
{
	struct jsl_read_opts opts = {.net = &x->gateway->net,
				     .sha256 = x->file.sha256,
				     .size = x->file.size,
				     .first = range.first,
				     .len = range.len,
				     .checks = JSL_READ_RECENT_CHECKS,
				     .on_piece = on_piece,
				     .on_error = on_error,
				     .arg = x};
	struct jsl_download *d = calloc(1, sizeof(*d));

	x->download = d;
	if (d != NULL) {
		d->range = range;
		d->piece = evbuffer_new();
		d->read = jsl_read_new(&opts);
		jsl_charge_set(&d->charge, jsl_http_account(x->req),
			       JSL_RESOURCE_DOWNLOADS, 1);
	}
	if (d == NULL || d->piece == NULL || d->read == NULL)
		jsl_exchange_unavailable(x, "out of memory");
}

void jsl_download_begin(struct jsl_exchange *x)
{
	char etag[ETAG_BYTES];
	struct jsl_http_range range =
		jsl_http_range(x->req, x->file.size, etag_of(x, etag));

	if (range.status == 416) {
		set_headers(x, range);
		jsl_exchange_problem(x, 416, "range",
				     "the Range lies beyond the end of the file");
	} else if (jsl_http_is_head(x->req) || range.len == 0) {
		set_headers(x, range);
		jsl_http_reply(x->req, 200, JSL_HTTP_BYTES, NULL, range.len);
		jsl_exchange_free(x);
	} else if (jsl_exchange_may_take(x, JSL_RESOURCE_DOWNLOADS, 1)) {
		begin_read(x, range);
	}
}
