/* SPDX-License-Identifier: BSD-2-Clause */
/* The rate limit of a voter's log lines about its files. */

#include "config.h"

#include "../lib/fake_clock.h"
#include "../lib/suite.h"
#include "app/peer/files/files_log.h"

static void count(void *arg, enum jsl_log_level level, const char *module,
		  const char *text)
{
	(void)level, (void)module, (void)text;
	(*(int *)arg)++;
}

START_TEST(a_lasting_error_is_logged_once_a_minute)
{
	int lines = 0;
	const struct jsl_log log = {.fn = count, .arg = &lines, .level = JSL_LOG_INFO};
	struct files_log files = {.log = &log};

	for (int i = 0; i < 6; i++) {
		files_log_upload(&files, "the disk is broken");
		ck_assert_int_eq(lines, 1 + i / 2);
		fake_clock_skip(31);
	}
}
END_TEST

SUITE_MAIN("files_log", a_lasting_error_is_logged_once_a_minute)
