/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_GATEWAY_RENDER_RENDER_H
#define JSL_GATEWAY_RENDER_RENDER_H

/*
 * The bodies of answers, as text and as JSON (http.md). A text body has the bytes of
 * the program unchanged.
 */

#include <jsl/blob.h>
#include <jsl/job.h>
#include <jsl/node.h>

#include "app/gateway/answer.h"

/** The text body (given) of @result, or NULL without memory. */
struct jsl_blob *jsl_render_text(const struct jsl_result *result);

/** The JSON body (given) of @a, which has @result; NULL without memory. */
struct jsl_blob *jsl_render_json(const struct jsl_answer *a,
				 const struct jsl_result *result, bool cached);

/** The text body (given) of /cluster-info, with lines "Server 7 - LEADING"; or NULL. */
struct jsl_blob *jsl_render_info_text(const struct jsl_node_info *infos, size_t n);

/** The JSON body (given) of /cluster-info, or NULL without memory. */
struct jsl_blob *jsl_render_info_json(const struct jsl_node_info *infos, size_t n,
				      struct jsl_election_leader leader);

#endif
