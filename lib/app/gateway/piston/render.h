/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_GATEWAY_PISTON_RENDER_H
#define JSL_GATEWAY_PISTON_RENDER_H

/* Renders the outcome of a run in Piston's format; see struct jsl_run_kind. */

#include "app/gateway/cache/response.h"

struct jsl_gateway;

/** The program ran on the JDK with the name @jdk; "" is the default. */
struct jsl_response *jsl_render_piston(struct jsl_gateway *g, const struct jsl_outcome *o,
				       const char *jdk);

#endif
