/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_GATEWAY_WEB_ASSET_H
#define JSL_GATEWAY_WEB_ASSET_H

/*
 * A file of the web page in memory, plain and compressed with gzip. Each encoding has an
 * ETag of its own (RFC 9110, 8.8.3.3).
 */

#include "app/http/http.h"

struct jsl_asset;

/** Make an asset (given) of a constant @type and @content (copied). NULL: no memory. */
struct jsl_asset *jsl_asset_new(const char *type, struct jsl_bytes content);

/** Answers that are still being sent keep their bytes. NULL is fine. */
void jsl_asset_free(struct jsl_asset *a);

/** Answer @req in the encoding that the client prefers, or with 304 if it has that. */
void jsl_asset_send(const struct jsl_asset *a, struct jsl_http_req *req);

#endif
