/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The input has two texts, with a "|" between them. They are the name of a function and
 * its qualifier, the message and the trace of a failure, and lines of a log. A name must
 * survive the way through its ARN. A failure must become JSON, which tells a caller who
 * may not see the texts nothing about them.
 */

#include "config.h"

#include <stdio.h>
#include <string.h>

#include "app/gateway/aws/failure.h"
#include "app/gateway/aws/log_tail.h"
#include "app/gateway/aws/names.h"
#include "base/cleanup.h"
#include "fuzz.h"

static void check_name(const char *text, const char *qualifier)
{
	char arn[JSL_AWS_NAME_MAX], number[JSL_DECIMAL_MAX];
	struct jsl_aws_name name, again;
	const struct jsl_http_pass *refusal = jsl_aws_name_parse(text, qualifier, &name);
	size_t last;

	if (refusal != NULL) {
		MUST(refusal->status == 400 || refusal->status == 404);
		return;
	}
	MUST(jsl_fields_is_name(name.name) && strstr(text, name.name) != NULL);
	snprintf(arn, sizeof(arn), JSL_AWS_ARN "%s:%s", name.name,
		 jsl_qualifier_alias(&name.qualifier) != NULL
			 ? name.qualifier.alias
			 : jsl_aws_qualifier(name.qualifier.version, number));
	/* The marker of a list is the end of the ARN, and has no alias. */
	last = jsl_qualifier_alias(&name.qualifier) != NULL ? 0 : strlen(JSL_AWS_ARN);
	for (size_t at = 0; at <= last; at += strlen(JSL_AWS_ARN)) {
		MUST(jsl_aws_name_parse(arn + at, NULL, &again) == NULL);
		MUST(strcmp(again.name, name.name) == 0);
		MUST(again.qualifier.version == name.qualifier.version);
		MUST(strcmp(again.qualifier.alias, name.qualifier.alias) == 0);
	}
}

static void check_failure(const struct jsl_aws_failure *f)
{
	const struct jsl_aws_failure nothing = {.status = f->status, .request_id = "id"};
	struct jsl_aws_failure secret = *f;
	json_auto_t *full = jsl_aws_failure_json(f);
	json_auto_t *bare = jsl_aws_failure_json(&nothing);
	json_auto_t *hidden = NULL;

	secret.message = NULL;
	hidden = jsl_aws_failure_json(&secret);
	MUST(json_is_string(json_object_get(full, "errorMessage")));
	MUST(json_string_length(json_object_get(full, "errorType")) > 0);
	MUST(json_array_size(json_object_get(full, "stackTrace")) <= JSL_AWS_FRAMES_MAX);
	MUST(json_equal(hidden, bare));
}

static void check_tail(struct jsl_bytes line)
{
	char text[JSL_LOG_TAIL_TEXT_MAX];
	struct jsl_log_tail tail;

	jsl_log_tail_begin(&tail, "id", JSL_AWS_LATEST);
	for (int i = 0; i < 3; i++)
		jsl_log_tail_add(&tail, line);
	jsl_log_tail_end(&tail, UINT64_MAX, line.len, line.len, text);
	MUST(text[0] != '\0' && strlen(text) % 4 == 0);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	jsl_autofree char *copy = strndup((const char *)data, size);
	char *second = copy;
	const char *first = strsep(&second, "|");

	MUST(first != NULL);
	check_name(first, second);
	for (uint32_t status = 0; status <= JSL_STATUS_CHECKER_ERROR + 1; status++)
		check_failure(&(struct jsl_aws_failure){
			status, first, second, "id", 0, {data, size}});
	check_tail((struct jsl_bytes){data, size});
	return 0;
}
