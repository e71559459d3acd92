/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_VOTERS_H
#define JSL_VOTERS_H

/**
 * @file
 * Changes of the voters while a cluster runs. The voters must have a journal
 * (jsl/journal.h), which stores the list. From the first change on, that list counts, and
 * not the one in the options.
 *
 * A new voter runs already, as a node without a vote that has a journal. To replace a
 * voter that is gone, first remove it, and then add the new one.
 *
 * A change is done when the new voter, and every other voter that is alive, counts for a
 * majority. The cluster then survives the loss of a minority of its voters, including
 * those that are already down.
 */

#include <jsl/node.h>

#ifdef __cplusplus
extern "C" {
#endif

/** What to change. */
enum jsl_node_change {
	JSL_NODE_ADD_VOTER = 1, /**< The node gets a vote. */
	JSL_NODE_REMOVE_VOTER,	/**< The node loses its vote, and goes on without. */
	/** The voter becomes the leader. If it does not follow this one yet, it has 5
	 * seconds for that. */
	JSL_NODE_LEAD
};

/** How a change ended. */
enum jsl_node_change_end {
	JSL_NODE_CHANGE_DONE = 1,      /**< It is done. */
	JSL_NODE_CHANGE_IS_VOTER,      /**< The node is a voter already. */
	JSL_NODE_CHANGE_NO_VOTER,      /**< The node is no voter. */
	JSL_NODE_CHANGE_LAST_VOTER,    /**< The last voter must stay. */
	JSL_NODE_CHANGE_TOO_MANY,      /**< There are #JSL_ELECTION_VOTERS_MAX voters. */
	JSL_NODE_CHANGE_NO_MAJORITY,   /**< Too few of the voters that stay are alive. */
	JSL_NODE_CHANGE_NOT_FOLLOWING, /**< The node does not answer, or has no journal.
					*/
	JSL_NODE_CHANGE_BUSY,	       /**< Another change is not complete. */
	JSL_NODE_CHANGE_NO_JOURNAL,    /**< The leader has no journal. */
	JSL_NODE_CHANGE_NO_ADDRESS,    /**< The name of the node has no address. */
	/** There was no leader for a minute. The change may still happen. */
	JSL_NODE_CHANGE_NO_LEADER,
	JSL_NODE_CHANGE_TOO_OLD, /**< The node's version cannot read the state. */
	/** The node has the journal of another history. */
	JSL_NODE_CHANGE_OTHER_HISTORY,
	/** The service has not approved it in time; see jsl_service_approve_change(). */
	JSL_NODE_CHANGE_HELD_BACK,
	/** The list of voters has changed, but a voter has not caught up in time. Until
	 * it has, the cluster tolerates fewer failures than its size suggests. */
	JSL_NODE_CHANGE_UNSETTLED
};

/**
 * Returns a sentence about the end of a change. Any thread may call this.
 *
 * @param end the end
 * @return text without a final dot; borrowed, valid until the program ends
 */
JSL_API const char *jsl_node_change_str(enum jsl_node_change_end end);

/**
 * Asks the leader for a change. Any node may ask.
 *
 * @param n      the node
 * @param change what to change
 * @param id     the id of the node that is to be changed
 * @param addr   ADD_VOTER: the address of the node as HOST:PORT, borrowed; NULL: as the
 *               members know it
 * @param done   is called with the end, unless the node is freed before; may be NULL
 * @param arg    for @p done
 * @return 0, or an error:
 *  - -EINVAL: @p change or @p id is out of range, or @p addr is no HOST:PORT;
 *  - -EBUSY: too many changes of this node wait;
 *  - -ESHUTDOWN: the node is leaving;
 *  - -ENOMEM
 */
JSL_API int jsl_node_change(struct jsl_node *n, enum jsl_node_change change, uint64_t id,
			    const char *addr,
			    void (*done)(void *arg, enum jsl_node_change_end end),
			    void *arg);

/**
 * Lists the voters, as this node knows them.
 *
 * @param n            the node
 * @param[out] ret_ids room for #JSL_ELECTION_VOTERS_MAX ids, ascending
 * @return the number of voters; 0: the node knows no list
 */
JSL_API size_t jsl_node_voters(const struct jsl_node *n, uint64_t *ret_ids);

#ifdef __cplusplus
}
#endif

#endif
