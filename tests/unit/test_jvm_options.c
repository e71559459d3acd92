/* SPDX-License-Identifier: BSD-2-Clause */
/* The allowlist for JVM options. */

#include "config.h"

#include <string.h>

#include "spec/jvm_options.h"
#include "base/util.h"
#include "../lib/suite.h"

START_TEST(allows_what_start_scripts_commonly_pass)
{
	static const char *const options[] = {
		"-Dx",
		"-Dgreeting=grüß dich - du",
		"-Dpattern=[*",
		"--add-opens=java.base/java.lang=ALL-UNNAMED",
		"--add-modules=jdk.incubator.vector",
		"--enable-preview",
		"--enable-native-access=ALL-UNNAMED",
		"--illegal-native-access=deny",
		"--enable-final-field-mutation=ALL-UNNAMED",
		"--illegal-final-field-mutation=allow",
		"-ea",
		"-ea:app...",
		"-Xss512k",
		"-javaagent:lib/my agent.jar=../a=b",
		"-XX:+UseParallelGC",
		"-XX:-TieredCompilation",
		"-XX:TieredStopAtLevel=1",
	};

	for (size_t i = 0; i < JSL_COUNT(options); i++)
		ck_assert_pstr_eq(jsl_jvm_option_refusal(options[i]), NULL);
}
END_TEST

START_TEST(refuses_other_options_with_a_remedy)
{
	static const char *const cases[][2] = {
		{"-Xmx1g", "--memory-mb"},
		{"-XX:MaxRAMPercentage=75", "--memory-mb"},
		{"-XX:MaxDirectMemorySize=9g", "--memory-mb"},
		{"@options", "argument files"},
		{"-cp", "--class-path"},
		{"-Djava.class.path=.", "--class-path"},
		{"-Djsl.classpath=x", "reserved"},
		{"--add-opens", "with ="},
		{"--add-opens java.base/java.io=ALL-UNNAMED", "with ="},
		{"-Xss1m -ea", "its own --jvm-option"},
		{"-Da=1 -Db=2", "its own --jvm-option"},
		{"-javaagent:", "--file"},
		{"-javaagent:/opt/agent.jar", "--file"},
		{"-javaagent:lib/../../agent.jar", "--file"},
		{"-javaagent:lib/..=x", "--file"},
		{"-Dx=a\nb", "printable"},
		{"-Dx=\xff", "UTF-8"},
		{"", "accepts"},
		{"-D", "accepts"},
		{"app.Main", "accepts"},
		{"-agentpath:x.so", "accepts"},
		{"-XX:OnError=ls", "accepts"},
		{"-XX:VMOptionsFile=x", "accepts"},
		{"-XX:Flags=x", "accepts"},
	};

	for (size_t i = 0; i < JSL_COUNT(cases); i++) {
		const char *why = jsl_jvm_option_refusal(cases[i][0]);

		ck_assert_msg(why != NULL && strstr(why, cases[i][1]) != NULL, "%s",
			      cases[i][0]);
	}
}
END_TEST

START_TEST(limits_the_length)
{
	char option[JSL_JVM_OPTION_MAX + 2] = "-";

	memset(option + 1, 'D', JSL_JVM_OPTION_MAX - 1);
	ck_assert_ptr_null(jsl_jvm_option_refusal(option));
	option[JSL_JVM_OPTION_MAX] = 'D';
	ck_assert_ptr_nonnull(jsl_jvm_option_refusal(option));
}
END_TEST

START_TEST(recognises_collectors_and_agents)
{
	size_t len = 0;

	ck_assert(jsl_jvm_option_is_collector("-XX:+UseSerialGC"));
	ck_assert(!jsl_jvm_option_is_collector("-XX:+DisableExplicitGC"));
	ck_assert_ptr_null(jsl_jvm_option_agent("-ea", &len));
	ck_assert_str_eq(jsl_jvm_option_agent("-javaagent:a.jar=b", &len), "a.jar=b");
	ck_assert_uint_eq(len, strlen("a.jar"));
}
END_TEST

SUITE_MAIN("JVM options", allows_what_start_scripts_commonly_pass,
	   refuses_other_options_with_a_remedy, limits_the_length,
	   recognises_collectors_and_agents)
