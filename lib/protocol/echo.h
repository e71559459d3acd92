/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_PROTOCOL_ECHO_H
#define JSL_PROTOCOL_ECHO_H

/*
 * A node returns an echo to anyone, so that a machine can test a firewall before it has
 * the cluster's secret (M3). The reply is no longer than its request (G7), and is no
 * request itself.
 */

#include <stdbool.h>
#include <string.h>

#define JSL_ECHO_REQUEST "jsl-ping"
#define JSL_ECHO_REPLY	 "jsl-pong"
#define JSL_ECHO_LEN	 (sizeof(JSL_ECHO_REQUEST) - 1)

static inline bool jsl_echo_is(const char *kind, const void *data, size_t len)
{
	return len == JSL_ECHO_LEN && memcmp(data, kind, len) == 0;
}

#endif
