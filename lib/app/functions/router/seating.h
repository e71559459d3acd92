/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_FUNCTIONS_ROUTER_SEATING_H
#define JSL_FUNCTIONS_ROUTER_SEATING_H

/*
 * The workers of one version, as one gateway sees them (W2). A seat is a worker with its
 * part of max_instances, and with the room from its answers. A call takes the seat where
 * it is likely to start soonest; a tie goes to the lower load, then to the order.
 *
 * The seats are the leaves of a tournament tree. So a warm call costs one step for each
 * level. The parts are dealt again only when the roster changes or a worker refuses.
 */

#include "app/functions/router/roster.h"
#include "app/functions/router/router.h"

/* The assumed time for the start of an instance. */
#define JSL_SEATING_START_US UINT64_C(500000)

struct jsl_seat {
	struct jsl_roster_worker *worker;
	uint64_t score; /* jsl_placement_score() */
	uint32_t part;
	uint32_t open; /* calls of this gateway */
	size_t leaf;   /* its index in the tree; 0: it has no part */

	/* From its answers. */
	uint32_t instances;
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

	/* Its keys in the tree. */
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

	/* Since the last review. */
	uint64_t reviewed_us, review_at_us;
	uint64_t queued_us, ran_us; /* the sums of the answers */

	/* For the router. */
	struct jsl_map_node node;
	struct jsl_list idle;
	size_t calls;

	char jdk[];
};

/** Returns NULL without memory. @roster is borrowed. */
struct jsl_seating *jsl_seating_new(struct jsl_roster *roster, uint64_t now_us,
				    const struct jsl_version_settings *version);
void jsl_seating_free(struct jsl_seating *s);

/** Take the current settings of the version. */
void jsl_seating_describe(struct jsl_seating *s,
			  const struct jsl_version_settings *version);

/** The seat for the next call. NULL: no worker can take it now. It may change n_seats. */
struct jsl_seat *jsl_seating_choose(struct jsl_seating *s, uint64_t now_us);

/** A call goes to @seat, which stays until jsl_seating_leave(). */
void jsl_seating_enter(struct jsl_seating *s, struct jsl_seat *seat);
/** The call has left @seat: with @answer, or without one if that is NULL. */
void jsl_seating_leave(struct jsl_seating *s, uint64_t now_us, struct jsl_seat *seat,
		       const struct jsl_message_answer *answer);
/** Prefer other seats to @seat for a while. */
void jsl_seating_shun(struct jsl_seating *s, struct jsl_seat *seat);

/** Returns NULL, or the text of a broken invariant. */
const char *jsl_seating_check(const struct jsl_seating *s);

#endif
