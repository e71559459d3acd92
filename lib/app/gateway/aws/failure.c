/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Failures in Lambda's words; see failure.h. A trace is the text of printStackTrace().
 * Like Lambda's runtime, this describes its first exception and leaves out the causes.
 */

#include "config.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

#include "app/gateway/aws/failure.h"
#include "app/gateway/render/json.h"
#include "base/cleanup.h"
#include "base/util.h"

#define FRAME	 "\n\tat "
#define IN_MAIN	 "Exception in thread \"main\" "
#define UNCAUGHT "Uncaught exception: " /* the runner's message; the class follows */

/* ---- exceptions ---- */

/* The length of the name of a class at the start of @text. */
static size_t class_len(const char *text)
{
	const unsigned char *p = (const unsigned char *)text;

	while (isalnum(*p) || *p >= 0x80 || *p == '.' || *p == '_' || *p == '$')
		p++;
	return (size_t)((const char *)p - text);
}

/* The text of the first exception, which may have several lines. */
static struct jsl_bytes headline(const char *trace)
{
	static const char *const ends[] = {FRAME, "\nCaused by: ", "\n\tSuppressed: "};
	size_t len = strlen(trace);

	len -= len > 0 && trace[len - 1] == '\n';
	for (size_t i = 0; i < JSL_COUNT(ends); i++) {
		const char *end = strstr(trace, ends[i]);

		if (end != NULL)
			len = jsl_min(len, (size_t)(end - trace));
	}
	return (struct jsl_bytes){trace, len};
}

static json_t *frames_json(const char *text)
{
	json_t *array = json_array();

	for (size_t n = 0;
	     n < JSL_AWS_FRAMES_MAX && strncmp(text, FRAME, strlen(FRAME)) == 0; n++) {
		struct jsl_bytes frame;

		text += strlen(FRAME);
		frame = (struct jsl_bytes){text, strcspn(text, "\n")};
		jsl_json_append(&array, jsl_json_bytes(frame));
		text += frame.len;
	}
	return array;
}

/* A class may override toString(), so the name in the runner's message comes first. */
static struct jsl_bytes class_of(const struct jsl_aws_failure *f)
{
	const char *name = strncmp(f->message, UNCAUGHT, strlen(UNCAUGHT)) == 0
				   ? f->message + strlen(UNCAUGHT)
				   : f->trace;
	size_t len = class_len(name);

	if (len == 0 || strchr(":\n", name[len]) == NULL)
		return (struct jsl_bytes){"java.lang.Throwable",
					  strlen("java.lang.Throwable")};
	return (struct jsl_bytes){name, len};
}

/* Without a message, the name of the class stands for it. */
static json_t *exception_json(const struct jsl_aws_failure *f)
{
	struct jsl_bytes type = class_of(f), head = headline(f->trace), text = head;
	size_t skip = type.len + strlen(": ");

	if (head.len >= skip && memcmp(f->trace, type.data, type.len) == 0 &&
	    memcmp(f->trace + type.len, ": ", 2) == 0)
		text = (struct jsl_bytes){f->trace + skip, head.len - skip};
	return json_pack("{s:o,s:o,s:o}", "errorMessage", jsl_json_bytes(text),
			 "errorType", jsl_json_bytes(type), "stackTrace",
			 frames_json(f->trace + head.len));
}

/* A limit may have ended the call by an exception. Otherwise its detail is no trace. */
static bool has_exception(const struct jsl_aws_failure *f)
{
	if (f->message == NULL || f->trace == NULL || f->trace[0] == '\0')
		return false;
	return f->status == JSL_STATUS_EXCEPTION || strstr(f->trace, FRAME) != NULL;
}

/* The last trace of main() in @output (given), or NULL. */
static char *trace_of_main(struct jsl_bytes output)
{
	const char *text = output.data;
	size_t n = strlen(IN_MAIN);

	for (size_t at = output.len; at >= n; at--)
		if (memcmp(text + at - n, IN_MAIN, n) == 0)
			return strndup(text + at, output.len - at);
	return NULL;
}

/* ---- other failures ---- */

static json_t *type_json(uint32_t status)
{
	switch (status) {
	case 0: return json_string("jsl.lost");
	case JSL_STATUS_TIME_LIMIT: return json_string("Sandbox.Timedout");
	case JSL_STATUS_NONZERO_EXIT:
	case JSL_STATUS_SIGNAL: return json_string("Runtime.ExitError");
	case JSL_STATUS_MEMORY_LIMIT: return json_string("Runtime.OutOfMemory");
	case JSL_STATUS_OUTPUT_LIMIT: return json_string("Function.ResponseSizeTooLarge");
	default: return json_sprintf("jsl.%s", jsl_store_status_str(status));
	}
}

/* Programs look for Lambda's words about a timeout and an exit. */
static json_t *message_json(const struct jsl_aws_failure *f)
{
	json_auto_t *cause =
		f->message != NULL && f->message[0] != '\0'
			? jsl_json_text(f->message)
			: json_sprintf("the function ended with the status %s",
				       jsl_store_status_str(f->status));
	const char *text = json_string_value(cause);

	if (text == NULL)
		return NULL;
	switch (f->status) {
	case JSL_STATUS_TIME_LIMIT:
		return json_sprintf(
			"RequestId: %s Error: %s. Task timed out after %.2f seconds",
			f->request_id, text, (double)f->run_us / 1e6);
	case JSL_STATUS_NONZERO_EXIT:
	case JSL_STATUS_SIGNAL:
		return json_sprintf("RequestId: %s Error: Runtime exited: %s",
				    f->request_id, text);
	default: return json_sprintf("RequestId: %s Error: %s", f->request_id, text);
	}
}

json_t *jsl_aws_failure_json(const struct jsl_aws_failure *f)
{
	jsl_autofree char *printed =
		f->status == JSL_STATUS_EXCEPTION && !has_exception(f)
			? trace_of_main(f->error_output)
			: NULL;
	struct jsl_aws_failure whole = *f;

	if (printed != NULL)
		whole.trace = printed;
	if (has_exception(&whole))
		return exception_json(&whole);
	return json_pack("{s:o,s:o}", "errorMessage", message_json(f), "errorType",
			 type_json(f->status));
}
