/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_VOLUMES_INVENTORY_H
#define JSL_VOLUMES_INVENTORY_H

/*
 * What a worker knows about the copies of a volume (V9 to V12). The state file has all of
 * it. Messages take their snapshots from here, so each list of the repository corrects
 * it. This is a core: it has no I/O and no clock.
 */

#include "app/volumes/retention.h"

/** While a directory has this digest, this snapshot has its data. */
struct jsl_twin {
	uint64_t digest;
	uint32_t id;
};

struct jsl_inventory {
	/* By the number of the directory. */
	struct jsl_origin {
		uint64_t time_ms; /* when its data was live for the last time */
		uint64_t version; /* that had served it; 0: unknown */
		struct jsl_twin twin;
	} dirs[JSL_ARBITER_ROLES];

	/* The data from before the last import, restore or command. */
	struct jsl_undo {
		enum jsl_step_kind cause; /* NONE: there is no such data */
		uint64_t time_ms;
		uint32_t id; /* 0: it is unsaved */
	} undo;

	uint32_t last_id; /* of the live data */
	uint64_t last_ms;
	uint32_t periodic_id; /* the last one of that kind */
	uint32_t previous_id; /* with the data from before a halt */
	uint32_t witness_id;  /* a list without it shows that snapshots have vanished */
	bool is_lost;	      /* they have */
	uint64_t lineage_ms;  /* as in struct jsl_retention */
	struct jsl_retention_holds holds;
};

/** The arbiter replaces its state @old. @version has last served the live data. */
void jsl_inventory_save(struct jsl_inventory *inv, uint64_t now_ms, uint64_t version,
			const struct jsl_arbiter_state *old,
			const struct jsl_arbiter_action *save);
/** The snapshot @id has the unsaved directory @dir. It @is_new, or a twin. */
void jsl_inventory_store(struct jsl_inventory *inv, const struct jsl_arbiter_state *state,
			 uint32_t dir, uint32_t id, bool is_new);
/** Drop all that names a snapshot, because the volume has another repository. */
void jsl_inventory_reset(struct jsl_inventory *inv);

/** Returns the entry of @list with @id (borrowed), or NULL. */
struct jsl_retention_entry *jsl_inventory_find(struct jsl_retention_entry *list, size_t n,
					       uint32_t id);
/**
 * Name only snapshots that stay: those in @list whose fate is not FORGET. Returns true
 * if a snapshot of the live data is missing, so that another one is needed.
 */
bool jsl_inventory_correct(struct jsl_inventory *inv, const struct jsl_retention *r,
			   struct jsl_retention_entry *list, size_t n);

#endif
