/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_STORE_STATE_STATE_H
#define JSL_STORE_STATE_STATE_H

/*
 * All jobs, functions and API keys. The state follows from the commands alone, so it is
 * equal at all voters. It reads no clock and no configuration.
 *
 * S1. A command may come twice, or after commands that its leader did not know. So each
 * command checks the state again. A repeated SUBMIT and a second END change nothing.
 *
 * S4. An unfinished job keeps the version of its function, even a deleted one.
 *
 * S13. A job gets the next end sequence number, end_seq, when it ends. The state also has
 * the highest end_seq of a job that has expired or was evicted.
 *
 * S23. The newest version of a deleted function stays for seven days without its request.
 * It keeps the name for its owner, and the next version continues its numbers.
 *
 * S24. The settings of a function hold for all its versions. They stay until a command
 * names them, and end with the function.
 *
 * S16. Requests, results, and jobs that do not run are immutable blobs. A snapshot takes
 * references to them in one step. It copies the bytes later, while the state goes on.
 *
 * S17. The effect of a command never changes, because each start applies the log of an
 * earlier release again. An unknown command stops the voter.
 *
 * After an error the state may be half changed, and can only be freed. The peer then
 * stops, and its next start applies the journal again.
 */

#include "app/store/model/codec.h"
#include "app/store/model/order.h"
#include "app/store/objects/holds.h"
#include "app/store/objects/listings.h"
#include "base/list.h"
#include "base/map.h"

/* Bytes that are reserved for the result of each run, and for a job's summary (S15). */
#define JSL_STATE_RESULT_MIN  512
#define JSL_STATE_SUMMARY_MAX 1536
#define JSL_STATE_KEY_COST    2048
#define JSL_STATE_ALIAS_COST  256

#define JSL_STATE_RESERVED_MS UINT64_C(604800000) /* S23 */
#define JSL_STATE_PREFIXES    1024 /* lists of jobs whose ids begin alike */

/* The number of the owner that stands for all administrators. */
#define JSL_STATE_ADMIN 0

/* The jobs of one owner, or of all. */
struct jsl_state_jobs {
	struct jsl_order by_number;
	struct jsl_order by_end_seq; /* only ended jobs */
	uint64_t bytes, ended_bytes;
	/* The same as keys see them: a student's job keeps its first cost (S32). */
	uint64_t apparent_bytes, apparent_ended_bytes;
	uint64_t pending_delete_bytes; /* a part of ended_bytes */
	uint64_t missed_seq; /* the highest end_seq of an expired or evicted job */
};

/* An API key, or the administrators. A deleted key stays until it owns nothing. */
struct jsl_state_owner {
	Store__ApiKey *key;
	struct jsl_state_jobs jobs;
	size_t n_versions, n_functions;
	size_t n_taught;		   /* stored jobs that have it as their teacher */
	uint64_t function_bytes;	   /* the charges of its versions and settings */
	uint64_t row_bytes;		   /* the costs of its rows (S33) */
	struct jsl_files_usage files;	   /* its listings */
	struct jsl_files_usage lent_files; /* those that only other owners need */
	struct jsl_files_usage evictable;  /* those of dropped versions (F8) */
	struct jsl_files_usage handed_in; /* the outputs of its jobs as a student (S34) */
	/* Its requests in the leader's outbox; not stored. */
	struct jsl_state_pending {
		uint64_t bytes;			 /* of the commands */
		uint64_t job_cost, catalog_cost; /* by which they may grow the state */
		uint64_t row_cost;		 /* a part of job_cost */
		struct jsl_files_usage files;
	} pending;
};

/* A version of a function. */
struct jsl_state_version {
	Store__Version *meta;
	struct jsl_state_owner *owner;
	struct jsl_blob *packed; /* its request; NULL if it only reserves its name */
	Store__Request *request; /* the same, unpacked */
	size_t n_jobs;		 /* unfinished jobs that use it */
	size_t n_own_jobs;	 /* those of its owner */
	uint64_t charge; /* the part of its cost that counts against its owner (S22) */
	struct jsl_holds holds; /* while it is usable (S26) */
};

struct jsl_state_job {
	struct jsl_map_node by_id, by_idempotency;
	struct jsl_list by_prefix;
	Store__Job *job;	 /* its runs have no result; see `results` */
	struct jsl_blob *packed; /* the same, packed; NULL while the job runs */
	struct jsl_blob *request;
	struct jsl_state_owner *owner;
	struct jsl_state_version *function; /* NULL: none, or the job has ended */
	struct jsl_holds holds;		    /* of its own request (S26) */
	struct jsl_holds outputs;	    /* its collected files (S34) */
	uint64_t cost, apparent_cost;
	uint32_t n_ended;	    /* runs */
	bool pending_delete;	    /* the leader's outbox has its DELETE; not stored */
	struct jsl_blob *results[]; /* of each run; NULL until it has ended */
};

struct jsl_state {
	uint32_t format;      /* S17 */
	uint64_t now_at;      /* the latest time of a command */
	uint64_t last_number; /* of a job, a version or an API key */
	uint64_t last_end_seq;
	uint64_t seed;
	/* jobs */
	struct jsl_state_jobs jobs;
	struct jsl_map by_id, by_idempotency;
	struct jsl_list by_prefix[JSL_STATE_PREFIXES];
	struct jsl_order unfinished; /* by number */
	struct jsl_order expiries;   /* ended jobs, by the end of their keep_ms */
	/* the catalog: API keys and functions */
	struct jsl_order owners;		   /* by number */
	struct jsl_order by_key_name, by_key_hash; /* owners whose key is not deleted */
	struct jsl_order versions;		   /* by number */
	struct jsl_order listed;	     /* undeleted versions, by name and age */
	struct jsl_order reserved, releases; /* reserving versions, by name and by time */
	struct jsl_order settings; /* of listed functions, by name; most have none */
	uint64_t catalog_bytes;
	/* Grows with each change of an endpoint (W1). It stays 0 in the first format. */
	uint64_t edition;
	struct jsl_state_listings listings;
	struct jsl_order rows; /* of private tasks; see rows.c */
	uint64_t row_bytes;
};

/* The effect of a command. Pointers are borrowed until the next command. */
struct jsl_state_effect {
	Store__Code code;
	bool created;
	struct jsl_state_job *stored;
	struct jsl_state_version *version;
	struct jsl_state_listing *listing; /* FILE */
	struct jsl_state_owner *owner;	   /* PUT_KEY, NEW_SECRET */
	/* DELETE_KEY, NEW_SECRET: the number of the key, and the hash that it has lost */
	uint64_t revoked;
	uint8_t hash[JSL_STORE_HASH_LEN];
	/* The endpoints that may have changed: those with these numbers, and all of the
	 * API key with the number touched_owner. */
	uint64_t touched[JSL_STORE_LISTED_MAX + 1];
	size_t n_touched;
	uint64_t touched_owner;
};

/* A snapshot that is being written. */
struct jsl_state_snapshot {
	struct jsl_order pieces; /* references to blobs */
	size_t next;		 /* the piece that is being written */
	size_t offset; /* the bytes of it that are written, including its length */
	size_t written, size;
};

static inline bool jsl_state_job_ended(const Store__Job *job)
{
	return job->end_seq != 0;
}

static inline bool jsl_state_run_ended(const Store__Run *run)
{
	return run->order != 0;
}

/** Makes the unfinished @run wait as if it had never started. */
static inline void jsl_state_reset_run(Store__Run *run)
{
	run->status = JSL_STORE_WAITING;
	run->queued_ms = run->start->worker = run->start->boot = 0;
	run->start->epoch = run->start->attempt = run->start->deaths = 0;
}

static inline bool jsl_state_same_start(const Store__Start *a, const Store__Start *b)
{
	return a->worker == b->worker && a->boot == b->boot && a->epoch == b->epoch &&
	       a->attempt == b->attempt;
}

static inline bool jsl_state_is_admin(const struct jsl_state_owner *owner)
{
	return owner->key->number == JSL_STATE_ADMIN;
}

static inline bool jsl_state_is_revoked(const struct jsl_state_owner *owner)
{
	return !jsl_state_is_admin(owner) && !owner->key->has_hash;
}

/** True if @caller may see the jobs of @owner and the sources of its functions (S14). */
static inline bool jsl_state_may_read(const struct jsl_state_owner *caller,
				      const struct jsl_state_owner *owner)
{
	return caller == owner || jsl_state_is_admin(caller);
}

/** Likewise for one job. A teacher also sees the jobs of its students (S32). */
static inline bool jsl_state_may_read_job(const struct jsl_state_owner *caller,
					  const struct jsl_state_job *stored)
{
	return jsl_state_may_read(caller, stored->owner) ||
	       (stored->job->has_teacher && stored->job->teacher == caller->key->number);
}

/** True if @v exists, and the owner with @number may not change its function. */
static inline bool jsl_state_is_foreign(const struct jsl_state_version *v,
					uint64_t number)
{
	return v != NULL && number != JSL_STATE_ADMIN && v->meta->owner != number;
}

/** True if new jobs can still use the request of @v (S4). */
static inline bool jsl_state_is_usable(const struct jsl_state_version *v)
{
	return v->meta->listed || v->n_jobs > 0;
}

static inline uint64_t jsl_state_unfinished_bytes(const struct jsl_state_jobs *jobs)
{
	return jobs->bytes - jobs->ended_bytes;
}

static inline uint64_t
jsl_state_apparent_unfinished_bytes(const struct jsl_state_jobs *jobs)
{
	return jobs->apparent_bytes - jobs->apparent_ended_bytes;
}

/** The size that counts against the capacity (S15). */
static inline uint64_t jsl_state_bytes(const struct jsl_state *st)
{
	return st->jobs.bytes + st->catalog_bytes + st->row_bytes +
	       st->listings.usage.files * JSL_STATE_LISTING_COST;
}

/* ---- state.c. Functions that return an int return 0, -ENOMEM or JSL_E_CORRUPT ---- */

int jsl_state_init(struct jsl_state *st, uint64_t seed);
void jsl_state_deinit(struct jsl_state *st);
void jsl_state_check(const struct jsl_state *st);

/* Lookups return NULL if there is no such object. */
struct jsl_state_job *jsl_state_job(const struct jsl_state *st, ProtobufCBinaryData id);
struct jsl_state_job *jsl_state_job_by_idempotency(const struct jsl_state *st,
						   uint64_t owner,
						   ProtobufCBinaryData idempotency);
struct jsl_state_owner *jsl_state_key_named(const struct jsl_state *st, const char *name);
struct jsl_state_owner *jsl_state_key_hashed(const struct jsl_state *st,
					     ProtobufCBinaryData hash);
/** @version 0: the newest. */
struct jsl_state_version *jsl_state_function(const struct jsl_state *st, const char *name,
					     uint64_t version);
/** The listed version of the same function that comes before @v. */
struct jsl_state_version *jsl_state_older(const struct jsl_state *st,
					  const struct jsl_state_version *v);

/** The settings of the function @name, or else the defaults. */
const Store__Settings *jsl_state_settings(const struct jsl_state *st, const char *name);

/** The version that reserves @name at the store time @at (S23). */
struct jsl_state_version *jsl_state_reservation(const struct jsl_state *st,
						const char *name, uint64_t at);

/**
 * Counts the jobs that @caller may read and whose ids begin with the first @digits
 * hexadecimal digits of @id. *@ret_stored is one of them.
 */
size_t jsl_state_find_prefix(const struct jsl_state *st,
			     const struct jsl_state_owner *caller, const uint8_t *id,
			     size_t digits, const struct jsl_state_job **ret_stored);

/** True if the owner with @number exists, and its API key is not deleted. */
bool jsl_state_may_act(const struct jsl_state *st, uint64_t number);

/** The number of names of functions. */
size_t jsl_state_count_functions(const struct jsl_state *st);

/** The limits that apply to the run @index. */
const Store__Limits *jsl_state_run_limits(const Store__Job *job, uint32_t index);

/** The bytes that count against the capacity. @results is NULL for a new job. */
uint64_t jsl_state_job_cost(const Store__Job *job, size_t request_len,
			    struct jsl_blob *const *results);
uint64_t jsl_state_version_cost(size_t request_len);

/** Replaces the settings of a listed function by a copy of @settings. */
int jsl_state_set_settings(struct jsl_state *st, const Store__Settings *settings);

/* These take the message, also on an error, and copy @request. */
int jsl_state_add_key(struct jsl_state *st, Store__ApiKey *key);
int jsl_state_add_version(struct jsl_state *st, Store__Version *meta,
			  ProtobufCBinaryData request);
/** jsl_state_changed() must follow. */
int jsl_state_add_job(struct jsl_state *st, Store__Job *job, ProtobufCBinaryData request,
		      struct jsl_state_job **ret_stored);

/**
 * Updates the tables after a change of an unfinished job. If the job has ended now, @add
 * puts it into the orders of ended jobs: jsl_order_add(), or jsl_order_push() during a
 * load.
 */
int jsl_state_changed(struct jsl_state *st, struct jsl_state_job *stored,
		      int (*add)(struct jsl_order *o, uint64_t key, void *item));

/** Makes @teacher the teacher of a student's job, and the owner of its outputs (S37). */
int jsl_state_set_teacher(struct jsl_state *st, struct jsl_state_job *stored,
			  struct jsl_state_owner *teacher);

/* These two are only for ended jobs. */
void jsl_state_set_pending_delete(struct jsl_state *st, struct jsl_state_job *stored,
				  bool pending);
void jsl_state_remove_job(struct jsl_state *st, struct jsl_state_job *stored);

/* These delete a version or an API key. The object stays in memory while it is in use. */
void jsl_state_unlist(struct jsl_state *st, struct jsl_state_version *v);
void jsl_state_revoke(struct jsl_state *st, struct jsl_state_owner *owner);

/** Frees @owner if its key is deleted and it owns nothing. */
void jsl_state_collect_owner(struct jsl_state *st, struct jsl_state_owner *owner);

/** Gives @owner the secret with @hash, which has JSL_STORE_HASH_LEN bytes. */
int jsl_state_set_secret(struct jsl_state *st, struct jsl_state_owner *owner,
			 ProtobufCBinaryData hash);

/* These begin and end the reservation of the name of @v (S23). */
int jsl_state_reserve(struct jsl_state *st, struct jsl_state_version *v,
		      uint64_t until_at);
void jsl_state_release(struct jsl_state *st, struct jsl_state_version *v);

/* ---- apply.c ---- */

/** May take parts out of @c. Also returns JSL_E_VERSION for an unknown kind (S17). */
int jsl_state_apply(struct jsl_state *st, Store__Command *c,
		    struct jsl_state_effect *ret_effect);
/** True if the state has a job with the id or the Idempotency-Key of @job (S1). */
bool jsl_state_is_repeat(const struct jsl_state *st, const Store__Job *job,
			 ProtobufCBinaryData request,
			 struct jsl_state_effect *ret_effect);

/** True if the PUT_FUNCTION or DEPLOY @c has another request than the newest version. */
bool jsl_state_adds_version(const struct jsl_state *st, const Store__Command *c);
/** True if such a command would change nothing: it is refused, or the state has it. */
bool jsl_state_is_settled(const struct jsl_state *st, const Store__Command *c,
			  struct jsl_state_effect *ret_effect);

/* ---- snapshot.c ---- */

int jsl_state_snapshot_begin(struct jsl_state_snapshot *s, const struct jsl_state *st);
/** Writes the next @max bytes to @to, or the rest. Returns their number. */
size_t jsl_state_snapshot_write(struct jsl_state_snapshot *s, uint8_t *to, size_t max);
void jsl_state_snapshot_deinit(struct jsl_state_snapshot *s);
/** A whole snapshot at once (given), or NULL without memory. */
struct jsl_blob *jsl_state_save(const struct jsl_state *st);
/** Fills a new state from a snapshot. Also returns JSL_E_VERSION. */
int jsl_state_load(struct jsl_state *st, ProtobufCBinaryData bytes);

#endif
