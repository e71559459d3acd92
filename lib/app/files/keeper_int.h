/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_FILES_KEEPER_INT_H
#define JSL_FILES_KEEPER_INT_H

/*
 * Internals of the keeper. It has an entry for each file that is listed, on the disk or
 * asked for. An event changes the facts of an entry and calls jsl_keeper__settle(), which
 * puts the entry into the lines that follow from them. Each line is served from its
 * front, so only a scan looks at all files.
 *
 *	keeper.c         entries, their lines, and the listed files
 *	keeper_work.c    actions and their ends
 *	keeper_leader.c  questions, reports and fences
 *	keeper_room.c    the admission of uploads
 *	keeper_scan.c    scans of the directory
 */

#include <errno.h>

#include "app/files/keeper.h"
#include "base/list.h"
#include "base/rule.h"
#include "base/util.h"

/* After so many failed fetches a question is refused, and a repair waits longer. */
#define JSL_KEEPER_QUICK_TRIES 3

/* The work that a file waits for, the most urgent first. */
enum jsl_keeper_work {
	WORK_NONE,
	WORK_CHECK_SOON, /* the leader asks for it, or a reader suspects it */
	WORK_FETCH_ASKED,
	WORK_FETCH,
	WORK_FETCH_AGAIN, /* several fetches have failed */
	WORK_CHECK,
	WORK_KINDS
};

/* The way of a file to its deletion (F4). A listing or a confirmation ends it. */
enum jsl_keeper_fate {
	FATE_NONE,
	FATE_KEPT,     /* for an hour, listed or not */
	FATE_NEEDLESS, /* it waits for the next fence */
	FATE_FENCED,   /* it waits until that fence is applied */
	FATE_DOOMED,
	FATE_KINDS
};

struct jsl_keeper_entry {
	struct jsl_map_node by_hash;
	uint8_t sha256[JSL_FILES_HASH_LEN];
	/* facts */
	uint64_t size;		   /* as listed or asked for */
	uint64_t disk_size;	   /* if it is present */
	uint64_t checked_us;	   /* when its hash was last right; 0: not in this life */
	uint64_t question;	   /* the last one of this round; 0: none is open */
	uint64_t told_round;	   /* the round in which it was reported as lacking */
	uint64_t seen_in;	   /* n_scans when it was last known to be on the disk */
	enum jsl_keeper_task task; /* that is under way, or 0 */
	uint32_t n_failures;	   /* of fetches in a row */
	uint32_t n_claims;
	bool listed, present, damaged, suspect;
	bool replaced;	/* by an upload, since its task began */
	bool evicted;	/* its hour has ended early */
	bool inherited; /* it was found after an accepted loss */
	/* what follows from them */
	enum jsl_keeper_work work;
	enum jsl_keeper_fate fate;
	uint64_t work_us, kept_until_us;
	struct jsl_list in_work, in_fate;
	struct jsl_list in_news;  /* in `told` or `untold` */
	struct jsl_list in_asked; /* while it has a question */
	struct jsl_keeper_sums {
		struct jsl_files_usage on_disk, lacked;
		struct jsl_files_usage ownerless; /* without listing or claim */
	} counted;
};

struct jsl_keeper {
	struct jsl_keeper_opts opts;
	int error;
	bool started;
	uint64_t now_us;
	struct jsl_map entries;
	struct jsl_keeper_sums sums;
	struct jsl_keeper_stats stats;
	/* keeper_work.c */
	struct jsl_list work[WORK_KINDS], fate[FATE_KINDS];
	uint32_t n_fetches, n_checks, n_removals; /* under way */
	uint64_t fetching_bytes;
	uint64_t repair_us;	  /* no WORK_FETCH_AGAIN begins earlier */
	uint64_t check_us;	  /* no WORK_CHECK begins earlier */
	bool lacking, at_reserve; /* the last facts */
	/* keeper_leader.c */
	uint64_t round; /* of the leader's request for reports; 0: none */
	struct jsl_list told, untold, asked;
	uint64_t through, told_through; /* the latter is UINT64_MAX in a new round */
	bool told_no_room;
	bool report_open;	       /* the leader has not acknowledged it */
	uint64_t last_fence, fence_us; /* when the keeper may ask for a fence again */
	/* keeper_scan.c */
	uint64_t n_scans; /* that have begun */
	struct jsl_keeper_scan {
		uint64_t asked, begun, ended,
			told; /* the leader's numbers in this round */
	} scan;
	/* keeper_room.c */
	struct jsl_map accounts, claims;
	struct jsl_list claims_by_age;
	struct jsl_files_usage unlisted; /* unfinished uploads, and claims */
	uint64_t unwritten_bytes;	 /* of unfinished uploads */
};

/* A small disk is no problem while the cluster stores no files. */
static inline bool jsl_keeper__lacks_room(const struct jsl_keeper *k)
{
	return (k->stats.no_room && k->sums.lacked.files > 0) ||
	       (k->at_reserve && k->sums.on_disk.files > 0);
}

/* Such an error says nothing about the files. */
static inline bool jsl_keeper__is_shortage(int err)
{
	return err == -ENOMEM || err == -EMFILE || err == -ENFILE;
}

#define jsl_keeper__entry_of(it, member) \
	jsl_container_of(it, struct jsl_keeper_entry, member)

static inline uint64_t jsl_keeper__minutes(const struct jsl_keeper *k, uint64_t n)
{
	return jsl_files_minutes(&k->opts.bounds, n);
}

/* The store has no time for a snapshot, and passes that of its last step. */
static inline void jsl_keeper__set_time(struct jsl_keeper *k, uint64_t now_us)
{
	k->now_us = jsl_max(k->now_us, now_us);
}

/* ---- keeper.c ---- */

struct jsl_keeper_entry *jsl_keeper__find(const struct jsl_keeper *k,
					  const uint8_t *sha256);
/** Finds or makes an entry. If it returns NULL, the keeper has failed. */
struct jsl_keeper_entry *jsl_keeper__entry(struct jsl_keeper *k, const uint8_t *sha256,
					   uint64_t size);
/** Allocates @size zeros that begin with a node, and puts them into @m. Likewise NULL. */
void *jsl_keeper__add(struct jsl_keeper *k, struct jsl_map *m, struct jsl_key key,
		      size_t size);

bool jsl_keeper__is_intact(const struct jsl_keeper_entry *e);
/** The disk has a checked and synced copy with @size bytes. */
void jsl_keeper__arrived(struct jsl_keeper *k, struct jsl_keeper_entry *e, uint64_t size);
/** Keeps the file for an hour from now (F4). */
void jsl_keeper__keep(struct jsl_keeper *k, struct jsl_keeper_entry *e);
void jsl_keeper__set_fate(struct jsl_keeper *k, struct jsl_keeper_entry *e,
			  enum jsl_keeper_fate fate);
/** Call this after each change of the facts of @e. It may free @e. */
void jsl_keeper__settle(struct jsl_keeper *k, struct jsl_keeper_entry *e);

/* ---- keeper_leader.c ---- */

/** Answers the open question of @e. */
void jsl_keeper__answer(struct jsl_keeper *k, struct jsl_keeper_entry *e,
			Store__FileAnswer__Kind kind);
/** Sends the report and the request for a fence, if they are due. */
void jsl_keeper__tell_leader(struct jsl_keeper *k);
uint64_t jsl_keeper__fence_deadline(const struct jsl_keeper *k);

/* ---- keeper_room.c ---- */

/** True if @bytes more leave the reserve of the disk free. */
bool jsl_keeper__has_room(const struct jsl_keeper *k, uint64_t free_bytes,
			  uint64_t bytes);
/** Ends the claim of @owner on @e, if there is one. Settle @e afterwards. */
void jsl_keeper__end_claim(struct jsl_keeper *k, uint64_t owner,
			   const struct jsl_keeper_entry *e);
void jsl_keeper__expire_claims(struct jsl_keeper *k);

#endif
