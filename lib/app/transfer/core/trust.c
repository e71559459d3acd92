/* SPDX-License-Identifier: BSD-2-Clause */
/* The recent checks of a peer; see trust.h. */

#include "config.h"

#include <stdlib.h>

#include "app/transfer/core/trust.h"

struct copy {
	struct jsl_map_node by_file;
	struct jsl_list by_age;
	uint64_t until_us;
	uint8_t place;
};

void jsl_trust_init(struct jsl_trust *t)
{
	jsl_map_init(&t->files, 0);
	jsl_list_init(&t->by_age);
}

void jsl_trust_deinit(struct jsl_trust *t)
{
	jsl_map_free_all(&t->files);
}

static struct copy *find(const struct jsl_trust *t, struct jsl_key file)
{
	struct jsl_map_node *node = jsl_map_get(&t->files, file);

	return node != NULL ? jsl_container_of(node, struct copy, by_file) : NULL;
}

static void drop(struct jsl_trust *t, struct copy *c)
{
	jsl_map_remove(&t->files, &c->by_file);
	jsl_list_remove(&c->by_age);
	free(c);
}

static void expire(struct jsl_trust *t, uint64_t now_us)
{
	jsl_list_foreach_safe (it, &t->by_age) {
		struct copy *c = jsl_container_of(it, struct copy, by_age);

		if (c->until_us >= now_us)
			return;
		drop(t, c);
	}
}

void jsl_trust_remove(struct jsl_trust *t, struct jsl_key file)
{
	struct copy *c = find(t, file);

	if (c != NULL)
		drop(t, c);
}

void jsl_trust_add(struct jsl_trust *t, uint64_t now_us, struct jsl_key file,
		   uint8_t place)
{
	struct copy *c = calloc(1, sizeof(*c));

	expire(t, now_us);
	jsl_trust_remove(t, file);
	if (c == NULL || jsl_map_put(&t->files, file, &c->by_file) < 0) {
		free(c);
		return;
	}
	c->until_us = now_us + JSL_TRUST_US;
	c->place = place;
	jsl_list_push_back(&t->by_age, &c->by_age);
}

uint8_t jsl_trust_place(struct jsl_trust *t, uint64_t now_us, struct jsl_key file)
{
	const struct copy *c;

	expire(t, now_us);
	c = find(t, file);
	return c != NULL ? c->place : 0;
}
