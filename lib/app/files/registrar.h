/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_FILES_REGISTRAR_H
#define JSL_FILES_REGISTRAR_H

/*
 * The registrar is the leader's view of the files on the voters' disks. It lasts for one
 * session, does no I/O and reads no clock. Its members are the voters, and the node that
 * a change is adding. Each member has a keeper (keeper.h), and a bit in the sets below.
 *
 * F1. A question asks all members to confirm a file. A majority must do so within ten
 * minutes, during a change in both lists. A confirmation ends with the link of its voter,
 * which may come back with another disk.
 *
 * F2, F3. The members report the listed files that they lack. Files with the same set of
 * such members form a group, so the counts and the check of a change look only at groups.
 * For a change, a report counts only after its member has scanned its directory again.
 */

#include <jsl/service.h>

#include "app/files/health.h"
#include "base/list.h"

#define JSL_FILES_MEMBERS_MAX (2 * JSL_ELECTION_VOTERS_MAX)

/** A question. Its caller owns it, and zeros it before the first use. */
struct jsl_files_question {
	struct jsl_list list;
	uint8_t sha256[JSL_FILES_HASH_LEN];
	uint64_t size;
	bool is_output;	 /* for its caller: a run has asked, and no RPC */
	uint64_t number; /* 0: it is not open */
	uint64_t asked_us;
	uint32_t confirmed, refused, no_room; /* sets of members */
};

enum jsl_files_outcome {
	JSL_FILES_OPEN,
	JSL_FILES_CONFIRMED,
	JSL_FILES_MISSING, /* too many voters lack the file, and cannot fetch it */
	JSL_FILES_NO_ROOM  /* likewise, and the disk of one of them is full */
};

struct jsl_registrar_opts {
	struct jsl_files_bounds bounds;
	uint64_t seed;	      /* secret */
	uint64_t first_round; /* far from the rounds of all other sessions */
	/* The callbacks must not call the registrar. */
	void (*send)(void *arg, uint64_t to, const Store__ToKeeper *m);
	bool (*is_listed)(void *arg, const uint8_t *sha256);
	void (*answered)(void *arg, struct jsl_files_question *q); /* poll it again */
	void *arg;
};

struct jsl_registrar {
	struct jsl_registrar_opts opts;
	struct jsl_registrar_member {
		uint64_t id;	  /* 0: the place is free */
		uint64_t round;	  /* 0: it has no link */
		uint64_t lost_us; /* since when it has none */
		bool has_reported, no_room;
		uint64_t through; /* its reports cover the listings up to this number */
		uint64_t needed;  /* the last listing when its round began */
		uint64_t scan; /* the last one that they cover; UINT64_MAX: it cannot scan
				*/
	} members[JSL_FILES_MEMBERS_MAX];
	uint32_t voters, next; /* sets of members */
	uint64_t last_round, last_question, last_scan;
	struct jsl_list questions;
	struct jsl_map lacked; /* the files that some member lacks */
	struct jsl_list groups;
};

/* ---- registrar.c. Functions that return an int return 0 or -ENOMEM ---- */

void jsl_registrar_init(struct jsl_registrar *r, const struct jsl_registrar_opts *opts);
/** No question may be open. */
void jsl_registrar_deinit(struct jsl_registrar *r);

/** A new member has no link yet. Poll all questions afterwards. */
int jsl_registrar_set_voters(struct jsl_registrar *r, uint64_t now_us,
			     const struct jsl_service_voters *v);
/** Node @id has a link; a repetition is fine. @last_listing is that of the state. */
void jsl_registrar_link_up(struct jsl_registrar *r, uint64_t id, uint64_t last_listing);
int jsl_registrar_link_down(struct jsl_registrar *r, uint64_t now_us, uint64_t id);
/** True if @m comes from a member, in its present round. Other messages are ignored. */
bool jsl_registrar_is_current(const struct jsl_registrar *r, uint64_t from,
			      const Store__FromKeeper *m);
int jsl_registrar_take(struct jsl_registrar *r, uint64_t from,
		       const Store__FromKeeper *m);

/**
 * Asks for the file of @q, unless its question is open and recent. The outcome holds only
 * for this moment, so append FILE at once.
 */
enum jsl_files_outcome jsl_registrar_poll(struct jsl_registrar *r, uint64_t now_us,
					  struct jsl_files_question *q);
/** Closes @q. One that is not open is fine. */
void jsl_registrar_close(struct jsl_files_question *q);

/* ---- census.c ---- */

/** The state lists the file no more. */
void jsl_registrar_unlist(struct jsl_registrar *r, const uint8_t *sha256);

/**
 * True if the next list may be appended (F3). All listings after @last_listing were
 * confirmed by both lists.
 */
bool jsl_registrar_may_change(const struct jsl_registrar *r, uint64_t now_us,
			      uint64_t last_listing);
/** When a silent member stops counting as live; UINT64_MAX: none after @now_us. */
uint64_t jsl_registrar_deadline(const struct jsl_registrar *r, uint64_t now_us);

/** @n_files is the number of listed files. */
void jsl_registrar_health(const struct jsl_registrar *r, uint64_t now_us,
			  uint64_t n_files, struct jsl_files_health *ret_health);
bool jsl_registrar_is_lost(const struct jsl_registrar *r, uint64_t now_us,
			   const uint8_t *sha256);
/** Returns the number of members that are known to have a listed file. */
size_t jsl_registrar_holders(const struct jsl_registrar *r, const uint8_t *sha256,
			     uint64_t ret_ids[JSL_FILES_MEMBERS_MAX]);

/* For registrar.c: */
int jsl_registrar__take_report(struct jsl_registrar *r, uint32_t member,
			       const Store__FileReport *report);
/** Drops the reports of a set of members. */
int jsl_registrar__forget(struct jsl_registrar *r, uint32_t members);

static inline bool jsl_registrar__is_majority(uint32_t members, uint32_t list)
{
	return 2 * __builtin_popcount(members & list) > __builtin_popcount(list);
}

#endif
