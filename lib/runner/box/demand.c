/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Measures how much a start needs the processors (W6). Not every kernel has schedstat, so
 * this samples the states of the threads. A sample has a bounded cost: it reads the
 * threads that were runnable recently, and the next few of all others in turn.
 */

#include "config.h"

#include "box.h"

#include <sched.h>
#include <stdio.h>

#include "base/util.h"

enum {
	SEARCH_THREADS = 12, /* for each sample */
	FORGET_US = 1000000
};

static void close_dir(DIR **dir)
{
	if (*dir != NULL)
		closedir(*dir);
	*dir = NULL;
}

static void open_next_process(struct box_demand *d)
{
	pid_t pid = box_next_id(d->processes);
	char path[32];

	if (pid == 0 && d->processes != NULL) {
		rewinddir(d->processes);
		pid = box_next_id(d->processes);
	}
	snprintf(path, sizeof(path), "/proc/%d/task", (int)(pid != 0 ? pid : d->java));
	close_dir(&d->threads);
	d->threads = opendir(path);
}

/** A new @id replaces the thread that has not been runnable for the longest time. */
static void remember(struct box_demand *d, pid_t id, uint64_t now_us)
{
	struct box_busy_thread *oldest = &d->busy[0];

	for (size_t i = 0; i < JSL_COUNT(d->busy); i++) {
		if (d->busy[i].id == id)
			return;
		if (d->busy[i].seen_us < oldest->seen_us)
			oldest = &d->busy[i];
	}
	*oldest = (struct box_busy_thread){id, now_us};
}

static void search(struct box_demand *d, uint64_t now_us)
{
	for (int i = 0; i < SEARCH_THREADS; i++) {
		pid_t id = box_next_id(d->threads);

		if (id == 0)
			open_next_process(d);
		else if (box_thread_state(id) == 'R')
			remember(d, id, now_us);
	}
}

/** Returns how many processors the box could use at this moment. */
static uint64_t count_runnable(struct box_demand *d, uint64_t now_us)
{
	uint64_t n = 0;

	for (size_t i = 0; i < JSL_COUNT(d->busy) && n < d->cores; i++) {
		struct box_busy_thread *thread = &d->busy[i];

		if (thread->id != 0 && box_thread_state(thread->id) == 'R') {
			thread->seen_us = now_us;
			n++;
		} else if (now_us - thread->seen_us > FORGET_US) {
			*thread = (struct box_busy_thread){0};
		}
	}
	return n;
}

void box_demand_init(struct box_demand *d, const struct box_opts *o, pid_t java,
		     struct jsl_box_gauges *gauges, const struct box_look *look)
{
	cpu_set_t allowed;

	*d = (struct box_demand){.gauges = gauges,
				 .java = java,
				 .cores = (uint64_t)o->cores,
				 .sampled_us = look->now_us,
				 .cpu_base_us = look->cpu_us};
	if (sched_getaffinity(0, sizeof(allowed), &allowed) == 0)
		d->cores = (uint64_t)CPU_COUNT(&allowed);
	if (o->sandbox)
		d->processes = opendir("/proc");
}

void box_demand_sample(struct box_demand *d, uint64_t now_us)
{
	uint64_t elapsed_us = now_us - d->sampled_us, n;

	if (elapsed_us < BOX_SAMPLE_MS * UINT64_C(1000))
		return;
	if (jsl_box_gauge(&d->gauges->ends) != 0) {
		close_dir(&d->processes);
		close_dir(&d->threads);
		d->gauges = NULL;
		return;
	}
	d->sampled_us = now_us;
	search(d, now_us);
	n = count_runnable(d, now_us);
	d->wanted_us += n * elapsed_us;
	if (n > 0)
		d->runnable_us += elapsed_us;
	jsl_box_gauge_set(&d->gauges->runnable_us, d->runnable_us);
}

void box_demand_compare(struct box_demand *d, const struct box_look *look)
{
	uint64_t used_us = look->cpu_us - jsl_min(look->cpu_us, d->cpu_base_us);
	double unmet = 0;

	/* Short-lived threads can evade the samples, but their CPU time shows them. */
	d->runnable_us = jsl_max(d->runnable_us, used_us / d->cores);
	if (d->wanted_us > used_us)
		unmet = (double)(d->wanted_us - used_us) / (double)d->wanted_us;
	jsl_box_gauge_set(&d->gauges->starved_us,
			  (uint64_t)(unmet * (double)d->runnable_us));
}
