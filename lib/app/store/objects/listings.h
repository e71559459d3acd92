/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_STORE_OBJECTS_LISTINGS_H
#define JSL_STORE_OBJECTS_LISTINGS_H

/*
 * The part of the state that lists the stored files. A listing says that one owner has
 * one file. Several owners may list the same file, whose bytes a voter keeps once.
 *
 * F4. Jobs and versions hold the listings that they name. The leader also pins those of
 * its calls. It chooses idle listings for an UNLIST, and applying that command skips
 * those that are held or were uploaded again by then.
 *
 * S22. A hold is lent if only the jobs of other owners need it. A listing whose holds are
 * all lent does not count against its owner. Nor does one without holds that only the
 * jobs of students have made (S34).
 *
 * F8. A listing without holds is evictable if a version that named it was dropped after
 * its last upload. An UNLIST removes such a listing even within its hour.
 */

#include "app/files/bounds.h"
#include "base/list.h"

#define JSL_STATE_LISTING_COST 320 /* bytes of the capacity (S15) */
#define JSL_STATE_NOT_ITS_OWN                                     \
	0 /* keep_until_at while only students have sent the file \
	   */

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

/* Lookups return NULL if there is no such object. @sha256 has JSL_FILES_HASH_LEN bytes.
 */
struct jsl_state_listing *jsl_state_listing(const struct jsl_state *st, uint64_t owner,
					    const uint8_t *sha256);
/** The file, if any owner lists it. Never answer a client by this. */
struct jsl_state_file *jsl_state_file(const struct jsl_state *st, const uint8_t *sha256);

/**
 * Lists a file for @owner until @keep_until_at at least. Returns 0; -ENOMEM; or
 * JSL_E_CORRUPT if the file is listed with another size.
 */
int jsl_state_list_file(struct jsl_state *st, struct jsl_state_owner *owner,
			const uint8_t *sha256, uint64_t size, uint64_t keep_until_at,
			struct jsl_state_listing **ret_listing);

/** For jobs and versions. Each hold needs one release. */
void jsl_state_hold_file(struct jsl_state *st, struct jsl_state_listing *l);
void jsl_state_release_file(struct jsl_state *st, struct jsl_state_listing *l);
/** A version that still holds @l is being dropped. */
void jsl_state_drop_file(struct jsl_state *st, struct jsl_state_listing *l);
/** Lends one hold; with a @sign of -1, takes it back. Do that before its release. */
void jsl_state_lend_file(struct jsl_state_listing *l, int sign);

/** The listings that count against the bounds of @owner. */
struct jsl_files_usage jsl_state_charged_files(const struct jsl_state_owner *owner);

/* ---- for the leader (files.h) ---- */

void jsl_state_pin_file(struct jsl_state *st, struct jsl_state_listing *l);
void jsl_state_unpin_file(struct jsl_state *st, struct jsl_state_listing *l, uint64_t at);

/** Ends the hours that are over at @at. */
void jsl_state_age_listings(struct jsl_state *st, uint64_t at);
/** The oldest listing in @phase, or NULL. */
struct jsl_state_listing *jsl_state_first_listing(const struct jsl_state *st,
						  enum jsl_state_phase phase);
/** The outbox has an UNLIST of @l, which is idle or evictable. */
void jsl_state_begin_unlisting(struct jsl_state *st, struct jsl_state_listing *l);
/** The outbox has no UNLIST any more. */
void jsl_state_end_unlisting(struct jsl_state *st);

/** The stored form of @l. It borrows the hash. */
Store__Listing jsl_state_listing_message(const struct jsl_state_listing *l);

/* ---- for the other parts of the state. The errors are those of state.h ---- */

void jsl_state_listings_init(struct jsl_state *st);
void jsl_state_listings_deinit(struct jsl_state *st);
void jsl_state_listings_check(const struct jsl_state *st);

/** Adds the listing of a FILE or a snapshot, whose owner must exist. */
int jsl_state_add_listing(struct jsl_state *st, const Store__Listing *m,
			  struct jsl_state_listing **ret_listing);
/** Applies one listing of an UNLIST. */
int jsl_state_remove_listing(struct jsl_state *st, const Store__Listing *m);

#endif
