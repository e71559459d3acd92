/* SPDX-License-Identifier: BSD-2-Clause */
/* Reads schedules, and finds their ticks; see crontab.h. */

#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "app/store/model/crontab.h"
#include "base/rule.h"
#include "base/util.h"

#define BLANKS	  " \t"
#define SHOWN_MAX 20 /* bytes of a wrong word in a message */
#define BIT(n)	  (UINT64_C(1) << (n))

enum { MINUTE, HOUR, DAY, MONTH, WEEKDAY, FIELDS };
enum { SUNDAY = 7, DAY_MINUTES = 24 * 60, ERA_DAYS = 146097 };

static const char *const months[] = {
	"january", "february",	"march",   "april",    "may",	   "june", "july",
	"august",  "september", "october", "november", "december", NULL};
static const char *const weekdays[] = {"sunday",   "monday", "tuesday",	 "wednesday",
				       "thursday", "friday", "saturday", NULL};

static const struct field {
	const char *name;
	unsigned min, max;
	const char *const *words; /* for the values from `min` on; or NULL */
	const char *rule;
} fields[FIELDS] = {
	{"minute", 0, 59, NULL, "0 to 59"},
	{"hour", 0, 23, NULL, "0 to 23"},
	{"day of the month", 1, 31, NULL, "1 to 31"},
	{"month", 1, 12, months, "1 to 12 or jan to dec"},
	{"day of the week", 0, SUNDAY, weekdays, "0 to 7 or sun to sat"},
};

static const struct {
	const char *name, *text;
} nicknames[] = {
	{"@hourly", "0 * * * *"},   {"@daily", "0 0 * * *"},   {"@midnight", "0 0 * * *"},
	{"@weekly", "0 0 * * 0"},   {"@monthly", "0 0 1 * *"}, {"@yearly", "0 0 1 1 *"},
	{"@annually", "0 0 1 1 *"},
};

static bool has(uint64_t set, unsigned value)
{
	return (set & BIT(value)) != 0;
}

/* ---- reading ---- */

__attribute__((format(printf, 2, 3))) static bool refuse(char *why, const char *fmt, ...)
{
	va_list args;

	va_start(args, fmt);
	vsnprintf(why, JSL_CRONTAB_WHY_MAX, fmt, args);
	va_end(args);
	return false;
}

static bool read_number(const char *word, unsigned max, unsigned *ret_n)
{
	unsigned n = 0;
	size_t i = 0;

	for (; word[i] >= '0' && word[i] <= '9' && n <= max; i++)
		n = 10 * n + (unsigned)(word[i] - '0');
	*ret_n = n;
	return i > 0 && word[i] == '\0' && n <= max;
}

/* A name has its first three letters, or more of them. */
static bool read_value(const struct field *f, const char *word, unsigned *ret_value,
		       char *why)
{
	size_t len = strlen(word);

	if (read_number(word, f->max, ret_value) && *ret_value >= f->min)
		return true;
	for (unsigned i = 0; f->words != NULL && f->words[i] != NULL; i++) {
		*ret_value = f->min + i;
		if (len >= 3 && strncasecmp(word, f->words[i], len) == 0)
			return true;
	}
	return refuse(why, "the %s must be *, or %s, and is '%.*s'", f->name, f->rule,
		      SHOWN_MAX, word);
}

/* @text is "*", "A" or "A-B". With a step, "A" goes on to the highest value. */
static bool read_range(const struct field *f, char *text, bool has_step,
		       unsigned *ret_first, unsigned *ret_last, char *why)
{
	const char *from = strsep(&text, "-");

	*ret_first = f->min;
	*ret_last = f->max;
	if (strcmp(from, "*") == 0 && text == NULL)
		return true;
	if (!read_value(f, from, ret_first, why) ||
	    (text != NULL && !read_value(f, text, ret_last, why)))
		return false;
	if (text == NULL && !has_step)
		*ret_last = *ret_first;
	if (f == &fields[WEEKDAY] && *ret_first > 0 && *ret_last == 0)
		*ret_last = SUNDAY;
	return *ret_first <= *ret_last ||
	       refuse(why, "the range %u-%u of the %s goes backwards; write %u-%u,%u-%u",
		      *ret_first, *ret_last, f->name, *ret_first, f->max, f->min,
		      *ret_last);
}

static bool read_item(const struct field *f, char *text, uint64_t *set, char *why)
{
	unsigned first, last, step = 1, step_max = f->max - f->min + 1;
	char *range = strsep(&text, "/");

	if (!read_range(f, range, text != NULL, &first, &last, why))
		return false;
	if (text != NULL && (!read_number(text, step_max, &step) || step == 0))
		return refuse(why, "the step of the %s must be 1 to %u, and is '%.*s'",
			      f->name, step_max, SHOWN_MAX, text);
	for (unsigned value = first; value <= last; value += step)
		*set |= BIT(value);
	return true;
}

static bool read_field(const struct field *f, char *text, uint64_t *ret_set, char *why)
{
	*ret_set = 0;
	for (char *item; (item = strsep(&text, ",")) != NULL;)
		if (!read_item(f, item, ret_set, why))
			return false;
	return true;
}

/* Each date falls on each day of the week in some year. */
static bool has_tick(const struct jsl_crontab *c)
{
	static const unsigned longest[] = {31, 29, 31, 30, 31, 30,
					   31, 31, 30, 31, 30, 31};

	for (unsigned i = 0; i < JSL_COUNT(longest); i++)
		if (has(c->months, i + 1) && c->days % BIT(longest[i] + 1) != 0)
			return true;
	return c->either_day;
}

static bool read_fields(char **words, struct jsl_crontab *ret_crontab, char *why)
{
	struct jsl_crontab c = {.either_day =
					words[DAY][0] != '*' && words[WEEKDAY][0] != '*'};
	uint64_t *sets[FIELDS] = {&c.minutes, &c.hours, &c.days, &c.months, &c.weekdays};

	for (size_t i = 0; i < FIELDS; i++)
		if (!read_field(&fields[i], words[i], sets[i], why))
			return false;
	c.weekdays = (c.weekdays | c.weekdays >> SUNDAY) % BIT(SUNDAY);
	if (!has_tick(&c))
		return refuse(why, "it would never run, because none of its months has "
				   "such a day; choose an earlier day");
	*ret_crontab = c;
	return true;
}

static bool read_nickname(const char *name, struct jsl_crontab *ret_crontab, char *why)
{
	for (size_t i = 0; i < JSL_COUNT(nicknames); i++)
		if (strcasecmp(name, nicknames[i].name) == 0)
			return jsl_crontab_parse(nicknames[i].text, ret_crontab, why);
	return refuse(why,
		      "'%.*s' is unknown; there are @hourly, @daily, @weekly, @monthly "
		      "and @yearly",
		      SHOWN_MAX, name);
}

bool jsl_crontab_parse(const char *text, struct jsl_crontab *ret_crontab,
		       char ret_why[JSL_CRONTAB_WHY_MAX])
{
	char copy[JSL_CRONTAB_TEXT_MAX + 1], *words[FIELDS], *rest = copy;
	size_t len = strnlen(text, sizeof(copy)), n = 0;

	if (len == sizeof(copy))
		return refuse(ret_why, "it may have %d bytes at most",
			      JSL_CRONTAB_TEXT_MAX);
	for (size_t i = 0; i < len; i++)
		if ((text[i] < ' ' || text[i] > '~') && text[i] != '\t')
			return refuse(ret_why, "its byte %zu is not printable ASCII",
				      i + 1);
	memcpy(copy, text, len + 1);
	for (char *word; (word = strsep(&rest, BLANKS)) != NULL;)
		if (word[0] != '\0' && n++ < FIELDS)
			words[n - 1] = word;
	if (n == 1 && words[0][0] == '@')
		return read_nickname(words[0], ret_crontab, ret_why);
	if (n != FIELDS)
		return refuse(ret_why,
			      "it needs 5 fields and has %zu; give the minute, hour, day "
			      "of the month, month and day of the week, as in 30 4 * * *",
			      n);
	return read_fields(words, ret_crontab, ret_why);
}

/* ---- ticks ---- */

struct date {
	unsigned month, day; /* from 1 */
};

/* Source: Hinnant, "chrono-Compatible Low-Level Date Algorithms", civil_from_days. Its
 * years begin in March, and an era has 400 of them. */
static struct date date_of(uint64_t days_since_1970)
{
	unsigned of_era = (unsigned)((days_since_1970 + 719468) % ERA_DAYS);
	unsigned year = (of_era - of_era / 1460 + of_era / 36524 - of_era / 146096) / 365;
	unsigned of_year = of_era - (365 * year + year / 4 - year / 100);
	unsigned month = (5 * of_year + 2) / 153;

	return (struct date){(month + 2) % 12 + 1, of_year - (153 * month + 2) / 5 + 1};
}

/* The minutes from `first` to `last`. */
struct span {
	uint64_t first, last;
};

/* False if @c names the local time @minute. Otherwise *@ret_span has @minute and no time
 * that @c names. */
static bool is_unnamed(const struct jsl_crontab *c, uint64_t minute,
		       struct span *ret_span)
{
	uint64_t day = minute / DAY_MINUTES, midnight = day * DAY_MINUTES;
	struct date date = date_of(day);
	bool by_date = has(c->days, date.day);
	bool by_week = has(c->weekdays, (unsigned)((day + 4) % 7)); /* from a Thursday */

	if (!has(c->months, date.month))
		*ret_span = (struct span){
			(day + 1 - date.day) * DAY_MINUTES,
			(day + 1 + 28 - jsl_min(date.day, 28)) * DAY_MINUTES - 1};
	else if (!(c->either_day ? by_date || by_week : by_date && by_week))
		*ret_span = (struct span){midnight, midnight + DAY_MINUTES - 1};
	else if (!has(c->hours, (unsigned)(minute / 60 % 24)))
		*ret_span = (struct span){minute / 60 * 60, minute / 60 * 60 + 59};
	else if (!has(c->minutes, (unsigned)(minute % 60)))
		*ret_span = (struct span){minute, minute};
	else
		return false;
	return true;
}

/* Dates and weekdays repeat after an era, so adding one avoids times before 1970. */
static uint64_t local_time(uint64_t minute, int offset)
{
	return minute + (uint64_t)((int64_t)ERA_DAYS * DAY_MINUTES + offset);
}

/* True if @c names a local time from @first up to, but not including, @end. */
static bool names_any(const struct jsl_crontab *c, uint64_t first, uint64_t end)
{
	struct span unnamed;

	for (uint64_t minute = first; minute < end; minute = unnamed.last + 1)
		if (!is_unnamed(c, minute, &unnamed))
			return true;
	return false;
}

/* False if @minute is a tick. Otherwise *@ret_span has @minute and no tick. */
static bool is_quiet(const struct jsl_crontab *c, uint64_t minute, struct span *ret_span)
{
	struct jsl_zone_period p = jsl_zone_period(&c->zone, (int64_t)minute);
	uint64_t start = p.first > 0 ? (uint64_t)p.first : 0;
	uint64_t local = local_time(minute, p.offset);
	struct span unnamed;

	*ret_span = (struct span){minute, minute};
	if (c->hours != BIT(24) - 1) {
		/* Where the local time stood when the period began. */
		uint64_t reached = local_time(
			start, jsl_zone_period(&c->zone, (int64_t)start - 1).offset);

		if (local < reached && JSL_RULE(S51_REPEATED))
			return true;
		if (minute == start && names_any(c, reached, local) &&
		    JSL_RULE(S51_SKIPPED))
			return false;
	}
	if (!is_unnamed(c, local, &unnamed))
		return false;
	/* The span ends with the period, and omits its start, which may be a tick. */
	if (minute > start)
		ret_span->first -= jsl_min(local - unnamed.first, minute - start - 1);
	ret_span->last += jsl_min(unnamed.last - local, (uint64_t)p.last - minute);
	return true;
}

uint64_t jsl_crontab_next(const struct jsl_crontab *c, uint64_t after)
{
	struct span quiet = {.last = after};
	uint64_t minute;

	do
		minute = quiet.last + 1;
	while (is_quiet(c, minute, &quiet));
	return minute;
}

uint64_t jsl_crontab_last(const struct jsl_crontab *c, uint64_t after, uint64_t until)
{
	for (struct span quiet = {.first = until + 1}; quiet.first > after + 1;) {
		uint64_t minute = quiet.first - 1;

		if (!is_quiet(c, minute, &quiet))
			return minute;
	}
	return 0;
}

bool jsl_crontab_is_valid(const char *text)
{
	char why[JSL_CRONTAB_WHY_MAX];
	struct jsl_crontab crontab;

	return jsl_crontab_parse(text, &crontab, why);
}
