/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The host on its loop: the requests, the actions of the pool, and the timer.
 */

#include <errno.h>
#include <stdlib.h>
#include <sys/resource.h>

#include <event2/event.h>
#include <event2/util.h>

#include "app/peer/host/host_int.h"
#include "base/clock.h"
#include "base/util.h"

#define WAITING_CALLS 8192
#define WAITING_BYTES (128u << 20)
#define CALLS_AHEAD   16

#define CLOSED_RECORDS 1024

#define INSTANCE_DESCRIPTORS 12 /* of the peer, for each instance */
#define SLEEPER_DESCRIPTORS  (INSTANCE_DESCRIPTORS + 1) /* with the image */

/* Samples are frequent while instances work, and until they are frozen (W7). */
#define ACTIVE_US	 UINT64_C(2000000)
#define ACTIVE_SAMPLE_US UINT64_C(250000)
#define IDLE_SAMPLE_US	 UINT64_C(10000000)
#define TICKS_VALID_US	 UINT64_C(1000000)

#define SURVEY_DELAY_US UINT64_C(100000) /* members often change several at a time */

static struct jsl_instance *jvm_of(const struct jsl_pool_action *a)
{
	const struct host_instance *i = jsl_pool_arg(a->instance);

	return i->jvm;
}

void host__act(struct host *h, uint64_t now_us)
{
	struct jsl_pool_action a;

	while (jsl_pool_next(h->pool, now_us, &a)) {
		switch (a.kind) {
		case JSL_POOL_RUN: host__run(h, now_us, &a); break;
		case JSL_POOL_REJECT: host__reject(h, &a); break;
		case JSL_POOL_START: host__start(h, now_us, &a); break;
		case JSL_POOL_SUSPEND: jsl_instance_suspend_start(jvm_of(&a)); break;
		case JSL_POOL_RESUME: jsl_instance_resume_start(jvm_of(&a)); break;
		case JSL_POOL_STOP: host__stop(&a); break;
		case JSL_POOL_SHED:
			host__shed(jsl_pool_arg(a.instance), a.streams,
				   "it has been replaced");
			break;
		case JSL_POOL_CUT: host__cut(&a); break;
		case JSL_POOL_HIBERNATE:
			host__hibernate(now_us, &a);
			host__note_activity(h, now_us);
			break;
		case JSL_POOL_WAKE: host__wake(now_us, &a); break;
		case JSL_POOL_FORGET: host__forget(h, a.number); break;
		case JSL_POOL_REPORT: host__report(h, host__version(h, a.number)); break;
		case JSL_POOL_FETCH:
			if (jsl_catalog_fetch(h->catalog, a.number) < 0)
				jsl_pool_fetch_failed(h->pool, now_us, a.number);
			break;
		}
	}
	host__schedule(h, jsl_min(jsl_pool_deadline(h->pool),
				  jsl_min(h->sample_us, h->survey_us)));
}

/* ---- samples ---- */

void host__note_activity(struct host *h, uint64_t now_us)
{
	h->active_us = now_us;
	h->sample_us = jsl_min(h->sample_us, now_us + ACTIVE_SAMPLE_US);
}

/* W3. The load matters only to calls that wait, so others cause no read of /proc. */
static void sample_cores(struct host *h, uint64_t now_us, bool calls_wait)
{
	bool is_recent = now_us - h->ticks_us <= TICKS_VALID_US;
	struct machine_ticks before = h->ticks;

	if (!is_recent)
		jsl_pool_set_cores_full(h->pool, false);
	if (!calls_wait)
		return;
	h->ticks = machine_ticks("");
	h->ticks_us = now_us;
	if (is_recent)
		jsl_pool_set_cores_full(h->pool, machine_was_full(before, h->ticks));
}

static void sample(struct host *h, uint64_t now_us)
{
	struct jsl_pool_stats stats = jsl_pool_stats(h->pool, 0);

	host__measure(h, now_us);
	host__report_output(h);
	if (h->volumes != NULL)
		peer_volumes_sample(h->volumes, now_us);
	sample_cores(h, now_us, stats.waiting > 0);
	if (stats.starting + stats.hibernating > 0 ||
	    stats.running + stats.waiting + stats.streams > 0)
		h->active_us = now_us;
	if (now_us - h->active_us < ACTIVE_US)
		h->sample_us = now_us + ACTIVE_SAMPLE_US;
	else if (!jsl_list_empty(&h->instances))
		h->sample_us = now_us + IDLE_SAMPLE_US;
	else
		h->sample_us = UINT64_MAX;
}

/* ---- events ---- */

static void on_timer(evutil_socket_t fd, short what, void *arg)
{
	struct host *h = arg;
	enum host_evacuation before = h->evacuation;
	uint64_t now_us = jsl_now_us();

	(void)fd;
	(void)what;
	h->timer_us = UINT64_MAX;
	if (h->survey_us <= now_us)
		host__survey(h, now_us);
	if (h->sample_us <= now_us)
		sample(h, now_us);
	host__schedule(h, host__restore(h, now_us));
	host__schedule(h, host__evacuate(h, now_us));
	if (h->evacuation != before)
		host_members_changed(h);
	host__schedule(h, host__drain(h, now_us));
	host__act(h, now_us);
	host__schedule(h, host__stand_by(h, now_us));
	host__schedule(h, host__diagnose(h, now_us));
	host__schedule(h, host__log_abandoned(h, now_us));
	host__schedule(h, host__remember(h, now_us));
}

void host_leave(struct host *h)
{
	uint64_t now_us = jsl_now_us();

	host__remember_last(h);
	peer_disks_leave(h->disks);
	host__begin_drain(h, now_us);
	host__schedule(h, now_us);
}

void host_members_changed(struct host *h)
{
	h->survey_us = jsl_min(h->survey_us, jsl_now_us() + SURVEY_DELAY_US);
	host__schedule(h, h->survey_us);
}

void host_set_fit(struct host *h, bool is_fit)
{
	h->is_unfit = !is_fit;
	if (h->declines_jobs)
		(void)jsl_node_set_fit(h->node, false);
	host_members_changed(h);
}

static void on_change(struct daemon_node *owner)
{
	host_members_changed(owner->arg);
}

static struct jsl_bytes query_of(const struct jsl_blob *request)
{
	return (struct jsl_bytes){(const char *)jsl_blob_data(request) + 1,
				  jsl_blob_len(request) - 1};
}

void host_take(struct host *h, const struct jsl_node_request *request)
{
	struct jsl_blob *reply = NULL;

	switch (jsl_message_kind(request->data)) {
	case JSL_MESSAGE_CALL: host__call(h, request); return;
	case JSL_MESSAGE_PROBE: reply = host__probe(h, request->data); break;
	case JSL_MESSAGE_LOGS:
		jsl_logs_query(h->logs, request->id, query_of(request->data));
		return;
	case JSL_MESSAGE_NOTE: host__log_note(h, query_of(request->data)); break;
	case JSL_MESSAGE_ACCESS: host__log_access(h, query_of(request->data)); break;
	case JSL_MESSAGE_COUNTS: reply = host__counts(h, query_of(request->data)); break;
	case JSL_MESSAGE_INSTANCES:
		reply = host__list_instances(h, query_of(request->data));
		break;
	case JSL_MESSAGE_CLASS_LIST:
		reply = host__class_list(h, query_of(request->data));
		break;
	case JSL_MESSAGE_CAPTURE:
		host__capture(h, request->id, query_of(request->data));
		return;
	case JSL_MESSAGE_THREADS:
		host__dump_threads(h, request->id, query_of(request->data));
		return;
	case JSL_MESSAGE_COMMAND:
		host__take_command(h, request->id, query_of(request->data));
		return;
	case JSL_MESSAGE_INPUT:
		host__take_input(h, request, query_of(request->data));
		return;
	case JSL_MESSAGE_VOLUME:
		if (h->volumes == NULL)
			break;
		peer_volumes_take(h->volumes, request, query_of(request->data));
		return;
	default: break;
	}
	(void)jsl_node_reply(h->node, request->id, reply);
	jsl_blob_unref(reply);
}

/* ---- the object ---- */

static uint64_t descriptors(void)
{
	struct rlimit limit;

	return getrlimit(RLIMIT_NOFILE, &limit) == 0 ? limit.rlim_cur : UINT64_MAX;
}

/* Instances get half of the descriptors, so that links and the journal never lack one. */
static uint64_t most_instances(void)
{
	return jsl_max(descriptors() / 2 / INSTANCE_DESCRIPTORS, 1);
}

/* Sleeping instances get a further eighth, because memory hardly limits their number. */
static void limit_hibernation(const struct jsl_conf *conf, struct jsl_pool_opts *pool)
{
	uint64_t most = descriptors() / 8 / SLEEPER_DESCRIPTORS;

	pool->hibernation_bytes = (uint64_t)conf->functions.hibernation_mb << 20;
	pool->max_sleeping = (uint32_t)jsl_min(conf->functions.max_sleeping, most);
	pool->max_sleep_us = conf->functions.max_sleep_ms * 1000;
	pool->last_traffic_us = host__last_traffic_us;
}

uint64_t host_instance_bytes_max(const struct jsl_conf *conf)
{
	uint64_t memory_mb = conf->functions.memory_mb;

	return memory_mb != 0 ? memory_mb << 20 : machine_memory_bytes("") / 2;
}

static void make_cores(struct host *h)
{
	uint64_t memory_mb = h->owner->daemon->conf->functions.memory_mb;
	uint64_t reserve_mb = h->owner->daemon->conf->functions.reserve_mb;
	struct jsl_pool_opts pool = {.cores = machine_cores(),
				     .waiting_calls = WAITING_CALLS,
				     .waiting_bytes = WAITING_BYTES,
				     .ahead = CALLS_AHEAD};

	h->memory_bytes = memory_mb != 0 ? memory_mb << 20 : machine_memory_bytes("") / 4;
	h->least_bytes = jsl_max(h->memory_bytes / most_instances(), 1);
	pool.memory_bytes = h->memory_bytes;
	pool.reserve_bytes = reserve_mb != 0 ? reserve_mb << 20 : h->memory_bytes;
	pool.alone_bytes = host_instance_bytes_max(h->owner->daemon->conf);
	pool.drain_us = h->owner->daemon->conf->queue.drain_ms * 1000;
	pool.replaced_drain_us = h->owner->daemon->conf->functions.stream_drain_ms * 1000;
	limit_hibernation(h->owner->daemon->conf, &pool);
	evutil_secure_rng_get_bytes(&pool.seed, sizeof(pool.seed));
	h->pool = jsl_pool_new(&pool);
	h->records = jsl_records_new(CLOSED_RECORDS);
}

struct host *host_new(struct daemon_node *owner, struct jsl_store *store)
{
	struct host *h = calloc(1, sizeof(*h));

	if (h == NULL)
		return NULL;
	h->owner = owner;
	h->store = store;
	h->catalog = jsl_store_catalog(store);
	h->diagnosis.worker = owner->self->id;
	h->timer_us = h->survey_us = h->sample_us = UINT64_MAX;
	jsl_map_init(&h->calls, 0);
	jsl_map_init(&h->handovers, 0);
	jsl_map_init(&h->versions, 0);
	jsl_list_init(&h->instances);
	jsl_list_init(&h->commands);
	jsl_list_init(&h->dump_requests);
	host__observe(h);
	host__init_standby(h);
	make_cores(h);
	h->timer = evtimer_new(owner->daemon->base, on_timer, h);
	if (h->pool == NULL || h->records == NULL || h->timer == NULL) {
		host_free(h);
		return NULL;
	}
	return h;
}

void host_open_volumes(struct host *h, const char *data_dir)
{
	h->volumes = peer_volumes_new(h->owner, data_dir);
}

int host_start(struct host *h, struct jsl_peer *peer)
{
	h->peer = peer;
	h->node = jsl_peer_node(peer);
	h->runner = jsl_peer_runner(peer);
	h->owner->arg = h;
	h->owner->on_change = on_change;
	if (h->volumes == NULL)
		return 0;
	peer_volumes_start(h->volumes, h->store, h->runner, &host__volume_callbacks, h);
	h->disks =
		peer_disks_new(h->owner, h->store, h->volumes, &host__disk_callbacks, h);
	return h->disks != NULL ? 0 : -ENOMEM;
}

void host_free(struct host *h)
{
	if (h == NULL)
		return;
	h->owner->on_change = NULL;
	jsl_catalog_unobserve(&h->observer);
	host__end_restore(h);
	host__close_memos(h);
	host__free_instances(h);
	host__free_commands(h);
	host__free_standby(h);
	peer_disks_free(h->disks);
	peer_volumes_free(h->volumes);
	host__free_dump_requests(h);
	diagnosis_deinit(&h->diagnosis);
	jsl_pool_free(h->pool);
	host__free_calls(h);
	host__free_abandoned(h);
	host__free_handovers(h);
	host__free_versions(h);
	host__free_logs(h);
	jsl_records_free(h->records);
	if (h->timer != NULL)
		event_free(h->timer);
	free(h);
}
