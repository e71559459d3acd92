/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_FUNCTIONS_ROUTER_ROSTER_H
#define JSL_FUNCTIONS_ROUTER_ROSTER_H

/*
 * The workers that a router knows, and whether they reply (W5). Gossip does not notice a
 * cut between just two nodes, and a slow handler looks like a stopped worker. So the
 * roster pings a worker that has calls and is silent. It measures silence in ticks of its
 * own timer, so that a gateway that was stopped blames no worker.
 */

#include <jsl/node.h>

#include "app/store/model/features.h"
#include "base/list.h"
#include "base/map.h"

#define JSL_ROSTER_TICK_US UINT64_C(250000)

struct jsl_roster_worker {
	struct jsl_map_node node;
	struct jsl_list watch; /* in the roster's `watched`, or alone */
	struct jsl_list due;   /* in the roster's `pings`, or alone */
	struct jsl_list
		calls; /* of struct jsl_router_call: those that it has been sent */
	struct jsl_list streams; /* likewise: those that it has answered with a stream */
	uint64_t id;
	uint64_t heard_at; /* the number of the newest request that it has replied to */
	uint64_t ping;	   /* the number of its last ping */
	uint64_t listing;  /* the number of the last list of members that had it */
	uint64_t features;
	uint32_t seats; /* that point to it */
	uint32_t cores;
	uint32_t silent_ticks;
	bool listed;   /* it is a live member */
	bool fit;      /* it is listed, and can host handlers */
	bool draining; /* it gets no part (W16) */
	bool doubted;  /* it gets no new calls until it replies */
	bool pinging;  /* a ping is due or under way */
	bool awaited;  /* a call waits for its next reply */
	size_t jdks_len;
	char jdks[JSL_GOSSIP_META_MAX];
};

struct jsl_roster {
	struct jsl_map workers;
	struct jsl_list watched; /* workers that have calls, or owe a reply */
	struct jsl_list pings;	 /* workers whose ping is due */
	struct jsl_list probes;	 /* of struct jsl_seat: those whose probe is due */
	uint64_t requests;	 /* calls and pings are numbered as they are sent */
	uint64_t listings;
	uint64_t edition; /* grows when a worker becomes usable or unusable, or changes */
	bool news;	  /* waiting calls may now have a worker; the router resets it */
};

/** True if new calls may go to @w. */
static inline bool jsl_roster_is_usable(const struct jsl_roster_worker *w)
{
	return w->fit && !w->doubted;
}

static inline bool jsl_roster_takes_probes(const struct jsl_roster_worker *w)
{
	return (w->features & JSL_FEATURE_RELEASES) != 0;
}

/** True if @w has calls or open streams of this router. */
bool jsl_roster_has_calls(const struct jsl_roster_worker *w);

void jsl_roster_init(struct jsl_roster *r, uint64_t seed);
void jsl_roster_deinit(struct jsl_roster *r);

/** As jsl_router_set_members(). */
int jsl_roster_set(struct jsl_roster *r, const struct jsl_node_info *infos, size_t n);

/** True if the roster has the worker @id, and new calls may go to it. */
bool jsl_roster_has_usable(const struct jsl_roster *r, uint64_t id);

/** A seat no longer points to @w. This frees a former member with its last seat. */
void jsl_roster_release(struct jsl_roster *r, struct jsl_roster_worker *w);

/** @w has been sent a call. */
void jsl_roster_watch(struct jsl_roster *r, struct jsl_roster_worker *w);
/** Ping @w now, and set `news` at its next reply. */
void jsl_roster_await(struct jsl_roster *r, struct jsl_roster_worker *w);
/** @w has replied to the call or ping with the number @request. */
void jsl_roster_heard(struct jsl_roster *r, struct jsl_roster_worker *w,
		      uint64_t request);
/** A request to @w has failed. */
void jsl_roster_doubt(struct jsl_roster *r, struct jsl_roster_worker *w);

/** Take the id of a worker whose ping is due. Returns false if there is none. */
bool jsl_roster_next_ping(struct jsl_roster *r, uint64_t *ret_id);
/** As jsl_router_pinged(). */
void jsl_roster_pinged(struct jsl_roster *r, uint64_t id, bool replied);

/** Count a tick for @w, which may leave `watched`. Returns true if it stays silent. */
bool jsl_roster_tick(struct jsl_roster *r, struct jsl_roster_worker *w);

#endif
