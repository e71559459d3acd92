/* SPDX-License-Identifier: BSD-2-Clause */
/* The life cycle of a job; see job.h. */

#include "config.h"

#include <assert.h>
#include <event2/buffer.h>
#include <stdlib.h>
#include <string.h>

#include "base/cleanup.h"
#include "base/clock.h"
#include "base/log.h"
#include "base/util.h"
#include "io/release.h"
#include "runner/job/job.h"

enum { TRIES_MAX = 2 }; /* of a job whose JVM was lost */

/* ---- the JVMs of a job ---- */

static void add_application(const struct jsl_runner_job *job,
			    struct jsl_runner__profile *p)
{
	p->application = true;
	p->has_options = job->launch->options[0] != NULL;
	p->launch_id = job->launch->id;
	p->launch = job->launch;
	p->processors = job->host->applications.processors;
	p->reserved_stack_mb = job->launch->stack_mb;
	p->concurrency = job->concurrency;
	p->sharing = job->sharing;
	if (job->sharing != JSL_SHARING_BUILDS)
		p->app_archive = job->app_archive;
}

void jsl_runner__job_profile(const struct jsl_runner_job *job, enum jsl_runner__kind kind,
			     struct jsl_runner__profile *ret_profile)
{
	jsl_runner__profile_make(kind, job->jdk, &job->limits, ret_profile);
	ret_profile->bundle = job->bundle;
	ret_profile->junit = job->junit;
	if (kind != JSL_VM_RUN)
		return;
	ret_profile->stack_mb = job->stack_mb;
	ret_profile->streams = job->streams;
	ret_profile->hibernates = job->hibernates;
	ret_profile->unpacks = job->unpacks;
	ret_profile->in_task = job->in_task;
	ret_profile->files_id = job->files.id;
	ret_profile->files = &job->files;
	ret_profile->sockets = &job->sockets;
	ret_profile->volume = job->volume;
	ret_profile->volume_id = job->volume != NULL ? job->volume->id : 0;
	if (job->launch != NULL)
		add_application(job, ret_profile);
	if (job->host->isolation == JSL_ISOLATION_NONE)
		return;
	ret_profile->has_sockets = jsl_runner__sockets_exist(&job->sockets);
	ret_profile->is_server = job->sockets.server;
	ret_profile->network_id = job->network_id;
}

bool jsl_runner__job_needs(const struct jsl_runner_job *job, enum jsl_runner__kind kind)
{
	if (job->state == JSL_JOB_GATHERING) /* its profile is not known yet */
		return false;
	if (kind == JSL_VM_COMPILER)
		return job->state <= JSL_JOB_COMPILING && !job->follows;
	return job->state <= JSL_JOB_TO_RUN && !job->compile_only &&
	       !jsl_runner__job_awaits_volume(job);
}

bool jsl_runner__job_volume_is_used(const struct jsl_runner_job *job)
{
	return job->volume != NULL &&
	       jsl_runner__vms_have_volume(job->jobs->pool->vms, job->volume->id);
}

uint32_t jsl_runner__jobs_demand(const struct jsl_runner__jobs *jobs,
				 const struct jsl_runner__profile *p,
				 const struct jsl_runner_job *last)
{
	uint32_t n = 0;

	jsl_list_foreach (it, &jobs->active) {
		const struct jsl_runner_job *job = jsl_runner__job_of(it);
		struct jsl_runner__profile want;

		jsl_runner__job_profile(job, p->kind, &want);
		if (jsl_runner__profile_is_same(&want, p))
			n += jsl_runner__job_needs(job, p->kind);
		if (job == last)
			break;
	}
	return n;
}

void jsl_runner__job_acquire(struct jsl_runner_job *job, struct jsl_runner__pooled *jvm,
			     const struct jsl_runner__vm_ops *ops, void *arg)
{
	assert(job->attempt.vm == NULL);
	jsl_runner__pool_acquire(jvm, ops, arg);
	job->attempt.pooled = jvm;
	job->attempt.vm = jvm->vm;
}

static void clear_attempt(struct jsl_runner__attempt *a)
{
	jsl_runner__feed_end(&a->input);
	for (size_t i = 0; i < JSL_STREAMS; i++) {
		jsl_runner__mask_cursor_deinit(&a->cursors[i]);
		if (a->printed[i] != NULL)
			evbuffer_free(a->printed[i]);
	}
	*a = (struct jsl_runner__attempt){0};
}

void jsl_runner__job_release(struct jsl_runner_job *job)
{
	jsl_runner__pool_release(job->attempt.pooled);
	clear_attempt(&job->attempt);
}

/** Return the job's JVM, if it has one. A compiler gets the rest of its time limit. */
static void abandon(struct jsl_runner_job *job)
{
	const uint64_t limit_ms = job->limits.compile_wall_ms;
	struct jsl_runner__attempt *a = &job->attempt;
	uint64_t used_ms;

	if (a->vm == NULL)
		return;
	used_ms = jsl_min((jsl_now_us() - a->vm->owner.since_us) / 1000, limit_ms);
	jsl_runner__pool_abandon(a->pooled, (uint32_t)(limit_ms - used_ms));
	clear_attempt(a);
}

/** The JVM or its box was lost, and the job is not the cause: try again in a new one. */
static void try_again(struct jsl_runner_job *job, bool compiling)
{
	struct jsl_runner__result *res = &job->result;

	if (++job->tries >= TRIES_MAX) {
		job->blames_worker = true;
		jsl_runner__job_fail(
			job, compiling ? JSL_STATUS_COMPILE_LIMIT : JSL_STATUS_INTERNAL,
			compiling ? "The compiler died twice" : "The sandbox died twice");
		return;
	}
	jsl_log_write(&job->host->log, JSL_LOG_WARN, "runner",
		      "lost the %s of a job; trying again",
		      compiling ? "compiler" : "sandbox");
	if (job->grader != NULL)
		job->grader_ops->reset(job->grader);
	jsl_runner__tests_deinit(&job->tests);
	free(res->trace);
	free(res->type_name);
	free(res->returned);
	free(res->thread_exception);
	res->value.thread_exception = res->thread_exception = NULL;
	free(res->cause);
	res->trace = res->type_name = res->cause = NULL;
	res->value.http_status = 0;
	res->returned = NULL;
	res->value.has_returned = false;
	res->value.returned = (struct jsl_bytes){NULL, 0};
	job->state = compiling ? JSL_JOB_TO_COMPILE : JSL_JOB_TO_RUN;
	job->jobs->lost = true;
	jsl_runner__kick(job->host);
}

void jsl_runner__job_vm_ended(struct jsl_runner_job *job, int rc)
{
	abandon(job);
	if (rc > 0)
		try_again(job, job->state == JSL_JOB_COMPILING);
	else
		jsl_runner__job_conclude(job, rc);
}

size_t jsl_runner__job_layers(const struct jsl_runner_job *job,
			      const char *ret_layers[JSL_RUNNER__LAYERS_MAX])
{
	const struct jsl_runner__host *host = job->host;
	bool has_sockets = jsl_runner__sockets_exist(&job->sockets);
	size_t n = 0;

	assert(host->n_layers < JSL_RUNNER__LAYERS_MAX);
	for (size_t i = 0; i < host->n_layers; i++) {
		if (!has_sockets ||
		    strcmp(host->layers[i], JSL_RUNNER__FILTER_LAYER) != 0) {
			ret_layers[n++] = host->layers[i];
			continue;
		}
		ret_layers[n++] = JSL_RUNNER__FILTER_LAYER "-with-sockets";
		if (job->sockets.n_to > 0)
			ret_layers[n++] = "network-relay";
	}
	return n;
}

/* ---- the life cycle ---- */

/** Returns NULL, or the refusal: a static text or @why. */
static const char *refusal(const struct jsl_runner__host *host,
			   const struct jsl_runner__sockets *s,
			   char why[JSL_DESTINATION_WHY_MAX])
{
	if (s->loopback && !s->application && !host->loopback)
		return "This worker allows no loopback. Its operator can add to "
		       "jsl.conf: "
		       "runner { loopback = yes }";
	for (size_t i = 0; i < s->n_to; i++) {
		if (s->services[i].is_set && host->network.open_service == NULL)
			return "This runner offers no services";
		if (!s->services[i].is_set &&
		    !jsl_runner__network_admits(&host->network, &s->to[i], why))
			return why;
	}
	return NULL;
}

/** A gateway checks a request too, but only the runner's options count. */
static void check_permissions(struct jsl_runner_job *job)
{
	char why[JSL_DESTINATION_WHY_MAX];
	const char *text = job->refusal != NULL ? job->refusal
						: refusal(job->host, &job->sockets, why);

	if (text != NULL)
		jsl_runner__job_fail(job, JSL_STATUS_SECURITY, text);
}

static void drop_grader(struct jsl_runner_job *job)
{
	if (job->grader != NULL)
		job->grader_ops->destroy(jsl_steal(&job->grader));
}

static bool has_slot(const struct jsl_runner_job *job)
{
	return job->type->takes_slot && job->state != JSL_JOB_WAITING &&
	       job->state != JSL_JOB_DONE;
}

void jsl_runner__job_admit(struct jsl_runner_job *job)
{
	assert(job->state == JSL_JOB_WAITING);
	job->state = JSL_JOB_GATHERING;
	jsl_list_remove(&job->link);
	jsl_list_push_back(&job->jobs->active, &job->link);
	job->jobs->n_active += has_slot(job);
	check_permissions(job);
}

void jsl_runner__job_unschedule(struct jsl_runner_job *job)
{
	evbuffer_drain(job->sources, evbuffer_get_length(job->sources));
	evbuffer_drain(job->classes, evbuffer_get_length(job->classes));
	free(job->input);
	job->input = NULL;
	jsl_list_remove(&job->link);
	jsl_runner__kick(job->host);
}

void jsl_runner__job_conclude(struct jsl_runner_job *job, int err)
{
	if (err != 0) {
		jsl_runner__job_finish(job, JSL_STATUS_INTERNAL);
	} else if (job->grader != NULL) {
		job->state = JSL_JOB_GRADING;
		job->grader_ops->grade(job->grader);
	} else {
		jsl_runner__job_finish(job, job->result.value.status);
	}
}

void jsl_runner__job_finish(struct jsl_runner_job *job, enum jsl_status status)
{
	struct jsl_runner__jobs *jobs = job->jobs;

	assert(job->state != JSL_JOB_DONE);
	abandon(job);
	drop_grader(job);
	job->result.value.status = status;
	jsl_runner__live_settle(job);
	if (job->upload != NULL &&
	    jsl_runner__upload_waits(job->upload, &job->result.value)) {
		job->state = JSL_JOB_STORING;
		return;
	}
	jobs->n_active -= has_slot(job);
	job->state = JSL_JOB_DONE;
	jsl_list_remove(&job->link);
	jsl_list_push_back(&jobs->finished, &job->link);
	jsl_runner__kick(jobs->host);
	if (!job->type->takes_slot)
		return;
	jobs->host->stats.jobs++;
	jobs->host->stats.run_us += job->result.value.run_us;
	jobs->host->stats.cpu_us += job->result.value.cpu_us;
}

void jsl_runner__job_fail(struct jsl_runner_job *job, enum jsl_status status,
			  const char *text)
{
	int err = jsl_runner__result_set(&job->result, status, "%s", text);

	jsl_runner__job_finish(job, err == 0 ? status : JSL_STATUS_INTERNAL);
}

static void on_uploaded(void *arg)
{
	struct jsl_runner_job *job = arg;

	jsl_runner__job_finish(job, job->result.value.status);
}

int jsl_runner__job_upload_to(struct jsl_runner_job *job,
			      const struct jsl_runner__sink *sink, uint64_t owner)
{
	const struct jsl_runner__upload_opts opts = {.base = job->host->base,
						     .sink = sink,
						     .files = &job->collection,
						     .owner = owner,
						     .disk_mb = job->limits.disk_mb,
						     .done = on_uploaded,
						     .arg = job};

	return jsl_runner__upload_new(&job->upload, &opts);
}

/*
 * Q16: the disk may fail in the unpacker or the checker of a job, which are separate
 * jobs. So every disk failure during the job counts as a fault of the worker.
 */
enum jsl_runner_fault jsl_runner_job_fault(const struct jsl_runner_job *job)
{
	bool disk_failed = job->host->stats.disk_failures != job->disk_failures_before;

	switch (job->result.value.status) {
	case JSL_STATUS_NO_SANDBOX: return JSL_RUNNER_FAULT_GENERAL;
	case JSL_STATUS_INTERNAL:
		return disk_failed ? JSL_RUNNER_FAULT_GENERAL : JSL_RUNNER_FAULT_ISOLATED;
	default:
		return job->blames_worker ? JSL_RUNNER_FAULT_ISOLATED
					  : JSL_RUNNER_FAULT_NONE;
	}
}

static void drop_volume(struct jsl_runner_job *job)
{
	if (job->volume == NULL)
		return;
	jsl_io_close(&job->volume->lock_fd);
	free(job->volume->dir);
	free(jsl_steal(&job->volume));
}

void jsl_runner__job_drop_files(struct jsl_runner_job *job)
{
	drop_volume(job);
	if (job->sharing != JSL_SHARING_BUILDS)
		jsl_runner__app_archive_put(jsl_steal(&job->app_archive));
	jsl_runner__files_deinit(&job->files);
	if (job->bundle == NULL)
		return;
	if (!job->unpacks)
		job->bundle->n_jobs--;
	job->bundle = NULL;
	jsl_runner__kick(job->host);
}

void jsl_runner__job_free(struct jsl_runner_job *job)
{
	jsl_list_remove(&job->link);
	abandon(job);
	if (job->sources != NULL)
		evbuffer_free(job->sources);
	if (job->classes != NULL)
		evbuffer_free(job->classes);
	if (job->program != NULL)
		evbuffer_free(job->program);
	free(job->input);
	jsl_runner__upload_free(job->upload);
	jsl_runner__collection_deinit(&job->collection);
	drop_grader(job);
	jsl_runner__tests_deinit(&job->tests);
	jsl_runner__job_drop_files(job);
	jsl_runner__sockets_deinit(&job->sockets);
	jsl_runner__launch_free(job->launch);
	jsl_runner__app_archive_put(job->app_archive);
	free(job->refusal);
	free(job->health_path);
	jsl_runner__output_deinit(&job->output);
	jsl_runner__mask_free(job->mask);
	jsl_runner__live_deinit(&job->live);
	jsl_runner__result_deinit(&job->result);
	free(job);
}

void jsl_runner__job_cancel(struct jsl_runner_job *job)
{
	job->jobs->n_active -= has_slot(job);
	jsl_runner__kick(job->host);
	jsl_runner__job_free(job);
}

/* ---- all jobs ---- */

void jsl_runner__jobs_init(struct jsl_runner__jobs *jobs, struct jsl_runner__pool *pool,
			   struct jsl_runner__source *source,
			   struct jsl_runner__bundles *bundles, size_t class_cache_bytes)
{
	*jobs = (struct jsl_runner__jobs){.host = pool->host,
					  .pool = pool,
					  .source = source,
					  .bundles = bundles,
					  .dirs = bundles->dirs,
					  .feeds = bundles->feeds};
	jsl_runner__classes_init(&jobs->classes, class_cache_bytes);
	jsl_runner__cpu_shares_init(&jobs->shares, jobs->host);
	jsl_list_init(&jobs->waiting);
	jsl_list_init(&jobs->active);
	jsl_list_init(&jobs->finished);
	jsl_list_init(&jobs->archivers);
	jobs->archiving.file.fd = -1;
}

static void free_all(struct jsl_list *list)
{
	struct jsl_list *n;

	while ((n = jsl_list_pop_front(list)) != NULL)
		jsl_runner__job_free(jsl_runner__job_of(n));
}

/* A job frees its checker, which always comes later in this order. */
void jsl_runner__jobs_deinit(struct jsl_runner__jobs *jobs)
{
	free_all(&jobs->waiting);
	free_all(&jobs->active);
	free_all(&jobs->finished);
	free_all(&jobs->archivers);
	jsl_io_close(&jobs->archiving.file.fd);
	jsl_runner__cpu_shares_deinit(&jobs->shares);
	jsl_runner__classes_deinit(&jobs->classes);
}
