/* SPDX-License-Identifier: BSD-2-Clause */
/* The timeouts of a cluster node that last a minute or longer. */

#include "../lib/suite.h"
#include "cluster/cluster_int.h"
#include "cluster_one.h"

static enum jsl_node_change_end outcome;

static void reconfig_done(void *arg, const struct jsl_reconfig *reply)
{
	(void)arg;
	ck_assert_int_eq(outcome, 0);
	outcome = reply->end;
}

START_TEST(a_change_of_voters_waits_a_minute_for_a_leader)
{
	struct jsl_reconfig request = {
		.number = 1, .change = JSL_NODE_ADD_VOTER, .id = 2};
	struct jsl_cluster_event submit = {.type = JSL_CLUSTER_EV_RECONFIG,
					   .reconfig = &request};
	struct jsl_cluster_io with_reconfig = io;

	with_reconfig.reconfig_done = reconfig_done;
	begin_among(2, 2);
	one.c->io = &with_reconfig;
	step((struct jsl_cluster_event){.type = JSL_CLUSTER_EV_START});
	ck_assert_int_eq(step(submit), 0);
	pass(59 * SECOND);
	ck_assert_int_eq(outcome, 0);
	pass(2 * SECOND);
	ck_assert_int_eq(outcome, JSL_NODE_CHANGE_NO_LEADER);
	end();
}
END_TEST

SUITE_MAIN("cluster_timeouts", a_change_of_voters_waits_a_minute_for_a_leader)
