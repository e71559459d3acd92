/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The part of jsl-box that only instances need: the CPU time between two ends of calls
 * (W6), the gauges, and freezing (W7).
 *
 * SIGSTOP freezes the box, because it needs no privilege and no control group. A process
 * that is not stopped yet can wake the others, so jsl-box goes on looking. The pause
 * between two looks grows while the box uses no CPU time.
 */

#include "config.h"

#include "box.h"

#include <errno.h>
#include <signal.h>
#include <stdio.h>
#include <sys/mman.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include "base/util.h"

enum {
	FROZEN_LOOK_MAX_MS = 60000,
	SUSPENDED_LOOK_MAX_MS = 200, /* a start must not finish unnoticed */
	FROZEN_CPU_US = 250000,	     /* for stopping all threads, and the clock's ticks */
	IDLE_PERIOD_US = 60000000
};

/** The write may take many milliseconds, which is why the runner leaves it to us. */
void box_join_group(int procs, pid_t java)
{
	if (dprintf(procs, "%d", (int)java) < 0 && errno != ESRCH)
		box_die("control group", errno);
	close(procs);
}

struct jsl_box_gauges *box_map_gauges(int fd)
{
	void *page = mmap(NULL, sizeof(struct jsl_box_gauges), PROT_READ | PROT_WRITE,
			  MAP_SHARED, fd, 0);

	if (page == MAP_FAILED)
		box_die("gauges", errno);
	close(fd);
	return page;
}

void box_instance_init(struct box_instance *in, int gauges, uint32_t cpu_ms)
{
	*in = (struct box_instance){.gauges = box_map_gauges(gauges),
				    .cpu_limit_us = (uint64_t)cpu_ms * 1000,
				    .is_paused = in->is_paused};
}

static void signal_all(const struct box_opts *o, pid_t java, int sig)
{
	kill(o->sandbox ? -1 : java, sig);
}

void box_instance_freeze(struct box_instance *in, const struct box_opts *o, pid_t java)
{
	struct jsl_box_usage u;

	signal_all(o, java, SIGSTOP);
	(void)box_measure(o, java, &u);
	in->frozen_cpu_us = in->seen_cpu_us = u.cpu_us;
	in->frozen_look_ms = BOX_WATCH_MS;
}

void box_instance_thaw(struct box_instance *in, const struct box_opts *o, pid_t java)
{
	if (!in->is_paused)
		signal_all(o, java, SIGCONT);
	in->frozen_look_ms = 0;
}

static uint64_t file_bytes(const char *dir)
{
	struct statvfs fs;

	return statvfs(dir, &fs) == 0 ? (fs.f_blocks - fs.f_bfree) * fs.f_frsize : 0;
}

void box_instance_gauge_memory(struct box_instance *in, const struct box_opts *o,
			       pid_t java)
{
	uint64_t bytes = box_private_bytes(o, java);

	if (o->sandbox)
		bytes += file_bytes("/tmp") + file_bytes(JSL_BOX_CLASSES);
	jsl_box_gauge_set(&in->gauges->memory_bytes, bytes);
	if (bytes > jsl_box_gauge(&in->gauges->peak_bytes))
		jsl_box_gauge_set(&in->gauges->peak_bytes, bytes);
}

void box_instance_gauge_cpu(struct box_instance *in, const struct box_look *look)
{
	if (look->cpu_us > jsl_box_gauge(&in->gauges->cpu_us))
		jsl_box_gauge_set(&in->gauges->cpu_us, look->cpu_us);
}

/** Returns false if the box has used more CPU time than a frozen one can. */
static bool stays_frozen(struct box_instance *in, const struct box_opts *o, pid_t java,
			 uint64_t cpu_us)
{
	uint64_t max_ms = in->ends == 0 ? SUSPENDED_LOOK_MAX_MS : FROZEN_LOOK_MAX_MS;

	if (cpu_us == in->seen_cpu_us) {
		in->frozen_look_ms =
			(int)jsl_min(4 * (uint64_t)in->frozen_look_ms, max_ms);
		return true;
	}
	signal_all(o, java, SIGSTOP);
	in->frozen_look_ms = BOX_WATCH_MS;
	in->seen_cpu_us = cpu_us;
	return cpu_us < in->frozen_cpu_us + FROZEN_CPU_US;
}

/**
 * The CPU time counts from the end of the last call, and for at most a minute of idle
 * time. That includes a frozen box, where the checks of jsl-box would add up to the
 * limit. It does not count while a stream is open (W19) or during a pause, and restarts
 * at a wake.
 */
static void renew_cpu_time(struct box_instance *in, const struct box_look *look)
{
	uint64_t ends = jsl_box_gauge(&in->gauges->ends);
	bool idle = jsl_box_gauge(&in->gauges->calls) == 0;

	if (ends != in->ends || in->has_woken || in->is_paused ||
	    jsl_box_gauge(&in->gauges->streams) > 0 ||
	    (idle && look->now_us - in->mark.now_us >= IDLE_PERIOD_US)) {
		in->ends = ends;
		in->has_woken = false;
		in->mark = *look;
	}
}

static bool has_cpu_left(const struct box_instance *in, const struct box_look *look)
{
	if (in->ends == 0)
		return true; /* the start has a limit of wall time only */
	return look->cpu_us < in->mark.cpu_us + in->cpu_limit_us;
}

enum jsl_box_hit box_instance_look(struct box_instance *in, const struct box_opts *o,
				   pid_t java, const struct box_look *look)
{
	box_instance_gauge_memory(in, o, java);
	box_instance_gauge_cpu(in, look);
	renew_cpu_time(in, look);
	if (in->frozen_look_ms == 0)
		return has_cpu_left(in, look) ? JSL_BOX_HIT_NONE : JSL_BOX_HIT_CPU;
	return stays_frozen(in, o, java, look->living_cpu_us) ? JSL_BOX_HIT_NONE
							      : JSL_BOX_HIT_FROZEN;
}
