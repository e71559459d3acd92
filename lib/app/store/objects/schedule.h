/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_STORE_OBJECTS_SCHEDULE_H
#define JSL_STORE_OBJECTS_SCHEDULE_H

/*
 * The schedules of functions in the state. A tick is a minute that a schedule names.
 *
 * S30. The settings have the minutes that are still free. The job of a tick counts only
 * if its minute is free, and it spends that minute and the missed ones before it. A spent
 * minute never becomes free, so a tick has at most one job under any clocks. The end of
 * the job spends the minutes that have passed meanwhile, so a skipped tick needs no
 * command.
 *
 * A leap of more than an hour is an outage or a wrong clock. Its minutes stay free as a
 * range of their own, which only a clock within that range uses. So the schedule goes on
 * when a clock comes back from the far future.
 */

#include "app/store/state/state.h"

#define JSL_SCHEDULE_MINUTE_MS 60000

struct jsl_tick {
	uint64_t minute;  /* 0: there is no tick */
	uint64_t follows; /* the last spent minute before it */
};

uint64_t jsl_schedule_minute(uint64_t wall_ms);

/** True if @settings have a schedule, and their function has code and `hosting`. */
bool jsl_schedule_is_active(const struct jsl_state *st, const Store__Settings *settings);

/** The tick of an active schedule that should get a job at @wall_ms. */
struct jsl_tick jsl_schedule_due(const struct jsl_state *st,
				 const Store__Settings *settings, uint64_t wall_ms);
/** The time in ms of the due tick, or else of the next one; 0: it is not active. */
uint64_t jsl_schedule_next_run(const struct jsl_state *st,
			       const Store__Settings *settings, uint64_t wall_ms);

/* ---- for commands. An int is 0, -ENOMEM or JSL_E_CORRUPT ---- */

/** True if the state takes @job, which is new and has `scheduled`. */
bool jsl_schedule_takes(const struct jsl_state *st, const Store__Job *job);
/** Call these when such a job has got its number, and when it has ended. */
int jsl_schedule_job_added(struct jsl_state *st, const Store__Job *job);
int jsl_schedule_job_ended(struct jsl_state *st, const Store__Job *job, uint64_t wall_ms);

/** Lets the schedule of the function @name go on with its first tick after @wall_ms. */
int jsl_schedule_resume(struct jsl_state *st, const char *name, uint64_t wall_ms);
/** The same for all functions of @owner; NULL: of all owners. */
int jsl_schedule_resume_all(struct jsl_state *st, const struct jsl_state_owner *owner,
			    uint64_t wall_ms);

#endif
