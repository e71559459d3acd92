/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_GATEWAY_JOBS_TEXT_H
#define JSL_GATEWAY_JOBS_TEXT_H

/*
 * The renderers: each makes the answer (given) of a kind of run from its outcome, or
 * returns NULL without memory. See struct jsl_run_kind.
 */

#include <jsl/node.h>

#include "app/gateway/cache/response.h"

struct jsl_gateway;

/** For /compileandrun. A @warning other than "" follows the errors of the compiler. */
struct jsl_response *jsl_render_program(struct jsl_gateway *g,
					const struct jsl_outcome *o, const char *warning);

/** For Piston. The program ran on the JDK with the name @jdk; "" is the default. */
struct jsl_response *jsl_render_piston(struct jsl_gateway *g, const struct jsl_outcome *o,
				       const char *jdk);

/** The text (given) of @result, with the bytes of the program unchanged; or NULL. */
struct jsl_blob *jsl_render_text(const struct jsl_result *result);

/** The bodies (given) of /cluster-info, or NULL. Text has lines "Server 7 - LEADING". */
struct jsl_blob *jsl_render_info_text(const struct jsl_node_info *infos, size_t n);
struct jsl_blob *jsl_render_info_json(const struct jsl_node_info *infos, size_t n,
				      struct jsl_election_leader leader);

#endif
