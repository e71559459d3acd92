/* SPDX-License-Identifier: BSD-2-Clause */
/* Queries on replicated disks; see disks.h. */

#include <string.h>

#include "app/store/state/disks.h"
#include "base/rule.h"

Store__Disk *jsl_state_disk(const struct jsl_state *st, uint64_t id)
{
	return id < UINT64_MAX ? jsl_order_get(&st->disks, id) : NULL;
}

Store__Disk *jsl_state_disk_named(const struct jsl_state *st, const char *name)
{
	for (size_t i = 0; i < st->disks.n; i++) {
		Store__Disk *d = jsl_order_at(&st->disks, i);

		if (strcmp(d->name, name) == 0)
			return d;
	}
	return NULL;
}

bool jsl_state_may_use_disk(const struct jsl_state *st, uint64_t owner, uint64_t disk)
{
	const struct jsl_state_owner *o = jsl_order_get(&st->owners, owner);
	const Store__Disk *d = jsl_state_disk(st, disk);
	const Store__Texts *grants = o->key->disks;

	for (size_t i = 0; d != NULL && grants != NULL && i < grants->n_of; i++)
		if (strcmp(grants->of[i], d->name) == 0)
			return true;
	return d == NULL || jsl_state_is_admin(o) || !JSL_RULE(S52_GRANT);
}
