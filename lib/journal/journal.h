/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_JOURNAL_JOURNAL_H
#define JSL_JOURNAL_JOURNAL_H

/*
 * The journal: a log that the voters of a cluster keep together. An entry that is
 * committed survives the loss of any minority of the voters, and all voters apply the
 * same entries in the same order (J1 to J5). The journal elects nobody. It uses the
 * epochs and the promises of the election.
 *
 *	append -> leader's log --ENTRIES--> logs of the voters -> disks
 *	                        <---ACK----
 *	                        committed by a majority -> applied by each voter
 *
 * Like the other cores it does no I/O, reads no clock and draws no random number. The
 * program passes events to jsl_journal_step(), and does what the update says:
 *
 *	1. replace its state by update.load, if there is one
 *	2. apply the entries from apply_from to apply_to
 *	3. send the messages
 *	4. begin to store update.record, update.write and update.store, and step with
 *	   RECORDED, WRITTEN and STORED when they are durable
 *	5. if update.save is set: step with SAVED and a snapshot of the state
 *
 * Links between the leader and a voter are like those of jsl/queue.h: messages arrive
 * once and in order until the link is down. doc/protocols.md has the rules L.
 *
 * The list of voters is in the log, too. When a new list is committed, the update has it.
 * The program lets the election adopt it, and then steps with VOTERS.
 *
 * Source: Ongaro, Ousterhout, "In Search of an Understandable Consensus Algorithm", 2014,
 * for the log; Liskov, Cowling, "Viewstamped Replication Revisited", 2012, for a new
 * leader that fetches what it lacks.
 */

#include <stdbool.h>

#include <jsl/blob.h>
#include <jsl/election.h>
#include <jsl/voters.h>

#include "base/voter_list.h"

struct jsl_journal;

#define JSL_JOURNAL_ENTRY_MAX (8u << 20) /* bytes of an entry */
#define JSL_JOURNAL_RUNS_MAX  64	 /* newest epochs that a STATE lists */
#define JSL_JOURNAL_BATCH_MAX 4096	 /* entries of one message, and of one write */

/** An entry is known by its index and its epoch. Positions are ordered by epoch first. */
struct jsl_journal_position {
	uint64_t epoch;
	uint64_t index; /* from 1, without gaps */
};

/** False for a position that no log has. Only the one before all entries has epoch 0. */
static inline bool jsl_journal_is_position(struct jsl_journal_position p)
{
	return p.index <= INT64_MAX && (p.epoch != 0 || p.index == 0);
}

enum jsl_journal_entry_kind {
	JSL_JOURNAL_OPEN = 1, /* the first entry of each epoch */
	JSL_JOURNAL_DATA,
	JSL_JOURNAL_VOTERS /* data: an encoded list of voters (L19) */
};

struct jsl_journal_entry {
	uint64_t epoch;
	enum jsl_journal_entry_kind kind;
	/* DATA: the voter that appended it, its start number, and the number of its
	 * append. OPEN: number is the id of the history (L26). */
	uint64_t origin, boot, number;
	struct jsl_blob *data; /* DATA, VOTERS */
	/* for the journal only: */
	uint64_t end; /* bytes of the log up to here */
	/* the same append came before: this entry changes nothing, so it is not applied
	 */
	bool again;
};

/** The last append of a voter that has been applied (L25). */
struct jsl_journal_mark {
	uint64_t id, boot, number;
};

/** The state of the program after the entry @at. */
struct jsl_journal_snapshot {
	struct jsl_journal_position at;
	uint64_t history; /* L26 */
	struct jsl_journal_mark marks[JSL_ELECTION_VOTERS_MAX];
	size_t n_marks;
	struct jsl_voter_list voters; /* the last one of the log; n is 0: none */
	struct jsl_blob *data;	      /* NULL: no snapshot */
};

enum jsl_journal_kind {
	/* Voter to leader: what the sender has on its disk. Uses runs, and the fields
	   from list to format. */
	JSL_JOURNAL_STATE = 1,
	/* Leader to voter: send your entries after before.index. */
	JSL_JOURNAL_FETCH,
	/* Uses before (the entry before the first one), entries, last, committed. */
	JSL_JOURNAL_ENTRIES,
	/* Uses last: the sender has the same log up to there. Also lacking, and offset:
	 * the bytes of a snapshot that have arrived. */
	JSL_JOURNAL_ACK,
	/* A part of a snapshot. Uses snapshot without its data, offset, size, part. */
	JSL_JOURNAL_SNAPSHOT,
	/* Voter to leader: append these entries of the sender. */
	JSL_JOURNAL_APPEND,
	/* Leader to voter: you have lost entries that you had acknowledged (L13). */
	JSL_JOURNAL_LOST,
	/* Leader to voter: nobody has ever stored an entry, so you lack none (L14). */
	JSL_JOURNAL_UNUSED
};

/** Fields that a kind does not use are zero. Pointers are borrowed. */
struct jsl_journal_message {
	enum jsl_journal_kind kind;
	uint64_t from, to;
	struct jsl_election_leader
		leader; /* the epoch and the leader that it belongs to */
	struct jsl_journal_position before;
	const struct jsl_journal_entry *entries;
	size_t n_entries;
	uint64_t last;
	uint64_t received; /* ACK: entries that have come, durable or not */
	uint64_t committed;
	/* the last position of each of the newest epochs of the log, newest first */
	struct jsl_journal_position runs[JSL_JOURNAL_RUNS_MAX];
	size_t n_runs;
	uint64_t list; /* STATE, ACK: the number of the list of voters of the sender */
	bool lacking;  /* L13: may lack what it had acknowledged, or has no vote */
	bool used;     /* L14: has ever stored an entry */
	bool wants;    /* L14: has something to append */
	/* L30. STATE: the sender's loss is accepted. ENTRIES: so is that of the receiver.
	 */
	bool accepted;
	bool restored;	  /* L33 */
	bool knows_ids;	  /* L26; false: a node of 0.2 */
	bool bound;	  /* L26 */
	uint64_t format;  /* L34 */
	uint64_t history; /* all kinds: the id of the sender's log */
	struct jsl_journal_snapshot snapshot;
	uint64_t offset, size; /* of a snapshot */
	struct jsl_blob *part;
};

/** What the election's record keeps for the journal. */
struct jsl_journal_record {
	bool used;     /* L14 */
	bool lacking;  /* L13 */
	bool accepted; /* L30: an operator has accepted the loss; only beside lacking */
	bool restored; /* L33: the state is from a backup, and the journal was never open
			*/
	bool bound;    /* L26: an entry of the history is known to be committed */
	uint64_t history; /* its id, if bound */
};

enum jsl_journal_event_type {
	JSL_JOURNAL_EV_TIMER = 1,
	/* leader: what this voter has promised, durably. With the first promise, the
	 * record says that the voter is lacking. */
	JSL_JOURNAL_EV_PROMISE,
	JSL_JOURNAL_EV_WATCH,	  /* leader: this node follows it without a vote */
	JSL_JOURNAL_EV_LEAD,	  /* leader: this node leads, or raised its epoch (R10) */
	JSL_JOURNAL_EV_RESIGN,	  /* this node leads no more */
	JSL_JOURNAL_EV_LINK_UP,	  /* id: the node at the other end */
	JSL_JOURNAL_EV_LINK_DOWN, /* id */
	JSL_JOURNAL_EV_MESSAGE,	  /* message */
	JSL_JOURNAL_EV_APPEND,	 /* data, number: one more than that of the last append */
	JSL_JOURNAL_EV_RECORDED, /* update.record is durable */
	JSL_JOURNAL_EV_WRITTEN,	 /* update.write is durable */
	JSL_JOURNAL_EV_STORED,	 /* update.store is durable */
	JSL_JOURNAL_EV_SAVED,	 /* number: update.save; data: the snapshot, or NULL */
	JSL_JOURNAL_EV_FAILED, /* the disk has failed: this voter acknowledges no more */
	JSL_JOURNAL_EV_VOTERS, /* voters: this node has adopted them, durably */
	JSL_JOURNAL_EV_LEARN,  /* id: the log goes to this node without a vote, too */
	JSL_JOURNAL_EV_CHANGE, /* voters: the next list, to be appended */
	/* The election has dropped its promise and its epochs (L28, L29). Not if bound.
	 */
	JSL_JOURNAL_EV_START_OVER
};

struct jsl_journal_event {
	enum jsl_journal_event_type type;
	uint64_t now_us;
	uint64_t act_until_us; /* all types: when the lease of this leader ends (R4) */
	struct jsl_election_leader leader;
	uint64_t id;
	uint64_t number;
	struct jsl_blob *data; /* borrowed: the journal takes a reference */
	const struct jsl_journal_message *message;
	const struct jsl_voter_list *voters; /* borrowed */
};

/** What to do after a step. Pointers are borrowed until the next step. */
struct jsl_journal_update {
	const struct jsl_journal_message *messages;
	size_t n_messages;
	struct jsl_blob *load; /* NULL: none */
	/* Apply the DATA of these, without those that came before (`again`); 0: none. */
	uint64_t apply_from, apply_to;
	bool record; /* store this record */
	struct jsl_journal_record to_record;
	/* L32: with this record the voter is whole again, and no loss was accepted */
	bool healed;
	/* Store these entries in place of those from write_from on; 0: none. */
	uint64_t write_from, write_to;
	/* Store this snapshot; NULL: none. `restart`: the log begins anew after it. */
	const struct jsl_journal_snapshot *store;
	bool restart;
	uint64_t save; /* make a snapshot of the state after this entry; 0: no */
	uint64_t heir; /* L11: hand the leadership to this voter; 0: no */
	const struct jsl_voter_list *voters; /* committed and to be adopted; NULL: none */
	bool diverged; /* an alarm: this voter has applied what others did not commit */
};

/** Limits in bytes (L17). */
struct jsl_journal_limits {
	uint64_t uncommitted; /* entries that are not committed */
	/* on the way to one voter, in one message and in one write, or one entry */
	uint64_t window;
	uint64_t kept;	/* at most so many stay after a snapshot */
	uint64_t state; /* a snapshot that is received */
};

#define JSL_JOURNAL_LIMITS_INIT           \
	{                                 \
		.uncommitted = 16u << 20, \
		.window = 1u << 20,       \
		.kept = 16u << 20,        \
		.state = 1u << 30,        \
	}

struct jsl_journal_opts {
	uint64_t id, boot;
	const struct jsl_voter_list *voters; /* copied */
	struct jsl_journal_limits limits;
	struct jsl_journal_record record;
	struct jsl_election_leader promise; /* from the election's record */
	uint64_t new_history; /* L26: random; the id if this node begins a history */
	uint64_t format;      /* L34 */
};

/** Returns 0 with *@ret_j (given), or -ENOMEM. */
int jsl_journal_new(struct jsl_journal **ret_j, const struct jsl_journal_opts *opts);
void jsl_journal_free(struct jsl_journal *j);

/**
 * Before the first step: pass on the snapshot on the disk, from which the program has
 * loaded its state, and then the entries after it, in order.
 *
 * Both return 0, or JSL_E_HISTORY: the files and the record have different histories.
 * jsl_journal_restore_entry() may return -ENOMEM.
 */
int jsl_journal_restore_snapshot(struct jsl_journal *j,
				 const struct jsl_journal_snapshot *s);
int jsl_journal_restore_entry(struct jsl_journal *j, const struct jsl_journal_entry *e);

/**
 * Returns 0; -ENOMEM: nothing has changed, and for a MESSAGE its link must be closed;
 * -ENOBUFS for an APPEND: too much waits already (L17); -EMSGSIZE; -EAGAIN for a CHANGE:
 * this node does not lead, or the change before is not complete (L21).
 */
int jsl_journal_step(struct jsl_journal *j, const struct jsl_journal_event *ev,
		     struct jsl_journal_update *ret_up);
uint64_t jsl_journal_deadline(const struct jsl_journal *j);

/** The entry at @index, or NULL. Borrowed until the next step. */
const struct jsl_journal_entry *jsl_journal_entry(const struct jsl_journal *j,
						  uint64_t index);

/** The position of the entry at @index, or of the one before the first one. */
struct jsl_journal_position jsl_journal_position(const struct jsl_journal *j,
						 uint64_t index);

/** The last entry that this voter has, durable or not. */
struct jsl_journal_position jsl_journal_last(const struct jsl_journal *j);
uint64_t jsl_journal_applied(const struct jsl_journal *j);

/** The number of the last append of this voter that has been applied. */
uint64_t jsl_journal_appended(const struct jsl_journal *j);

/**
 * True if node @id gets the log now, but did not when its link came up. Close that link:
 * the next one begins with its state. Ask for each link after VOTERS and LEARN.
 */
bool jsl_journal_misses_link(const struct jsl_journal *j, uint64_t id);

/** How many bytes of the log node @id has not confirmed; UINT64_MAX: it gets none. */
uint64_t jsl_journal_behind(const struct jsl_journal *j, uint64_t id);

/** L13: how many voters may lack entries, while this leader cannot open the journal for
 * that reason; otherwise 0. */
size_t jsl_journal_lacking(const struct jsl_journal *j);

/** What the record says now, or will say. */
struct jsl_journal_record jsl_journal_record(const struct jsl_journal *j);
uint64_t jsl_journal_durable(const struct jsl_journal *j);
enum jsl_node_journal_state jsl_journal_state(const struct jsl_journal *j);

/** L30: writes the voters whose states this leader misses. Returns their number. */
size_t jsl_journal_missing(const struct jsl_journal *j,
			   uint64_t ret_ids[JSL_ELECTION_VOTERS_MAX]);

/** L34: see jsl_node_common_format(). */
uint64_t jsl_journal_common_format(const struct jsl_journal *j);

/** Why node @id cannot become a voter of a state with @format; 0: no reason is known. */
enum jsl_node_change_end jsl_journal_misfit(const struct jsl_journal *j, uint64_t id,
					    uint64_t format);

/** The epoch that this node leads, if it has applied all of the earlier ones; else 0. */
uint64_t jsl_journal_current_epoch(const struct jsl_journal *j);

/** L18: true if this node may answer reads from its state at @now_us. */
bool jsl_journal_may_read(const struct jsl_journal *j, uint64_t now_us,
			  uint64_t lease_end_us);

#endif
