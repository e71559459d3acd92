/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_SERVICE_H
#define JSL_SERVICE_H

/**
 * @file
 * A service that lives at the leader. It keeps its state in the journal (jsl/journal.h),
 * answers the other nodes, and has jobs that outlive every node. The stored jobs of
 * jsl-peer are such a service.
 *
 * Each node that takes part sets the option on_service, and each voter needs a journal.
 * The leader serves in sessions. A session opens when the leader has applied all that was
 * committed, and closes at the latest with its lease or its epoch. The leader's calls
 * name the session and fail once it is closed, so no answer comes from an outdated state.
 *
 * Messages between a node and the leader arrive once and in order, until their link is
 * down. A node repeats its requests when the next session greets it.
 *
 * In the work queue the service is a submitter that never fails. Workers go on with its
 * jobs and keep their results until some session takes them.
 */

#include <jsl/node.h>

#ifdef __cplusplus
extern "C" {
#endif

/** The id of the service as a submitter; its boot is 1. */
#define JSL_SERVICE_ID UINT64_MAX

/** The share of the jobs of jsl_node_submit(), beside that of jsl_service_claim(). */
#define JSL_SERVICE_OTHERS_SHARE 10

/** The most kinds of jobs in one call of jsl_service_claim_for(). */
#define JSL_SERVICE_KINDS_MAX 32

/**
 * A flag for the field deaths of a SUBMIT. Deaths that no leader saw, as in a power cut,
 * then have a limit of their own: five times max_deaths (Q6). In all messages of such a
 * job, deaths has this flag, those deaths in bits 16 to 30, and the others below.
 */
#define JSL_SERVICE_DEATHS_APART UINT32_C(0x80000000)

/**
 * The types of events, with their fields. VOTERS and those from OPEN to SLOT come at the
 * leader, and all of them have session and epoch.
 */
enum jsl_service_event_type {
	JSL_SERVICE_FROM_LEADER = 1, /**< data has come from the leader. */
	JSL_SERVICE_LEADER_LOST,     /**< The link to the leader is down. */
	JSL_SERVICE_OPEN,	     /**< session begins, in epoch. */
	JSL_SERVICE_CLOSE,	     /**< The session is over, with all its links. */
	JSL_SERVICE_NODE_UP, /**< node has a link; also the leader itself. Uses worker. */
	JSL_SERVICE_NODE_DOWN, /**< The link of node is down. */
	JSL_SERVICE_FROM_NODE, /**< data has come from node. */
	/**
	 * message has come from the work queue: STARTED, RESULT, PROGRESS or REFUSED.
	 * STARTED has the epoch of the assignment. Jobs of earlier sessions are reported,
	 * too: submit those that still run again within 10 s, or they are cancelled.
	 */
	JSL_SERVICE_QUEUE,
	/** All workers have reported: no other job of an earlier session runs (Q2). */
	JSL_SERVICE_RECOVERED,
	JSL_SERVICE_SLOT, /**< A slot is held for the service: call jsl_service_claim().
			   */
	/**
	 * At a node without a vote: the next leader has another history, for example
	 * after a restore. Forget all that earlier leaders have said (L28).
	 */
	JSL_SERVICE_NEW_HISTORY,
	/**
	 * Only with the journal's option approves_changes. voters has the lists: after
	 * OPEN, and whenever a change begins or ends.
	 */
	JSL_SERVICE_VOTERS
};

/** The voters, and the change of them that is under way. Ids ascend. */
struct jsl_service_voters {
	uint64_t voters[JSL_ELECTION_VOTERS_MAX]; /**< The present list. */
	size_t n_voters;			  /**< Its length. */
	uint64_t next[JSL_ELECTION_VOTERS_MAX];	  /**< The list after the change. */
	size_t n_next;				  /**< Its length; 0: no change. */
	uint64_t change; /**< For jsl_service_approve_change(); 0: no change. */
};

/** An event. Fields that its type does not use are zero, and pointers are borrowed. */
struct jsl_service_event {
	enum jsl_service_event_type type;	 /**< The type. */
	uint64_t session;			 /**< The number of the session; not 0. */
	uint64_t epoch;				 /**< The epoch of the session. */
	struct jsl_queue_node node;		 /**< The node at the other end. */
	bool worker;				 /**< True if that node runs jobs. */
	struct jsl_blob *data;			 /**< The message; NULL if it is empty. */
	const struct jsl_queue_message *message; /**< The message of the work queue. */
	const struct jsl_service_voters *voters; /**< The lists of voters. */
};

/**
 * Sends a message to the service at the leader. Outside a session the leader drops it.
 *
 * @param n    the node, which may be the leader itself
 * @param data borrowed: the node takes its own reference
 * @return 0, or an error:
 *  - -ENOTCONN: there is no link to a leader with a service and a journal;
 *  - -EMSGSIZE: it has more than JSL_NODE_PAYLOAD_MAX bytes
 */
JSL_API int jsl_service_ask(struct jsl_node *n, struct jsl_blob *data);

/**
 * Sends a message from the service to a node.
 *
 * @param n       the leader
 * @param session from JSL_SERVICE_OPEN
 * @param to      the id of the node, which may be the leader itself
 * @param data    borrowed: the node takes its own reference
 * @return 0, or an error:
 *  - -ESTALE: the session is closed;
 *  - -ENOTCONN: that node has no link, or no service;
 *  - -EMSGSIZE: it has more than JSL_NODE_PAYLOAD_MAX bytes
 */
JSL_API int jsl_service_tell(struct jsl_node *n, uint64_t session, uint64_t to,
			     struct jsl_blob *data);

/**
 * Asks for a free slot. The service keeps its waiting jobs itself, and chooses one when
 * it gets a slot. While other jobs wait too, both kinds get the time of the slots in
 * proportion to their shares. The claim lasts until the next call.
 *
 * @param n       the leader
 * @param session from JSL_SERVICE_OPEN
 * @param share   the share of the service; 0: it has no job to start
 * @return true: submit one job, and call this again. False: JSL_SERVICE_SLOT follows when
 * there is a slot, unless @p share is 0 or the session is closed
 */
JSL_API bool jsl_service_claim(struct jsl_node *n, uint64_t session, uint32_t share);

/**
 * Asks for a free slot as jsl_service_claim() does, for jobs that need features of their
 * workers (Q15). Slots are held only at workers that fit one of these kinds of jobs.
 *
 * @param n       the leader
 * @param session from JSL_SERVICE_OPEN
 * @param share   the share of the service
 * @param needs   for each kind of job that waits, the features that it needs (copied)
 * @param n_kinds the number of kinds; those beyond JSL_SERVICE_KINDS_MAX are ignored
 * @return bit i is set if a job of kind i would start now: submit one job of such a kind,
 * and call this again. 0: JSL_SERVICE_SLOT follows when there is a slot
 */
JSL_API uint32_t jsl_service_claim_for(struct jsl_node *n, uint64_t session,
				       uint32_t share, const uint64_t *needs,
				       size_t n_kinds);

/**
 * Sends a message to the work queue, as a submitter does (jsl/queue.h). The bounds of the
 * queue do not apply. Send DELIVERED only when the journal has the result. Each SUBMIT of
 * a job has its needs in the field tag.
 *
 * @param n       the leader
 * @param session from JSL_SERVICE_OPEN
 * @param message SUBMIT, CANCEL or DELIVERED; borrowed for the call
 * @return 0; -ESTALE: the session is closed; -EMSGSIZE: the payload is too large; or an
 * error of jsl_queue_leader_step(), which closes the session
 */
JSL_API int jsl_service_queue(struct jsl_node *n, uint64_t session,
			      const struct jsl_queue_message *message);

/**
 * Lets a change of the voters go on (jsl/voters.h). A service that keeps data beside the
 * journal calls this when the next voters have that data. If the leader cannot append the
 * list within a second, JSL_SERVICE_VOTERS comes again with a new number. A change that
 * the service leaves unapproved for 30 s ends with JSL_NODE_CHANGE_HELD_BACK.
 *
 * @param n       the leader
 * @param session from JSL_SERVICE_OPEN
 * @param change  from JSL_SERVICE_VOTERS; the number of an earlier event is ignored
 * @return 0; -ESTALE: the session is closed
 */
JSL_API int jsl_service_approve_change(struct jsl_node *n, uint64_t session,
				       uint64_t change);

#ifdef __cplusplus
}
#endif

#endif
