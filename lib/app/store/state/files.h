/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_STORE_STATE_FILES_H
#define JSL_STORE_STATE_FILES_H

/*
 * The tables of stored files, and their queries. A listing says that one owner has one
 * file. Several owners may list the same file, whose bytes a voter keeps once.
 * objects/listings.h has the rules by which listings change.
 */

#include "app/files/bounds.h"
#include "base/list.h"

#define JSL_STATE_LISTING_COST 320 /* bytes of the capacity (S15) */
/* The keep_until_at of a file that only students have sent. */
#define JSL_STATE_NOT_ITS_OWN 0

struct jsl_state;
struct jsl_state_owner;

struct jsl_state_file {
	struct jsl_map_node by_hash;
	uint8_t sha256[JSL_FILES_HASH_LEN];
	uint64_t size;
	size_t n_listings;
	size_t n_collected; /* the holds of jobs that have it as an output */
};

enum jsl_state_phase {
	JSL_STATE_FRESH,     /* within the hour after its upload */
	JSL_STATE_USED,	     /* held or pinned after that hour */
	JSL_STATE_IDLE,	     /* neither */
	JSL_STATE_UNLISTING, /* the leader's outbox has its UNLIST */
	JSL_STATE_UNLISTED,  /* only its pins keep it in memory */
	JSL_STATE_PHASES
};

struct jsl_state_listing {
	struct jsl_map_node by_hash; /* with the number of its owner */
	struct jsl_list by_upload;
	struct jsl_state_file *file;
	struct jsl_state_owner *owner;
	uint64_t keep_until_at; /* an hour after its last upload */
	size_t n_holds, n_lent;
	bool dropped;
	/* The rest is not stored, and differs between voters. */
	size_t n_pins;
	enum jsl_state_phase phase;
	struct jsl_list in_phase, in_evictable;
	uint64_t listed_at; /* when it was added or loaded */
	uint64_t idle_at;   /* the end of its hour or of its last use */
};

struct jsl_state_listings {
	struct jsl_map files;	   /* of struct jsl_state_file */
	struct jsl_map by_hash;	   /* of listings */
	struct jsl_list by_upload; /* the same, in an order that all voters share */
	struct jsl_list phases[JSL_STATE_PHASES]; /* the same, the oldest first */
	struct jsl_files_usage usage;		  /* the sum over all listings */
	struct jsl_list evictable;		  /* the longest unused first */
	struct jsl_files_usage evictable_usage;
	uint64_t n_changes;   /* grows whenever an eviction may have become due */
	uint64_t last_number; /* counts the listings that were ever added */
	/* Called after a listing is added, and before it is removed. May be NULL. */
	void (*observer)(void *arg, const struct jsl_state_listing *l, bool added);
	/* Called after an output is listed, with the account that has sent it. May be
	 * NULL. */
	void (*on_collected)(void *arg, uint64_t account, const struct jsl_state_file *f);
	void *arg;
};

/** All zero: it has none. A listing occurs once for each field that names it. */
struct jsl_holds {
	struct jsl_state_listing **of;
	size_t n;
	bool lent;
};

/* Lookups return NULL if there is no such object. @sha256 has JSL_FILES_HASH_LEN bytes.
 */
struct jsl_state_listing *jsl_state_listing(const struct jsl_state *st, uint64_t owner,
					    const uint8_t *sha256);
/** The file, if any owner lists it. Never answer a client by this. */
struct jsl_state_file *jsl_state_file(const struct jsl_state *st, const uint8_t *sha256);

/** The listings that count against the bounds of @owner. */
struct jsl_files_usage jsl_state_charged_files(const struct jsl_state_owner *owner);

/** The number of the fields of @r that name a file which the owner @number lacks. */
size_t jsl_state_count_missing_files(const struct jsl_state *st, uint64_t number,
				     const Store__Request *r);

/** The bytes of the listed files that @r names, once for each field. */
uint64_t jsl_state_sum_file_sizes(const struct jsl_state *st, const Store__Request *r);

/** The number of the owner that lists the outputs of @job. */
static inline uint64_t jsl_collected_owner(const Store__Job *job)
{
	return job->has_teacher ? job->teacher : job->owner;
}

/**
 * The account at the voters for the outputs of @job until they are listed (F1). That of a
 * student is apart from its uploads, whose refusals would tell the sizes of hidden files.
 */
static inline uint64_t jsl_collected_account(const Store__Job *job)
{
	return job->has_teacher ? job->owner | JSL_FILES_HANDED_IN : job->owner;
}

#endif
