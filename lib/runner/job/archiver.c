/* SPDX-License-Identifier: BSD-2-Clause */
/* The job that builds the class archive of an application; see archiver.h. */

#include "config.h"

#include <errno.h>
#include <fnmatch.h>
#include <string.h>

#include <jsl/err.h>

#include "base/cleanup.h"
#include "base/util.h"
#include "io/release.h"
#include "runner/job/archiver.h"
#include "runner/job/run.h"
#include "runner/job/spec.h"
#include "runner/jvm/vm_serve.h"

enum {
	HEAP_MB_MAX = 30 << 10, /* a larger heap may lack compressed pointers */
	ORPHANS_MAX =
		8 /* waiting archivers of an owner that alone keep a bundle on disk */
};

/* The memory is for the JVM that writes the archive. A busy worker leaves it little CPU.
 */
static const struct jsl_limits archiver_limits = {
	.wall_ms = 3600000,
	.cpu_ms = 300000,
	.memory_mb = 768,
	.output_kb = 64,
	.processes = 64,
	.disk_mb = (JSL_RUNNER__APP_ARCHIVE_MAX + 2 * JSL_RUNNER__CLASS_LIST_MAX) >> 20,
	.inodes = 64};

/* ---- the build ---- */

static const struct jsl_runner__app_files *files_of(const struct jsl_runner_job *job)
{
	return &job->app_archive->set->files;
}

static bool on_frame(void *arg, const struct jsl_runner__frame *frame)
{
	struct jsl_runner_job *job = arg;
	struct jsl_runner__archiving *own = &job->jobs->archiving;
	struct jsl_runner__reader fields = jsl_runner__frame_fields(frame);
	struct jsl_runner__field f;

	if (frame->type != JSL_FRAME_ARCHIVE) {
		jsl_runner__run_frame(job, frame);
		return true;
	}
	while (own->err == 0 && jsl_runner__frame_next(&fields, &f))
		own->err = jsl_runner__app_write(files_of(job), &own->file,
						 (struct jsl_bytes){f.data, f.len});
	if (own->err != 0)
		jsl_runner__vm_stop(job->attempt.vm, JSL_STOP_DISMISSED);
	return true;
}

/** Returns NULL if the archive is complete. */
static const char *find_failure(const struct jsl_runner_job *job)
{
	const struct jsl_runner__facts *facts = &job->attempt.facts;
	char *cause = job->result.cause;

	if (job->jobs->archiving.err != 0)
		return jsl_strerror(job->jobs->archiving.err);
	if (facts->ended && facts->outcome == JSL_RUN_RETURNED)
		return NULL;
	if (cause == NULL)
		return "its build has reached a limit, or was killed";
	cause[strcspn(cause, "\n")] = '\0';
	return cause;
}

static void on_vm_exit(void *arg)
{
	struct jsl_runner_job *job = arg;
	const char *failure = find_failure(job);

	if (failure != NULL)
		jsl_runner__job_fail(job, JSL_STATUS_INTERNAL, failure);
	else
		jsl_runner__job_finish(job, JSL_STATUS_OK);
}

static void on_release(void *arg)
{
	struct jsl_runner_job *job = arg;

	jsl_runner__cpu_share_leave(&job->attempt.cpu);
}

static const struct jsl_runner__vm_ops archiver_ops = {
	.on_frame = on_frame,
	.on_exit = on_vm_exit,
	.on_release = on_release,
};

static int put_list(struct jsl_runner_job *job)
{
	struct jsl_runner__app_name name =
		jsl_runner__app_archive_list_name(job->app_archive);
	struct jsl_blob *list;
	int err = jsl_runner__app_read_list(files_of(job), name.text, &list);

	if (err != 0)
		return err;
	err = jsl_runner__frame_put(job->program, JSL_TAG_PART, jsl_blob_data(list),
				    jsl_blob_len(list));
	jsl_blob_unref(list);
	return err;
}

static int start(struct jsl_runner_job *job, struct jsl_runner__pooled *jvm)
{
	struct jsl_runner__cpu_share *cpu = &job->attempt.cpu;
	int err = put_list(job);

	job->jobs->archiving.name = jsl_runner__app_archive_name(job->app_archive);
	if (err == 0)
		err = jsl_runner__run_begin(job, jvm, &archiver_ops, job);
	if (err == 0)
		err = jsl_runner__vm_install(jvm->vm, 0);
	if (err != 0)
		return err;
	jsl_runner__vm_set_priority(jvm->vm, JSL_PRIORITY_WEIGHTED);
	jsl_runner__cpu_share_join(cpu, &job->jobs->shares, jvm->vm, job->owner,
				   job->share);
	jsl_runner__cpu_share_set(cpu, JSL_CPU_IDLE);
	jsl_runner__vm_go(jvm->vm, job->limits.wall_ms, job->limits.cpu_ms);
	/* An active job would keep the runner from starting JVMs in advance. */
	jsl_runner__job_unschedule(job);
	jsl_list_push_back(&job->jobs->archivers, &job->link);
	return 0;
}

static void on_done(void *arg, const struct jsl_result *result)
{
	struct jsl_runner_job *job = arg;
	struct jsl_runner__archiving *own = &job->jobs->archiving;

	job->app_archive->has_archiver = false;
	if (result->status == JSL_STATUS_OK)
		jsl_runner__app_archive_add(job->app_archive, &own->file, &own->name);
	else if (own->edition == job->app_archive->jdk->edition) /* or it was replaced */
		jsl_runner__app_archive_fail(job->app_archive, result->message);
	jsl_io_close(&own->file.fd);
	own->is_running = false;
	jsl_runner__kick(job->host);
}

static const struct jsl_runner__job_type archiver_type = {
	.frame = JSL_FRAME_ARCHIVE,
	.start = start,
};

/* ---- the queue ---- */

void jsl_runner__archivers_admit(struct jsl_runner__jobs *jobs)
{
	struct jsl_runner_job *job;

	if (jobs->archiving.is_running || jsl_list_empty(&jobs->archivers))
		return;
	job = jsl_runner__job_of(jsl_list_first(&jobs->archivers));
	jobs->archiving =
		(struct jsl_runner__archiving){.is_running = true,
					       .file.fd = -1,
					       .edition = job->app_archive->jdk->edition};
	jsl_runner__job_admit(job);
}

/** Java requires these to be the same when it writes an archive and when it maps it. */
static bool shapes_archive(const char *option)
{
	return strncmp(option, "--", 2) == 0 ||
	       fnmatch("-XX:?UseCompactObjectHeaders", option, 0) == 0;
}

/** Make room for one more. The list stays, so a later start queues its archiver again. */
static void drop_orphans(const struct jsl_runner_job *user)
{
	struct jsl_runner_job *oldest = NULL;
	uint32_t n = 0;

	jsl_list_foreach (it, &user->jobs->archivers) {
		struct jsl_runner_job *job = jsl_runner__job_of(it);

		if (job->owner == user->owner && job->state == JSL_JOB_WAITING &&
		    job->app_archive->n_users == 1 && n++ == 0)
			oldest = job;
	}
	if (n < ORPHANS_MAX)
		return;
	oldest->app_archive->has_archiver = false;
	jsl_runner__job_free(oldest);
}

/** Without memory, the next start tries again. */
static void queue(const struct jsl_runner_job *user, bool is_urgent)
{
	const char *options[JSL_SPEC_JVM_OPTIONS_MAX];
	struct jsl_spec spec = {.application = 1,
				.jvm_options = options,
				.owner = user->owner,
				.share = user->share};
	struct jsl_runner_job *job;

	drop_orphans(user);
	for (char *const *option = user->launch->options; *option != NULL; option++)
		if (shapes_archive(*option))
			options[spec.n_jvm_options++] = *option;
	if (jsl_runner__job_make(&job, user->jobs, &archiver_type, &spec, user->jdk) != 0)
		return;
	job->limits = archiver_limits;
	job->sharing = JSL_SHARING_BUILDS;
	job->bundle = user->bundle;
	job->bundle->n_jobs++;
	job->app_archive = user->app_archive;
	job->app_archive->n_users++;
	job->app_archive->has_archiver = true;
	job->done = on_done;
	job->arg = job;
	if (is_urgent)
		jsl_list_push_front(&job->jobs->archivers, &job->link);
	else
		jsl_list_push_back(&job->jobs->archivers, &job->link);
	jsl_runner__kick(job->host);
}

void jsl_runner__archiver_add_list(const struct jsl_runner_job *job,
				   struct jsl_bytes list, bool is_urgent)
{
	if (jsl_runner__app_archive_need(job->app_archive) == JSL_APP_NEEDS_LIST &&
	    jsl_runner__app_archive_add_list(job->app_archive, list))
		queue(job, is_urgent);
}

/* ---- the jobs that use an archive ---- */

/** An agent must see each class being loaded, and Java cannot share with the other two.
 */
static bool forbids_archive(const char *option)
{
	static const char *const patterns[] = {"-javaagent:*",
					       "-Djava.system.class.loader=*",
					       "-Djava.security.manager*"};

	for (size_t i = 0; i < JSL_COUNT(patterns); i++)
		if (fnmatch(patterns[i], option, 0) == 0)
			return true;
	return false;
}

static bool may_have_archive(const struct jsl_runner_job *job,
			     const struct jsl_spec *spec)
{
	for (size_t i = 0; i < spec->n_jvm_options; i++)
		if (forbids_archive(spec->jvm_options[i]))
			return false;
	/* Such a file could replace a jar of the bundle after Java has checked it. */
	for (size_t i = 0; i < spec->n_files; i++)
		if (fnmatch("*.jar", spec->files[i].name, 0) == 0)
			return false;
	return spec->no_class_archive == 0 && spec->archive != NULL &&
	       !job->has_sources && job->launch != NULL &&
	       job->limits.memory_mb <= HEAP_MB_MAX;
}

void jsl_runner__archiver_attach(struct jsl_runner_job *job, const struct jsl_spec *spec)
{
	struct jsl_runner__app_archives *set = &job->jobs->pool->archives->applications;
	struct jsl_runner__app_identity identity = {.owner = job->owner,
						    .function = spec->function_name};

	if (set->files.dir == NULL || !may_have_archive(job, spec))
		return;
	identity.bundle = (struct jsl_bytes){job->bundle->key, sizeof(job->bundle->key)};
	identity.options = job->launch->options;
	identity.jdk = jsl_runner__jdks_of(job->host, job->jdk);
	jsl_runner__pool_refresh_jdk(job->jobs->pool,
				     jsl_runner__jdks_of(job->host, job->jdk));
	job->app_archive = jsl_runner__app_archive_get(set, &identity);
	if (job->app_archive != NULL &&
	    jsl_runner__app_archive_need(job->app_archive) == JSL_APP_NEEDS_ARCHIVER)
		queue(job, false);
}

void jsl_runner__archiver_rejected(const struct jsl_runner__jobs *jobs,
				   const struct jsl_runner__vm *vm)
{
	jsl_list_foreach (it, &jobs->active) {
		const struct jsl_runner_job *job = jsl_runner__job_of(it);

		if (job->launch != NULL && job->launch->id == vm->profile.launch_id)
			jsl_runner__app_archive_rejected(job->app_archive);
	}
}
