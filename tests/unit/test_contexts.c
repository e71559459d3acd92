/* SPDX-License-Identifier: BSD-2-Clause */
/* The contexts that the gateway's features attach to an exchange. */

#include "config.h"

#include <stdlib.h>
#include <string.h>

#include "../lib/suite.h"
#include "app/gateway/core/exchange.h"

#define TYPES 24

static struct jsl_context_type types[TYPES];
static size_t attached;

static struct jsl_exchange *new_exchange(void)
{
	struct jsl_exchange *x = calloc(1, sizeof(*x));

	ck_assert_ptr_nonnull(x);
	jsl_list_init(&x->node);
	return x;
}

static bool is_inside(const struct jsl_exchange *x, const void *context)
{
	return (uintptr_t)context - (uintptr_t)x < sizeof(*x);
}

static void expect_bytes(const uint8_t *context, size_t size, size_t value)
{
	for (size_t i = 0; i < size; i++)
		ck_assert_uint_eq(context[i], value);
}

START_TEST(attaching_again_returns_the_same_context)
{
	static const struct jsl_context_type type = {.size = sizeof(int)};
	struct jsl_exchange *x = new_exchange();
	int *number;

	ck_assert_ptr_null(jsl_exchange_context(x, &type));
	number = jsl_exchange_attach(x, &type);
	*number = 7;
	ck_assert_ptr_eq(jsl_exchange_attach(x, &type), number);
	ck_assert_ptr_eq(jsl_exchange_context(x, &type), number);
	ck_assert_int_eq(*number, 7);
	jsl_exchange_free(x);
}
END_TEST

START_TEST(a_context_is_allocated_only_if_it_does_not_fit)
{
	const size_t most = JSL_CONTEXTS_INLINE_BYTES - JSL_CONTEXT_BYTES(0);
	const struct jsl_context_type large = {.size = most + 1}, fits = {.size = most},
				      late = {.size = 1};
	struct jsl_exchange *x = new_exchange();

	ck_assert(!is_inside(x, jsl_exchange_attach(x, &large)));
	ck_assert(is_inside(x, jsl_exchange_attach(x, &fits)));
	ck_assert(!is_inside(x, jsl_exchange_attach(x, &late)));
	jsl_exchange_free(x);
}
END_TEST

/* Context number n has n bytes of the value n. */
static void expect_newest(struct jsl_exchange *x, void *context)
{
	expect_bytes(context, attached, attached);
	attached--;
	for (size_t i = 0; i < TYPES; i++)
		ck_assert((jsl_exchange_context(x, &types[i]) != NULL) == (i < attached));
}

START_TEST(contexts_stay_intact_and_are_cleaned_up_in_reverse_order)
{
	struct jsl_exchange *x = new_exchange();

	while (attached < TYPES) {
		struct jsl_context_type *type = &types[attached++];
		void *context;

		*type = (struct jsl_context_type){attached, expect_newest};
		context = jsl_exchange_attach(x, type);
		ck_assert_uint_eq((uintptr_t)context & (alignof(max_align_t) - 1), 0);
		expect_bytes(context, type->size, 0);
		memset(context, (int)attached, type->size);
	}
	jsl_exchange_free(x);
	ck_assert_uint_eq(attached, 0);
}
END_TEST

SUITE_MAIN("contexts", attaching_again_returns_the_same_context,
	   a_context_is_allocated_only_if_it_does_not_fit,
	   contexts_stay_intact_and_are_cleaned_up_in_reverse_order)
