/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_VOLUMES_AGENDA_H
#define JSL_VOLUMES_AGENDA_H

/*
 * When a volume needs which work in its repository (V6). This is a core: it has no I/O
 * and no clock. Its times are milliseconds since 1970, because they outlast a restart.
 *
 * An expiry or a verification only follows other work, so an unchanged volume causes
 * none.
 */

#include <stdbool.h>
#include <stdint.h>

/** In the order of their priority. */
enum jsl_chore {
	/* The snapshots of one kind, which have their own retention. */
	JSL_CHORE_EXPIRE_PERIODIC,
	JSL_CHORE_EXPIRE_RELEASES,
	JSL_CHORE_EXPIRE_OTHERS,
	JSL_CHORE_PRUNE, /* free what a failed snapshot has left */
	JSL_CHORE_STORE_UNSAVED,
	JSL_CHORE_SNAPSHOT,
	JSL_CHORE_VERIFY,
	JSL_CHORES
};

/** The caller stores the first three members, and may read all. */
struct jsl_agenda {
	uint64_t due_ms; /* of the next periodic snapshot; a failure leaves it as it is */
	uint64_t verified_ms;
	uint64_t digest; /* of the mirror at the last snapshot; 0: unknown */

	uint64_t interval_ms;
	bool may_have_changed;		/* since that snapshot */
	uint64_t retry_ms, backoff_ms;	/* after a failed snapshot */
	uint64_t upkeep_ms[JSL_CHORES]; /* when the other chores are due; 0: never */
	bool is_suspect;		/* the next verification reads all data */
};

/** For a new, empty volume. The caller may then replace the stored members. */
void jsl_agenda_init(struct jsl_agenda *a, uint64_t now_ms, uint64_t interval_ms);

/**
 * Call this before the queries, with the state of the volume. It passes over a snapshot
 * that cannot be needed, and corrects the times if the clock has been set back.
 */
void jsl_agenda_review(struct jsl_agenda *a, uint64_t now_ms, bool has_writer);
bool jsl_agenda_is_due(const struct jsl_agenda *a, uint64_t now_ms, enum jsl_chore chore);
/** The next time after @now_ms at which a chore becomes due, or UINT64_MAX. */
uint64_t jsl_agenda_deadline(const struct jsl_agenda *a, uint64_t now_ms);
/** True if a periodic snapshot has been due for a whole interval. */
bool jsl_agenda_is_overdue(const struct jsl_agenda *a, uint64_t now_ms);

/* ---- events ---- */

/** The repository may lack the live data, so a snapshot is due at once. */
void jsl_agenda_invalidate(struct jsl_agenda *a, uint64_t now_ms);
/** A snapshot has the live data of @copied_ms, which had @digest. */
void jsl_agenda_saved(struct jsl_agenda *a, uint64_t copied_ms, uint64_t digest,
		      bool has_writer);
/** The repository has a new snapshot, whose kind needs the chore @expiry. */
void jsl_agenda_added(struct jsl_agenda *a, uint64_t now_ms, enum jsl_chore expiry);
void jsl_agenda_failed(struct jsl_agenda *a, uint64_t now_ms, bool is_full);
/** A restore could not read a snapshot. */
void jsl_agenda_suspect(struct jsl_agenda *a, uint64_t now_ms);
/** An expiry, a pruning or a verification has ended. */
void jsl_agenda_done(struct jsl_agenda *a, uint64_t now_ms, enum jsl_chore chore,
		     bool has_succeeded);
/** A verification has found damage. */
void jsl_agenda_damaged(struct jsl_agenda *a);

#endif
