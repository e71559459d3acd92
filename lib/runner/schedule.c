/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The scheduler. It admits jobs, gives them JVMs from the pool, and starts the JVMs that
 * they wait for. The lower layers only record events and wake it. It calls the
 * application at the end of a pass, so a callback may cancel any job or free the runner.
 */

#include "config.h"

#include <jsl/err.h>

#include "base/log.h"
#include "runner/job/application.h"
#include "runner/job/archiver.h"
#include "runner/job/compile.h"
#include "runner/job/gather.h"
#include "runner/job/unpacker.h"
#include "runner/prewarm.h"
#include "runner/runner_int.h"
#include "runner/schedule.h"

enum { COMPILERS_MAX = 4 };

static void admit(struct jsl_runner *r)
{
	while (r->jobs.n_active < r->slots && !jsl_list_empty(&r->jobs.waiting))
		jsl_runner__job_admit(
			jsl_runner__job_of(jsl_list_first(&r->jobs.waiting)));
}

static void gather(struct jsl_runner *r)
{
	jsl_list_foreach_safe (it, &r->jobs.active) {
		struct jsl_runner_job *job = jsl_runner__job_of(it);

		if (job->state == JSL_JOB_GATHERING)
			jsl_runner__gather(job);
	}
}

/**
 * Whatever killed one JVM from outside may have killed the idle ones too, and the runner
 * may not have seen their ends yet. Replace them, so that the next attempt of the job
 * gets a living JVM.
 */
static void replace_waiting(struct jsl_runner *r)
{
	jsl_runner__pool_flush(&r->pool);
	r->jobs.lost = false;
}

/**
 * Jobs that wait for a compiler look too: another job may have compiled the same sources.
 */
static void recall(struct jsl_runner *r)
{
	jsl_list_foreach_safe (it, &r->jobs.active) {
		struct jsl_runner_job *job = jsl_runner__job_of(it);

		if (job->state == JSL_JOB_TO_COMPILE)
			jsl_runner__compile_lookup(job);
	}
}

static void hand_over(struct jsl_runner *r)
{
	jsl_list_foreach_safe (it, &r->jobs.active) {
		struct jsl_runner_job *job = jsl_runner__job_of(it);
		bool run = job->state == JSL_JOB_TO_RUN;
		struct jsl_runner__profile want;
		struct jsl_runner__pooled *jvm;
		int err;

		if (!run && (job->state != JSL_JOB_TO_COMPILE || job->follows))
			continue;
		jsl_runner__job_profile(job, run ? JSL_VM_RUN : JSL_VM_COMPILER, &want);
		jvm = jsl_runner__pool_find(&r->pool, &want);
		if (jvm == NULL) {
			job->missed = run;
			continue;
		}
		if (run)
			(*(job->missed ? &r->host.stats.pool_misses
				       : &r->host.stats.pool_hits))++;
		err = run ? job->type->start(job, jvm)
			  : jsl_runner__compile_start(job, jvm);
		if (err != 0)
			jsl_runner__job_fail(job, JSL_STATUS_INTERNAL, jsl_strerror(err));
	}
}

/**
 * True if the job needs a JVM of @kind now. A run JVM that starts during the compilation
 * only saves time, so it is not tried again after a failed start.
 */
static bool is_due(const struct jsl_runner *r, const struct jsl_runner_job *job,
		   enum jsl_runner__kind kind)
{
	if (!jsl_runner__job_needs(job, kind))
		return false;
	if (kind == JSL_VM_COMPILER)
		return job->state <= JSL_JOB_TO_COMPILE;
	if (job->is_paused || jsl_runner__job_volume_is_used(job))
		return false;
	return job->state == JSL_JOB_TO_RUN ||
	       (job->state < JSL_JOB_TO_RUN && r->pool.fitness.backoff_ms == 0);
}

/** Start the JVMs that jobs wait for. The run JVM starts during the compilation. */
static void start_wanted(struct jsl_runner *r)
{
	uint32_t compilers_max = r->slots < COMPILERS_MAX ? r->slots : COMPILERS_MAX;

	jsl_list_foreach_safe (it, &r->jobs.active) {
		struct jsl_runner_job *job = jsl_runner__job_of(it);
		struct jsl_runner__profile p;
		uint32_t want;

		for (int kind = JSL_VM_COMPILER; kind <= JSL_VM_RUN; kind++) {
			if (!is_due(r, job, (enum jsl_runner__kind)kind))
				continue;
			jsl_runner__job_profile(job, (enum jsl_runner__kind)kind, &p);
			want = jsl_runner__jobs_demand(&r->jobs, &p, job);
			if (kind == JSL_VM_COMPILER && want > compilers_max)
				want = compilers_max;
			if (jsl_runner__pool_supply(&r->pool, &p) >= want)
				jsl_runner__pool_boost(&r->pool, &p);
			else if (jsl_runner__pool_start(&r->pool, &p) != 0)
				jsl_runner__job_fail(job, JSL_STATUS_NO_SANDBOX,
						     r->pool.fitness.failure);
		}
	}
}

void jsl_runner__start_failed(void *arg, struct jsl_runner__vm *vm, bool rejected)
{
	struct jsl_runner *r = arg;
	const struct jsl_runner__fitness *f = &r->pool.fitness;

	if (rejected && vm->profile.sharing == JSL_SHARING_MAPS) {
		jsl_runner__archiver_rejected(&r->jobs, vm);
		return;
	}
	if (rejected) {
		jsl_runner__application_rejected(&r->jobs, vm);
		return;
	}
	jsl_list_foreach_safe (it, &r->jobs.active) {
		struct jsl_runner_job *job = jsl_runner__job_of(it);
		struct jsl_runner__profile want;

		if (job->state != JSL_JOB_TO_COMPILE && job->state != JSL_JOB_TO_RUN)
			continue;
		jsl_runner__job_profile(
			job, job->state == JSL_JOB_TO_RUN ? JSL_VM_RUN : JSL_VM_COMPILER,
			&want);
		if (!jsl_runner__profile_is_same(&want, &vm->profile))
			continue;
		if (++job->failed_starts >= JSL_RUNNER__STARTS_MAX)
			jsl_runner__job_fail(job,
					     f->sandbox_failed ? JSL_STATUS_NO_SANDBOX
							       : JSL_STATUS_INTERNAL,
					     f->failure);
		return;
	}
}

/** Stop the JVMs and free the bundles that are no longer needed. */
static void tidy(struct jsl_runner *r)
{
	jsl_runner__prewarm_trim(r);
	jsl_runner__unpackers_tidy(&r->jobs);
	jsl_runner__bundles_tidy(&r->bundles);
	jsl_runner__pool_stop_evicted(&r->pool);
}

static void notice_waits(struct jsl_runner *r)
{
	jsl_list_foreach (it, &r->jobs.active) {
		struct jsl_runner_job *job = jsl_runner__job_of(it);

		if (job->state == JSL_JOB_TO_RUN && job->type->on_wait != NULL)
			job->type->on_wait(job);
	}
}

/** Report a change of fitness. Returns false if the callback freed the runner. */
static bool tell_fitness(struct jsl_runner *r)
{
	bool fit = jsl_runner__is_fit(&r->pool.fitness), gone = false;

	if (fit != r->unfit)
		return true;
	r->unfit = !fit;
	if (fit)
		jsl_log_write(&r->host.log, JSL_LOG_INFO, "runner",
			      "fit: JVMs can be started again");
	else
		jsl_log_write(&r->host.log, JSL_LOG_ERROR, "runner",
			      "unfit: JVMs cannot be started: %s",
			      r->pool.fitness.failure);
	if (r->fit == NULL)
		return true;
	r->gone = &gone;
	r->fit(r->fit_arg, fit, fit ? "" : r->pool.fitness.failure);
	if (!gone)
		r->gone = NULL;
	return !gone;
}

static struct jsl_runner_job *find_news(struct jsl_runner *r)
{
	jsl_list_foreach (it, &r->jobs.active) {
		struct jsl_runner_job *job = jsl_runner__job_of(it);

		if (job->live.news && job->live.changed != NULL)
			return job;
	}
	return NULL;
}

/**
 * Call back for watched jobs that changed. A callback may cancel any job, so each search
 * starts at the first one. Returns false if a callback freed the runner.
 */
static bool tell_news(struct jsl_runner *r)
{
	struct jsl_runner_job *job;
	bool gone = false;

	while (!gone && (job = find_news(r)) != NULL) {
		jsl_runner_output_fn changed = job->live.changed;

		job->live.changed = NULL;
		job->live.news = false;
		r->gone = &gone;
		changed(job->arg);
		if (!gone)
			r->gone = NULL;
	}
	return !gone;
}

/** A job is not delivered while one of its processes could write to its volume. */
static struct jsl_runner_job *pop_finished(struct jsl_runner *r)
{
	jsl_list_foreach (it, &r->jobs.finished) {
		struct jsl_runner_job *job = jsl_runner__job_of(it);

		if (!jsl_runner__job_volume_is_used(job)) {
			jsl_list_remove(&job->link);
			return job;
		}
	}
	return NULL;
}

/** Call back for the finished jobs. Returns false if a callback freed the runner. */
static bool deliver(struct jsl_runner *r)
{
	struct jsl_runner_job *job;
	bool gone = false;

	while (!gone && (job = pop_finished(r)) != NULL) {
		struct jsl_result *result = &job->result.value;
		const char *layers[JSL_RUNNER__LAYERS_MAX];

		result->isolation = layers;
		result->n_isolation = jsl_runner__job_layers(job, layers);
		jsl_runner__job_drop_files(job); /* the callback may free the runner */
		r->gone = &gone;
		job->done(job->arg, result);
		if (!gone)
			r->gone = NULL;
		jsl_runner__job_free(job);
	}
	return !gone;
}

void jsl_runner__work(evutil_socket_t fd, short what, void *arg)
{
	struct jsl_runner *r = arg;

	(void)fd;
	(void)what;
	jsl_runner__vms_reap(&r->vms); /* first, because a job may wait for its volume */
	admit(r);
	jsl_runner__archivers_admit(&r->jobs);
	gather(r);
	if (r->jobs.lost)
		replace_waiting(r);
	recall(r);
	hand_over(r);
	start_wanted(r);
	tidy(r);
	notice_waits(r);
	/* Fitness comes before the results, because a result brings the next job. */
	if (tell_fitness(r) && tell_news(r) && deliver(r))
		jsl_runner__prewarm_refill(r);
}
