/* SPDX-License-Identifier: BSD-2-Clause */
/* How the rate limit and the share of an API key develop over minutes. */

#include "../sim/store/steps.h"

#include "app/store/leader/store_int.h"

START_TEST(s14_the_rate_limit_resets_each_minute)
{
	struct sim_draft *d;

	begin();
	d = sim_draft_key("a");
	JSL_STORE_SET(&d->key, per_minute, 1);
	EXPECT(d, OK);
	for (int minute = 0; minute < 3; minute++) {
		run("a", "1 1 x");
		PASS(58000);
		EXPECT(sim_draft_job("a", "plain", "1 1 x"), QUOTA);
		PASS(2000);
	}
	sim_deinit();
}
END_TEST

START_TEST(s9_a_waiting_key_saves_at_most_ten_minutes)
{
	static struct jsl_store store;
	struct jsl_store_accounts *all = &store.session.accounts;
	static struct jsl_store_account waiting = {.share = 1, .ready.n = 1};

	jsl_list_init(&all->busy);
	jsl_list_push_back(&all->busy, &waiting.list);
	for (uint64_t minutes = 1; minutes <= 20; minutes++) {
		all->vtime += MS(60000); /* other keys have run */
		jsl_store__account_charge(&store, &waiting, 0);
		ck_assert_uint_eq(all->vtime - waiting.vtime,
				  jsl_min(minutes, 10) * MS(60000));
	}
}
END_TEST

SUITE_MAIN("store_accounts", s14_the_rate_limit_resets_each_minute,
	   s9_a_waiting_key_saves_at_most_ten_minutes)
