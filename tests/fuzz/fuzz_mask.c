/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Masks the values of variables in a log. The first byte of the input is the size of the
 * pieces in which the log arrives. The values follow, each with a '|' behind it, and then
 * the log. The result must be that of a plain search for each value and each of its
 * lines.
 */

#include "config.h"

#include <string.h>

#include "base/cleanup.h"
#include "base/util.h"
#include "fuzz.h"
#include "runner/result/mask.h"

#define VALUES_MAX 8

static void mask_plainly(char *masked, struct jsl_bytes log, const char *value,
			 size_t len)
{
	for (size_t at = 0; len >= JSL_RUNNER__MASK_MIN && at + len <= log.len; at++)
		if (memcmp((const char *)log.data + at, value, len) == 0)
			memset(masked + at, '*', len);
}

/* Returns the masked log (given). */
static char *expect(struct jsl_bytes log, const struct jsl_variable *env, size_t n)
{
	char *masked = malloc(log.len + 1);

	MUST(masked != NULL);
	memcpy(masked, log.data, log.len);
	for (size_t i = 0; i < n; i++) {
		const char *value = env[i].value;
		size_t len = strlen(value);

		mask_plainly(masked, log, value, len);
		for (size_t at = 0; at < len; at += strcspn(value + at, "\r\n") + 1)
			mask_plainly(masked, log, value + at,
				     strcspn(value + at, "\r\n"));
	}
	return masked;
}

/* @got must be the beginning of @expected. Returns the rest. */
static struct jsl_bytes take(struct jsl_bytes expected, struct jsl_bytes got)
{
	MUST(got.len <= expected.len && memcmp(expected.data, got.data, got.len) == 0);
	return (struct jsl_bytes){(const char *)expected.data + got.len,
				  expected.len - got.len};
}

static void check(struct jsl_bytes log, size_t step, const struct jsl_variable *env,
		  size_t n)
{
	jsl_autofree char *masked = expect(log, env, n);
	struct jsl_bytes expected = {masked, log.len};
	struct jsl_runner__mask_cursor cursor = {0};
	struct jsl_runner__mask *mask;

	MUST(jsl_runner__mask_new(&mask, env, n) == 0);
	if (mask == NULL) {
		(void)take(expected, log);
		return;
	}
	for (size_t at = 0; at < log.len; at += step) {
		struct jsl_bytes piece = {(const char *)log.data + at,
					  jsl_min(step, log.len - at)};

		MUST(jsl_runner__mask_stream(mask, &cursor, &piece) == 0);
		expected = take(expected, piece);
	}
	MUST(take(expected, jsl_runner__mask_rest(&cursor)).len == 0);
	jsl_runner__mask_cursor_deinit(&cursor);
	jsl_runner__mask_free(mask);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	jsl_autofree char *text = malloc(size + 1);
	struct jsl_variable env[VALUES_MAX];
	size_t n = 0, at = 1;
	char *bar;

	MUST(text != NULL);
	if (size == 0)
		return 0;
	memcpy(text, data, size);
	while (n < VALUES_MAX && (bar = memchr(text + at, '|', size - at)) != NULL) {
		*bar = '\0';
		env[n++] = (struct jsl_variable){.name = "A", .value = text + at};
		at = (size_t)(bar - text) + 1;
	}
	check((struct jsl_bytes){text + at, size - at}, data[0] > 0 ? data[0] : size, env,
	      n);
	return 0;
}
