/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_STORE_LEADER_OUTBOX_H
#define JSL_STORE_LEADER_OUTBOX_H

/*
 * The leader's commands from their append until they are applied. The outbox takes every
 * command, so an END is never refused. It lasts for the epoch, because a command may
 * outlive its session.
 *
 * S1. Commands are applied in their order, or never if the epoch ends first. Each carries
 * the epoch of its leader, and counts only in an entry of that epoch.
 *
 * S5. Store time runs with the leader's monotonic clock. A new leader continues from the
 * time of the last command, plus the age of that command. So no delay and no keep_ms ends
 * early. While jobs, files or reserved names are stored, the leader appends a command at
 * least once a minute.
 *
 * S17. When all voters know a newer format, the leader appends FORMAT. It uses the fields
 * of that format only in later commands.
 */

#include "app/store/leader/accounts.h"

/* With more bytes than this in the outbox, the leader accepts and starts no job. */
#define JSL_STORE_BACKLOG_MAX (32u << 20)

/* The leader's notes on a command, until it is applied. */
struct jsl_store_context {
	struct jsl_key waiter; /* the RPC that gets the reply; zero: none */
	uint64_t reserved;     /* bytes by which the command may grow the state (S15) */
	bool catalog;	       /* those bytes are for a function or an API key */
	uint64_t row_cost;     /* the part of those bytes that is for a row (S33) */
	uint64_t owner;	       /* whose room they need (S22) */
	bool only_files;       /* the owner is charged only for `files` */
	struct jsl_store_account *account; /* SUBMIT: the account that counts the job */
	struct jsl_key id;		   /* SUBMIT, PUT_FUNCTION: the id in the RPC */
	struct jsl_files_usage files;	   /* FILE, END: its new listings */
};

struct jsl_store_outbox {
	uint64_t epoch;
	uint64_t last_ticket;
	uint64_t done_ticket;	   /* no command up to it is in the outbox */
	uint64_t last_file_ticket; /* of the last FILE, or END with outputs */
	uint64_t zero_ms;	   /* now_us / 1000 at store time 0; it may wrap */
	uint64_t appended_at;	   /* the time of the last command */
	struct jsl_list sent;	   /* commands that the journal has */
	struct jsl_list unsent;	   /* commands that wait for it */
	uint64_t bytes, sent_bytes;
	uint64_t reserved, catalog_reserved, row_cost; /* sums over the contexts */
	struct jsl_files_usage files;		       /* likewise */
	uint32_t format;  /* of the last FORMAT that was appended, or 0 */
	bool node_joined; /* a node has connected since the last command */
};

/** Begins @epoch with an empty outbox, and continues store time. */
void jsl_store__outbox_begin(struct jsl_store *s, uint64_t epoch);
/** Drops all commands, because their epoch has ended. */
void jsl_store__outbox_clear(struct jsl_store *s);

/** Sets the epoch, ticket and times of @c, and appends it. @context may be NULL. */
void jsl_store__append(struct jsl_store *s, Store__Command *c,
		       const struct jsl_store_context *context);

/** True if the outbox has a SUBMIT or a PUT_FUNCTION with @id. */
bool jsl_store__is_submitting(const struct jsl_store *s, const uint8_t *id);

/**
 * Each voter calls this after it has applied @c. Returns the context, or zeros if @c is
 * not of this session.
 */
struct jsl_store_context jsl_store__applied(struct jsl_store *s, const Store__Command *c);

/**
 * Raises the store to the newest format that all voters know, unless it has @needed
 * already. Returns true if the next command may use the fields of @needed.
 */
bool jsl_store__raise_format(struct jsl_store *s, uint32_t needed);

/** Appends FORMAT and TIME when they are due, and passes commands to the journal. */
void jsl_store__outbox_advance(struct jsl_store *s);
uint64_t jsl_store__outbox_due(const struct jsl_store *s);

#endif
