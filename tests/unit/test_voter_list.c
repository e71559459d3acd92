/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Lists of voters, and how they follow each other.
 */

#include <errno.h>
#include <string.h>

#include <jsl/err.h>

#include "protocol/voter_list.h"
#include "../lib/suite.h"

static struct jsl_voter_list configured(void)
{
	struct jsl_voter_list l = {.n = 3, .of = {{.id = 1}, {.id = 2}, {.id = 5}}};

	memset(l.config_hash, 0xab, sizeof(l.config_hash));
	return l;
}

START_TEST(each_change_makes_the_next_list)
{
	const struct jsl_voter v = {.id = 3, .addr = {.port = 8010}};
	struct jsl_voter_list l = configured(), first = l;

	ck_assert_uint_eq(jsl_voter_list_number(l.config_hash), 0);
	ck_assert_int_eq(jsl_voter_list_add(&l, &v), 0);
	ck_assert_uint_eq(jsl_voter_list_number(l.config_hash), 1);
	ck_assert_uint_eq(l.n, 4);
	ck_assert_uint_eq(l.of[2].id, 3);
	ck_assert_uint_eq(l.of[3].id, 5);
	ck_assert_uint_eq(l.changed, 3);
	ck_assert_int_eq(jsl_voter_list_remove(&l, 1), 0);
	ck_assert_uint_eq(jsl_voter_list_number(l.config_hash), 2);
	ck_assert_uint_eq(l.of[0].id, 2);
	ck_assert_uint_eq(l.changed, 1);
	ck_assert(jsl_voter_list_is_related(l.config_hash, first.config_hash));
	first.config_hash[0]++;
	ck_assert(!jsl_voter_list_is_related(l.config_hash, first.config_hash));
}
END_TEST

START_TEST(impossible_changes_are_refused)
{
	struct jsl_voter_list l = configured(), before = l;
	struct jsl_voter v = {.id = 2};

	ck_assert_int_eq(jsl_voter_list_add(&l, &v), -EEXIST);
	ck_assert_int_eq(jsl_voter_list_remove(&l, 3), -ENOENT);
	ck_assert_mem_eq(&l, &before, sizeof(l));
	ck_assert_int_eq(jsl_voter_list_remove(&l, 1), 0);
	ck_assert_int_eq(jsl_voter_list_remove(&l, 2), 0);
	ck_assert_int_eq(jsl_voter_list_remove(&l, 5), -EPERM);
	for (v.id = 10; l.n < JSL_ELECTION_VOTERS_MAX; v.id++)
		ck_assert_int_eq(jsl_voter_list_add(&l, &v), 0);
	ck_assert_int_eq(jsl_voter_list_add(&l, &v), -ENOSPC);
}
END_TEST

/* L21: those that have not adopted the new list are no majority of the old one. */
START_TEST(list_before_is_over_without_its_majority)
{
	const uint64_t two[] = {1, 2}, with_new[] = {1, 7}, with_gone[] = {2, 5};
	struct jsl_voter_list more = configured(), less = configured();
	const struct jsl_voter v = {.id = 7};

	ck_assert_int_eq(jsl_voter_list_add(&more, &v), 0);
	ck_assert(jsl_voter_list_is_over(&more, two, 2));
	ck_assert(!jsl_voter_list_is_over(&more, with_new, 2));
	ck_assert_int_eq(jsl_voter_list_remove(&less, 5), 0);
	ck_assert(jsl_voter_list_is_over(&less, with_gone, 2));
	ck_assert(!jsl_voter_list_is_over(&less, two, 1));
	/* One of two is enough: the other is no majority. */
	ck_assert_int_eq(jsl_voter_list_add(&less, &v), 0);
	ck_assert(jsl_voter_list_is_over(&less, two, 1));
	ck_assert(!jsl_voter_list_is_over(&less, &v.id, 1));
}
END_TEST

START_TEST(encoded_list_is_the_same)
{
	const struct jsl_voter v = {.id = 3, .addr = {.ip = {1, 2}, .port = 8010}};
	struct jsl_voter_list l = configured(), got;
	uint8_t bytes[JSL_VOTER_LIST_BYTES];

	ck_assert_int_eq(jsl_voter_list_add(&l, &v), 0);
	jsl_voter_list_encode(&l, bytes);
	ck_assert_int_eq(jsl_voter_list_decode(&got, bytes), 0);
	ck_assert_uint_eq(got.n, 4);
	ck_assert_uint_eq(got.changed, 3);
	ck_assert_mem_eq(got.config_hash, l.config_hash, sizeof(l.config_hash));
	ck_assert(jsl_addr_equal(&got.of[2].addr, &v.addr));
	bytes[47] = JSL_ELECTION_VOTERS_MAX + 1;
	ck_assert_int_eq(jsl_voter_list_decode(&got, bytes), JSL_E_MALFORMED);
	l.of[0].id = l.of[1].id;
	jsl_voter_list_encode(&l, bytes);
	ck_assert_int_eq(jsl_voter_list_decode(&got, bytes), JSL_E_MALFORMED);
}
END_TEST

SUITE_MAIN("voter list", each_change_makes_the_next_list, impossible_changes_are_refused,
	   list_before_is_over_without_its_majority, encoded_list_is_the_same)
