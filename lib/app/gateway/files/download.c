/* SPDX-License-Identifier: BSD-2-Clause */
/* A download of an exchange; see download.h. Parts reach the socket without a copy. */

#include "config.h"

#include <event2/buffer.h>
#include <stdio.h>
#include <string.h>

#include "app/gateway/files/download.h"
#include "app/transfer/read.h"
#include "base/cleanup.h"
#include "base/log.h"
#include "base/util.h"

#define NAME_BYTES (2 * JSL_SHA256_LEN + 1)
#define ETAG_BYTES (NAME_BYTES + 2)

struct download {
	uint8_t sha256[JSL_SHA256_LEN];
	uint64_t size;
	struct jsl_http_range range;
	uint64_t sent;
	struct jsl_charge charge;
	struct jsl_read *read;
	struct evbuffer *piece;
};

static void cancel_download(struct jsl_exchange *x, void *context)
{
	struct download *d = context;

	(void)x;
	jsl_read_free(d->read);
	jsl_charge_release(&d->charge);
	if (d->piece != NULL)
		evbuffer_free(d->piece);
}

static const struct jsl_context_type download_context = {
	.size = sizeof(struct download),
	.cleanup = cancel_download,
};

static struct download *download_of(const struct jsl_exchange *x)
{
	return jsl_exchange_context(x, &download_context);
}

static const char *etag_of(const struct download *d, char ret_etag[ETAG_BYTES])
{
	char name[NAME_BYTES];

	jsl_hex(d->sha256, JSL_SHA256_LEN, name);
	snprintf(ret_etag, ETAG_BYTES, "\"%s\"", name);
	return ret_etag;
}

static void set_headers(struct jsl_exchange *x, const struct download *d)
{
	char etag[ETAG_BYTES];

	jsl_http_set(x->req, "ETag", etag_of(d, etag));
	jsl_http_set(x->req, "Accept-Ranges", "bytes");
	jsl_http_set_range(x->req, d->range, d->size);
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
	jsl_hex(download_of(x)->sha256, JSL_SHA256_LEN, name);
	jsl_log_write(&x->gateway->log, JSL_LOG_WARN, "gateway",
		      "cannot send the file %s: %s", name, why);
	jsl_exchange_unavailable(x, why);
}

static void on_taken(void *arg)
{
	struct jsl_exchange *x = arg;

	jsl_read_next(download_of(x)->read);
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
	struct download *d = download_of(x);

	if (evbuffer_add_reference(d->piece, piece.data, piece.len, release, holder) <
	    0) {
		jsl_exchange_unavailable(x, "out of memory");
		return;
	}
	jsl_blob_ref(holder);
	if (d->sent == 0) {
		set_headers(x, d);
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

static void begin_read(struct jsl_exchange *x, struct download *d)
{
	struct jsl_read_opts opts = {.net = &x->gateway->net,
				     .sha256 = d->sha256,
				     .size = d->size,
				     .first = d->range.first,
				     .len = d->range.len,
				     .checks = JSL_READ_RECENT_CHECKS,
				     .on_piece = on_piece,
				     .on_error = on_error,
				     .arg = x};

	d->piece = evbuffer_new();
	d->read = jsl_read_new(&opts);
	jsl_charge_set(&d->charge, jsl_http_account(x->req), JSL_RESOURCE_DOWNLOADS, 1);
	if (d->piece == NULL || d->read == NULL)
		jsl_exchange_unavailable(x, "out of memory");
}

void jsl_download_begin(struct jsl_exchange *x, const uint8_t sha256[JSL_SHA256_LEN],
			uint64_t size)
{
	struct download *d = jsl_exchange_attach(x, &download_context);
	char etag[ETAG_BYTES];

	if (d == NULL) {
		jsl_exchange_unavailable(x, "out of memory");
		return;
	}
	memcpy(d->sha256, sha256, JSL_SHA256_LEN);
	d->size = size;
	d->range = jsl_http_range(x->req, size, etag_of(d, etag));
	if (d->range.status == 416) {
		set_headers(x, d);
		jsl_exchange_problem(x, 416, "range",
				     "the Range lies beyond the end of the file");
	} else if (jsl_http_is_head(x->req) || d->range.len == 0) {
		set_headers(x, d);
		jsl_http_reply(x->req, 200, JSL_HTTP_BYTES, NULL, d->range.len);
		jsl_exchange_free(x);
	} else if (jsl_exchange_may_take(x, JSL_RESOURCE_DOWNLOADS, 1)) {
		begin_read(x, d);
	}
}
