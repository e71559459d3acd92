/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_STORE_STORE_H
#define JSL_STORE_STORE_H

/*
 * The store of a peer: jobs, functions and API keys (rules S in doc/protocols.md). It is
 * a state on the journal (jsl/journal.h) and a service at the leader (jsl/service.h).
 *
 *	client --request--> session --Command--> journal --> state of each voter
 *	       <--reply----    |  ^----------------------------'
 *	                       '--> work queue, and Read to the workers
 *
 * The store does no I/O, reads no clock and draws no random number. It acts through
 * struct jsl_store_io, which lib/app/peer/store.c implements with a node and tests/sim in
 * virtual time. After each call, set a timer to its deadline.
 */

#include <jsl/journal.h>
#include <jsl/service.h>

#include "app/files/keeper.h"
#include "app/files/registrar.h"
#include "app/store/client/catalog.h"

struct jsl_store;

/** The actions of the store. They must not call back into it. */
struct jsl_store_io {
	/* These are like jsl_node_append(), jsl_service_ask(), jsl_service_tell(),
	 * jsl_service_claim() and jsl_service_queue(). */
	int (*append)(void *arg, struct jsl_blob *data);
	void (*send_to_leader)(void *arg, struct jsl_blob *data);
	void (*send)(void *arg, uint64_t session, uint64_t to, struct jsl_blob *data);
	bool (*claim)(void *arg, uint64_t session, uint32_t share);
	void (*queue)(void *arg, uint64_t session, const struct jsl_queue_message *m);
	struct jsl_queue_leader_stats (*queue_stats)(void *arg);
	/* If this worker executes @run, sets epoch, attempt, compiled and all output so
	 * far (borrowed). It later calls jsl_store_output_changed() once, when one of
	 * these has changed. */
	void (*output)(void *arg, struct jsl_queue_id run, Store__Output *ret_output);
	/* True if all voters know @format. From then on, no older voter can be added. */
	bool (*use_format)(void *arg, uint32_t format);
	uint64_t (*lease_ms)(void *arg);	       /* the present lease (R18) */
	bool (*has_worker)(void *arg, uint64_t needs); /* like jsl_node_has_worker() */
	/* Like jsl_service_approve_change(). The files allow that change (F3). */
	void (*approve_change)(void *arg, uint64_t session, uint64_t change);
};

struct jsl_store_opts {
	const struct jsl_store_io *io; /* borrowed; outlives the store */
	void *arg;
	uint64_t max_bytes; /* the capacity (S15) */
	uint64_t keep_ms;   /* the default for jobs */
	uint64_t seed;	    /* random; for hash tables, and the ids of scheduled jobs */
	/* The configured limits, for scheduled jobs. Other jobs have their gateway's. */
	struct jsl_limits limits;
	uint32_t stack_mb;
	/* Identifies the clock of now_us. After a restart of this voter it has the same
	 * value only if that clock has kept running. 0: unknown. */
	uint64_t clock;
	struct jsl_files_bounds files; /* all_files and hour_ms: 0 is the default */
	bool accepted_loss;	       /* at this start (L30) */
};

struct jsl_store_time {
	uint64_t now_us;  /* never decreases */
	uint64_t wall_ms; /* since 1970; only for display (S5) and schedules (S30) */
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

/** The state of the listed files. Returns false, and sets zeros, outside a session. */
bool jsl_store_file_health(const struct jsl_store *s,
			   struct jsl_files_health *ret_health);
/** That state as the leader has last told it, borrowed for the life of @s. */
const struct jsl_files_health *jsl_store_known_file_health(const struct jsl_store *s);
/** At a voter: the keeper of its files, borrowed for the life of @s. */
struct jsl_keeper *jsl_store_keeper(const struct jsl_store *s);

/** At a worker: its copy of the endpoints (W1), borrowed for the life of @s. */
struct jsl_catalog *jsl_store_catalog(const struct jsl_store *s);
/** At a worker: see jsl_store_io.output. */
void jsl_store_output_changed(struct jsl_store *s, struct jsl_queue_id run);
/** At a worker: reports why it cannot run programs (copied); "" means that it can. */
void jsl_store_set_unfit(struct jsl_store *s, const char *why);

struct jsl_store_stats {
	/* the present state, at each voter */
	uint64_t jobs, unfinished, functions, keys, bytes, max_bytes;
	/* counters of its work as the leader */
	uint64_t accepted, retried, ended, calls, evicted, refused_quota, refused_full;
};

struct jsl_store_stats jsl_store_stats(const struct jsl_store *s);

/** Checks the invariants by assert(), in linear time. */
void jsl_store_check(const struct jsl_store *s);

#endif
