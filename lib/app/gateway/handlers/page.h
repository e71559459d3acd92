/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_GATEWAY_HANDLERS_PAGE_H
#define JSL_GATEWAY_HANDLERS_PAGE_H

/*
 * The files that embed.sh builds into the program: the web page, and openapi.json.
 */

#include "app/http/http.h"

struct jsl_page_file {
	const char *path, *type, *etag;
	size_t len;
	const unsigned char *data;
};

/** The last one has a NULL path. */
extern const struct jsl_page_file jsl_page_files[];

/** The handler of all routes of the page. It ignores @arg. */
void jsl_page_serve(void *arg, struct jsl_http_req *req);

#endif
