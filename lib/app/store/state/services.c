/* SPDX-License-Identifier: BSD-2-Clause */
/* The pins and tickets of services; see services.h. */

#include <stdio.h>
#include <string.h>

#include "app/store/state/services.h"

struct jsl_services_target jsl_services_target(const char *item)
{
	size_t len = strcspn(item, "@");
	struct jsl_services_target target = {.alias = item[len] == '@' ? item + len + 1
								       : NULL};

	if (len <= JSL_SERVICES_NAME_MAX && strlen(item + len) <= JSL_STORE_ALIAS_MAX + 1)
		memcpy(target.name, item, len);
	return target;
}

/* A function may call itself, and its deployment may create or transfer it. */
static uint64_t current_owner(const struct jsl_state *st, const char *item,
			      const char *caller, uint64_t caller_owner)
{
	struct jsl_services_target target = jsl_services_target(item);
	const struct jsl_state_version *v = jsl_state_function(st, target.name, 0);

	return v == NULL || strcmp(target.name, caller) == 0 ? caller_owner
							     : v->meta->owner;
}

void jsl_services_pin(const struct jsl_state *st, const Store__Services *services,
		      const char *caller, uint64_t caller_owner,
		      uint64_t ret_owners[JSL_SPEC_SERVICES_MAX])
{
	for (size_t i = 0; i < services->n_of; i++)
		if (jsl_services_are_pinned(services))
			ret_owners[i] = services->owners[i];
		else
			ret_owners[i] =
				current_owner(st, services->of[i], caller, caller_owner);
}

/* Valid names always fit. jsl_spec_encode() refuses a longer ticket without reading it.
 */
static struct jsl_bytes pack(const Store__ServiceTicket *ticket,
			     uint8_t to[JSL_SPEC_TICKET_MAX])
{
	size_t len = store__service_ticket__get_packed_size(ticket);

	if (len <= JSL_SPEC_TICKET_MAX)
		(void)store__service_ticket__pack(ticket, to);
	return (struct jsl_bytes){to, len};
}

void jsl_services_add(struct jsl_spec *spec, struct jsl_services_draft *draft,
		      const struct jsl_plan *p)
{
	Store__ServiceTicket ticket = STORE__SERVICE_TICKET__INIT;
	uint64_t owners[JSL_SPEC_SERVICES_MAX];
	size_t n = p->services->n_of;

	/* A trial runs before its list is stored. */
	jsl_services_pin(p->state, p->services, p->name, p->services_caller, owners);
	ticket.caller = (char *)p->name;
	ticket.caller_owner = p->services_caller;
	for (size_t i = 0; i < n; i++) {
		struct jsl_services_target target =
			jsl_services_target(p->services->of[i]);

		ticket.target = p->services->of[i];
		ticket.target_owner = owners[i];
		snprintf(draft->items[i].destination, sizeof(draft->items[i].destination),
			 "%s" JSL_STORE_SERVICE_SUFFIX ":80", target.name);
		draft->list[i].destination = draft->items[i].destination;
		draft->list[i].ticket = pack(&ticket, draft->items[i].ticket);
	}
	spec->services = draft->list;
	spec->n_services = n;
}
