/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Reads the input as a frame of an instance, whose first byte is the type, and also as
 * its output. All that passes must be within the limits of jsl/instance.h.
 */

#include "config.h"

#include <string.h>

#include "fuzz.h"
#include "runner/instance/call_frame.h"
#include "runner/instance/dump.h"
#include "runner/instance/lines.h"
#include "runner/result/result.h"

static void check_answer(const struct jsl_runner__report *r)
{
	const char *headers = r->headers.data;
	size_t ends = 0;

	MUST(r->code == 0 || (r->code >= 100 && r->code <= 999));
	MUST(r->body.len <= JSL_ANSWER_BODY_MAX);
	for (size_t i = 0; i < r->headers.len; i++)
		ends += headers[i] == '\0';
	MUST(ends % 2 == 0 &&
	     (r->headers.len == 0 || headers[r->headers.len - 1] == '\0'));
}

static void check_failure(const struct jsl_runner__report *r)
{
	static const struct jsl_limits limits = JSL_LIMITS_INIT;
	struct jsl_runner__result res = {0};

	MUST(jsl_runner__result_call_failed(&res, r->outcome, r->message, "", &limits) ==
	     0);
	MUST(res.value.status != JSL_STATUS_OK && strchr(res.message, '\n') == NULL);
	jsl_runner__result_deinit(&res);
}

static void check_awaits(struct jsl_runner__reader fields)
{
	static const struct jsl_limits limits = JSL_LIMITS_INIT;
	struct jsl_runner__facts facts = {.jvm.stop = JSL_STOP_WALL};
	struct jsl_runner__result res = {0};

	jsl_runner__facts_awaits(&facts, fields);
	MUST(jsl_runner__result_ran(&res, &facts, &limits) == 0);
	MUST(res.value.status == JSL_STATUS_TIME_LIMIT);
	jsl_runner__result_deinit(&res);
}

static void check_dump(struct jsl_runner__lines *lines, struct jsl_bytes output)
{
	struct jsl_runner__dump *d = jsl_runner__dump_new(lines, 0);

	MUST(d != NULL);
	(void)jsl_runner__dump_add(d, output, 0);
	jsl_runner__dump_end(d, -1, 0);
	MUST(d->len <= JSL_THREAD_DUMP_BYTES_MAX && (d->err == 0) == (d->len > 0));
	free(d);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	struct jsl_runner__report r;
	struct jsl_runner__lines lines;
	struct jsl_runner__line *line;

	if (size == 0)
		return 0;
	check_awaits((struct jsl_runner__reader){data + 1, data + size});
	jsl_runner__lines_init(&lines);
	jsl_runner__lines_split(&lines, JSL_INSTANCE_STDOUT,
				(struct jsl_bytes){data, size}, 0);
	check_dump(&lines, (struct jsl_bytes){data, size});
	if (jsl_runner__report_read(
		    data[0], (struct jsl_runner__reader){data + 1, data + size}, &r)) {
		check_answer(&r);
		check_failure(&r);
		if (r.type == JSL_FRAME_LOG)
			jsl_runner__lines_add(&lines, r.stream, r.request_id, r.text, 0);
	}
	jsl_runner__lines_flush(&lines);
	while ((line = jsl_runner__lines_pop(&lines)) != NULL) {
		MUST(line->len <= JSL_INSTANCE_LINE_MAX);
		MUST(strpbrk(line->request_id, " \n") == NULL);
		free(line);
	}
	return 0;
}
