/* SPDX-License-Identifier: BSD-2-Clause */
/* Stores the jars and zips of a request's body; see attachments.h. */

#include "config.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

#include "app/gateway/files/attachments.h"
#include "app/gateway/files/upload.h"

/* Copies that outlast the reader. Their bytes are borrowed from the body. */
struct jsl_attachments {
	size_t n, n_stored;
	struct jsl_enclosure of[];
};

static void on_stored(struct jsl_exchange *x, struct jsl_reader *r);

static void store_next(struct jsl_exchange *x)
{
	if (jsl_http_is_streamed(x->req))
		jsl_upload_body(x, NULL, on_stored);
	else
		jsl_upload_bytes(x, x->enclosures->of[x->enclosures->n_stored].bytes,
				 on_stored);
}

static void on_stored(struct jsl_exchange *x, struct jsl_reader *r)
{
	struct jsl_attachments *all = x->enclosures;

	memcpy(all->of[all->n_stored++].sha256, x->file.sha256, JSL_STORE_HASH_LEN);
	if (all->n_stored < all->n)
		store_next(x);
	else
		x->route->api(x, r);
}

static void begin(struct jsl_exchange *x, struct jsl_reader *r)
{
	size_t n = 0;

	for (const struct jsl_enclosure *e = r->enclosures; e != NULL; e = e->next)
		n++;
	x->enclosures = calloc(1, sizeof(*x->enclosures) + n * sizeof(*r->enclosures));
	if (x->enclosures == NULL) {
		jsl_reader_refuse(r, 503, "out of memory");
		return;
	}
	for (const struct jsl_enclosure *e = r->enclosures; e != NULL; e = e->next)
		x->enclosures->of[x->enclosures->n++].bytes = e->bytes;
	store_next(x);
}

bool jsl_attachments_store(struct jsl_exchange *x, struct jsl_reader *r)
{
	size_t i = 0;

	if (r->enclosures != NULL && x->enclosures == NULL) {
		begin(x, r);
		return false;
	}
	for (struct jsl_enclosure *e = r->enclosures; e != NULL; e = e->next) {
		assert(i < x->enclosures->n_stored);
		memcpy(e->sha256, x->enclosures->of[i++].sha256, sizeof(e->sha256));
	}
	return true;
}
