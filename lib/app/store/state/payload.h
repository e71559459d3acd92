/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_STORE_STATE_PAYLOAD_H
#define JSL_STORE_STATE_PAYLOAD_H

/*
 * Turns a plan into the payload of a run for the work queue. Unlike the plan itself, the
 * payload depends on the state, which has the sizes of the stored files.
 */

#include "app/store/model/plan.h"
#include "app/store/state/state.h"

/** jsl_plan_init() for a plan that may name stored files. @v may be NULL. */
void jsl_plan_init_in(struct jsl_plan *p, const struct jsl_state *st,
		      const Store__Request *own, const struct jsl_state_version *v);

/** Lets the runs of @p collect files if @job does. So a call collects none (S34). */
void jsl_plan_collect(struct jsl_plan *p, const Store__Job *job);

enum jsl_plan_mode {
	JSL_PLAN_COMPILE_ONLY,
	JSL_PLAN_FIND_HANDLER, /* see jsl_spec.find_handler */
	JSL_PLAN_TRY_HANDLER,  /* see jsl_spec.try_start */
	JSL_PLAN_LIMIT_ERRORS, /* stderr counts for output_kb */
	JSL_PLAN_CUT_ERRORS    /* see jsl_spec.cut_error_output */
};

/** The mode for the runs of a stored job. */
enum jsl_plan_mode jsl_plan_job_mode(const struct jsl_plan *p);

/**
 * Encodes the spec for @c, which may be NULL. Returns what jsl_spec_encode() does, or
 * -ENOENT for a file that is not listed.
 */
int jsl_plan_payload(const struct jsl_plan *p, const Store__Case *c,
		     const Store__Limits *limits, enum jsl_plan_mode mode,
		     struct jsl_blob **ret_payload);

/** True if @r says that the variable @name is not secret. */
bool jsl_plan_is_plain(const Store__Request *r, const char *name);

/** The features that a worker needs to open the jars of @r; see spec/jar_pack.h. */
uint64_t jsl_plan_jar_needs(const Store__Request *r);

/** The features that a worker needs for that spec (W10). */
uint64_t jsl_plan_needs(const struct jsl_plan *p, const Store__Limits *limits,
			enum jsl_plan_mode mode);

/** The time that a worker may need for the files and the checker of that spec (Q13). */
uint64_t jsl_plan_extra_ms(const struct jsl_plan *p, const Store__Case *c);

#endif
