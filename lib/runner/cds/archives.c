/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Decides when archives are built and which JVMs use them; see archives.h. After the
 * first look, only the start of a JVM without an archive schedules one. So a runner that
 * starts no JVMs is not woken, and a short-lived one never builds an archive.
 *
 * The JVM that builds an archive has no job, and nothing waits for it.
 */

#include "config.h"

#include <assert.h>
#include <errno.h>
#include <event2/buffer.h>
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
#include "runner/box/box_proto.h"
#include "runner/runner_int.h"

/** Identifies an archive. */
struct which {
	struct jsl_runner__jdk *jdk;
	enum jsl_runner__archive_kind kind;
};

/** The best archive for @p. The jars of a job come before JUnit, whose archive then
 * fails. */
static struct which which_of(struct jsl_runner *r, const struct jsl_runner__profile *p)
{
	struct which w = {jsl_runner__jdks_of(r, p), JSL_ARCHIVE_COMPILER};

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

static void take_part(struct jsl_runner__vm *vm, const struct jsl_runner__field *part)
{
	struct jsl_runner__archives *a = &vm->r->archives;
	int err = jsl_runner__archive_add(&a->file, part->data, part->len);

	if (err == 0)
		return;
	snprintf(a->failure, sizeof(a->failure), "%s", jsl_strerror(err));
	jsl_runner__vm_stop(vm, JSL_STOP_DISMISSED);
}

/** The builder has started. It needs no request. */
static void on_ready(struct jsl_runner__vm *vm)
{
	/* The limit includes the start: after it, another process may begin a build. */
	const uint64_t limit_ms = JSL_RUNNER__ARCHIVE_BUILD_MS;
	uint64_t used_ms = jsl_min((jsl_now_us() - vm->started_us) / 1000, limit_ms);

	jsl_runner__vm_occupy(vm, NULL, (uint32_t)(limit_ms - used_ms));
	jsl_runner__vm_tell(vm, JSL_BOX_GO, 0);
	jsl_runner__kick(vm->r);
}

void jsl_runner__archives_frame(struct jsl_runner__vm *vm, uint8_t type,
				struct jsl_runner__reader fields)
{
	struct jsl_runner__archives *a = &vm->r->archives;
	struct jsl_runner__field f;

	assert(a->builder == vm);
	if (type == JSL_FRAME_READY && vm->state == JSL_VM_STARTING)
		on_ready(vm);
	while (a->failure[0] == '\0' && jsl_runner__frame_next(&fields, &f)) {
		if (type == JSL_FRAME_ARCHIVE && f.tag == JSL_TAG_PART && !a->complete)
			take_part(vm, &f);
		else if (type == JSL_FRAME_ENDED && f.tag == JSL_TAG_OUTCOME &&
			 f.len == 1)
			a->complete = f.data[0] == JSL_RUN_RETURNED && a->file.bytes > 0;
		else if (type == JSL_FRAME_ENDED && f.tag == JSL_TAG_TEXT)
			snprintf(a->failure, sizeof(a->failure), "%.*s", (int)f.len,
				 (const char *)f.data);
	}
}

/** Why the builder failed: its frame, or the first line of its error output. */
static const char *why_not(struct jsl_runner__vm *vm)
{
	struct jsl_runner__archives *a = &vm->r->archives;
	size_t n;

	if (a->failure[0] == '\0') {
		n = (size_t)evbuffer_copyout(vm->err.buf, a->failure,
					     sizeof(a->failure) - 1);
		a->failure[n] = '\0';
	}
	a->failure[strcspn(a->failure, "\n")] = '\0';
	if (a->failure[0] != '\0')
		return a->failure;
	return vm->facts.stop == JSL_STOP_WALL ? "not in time" : "it was lost";
}

void jsl_runner__archives_ended(struct jsl_runner__vm *vm)
{
	struct jsl_runner *r = vm->r;
	struct jsl_runner__archives *a = &r->archives;
	const struct jsl_runner__jdk *jdk = jsl_runner__jdks_of(r, &vm->profile);
	size_t bytes = a->file.bytes;
	jsl_autofree char *name = NULL;
	const char *why = NULL;
	int err = 0;

	assert(a->builder == vm);
	a->builder = NULL;
	if (a->complete && !vm->outdated)
		err = jsl_runner__archive_commit(&a->file, &name);
	else
		jsl_runner__archive_abort(&a->file);
	if (name != NULL) {
		r->stats.archive_builds++;
		jsl_log_write(&r->log, JSL_LOG_INFO, "runner",
			      "class archive of JDK %s (%s): built, %zu MB", jdk->version,
			      name_of(which_of(r, &vm->profile)), bytes >> 20);
	} else if (err != 0) {
		why = jsl_strerror(err);
	} else if (r->warm && !vm->outdated) { /* otherwise it was cancelled */
		why = why_not(vm);
	}
	jsl_runner__archives_settle(r, &vm->profile, name, why);
}

static struct jsl_runner__jdk_archive *archive_of(struct which w)
{
	return &w.jdk->archives[w.kind];
}

static void look_in(struct jsl_runner *r, uint32_t ms)
{
	struct timeval tv = jsl_runner__timeval(ms);

	(void)event_add(&r->archives.look, &tv);
}

static void forget(struct which w)
{
	free(archive_of(w)->path);
	archive_of(w)->path = NULL;
}

static void go_without(struct jsl_runner *r, struct which w, const char *why)
{
	jsl_log_write(&r->log, JSL_LOG_WARN, "runner",
		      "no class archive of JDK %s (%s): %s", w.jdk->version, name_of(w),
		      why);
	forget(w);
	archive_of(w)->not_before_us =
		jsl_now_us() + (uint64_t)JSL_RUNNER__ARCHIVE_RETRY_MS * 1000;
}

static int use(struct jsl_runner *r, struct which w, const char *name)
{
	forget(w);
	archive_of(w)->path = jsl_format("%s/%s", r->archives.dir, name);
	return archive_of(w)->path != NULL ? 0 : -ENOMEM;
}

/** Use an archive from the directory. Returns 1, 0 if there is none, or -errno. */
static int adopt(struct jsl_runner *r, struct which w, int dir,
		 const struct jsl_runner__archive_key *key)
{
	jsl_autofree char *name = NULL;
	int rc = jsl_runner__archive_find(dir, key, &name);

	if (rc > 0 && use(r, w, name) != 0)
		return -ENOMEM;
	if (rc > 0)
		jsl_log_write(&r->log, JSL_LOG_VERBOSE, "runner",
			      "class archive of JDK %s (%s): %s", w.jdk->version,
			      name_of(w), archive_of(w)->path);
	return rc;
}

/** Start the JVM that builds the archive. */
static int build(struct jsl_runner *r, struct which w, int dir,
		 const struct jsl_runner__archive_key *key)
{
	struct jsl_runner__archives *a = &r->archives;
	struct jsl_runner__profile p;
	int err = jsl_runner__archive_begin(&a->file, dir, key);

	if (err != 0)
		return err;
	jsl_runner__profile_make(JSL_VM_ARCHIVER, w.jdk == &r->host.jdk ? NULL : w.jdk,
				 &r->limits, &p);
	p.archive_of = w.kind == JSL_ARCHIVE_COMPILER ? JSL_VM_COMPILER : JSL_VM_RUN;
	p.junit = w.kind == JSL_ARCHIVE_JUNIT;
	a->complete = false;
	a->failure[0] = '\0';
	err = jsl_runner__vm_new(r, &p, true);
	if (err != 0) {
		jsl_runner__archive_abort(&a->file);
		return err;
	}
	a->builder = jsl_container_of(r->vms.prev, struct jsl_runner__vm, link);
	return 0;
}

/** True if no job waits or runs and no JVM is starting. */
static bool is_at_rest(const struct jsl_runner *r)
{
	if (!jsl_list_empty(&r->active) || !jsl_list_empty(&r->waiting) ||
	    jsl_now_us() < r->not_before_us)
		return false;
	jsl_list_foreach (it, &r->vms)
		if (jsl_container_of(it, struct jsl_runner__vm, link)->state ==
		    JSL_VM_STARTING)
			return false;
	return true;
}

static bool is_needed(const struct jsl_runner *r, struct which w)
{
	if (w.kind == JSL_ARCHIVE_JUNIT)
		return jsl_runner__junit_is_used(w.jdk);
	return w.jdk == &r->host.jdk || w.jdk->used;
}

/** Find a missing archive of a JDK in use. Archives for run JVMs come first. */
static bool find_lack(struct jsl_runner *r, struct which *ret_w)
{
	uint64_t now_us = jsl_now_us();

	for (size_t i = 0; i < JSL_ARCHIVE_KINDS * (r->host.n_jdks + 1); i++) {
		size_t jdk = i / JSL_ARCHIVE_KINDS;
		struct which w = {jdk == 0 ? &r->host.jdk : &r->host.jdks[jdk - 1],
				  (enum jsl_runner__archive_kind)(i % JSL_ARCHIVE_KINDS)};

		if (archive_of(w)->path == NULL &&
		    now_us >= archive_of(w)->not_before_us && is_needed(r, w)) {
			*ret_w = w;
			return true;
		}
	}
	return false;
}

/** Returns 0 if the archive exists or is being built; -EBUSY: try later; -errno. */
static int provide(struct jsl_runner *r, struct which w, bool may_build)
{
	struct jsl_runner__archives *a = &r->archives;
	struct jsl_runner__archive_key key;
	jsl_autoclose int dir = jsl_runner__archive_open(a->dir);
	int rc = dir < 0 ? dir
			 : jsl_runner__archive_key(&key, w.jdk, r->host.jar,
						   jsl_runner__command_jar(&r->host),
						   name_of(w));

	if (rc == 0)
		rc = adopt(r, w, dir, &key);
	if (rc != 0)
		return rc < 0 ? rc : 0;
	return may_build ? build(r, w, dir, &key) : -EBUSY;
}

/** Returns 0 if there is nothing to do; otherwise as provide(). */
static int look_now(struct jsl_runner *r)
{
	struct jsl_runner__archives *a = &r->archives;
	uint64_t now_us = jsl_now_us();
	uint64_t busy_us = UINT64_C(1000) * a->after_ms * JSL_RUNNER__ARCHIVE_BUSY_TIMES;
	struct which w;
	int err = 0;

	if (!r->warm)
		a->lacked_us = 0;
	while (r->warm && a->builder == NULL && err == 0 && find_lack(r, &w)) {
		if (a->lacked_us == 0)
			a->lacked_us = now_us;
		err = provide(r, w, is_at_rest(r) || now_us - a->lacked_us >= busy_us);
		if (err != 0 && err != -EBUSY) {
			go_without(r, w, jsl_strerror(err));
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
static void adopt_first(struct jsl_runner *r)
{
	struct which w = {.jdk = &r->host.jdk};

	if (!r->archives.first)
		return;
	r->archives.first = false;
	event_del(&r->archives.look);
	for (int kind = JSL_ARCHIVE_COMPILER; kind >= JSL_ARCHIVE_RUN; kind--) {
		int err;

		w.kind = (enum jsl_runner__archive_kind)kind;
		err = provide(r, w, false);
		if (err != 0 && err != -EBUSY)
			go_without(r, w, jsl_strerror(err));
	}
}

static void look(evutil_socket_t fd, short what, void *arg)
{
	struct jsl_runner *r = arg;

	(void)fd;
	(void)what;
	if (r->archives.first)
		adopt_first(r);
	else if (look_now(r) == -EBUSY)
		look_in(r, r->archives.after_ms < JSL_RUNNER__ARCHIVE_AGAIN_MS
				   ? r->archives.after_ms
				   : JSL_RUNNER__ARCHIVE_AGAIN_MS);
}

/** The path of @w, or NULL; then a later look may build it. */
static const char *path_of(struct jsl_runner *r, struct which w)
{
	struct jsl_runner__archives *a = &r->archives;
	const char *path = archive_of(w)->path;

	if (path != NULL && access(path, R_OK) == 0)
		return path;
	forget(w); /* another process has replaced it */
	if (a->builder == NULL && !event_pending(&a->look, EV_TIMEOUT, NULL))
		look_in(r, a->after_ms);
	return NULL;
}

/** The usual archive also fits a JVM with JUnit. */
static struct which or_usual(struct which w)
{
	if (w.kind == JSL_ARCHIVE_JUNIT && archive_of(w)->path == NULL)
		w.kind = JSL_ARCHIVE_RUN;
	return w;
}

const char *jsl_runner__archives_use(struct jsl_runner *r,
				     const struct jsl_runner__profile *p)
{
	struct which w = which_of(r, p);
	const char *path;

	if (r->archives.dir == NULL || p->kind == JSL_VM_ARCHIVER)
		return NULL;
	adopt_first(r);
	path = path_of(r, w);
	return path == NULL && w.kind == JSL_ARCHIVE_JUNIT ? path_of(r, or_usual(w))
							   : path;
}

void jsl_runner__archives_look_now(struct jsl_runner *r)
{
	if (r->archives.dir == NULL)
		return;
	adopt_first(r);
	look_in(r, 0);
}

void jsl_runner__archives_doubt(struct jsl_runner *r, const struct jsl_runner__profile *p)
{
	go_without(r, or_usual(which_of(r, p)), "a JVM that uses it did not start");
}

void jsl_runner__archives_forget(struct jsl_runner__jdk *jdk)
{
	for (int kind = 0; kind < JSL_ARCHIVE_KINDS; kind++) {
		struct which w = {jdk, (enum jsl_runner__archive_kind)kind};

		forget(w);
		archive_of(w)->not_before_us = 0;
	}
}

void jsl_runner__archives_cancel(struct jsl_runner *r)
{
	if (r->archives.builder != NULL)
		jsl_runner__vm_stop(r->archives.builder, JSL_STOP_DISMISSED);
}

void jsl_runner__archives_settle(struct jsl_runner *r,
				 const struct jsl_runner__profile *p, const char *name,
				 const char *why)
{
	struct which w = which_of(r, p);

	if (name != NULL && use(r, w, name) != 0)
		why = jsl_strerror(-ENOMEM);
	if (why != NULL)
		go_without(r, w, why);
	if (find_lack(r, &w))
		look_in(r, name != NULL ? 0 : r->archives.after_ms);
}

static int set_dir(struct jsl_runner *r, const char *path)
{
	struct jsl_runner__archives *a = &r->archives;
	jsl_autoclose int dir = jsl_runner__archive_open(path);
	/* An absolute path, because the box is built from another directory. */
	char *jar = realpath(r->host.jar, NULL);

	if (jar == NULL)
		return -errno;
	free(r->host.jar);
	r->host.jar = jar;
	if (dir < 0)
		return dir;
	a->dir = realpath(path, NULL);
	return a->dir != NULL ? 0 : -errno;
}

/**
 * Rule 11: the box's user gets no access of the runner's, so it must reach both paths by
 * itself.
 */
static bool can_reach(struct jsl_runner *r)
{
	const char *paths[] = {r->archives.dir, r->host.jar};

	assert(paths[0] != NULL);
	if (r->host.isolation == JSL_ISOLATION_NONE && strchr(paths[0], ':') != NULL) {
		/*
		 * Java would split the path there; in a sandbox the archive has another
		 * name
		 */
		snprintf(r->archives.why, sizeof(r->archives.why),
			 "the path must not contain a colon: %.200s", paths[0]);
		return false;
	}
	for (size_t i = 0; r->drop && i < 2; i++)
		if (jsl_runner__archive_reach(paths[i], r->uid, r->gid) != 0) {
			snprintf(r->archives.why, sizeof(r->archives.why),
				 "user %u has no access to %.200s", (unsigned int)r->uid,
				 paths[i]);
			return false;
		}
	return true;
}

void jsl_runner__archives_init(struct jsl_runner *r, const struct jsl_runner_opts *opts)
{
	struct jsl_runner__archives *a = &r->archives;
	int err;

	a->file.dir = a->file.fd = -1;
	a->after_ms = opts->archive_after_ms != 0 ? opts->archive_after_ms
						  : JSL_RUNNER__ARCHIVE_AFTER_MS;
	event_assign(&a->look, r->base, -1, 0, look, r);
	if (opts->cache_dir == NULL)
		return;
	err = set_dir(r, opts->cache_dir);
	if (err != 0)
		snprintf(a->why, sizeof(a->why), "%.160s: %s", opts->cache_dir,
			 err == -EPERM ? "other users can write to it"
				       : jsl_strerror(err));
	if (err == 0 && can_reach(r)) {
		r->host.jar_by_path = true;
		a->first = true;
		look_in(r, 0);
		return;
	}
	free(a->dir);
	a->dir = NULL;
	jsl_log_write(&r->log, JSL_LOG_VERBOSE, "runner", "no class archives: %s",
		      a->why);
}

void jsl_runner__archives_deinit(struct jsl_runner *r)
{
	struct jsl_runner__archives *a = &r->archives;

	if (event_initialized(&a->look))
		event_del(&a->look);
	if (a->file.dir >= 0 && a->builder != NULL)
		jsl_runner__archive_abort(&a->file);
	free(a->dir);
}

bool jsl_runner__archives_describe(struct jsl_runner *r, char *text, size_t size)
{
	const struct jsl_runner__archives *a = &r->archives;
	const struct jsl_runner__jdk_archive *of = r->host.jdk.archives;
	bool used;

	adopt_first(r);
	used = of[JSL_ARCHIVE_RUN].path != NULL && of[JSL_ARCHIVE_COMPILER].path != NULL;
	if (a->dir != NULL)
		snprintf(text, size, "%s, in %s", used ? "used" : "not built yet",
			 a->dir);
	else if (a->why[0] != '\0')
		snprintf(text, size, "%s", a->why);
	return used;
}
