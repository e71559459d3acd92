/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_GATEWAY_VOLUMES_SNAPSHOTS_H
#define JSL_GATEWAY_VOLUMES_SNAPSHOTS_H

/* The routes that list, take, forget and restore the snapshots of a volume (V6). */

#include "app/gateway/core/exchange.h"
#include "app/gateway/parse/fields.h"

/* A query and two bodies, which are read into a Functions__VolumeRequest. */
extern const struct jsl_field jsl_fields_snapshots[];
extern const struct jsl_field jsl_fields_take_snapshot[], jsl_fields_restore_volume[];

/** GET and POST /volumes/{name}/snapshots */
void jsl_api_snapshots(struct jsl_exchange *x, struct jsl_reader *r);
void jsl_api_take_snapshot(struct jsl_exchange *x, struct jsl_reader *r);

/** DELETE /volumes/{name}/snapshots/{snapshot} */
void jsl_api_forget_snapshot(struct jsl_exchange *x, struct jsl_reader *r);

/** POST /volumes/{name}/restore */
void jsl_api_restore_volume(struct jsl_exchange *x, struct jsl_reader *r);

#endif
