/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Serves the files of the web page, and openapi.json. A browser revalidates the page at
 * each use, so it gets the new one right after an upgrade. No request reaches the file
 * system.
 */

#include "config.h"

#include <assert.h>
#include <string.h>

#include "app/gateway/exchange.h"
#include "app/gateway/handlers/page.h"

static const char policy[] =
	"default-src 'none'; script-src 'self'; style-src 'self'; connect-src 'self'; "
	"img-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'; "
	"require-trusted-types-for 'script'; trusted-types 'none'";

/* The tag has its quotes, so the search also finds it in a list and after "W/". */
static bool client_has(const struct jsl_http_req *req, const struct jsl_page_file *file)
{
	const char *tags = jsl_http_header(req, "If-None-Match");

	return tags != NULL &&
	       (strcmp(tags, "*") == 0 || strstr(tags, file->etag) != NULL);
}

static const struct jsl_page_file *find(const char *path)
{
	for (const struct jsl_page_file *f = jsl_page_files; f->path != NULL; f++)
		if (strcmp(f->path, path) == 0)
			return f;
	return NULL;
}

void jsl_page_serve(void *arg, struct jsl_http_req *req)
{
	const struct jsl_page_file *file = find(jsl_http_path(req));

	(void)arg;
	if (file == NULL) {
		jsl_http_reply_text(req, 404, "Not Found");
		return;
	}
	jsl_http_set(req, "Content-Security-Policy", policy);
	jsl_http_set(req, "Referrer-Policy", "no-referrer");
	jsl_http_set(req, "Cache-Control", "no-cache");
	jsl_http_set(req, "ETag", file->etag);
	if (client_has(req, file))
		jsl_http_reply(req, 304, NULL, "", 0);
	else
		jsl_http_reply(req, 200, file->type, file->data, file->len);
}

void jsl_api_openapi(struct jsl_exchange *x, struct jsl_reader *r)
{
	const struct jsl_page_file *file = find("/openapi.json");

	(void)r;
	assert(file != NULL);
	jsl_http_reply(x->req, 200, file->type, file->data, file->len);
	jsl_exchange_free(x);
}
