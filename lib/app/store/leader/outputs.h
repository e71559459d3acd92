/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_STORE_LEADER_OUTPUTS_H
#define JSL_STORE_LEADER_OUTPUTS_H

/*
 * The leader's part of S34. A result with collected files waits until the voters have
 * answered for each of them (F1). Its END then lists them. A file that the voters do not
 * confirm in time, or that exceeds a bound, gets an error. The status stays as it is.
 *
 * The run stays in the queue meanwhile, so the next leader gets the same result (S7).
 */

#include "app/files/registrar.h"
#include "app/store/state/state.h"

struct jsl_store;
struct jsl_store_run;

struct jsl_store_outputs {
	struct jsl_list list;
	struct jsl_store_run *run;
	const Store__Job *job;
	struct jsl_result *result; /* its outputs are `files` */
	uint64_t due_at;
	struct jsl_files_usage added; /* the new listings, once all files are decided */
	struct jsl_output_file files[JSL_SPEC_COLLECT_MAX];
	struct jsl_files_question questions[JSL_SPEC_COLLECT_MAX];
	struct jsl_files_refusal refusals[JSL_SPEC_COLLECT_MAX];
};

/** Lets @result (taken) of @run wait. Returns the wait (given); NULL: no memory. */
struct jsl_store_outputs *jsl_store__outputs_new(struct jsl_store *s,
						 struct jsl_store_run *run,
						 const Store__Job *job,
						 struct jsl_result *result);
/** NULL is fine. */
void jsl_store__outputs_free(struct jsl_store_outputs *o);

/**
 * The next wait whose files are all decided, or NULL. The decision holds only for this
 * moment, so append its END at once, and free it.
 */
struct jsl_store_outputs *jsl_store__outputs_next(struct jsl_store *s);
uint64_t jsl_store__outputs_due(const struct jsl_store *s);

/** The most bytes that the outputs of @r take in its encoding. */
size_t jsl_store__outputs_len(const struct jsl_result *r);

#endif
