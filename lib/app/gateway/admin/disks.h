/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_GATEWAY_ADMIN_DISKS_H
#define JSL_GATEWAY_ADMIN_DISKS_H

/* The routes below /disks. A response only says that a change has begun. */

#include "app/gateway/core/exchange.h"

extern const struct jsl_field jsl_fields_move_disk[], jsl_fields_resize_disk[];
extern const struct jsl_field jsl_fields_delete_disk[]; /* its query */

void jsl_api_disks(struct jsl_exchange *x, struct jsl_reader *r);
void jsl_api_disk(struct jsl_exchange *x, struct jsl_reader *r);
void jsl_api_create_disk(struct jsl_exchange *x, struct jsl_reader *r);
void jsl_api_adopt_disk(struct jsl_exchange *x, struct jsl_reader *r);
void jsl_api_move_disk(struct jsl_exchange *x, struct jsl_reader *r);
void jsl_api_resize_disk(struct jsl_exchange *x, struct jsl_reader *r);
void jsl_api_delete_disk(struct jsl_exchange *x, struct jsl_reader *r);

#endif
