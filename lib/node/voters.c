/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Changes of the voters that the program requests; see jsl/voters.h. The cluster passes
 * them on to the leader.
 */

#include <errno.h>
#include <stdlib.h>

#include "base/util.h"
#include "io/random.h"
#include "io/resolve.h"
#include "node/node_int.h"

/* A request that waits for its reply. */
struct jsl_node_change_call {
	struct jsl_node_change_call *next;
	struct jsl_node *node;
	struct jsl_reconfig request;
	struct jsl_io_lookup *lookup; /* of the address; NULL: none */
	void (*done)(void *arg, enum jsl_node_change_end end);
	void *arg;
};

const char *jsl_node_change_str(enum jsl_node_change_end end)
{
	static const char *const texts[] = {
		[JSL_NODE_CHANGE_DONE] = "done",
		[JSL_NODE_CHANGE_IS_VOTER] = "it is a voter already",
		[JSL_NODE_CHANGE_NO_VOTER] = "it is no voter",
		[JSL_NODE_CHANGE_LAST_VOTER] = "it is the last voter",
		[JSL_NODE_CHANGE_TOO_MANY] =
			"there are 15 voters, and no more are possible",
		[JSL_NODE_CHANGE_NO_MAJORITY] =
			"too few of the voters that would stay are alive",
		[JSL_NODE_CHANGE_NOT_FOLLOWING] =
			"it does not follow the leader, or has no journal",
		[JSL_NODE_CHANGE_BUSY] = "another change is not complete",
		[JSL_NODE_CHANGE_NO_JOURNAL] = "the leader has no journal",
		[JSL_NODE_CHANGE_NO_ADDRESS] = "its name has no address",
		[JSL_NODE_CHANGE_NO_LEADER] = "there was no leader for a minute",
		[JSL_NODE_CHANGE_TOO_OLD] =
			"its version is too old for the stored state: upgrade it",
		[JSL_NODE_CHANGE_OTHER_HISTORY] =
			"its directory belongs to another history: see recovery.md",
		[JSL_NODE_CHANGE_HELD_BACK] = "the next voters lack some data: try again",
		[JSL_NODE_CHANGE_UNSETTLED] =
			"the voters have changed, but not all of them have caught up",
	};

	return (size_t)end < JSL_COUNT(texts) && texts[end] != NULL ? texts[end]
								    : "unknown";
}

static void remove_call(struct jsl_node *n, struct jsl_node_change_call *call)
{
	struct jsl_node_change_call **at = &n->changes;

	while (*at != call)
		at = &(*at)->next;
	*at = call->next;
	jsl_io_lookup_free(call->lookup);
	free(call);
}

static int submit(struct jsl_node_change_call *call)
{
	struct jsl_cluster_event ev = {.type = JSL_CLUSTER_EV_RECONFIG,
				       .reconfig = &call->request};

	return jsl_node__step(call->node, &ev);
}

static void on_address(void *arg, const struct jsl_io_found *found)
{
	struct jsl_node_change_call *call = arg;
	struct jsl_reconfig reply = call->request;

	reply.end = JSL_NODE_CHANGE_NO_ADDRESS;
	if (found->n > 0) {
		call->request.addr = found->addrs[0];
		reply.end = submit(call) < 0 ? JSL_NODE_CHANGE_BUSY : 0;
	}
	if (reply.end != 0)
		jsl_node__reconfig_done(call->node, &reply);
}

/* @addr has an IP address, or a host name that must be looked up first. */
static int submit_with_address(struct jsl_node_change_call *call, const char *addr)
{
	struct jsl_node *n = call->node;

	if (jsl_addr_parse(&call->request.addr, addr) == 0)
		return call->request.addr.port != 0 ? submit(call) : -EINVAL;
	return jsl_io_lookup_new(&call->lookup, n->base, addr, &n->addr, on_address,
				 call);
}

int jsl_node_change(struct jsl_node *n, enum jsl_node_change change, uint64_t id,
		    const char *addr,
		    void (*done)(void *arg, enum jsl_node_change_end end), void *arg)
{
	struct jsl_node_change_call *call;
	int r;

	if (change < JSL_NODE_ADD_VOTER || change > JSL_NODE_LEAD || id == 0 ||
	    id == UINT64_MAX)
		return -EINVAL;
	call = calloc(1, sizeof(*call));
	if (call == NULL)
		return -ENOMEM;
	*call = (struct jsl_node_change_call){.next = n->changes,
					      .node = n,
					      .request = {.change = change, .id = id},
					      .done = done,
					      .arg = arg};
	n->changes = call;
	r = jsl_io_random(&call->request.number, sizeof(call->request.number));
	call->request.number |= 1; /* 0 is none */
	if (r == 0)
		r = addr != NULL ? submit_with_address(call, addr) : submit(call);
	if (r < 0)
		remove_call(n, call);
	return r;
}

void jsl_node__reconfig_done(void *arg, const struct jsl_reconfig *reply)
{
	struct jsl_node_notice what = {.type = JSL_NODE_NOTICE_RECONFIG,
				       .reconfig = *reply};

	jsl_node__notify(arg, what);
}

void jsl_node__reconfig_notice(struct jsl_node *n, const struct jsl_reconfig *reply)
{
	struct jsl_node_change_call *call = n->changes, ended;

	while (call != NULL && call->request.number != reply->number)
		call = call->next;
	if (call == NULL)
		return;
	ended = *call;
	remove_call(n, call);
	if (ended.done != NULL)
		ended.done(ended.arg, reply->end);
}

void jsl_node__changes_deinit(struct jsl_node *n)
{
	while (n->changes != NULL)
		remove_call(n, n->changes);
}

size_t jsl_node_voters(const struct jsl_node *n, uint64_t *ret_ids)
{
	const struct jsl_voter_list *l = jsl_cluster_voters(n->cluster);

	for (size_t i = 0; i < l->n; i++)
		ret_ids[i] = l->of[i].id;
	return l->n;
}
