/* SPDX-License-Identifier: BSD-2-Clause */
/* Lists of the problems of functions; see problems.h. */

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "app/store/model/problems.h"
#include "base/cleanup.h"
#include "base/util.h"

static const char *const code_names[JSL_FUNCTION_PROBLEM_CODES] = {
	[JSL_FUNCTION_PROBLEM(CANNOT_START)] = "function_cannot_start",
	[JSL_FUNCTION_PROBLEM(BELOW_MINIMUM)] = "function_below_minimum",
	[JSL_FUNCTION_PROBLEM(UNHEALTHY)] = "function_unhealthy",
	[JSL_FUNCTION_PROBLEM(SCHEDULE_FAILING)] = "schedule_failing",
	[JSL_FUNCTION_PROBLEM(SCHEDULE_REFUSED)] = "schedule_refused",
	[JSL_FUNCTION_PROBLEM(REFUSING_CALLS)] = "function_refusing_calls",
	[JSL_FUNCTION_PROBLEM(LOSING_CALLS)] = "function_losing_calls",
	[JSL_FUNCTION_PROBLEM(BLOCKED)] = "function_blocked",
	[JSL_FUNCTION_PROBLEM(CRASHING)] = "function_crashing",
	[JSL_FUNCTION_PROBLEM(OUT_OF_MEMORY)] = "function_out_of_memory",
	[JSL_FUNCTION_PROBLEM(EVICTED)] = "function_evicted",
	[JSL_FUNCTION_PROBLEM(VOLUME_FULL)] = "volume_full",
	[JSL_FUNCTION_PROBLEM(VOLUME_UNAVAILABLE)] = "volume_unavailable",
	[JSL_FUNCTION_PROBLEM(SNAPSHOT_FAILING)] = "snapshot_failing",
	[JSL_FUNCTION_PROBLEM(SNAPSHOT_OVERDUE)] = "snapshot_overdue",
	[JSL_FUNCTION_PROBLEM(VOLUME_OLD_COPY)] = "volume_old_copy",
	[JSL_FUNCTION_PROBLEM(SNAPSHOT_PASSWORD)] = "snapshot_password",
};

const char *jsl_function_problem_str(Store__FunctionProblem__Code code)
{
	return (size_t)code < JSL_COUNT(code_names) ? code_names[code] : "unknown";
}

bool jsl_function_problem_matches(const Store__FunctionProblem *a,
				  const Store__FunctionProblem *b)
{
	return a->code == b->code && a->owner == b->owner &&
	       strcmp(a->function, b->function) == 0;
}

int jsl_function_problems_add(struct jsl_order *all, uint64_t key,
			      const Store__FunctionProblem *problem)
{
	Store__FunctionProblem *copy = jsl_store_copy(&problem->base);

	if (copy != NULL && jsl_order_add(all, key, copy) == 0)
		return 0;
	jsl_store_release(copy);
	return -ENOMEM;
}

int jsl_function_problems_add_of(struct jsl_order *all, const Store__Endpoint *e,
				 Store__FunctionProblem__Code code, const char *text)
{
	Store__FunctionProblem p = STORE__FUNCTION_PROBLEM__INIT;
	char message[JSL_FUNCTION_PROBLEM_TEXT_MAX];

	snprintf(message, sizeof(message), "%.*s@%" PRIu64 " %s", JSL_STORE_TEXT_MAX,
		 e->name, e->version, text);
	p.code = code;
	p.function = e->name;
	p.owner = e->owner;
	p.number = e->number;
	p.message = message;
	return jsl_function_problems_add(all, 0, &p);
}

void jsl_function_problems_clear(struct jsl_order *all)
{
	for (size_t i = 0; i < all->n; i++)
		jsl_store_release(jsl_order_at(all, i));
	jsl_order_deinit(all);
}

bool jsl_function_problems_equal(const Store__FunctionProblems *a,
				 const Store__FunctionProblems *b)
{
	size_t n = jsl_function_problems_count(a);

	if (n != jsl_function_problems_count(b) ||
	    jsl_function_problems_omitted(a) != jsl_function_problems_omitted(b))
		return false;
	for (size_t i = 0; i < n; i++)
		if (!jsl_function_problem_matches(a->of[i], b->of[i]) ||
		    a->of[i]->number != b->of[i]->number ||
		    strcmp(a->of[i]->message, b->of[i]->message) != 0)
			return false;
	return true;
}

/* ---- the selection ---- */

struct entry {
	Store__FunctionProblem *problem;
	size_t turn; /* the number of its owner's problems that come before it */
};

static int compare_numbers(uint64_t a, uint64_t b)
{
	return (a > b) - (a < b);
}

/* The order is total, so that the same problems always give the same list. */
static int compare_entries(const void *left, const void *right)
{
	const struct entry *a = left, *b = right;
	int order = compare_numbers(a->turn, b->turn);

	if (order == 0)
		order = compare_numbers(a->problem->owner, b->problem->owner);
	if (order == 0)
		order = strcmp(a->problem->function, b->problem->function);
	if (order == 0)
		order = compare_numbers(a->problem->code, b->problem->code);
	if (order == 0)
		order = compare_numbers(b->problem->number, a->problem->number);
	return order;
}

Store__FunctionProblems *jsl_function_problems_select(const struct jsl_order *all,
						      size_t max)
{
	jsl_autofree struct entry *entries = calloc(all->n + 1, sizeof(*entries));
	jsl_autofree Store__FunctionProblem **of = calloc(all->n + 1, sizeof(void *));
	Store__FunctionProblems list = STORE__FUNCTION_PROBLEMS__INIT;

	if (entries == NULL || of == NULL)
		return NULL;
	for (size_t i = 0; i < all->n; i++)
		entries[i].problem = jsl_order_at(all, i);
	qsort(entries, all->n, sizeof(*entries), compare_entries);
	for (size_t i = 1; i < all->n; i++)
		if (entries[i].problem->owner == entries[i - 1].problem->owner)
			entries[i].turn = entries[i - 1].turn + 1;
	qsort(entries, all->n, sizeof(*entries), compare_entries);

	list.of = of;
	list.n_of = jsl_min(all->n, max);
	list.omitted = all->n - list.n_of;
	for (size_t i = 0; i < list.n_of; i++)
		of[i] = entries[i].problem;
	return jsl_store_copy(&list.base);
}
