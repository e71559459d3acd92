/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Schedules work for later in this pass of the loop: serving a connection, and reporting
 * the end of a drain. So a function that a handler calls never runs a callback itself.
 */

#include "config.h"

#include "app/http/http_int.h"

void jsl_http__conn_wake(struct jsl_http__conn *c)
{
	if (c->serving)
		c->woken = true;
	else
		event_active(c->wake, EV_TIMEOUT, 0);
}

void jsl_http__on_stream(void *arg)
{
	jsl_http__conn_wake(arg);
}

void jsl_http__check_drain(struct jsl_http *h)
{
	if (h->draining && h->drained != NULL)
		event_active(h->idle, EV_TIMEOUT, 0);
}
