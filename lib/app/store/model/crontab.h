/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_STORE_MODEL_CRONTAB_H
#define JSL_STORE_MODEL_CRONTAB_H

/*
 * The five fields of a line of crontab(5), and the minutes that they name, the ticks. A
 * minute is counted from 1970 in UTC. The rule for the two fields of days is that of
 * Vixie's cron: a day must match both if one begins with '*', and otherwise either.
 *
 * S51. The fields name local times. If a change of the zone's offset skips such times,
 * the first minute after the change is their tick. A repeated time is a tick only when it
 * first occurs. A schedule for all 24 hours has neither exception, and so keeps its pace.
 */

#include <stdbool.h>
#include <stdint.h>

#include "app/store/model/zone.h"
#include "fields.gen.h"

#define JSL_CRONTAB_TEXT_MAX JSL_FIELD_SCHEDULE_MAX /* bytes */
#define JSL_CRONTAB_WHY_MAX  160

/* A bit for each value. A parsed schedule always has a next tick. */
struct jsl_crontab {
	uint64_t minutes, hours, days, months;
	uint64_t weekdays; /* Sunday is 0 */
	bool either_day;
	struct jsl_zone zone; /* UTC, until the caller sets it */
};

/** Returns false if @text is wrong or has no tick. @ret_why then tells the user why. */
bool jsl_crontab_parse(const char *text, struct jsl_crontab *ret_crontab,
		       char ret_why[JSL_CRONTAB_WHY_MAX]);

/** The first tick after the minute @after. */
uint64_t jsl_crontab_next(const struct jsl_crontab *c, uint64_t after);

/** The last tick after the minute @after and up to the minute @until; 0: none. */
uint64_t jsl_crontab_last(const struct jsl_crontab *c, uint64_t after, uint64_t until);

bool jsl_crontab_is_valid(const char *text);

#endif
