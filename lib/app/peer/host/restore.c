/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Passes the remembered versions on to the pool, once the catalog is complete (W28).
 *
 * Another worker may have taken a version over meanwhile. A second instance would draw
 * the calls away from that worker's sessions (W26), so the other workers are probed
 * first, one at a time.
 */

#include <stdlib.h>

#include "app/peer/host/host_int.h"
#include "base/cleanup.h"
#include "base/clock.h"

#define PROBE_MS 1000
/* If there are other peers, gossip needs this time to tell which of them are workers. */
#define GOSSIP_US UINT64_C(2000000)

static void next_memo(struct host_restore *r)
{
	r->next++;
	r->probed = 0;
}

/* Without a reply the version is skipped too, which costs only a cold start. */
static void on_reply(void *arg, const struct jsl_node_reply *reply)
{
	struct host *h = arg;
	struct jsl_message_answer answer;

	h->restore.request_id = 0;
	if (reply->err != 0 || jsl_message_answer_decode(reply->data, &answer) < 0 ||
	    answer.instances + answer.sleeping > 0)
		next_memo(&h->restore);
	host__schedule(h, jsl_now_us());
}

static void probe(struct host *h, uint64_t worker, uint64_t number)
{
	struct jsl_message_probe message = {.number = number};
	jsl_autounref struct jsl_blob *request = jsl_message_probe_encode(&message);

	h->restore.probed = worker;
	if (request == NULL || jsl_node_request(h->node, worker, request, PROBE_MS,
						on_reply, h, &h->restore.request_id) < 0)
		next_memo(&h->restore);
}

/* The other worker with the lowest id that has not been probed yet, or UINT64_MAX. */
static uint64_t next_worker(const struct host *h, const struct jsl_node_info *members,
			    size_t n)
{
	uint64_t id = UINT64_MAX;

	for (size_t i = 0; i < n; i++)
		if (members[i].id > h->restore.probed &&
		    host__is_other_worker(h, &members[i]))
			id = jsl_min(id, members[i].id);
	return id;
}

static void restore_until_probe(struct host *h, uint64_t now_us)
{
	size_t n = jsl_node_infos(h->node, NULL, 0);
	jsl_autofree struct jsl_node_info *members = calloc(n + 1, sizeof(*members));
	struct host_restore *r = &h->restore;

	if (members == NULL)
		return;
	(void)jsl_node_infos(h->node, members, n);
	while (r->request_id == 0 && r->next < r->list.n) {
		const struct jsl_pool_memo *memo = &r->list.memos[r->next];
		uint64_t worker = next_worker(h, members, n);

		if (worker != UINT64_MAX) {
			probe(h, worker, memo->number);
			continue;
		}
		host__introduce(h, now_us, memo->number);
		jsl_pool_restore(h->pool, now_us, memo);
		next_memo(r);
	}
}

/* The configuration of a machine that has joined names no other peer (M1). */
static bool has_other_peers(const struct host *h)
{
	const Store__Machines *machines = jsl_catalog_machines(h->catalog);

	return h->owner->daemon->conf->n_peers > 1 ||
	       (machines != NULL && machines->n_of > 1);
}

void host__begin_restore(struct host *h, uint64_t now_us)
{
	struct host_restore *r = &h->restore;

	if (r->list.memos == NULL || r->begin_us != 0)
		return;
	r->begin_us = now_us + (has_other_peers(h) ? GOSSIP_US : 0);
	host__schedule(h, r->begin_us);
}

uint64_t host__restore(struct host *h, uint64_t now_us)
{
	struct host_restore *r = &h->restore;
	struct jsl_node_stats stats;

	if (r->begin_us == 0 || h->phase != HOST_SERVING)
		return UINT64_MAX;
	if (now_us < r->begin_us)
		return r->begin_us;
	jsl_node_stats(h->node, &stats);
	if (stats.history == r->list.history)
		restore_until_probe(h, now_us);
	if (r->request_id == 0)
		host__end_restore(h);
	return UINT64_MAX;
}

void host__end_restore(struct host *h)
{
	if (h->restore.request_id != 0)
		jsl_node_cancel_request(h->node, h->restore.request_id);
	free(h->restore.list.memos);
	h->restore = (struct host_restore){0};
}
