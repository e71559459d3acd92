/* SPDX-License-Identifier: BSD-2-Clause */
/* Notes about removed response headers; see dropped_headers.h. */

#include "config.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "app/functions/pack.h"
#include "app/gateway/invoke/call.h"
#include "app/gateway/invoke/dropped_headers.h"
#include "base/cleanup.h"
#include "base/format.h"

#define NAME_BYTES	63 /* of a header, which are compared and shown */
#define NOTE_TIMEOUT_MS 10000

struct jsl_dropped_headers {
	const struct jsl_catalog *catalog;
	struct jsl_catalog_observer observer;
	struct jsl_map versions; /* of struct reported */
};

struct reported {
	struct jsl_map_node by_number;
	size_t n;
	char names[JSL_HEADERS_DROPPED_MAX][NAME_BYTES + 1];
};

/* ---- what has been reported ---- */

static struct reported *find(const struct jsl_dropped_headers *d, uint64_t number)
{
	struct jsl_map_node *n = jsl_map_get(&d->versions, jsl_key_u64(number));

	return n != NULL ? jsl_container_of(n, struct reported, by_number) : NULL;
}

static struct reported *find_or_add(struct jsl_dropped_headers *d, uint64_t number)
{
	struct reported *r = find(d, number);

	if (r != NULL)
		return r;
	r = calloc(1, sizeof(*r));
	if (r != NULL &&
	    jsl_map_put(&d->versions, jsl_key_u64(number), &r->by_number) == 0)
		return r;
	free(r);
	return NULL;
}

/* Returns false if @r has @name already, or is full. */
static bool add_name(struct reported *r, const char *name)
{
	if (r->n == JSL_HEADERS_DROPPED_MAX)
		return false;
	for (size_t i = 0; i < r->n; i++)
		if (strncasecmp(r->names[i], name, NAME_BYTES) == 0)
			return false;
	snprintf(r->names[r->n++], NAME_BYTES + 1, "%.*s", NAME_BYTES, name);
	return true;
}

static void on_change(void *arg, uint64_t number)
{
	struct jsl_dropped_headers *d = arg;
	struct reported *r = find(d, number);

	if (r == NULL || jsl_catalog_get(d->catalog, number) != NULL)
		return;
	jsl_map_remove(&d->versions, &r->by_number);
	free(r);
}

struct jsl_dropped_headers *jsl_dropped_headers_new(struct jsl_catalog *catalog)
{
	struct jsl_dropped_headers *d = malloc(sizeof(*d));

	if (d == NULL)
		return NULL;
	d->catalog = catalog;
	d->observer = (struct jsl_catalog_observer){.on_change = on_change, .arg = d};
	jsl_map_init(&d->versions, 0); /* no client chooses the numbers */
	jsl_catalog_observe(catalog, &d->observer);
	return d;
}

void jsl_dropped_headers_free(struct jsl_dropped_headers *d)
{
	if (d == NULL)
		return;
	jsl_catalog_unobserve(&d->observer);
	jsl_map_free_all(&d->versions);
	free(d);
}

/* ---- notes ---- */

#define REMOVED "the gateway removes the response header %.*s"
#define ON_OWN_HOST                                                                     \
	REMOVED " below /fn/, to protect the web console; it passes on the function's " \
		"own host"

/* The text of the note (given), or NULL. */
static char *explain(const char *header, const char *function, const char *domain)
{
	if (jsl_headers_is_reserved(header))
		return jsl_format(REMOVED
				  ", which is reserved for jsl and for reverse proxies; "
				  "use another name",
				  NAME_BYTES, header);
	if (domain != NULL &&
	    jsl_http_is_label((struct jsl_bytes){function, strlen(function)}))
		return jsl_format(ON_OWN_HOST ", %s.%s", NAME_BYTES, header, function,
				  domain);
	return jsl_format(ON_OWN_HOST ", which it gets with --domain, or with "
				      "functions-domain in jsl.conf",
			  NAME_BYTES, header);
}

static void ignore_reply(void *arg, const struct jsl_node_reply *reply)
{
	(void)arg;
	(void)reply;
}

static void send_note(const struct jsl_exchange *x, uint64_t worker,
		      const Store__Endpoint *e, const char *header)
{
	const struct jsl_gateway *g = x->gateway;
	jsl_autofree char *text = explain(header, e->name, g->functions_domain);
	jsl_autounref struct jsl_blob *request = NULL;
	Functions__Note note = FUNCTIONS__NOTE__INIT;
	uint64_t id;

	note.number = e->number;
	note.request_id = (char *)x->request_id;
	note.text = text;
	if (text != NULL)
		request = jsl_message_pack(JSL_MESSAGE_NOTE, &note.base);
	if (request != NULL)
		(void)g->cluster.request(g->cluster.arg, worker, request, NOTE_TIMEOUT_MS,
					 ignore_reply, NULL, &id);
}

void jsl_dropped_headers_report(const struct jsl_exchange *x, uint64_t worker,
				const struct jsl_headers_out *headers)
{
	struct jsl_dropped_headers *d = x->gateway->dropped_headers;
	const Store__Endpoint *e = jsl_catalog_get(d->catalog, jsl_call_of(x)->number);
	struct reported *r = e != NULL ? find_or_add(d, e->number) : NULL;

	for (size_t i = 0; r != NULL && i < headers->n_dropped; i++)
		if (add_name(r, headers->dropped[i]))
			send_note(x, worker, e, headers->dropped[i]);
}
