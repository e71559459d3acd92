/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Serves the web page, its editor, the schemas and the Maven plugin. A browser
 * revalidates the page at each use, so it gets the new one right after an upgrade. The
 * path of a request is only compared with known paths, and never reaches the file system.
 */

#include "config.h"

#include <assert.h>
#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "app/gateway/core/exchange.h"
#include "app/gateway/web/asset.h"
#include "app/gateway/web/codemirror.h"
#include "app/gateway/web/page.h"

struct jsl_page {
	struct jsl_codemirror *codemirror;
	struct jsl_asset *assets[]; /* of jsl_page_files; NULL until the first request */
};

static const char policy[] =
	"default-src 'none'; script-src 'self'; style-src 'self'; connect-src 'self'; "
	"img-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'; "
	"require-trusted-types-for 'script'; trusted-types 'none'";

struct jsl_page *jsl_page_new(const char *codemirror_dir, struct jsl_log log)
{
	struct jsl_page *page = calloc(
		1, sizeof(*page) + jsl_page_files_count * sizeof(struct jsl_asset *));

	if (page == NULL)
		return NULL;
	page->codemirror = jsl_codemirror_new(codemirror_dir, log);
	if (page->codemirror == NULL) {
		free(page);
		return NULL;
	}
	return page;
}

void jsl_page_free(struct jsl_page *page)
{
	if (page == NULL)
		return;
	for (size_t i = 0; i < jsl_page_files_count; i++)
		jsl_asset_free(page->assets[i]);
	jsl_codemirror_free(page->codemirror);
	free(page);
}

static const struct jsl_page_file *find_file(const char *path)
{
	for (size_t i = 0; i < jsl_page_files_count; i++)
		if (strcmp(jsl_page_files[i].path, path) == 0)
			return &jsl_page_files[i];
	return NULL;
}

/* Returns 0 with *@ret_asset (borrowed); -ENOENT; -EAGAIN. */
static int get_asset(struct jsl_page *page, const char *path,
		     const struct jsl_asset **ret_asset)
{
	const struct jsl_page_file *file = find_file(path);
	struct jsl_asset **asset;

	if (strcmp(path, "/ui/codemirror.js") == 0)
		return jsl_codemirror_get(page->codemirror, JSL_CODEMIRROR_SCRIPT,
					  ret_asset);
	if (strcmp(path, "/ui/codemirror.css") == 0)
		return jsl_codemirror_get(page->codemirror, JSL_CODEMIRROR_STYLE,
					  ret_asset);
	if (file == NULL)
		return -ENOENT;
	asset = &page->assets[file - jsl_page_files];
	if (*asset == NULL)
		*asset = jsl_asset_new(file->type,
				       (struct jsl_bytes){file->data, file->len});
	if (*asset == NULL)
		return -EAGAIN;
	*ret_asset = *asset;
	return 0;
}

void jsl_page_serve(void *arg, struct jsl_http_req *req)
{
	struct jsl_gateway *g = arg;
	const struct jsl_asset *asset;
	int r = get_asset(g->page, jsl_http_path(req), &asset);

	jsl_http_set(req, "Cache-Control", "no-cache");
	if (r < 0) {
		int status = r == -ENOENT ? 404 : 503;

		jsl_http_reply_text(req, status, jsl_http_phrase(status));
		return;
	}
	jsl_http_set(req, "Content-Security-Policy", policy);
	jsl_http_set(req, "Referrer-Policy", "no-referrer");
	jsl_asset_send(asset, req);
}

void jsl_page_serve_plugin(void *arg, struct jsl_http_req *req)
{
	const struct jsl_page_file *file = find_file(jsl_http_path(req));

	(void)arg;
	if (file != NULL)
		jsl_http_reply(req, 200, file->type, file->data, file->len);
	else
		jsl_http_reply_text(req, 404, jsl_http_phrase(404));
}

static void send_schema(struct jsl_exchange *x, const char *path)
{
	const struct jsl_page_file *file = find_file(path);

	assert(file != NULL);
	jsl_http_reply(x->req, 200, file->type, file->data, file->len);
	jsl_exchange_free(x);
}

void jsl_api_project_schema(struct jsl_exchange *x, struct jsl_reader *r)
{
	(void)r;
	send_schema(x, "/jsl.schema.json");
}

void jsl_api_openapi(struct jsl_exchange *x, struct jsl_reader *r)
{
	(void)r;
	send_schema(x, "/openapi.json");
}
