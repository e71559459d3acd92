/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Takes four bytes as a minute and the rest as a schedule. A refusal must be a whole line
 * of ASCII. Otherwise the next tick must be the one that the C library's calendar gives.
 */

#include "config.h"

#include <string.h>
#include <time.h>

#include "app/store/model/crontab.h"
#include "base/cleanup.h"
#include "fuzz.h"

#define DAY_MINUTES (24 * 60)
#define PAUSE_MAX   (41 * 366) /* days between two Sundays on 29 February, and more */

static bool has(uint64_t set, uint64_t value)
{
	return (set >> value & 1) != 0;
}

static bool has_day(const struct jsl_crontab *c, uint64_t day)
{
	time_t seconds = (time_t)(day * DAY_MINUTES * 60);
	struct tm tm;
	int matches;

	MUST(gmtime_r(&seconds, &tm) != NULL);
	matches = has(c->days, (uint64_t)tm.tm_mday) +
		  has(c->weekdays, (uint64_t)tm.tm_wday);
	return has(c->months, (uint64_t)tm.tm_mon + 1) &&
	       matches >= (c->either_day ? 1 : 2);
}

static uint64_t plain_next(const struct jsl_crontab *c, uint64_t after)
{
	for (uint64_t day = after / DAY_MINUTES;; day++) {
		MUST(day <= after / DAY_MINUTES + PAUSE_MAX);
		if (!has_day(c, day))
			continue;
		for (uint64_t i = 0; i < DAY_MINUTES; i++)
			if (day * DAY_MINUTES + i > after && has(c->hours, i / 60) &&
			    has(c->minutes, i % 60))
				return day * DAY_MINUTES + i;
	}
}

static void check_ticks(const struct jsl_crontab *c, uint64_t after)
{
	uint64_t tick = plain_next(c, after), then = plain_next(c, tick);

	MUST(jsl_crontab_next(c, after) == tick);
	MUST(jsl_crontab_last(c, after, tick - 1) == 0);
	MUST(jsl_crontab_last(c, after, then - 1) == tick);
	MUST(jsl_crontab_last(c, after, then) == then);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	char why[JSL_CRONTAB_WHY_MAX] = "";
	jsl_autofree char *text = NULL;
	struct jsl_crontab c;
	uint32_t after;

	if (size < sizeof(after))
		return 0;
	memcpy(&after, data, sizeof(after));
	if (sizeof(time_t) == sizeof(int32_t))
		after %= 20 * 365 * DAY_MINUTES; /* its calendar ends in 2038 */
	text = strndup((const char *)data + sizeof(after), size - sizeof(after));
	MUST(text != NULL);
	if (jsl_crontab_parse(text, &c, why)) {
		check_ticks(&c, after);
		return 0;
	}
	MUST(why[0] != '\0' && strlen(why) < sizeof(why) - 1);
	for (const char *p = why; *p != '\0'; p++)
		MUST(*p >= ' ' && *p <= '~');
	return 0;
}
