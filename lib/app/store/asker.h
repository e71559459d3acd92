/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_STORE_ASKER_H
#define JSL_STORE_ASKER_H

/*
 * A gateway's end of the store (S12). The asker keeps each question until it has the
 * answer, and repeats it to each new leader. It also has a copy of the keys (S14). It
 * does no I/O and reads no clock: after each call, set a timer to its deadline.
 */

#include <jsl/service.h>

#include "app/store/codec.h"

/* How long a question waits for a leader, and for an answer that is due at once. On
 * slow machines it waits longer (S19). */
#define JSL_ASKER_PATIENCE_US UINT64_C(10000000)

struct jsl_asker;
struct jsl_asker_question;

struct jsl_asker_opts {
	void (*send)(void *arg, struct jsl_blob *data); /* jsl_service_ask() */
	void *arg;
	uint64_t max_bytes; /* of the questions that wait */
	uint64_t seed;	    /* random at each start */
};

/**
 * The question is over. @answer is borrowed. If its code is OK, it has what store.proto
 * lists for the question. The function may ask and forget questions.
 */
typedef void (*jsl_asker_fn)(void *arg, const Store__Answer *answer);

/** The next piece of a backup (borrowed). The function may forget the question. */
typedef void (*jsl_asker_piece_fn)(void *arg, const Store__Piece *piece);

/** Returns an asker (given), or NULL without memory. */
struct jsl_asker *jsl_asker_new(const struct jsl_asker_opts *opts);
/** No callback follows. NULL is fine. */
void jsl_asker_free(struct jsl_asker *a);

/**
 * Asks @question (copied). JOB, LIST and WATCH wait for up to @wait_us, and are then
 * answered as they stand. A CALL waits until it ends. @fn is called once, and not from
 * here; without a leader it gets NO_LEADER.
 *
 * Returns the question, borrowed until @fn is called; NULL: too many bytes wait, or
 * memory is short.
 */
struct jsl_asker_question *jsl_asker_ask(struct jsl_asker *a, uint64_t now_us,
					 const Store__Question *question,
					 uint64_t wait_us, jsl_asker_fn fn, void *arg);

/**
 * Sets the reader of a BACKUP (S18), right after jsl_asker_ask(). It gets the pieces in
 * their order and within the announced size. A new leader begins again. The answer OK
 * follows the last piece.
 */
void jsl_asker_read_pieces(struct jsl_asker_question *q, jsl_asker_piece_fn fn,
			   void *arg);

/** The callback of @q is not called. A CALL is cancelled; a change may still be made. */
void jsl_asker_forget(struct jsl_asker *a, struct jsl_asker_question *q);

/** Takes an event of the node's option on_service. */
void jsl_asker_event(struct jsl_asker *a, uint64_t now_us,
		     const struct jsl_service_event *ev);

/** When to call jsl_asker_timer(); UINT64_MAX: never. */
uint64_t jsl_asker_deadline(const struct jsl_asker *a);
void jsl_asker_timer(struct jsl_asker *a, uint64_t now_us);

/** True while a leader takes questions, so that the copy of the keys is current. */
bool jsl_asker_is_served(const struct jsl_asker *a);

/** The key whose secret has @hash, or NULL. Borrowed until the next event. */
const Store__Key *jsl_asker_key(const struct jsl_asker *a,
				const uint8_t hash[JSL_STORE_HASH_LEN]);

#endif
