/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The volume of an instance, and the pauses in which it is copied.
 *
 * The clock of the instance stands still during a pause, so no deadline comes closer.
 * jsl-box defers whatever would continue the JVM, so calls, wakes and a stop need no
 * special case. While the instance owns no JVM, a pause only keeps one from starting.
 */

#include "config.h"

#include <errno.h>
#include <limits.h>
#include <stdio.h>

#include "base/sized.h"
#include "runner/instance/instance_int.h"
#include "runner/job/volume.h"

/* ---- the volume ---- */

static void begin_wait(struct jsl_instance *i)
{
	jsl_runner__start_count(i, instance_now_us(i));
	i->start.awaits_volume = i->needs_volume_due = true;
	if (!jsl_runner__job_volume_hides(i->job))
		return;
	snprintf(i->warning, sizeof(i->warning),
		 "the volume at %s hides deployed files; if the function needs them, "
		 "move them, or choose another path for --volume",
		 i->job->volume->path);
	jsl_runner__life_note(i, "%s", i->warning);
}

void jsl_runner__instance_on_wait(struct jsl_runner_job *job)
{
	struct jsl_instance *i = job->arg;

	if (jsl_runner__job_awaits_volume(job) && !i->start.awaits_volume)
		begin_wait(i);
	if (i->needs_volume_due || i->pause.done != NULL)
		tell_soon(i);
}

int jsl_instance_mount(struct jsl_instance *i, const struct jsl_instance_volume *given)
{
	struct jsl_instance_volume volume;
	int err = jsl_opts__in(&volume, sizeof(volume), given,
			       JSL_SIZE_UP_TO(struct jsl_instance_volume, lock_fd));

	if (err != 0)
		return err;
	if (i->state > READY || i->job->state == JSL_JOB_DONE)
		return -ESHUTDOWN;
	if (!i->start.awaits_volume || volume.dir == NULL || volume.dir[0] != '/' ||
	    volume.lock_fd > INT_MAX)
		return -EINVAL;
	err = jsl_runner__job_give_volume(i->job, &volume);
	if (err != 0)
		return err;
	jsl_runner__start_count(i, instance_now_us(i));
	i->start.awaits_volume = i->needs_volume_due = false;
	return 0;
}

uint64_t jsl_instance_unlinked_bytes(const struct jsl_instance *i)
{
	return i->gauges != NULL ? jsl_box_gauge(&i->gauges->unlinked_bytes) : 0;
}

bool jsl_instance_has_synced(const struct jsl_instance *i)
{
	return i->has_synced ||
	       (i->gauges != NULL && jsl_box_gauge(&i->gauges->has_synced) != 0);
}

/* ---- pauses ---- */

void jsl_runner__pause_apply(struct jsl_instance *i)
{
	const struct jsl_box_message m = {
		.type = is_paused(i) ? JSL_BOX_PAUSE : JSL_BOX_UNPAUSE,
		.serial = ++i->pause.serial,
	};

	i->pause.is_confirmed = false;
	(void)jsl_runner__vm_send(i->vm, &m, NULL, 0);
	jsl_runner__sleep_pause(&i->sleep, is_paused(i));
}

void jsl_runner__pause_confirm(struct jsl_instance *i, uint32_t serial)
{
	i->pause.is_confirmed = serial == i->pause.serial;
	tell_soon(i);
}

bool jsl_runner__pause_is_due(const struct jsl_instance *i)
{
	if (i->pause.done == NULL)
		return false;
	if (i->vm != NULL)
		return i->pause.is_confirmed;
	/* A JVM that is starting can already run submitted code. It is paused later. */
	return i->state == STARTING && !jsl_runner__job_volume_is_used(i->job);
}

int jsl_instance_pause(struct jsl_instance *i, void (*done)(void *arg), void *arg)
{
	if (i->state == ENDED)
		return -ESHUTDOWN;
	if (is_paused(i))
		return -EALREADY;
	i->pause.is_requested = true;
	update_clock(i);
	i->pause.done = done;
	i->pause.arg = arg;
	i->job->is_paused = true;
	if (i->vm != NULL)
		jsl_runner__pause_apply(i);
	else
		tell_soon(i);
	return 0;
}

void jsl_instance_unpause(struct jsl_instance *i)
{
	if (!is_paused(i) || i->state == ENDED)
		return;
	i->pause.is_requested = false;
	update_clock(i);
	i->pause.done = NULL;
	i->job->is_paused = false;
	if (i->vm == NULL) {
		jsl_runner__kick(i->job->host);
		return;
	}
	jsl_runner__pause_apply(i);
	jsl_runner__life_settle(i, instance_now_us(i));
}
