/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_ELECTION_INT_H
#define JSL_ELECTION_INT_H

/*
 * The state of an election, the limits of what it believes, and the functions that its
 * files share. An election is in one phase at a time: choose.c chooses a candidate (phase
 * 1), promise.c promises and asks for promises (phase 2), lease.c leads, follows and
 * watches (phase 3). election.c drives them, and election_state.c has what they share.
 *
 * A step first ends what time has ended (expire), then handles its event, then does what
 * follows from the new state (advance). election.c moves a node on to the next phase, so
 * no phase calls a later one: lease.c may use promise.c and choose.c, and promise.c may
 * use choose.c. admit.c lets voters without a record join, and adopt.c changes the list
 * of voters at any time. pace.c has the times, which grow on slow machines.
 *
 * Times are on the clock of the steps' now_us. Bit i of a mask is the voter with the i-th
 * lowest id.
 */

#include <jsl/election.h>

#include "base/rng.h"
#include "protocol/voter_list.h"

/* The leader remembers the send times of so many heartbeats. It ignores acks of older
 * ones. */
#define JSL_ELECTION_SENT_MAX 64
/* Higher numbers are refused. No cluster counts that far, and adding 1 cannot
 * overflow. */
#define JSL_ELECTION_NUMBER_MAX (UINT64_C(1) << 62)
/* An epoch this far above all known ones is refused: no cluster has so many elections
 * while a node is away, and one message must not use up the epochs. The same limit holds
 * for a round above this node's, and for a sequence number above the last one of its
 * sender. */
#define JSL_ELECTION_JUMP (UINT64_C(1) << 32)
/* The longest lease in a message, and the longest time in the options. */
#define JSL_ELECTION_LEASE_MAX_US UINT64_C(600000000)
/* When a notification is repeated, because datagrams get lost. The time doubles from the
 * first value to the second. */
#define JSL_ELECTION_RESEND_US	   50000
#define JSL_ELECTION_RESEND_MAX_US 400000
/* Observers may be many, so they ask more and more rarely. The leader's heartbeat reaches
 * them anyway. */
#define JSL_ELECTION_ASK_MAX_US 3200000
/* PREPARE is repeated faster, because there is no leader meanwhile. */
#define JSL_ELECTION_PREPARE_AGAIN_US 25000
#define JSL_ELECTION__NEVER	      UINT64_MAX

/* The most messages of one step: for each voter a RELEASE, a LOOK, and a PREPARE or
 * HEARTBEAT; two for the observers; and two answers. While they wait for the record,
 * there is room for one more heartbeat to all. */
#define JSL_ELECTION__MESSAGES (4 * JSL_ELECTION_VOTERS_MAX + 5)

/* How often the time for a round without agreement may double. */
#define JSL_ELECTION_STALLS_MAX 3

enum jsl_election__phase {
	JSL_ELECTION__LOOK,    /* 1: choosing among the voters that are heard */
	JSL_ELECTION__PREPARE, /* 2: chosen, asking for promises */
	JSL_ELECTION__PROMISE, /* 2: has promised another node, waits for its heartbeat */
	JSL_ELECTION__LEAD,    /* 3: leads while now < lease_end_us */
	JSL_ELECTION__FOLLOW,  /* 3: follows: has granted a lease */
	JSL_ELECTION__WATCH    /* an observer, or a voter that gave up its vote */
};

/* What is known about one voter. This node has an entry too. */
struct jsl_election__voter {
	uint64_t id;
	uint64_t boot;		/* the newest heard; 0: never heard */
	uint64_t boot_heard_us; /* when that boot was first heard */
	bool down;		/* gossip says that it has failed; only shortens waits */
	/* its lease has ended, or its port is closed, and it was not heard since */
	bool gone;
	bool alarmed; /* ALARM_CONFIG was raised, and no good message came since */
	/* phase 1: its newest notification */
	uint64_t look_seq;
	bool looking; /* the next seven fields are valid */
	uint64_t look_round;
	uint64_t look_us;
	struct jsl_election_vote vote;
	uint32_t heard;
	bool fresh;
	bool knows_us;	       /* it named this node's record id (R12a) */
	uint8_t record_id[16]; /* as last heard; zero: not heard looking */
	/* R12a, R17: the newest promise that it told of, and the boot and the record id
	 * with which it did */
	struct jsl_election_leader promised;
	uint64_t promised_boot;
	uint8_t promised_by[16];
	bool restored;		/* the record with that id is an old copy (R17) */
	uint8_t voted_with[16]; /* R12: its newest record id that was not fresh */
	/* R12b: it stores this node's record id, and its promise is in admit */
	bool admits;
	struct jsl_election_leader admit;
	uint64_t excluded_until_us; /* it failed as a candidate; no votes for it before */
	/* phase 3, at the leader */
	uint64_t acked_seq;
	uint64_t acked_sent_us;	 /* when that heartbeat was sent; 0: none */
	uint64_t acked_until_us; /* the leader may count on its acks until then */
	/* R12: the record id of those acks, and the newest one that an ack has named */
	uint8_t acked_by[16], newest_id[16];
};

/* R18 */
struct jsl_election__pace {
	uint64_t lease_max_us; /* equal to the configured D: nothing adapts */
	uint64_t stretch;      /* the factor of D, from 1 */
	uint64_t patience_us;  /* after failed attempts; 0: there was none */
	uint64_t save_us;      /* how long the last saves of the record took */
	/* the last leadership that ran out, and until when the next one counts as quick
	 */
	uint64_t ran_out_epoch, quick_until_us;
	/* at the leader: the longest delay since the last review, and the next review */
	uint64_t delay_us, review_us;
};

/* Phase 2, at the candidate. */
struct jsl_election__attempt {
	uint64_t epoch;
	bool all_fresh;	   /* R12a */
	uint32_t promises; /* mask of voters, like refusals */
	uint32_t refusals;
	bool doubted; /* R12a: a voter that was asked knows of another promise */
	/* R12a: the record ids that were known when the attempt began */
	uint8_t asked_id[JSL_ELECTION_VOTERS_MAX][16];
	/* R12: the record ids of those that promised, and the ids that they store */
	uint8_t record_id[JSL_ELECTION_VOTERS_MAX][16];
	uint8_t known[JSL_ELECTION_VOTERS_MAX][JSL_ELECTION_VOTERS_MAX][16];
	uint64_t began_us, until_us;
	uint64_t again_us;
};

/* Phase 3, at the leader. */
struct jsl_election__lead {
	uint64_t epoch;
	uint64_t renewed_us;   /* when the lease last grew */
	uint64_t since;	       /* the epoch in which this reign began (R10) */
	uint64_t took_us;      /* how long it waited for its promises */
	uint64_t first_end_us; /* it ends then without a quorum of acks */
	uint64_t seq;
	/* heartbeat seq is at seq % JSL_ELECTION_SENT_MAX */
	uint64_t sent_us[JSL_ELECTION_SENT_MAX];
	uint64_t until_us[JSL_ELECTION_SENT_MAX]; /* D_L after that */
	uint64_t beat_lease_us;			  /* the D of the newest one */
	uint64_t confirmed_us; /* the newest send time that a quorum has reached */
	uint64_t next_us;
	uint64_t lease_end_us; /* 0: no quorum of acks yet */
	uint64_t list_seq; /* L21: later ones were sent with the present list of voters */
	bool raising;	   /* R10: also asks for promises of attempt.epoch */
	uint64_t raise_after_us; /* does not raise again before */
};

struct jsl_election {
	uint64_t id, boot, heartbeat_us, lease_us; /* as configured */
	uint64_t granularity_us;
	uint32_t rate_error_ppm;
	struct jsl_election__pace pace;
	uint64_t finalize_us, prepare_us, settle_us;
	uint8_t config_hash[32];
	size_t n_voters, self; /* self == n_voters: an observer */
	struct jsl_election__voter voters[JSL_ELECTION_VOTERS_MAX];
	struct jsl_rng rng;

	uint64_t now_us, start_us;
	bool started;
	bool unsaved;	     /* the record of the last update may not be durable yet */
	uint64_t unsaved_us; /* since when */
	/* the promise and the D of the record that is durable */
	struct jsl_election_leader stored;
	uint64_t stored_lease_us;
	bool no_storage; /* after PERSIST_FAILED: votes no more */
	bool retired;	 /* gave up its vote until the next start */
	/* L10: this leader could not hand over while a record waits for the disk */
	bool slow_disk;
	bool lags; /* L42: its journal needs a snapshot */
	/* L41: its record of list 0, if it has started without that list; or zeros */
	struct jsl_election_record former;
	bool had_vote;	   /* in this life, or by its record */
	bool no_bootstrap; /* L29: takes no part in a first start */
	bool has_entries;  /* in its journal, at the start */
	/* L30: while fresh, it hears every voter and then takes at least this epoch */
	bool recovers;
	uint64_t least_epoch;
	bool all_were_fresh;	  /* so there is nothing to recover */
	uint64_t silent_until_us; /* R5: promises nothing before */
	struct jsl_election_record record;
	enum jsl_election__phase phase;

	/* phase 1 */
	uint64_t round;
	struct jsl_election_vote vote;
	uint64_t vote_us;	/* when it was cast, or the round began */
	uint64_t agreed_us;	/* since when a quorum agrees with the vote, or NEVER */
	uint64_t wait_until_us; /* when to give up the chosen candidate */
	uint64_t resend_us, resend_at_us;
	uint64_t look_seq; /* of the last notification that was sent */
	unsigned stalls;   /* rounds that ended without agreement */
	struct {
		uint64_t round, vote;
		bool stands;
	} told;	       /* what all voters were told last */
	uint32_t tell; /* mask: voters to notify at the end of the step */
	/* R9: the successor that the last leader named, and until when it is preferred */
	uint64_t transfer_target;
	uint64_t transfer_target_until_us;

	/* phase 2 */
	struct jsl_election__attempt attempt;
	uint64_t backoff_us;
	uint64_t promise_round; /* the round in which the promise was given */
	uint64_t promise_until_us;

	/* phase 3 */
	struct jsl_election__lead lead;
	/* the holder of the lease that this voter has granted */
	struct jsl_election_leader lease_to;
	uint64_t lease_until_us;
	uint64_t lease_seq;
	uint64_t granted_us;		    /* the D of the last grant */
	uint64_t heard_us;		    /* when the leader was last heard (R13) */
	bool overdue, overdue_told;	    /* the next heartbeat is */
	struct jsl_election_leader watched; /* phase WATCH: the leader by its heartbeat */
	uint64_t watched_seq, watched_boot, watched_until_us;
	uint64_t watched_done; /* like done_epoch, without a vote */
	uint64_t done_epoch;   /* its leader has stopped: no new lease up to this epoch */

	/* R14: the time until which this voter gives way to another list of voters, and
	 * the leader that gossip named, or 0 */
	uint64_t way_until_us;
	uint64_t way_to;

	/* the highest that was heard of, also from others than its leader */
	uint64_t max_epoch;
	struct jsl_election_leader seen; /* R11: the newest leader by its heartbeat */
	struct jsl_election_leader
		floor; /* R11: the higher of that and the own promise */

	/* the update that the step builds */
	bool persist;
	enum jsl_election_alarm alarm;
	uint64_t alarm_id;
	int refused;	   /* why the message was refused; 0: it was not */
	uint64_t stranger; /* the last node outside the voters that ALARM_CONFIG named */
	struct jsl_voter_list newer; /* that a message told of; n is 0: none */
	enum jsl_election_role told_role;
	struct jsl_election_leader told_leader;
	size_t n_messages;
	struct jsl_election_message messages[JSL_ELECTION__MESSAGES];
};

enum jsl_election__list {
	JSL_ELECTION__SAME, /* or the message counts all the same */
	JSL_ELECTION__OLDER,
	JSL_ELECTION__NEWER,
	JSL_ELECTION__FOREIGN /* of another configuration (R14) */
};

static inline uint32_t jsl_election__bit(size_t i)
{
	return UINT32_C(1) << i;
}

static inline void jsl_election__forget_acks(struct jsl_election__voter *v)
{
	v->acked_seq = v->acked_sent_us = v->acked_until_us = 0;
}

/* election_state.c */
/* The index of voter @id, or n_voters. */
size_t jsl_election__index(const struct jsl_election *e, uint64_t id);
bool jsl_election__is_voter(const struct jsl_election *e);
bool jsl_election__is_quorum(const struct jsl_election *e, uint32_t mask);
bool jsl_election__is_fresh(const struct jsl_election *e);
bool jsl_election__lease_lives(const struct jsl_election *e);
/* R12a: true if @m names this node's record id. */
bool jsl_election__knows_us(const struct jsl_election *e,
			    const struct jsl_election_message *m);
void jsl_election__save(struct jsl_election *e);
void jsl_election__alarm(struct jsl_election *e, enum jsl_election_alarm alarm,
			 uint64_t id);
/* Adds a message to the update, with the fields that all messages have. */
struct jsl_election_message *
jsl_election__message(struct jsl_election *e, enum jsl_election_kind kind, uint64_t to);
/* Notes the leader of a heartbeat and raises the floor (R11). Returns false if another id
 * leads the same epoch. */
bool jsl_election__see(struct jsl_election *e, uint64_t epoch, uint64_t id);
enum jsl_election_role jsl_election__role(const struct jsl_election *e);
/* Voter @id is gone, until it is heard again. */
void jsl_election__set_gone(struct jsl_election *e, uint64_t id);
/* What this node leads. It must be in phase LEAD. */
struct jsl_election_leader jsl_election__reign(const struct jsl_election *e);

/* pace.c: R18 */
bool jsl_election__adapts(const struct jsl_election *e);
/* D as it is now. */
uint64_t jsl_election__lease(const struct jsl_election *e);
/* H and D_L for a lease of @lease_us. */
uint64_t jsl_election__interval(const struct jsl_election *e, uint64_t lease_us);
uint64_t jsl_election__lead_lease(const struct jsl_election *e, uint64_t lease_us);
/* How long a candidate may take for each phase. */
uint64_t jsl_election__patience(const struct jsl_election *e);
void jsl_election__timed_out(struct jsl_election *e);
/* Heartbeat @seq of a leader was acknowledged. */
void jsl_election__settled(struct jsl_election *e, uint64_t seq);
/* The record of the last update is durable. */
void jsl_election__saved(struct jsl_election *e);
/* This leader has lived to see the end of its lease. */
void jsl_election__ran_out(struct jsl_election *e);
/* A heartbeat was sent or confirmed so late. */
void jsl_election__delayed(struct jsl_election *e, uint64_t delay_us);
/* Writes the pace into a LOOK, a PREPARE or a HEARTBEAT, or takes it from one. */
void jsl_election__pace_fill(const struct jsl_election *e,
			     struct jsl_election_message *m);
void jsl_election__pace_receive(struct jsl_election *e,
				const struct jsl_election_message *m);
/* Stores a longer D, returns to a shorter one, and lowers the stored D. */
void jsl_election__pace_advance(struct jsl_election *e);
uint64_t jsl_election__pace_deadline(const struct jsl_election *e);

/* choose.c: phase 1 */
/* R12a: true if a quorum, this node included, has never promised anything. */
bool jsl_election__fresh_quorum(const struct jsl_election *e);
/* R12a: true if a fresh voter may promise @epoch to @to at a first start. */
bool jsl_election__may_begin(const struct jsl_election *e, uint64_t epoch, uint64_t to);
/* How many voters this one has heard in this round, itself included; all of them while it
 * does not look for a leader. Also for lib/node. */
size_t jsl_election__n_heard(const struct jsl_election *e);
void jsl_election__new_round(struct jsl_election *e);
/* Gives @id no vote for a while, because it was chosen and did nothing. */
void jsl_election__exclude(struct jsl_election *e, uint64_t id);
/* Returns true if the sender of the notification looks for a leader. */
bool jsl_election__look_receive(struct jsl_election *e,
				const struct jsl_election_message *m, size_t from);
void jsl_election__look_answer(struct jsl_election *e, uint64_t to);
/* Returns true once this node is chosen and should ask for promises. */
bool jsl_election__look_advance(struct jsl_election *e);
uint64_t jsl_election__look_deadline(const struct jsl_election *e);
void jsl_election__look_flush(struct jsl_election *e);

/* promise.c: phase 2 */
/* R1: true if this node may promise @epoch to @to. */
bool jsl_election__may_promise(const struct jsl_election *e, uint64_t epoch, uint64_t to,
			       bool all_fresh);
void jsl_election__promise(struct jsl_election *e, uint64_t epoch, uint64_t to);
void jsl_election__nack(struct jsl_election *e, uint64_t to);
/* Promises the next epoch to this node and asks the other voters for it. */
void jsl_election__attempt_start(struct jsl_election *e);
void jsl_election__prepare_receive(struct jsl_election *e,
				   const struct jsl_election_message *m);
void jsl_election__promise_receive(struct jsl_election *e,
				   const struct jsl_election_message *m, size_t from);
void jsl_election__nack_receive(struct jsl_election *e,
				const struct jsl_election_message *m, size_t from);
/* The mask of promises that count: without those whose record id is contradicted
 * (R12). */
uint32_t jsl_election__credible(const struct jsl_election *e);
/* Returns true once a quorum has promised and this node leads the epoch. */
bool jsl_election__attempt_advance(struct jsl_election *e);
/* The list of voters has changed: promises are asked for again. */
void jsl_election__attempt_again(struct jsl_election *e);
uint64_t jsl_election__attempt_deadline(const struct jsl_election *e);
void jsl_election__raise_advance(struct jsl_election *e);

/* admit.c: R12b, L30 */
bool jsl_election__is_newer_id(const uint8_t *a, const uint8_t *b);
/* Writes the stored record ids, in the order of the voters. */
void jsl_election__known_fill(const struct jsl_election *e, uint8_t (*known)[16]);
/* R12b: answers the notification of a fresh voter. */
void jsl_election__admit(struct jsl_election *e, const struct jsl_election_message *m);
void jsl_election__admit_receive(struct jsl_election *e,
				 const struct jsl_election_message *m, size_t from);
/* This voter takes over @promise, and votes once a lease that it forgot is over. */
void jsl_election__take_promise(struct jsl_election *e,
				struct jsl_election_leader promise);
/* While it is fresh, this voter joins as after an accepted loss. Also for lib/cluster. */
void jsl_election__recover(struct jsl_election *e, uint64_t least_epoch);
/* The journal of this voter has entries. So it founds nothing, even if all are fresh. */
void jsl_election__has_entries(struct jsl_election *e);
void jsl_election__recover_advance(struct jsl_election *e);
/* Stores the record id of the sender of @m, if it or this voter recovers. */
void jsl_election__recover_note(struct jsl_election *e,
				const struct jsl_election_message *m);
/* True if a newer record of the sender is stored. The sender is then told so. */
bool jsl_election__refuse_replaced(struct jsl_election *e,
				   const struct jsl_election_message *m);
/* True if @m says that a newer record has replaced that of this voter. */
bool jsl_election__is_replaced(const struct jsl_election *e,
			       const struct jsl_election_message *m);

/* other_voters.c: R14 */
/* True if this voter must neither promise nor ask for promises. */
bool jsl_election__gives_way(const struct jsl_election *e);
/* When it stops giving way, or NEVER. */
uint64_t jsl_election__way_deadline(const struct jsl_election *e);
/* Gossip says that node @id leads. */
void jsl_election__named(struct jsl_election *e, uint64_t id);
/* Handles a message of a voter that has another list. */
void jsl_election__other_voters(struct jsl_election *e,
				const struct jsl_election_message *m,
				enum jsl_election__list list);
/* Handles a message for a node that has no list. Returns true if it was about one. */
bool jsl_election__without_list(struct jsl_election *e,
				const struct jsl_election_message *m);
/* Tells @to this voter's list, its promise, and its leader. */
void jsl_election__tell_voters(struct jsl_election *e, uint64_t to);

/* adopt.c: L20 to L22 */
/* The list of the sender of @m, compared with that of this node. */
enum jsl_election__list jsl_election__compare_list(const struct jsl_election *e,
						   const struct jsl_election_message *m);
void jsl_election__take_list(struct jsl_election *e, const struct jsl_voter_list *l,
			     bool own);
/* Drops the promise, and all that is known of epochs and of the voters. */
void jsl_election__forget(struct jsl_election *e);

/* move_record.c: R15, also for lib/node */
/* True if the epochs go on when all voters are stopped and change from the list @old to
 * the list @new. */
bool jsl_election__may_move(const uint64_t *old, size_t n_old, const uint64_t *new,
			    size_t n_new);
/* Moves the record @r to the list @new, whose hash is @config_hash. */
void jsl_election__move_record(struct jsl_election_record *r, const uint64_t *new,
			       size_t n_new, const uint8_t config_hash[32]);

/* lease.c: phase 3 */
void jsl_election__establish(struct jsl_election *e, uint64_t epoch);
void jsl_election__heartbeat_to(struct jsl_election *e, uint64_t to);
void jsl_election__heartbeat_receive(struct jsl_election *e,
				     const struct jsl_election_message *m);
void jsl_election__ack_receive(struct jsl_election *e,
			       const struct jsl_election_message *m, size_t from);
void jsl_election__lead_advance(struct jsl_election *e);
/* The list of voters has changed. */
void jsl_election__lead_again(struct jsl_election *e);
/* When the leader stops if no more acks come. */
uint64_t jsl_election__lead_end(const struct jsl_election *e);
uint64_t jsl_election__lead_deadline(const struct jsl_election *e);
/* R8, R9: stops leading this epoch for ever, and tells the others. */
void jsl_election__step_down(struct jsl_election *e);
/* R9: 0, -EINVAL or -EAGAIN. */
int jsl_election__transfer_check(const struct jsl_election *e, uint64_t to,
				 uint64_t now_us);
void jsl_election__transfer(struct jsl_election *e, uint64_t to);
void jsl_election__release_receive(struct jsl_election *e,
				   const struct jsl_election_message *m);
/* For a node without a vote. */
void jsl_election__watch_start(struct jsl_election *e);
void jsl_election__watch_receive(struct jsl_election *e,
				 const struct jsl_election_message *m);
void jsl_election__watch_advance(struct jsl_election *e);
uint64_t jsl_election__watch_deadline(const struct jsl_election *e);
/* R18: true if the durable record is enough to answer @m, a heartbeat or an ack. */
bool jsl_election__needs_no_save(const struct jsl_election *e,
				 const struct jsl_election_message *m);
/* Sends the next heartbeat, if it is due. */
void jsl_election__beat_advance(struct jsl_election *e);
/* R13 */
void jsl_election__evidence_advance(struct jsl_election *e);
uint64_t jsl_election__evidence_deadline(const struct jsl_election *e);
void jsl_election__refused(struct jsl_election *e, const struct jsl_election_event *ev);

/* election.c */
/* The invariants that hold after every step. */
bool jsl_election__check(const struct jsl_election *e);

/* For lib/cluster: */
/* L10: whether the disk takes longer than a heartbeat now. */
void jsl_election__set_slow_disk(struct jsl_election *e, bool slow);
/*
 * A step that gives this node another list of voters (L20). @own: it has the list from
 * its own journal; otherwise a leader stops to lead. The update is like that of
 * jsl_election_step().
 */
void jsl_election__adopt(struct jsl_election *e, uint64_t now_us,
			 const struct jsl_voter_list *l, bool own,
			 struct jsl_election_update *ret_up);
/* The same for a node that turns to another cluster: it drops its promise and all epochs
 * that it knows (L28, L29). */
void jsl_election__start_over(struct jsl_election *e, uint64_t now_us,
			      const struct jsl_voter_list *l,
			      struct jsl_election_update *ret_up);
/* Writes @boot into the id of the new record @r. */
void jsl_election__date_record(struct jsl_election_record *r, uint64_t boot);
/* L29; before START. */
void jsl_election__forbid_bootstrap(struct jsl_election *e);
/*
 * R18: a step while the record of the last update is being saved. It only keeps a lease
 * alive. The messages of that update stay valid, and the new update needs no save. @m: a
 * message, or NULL for a timer. Returns false, and does nothing, if @m has to wait.
 */
bool jsl_election__step_unsaved(struct jsl_election *e, uint64_t now_us,
				const struct jsl_election_message *m,
				struct jsl_election_update *ret_up);
uint64_t jsl_election__deadline_unsaved(const struct jsl_election *e, uint64_t now_us);
/* The newer list that the message of the last step told of, or NULL. Its voters have no
 * addresses. */
const struct jsl_voter_list *jsl_election__newer(const struct jsl_election *e);
/* L21: true if a majority of the voters has acknowledged a heartbeat that this leader
 * sent after it had adopted its list. */
bool jsl_election__rests_on_list(const struct jsl_election *e);
/* L41: true if @id is a voter whose record in the life @boot has not passed R12 and R17.
 */
bool jsl_election__is_unchecked(const struct jsl_election *e, uint64_t id, uint64_t boot);
/* This node has no vote, but its directory has @r (copied) from another list. */
void jsl_election__set_former(struct jsl_election *e,
			      const struct jsl_election_record *r);
/* A step that sends the list of voters to @id, which may not know that it has a vote. */
void jsl_election__send_list(struct jsl_election *e, uint64_t now_us, uint64_t id,
			     struct jsl_election_update *ret_up);
/* R9: a step in which this node stops leading, and names no successor. */
void jsl_election__resign(struct jsl_election *e, uint64_t now_us,
			  struct jsl_election_update *ret_up);
/* How many voters of @l follow this leader, itself included. */
size_t jsl_election__n_following(const struct jsl_election *e,
				 const struct jsl_voter_list *l);

#endif
