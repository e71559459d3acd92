/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Decides when archives are built and which JVMs use them; see archives.h. After the
 * first look, only the start of a JVM without an archive schedules one. So a runner that
 * starts no JVMs is not woken, and a short-lived one never builds an archive.
 */

#include "config.h"

#include <assert.h>
#include <errno.h>
#include <event2/event.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include <jsl/err.h>

#include "base/cleanup.h"
#include "base/clock.h"
#include "base/format.h"
#include "base/log.h"
#include "base/util.h"
#include "runner/cds/archives.h"
#include "runner/jvm/command.h"

/** Identifies an archive. */
struct which {
	struct jsl_runner__jdk *jdk;
	enum jsl_runner__archive_kind kind;
};

/** The best archive for @p. The jars of a job come before JUnit, whose archive then
 * fails. */
static struct which which_of(struct jsl_runner__archives *a,
			     const struct jsl_runner__profile *p)
{
	struct which w = {jsl_runner__jdks_of(a->host, p->jdk), JSL_ARCHIVE_COMPILER};

	if (jsl_runner__profile_has_classes(p))
		w.kind = p->junit && p->bundle == NULL ? JSL_ARCHIVE_JUNIT
						       : JSL_ARCHIVE_RUN;
	return w;
}

static const char *name_of(struct which w)
{
	static const char *const names[] = {[JSL_ARCHIVE_RUN] = "run",
					    [JSL_ARCHIVE_COMPILER] = "compile",
					    [JSL_ARCHIVE_JUNIT] = "junit"};

	return names[w.kind];
}

static struct jsl_runner__jdk_archive *archive_of(struct which w)
{
	return &w.jdk->archives[w.kind];
}

static void look_in(struct jsl_runner__archives *a, uint32_t ms)
{
	struct timeval tv = jsl_runner__timeval(ms);

	(void)event_add(&a->look, &tv);
}

static void forget(struct which w)
{
	free(archive_of(w)->path);
	archive_of(w)->path = NULL;
}

static void go_without(struct jsl_runner__archives *a, struct which w, const char *why)
{
	jsl_log_write(&a->host->log, JSL_LOG_WARN, "runner",
		      "no class archive of JDK %s (%s): %s", w.jdk->version, name_of(w),
		      why);
	forget(w);
	archive_of(w)->not_before_us =
		jsl_now_us() + (uint64_t)JSL_RUNNER__ARCHIVE_RETRY_MS * 1000;
}

static int use(struct jsl_runner__archives *a, struct which w, const char *name)
{
	forget(w);
	archive_of(w)->path = jsl_format("%s/%s", a->dir, name);
	return archive_of(w)->path != NULL ? 0 : -ENOMEM;
}

/** Use an archive from the directory. Returns 1, 0 if there is none, or -errno. */
static int adopt(struct jsl_runner__archives *a, struct which w, int dir,
		 const struct jsl_runner__archive_key *key)
{
	jsl_autofree char *name = NULL;
	int rc = jsl_runner__archive_find(dir, key, &name);

	if (rc > 0 && use(a, w, name) != 0)
		return -ENOMEM;
	if (rc > 0)
		jsl_log_write(&a->host->log, JSL_LOG_VERBOSE, "runner",
			      "class archive of JDK %s (%s): %s", w.jdk->version,
			      name_of(w), archive_of(w)->path);
	return rc;
}

/** Start the JVM that builds the archive. */
static int build(struct jsl_runner__archives *a, struct which w, int dir,
		 const struct jsl_runner__archive_key *key)
{
	struct jsl_runner__profile p;

	jsl_runner__profile_make(JSL_VM_ARCHIVER, w.jdk == &a->host->jdk ? NULL : w.jdk,
				 &a->host->limits, &p);
	p.archive_of = w.kind == JSL_ARCHIVE_COMPILER ? JSL_VM_COMPILER : JSL_VM_RUN;
	p.junit = w.kind == JSL_ARCHIVE_JUNIT;
	return jsl_runner__builder_start(&a->builder, &p, dir, key);
}

static bool is_needed(const struct jsl_runner__archives *a, struct which w)
{
	if (w.kind == JSL_ARCHIVE_JUNIT)
		return jsl_runner__junit_is_used(w.jdk);
	return w.jdk == &a->host->jdk || w.jdk->used;
}

/** Find a missing archive of a JDK in use. Archives for run JVMs come first. */
static bool find_lack(struct jsl_runner__archives *a, struct which *ret_w)
{
	uint64_t now_us = jsl_now_us();

	for (size_t i = 0; i < JSL_ARCHIVE_KINDS * (a->host->n_jdks + 1); i++) {
		size_t jdk = i / JSL_ARCHIVE_KINDS;
		struct which w = {jdk == 0 ? &a->host->jdk : &a->host->jdks[jdk - 1],
				  (enum jsl_runner__archive_kind)(i % JSL_ARCHIVE_KINDS)};

		if (archive_of(w)->path == NULL &&
		    now_us >= archive_of(w)->not_before_us && is_needed(a, w)) {
			*ret_w = w;
			return true;
		}
	}
	return false;
}

/** Returns 0 if the archive exists or is being built; -EBUSY: try later; -errno. */
static int provide(struct jsl_runner__archives *a, struct which w, bool may_build)
{
	struct jsl_runner__archive_key key;
	jsl_autoclose int dir = jsl_runner__access_open_dir(a->dir);
	int rc = dir < 0 ? dir
			 : jsl_runner__archive_key(&key, w.jdk, a->host->jar,
						   jsl_runner__command_jar(a->host),
						   name_of(w));

	if (rc == 0)
		rc = adopt(a, w, dir, &key);
	if (rc != 0)
		return rc < 0 ? rc : 0;
	return may_build ? build(a, w, dir, &key) : -EBUSY;
}

/** Returns 0 if there is nothing to do; otherwise as provide(). */
static int look_now(struct jsl_runner__archives *a)
{
	uint64_t now_us = jsl_now_us();
	uint64_t busy_us = UINT64_C(1000) * a->after_ms * JSL_RUNNER__ARCHIVE_BUSY_TIMES;
	struct which w;
	int err = 0;

	if (!a->enabled)
		a->lacked_us = 0;
	while (a->enabled && a->builder.vm == NULL && err == 0 && find_lack(a, &w)) {
		if (a->lacked_us == 0)
			a->lacked_us = now_us;
		err = provide(a, w,
			      a->is_idle(a->arg) || now_us - a->lacked_us >= busy_us);
		if (err != 0 && err != -EBUSY) {
			go_without(a, w, jsl_strerror(err));
			err = 0;
		}
		if (err == 0)
			a->lacked_us = 0;
	}
	return err;
}

/**
 * Use the existing archives of the default JDK, unless that was done. Checking them takes
 * some time. So it waits for the loop: by then a voter's silence (R5) has begun.
 */
static void adopt_first(struct jsl_runner__archives *a)
{
	struct which w = {.jdk = &a->host->jdk};

	if (!a->first)
		return;
	a->first = false;
	event_del(&a->look);
	for (int kind = JSL_ARCHIVE_COMPILER; kind >= JSL_ARCHIVE_RUN; kind--) {
		int err;

		w.kind = (enum jsl_runner__archive_kind)kind;
		err = provide(a, w, false);
		if (err != 0 && err != -EBUSY)
			go_without(a, w, jsl_strerror(err));
	}
}

static void look(evutil_socket_t fd, short what, void *arg)
{
	struct jsl_runner__archives *a = arg;

	(void)fd;
	(void)what;
	if (a->first)
		adopt_first(a);
	else if (look_now(a) == -EBUSY)
		look_in(a, a->after_ms < JSL_RUNNER__ARCHIVE_AGAIN_MS
				   ? a->after_ms
				   : JSL_RUNNER__ARCHIVE_AGAIN_MS);
}

/** The path of @w, or NULL; then a later look may build it. */
static const char *path_of(struct jsl_runner__archives *a, struct which w)
{
	const char *path = archive_of(w)->path;

	if (path != NULL && access(path, R_OK) == 0)
		return path;
	forget(w); /* another process has replaced it */
	if (a->builder.vm == NULL && !event_pending(&a->look, EV_TIMEOUT, NULL))
		look_in(a, a->after_ms);
	return NULL;
}

/** The usual archive also fits a JVM with JUnit. */
static struct which or_usual(struct which w)
{
	if (w.kind == JSL_ARCHIVE_JUNIT && archive_of(w)->path == NULL)
		w.kind = JSL_ARCHIVE_RUN;
	return w;
}

const char *jsl_runner__archives_use(struct jsl_runner__archives *a,
				     const struct jsl_runner__profile *p)
{
	struct which w = which_of(a, p);
	const char *path;

	if (a->dir == NULL)
		return NULL;
	adopt_first(a);
	path = path_of(a, w);
	return path == NULL && w.kind == JSL_ARCHIVE_JUNIT ? path_of(a, or_usual(w))
							   : path;
}

void jsl_runner__archives_look_now(struct jsl_runner__archives *a)
{
	if (a->dir == NULL)
		return;
	adopt_first(a);
	look_in(a, 0);
}

void jsl_runner__archives_doubt(struct jsl_runner__archives *a,
				const struct jsl_runner__profile *p)
{
	go_without(a, or_usual(which_of(a, p)), "a JVM that uses it did not start");
}

void jsl_runner__archives_forget(struct jsl_runner__archives *a,
				 struct jsl_runner__jdk *jdk)
{
	const struct jsl_runner__vm *vm = a->builder.vm;

	if (vm != NULL && jsl_runner__jdks_of(a->host, vm->profile.jdk) == jdk)
		jsl_runner__builder_stop(&a->builder, true);
	for (int kind = 0; kind < JSL_ARCHIVE_KINDS; kind++) {
		struct which w = {jdk, (enum jsl_runner__archive_kind)kind};

		forget(w);
		archive_of(w)->not_before_us = 0;
	}
}

void jsl_runner__archives_enable(struct jsl_runner__archives *a, bool on)
{
	a->enabled = on;
	if (!on)
		jsl_runner__builder_stop(&a->builder, false);
}

static void on_built(void *arg, const struct jsl_runner__build *built)
{
	struct jsl_runner__archives *a = arg;
	struct which w = which_of(a, built->profile);
	int err = built->err;

	if (built->name != NULL) {
		a->host->stats.archive_builds++;
		jsl_log_write(&a->host->log, JSL_LOG_INFO, "runner",
			      "class archive of JDK %s (%s): built, %zu MB",
			      w.jdk->version, name_of(w), built->bytes >> 20);
		err = use(a, w, built->name);
	}
	if (err != 0)
		go_without(a, w, jsl_strerror(err));
	else if (built->failure != NULL && a->enabled) /* otherwise it was cancelled */
		go_without(a, w, built->failure);
	if (find_lack(a, &w))
		look_in(a, built->name != NULL ? 0 : a->after_ms);
}

static int set_dir(struct jsl_runner__archives *a, const char *path)
{
	jsl_autoclose int dir = jsl_runner__access_open_dir(path);
	/* An absolute path, because the box is built from another directory. */
	char *jar = realpath(a->host->jar, NULL);

	if (jar == NULL)
		return -errno;
	free(a->host->jar);
	a->host->jar = jar;
	if (dir < 0)
		return dir;
	a->dir = realpath(path, NULL);
	return a->dir != NULL ? 0 : -errno;
}

/**
 * Rule 11: the box's user gets no access of the runner's, so it must reach both paths by
 * itself.
 */
static bool can_reach(struct jsl_runner__archives *a)
{
	const char *paths[] = {a->dir, a->host->jar};

	assert(paths[0] != NULL);
	if (a->host->isolation == JSL_ISOLATION_NONE && strchr(paths[0], ':') != NULL) {
		/*
		 * Java would split the path there; in a sandbox the archive has another
		 * name
		 */
		snprintf(a->why, sizeof(a->why),
			 "the path must not contain a colon: %.200s", paths[0]);
		return false;
	}
	for (size_t i = 0; a->host->user.drop && i < 2; i++)
		if (jsl_runner__access_reach(paths[i], a->host->user.uid,
					     a->host->user.gid) != 0) {
			snprintf(a->why, sizeof(a->why),
				 "user %u has no access to %.200s",
				 (unsigned int)a->host->user.uid, paths[i]);
			return false;
		}
	return true;
}

/** Without a sandbox, the paths of an application's jars differ in each start. */
static void init_applications(struct jsl_runner__archives *a,
			      const struct jsl_runner_opts *opts)
{
	struct jsl_runner__app_files *files = &a->applications.files;

	if (a->host->isolation == JSL_ISOLATION_NONE || opts->class_archives_mb == 0)
		return;
	a->applications.host = a->host;
	jsl_list_init(&a->applications.all);
	files->dir = jsl_format("%s/applications", a->dir);
	files->max_bytes = jsl_min(opts->class_archives_mb, UINT32_MAX) << 20;
	files->reserve_bytes = jsl_min(opts->unpack_reserve_mb, UINT32_MAX) << 20;
}

void jsl_runner__archives_init(struct jsl_runner__archives *a,
			       struct jsl_runner__vms *vms,
			       const struct jsl_runner_opts *opts,
			       bool (*is_idle)(void *arg), void *arg)
{
	int err;

	a->host = vms->host;
	a->is_idle = is_idle;
	a->arg = arg;
	a->builder = (struct jsl_runner__builder){.vms = vms, .done = on_built, .arg = a};
	a->after_ms = opts->archive_after_ms != 0 ? opts->archive_after_ms
						  : JSL_RUNNER__ARCHIVE_AFTER_MS;
	event_assign(&a->look, a->host->base, -1, 0, look, a);
	if (opts->cache_dir == NULL)
		return;
	err = set_dir(a, opts->cache_dir);
	if (err != 0)
		snprintf(a->why, sizeof(a->why), "%.160s: %s", opts->cache_dir,
			 err == -EPERM ? "other users can write to it"
				       : jsl_strerror(err));
	if (err == 0 && can_reach(a)) {
		a->host->jar_by_path = true;
		a->first = true;
		look_in(a, 0);
		init_applications(a, opts);
		return;
	}
	free(a->dir);
	a->dir = NULL;
	jsl_log_write(&a->host->log, JSL_LOG_VERBOSE, "runner", "no class archives: %s",
		      a->why);
}

void jsl_runner__archives_deinit(struct jsl_runner__archives *a)
{
	if (event_initialized(&a->look))
		event_del(&a->look);
	jsl_runner__app_archives_deinit(&a->applications);
	free(a->dir);
}

bool jsl_runner__archives_describe(struct jsl_runner__archives *a, char *text,
				   size_t size)
{
	const struct jsl_runner__jdk_archive *of = a->host->jdk.archives;
	bool used;

	adopt_first(a);
	used = of[JSL_ARCHIVE_RUN].path != NULL && of[JSL_ARCHIVE_COMPILER].path != NULL;
	if (a->dir != NULL)
		snprintf(text, size, "%s, in %s", used ? "used" : "not built yet",
			 a->dir);
	else if (a->why[0] != '\0')
		snprintf(text, size, "%s", a->why);
	return used;
}
