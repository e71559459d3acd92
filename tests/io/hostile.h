/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_TESTS_HOSTILE_H
#define JSL_TESTS_HOSTILE_H

/*
 * Runs the cases of share/hostile one after the other. Each must get its result, while a
 * harmless neighbour gets its right answer, also after the cases before. Afterwards no
 * process, descriptor, mount or file may be left.
 *
 * JSL_HOSTILE=memory-heap runs this case alone and prints its result.
 * With JSL_HOSTILE_PROFILE=application, the cases run in that profile.
 */

#include "app/client/attack/hostile_case.h"
#include "runner_fixture.h"

/** A copy of a result. */
struct seen {
	struct fixture *f;
	bool done;
	char status[32], message[256], detail[256], output[256], denied[256];
};

/** Start a job whose result goes to @s. Without @limits it is an ordinary program. */
void seen_start(struct fixture *f, struct seen *s, const char *source, size_t len,
		const struct jsl_limits *limits);

/** Copy @r into the struct seen at @arg, and end the wait for it. */
void seen_result(void *arg, const struct jsl_result *r);

/** Copy as much as fits, with a NUL. */
void seen_copy(char *to, size_t size, const void *from, size_t len);
void seen_wait(struct seen *s);
void seen_expect(const struct seen *s, const char *name,
		 const struct hostile_result *want);

/** Run a harmless job beside the case of this name. */
void hostile_check_neighbour(struct fixture *f, const char *name);

/** Runs one case and checks its result. */
typedef void (*hostile_fn)(struct fixture *f, const struct hostile_case *c);

/** Run every second case of a kind, from @first on, in one runner. */
void hostile_run_kind(const char *kind, size_t first, hostile_fn attack);

/** Two tests that run all cases of a kind. */
#define HOSTILE_KIND(name, attack)                  \
	START_TEST(name##_is_held)                  \
	{                                           \
		hostile_run_kind(#name, 0, attack); \
	}                                           \
	END_TEST                                    \
	START_TEST(more_##name##_is_held)           \
	{                                           \
		hostile_run_kind(#name, 1, attack); \
	}                                           \
	END_TEST

#endif
