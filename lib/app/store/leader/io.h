/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_STORE_LEADER_IO_H
#define JSL_STORE_LEADER_IO_H

/*
 * The types that a store exchanges with the program that hosts it: callbacks, options,
 * time and statistics. That program includes store.h.
 */

#include <jsl/service.h>
#include <jsl/voters.h>

#include "app/files/bounds.h"
#include "app/store/model/application_conf.h"
#include "app/store/model/codec.h"
#include "app/store/model/rollout.h"

struct jsl_store;

/** An ended run for the log of its function (W17). The pointers are borrowed. */
struct jsl_store_logged_run {
	const Store__Version *version;
	const Store__Job *job;
	uint64_t worker; /* 0: it has not started */
	const struct jsl_result *result;
	bool with_stdout; /* false: its stdout must not be logged */
};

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
	/* Adds each worker that can start candidates of @e (W2) with
	 * jsl_rollout_add_worker(). Returns 0 or -ENOMEM. NULL: there are no such
	 * workers. */
	int (*add_hosts)(void *arg, const Store__Endpoint *e, struct jsl_rollout *to);
	/* Appends @run to the log of its function on this node. May be NULL. */
	void (*log_run)(void *arg, const struct jsl_store_logged_run *run);
	/* Writes a warning to the log of this node. May be NULL. */
	void (*warn)(void *arg, const char *text);
	/* Like jsl_node_change(). May be NULL, together with is_changing_voters. */
	void (*change_voters)(void *arg, enum jsl_node_change change, uint64_t id);
	/* True until that change has ended, for which the voters must catch up (L40). */
	bool (*is_changing_voters)(void *arg);
};

struct jsl_store_opts {
	const struct jsl_store_io *io; /* borrowed; outlives the store */
	void *arg;
	uint64_t id;	    /* of this peer */
	uint64_t max_bytes; /* the capacity (S15) */
	uint64_t keep_ms;   /* the default for jobs */
	uint64_t seed;	    /* random; for hash tables, and the ids of scheduled jobs */
	/* The configured limits, for scheduled jobs. Other jobs have their gateway's. */
	struct jsl_limits limits;
	uint32_t stack_mb;
	struct jsl_application_conf applications; /* for all jobs and calls */
	/* Identifies the clock of now_us. After a restart of this voter it has the same
	 * value only if that clock has kept running. 0: unknown. */
	uint64_t clock;
	struct jsl_files_bounds files; /* all_files and hour_ms: 0 is the default */
	bool accepted_loss;	       /* at this start (L30) */
	uint64_t takeover_ms;	       /* the lease of a replicated disk (O2) */
	const char *default_disk;      /* for new volumes (borrowed), or NULL */
};

struct jsl_store_time {
	uint64_t now_us;  /* never decreases */
	uint64_t wall_ms; /* since 1970; only for display (S5) and schedules (S30) */
};

struct jsl_store_stats {
	/* the present state, at each voter */
	uint64_t jobs, unfinished, functions, keys, bytes, max_bytes;
	/* counters of its work as the leader */
	uint64_t accepted, retried, ended, calls, evicted, refused_quota, refused_full;
};

#endif
