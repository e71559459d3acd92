/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_STORE_LEADER_RPC_H
#define JSL_STORE_LEADER_RPC_H

/*
 * The RPCs of gateways at the leader. An RPC is a waiter until it has its reply. A waiter
 * that cannot be served yet is parked in a list. An event wakes that list, and each of
 * its waiters is served again from the beginning (api/dispatch.h).
 *
 * S12. A gateway repeats its open RPCs to each new leader, so a session stores none of
 * them. A request with the number of an open RPC replaces that RPC. The leader serves no
 * RPC of a gateway that has more than JSL_STORE_WINDOW bytes of unacknowledged replies.
 * The owner whose reply has filled that window goes to the end of the line (S22).
 */

#include "app/files/registrar.h"
#include "app/store/leader/nodes.h"
#include "app/store/model/rpc_types.h"
#include "app/store/state/state.h"

#define JSL_STORE_NOBODY UINT64_MAX /* the number of no owner */

struct jsl_store_waiter {
	struct jsl_map_node by_number; /* with the id of its gateway */
	struct jsl_list list;	       /* in the waiters of its gateway */
	struct jsl_list place;	       /* in the list where it is parked, or in `woken` */
	Store__RpcRequest *rpc;	       /* owned */
	struct jsl_store_node *from;   /* NULL: the leader submits a job itself */
	uint64_t scheduled;	       /* the time of that job's tick (S30); or 0 */
	Store__Submission *regrades;   /* what that job judges again (S48); or NULL */
	char *refusal;		/* JSL_STORE_TEXT_MAX bytes for why it is refused */
	uint32_t retry_after_s; /* as in its reply */
	struct jsl_state_owner *caller; /* set only while the RPC is being served */
	uint64_t owner; /* the number of the caller, or JSL_STORE_NOBODY */
	bool replied;
	bool open;			    /* it counts in n_open of its account */
	struct jsl_store_task *call;	    /* CALL: its task (owned) */
	struct jsl_store_backup *backup;    /* BACKUP: its state (owned) */
	struct jsl_store_rollout *rollout;  /* a pending change of a function */
	bool has_invited;		    /* INVITE: its invitation was stored */
	uint64_t gives_up_at;		    /* MOVE_VOLUME: waits for its target; or 0 */
	bool keeps_files;		    /* KEEP_FILES: it counts in n_keeping */
	uint64_t read_number;		    /* WATCH: identifies its Reads (S11) */
	struct jsl_store_cancels *cancels;  /* CANCEL_MANY: its jobs (owned) */
	struct jsl_files_question question; /* ADD_FILE */
	/* After a change that all gateways must have before the reply (S14, W1): */
	uint64_t held_until_at; /* when it stops waiting for them */
	Store__RpcReply *held;	/* that reply (owned); NULL for a new secret */
	uint64_t held_seq;	/* of the last change of an endpoint */
	uint64_t held_volume;	/* the reply first waits for its release (V4); or 0 */
};

struct jsl_store_rpcs {
	struct jsl_map by_number;
	struct jsl_list woken;		 /* to be served again or freed in this step */
	struct jsl_list for_ends;	 /* RPCs that wait until a job ends (S13) */
	struct jsl_list for_inventories; /* repeated CALLs over a quota (S14) */
	struct jsl_list for_gateways;	 /* RPCs whose change a gateway lacks (S14) */
	uint64_t next_read_number;
	uint32_t n_backups, n_keeping;
};

/** The waiter with @key, or NULL. */
struct jsl_store_waiter *jsl_store__waiter(const struct jsl_store *s, struct jsl_key key);

void jsl_store__park(struct jsl_store_waiter *w, struct jsl_list *place);
/** Moves the waiters of @place to `woken`. They are served again in this step. */
void jsl_store__wake(struct jsl_store *s, struct jsl_list *place);

/** Sends the last reply. @w is freed later in this step, unless it has a call. */
void jsl_store__reply(struct jsl_store *s, struct jsl_store_waiter *w,
		      Store__RpcReply *reply);
/** Sends one of several replies. @w stays open. */
void jsl_store__reply_part(struct jsl_store *s, struct jsl_store_waiter *w,
			   Store__RpcReply *reply);
/** Replies with an error. */
__attribute__((format(printf, 4, 5))) void jsl_store__refuse(struct jsl_store *s,
							     struct jsl_store_waiter *w,
							     Store__Code code,
							     const char *fmt, ...);
/** Replies that the key has met its bound @quota, and may try again in @wait_ms. */
__attribute__((format(printf, 5, 6))) void
jsl_store__refuse_quota(struct jsl_store *s, struct jsl_store_waiter *w,
			const char *quota, uint64_t wait_ms, const char *fmt, ...);

#endif
