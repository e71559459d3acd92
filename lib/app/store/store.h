/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_STORE_STORE_H
#define JSL_STORE_STORE_H

/*
 * The store of a peer: jobs, functions and API keys (rules S in
 * doc/internals/protocols.md). It is a state on the journal (jsl/journal.h) and a service
 * at the leader (jsl/service.h).
 *
 *	client --request--> session --Command--> journal --> state of each voter
 *	       <--reply----    |  ^----------------------------'
 *	                       '--> work queue, and Read to the workers
 *
 * The store does no I/O, reads no clock and draws no random number. It acts through
 * struct jsl_store_io, which lib/app/peer/store.c implements with a node and tests/sim in
 * virtual time. After each call, set a timer to its deadline.
 *
 * The folders are layers. From the lowest to the highest:
 *
 *	model/    messages, and the rules that need no state
 *	client/   sends RPCs, and keeps a node's copies of API keys and endpoints
 *	state/    the tables of the stored objects, and queries on them
 *	objects/  one module for each kind of stored object, and the state machine
 *	leader/   scheduling, quotas, and the commands on their way into the journal
 *	api/      the handlers of the RPCs
 */

#include <jsl/journal.h>
#include <jsl/service.h>

#include "app/files/keeper.h"
#include "app/files/registrar.h"
#include "app/store/client/catalog.h"
#include "app/store/leader/io.h"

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
/** At a voter: lists the secret values (borrowed) of the version @number (S28). */
size_t jsl_store_secrets(const struct jsl_store *s, uint64_t number,
			 const char *ret_values[JSL_SPEC_VARIABLES_MAX]);

/** At a worker: its copy of the endpoints (W1), borrowed for the life of @s. */
struct jsl_catalog *jsl_store_catalog(const struct jsl_store *s);
/** At a worker: see jsl_store_io.output. */
void jsl_store_output_changed(struct jsl_store *s, struct jsl_queue_id run);
/** At a worker: reports why it cannot run programs (copied); "" means that it can. */
void jsl_store_set_unfit(struct jsl_store *s, const char *why);
/** At a worker: reports the problems of its instances (taken) to each leader (W18). */
void jsl_store_set_problems(struct jsl_store *s, Store__FunctionProblems *problems);
/** At a worker: reports its volumes (taken) to each leader, if they have changed (V1). */
void jsl_store_set_disk(struct jsl_store *s, Store__DiskReport *report);
/** At a worker: it has closed the replicated @disk, and no longer reports it. */
void jsl_store_forget_disk(struct jsl_store *s, uint64_t disk);
/** At a worker: sends @lease (borrowed) to the leader, if there is one (O2). */
void jsl_store_request_lease(struct jsl_store *s, Store__DiskLease *lease);
/** At a worker: reports a copy of @checks to each leader, if they have changed (O4). */
void jsl_store_set_checks(struct jsl_store *s, const Store__DiskChecks *checks);
/** At a peer: likewise reports on its machine (M1). */
void jsl_store_set_machine(struct jsl_store *s, const Store__MachineReport *report);
void jsl_store_set_load(struct jsl_store *s, const Store__MachineLoad *load);
/** At a peer: sends @claim (borrowed) to the leader, if there is one (M2). */
void jsl_store_claim(struct jsl_store *s, Store__Claim *claim);

struct jsl_store_stats jsl_store_stats(const struct jsl_store *s);

/** Checks the invariants by assert(), in linear time. */
void jsl_store_check(const struct jsl_store *s);

#endif
