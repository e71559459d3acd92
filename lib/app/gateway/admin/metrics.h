/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_GATEWAY_ADMIN_METRICS_H
#define JSL_GATEWAY_ADMIN_METRICS_H

/* Writes the gateway's metrics in the format of Prometheus. */

struct evbuffer;

/** The gateway's part of GET /metrics; @arg: the gateway. */
void jsl_gateway_metrics_write(void *arg, struct evbuffer *out);

#endif
