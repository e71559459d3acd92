/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_QUEUE_LEADER_INT_H
#define JSL_QUEUE_LEADER_INT_H

/*
 * The leader's state: an entry for each job whose submitter has not acknowledged the
 * result, a peer for each node that gossip or a link told of, and a link for each
 * connection. A new leader learns all of it again, except the members (Q1, Q2).
 *
 *	SUBMIT again -> RECOVERING --inventories--> WAITING --ASSIGN--> RUNNING
 *	SUBMIT first ----------------------------------^  ^--worker lost--'|
 *	                       freed <--DELIVERED-- FINISHED <---RESULT----'
 *
 * Jobs with the same key share one run. The first of them is the primary; the map of
 * keys has it. The others are JOINED to it and get a copy of its result. When the
 * submitter of the primary gives up, the run goes on for the joined jobs; the primary is
 * then called abandoned.
 */

#include <jsl/service.h>

#include "base/list.h"
#include "queue/queue_int.h"

enum jsl_queue_state {
	JSL_QUEUE_JOB_ORPHANED,	  /* lost with its worker before its payload came */
	JSL_QUEUE_JOB_RECOVERING, /* a worker may have it: inventories are missing (Q2) */
	JSL_QUEUE_JOB_WAITING,	  /* for a free worker */
	JSL_QUEUE_JOB_RUNNING,	  /* at a worker */
	JSL_QUEUE_JOB_FINISHED,	  /* a worker keeps the result until it is delivered */
	JSL_QUEUE_JOB_QUARANTINED, /* too many workers died of it (Q6) */
	JSL_QUEUE_JOB_JOINED,	   /* shares the run of another job with its key */
	JSL_QUEUE_JOB_N_STATES
};

/* Limits of what a worker may claim: jobs at once, and attempts of one job. */
#define JSL_QUEUE_SLOTS_MAX   65536
#define JSL_QUEUE_ATTEMPT_MAX 1000000

/* How far the outcome of a job has come on the submitter's present link. */
enum jsl_queue_delivery {
	JSL_QUEUE_DELIVERY_NONE, /* no outcome here: none yet, being fetched, unlinked */
	JSL_QUEUE_DELIVERY_DUE,	 /* in the list deliveries: to be fetched or sent */
	JSL_QUEUE_DELIVERY_SENT	 /* RESULT was sent, DELIVERED has not come */
};

/* A worker that had the job. */
struct jsl_queue_try {
	struct jsl_queue_node node; /* boot 0: only the submitter named it */
	bool lost;		    /* it vanished while it ran the job */
	bool died;		    /* its process died while it ran the job (Q6) */
	bool unseen;		    /* that death counts as unseen */
};

/* Q6: the workers that died while they ran a job. */
struct jsl_queue_deaths {
	uint32_t seen;
	uint32_t unseen; /* by any leader */
	bool apart;	 /* false: all count as seen */
};

/* The jobs with the same needs (Q15). */
struct jsl_queue_line {
	struct jsl_list node; /* in lines */
	uint64_t needs;
	size_t n_jobs; /* in any state */
	/* WAITING and no suspects, in the order of assignment */
	struct jsl_list retries; /* an earlier leader had it, or it ran before */
	struct jsl_list new_jobs;
};

static inline struct jsl_queue_line *jsl_queue__line_at(const struct jsl_list *node)
{
	return jsl_container_of(node, struct jsl_queue_line, node);
}

struct jsl_queue_entry {
	struct jsl_map_node by_id, by_key;
	struct jsl_list queue;	     /* in the list of its state, or in deliveries */
	struct jsl_list worker_node; /* in jobs of its worker */
	struct jsl_list owner_node;  /* in submitted of its owner, unless abandoned */
	struct jsl_list watch_node;  /* in watched_jobs */
	struct jsl_list group;	     /* JOINED: in the primary's group. Else the head of
					the jobs that joined this one, the oldest first */
	struct jsl_queue_id id, key;
	struct jsl_queue_node submitter;
	struct jsl_queue_peer *owner;	 /* the peer of the submitter */
	struct jsl_queue_peer *worker;	 /* RUNNING, FINISHED: the worker that has it.
					    NULL if that was lost after RESULT was sent */
	struct jsl_queue_peer *reserved; /* a worker that is kept free for it */
	struct jsl_queue_entry *primary; /* JOINED: the job whose run it shares */
	struct jsl_blob *payload;	 /* owned; NULL until its submitter sends it */
	struct jsl_queue_line *line;	 /* of its needs, which come with the payload */
	int64_t place;			 /* WAITING: orders the new jobs of all lines */
	enum jsl_queue_state state;
	enum jsl_queue_delivery delivery;
	uint32_t attempt; /* number of the last run; 0: none yet */
	struct jsl_queue_deaths deaths;
	struct jsl_queue_node last_worker; /* RECOVERING, JOINED: as its submitter says */
	uint64_t tag; /* with a key: hash of the payload and the needs; 0: unknown */
	uint32_t n_joined;
	bool holds_key;	      /* it is in the map of keys: other jobs join it */
	bool fetching;	      /* FETCH was sent, the result has not come */
	bool inherited;	      /* an earlier leader had it */
	bool alone;	      /* RUNNING: its worker gets no other job (Q6) */
	bool done_noted;      /* JSL_QUEUE_NOTE_DONE is reported once */
	uint64_t listed_link; /* serial of the last link whose inventory had it */
	uint64_t epoch;	      /* RUNNING: in which it was assigned */
	uint64_t accepted_us;
	uint64_t orphan_us; /* ORPHANED since */
	uint64_t queued_us; /* time from its submission to its assignment */
	uint64_t expire_us; /* it must start before (Q8) */
	uint64_t limit_us;  /* time limit of its run; 0: none (Q13) */
	uint64_t heard_us;  /* RUNNING: last message of its worker about it */
	uint32_t n_tries;
	struct jsl_queue_try tries[JSL_QUEUE_TRIED_MAX];
};

static inline bool jsl_queue__has_key(const struct jsl_queue_entry *e)
{
	return !jsl_queue__is_zero(e->key);
}

/** Its submitter gave up; its run goes on for the jobs that joined it. */
static inline bool jsl_queue__is_abandoned(const struct jsl_queue_entry *e)
{
	return jsl_list_empty(&e->owner_node);
}

/** This leader knows of no run of it. */
static inline bool jsl_queue__is_pending(const struct jsl_queue_entry *e)
{
	return e->state == JSL_QUEUE_JOB_ORPHANED ||
	       e->state == JSL_QUEUE_JOB_RECOVERING || e->state == JSL_QUEUE_JOB_WAITING;
}

struct jsl_queue_link {
	struct jsl_map_node by_link;
	struct jsl_queue_peer *peer;
	uint64_t link;	 /* the caller's number, which a later link may get again */
	uint64_t serial; /* unique */
	bool worker, submitter;
	uint32_t parts, running; /* of its inventory so far: messages, running jobs */
};

struct jsl_queue_peer {
	struct jsl_map_node by_id;
	struct jsl_queue_node node;   /* boot 0: not known yet */
	enum jsl_queue_member member; /* 0: unknown to gossip */
	bool member_is_worker;
	/* as a worker */
	struct jsl_queue_link *worker_link;
	bool ready;    /* its inventory on this link is complete */
	bool reported; /* this leader has had an inventory of this boot */
	bool awaited;  /* alive, and its inventory is missing (Q2) */
	uint32_t slots, used;
	uint64_t features;		     /* as its last link said */
	uint32_t n_alone;		     /* its jobs that must run alone (Q6) */
	struct jsl_queue_entry *reserved;    /* the only job that it may get */
	struct jsl_list jobs;		     /* RUNNING and FINISHED, the oldest first */
	struct jsl_list ready_node;	     /* in ready_workers */
	struct jsl_list free_node;	     /* in free_workers */
	struct jsl_list blocked_node;	     /* in blocked_workers */
	struct jsl_list worker_away_node;    /* in workers_away */
	uint64_t blocked_us, worker_away_us; /* since */
	/* as a submitter */
	struct jsl_queue_link *submitter_link;
	uint64_t submitter_since_us;	     /* linked since */
	bool submitter_expired;		     /* away for longer than resume_us */
	struct jsl_list submitted;	     /* its jobs */
	struct jsl_list submitter_away_node; /* in submitters_away */
	uint64_t submitter_away_us;	     /* since */
};

static inline bool jsl_queue__is_service(const struct jsl_queue_peer *p)
{
	return p->node.id == JSL_SERVICE_ID;
}

struct jsl_queue_leader {
	struct jsl_queue_leader_opts opts;
	int64_t stretch_us; /* by which opts.resume_us has grown (R18) */
	bool leading;
	bool acting; /* inside the lease, for this step (R4) */
	struct jsl_election_leader leader;
	uint64_t now_us;
	struct jsl_map entries, keys, peers, links;
	struct jsl_list orphans; /* the oldest first */
	struct jsl_list recovering_jobs;
	struct jsl_list suspects; /* WAITING; a worker died of it: must run alone (Q6) */
	struct jsl_list lines;	  /* of the other jobs that are WAITING */
	struct jsl_queue_line plain_line; /* for jobs without needs */
	int64_t first_place, last_place;
	struct jsl_list deliveries; /* outcomes to be fetched or sent */
	struct jsl_list
		watched_jobs; /* RUNNING: with a limit, or without payload (Q13) */
	struct jsl_list ready_workers;
	struct jsl_list free_workers; /* may get a job now; the last served at the end */
	struct jsl_list blocked_workers; /* refused a job: get none for a while */
	struct jsl_list workers_away;	 /* link lost; they may resume */
	struct jsl_list submitters_away; /* the same */
	size_t n_state[JSL_QUEUE_JOB_N_STATES];
	size_t n_awaited;
	bool recheck;	   /* recovering jobs may be free to run */
	uint64_t probe_us; /* next probe of the missing workers */
	uint64_t watch_us; /* next look at watched_jobs; UINT64_MAX: it is empty */
	uint64_t bytes;	   /* of payloads */
	uint64_t n_links;  /* so far */
	struct jsl_queue_entry *reserving; /* the suspect that has a worker reserved */
	struct {
		uint32_t share; /* that it claims; 0: it has no job to start */
		uint64_t needs[JSL_SERVICE_KINDS_MAX]; /* of the kinds of its jobs */
		size_t n_kinds;
		size_t running;
		double credit;
		bool recovering; /* inventories are missing since it was linked */
	} service;		 /* Q14 */
	/* drain rate (Q8) */
	uint64_t window_us, window_done, rate_millihz;
	struct jsl_queue_out out;
};

/** A job or the service waits for the inventory of a worker (Q2). */
static inline bool jsl_queue__is_recovering(const struct jsl_queue_leader *l)
{
	return l->n_state[JSL_QUEUE_JOB_RECOVERING] > 0 || l->service.recovering;
}

/*
 * Functions that the files of the leader share. A file calls only files above it:
 *
 *	leader_deaths.c	   the counts of a job's deaths, and their limits
 *	leader_lines.c	   the lines in which jobs wait, by their needs
 *	leader_state.c	   the tables of nodes, jobs and keys; the states of a job
 *	leader_job.c	   joining, requeuing, quarantine and end of a job; messages
 *	leader_service.c   the share of the service
 *	leader_schedule.c  which worker runs what next
 *	leader_submitter.c submissions, and the delivery of results
 *	leader_worker.c	   inventories and messages of workers; their deaths
 *	leader.c	   events and links
 */

/* ---- leader_deaths.c ---- */

/** The field deaths of a message, and back. Only the service counts deaths apart. */
uint32_t jsl_queue__deaths_encode(struct jsl_queue_deaths d);
struct jsl_queue_deaths jsl_queue__deaths_decode(const struct jsl_queue_entry *e,
						 uint32_t field);
/** Raises the counts of @d to those of @by. Returns true if one has grown. */
bool jsl_queue__deaths_merge(struct jsl_queue_deaths *d, struct jsl_queue_deaths by);
/** Lowers each count to its limit less @margin, if it is higher. */
void jsl_queue__deaths_clamp(const struct jsl_queue_leader *l, struct jsl_queue_deaths *d,
			     uint32_t margin);
/** True if the job must run alone; true if it must not run again. */
bool jsl_queue__is_suspect(const struct jsl_queue_entry *e);
bool jsl_queue__is_deadly(const struct jsl_queue_leader *l,
			  const struct jsl_queue_entry *e);

/* ---- leader_lines.c ---- */

void jsl_queue__lines_init(struct jsl_queue_leader *l);
/** Find or create a line. Returns NULL without memory. */
struct jsl_queue_line *jsl_queue__line_make(struct jsl_queue_leader *l, uint64_t needs);
/** Free the lines without jobs. Only this frees one, so loops over lines are safe. */
void jsl_queue__lines_sweep(struct jsl_queue_leader *l);
bool jsl_queue__fits(const struct jsl_queue_peer *w, uint64_t needs);
/** True if a new job waits that @w could run. */
bool jsl_queue__new_job_fits(const struct jsl_queue_leader *l,
			     const struct jsl_queue_peer *w);

/* ---- leader_state.c: nodes ---- */

struct jsl_queue_peer *jsl_queue__peer_get(const struct jsl_queue_leader *l, uint64_t id);
/** Find or create a peer. Returns NULL without memory. */
struct jsl_queue_peer *jsl_queue__peer_make(struct jsl_queue_leader *l, uint64_t id);
/** Gossip says that it has failed or left. */
bool jsl_queue__peer_is_gone(const struct jsl_queue_peer *p);
/** After a change of @p: update its place in ready_workers, free_workers, n_awaited. */
void jsl_queue__peer_refresh(struct jsl_queue_leader *l, struct jsl_queue_peer *p);
void jsl_queue__peer_block(struct jsl_queue_leader *l, struct jsl_queue_peer *w);
void jsl_queue__peer_unblock(struct jsl_queue_leader *l, struct jsl_queue_peer *w);
void jsl_queue__peer_away(struct jsl_queue_leader *l, struct jsl_queue_peer *p);

/* ---- leader_state.c: an entry and its state ---- */

struct jsl_queue_entry *jsl_queue__entry_get(const struct jsl_queue_leader *l,
					     struct jsl_queue_id id);
/** Create an entry for a job of @submitter, whose peer is @owner; NULL without memory. */
struct jsl_queue_entry *jsl_queue__entry_new(struct jsl_queue_leader *l,
					     struct jsl_queue_id id,
					     struct jsl_queue_peer *owner,
					     struct jsl_queue_node submitter);
void jsl_queue__entry_free(struct jsl_queue_leader *l, struct jsl_queue_entry *e);
void jsl_queue__entry_note(struct jsl_queue_leader *l, enum jsl_queue_note_type type,
			   const struct jsl_queue_entry *e, struct jsl_queue_node node);
void jsl_queue__entry_set_payload(struct jsl_queue_leader *l, struct jsl_queue_entry *e,
				  struct jsl_blob *payload, struct jsl_queue_line *line);
/** Record that @node had the job. */
struct jsl_queue_try *jsl_queue__entry_add_try(struct jsl_queue_entry *e,
					       struct jsl_queue_node node);
struct jsl_queue_try *jsl_queue__entry_find_try(struct jsl_queue_entry *e,
						struct jsl_queue_node node);
bool jsl_queue__entry_was_at(const struct jsl_queue_entry *e, uint64_t id);
bool jsl_queue__submitter_linked(const struct jsl_queue_entry *e);

void jsl_queue__entry_enqueue(struct jsl_queue_leader *l, struct jsl_queue_entry *e,
			      bool front);
/** Make it RECOVERING, or ORPHANED if its payload is missing. */
void jsl_queue__entry_hold(struct jsl_queue_leader *l, struct jsl_queue_entry *e);
/** @w has the job: it runs there, or its result is kept there. */
void jsl_queue__entry_attach(struct jsl_queue_leader *l, struct jsl_queue_entry *e,
			     struct jsl_queue_peer *w, bool finished);
/** Its worker does not have it any more. */
void jsl_queue__entry_detach(struct jsl_queue_leader *l, struct jsl_queue_entry *e);
void jsl_queue__entry_unreserve(struct jsl_queue_leader *l, struct jsl_queue_entry *e);
/** Take it from its worker and make it QUARANTINED. */
void jsl_queue__entry_set_quarantined(struct jsl_queue_leader *l,
				      struct jsl_queue_entry *e);
/** Let @e, which has no run, share the run of @p. @p is in the map of keys. */
void jsl_queue__entry_join(struct jsl_queue_leader *l, struct jsl_queue_entry *e,
			   struct jsl_queue_entry *p);
/** Separate a JOINED job from its primary. The caller gives it its next state. */
void jsl_queue__entry_unjoin(struct jsl_queue_leader *l, struct jsl_queue_entry *e);
/** Separate a JOINED job that got its RESULT: it only waits for DELIVERED. */
void jsl_queue__entry_unjoin_sent(struct jsl_queue_leader *l, struct jsl_queue_entry *e);
void jsl_queue__delivery_reset(struct jsl_queue_entry *e);
void jsl_queue__group_delivery_reset(struct jsl_queue_entry *e);

/** Set the time limit of a run, unless it has one (Q13). */
void jsl_queue__entry_set_limit(struct jsl_queue_leader *l, struct jsl_queue_entry *e,
				uint64_t limit_ms);
/** Silence of a worker about @e (Q13): is it watched, until when, update the watch. */
bool jsl_queue__is_watched(const struct jsl_queue_entry *e);
uint64_t jsl_queue__watch_due_us(const struct jsl_queue_leader *l,
				 const struct jsl_queue_entry *e);
void jsl_queue__entry_watch(struct jsl_queue_leader *l, struct jsl_queue_entry *e);

struct jsl_queue_entry *jsl_queue__key_get(const struct jsl_queue_leader *l,
					   struct jsl_queue_id key);
/** Put @e into the map of keys, where its key is free. Returns 0 or -ENOMEM. */
int jsl_queue__key_map(struct jsl_queue_leader *l, struct jsl_queue_entry *e);
void jsl_queue__key_unmap(struct jsl_queue_leader *l, struct jsl_queue_entry *e);

/* ---- leader_job.c: messages about a job ---- */

/** The entry whose run @e waits for: its primary if it is JOINED, else @e. */
struct jsl_queue_entry *jsl_queue__run_of(struct jsl_queue_entry *e);
/** Add a message to the update. Returns NULL outside the lease and without memory. */
struct jsl_queue_message *jsl_queue__send(struct jsl_queue_leader *l,
					  enum jsl_queue_kind kind,
					  const struct jsl_queue_link *to,
					  struct jsl_queue_id job);
void jsl_queue__send_cancel(struct jsl_queue_leader *l, struct jsl_queue_peer *w,
			    struct jsl_queue_id job);
void jsl_queue__send_started(struct jsl_queue_leader *l, struct jsl_queue_entry *e);
/** If the job has an outcome and both ends are linked, put it into deliveries. */
void jsl_queue__delivery_start(struct jsl_queue_leader *l, struct jsl_queue_entry *e);
/** The same for @e and all jobs that joined it. */
void jsl_queue__group_send_started(struct jsl_queue_leader *l, struct jsl_queue_entry *e);
void jsl_queue__group_delivery_start(struct jsl_queue_leader *l,
				     struct jsl_queue_entry *e);

/* ---- leader_job.c: jobs of one key ---- */

enum jsl_queue_match {
	JSL_QUEUE_MATCH_SAME,
	JSL_QUEUE_MATCH_OTHER,
	JSL_QUEUE_MATCH_UNKNOWN
};

uint64_t jsl_queue__tag(const struct jsl_blob *payload, uint64_t needs);
bool jsl_queue__same_content(const struct jsl_blob *a, const struct jsl_blob *b);
/** Compare the tag of @e with @tag, and the payloads if both are there. */
enum jsl_queue_match jsl_queue__match(const struct jsl_queue_entry *e,
				      const struct jsl_blob *payload, uint64_t tag);
/** A worker has @e: jobs that wait with the same key and payload join it. */
void jsl_queue__key_gather(struct jsl_queue_leader *l, struct jsl_queue_entry *e);
/** Let @e join a run of its key. Returns false if there is none with its payload. */
bool jsl_queue__key_join(struct jsl_queue_leader *l, struct jsl_queue_entry *e);
/** The payload has come: check the tag that a worker had claimed for it. */
void jsl_queue__key_check_content(struct jsl_queue_leader *l, struct jsl_queue_entry *e);
/** If the payload of @e is missing, use that of a job that joined it. */
void jsl_queue__borrow_payload(struct jsl_queue_leader *l, struct jsl_queue_entry *e);

/* ---- leader_job.c: recovery, requeuing, end ---- */

/** True if @node is gone or has sent its inventory: it runs only what it listed. */
bool jsl_queue__has_reported(const struct jsl_queue_leader *l,
			     struct jsl_queue_node node);
/** A worker of an earlier leader may run @e. Wait for missing inventories (Q2); if there
 * are none, queue it. */
void jsl_queue__recover(struct jsl_queue_leader *l, struct jsl_queue_entry *e);
void jsl_queue__release_recovering(struct jsl_queue_leader *l);
/** Apply a change of e->deaths: quarantine it, end that, or let it run alone (Q6). */
void jsl_queue__entry_deaths_changed(struct jsl_queue_leader *l,
				     struct jsl_queue_entry *e);
/** Take @e from its worker and queue it at the front. @same_attempt: it never ran there.
 * Frees @e if no submitter waits for it. */
void jsl_queue__entry_requeue(struct jsl_queue_leader *l, struct jsl_queue_entry *e,
			      bool same_attempt);
/** The worker has lost the result of @e: run it again for those who miss the result. */
void jsl_queue__entry_lose_result(struct jsl_queue_leader *l, struct jsl_queue_entry *e);
/** The submitter does not wait for @e any more. Ends its run unless others joined it. */
void jsl_queue__entry_discard(struct jsl_queue_leader *l, struct jsl_queue_entry *e);

/* ---- leader_service.c ---- */

void jsl_queue__service_charge(struct jsl_queue_leader *l, uint64_t passed_us);
/** True if a free slot of @w is held for the service, although new jobs wait for it. */
bool jsl_queue__service_has_turn(const struct jsl_queue_leader *l,
				 const struct jsl_queue_peer *w);

/* ---- leader_schedule.c ---- */

void jsl_queue__assign(struct jsl_queue_leader *l);
void jsl_queue__sweep_watched(struct jsl_queue_leader *l);
void jsl_queue__drop_orphans(struct jsl_queue_leader *l);

/* ---- leader_submitter.c ---- */

int jsl_queue__leader_submit(struct jsl_queue_leader *l, struct jsl_queue_peer *p,
			     const struct jsl_queue_message *m);
void jsl_queue__leader_drop(struct jsl_queue_leader *l, struct jsl_queue_peer *p,
			    const struct jsl_queue_message *m);
void jsl_queue__deliver_due(struct jsl_queue_leader *l);
/** Send @result to all linked submitters that wait for @e. */
void jsl_queue__forward_result(struct jsl_queue_leader *l, struct jsl_queue_entry *e,
			       const struct jsl_queue_message *result);
/** Send progress to all submitters that wait for @e; best effort. */
void jsl_queue__forward_progress(struct jsl_queue_leader *l, struct jsl_queue_entry *e,
				 const struct jsl_queue_message *m);
void jsl_queue__submitter_up(struct jsl_queue_leader *l, struct jsl_queue_link *k);
void jsl_queue__unlink_submitter(struct jsl_queue_peer *p);
/** Processes of the submitter with a boot below @boot are dead: drop their jobs. */
void jsl_queue__submitter_gone(struct jsl_queue_leader *l, struct jsl_queue_peer *p,
			       uint64_t boot);
/** The submitter was away too long: keep only its finished jobs (Q3). */
void jsl_queue__submitter_expired(struct jsl_queue_leader *l, struct jsl_queue_peer *p);

/* ---- leader_worker.c ---- */

enum jsl_queue_gone { JSL_QUEUE_GONE_CLEAN, JSL_QUEUE_GONE_SILENT, JSL_QUEUE_GONE_DIED };

int jsl_queue__leader_worker_message(struct jsl_queue_leader *l, struct jsl_queue_link *k,
				     const struct jsl_queue_message *m);
void jsl_queue__probe(struct jsl_queue_leader *l);
void jsl_queue__worker_up(struct jsl_queue_leader *l, struct jsl_queue_link *k,
			  uint64_t features);
void jsl_queue__worker_down(struct jsl_queue_leader *l, struct jsl_queue_peer *p,
			    bool clean);
void jsl_queue__unlink_worker(struct jsl_queue_leader *l, struct jsl_queue_peer *p);
void jsl_queue__worker_gone(struct jsl_queue_leader *l, struct jsl_queue_peer *w,
			    enum jsl_queue_gone how);
/** Gossip had declared @w failed, and it lives: uncount that death (Q6). */
void jsl_queue__worker_revived(struct jsl_queue_leader *l, struct jsl_queue_peer *w);

#endif
