/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Decodes the input as a call of a handler, as a probe and as an answer. A message that
 * decodes must encode, and then stay the same.
 */

#include <string.h>

#include "app/functions/model/message.h"
#include "fuzz.h"

/* Walks over the headers as their users do. */
static void check_headers(struct jsl_bytes headers)
{
	const char *text = headers.data;
	size_t at = 0;

	while (at < headers.len) {
		at += strlen(text + at) + 1;
		MUST(at < headers.len);
		at += strlen(text + at) + 1;
	}
	MUST(at == headers.len);
}

/* Returns the message encoded again, or NULL if it does not decode. */
static struct jsl_blob *recode_call(const struct jsl_blob *in)
{
	struct jsl_message_call call;
	struct jsl_blob *out;

	if (jsl_message_call_decode(in, &call) < 0)
		return NULL;
	check_headers(call.call.headers);
	MUST(jsl_message_call_encode(&call, &out) == 0);
	return out;
}

static struct jsl_blob *recode_answer(const struct jsl_blob *in)
{
	struct jsl_message_answer answer;
	struct jsl_blob *out;

	if (jsl_message_answer_decode(in, &answer) < 0)
		return NULL;
	check_headers(answer.result.headers);
	MUST(answer.kind != JSL_ANSWER_LOST);
	MUST((answer.kind == JSL_ANSWER_REFUSED) == (answer.refusal != 0));
	MUST(jsl_message_answer_encode(&answer, &out) == 0);
	return out;
}

static struct jsl_blob *recode_probe(const struct jsl_blob *in)
{
	struct jsl_message_probe probe;

	return jsl_message_probe_decode(in, &probe) == 0
		       ? jsl_message_probe_encode(&probe)
		       : NULL;
}

/* The bytes after the head, whose length depends on the release of the sender. */
static size_t fields_len(const struct jsl_blob *message)
{
	return jsl_blob_len(message) - ((const uint8_t *)jsl_blob_data(message))[1];
}

static void check(const struct jsl_blob *in,
		  struct jsl_blob *(*recode)(const struct jsl_blob *))
{
	struct jsl_blob *first = recode(in), *second;
	size_t len = jsl_blob_len(first);

	if (first == NULL)
		return;
	second = recode(first);
	MUST(fields_len(first) <= fields_len(in) && len == jsl_blob_len(second));
	MUST(memcmp(jsl_blob_data(first), jsl_blob_data(second), len) == 0);
	jsl_blob_unref(first);
	jsl_blob_unref(second);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	struct jsl_blob *in = jsl_blob_new(data, size);

	MUST(in != NULL);
	check(in, recode_call);
	check(in, recode_probe);
	check(in, recode_answer);
	jsl_blob_unref(in);
	return 0;
}
