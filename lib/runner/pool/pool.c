/* SPDX-License-Identifier: BSD-2-Clause */
/* The owner of JVMs that start or are idle; see pool.h. */

#include "config.h"

#include <assert.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>

#include "base/cleanup.h"
#include "base/clock.h"
#include "base/log.h"
#include "base/util.h"
#include "runner/files/bundle.h"
#include "runner/pool/pool.h"

enum {
	START_MS = 30000, /* to become ready, if a job waits for the JVM */
	BACKGROUND_START_MS = 300000,
	BUNDLE_IDLE_MS =
		600000, /* a JVM with a job's jars waits so long for its next job */
	COMPILER_USES_MAX = 2000
};

/* An operator who allows long compilations has a slow machine. */
static uint64_t start_ms(const struct jsl_runner__pool *pool, bool background)
{
	return jsl_max(background ? BACKGROUND_START_MS : START_MS,
		       pool->host->limits.compile_wall_ms);
}

/* ---- lookups ---- */

enum jsl_runner__pool_state jsl_runner__pooled_state(const struct jsl_runner__pooled *e)
{
	/* A dead JVM counts until on_exit, so that no retry precedes the backoff. */
	if (e->state == JSL_POOL_STARTING && e->vm->exit.stop == JSL_STOP_NONE)
		return JSL_POOL_STARTING;
	return e->vm->state == JSL_VM_ALIVE ? e->state : JSL_POOL_ENDING;
}

bool jsl_runner__pooled_is_worn(const struct jsl_runner__pooled *e)
{
	return e->uses >= COMPILER_USES_MAX || e->retiring || e->outdated;
}

static bool matches(const struct jsl_runner__pooled *e,
		    const struct jsl_runner__profile *p,
		    enum jsl_runner__pool_state state)
{
	return jsl_runner__pooled_state(e) == state &&
	       jsl_runner__profile_is_same(&e->vm->profile, p);
}

uint32_t jsl_runner__pool_count(const struct jsl_runner__pool *pool,
				const struct jsl_runner__profile *p,
				enum jsl_runner__pool_state state)
{
	uint32_t n = 0;

	jsl_list_foreach (it, &pool->entries)
		n += matches(jsl_runner__pooled_of(it), p, state);
	return n;
}

uint32_t jsl_runner__pool_supply(const struct jsl_runner__pool *pool,
				 const struct jsl_runner__profile *p)
{
	uint32_t n = jsl_runner__pool_count(pool, p, JSL_POOL_STARTING) +
		     jsl_runner__pool_count(pool, p, JSL_POOL_READY);

	if (p->kind == JSL_VM_COMPILER)
		n += jsl_runner__pool_count(pool, p, JSL_POOL_BUSY);
	return n;
}

struct jsl_runner__pooled *jsl_runner__pool_find(struct jsl_runner__pool *pool,
						 const struct jsl_runner__profile *p)
{
	struct jsl_runner__pooled *worn = NULL;

	jsl_list_foreach (it, &pool->entries) {
		struct jsl_runner__pooled *e = jsl_runner__pooled_of(it);

		if (!matches(e, p, JSL_POOL_READY))
			continue;
		if (!jsl_runner__pooled_is_worn(e))
			return e;
		worn = e;
	}
	return worn;
}

bool jsl_runner__pool_is_settled(const struct jsl_runner__pool *pool)
{
	jsl_list_foreach (it, &pool->entries)
		if (jsl_runner__pooled_state(jsl_runner__pooled_of(it)) ==
		    JSL_POOL_STARTING)
			return false;
	return jsl_now_us() >= pool->fitness.not_before_us;
}

/* ---- the pool as an owner ---- */

void jsl_runner__pool_stop(struct jsl_runner__pooled *e)
{
	assert(e->vm->owner.arg == e);
	jsl_runner__vm_stop(e->vm, JSL_STOP_DISMISSED);
}

static void stop_if_idle(struct jsl_runner__pooled *e)
{
	if (e->state == JSL_POOL_READY || (e->state == JSL_POOL_STARTING && e->warmed_up))
		jsl_runner__pool_stop(e);
}

/** A JVM that only some jobs can use does not wait for ever. */
static uint32_t idle_ms(const struct jsl_runner__profile *p)
{
	if (p->bundle != NULL)
		return BUNDLE_IDLE_MS;
	return p->junit ? JSL_RUNNER__JUNIT_MS : JSL_RUNNER__NO_DEADLINE;
}

static void become_idle(struct jsl_runner__pooled *e)
{
	e->state = JSL_POOL_READY;
	jsl_runner__vm_set_deadline(e->vm, idle_ms(&e->vm->profile), JSL_STOP_DISMISSED);
	jsl_runner__kick(e->pool->host);
}

static void on_ready(struct jsl_runner__pooled *e)
{
	struct jsl_runner__pool *pool = e->pool;
	uint64_t took_us = jsl_now_us() - e->started_us;

	if (e->vm->profile.kind == JSL_VM_COMPILER)
		pool->host->stats.compiler_start_us += took_us;
	else
		pool->host->stats.pool_start_us += took_us;
	become_idle(e);
	pool->fitness.backoff_ms = 0;
	if (!e->was_ready)
		jsl_runner__fitness_count(&pool->fitness, &e->vm->profile, true);
	e->was_ready = true;
	if (e->outdated)
		jsl_runner__pool_stop(e);
}

static void on_compiled(struct jsl_runner__pooled *e)
{
	assert(e->vm->profile.kind == JSL_VM_COMPILER);
	jsl_runner__vm_tell(e->vm, JSL_BOX_REST, 0);
	become_idle(e);
}

static bool on_frame(void *arg, const struct jsl_runner__frame *frame)
{
	struct jsl_runner__pooled *e = arg;
	enum jsl_runner__pool_state state = jsl_runner__pooled_state(e);

	if (frame->type == JSL_FRAME_READY && state == JSL_POOL_STARTING)
		on_ready(e);
	else if (frame->type == JSL_FRAME_COMPILED && state == JSL_POOL_BUSY)
		on_compiled(e); /* it was abandoned */
	return true;
}

static void on_start_failed(void *arg, const char *layer, const char *why)
{
	struct jsl_runner__pooled *e = arg;
	struct jsl_runner__pool *pool = e->pool;
	const struct jsl_runner__profile *p = &e->vm->profile;

	if (e->start_failed)
		return;
	e->start_failed = true;
	if ((p->has_options || p->sharing == JSL_SHARING_MAPS) && layer == NULL &&
	    e->vm->exit.reported) {
		pool->start_failed(pool->arg, e->vm, true);
		return;
	}
	/* The archive is suspect unless an upgrade or a user's files may be the cause. */
	if (e->archived && !e->was_ready && !e->outdated &&
	    !jsl_runner__profile_is_custom(p))
		jsl_runner__archives_doubt(pool->archives, p);
	jsl_runner__fitness_vm_failed(&pool->fitness, e->vm, layer, why);
	if (e->was_ready)
		return;
	jsl_runner__fitness_count(&pool->fitness, p, false);
	pool->start_failed(pool->arg, e->vm, false);
}

static void on_vm_exit(void *arg)
{
	struct jsl_runner__pooled *e = arg;

	/* Limits and control groups are also set up while a borrower owns the JVM. */
	if (e->vm->exit.failed_layer[0] != '\0')
		on_start_failed(e, e->vm->exit.failed_layer, e->vm->exit.failed_why);
	else if (e->uses == 0 && e->vm->exit.stop != JSL_STOP_DISMISSED)
		on_start_failed(e, NULL, NULL);
	jsl_runner__vm_set_owner(e->vm, NULL, NULL);
	jsl_list_remove(&e->link);
	free(e);
}

static const struct jsl_runner__vm_ops pool_ops = {
	.on_frame = on_frame,
	.on_setup_failed = on_start_failed,
	.on_exit = on_vm_exit,
};

/* ---- borrowing ---- */

void jsl_runner__pool_acquire(struct jsl_runner__pooled *e,
			      const struct jsl_runner__vm_ops *ops, void *arg)
{
	assert(jsl_runner__pooled_state(e) == JSL_POOL_READY);
	jsl_runner__vm_set_owner(e->vm, ops, arg);
	e->state = JSL_POOL_BUSY;
	e->acquired_us = e->vm->owner.since_us;
	e->uses++;
}

void jsl_runner__pool_release(struct jsl_runner__pooled *e)
{
	jsl_runner__vm_set_owner(e->vm, &pool_ops, e);
	on_compiled(e);
}

void jsl_runner__pool_abandon(struct jsl_runner__pooled *e, uint32_t compile_ms)
{
	jsl_runner__vm_set_owner(e->vm, &pool_ops, e);
	if (e->vm->state == JSL_VM_ENDED)
		on_vm_exit(e);
	else if (e->vm->profile.kind == JSL_VM_COMPILER)
		jsl_runner__vm_set_deadline(e->vm, compile_ms, JSL_STOP_WALL);
	else
		jsl_runner__pool_stop(e);
}

/* ---- starting and stopping ---- */

void jsl_runner__pool_refresh_jdk(struct jsl_runner__pool *pool,
				  struct jsl_runner__jdk *jdk)
{
	char old[64];

	snprintf(old, sizeof(old), "%s", jdk->version);
	if (!jsl_runner__jdk_was_replaced(jdk))
		return;
	jsl_log_write(&pool->host->log, JSL_LOG_INFO, "runner",
		      "JDK %s in %s was replaced by %s", old, jdk->home, jdk->version);
	jsl_runner__archives_forget(pool->archives, jdk);
	jsl_list_foreach (it, &pool->entries) {
		struct jsl_runner__pooled *e = jsl_runner__pooled_of(it);

		if (jsl_runner__jdks_of(pool->host, e->vm->profile.jdk) != jdk)
			continue;
		e->outdated = true;
		stop_if_idle(e);
	}
}

static int add(struct jsl_runner__pool *pool, const struct jsl_runner__profile *p,
	       bool background)
{
	enum jsl_runner__priority priority =
		background ? JSL_PRIORITY_BACKGROUND : JSL_PRIORITY_NORMAL;
	struct jsl_runner_stats *stats = &pool->host->stats;
	struct jsl_runner__pooled *e = malloc(sizeof(*e));
	int err;

	if (e == NULL)
		return -ENOMEM;
	*e = (struct jsl_runner__pooled){.pool = pool,
					 .state = JSL_POOL_STARTING,
					 .archived = p->archive != NULL,
					 .started_us = jsl_now_us()};
	e->edition = jsl_runner__jdks_of(pool->host, p->jdk)->edition;
	err = jsl_runner__vm_new(&e->vm, pool->vms, p, priority, &pool_ops, e);
	if (err != 0) {
		free(e);
		return err;
	}
	jsl_runner__vm_set_deadline(e->vm, start_ms(pool, background), JSL_STOP_START);
	jsl_list_push_back(&pool->entries, &e->link);
	stats->archived_starts += e->archived;
	if (p->kind == JSL_VM_COMPILER)
		stats->compiler_starts++;
	else
		stats->pool_starts++;
	return 0;
}

static int start(struct jsl_runner__pool *pool, const struct jsl_runner__profile *p,
		 bool background)
{
	struct jsl_runner__profile with_archive = *p;
	jsl_autofree char *own = NULL;
	int err;

	jsl_runner__pool_refresh_jdk(pool, jsl_runner__jdks_of(pool->host, p->jdk));
	if (p->app_archive != NULL)
		own = jsl_runner__app_archive_choose(p->app_archive, &with_archive);
	with_archive.archive =
		own != NULL ? own : jsl_runner__archives_use(pool->archives, p);
	err = add(pool, &with_archive, background && pool->host->can_background);
	if (err != 0)
		jsl_runner__fitness_spawn_failed(&pool->fitness, p, err);
	return err;
}

int jsl_runner__pool_start(struct jsl_runner__pool *pool,
			   const struct jsl_runner__profile *p)
{
	return start(pool, p, false);
}

void jsl_runner__pool_start_background(struct jsl_runner__pool *pool,
				       const struct jsl_runner__profile *p)
{
	const struct jsl_runner__fitness *f = &pool->fitness;
	uint64_t now_us = jsl_now_us();
	struct timeval tv;

	if (now_us < f->not_before_us) {
		tv = jsl_timeval(f->not_before_us - now_us);
		(void)event_add(&pool->retry, &tv);
		return;
	}
	if (start(pool, p, true) != 0)
		jsl_log_write(&pool->host->log, JSL_LOG_WARN, "runner", "%s", f->failure);
}

void jsl_runner__pool_boost(struct jsl_runner__pool *pool,
			    const struct jsl_runner__profile *p)
{
	jsl_list_foreach (it, &pool->entries) {
		struct jsl_runner__pooled *e = jsl_runner__pooled_of(it);

		if (!matches(e, p, JSL_POOL_STARTING) ||
		    e->vm->priority == JSL_PRIORITY_NORMAL)
			continue;
		jsl_runner__vm_set_deadline(e->vm, start_ms(pool, false), JSL_STOP_START);
		jsl_runner__vm_set_priority(e->vm, JSL_PRIORITY_NORMAL);
	}
}

void jsl_runner__pool_warm_up(struct jsl_runner__pooled *e)
{
	assert(e->state == JSL_POOL_READY && e->vm->profile.kind == JSL_VM_RUN);
	if (jsl_runner__frame_begin(e->vm->to_vm, JSL_FRAME_REHEARSE, 0) != 0)
		return;
	e->state = JSL_POOL_STARTING;
	e->warmed_up = true;
	e->started_us = jsl_now_us();
	jsl_runner__vm_set_deadline(e->vm, start_ms(e->pool, false), JSL_STOP_START);
	jsl_runner__vm_write(e->vm);
}

void jsl_runner__pool_flush(struct jsl_runner__pool *pool)
{
	jsl_list_foreach (it, &pool->entries)
		stop_if_idle(jsl_runner__pooled_of(it));
}

void jsl_runner__pool_stop_evicted(struct jsl_runner__pool *pool)
{
	jsl_list_foreach (it, &pool->entries) {
		struct jsl_runner__pooled *e = jsl_runner__pooled_of(it);
		const struct jsl_runner__bundle *b = e->vm->profile.bundle;

		if (b != NULL && b->state == JSL_BUNDLE_EVICTED)
			jsl_runner__pool_stop(e);
	}
}

static void on_retry(evutil_socket_t fd, short what, void *arg)
{
	(void)fd;
	(void)what;
	jsl_runner__kick(arg);
}

void jsl_runner__pool_init(struct jsl_runner__pool *pool, struct jsl_runner__vms *vms,
			   struct jsl_runner__archives *archives,
			   jsl_runner__start_failed_fn start_failed, void *arg)
{
	*pool = (struct jsl_runner__pool){.host = vms->host,
					  .vms = vms,
					  .archives = archives,
					  .start_failed = start_failed,
					  .arg = arg};
	jsl_list_init(&pool->entries);
	evtimer_assign(&pool->retry, pool->host->base, on_retry, pool->host);
	jsl_runner__fitness_init(&pool->fitness, pool->host);
}

void jsl_runner__pool_deinit(struct jsl_runner__pool *pool)
{
	event_del(&pool->retry);
	jsl_list_foreach_safe (it, &pool->entries)
		free(jsl_runner__pooled_of(it));
}
