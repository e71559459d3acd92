/* SPDX-License-Identifier: BSD-2-Clause */
/* The sequence of a hibernation; see sleep_sequence.h. */

#include "config.h"

#include <assert.h>
#include <errno.h>

#include "runner/instance/sleep_sequence.h"

/* The phases that have a step, and what follows it. */
static const struct {
	enum jsl_sleep_phase done, failed;
} steps[JSL_SLEEP_PHASES] = {
	[JSL_SLEEP_SETTLING] = {JSL_SLEEP_PREPARING, JSL_SLEEP_REFUSED},
	[JSL_SLEEP_PREPARING] = {JSL_SLEEP_SUSPENDING, JSL_SLEEP_REFUSED},
	[JSL_SLEEP_SUSPENDING] = {JSL_SLEEP_DISCONNECTING, JSL_SLEEP_REFUSED},
	[JSL_SLEEP_DISCONNECTING] = {JSL_SLEEP_SAVING, JSL_SLEEP_SAVING},
	[JSL_SLEEP_SAVING] = {JSL_SLEEP_DROPPING, JSL_SLEEP_FROZEN},
	[JSL_SLEEP_DROPPING] = {JSL_SLEEP_SLEEPING, JSL_SLEEP_LOST},
	[JSL_SLEEP_RESTORING] = {JSL_SLEEP_RESUMING, JSL_SLEEP_LOST},
	[JSL_SLEEP_RESUMING] = {JSL_SLEEP_AWAKE, JSL_SLEEP_LOST},
};

static int enter(struct jsl_runner__sequence *q, enum jsl_sleep_phase phase)
{
	if (phase == JSL_SLEEP_SLEEPING && q->is_waking)
		phase = JSL_SLEEP_RESTORING;
	if (phase == JSL_SLEEP_AWAKE)
		q->is_waking = false;
	q->phase = phase;
	q->is_untold = phase == JSL_SLEEP_AWAKE || jsl_runner__sequence_is_asleep(q);
	return 1;
}

static int hibernate(struct jsl_runner__sequence *q)
{
	if (q->phase == JSL_SLEEP_AWAKE)
		return q->is_untold ? -EAGAIN : enter(q, JSL_SLEEP_SETTLING);
	if (q->phase == JSL_SLEEP_FROZEN && !q->is_untold)
		return enter(q, JSL_SLEEP_SUSPENDING);
	return q->is_waking ? -EAGAIN : -EALREADY;
}

static int wake(struct jsl_runner__sequence *q)
{
	if (q->phase == JSL_SLEEP_AWAKE || q->is_waking)
		return -EALREADY;
	q->is_waking = true;
	switch (q->phase) {
	case JSL_SLEEP_SETTLING: return enter(q, JSL_SLEEP_AWAKE);
	case JSL_SLEEP_SLEEPING: return enter(q, JSL_SLEEP_RESTORING);
	case JSL_SLEEP_DROPPING: /* the twin would drop pages that were just restored */
	case JSL_SLEEP_LOST: return 0;
	default: return enter(q, JSL_SLEEP_RESUMING);
	}
}

int jsl_runner__sequence_step(struct jsl_runner__sequence *q, enum jsl_sleep_event event)
{
	if (event == JSL_SLEEP_HIBERNATE)
		return hibernate(q);
	if (event == JSL_SLEEP_WAKE)
		return wake(q);
	assert(steps[q->phase].failed != JSL_SLEEP_AWAKE); /* the phase has a row */
	return enter(q, event == JSL_SLEEP_DONE ? steps[q->phase].done
						: steps[q->phase].failed);
}
