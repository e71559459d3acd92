/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_ELECTION_H
#define JSL_ELECTION_H

/**
 * @file
 * Leader election among a fixed set of voters. It is ZooKeeper's Fast Leader Election,
 * made safe by a durable promise for each epoch and by a lease. Each epoch has at most
 * one leader (I1), and two nodes never lead at the same time (I4).
 *
 *	LOOKING --quorum of promises--> LEADING
 *	   ^  `--grants a lease--> FOLLOWING
 *	   `------lease over----------'          observers: LOOKING <-> OBSERVING
 *
 * An election does no I/O, reads no clock and draws no random number. The program passes
 * events to jsl_election_step() and does what the returned update says. It passes a timer
 * event no later than jsl_election_deadline(). The same state and event always give the
 * same update. An election belongs to one thread. jsl/node.h does all of this on a
 * libevent loop.
 *
 *	jsl_election_new(&e, &opts);
 *	ev.type = JSL_ELECTION_EV_START;
 *	for (;;) {
 *		ev.now_us = the clock;
 *		jsl_election_step(e, &ev, &up);
 *		if (up.persist && save(up.record) < 0)
 *			step again, with PERSIST_FAILED
 *		send up.messages, act on up.role and up.leader
 *		ev = what comes first: a message, or TIMER at jsl_election_deadline(e)
 *	}
 *
 * Sources: Junqueira, Reed, Serafini, "Zab", DSN 2011, and ZooKeeper's Fast Leader
 * Election; Gray, Cheriton, "Leases", SOSP 1989.
 *
 * doc/internals/protocols.md explains the rules R1 to R13 and the invariants I1 to I5.
 * They hold if the program ensures the following:
 *  - A saved record stays, and one process at a time uses it: hold an exclusive lock on
 *    it. Only a minority of the voters ever loses its records (R12).
 *  - now_us comes from a clock that goes on while the machine sleeps (CLOCK_BOOTTIME).
 *    The rates of any two clocks differ by less than rate_error_ppm. I4 and I5 need this.
 *  - The lease does not cover a pause between jsl_election_is_leader() and the action
 *    that follows. Let the receiver of an action refuse tokens of lower epochs (R11).
 *  - A refused connection that is reported as trusted really means that the leader's
 *    process is gone (R13). Otherwise I4 may fail; I1 to I3 still hold.
 *  - Voters without a record may promise on each other's word once, at the first start
 *    (R12a). A voter that lost its record could take part in a second "first start"
 *    beside the current leader. That needs two things together: this voter and voters
 *    that never had a record form a quorum; and from their starts until they promise,
 *    none of them hears from a voter that has promised. Once every voter has followed a
 *    leader, this can no longer happen.
 *  - If only a quorum of the voters was ever started, one case needs one more voter: the
 *    first candidate or another voter is killed after the first promise and before the
 *    last one. Nobody leads until another voter starts.
 */

#include <stdbool.h>

#include <jsl/api.h>

#ifdef __cplusplus
extern "C" {
#endif

/**
 * @defgroup jsl_election_message Messages of an election
 * The messages that nodes send each other, and the types that they are made of.
 * @{
 */

/** The most voters that a cluster may have. */
#define JSL_ELECTION_VOTERS_MAX 15

/** The destination of a message for every observer that the program knows. */
#define JSL_ELECTION_TO_OBSERVERS UINT64_MAX

/** The roles of a node. */
enum jsl_election_role {
	JSL_ELECTION_LOOKING,	/**< The node knows no leader with a valid lease. */
	JSL_ELECTION_FOLLOWING, /**< A voter that has granted the leader a lease. */
	JSL_ELECTION_LEADING,	/**< A voter that has a lease from a quorum. */
	JSL_ELECTION_OBSERVING	/**< A node without a vote that hears the leader. */
};

/**
 * Returns the name of a role. Any thread may call this.
 *
 * @param role the role
 * @return text like "LOOKING", "UNKNOWN" for unknown numbers; borrowed, valid until the
 * program ends
 */
JSL_API const char *jsl_election_role_str(enum jsl_election_role role);

/** A leader. (epoch, id) is its fencing token; a higher epoch is newer. */
struct jsl_election_leader {
	uint64_t epoch; /**< The epoch in which it leads; 0: there is no leader. */
	uint64_t id;	/**< The id of the node. */
	/**
	 * The epoch in which it began to lead. It may go on in higher epochs without a
	 * break (R10). 0: not known here.
	 */
	uint64_t since;
};

/** The kinds of messages. doc/internals/protocols.md describes the three phases. */
enum jsl_election_kind {
	JSL_ELECTION_LOOK = 1, /**< Phase 1: a notification with the sender's vote. */
	JSL_ELECTION_PREPARE,  /**< Phase 2: a candidate asks for a promise of epoch. */
	JSL_ELECTION_PROMISE,  /**< The sender has promised epoch, durably. */
	/**
	 * The sender refuses a request. epoch is the highest epoch that it has promised
	 * or knows to be over. leader is the current leader.
	 */
	JSL_ELECTION_NACK,
	JSL_ELECTION_HEARTBEAT, /**< Phase 3: the leader sends seq, lease_us and since. */
	JSL_ELECTION_ACK,	/**< The sender grants a lease from heartbeat seq on. */
	/**
	 * The leader of epoch has stopped to lead (R9). vote.id is the successor that it
	 * asks for, or 0.
	 */
	JSL_ELECTION_RELEASE,
	/**
	 * To a voter without a promise: the sender has stored the voter's record id,
	 * durably. leader names the epoch and the candidate of its own promise (R12b).
	 */
	JSL_ELECTION_ADMIT,
	/**
	 * To a voter with another list of voters: what the sender has promised in its own
	 * list, and the leader that it follows (R14).
	 */
	JSL_ELECTION_OTHER_VOTERS
};

/**
 * A vote. Votes are compared by log epoch, then log index, then id, as in ZooKeeper.
 */
struct jsl_election_vote {
	uint64_t log_epoch; /**< Always 0: a new leader fetches what it lacks. */
	uint64_t log_index; /**< Always 0. */
	uint64_t id;	    /**< The voter that gets the vote; 0: nobody. */
};

/** A message between nodes. Fields that a kind does not use are zero. */
struct jsl_election_message {
	enum jsl_election_kind kind; /**< The kind of the message. */
	uint64_t from;		     /**< The id of the sender. */
	uint64_t to;   /**< The id of the receiver, or JSL_ELECTION_TO_OBSERVERS. */
	uint64_t boot; /**< The start number of the sender; a higher one is newer. */
	/**
	 * LOOK: the round of the sender's phase 1, which only grows. HEARTBEAT: the
	 * factor by which the timing is stretched, or 0 (R18).
	 */
	uint64_t round;
	/** LOOK: the sender's vote. RELEASE: its id is the wanted successor. */
	struct jsl_election_vote vote;
	/**
	 * LOOK: bit i is set if the sender heard the i-th voter in this round, by
	 * ascending ids. Its own bit means that it hears a quorum and may promise, so
	 * that others may vote for it.
	 */
	uint32_t heard;
	enum jsl_election_role role; /**< The role of the sender. */
	/** The leader that the sender follows, or the sender itself. Epoch 0: none. */
	struct jsl_election_leader leader;
	/**
	 * The epoch of the message. LOOK, OTHER_VOTERS: the highest that the sender has
	 * promised.
	 */
	uint64_t epoch;
	/** LOOK, OTHER_VOTERS: the voter that has the promise of epoch (R12a). */
	uint64_t promised_to;
	/**
	 * HEARTBEAT, ACK: the number of the heartbeat. LOOK: that of the notification.
	 */
	uint64_t seq;
	/**
	 * HEARTBEAT: D, the lease that an ACK grants, in µs. ADMIT: the longest lease
	 * that the sender may still owe. LOOK, PREPARE: the stretched D that the sender
	 * asks for, or 0 (R18).
	 */
	uint64_t lease_us;
	/**
	 * HEARTBEAT: the epoch in which the leader began (R10). LOOK: the last epoch
	 * whose leadership ran out a short time ago, or 0 (R18).
	 */
	uint64_t since;
	bool fresh; /**< The sender's record contains no promise yet (R12). */
	/**
	 * PREPARE: the candidate has seen a quorum of fresh voters (R12a). LOOK: the
	 * sender's loss was accepted, so all voters store its record id (L30).
	 */
	bool all_fresh;
	uint8_t record_id[16];	 /**< The sender's record; all zero from an observer. */
	uint8_t config_hash[32]; /**< The sender's voters; all zero from an observer. */
	/**
	 * PROMISE, ADMIT, ACK: the record ids that the sender has stored, by voter as in
	 * heard; all zero: none. LOOK, PREPARE: the receiver's record id, as the sender
	 * has heard it (R12).
	 */
	uint8_t known[JSL_ELECTION_VOTERS_MAX][16];
};

/** @} */

/**
 * @defgroup jsl_election_event Events, updates and the record
 * Each step of an election takes one event and returns one update. The record is what a
 * voter must keep on stable storage.
 * @{
 */

/**
 * What a voter must not forget. The program saves the record as a whole on stable storage
 * and passes it back at the next start. A crash may leave a record half written: keep the
 * previous one until the new one is durable.
 */
struct jsl_election_record {
	/** The start number of the voter when the record was made, then random bytes. */
	uint8_t record_id[16];
	uint8_t cluster_id[32];	 /**< SHA-256 of the cluster's name. */
	uint8_t config_hash[32]; /**< SHA-256 of the name and the sorted voter ids. */
	uint64_t promised_epoch; /**< The highest promised epoch; 0: none yet (R1). */
	uint64_t promised_to;	 /**< The voter that has this promise. */
	uint64_t boot_count;	 /**< The start number when this record was saved. */
	uint64_t lease_max_us;	 /**< No granted lease lasts longer than this (R5). */
	uint32_t n_known;	 /**< The number of entries in known. */
	/** The record ids of other voters (R12). */
	struct {
		uint64_t id;	       /**< The id of the voter. */
		uint8_t record_id[16]; /**< The id of its record. */
	} known[JSL_ELECTION_VOTERS_MAX];
};

/** The types of events, and the fields that each one uses besides now_us. */
enum jsl_election_event_type {
	JSL_ELECTION_EV_START = 1, /**< The first event, exactly once. */
	JSL_ELECTION_EV_TIMER,	   /**< The deadline has come. Allowed at any time. */
	JSL_ELECTION_EV_RECEIVE,   /**< message has arrived. */
	/** The record of the last update could not be saved. */
	JSL_ELECTION_EV_PERSIST_FAILED,
	/** Gossip has declared voter id failed. This only shortens waits. */
	JSL_ELECTION_EV_VOTER_DOWN,
	JSL_ELECTION_EV_VOTER_UP, /**< Voter id is alive again. */
	/** This node stops for good: it no longer leads or votes. */
	JSL_ELECTION_EV_RELEASE,
	JSL_ELECTION_EV_TRANSFER, /**< Stop leading in favour of voter id (R9). */
	/** A connection to the leader was refused: leader, begun_us, trusted (R13). */
	JSL_ELECTION_EV_REFUSED,
	/**
	 * Gossip says that node id leads. A voter without a promise then leaves it to
	 * that leader to find it (R14). Repeat this while both hold.
	 */
	JSL_ELECTION_EV_LEADER_NAMED,
	/** This node has the higher start number id from now on: see jsl_gossip_update.
	 */
	JSL_ELECTION_EV_BOOT
};

/** An event. Fields that a type does not use are ignored. */
struct jsl_election_event {
	enum jsl_election_event_type type; /**< The type. */
	uint64_t now_us; /**< The time of CLOCK_BOOTTIME in µs; never decreases. */
	/** RECEIVE: borrowed for the call. */
	const struct jsl_election_message *message;
	/** VOTER_DOWN, VOTER_UP, TRANSFER, LEADER_NAMED: the id of the node. */
	uint64_t id;
	/**
	 * REFUSED: the leader that this node follows. A new connection to its address was
	 * refused, so no process has the port open. A leader must open its port before
	 * its START and close it after its last action.
	 */
	struct jsl_election_leader leader;
	uint64_t begun_us; /**< REFUSED: the time when the connection was begun. */
	/**
	 * REFUSED: true if nothing between the nodes can have refused the connection.
	 * Then the lease ends at once. Otherwise the event only shortens waits.
	 */
	bool trusted;
};

/**
 * What the program must do after a step, in this order:
 *  1. If persist is true, save *record durably. If that fails, ignore the rest of this
 *     update and step with PERSIST_FAILED at once.
 *  2. Send the messages. A lost message does no harm.
 *  3. Act on a changed role and leader.
 *
 * All pointers are borrowed from the election until its next step.
 */
struct jsl_election_update {
	bool persist;	   /**< True if the record must be saved first. */
	bool role_changed; /**< True if role differs from that of the last update. */
	/** True if leader differs. If only its epoch does, since is the same (R10). */
	bool leader_changed;
	/**
	 * True if the leader's heartbeat is late: check whether its process runs (R13).
	 */
	bool overdue;
	const struct jsl_election_record *record; /**< The current record. */
	/** Messages to send, in any order. */
	const struct jsl_election_message *messages;
	size_t n_messages;	     /**< The number of messages. */
	enum jsl_election_role role; /**< The role after this step. */
	/** The leader if its lease is valid. Epoch 0: none is known. */
	struct jsl_election_leader leader;
	/** A problem that a person should know about. */
	enum jsl_election_alarm {
		JSL_ELECTION_ALARM_NONE,     /**< No problem. */
		JSL_ELECTION_ALARM_CONFIG,   /**< A voter has another list of voters. */
		JSL_ELECTION_ALARM_IMPOSTOR, /**< Two nodes claim to lead one epoch. */
		/** The record could not be saved, so this node no longer votes. */
		JSL_ELECTION_ALARM_STORAGE,
		/** Another node leads with another list of voters (R14). */
		JSL_ELECTION_ALARM_TWO_LISTS,
		/** A voter's record is an old copy, so its messages are refused (R17). */
		JSL_ELECTION_ALARM_RESTORED,
		/**
		 * That voter knows a newer record of this one, so this node no longer
		 * votes (R12).
		 */
		JSL_ELECTION_ALARM_REPLACED
	} alarm;	   /**< A problem that a person should know about, or NONE. */
	uint64_t alarm_id; /**< The node that has the problem. */
	/**
	 * RECEIVE: 0, or the reason why the message was ignored:
	 *  - #JSL_E_MALFORMED: no working node sends such a message;
	 *  - #JSL_E_LIMIT: an epoch or another number is out of range, or far above all
	 *    known ones;
	 *  - #JSL_E_STALE: the sender has restarted since;
	 *  - #JSL_E_CONFIG: the sender has another list of voters, or is no voter;
	 *  - #JSL_E_UNBOUND: the message is for another node.
	 */
	int refused;
};

/** @} */

/** An opaque election: the state of one node. */
struct jsl_election;

/**
 * The options of an election. Start from JSL_ELECTION_OPTS_INIT. No time may be longer
 * than 600 s.
 */
struct jsl_election_opts {
	size_t size; /**< Set by JSL_ELECTION_OPTS_INIT. */
	uint64_t id; /**< The id of this node; neither 0 nor UINT64_MAX. */
	/**
	 * The ids of the voters (copied), ascending and unique, neither 0 nor UINT64_MAX.
	 * This node is a voter if they include id.
	 */
	const uint64_t *voters;
	/**
	 * At most JSL_ELECTION_VOTERS_MAX. 0 makes an observer that accepts any leader;
	 * its config_hash must be all zero.
	 */
	size_t n_voters;
	/**
	 * The start number of this node, from 1 to 2^62. It must be higher at each start,
	 * even if the record was lost (R12). Use the start time, or a counter that is
	 * stored elsewhere.
	 */
	uint64_t boot;
	uint64_t seed;		 /**< Any number; spreads the retries of nodes. */
	uint8_t record_id[16];	 /**< Random bytes, for a new record. */
	uint8_t cluster_id[32];	 /**< As in struct jsl_election_record. */
	uint8_t config_hash[32]; /**< As in struct jsl_election_record. */
	/** The saved record (copied); NULL at the first start. */
	const struct jsl_election_record *record;
	uint64_t heartbeat_us; /**< H, the time between heartbeats; not 0. */
	uint64_t lease_us;     /**< D, the lease that a voter grants; at least 3 H. */
	uint64_t finalize_us;  /**< How long a quorum waits for better candidates (R7). */
	uint64_t prepare_us;   /**< How long the chosen candidate may take; not 0. */
	/** For this time after the start, wait until every voter was heard. */
	uint64_t settle_us;
	/** rho, the most by which clock rates differ; at most 100000. */
	uint32_t rate_error_ppm;
	uint64_t granularity_us; /**< g, the most by which a timer may be late. */
	uint64_t headers;	 /**< Set by JSL_ELECTION_OPTS_INIT. */
	/**
	 * On slow machines D grows up to this time, and the other times with it (R18). At
	 * least lease_us; 0: lease_us, so that nothing grows.
	 */
	uint64_t lease_max_us;
};

/** Default options. Set id, voters, boot, seed and the hashes as well. */
#define JSL_ELECTION_OPTS_INIT                                                 \
	JSL_OPTS(jsl_election_opts, JSL_SET(heartbeat_us, 100000),             \
		 JSL_SET(lease_us, 500000), JSL_SET(finalize_us, 50000),       \
		 JSL_SET(prepare_us, 200000), JSL_SET(settle_us, 750000),      \
		 JSL_SET(rate_error_ppm, 1000), JSL_SET(granularity_us, 2000), \
		 JSL_SET(headers, JSL_VERSION))

/**
 * Makes an election.
 *
 * @param[out] ret_e the election (given: free it with jsl_election_free())
 * @param opts       borrowed for the call
 * @return 0, or an error:
 *  - -EINVAL: an option is out of range, or the voters are not ascending; n_voters is 0
 *    but config_hash is not; boot is not above that of the record; or the record has a
 *    value that no election can have saved;
 *  - #JSL_E_CONFIG: the lease is shorter than 3 heartbeats; or what rate_error_ppm and
 *    granularity_us leave of it to the leader is no longer than a heartbeat; or
 *    lease_max_us is below the lease; or the record is of another list of voters;
 *  - #JSL_E_CLUSTER: the record is of another cluster;
 *  - #JSL_E_HEADERS: an option is set that this library does not have;
 *  - -ENOMEM
 */
JSL_API int jsl_election_new(struct jsl_election **ret_e,
			     const struct jsl_election_opts *opts);

/**
 * Frees an election. It does not tell the other nodes: step with JSL_ELECTION_EV_RELEASE
 * before, to do so.
 *
 * @param e the election (taken), or NULL
 */
JSL_API void jsl_election_free(struct jsl_election *e);

/**
 * Passes one event to an election. struct jsl_election_update says what to do afterwards.
 * This never allocates memory.
 *
 * A message that is malformed, outdated or from an unknown voter changes nothing, and the
 * update has the reason. The program must authenticate the sender. A message with a far
 * too high boot in the name of a voter makes this node ignore that voter, until the voter
 * has restarted with a higher one.
 *
 * @param e           the election
 * @param ev          borrowed for the call
 * @param[out] ret_up what to do; its pointers are borrowed until the next step
 * @return 0, or an error, and then nothing has changed:
 *  - -EINVAL: START is missing or comes twice, the time goes backwards, the type is
 *    unknown, or TRANSFER names no other voter;
 *  - -EAGAIN: TRANSFER, but this node does not lead, or that voter does not follow it;
 *  - #JSL_E_HEADERS: the event has a field that this library does not know
 */
JSL_API int jsl_election_step(struct jsl_election *e, const struct jsl_election_event *ev,
			      struct jsl_election_update *ret_up);

/**
 * Returns the time of the next TIMER event.
 *
 * @param e the election
 * @return a time as in now_us; UINT64_MAX: none is needed
 */
JSL_API uint64_t jsl_election_deadline(const struct jsl_election *e);

/**
 * Returns the role of this node after the last step. This is for display: before an
 * action as leader, ask jsl_election_is_leader() (R4).
 *
 * @param e the election
 * @return the role
 */
JSL_API enum jsl_election_role jsl_election_role(const struct jsl_election *e);

/**
 * Returns the leader whose lease is valid now. What other nodes say about it does not
 * count.
 *
 * @param e      the election
 * @param now_us the current time, as in events
 * @return the leader; epoch 0: none is known
 */
JSL_API struct jsl_election_leader jsl_election_leader(const struct jsl_election *e,
						       uint64_t now_us);

/**
 * Tells whether this node may act as leader (R4). Ask before each action, with the time
 * read just then.
 *
 * @param e              the election
 * @param now_us         the current time, as in events
 * @param[out] ret_token the fencing token, set if the answer is true; may be NULL
 * @return true if this node may act
 */
JSL_API bool jsl_election_is_leader(const struct jsl_election *e, uint64_t now_us,
				    struct jsl_election_leader *ret_token);

/**
 * Returns the time until which this node may act as leader (R3, R8).
 *
 * @param e the election
 * @return a time as in now_us; 0 if this node does not lead
 */
JSL_API uint64_t jsl_election_lease_end(const struct jsl_election *e);

/**
 * Returns the highest epoch that this node has seen or promised, with its leader. Refuse
 * orders of lower epochs (R11).
 *
 * @param e the election
 * @return the epoch and its leader
 */
JSL_API struct jsl_election_leader jsl_election_floor(const struct jsl_election *e);

/** @cond */
/*
 * Each call passes the sizes of the structs that the program was compiled with. So the
 * program also fits libraries of other versions.
 */
JSL_API int jsl_election_step_sized(struct jsl_election *e,
				    const struct jsl_election_event *ev,
				    struct jsl_election_update *ret_up, size_t ev_size,
				    size_t up_size);
#define jsl_election_step(...)                                                  \
	jsl_election_step_sized(__VA_ARGS__, sizeof(struct jsl_election_event), \
				sizeof(struct jsl_election_update))
/** @endcond */

#ifdef __cplusplus
}
#endif

#endif
