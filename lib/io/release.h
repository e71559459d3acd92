/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_IO_RELEASE_H
#define JSL_IO_RELEASE_H

/* Releases descriptors and events that may not exist, as free() does for memory. */

#include <unistd.h>

#include <event2/event.h>

/** Close *@fd unless it is negative, and set it to -1. */
static inline void jsl_io_close(int *fd)
{
	if (*fd >= 0)
		(void)close(*fd);
	*fd = -1;
}

static inline void jsl_io_event_free(struct event *ev)
{
	if (ev != NULL)
		event_free(ev);
}

#endif
