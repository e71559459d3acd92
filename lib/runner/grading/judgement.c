/* SPDX-License-Identifier: BSD-2-Clause */
/* From the end of a checker to a verdict; see judgement.h. */

#include "config.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "base/utf8.h"
#include "base/util.h"
#include "runner/grading/judgement.h"

#define FAILED "The checker failed: "
#define CUT    "…"

enum { EXIT_ACCEPTED = 42, EXIT_REJECTED = 43 };
enum { PARTS_MAX = 2, CAUSE_MAX = 500 /* bytes */ };

/** Valid UTF-8 without NUL, of up to PARTS_MAX parts that each begin a line. */
struct text {
	char data[PARTS_MAX * (JSL_RUNNER__FEEDBACK_MAX + sizeof(CUT))];
	size_t len, n_parts;
};

static struct jsl_bytes bytes_of(const char *text)
{
	return (struct jsl_bytes){text, strlen(text)};
}

static void append(struct text *t, struct jsl_bytes bytes)
{
	memcpy(t->data + t->len, bytes.data, bytes.len);
	t->len += bytes.len;
	t->data[t->len] = '\0';
}

static struct jsl_bytes trim_end(struct jsl_bytes bytes)
{
	const char *text = bytes.data;

	while (bytes.len > 0 && text[bytes.len - 1] != '\0' &&
	       strchr(" \t\r\n", text[bytes.len - 1]) != NULL)
		bytes.len--;
	return bytes;
}

/** Add the start of @bytes, unless they are blank or @t has all its parts. */
static void add_part(struct text *t, struct jsl_bytes bytes)
{
	struct jsl_bytes rest = trim_end(bytes);
	size_t room = JSL_RUNNER__FEEDBACK_MAX;

	if (rest.len == 0 || t->n_parts == PARTS_MAX)
		return;
	if (t->n_parts++ > 0)
		append(t, bytes_of("\n"));
	while (rest.len > 0) {
		size_t len =
			*(const char *)rest.data != '\0' ? jsl_utf8_char_len(rest) : 0;
		struct jsl_bytes c = len > 0 ? (struct jsl_bytes){rest.data, len}
					     : bytes_of(JSL_UTF8_REPLACEMENT);

		if (c.len > room) {
			append(t, bytes_of(CUT));
			return;
		}
		append(t, c);
		room -= c.len;
		len = jsl_max(len, (size_t)1);
		rest = (struct jsl_bytes){(const char *)rest.data + len, rest.len - len};
	}
}

/** True if the worker has failed, and the checker is not to blame. */
static bool is_lost(const struct jsl_result *checker)
{
	return checker->status == JSL_STATUS_INTERNAL ||
	       checker->status == JSL_STATUS_NO_SANDBOX;
}

/** True if the checker has ended by itself, and without an exception. */
static bool has_exited(const struct jsl_result *checker)
{
	return checker->status == JSL_STATUS_NONZERO_EXIT ||
	       (checker->status == JSL_STATUS_OK && checker->run_threw == 0);
}

/** A checker that writes no feedback file may print its reasons. */
static int set_verdict(struct jsl_runner__result *res, const struct jsl_result *checker,
		       const struct jsl_bytes *feedback)
{
	bool accepted = checker->exit_code == EXIT_ACCEPTED;
	struct text t = {0};

	for (size_t i = 0; i < JSL_RUNNER__FEEDBACK_FILES; i++)
		add_part(&t, feedback[i]);
	if (t.len == 0) {
		add_part(&t, checker->output);
		add_part(&t, checker->error_output);
	}
	if (t.len == 0 && !accepted)
		add_part(&t, bytes_of("The checker rejected the output"));
	res->value.verdict = accepted ? JSL_VERDICT_ACCEPTED : JSL_VERDICT_REJECTED;
	return jsl_runner__result_set(res, JSL_STATUS_OK, "%s", t.data);
}

static int set_cause(struct jsl_runner__result *res, const struct jsl_result *checker)
{
	const char *cause =
		checker->run_threw != 0 ? "Uncaught exception" : checker->message;

	if (has_exited(checker))
		return jsl_runner__result_set(
			res, JSL_STATUS_CHECKER_ERROR,
			FAILED "Exited with code %d. It must exit with %d to accept the "
			       "output, or with %d to reject it",
			checker->exit_code, EXIT_ACCEPTED, EXIT_REJECTED);
	return jsl_runner__result_set(res, JSL_STATUS_CHECKER_ERROR, FAILED "%.*s",
				      (int)jsl_utf8_cut(bytes_of(cause), CAUSE_MAX),
				      cause);
}

int jsl_runner__judge_run(struct jsl_runner__result *res,
			  const struct jsl_result *checker,
			  const struct jsl_bytes feedback[JSL_RUNNER__FEEDBACK_FILES])
{
	struct text detail = {0};
	int err;

	if (is_lost(checker))
		return jsl_runner__result_set(res, checker->status, "%s",
					      checker->message);
	if (has_exited(checker) &&
	    (checker->exit_code == EXIT_ACCEPTED || checker->exit_code == EXIT_REJECTED))
		return set_verdict(res, checker, feedback);
	add_part(&detail, bytes_of(checker->detail));
	add_part(&detail, checker->error_output);
	for (size_t i = 0; i < JSL_RUNNER__FEEDBACK_FILES; i++)
		add_part(&detail, feedback[i]);
	err = set_cause(res, checker);
	return err != 0 ? err : jsl_runner__result_set_detail(res, detail.data);
}

int jsl_runner__judge_compilation(struct jsl_runner__result *res,
				  const struct jsl_result *checker)
{
	int err;

	if (checker->status == JSL_STATUS_OK)
		return 0;
	if (is_lost(checker))
		return jsl_runner__result_set(res, checker->status, "%s",
					      checker->message);
	err = jsl_runner__result_set(res, JSL_STATUS_CHECKER_ERROR, FAILED "%s",
				     checker->message);
	if (err == 0)
		err = jsl_runner__result_set_detail(res, checker->detail);
	return err != 0 ? err
			: jsl_runner__result_set_diagnostics(res, checker->diagnostics,
							     checker->n_diagnostics);
}
