/* SPDX-License-Identifier: BSD-2-Clause */
/* Checks and appends the commands of RPCs; see commands.h. */

#include <inttypes.h>

#include "app/store/api/commands.h"
#include "app/store/leader/capacity.h"
#include "app/store/leader/store_int.h"
#include "app/store/model/fields.h"
#include "app/store/model/formats.h"

bool jsl_store__check_format(struct jsl_store *s, struct jsl_store_waiter *w,
			     const ProtobufCMessage *message)
{
	struct jsl_formats_need need = jsl_formats_need(message);

	if (!jsl_store__raise_format(s, need.format) && JSL_RULE(S17_FIELDS))
		jsl_store__refuse(
			s, w, STORE__CODE__UPGRADING,
			"%s needs version %s on all voters; upgrade and start them",
			need.field, jsl_formats_release(need.format));
	return !w->replied;
}

/* A gateway tells its format when it subscribes, and has no endpoints before that. */
bool jsl_store__check_gateways(struct jsl_store *s, struct jsl_store_waiter *w,
			       const Store__Request *request)
{
	struct jsl_formats_need need = jsl_fields_of_gateways(request);

	if (request->password_hash.len > 0 && need.format < JSL_STORE_FORMAT_0_5)
		need = (struct jsl_formats_need){JSL_STORE_FORMAT_0_5, "password"};
	for (size_t i = 0; !w->replied && i < s->session.nodes.by_id.n; i++) {
		const struct jsl_store_node *n = jsl_order_at(&s->session.nodes.by_id, i);

		if (!n->worker && n->subscriber.active && n->format < need.format &&
		    JSL_RULE(S46_WAIT))
			jsl_store__refuse(s, w, STORE__CODE__UPGRADING,
					  "%s needs version %s on all gateways; upgrade "
					  "or stop gateway %" PRIu64,
					  need.field, jsl_formats_release(need.format),
					  n->node.id);
	}
	return !w->replied;
}

bool jsl_store__require_format(struct jsl_store *s, struct jsl_store_waiter *w,
			       uint32_t format)
{
	if (!jsl_store__raise_format(s, format) && JSL_RULE(S17_KEYS))
		jsl_store__refuse(s, w, jsl_store_too_old(w->rpc),
				  "this needs the store's format of %s; upgrade and "
				  "start all voters",
				  jsl_formats_release(format));
	return !w->replied;
}

bool jsl_store__may_append(struct jsl_store *s, struct jsl_store_waiter *w,
			   Store__Command__Kind kind)
{
	return jsl_store__require_format(s, w, jsl_state_command_type(kind)->format);
}

void jsl_store__append_for(struct jsl_store *s, struct jsl_store_waiter *w,
			   Store__Command *c, uint64_t cost)
{
	struct jsl_store_context context = {.waiter = w->by_number.key,
					    .reserved = cost,
					    .catalog = true,
					    .owner = w->owner};

	if (!jsl_store__may_append(s, w, c->kind))
		return;
	if (c->n_ids == 1)
		context.id = jsl_key_bytes(c->ids[0].data);
	c->name = w->rpc->name;
	JSL_STORE_SET(c, owner, w->owner);
	if (cost == 0 && c->kind == STORE__COMMAND__KIND__DEPLOY &&
	    !jsl_store__admit_without_room(s, w))
		return;
	if (cost == 0 || jsl_store__admit(s, w, &context))
		jsl_store__append(s, c, &context);
}
