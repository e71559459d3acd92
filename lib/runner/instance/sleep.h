/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_RUNNER_INSTANCE_SLEEP_H
#define JSL_RUNNER_INSTANCE_SLEEP_H

/*
 * Carries out the steps of sleep_sequence.h with the agent, jsl-box, the relay and the
 * pager (W23). Every step has a time limit. The instance looks at the phase after each
 * call of this module and in on_change, and stops the JVM if it is REFUSED or LOST.
 */

#include "runner/files/image.h"
#include "runner/instance/call_frame.h"
#include "runner/instance/sleep_sequence.h"
#include "runner/jvm/vm.h"

#define JSL_RUNNER__SLEEP_WHY_SIZE 256

/** All pointers are borrowed. */
struct jsl_runner__sleep_opts {
	struct jsl_runner__vm *vm;
	struct jsl_runner__input *input;
	struct jsl_runner__images *images;
	uint32_t wall_ms;	      /* the time that a handler has to return */
	void (*on_change)(void *arg); /* a step has ended outside the functions below */
	void *arg;
};

struct jsl_runner__sleep {
	struct jsl_runner__sleep_opts opts;
	struct jsl_runner__sequence sequence;
	struct event timer;	    /* of the present step */
	uint32_t serial;	    /* the id of the last PREPARE */
	uint32_t flush_ms;	    /* how long the relay has been waited for */
	uint32_t shortage_ms;	    /* how long the restore has waited for its pager */
	int proc[JSL_BOX_PROC_FDS]; /* from SUSPENDED until the save begins, or -1 */
	int ranges;		    /* borrowed from the result of the save */
	struct jsl_runner__image *image; /* NULL: none */
	uint64_t max_image_bytes, image_bytes;
	uint64_t since_us; /* when the hibernation was requested */
	uint64_t stale_us; /* after a reset, it must not resume before this; or 0 */
	char why[JSL_RUNNER__SLEEP_WHY_SIZE]; /* it is FROZEN, REFUSED or LOST; or "" */
	bool may_retry;
	bool is_paused;
};

void jsl_runner__sleep_init(struct jsl_runner__sleep *s,
			    const struct jsl_runner__sleep_opts *opts);

/** Abandon the present step, and delete the image. The JVM must not continue. */
void jsl_runner__sleep_deinit(struct jsl_runner__sleep *s);

/** These return 0, or an error of jsl_runner__sequence_step(). */
int jsl_runner__sleep_begin(struct jsl_runner__sleep *s, uint64_t max_image_bytes);
int jsl_runner__sleep_wake(struct jsl_runner__sleep *s);

/** A pause begins or ends. A step that waits for the JVM gets its time anew after it. */
void jsl_runner__sleep_pause(struct jsl_runner__sleep *s, bool is_paused);

/** End the phase SETTLING. */
void jsl_runner__sleep_settled(struct jsl_runner__sleep *s);

/** Take the frame PREPARED. Returns false if no step was waiting for this @id. */
bool jsl_runner__sleep_prepared(struct jsl_runner__sleep *s, uint32_t id);

/** Take a response of jsl-box; see jsl_runner__vm_ops.on_sleep. */
void jsl_runner__sleep_take(struct jsl_runner__sleep *s, const struct jsl_box_message *m,
			    int *fds, size_t n_fds);

#endif
