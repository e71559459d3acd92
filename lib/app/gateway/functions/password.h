/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_GATEWAY_FUNCTIONS_PASSWORD_H
#define JSL_GATEWAY_FUNCTIONS_PASSWORD_H

/* The routes that set and remove the password of a function (W31). */

#include "app/gateway/core/exchange.h"

void jsl_api_put_password(struct jsl_exchange *x, struct jsl_reader *r);
void jsl_api_delete_password(struct jsl_exchange *x, struct jsl_reader *r);

#endif
