/* SPDX-License-Identifier: BSD-2-Clause */
/* test-tags: ci */
/* test-needs: restic */
/* The volume tasks that run restic, with and without a sandbox (V6). */

#include "config.h"

#include <limits.h>

#include "../lib/suite.h"
#include "base/which.h"
#include "task_fixture.h"

static struct jsl_volume_repository repository;
static char location[PATH_MAX], listed[256];
static int n_listed;

static void on_snapshot(void *arg, const struct jsl_volume_snapshot *s)
{
	(void)arg;
	n_listed++;
	snprintf(listed, sizeof(listed), "%s %s %llu %llu", s->id, s->tags,
		 (unsigned long long)s->time_ms, (unsigned long long)s->bytes);
}

static void ignore_end(void *arg, const struct jsl_volume_result *result)
{
	(void)arg;
	(void)result;
}

static void add_repository(void)
{
	static char *restic;

	restic = restic != NULL ? restic : jsl_which("restic");
	make_dir("repository");
	sh("echo sesame >password");
	snprintf(location, sizeof(location), "%s/work/repository", v.top);
	repository = (struct jsl_volume_repository)JSL_VOLUME_REPOSITORY_INIT;
	repository.restic = restic;
	repository.location = location;
	repository.password_file = "password";
	repository.host = "test";
	v.opts.repository = &repository;
	v.opts.on_snapshot = on_snapshot;
}

static bool is_skipped(const char *dir, uint64_t digest)
{
	v.opts.digest = digest;
	run_task(JSL_VOLUME_BACKUP, dir, NULL);
	v.opts.digest = 0;
	return v.snapshot[0] == '\0';
}

static void check_round_trip(enum volume_setup setup)
{
	char id[16], expected[256];
	uint64_t restored;

	add_repository();
	make_zoo("live");
	/* restic does not keep these two, or the times of the top directory. */
	sh("rm live/a/linked-link \"$(printf 'live/a/caf\\351')\"");
	/* It sets the mode before the attributes, which then takes a capability. */
	if (setup == UNSANDBOXED)
		sh("chmod -R u+w live/readonly");
	v.opts.tags = "red,green";
	v.opts.time_ms = 1700000000123;
	run_task(JSL_VOLUME_BACKUP, "live", NULL);
	strcpy(id, v.snapshot);
	snprintf(expected, sizeof(expected), "%s red,green 1700000000123 %llu", id,
		 (unsigned long long)v.result.bytes);
	ck_assert(v.result.is_new_repository);
	ck_assert(is_skipped("live", v.result.digest));
	run_task(JSL_VOLUME_LIST, NULL, NULL);
	ck_assert_str_eq(listed, expected);
	v.opts.snapshot = id;
	run_task(JSL_VOLUME_RESTORE, "mirror", NULL);
	restored = v.result.digest;
	sh("touch -r live mirror");
	expect_equal("live", "mirror");
	if (has_stamps())
		ck_assert(is_skipped("mirror", restored));
}

START_TEST(a_restore_has_every_kind_of_entry)
{
	in_each_setup(check_round_trip);
}
END_TEST

START_TEST(a_forgotten_snapshot_is_no_twin)
{
	char first[16], second[16], ids[64];
	uint64_t digest;

	if (!volume_set_up(AS_STARTED))
		return;
	add_repository();
	sh("head -c 1M /dev/urandom >live/file; echo kept >mirror/file");
	run_task(JSL_VOLUME_BACKUP, "live", NULL);
	strcpy(first, v.snapshot);
	digest = v.result.digest;
	v.opts.twin = first;
	ck_assert(is_skipped("live", digest));
	ck_assert(!is_skipped("mirror", digest) && !v.result.is_new_repository);
	strcpy(second, v.snapshot);

	snprintf(ids, sizeof(ids), "00000000,%s,11111111", first);
	v.opts.forget = ids;
	run_task(JSL_VOLUME_EXPIRE, NULL, NULL);
	sh("test $(du -sk --apparent-size repository/data/*/* | cut -f1 | sort -n | "
	   "tail -1) -lt 100");
	n_listed = 0;
	run_task(JSL_VOLUME_LIST, NULL, NULL);
	ck_assert(n_listed == 1 && strncmp(listed, second, strlen(second)) == 0);
	ck_assert(!is_skipped("live", digest));
	volume_tear_down();
}
END_TEST

START_TEST(bad_options_and_files_are_reported)
{
	struct jsl_volume_task *task;

	if (!volume_set_up(AS_STARTED))
		return;
	add_repository();
	start_task(JSL_VOLUME_LIST, NULL, NULL);
	expect_end(-ENOENT, "the repository does not exist");
	repository.environment_file = "variables";
	start_task(JSL_VOLUME_BACKUP, "live", NULL);
	expect_end(-ENOKEY, "cannot open the environment file");
	sh("printf '# S3\\nKEY secret\\n' >variables");
	start_task(JSL_VOLUME_BACKUP, "live", NULL);
	expect_end(-ENOKEY, "line 2 of the environment file");
	v.opts.kind = JSL_VOLUME_EXPIRE;
	v.opts.tags = "red"; /* it would keep nothing */
	v.opts.on_end = ignore_end;
	ck_assert_int_eq(jsl_volume_task_new(&task, v.f.runner, &v.opts), -EINVAL);
	v.opts.forget = "12345678,latest";
	ck_assert_int_eq(jsl_volume_task_new(&task, v.f.runner, &v.opts), -EINVAL);
	volume_tear_down();
}
END_TEST

SUITE_MAIN("volume_snapshots", a_restore_has_every_kind_of_entry,
	   a_forgotten_snapshot_is_no_twin, bad_options_and_files_are_reported)
