/* SPDX-License-Identifier: BSD-2-Clause */
/* The texts of schedules, and their ticks. */

#include "config.h"

#include <string.h>
#include <time.h>

#include "../lib/suite.h"
#include "../lib/tzif.h"
#include "app/store/model/crontab.h"

#define FORMAT "%Y-%m-%d %H:%M"

/* 1 January 2027 is a Friday. */
static const struct {
	const char *text, *after, *tick, *then;
} ticks[] = {
	{"* * * * *", "2026-12-31 23:58", "2026-12-31 23:59", "2027-01-01 00:00"},
	{" \t*/5  *\t* * * ", "2027-01-01 00:00", "2027-01-01 00:05", "2027-01-01 00:10"},
	{"*/25 * * * *", "2027-01-01 00:25", "2027-01-01 00:50", "2027-01-01 01:00"},
	{"*/60 * * * *", "2027-01-01 00:00", "2027-01-01 01:00", "2027-01-01 02:00"},
	{"10-30/20 * * * *", "2027-01-01 00:10", "2027-01-01 00:30", "2027-01-01 01:10"},
	{"50/7 * * * *", "2027-01-01 00:50", "2027-01-01 00:57", "2027-01-01 01:50"},
	{"59,00 23,07 * * *", "2027-01-01 07:00", "2027-01-01 07:59", "2027-01-01 23:00"},
	{"0 0 31 * *", "2027-01-31 00:00", "2027-03-31 00:00", "2027-05-31 00:00"},
	{"0 0 */10 * *", "2027-01-21 00:00", "2027-01-31 00:00", "2027-02-01 00:00"},
	{"0 0 29 2 *", "2096-02-28 00:00", "2096-02-29 00:00", "2104-02-29 00:00"},
	{"0 0 30 2,4 *", "2027-01-01 00:00", "2027-04-30 00:00", "2028-04-30 00:00"},
	{"0 0 1 Nov-DEC *", "2027-01-01 00:00", "2027-11-01 00:00", "2027-12-01 00:00"},
	{"0 0 1 march,sept *", "2027-02-28 23:59", "2027-03-01 00:00",
	 "2027-09-01 00:00"},
	{"0 9 * * mon-fri", "2027-01-01 08:59", "2027-01-01 09:00", "2027-01-04 09:00"},
	{"0 0 * * 0", "2027-01-01 00:00", "2027-01-03 00:00", "2027-01-10 00:00"},
	{"0 0 * * 7", "2027-01-01 00:00", "2027-01-03 00:00", "2027-01-10 00:00"},
	{"0 0 * * sat-sun", "2027-01-02 00:00", "2027-01-03 00:00", "2027-01-09 00:00"},
	{"0 0 * * sun-sun", "2027-01-01 00:00", "2027-01-03 00:00", "2027-01-10 00:00"},
	/* Either field of days counts, unless one begins with a star. */
	{"0 0 13 * fri", "2027-01-08 00:00", "2027-01-13 00:00", "2027-01-15 00:00"},
	{"0 0 1-31 * fri", "2027-01-01 00:00", "2027-01-02 00:00", "2027-01-03 00:00"},
	{"0 0 31 2 mon", "2027-02-15 00:00", "2027-02-22 00:00", "2028-02-07 00:00"},
	{"0 0 */2 * fri", "2027-01-01 00:00", "2027-01-15 00:00", "2027-01-29 00:00"},
	{"0 0 29 2 */7", "2060-02-29 00:00", "2088-02-29 00:00", "2128-02-29 00:00"},
	{"@hourly", "2027-01-01 00:00", "2027-01-01 01:00", "2027-01-01 02:00"},
	{"@daily", "2027-01-01 00:00", "2027-01-02 00:00", "2027-01-03 00:00"},
	{" @Midnight ", "2027-01-01 00:00", "2027-01-02 00:00", "2027-01-03 00:00"},
	{"@weekly", "2027-01-01 00:00", "2027-01-03 00:00", "2027-01-10 00:00"},
	{"@monthly", "2027-01-01 00:00", "2027-02-01 00:00", "2027-03-01 00:00"},
	{"@yearly", "2027-01-01 00:00", "2028-01-01 00:00", "2029-01-01 00:00"},
	{"@annually", "2027-01-01 00:00", "2028-01-01 00:00", "2029-01-01 00:00"},
};

static const struct {
	const char *text, *why;
} refusals[] = {
	{"", "needs 5 fields and has 0"},
	{"* * * *", "needs 5 fields and has 4"},
	{"0 0 12 * * ?", "needs 5 fields and has 6; give the minute"},
	{"@every 5m", "needs 5 fields and has 2"},
	{"@reboot", "'@reboot' is unknown; there are @hourly"},
	{"60 * * * *", "the minute must be *, or 0 to 59, and is '60'"},
	{"4294967297 * * * *", "the minute must be"},
	{"* 24 * * *", "the hour must be *, or 0 to 23, and is '24'"},
	{"* * 0 * *", "the day of the month must be *, or 1 to 31, and is '0'"},
	{"* * 32 * *", "the day of the month must be"},
	{"* * L * *", "and is 'L'"},
	{"* * ? * mon", "and is '?'"},
	{"* * * 0 *", "the month must be *, or 1 to 12 or jan to dec"},
	{"* * * 13 *", "the month must be"},
	{"* * * ju *", "and is 'ju'"},
	{"* * * mon *", "the month must be"},
	{"* * * * 8", "the day of the week must be *, or 0 to 7 or sun to sat"},
	{"* * * * mondays", "and is 'mondays'"},
	{"* * * * 5#2", "and is '5#2'"},
	{"1,,2 * * * *", "and is ''"},
	{"1, * * * *", "and is ''"},
	{"-1 * * * *", "and is ''"},
	{"+1 * * * *", "and is '+1'"},
	{"1-2-3 * * * *", "and is '2-3'"},
	{"*-5 * * * *", "and is '*'"},
	{"* 22-2 * * *", "the range 22-2 of the hour goes backwards; write 22-23,0-2"},
	{"*/0 * * * *", "the step of the minute must be 1 to 60, and is '0'"},
	{"*/90 * * * *", "the step of the minute must be 1 to 60, and is '90'"},
	{"*/ * * * *", "the step of the minute"},
	{"*/2/2 * * * *", "and is '2/2'"},
	{"0 0 31 2 *", "it would never run"},
	{"0 0 30,31 feb */2", "it would never run"},
	{"0 0 31 4,6,9,11 *", "it would never run"},
	{"* * * * *\n", "its byte 10 is not printable ASCII"},
	{"*\xc2\xa0* * * *", "its byte 2 is not printable ASCII"},
};

#define BERLIN "CET-1CEST,M3.5.0,M10.5.0/3"

/* The times are in UTC. Berlin changes at 01:00 on 28 March and on 31 October 2027.
 * zones.py covers the zones of tzdata. */
static const struct {
	const char *footer, *text, *after, *tick, *then;
} local_ticks[] = {
	{BERLIN, "*/20 2 * * *", "2027-03-28 00:00", "2027-03-28 01:00",
	 "2027-03-29 00:00"},
	{BERLIN, "0 */2 * * *", "2027-10-30 23:00", "2027-10-31 00:00",
	 "2027-10-31 03:00"},
	{BERLIN, "30 * * * *", "2027-03-28 00:00", "2027-03-28 00:30",
	 "2027-03-28 01:30"},
	{BERLIN, "30 0-23 * * *", "2027-10-31 00:00", "2027-10-31 00:30",
	 "2027-10-31 01:30"},
	{BERLIN, "0 0 1 1,7 *", "2027-01-01 00:00", "2027-06-30 22:00",
	 "2027-12-31 23:00"},
	/* This local time never exists. */
	{BERLIN, "30 2 25-31 3 */7", "2027-01-01 00:00", "2027-03-28 01:00",
	 "2028-03-26 01:00"},
	/* Days of the year, without and with the leap day. */
	{"AAA0BBB,J60,J300", "0 9 * * *", "2028-02-29 00:00", "2028-02-29 09:00",
	 "2028-03-01 08:00"},
	{"AAA0BBB,59,300", "0 9 * * *", "2028-02-28 00:00", "2028-02-28 09:00",
	 "2028-02-29 08:00"},
	/* Daylight saving time all year round, from a local time before 1970. */
	{"EST5EDT,0/0,J365/25", "30 0 * * *", "1970-01-01 00:00", "1970-01-01 04:30",
	 "1970-01-02 04:30"},
};

static uint64_t minute_of(const char *text)
{
	struct tm tm = {0};

	ck_assert_ptr_nonnull(strptime(text, FORMAT, &tm));
	return (uint64_t)timegm(&tm) / 60;
}

START_TEST(a_schedule_has_its_ticks)
{
	for (size_t i = 0; i < JSL_COUNT(ticks); i++) {
		uint64_t after = minute_of(ticks[i].after);
		uint64_t tick = minute_of(ticks[i].tick), then = minute_of(ticks[i].then);
		char why[JSL_CRONTAB_WHY_MAX];
		struct jsl_crontab c;

		ck_assert_msg(jsl_crontab_parse(ticks[i].text, &c, why), "%s", why);
		ck_assert_msg(jsl_crontab_next(&c, after) == tick &&
				      jsl_crontab_next(&c, tick) == then,
			      "the next tick of %s", ticks[i].text);
		ck_assert_msg(jsl_crontab_last(&c, after, tick - 1) == 0 &&
				      jsl_crontab_last(&c, after, then - 1) == tick &&
				      jsl_crontab_last(&c, after, then) == then &&
				      jsl_crontab_last(&c, then, after) == 0,
			      "the last tick of %s", ticks[i].text);
	}
}
END_TEST

START_TEST(s51_a_schedule_names_local_times)
{
	for (size_t i = 0; i < JSL_COUNT(local_ticks); i++) {
		uint64_t after = minute_of(local_ticks[i].after);
		uint64_t tick = minute_of(local_ticks[i].tick);
		uint64_t then = minute_of(local_ticks[i].then);
		char why[JSL_CRONTAB_WHY_MAX];
		struct jsl_crontab c;

		ck_assert(jsl_crontab_parse(local_ticks[i].text, &c, why));
		ck_assert(jsl_zone_parse(tzif_of(local_ticks[i].footer), &c.zone));
		ck_assert_msg(jsl_crontab_next(&c, after) == tick &&
				      jsl_crontab_next(&c, tick) == then &&
				      jsl_crontab_last(&c, after, then - 1) == tick,
			      "%s in %s", local_ticks[i].text, local_ticks[i].footer);
	}
}
END_TEST

START_TEST(a_damaged_zone_is_refused)
{
	static const char *const footers[] = {"A0B,M3.5.0",  "A0B,M13.5.0,1", "A0B,J0,1",
					      "A0B,1/168,2", "A0B-24,1,2",    "A25B,1,2",
					      "<A0B,1,2",    "A0B,1,2x"};
	ProtobufCBinaryData cut = tzif_of(BERLIN);
	struct jsl_zone zone;

	while (cut.len-- > 0)
		ck_assert(!jsl_zone_parse(cut, &zone));
	ck_assert(jsl_zone_parse(tzif_of("A0B,1,2"), &zone));
	for (size_t i = 0; i < JSL_COUNT(footers); i++)
		ck_assert_msg(!jsl_zone_parse(tzif_of(footers[i]), &zone), "%s",
			      footers[i]);
}
END_TEST

START_TEST(a_wrong_schedule_gets_its_reason)
{
	for (size_t i = 0; i < JSL_COUNT(refusals); i++) {
		char why[JSL_CRONTAB_WHY_MAX] = "";
		struct jsl_crontab c;

		ck_assert_msg(!jsl_crontab_parse(refusals[i].text, &c, why) &&
				      strstr(why, refusals[i].why) != NULL,
			      "%s: %s", refusals[i].text, why);
	}
}
END_TEST

START_TEST(a_text_has_a_bound)
{
	char text[JSL_CRONTAB_TEXT_MAX + 2] = "", why[JSL_CRONTAB_WHY_MAX];
	struct jsl_crontab c;

	memset(text, ' ', JSL_CRONTAB_TEXT_MAX + 1);
	memcpy(text + 1, "@daily", strlen("@daily"));
	ck_assert(jsl_crontab_parse(text + 1, &c, why));
	ck_assert(!jsl_crontab_parse(text, &c, why));
	ck_assert_str_eq(why, "it may have 200 bytes at most");
}
END_TEST

SUITE_MAIN("crontab", a_schedule_has_its_ticks, s51_a_schedule_names_local_times,
	   a_damaged_zone_is_refused, a_wrong_schedule_gets_its_reason,
	   a_text_has_a_bound)
