/* SPDX-License-Identifier: BSD-2-Clause */
/* test-tags: ci */
/*
 * A healthy instance has no maximum age, wherever its code comes from. The runner's clock
 * is advanced past every timeout that the runner has.
 */

#include "config.h"

#include <sys/wait.h>

#include "../lib/fake_clock.h"
#include "../lib/suite.h"
#include "instance_fixture.h"
#include "remove_dir.h"
#include "runner/runner_int.h"

/* More than 2^32 milliseconds. */
enum { OLDEST_S = 100 * 86400 };

/* Both a handler and a server. It responds with the number of its calls. */
static const char counter[] = HANDLER_WITH(
	"int calls;"
	"public static void main(String[] args) throws IOException {"
	"HttpServer s = HttpServer.create(new java.net.InetSocketAddress(8080), 0);"
	"s.createContext(\"/\", new H()); s.start(); }",
	"Thread.sleep(0); answer = Integer.toString(++calls);");

/** Build a jar of `counter` in @dir. The runner trusts its name, a hash of zeros. */
static struct jsl_stored_file build_jar(const char *dir)
{
	char path[128], command[512];
	struct stat st;
	FILE *source;

	snprintf(path, sizeof(path), "%s/H.java", dir);
	source = fopen(path, "we");
	ck_assert_ptr_nonnull(source);
	ck_assert(fputs(counter, source) >= 0 && fclose(source) == 0);
	snprintf(path, sizeof(path), "%s/%064d", dir, 0);
	snprintf(command, sizeof(command),
		 "cd %s && javac H.java && jar cfe %s H H.class && chmod -R a+rX .", dir,
		 path);
	ck_assert_int_eq(system(command), 0);
	ck_assert_int_eq(stat(path, &st), 0);
	return (struct jsl_stored_file){.size = (uint64_t)st.st_size};
}

static void expect_long_life(const char *dir, const struct jsl_spec *spec)
{
	struct jsl_runner_opts opts = JSL_RUNNER_OPTS_INIT;
	struct instance t = {0};
	struct fixture f;

	opts.files_dir = dir;
	if (!fixture_init_opts(&f, &opts))
		return;
	instance_begin_spec(&t, &f, spec);
	wait_ready(&t);
	for (int pause_s = 1, calls = 1; pause_s < OLDEST_S; pause_s *= 2, calls++) {
		struct answer a;

		fake_clock_skip(pause_s);
		event_base_loop(f.base, EVLOOP_NONBLOCK);
		ck_assert_msg(!t.draining, "stopped after a pause of %d s", pause_s);
		a = get(&t, "/");
		ck_assert_msg(a.result.status == JSL_STATUS_OK,
			      "after a pause of %d s: %s", pause_s, a.message);
		ck_assert_int_eq(strtol(a.body, NULL, 10), calls);
	}
	jsl_instance_stop(t.i);
	expect_end(&t, JSL_STATUS_OK, "");
	jsl_instance_free(t.i);
	fixture_deinit(&f);
	fake_clock_reset();
}

/** The jar is a library if @spec has sources, and otherwise the program. */
static void expect_long_life_with_jar(struct jsl_spec spec)
{
	char dir[] = "/tmp/jsl-test.XXXXXX";
	struct jsl_stored_file jar;

	ck_assert_ptr_nonnull(mkdtemp(dir));
	jar = build_jar(dir);
	if (spec.n_sources > 0) {
		spec.jars = &jar;
		spec.n_jars = 1;
	} else {
		spec.archive = &jar;
	}
	expect_long_life(dir, &spec);
	remove_dir(dir);
}

static const struct jsl_bytes source_file = {counter, sizeof(counter) - 1};
static const struct jsl_spec from_source = {
	.sources = &source_file, .n_sources = 1, .handler = "H"};

START_TEST(a_handler_from_a_jar_stays_up)
{
	expect_long_life_with_jar((struct jsl_spec){.handler = "H"});
}
END_TEST

START_TEST(a_server_from_a_jar_stays_up)
{
	expect_long_life_with_jar((struct jsl_spec){.server = 1});
}
END_TEST

START_TEST(a_handler_with_a_library_stays_up)
{
	expect_long_life_with_jar(from_source);
}
END_TEST

START_TEST(a_handler_from_source_stays_up)
{
	expect_long_life(NULL, &from_source);
}
END_TEST

static bool is_checking(const struct jsl_runner *r)
{
	return jsl_container_of(r->bundles.all.next, struct jsl_runner__bundle, link)
		       ->check != NULL;
}

/* The second instance starts with a check of the jar that the first one has unpacked. */
START_TEST(the_runner_can_be_freed_while_it_checks_a_jar)
{
	struct jsl_runner_opts opts = JSL_RUNNER_OPTS_INIT;
	char dir[] = "/tmp/jsl-test.XXXXXX";
	struct instance first = {0}, second = {0};
	struct jsl_stored_file jar;
	const struct jsl_spec spec = {.handler = "H", .archive = &jar};
	struct fixture f;

	ck_assert_ptr_nonnull(mkdtemp(dir));
	jar = build_jar(dir);
	opts.files_dir = dir;
	if (fixture_init_opts(&f, &opts)) {
		instance_begin_spec(&first, &f, &spec);
		wait_ready(&first);
		instance_begin_spec(&second, &f, &spec);
		while (!is_checking(f.runner))
			turn(&f);
		jsl_instance_free(second.i);
		jsl_instance_free(first.i);
		fixture_deinit(&f);
		ck_assert_int_eq(waitpid(-1, NULL, WNOHANG), -1);
	}
	remove_dir(dir);
}
END_TEST

SUITE_MAIN("runner_uptime", a_handler_from_a_jar_stays_up, a_server_from_a_jar_stays_up,
	   a_handler_with_a_library_stays_up, a_handler_from_source_stays_up,
	   the_runner_can_be_freed_while_it_checks_a_jar)
