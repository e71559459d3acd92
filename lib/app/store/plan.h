/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_STORE_PLAN_H
#define JSL_STORE_PLAN_H

/*
 * What a request means: its own fields, completed by those of its function (S4). A plan
 * gives the limits of a job, and the payload of each run for the work queue.
 */

#include "app/store/codec.h"

/* It points into both requests. */
struct jsl_plan {
	Store__Request request;		      /* with its own limits only */
	const Store__Limits *function_limits; /* or NULL */
};

/** @function may be NULL. */
void jsl_plan_init(struct jsl_plan *p, const Store__Request *own,
		   const Store__Request *function);

/** Gateways check requests and name the field. This only keeps the store's own bounds. */
bool jsl_plan_is_bounded(const struct jsl_plan *p);

/** The limits that apply: see jsl_limits_resolve(). */
Store__Limits jsl_plan_limits(const struct jsl_plan *p, const Store__Limits *ceiling,
			      const Store__Limits *api_key);

/** Case @index, or NULL if the plan has no such case. */
const Store__Case *jsl_plan_case(const struct jsl_plan *p, size_t index);

enum jsl_plan_mode {
	JSL_PLAN_COMPILE_ONLY,
	JSL_PLAN_LIMIT_ERRORS, /* stderr counts for output_kb */
	JSL_PLAN_CUT_ERRORS    /* see jsl_spec.cut_error_output */
};

/** Encodes the spec for @c, which may be NULL. Returns what jsl_spec_encode() does. */
int jsl_plan_payload(const struct jsl_plan *p, const Store__Case *c,
		     const Store__Limits *limits, enum jsl_plan_mode mode,
		     struct jsl_blob **ret_payload);

#endif
