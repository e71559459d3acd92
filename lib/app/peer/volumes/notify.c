/* SPDX-License-Identifier: BSD-2-Clause */
/* How the parts of a volume report an event: to the timer, the logs and the leader. */

#include "config.h"

#include <stdarg.h>
#include <stdio.h>

#include <event2/event.h>

#include "app/peer/volumes/volumes_int.h"
#include "base/log.h"

void volumes__wake(struct peer_volumes *all)
{
	event_active(all->timer, EV_TIMEOUT, 0);
}

void volume__note(const struct peer_volume *v, const char *fmt, ...)
{
	char text[2 * PEER_VOLUME_TEXT_MAX];
	va_list args;

	va_start(args, fmt);
	vsnprintf(text, sizeof(text), fmt, args);
	va_end(args);
	jsl_log_write(&v->all->owner->log, JSL_LOG_INFO, "node", "volume of %s: %s",
		      v->record->name, text);
	v->all->callbacks->on_note(v->all->arg, v->planner.view.arbiter.newest.number,
				   text);
}

void volume__end_move(struct peer_volume *v, const char *problem)
{
	struct volume_move *m = &v->move;

	m->has_ended = true;
	if (problem != NULL)
		snprintf(m->problem, sizeof(m->problem), "%.*s",
			 (int)sizeof(m->problem) - 1, problem);
	else if (!volume_is_arriving(v))
		snprintf(m->snapshot, sizeof(m->snapshot), "%s", v->task.snapshot);
}
