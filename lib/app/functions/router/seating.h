/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_FUNCTIONS_ROUTER_SEATING_H
#define JSL_FUNCTIONS_ROUTER_SEATING_H

/*
 * The workers of one version, as one gateway sees them (W2). A seat is a worker with its
 * part of max_instances, and with the room from its answers. A call takes the seat where
 * it is likely to start soonest; a tie goes to the lower load, then to the order.
 *
 * The seats with a part are the leaves of a tournament tree, so a warm call costs one
 * step for each level. The parts are dealt again only when the roster changes or a worker
 * refuses. A spare seat has no part, but may have instances from an earlier deal;
 * readiness.h uses those while the best seat is not ready. The parts of a version that
 * hibernates follow its instances instead (W26). A version with a volume is pinned: only
 * the volume's worker has a usable seat, also while it drains (V2).
 */

#include "app/functions/router/roster.h"
#include "app/functions/router/router.h"

/* The assumed time for the start of an instance. */
#define JSL_SEATING_START_US UINT64_C(500000)

struct jsl_seat {
	struct jsl_seating *seating;
	struct jsl_roster_worker *worker;
	uint64_t score; /* jsl_placement_score() */
	uint32_t part;
	uint32_t open;	   /* calls of this gateway that have or need a place */
	uint32_t detached; /* its open streams, if the version is a server (W20) */
	size_t leaf;	   /* its index in the tree; 0: it has no part */
	bool usable;	   /* it has a part, or is a spare seat */
	bool searched;	   /* a search probes it */

	/* From its answers. */
	uint64_t heard_us;
	uint32_t instances, ready, healthy, sleeping;
	uint32_t window;  /* a call finds a free place while `open` is below this */
	uint32_t foreign; /* the places that calls of other gateways have */
	uint64_t warm_until_us;
	bool warm;
	bool kept;    /* min_instances keeps an instance there */
	bool invited; /* the next call shall start an instance there */

	/* From its refusals. */
	uint32_t cap;		  /* the instances that it has room for; or UINT32_MAX */
	uint64_t penalty_us;	  /* is added to its wait, and halves each second */
	uint64_t closed_until_us; /* not 0: it gets no part */
	uint64_t pause_us;	  /* the length of its last closing */
	enum jsl_refusal stream_refusal; /* of a recent handshake, or 0 */
	uint64_t stream_refusal_us;

	/* Its last probe. */
	struct jsl_list due; /* in the roster's `probes`, or alone */
	bool probing;	     /* the probe is due or under way */
	bool outdated; /* another seat has lost its instances since the probe began */
	uint32_t wanted;
	uint64_t probed_us, next_probe_us;

	/* Its keys in the tree. */
	bool unhealthy;
	uint64_t wait_us;
	uint32_t load;
};

struct jsl_seating {
	struct jsl_version_settings version; /* its jdk points to the member below */
	struct jsl_roster *roster;
	struct jsl_seat **seats; /* in the order of W2 */
	size_t n_seats;
	struct jsl_seat *
		*tree;	  /* [1] is the best seat; [i] is the better of [2i], [2i+1] */
	size_t n_leaves;  /* seats with a part */
	uint64_t edition; /* of the roster at the last deal; 0: deal again */
	uint64_t capped_at_us; /* when the last cap was lowered; 0: there is none */
	bool cramped;	       /* the caps add up to less than max_instances */
	uint64_t run_us;       /* a moving average of the calls; 0: unknown */
	uint64_t startup_us;   /* as last reported; at least JSL_SEATING_START_US */

	/* Since the last review. */
	uint64_t reviewed_us, review_at_us;
	uint64_t hot_us; /* for how long the version has been hot without a break */
	uint64_t queued_us, ran_us; /* the sums of the answers */

	/* For the router. */
	struct jsl_map_node node;
	struct jsl_list idle;
	size_t calls;

	char jdk[];
};

static inline bool jsl_seat_is_starting(const struct jsl_seat *seat)
{
	return seat->instances > 0 && seat->ready == 0;
}

static inline bool jsl_seating_is_pinned(const struct jsl_seating *s)
{
	return s->version.worker != 0;
}

/** Returns @a or @b, whichever ranks higher. */
struct jsl_seat *jsl_seat_better(struct jsl_seat *a, struct jsl_seat *b);

/** Returns NULL without memory. @roster is borrowed. */
struct jsl_seating *jsl_seating_new(struct jsl_roster *roster, uint64_t now_us,
				    const struct jsl_version_settings *version);
void jsl_seating_free(struct jsl_seating *s);

/** Take the current settings of the version. */
void jsl_seating_describe(struct jsl_seating *s,
			  const struct jsl_version_settings *version);

/** The best seat with a part, ready or not, or NULL. It may change n_seats. */
struct jsl_seat *jsl_seating_best(struct jsl_seating *s, uint64_t now_us);

/**
 * W26. The best seat with a sleeping instance, or NULL. It is a spare seat only if
 * min_instances or running instances hold all parts.
 */
struct jsl_seat *jsl_seating_sleeper(const struct jsl_seating *s);

/** A call goes to @seat, which stays until jsl_seating_leave(). */
void jsl_seating_enter(struct jsl_seating *s, struct jsl_seat *seat);
/** @c leaves its seat: with @answer, or without one if that is NULL. */
void jsl_seating_leave(struct jsl_seating *s, uint64_t now_us,
		       const struct jsl_router_call *c,
		       const struct jsl_message_answer *answer);
/** Instead of leaving, @c has got @head, and stays until jsl_seating_close_stream(). */
void jsl_seating_open_stream(struct jsl_seating *s, uint64_t now_us,
			     const struct jsl_router_call *c,
			     const struct jsl_message_answer *head);
void jsl_seating_close_stream(struct jsl_seating *s, struct jsl_seat *seat);
/** Ask @seat for @wanted instances, or with 0 for its state, unless it was just asked. */
void jsl_seating_probe(struct jsl_seating *s, uint64_t now_us, struct jsl_seat *seat,
		       uint32_t wanted);
/** As jsl_router_probed(). */
void jsl_seating_probed(struct jsl_seating *s, uint64_t now_us, uint64_t worker,
			const struct jsl_message_answer *answer);
/** Prefer other seats to @seat for a while. */
void jsl_seating_shun(struct jsl_seating *s, struct jsl_seat *seat);

/** Returns NULL, or the text of a broken invariant. */
const char *jsl_seating_check(const struct jsl_seating *s);

#endif
