/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_JOURNAL_INT_H
#define JSL_JOURNAL_INT_H

/*
 * The state of a journal, and the functions that its files share.
 *
 *	journal.c        events, updates, invariants
 *	submit.c         gives the appends of this voter to its leader
 *	lead.c   a leader: fetches what it lacks, opens the journal, commits,
 *	                 changes the voters
 *	states.c         what a leader concludes from the states of the voters
 *	follow.c         a voter: takes entries, stores, acknowledges and applies them
 *	history.c        the id of the history, and when a voter is bound to it
 *	peers.c          the other nodes
 *	transfer.c       sends entries or a snapshot to another voter
 *	appends.c        what this voter appends: each append is applied once
 *	messages.c       the messages of a step
 *	entries.c        the log in memory
 *
 * Calls go down this list.
 *
 * applied <= committed <= matched <= last, and durable <= last. A leader's matched is
 * its committed while it may still fetch entries (L3), and its last afterwards.
 */

#include "journal/journal.h"

/* L11: a leader hands over at most once in this time. */
#define JSL_JOURNAL_HEIR_US UINT64_C(10000000)
/* L15: so long after a snapshot, only a full log causes the next one. */
#define JSL_JOURNAL_SNAPSHOT_US UINT64_C(2000000)
/* Entries of one APPEND. */
#define JSL_JOURNAL_APPENDS_MAX 64
/* Time until the next try after a shortage of memory. */
#define JSL_JOURNAL_RETRY_US UINT64_C(10000)
/* All voters, this node, its leader, one that may become a voter, and one that was one.
 */
#define JSL_JOURNAL_PEERS_MAX (JSL_ELECTION_VOTERS_MAX + 4)
/* An entry counts for so many bytes more than its data. */
#define JSL_JOURNAL_ENTRY_COST 64

/* The log. Entry i is at slots[first + i - base.index - 1]. */
struct jsl_journal__entries {
	struct jsl_journal_position base; /* the entry before the first one */
	uint64_t base_end;		  /* bytes of the log up to there */
	struct jsl_journal_entry *slots;
	size_t first, n, cap;
};

/* A snapshot that is being sent or received. */
struct jsl_journal__transfer {
	struct jsl_journal_snapshot snapshot; /* owns its data */
	uint64_t done;			      /* bytes */
};

/* Another node. This one has an entry too, whose links are never up. */
struct jsl_journal__peer {
	uint64_t id;
	bool up; /* the link */
	/* what it has said in the epoch of this leader */
	uint64_t stated; /* the epoch of its last STATE; 0: none on this link */
	bool lacking, used, wants, accepted, restored;
	bool knows_ids, bound; /* L26; a node that knows no ids is bound to 0 */
	uint64_t history, format;
	bool lost; /* L30: it was lacking when a loss opened the journal, and still is */
	bool cleared;  /* L14: it was told that it lacks nothing */
	uint64_t list; /* the number of its list of voters */
	struct jsl_journal_position runs[JSL_JOURNAL_RUNS_MAX];
	size_t n_runs;
	uint64_t acked; /* L7: the end of its log that it has acknowledged */
	/* what this node sends to it */
	bool sending;
	bool greeted;	   /* with one message at least */
	uint64_t next;	   /* the next entry */
	uint64_t heard;	   /* what it has confirmed as durable */
	uint64_t received; /* what has reached it, for the window */
	uint64_t told;	   /* the committed index that it knows */
	struct jsl_journal__transfer transfer;
	uint64_t heard_offset;
};

enum jsl_journal__phase {
	JSL_JOURNAL__FOLLOW,
	JSL_JOURNAL__COLLECT, /* L3: a leader that waits for STATE */
	JSL_JOURNAL__FETCH,   /* L3: it fetches entries from `source` */
	JSL_JOURNAL__OPENING, /* OPEN is appended, but not committed */
	JSL_JOURNAL__OPENED
};

/* An append of this voter that has not been applied. */
struct jsl_journal__append {
	struct jsl_journal__append *next;
	uint64_t number;
	struct jsl_blob *data;
};

/* L25 */
struct jsl_journal__marks {
	struct jsl_journal_mark of[JSL_ELECTION_VOTERS_MAX];
	size_t n;
};

struct jsl_journal {
	uint64_t id, boot;
	uint64_t new_history, format;
	bool accepts; /* L30: it was started with an accepted loss */
	/* the list that this node has adopted, and the last one that it has applied */
	struct jsl_voter_list voters, logged;
	uint64_t learner;		/* a node that may become a voter; 0: none */
	size_t n_voters, n_peers, self; /* the voters come first */
	struct jsl_journal__peer peers[JSL_JOURNAL_PEERS_MAX];
	struct jsl_journal_limits limits;
	uint64_t now_us, act_until_us;

	struct jsl_journal__entries log;
	uint64_t history; /* L26: the id of the log; final once the record is bound */
	uint64_t found_history; /* at the start: the id that the files have */
	struct jsl_election_leader
		promise;    /* L1: the only leader that this voter obeys */
	uint64_t promised;  /* the epoch that it has promised, durably */
	uint64_t matched;   /* L8: the log equals that of the leader up to here */
	uint64_t committed; /* as far as this node knows */
	uint64_t applied;
	uint64_t opened; /* the newest epoch whose OPEN this node has applied */
	struct jsl_journal__marks marks;

	/* the disk */
	bool failed;
	uint64_t durable; /* the entries up to here are on the disk */
	uint64_t written; /* and up to here have been given to it */
	uint64_t writing; /* the end of the write under way, or 0 */
	uint64_t valid;	  /* the entries after this one have been replaced since */
	bool recording;
	bool record_again; /* the disk may differ from `recorded` */
	/* wanted, on its way to the disk, and there */
	struct jsl_journal_record record, to_record, recorded;
	struct jsl_journal_snapshot store; /* on its way to the disk; owns its data */
	bool store_begun;
	bool restart;			  /* the log begins anew after it */
	struct jsl_journal_snapshot save; /* asked for: index 0: none; without data */
	uint64_t saved_end;  /* bytes of the log up to the last snapshot on the disk */
	uint64_t saved_size; /* bytes of that snapshot */
	uint64_t saved_us;   /* when it became durable */

	/* as a voter of another leader */
	bool stated;		 /* STATE was sent, and no ENTRIES have fitted since */
	bool caught_up;		 /* on this link it has once had all that was committed */
	uint64_t acked;		 /* the last ACK */
	uint64_t acked_received; /* what it said of entries that have come */
	bool acked_lacking;	 /* what it said */
	uint64_t acked_list;
	uint64_t acked_offset;
	uint64_t
		whole_at; /* L13: the voter is whole when it has this entry; 0: unknown */
	struct jsl_journal__transfer receiving;

	/* as the leader */
	enum jsl_journal__phase phase;
	uint64_t epoch;	     /* in which it leads */
	uint64_t open_index; /* of its OPEN */
	bool wants_change;   /* of the voters */
	uint64_t change;     /* the index of the last one that it has appended */
	uint64_t got;	     /* FETCH: the log equals that of the source up to here */
	uint64_t fetched, fetched_offset;   /* what it has confirmed of that */
	size_t source;			    /* FETCH: the voter with the best log */
	struct jsl_journal_position target; /* and its last entry */
	uint64_t heir_us;		    /* hands over again after this time */

	/* appends of this voter, in the order of their numbers */
	struct jsl_journal__append *appends, **appends_end;
	uint64_t appends_bytes;
	uint64_t number; /* of the last one */
	struct jsl_journal__append
		*unsent;     /* the first one that this leader has not got */
	uint64_t sent_bytes; /* of those that it has */
	struct jsl_journal_entry to_append[JSL_JOURNAL_APPENDS_MAX];

	/* the update that the step builds */
	struct jsl_journal_update up;
	bool more;    /* there was no room: step again at once */
	bool starved; /* there was no memory: step again soon */
	size_t n_messages, cap_messages;
	struct jsl_journal_message messages[]; /* cap_messages of them */
};

static inline bool jsl_journal__leads(const struct jsl_journal *j)
{
	return j->phase != JSL_JOURNAL__FOLLOW;
}

static inline bool jsl_journal__is_voter(const struct jsl_journal *j)
{
	return j->self < j->n_voters;
}

/* What an append takes of the limits. */
static inline uint64_t jsl_journal__append_cost(const struct jsl_journal__append *a)
{
	return jsl_blob_len(a->data) + JSL_JOURNAL_ENTRY_COST;
}

/* entries.c */
void jsl_journal__entries_deinit(struct jsl_journal__entries *l);
struct jsl_journal_position jsl_journal__last(const struct jsl_journal__entries *l);
const struct jsl_journal_entry *jsl_journal__at(const struct jsl_journal__entries *l,
						uint64_t index);
/* The epoch of the entry at @index, from the base to the last one; otherwise 0. */
uint64_t jsl_journal__epoch_at(const struct jsl_journal__entries *l, uint64_t index);
/* Appends a copy of @e. Returns 0 or -ENOMEM. */
int jsl_journal__push(struct jsl_journal__entries *l, const struct jsl_journal_entry *e);
void jsl_journal__set_again(struct jsl_journal__entries *l, uint64_t index);
/* Removes all entries after @last. */
void jsl_journal__truncate(struct jsl_journal__entries *l, uint64_t last);
/* Forgets the entries up to @index. */
void jsl_journal__trim(struct jsl_journal__entries *l, uint64_t index);
/* Forgets all entries. The next one follows @at. */
void jsl_journal__reset(struct jsl_journal__entries *l, struct jsl_journal_position at);
/* The bytes of the log up to the entry at @index. */
uint64_t jsl_journal__end(const struct jsl_journal__entries *l, uint64_t index);
/* How many entries from @from to @to have at most @max bytes together: at least one if
 * there is one. */
size_t jsl_journal__batch(const struct jsl_journal__entries *l, uint64_t from,
			  uint64_t to, uint64_t max);
/* The last positions of the newest epochs up to @last, newest first. */
size_t jsl_journal__runs(const struct jsl_journal__entries *l, uint64_t last,
			 struct jsl_journal_position runs[JSL_JOURNAL_RUNS_MAX]);
/* The last index at which the log has the same epoch as the log with @runs; 0: none. */
uint64_t jsl_journal__match(const struct jsl_journal__entries *l,
			    const struct jsl_journal_position *runs, size_t n);

/* journal.c */
bool jsl_journal__check(const struct jsl_journal *j);

/* messages.c */
struct jsl_journal_message *jsl_journal__message(struct jsl_journal *j,
						 enum jsl_journal_kind kind, uint64_t to);
void jsl_journal__messages_clear(struct jsl_journal *j);

/* peers.c */
/* The index of node @id, or n_peers. */
size_t jsl_journal__index(const struct jsl_journal *j, uint64_t id);
/* Puts the peers in order after a change. */
void jsl_journal__arrange(struct jsl_journal *j);
void jsl_journal__set_voters(struct jsl_journal *j, const struct jsl_voter_list *l);
void jsl_journal__set_learner(struct jsl_journal *j, uint64_t id);
/* Another voter may have told the list before its entry came. */
void jsl_journal__peers_advance(struct jsl_journal *j);

/* appends.c */
int jsl_journal__append(struct jsl_journal *j, const struct jsl_journal_event *ev);
/* Notes that @e is applied. Returns false if the same append was applied before. */
bool jsl_journal__mark(struct jsl_journal *j, const struct jsl_journal_entry *e);
/* Own appends up to the mark have been applied. */
void jsl_journal__appends_settle(struct jsl_journal *j);
void jsl_journal__appends_deinit(struct jsl_journal *j);
/* The leader may have lost what it got: all appends are sent again. */
void jsl_journal__appends_restart(struct jsl_journal *j);

/* submit.c */
/* To the own log, if this voter leads. */
void jsl_journal__submit_here(struct jsl_journal *j);
/* To another leader, after what there is to acknowledge. */
void jsl_journal__submit_there(struct jsl_journal *j);

/* history.c */
/* The log gets the id @history, and loses its entries if they have another one. Returns
 * false if this voter is bound to another id. */
bool jsl_journal__take_history(struct jsl_journal *j, uint64_t history);
/* An entry of the log's history is committed. */
void jsl_journal__bind(struct jsl_journal *j);
/* Entries after @last are about to be replaced. A write under way stores the old ones. */
void jsl_journal__forget_after(struct jsl_journal *j, uint64_t last);
void jsl_journal__doubt_list(struct jsl_journal *j);
void jsl_journal__start_over(struct jsl_journal *j);

/* states.c */
/* True if @p has told its state in the epoch of this leader, and is of its history. */
bool jsl_journal__has_stated(const struct jsl_journal *j,
			     const struct jsl_journal__peer *p);
/* L14: no voter that answers has ever stored an entry. */
bool jsl_journal__is_first_use(const struct jsl_journal *j);
/* A voter has something to append. */
bool jsl_journal__is_wanted(const struct jsl_journal *j);
enum jsl_journal__basis {
	JSL_JOURNAL__TOO_FEW,
	JSL_JOURNAL__WHOLE,  /* one of the states has all that was committed */
	JSL_JOURNAL__BY_LOSS /* L30 */
};
/* L3: whether the states are enough to open the journal. */
enum jsl_journal__basis jsl_journal__basis(const struct jsl_journal *j);
/* The voter with the best log, or this one, and the history that the journal opens in. */
size_t jsl_journal__find_best(const struct jsl_journal *j, uint64_t *ret_history);

/* follow.c */
void jsl_journal__promised(struct jsl_journal *j, struct jsl_election_leader promise);
/* This node without a vote follows another leader. */
void jsl_journal__watched(struct jsl_journal *j, struct jsl_election_leader leader);
/* L13: false if what this node says does not count. */
bool jsl_journal__counts(const struct jsl_journal *j);
void jsl_journal__state_advance(struct jsl_journal *j);
int jsl_journal__entries_receive(struct jsl_journal *j,
				 const struct jsl_journal_message *m);
int jsl_journal__snapshot_receive(struct jsl_journal *j,
				  const struct jsl_journal_message *m);
void jsl_journal__commit(struct jsl_journal *j, uint64_t committed);
void jsl_journal__disk_advance(struct jsl_journal *j);
void jsl_journal__written(struct jsl_journal *j);
void jsl_journal__stored(struct jsl_journal *j);
void jsl_journal__install_advance(struct jsl_journal *j);
/* The link on which a snapshot may have come is down. */
void jsl_journal__link_lost(struct jsl_journal *j);
void jsl_journal__saved(struct jsl_journal *j, uint64_t index, struct jsl_blob *data);
/* L7: the entries up to here are on this disk, and equal those of the leader. */
uint64_t jsl_journal__safe(const struct jsl_journal *j);

/* transfer.c */
/* Begins to send the log to @p, after the entry @after. */
void jsl_journal__send_from(struct jsl_journal__peer *p, uint64_t after);
void jsl_journal__send_stop(struct jsl_journal__peer *p);
void jsl_journal__send_advance(struct jsl_journal *j);
/* @p has confirmed the entries up to m->last, and m->offset bytes of a snapshot. */
void jsl_journal__send_heard(struct jsl_journal__peer *p,
			     const struct jsl_journal_message *m);
/* For all that wait for a snapshot: @s is new. */
void jsl_journal__send_snapshot(struct jsl_journal *j,
				const struct jsl_journal_snapshot *s);
/* True if another voter needs a snapshot. */
bool jsl_journal__send_wants(const struct jsl_journal *j);

/* lead.c */
void jsl_journal__lead(struct jsl_journal *j, uint64_t epoch);
void jsl_journal__resign(struct jsl_journal *j);
void jsl_journal__state_receive(struct jsl_journal *j, struct jsl_journal__peer *p,
				const struct jsl_journal_message *m);
void jsl_journal__ack_receive(struct jsl_journal *j, struct jsl_journal__peer *p,
			      const struct jsl_journal_message *m);
/* L17: bytes of the log that are not committed, or not on the disk of this leader. */
uint64_t jsl_journal__waiting(const struct jsl_journal *j);
/* L4: a leader may append now. */
bool jsl_journal__may_append(const struct jsl_journal *j);
/* L4. Returns 0, -EAGAIN or -ENOMEM. */
int jsl_journal__lead_append(struct jsl_journal *j, const struct jsl_journal_entry *e);
/* L21. Returns 0, -EAGAIN or -ENOMEM. */
int jsl_journal__change(struct jsl_journal *j, const struct jsl_voter_list *l);
void jsl_journal__lead_advance(struct jsl_journal *j);

#endif
