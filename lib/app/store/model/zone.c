/* SPDX-License-Identifier: BSD-2-Clause */
/* Reads TZif files, and finds the offset at a time; see zone.h. */

#include <stdlib.h>
#include <string.h>

#include "app/store/model/zone.h"
#include "base/big_endian.h"

#define CAPITALS "ABCDEFGHIJKLMNOPQRSTUVWXYZ"
#define LETTERS	 CAPITALS "abcdefghijklmnopqrstuvwxyz"
#define DIGITS	 "0123456789"

enum { HEADER_BYTES = 44, TIME_BYTES = 8, TYPE_BYTES = 6, FOOTER_BYTES_MAX = 100 };
enum { DAY_MINUTES = 24 * 60, MEAN_YEAR_MINUTES = 525949 };
enum { OFFSET_HOURS_MAX = 24, TIME_HOURS_MAX = 167 };
/* A yearly change must not skip a whole day, or a schedule might never have a tick. */
enum { SAVING_MINUTES_MAX = 3 * 60 };
enum { START, END };

/* The capital excludes the other files of tzdata, such as localtime and right/UTC. */
bool jsl_zone_is_name(const char *name)
{
	size_t len = strspn(name, LETTERS DIGITS "/_+-");

	return strspn(name, CAPITALS) > 0 && name[len] == '\0' &&
	       len <= JSL_ZONE_NAME_MAX && strstr(name, "//") == NULL;
}

/* ---- the footer, such as CET-1CEST,M3.5.0,M10.5.0/3 ---- */

static bool take(const char **at, char c)
{
	if (**at != c)
		return false;
	(*at)++;
	return true;
}

static bool read_number(const char **at, int min, int max, int *ret_n)
{
	size_t len = strspn(*at, DIGITS);
	long n = strtol(*at, NULL, 10);

	if (len == 0 || n < min || n > max)
		return false;
	*at += len;
	*ret_n = (int)n;
	return true;
}

static bool read_time(const char **at, int hours_max, int *ret_minutes)
{
	int sign = !take(at, '+') && take(at, '-') ? -1 : 1;
	int hours, minutes = 0;

	if (!read_number(at, 0, hours_max, &hours) ||
	    (take(at, ':') && !read_number(at, 0, 59, &minutes)))
		return false;
	*ret_minutes = sign * (hours * 60 + minutes);
	return true;
}

/* The footer counts offsets to the west. */
static bool read_offset(const char **at, int *ret_offset)
{
	int west;

	if (!read_time(at, OFFSET_HOURS_MAX, &west))
		return false;
	*ret_offset = -west;
	return true;
}

static bool skip_abbreviation(const char **at)
{
	bool is_quoted = take(at, '<');
	size_t len = strspn(*at, is_quoted ? LETTERS DIGITS "+-" : LETTERS);

	*at += len;
	return len > 0 && (!is_quoted || take(at, '>'));
}

static bool read_day(const char **at, struct jsl_zone_change *c)
{
	if (take(at, 'M')) {
		c->form = 'M';
		return read_number(at, 1, 12, &c->month) && take(at, '.') &&
		       read_number(at, 1, 5, &c->week) && take(at, '.') &&
		       read_number(at, 0, 6, &c->day);
	}
	if (take(at, 'J')) {
		c->form = 'J';
		return read_number(at, 1, 365, &c->day);
	}
	return read_number(at, 0, 365, &c->day);
}

static bool read_change(const char **at, struct jsl_zone_change *c)
{
	c->time = 2 * 60;
	return take(at, ',') && read_day(at, c) &&
	       (!take(at, '/') || read_time(at, TIME_HOURS_MAX, &c->time));
}

static bool read_yearly(const char *at, struct jsl_zone_change *start,
			struct jsl_zone_change *end)
{
	if (!skip_abbreviation(&at) || !read_offset(&at, &end->offset) ||
	    !skip_abbreviation(&at))
		return false;
	start->offset = end->offset + 60;
	if (*at != ',' && !read_offset(&at, &start->offset))
		return false;
	return abs(start->offset - end->offset) <= SAVING_MINUTES_MAX &&
	       read_change(&at, start) && read_change(&at, end) && *at == '\0';
}

/* A footer without changes only repeats the offset of the last transition. */
static bool read_footer(const uint8_t *data, size_t len, struct jsl_zone *z)
{
	char text[FOOTER_BYTES_MAX] = "";

	if (len < 2 || len > sizeof(text) || data[0] != '\n' || data[len - 1] != '\n')
		return false;
	memcpy(text, data + 1, len - 2);
	z->has_yearly = strchr(text, ',') != NULL;
	return !z->has_yearly || read_yearly(text, &z->yearly[START], &z->yearly[END]);
}

/* ---- the transitions ---- */

/* A header with the tables that follow it. */
struct block {
	size_t n_times, n_types, len;
};

/* Refuses leap seconds, because the clock does not count them. */
static bool read_block(const uint8_t *data, size_t len, size_t time_bytes,
		       struct block *ret_block)
{
	enum { UT_FLAGS, STD_FLAGS, LEAP_SECONDS, TIMES, TYPES, CHARS, COUNTS };
	uint64_t n[COUNTS], total;

	if (len < HEADER_BYTES || memcmp(data, "TZif", 4) != 0)
		return false;
	for (size_t i = 0; i < COUNTS; i++)
		n[i] = jsl_get_be32(data + HEADER_BYTES - 4 * (COUNTS - i));
	total = HEADER_BYTES + n[TIMES] * (time_bytes + 1) + n[TYPES] * TYPE_BYTES +
		n[CHARS] + n[STD_FLAGS] + n[UT_FLAGS];
	if (n[LEAP_SECONDS] != 0 || n[TYPES] == 0 || total > len)
		return false;
	*ret_block = (struct block){(size_t)n[TIMES], (size_t)n[TYPES], (size_t)total};
	return true;
}

static int64_t transition(const struct jsl_zone *z, size_t i)
{
	return (int64_t)jsl_get_be64(z->times + i * TIME_BYTES) / 60;
}

static int offset_of_type(const struct jsl_zone *z, size_t type)
{
	return (int32_t)jsl_get_be32(z->types + type * TYPE_BYTES) / 60;
}

static bool has_valid_tables(const struct jsl_zone *z, size_t n_types)
{
	for (size_t i = 0; i < z->n_times; i++)
		if (z->type_indexes[i] >= n_types ||
		    (i > 0 && transition(z, i) < transition(z, i - 1)))
			return false;
	for (size_t i = 0; i < n_types; i++)
		if (abs(offset_of_type(z, i)) > OFFSET_HOURS_MAX * 60)
			return false;
	return true;
}

/* A file has an obsolete block with 32-bit times, the real block, and the footer. */
bool jsl_zone_parse(ProtobufCBinaryData rules, struct jsl_zone *ret_zone)
{
	struct jsl_zone z = {0};
	struct block old, block;
	size_t footer;

	if (rules.len > JSL_ZONE_RULES_MAX ||
	    !read_block(rules.data, rules.len, sizeof(int32_t), &old) ||
	    !read_block(rules.data + old.len, rules.len - old.len, TIME_BYTES, &block))
		return false;
	z.n_times = block.n_times;
	z.times = rules.data + old.len + HEADER_BYTES;
	z.type_indexes = z.times + z.n_times * TIME_BYTES;
	z.types = z.type_indexes + z.n_times;
	footer = old.len + block.len;
	if (!has_valid_tables(&z, block.n_types) ||
	    !read_footer(rules.data + footer, rules.len - footer, &z))
		return false;
	*ret_zone = z;
	return true;
}

bool jsl_zone_is_valid(const Store__TimeZone *zone)
{
	struct jsl_zone z;

	return jsl_zone_is_name(zone->name) && jsl_zone_parse(zone->rules, &z);
}

/* ---- periods ---- */

/* In days since 1970; the month 13 is next January. The years of this formula begin in
 * March, so that the leap day comes last. */
static int64_t first_day(int64_t year, int month)
{
	int64_t y = month <= 2 ? year - 1 : year;
	int day_of_year = (153 * ((month + 9) % 12) + 2) / 5;

	return 365 * y + y / 4 - y / 100 + y / 400 + day_of_year - 719468;
}

static int64_t day_of(const struct jsl_zone_change *c, int64_t year)
{
	enum { THURSDAY = 4, MARCH_1 = 60 };
	int64_t day;

	if (c->form == 'J' && c->day >= MARCH_1)
		return first_day(year, 3) + c->day - MARCH_1;
	if (c->form != 'M')
		return first_day(year, 1) + (c->form == 'J' ? c->day - 1 : c->day);
	day = first_day(year, c->month) + INT64_C(7) * (c->week - 1);
	day += ((c->day - THURSDAY - day) % 7 + 7) % 7;
	/* The week 5 stands for the last one. */
	return day < first_day(year, c->month + 1) ? day : day - 7;
}

/* Narrows @p to the yearly changes around @minute. If two changes coincide, the later
 * year wins, which is how a file states daylight saving time all year round. */
static void apply_yearly(const struct jsl_zone *z, int64_t minute,
			 struct jsl_zone_period *p)
{
	int64_t rough_year = 1970 + minute / MEAN_YEAR_MINUTES;

	for (int64_t year = rough_year - 2; year <= rough_year + 2; year++) {
		for (size_t i = START; i <= END; i++) {
			const struct jsl_zone_change *c = &z->yearly[i];
			int64_t at = day_of(c, year) * DAY_MINUTES + c->time -
				     z->yearly[END - i].offset;

			if (p->first <= at && at <= minute) {
				p->first = at;
				p->offset = c->offset;
			} else if (minute < at && at <= p->last) {
				p->last = at - 1;
			}
		}
	}
}

static size_t transitions_until(const struct jsl_zone *z, int64_t minute)
{
	size_t low = 0, high = z->n_times;

	while (low < high) {
		size_t middle = (low + high) / 2;

		if (transition(z, middle) <= minute)
			low = middle + 1;
		else
			high = middle;
	}
	return low;
}

struct jsl_zone_period jsl_zone_period(const struct jsl_zone *z, int64_t minute)
{
	struct jsl_zone_period p = {.first = INT64_MIN, .last = INT64_MAX};
	size_t n = transitions_until(z, minute);

	if (z->types == NULL)
		return p;
	p.offset = offset_of_type(z, n > 0 ? z->type_indexes[n - 1] : 0);
	if (n > 0)
		p.first = transition(z, n - 1);
	if (n < z->n_times)
		p.last = transition(z, n) - 1;
	else if (z->has_yearly)
		apply_yearly(z, minute, &p);
	return p;
}
