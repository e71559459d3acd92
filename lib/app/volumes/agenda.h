/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_VOLUMES_AGENDA_H
#define JSL_VOLUMES_AGENDA_H

/*
 * When a volume needs which step in its repository (V6, V10). This is a core: it has no
 * I/O and no clock. Its times are milliseconds since 1970, because they outlast a
 * restart.
 *
 * A periodic snapshot is *scheduled*, or else *extra*: it follows an import, a restore or
 * a failure, and leaves the schedule as it is. An unchanged volume needs only a daily
 * expiry, which also shows that the repository still has its snapshots.
 */

#include <stdint.h>

#include "app/volumes/step.h"

/** The caller stores the first four members, and may read all. */
struct jsl_agenda {
	uint64_t
		due_ms; /* of the next scheduled snapshot; a failure leaves it as it is */
	uint64_t extra_ms; /* since when an extra snapshot is due; 0: none is */
	uint64_t verified_ms;
	uint64_t digest; /* of the mirror at the last periodic snapshot; 0: unknown */

	uint64_t interval_ms;
	bool may_have_changed;		    /* since that snapshot */
	uint64_t retry_ms, backoff_ms;	    /* after a failed snapshot; 0: none */
	uint64_t upkeep_ms[JSL_STEP_KINDS]; /* when these steps are due; 0: never */
	bool is_suspect;		    /* the next verification reads all data */
	bool is_untidy; /* restic may have left a lock or unused data */
};

/** For a new, empty volume. The caller may then replace the stored members. */
void jsl_agenda_init(struct jsl_agenda *a, uint64_t now_ms, uint64_t interval_ms);

/**
 * Call this before the queries, with the state of the volume. It passes over a snapshot
 * that cannot be needed, and corrects the times if the clock has been set back.
 */
void jsl_agenda_review(struct jsl_agenda *a, uint64_t now_ms, bool has_writer);
/** @step is the upkeep, or a periodic snapshot. */
bool jsl_agenda_is_due(const struct jsl_agenda *a, uint64_t now_ms,
		       enum jsl_step_kind step);
/** The next time after @now_ms at which a step becomes due, or UINT64_MAX. */
uint64_t jsl_agenda_deadline(const struct jsl_agenda *a, uint64_t now_ms);
/** True if a periodic snapshot has been due for a whole interval. */
bool jsl_agenda_is_overdue(const struct jsl_agenda *a, uint64_t now_ms);

/* ---- events ---- */

/** The repository may lack the live data, so an extra snapshot is due at once. */
void jsl_agenda_invalidate(struct jsl_agenda *a, uint64_t now_ms);
/** A periodic snapshot has the live data of @copied_ms, which had @digest. */
void jsl_agenda_saved(struct jsl_agenda *a, uint64_t copied_ms, uint64_t digest,
		      bool has_writer, bool is_extra);
/** The repository has a new snapshot of any kind. */
void jsl_agenda_added(struct jsl_agenda *a, uint64_t now_ms);
void jsl_agenda_failed(struct jsl_agenda *a, uint64_t now_ms, bool is_full);
/** A restore could not read a snapshot. */
void jsl_agenda_suspect(struct jsl_agenda *a, uint64_t now_ms);
/** A step of the upkeep has ended. */
void jsl_agenda_done(struct jsl_agenda *a, uint64_t now_ms, enum jsl_step_kind step,
		     bool has_succeeded);
/** A verification has found damage. */
void jsl_agenda_damaged(struct jsl_agenda *a);

#endif
