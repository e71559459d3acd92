/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_GATEWAY_WEB_PAGE_H
#define JSL_GATEWAY_WEB_PAGE_H

/*
 * The web page, and the files that embed.sh builds into the program: those of the page,
 * the schemas and the Maven plugin.
 */

#include "app/http/http.h"

struct jsl_exchange;
struct jsl_page;
struct jsl_reader;

struct jsl_page_file {
	const char *path, *type;
	size_t len;
	const unsigned char *data;
};

extern const struct jsl_page_file jsl_page_files[];
extern const size_t jsl_page_files_count;

/** Make a page (given); see jsl_codemirror_new(). Returns NULL without memory. */
struct jsl_page *jsl_page_new(const char *codemirror_dir, struct jsl_log log);

/** NULL is fine. */
void jsl_page_free(struct jsl_page *page);

/** The handler of all routes of the page; @arg: the gateway. */
void jsl_page_serve(void *arg, struct jsl_http_req *req);

/** GET /maven/..., a repository with the Maven plugin if the build has made one. */
void jsl_page_serve_plugin(void *arg, struct jsl_http_req *req);

/** GET /jsl.schema.json */
void jsl_api_project_schema(struct jsl_exchange *x, struct jsl_reader *r);

/** GET /openapi.json */
void jsl_api_openapi(struct jsl_exchange *x, struct jsl_reader *r);

#endif
