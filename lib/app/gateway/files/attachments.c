/* SPDX-License-Identifier: BSD-2-Clause */
/* Stores the jars and zips of a request's body; see attachments.h. */

#include "config.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

#include "app/gateway/files/attachments.h"
#include "app/gateway/files/upload.h"

/* Copies that outlast the reader. Their bytes are borrowed from the body. */
struct attachments {
	size_t n, n_stored;
	struct jsl_attachment *of;
};

static void free_attachments(struct jsl_exchange *x, void *context)
{
	struct attachments *all = context;

	(void)x;
	free(all->of);
}

static const struct jsl_context_type attachments_context = {
	.size = sizeof(struct attachments),
	.cleanup = free_attachments,
};

static struct attachments *attachments_of(const struct jsl_exchange *x)
{
	return jsl_exchange_context(x, &attachments_context);
}

static void on_stored(struct jsl_exchange *x, struct jsl_reader *r);

static void store_next(struct jsl_exchange *x)
{
	const struct attachments *all = attachments_of(x);

	if (jsl_http_is_streamed(x->req))
		jsl_upload_body(x, NULL, on_stored);
	else
		jsl_upload_bytes(x, all->of[all->n_stored].bytes, on_stored);
}

static void on_stored(struct jsl_exchange *x, struct jsl_reader *r)
{
	struct attachments *all = attachments_of(x);

	memcpy(all->of[all->n_stored++].sha256, jsl_upload_result(x)->sha256,
	       JSL_STORE_HASH_LEN);
	if (all->n_stored < all->n)
		store_next(x);
	else
		x->route->api(x, r);
}

static void begin(struct jsl_exchange *x, struct jsl_reader *r)
{
	struct attachments *all = jsl_exchange_attach(x, &attachments_context);
	size_t n = 0;

	for (const struct jsl_attachment *e = r->attachments; e != NULL; e = e->next)
		n++;
	if (all != NULL)
		all->of = calloc(n, sizeof(*all->of));
	if (all == NULL || all->of == NULL) {
		jsl_reader_refuse(r, 503, "out of memory");
		return;
	}
	for (const struct jsl_attachment *e = r->attachments; e != NULL; e = e->next)
		all->of[all->n++].bytes = e->bytes;
	store_next(x);
}

bool jsl_attachments_store(struct jsl_exchange *x, struct jsl_reader *r)
{
	const struct attachments *all = attachments_of(x);
	size_t i = 0;

	if (r->attachments != NULL && all == NULL) {
		begin(x, r);
		return false;
	}
	for (struct jsl_attachment *e = r->attachments; e != NULL; e = e->next) {
		assert(i < all->n_stored);
		memcpy(e->sha256, all->of[i++].sha256, sizeof(e->sha256));
	}
	return true;
}
