/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Starts JVMs and handles failed starts. If a layer of the sandbox cannot be set up, the
 * job is refused with the name of the layer (rule 5). After a failure the runner waits
 * before the next start.
 *
 * The starts also tell whether the runner is fit. While it is unfit it starts a JVM from
 * time to time, to notice when the cause is gone.
 */

#include "config.h"

#include <assert.h>
#include <errno.h>
#include <event2/buffer.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>

#include <jsl/err.h>

#include "base/cleanup.h"
#include "base/clock.h"
#include "base/log.h"
#include "base/util.h"
#include "runner/runner_int.h"
#include "runner/sandbox/apparmor.h"

/** No JVM can be started, for a known reason. */
static void fit_lost(struct jsl_runner *r)
{
	for (int kind = JSL_VM_COMPILER; kind <= JSL_VM_RUN; kind++)
		r->fitness.failed[kind] = JSL_RUNNER__STARTS_MAX;
}

void jsl_runner__fit_init(struct jsl_runner *r, const struct jsl_runner_opts *opts)
{
	r->fitness.fn = opts->fit;
	r->fitness.arg = opts->fit_arg;
	r->groups.required = opts->cgroup == JSL_CGROUP_REQUIRED;
	if (jsl_runner__host_find_bwrap(&r->host))
		return;
	snprintf(r->failure, sizeof(r->failure), "No sandbox: %s", JSL_RUNNER__NO_BWRAP);
	fit_lost(r);
	jsl_runner__kick(r);
}

static void make_usual(const struct jsl_runner *r, enum jsl_runner__kind kind,
		       struct jsl_runner__profile *ret_profile)
{
	jsl_runner__profile_make(kind, NULL, &r->limits, ret_profile);
}

void jsl_runner__fit_note(struct jsl_runner *r, const struct jsl_runner__profile *p,
			  bool started)
{
	struct jsl_runner__profile usual;
	uint32_t *failed;

	if (p->kind == JSL_VM_ARCHIVER)
		return;
	make_usual(r, p->kind, &usual);
	if (!jsl_runner__profile_is_same(p, &usual))
		return;
	failed = &r->fitness.failed[p->kind];
	if (started)
		*failed = 0;
	else if (*failed < JSL_RUNNER__STARTS_MAX)
		(*failed)++;
}

bool jsl_runner__fit_is(const struct jsl_runner *r)
{
	const struct jsl_runner__fitness *f = &r->fitness;

	return f->failed[JSL_VM_COMPILER] < JSL_RUNNER__STARTS_MAX &&
	       f->failed[JSL_VM_RUN] < JSL_RUNNER__STARTS_MAX;
}

bool jsl_runner__fit_tell(struct jsl_runner *r)
{
	struct jsl_runner__fitness *f = &r->fitness;
	bool fit = jsl_runner__fit_is(r), gone = false;

	if (fit != f->unfit)
		return true;
	f->unfit = !fit;
	if (fit)
		jsl_log_write(&r->log, JSL_LOG_INFO, "runner",
			      "fit: JVMs can be started again");
	else
		jsl_log_write(&r->log, JSL_LOG_ERROR, "runner",
			      "unfit: JVMs cannot be started: %s", r->failure);
	if (f->fn == NULL)
		return true;
	r->gone = &gone;
	f->fn(f->arg, fit, fit ? "" : r->failure);
	if (!gone)
		r->gone = NULL;
	return !gone;
}

static bool is_starting(const struct jsl_runner *r, enum jsl_runner__kind kind)
{
	struct jsl_runner__profile usual;

	make_usual(r, kind, &usual);
	jsl_list_foreach (it, &r->vms) {
		const struct jsl_runner__vm *vm =
			jsl_container_of(it, struct jsl_runner__vm, link);

		if (vm->state == JSL_VM_STARTING && !vm->rehearsed &&
		    jsl_runner__profile_is_same(&vm->profile, &usual))
			return true;
	}
	return false;
}

/* One kind at a time: jobs need both. */
void jsl_runner__fit_try(struct jsl_runner *r)
{
	enum jsl_runner__kind kind = JSL_VM_COMPILER;
	struct jsl_runner__profile p;

	assert(!jsl_runner__fit_is(r));
	if (!r->warm && r->fitness.fn == NULL)
		return;
	if (r->fitness.failed[kind] < JSL_RUNNER__STARTS_MAX)
		kind = JSL_VM_RUN;
	if (is_starting(r, kind))
		return;
	make_usual(r, kind, &p);
	jsl_runner__start_background(r, &p);
}

/** A JVM did not start: count this for the job that waits for it. */
static void blame(struct jsl_runner *r, const struct jsl_runner__vm *vm)
{
	jsl_list_foreach_safe (it, &r->active) {
		struct jsl_runner_job *job =
			jsl_container_of(it, struct jsl_runner_job, link);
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
					     r->sandbox_failed ? JSL_STATUS_NO_SANDBOX
							       : JSL_STATUS_INTERNAL,
					     r->failure);
		return;
	}
}

/** Read the first line of the output @s. Returns false if there is none. */
static bool read_line(struct jsl_runner__stream *s, char *line, size_t size)
{
	size_t n;

	if (s->fd >= 0)
		while (evbuffer_read(s->buf, s->fd, JSL_RUNNER__SETUP_TEXT_MAX) > 0)
			;
	n = (size_t)evbuffer_copyout(s->buf, line, size - 1);
	line[n] = '\0';
	line[strcspn(line, "\n")] = '\0';
	return line[0] != '\0';
}

/**
 * A JVM of @p did not start: start none in the background for a while. A user's jar can
 * cause such a failure, and must not take the waiting JVMs from other users.
 */
static void back_off(struct jsl_runner *r, const struct jsl_runner__profile *p)
{
	r->backoff_ms = r->backoff_ms == 0 ? JSL_RUNNER__BACKOFF_MS : r->backoff_ms * 2;
	if (r->backoff_ms > JSL_RUNNER__BACKOFF_MAX_MS)
		r->backoff_ms = JSL_RUNNER__BACKOFF_MAX_MS;
	if (!jsl_runner__profile_is_custom(p))
		r->not_before_us = jsl_now_us() + (uint64_t)r->backoff_ms * 1000;
}

/** Compose r->failure; see jsl_runner__start_failed(). */
static void describe(struct jsl_runner *r, struct jsl_runner__vm *vm, const char *layer,
		     const char *text)
{
	const char *root = r->apparmor_root != NULL ? r->apparmor_root : "";
	char line[160] = "";

	r->sandbox_failed = true;
	if (layer != NULL)
		snprintf(r->failure, sizeof(r->failure), "No sandbox: %s: %s%s", layer,
			 text, jsl_runner__apparmor_hint(root, text));
	else if (read_line(&vm->setup, line, sizeof(line)))
		snprintf(r->failure, sizeof(r->failure), "No sandbox: %s%s", line,
			 jsl_runner__apparmor_hint(root, line));
	else {
		r->sandbox_failed = false;
		if (!read_line(&vm->err, line, sizeof(line)))
			(void)read_line(&vm->out, line, sizeof(line));
		snprintf(r->failure, sizeof(r->failure),
			 "Java could not be started%s: %s",
			 vm->facts.stop == JSL_STOP_START ? " in time" : "", line);
	}
}

void jsl_runner__start_failed(struct jsl_runner *r, struct jsl_runner__vm *vm,
			      const char *layer, const char *text)
{
	if (vm->start_failed)
		return;
	vm->start_failed = true;
	if (vm->profile.kind == JSL_VM_ARCHIVER) { /* its end is reported separately */
		snprintf(r->archives.failure, sizeof(r->archives.failure), "%s: %s",
			 layer, text);
		return;
	}
	if (vm->archived && !vm->was_ready && !vm->outdated &&
	    !jsl_runner__profile_is_custom(&vm->profile)) /* these may be the cause */
		jsl_runner__archives_doubt(r, &vm->profile);
	r->stats.starts_failed++;
	describe(r, vm, layer, text);
	jsl_log_write(&r->log, JSL_LOG_WARN, "runner", "%s", r->failure);
	back_off(r, &vm->profile);
	if (!vm->was_ready) {
		jsl_runner__fit_note(r, &vm->profile, false);
		blame(r, vm);
	}
	jsl_runner__kick(r);
}

void jsl_runner__retry(evutil_socket_t fd, short what, void *arg)
{
	(void)fd;
	(void)what;
	jsl_runner__kick(arg);
}

void jsl_runner__refresh_jdk(struct jsl_runner *r, struct jsl_runner__jdk *jdk)
{
	char old[64];

	snprintf(old, sizeof(old), "%s", jdk->version);
	if (!jsl_runner__jdk_was_replaced(jdk))
		return;
	jsl_log_write(&r->log, JSL_LOG_INFO, "runner", "JDK %s in %s was replaced by %s",
		      old, jdk->home, jdk->version);
	jsl_runner__archives_forget(jdk);
	jsl_list_foreach (it, &r->vms) {
		struct jsl_runner__vm *vm =
			jsl_container_of(it, struct jsl_runner__vm, link);

		if (jsl_runner__jdks_of(r, &vm->profile) != jdk)
			continue;
		vm->outdated = true;
		if (vm->profile.kind == JSL_VM_ARCHIVER)
			jsl_runner__vm_stop(vm, JSL_STOP_DISMISSED);
		jsl_runner__vm_dismiss(vm);
	}
}

/** Start a JVM. On an error r->failure has the reason. */
static int start(struct jsl_runner *r, const struct jsl_runner__profile *p,
		 bool background)
{
	struct jsl_runner__profile with = *p;
	const char *why;
	int err;

	jsl_runner__refresh_jdk(r, jsl_runner__jdks_of(r, p));
	with.archive = jsl_runner__archives_use(r, p);
	err = jsl_runner__vm_new(r, &with, background);
	why = jsl_strerror(err);
	if (err == 0)
		return 0;
	jsl_runner__fit_note(r, p, false);
	if (err == -ENOPKG) {
		why = JSL_RUNNER__NO_BWRAP;
		fit_lost(r);
	} else if (err == JSL_E_SANDBOX) {
		why = "no control group";
	} else if (err == -ENOSPC) {
		why = "too many namespaces: see user.max_user_namespaces and "
		      "user.max_pid_namespaces";
	}
	snprintf(r->failure, sizeof(r->failure), "No sandbox: %s", why);
	r->stats.starts_failed++;
	back_off(r, p);
	jsl_runner__kick(r);
	return err;
}

void jsl_runner__start_background(struct jsl_runner *r,
				  const struct jsl_runner__profile *p)
{
	uint64_t now_us = jsl_now_us();
	struct timeval tv;

	if (now_us < r->not_before_us) {
		tv.tv_sec = (time_t)((r->not_before_us - now_us) / 1000000);
		tv.tv_usec = (suseconds_t)((r->not_before_us - now_us) % 1000000);
		(void)event_add(&r->retry, &tv);
		return;
	}
	if (start(r, p, true) != 0)
		jsl_log_write(&r->log, JSL_LOG_WARN, "runner", "%s", r->failure);
}

void jsl_runner__start_for(struct jsl_runner *r, struct jsl_runner_job *job,
			   const struct jsl_runner__profile *p)
{
	if (start(r, p, false) != 0)
		jsl_runner__job_fail(job, JSL_STATUS_NO_SANDBOX, r->failure);
}

int jsl_runner__start_helper(const struct jsl_runner *r,
			     struct jsl_runner__child *ret_child,
			     const struct jsl_runner__helper *helper, int in, int out)
{
	jsl_autoclose int null = open("/dev/null", O_RDWR | O_CLOEXEC);
	const int fds[] = {in >= 0 ? in : null, out >= 0 ? out : null, null};
	char *argv[] = {r->host.box, (char *)helper->mode, (char *)helper->path,
			(char *)helper->option, NULL};
	const struct jsl_runner__child_opts o = {.path = argv[0],
						 .argv = argv,
						 .fds = fds,
						 .n_fds = JSL_COUNT(fds),
						 .pid_ns = JSL_PID_NS_NONE};

	return null < 0 ? -errno : jsl_runner__child_spawn(ret_child, &o);
}
