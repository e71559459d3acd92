/* SPDX-License-Identifier: BSD-2-Clause */
/* The tests of a job; see tests.h. */

#include "config.h"

#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "base/big_endian.h"
#include "base/utf8.h"
#include "base/util.h"
#include "runner/result/result.h"
#include "runner/result/tests.h"

enum { STATE_LEN = 10, TOTALS_LEN = 9 };

struct jsl_runner__test {
	char *name, *class_name;
	char *message; /* NULL: none */
	uint64_t run_us;
	enum jsl_test_outcome outcome;
	bool sample;
	uint32_t order; /* in which it has begun, from 1; 0: it has not */
};

/** The fields of a frame. A missing one has no bytes. */
struct frame {
	struct jsl_bytes id, name, class_name, message, state, totals;
};

static struct frame read_frame(struct jsl_runner__reader fields)
{
	struct jsl_runner__field f;
	struct frame frame = {0};

	while (jsl_runner__frame_next(&fields, &f)) {
		struct jsl_bytes value = {f.data, f.len};

		switch (f.tag) {
		case JSL_TAG_ID: frame.id = value; break;
		case JSL_TAG_NAME: frame.name = value; break;
		case JSL_TAG_TEST_CLASS: frame.class_name = value; break;
		case JSL_TAG_MESSAGE: frame.message = value; break;
		case JSL_TAG_TEST_STATE: frame.state = value; break;
		case JSL_TAG_TEST_TOTALS: frame.totals = value; break;
		default: break;
		}
	}
	return frame;
}

static bool is_failure(unsigned int outcome)
{
	return outcome == JSL_TEST_FAILED || outcome == JSL_TEST_THREW;
}

static void take_totals(struct jsl_runner__tests *t, const uint8_t *totals)
{
	t->found = jsl_get_be32(totals);
	t->passed = jsl_get_be32(totals + 4);
	if (!is_failure(t->failure) && is_failure(totals[8]))
		t->failure = (enum jsl_test_outcome)totals[8];
}

/** Replace *@text by at most @max bytes of @bytes, and keep the sum in *@total. */
static bool set_text(char **text, struct jsl_bytes bytes, size_t max, size_t *total)
{
	char *copy = strndup(bytes.len > 0 ? bytes.data : "", jsl_utf8_cut(bytes, max));

	if (copy == NULL)
		return false;
	*total += strlen(copy);
	*total -= *text != NULL ? strlen(*text) : 0;
	free(*text);
	*text = copy;
	return true;
}

/** The test @id, which may be the next new one. Returns NULL if it is not listed. */
static struct jsl_runner__test *find(struct jsl_runner__tests *t, uint32_t id)
{
	if (id < t->n)
		return &t->of[id];
	if (id > t->n || id >= JSL_RESULT_TESTS_MAX ||
	    t->name_bytes >= JSL_RUNNER__TEST_NAMES_MAX)
		return NULL;
	if (t->of == NULL)
		t->of = calloc(JSL_RESULT_TESTS_MAX, sizeof(*t->of));
	t->lacks_memory |= t->of == NULL;
	return t->of != NULL ? &t->of[t->n++] : NULL;
}

/* The first test that a method makes takes over the id of the method. */
static bool set_names(struct jsl_runner__tests *t, struct jsl_runner__test *test,
		      const struct frame *f)
{
	if (test->name != NULL && t->name_bytes >= JSL_RUNNER__TEST_NAMES_MAX)
		return true;
	return set_text(&test->name, f->name, JSL_RUNNER__TEST_NAME_MAX,
			&t->name_bytes) &&
	       set_text(&test->class_name, f->class_name, JSL_RUNNER__TEST_NAME_MAX,
			&t->name_bytes);
}

static bool set_message(struct jsl_runner__tests *t, struct jsl_runner__test *test,
			struct jsl_bytes message)
{
	return message.len == 0 ||
	       set_text(&test->message, message,
			t->message_bytes < JSL_RUNNER__TEST_MESSAGES_MAX
				? JSL_RUNNER__TEST_MESSAGE_MAX
				: JSL_RUNNER__TEST_MESSAGE_MIN,
			&t->message_bytes);
}

/* In a view of the store, only a hidden test has no name. */
static bool is_sound(const struct frame *f)
{
	return f->id.len == sizeof(uint32_t) && f->totals.len == TOTALS_LEN &&
	       f->state.len == STATE_LEN &&
	       *(const uint8_t *)f->state.data <= JSL_TEST_SKIPPED && f->name.len > 0 &&
	       *(const char *)f->name.data != '\0';
}

void jsl_runner__tests_take(struct jsl_runner__tests *t, struct jsl_runner__reader fields)
{
	const struct frame f = read_frame(fields);
	const uint8_t *state = f.state.data;
	struct jsl_runner__test *test;

	if (!is_sound(&f))
		return;
	take_totals(t, f.totals.data);
	test = find(t, jsl_get_be32(f.id.data));
	if (test == NULL || test->outcome > JSL_TEST_UNFINISHED)
		return;
	t->lacks_memory |= !set_names(t, test, &f) || !set_message(t, test, f.message);
	test->outcome = (enum jsl_test_outcome)state[0];
	test->sample = state[1] != 0;
	test->run_us = jsl_get_be64(state + 2);
	if (test->order == 0 && test->outcome != JSL_TEST_NOT_RUN)
		test->order = ++t->n_begun;
}

static struct jsl_test listed(const struct jsl_runner__test *test,
			      const struct jsl_result *run)
{
	const char *message = test->message != NULL ? test->message : "";

	if (test->outcome == JSL_TEST_NOT_RUN)
		message = "The run ended before this test";
	else if (test->outcome == JSL_TEST_UNFINISHED)
		message = "The run ended during this test";
	return (struct jsl_test){
		.name = test->name,
		.class_name = test->class_name,
		.message = message,
		.run_us = jsl_min(test->run_us, run->run_us),
		.outcome = test->outcome,
		.sample = test->sample,
	};
}

/** Those that have begun come first. Returns false if one of them has not ended. */
static bool make_list(struct jsl_runner__tests *t, struct jsl_result *r)
{
	size_t next = t->n_begun, passed = 0;
	bool all_ended = true;

	for (size_t i = 0; i < t->n; i++) {
		const struct jsl_runner__test *test = &t->of[i];

		t->list[test->order != 0 ? test->order - 1 : next++] = listed(test, r);
		passed += test->outcome == JSL_TEST_PASSED;
		all_ended &= test->outcome > JSL_TEST_UNFINISHED;
		if (!is_failure(t->failure) && is_failure(test->outcome))
			t->failure = test->outcome;
	}
	r->tests = t->list;
	r->n_tests = t->n;
	r->tests_found = jsl_max(t->found, t->n);
	r->tests_passed =
		jsl_min(jsl_max(t->passed, passed), passed + r->tests_found - t->n);
	return all_ended;
}

static int set_score(struct jsl_runner__result *res, enum jsl_status status,
		     const char *cause)
{
	const struct jsl_result *r = &res->value;

	return jsl_runner__result_set(
		res, status, "%" PRIu64 " of %" PRIu64 " cases are ok%s%s",
		r->tests_passed, r->tests_found, cause[0] != '\0' ? ". " : "", cause);
}

int jsl_runner__tests_judge(struct jsl_runner__tests *t, bool only_samples,
			    struct jsl_runner__result *res)
{
	struct jsl_result *r = &res->value;
	bool all_ended;

	t->list = calloc(t->n + 1, sizeof(*t->list));
	if (t->list == NULL || t->lacks_memory)
		return -ENOMEM;
	all_ended = make_list(t, r);
	if (r->status != JSL_STATUS_OK)
		return r->tests_found > 0 ? set_score(res, r->status, r->message) : 0;
	if (r->tests_found == 0 && !only_samples)
		return jsl_runner__result_set(res, JSL_STATUS_EXCEPTION,
					      "No test was found. A test is a method "
					      "with @Test; if the job has "
					      "support, it must be there");
	if (!all_ended)
		return set_score(res, JSL_STATUS_EXCEPTION, "Not all tests have run");
	r->assertion_failed = t->failure == JSL_TEST_FAILED;
	if (is_failure(t->failure))
		return set_score(res, JSL_STATUS_EXCEPTION, "");
	if (r->tests_passed == 0 && !only_samples)
		return set_score(res, JSL_STATUS_EXCEPTION, "All tests were skipped");
	return set_score(res, JSL_STATUS_OK,
			 r->tests_passed < r->tests_found ? "The others were skipped"
							  : "");
}

void jsl_runner__tests_deinit(struct jsl_runner__tests *t)
{
	for (size_t i = 0; i < t->n; i++) {
		free(t->of[i].name);
		free(t->of[i].class_name);
		free(t->of[i].message);
	}
	free(t->of);
	free(t->list);
	*t = (struct jsl_runner__tests){0};
}
