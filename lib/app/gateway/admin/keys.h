/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_GATEWAY_ADMIN_KEYS_H
#define JSL_GATEWAY_ADMIN_KEYS_H

/* The routes that manage API keys. */

#include "app/gateway/core/exchange.h"

/** PUT /keys/{name} */
void jsl_api_put_key(struct jsl_exchange *x, struct jsl_reader *r);

/** POST /keys/{name}/secret */
void jsl_api_new_secret(struct jsl_exchange *x, struct jsl_reader *r);

/** GET /keys/{name} */
void jsl_api_key(struct jsl_exchange *x, struct jsl_reader *r);

/** GET /keys */
void jsl_api_keys(struct jsl_exchange *x, struct jsl_reader *r);

/** DELETE /keys/{name} */
void jsl_api_delete_key(struct jsl_exchange *x, struct jsl_reader *r);

#endif
