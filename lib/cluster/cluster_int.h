/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_CLUSTER_INT_H
#define JSL_CLUSTER_INT_H

/*
 * Internals of a cluster node. Rules for the order of steps:
 *  - a core's update is applied before that core is stepped again;
 *  - gossip is never stepped while an update is applied, so its changes may step the
 *    other cores;
 *  - metadata, slots and local messages follow from the whole step: they are updated
 *    once, at its end.
 *
 * election.c, gossip.c and links.c call each other. A new leader
 * changes the links, a lost link is evidence for election and gossip, and a failed
 * member changes the election. Each step needs the result of the one before it.
 */

#include "base/map.h"
#include "base/rng.h"
#include "cluster/cluster.h"
#include "cluster/meta.h"
#include "cluster/outbox.h"

/* The link from a node's own worker and submitter to its own queue leader. */
#define JSL_CLUSTER_LINK_LOCAL 1

/* Time limit for connecting to the leader, its HELLO included. */
#define JSL_CLUSTER_CONNECT_US	  UINT64_C(1000000)
#define JSL_CLUSTER_CONNECT_WAITS 30 /* so many times that, at most (R18) */
/* Pause before a reconnect; it doubles from the minimum to the maximum. */
#define JSL_CLUSTER_RETRY_MIN_US UINT64_C(20000)
#define JSL_CLUSTER_RETRY_MAX_US UINT64_C(500000)
/* How long a leaving worker waits for a leader to accept its finished results. */
#define JSL_CLUSTER_LEAVE_US UINT64_C(1000000)

/* Joined observers that one heartbeat is sent to, and the longest time for which they
 * may trust it. */
#define JSL_CLUSTER_BEAT_MAX	   32
#define JSL_CLUSTER_OBSERVE_MAX_US UINT64_C(60000000)

/* Silent nodes probed in one step; the queue asks again for the rest. */
#define JSL_CLUSTER_PROBES_MAX 64

/* An incoming link. */
struct jsl_cluster_link {
	struct jsl_map_node node;
	uint64_t id;
	bool up;      /* the queue's leader or the journal uses it */
	bool journal; /* it is for the journal */
	bool service; /* it is for the queue, and its node has a service */
	bool worker;
	struct jsl_queue_node peer;
};

/* The one outgoing link, to the leader. */
struct jsl_cluster_uplink {
	uint64_t id; /* 0: none */
	bool up;
	struct jsl_election_leader to;
	uint64_t begun_us;    /* when this connect began */
	uint64_t deadline_us; /* end of the time limit, or of the pause before a retry */
	uint64_t retry_us;    /* the next pause */
	bool journal;	      /* the leader has a journal */
	bool service;	      /* and a service */
	bool ignores_needs;   /* it is of 0.2 (Q15) */
	bool ops;	      /* it answers writes and reads */
	bool barriers;	      /* and barriers */
};

/* A check whether the leader's process has ended (R13). */
struct jsl_cluster_check {
	struct jsl_election_leader of;
	uint64_t link; /* 0: none */
	uint64_t begun_us;
	unsigned tries;	   /* connects left */
	uint64_t pause_us; /* before the next connect */
	uint64_t again_us; /* time of the next connect */
};

/* How many reconfig requests of this node may wait for their replies, and how long. */
#define JSL_CLUSTER_RECONFIGS_MAX 8
#define JSL_CLUSTER_RECONFIG_US	  UINT64_C(60000000)

enum jsl_cluster_reconfig_phase {
	JSL_CLUSTER_PREPARING,	/* nothing has changed yet */
	JSL_CLUSTER_COMMITTING, /* the new list is in the journal */
	JSL_CLUSTER_SETTLING	/* it is adopted, but not all of its voters count (L40) */
};

/* The reconfig request that this leader is carrying out. */
struct jsl_cluster_reconfig {
	enum jsl_cluster_reconfig_phase phase;
	struct jsl_reconfig request; /* number 0: none */
	uint64_t link;		     /* for the reply; may be JSL_CLUSTER_LINK_LOCAL */
	bool held;		     /* the service has held the last try back */
	uint64_t follow_us;	     /* how long to wait for a majority of followers */
	/* When it fails, unless it is COMMITTING. Without a request: when the learner of
	 * the last one is dropped; 0: there is none. */
	uint64_t until_us;
	uint64_t retry_us; /* when to try again */
};

/* What an approval is for. Each field is a number, or 0 for none. */
struct jsl_cluster_attempt {
	uint64_t session;
	uint64_t list, committed; /* the adopted list, and one that waits for that */
	uint64_t request;
};

struct jsl_cluster_approval {
	bool needed;
	struct jsl_cluster_attempt attempt; /* as last announced to the service */
	uint64_t number;		    /* of that announcement */
	uint64_t announced_us;		    /* its time */
	uint64_t until_us;		    /* when its approval lapses; 0: it has none */
};

/* The writes and reads of this node. */
struct jsl_cluster_caller {
	struct jsl_cluster_outbox outbox;
	struct jsl_pending_queue barriers; /* L49: answered; they wait for entries */
	uint64_t boot;	/* that of the start; R16 may raise the node's */
	uint64_t index; /* L36: a leader has applied this entry */
};

/* The writes and reads that this leader serves. */
struct jsl_cluster_server {
	struct jsl_pending_queue writes; /* sent: appended */
	struct jsl_pending_queue reads;	 /* sent: passed to the program */
	uint64_t max_bytes;		 /* of each queue */
	bool takes_writes, takes_reads;
};

/* Messages of the election that may wait for the record (L10). */
#define JSL_CLUSTER_WAITING_MAX 64

struct jsl_cluster_waiting {
	struct jsl_election_event event; /* if it has a message, this is the copy: */
	struct jsl_election_message message;
};

/* Of the service, at the leader. */
struct jsl_cluster_session {
	uint64_t link; /* 0: none is open */
	uint64_t epoch;
	bool recovered, offered; /* the service knows of that, and of a free slot */
};

/* L27 to L29 */
#define JSL_CLUSTER_WITNESSES (2 * JSL_ELECTION_VOTERS_MAX)

struct jsl_cluster_histories {
	struct jsl_stamp followed; /* without a vote: the history of the leader */
	/* The last leader, if it had list 0 and named no history. */
	struct jsl_election_leader founder;
	struct jsl_voter_list first; /* the list at the start */
	/* Voters of other histories that have answered a probe of this node. */
	struct jsl_queue_node heard[JSL_CLUSTER_WITNESSES];
	size_t next_heard;
	bool may_found; /* its options let it found a cluster on an empty disk */
	bool changed;	/* a voter's report has changed, or this node's own */
	bool other;	/* a live voter is of another history */
	bool stray;	/* this node has to stop */
};

struct jsl_cluster_local {
	bool to_leader;
	struct jsl_queue_message message; /* owns its payload and items */
};

struct jsl_cluster {
	const struct jsl_cluster_io *io;
	void *arg;
	struct jsl_queue_node self;
	struct jsl_addr addr;
	struct jsl_node_peer *peers;
	size_t n_peers;
	struct jsl_addr seeds[JSL_NODE_JOIN_MAX];
	size_t n_seeds;
	struct jsl_voter_list voters;
	bool voter; /* this node is one of them */
	uint32_t slots;
	uint64_t drain_us, resume_us;
	uint64_t connect_waits; /* R18: further JSL_CLUSTER_CONNECT_US for each connect */
	uint64_t stretch;	/* R18: the factor that gossip and queue have */
	enum jsl_node_trust trust;
	uint64_t now_us;
	bool started;
	/* A configured node that gossip has not heard of by then counts as failed: gossip
	 * would need as long to find out. */
	uint64_t all_heard_us;

	struct jsl_election *election;
	struct jsl_gossip *gossip;
	struct jsl_queue_submitter *submitter;
	struct jsl_queue_leader *queue_leader;
	struct jsl_queue_worker *worker; /* NULL: not a worker */
	struct jsl_queue_worker_opts worker_opts;
	struct jsl_journal *journal; /* NULL: none */
	bool is_replica;

	enum jsl_election_role role;
	struct jsl_election_leader leader; /* as last reported to the owner */
	struct jsl_election_leader floor;  /* as last passed to the worker */
	uint64_t promised;		   /* likewise; this epoch is on stable storage */
	bool leading;			   /* the queue's leader is active */
	uint32_t slots_now;
	bool unfit;	   /* this worker cannot run jobs at present */
	bool wanted;	   /* this worker may be given jobs */
	bool wanted_early; /* also before there is a leader */

	struct jsl_map links; /* incoming */
	struct jsl_cluster_uplink uplink;
	struct jsl_cluster_uplink journal_link; /* to the same leader */
	struct jsl_cluster_histories histories;
	uint32_t disk_conditions;
	uint64_t backoff_until_us;     /* Q16; 0: this worker does not back off */
	uint64_t fault_us, backoff_us; /* the start and length of the last backoff */
	uint64_t format;	       /* L34: new voters must know it */
	uint64_t transfer_target;      /* L11: hand over to this voter; 0: none */
	/* L10 */
	bool saving;			     /* the record */
	struct jsl_election_update saved;    /* what to do when it is durable */
	struct jsl_cluster_waiting *waiting; /* events; NULL: none */
	size_t n_waiting;
	bool list_waits; /* the journal has not been told the adopted list yet */

	struct jsl_voter_list committed; /* L20: to be adopted; n is 0: none */
	bool hearsay;			 /* that list came from another voter */
	struct jsl_cluster_outbox reconfigs;
	struct jsl_cluster_reconfig reconfig;
	struct jsl_cluster_approval approval;
	struct jsl_cluster_caller caller;
	struct jsl_cluster_server server;
	struct jsl_cluster_check check;
	uint64_t next_link;
	bool service;
	struct jsl_cluster_session session;

	struct jsl_cluster_local *local; /* a queue: [local_head, local_len) */
	size_t local_head, local_len, local_size;
	bool local_up;
	bool local_broken; /* out of memory, a message was lost: reconnect */

	/* Silent nodes that the queue's leader waits for; to be probed (Q2). */
	struct jsl_queue_node probes[JSL_CLUSTER_PROBES_MAX];
	size_t n_probes;

	struct jsl_cluster_meta meta; /* as last published in gossip */
	uint64_t publish_us;	      /* when to publish a change; UINT64_MAX: none */
	bool members_changed;	      /* so that app_hash may be outdated */
	bool apps_differ; /* the workers have more than one kind of metadata */
	/* When each voter's last election message came, and how long a voter may be
	 * silent before it is probed. */
	uint64_t heard_us[JSL_ELECTION_VOTERS_MAX];
	uint64_t silence_us;
	uint64_t app_hash;
	struct jsl_rng rng;

	bool leaving;  /* jsl_node_leave() was called */
	bool left;     /* drained; gossip still spreads that this node leaves */
	bool gone;     /* that is done, and the owner has been told */
	bool released; /* gave up the lease, and the vote until the next start (R9) */
	uint64_t leave_by_us; /* end of the drain */
	/* When to give up on delivering finished results; 0 while jobs still run. */
	uint64_t results_by_us;
};

/* True if @a and @b are one leadership. The leader may have raised its epoch (R10). */
static inline bool jsl_cluster__is_same_leader(struct jsl_election_leader a,
					       struct jsl_election_leader b)
{
	return a.since == b.since && a.id == b.id;
}

static inline bool jsl_cluster__is_live(const struct jsl_gossip_entry *entry)
{
	return entry->state == JSL_GOSSIP_ALIVE || entry->state == JSL_GOSSIP_SUSPECT;
}

/* election.c */
/* Returns the error of jsl_election_step(), or why it refused the message. */
int jsl_cluster__step_election(struct jsl_cluster *c,
			       const struct jsl_election_event *ev);
/* Does what an update of the election says. Returns what that step returned, or the error
 * of one that had to follow. */
int jsl_cluster__apply_election(struct jsl_cluster *c, struct jsl_election_update *up);
uint64_t jsl_cluster__election_deadline(const struct jsl_cluster *c);
void jsl_cluster__pace_advance(struct jsl_cluster *c);
/* The time limit for a connect, after a pause of @retry_us. */
uint64_t jsl_cluster__connect_us(const struct jsl_cluster *c, uint64_t retry_us);
void jsl_cluster__stop_leading(struct jsl_cluster *c);
/* The record is saved: the election takes the events that waited for it. */
void jsl_cluster__record_saved(struct jsl_cluster *c, int err);

/* gossip.c */
/* Returns 0, or why the message was refused. */
int jsl_cluster__step_gossip(struct jsl_cluster *c, const struct jsl_gossip_event *ev);
/* Tells the queue's leader about every member. */
void jsl_cluster__report_members(struct jsl_cluster *c);
/* Tells gossip that the sender of @m is alive, if @m proves it. */
void jsl_cluster__confirm_alive(struct jsl_cluster *c,
				const struct jsl_election_message *m);
void jsl_cluster__run_probes(struct jsl_cluster *c);
/* While this voter looks for a leader: tells the election who leads by gossip (R14). */
void jsl_cluster__name_leaders(struct jsl_cluster *c);
/* Probes voters that fell silent and publishes this node's metadata. */
void jsl_cluster__publish_changes(struct jsl_cluster *c);

/* peers.c */
struct jsl_cluster_link *jsl_cluster__find_link(const struct jsl_cluster *c,
						uint64_t link);
struct jsl_cluster_link *jsl_cluster__find_link_of(const struct jsl_cluster *c,
						   uint64_t id, bool journal);
bool jsl_cluster__is_configured(const struct jsl_cluster *c, uint64_t id);
bool jsl_cluster__is_voter(const struct jsl_cluster *c, uint64_t id);
bool jsl_cluster__find_addr(const struct jsl_cluster *c, uint64_t id,
			    struct jsl_addr *ret_addr);

/* queue.c */
/* Each steps one core of the queue and sends its messages. */
int jsl_cluster__step_leader(struct jsl_cluster *c, struct jsl_queue_event *ev);
int jsl_cluster__step_worker(struct jsl_cluster *c, struct jsl_queue_event *ev);
int jsl_cluster__step_submitter(struct jsl_cluster *c, struct jsl_queue_event *ev);
int jsl_cluster__receive_from_leader(struct jsl_cluster *c,
				     const struct jsl_queue_message *m);
/* Creates the worker, with the floor of the election. Returns 0 or a negative error, and
 * the worker is unchanged then. */
int jsl_cluster__new_worker(struct jsl_cluster *c);
void jsl_cluster__update_slots(struct jsl_cluster *c);
int jsl_cluster__decline(struct jsl_cluster *c, const struct jsl_cluster_event *ev);
/* Delivers the messages that wait on the local link. */
void jsl_cluster__local_deliver(struct jsl_cluster *c);
void jsl_cluster__local_connect(struct jsl_cluster *c, bool up);
void jsl_cluster__local_deinit(struct jsl_cluster *c);

/* journal.c */
/* All of these do nothing without a journal. */
int jsl_cluster__step_journal(struct jsl_cluster *c, struct jsl_journal_event *ev);
void jsl_cluster__journal_promise(struct jsl_cluster *c,
				  const struct jsl_election_record *r);
/* Tells the journal of a node without a vote that it has another leader. */
void jsl_cluster__journal_watch(struct jsl_cluster *c);
void jsl_cluster__journal_lead(struct jsl_cluster *c, bool leads);
/* The journal's link to node @id is up or down. */
void jsl_cluster__journal_peer(struct jsl_cluster *c, uint64_t id, bool up);
/* The same for a link that this leader accepts. Returns 0, or -ENOBUFS: close it. */
int jsl_cluster__journal_accept(struct jsl_cluster *c,
				const struct jsl_cluster_hello *hello);
/* L42: ends a leadership that the journal has given up. */
void jsl_cluster__journal_resign(struct jsl_cluster *c);
/* Connects to the leader while the queue's link to it is up, or closes that link. */
void jsl_cluster__journal_advance(struct jsl_cluster *c);
void jsl_cluster__journal_hello(struct jsl_cluster *c,
				const struct jsl_cluster_hello *hello);
void jsl_cluster__journal_closed(struct jsl_cluster *c);
void jsl_cluster__journal_disconnect(struct jsl_cluster *c);
uint64_t jsl_cluster__journal_deadline(const struct jsl_cluster *c);

/* history.c */
/* Steps the election with @m, unless it is of another history. Returns 0, or why the
 * message was refused. */
int jsl_cluster__receive_election(struct jsl_cluster *c,
				  const struct jsl_election_message *m,
				  struct jsl_stamp stamp);
/* Node @id with @boot has answered a probe. Only that proves that it runs now. */
void jsl_cluster__heard_from(struct jsl_cluster *c, uint64_t id, uint64_t boot);
/* Looks at the histories of the voters, if one has changed. */
void jsl_cluster__histories_advance(struct jsl_cluster *c);
/* Takes the list @l, and drops the promise, all epochs, and the jobs of the worker. */
void jsl_cluster__start_over(struct jsl_cluster *c, const struct jsl_voter_list *l);
/* What this node publishes in gossip. */
struct jsl_cluster_report jsl_cluster__report(const struct jsl_cluster *c);

/* service.c */
/* Passes @ev to the service. An event of the leader gets the open session. */
void jsl_cluster__service_report(struct jsl_cluster *c, struct jsl_service_event ev);
int jsl_cluster__service_step(struct jsl_cluster *c, const struct jsl_cluster_event *ev);
void jsl_cluster__service_link(struct jsl_cluster *c, const struct jsl_cluster_link *l,
			       bool up);
/* The link to the leader is down. */
void jsl_cluster__service_lost(struct jsl_cluster *c);
/* Opens and closes sessions, and offers slots. */
void jsl_cluster__service_advance(struct jsl_cluster *c);

/* voters.c */
void jsl_cluster__set_voters(struct jsl_cluster *c, const struct jsl_voter_list *l);
/* L20: adopts the list that was committed. */
void jsl_cluster__voters_advance(struct jsl_cluster *c);

/* reconfig.c */
void jsl_cluster__reconfig_init(struct jsl_cluster *c);
void jsl_cluster__reconfig_deinit(struct jsl_cluster *c);
/* Takes a request of this node. Returns 0, -EBUSY, -ESHUTDOWN or -ENOMEM. */
int jsl_cluster__reconfig_submit(struct jsl_cluster *c,
				 const struct jsl_reconfig *request);
/* A request or a reply has arrived on @link. */
void jsl_cluster__reconfig_receive(struct jsl_cluster *c, uint64_t link,
				   const struct jsl_reconfig *m);
/* Sends the pending requests, and goes on with the one that this leader carries out. */
void jsl_cluster__reconfig_advance(struct jsl_cluster *c);
uint64_t jsl_cluster__reconfig_deadline(const struct jsl_cluster *c);
/* Sets *@next to the requested list. Returns 0, or why that list is impossible. */
enum jsl_node_change_end jsl_cluster__next_list(const struct jsl_cluster *c,
						const struct jsl_reconfig *request,
						struct jsl_voter_list *next);

/* approval.c */
/* Tells the service if the voters or their change differ from what it knows. */
void jsl_cluster__approval_advance(struct jsl_cluster *c);
void jsl_cluster__approve(struct jsl_cluster *c, uint64_t change);
bool jsl_cluster__is_approved(const struct jsl_cluster *c);
/* True if the service knows of the change, and has had the time to approve it. */
bool jsl_cluster__is_held_back(const struct jsl_cluster *c);

/* op_caller.c */
void jsl_cluster__caller_init(struct jsl_cluster *c);
void jsl_cluster__caller_deinit(struct jsl_cluster *c);
int jsl_cluster__op_submit(struct jsl_cluster *c, const struct jsl_op *op);
void jsl_cluster__op_answered(struct jsl_cluster *c, uint64_t link,
			      const struct jsl_op *m);
/* L49: ends the barriers whose entries are applied, or whose time is up. */
void jsl_cluster__barriers_advance(struct jsl_cluster *c);
/* Ends all operations of this node, as their timeouts would. */
void jsl_cluster__caller_give_up(struct jsl_cluster *c);

/* op_leader.c */
void jsl_cluster__server_init(struct jsl_cluster *c, const struct jsl_cluster_opts *opts);
void jsl_cluster__server_clear(struct jsl_cluster *c);
/* A request or an answer has arrived on @link. */
void jsl_cluster__op_receive(struct jsl_cluster *c, uint64_t link,
			     const struct jsl_op *m);
/* This leader takes the request @op, which has its caller. */
void jsl_cluster__op_serve(struct jsl_cluster *c, uint64_t link, const struct jsl_op *op);
void jsl_cluster__op_result(struct jsl_cluster *c, const struct jsl_op *m);
void jsl_cluster__server_advance(struct jsl_cluster *c);

/* links.c */
/* Starts to check whether the leader's process has ended (R13). */
void jsl_cluster__check_leader(struct jsl_cluster *c);
void jsl_cluster__connect_leader(struct jsl_cluster *c);
void jsl_cluster__disconnect_leader(struct jsl_cluster *c, bool goodbye);
/* Closes the links of the other nodes when this node stops leading. */
void jsl_cluster__close_incoming(struct jsl_cluster *c);
void jsl_cluster__link_open(struct jsl_cluster *c, uint64_t link);
void jsl_cluster__link_hello(struct jsl_cluster *c, uint64_t link,
			     const struct jsl_cluster_hello *hello);
int jsl_cluster__link_queue(struct jsl_cluster *c, const struct jsl_queue_message *m);
int jsl_cluster__link_journal(struct jsl_cluster *c, uint64_t link,
			      struct jsl_journal_message *m);
/* The journal ignores links to nodes that are not its peers. Closes each such link whose
 * node has become a peer, so that it connects again. */
void jsl_cluster__renew_journal_links(struct jsl_cluster *c);
void jsl_cluster__link_closed(struct jsl_cluster *c, uint64_t link,
			      enum jsl_cluster_close close);
void jsl_cluster__links_timer(struct jsl_cluster *c);
void jsl_cluster__links_deinit(struct jsl_cluster *c);

#endif
