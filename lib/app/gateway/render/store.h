/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_GATEWAY_RENDER_STORE_H
#define JSL_GATEWAY_RENDER_STORE_H

/*
 * The objects of the store as JSON (doc/reference/). Each result is given, or NULL
 * without memory.
 */

#include "app/gateway/render/json.h"
#include "app/store/model/codec.h"

static inline bool jsl_render_has_ended(const Store__JobView *view)
{
	return view->job->status != JSL_STORE_WAITING &&
	       view->job->status != JSL_STORE_RUNNING;
}

/** @ms: since 1970; 0 gives null. */
json_t *jsl_render_time(uint64_t ms);

/** @whole: the outcome of the whole of a view. */
json_t *jsl_render_job(const struct jsl_outcome *whole);
/** A job without outputs and cases. */
json_t *jsl_render_summary(const Store__JobView *view);
json_t *jsl_render_case(const Store__JobView *view, const Store__Run *run);

/** A test of JUnit in @r, as a case. */
json_t *jsl_render_test(const struct jsl_result *r, size_t index);
json_t *jsl_render_request(ProtobufCBinaryData packed);
/** A version with the aliases of its function. */
json_t *jsl_render_function(const Store__FunctionView *view);
/** A version with the names of its own aliases. */
json_t *jsl_render_version(const Store__FunctionView *view);
/** The aliases of the function, with their versions. */
json_t *jsl_render_aliases(const Store__FunctionView *view);
/** Add the names of the variables and the destinations to *@o, if @view has them. */
void jsl_render_grants(json_t **o, const Store__FunctionView *view);
json_t *jsl_render_samples(const Store__Samples *samples);
json_t *jsl_render_row(const Store__RowView *row);
/** @usage: NULL if it is unknown. */
json_t *jsl_render_key(const Store__ApiKey *key, const Store__ApiKeyView *usage);

#endif
