/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The versions of the host: their settings from the catalog and the members (W2), and
 * the code that the leader has sent (W1), also for candidates (W14). The callbacks of the
 * catalog come from inside the store, so they leave the actions of the pool to the timer.
 */

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>

#include "app/functions/model/placement.h"
#include "app/peer/host/host_int.h"
#include "app/store/model/limits.h"
#include "base/clock.h"
#include "base/util.h"

#define RETRY_US UINT64_C(1000000) /* after a lack of memory */

#define version_of(it) jsl_container_of(it, struct host_version, node)

/* The members at one moment. */
struct view {
	struct jsl_node_info *infos;
	uint64_t *workers; /* room for the ids of those that can host a version */
	size_t n;
};

static int view_init(struct view *view, const struct host *h)
{
	view->n = jsl_node_infos(h->node, NULL, 0);
	view->infos = calloc(view->n + 1, sizeof(*view->infos));
	view->workers = calloc(view->n + 1, sizeof(*view->workers));
	if (view->infos == NULL || view->workers == NULL)
		return -ENOMEM;
	(void)jsl_node_infos(h->node, view->infos, view->n);
	return 0;
}

static void view_deinit(struct view *view)
{
	free(view->infos);
	free(view->workers);
}

static uint32_t own_part(const struct host *h, const struct view *view,
			 const struct jsl_version_settings *s, uint32_t total)
{
	size_t n = 0;

	if (s->volume != 0)
		return s->current ? total : 0;
	if (h->evacuation >= HOST_EVACUATED)
		return 0;
	for (size_t i = 0; i < view->n; i++) {
		/* A draining worker keeps its own instances until it has successors
		 * (W16). */
		if (jsl_placement_is_draining(&view->infos[i]) &&
		    view->infos[i].id != h->owner->self->id)
			continue;
		if (jsl_placement_can_host(&view->infos[i], s->jdk) &&
		    jsl_placement_has_features(view->infos[i].features, s->needs))
			view->workers[n++] = view->infos[i].id;
	}
	return jsl_placement_part_of(total, s->placement, h->owner->self->id,
				     view->workers, n);
}

/* W8. A start seldom fills a large heap, and must not wait until the worker is empty. */
static uint64_t first_reservation(const struct host *h, uint64_t heap_mb)
{
	uint64_t program_mb = h->owner->daemon->conf->runner.limits.memory_mb;
	uint64_t most_bytes = jsl_max(program_mb << 20, h->memory_bytes / 4);

	return jsl_max(jsl_min(heap_mb << 20, most_bytes), h->least_bytes);
}

static struct jsl_version_settings
settings_of(const struct host *h, const struct view *view, const Store__Endpoint *e)
{
	struct jsl_version_settings s = jsl_version_settings_of(e);
	const struct jsl_conf *conf = h->owner->daemon->conf;
	Store__Limits ceiling =
		jsl_limits_of_runner(&conf->runner.limits, conf->runner.stack_mb);
	Store__Limits limits =
		jsl_limits_of_endpoint(e, &ceiling, &conf->functions.applications);

	s.limits = jsl_limits_for_runner(&limits);
	s.stack_mb = limits.stack_mb;
	s.memory_bytes = first_reservation(h, limits.memory_mb);
	if (s.volume != 0) /* V2, O3 */
		s.current = e->newest && s.worker == h->owner->self->id &&
			    peer_disks_use(h->disks, e->volume->disk) != PEER_DISK_CLOSED;
	s.min_here = own_part(h, view, &s, s.min_instances);
	s.max_here = own_part(h, view, &s, s.max_instances);
	s.jdk = NULL; /* the settings outlive @e, and the code names its JDK */
	return s;
}

int host__find_settings(const struct host *h, const Store__Endpoint *e,
			struct jsl_version_settings *ret)
{
	struct view view;
	int r = view_init(&view, h);

	if (r == 0)
		*ret = settings_of(h, &view, e);
	view_deinit(&view);
	return r;
}

struct jsl_instance_opts host__instance_opts(const struct jsl_version_settings *settings,
					     struct jsl_spec *spec)
{
	struct jsl_instance_opts opts = JSL_INSTANCE_OPTS_INIT;

	spec->limits = settings->limits;
	spec->stack_mb = settings->stack_mb;
	opts.spec = spec;
	opts.background = settings->background;
	opts.concurrency = settings->concurrency;
	opts.max_streams = settings->max_streams;
	opts.start_ms = settings->start_ms;
	opts.owner = settings->owner;
	opts.share = settings->owner_share;
	opts.hibernate = settings->hibernate;
	opts.is_candidate = jsl_pool_is_candidate(settings->number);
	return opts;
}

/* ---- the host's copies ---- */

static void keep_settings(struct host_version *v, const Store__Endpoint *e,
			  const struct jsl_version_settings *settings)
{
	v->settings = *settings;
	if (e->volume == NULL)
		return;
	snprintf(v->volume_path, sizeof(v->volume_path), "%s", e->volume->path);
	v->volume_mb = e->volume->size_mb;
	v->volume_disk = e->volume->disk;
}

/* Finds or adds a version that the pool has. Returns NULL without memory. */
static struct host_version *keep_version(struct host *h, const Store__Endpoint *e,
					 const struct jsl_version_settings *settings)
{
	struct host_version *v = host__version(h, settings->number);
	struct jsl_record *record = jsl_record_open(h->records, e->name, e->owner);

	if (record == NULL)
		return NULL;
	if (v == NULL) {
		v = calloc(1, sizeof(*v));
		if (v == NULL || jsl_map_put(&h->versions, jsl_key_u64(settings->number),
					     &v->node) < 0) {
			jsl_record_close(h->records, record);
			free(v);
			return NULL;
		}
	}
	jsl_record_close(h->records, v->record);
	v->record = record;
	v->has_log_key = host__log_key(h, e->name, e->owner, e->identity, &v->log_key);
	keep_settings(v, e, settings);
	return v;
}

static void keep_code(struct host_version *v, struct jsl_blob *code)
{
	jsl_blob_unref(v->code);
	v->code = jsl_blob_ref(code);
}

static void free_version(struct host *h, struct host_version *v)
{
	jsl_map_remove(&h->versions, &v->node);
	jsl_record_close(h->records, v->record);
	jsl_blob_unref(v->code);
	jsl_blob_unref(v->failure);
	free(v->message);
	free(v->detail);
	free(v);
}

void host__forget(struct host *h, uint64_t number)
{
	struct host_version *v = host__version(h, number);

	if (v != NULL)
		free_version(h, v);
}

void host__free_versions(struct host *h)
{
	for (struct jsl_map_node *it; (it = jsl_map_next(&h->versions, NULL)) != NULL;)
		free_version(h, version_of(it));
	jsl_map_deinit(&h->versions);
}

struct jsl_blob *host__counts(struct host *h, struct jsl_bytes query)
{
	jsl_records_clear_gauges(h->records);
	jsl_map_foreach (it, &h->versions) {
		Functions__Count *count = jsl_record_count(version_of(it)->record);
		struct jsl_pool_stats s = jsl_pool_stats(h->pool, it->key.lo);

		count->instances += s.starting + s.busy + s.idle + s.ending +
				    s.hibernating + s.waking;
		count->starting += s.starting;
		count->running += s.running;
		count->waiting += s.waiting;
		count->memory_bytes += s.memory_bytes;
		JSL_STORE_SET(count, sleeping, count->sleeping + s.sleeping + s.frozen);
		JSL_STORE_SET(count, image_bytes, count->image_bytes + s.image_bytes);
	}
	return jsl_records_counts(h->records, query);
}

/* ---- candidates ---- */

static int take_offer(struct host *h, uint64_t now_us, const Store__Candidate *c)
{
	uint64_t number = jsl_pool_candidate_number(c->id);
	struct host_version *v = host__version(h, number);
	struct jsl_pool_offer offer = {
		.target = c->endpoint->number,
		.replaces = c->replaces,
		.instances = c->instances,
		.has_code = c->has_spec || (v != NULL && v->code != NULL),
	};

	if (host__find_settings(h, c->endpoint, &offer.settings) < 0)
		return -ENOMEM;
	offer.settings.number = number;
	if (jsl_pool_offer(h->pool, now_us, &offer) < 0)
		return -ENOMEM;
	v = keep_version(h, c->endpoint, &offer.settings);
	if (v == NULL)
		return -ENOMEM;
	v->rollout = c->id;
	if (c->has_spec && v->code == NULL)
		v->code = jsl_blob_new(c->spec.data, c->spec.len);
	return c->has_spec && v->code == NULL ? -ENOMEM : 0;
}

static void on_candidate(void *arg, const Store__Candidate *c)
{
	struct host *h = arg;
	uint64_t now_us = jsl_now_us();

	if (c->endpoint == NULL)
		jsl_pool_abort(h->pool, jsl_pool_candidate_number(c->id));
	else if (h->owner->daemon->stopping)
		host__decline(h, c->id, "the worker is stopping");
	else if (take_offer(h, now_us, c) < 0)
		host__decline(h, c->id, "the worker is out of memory");
	host__schedule(h, now_us);
}

/* Without memory the version starts its own instances, and the leader ends these. */
static void adopt(struct host *h, uint64_t now_us, const Store__Endpoint *e)
{
	uint64_t number = jsl_pool_candidate_number(e->rollout);
	const struct host_version *candidate = host__version(h, number);
	struct jsl_version_settings settings;
	struct host_version *v;

	if (candidate == NULL || candidate->rollout != e->rollout)
		return;
	if (host__find_settings(h, e, &settings) < 0 ||
	    jsl_pool_describe(h->pool, now_us, &settings) < 0)
		return;
	v = keep_version(h, e, &settings);
	if (v == NULL || !jsl_pool_adopt(h->pool, now_us, number, &settings))
		return;
	keep_code(v, candidate->code);
	host__move_instances(h, candidate, v);
}

static void on_leader_lost(void *arg)
{
	struct host *h = arg;

	jsl_pool_orphan_candidates(h->pool, jsl_now_us());
	host__schedule(h, jsl_pool_deadline(h->pool));
}

static void on_complete(void *arg)
{
	struct host *h = arg;

	jsl_pool_abort_orphans(h->pool);
	host__begin_restore(h, jsl_now_us());
	host__schedule(h, jsl_pool_deadline(h->pool));
}

/* ---- commands ---- */

int host__load_command(struct host *h, uint64_t number, const Store__Endpoint *e,
		       struct jsl_blob *code)
{
	struct jsl_version_settings settings;
	struct host_version *v;

	if (host__find_settings(h, e, &settings) < 0)
		return -ENOMEM;
	settings.number = number;
	if (jsl_pool_command(h->pool, jsl_now_us(), &settings) < 0)
		return -ENOMEM;
	v = keep_version(h, e, &settings);
	if (v == NULL)
		return -ENOMEM;
	keep_code(v, code);
	v->origin = e->number;
	return 0;
}

/* ---- from the catalog to the pool ---- */

static bool is_handler(const Store__Endpoint *e)
{
	return e != NULL && e->kind == STORE__ENDPOINT__KIND__HANDLER;
}

/* V4: the newest version takes over the calls that wait for an older one. */
static bool concerns_pool(const struct host *h, const Store__Endpoint *e)
{
	if (!is_handler(e))
		return false;
	if (e->newest && e->volume != NULL && e->volume->worker == h->owner->self->id)
		return true;
	return e->min_instances > 0 || jsl_pool_has(h->pool, e->number);
}

static int describe(struct host *h, uint64_t now_us, const struct view *view,
		    const Store__Endpoint *e)
{
	struct jsl_version_settings settings = settings_of(h, view, e);
	struct host_version *v = host__version(h, e->number);

	if (v != NULL)
		keep_settings(v, e, &settings);
	return jsl_pool_describe(h->pool, now_us, &settings);
}

static void introduce(struct host *h, uint64_t now_us, const Store__Endpoint *e)
{
	struct view view;

	if (!is_handler(e))
		return;
	if (view_init(&view, h) < 0 || describe(h, now_us, &view, e) < 0)
		h->survey_us = jsl_min(h->survey_us, now_us + RETRY_US);
	view_deinit(&view);
}

void host__introduce(struct host *h, uint64_t now_us, uint64_t number)
{
	const Store__Endpoint *e = jsl_catalog_get(h->catalog, number);

	introduce(h, now_us, e);
	if (e != NULL && e->volume != NULL && !e->newest)
		introduce(h, now_us, jsl_catalog_find(h->catalog, e->name, 0));
}

void host__survey(struct host *h, uint64_t now_us)
{
	const Store__Endpoint *e = jsl_catalog_next(h->catalog, 0);
	struct view view;
	int r = view_init(&view, h);
	bool has_handlers = false;

	for (; e != NULL && r == 0; e = jsl_catalog_next(h->catalog, e->number)) {
		has_handlers |= is_handler(e);
		if (concerns_pool(h, e))
			r = describe(h, now_us, &view, e);
	}
	view_deinit(&view);
	jsl_peer_keep_warm(h->peer, has_handlers);
	h->survey_us = r < 0 ? now_us + RETRY_US : UINT64_MAX;
}

static void on_change(void *arg, uint64_t number)
{
	struct host *h = arg;
	const Store__Endpoint *e = jsl_catalog_get(h->catalog, number);
	uint64_t now_us = jsl_now_us();

	/* A leader gets no jobs, but first calls: it needs warm JVMs while handlers
	 * exist. */
	if (is_handler(e))
		jsl_peer_keep_warm(h->peer, true);
	else if (e == NULL)
		h->survey_us = jsl_min(h->survey_us, now_us + RETRY_US);
	if (is_handler(e))
		adopt(h, now_us, e);
	else
		jsl_pool_remove(h->pool, now_us, number);
	if (concerns_pool(h, e))
		host__introduce(h, now_us, number);
	host__schedule(h, now_us);
}

/* A version whose code came before its endpoint has never been in the catalog. */
static void on_new_history(void *arg)
{
	struct host *h = arg;
	uint64_t now_us = jsl_now_us();

	jsl_map_foreach (it, &h->versions)
		if (!jsl_pool_is_candidate(it->key.lo))
			jsl_pool_remove(h->pool, now_us, it->key.lo);
	host__schedule(h, now_us);
}

static int load(struct host *h, uint64_t now_us, const Store__Endpoint *e,
		struct jsl_blob *code)
{
	struct jsl_version_settings settings;
	struct host_version *v;

	adopt(h, now_us, e);
	if (host__find_settings(h, e, &settings) < 0)
		return -ENOMEM;
	v = keep_version(h, e, &settings);
	if (v == NULL)
		return -ENOMEM;
	keep_code(v, code);
	return jsl_pool_loaded(h->pool, now_us, &settings);
}

static void on_code(void *arg, uint64_t number, const Store__Endpoint *e,
		    struct jsl_blob *code)
{
	struct host *h = arg;
	uint64_t now_us = jsl_now_us();

	if (e == NULL)
		jsl_pool_remove(h->pool, now_us, number);
	else if (jsl_pool_has(h->pool, number) && load(h, now_us, e, code) < 0)
		jsl_pool_fetch_failed(h->pool, now_us, number);
	host__schedule(h, now_us);
}

static void on_machines(void *arg)
{
	host__schedule(arg, jsl_now_us());
}

void host__observe(struct host *h)
{
	h->observer = (struct jsl_catalog_observer){
		.on_change = on_change,
		.on_code = on_code,
		.on_complete = on_complete,
		.on_leader_lost = on_leader_lost,
		.on_new_history = on_new_history,
		.on_candidate = on_candidate,
		.on_machines = on_machines,
		.arg = h,
	};
	jsl_catalog_observe(h->catalog, &h->observer);
}
