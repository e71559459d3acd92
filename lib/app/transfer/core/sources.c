/* SPDX-License-Identifier: BSD-2-Clause */
/* The order of the sources of a file; see sources.h. */

#include "config.h"

#include <assert.h>
#include <string.h>

#include "app/store/model/features.h"
#include "app/transfer/core/sources.h"

#define FIRST_TIMEOUT_MS 3000
#define TIMEOUT_GROWTH	 4	     /* at each further turn */
#define BYTES_PER_MS	 (40u << 10) /* that a disk reads at least */

enum group { VOTER, OTHER, SELF, NO_SOURCE };

static enum group group_of(const struct jsl_sources_cluster *c,
			   const struct jsl_node_info *member)
{
	if ((member->features & JSL_FEATURE_FILES) == 0)
		return NO_SOURCE;
	if (member->id == c->self)
		return SELF;
	for (size_t i = 0; i < c->n_voters; i++)
		if (c->voters[i] == member->id)
			return VOTER;
	return OTHER;
}

static void add_group(struct jsl_sources *s, const struct jsl_sources_cluster *c,
		      enum group group, size_t max, uint64_t seed)
{
	size_t n = 0, taken, rank = 0;

	for (size_t i = 0; i < c->n_members; i++)
		n += group_of(c, &c->members[i]) == group;
	if (n == 0)
		return;
	taken = n < max ? n : max;
	for (size_t i = 0; i < c->n_members; i++) {
		size_t place = (rank + seed % n) % n;

		if (group_of(c, &c->members[i]) != group)
			continue;
		if (place < taken)
			s->line[s->n + place] = (struct jsl_source){c->members[i].id, 0};
		rank++;
	}
	s->n += taken;
}

void jsl_sources_init(struct jsl_sources *s, const struct jsl_sources_cluster *cluster,
		      uint64_t seed)
{
	s->n = 0;
	add_group(s, cluster, VOTER, JSL_ELECTION_VOTERS_MAX, seed);
	add_group(s, cluster, OTHER, JSL_SOURCES_OTHERS_MAX, seed);
	add_group(s, cluster, SELF, 1, seed);
}

uint64_t jsl_sources_timeout_ms(const struct jsl_sources *s, uint64_t bytes)
{
	uint64_t ms = FIRST_TIMEOUT_MS + bytes / BYTES_PER_MS;

	assert(s->n > 0);
	for (unsigned int i = 0; i < s->line[0].failures; i++)
		ms *= TIMEOUT_GROWTH;
	return ms;
}

void jsl_sources_delivered(struct jsl_sources *s)
{
	assert(s->n > 0);
	s->line[0].failures = 0;
}

void jsl_sources_lacks(struct jsl_sources *s)
{
	assert(s->n > 0);
	s->n--;
	memmove(&s->line[0], &s->line[1], s->n * sizeof(s->line[0]));
}

void jsl_sources_failed(struct jsl_sources *s)
{
	struct jsl_source source = s->line[0];

	jsl_sources_lacks(s);
	if (++source.failures < JSL_SOURCES_TURNS)
		s->line[s->n++] = source;
}
