/* SPDX-License-Identifier: BSD-2-Clause */
/* test-tags: ci */
/*
 * The refusals of AppArmor on Ubuntu name their cause and the remedy. They are emulated:
 * a script says what bwrap says there, and files take the place of the kernel's.
 */

#include "config.h"

#include "fake_bwrap.h"
#include "runner/runner_int.h"
#include "runner/sandbox/apparmor.h"
#include "runner_fixture.h"
#include "../lib/suite.h"

#define SYSCTL	"/proc/sys/kernel/apparmor_restrict_unprivileged_userns"
#define ENABLED "/sys/module/apparmor/parameters/enabled"
#define PROFILE "/etc/apparmor.d/bwrap-userns-restrict"
#define REMEDY	"load the profile of jsl: apparmor_parser -r /etc/apparmor.d/jsl)"

/** Write @text to @path below @root, with all its directories. */
static void put(const char *root, const char *path, const char *text)
{
	char full[256];
	FILE *file;

	snprintf(full, sizeof(full), "%s%s", root, path);
	for (char *slash = strchr(full + strlen(root) + 1, '/'); slash != NULL;
	     slash = strchr(slash + 1, '/')) {
		*slash = '\0';
		(void)mkdir(full, 0755);
		*slash = '/';
	}
	file = fopen(full, "we");
	ck_assert_ptr_nonnull(file);
	fputs(text, file);
	ck_assert_int_eq(fclose(file), 0);
}

/** Remove what put() made. */
static void take(const char *root, const char *path)
{
	char full[256];

	snprintf(full, sizeof(full), "%s%s", root, path);
	(void)unlink(full);
	for (char *slash = strrchr(full, '/'); slash > full + strlen(root);
	     slash = strrchr(full, '/')) {
		*slash = '\0';
		(void)rmdir(full);
	}
}

START_TEST(only_a_refusal_where_apparmor_restricts_is_explained)
{
	char root[] = "/tmp/jsl-test-XXXXXX";
	const char *refused = "Operation not permitted";

	ck_assert_ptr_nonnull(mkdtemp(root));
	ck_assert_str_eq(jsl_runner__apparmor_hint(root, refused), "");
	put(root, SYSCTL, "0\n");
	put(root, ENABLED, "Y\n");
	ck_assert_str_eq(jsl_runner__apparmor_hint(root, refused), "");
	put(root, PROFILE, "");
	ck_assert_str_eq(jsl_runner__apparmor_hint(root, refused),
			 " (AppArmor's profile of bwrap denies capabilities; " REMEDY);
	put(root, SYSCTL, "1\n");
	ck_assert_str_eq(jsl_runner__apparmor_hint(root, refused),
			 " (AppArmor restricts user namespaces; " REMEDY);
	ck_assert_str_eq(jsl_runner__apparmor_hint(root, "No space left on device"), "");
	take(root, SYSCTL);
	take(root, ENABLED);
	take(root, PROFILE);
	rmdir(root);
}
END_TEST

START_TEST(failed_start_tells_the_remedy)
{
	struct jsl_runner_opts opts = JSL_RUNNER_OPTS_INIT;
	struct copies c;
	struct fixture f;

	copies_init(&c, 0755);
	fake_bwrap_init(&c, "echo 'bwrap: setting up uid map: Permission denied' >&2\n"
			    "exit 1");
	put(c.dir, SYSCTL, "1\n");
	opts.slots = 1;
	if (fixture_init_opts(&f, &opts)) {
		f.runner->pool.fitness.apparmor_root = c.dir;
		run(&f, "public class M { public static void main(String[] a) { } }");
		ck_assert_int_eq(f.status, JSL_STATUS_NO_SANDBOX);
		ck_assert_str_eq(f.message,
				 "No sandbox: bwrap: setting up uid map: Permission "
				 "denied (AppArmor restricts user namespaces; " REMEDY);
		fixture_deinit(&f);
	}
	take(c.dir, SYSCTL);
	fake_bwrap_deinit(&c);
	copies_deinit(&c);
}
END_TEST

SUITE_MAIN("runner apparmor", only_a_refusal_where_apparmor_restricts_is_explained,
	   failed_start_tells_the_remedy)
