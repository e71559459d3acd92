/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_STORE_STATE_SERVICES_H
#define JSL_STORE_STATE_SERVICES_H

/*
 * The services of a version: their pinned owners, and their tickets in a spec.
 *
 * S47. A request that lists services pins each of them to the current owner of its
 * target. The pins are part of the stored list, so every version that inherits the list
 * keeps them.
 */

#include "app/store/model/plan.h"
#include "app/store/state/state.h"

#define JSL_SERVICES_NAME_MAX 63 /* bytes of a label in a host name */

struct jsl_services_target {
	char name[JSL_SERVICES_NAME_MAX + 1];
	const char *alias; /* borrowed from the item, or NULL */
};

/** Split an @item of `services`. The name is empty if a part of the item is too long. */
struct jsl_services_target jsl_services_target(const char *item);

/** False for a list as a client has sent it. */
static inline bool jsl_services_are_pinned(const Store__Services *services)
{
	return services->n_owners == services->n_of;
}

/** Write the pin of each of the @services of the function @caller to @ret_owners. */
void jsl_services_pin(const struct jsl_state *st, const Store__Services *services,
		      const char *caller, uint64_t caller_owner,
		      uint64_t ret_owners[JSL_SPEC_SERVICES_MAX]);

/** The memory of jsl_spec.services. */
struct jsl_services_draft {
	struct jsl_spec_service list[JSL_SPEC_SERVICES_MAX];
	struct {
		char destination[JSL_SERVICES_NAME_MAX +
				 sizeof(JSL_STORE_SERVICE_SUFFIX ":80")];
		uint8_t ticket[JSL_SPEC_TICKET_MAX];
	} items[JSL_SPEC_SERVICES_MAX];
};

/** Add the services that are granted to @p to @spec, which then borrows from @draft. */
void jsl_services_add(struct jsl_spec *spec, struct jsl_services_draft *draft,
		      const struct jsl_plan *p);

#endif
