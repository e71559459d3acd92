/* SPDX-License-Identifier: BSD-2-Clause */
/* Ranges of versions, by which clients of Piston select a JDK. */

#include "config.h"

#include "../lib/suite.h"
#include "app/gateway/piston/semver.h"
#include "base/util.h"

static const char *const versions[] = {"11.0.2", "17.0.15", "17.1.0", "21",
				       "25.0.2-internal"};

static const struct {
	const char *range;
	const char *members; /* an x for each of the versions that it has */
} rows[] = {
	{"", "xxxxx"},		 {"*", "xxxxx"},
	{"x.x", "xxxxx"},	 {"17", ".xx.."},
	{"v17.x", ".xx.."},	 {"17.0.*", ".x..."},
	{"=17.0.15", ".x..."},	 {"21.0.0", "...x."},
	{"^17.0.16", "..x.."},	 {"~17.0.1", ".x..."},
	{"~17", ".xx.."},	 {">=21", "...xx"},
	{">17", "...xx"},	 {"> 17.0", "..xxx"},
	{"<17", "x...."},	 {"<=17", "xxx.."},
	{">=11.1 <21", ".xx.."}, {"17.1 - 21", "..xx."},
	{"11 || >21", "x...x"},	 {"8||11", "x...."},
	{"15.0.2", "....."},	 {"latest", "....."},
	{">=", "....."},	 {"=>=>17", "....."},
	{"8 | 11", "....."},	 {"99999999999999999999999", "....."},
};

START_TEST(a_range_has_its_versions)
{
	for (size_t i = 0; i < JSL_COUNT(rows); i++)
		for (size_t k = 0; k < JSL_COUNT(versions); k++)
			ck_assert_msg(jsl_semver_satisfies(versions[k], rows[i].range) ==
					      (rows[i].members[k] == 'x'),
				      "%s in '%s'", versions[k], rows[i].range);
}
END_TEST

START_TEST(ranks_order_versions)
{
	for (size_t k = 1; k < JSL_COUNT(versions); k++)
		ck_assert_uint_lt(jsl_semver_rank(versions[k - 1]),
				  jsl_semver_rank(versions[k]));
}
END_TEST

SUITE_MAIN("semver", a_range_has_its_versions, ranks_order_versions)
