/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_GATEWAY_VOLUMES_VOLUMES_H
#define JSL_GATEWAY_VOLUMES_VOLUMES_H

/*
 * The routes that read and change the records of volumes (V1). The leader checks the
 * caller, and hides the volumes of other API keys.
 */

#include "app/gateway/core/exchange.h"
#include "app/gateway/parse/fields.h"

/* The bodies, which are read into a Store__RpcRequest. */
extern const struct jsl_field jsl_fields_resize_volume[], jsl_fields_adopt_volume[];
extern const struct jsl_field jsl_fields_move_volume[];

/** Ask the leader for the volume that x->name names. @fn gets it in reply->volumes[0]. */
void jsl_volume_fetch(struct jsl_exchange *x, struct jsl_reader *r, jsl_exchange_fn fn);

/** Send @q, which begins a move of the volume that x->name names, and respond. */
void jsl_volume_begin_move(struct jsl_exchange *x, struct jsl_reader *r,
			   Store__RpcRequest *q);

/** GET /volumes */
void jsl_api_volumes(struct jsl_exchange *x, struct jsl_reader *r);

/** GET, PATCH and DELETE /volumes/{name} */
void jsl_api_volume(struct jsl_exchange *x, struct jsl_reader *r);
void jsl_api_resize_volume(struct jsl_exchange *x, struct jsl_reader *r);
void jsl_api_delete_volume(struct jsl_exchange *x, struct jsl_reader *r);

/** POST /volumes/{name}/adopt */
void jsl_api_adopt_volume(struct jsl_exchange *x, struct jsl_reader *r);

/** POST /volumes/{name}/move */
void jsl_api_move_volume(struct jsl_exchange *x, struct jsl_reader *r);

#endif
