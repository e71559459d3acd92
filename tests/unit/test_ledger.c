/* SPDX-License-Identifier: BSD-2-Clause */
/* The bounds of keys, the reserve of administrators, and who has to give way. */

#include "config.h"

#include "app/http/ledger.h"
#include "base/util.h"
#include "../lib/suite.h"

#define BOUNDED JSL_RESOURCE_CONNECTIONS
#define CACHE	JSL_RESOURCE_CACHE

static struct jsl_ledger ledger;
static struct jsl_charge charges[4096];
static size_t n_charges;

static void begin(uint64_t capacity)
{
	jsl_ledger_init(&ledger);
	ledger.capacity[BOUNDED] = ledger.capacity[CACHE] = capacity;
}

static void end(void)
{
	while (n_charges > 0)
		jsl_charge_release(&charges[--n_charges]);
	ck_assert(ledger.total[BOUNDED] == 0 && ledger.total[CACHE] == 0);
	jsl_ledger_deinit(&ledger);
}

static struct jsl_charge *take(struct jsl_account *a, enum jsl_resource resource,
			       uint64_t amount)
{
	ck_assert_uint_lt(n_charges, JSL_COUNT(charges));
	jsl_charge_set(&charges[n_charges], a, resource, amount);
	return &charges[n_charges++];
}

/* The account lasts until the end of the test. */
static struct jsl_account *key(uint8_t n)
{
	const uint8_t hash[JSL_LEDGER_KEY_LEN] = {n};

	return take(jsl_ledger_account(&ledger, hash), BOUNDED, 0)->account;
}

static uint64_t take_all(struct jsl_account *a)
{
	while (a->held[BOUNDED] < jsl_account_bound(a, BOUNDED))
		take(a, BOUNDED, 1);
	return a->held[BOUNDED];
}

static void evict(void *arg, struct jsl_charge *c)
{
	(void)arg;
	jsl_charge_release(c);
}

static bool put(struct jsl_account *a, uint64_t amount, int times)
{
	for (int i = 0; i < times; i++) {
		if (!jsl_account_make_room(a, CACHE, amount, evict, NULL))
			return false;
		take(a, CACHE, amount);
		ck_assert_uint_le(ledger.total[CACHE], ledger.capacity[CACHE]);
	}
	return true;
}

START_TEST(each_key_leaves_room_for_the_next_and_none_gets_the_reserve)
{
	begin(1000);
	ck_assert_uint_eq(take_all(key(1)), 820);
	ck_assert_uint_eq(take_all(key(2)), 103);
	ck_assert_uint_eq(take_all(key(3)), 13);
	ck_assert_uint_eq(take_all(key(4)), 1);
	ck_assert_uint_eq(take_all(key(5)), 0);
	ck_assert_uint_eq(ledger.total[BOUNDED], 1000 - 63);
	ck_assert_uint_eq(jsl_account_bound(&ledger.admins, BOUNDED), UINT64_MAX);
	end();
}
END_TEST

START_TEST(a_bound_follows_what_others_hold)
{
	struct jsl_charge *c;

	begin(1000);
	c = take(&ledger.admins, BOUNDED, 857);
	ck_assert_uint_eq(jsl_account_bound(key(1), BOUNDED), 70);
	jsl_charge_set(c, &ledger.admins, BOUNDED, 5000);
	ck_assert_uint_eq(jsl_account_bound(key(1), BOUNDED), 0);
	jsl_charge_release(c);
	ck_assert_uint_eq(jsl_account_bound(key(1), BOUNDED), 820);
	end();
}
END_TEST

START_TEST(a_tiny_capacity_still_serves_a_key)
{
	for (uint64_t capacity = 1; capacity <= 8; capacity++) {
		begin(capacity);
		ck_assert_uint_eq(take_all(key(1)), jsl_max(capacity - 1, 1));
		end();
	}
}
END_TEST

START_TEST(an_account_ends_with_its_last_charge)
{
	struct jsl_account *a;

	begin(1000);
	a = key(1);
	jsl_charge_set(&charges[0], a, CACHE, 7);
	ck_assert(a->held[CACHE] == 7 && key(1) == a);
	jsl_charge_release(&charges[0]);
	jsl_charge_release(&charges[0]);
	ck_assert_uint_eq(ledger.by_key.count, 1);
	jsl_charge_release(&charges[1]);
	ck_assert_uint_eq(ledger.by_key.count, 0);
	end();
}
END_TEST

START_TEST(the_largest_holder_loses_its_oldest_charge)
{
	struct jsl_charge *reserved, *first, *second;

	begin(160);
	ck_assert_ptr_null(jsl_ledger_victim(&ledger, CACHE));
	reserved = take(&ledger.admins, CACHE, 10);
	ck_assert_ptr_eq(jsl_ledger_victim(&ledger, CACHE), reserved);
	take(key(1), CACHE, 1);
	first = take(&ledger.strangers, CACHE, 1);
	second = take(&ledger.strangers, CACHE, 1);
	ck_assert_ptr_eq(jsl_ledger_victim(&ledger, CACHE), first);
	jsl_charge_touch(first);
	ck_assert_ptr_eq(jsl_ledger_victim(&ledger, CACHE), second);
	take(&ledger.admins, CACHE, 1);
	ck_assert_ptr_eq(jsl_ledger_victim(&ledger, CACHE), reserved);
	end();
}
END_TEST

START_TEST(a_flood_evicts_its_own_entries)
{
	begin(1600);
	ck_assert(put(key(1), 10, 500));
	ck_assert_uint_eq(key(1)->held[CACHE], 1600);
	ck_assert(put(key(2), 10, 30) && put(&ledger.admins, 10, 20));
	ck_assert(put(key(1), 10, 500));
	ck_assert(!put(key(1), 1200, 1) && !put(key(1), 1601, 1));
	ck_assert_uint_eq(key(2)->held[CACHE], 300);
	ck_assert_uint_eq(ledger.admins.held[CACHE], 200);
	end();
}
END_TEST

START_TEST(two_floods_get_equal_parts)
{
	begin(1600);
	ck_assert(put(key(1), 10, 500) && put(key(2), 10, 500));
	ck_assert(key(1)->held[CACHE] == 800 && key(2)->held[CACHE] == 800);
	end();
}
END_TEST

START_TEST(many_keys_leave_the_reserve_and_admit_a_newcomer)
{
	begin(1600);
	for (uint8_t i = 1; i <= 80; i++)
		ck_assert(put(key(i), 10, 2));
	ck_assert(put(&ledger.admins, 10, 50));
	ck_assert_uint_eq(ledger.admins.held[CACHE], 100);
	ck_assert(!put(key(81), 101, 1) && put(key(81), 100, 1));
	ck_assert_uint_eq(ledger.admins.held[CACHE], 100);
	end();
}
END_TEST

SUITE_MAIN("ledger", each_key_leaves_room_for_the_next_and_none_gets_the_reserve,
	   a_bound_follows_what_others_hold, a_tiny_capacity_still_serves_a_key,
	   an_account_ends_with_its_last_charge,
	   the_largest_holder_loses_its_oldest_charge, a_flood_evicts_its_own_entries,
	   two_floods_get_equal_parts, many_keys_leave_the_reserve_and_admit_a_newcomer)
