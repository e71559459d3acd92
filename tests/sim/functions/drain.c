/* SPDX-License-Identifier: BSD-2-Clause */
/* A draining worker around real handovers, as lib/app/peer/host/drain.c is (W16). */

#include "app/functions/router/handover.h"
#include "world.h"

#define HANDOVER_US (60 * SECONDS)
#define POLL_US	    (10 * MS)

struct handover {
	struct jsl_handover core;
	bool begun;
};

struct drain {
	uint64_t end_us;
	struct handover of[VERSIONS_MAX];
};

struct probe {
	struct node *asker;
	struct handover *handover;
	struct jsl_message_probe probe;
	struct jsl_message_answer answer;
	bool answered, ended;
};

static void on_reply_or_timeout(struct world *w, struct node *n, void *arg)
{
	struct probe *p = arg;

	(void)w;
	(void)n;
	if (!p->ended)
		jsl_handover_probed(&p->handover->core, p->answered ? &p->answer : NULL);
	p->ended = true;
}

static void on_probe(struct world *w, struct node *n, void *arg)
{
	struct probe *p = arg;

	p->answer = worker_probe(w, n, &p->probe);
	p->answered = true;
	after(w, between(w, 50, MS), p->asker, on_reply_or_timeout, p);
}

static void send_probe(struct world *w, struct node *to, struct probe probe)
{
	struct probe *p = world_alloc(w, sizeof(*p));

	*p = probe;
	after(w, between(w, 50, MS), to, on_probe, p);
	after(w, JSL_HANDOVER_PROBE_MS * MS, p->asker, on_reply_or_timeout, p);
}

/* Returns true while @n has to wait for successors of @v. */
static bool hand_over(struct world *w, struct node *n, const struct version *v,
		      struct handover *h)
{
	uint32_t instances = jsl_pool_in_use(n->pool, w->now_us, v->number);
	struct jsl_version_settings settings = v->function->settings;
	struct probe probe = {.asker = n, .handover = h};
	struct jsl_node_info members[WORKERS_MAX];
	uint64_t worker;

	if (instances == 0)
		return false;
	if (!h->begun)
		jsl_handover_init(&h->core, w->now_us, instances);
	h->begun = true;
	settings.number = v->number;
	settings.placement = v->placement;
	settings.rollout = rollout_id(v, n->edition);
	worker = jsl_handover_next(&h->core, w->now_us, &settings, members,
				   node_members(w, n, members), &probe.probe);
	if (worker != 0)
		send_probe(w, &w->nodes[worker - 1], probe);
	return h->core.state == JSL_HANDOVER_PENDING;
}

static void on_poll(struct world *w, struct node *n, void *arg)
{
	struct drain *d = arg;
	bool pending = false;

	for (unsigned i = 0; i < w->n_versions; i++)
		pending |= hand_over(w, n, &w->versions[i], &d->of[i]);
	if (pending && w->now_us < d->end_us)
		after(w, POLL_US, n, on_poll, d);
	else
		worker_leave(w, n);
}

void worker_drain(struct world *w, struct node *n)
{
	struct drain *d = world_alloc(w, sizeof(*d));

	d->end_us = w->now_us + HANDOVER_US;
	w->struck_us = w->now_us;
	worker_announce_drain(w, n);
	after(w, 0, n, on_poll, d);
}
