/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_GATEWAY_RENDER_DISK_H
#define JSL_GATEWAY_RENDER_DISK_H

/* Replicated disks as JSON, which is given, or NULL without memory. */

#include "app/gateway/render/json.h"
#include "app/store/model/disks.h"

json_t *jsl_render_disk(const Store__DiskView *view);

#endif
