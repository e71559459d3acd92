/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_GATEWAY_INVOKE_GUESSES_H
#define JSL_GATEWAY_INVOKE_GUESSES_H

/*
 * Limits the guesses at one password (W31). It does no I/O and reads no clock.
 *
 * Each client has a budget of wrong guesses, and all clients share a second one. A client
 * that has sent the right password is exempt from the shared budget, so guesses from
 * other addresses cannot lock it out. A guess is identified by a keyed hash, its tag.
 */

#include <stdbool.h>
#include <stddef.h>

#include <jsl/addr.h>

#include "base/map.h"

#define JSL_GUESSES_CLIENT_BURST 10
#define JSL_GUESSES_CLIENT_US	 UINT64_C(6000000) /* for each further guess */
#define JSL_GUESSES_SHARED_BURST 100
#define JSL_GUESSES_SHARED_US	 UINT64_C(1000000)
#define JSL_GUESSES_CLIENTS_MAX	 256

struct jsl_guess {
	struct jsl_key client;
	uint64_t tag; /* never 0 */
};

struct jsl_guesser {
	struct jsl_key client;
	uint64_t refilled_us; /* when its budget is full again */
	uint64_t wrong_tag;   /* of its last wrong guess, or 0 */
	bool was_right;
};

/** Start with zeros. */
struct jsl_guesses {
	uint64_t refilled_us; /* of the shared budget */
	size_t n;
	struct jsl_guesser clients[JSL_GUESSES_CLIENTS_MAX];
};

/** A client is an IPv4 address, or an IPv6 network of 64 bits. */
struct jsl_key jsl_guesses_client(struct jsl_addr addr);

/** How long @client has to wait until a guess of it may be judged; 0: not at all. */
uint64_t jsl_guesses_wait_us(const struct jsl_guesses *g, uint64_t now_us,
			     struct jsl_key client);

/** True if @guess repeats its client's last wrong one, as a stale page does. */
bool jsl_guesses_is_repeat(const struct jsl_guesses *g, struct jsl_guess guess);

void jsl_guesses_record(struct jsl_guesses *g, uint64_t now_us, struct jsl_guess guess,
			bool is_right);

#endif
