/* SPDX-License-Identifier: BSD-2-Clause */
/* The public functions of the runner; see jsl/runner.h. */

#include "config.h"

#include <assert.h>
#include <errno.h>
#include <stdlib.h>
#include <unistd.h>

#include <jsl/err.h>

#include "base/format.h"
#include "base/log.h"
#include "base/sized.h"
#include "runner/grading/checker.h"
#include "runner/grading/comparator.h"
#include "runner/job/program.h"
#include "runner/job/spec.h"
#include "runner/runner_int.h"
#include "runner/schedule.h"
#include "runner/volume/task.h"

static int find_files(struct jsl_runner *r, const struct jsl_runner_opts *opts,
		      char *errmsg, size_t size)
{
	int err = jsl_runner__source_init(&r->source, &r->dirs, opts);

	r->sink = (struct jsl_runner__sink){opts->put_file, opts->release_put,
					    opts->put_arg};
	if ((opts->put_file == NULL) != (opts->release_put == NULL))
		return jsl_refuse(
			errmsg, size, -EINVAL,
			"runner: put_file and release_put must be set together");
	if (err == -EINVAL)
		return jsl_refuse(
			errmsg, size, err,
			"runner: get_file and release_file must be set together");
	return err != 0 ? err : jsl_runner__tempdirs_set(&r->dirs, opts->unpack_dir);
}

/** True if no job waits or runs, no instance is busy and no JVM is starting. */
static bool is_idle(void *arg)
{
	const struct jsl_runner *r = arg;

	return jsl_list_empty(&r->jobs.active) && jsl_list_empty(&r->jobs.waiting) &&
	       !jsl_runner__cpu_shares_have_busy_instance(&r->jobs.shares) &&
	       jsl_runner__pool_is_settled(&r->pool);
}

/** The part of the set-up that can fail. */
static int configure(struct jsl_runner *r, const struct jsl_runner_opts *opts,
		     char *errmsg, size_t size)
{
	int err = jsl_runner__host_find(&r->host, opts, errmsg, size);

	if (err == 0)
		err = find_files(r, opts, errmsg, size);
	if (err == 0)
		err = jsl_runner__images_init(&r->images, &r->host, opts->hibernation_dir,
					      opts->hibernation_reserve_mb << 20);
	if (err == 0)
		err = jsl_runner__host_isolate(&r->host, opts->cgroup, errmsg, size);
	if (err == 0)
		jsl_runner__archives_init(&r->archives, &r->vms, opts, is_idle, r);
	return err;
}

static uint32_t count_cores(void)
{
	long cores = sysconf(_SC_NPROCESSORS_ONLN);

	return cores > 0 ? (uint32_t)cores : 1;
}

static void init(struct jsl_runner *r, const struct jsl_runner_opts *opts)
{
	r->slots = opts->slots != 0 ? opts->slots : count_cores();
	r->fit = opts->fit;
	r->fit_arg = opts->fit_arg;
	evtimer_assign(&r->work, opts->base, jsl_runner__work, r);
	jsl_runner__host_init(&r->host, opts, &r->work);
	jsl_runner__tempdirs_init(&r->dirs, &r->host, opts->unpack_reserve_mb);
	jsl_runner__feeds_init(&r->feeds, &r->host);
	jsl_runner__bundles_init(&r->bundles, &r->dirs, &r->feeds, opts);
	jsl_runner__vms_init(&r->vms, &r->host);
	jsl_runner__pool_init(&r->pool, &r->vms, &r->archives, jsl_runner__start_failed,
			      r);
	jsl_runner__jobs_init(&r->jobs, &r->pool, &r->source, &r->bundles,
			      opts->class_cache_bytes);
	jsl_runner__instances_init(&r->instances, &r->jobs, &r->images);
	jsl_list_init(&r->volume_tasks);
}

int jsl_runner_new(struct jsl_runner **ret_r, const struct jsl_runner_opts *given,
		   char *errmsg, size_t errmsg_size)
{
	struct jsl_runner_opts own, *opts = &own;
	struct jsl_runner *r;
	int err = jsl_opts_in(opts, given);

	if (err == JSL_E_HEADERS)
		return jsl_opts_refuse(errmsg, errmsg_size, opts->headers);
	if (err != 0 || opts->base == NULL || opts->cgroup > JSL_CGROUP_REQUIRED ||
	    (opts->isolation != JSL_ISOLATION_SANDBOX &&
	     opts->isolation != JSL_ISOLATION_NONE))
		return jsl_refuse(errmsg, errmsg_size, -EINVAL, "runner: bad options");
	if (opts->stack_mb > JSL_RUNNER_STACK_MB_MAX)
		return jsl_refuse(errmsg, errmsg_size, -EINVAL,
				  "runner: stack_mb = %llu: must be at most %d",
				  (unsigned long long)opts->stack_mb,
				  JSL_RUNNER_STACK_MB_MAX);
	r = calloc(1, sizeof(*r));
	if (r == NULL)
		return -ENOMEM;
	init(r, opts);
	err = configure(r, opts, errmsg, errmsg_size);
	if (err != 0) {
		jsl_runner_free(r);
		return err;
	}
	if (r->host.isolation == JSL_ISOLATION_NONE)
		jsl_log_write(
			&r->host.log, JSL_LOG_WARN, "runner",
			"isolation = none: submitted programs run WITHOUT A SANDBOX "
			"and can do whatever %s can",
			r->host.user.drop ? opts->user : "this process");
	*ret_r = r;
	return 0;
}

void jsl_runner_free(struct jsl_runner *r)
{
	if (r == NULL)
		return;
	if (r->gone != NULL)
		*r->gone = true;
	jsl_runner__volume_tasks_deinit(&r->volume_tasks);
	jsl_runner__instances_deinit(&r->instances);
	jsl_runner__jobs_deinit(&r->jobs);
	jsl_runner__vms_deinit(&r->vms);
	jsl_runner__images_deinit(&r->images);
	jsl_runner__pool_deinit(&r->pool);
	jsl_runner__archives_deinit(&r->archives);
	jsl_runner__bundles_deinit(&r->bundles); /* ends their feeds */
	jsl_runner__feeds_deinit(&r->feeds);
	jsl_runner__tempdirs_deinit(&r->dirs);
	jsl_runner__source_deinit(&r->source);
	jsl_runner__host_deinit(&r->host);
	event_del(&r->work);
	free(r);
}

int jsl_runner_set_network(struct jsl_runner *r, const char *const *network, size_t n)
{
	int err = jsl_runner__network_replace(&r->host.network, network, n, NULL, 0);

	if (err == 0)
		jsl_runner__relays_review(&r->host.network);
	return err;
}

int jsl_runner_class_list(const struct jsl_runner *r, const char *name,
			  struct jsl_blob **ret_list)
{
	return jsl_runner__app_read_list(&r->archives.applications.files, name, ret_list);
}

void jsl_runner_set_image_cache(struct jsl_runner *r, uint64_t bytes)
{
	jsl_runner__images_limit_cache(&r->images, bytes);
}

void jsl_runner_warm(struct jsl_runner *r, bool on)
{
	r->warm = on;
	jsl_runner__archives_enable(&r->archives, on);
	jsl_runner__kick(&r->host);
}

static const struct jsl_runner__job_type submitted_type = {
	.takes_slot = true,
	.frame = JSL_FRAME_RUN,
	.start = jsl_runner__program_start,
};

int jsl_runner_run_sized(struct jsl_runner *r, const struct jsl_spec *given,
			 jsl_runner_done_fn done, void *arg,
			 struct jsl_runner_job **ret_job, size_t spec_size)
{
	struct jsl_runner_job *job;
	struct jsl_spec spec;
	int err = jsl_sized_in(&spec, given, spec_size, jsl_spec);

	assert(done != NULL);
	if (err == 0)
		err = jsl_runner__job_new(&job, &r->jobs, &submitted_type, &spec);
	if (err != 0)
		return err;
	err = jsl_runner__checker_attach(job, &spec);
	if (err == 0)
		err = jsl_runner__comparator_attach(job, &spec);
	if (err == 0 && job->collection.n > 0)
		err = jsl_runner__job_upload_to(job, &r->sink, spec.collect_owner);
	if (err != 0) {
		jsl_runner__job_free(job);
		return err;
	}
	job->done = done;
	job->arg = arg;
	jsl_list_push_back(&r->jobs.waiting, &job->link);
	jsl_runner__kick(&r->host);
	*ret_job = job;
	return 0;
}

void jsl_runner_cancel(struct jsl_runner *r, struct jsl_runner_job *job)
{
	assert(job->jobs == &r->jobs);
	(void)r;
	jsl_runner__job_cancel(job);
}

const struct jsl_runner_output *jsl_runner_output(struct jsl_runner *r,
						  struct jsl_runner_job *job,
						  jsl_runner_output_fn changed)
{
	assert(job->jobs == &r->jobs);
	(void)r;
	return jsl_runner__live_output(job, changed);
}

int jsl_instance_new(struct jsl_instance **ret_i, struct jsl_runner *r,
		     const struct jsl_instance_opts *opts)
{
	return jsl_runner__instance_new(ret_i, &r->instances, opts);
}

uint32_t jsl_runner_slots(const struct jsl_runner *r)
{
	return r->slots;
}

const char *jsl_runner_jdk(const struct jsl_runner *r)
{
	return r->host.jdk.version;
}

const char *jsl_runner_jdks(const struct jsl_runner *r)
{
	return r->host.jdks_text;
}

void jsl_runner_stats_sized(const struct jsl_runner *r,
			    struct jsl_runner_stats *ret_stats, size_t size)
{
	struct jsl_runner_stats stats = r->host.stats;

	stats.running = r->jobs.n_active;
	stats.class_bytes = r->jobs.classes.bytes;
	stats.fit = jsl_runner__is_fit(&r->pool.fitness);
	jsl_list_foreach (it, &r->pool.entries) {
		const struct jsl_runner__pooled *e = jsl_runner__pooled_of(it);

		if (jsl_runner__pooled_state(e) != JSL_POOL_READY)
			continue;
		if (e->vm->profile.kind == JSL_VM_COMPILER)
			stats.compilers_ready++;
		else
			stats.pool_ready++;
		stats.pool_rehearsed += e->warmed_up;
	}
	jsl_sized_out(ret_stats, size, &stats, sizeof(stats));
}
