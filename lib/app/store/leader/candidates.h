/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_STORE_LEADER_CANDIDATES_H
#define JSL_STORE_LEADER_CANDIDATES_H

/*
 * A revision that workers start before it is committed (S40, W14). This module connects
 * the core in model/rollout.h with the workers' messages, and keeps what they report for
 * the user.
 */

#include "app/store/leader/io.h"
#include "app/store/state/state.h"

#define JSL_STORE_CANDIDATE_OUTPUT_MAX (64u << 10) /* the last bytes of the output */

/* A version and its function's settings, as they will be after a change. */
struct jsl_store_revision {
	Store__Version meta;
	const Store__Request *request;
	const struct jsl_state_owner *owner;
	const Store__Settings *settings;
	const Store__Volume *volume; /* NULL: none. Its id is 0 until it has a record */
	uint64_t replaces; /* the number of the version whose calls it takes over, or 0 */
	bool only_if_serving; /* see struct jsl_rollout_opts */
};

struct jsl_store_candidate {
	uint64_t id;
	struct jsl_rollout core;
	Store__Endpoint *endpoint; /* owned */
	struct jsl_blob *spec;
	uint64_t replaces;
	uint64_t created_ms; /* since 1970 */
	/* The first failure: its encoded result, or NULL, and its worker. */
	struct jsl_blob *failure;
	uint64_t failed_worker;
	char warning[JSL_STORE_TEXT_MAX];  /* of a ready worker, or "" */
	char obstacle[JSL_STORE_TEXT_MAX]; /* why a worker has dropped out, or "" */
	struct jsl_store_candidate_output {
		uint64_t worker; /* only one worker's lines are kept */
		uint8_t *text;
		size_t len;
		uint64_t end; /* the offset after the last byte */
	} output;
};

/** True if @revision is a handler or a server that may have instances. */
bool jsl_store__has_instances(const struct jsl_store_revision *revision);

/** Adds the workers to @to that could host @revision if they had its volume. */
void jsl_store__add_hosts(struct jsl_store *s, const struct jsl_store_revision *revision,
			  struct jsl_rollout *to);

/** Returns a candidate (given) that no worker knows yet, or NULL without memory. */
struct jsl_store_candidate *
jsl_store__candidate_new(struct jsl_store *s, const struct jsl_store_revision *revision);
void jsl_store__candidate_free(struct jsl_store_candidate *c);
/** True if the instances of @a can stand for those of @b. */
bool jsl_store__candidate_equals(const struct jsl_store_candidate *a,
				 const struct jsl_store_candidate *b);

/** Sends the offers that are due. Call this after each event of c->core. */
void jsl_store__candidate_offer(struct jsl_store *s, struct jsl_store_candidate *c);
/** Tells the workers to stop the instances of @c, unless they have adopted them. */
void jsl_store__candidate_withdraw(struct jsl_store *s,
				   const struct jsl_store_candidate *c);
void jsl_store__candidate_report(struct jsl_store *s, struct jsl_store_candidate *c,
				 uint64_t worker, const Store__CandidateReport *report);

/** The output after the offset @since (borrowed), as far as it is kept. */
ProtobufCBinaryData jsl_store__candidate_output(const struct jsl_store_candidate *c,
						uint64_t since);

#endif
