/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_RUNNER_JOB_CLASSES_H
#define JSL_RUNNER_JOB_CLASSES_H

/*
 * A cache of compiled classes. Its key is the hash of the sources, so the same program
 * with other input or arguments needs no compiler.
 *
 * The cache is in the runner's memory and keeps only frames of compilers, which never
 * execute submitted code. So no program can read or change it. Its size is limited in
 * bytes; the entry unused for the longest time goes first.
 */

#include <stddef.h>
#include <stdint.h>

#include <jsl/job.h>

#include "base/list.h"
#include "base/map.h"

struct evbuffer;
struct jsl_runner__jdk;

/** SHA-256 */
struct jsl_runner__classes_key {
	uint8_t bytes[32];
};

struct jsl_runner__classes {
	struct jsl_map map;
	struct jsl_list lru; /* the most recently used first */
	size_t bytes, max_bytes;
};

/** @max_bytes: 0 turns the cache off. */
void jsl_runner__classes_init(struct jsl_runner__classes *c, size_t max_bytes);
void jsl_runner__classes_deinit(struct jsl_runner__classes *c);

/**
 * Make the key of @sources, the fields of a compile frame, for the compiler of @jdk with
 * its class path. The lengths in the fields are hashed too, so two splits of one text
 * have different keys.
 *
 * Returns 0; -ENOMEM; -EIO.
 */
int jsl_runner__classes_key(struct jsl_runner__classes_key *ret_key,
			    const struct jsl_runner__jdk *jdk, struct evbuffer *sources);

/**
 * Look up @key and mark its entry as the most recently used.
 *
 * Returns 1 with *@ret_compiled (borrowed until the next call), or 0.
 */
int jsl_runner__classes_get(struct jsl_runner__classes *c,
			    const struct jsl_runner__classes_key *key,
			    struct jsl_bytes *ret_compiled);

/**
 * Keep a copy of @compiled under @key, and replace an older entry. An entry above a
 * quarter of the cache, or without memory, is not kept.
 */
void jsl_runner__classes_put(struct jsl_runner__classes *c,
			     const struct jsl_runner__classes_key *key,
			     struct jsl_bytes compiled);

#endif
