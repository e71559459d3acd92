/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * A worker fills its caches with the code of the functions that it is about to get: those
 * on a disk that it would take over (O4), with a volume that is moving to it, or from a
 * drained machine (M5). For each in turn, it begins a start and ends it when the volume
 * is needed. Before that, it asks the function's present worker for the class list, from
 * which it builds the archive (W35). A list appears only after a start, so the passes are
 * repeated with growing pauses.
 */

#include <stdlib.h>
#include <string.h>

#include "app/functions/model/placement.h"
#include "app/peer/host/host_int.h"
#include "app/store/model/disks.h"
#include "app/store/model/machines.h"
#include "base/cleanup.h"
#include "base/clock.h"
#include "base/util.h"

#define PAUSE_MIN_US	UINT64_C(5000000)
#define PAUSE_MAX_US	UINT64_C(3600000000)
#define POLL_US		UINT64_C(50000)
#define LIST_TIMEOUT_MS 30000

static bool stands_by(const struct host *h, const Store__DiskView *view)
{
	return view != NULL && view->standby == h->owner->self->id;
}

static bool is_drained(const struct host *h, uint64_t worker)
{
	return jsl_machine_is_leaving(
		jsl_machine_find(jsl_catalog_machines(h->catalog), worker));
}

/** The first worker of @e, if only drained ones come before this one (W2); else 0. */
static uint64_t drained_predecessor(const struct host *h, const Store__Endpoint *e)
{
	struct jsl_version_settings version = jsl_version_settings_of(e);
	uint64_t self = h->owner->self->id, first = 0;
	uint64_t own_score = jsl_placement_score(version.placement, self), best = 0;
	size_t n = jsl_node_infos(h->node, NULL, 0);
	jsl_autofree struct jsl_node_info *members = calloc(n + 1, sizeof(*members));

	if (members == NULL || is_drained(h, self))
		return 0;
	(void)jsl_node_infos(h->node, members, n);
	for (const struct jsl_node_info *m = members; m < members + n; m++) {
		uint64_t score = jsl_placement_score(version.placement, m->id);

		if (score <= own_score || m->slots == 0)
			continue;
		if (!is_drained(h, m->id) && jsl_placement_can_host(m, version.jdk))
			return 0;
		if (is_drained(h, m->id) && score > best) {
			first = m->id;
			best = score;
		}
	}
	return first;
}

static bool is_arriving(const struct host *h, const Store__Endpoint *e)
{
	return e != NULL && e->volume != NULL && e->volume->move != NULL &&
	       e->volume->move->worker == h->owner->self->id;
}

static bool has_instances(const Store__Endpoint *e)
{
	return e != NULL && e->newest && e->kind == STORE__ENDPOINT__KIND__HANDLER;
}

/** The worker from which this one would get @e (may be NULL), or 0. */
static uint64_t predecessor(const struct host *h, const Store__Endpoint *e)
{
	if (!has_instances(e))
		return 0;
	if (e->volume == NULL)
		return e->application != NULL && h->standby.drained != 0
			       ? drained_predecessor(h, e)
			       : 0;
	if (is_arriving(h, e) ||
	    stands_by(h, jsl_disks_find(jsl_catalog_disks(h->catalog), e->volume->disk)))
		return e->volume->worker;
	return 0;
}

static bool is_wanted(const struct host *h, const Store__Endpoint *e)
{
	return predecessor(h, e) != 0;
}

/* The catalog may learn of the move after the volumes have. */
bool host__is_preparing(void *arg, uint64_t volume_id)
{
	const struct host *h = arg;

	for (const Store__Endpoint *e = jsl_catalog_next(h->catalog, 0); e != NULL;
	     e = jsl_catalog_next(h->catalog, e->number))
		if (has_instances(e) && e->volume != NULL && e->volume->id == volume_id)
			return !is_arriving(h, e) || e->number > h->standby.passed ||
			       e->number == h->standby.number;
	return false;
}

static void finish(void *arg)
{
	struct host *h = arg;

	jsl_instance_free(jsl_steal(&h->standby.jvm));
	if (h->standby.request_id != 0)
		jsl_node_cancel_request(h->node, h->standby.request_id);
	h->standby.number = h->standby.request_id = 0;
	h->standby.awaits_archive = false;
	host__schedule(h, jsl_now_us());
}

static void await_archive(struct host *h)
{
	h->standby.awaits_archive = true;
	host__schedule(h, jsl_now_us());
}

/* ---- class lists ---- */

struct jsl_blob *host__class_list(const struct host *h, struct jsl_bytes query)
{
	char name[JSL_CLASS_LIST_NAME_SIZE] = "";
	struct jsl_blob *list = NULL;

	memcpy(name, query.data, jsl_min(query.len, sizeof(name) - 1));
	(void)jsl_runner_class_list(h->runner, name, &list);
	return list;
}

static void on_class_list(void *arg, const struct jsl_node_reply *reply)
{
	struct host *h = arg;

	h->standby.request_id = 0;
	if (reply->err == 0 && reply->data != NULL && jsl_blob_len(reply->data) > 0)
		jsl_instance_add_class_list(h->standby.jvm, reply->data);
	await_archive(h);
}

static void on_needs_volume(void *arg)
{
	struct host *h = arg;
	uint64_t worker = predecessor(h, jsl_catalog_get(h->catalog, h->standby.number));
	char query[1 + JSL_CLASS_LIST_NAME_SIZE] = {JSL_MESSAGE_CLASS_LIST};
	jsl_autounref struct jsl_blob *request = NULL;

	if (worker != 0 && jsl_instance_lacks_class_list(h->standby.jvm, query + 1))
		request = jsl_blob_new(query, strlen(query));
	if (request == NULL ||
	    jsl_node_request(h->node, worker, request, LIST_TIMEOUT_MS, on_class_list, h,
			     &h->standby.request_id) < 0)
		await_archive(h);
}

/* ---- passes ---- */

static void on_end(void *arg, const struct jsl_result *why)
{
	(void)why;
	finish(arg);
}

/* The instance gets no call. */
static void on_answer(void *arg, void *tag, const struct jsl_call_result *result)
{
	(void)arg;
	(void)tag;
	(void)result;
}

static int prepare(struct host *h, const Store__Endpoint *e, const struct jsl_blob *code)
{
	struct jsl_version_settings settings;
	struct jsl_instance_opts opts;
	struct jsl_spec *spec, own;
	int r = host__find_settings(h, e, &settings);

	if (r >= 0)
		r = jsl_spec_decode(&spec, jsl_blob_data(code), jsl_blob_len(code));
	if (r < 0)
		return r;
	own = *spec;
	opts = host__instance_opts(&settings, &own);
	/* The JVM waits for the volume, so the application never runs. */
	opts.volume_path = e->volume != NULL ? e->volume->path : ".jsl-standby";
	opts.arg = h;
	opts.on_ready = finish;
	opts.on_needs_volume = on_needs_volume;
	opts.on_answer = on_answer;
	opts.on_end = on_end;
	r = jsl_instance_new(&h->standby.jvm, h->runner, &opts);
	jsl_spec_free(spec);
	return r;
}

static void on_code(void *arg, uint64_t number, const Store__Endpoint *e,
		    struct jsl_blob *code)
{
	struct host *h = arg;

	if (number == h->standby.number && h->standby.jvm == NULL &&
	    (!is_wanted(h, e) || prepare(h, e, code) < 0))
		finish(h);
}

static void pass_from(struct host *h, uint64_t number)
{
	h->standby.passed = jsl_min(h->standby.passed, number);
	h->standby.pause_us = PAUSE_MIN_US;
	host__schedule(h, jsl_now_us());
}

static void on_change(void *arg, uint64_t number)
{
	struct host *h = arg;
	const Store__Endpoint *e = jsl_catalog_get(h->catalog, number);

	if (is_wanted(h, e))
		pass_from(h, number - 1);
}

static void on_disks(void *arg)
{
	struct host *h = arg;
	const Store__Disks *all = jsl_catalog_disks(h->catalog);
	uint64_t digest = 0;

	for (size_t i = 0; all != NULL && i < all->n_of; i++)
		digest ^= stands_by(h, all->of[i]) ? all->of[i]->disk->id : 0;
	if (digest != h->standby.digest)
		pass_from(h, 0);
	h->standby.digest = digest;
}

static void on_machines(void *arg)
{
	struct host *h = arg;
	const Store__Machines *all = jsl_catalog_machines(h->catalog);
	uint64_t digest = 0;

	for (size_t i = 0; all != NULL && i < all->n_of; i++)
		if (jsl_machine_is_leaving(all->of[i]))
			digest ^= jsl_placement_score(1, all->of[i]->id);
	if (digest != h->standby.drained)
		pass_from(h, 0);
	h->standby.drained = digest;
}

uint64_t host__stand_by(struct host *h, uint64_t now_us)
{
	struct host_standby *s = &h->standby;
	const Store__Endpoint *e;

	if (s->awaits_archive && is_arriving(h, jsl_catalog_get(h->catalog, s->number)) &&
	    jsl_instance_class_archive_is_pending(s->jvm))
		return now_us + POLL_US;
	if (s->awaits_archive)
		finish(h);
	if (s->number == 0 && s->again_us != 0 && now_us >= s->again_us) {
		s->passed = s->again_us = 0;
		s->pause_us = jsl_min(2 * s->pause_us, PAUSE_MAX_US);
	}
	while (s->pause_us != 0 && s->number == 0 &&
	       (e = jsl_catalog_next(h->catalog, s->passed)) != NULL) {
		s->passed = e->number;
		if (!is_wanted(h, e) || jsl_catalog_fetch(h->catalog, e->number) < 0)
			continue;
		s->number = e->number;
		s->again_us = now_us + s->pause_us;
	}
	return s->number == 0 && s->again_us != 0 ? s->again_us : UINT64_MAX;
}

void host__init_standby(struct host *h)
{
	h->standby.observer = (struct jsl_catalog_observer){.on_change = on_change,
							    .on_code = on_code,
							    .on_machines = on_machines,
							    .on_disks = on_disks,
							    .arg = h};
	jsl_catalog_observe(h->catalog, &h->standby.observer);
}

void host__free_standby(struct host *h)
{
	jsl_catalog_unobserve(&h->standby.observer);
	if (h->standby.request_id != 0)
		jsl_node_cancel_request(h->node, h->standby.request_id);
	jsl_instance_free(h->standby.jvm);
}
