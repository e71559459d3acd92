/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_STORE_STATE_H
#define JSL_STORE_STATE_H

/*
 * All jobs, functions and keys. The state follows from the commands alone, so it is equal
 * at all voters. It reads no clock and no configuration.
 *
 *	state.c        the tables, and what each object costs
 *	apply.c        the commands
 *	snapshot.c     the whole state as bytes
 *	new_history.c  the state of a backup, for a new history
 *
 * After an error the state may be half changed, and can only be freed. The peer then
 * stops, and its next start applies the journal again.
 */

#include "base/map.h"
#include "app/store/codec.h"
#include "app/store/order.h"

/* Bytes that are reserved for the result of each run, and for a job's summary (S15). */
#define JSL_STATE_RESULT_MIN  512
#define JSL_STATE_SUMMARY_MAX 1536
#define JSL_STATE_KEY_COST    2048

/* The jobs of one client, or of all. */
struct jsl_state_jobs {
	struct jsl_order by_number, by_mark;
	uint64_t bytes, ended_bytes;
	uint64_t doomed_bytes;
	uint64_t missed; /* the highest mark of a job that was deleted unasked (S13) */
};

/* A key, or the administrators. A deleted key stays until it owns nothing. */
struct jsl_state_client {
	Store__ApiKey *key;
	struct jsl_state_jobs jobs;
	size_t n_versions;
};

struct jsl_state_version {
	Store__Version *record;
	struct jsl_state_client *owner;
	struct jsl_blob *packed;
	Store__Request *request; /* the same, unpacked */
	size_t n_jobs;		 /* unfinished ones that use it */
};

struct jsl_state_job {
	struct jsl_map_node by_id, by_idempotency;
	Store__Job *record;	 /* its runs have no result */
	struct jsl_blob *packed; /* the record; NULL while the job runs */
	struct jsl_blob *request;
	struct jsl_state_client *owner;
	struct jsl_state_version *program; /* NULL: none, or the job has ended */
	uint64_t cost;
	uint32_t n_ended;
	bool doomed; /* a note of the leader, and no state: it has appended DELETE */
	struct jsl_blob *results[];
};

struct jsl_state {
	uint32_t format;       /* S17 */
	uint64_t now_at;       /* the latest time of a command */
	uint64_t number, mark; /* the last ones that were given */
	struct jsl_state_jobs jobs;
	struct jsl_map by_id, by_idempotency;
	struct jsl_order unfinished; /* by number */
	struct jsl_order expiries;   /* ended jobs, by the end of their keep_ms */
	struct jsl_order clients;    /* by number */
	struct jsl_order key_names, key_hashes;
	struct jsl_order versions; /* by number */
	struct jsl_order listed;   /* versions by name, the oldest first */
	uint64_t catalog_bytes;	   /* of keys and functions */
	uint64_t seed;
};

/* The effect of a command. Pointers are borrowed until the next one. */
struct jsl_state_effect {
	Store__Code code;
	bool created;
	struct jsl_state_job *job;
	struct jsl_state_version *version;
	struct jsl_state_client *client;
	uint64_t revoked; /* the number of the key that was deleted, and its hash */
	uint8_t hash[JSL_STORE_HASH_LEN];
};

/* A snapshot that is being written. It has references, so the state may go on (S16). */
struct jsl_state_snapshot {
	struct jsl_order pieces; /* blobs */
	size_t next, offset;	 /* in that piece, counted from its length */
	size_t written, size;
};

static inline bool jsl_state_is_revoked(const struct jsl_state_client *c)
{
	return c->key->number != 0 && !c->key->has_hash;
}

static inline bool jsl_state_same_start(const Store__Start *a, const Store__Start *b)
{
	return a->worker == b->worker && a->boot == b->boot && a->epoch == b->epoch &&
	       a->attempt == b->attempt;
}

/* ---- state.c. Functions that return an int return 0, -ENOMEM or JSL_E_CORRUPT ---- */

int jsl_state_init(struct jsl_state *st, uint64_t seed);
void jsl_state_deinit(struct jsl_state *st);
void jsl_state_check(const struct jsl_state *st);

/* Lookups return NULL if there is no such object. */
struct jsl_state_job *jsl_state_job(const struct jsl_state *st, ProtobufCBinaryData id);
struct jsl_state_job *jsl_state_repeated(const struct jsl_state *st, uint64_t client,
					 ProtobufCBinaryData idempotency);
struct jsl_state_client *jsl_state_key_named(const struct jsl_state *st,
					     const char *name);
struct jsl_state_client *jsl_state_key_hashed(const struct jsl_state *st,
					      ProtobufCBinaryData hash);
/** @version 0: the newest. */
struct jsl_state_version *jsl_state_function(const struct jsl_state *st, const char *name,
					     uint64_t version);

/** The number of functions, whatever their versions. */
size_t jsl_state_count_functions(const struct jsl_state *st);

/** The bytes that a job and a version count for. @results: NULL before the first one. */
uint64_t jsl_state_job_cost(const Store__Job *record, size_t request_len,
			    struct jsl_blob *const *results);
uint64_t jsl_state_version_cost(size_t request_len);

/* These take the record, also on an error, and copy @request. */
int jsl_state_add_key(struct jsl_state *st, Store__ApiKey *key);
int jsl_state_add_version(struct jsl_state *st, Store__Version *record,
			  ProtobufCBinaryData request);
/** jsl_state_changed() must follow. */
int jsl_state_add_job(struct jsl_state *st, Store__Job *record,
		      ProtobufCBinaryData request, struct jsl_state_job **ret_job);

/** Brings the tables up to date with a job that was unfinished. If it has ended, @add
 * puts it into their orders. */
int jsl_state_changed(struct jsl_state *st, struct jsl_state_job *job,
		      int (*add)(struct jsl_order *o, uint64_t key, void *item));
void jsl_state_set_doomed(struct jsl_state *st, struct jsl_state_job *job, bool doomed);

void jsl_state_remove_job(struct jsl_state *st, struct jsl_state_job *job); /* ended */
void jsl_state_unlist(struct jsl_state *st, struct jsl_state_version *v);
void jsl_state_revoke(struct jsl_state *st, struct jsl_state_client *c);

/* ---- apply.c ---- */

/** May take parts out of @c. Also returns JSL_E_VERSION for an unknown kind (S17). */
int jsl_state_apply(struct jsl_state *st, Store__Command *c,
		    struct jsl_state_effect *ret_effect);
/** True if the state has a job with the id or the Idempotency-Key of @record (S1). */
bool jsl_state_is_repeat(const struct jsl_state *st, const Store__Job *record,
			 ProtobufCBinaryData request,
			 struct jsl_state_effect *ret_effect);

/* ---- snapshot.c ---- */

int jsl_state_snapshot_begin(struct jsl_state_snapshot *s, const struct jsl_state *st);
/** Writes the next @max bytes to @to, or the rest. Returns their number. */
size_t jsl_state_snapshot_write(struct jsl_state_snapshot *s, uint8_t *to, size_t max);
void jsl_state_snapshot_deinit(struct jsl_state_snapshot *s);
/** Fills a new state. Also returns JSL_E_VERSION. */
int jsl_state_load(struct jsl_state *st, ProtobufCBinaryData bytes);

#endif
