/* SPDX-License-Identifier: BSD-2-Clause */
/* The directories of a volume; see copies.h. */

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "app/store/model/copies.h"
#include "base/rule.h"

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

const char *jsl_copy_explain(const Store__Volume *copy, uint64_t current_worker,
			     char ret_text[JSL_COPY_TEXT_MAX])
{
	snprintf(ret_text, JSL_COPY_TEXT_MAX,
		 "worker %" PRIu64 " has an old copy of the volume, and the current "
		 "data is on worker %" PRIu64 "; an administrator can save the copy with "
		 "`jsl-client volume %016" PRIx64 " export FILE` and then delete it, or "
		 "use it instead with `jsl-client volume %016" PRIx64
		 " adopt --accept-loss`",
		 copy->worker, current_worker, jsl_copy_id(copy), jsl_copy_id(copy));
	return ret_text;
}

/* If no volume is on the disk, the worker with the lower id keeps it. */
bool jsl_disk_is_clone(const Store__DiskVolumes *records, uint64_t worker)
{
	bool has_volumes = false;

	if (!records->has_duplicate || !JSL_RULE(V1_CLONE))
		return false;
	for (size_t i = 0; i < records->n_of; i++) {
		const Store__Volume *v = records->of[i];

		if (v->disk == records->disk && v->worker == worker &&
		    JSL_RULE(V1_ORIGINAL))
			return false;
		has_volumes |= v->disk == records->disk;
	}
	return has_volumes || records->duplicate < worker;
}

bool jsl_is_snapshot_id(const char *text)
{
	size_t len = strspn(text, "0123456789abcdef");

	return text[len] == '\0' && len >= JSL_SNAPSHOT_ID_MIN &&
	       len <= JSL_SNAPSHOT_ID_MAX;
}

bool jsl_is_recovery_source(const char *text)
{
	return jsl_is_snapshot_id(text) || strcmp(text, JSL_SNAPSHOT_EMPTY) == 0;
}
