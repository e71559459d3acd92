/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The stop of a worker (W16). First it hands over: it continues to serve until other
 * workers have successors for the instances that are in use. Then it refuses calls, and
 * stops its instances (W9). The node leaves last, so it still votes, leads and sends
 * stored files while the successors fetch their code.
 *
 * The calls that an only worker refuses have nowhere to go. So it lingers before it
 * refuses any: it continues to serve for as long as its older calls delay the stop.
 */

#include <inttypes.h>
#include <stdlib.h>

#include "app/functions/router/handover.h"
#include "app/peer/host/host_int.h"
#include "app/store/model/features.h"
#include "base/cleanup.h"
#include "base/log.h"

#define POLL_US	 UINT64_C(10000)
#define FLUSH_US UINT64_C(500000) /* for the replies of calls that have just ended */

struct handover {
	struct jsl_map_node node; /* by the number of its version */
	struct jsl_handover core;
	uint64_t request_id; /* of its open probe, or 0 */
};

#define handover_of(it) jsl_container_of(it, struct handover, node)

/* ---- the handover of one version ---- */

/* Finds or begins the handover. Returns NULL if the version needs none, or without
 * memory. */
static struct handover *handover_for(struct host *h, uint64_t now_us, uint64_t number)
{
	struct jsl_map_node *node = jsl_map_get(&h->handovers, jsl_key_u64(number));
	uint32_t instances = jsl_pool_in_use(h->pool, now_us, number);
	struct handover *o;

	if (instances == 0)
		return NULL;
	if (node != NULL)
		return handover_of(node);
	o = calloc(1, sizeof(*o));
	if (o == NULL || jsl_map_put(&h->handovers, jsl_key_u64(number), &o->node) < 0) {
		free(o);
		return NULL;
	}
	jsl_handover_init(&o->core, now_us, instances);
	return o;
}

static void on_reply(void *arg, const struct jsl_node_reply *reply)
{
	struct handover *o = arg;
	struct jsl_message_answer answer;
	bool valid =
		reply->err == 0 && jsl_message_answer_decode(reply->data, &answer) == 0;

	o->request_id = 0;
	jsl_handover_probed(&o->core, valid ? &answer : NULL);
}

static void send_probe(struct host *h, struct handover *o, uint64_t worker,
		       const struct jsl_message_probe *probe)
{
	jsl_autounref struct jsl_blob *request = jsl_message_probe_encode(probe);

	if (request == NULL ||
	    jsl_node_request(h->node, worker, request, JSL_HANDOVER_PROBE_MS, on_reply, o,
			     &o->request_id) < 0)
		jsl_handover_probed(&o->core, NULL);
}

static void log_no_successor(const struct host *h, const Store__Endpoint *e,
			     const char *why)
{
	jsl_log_write(&h->owner->log, JSL_LOG_INFO, "node",
		      "stopping %s@%" PRIu64 " without a successor, because %s", e->name,
		      e->version, why);
}

/* Returns true while the worker has to wait for successors of @e. */
static bool hand_over(struct host *h, uint64_t now_us, const Store__Endpoint *e,
		      const struct jsl_node_info *members, size_t n)
{
	struct jsl_version_settings version = jsl_version_settings_of(e);
	struct handover *o = handover_for(h, now_us, e->number);
	struct jsl_message_probe probe;
	uint64_t worker;

	if (o == NULL || o->core.state != JSL_HANDOVER_PENDING)
		return false;
	if (now_us >= h->phase_end_us) {
		log_no_successor(h, e, "functions.handover-ms has passed");
		return false;
	}
	worker = jsl_handover_next(&o->core, now_us, &version, members, n, &probe);
	if (worker != 0)
		send_probe(h, o, worker, &probe);
	if (o->core.state == JSL_HANDOVER_FAILED)
		log_no_successor(h, e, "no other worker can start one");
	return o->core.state == JSL_HANDOVER_PENDING;
}

void host__free_handovers(struct host *h)
{
	for (struct jsl_map_node *it; (it = jsl_map_next(&h->handovers, NULL)) != NULL;) {
		if (handover_of(it)->request_id != 0)
			jsl_node_cancel_request(h->node, handover_of(it)->request_id);
		jsl_map_remove(&h->handovers, it);
		free(handover_of(it));
	}
	jsl_map_deinit(&h->handovers);
}

/* ---- the phases ---- */

/* A peer with worker = false has no slots either. */
static bool has_gateway(const struct jsl_node_info *members, size_t n)
{
	for (size_t i = 0; i < n; i++)
		if (members[i].slots == 0 &&
		    (members[i].features & JSL_FEATURE_HANDLERS) == 0)
			return true;
	return false;
}

/* Without a gateway, no call could benefit. */
bool host__hand_over(struct host *h, uint64_t now_us)
{
	size_t n = jsl_node_infos(h->node, NULL, 0);
	jsl_autofree struct jsl_node_info *members = calloc(n + 1, sizeof(*members));
	bool pending = false;

	if (members == NULL)
		return false;
	(void)jsl_node_infos(h->node, members, n);
	if (!has_gateway(members, n))
		return false;
	jsl_map_foreach (it, &h->versions) {
		const Store__Endpoint *e = jsl_catalog_get(h->catalog, it->key.lo);

		if (e != NULL && e->volume == NULL)
			pending |= hand_over(h, now_us, e, members, n);
	}
	return pending;
}

/*
 * The node counts a request until its reply has been written, and may still hold
 * the end of a stream whose instance has ended. Shutdown hooks may outlast
 * drain-ms, because the runner ends them after shutdown_ms.
 */
static bool has_finished(const struct host *h, uint64_t now_us)
{
	struct jsl_node_stats stats;

	if (!peer_disks_have_left(h->disks, now_us))
		return false;
	if (now_us >= h->phase_end_us)
		return !jsl_pool_awaits_end(h->pool);
	jsl_node_stats(h->node, &stats);
	return stats.requests_served == 0 && jsl_node_streams(h->node) == 0 &&
	       jsl_list_empty(&h->instances);
}

static bool is_only_worker(const struct host *h)
{
	size_t n = jsl_node_infos(h->node, NULL, 0);
	jsl_autofree struct jsl_node_info *members = calloc(n + 1, sizeof(*members));

	if (members == NULL)
		return false;
	(void)jsl_node_infos(h->node, members, n);
	for (size_t i = 0; i < n; i++)
		if (host__is_other_worker(h, &members[i]))
			return false;
	return true;
}

/* V2. No other worker can take the calls of such an instance. */
static bool has_mounted_volume(const struct host *h)
{
	jsl_list_foreach (it, &h->instances)
		if (host_instance_of(it)->volume.is_mounted)
			return true;
	return false;
}

static uint64_t drain_us(const struct host *h)
{
	return h->owner->daemon->conf->queue.drain_ms * 1000;
}

static void enter(struct host *h, uint64_t now_us, enum host_phase phase)
{
	h->phase = phase;
	h->phase_end_us = now_us + drain_us(h);
	if (phase == HOST_LINGERING)
		h->has_lingered = true;
	else
		jsl_pool_stop(h->pool, now_us);
}

/* True while a call from before this phase is running, and has time left. */
static bool must_linger(const struct host *h, uint64_t now_us)
{
	uint64_t oldest_us, newest_us;

	return now_us < h->phase_end_us &&
	       jsl_pool_running_calls(h->pool, &oldest_us, &newest_us) &&
	       oldest_us + drain_us(h) <= h->phase_end_us;
}

/* Each call gets drain-ms only once, and no endless stream is worth an outage. */
static void shorten_finish(struct host *h, uint64_t now_us)
{
	uint64_t oldest_us, newest_us;

	if (!jsl_pool_running_calls(h->pool, &oldest_us, &newest_us))
		return;
	if (now_us >= newest_us + drain_us(h)) {
		jsl_pool_end_drain(h->pool, now_us);
		h->phase_end_us = jsl_min(h->phase_end_us, now_us + FLUSH_US);
		return;
	}
	jsl_list_foreach (it, &h->instances) {
		struct host_instance *i = host_instance_of(it);

		if (jsl_pool_instance_info(i->pooled).streams == 0)
			continue;
		host__shed(i, 0, "the worker is stopping");
		host__stop_with_websockets(i);
	}
}

uint64_t host__drain(struct host *h, uint64_t now_us)
{
	if (h->phase == HOST_HANDING_OVER && !host__hand_over(h, now_us))
		enter(h, now_us,
		      is_only_worker(h) || has_mounted_volume(h) ? HOST_LINGERING
								 : HOST_FINISHING);
	if (h->phase == HOST_LINGERING && !must_linger(h, now_us))
		enter(h, now_us, HOST_FINISHING);
	if (h->phase == HOST_FINISHING && h->has_lingered)
		shorten_finish(h, now_us);
	if (h->phase == HOST_FINISHING && has_finished(h, now_us)) {
		h->phase = HOST_LEFT;
		jsl_node_leave(h->node);
	}
	if (h->phase != HOST_SERVING && h->phase != HOST_LEFT)
		return now_us + POLL_US;
	return UINT64_MAX;
}

void host__begin_drain(struct host *h, uint64_t now_us)
{
	h->phase = HOST_HANDING_OVER;
	h->phase_end_us = now_us + h->owner->daemon->conf->functions.handover_ms * 1000;
	jsl_node_set_draining(h->node, true);
}
