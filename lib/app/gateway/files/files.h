/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_GATEWAY_FILES_FILES_H
#define JSL_GATEWAY_FILES_FILES_H

/* The routes that upload and download stored files. */

#include "app/gateway/core/exchange.h"

/** POST /files */
void jsl_api_upload(struct jsl_exchange *x, struct jsl_reader *r);

/** GET /files/{sha256} */
void jsl_api_download(struct jsl_exchange *x, struct jsl_reader *r);

#endif
