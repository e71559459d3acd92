/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The deaths of a job's workers (Q6). A power cut kills the leader together with the
 * workers, whatever they run. So a service may have the deaths that no leader saw counted
 * apart. They still have a limit: a job may take down the only voter of its cluster.
 */

#include "base/rule.h"
#include "base/util.h"
#include "queue/leader_int.h"

#define UNSEEN_FACTOR 5
#define UNSEEN_SHIFT  16
#define SEEN_MAX      0xffff
#define UNSEEN_MAX    0x7fff

static uint32_t at_most(uint64_t count, uint32_t max)
{
	return (uint32_t)jsl_min(count, max);
}

static uint32_t unseen_limit(const struct jsl_queue_leader *l)
{
	return at_most((uint64_t)l->opts.max_deaths * UNSEEN_FACTOR, UNSEEN_MAX);
}

uint32_t jsl_queue__deaths_encode(struct jsl_queue_deaths d)
{
	if (!d.apart)
		return d.seen;
	return JSL_SERVICE_DEATHS_APART | at_most(d.unseen, UNSEEN_MAX) << UNSEEN_SHIFT |
	       at_most(d.seen, SEEN_MAX);
}

struct jsl_queue_deaths jsl_queue__deaths_decode(const struct jsl_queue_entry *e,
						 uint32_t field)
{
	if (!jsl_queue__is_service(e->owner) || (field & JSL_SERVICE_DEATHS_APART) == 0)
		return (struct jsl_queue_deaths){.seen = field};
	return (struct jsl_queue_deaths){.seen = field & SEEN_MAX,
					 .unseen = field >> UNSEEN_SHIFT & UNSEEN_MAX,
					 .apart = true};
}

bool jsl_queue__deaths_merge(struct jsl_queue_deaths *d, struct jsl_queue_deaths by)
{
	bool grows = by.seen > d->seen || by.unseen > d->unseen;

	if (by.seen > d->seen)
		d->seen = by.seen;
	if (by.unseen > d->unseen)
		d->unseen = by.unseen;
	d->apart |= by.apart;
	return grows;
}

void jsl_queue__deaths_clamp(const struct jsl_queue_leader *l, struct jsl_queue_deaths *d,
			     uint32_t margin)
{
	d->seen = at_most(d->seen, l->opts.max_deaths - margin);
	d->unseen = at_most(d->unseen, unseen_limit(l) - margin);
}

bool jsl_queue__is_suspect(const struct jsl_queue_entry *e)
{
	return e->deaths.seen > 0 || (e->deaths.unseen > 0 && JSL_RULE(Q6_ALONE));
}

bool jsl_queue__is_deadly(const struct jsl_queue_leader *l,
			  const struct jsl_queue_entry *e)
{
	return e->deaths.seen >= l->opts.max_deaths ||
	       (e->deaths.unseen >= unseen_limit(l) && JSL_RULE(Q6_LIMIT));
}
