/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_STORE_LEADER_FILES_H
#define JSL_STORE_LEADER_FILES_H

/*
 * Connects the store with the cores of stored files: the keeper of each voter, and the
 * registrar of the leader's session (lib/app/files).
 *
 * F3. A FILE in the outbox may have been confirmed before a change of the voters began.
 * So the leader checks the change only after that command is applied.
 *
 * F4. The leader unlists a file a minute after its hour or its last use has ended. It
 * unlists none in the first minute of a session, in which gateways repeat their calls.
 *
 * F8. An upload is admitted as if the files of dropped versions were gone. The leader
 * then evicts as many of them as the limits require.
 */

#include "app/files/keeper.h"
#include "app/files/registrar.h"
#include "app/store/leader/io.h"
#include "app/store/state/state.h"

/* The part of a session. */
struct jsl_store_files {
	struct jsl_registrar registrar;
	struct jsl_list for_answers; /* ADD_FILE RPCs whose questions are open */
	struct jsl_list for_unlist;  /* RPCs that wait until no UNLIST is in the outbox */
	struct jsl_list outputs; /* of runs that wait for the voters; the oldest first */
	bool has_news;		 /* for their questions */
	uint64_t kept_at;	 /* no file is unlisted within a minute after it */
	/* When to look for files to evict, unless the listings change earlier. */
	uint64_t evict_at;
	uint64_t seen_changes;
	struct jsl_store_change {
		uint64_t number;       /* as in struct jsl_service_voters */
		uint64_t ticket;       /* of the last FILE before it began */
		uint64_t last_listing; /* once that is applied; until then UINT64_MAX */
		bool is_open;	       /* it waits for the leader's approval */
	} change;
};

/* ---- at each voter ---- */

/** Returns the keeper of @s (given), or NULL without memory. */
struct jsl_keeper *jsl_store__keeper_new(struct jsl_store *s);
/** Tells the keeper the files of a new state, and then each change. */
void jsl_store__observe_files(struct jsl_store *s);

/** The listed files that count when @owner adds a file: its own, and everybody's. */
struct jsl_files_usage jsl_store__own_files(const struct jsl_store *s,
					    const struct jsl_state_owner *owner);
struct jsl_files_usage jsl_store__all_files(const struct jsl_store *s);

/* ---- at the leader ---- */

void jsl_store__files_open(struct jsl_store *s);
void jsl_store__files_close(struct jsl_store *s);
void jsl_store__files_set_voters(struct jsl_store *s, const struct jsl_service_voters *v);
void jsl_store__files_link(struct jsl_store *s, uint64_t id, bool up);
void jsl_store__from_keeper(struct jsl_store *s, uint64_t from,
			    const Store__FromKeeper *m);

/** Approves a change of the voters, and unlists or evicts files, when that is due. */
void jsl_store__files_advance(struct jsl_store *s);
uint64_t jsl_store__files_due(const struct jsl_store *s);

/** The listing that a request of @owner may name. NULL also if it is about to end. */
struct jsl_state_listing *jsl_store__listing(const struct jsl_store *s, uint64_t owner,
					     const uint8_t *sha256);
/** Keeps @l listed for a call. Unpin it before the session closes. */
void jsl_store__pin_file(struct jsl_store *s, struct jsl_state_listing *l);
void jsl_store__unpin_file(struct jsl_store *s, struct jsl_state_listing *l);

/** True while the outbox has an UNLIST. Its end wakes `for_unlist`. */
static inline bool jsl_store__is_unlisting(const struct jsl_state *st)
{
	return !jsl_list_empty(&st->listings.phases[JSL_STATE_UNLISTING]);
}

#endif
