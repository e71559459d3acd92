/* SPDX-License-Identifier: BSD-2-Clause */
/* test-tags: long-runner */
/* Preview features of Java: for the programs of the JDKs that allow them. */

#include "config.h"

#include <stdio.h>
#include <stdlib.h>

#include "runner/host/jdk.h"
#include "runner_fixture.h"
#include "../lib/suite.h"

/* A program with a preview feature of the Java version @major, or NULL. */
static const char *preview_of(int major)
{
	if (major >= 17 && major < 21)
		return "public class A { public static void main(String[] a) {"
		       " Object o = a.length; System.out.print(switch (o) {"
		       " case Integer i -> \"int \" + i; default -> \"other\"; }); } }";
	if (major == 21)
		return "public class A { public static void main(String[] a) {"
		       " int n = 0; for (String _ : a) n++;"
		       " System.out.print(\"int \" + n); } }";
	if (major >= 23 && major <= 26)
		return "public class A { public static void main(String[] a) {"
		       " System.out.print(a.length instanceof byte b ? \"int \" + b"
		       " : \"other\"); } }";
	return NULL;
}

START_TEST(preview_features_are_for_the_jdks_that_have_them)
{
	struct jsl_runner_opts opts = JSL_RUNNER_OPTS_INIT;
	struct jsl_runner_jdk_opts jdks[2] = {{.name = "plain"}, {.name = "preview"}};
	const bool preview[2] = {false, true};
	struct jsl_runner__jdk own = {0};
	const char *source;
	struct fixture f;

	ck_assert_int_eq(jsl_runner__jdk_find(&own, getenv("JSL_JAVA_HOME"), NULL, 0), 0);
	source = preview_of(atoi(own.version));
	if (source == NULL) {
		skip_test("no preview feature of Java %s is known here", own.version);
		return;
	}
	jdks[0].home = jdks[1].home = own.home;
	opts.jdks = jdks;
	opts.n_jdks = 2;
	opts.jdks_preview = preview;
	if (fixture_init_opts(&f, &opts)) {
		f.jdk = "preview";
		run(&f, source);
		ck_assert_msg(f.status == JSL_STATUS_OK, "%s %s", f.message, f.detail);
		ck_assert_str_eq(f.output, "int 1");
		ck_assert_uint_eq(f.n_diagnostics, 0);
		f.jdk = "plain"; /* the classes in memory are not used */
		run(&f, source);
		ck_assert_int_eq(f.status, JSL_STATUS_COMPILE_ERROR);
		f.jdk = NULL;
		run(&f, source);
		ck_assert_int_eq(f.status, JSL_STATUS_COMPILE_ERROR);
		fixture_deinit(&f);
	}
	jsl_runner__jdk_deinit(&own);
}
END_TEST

SUITE_MAIN("preview features", preview_features_are_for_the_jdks_that_have_them)
