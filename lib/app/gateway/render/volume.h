/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_GATEWAY_RENDER_VOLUME_H
#define JSL_GATEWAY_RENDER_VOLUME_H

/* Volumes as JSON, for their owners and the administrators. */

#include "app/gateway/render/json.h"

/** Returns the volume (given), or NULL without memory. */
json_t *jsl_render_volume(const Store__VolumeView *view);

/** Adds the fields of its volume to the function *@o, as jsl_json_set() would. */
void jsl_render_volume_of_function(json_t **o, const Store__VolumeView *view);

/** The id and the time of @s. */
json_t *jsl_render_snapshot(const Store__VolumeSnapshot *s);
/** An entry in the list of a volume that has this @generation. */
json_t *jsl_render_listed_snapshot(const Store__VolumeSnapshot *s, uint64_t generation);

#endif
