/* SPDX-License-Identifier: BSD-2-Clause */
/* The directories of a volume; see copies.h. */

#include <string.h>

#include "app/store/model/copies.h"

static bool is_copy(const Store__VolumeCopy *c, uint64_t disk, uint64_t generation)
{
	return c->disk == disk && c->generation == generation;
}

enum jsl_copy_role jsl_copy_role_of(const Store__Volume *v, uint64_t disk,
				    uint64_t generation)
{
	for (size_t i = 0; i < v->n_obsolete; i++)
		if (is_copy(v->obsolete[i], disk, generation))
			return JSL_COPY_OBSOLETE;
	if (v->disk == disk &&
	    (v->generation == generation ||
	     (v->has_former_generation && v->former_generation == generation)))
		return JSL_COPY_CURRENT;
	if (v->move != NULL && is_copy(v->move->target, disk, generation))
		return JSL_COPY_TARGET;
	return JSL_COPY_UNKNOWN;
}

bool jsl_is_snapshot_id(const char *text)
{
	size_t len = strspn(text, "0123456789abcdef");

	return text[len] == '\0' && len >= JSL_SNAPSHOT_ID_MIN &&
	       len <= JSL_SNAPSHOT_ID_MAX;
}
