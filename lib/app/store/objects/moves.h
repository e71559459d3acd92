/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_STORE_OBJECTS_MOVES_H
#define JSL_STORE_OBJECTS_MOVES_H

/* How the commands of a move change the record of a volume (S50). */

#include "app/store/state/volumes.h"

struct jsl_move_draft {
	Store__Volume volume; /* it borrows from the record, the command and this draft */
	Store__VolumeCopy source, *obsolete[JSL_STATE_OBSOLETE_MAX];
};

/** Fills @d with the record @now after @c. Returns false if @c no longer applies. */
bool jsl_move_draft(struct jsl_move_draft *d, const struct jsl_state *st,
		    const Store__Command *c, const Store__Volume *now);

#endif
