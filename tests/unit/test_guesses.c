/* SPDX-License-Identifier: BSD-2-Clause */
/* The limits of guessing a password (W31). */

#include "config.h"

#include "../lib/suite.h"
#include "app/gateway/invoke/guesses.h"

#define START_US UINT64_C(1000000000)

static struct jsl_guess guess_of(uint64_t client, uint64_t tag)
{
	return (struct jsl_guess){jsl_key_u64(client), tag};
}

static uint64_t wait_us(const struct jsl_guesses *g, uint64_t now_us, uint64_t client)
{
	return jsl_guesses_wait_us(g, now_us, jsl_key_u64(client));
}

/* Returns the number of wrong guesses that @client was allowed. */
static unsigned exhaust(struct jsl_guesses *g, uint64_t now_us, uint64_t client)
{
	unsigned n = 0;

	while (n < 1000 && wait_us(g, now_us, client) == 0)
		jsl_guesses_record(g, now_us, guess_of(client, ++n), false);
	return n;
}

static bool is_same_client(const char *first, const char *second)
{
	struct jsl_addr a, b;

	ck_assert_int_eq(jsl_addr_parse(&a, first), 0);
	ck_assert_int_eq(jsl_addr_parse(&b, second), 0);
	return jsl_key_equal(jsl_guesses_client(a), jsl_guesses_client(b));
}

START_TEST(a_client_gets_a_burst_and_then_a_rate)
{
	struct jsl_guesses g = {0};

	ck_assert_uint_eq(exhaust(&g, START_US, 1), 10);
	ck_assert_uint_eq(wait_us(&g, START_US, 1), 6000000);
	ck_assert_uint_eq(wait_us(&g, START_US, 2), 0);
	ck_assert_uint_eq(exhaust(&g, START_US + 6000000, 1), 1);
	ck_assert_uint_eq(exhaust(&g, 10 * START_US, 1), 10);
}
END_TEST

START_TEST(a_right_guess_neither_costs_nor_refills)
{
	struct jsl_guesses g = {0};

	jsl_guesses_record(&g, START_US, guess_of(1, 7), false);
	for (int i = 0; i < 200; i++)
		jsl_guesses_record(&g, START_US, guess_of(1, 8), true);
	ck_assert(jsl_guesses_is_repeat(&g, guess_of(1, 7)));
	ck_assert(!jsl_guesses_is_repeat(&g, guess_of(1, 8)));
	ck_assert(!jsl_guesses_is_repeat(&g, guess_of(2, 7)));
	ck_assert_uint_eq(exhaust(&g, START_US, 1), 9);
}
END_TEST

START_TEST(many_addresses_share_a_limit_that_spares_known_clients)
{
	struct jsl_guesses g = {0};
	uint64_t client = 1;
	unsigned total = 0;

	jsl_guesses_record(&g, START_US, guess_of(1, 1), true);
	for (uint64_t s = 0; s <= 1000; s++) {
		for (int i = 0; i < 20; i++)
			total += exhaust(&g, START_US + s * 1000000, ++client);
		ck_assert_uint_eq(wait_us(&g, START_US + s * 1000000, 1), 0);
	}
	ck_assert_uint_eq(total, 100 + 1000);
}
END_TEST

START_TEST(a_full_table_keeps_a_client_that_has_to_wait)
{
	struct jsl_guesses g = {0};

	ck_assert_uint_eq(exhaust(&g, START_US, 1), 10);
	for (uint64_t client = 2; client < 1000; client++)
		jsl_guesses_record(&g, START_US, guess_of(client, 1), true);
	ck_assert_uint_eq(exhaust(&g, START_US, 1), 0);
}
END_TEST

START_TEST(an_ipv6_network_is_one_client)
{
	ck_assert(is_same_client("[2001:db8::1]:1", "[2001:db8::2]:1"));
	ck_assert(!is_same_client("[2001:db8::1]:1", "[2001:db8:0:1::1]:1"));
	ck_assert(is_same_client("192.0.2.1:1", "192.0.2.1:2"));
	ck_assert(!is_same_client("192.0.2.1:1", "192.0.2.2:1"));
}
END_TEST

SUITE_MAIN("guesses", a_client_gets_a_burst_and_then_a_rate,
	   a_right_guess_neither_costs_nor_refills,
	   many_addresses_share_a_limit_that_spares_known_clients,
	   a_full_table_keeps_a_client_that_has_to_wait, an_ipv6_network_is_one_client)
