/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The parts of Lambda's API without I/O: names, failures and the tail of a log.
 */

#include "config.h"

#include <inttypes.h>
#include <openssl/evp.h>
#include <stdio.h>
#include <string.h>

#include "app/gateway/aws/failure.h"
#include "app/gateway/aws/log_tail.h"
#include "app/gateway/aws/names.h"
#include "base/cleanup.h"
#include "../lib/suite.h"

static const struct {
	const char *text, *qualifier, *expected;
} rows[] = {
	{"f", NULL, "f@0"},
	{"f.g-h_1:3", NULL, "f.g-h_1@3"},
	{"f", "3", "f@3"},
	{"f:3", "3", "f@3"},
	{"f:$LATEST", NULL, "f@0"},
	{"f", "$LATEST.PUBLISHED", "f@0"},
	{"function:f", NULL, "f@0"},
	{"function:f:3", NULL, "f@3"},
	{"123456789012:function:f", NULL, "f@0"},
	{"eu-west-1:123456789012:function:f:3", NULL, "f@3"},
	{"arn:aws-cn:lambda:cn-north-1:123456789012:function:f", "3", "f@3"},
	{JSL_AWS_ARN "f:3", NULL, "f@3"},
	{"function", NULL, "function@0"},
	{"function:3", NULL, "function@3"},
	{JSL_AWS_ARN "function:3", NULL, "function@3"},
	{"my-func-1:3", NULL, "my-func-1@3"},
	{"_f", NULL, "404"},
	{"f:prod", NULL, "f@prod"},
	{"f", "prod", "f@prod"},
	{JSL_AWS_ARN "f:v1.2", "v1.2", "f@v1.2"},
	{"function:f:prod", NULL, "f@prod"},
	{"function", "prod", "function@prod"},
	{"f:prod", "test", "400"},
	{"f:1st", NULL, "404"},
	{"f:0", NULL, "404"},
	{"f", "9223372036854775808", "404"},
	{"", NULL, "400"},
	{"f:", NULL, "400"},
	{"f@3", NULL, "400"},
	{"f:3", "4", "400"},
	{"f:3:4", NULL, "400"},
	{"arn:aws:s3:us-east-1:123456789012:function:f", NULL, "400"},
	{"arn:aws:lambda:us-east-1:123456789012:layer:f", NULL, "400"},
	{JSL_AWS_ARN "f:3:4", NULL, "400"},
};

START_TEST(reads_each_spelling_of_a_name)
{
	for (size_t i = 0; i < JSL_COUNT(rows); i++) {
		struct jsl_aws_name name;
		const struct jsl_http_pass *refusal =
			jsl_aws_name_parse(rows[i].text, rows[i].qualifier, &name);
		char got[160];

		if (refusal != NULL)
			snprintf(got, sizeof(got), "%d", refusal->status);
		else if (jsl_qualifier_alias(&name.qualifier) != NULL)
			snprintf(got, sizeof(got), "%s@%s", name.name,
				 name.qualifier.alias);
		else
			snprintf(got, sizeof(got), "%s@%" PRIu64, name.name,
				 name.qualifier.version);
		ck_assert_msg(strcmp(got, rows[i].expected) == 0, "%s gives %s",
			      rows[i].text, got);
	}
}
END_TEST

/* In @expected, ' stands for ". */
static void check_failure(uint32_t status, const char *message, const char *trace,
			  const char *expected)
{
	const char *printed = "Exception in thread \"main\" a.Old\n"
			      "Exception in thread \"main\" a.New: x\n\tat P.main()\n";
	const struct jsl_aws_failure f = {status, message, trace,
					  "ID",	  3004000, {printed, strlen(printed)}};
	json_auto_t *o = jsl_aws_failure_json(&f);
	jsl_autofree char *text = json_dumps(o, JSON_COMPACT);

	ck_assert_ptr_nonnull(text);
	for (char *at = text; (at = strchr(at, '"')) != NULL;)
		*at = '\'';
	ck_assert_str_eq(text, expected);
}

START_TEST(describes_the_first_exception)
{
	const uint32_t threw = JSL_STATUS_EXCEPTION;

	check_failure(threw, "Uncaught exception",
		      "a.E: x: y\nz\n\tat a.H.f(H.java:2)\n\tat a.H.g(H.java:5)\n"
		      "Caused by: a.F\n\tat a.H.h(H.java:9)\n",
		      "{'errorMessage':'x: y\\nz','errorType':'a.E',"
		      "'stackTrace':['a.H.f(H.java:2)','a.H.g(H.java:5)']}");
	check_failure(
		threw, "Uncaught exception", "",
		"{'errorMessage':'x','errorType':'a.New','stackTrace':['P.main()']}");
	check_failure(threw, "Uncaught exception: a.E$F", "a.E$F\n",
		      "{'errorMessage':'a.E$F','errorType':'a.E$F','stackTrace':[]}");
	check_failure(threw, "Uncaught exception: a.E",
		      "a.E: bad JSON\nCaused by: a.F\n\tat a.H.h(H.java:9)\n",
		      "{'errorMessage':'bad JSON','errorType':'a.E','stackTrace':[]}");
	check_failure(threw, "Uncaught exception: a.E", "Sorry: no\n",
		      "{'errorMessage':'Sorry: no','errorType':'a.E','stackTrace':[]}");
	check_failure(threw, "Uncaught exception", "it is \xff\n",
		      "{'errorMessage':'it is \xef\xbf\xbd',"
		      "'errorType':'java.lang.Throwable','stackTrace':[]}");
	check_failure(
		JSL_STATUS_MEMORY_LIMIT, "Memory", "a.Oom: heap\n\tat H.f()\n",
		"{'errorMessage':'heap','errorType':'a.Oom','stackTrace':['H.f()']}");
}
END_TEST

START_TEST(gives_other_failures_the_types_of_lambda)
{
	check_failure(JSL_STATUS_TIME_LIMIT, "Late", "Reached: wall time 3004 ms\n",
		      "{'errorMessage':'RequestId: ID Error: Late. Task timed out after "
		      "3.00 seconds','errorType':'Sandbox.Timedout'}");
	check_failure(JSL_STATUS_NONZERO_EXIT, "Code 3", "",
		      "{'errorMessage':'RequestId: ID Error: Runtime exited: Code 3',"
		      "'errorType':'Runtime.ExitError'}");
	check_failure(JSL_STATUS_OUTPUT_LIMIT, "Long", NULL,
		      "{'errorMessage':'RequestId: ID Error: Long',"
		      "'errorType':'Function.ResponseSizeTooLarge'}");
	check_failure(
		0, "Gone", NULL,
		"{'errorMessage':'RequestId: ID Error: Gone','errorType':'jsl.lost'}");
	check_failure(JSL_STATUS_EXCEPTION, NULL, "a.E: secret\n\tat H.f()\n",
		      "{'errorMessage':'RequestId: ID Error: the function ended with the "
		      "status exception','errorType':'jsl.exception'}");
}
END_TEST

START_TEST(a_tail_has_the_lines_of_lambda)
{
	char text[JSL_LOG_TAIL_TEXT_MAX], plain[JSL_LOG_TAIL_TEXT_MAX] = "";
	struct jsl_log_tail tail;

	jsl_log_tail_begin(&tail, "ID", "3");
	jsl_log_tail_add(&tail, (struct jsl_bytes){"a", 1});
	jsl_log_tail_add(&tail, (struct jsl_bytes){NULL, 0});
	jsl_log_tail_add(&tail, (struct jsl_bytes){"b\n", 2});
	jsl_log_tail_end(&tail, 1500, 80000, 0, text);
	EVP_DecodeBlock((unsigned char *)plain, (unsigned char *)text, (int)strlen(text));
	ck_assert_str_eq(plain, "START RequestId: ID Version: 3\na\n\nb\n"
				"END RequestId: ID\nREPORT RequestId: ID\t"
				"Duration: 1.50 ms\tInit Duration: 80.00 ms\t\n");
}
END_TEST

START_TEST(a_tail_reports_a_wake_as_a_restore)
{
	char text[JSL_LOG_TAIL_TEXT_MAX], plain[JSL_LOG_TAIL_TEXT_MAX] = "";
	struct jsl_log_tail tail;

	jsl_log_tail_begin(&tail, "ID", "3");
	jsl_log_tail_end(&tail, 1500, 0, 90000, text);
	EVP_DecodeBlock((unsigned char *)plain, (unsigned char *)text, (int)strlen(text));
	ck_assert_ptr_nonnull(strstr(plain, "1.50 ms\tRestore Duration: 90.00 ms\t\n"));
}
END_TEST

SUITE_MAIN("aws", reads_each_spelling_of_a_name, describes_the_first_exception,
	   gives_other_failures_the_types_of_lambda, a_tail_has_the_lines_of_lambda,
	   a_tail_reports_a_wake_as_a_restore)
