/* SPDX-License-Identifier: BSD-2-Clause */
/* Changes to a running cluster; see setters.h. */

#include <assert.h>
#include <string.h>

#include "cluster/cluster_int.h"
#include "election/election_int.h"
#include "cluster/setters.h"

void jsl_cluster_set_addr(struct jsl_cluster *c, uint64_t id, const struct jsl_addr *addr)
{
	for (size_t i = 0; i < c->n_peers; i++)
		if (c->peers[i].id == id)
			c->peers[i].addr = *addr;
}

void jsl_cluster_set_slow_disk(struct jsl_cluster *c, bool slow)
{
	jsl_election__set_slow_disk(c->election, slow);
}

void jsl_cluster_set_disk_conditions(struct jsl_cluster *c, uint32_t conditions)
{
	c->disk_conditions = conditions;
}

void jsl_cluster_require_format(struct jsl_cluster *c, uint64_t format)
{
	if (format > c->format)
		c->format = format;
}

void jsl_cluster_want_early(struct jsl_cluster *c)
{
	c->wanted_early = true;
}

void jsl_cluster_seed(struct jsl_cluster *c, uint64_t now_us, const struct jsl_addr *addr)
{
	struct jsl_gossip_event seed = {.type = JSL_GOSSIP_EV_SEED, .addr = *addr};

	if (c->left)
		return;
	assert(now_us >= c->now_us);
	c->now_us = now_us;
	jsl_cluster__step_gossip(c, &seed);
}

static void publish_meta(struct jsl_cluster *c, uint64_t now_us)
{
	uint8_t buf[JSL_GOSSIP_META_MAX];
	struct jsl_gossip_event ev = {.type = JSL_GOSSIP_EV_META,
				      .meta = buf,
				      .meta_len = jsl_cluster_meta_encode(&c->meta, buf)};

	assert(now_us >= c->now_us);
	c->now_us = now_us;
	jsl_cluster__step_gossip(c, &ev);
}

void jsl_cluster_set_app_meta(struct jsl_cluster *c, uint64_t now_us, const void *meta,
			      size_t len)
{
	assert(len <= sizeof(c->meta.app));
	if (c->left)
		return;
	if (len > 0)
		memcpy(c->meta.app, meta, len);
	c->meta.app_len = (uint16_t)len;
	publish_meta(c, now_us);
	c->members_changed = true; /* the hash over all workers has this node, too */
}

bool jsl_cluster_announce(struct jsl_cluster *c, uint64_t now_us,
			  const struct jsl_addr *addr)
{
	for (size_t i = 0; i < c->meta.n_announced; i++)
		if (jsl_addr_equal(&c->meta.announced[i], addr))
			return true;
	if (c->meta.n_announced == JSL_NODE_ANNOUNCED_MAX)
		return false;
	c->meta.announced[c->meta.n_announced++] = *addr;
	if (!c->left)
		publish_meta(c, now_us);
	return true;
}
