/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_STORE_MODEL_PROBLEMS_H
#define JSL_STORE_MODEL_PROBLEMS_H

/*
 * Lists of the problems of functions (W18). All nodes collect problems in a
 * struct jsl_order, and send a bounded selection of them. A list of NULL is empty.
 */

#include "app/store/model/codec.h"
#include "app/store/model/order.h"

#define JSL_FUNCTION_PROBLEM(code)    STORE__FUNCTION_PROBLEM__CODE__##code
#define JSL_FUNCTION_PROBLEM_CODES    (JSL_FUNCTION_PROBLEM(SNAPSHOT_PASSWORD) + 1)
#define JSL_FUNCTION_PROBLEM_TEXT_MAX 800 /* bytes of a message */

#define JSL_FUNCTION_PROBLEMS_OF_WORKER	 500 /* in a report to the leader */
#define JSL_FUNCTION_PROBLEMS_OF_CLUSTER 100 /* in the list for the gateways */

/** The name in JSON, logs and metrics. */
const char *jsl_function_problem_str(Store__FunctionProblem__Code code);

/** True if @a and @b have the same function and code. Their messages may differ. */
bool jsl_function_problem_matches(const Store__FunctionProblem *a,
				  const Store__FunctionProblem *b);

/** Adds a copy of @problem under @key. Returns 0 or -ENOMEM. */
int jsl_function_problems_add(struct jsl_order *all, uint64_t key,
			      const Store__FunctionProblem *problem);
/** Likewise under 0, for a problem of @e whose message is "NAME@VERSION " and @text. */
int jsl_function_problems_add_of(struct jsl_order *all, const Store__Endpoint *e,
				 Store__FunctionProblem__Code code, const char *text);
/** Frees the problems of @all, and leaves it empty. */
void jsl_function_problems_clear(struct jsl_order *all);

/**
 * Returns a list (given) with at most @max problems of @all, or NULL without memory.
 * Owners take turns, so that an owner with many problems does not hide those of others.
 */
Store__FunctionProblems *jsl_function_problems_select(const struct jsl_order *all,
						      size_t max);

static inline size_t jsl_function_problems_count(const Store__FunctionProblems *list)
{
	return list != NULL ? list->n_of : 0;
}

static inline uint64_t jsl_function_problems_omitted(const Store__FunctionProblems *list)
{
	return list != NULL ? list->omitted : 0;
}

bool jsl_function_problems_equal(const Store__FunctionProblems *a,
				 const Store__FunctionProblems *b);

#endif
