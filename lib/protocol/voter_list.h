/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_PROTOCOL_VOTER_LIST_H
#define JSL_PROTOCOL_VOTER_LIST_H

/*
 * The voters of a cluster. List 0 is that of the configuration. Each later list has one
 * voter more or less than the list before, and the next number (L19).
 *
 * Records and messages name a list by 32 bytes, the config_hash. For list 0 that is a
 * SHA-256. A later list keeps the first half of it, and has its number in the last 8
 * bytes. So every node can tell which of two lists of a cluster is the newer one.
 */

#include <stdbool.h>

#include <jsl/addr.h>
#include <jsl/election.h>
#include <jsl/node.h>

struct jsl_voter {
	uint64_t id;
	struct jsl_addr addr; /* all zero: unknown */
};

struct jsl_voter_list {
	uint8_t config_hash[32]; /* all zero: there is no list */
	uint64_t changed;	 /* the voter that came or went with this list; 0: none */
	size_t n;
	struct jsl_voter of[JSL_ELECTION_VOTERS_MAX]; /* by ascending ids */
};

#define JSL_VOTER_LIST_BYTES (32 + 8 + 8 + JSL_ELECTION_VOTERS_MAX * 32) /* encoded */

/** The number of the list that @config_hash names; 0 also if it names none. */
uint64_t jsl_voter_list_number(const uint8_t config_hash[32]);

/** True if both name lists that come from the same list 0. */
bool jsl_voter_list_is_related(const uint8_t a[32], const uint8_t b[32]);

/** Writes a hash that is related to @config_hash, and names a list 0. */
void jsl_voter_list_first_hash(const uint8_t config_hash[32], uint8_t ret_hash[32]);

/** The position of voter @id, or l->n. */
size_t jsl_voter_list_find(const struct jsl_voter_list *l, uint64_t id);
bool jsl_voter_list_has(const struct jsl_voter_list *l, uint64_t id);

/** List 0, without its hash: those of the peers that vote. */
void jsl_voter_list_configured(struct jsl_voter_list *ret_l,
			       const struct jsl_node_peer *peers, size_t n_peers);

/**
 * Make @l the next list: with voter @v, or without voter @id.
 *
 * Returns 0; -EEXIST: it is a voter; -ENOSPC: there are too many; -ENOENT: it is no
 * voter; -EPERM: it is the last one.
 */
int jsl_voter_list_add(struct jsl_voter_list *l, const struct jsl_voter *v);
int jsl_voter_list_remove(struct jsl_voter_list *l, uint64_t id);

/** True if the list before @l has no majority without the voters @ids, n of them. */
bool jsl_voter_list_is_over(const struct jsl_voter_list *l, const uint64_t *ids,
			    size_t n);

void jsl_voter_list_encode(const struct jsl_voter_list *l,
			   uint8_t ret_bytes[JSL_VOTER_LIST_BYTES]);

/** Returns 0 or JSL_E_MALFORMED. */
int jsl_voter_list_decode(struct jsl_voter_list *ret_l,
			  const uint8_t bytes[JSL_VOTER_LIST_BYTES]);

#endif
