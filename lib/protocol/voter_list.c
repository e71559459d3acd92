/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Lists of voters; see voter_list.h. An encoded list has its hash, the changed voter and
 * the number of voters, then 32 bytes for each of them, and zeros. Numbers are big
 * endian.
 */

#include <assert.h>
#include <errno.h>
#include <string.h>

#include <jsl/err.h>

#include "protocol/voter_list.h"

#define SHARED	  16 /* bytes of the hash that all lists of a cluster share */
#define NUMBER_AT 24
#define VOTER_LEN 32
#define ID_MAX	  (UINT64_MAX - 1)
#define HEAD	  (32 + 8 + 8)

static void put_number(uint8_t *to, uint64_t n)
{
	for (int i = 7; i >= 0; i--, n >>= 8)
		to[i] = (uint8_t)n;
}

static uint64_t get_number(const uint8_t *from)
{
	uint64_t n = 0;

	for (int i = 0; i < 8; i++)
		n = n << 8 | from[i];
	return n;
}

uint64_t jsl_voter_list_number(const uint8_t config_hash[32])
{
	return get_number(config_hash + SHARED) == 0 ? get_number(config_hash + NUMBER_AT)
						     : 0;
}

bool jsl_voter_list_is_related(const uint8_t a[32], const uint8_t b[32])
{
	return memcmp(a, b, SHARED) == 0;
}

void jsl_voter_list_first_hash(const uint8_t config_hash[32], uint8_t ret_hash[32])
{
	memcpy(ret_hash, config_hash, SHARED);
	memset(ret_hash + SHARED, 0, 32 - SHARED);
}

size_t jsl_voter_list_find(const struct jsl_voter_list *l, uint64_t id)
{
	size_t i = 0;

	while (i < l->n && l->of[i].id != id)
		i++;
	return i;
}

bool jsl_voter_list_has(const struct jsl_voter_list *l, uint64_t id)
{
	return jsl_voter_list_find(l, id) < l->n;
}

static void count_up(struct jsl_voter_list *l, uint64_t changed)
{
	uint64_t number = jsl_voter_list_number(l->config_hash) + 1;

	memset(l->config_hash + SHARED, 0, sizeof(l->config_hash) - SHARED);
	put_number(l->config_hash + NUMBER_AT, number);
	l->changed = changed;
}

int jsl_voter_list_add(struct jsl_voter_list *l, const struct jsl_voter *v)
{
	size_t at = l->n;

	if (jsl_voter_list_has(l, v->id))
		return -EEXIST;
	if (l->n == JSL_ELECTION_VOTERS_MAX)
		return -ENOSPC;
	for (; at > 0 && l->of[at - 1].id > v->id; at--)
		l->of[at] = l->of[at - 1];
	l->of[at] = *v;
	l->n++;
	count_up(l, v->id);
	return 0;
}

void jsl_voter_list_configured(struct jsl_voter_list *ret_l,
			       const struct jsl_node_peer *peers, size_t n_peers)
{
	*ret_l = (struct jsl_voter_list){0};
	for (size_t i = 0; i < n_peers; i++) {
		struct jsl_voter v = {.id = peers[i].id, .addr = peers[i].addr};

		if (peers[i].vote)
			(void)jsl_voter_list_add(ret_l, &v);
	}
	ret_l->changed = 0;
	memset(ret_l->config_hash, 0, sizeof(ret_l->config_hash));
}

int jsl_voter_list_remove(struct jsl_voter_list *l, uint64_t id)
{
	size_t at = jsl_voter_list_find(l, id);

	if (at == l->n)
		return -ENOENT;
	if (l->n == 1)
		return -EPERM;
	l->n--;
	memmove(l->of + at, l->of + at + 1, (l->n - at) * sizeof(l->of[0]));
	count_up(l, id);
	return 0;
}

/* The list before had the changed voter if this one does not, and the other way round. */
bool jsl_voter_list_is_over(const struct jsl_voter_list *l, const uint64_t *ids, size_t n)
{
	bool came = jsl_voter_list_has(l, l->changed);
	size_t before = came ? l->n - 1 : l->n + 1, found = 0;

	for (size_t i = 0; i < n; i++)
		found += ids[i] == l->changed ? !came : jsl_voter_list_has(l, ids[i]);
	return before - found <= before / 2;
}

void jsl_voter_list_encode(const struct jsl_voter_list *l,
			   uint8_t ret_bytes[JSL_VOTER_LIST_BYTES])
{
	uint8_t *to = ret_bytes + HEAD;

	assert(l->n <= JSL_ELECTION_VOTERS_MAX);
	memset(ret_bytes, 0, JSL_VOTER_LIST_BYTES);
	memcpy(ret_bytes, l->config_hash, sizeof(l->config_hash));
	put_number(ret_bytes + 32, l->changed);
	put_number(ret_bytes + 40, l->n);
	for (size_t i = 0; i < l->n; i++, to += VOTER_LEN) {
		put_number(to, l->of[i].id);
		put_number(to + 8, l->of[i].addr.port);
		memcpy(to + 16, l->of[i].addr.ip, sizeof(l->of[i].addr.ip));
	}
}

int jsl_voter_list_decode(struct jsl_voter_list *ret_l,
			  const uint8_t bytes[JSL_VOTER_LIST_BYTES])
{
	const uint8_t *from = bytes + HEAD;
	struct jsl_voter_list l = {.changed = get_number(bytes + 32)};
	uint64_t n = get_number(bytes + 40);

	if (n > JSL_ELECTION_VOTERS_MAX)
		return JSL_E_MALFORMED;
	memcpy(l.config_hash, bytes, sizeof(l.config_hash));
	for (; l.n < n; l.n++, from += VOTER_LEN) {
		struct jsl_voter *v = &l.of[l.n];
		uint64_t port = get_number(from + 8);

		v->id = get_number(from);
		if (v->id <= (l.n == 0 ? 0 : v[-1].id) || v->id > ID_MAX ||
		    port > UINT16_MAX)
			return JSL_E_MALFORMED;
		v->addr.port = (uint16_t)port;
		memcpy(v->addr.ip, from + 16, sizeof(v->addr.ip));
	}
	*ret_l = l;
	return 0;
}
