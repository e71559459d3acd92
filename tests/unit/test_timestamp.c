/* SPDX-License-Identifier: BSD-2-Clause */
/* Times and durations as text. */

#include "config.h"

#include "../lib/suite.h"
#include "text/timestamp.h"

#define NOW_US UINT64_C(1767225600000000) /* the start of 2026 */

START_TEST(reads_times_and_durations)
{
	static const char *const rows[][2] = {
		{"2024-02-29", "2024-02-29T00:00:00.000000Z"},
		{"2024-02-29 23:59", "2024-02-29T23:59:00.000000Z"},
		{"2024-02-29T23:59:58.12Z", "2024-02-29T23:59:58.120000Z"},
		{"2024-02-29T23:00:00.123456789-01:30", "2024-03-01T00:30:00.123456Z"},
		{"2024-02-29T01:00+02:00", "2024-02-28T23:00:00.000000Z"},
		{"0s", "2026-01-01T00:00:00.000000Z"},
		{"1d2h3m4s", "2025-12-30T21:56:56.000000Z"},
		{"99999999d", "1970-01-01T00:00:00.000000Z"},
	};

	for (size_t i = 0; i < JSL_COUNT(rows); i++) {
		char text[JSL_TIMESTAMP_MAX];
		uint64_t us;

		ck_assert_msg(jsl_timestamp_parse_past(rows[i][0], NOW_US, &us), "%s",
			      rows[i][0]);
		ck_assert_str_eq(jsl_timestamp_format(us, text), rows[i][1]);
	}
}
END_TEST

START_TEST(refuses_other_text)
{
	static const char *const rows[] = {"",
					   "10",
					   "m",
					   "-1h",
					   "1ms",
					   "999999999d",
					   "2025-02-29",
					   "2025-13-01",
					   "1969-12-31",
					   "2025-01-01T",
					   "2025-01-01T24:00",
					   "2025-01-01T10:00:61",
					   "2025-01-01T10:00:00.",
					   "2025-01-01T10:00Zx"};
	uint64_t us;

	for (size_t i = 0; i < JSL_COUNT(rows); i++)
		ck_assert_msg(!jsl_timestamp_parse_past(rows[i], NOW_US, &us), "%s",
			      rows[i]);
}
END_TEST

SUITE_MAIN("timestamp", reads_times_and_durations, refuses_other_text)
