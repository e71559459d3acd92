/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_TESTS_FUZZ_STORE_LEADER_H
#define JSL_TESTS_FUZZ_STORE_LEADER_H

/*
 * The store of a leader, with a follower, a gateway and a worker that has one slot. No
 * message may stop a voter or break an invariant of the store. Each run must be one that
 * a worker can decode, and both voters must end with the same state.
 */

#include "rows.h"
#include "app/store/model/order.h"
#include "app/store/store.h"

enum leader_operation {
	LEADER_FROM_GATEWAY = 1, /* a Message */
	LEADER_FROM_WORKER,
	LEADER_TO_WORKER,
	LEADER_COMMIT, /* applies all commands, and starts a run */
	LEADER_FINISH, /* the run ends with this Result */
	LEADER_PASS,   /* so many milliseconds */
	LEADER_RELINK, /* the gateway connects again */
	LEADER_CHANGE, /* the follower leads; commands on their way are lost */
	LEADER_OPERATION_END
};

struct leader {
	struct jsl_store *store, *follower;
	struct jsl_store_time time;
	uint64_t epoch;
	struct jsl_order commands;	 /* blobs on their way to the journal */
	struct jsl_order replies, reads; /* to the gateway, and to the worker */
	struct jsl_order outputs;	 /* from the worker */
	struct jsl_queue_message run;	 /* SUBMIT or STARTED; kind 0: the slot is free */
};

void leader_init(struct leader *l);
void leader_deinit(struct leader *l);

/** Takes a row with an enum leader_operation; @arg: the leader. */
void leader_act(void *arg, struct fuzz_row row);

/** The oldest blob of @blobs (given), or NULL. */
struct jsl_blob *leader_pop(struct jsl_order *blobs);

#endif
