/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_GATEWAY_RENDER_MACHINE_H
#define JSL_GATEWAY_RENDER_MACHINE_H

/* Machines and invitations as JSON, which is given, or NULL without memory. */

#include "app/gateway/render/json.h"
#include "app/store/model/machines.h"

/** An array of the machines in @reply. The @n live nodes show which have a gateway. */
json_t *jsl_render_machines(const Store__RpcReply *reply,
			    const struct jsl_node_info *infos, size_t n);

/** Without its key. */
json_t *jsl_render_invitation(const Store__Invitation *i);

#endif
