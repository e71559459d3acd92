/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_STORE_MODEL_LIMITS_H
#define JSL_STORE_MODEL_LIMITS_H

/*
 * The limits of a job, for gateways and the leader alike. In a Store__Limits, 0 means
 * "not set". A ceiling holds the configured limits (see RpcRequest in store.proto). A
 * pointer to the limits of a request, a function or an API key may be NULL.
 */

#include "app/store/model/codec.h"

/** The highest limits under @ceiling and @api_key. 0: there is no bound. */
Store__Limits jsl_limits_bounds(const Store__Limits *ceiling,
				const Store__Limits *api_key);

/**
 * The limits that apply. Each comes from @request, else from @function, else from
 * @ceiling, and is lowered to its bound.
 */
Store__Limits jsl_limits_resolve(const Store__Limits *request,
				 const Store__Limits *function,
				 const Store__Limits *ceiling,
				 const Store__Limits *api_key);

bool jsl_limits_equal(const Store__Limits *a, const Store__Limits *b);

/** Conversions. Only the store's form has stack_mb and queue_wait_ms. */
Store__Limits jsl_limits_of_runner(const struct jsl_limits *limits, uint32_t stack_mb);
struct jsl_limits jsl_limits_for_runner(const Store__Limits *limits);

#endif
