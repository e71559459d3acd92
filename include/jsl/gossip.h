/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_GOSSIP_H
#define JSL_GOSSIP_H

/**
 * @file
 * Membership and failure detection by gossip. This is SWIM (Das, Gupta, Motivala, DSN
 * 2002) with Lifeguard (Dadgar, Phillips, Currey, arXiv 1707.00788).
 *
 *	ALIVE --no answer, direct or indirect--> SUSPECT --timeout--> FAILED
 *	  ^-----refutes (incarnation + 1)-----------'                    |
 *	  `----------a higher incarnation or boot------------------------'
 *
 * A member that stops cleanly is LEFT. Failed and left members are removed from the table
 * after a while.
 *
 * A member is identified by id, boot (its start number) and incarnation. Once such a
 * triple has failed, it stays failed. The member comes back with a higher incarnation, or
 * with a higher boot after a restart (G1).
 *
 * Like an election, this does no I/O, reads no clock and draws no random number: see
 * jsl/election.h. It belongs to one thread. doc/internals/protocols.md explains the rules
 * G1 to G8.
 */

#include <stdbool.h>

#include <jsl/addr.h>
#include <jsl/api.h>

#ifdef __cplusplus
extern "C" {
#endif

/**
 * @defgroup jsl_gossip_message Members and messages
 * The rows of the membership table, and the messages that nodes send each other.
 * @{
 */

#define JSL_GOSSIP_META_MAX    512  /**< Most bytes of metadata of a member (G6). */
#define JSL_GOSSIP_MEMBERS_MAX 4096 /**< Most members, dead ones included. */
#define JSL_GOSSIP_NEWS_MAX    16   /**< Most entries in one message. */
#define JSL_GOSSIP_BUCKETS     64   /**< Parts of a table that nodes compare. */

/** The states of a member. */
enum jsl_gossip_state {
	JSL_GOSSIP_ALIVE = 1, /**< It answers, or nobody has reported otherwise. */
	JSL_GOSSIP_SUSPECT,   /**< It does not answer, but it can still refute. */
	JSL_GOSSIP_FAILED,    /**< It was suspected for too long. */
	JSL_GOSSIP_LEFT	      /**< It stopped cleanly. */
};

/**
 * Returns the name of a state. Any thread may call this.
 *
 * @param state the state
 * @return text like "alive", "unknown" for unknown numbers; borrowed, valid until the
 * program ends
 */
JSL_API const char *jsl_gossip_state_str(enum jsl_gossip_state state);

/** A member: a row of the table, and an entry of a message. */
struct jsl_gossip_entry {
	uint64_t id;		     /**< The id of the member. */
	uint64_t boot;		     /**< Its start number, higher at each start. */
	uint64_t incarnation;	     /**< The member raises this to refute a suspicion. */
	enum jsl_gossip_state state; /**< Its state. */
	uint64_t accuser;	     /**< SUSPECT, FAILED: the node that reported it. */
	struct jsl_addr addr;	     /**< Its address, for UDP and TCP. */
	/**
	 * Grows with each change that the member makes to its metadata, until it
	 * restarts. 0: the entry has no metadata, as for dead members.
	 */
	uint32_t meta_version;
	uint16_t meta_len; /**< The number of bytes in meta. */
	/** What the member tells about itself (G6). */
	uint8_t meta[JSL_GOSSIP_META_MAX];
};

/** The kinds of messages. Each kind may also carry news about members. */
enum jsl_gossip_kind {
	JSL_GOSSIP_PING = 1, /**< Asks the receiver for an ACK. */
	JSL_GOSSIP_PING_REQ, /**< Asks the receiver to ping target. */
	JSL_GOSSIP_ACK,	     /**< Answers seq, for target if it was relayed. */
	/** The sender pinged target on request and got no answer (Lifeguard). */
	JSL_GOSSIP_NACK,
	/**
	 * Compares tables in three steps. First, a node sends the digest of its table,
	 * with a seq other than 0. If the digests differ, the other node sends the hashes
	 * of its buckets. Last, the first node asks for the rows of the buckets that
	 * differ, in wanted.
	 */
	JSL_GOSSIP_SYNC,
	JSL_GOSSIP_NEWS,    /**< Carries only news. */
	JSL_GOSSIP_KIND_END /**< No kind: a new kind goes before it. */
};

/** A message between nodes. Fields that a kind does not use are zero. */
struct jsl_gossip_message {
	enum jsl_gossip_kind kind; /**< The kind of the message. */
	uint64_t from;		   /**< The id of the sender. */
	uint64_t boot;		   /**< The start number of the sender. */
	uint64_t seq; /**< The number of a question; ACK, NACK: of the answered one. */
	/**
	 * PING_REQ, NACK and relayed ACK: the member in question. PING: the receiver; 0
	 * if the sender knows only its address (a seed).
	 */
	uint64_t target;
	struct jsl_addr target_addr; /**< PING_REQ: the address of target. */
	uint64_t digest;	     /**< SYNC: a hash of the sender's table. */
	uint64_t wanted;	     /**< SYNC: bit i asks for the rows of bucket i. */
	bool has_buckets;	     /**< SYNC: true if buckets are set. */
	uint32_t buckets[JSL_GOSSIP_BUCKETS]; /**< Hashes of the parts of the table. */
	struct jsl_addr to;		      /**< Outgoing: the address to send it to. */
	struct jsl_addr from_addr;	      /**< Incoming: the address it came from. */
	const struct jsl_gossip_entry *news;  /**< News about members; borrowed. */
	size_t n_news;			      /**< At most JSL_GOSSIP_NEWS_MAX. */
};

/** @} */

/** An opaque gossip: the state of one node, with its table of members. */
struct jsl_gossip;

/** The types of events, and the fields that each one uses besides now_us. */
enum jsl_gossip_event_type {
	JSL_GOSSIP_EV_START = 1, /**< The first event, exactly once. */
	JSL_GOSSIP_EV_TIMER,	 /**< The deadline has come. Allowed at any time. */
	JSL_GOSSIP_EV_RECEIVE,	 /**< message has arrived. */
	JSL_GOSSIP_EV_META, /**< The metadata of this node changed to meta, meta_len. */
	/** There may be a node at addr, by configuration or --join. */
	JSL_GOSSIP_EV_SEED,
	/** A new connection to member id was refused. This is a hint (G5). */
	JSL_GOSSIP_EV_REFUSED,
	JSL_GOSSIP_EV_PROBE, /**< Member id is silent on a connection: ping it now. */
	/** Member id answered on a connection in its life boot, so it is alive (G5). */
	JSL_GOSSIP_EV_HEARD,
	/** This node leaves. Go on stepping until the deadline is UINT64_MAX. */
	JSL_GOSSIP_EV_LEAVE,
	JSL_GOSSIP_EV_FORGET /**< Stop looking for the dead member id. */
};

/** An event. Fields that a type does not use are ignored. */
struct jsl_gossip_event {
	enum jsl_gossip_event_type type; /**< The type. */
	uint64_t now_us; /**< The time of CLOCK_BOOTTIME in µs; never decreases. */
	const struct jsl_gossip_message *message; /**< RECEIVE: borrowed for the call. */
	const void *meta;			  /**< META: copied. */
	size_t meta_len; /**< META: the number of bytes, at most JSL_GOSSIP_META_MAX. */
	struct jsl_addr addr; /**< SEED: an address with a port. */
	/**
	 * REFUSED, PROBE, HEARD, FORGET: the id of the member. Unknown ids do no harm.
	 */
	uint64_t id;
	uint64_t boot; /**< HEARD: the start number of the member that answered. */
};

/** The types of changes in the table. */
enum jsl_gossip_change_type {
	JSL_GOSSIP_JOINED = 1, /**< The member is new, or has restarted. */
	JSL_GOSSIP_SUSPECTED,  /**< It does not answer. */
	JSL_GOSSIP_FAILURE,    /**< It was declared failed. */
	/** It was suspected or failed, and is alive without a restart. */
	JSL_GOSSIP_RECOVERED,
	JSL_GOSSIP_GONE,    /**< It left cleanly. */
	JSL_GOSSIP_UPDATED, /**< Its metadata or address changed. */
	JSL_GOSSIP_CLEANED, /**< It had failed or left, and was removed from the table. */
	/**
	 * A partition is over: failed members have come back, and no more came for a
	 * probe interval.
	 */
	JSL_GOSSIP_HEALED,
	/**
	 * Another process uses the id of this node, at entry.addr, and was started
	 * earlier. This node must stop.
	 */
	JSL_GOSSIP_CONFLICT
};

/**
 * Returns the text that follows a member's name in a log line. Any thread may call this.
 *
 * @param type the type of the change
 * @return text like "joined" or "failed", "unknown" for unknown numbers; borrowed, valid
 * until the program ends
 */
JSL_API const char *jsl_gossip_change_str(enum jsl_gossip_change_type type);

/**
 * One change of the table. It is about another member, except for CONFLICT. Changes are
 * numbered without gaps; the number is called the view (G3). RECOVERED may name a member
 * that was CLEANED before.
 */
struct jsl_gossip_change {
	enum jsl_gossip_change_type type; /**< The type. */
	uint64_t view;			  /**< The number of this change. */
	/** The state as last reported; 0: the member was not in the table. */
	enum jsl_gossip_state was;
	/** The member after the change. HEALED: one of those that came back. */
	struct jsl_gossip_entry entry;
	uint32_t n_healed; /**< HEALED: the number of members that came back. */
};

/**
 * What the program must do after a step: send the messages, then act on the changes. A
 * lost message does no harm. All pointers are borrowed until the next step.
 */
struct jsl_gossip_update {
	/** Messages to send, each to its to. */
	const struct jsl_gossip_message *messages;
	size_t n_messages;			 /**< The number of messages. */
	const struct jsl_gossip_change *changes; /**< Changes in the order of views. */
	size_t n_changes;			 /**< The number of changes. */
	/**
	 * RECEIVE: 0, or the reason why the message or a part of its news was ignored:
	 *  - #JSL_E_MALFORMED: no working node sends such a message;
	 *  - #JSL_E_LIMIT: a boot or an incarnation is out of range, or far above the
	 *    known one and not reported by the member itself;
	 *  - #JSL_E_STALE: the sender has restarted since;
	 *  - #JSL_E_UNBOUND: the message is for another node.
	 */
	int refused;
	/**
	 * Not 0: the other members know a life of this node with a later boot, because
	 * its clock is behind. No process answers there, so the node now has this boot
	 * (R16). Pass it to the other cores.
	 */
	uint64_t boot;
};

/** The options of a gossip. Start from JSL_GOSSIP_OPTS_INIT. */
struct jsl_gossip_opts {
	size_t size;		    /**< Set by JSL_GOSSIP_OPTS_INIT. */
	uint64_t id;		    /**< The id of this node; not 0. */
	uint64_t boot;		    /**< From 1 to 2^62, higher at each start. */
	uint64_t seed;		    /**< Any number; decides the order of probes. */
	struct jsl_addr addr;	    /**< Where others reach this node; with a port. */
	const void *meta;	    /**< The metadata of this node (copied), or NULL. */
	size_t meta_len;	    /**< At most JSL_GOSSIP_META_MAX. */
	uint64_t probe_interval_us; /**< The time between two probes; at most an hour. */
	/** How long a probe waits for its answer; from 1 ms to below the interval. */
	uint64_t probe_timeout_us;
	/**
	 * A suspicion lasts for this many probe timeouts, and longer in large clusters
	 * (by log n). From 1 to 1000.
	 */
	uint32_t suspicion_mult;
	uint64_t cleanup_us; /**< How long the table shows a failed member; not 0. */
	/**
	 * About how many bytes are sent in a probe interval, whatever the size of the
	 * cluster. Messages that are not urgent wait (G4). From 4096 to 2^30.
	 */
	size_t budget_bytes;
	uint64_t headers; /**< Set by JSL_GOSSIP_OPTS_INIT. */
};

/** Default options. Set id, boot and addr as well. */
#define JSL_GOSSIP_OPTS_INIT                                                    \
	JSL_OPTS(jsl_gossip_opts, JSL_SET(probe_interval_us, 1000000),          \
		 JSL_SET(probe_timeout_us, 500000), JSL_SET(suspicion_mult, 4), \
		 JSL_SET(cleanup_us, 30000000), JSL_SET(budget_bytes, 65536),   \
		 JSL_SET(headers, JSL_VERSION))

/**
 * Makes a gossip.
 *
 * @param[out] ret_g the gossip (given: free it with jsl_gossip_free())
 * @param opts       borrowed for the call
 * @return 0, or an error:
 *  - -EINVAL: an option is missing or out of range;
 *  - #JSL_E_HEADERS: an option is set that this library does not have;
 *  - -ENOMEM
 */
JSL_API int jsl_gossip_new(struct jsl_gossip **ret_g, const struct jsl_gossip_opts *opts);

/**
 * Frees a gossip. It does not tell the other nodes: step with JSL_GOSSIP_EV_LEAVE before,
 * to do so.
 *
 * @param g the gossip (taken), or NULL
 */
JSL_API void jsl_gossip_free(struct jsl_gossip *g);

/**
 * Passes one event to a gossip. A message that is malformed or outdated changes nothing,
 * and the update has the reason. If there is no memory or no room for a new member, it is
 * ignored until another message names it.
 *
 * @param g           the gossip
 * @param ev          borrowed for the call
 * @param[out] ret_up what to do; its pointers are borrowed until the next step
 * @return 0, or an error, and then nothing has changed:
 *  - -EINVAL: START is missing or comes twice, the time goes backwards, the type is
 *    unknown, RECEIVE has no message, META is too long, or SEED has no port;
 *  - #JSL_E_HEADERS: the event has a field that this library does not know
 */
JSL_API int jsl_gossip_step(struct jsl_gossip *g, const struct jsl_gossip_event *ev,
			    struct jsl_gossip_update *ret_up);

/**
 * Returns the time of the next TIMER event.
 *
 * @param g the gossip
 * @return a time as in now_us; UINT64_MAX: none is needed
 */
JSL_API uint64_t jsl_gossip_deadline(const struct jsl_gossip *g);

/**
 * Returns a member from the table.
 *
 * @param g  the gossip
 * @param id the id of the member, which may be this node
 * @return the member, borrowed until the next step; NULL if it is not in the table
 */
JSL_API const struct jsl_gossip_entry *jsl_gossip_member(const struct jsl_gossip *g,
							 uint64_t id);

/**
 * Returns the next member in the order of ids. Use this to list all members.
 *
 * @param g  the gossip
 * @param id the id of the last member; 0 to begin
 * @return the member with the lowest id above @p id, borrowed until the next step; NULL
 * if there is none
 */
JSL_API const struct jsl_gossip_entry *jsl_gossip_next(const struct jsl_gossip *g,
						       uint64_t id);

/**
 * Returns the number of the last change (G3).
 *
 * @param g the gossip
 * @return the view; 0: nothing has changed yet
 */
JSL_API uint64_t jsl_gossip_view(const struct jsl_gossip *g);

/** @cond */
/*
 * Each call passes the sizes of the structs that the program was compiled with. So the
 * program also fits libraries of other versions.
 */
JSL_API int jsl_gossip_step_sized(struct jsl_gossip *g, const struct jsl_gossip_event *ev,
				  struct jsl_gossip_update *ret_up, size_t ev_size,
				  size_t up_size);
#define jsl_gossip_step(...)                                                \
	jsl_gossip_step_sized(__VA_ARGS__, sizeof(struct jsl_gossip_event), \
			      sizeof(struct jsl_gossip_update))
/** @endcond */

#ifdef __cplusplus
}
#endif

#endif
