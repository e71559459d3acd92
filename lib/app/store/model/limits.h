/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_STORE_MODEL_LIMITS_H
#define JSL_STORE_MODEL_LIMITS_H

/*
 * The limits of a job, for gateways and the leader alike. In a Store__Limits, 0 means
 * "not set". A ceiling holds the configured limits (see RpcRequest in store.proto). A
 * pointer to the limits of a request, a function or an API key may be NULL.
 */

#include "app/store/model/application_conf.h"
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

/** Each limit of @first, or else of @second, without defaults and bounds. */
Store__Limits jsl_limits_merge(const Store__Limits *first, const Store__Limits *second);

/** @limits, with the values of @application in place of the values for programs. */
Store__Limits jsl_limits_with(const Store__Limits *limits,
			      const struct jsl_application_limits *application);

/**
 * Changes the resolved @limits of a program to those of an application that has @asked.
 * A default for disk_mb or archive_mb stays 0, because older nodes lack these two.
 */
void jsl_limits_for_application(Store__Limits *limits,
				const struct jsl_application_conf *conf,
				const Store__Limits *asked, const Store__Limits *api_key);

/** The limits that apply to the instances of @e on a node with this configuration. */
Store__Limits jsl_limits_of_endpoint(const Store__Endpoint *e,
				     const Store__Limits *ceiling,
				     const struct jsl_application_conf *conf);

/** The first of @limits, which may be NULL, that only an application can have; or NULL.
 */
const char *jsl_limits_of_application(const Store__Limits *limits);

bool jsl_limits_equal(const Store__Limits *a, const Store__Limits *b);

/** True if the API key's limits @after forbid something that @before allow. */
bool jsl_limits_are_tighter(const Store__Limits *after, const Store__Limits *before);

/** Conversions. Only the store's form has stack_mb, archive_mb and queue_wait_ms. */
Store__Limits jsl_limits_of_runner(const struct jsl_limits *limits, uint32_t stack_mb);
struct jsl_limits jsl_limits_for_runner(const Store__Limits *limits);

#endif
