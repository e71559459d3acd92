/* SPDX-License-Identifier: BSD-2-Clause */
/* The limits of guessing; see guesses.h. A budget is a token bucket, kept as a time. */

#include "app/gateway/invoke/guesses.h"
#include "base/util.h"

struct jsl_key jsl_guesses_client(struct jsl_addr addr)
{
	struct jsl_key client = jsl_key_bytes(addr.ip);

	if (client.hi != 0) /* an IPv4 address is mapped into ::/64 */
		client.lo = 0;
	return client;
}

/* Returns g->n if @client is unknown. */
static size_t index_of(const struct jsl_guesses *g, struct jsl_key client)
{
	size_t i = 0;

	while (i < g->n && !jsl_key_equal(g->clients[i].client, client))
		i++;
	return i;
}

/* Prefers an entry that no longer has any effect, and otherwise takes the oldest one. */
static size_t choose_victim(const struct jsl_guesses *g, uint64_t now_us)
{
	size_t oldest = 0;

	for (size_t i = 0; i < g->n; i++) {
		if (!g->clients[i].was_right && g->clients[i].refilled_us <= now_us)
			return i;
		if (g->clients[i].refilled_us < g->clients[oldest].refilled_us)
			oldest = i;
	}
	return oldest;
}

static uint64_t wait_us(uint64_t refilled_us, uint64_t now_us, uint64_t burst,
			uint64_t each_us)
{
	uint64_t limit_us = now_us + (burst - 1) * each_us;

	return refilled_us > limit_us ? refilled_us - limit_us : 0;
}

uint64_t jsl_guesses_wait_us(const struct jsl_guesses *g, uint64_t now_us,
			     struct jsl_key client)
{
	uint64_t shared_us = wait_us(g->refilled_us, now_us, JSL_GUESSES_SHARED_BURST,
				     JSL_GUESSES_SHARED_US);
	size_t i = index_of(g, client);
	uint64_t own_us;

	if (i == g->n)
		return shared_us;
	own_us = wait_us(g->clients[i].refilled_us, now_us, JSL_GUESSES_CLIENT_BURST,
			 JSL_GUESSES_CLIENT_US);
	return g->clients[i].was_right ? own_us : jsl_max(own_us, shared_us);
}

bool jsl_guesses_is_repeat(const struct jsl_guesses *g, struct jsl_guess guess)
{
	size_t i = index_of(g, guess.client);

	return i < g->n && g->clients[i].wrong_tag == guess.tag;
}

/* A right guess refills nothing, because a user and a guesser may share an address. */
void jsl_guesses_record(struct jsl_guesses *g, uint64_t now_us, struct jsl_guess guess,
			bool is_right)
{
	size_t i = index_of(g, guess.client);
	struct jsl_guesser *c;

	if (i == g->n) {
		i = g->n < JSL_GUESSES_CLIENTS_MAX ? g->n++ : choose_victim(g, now_us);
		g->clients[i] = (struct jsl_guesser){.client = guess.client};
	}
	c = &g->clients[i];
	c->refilled_us = jsl_max(c->refilled_us, now_us);
	c->was_right |= is_right;
	if (is_right)
		return;
	c->wrong_tag = guess.tag;
	c->refilled_us += JSL_GUESSES_CLIENT_US;
	if (!c->was_right)
		g->refilled_us = jsl_max(g->refilled_us, now_us) + JSL_GUESSES_SHARED_US;
}
