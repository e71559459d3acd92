/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_GATEWAY_ADMIN_BACKUP_H
#define JSL_GATEWAY_ADMIN_BACKUP_H

/* The route that streams a backup of the store and its files. */

#include "app/gateway/core/exchange.h"

/** GET /backup */
void jsl_api_backup(struct jsl_exchange *x, struct jsl_reader *r);

#endif
