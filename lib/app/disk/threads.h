/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_DISK_THREADS_H
#define JSL_DISK_THREADS_H

/*
 * A few threads that run blocking tasks for a loop. The tasks of one lane run one after
 * the other, and end in that order. Lanes take turns. A task belongs to the threads from
 * its submission until its end, which is called on the loop.
 */

#include <stdbool.h>

#include "base/list.h"

struct event_base;
struct jsl_threads;

/** It may be freed at the end of its last task. */
struct jsl_lane {
	struct jsl_list turn;
	struct jsl_list tasks; /* the first one may be running */
};

struct jsl_task {
	struct jsl_list link;
	/** Runs in a thread. Returns true to run again in the lane's next turn. */
	bool (*run)(struct jsl_task *task);
	void (*end)(struct jsl_task *task);
};

/** Returns 0 with *@ret_t (given), or -errno. */
int jsl_threads_new(struct jsl_threads **ret_t, struct event_base *base);

/** Waits for the tasks that are running. No task starts or ends any more. NULL is fine.
 */
void jsl_threads_free(struct jsl_threads *t);

void jsl_lane_init(struct jsl_lane *lane);

/** @lane and @task are borrowed until the end of the task. */
void jsl_threads_submit(struct jsl_threads *t, struct jsl_lane *lane,
			struct jsl_task *task);

#endif
