/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Seeds with slow machines (R18), and with the defaults of the programs. The machines get
 * slow and fast again, so leases grow and shrink, while nodes are killed and restarted.
 */

#include "operator_world.h"

#include "base/util.h"

#define SLOW_US	   SECONDS(3)	/* the longest sync, round trip and wake-up */
#define SERVICE_US SECONDS(300) /* until an append is answered and a job ends */
#define RETURN_US  SECONDS(600) /* until the lease is the configured one again */
#define LEASE_US   MS(500)

static uint64_t draw_limit(void)
{
	static const uint64_t limits[] = {0, MS(300), MS(1000), SLOW_US, SLOW_US};

	return one_in(4) ? below(SLOW_US) : limits[below(JSL_COUNT(limits))];
}

static void slow_down(void)
{
	struct world_slowness *s = &op.w->slow;
	bool worst = one_in(3);

	s->constant = one_in(2);
	s->sync_us = worst ? SLOW_US : draw_limit();
	s->trip_us = worst ? SLOW_US : draw_limit();
	s->wake_us = worst ? SLOW_US : draw_limit();
	note("syncs take %s%" PRIu64 " ms, round trips %" PRIu64 ", wake-ups %" PRIu64,
	     s->constant ? "" : "up to ", s->sync_us / 1000, s->trip_us / 1000,
	     s->wake_us / 1000);
}

static bool has_configured_lease(struct world *w)
{
	if (world_leader(w) < 0 || leases_last_us() != LEASE_US)
		return false;
	for_each_in (i, op.voters)
		if (op.machines[i].dir.record.election.lease_max_us != LEASE_US)
			return false;
	return true;
}

static void speed_up(void)
{
	note("the machines are fast");
	op.w->slow = (struct world_slowness){0};
}

static void expect_configured_lease(void)
{
	if (!act_wait_for(RETURN_US, has_configured_lease))
		fail("R18: the lease stays at %" PRIu64 " ms on fast machines",
		     leases_last_us() / 1000);
}

/* Kills, power cuts and cuts, with time for the lease to change in between. */
static void disturb(void)
{
	for (uint64_t n = below(6); n > 0; n--) {
		int leader = world_leader(op.w);

		if (one_in(2))
			weather_isolate(BIT(leader >= 0 ? leader : draw_one(op.voters)));
		if (one_in(2))
			weather_cut_power(op.voters & (uint32_t)below(BIT(VOTERS_MAX)));
		else
			world_crash(op.w, draw_one(op.voters));
		act_wait(below(SECONDS(10)));
		weather_calm();
		act_wait(below(SECONDS(10)));
	}
}

static bool has_leader(struct world *w)
{
	return world_leader(w) >= 0;
}

static void kill_leaders(void)
{
	(void)leases_longest_us();
	for (int i = 0; i < 8 && count(op.voters) > 2; i++) {
		if (!act_wait_for(SECONDS(10), has_leader)) {
			fail("R18: failover takes 10 s on fast machines");
			return;
		}
		act_wait(below(MS(2000)));
		if (world_leader(op.w) >= 0 && one_in(2))
			weather_cut_power(BIT(world_leader(op.w)));
		else if (world_leader(op.w) >= 0)
			world_crash(op.w, world_leader(op.w));
		act_wait(MS(2100)); /* until it runs again */
	}
	if (leases_longest_us() > LEASE_US)
		fail("R18: the deaths of leaders have stretched the lease");
}

/* Leaders that are cut off lose their leases, and tell the next one when they are back.
 * So the lease grows within one leadership, while acks are on their way. */
static void cut_off_leaders(void)
{
	op.w->slow = (struct world_slowness){.trip_us = MS(100) + below(MS(200)),
					     .constant = one_in(2)};
	for (int i = 0; i < 3 && act_wait_for(SERVICE_US, has_leader); i++) {
		int leader = world_leader(op.w);

		weather_isolate(BIT(leader));
		act_wait(below(SECONDS(6)));
		weather_return(leader, below(SECONDS(4)));
		act_wait(below(SECONDS(3)));
	}
}

static void cold_start(void)
{
	act_stop(ALL_MACHINES);
	slow_down();
	act_start(op.voters | BIT(WORKER) | BIT(GATEWAY));
	expect_service(SERVICE_US);
}

void slow_run(uint64_t seed)
{
	op.voters = BIT(one_in(8) ? 1 : 3 + 2 * one_in(3)) - 1;
	op.w->trust = one_in(2) ? JSL_NODE_TRUST_YES : JSL_NODE_TRUST_NO;
	act_configure(ALL_MACHINES, (struct config){.voters = op.voters});
	if (one_in(2)) { /* the cluster has a past */
		remedy_all();
		kill_leaders();
		if (one_in(2))
			cut_off_leaders();
	}
	cold_start();
	disturb();
	if (one_in(2)) { /* the machines change under a running cluster */
		slow_down();
		expect_service(SERVICE_US);
	}
	speed_up();
	disturb();
	remedy_all();
	expect_configured_lease();
	if (seed % 3 == 0)
		kill_leaders();
}
