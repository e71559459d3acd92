/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The steps of a hibernation; see sleep.h. The response to a cancelled step cannot be
 * mistaken for a later one: PREPARED has an id, jsl-box responds in order, and a freed
 * image has no callback.
 */

#include "config.h"

#include <errno.h>
#include <stdarg.h>
#include <stdio.h>

#include <jsl/err.h>

#include "base/cleanup.h"
#include "base/clock.h"
#include "base/util.h"
#include "io/release.h"
#include "runner/instance/sleep.h"

enum {
	STEP_MS = 30000, /* for the agent or jsl-box; the pager has its own limits */
	STALE_MS = 600,	 /* HikariCP trusts a connection for 500 ms after its last use */
	SHORTAGE_LOOK_MS = 50, /* between attempts to start the pager of a restore */
	FLUSH_MS = 3000,       /* for servers to take the last bytes of the JVM */
	FLUSH_LOOK_MS = 10     /* no event tells when they have */
};

_Static_assert(STEP_MS > JSL_BOX_SUSPEND_MS && STEP_MS > JSL_BOX_DROP_MS,
	       "jsl-box knows the cause of a delay, so it must give up first");

/** How far a step has come. */
enum progress { PENDING, DONE, FAILED };

static void on_image(void *arg, const struct jsl_runner__image_result *result);

/** Record the cause of a failure. */
__attribute__((format(printf, 2, 3))) static enum progress
fail(struct jsl_runner__sleep *s, const char *fmt, ...)
{
	va_list ap;

	va_start(ap, fmt);
	vsnprintf(s->why, sizeof(s->why), fmt, ap);
	va_end(ap);
	return FAILED;
}

/** @err is the result of starting something whose response comes later. */
static enum progress pending_unless(struct jsl_runner__sleep *s, int err)
{
	if (err == 0)
		return PENDING;
	s->may_retry = true;
	return fail(s, "the worker had an error: %s", jsl_strerror(err));
}

static enum progress start_timer(struct jsl_runner__sleep *s, uint64_t ms)
{
	struct timeval tv = jsl_runner__timeval((uint32_t)jsl_min(ms, UINT32_MAX));

	return pending_unless(s, event_add(&s->timer, &tv) == 0 ? 0 : -ENOMEM);
}

static void close_proc(struct jsl_runner__sleep *s)
{
	for (size_t n = 0; n < JSL_COUNT(s->proc); n++)
		jsl_io_close(&s->proc[n]);
}

static void release_files(struct jsl_runner__sleep *s)
{
	close_proc(s);
	jsl_runner__image_free(&s->image);
}

/* ---- the steps ---- */

/** @fd may be NULL. */
static enum progress ask_box(struct jsl_runner__sleep *s, uint32_t type, const int *fd)
{
	const struct jsl_box_message m = {.type = type};
	int err = jsl_runner__vm_send(s->opts.vm, &m, fd, fd != NULL ? 1 : 0);

	return err == 0 ? start_timer(s, STEP_MS) : pending_unless(s, err);
}

static enum progress prepare(struct jsl_runner__sleep *s)
{
	int err = jsl_runner__input_put(s->opts.input, JSL_FRAME_PREPARE, ++s->serial);

	if (err != 0)
		return pending_unless(s, err);
	jsl_runner__vm_write(s->opts.vm);
	return start_timer(s, STEP_MS);
}

/** The timer repeats this step until it is done. */
static enum progress disconnect(struct jsl_runner__sleep *s)
{
	struct jsl_runner__relay *relay = s->opts.vm->outbound.relay;

	s->flush_ms += FLUSH_LOOK_MS;
	if (!jsl_runner__relay_flush(relay) && s->flush_ms <= FLUSH_MS &&
	    start_timer(s, FLUSH_LOOK_MS) == PENDING)
		return PENDING;
	if (jsl_runner__relay_suspend(relay))
		s->stale_us = jsl_now_us() + STALE_MS * UINT64_C(1000);
	return DONE;
}

static enum progress save(struct jsl_runner__sleep *s)
{
	const struct jsl_runner__image_source source = {
		.mem = s->proc[JSL_BOX_PROC_MEM],
		.pagemap = s->proc[JSL_BOX_PROC_PAGEMAP],
		.maps = s->proc[JSL_BOX_PROC_MAPS],
	};
	int err;

	if (s->opts.images->dir == NULL)
		return fail(s, "this worker stores no images");
	if (s->why[0] != '\0') /* an earlier step has found an obstacle */
		return FAILED;
	if (s->max_image_bytes == 0) {
		s->may_retry = true;
		return fail(s, "the disk budget for images is used up");
	}
	err = jsl_runner__image_save(&s->image, s->opts.images, &source,
				     s->max_image_bytes, on_image, s);
	close_proc(s);
	return pending_unless(s, err);
}

/** The timer repeats this step while the worker lacks descriptors or processes. */
static enum progress restore(struct jsl_runner__sleep *s)
{
	int err = jsl_runner__image_restore(s->image, on_image, s);
	bool is_shortage = err == -EMFILE || err == -ENFILE || err == -EAGAIN;

	if (!is_shortage || s->shortage_ms >= STEP_MS)
		return pending_unless(s, err);
	s->shortage_ms += SHORTAGE_LOOK_MS;
	return start_timer(s, SHORTAGE_LOOK_MS);
}

/** The timer repeats this step until a connection pool would notice the resets. */
static enum progress resume(struct jsl_runner__sleep *s)
{
	uint64_t now_us = jsl_now_us();

	close_proc(s);
	jsl_runner__image_release(&s->image);
	if (now_us < s->stale_us)
		return start_timer(s, (s->stale_us - now_us) / 1000 + 1);
	s->stale_us = 0;
	return ask_box(s, JSL_BOX_RESUME, NULL);
}

static enum progress begin_phase(struct jsl_runner__sleep *s)
{
	event_del(&s->timer);
	switch (s->sequence.phase) {
	case JSL_SLEEP_SETTLING:
		return start_timer(s, (uint64_t)s->opts.wall_ms + STEP_MS);
	case JSL_SLEEP_PREPARING: return prepare(s);
	case JSL_SLEEP_SUSPENDING: return ask_box(s, JSL_BOX_SUSPEND, NULL);
	case JSL_SLEEP_DISCONNECTING: return disconnect(s);
	case JSL_SLEEP_SAVING: return save(s);
	case JSL_SLEEP_DROPPING:
		jsl_runner__vm_quarantine(s->opts.vm, true);
		return ask_box(s, JSL_BOX_DROP, &s->ranges);
	case JSL_SLEEP_SLEEPING: return PENDING;
	case JSL_SLEEP_RESTORING: return restore(s);
	case JSL_SLEEP_RESUMING: return resume(s);
	case JSL_SLEEP_AWAKE:
		jsl_runner__vm_quarantine(s->opts.vm, false);
		jsl_runner__relay_resume(s->opts.vm->outbound.relay);
		return PENDING;
	default: release_files(s); return PENDING;
	}
}

/** The present step has made @progress. Continue until a step has to wait. */
static void advance(struct jsl_runner__sleep *s, enum progress progress)
{
	while (progress != PENDING) {
		(void)jsl_runner__sequence_step(&s->sequence, progress == DONE
								      ? JSL_SLEEP_DONE
								      : JSL_SLEEP_FAILED);
		progress = begin_phase(s);
	}
}

/* ---- their results ---- */

static void on_image(void *arg, const struct jsl_runner__image_result *result)
{
	struct jsl_runner__sleep *s = arg;

	if (result->err != 0) {
		s->may_retry = result->temporary;
	} else if (s->sequence.phase == JSL_SLEEP_SAVING) {
		s->image_bytes = result->bytes;
		s->ranges = result->ranges;
	}
	advance(s, result->err == 0 ? DONE : fail(s, "%s", result->why));
	s->opts.on_change(s->opts.arg);
}

static bool waits_for_jvm(const struct jsl_runner__sleep *s)
{
	return s->sequence.phase == JSL_SLEEP_SETTLING ||
	       s->sequence.phase == JSL_SLEEP_PREPARING;
}

static void on_timer(evutil_socket_t fd, short what, void *arg)
{
	struct jsl_runner__sleep *s = arg;

	(void)fd;
	(void)what;
	if (s->is_paused && waits_for_jvm(s))
		return;
	if (s->sequence.phase == JSL_SLEEP_DISCONNECTING)
		advance(s, disconnect(s));
	else if (s->sequence.phase == JSL_SLEEP_RESTORING)
		advance(s, restore(s));
	else if (s->sequence.phase == JSL_SLEEP_RESUMING && s->stale_us != 0)
		advance(s, resume(s));
	else if (s->sequence.phase == JSL_SLEEP_SETTLING)
		advance(s, fail(s, "it is still running a call that has ended"));
	else
		advance(s, fail(s, "it did not respond within %d s", STEP_MS / 1000));
	s->opts.on_change(s->opts.arg);
}

static const char *explain_access(int err)
{
	switch (err) {
	case ENOSYS: return "the kernel lacks the system call kcmp";
	case EPERM:
		return "Operation not permitted; a seccomp filter around the peer must "
		       "allow the system call kcmp";
	case EACCES:
		return "Permission denied; with Yama, the sysctl "
		       "kernel.yama.ptrace_scope must be 0 or 1";
	default: return jsl_strerror(-err);
	}
}

/** An obstacle that allows freezing is only recorded here, and makes the save fail. */
static enum progress take_suspended(struct jsl_runner__sleep *s,
				    const struct jsl_box_message *m, int *fds,
				    size_t n_fds)
{
	switch (m->obstacle) {
	case JSL_BOX_OBSTACLE_NONE: break;
	case JSL_BOX_OBSTACLE_NO_TWIN:
		(void)fail(s, "the JVM cannot release its memory, which requires x86-64 "
			      "or arm64, a sandbox and jsl-twin.so");
		return DONE;
	case JSL_BOX_OBSTACLE_ACCESS:
		(void)fail(s, "the worker cannot access the JVM's memory: %s",
			   explain_access(m->err));
		return DONE;
	case JSL_BOX_OBSTACLE_CHILD: return fail(s, "it has a child process");
	default: return fail(s, "one of its threads did not stop");
	}
	if (n_fds != JSL_COUNT(s->proc)) { /* the kernel drops those beyond our limit */
		(void)pending_unless(s, -EMFILE);
		return DONE;
	}
	for (size_t n = 0; n < n_fds; n++)
		s->proc[n] = jsl_steal_fd(&fds[n]);
	return DONE;
}

void jsl_runner__sleep_take(struct jsl_runner__sleep *s, const struct jsl_box_message *m,
			    int *fds, size_t n_fds)
{
	enum jsl_sleep_phase phase = s->sequence.phase;

	if (m->type == JSL_BOX_SUSPENDED && phase == JSL_SLEEP_SUSPENDING)
		advance(s, take_suspended(s, m, fds, n_fds));
	else if ((m->type == JSL_BOX_DROPPED && phase == JSL_SLEEP_DROPPING) ||
		 (m->type == JSL_BOX_RESUMED && phase == JSL_SLEEP_RESUMING))
		advance(s, DONE);
}

bool jsl_runner__sleep_prepared(struct jsl_runner__sleep *s, uint32_t id)
{
	if (s->sequence.phase != JSL_SLEEP_PREPARING || id != s->serial)
		return false;
	advance(s, DONE);
	return true;
}

void jsl_runner__sleep_settled(struct jsl_runner__sleep *s)
{
	advance(s, DONE);
}

/* ---- requests ---- */

int jsl_runner__sleep_begin(struct jsl_runner__sleep *s, uint64_t max_image_bytes)
{
	int rc = jsl_runner__sequence_step(&s->sequence, JSL_SLEEP_HIBERNATE);

	if (rc < 0)
		return rc;
	s->max_image_bytes = max_image_bytes;
	s->image_bytes = 0;
	s->since_us = jsl_now_us();
	s->flush_ms = s->shortage_ms = 0;
	s->why[0] = '\0';
	s->may_retry = false;
	advance(s, begin_phase(s));
	return 0;
}

int jsl_runner__sleep_wake(struct jsl_runner__sleep *s)
{
	int rc = jsl_runner__sequence_step(&s->sequence, JSL_SLEEP_WAKE);

	if (rc <= 0)
		return rc;
	advance(s, begin_phase(s));
	return 0;
}

void jsl_runner__sleep_pause(struct jsl_runner__sleep *s, bool is_paused)
{
	s->is_paused = is_paused;
	if (!is_paused && waits_for_jvm(s))
		advance(s, start_timer(s, (uint64_t)s->opts.wall_ms + STEP_MS));
}

void jsl_runner__sleep_init(struct jsl_runner__sleep *s,
			    const struct jsl_runner__sleep_opts *opts)
{
	*s = (struct jsl_runner__sleep){.opts = *opts};
	for (size_t n = 0; n < JSL_COUNT(s->proc); n++)
		s->proc[n] = -1;
	evtimer_assign(&s->timer, opts->vm->host->base, on_timer, s);
}

void jsl_runner__sleep_deinit(struct jsl_runner__sleep *s)
{
	event_del(&s->timer);
	release_files(s);
}
