/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_STORE_LEADER_DRAINS_H
#define JSL_STORE_LEADER_DRAINS_H

/*
 * Moves the volumes off the machines that are leaving (M5). One volume moves at a time.
 * A pass tries them in the order of their ids, and a pause follows if any has stayed.
 */

#include "app/store/leader/io.h"

struct jsl_store_drains {
	uint64_t tried;	   /* the id of the last volume of this pass */
	uint64_t again_at; /* the end of the pause; 0: there is none */
};

/** True if @v must leave @worker before that machine is empty, and has no disk to leave
 * with. */
bool jsl_store__is_on_worker(const struct jsl_store *s, const Store__Volume *v,
			     uint64_t worker);

/** True if the other workers can take all work of @worker. Otherwise @why says why not.
 */
bool jsl_store__can_drain(struct jsl_store *s, uint64_t worker,
			  char why[JSL_STORE_TEXT_MAX]);

/** True after a pass that has left a volume on @worker. Then @why has the reason. */
bool jsl_store__drain_problem(struct jsl_store *s, uint64_t worker,
			      char why[JSL_STORE_TEXT_MAX]);

/** Begins the next move, if any. Returns true while volumes are left. */
bool jsl_store__drains_advance(struct jsl_store *s);

#endif
