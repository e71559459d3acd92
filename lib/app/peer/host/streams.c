/* SPDX-License-Identifier: BSD-2-Clause */
/* Closes the open streams of an instance that has to stop. */

#include "app/peer/host/host_int.h"

/* W20: so few clients can reconnect at once. */
#define SPARED_WEBSOCKETS 100
#define CUT_MESSAGE	  "the instance is stopping: see the function's log"

void host__shed(struct host_instance *i, uint32_t kept, const char *why)
{
	jsl_instance_spare_websockets(i->jvm, SPARED_WEBSOCKETS);
	if (jsl_instance_shed_streams(i->jvm, kept, CUT_MESSAGE) == 0 || i->is_cut)
		return;
	i->is_cut = true;
	host__log_event(i, FUNCTIONS__STREAM__NOTE, NULL,
			"the instance begins to close its event streams and WebSockets: ",
			why, NULL);
}

void host__stop_with_websockets(struct host_instance *i)
{
	jsl_instance_spare_websockets(i->jvm, SPARED_WEBSOCKETS);
	jsl_instance_stop(i->jvm);
}

void host__abort_streams(struct host_instance *i)
{
	jsl_instance_abort_streams(i->jvm, CUT_MESSAGE);
}
