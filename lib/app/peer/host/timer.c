/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Sets the one timer of the host, whose callback is in host.c.
 *
 * The timer is only ever moved to an earlier time, and is set again when it fires too
 * early. So a warm call seldom touches it (W11).
 */

#include <event2/event.h>

#include "app/peer/host/host_int.h"
#include "base/clock.h"

void host__schedule(struct host *h, uint64_t at_us)
{
	struct timeval tv;
	uint64_t us;

	if (at_us >= h->timer_us)
		return;
	us = at_us - jsl_min(at_us, jsl_now_us());
	tv = jsl_timeval(us);
	if (event_add(h->timer, &tv) == 0)
		h->timer_us = at_us;
}
