/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_GATEWAY_INVOKE_HASHER_H
#define JSL_GATEWAY_INVOKE_HASHER_H

/*
 * Hashes passwords with scrypt (RFC 7914), outside the event loop. Only one hash runs at
 * a time, so passwords take at most one core and 32 MiB. The first hash starts the
 * thread.
 */

#include <stdbool.h>

#include <jsl/job.h>

#define JSL_PASSWORD_MIN  8 /* bytes */
#define JSL_PASSWORD_MAX  256
#define JSL_PASSWORD_RULE "8 to 256 bytes of UTF-8, without control characters"

/* Unicode's normalization makes a text at most three times as long (UAX 15). */
#define JSL_PASSWORD_NORMAL_MAX (3 * JSL_PASSWORD_MAX)

#define JSL_PASSWORD_SCRYPT 1

struct event_base;
struct jsl_hasher;
struct jsl_hashing;

/** The store keeps these bytes, so other parameters of scrypt need a new scheme. */
struct jsl_password_hash {
	uint8_t scheme; /* JSL_PASSWORD_SCRYPT */
	uint8_t salt[16];
	uint8_t digest[32];
};

struct jsl_hasher_order {
	struct jsl_bytes password; /* valid; copied */
	uint64_t client;	   /* for jsl_hasher_count() */
	/* Copied. The password is tried as it is, in NFC and in NFD, until it has this
	 * hash. NULL: it is hashed as it is, with a random salt. */
	const struct jsl_password_hash *expected;
	/* Called from the loop. @hash is borrowed, and is NULL without memory. */
	void (*done)(void *arg, const struct jsl_password_hash *hash);
	void *arg;
};

/** True if @password follows JSL_PASSWORD_RULE. */
bool jsl_password_is_valid(struct jsl_bytes password);

/** Returns the valid @password in NFC, in @buffer. Without memory, returns @password. */
struct jsl_bytes jsl_password_compose(struct jsl_bytes password,
				      uint8_t buffer[JSL_PASSWORD_NORMAL_MAX]);

/** Returns a hasher (given), or NULL without memory. */
struct jsl_hasher *jsl_hasher_new(struct event_base *base);

/** Waits for the running hash. No callback follows. NULL is fine. */
void jsl_hasher_free(struct jsl_hasher *h);

/** Returns the hashing, which is valid until its callback, or NULL without resources. */
struct jsl_hashing *jsl_hasher_start(struct jsl_hasher *h,
				     const struct jsl_hasher_order *order);

/** No callback follows, but @hashing still runs and counts. */
void jsl_hasher_abandon(struct jsl_hashing *hashing);

/** The number of unfinished hashings of @client. */
size_t jsl_hasher_count(const struct jsl_hasher *h, uint64_t client);

#endif
