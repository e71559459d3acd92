/* SPDX-License-Identifier: BSD-2-Clause */
/* test-tags: long-runner */
/* Jars that all programs can use. The tests make them with the JDK of this machine. */

#include "config.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/util.h"
#include "runner/host/jdk.h"
#include "runner_fixture.h"
#include "../lib/suite.h"

#define SAY "public class A { public static void main(String[] a) throws Exception {"

static char dir[] = "/tmp/jsl-test-XXXXXX";

__attribute__((format(printf, 1, 2))) static void shell(const char *fmt, ...)
{
	char command[1024];
	va_list ap;

	va_start(ap, fmt);
	vsnprintf(command, sizeof(command), fmt, ap);
	va_end(ap);
	ck_assert_msg(system(command) == 0, "%s", command);
}

/* Make DIR/@name/lib.jar, whose class @name.Lib says @text. */
static void make_jar(const char *name, const char *text)
{
	struct jsl_runner__jdk jdk = {0};

	ck_assert_int_eq(jsl_runner__jdk_find(&jdk, NULL, NULL, 0), 0);
	shell("cd %s && mkdir -p %s && cat >%s/Lib.java <<'END'\n"
	      "package %s; public class Lib {\n"
	      "public static final String TEXT = \"%s\";\n"
	      "public static Object make(String type) throws Exception {\n"
	      "return Class.forName(type).getConstructor().newInstance(); } }\nEND",
	      dir, name, name, name, text);
	shell("cd %s && %s/bin/javac %s/Lib.java && "
	      "%s/bin/jar --create --file %s/new %s/Lib.class && mv %s/new %s/lib.jar",
	      dir, jdk.home, name, jdk.home, name, name, name, name);
	jsl_runner__jdk_deinit(&jdk);
}

static void begin(void)
{
	ck_assert_ptr_nonnull(mkdtemp(dir));
	ck_assert_int_eq(chmod(dir, 0755), 0);
}

static void end(void)
{
	shell("rm -r %s", dir);
}

static void say(struct fixture *f, const char *source, const char *expected)
{
	run(f, source);
	ck_assert_msg(f->status == JSL_STATUS_OK, "%s %s%s", f->message, f->detail,
		      f->error_output);
	ck_assert_str_eq(f->output, expected);
}

START_TEST(programs_use_all_jars_and_jars_find_the_program)
{
	char one[64], two[64];
	const char *const jars[] = {one, two};
	struct jsl_runner_opts opts = JSL_RUNNER_OPTS_INIT;
	struct fixture f;

	begin();
	make_jar("one", "1");
	make_jar("two", "2");
	snprintf(one, sizeof(one), "%s/one/lib.jar", dir);
	snprintf(two, sizeof(two), "%s/two/lib.jar", dir);
	opts.classpath = jars;
	opts.n_classpath = 2;
	if (fixture_init_opts(&f, &opts)) {
		say(&f, SAY "System.out.print(one.Lib.TEXT + two.Lib.TEXT); } }", "12");
		say(&f,
		    SAY "System.out.print(one.Lib.make(\"A\")); }"
			" public String toString() { return \"found\"; } }",
		    "found");
		say(&f,
		    SAY "var jar = new java.io.File(one.Lib.class.getProtectionDomain()"
			".getCodeSource().getLocation().getPath());"
			"System.out.print(jar + \" \" + jar.canWrite() + jar.delete()); "
			"} }",
		    "/jsl/lib/0/lib.jar falsefalse");
		fixture_deinit(&f);
	}
	end();
}
END_TEST

/* The classes of the same program are compiled anew, because a constant has changed. */
START_TEST(a_jar_may_be_replaced)
{
	static const char source[] = SAY "System.out.print(one.Lib.TEXT); } }";
	char path[64];
	const char *const jars[] = {path};
	struct jsl_runner_opts opts = JSL_RUNNER_OPTS_INIT;
	struct fixture f;

	begin();
	make_jar("one", "old");
	snprintf(path, sizeof(path), "%s/one/lib.jar", dir);
	opts.classpath = jars;
	opts.n_classpath = 1;
	opts.slots = 1;
	if (fixture_init_opts(&f, &opts)) {
		say(&f, source, "old");
		make_jar("one", "new");
		run(&f, "class B { }"); /* starts a JVM, so the runner looks */
		say(&f, source, "new");
		fixture_deinit(&f);
	}
	end();
}
END_TEST

/* The jar of the processor has in.A. It only names up.x.P, whose annotation is in another
 * jar. */
static void make_processor_jars(void)
{
	struct jsl_runner__jdk jdk = {0};

	ck_assert_int_eq(jsl_runner__jdk_find(&jdk, NULL, NULL, 0), 0);
	shell("cd %s && mkdir -p in up far META-INF/services && for p in in up far; do"
	      " echo \"package $p; public @interface A { }\" >$p/A.java; done &&"
	      " echo 'package in; public class C { }' >in/C.java &&"
	      " echo 'up.x.P # far.x.P' "
	      ">META-INF/services/javax.annotation.processing.Processor &&"
	      " %s/bin/javac -proc:none */*.java && %s/bin/jar cf tool.jar in/*.class "
	      "META-INF &&"
	      " %s/bin/jar cf api.jar up/A.class far/A.class",
	      dir, jdk.home, jdk.home, jdk.home);
	jsl_runner__jdk_deinit(&jdk);
}

START_TEST(only_an_annotation_of_a_processor_gets_a_warning)
{
	static const struct {
		const char *source;
		size_t warnings;
	} rows[] = {
		{"@in.A class B { @in.A int i; }", 1},
		{"import in.A; @A class B { }", 1},
		{"import up.*; class B { void f(@A int i) { } }", 1},
		{"import in.*; @Deprecated class B { C c; }", 0},
		{"import in.*; import far.A; @A class B { }", 0},
	};
	char tool[64], api[64];
	const char *const jars[] = {tool, api};
	struct jsl_runner_opts opts = JSL_RUNNER_OPTS_INIT;
	struct fixture f;

	begin();
	make_processor_jars();
	snprintf(tool, sizeof(tool), "%s/tool.jar", dir);
	snprintf(api, sizeof(api), "%s/api.jar", dir);
	opts.classpath = jars;
	opts.n_classpath = 2;
	if (fixture_init_opts(&f, &opts)) {
		f.compile_only = 1;
		for (size_t i = 0; i < JSL_COUNT(rows); i++) {
			run(&f, rows[i].source);
			ck_assert_msg(f.status == JSL_STATUS_OK &&
					      f.n_diagnostics == rows[i].warnings,
				      "%s", rows[i].source);
		}
		run(&f, "@in.A class B { int i = made(); }");
		ck_assert_pstr_eq(strtok(f.detail, "\n"),
				  "B.java:1: warning: jsl runs no annotation processors, "
				  "so tool.jar generates no code for @in.A");
		fixture_deinit(&f);
	}
	end();
}
END_TEST

/* jsl_runner_new() refuses the jar @path with @err and an error that has @words. */
static void refuse(const char *path, int err, const char *words)
{
	struct jsl_runner_opts opts = JSL_RUNNER_OPTS_INIT;
	char errmsg[512] = "";
	struct jsl_runner *r;

	opts.base = event_base_new();
	opts.classpath = &path;
	opts.n_classpath = 1;
	ck_assert_int_eq(jsl_runner_new(&r, &opts, errmsg, sizeof(errmsg)), err);
	ck_assert_msg(strstr(errmsg, path) != NULL, "%s", errmsg);
	ck_assert_msg(strstr(errmsg, words) != NULL, "%s", errmsg);
	event_base_free(opts.base);
}

START_TEST(a_bad_jar_is_refused_by_name)
{
	char path[64];

	begin();
	refuse("lib.jar", -EINVAL, "is not an absolute path");
	refuse("/a.jar:/b.jar", -EINVAL, "give each jar as a value of its own");
	snprintf(path, sizeof(path), "%s/lib.jar", dir);
	refuse(path, -ENOENT, "cannot be read: No such file");
	refuse(dir, -EINVAL, "is not a jar");
	shell("echo 'this is a text and has more than 22 bytes' >%s", path);
	refuse(path, -EINVAL, "is not a jar");
	make_jar("one", "1");
	shell("head -c 200 %s/one/lib.jar >%s", dir, path);
	refuse(path, -EINVAL, "is not a jar, or not complete");
	shell("cp %s/one/lib.jar %s", dir, path);
	ck_assert_int_eq(chmod(path, 0), 0);
	refuse(path, -EACCES, "cannot be read by the user who runs programs");
	ck_assert_int_eq(chmod(path, 0444), 0);
	if (geteuid() == 0) {
		ck_assert_int_eq(chmod(dir, 0700), 0);
		refuse(path, -EACCES, "(nobody): give this user access");
	}
	end();
}
END_TEST

SUITE_MAIN("class path of a runner", programs_use_all_jars_and_jars_find_the_program,
	   a_jar_may_be_replaced, only_an_annotation_of_a_processor_gets_a_warning,
	   a_bad_jar_is_refused_by_name)
