/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The model of an instance. Its start migrates one file after the other, and each call
 * adds a row and syncs it. A write changes the stamp of its file at once, and the data
 * later. After the end of an instance, its processes may write for some more steps.
 */

#include <inttypes.h>

#include "world.h"

#define POLL_US (250 * MS)

static void on_step(void *instance);

static void proceed(struct instance *i, uint64_t us)
{
	i->is_busy = true;
	after(us, &i->life, on_step, i);
}

void instance_poke(struct instance *i)
{
	if (!i->is_busy)
		proceed(i, between(0, 5 * MS));
}

void instance_kill(struct instance *i)
{
	i->is_killed = true;
	instance_poke(i);
}

void instance_start(const struct jsl_pool_action *a, const struct release *code)
{
	each_instance (i) {
		if (i->pooled != NULL || i->has_lock)
			continue;
		*i = (struct instance){.life = i->life + 1,
				       .pooled = a->instance,
				       .number = a->number,
				       .code = code};
		step("instance %td: starts with release %" PRIu64, i - w.instances,
		     code->serial);
		jsl_pool_set_arg(a->instance, i);
		proceed(i, between(MS, 100 * MS));
		return;
	}
	expect(false, "too many instances");
}

bool instances_hold_lock(void)
{
	each_instance (i)
		if (i->has_lock)
			return true;
	return false;
}

/* ---- files ---- */

/* Returns the contents that file @f will have. */
static struct file *begin_write(struct instance *i, uint64_t f)
{
	uint64_t most_us = i->pooled != NULL ? 50 * MS : 15 * MS;
	struct dir *d = &w.disk.dirs[i->dir];

	d->stamps[f] = ++w.disk.stamp;
	i->target = &d->data.files[f];
	i->written = *i->target;
	i->written.scratch = w.disk.stamp;
	proceed(i, mishap(5) ? between(0, SECONDS) : between(MS, most_us));
	return &i->written;
}

static void end_write(struct instance *i)
{
	rules_write(i);
	*i->target = i->written;
	i->target = NULL;
	rules_note_state();
}

static void sync_files(const struct instance *i)
{
	w.disk.dirs[i->dir].synced = w.disk.dirs[i->dir].data;
}

/* ---- the end ---- */

void instance_detach(struct instance *i)
{
	i->pooled = NULL;
	i->last_steps = mishap(60) ? 0 : (unsigned)between(0, 30);
	i->has_lock &= i->last_steps > 0 || i->target != NULL;
	instance_poke(i);
}

static void linger(struct instance *i)
{
	if (i->has_lock && i->last_steps-- > 0)
		(void)begin_write(i, between(0, FILES - 1));
	else
		i->has_lock = false;
}

static void end(struct instance *i)
{
	struct jsl_pool *pool = w.worker.pool;

	step("instance %td: ends", i - w.instances);
	if (i->is_ready && !i->is_stopping && !i->is_refused)
		jsl_pool_draining(pool, w.now_us, i->pooled);
	if (i->call != NULL) {
		jsl_pool_answered(pool, w.now_us, &i->call->pooled, MS);
		gateway_failed(i->call);
	}
	jsl_pool_ended(pool, w.now_us, i->pooled,
		       i->is_refused && jsl_pool_is_candidate(i->number));
	if (w.worker.arbiter.holder == &i->claim)
		w.worker.pause_end_us = UINT64_MAX;
	if (i->has_claimed)
		jsl_arbiter_drop(&w.worker.arbiter, &i->claim);
	instance_detach(i);
	volume_wake();
}

static void stop(struct instance *i)
{
	if (!i->is_ready || i->has_run_hooks) {
		end(i);
		return;
	}
	i->has_run_hooks = true;
	(void)begin_write(i, between(0, FILES - 1));
}

/* ---- work ---- */

static void migrate(struct instance *i)
{
	struct file *f = begin_write(i, i->migrated++);

	step("instance %td: migrates a file", i - w.instances);
	f->history = w.worker.history;
	f->schema = i->code->serial;
	f->is_damaged = i->code->flaw != GOOD;
	if (chance(50))
		sync_files(i);
}

static void start(struct instance *i)
{
	if (i->migrated < FILES - (i->code->flaw != GOOD)) {
		migrate(i);
	} else if (i->code->flaw == HANGS &&
		   w.now_us < i->mounted_us + w.settings.start_ms * MS) {
		jsl_pool_sample_start(w.worker.pool, w.now_us, i->pooled, 0);
		proceed(i, POLL_US);
	} else if (i->code->flaw != GOOD) {
		end(i);
	} else {
		step("instance %td: is ready", i - w.instances);
		sync_files(i);
		i->is_ready = true;
		jsl_arbiter_ready(&i->claim);
		volume_wake();
		jsl_pool_ready(w.worker.pool, w.now_us, i->pooled);
		jsl_pool_measured(w.worker.pool, w.now_us, i->pooled, 100 << 20);
	}
}

static void serve(struct instance *i)
{
	struct call *c = i->call;

	if (!c->has_begun) {
		c->has_begun = true;
		rules_call(i);
		begin_write(i, between(0, FILES - 1))->rows++;
		return;
	}
	sync_files(i);
	rules_acknowledge(i);
	i->call = NULL;
	jsl_pool_answered(w.worker.pool, w.now_us, &c->pooled, 25 * MS);
	gateway_answered(c, i->code);
}

static void sleep_or_wake(struct instance *i)
{
	const struct jsl_pool_sleep sleep = {.image_bytes = 50 << 20, .bytes = 1 << 20};

	i->is_asleep = i->wants_sleep;
	if (i->is_asleep)
		jsl_pool_asleep(w.worker.pool, w.now_us, i->pooled, &sleep);
	else
		jsl_pool_awake(w.worker.pool, w.now_us, i->pooled);
}

static void work(struct instance *i)
{
	if (i->is_stopping)
		stop(i);
	else if (!i->has_claimed)
		volume_claim(i);
	else if (!i->is_ready && i->has_lock && !i->is_suspended)
		start(i);
	else if (i->call != NULL)
		serve(i);
	else if (i->wants_sleep != i->is_asleep ||
		 jsl_pool_instance_info(i->pooled).state == JSL_POOL_IS_WAKING)
		sleep_or_wake(i);
}

static void on_step(void *instance)
{
	struct instance *i = instance;

	i->is_busy = false;
	if (i->target != NULL)
		end_write(i);
	if (i->pooled == NULL) {
		linger(i);
		return;
	}
	if (i->is_killed) {
		end(i);
	} else if (i->owes_pause) {
		i->owes_pause = false;
		jsl_arbiter_paused(&w.worker.arbiter);
		volume_wake();
	} else if (!i->is_paused) {
		work(i);
	}
	host_act();
}
