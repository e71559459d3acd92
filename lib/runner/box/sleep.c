/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The steps of a hibernation in jsl-box (W24); box_proto.h has the messages. No step
 * blocks, so the limits and KILL remain in effect.
 *
 * The kernel tells a parent when all threads of its child have stopped, and when the
 * child continues. A second stop or a crash replaces the report of the continuation. So
 * any report about a suspended java, except SIGKILL, means that it has run.
 */

#include "config.h"

#include "box.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <sys/wait.h>
#include <unistd.h>

/* The CPU time of a drop. It includes the checks of jsl-box. */
enum { DROP_CPU_US = 500000, DROP_CPU_US_PER_MB = 1000 };

static void respond(struct box_sleep *s, struct jsl_box_message m)
{
	box_instance_gauge_memory(s->instance, s->opts, s->java);
	box_send(&m);
}

static void report_obstacle(struct box_sleep *s, enum jsl_box_obstacle obstacle, int err)
{
	respond(s, (struct jsl_box_message){
			   .type = JSL_BOX_SUSPENDED, .obstacle = obstacle, .err = err});
}

/** Yama lets only an ancestor open these files, and java's pid cannot be reused here. */
static void give_memory(struct box_sleep *s)
{
	static const char *const names[] = {[JSL_BOX_PROC_MEM] = "mem",
					    [JSL_BOX_PROC_PAGEMAP] = "pagemap",
					    [JSL_BOX_PROC_MAPS] = "maps"};
	const struct jsl_box_message m = {.type = JSL_BOX_SUSPENDED};
	int fds[JSL_BOX_PROC_FDS];
	size_t n;

	box_instance_gauge_memory(s->instance, s->opts, s->java);
	for (n = 0; n < JSL_BOX_PROC_FDS; n++) {
		char path[32];

		snprintf(path, sizeof(path), "/proc/%d/%s", (int)s->java, names[n]);
		fds[n] = open(path,
			      (n == JSL_BOX_PROC_MEM ? O_RDWR : O_RDONLY) | O_CLOEXEC);
		if (fds[n] < 0)
			break;
	}
	if (n < JSL_BOX_PROC_FDS || jsl_box_send(JSL_BOX_FD_CONTROL, &m, fds, n, 0) < 0)
		report_obstacle(s, JSL_BOX_OBSTACLE_ACCESS, errno);
	while (n > 0)
		close(fds[--n]);
}

static void finish_stopping(struct box_sleep *s, pid_t twin)
{
	s->phase = BOX_SUSPENDED;
	s->must_stay_stopped = true;
	s->twin = twin;
	if (s->drop.err != 0)
		report_obstacle(s, JSL_BOX_OBSTACLE_ACCESS, s->drop.err);
	else if (twin == 0)
		report_obstacle(s, JSL_BOX_OBSTACLE_NO_TWIN, 0);
	else
		give_memory(s);
}

static void refuse(struct box_sleep *s, enum jsl_box_obstacle obstacle)
{
	s->phase = BOX_REFUSED;
	report_obstacle(s, obstacle, 0);
}

static void step_stopping(struct box_sleep *s, uint64_t now_us)
{
	struct box_census c;
	bool is_known = box_take_census(s->opts, s->java, &c);

	if (c.has_others)
		refuse(s, JSL_BOX_OBSTACLE_CHILD);
	else if (is_known && s->java_is_stopped && !c.twin_runs)
		finish_stopping(s, c.twin);
	else if (now_us >= s->deadline_us)
		refuse(s, JSL_BOX_OBSTACLE_RUNNING);
}

/** Returns false if the drop has failed. */
static bool step_dropping(struct box_sleep *s, uint64_t now_us)
{
	struct box_census c;

	if (s->twin != 0)
		return now_us < s->deadline_us && box_drop_send(&s->drop);
	/* This comes first, so that no child of the twin can evade the census. */
	box_instance_freeze(s->instance, s->opts, s->java);
	if (!box_take_census(s->opts, s->java, &c) || c.has_others || c.twin != 0 ||
	    !box_drop_is_complete(&s->drop, s->java))
		return false;
	s->phase = BOX_SUSPENDED;
	respond(s, (struct jsl_box_message){.type = JSL_BOX_DROPPED});
	return true;
}

/** The caller of box_sleep_step() has collected all reports about java by now. */
static void finish_resuming(struct box_sleep *s)
{
	s->phase = BOX_AWAKE;
	s->must_stay_stopped = false;
	s->java_is_stopped = false;
	s->instance->has_woken = true;
	/* The response precedes the signal, and so any frame of the woken JVM. */
	respond(s, (struct jsl_box_message){.type = JSL_BOX_RESUMED});
	box_instance_thaw(s->instance, s->opts, s->java);
}

static void fail(struct box_sleep *s, enum jsl_box_hit hit)
{
	if (s->hit == JSL_BOX_HIT_NONE)
		s->hit = hit;
}

void box_sleep_suspend(struct box_sleep *s, uint64_t now_us)
{
	s->phase = BOX_STOPPING;
	s->deadline_us = now_us + (uint64_t)JSL_BOX_SUSPEND_MS * 1000;
	box_instance_freeze(s->instance, s->opts, s->java);
}

void box_sleep_drop(struct box_sleep *s, int ranges, uint64_t now_us)
{
	uint64_t mb = jsl_box_gauge(&s->instance->gauges->memory_bytes) >> 20;

	if (s->phase != BOX_SUSPENDED || s->twin == 0 ||
	    !box_drop_begin(&s->drop, s->java, ranges)) {
		fail(s, JSL_BOX_HIT_TWIN);
		return;
	}
	s->phase = BOX_DROPPING;
	s->deadline_us = now_us + (uint64_t)JSL_BOX_DROP_MS * 1000;
	s->cpu_allowed_us = DROP_CPU_US + mb * DROP_CPU_US_PER_MB;
	s->cpu_base_us = 0;
	kill(s->twin, SIGCONT);
}

void box_sleep_resume(struct box_sleep *s)
{
	if (s->phase == BOX_DROPPING)
		fail(s, JSL_BOX_HIT_TWIN);
	s->phase = BOX_RESUMING;
}

void box_sleep_notice(struct box_sleep *s, pid_t child, int status)
{
	bool is_killed = WIFSIGNALED(status) && WTERMSIG(status) == SIGKILL;

	if (child == s->twin && (WIFEXITED(status) || WIFSIGNALED(status)))
		s->twin = 0;
	if (child != s->java)
		return;
	s->java_is_stopped = WIFSTOPPED(status);
	if (s->must_stay_stopped && !is_killed)
		fail(s, JSL_BOX_HIT_CONTINUED);
}

enum jsl_box_hit box_sleep_look(struct box_sleep *s, const struct box_look *look)
{
	box_instance_gauge_cpu(s->instance, look);
	if (s->cpu_base_us == 0)
		s->cpu_base_us = look->cpu_us;
	return look->cpu_us > s->cpu_base_us + s->cpu_allowed_us ? JSL_BOX_HIT_TWIN
								 : JSL_BOX_HIT_NONE;
}

void box_sleep_step(struct box_sleep *s, uint64_t now_us)
{
	if (s->hit != JSL_BOX_HIT_NONE)
		return;
	if (s->phase == BOX_STOPPING)
		step_stopping(s, now_us);
	else if (s->phase == BOX_RESUMING)
		finish_resuming(s);
	else if (s->phase == BOX_DROPPING && !step_dropping(s, now_us))
		fail(s, JSL_BOX_HIT_TWIN);
}
