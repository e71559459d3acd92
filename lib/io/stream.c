/* SPDX-License-Identifier: BSD-2-Clause */
/* Runs the callbacks of a stream on a libevent loop. */

#include <errno.h>
#include <stdlib.h>

#include <event2/event.h>

#include "request/stream.h"

static void dispatch(evutil_socket_t fd, short what, void *stream)
{
	(void)fd;
	(void)what;
	jsl_stream_dispatch(stream);
}

static void wake(void *event)
{
	event_active(event, 0, 0);
}

static void release(void *event)
{
	(void)event_del(event);
	free(event);
}

static const struct jsl_stream_scheduler scheduler = {.wake = wake, .release = release};

int jsl_stream_new(struct jsl_stream **ret_s, struct jsl_stream_writer **ret_w,
		   struct event_base *base)
{
	struct event *event = malloc(event_get_struct_event_size());

	if (event == NULL || jsl_stream_create(ret_s, ret_w, &scheduler, event) < 0) {
		free(event);
		return -ENOMEM;
	}
	(void)event_assign(event, base, -1, 0, dispatch, *ret_s);
	return 0;
}
