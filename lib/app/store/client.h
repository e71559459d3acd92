/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_STORE_CLIENT_H
#define JSL_STORE_CLIENT_H

/*
 * A gateway's end of the store (S12). The asker keeps each question until it has the
 * answer, and repeats it to each new leader. It also has a copy of the keys (S14). It
 * does no I/O and reads no clock: after each call, set a timer to its deadline.
 */

#include <jsl/service.h>

#include "app/store/codec.h"

/* How long a question waits for a leader, and for an answer that is due at once. On
 * slow machines it waits longer (S19). */
#define JSL_STORE_CLIENT_TIMEOUT_US UINT64_C(10000000)

struct jsl_store_client;
struct jsl_store_rpc;

struct jsl_store_client_opts {
	void (*send)(void *arg, struct jsl_blob *data); /* jsl_service_ask() */
	void *arg;
	uint64_t max_bytes; /* of the questions that wait */
	uint64_t seed;	    /* random at each start */
};

/**
 * The question is over. @answer is borrowed. If its code is OK, it has what store.proto
 * lists for the question. The function may ask and forget questions.
 */
typedef void (*jsl_store_reply_fn)(void *arg, const Store__RpcReply *answer);

/** The next piece of a backup (borrowed). The function may forget the question. */
typedef void (*jsl_store_piece_fn)(void *arg, const Store__Piece *piece);

/** Returns an asker (given), or NULL without memory. */
struct jsl_store_client *jsl_store_client_new(const struct jsl_store_client_opts *opts);
/** No callback follows. NULL is fine. */
void jsl_store_client_free(struct jsl_store_client *a);

/**
 * Asks @question (copied). JOB, LIST and WATCH wait for up to @wait_us, and are then
 * answered as they stand. A CALL waits until it ends. @fn is called once, and not from
 * here; without a leader it gets NO_LEADER.
 *
 * Returns the question, borrowed until @fn is called; NULL: too many bytes wait, or
 * memory is short.
 */
struct jsl_store_rpc *jsl_store_client_send(struct jsl_store_client *a, uint64_t now_us,
					    const Store__RpcRequest *question,
					    uint64_t wait_us, jsl_store_reply_fn fn,
					    void *arg);

/**
 * Sets the reader of a BACKUP (S18), right after jsl_store_client_send(). It gets the
 * pieces in their order and within the announced size. A new leader begins again. The
 * answer OK follows the last piece.
 */
void jsl_store_rpc_read_pieces(struct jsl_store_rpc *q, jsl_store_piece_fn fn, void *arg);

/** The callback of @q is not called. A CALL is cancelled; a change may still be made. */
void jsl_store_client_forget(struct jsl_store_client *a, struct jsl_store_rpc *q);

/** Takes an event of the node's option on_service. */
void jsl_store_client_event(struct jsl_store_client *a, uint64_t now_us,
			    const struct jsl_service_event *ev);

/** When to call jsl_store_client_timer(); UINT64_MAX: never. */
uint64_t jsl_store_client_deadline(const struct jsl_store_client *a);
void jsl_store_client_timer(struct jsl_store_client *a, uint64_t now_us);

/** True while a leader takes questions, so that the copy of the keys is current. */
bool jsl_store_client_has_leader(const struct jsl_store_client *a);

/** The key whose secret has @hash, or NULL. Borrowed until the next event. */
const Store__ApiKey *jsl_store_client_api_key(const struct jsl_store_client *a,
					      const uint8_t hash[JSL_STORE_HASH_LEN]);

#endif
