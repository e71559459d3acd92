/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_STORE_STORE_H
#define JSL_STORE_STORE_H

/*
 * The store of a peer: jobs, functions and keys (rules S in doc/protocols.md). It is a
 * state on the journal (jsl/journal.h) and a service at the leader (jsl/service.h).
 *
 *	asker --Question--> session --Command--> journal --> state of each voter
 *	      <---Answer---    |  ^----------------------------'
 *	                       '--> work queue, and Read to the workers
 *
 * The store does no I/O, reads no clock and draws no random number. It acts through
 * struct jsl_store_io, which lib/app/peer/store.c implements with a node and tests/sim in
 * virtual time. After each call, set a timer to its deadline.
 */

#include <jsl/journal.h>
#include <jsl/service.h>

#include "app/store/codec.h"

struct jsl_store;

/** These do what their namesakes of a node do. They must not call back into the store. */
struct jsl_store_io {
	int (*append)(void *arg, struct jsl_blob *data);
	void (*ask)(void *arg, struct jsl_blob *data);
	void (*tell)(void *arg, uint64_t session, uint64_t to, struct jsl_blob *data);
	bool (*claim)(void *arg, uint64_t session, uint32_t share);
	void (*queue)(void *arg, uint64_t session, const struct jsl_queue_message *m);
	struct jsl_queue_leader_stats (*queue_stats)(void *arg);
	/* If @run runs here, set epoch, attempt, compiled and all output so far
	 * (borrowed). Then call jsl_store_output_changed() once, when any of it has
	 * changed. */
	void (*output)(void *arg, struct jsl_queue_id run, Store__Output *ret_output);
	/* True if all voters know @format. Older ones cannot be added from then on. */
	bool (*use_format)(void *arg, uint32_t format);
	uint64_t (*lease_ms)(void *arg); /* the present one (R18) */
};

struct jsl_store_opts {
	const struct jsl_store_io *io; /* borrowed; outlives the store */
	void *arg;
	uint64_t max_bytes; /* S15 */
	uint64_t keep_ms;   /* for jobs that name no time */
	uint64_t seed;	    /* for hash tables */
	/* Names the clock of now_us: it is equal after a restart of this voter only if
	 * that clock has gone on. 0: unknown. */
	uint64_t clock;
};

struct jsl_store_time {
	uint64_t now_us;  /* never decreases */
	uint64_t wall_ms; /* since 1970; for people (S5) */
};

/** Returns an empty store (given), or NULL without memory. */
struct jsl_store *jsl_store_new(const struct jsl_store_opts *opts);
void jsl_store_free(struct jsl_store *s);

/**
 * 0, or why the peer must stop: -ENOMEM; JSL_E_VERSION for a command or snapshot of a
 * later release (S17); JSL_E_CORRUPT. From then on the store does nothing.
 */
int jsl_store_error(const struct jsl_store *s);

/** The format of the state; it only grows. Voters must know it (S17). */
uint32_t jsl_store_format(const struct jsl_store *s);

/** The callbacks of struct jsl_node_journal. */
void jsl_store_apply(struct jsl_store *s, struct jsl_store_time t,
		     const struct jsl_node_entry *entry);
struct jsl_blob *jsl_store_save(struct jsl_store *s);
/** Writes @bytes more. Returns true when @snapshot is complete. */
bool jsl_store_fill(struct jsl_store *s, struct jsl_blob *snapshot, size_t bytes);
void jsl_store_load(struct jsl_store *s, const struct jsl_blob *snapshot);

/** Takes an event of the node's option on_service. */
void jsl_store_event(struct jsl_store *s, struct jsl_store_time t,
		     const struct jsl_service_event *ev);

/** When to call jsl_store_timer(), as now_us; UINT64_MAX: never. */
uint64_t jsl_store_deadline(const struct jsl_store *s);
void jsl_store_timer(struct jsl_store *s, struct jsl_store_time t);

/** At a worker: see jsl_store_io.output. */
void jsl_store_output_changed(struct jsl_store *s, struct jsl_queue_id run);
/** At a worker: why it can run no programs (copied); "": it can. */
void jsl_store_set_unfit(struct jsl_store *s, const char *why);

struct jsl_store_stats {
	/* now, at each voter */
	uint64_t jobs, unfinished, functions, keys, bytes, max_bytes;
	/* so far, as the leader */
	uint64_t accepted, ended, calls, evicted, refused_quota, refused_full;
};

struct jsl_store_stats jsl_store_stats(const struct jsl_store *s);

/** Checks the invariants by assert(), in linear time. */
void jsl_store_check(const struct jsl_store *s);

#endif
