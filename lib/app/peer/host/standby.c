/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The worker that would take a disk over fills its caches with the code of that disk's
 * functions (O4). For each in turn, it begins a start and ends it when the volume is
 * needed.
 */

#include "app/peer/host/host_int.h"
#include "app/store/model/disks.h"
#include "base/cleanup.h"
#include "base/clock.h"

static bool stands_by(const struct host *h, const Store__DiskView *view)
{
	return view != NULL && view->standby == h->owner->self->id;
}

static bool is_wanted(const struct host *h, const Store__Endpoint *e)
{
	return e->newest && e->kind == STORE__ENDPOINT__KIND__HANDLER &&
	       e->volume != NULL &&
	       stands_by(h,
			 jsl_disks_find(jsl_catalog_disks(h->catalog), e->volume->disk));
}

static void finish(void *arg)
{
	struct host *h = arg;

	jsl_instance_free(jsl_steal(&h->standby.jvm));
	h->standby.number = 0;
	host__schedule(h, jsl_now_us());
}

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
	opts.volume_path = e->volume->path;
	opts.arg = h;
	opts.on_ready = opts.on_needs_volume = finish;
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
	    (e == NULL || !is_wanted(h, e) || prepare(h, e, code) < 0))
		finish(h);
}

static void on_change(void *arg, uint64_t number)
{
	struct host *h = arg;
	const Store__Endpoint *e = jsl_catalog_get(h->catalog, number);

	if (e != NULL && is_wanted(h, e))
		h->standby.passed = jsl_min(h->standby.passed, number - 1);
}

static void on_disks(void *arg)
{
	struct host *h = arg;
	const Store__Disks *all = jsl_catalog_disks(h->catalog);
	uint64_t digest = 0;

	for (size_t i = 0; all != NULL && i < all->n_of; i++)
		digest ^= stands_by(h, all->of[i]) ? all->of[i]->disk->id : 0;
	if (digest != h->standby.digest)
		h->standby.passed = 0;
	h->standby.digest = digest;
	host__schedule(h, jsl_now_us());
}

void host__stand_by(struct host *h)
{
	struct host_standby *s = &h->standby;
	const Store__Endpoint *e;

	while (s->digest != 0 && s->number == 0 &&
	       (e = jsl_catalog_next(h->catalog, s->passed)) != NULL) {
		s->passed = e->number;
		if (is_wanted(h, e) && jsl_catalog_fetch(h->catalog, e->number) == 0)
			s->number = e->number;
	}
}

void host__init_standby(struct host *h)
{
	h->standby.observer = (struct jsl_catalog_observer){.on_change = on_change,
							    .on_code = on_code,
							    .on_disks = on_disks,
							    .arg = h};
	jsl_catalog_observe(h->catalog, &h->standby.observer);
}

void host__free_standby(struct host *h)
{
	jsl_catalog_unobserve(&h->standby.observer);
	jsl_instance_free(h->standby.jvm);
}
