/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_TRANSFER_CORE_SOURCES_H
#define JSL_TRANSFER_CORE_SOURCES_H

/*
 * F6. The order in which a reader asks nodes for a file: the voters, then some of the
 * other peers, and last the reader's own node. A node that lacks the file is not asked
 * again. A node that is silent or fails goes to the end of the line, and has more time
 * at its next turn. So a stopped node costs little, and a slow one can still deliver.
 */

#include <jsl/node.h>

#define JSL_SOURCES_OTHERS_MAX 48 /* peers without a vote */
#define JSL_SOURCES_MAX	       (JSL_ELECTION_VOTERS_MAX + JSL_SOURCES_OTHERS_MAX + 1)
#define JSL_SOURCES_TURNS      3 /* of a node, without a success */

struct jsl_source {
	uint64_t id;
	unsigned int failures; /* since its last success */
};

struct jsl_sources {
	size_t n;
	struct jsl_source line[JSL_SOURCES_MAX]; /* the first one is being asked */
};

struct jsl_sources_cluster {
	const struct jsl_node_info *members; /* the live ones */
	size_t n_members;
	const uint64_t *voters;
	size_t n_voters;
	uint64_t self;
};

/** Line up the members that know files. @seed chooses the first one of each group. */
void jsl_sources_init(struct jsl_sources *s, const struct jsl_sources_cluster *cluster,
		      uint64_t seed);

/** How long the first source may take to read @bytes from its disk and to reply. */
uint64_t jsl_sources_timeout_ms(const struct jsl_sources *s, uint64_t bytes);

/* The first source has delivered a part; lacks the file; or has failed in another way. */
void jsl_sources_delivered(struct jsl_sources *s);
void jsl_sources_lacks(struct jsl_sources *s);
void jsl_sources_failed(struct jsl_sources *s);

#endif
