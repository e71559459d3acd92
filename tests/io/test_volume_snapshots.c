/* SPDX-License-Identifier: BSD-2-Clause */
/* test-tags: ci */
/* test-needs: restic */
/* The volume tasks that run restic, with and without a sandbox (V6). */

#include "config.h"

#include <limits.h>

#include "../lib/suite.h"
#include "base/which.h"
#include "task_fixture.h"

#define RESTIC "home/restic -q --no-cache -r repository -p password"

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

/** A test that is not about init need not wait for scrypt in each command. */
static void add_cheap_repository(void)
{
	add_repository();
	ck_assert_int_eq(
		system("python3 -B "
		       "\"$JSL_SRC\"/tests/integration/volumes/cheap_repository.py "
		       "repository sesame && chown -R --reference=repository repository"),
		0);
}

/** Run the shell code @before in place of restic. It may end with: exec restic "$@" */
static void wrap_restic(const char *before)
{
	static char home[PATH_MAX], wrapper[PATH_MAX];

	if (repository.restic != wrapper)
		sh("mkdir home; cp %s home/restic", repository.restic);
	sh("cat >wrapper <<'END'\n#!/bin/sh\nPATH=$HOME:$PATH\n%s\nEND\nchmod +x wrapper",
	   before);
	snprintf(home, sizeof(home), "%s/work/home", v.top);
	snprintf(wrapper, sizeof(wrapper), "%s/work/wrapper", v.top);
	repository.credentials_dir = home;
	repository.restic = wrapper;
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

/* The islands of data are closer together than restic's chunks are long. */
static void check_holes(enum volume_setup setup)
{
	char id[16];

	(void)setup;
	add_cheap_repository();
	sh("cd -P live; for at in $(seq 1 300001 9000000); do\n"
	   "  head -c 5000 /dev/urandom |\n"
	   "  dd of=islands bs=5000 seek=$at oflag=seek_bytes status=none; done\n"
	   "truncate -s 60000001 islands hole; ln islands again; chmod 400 islands");
	run_task(JSL_VOLUME_BACKUP, "live", NULL);
	strcpy(id, v.snapshot);
	v.opts.snapshot = id;
	v.opts.max_bytes = 1 << 20;
	run_task(JSL_VOLUME_RESTORE, "mirror", NULL);
	sh("touch -r live mirror; test $(stat -c %%b mirror/hole) = 0");
	expect_equal("live", "mirror");
}

START_TEST(a_restore_keeps_holes)
{
	in_each_setup(check_holes);
}
END_TEST

START_TEST(a_restore_limits_the_apparent_size)
{
	if (!volume_set_up(AS_STARTED))
		return;
	add_repository();
	wrap_restic("truncate -s 17G /volume/map");
	v.opts.snapshot = "12345678";
	v.opts.max_bytes = 1 << 20;
	start_task(JSL_VOLUME_RESTORE, "mirror", NULL);
	expect_end(-EDQUOT, "holes in 'map'");
	make_dir("mirror");
	v.opts.max_bytes = 544 << 20;
	run_task(JSL_VOLUME_RESTORE, "mirror", NULL);
	volume_tear_down();
}
END_TEST

/* restic 0.17 and later refuse to create a repository beside a key. */
START_TEST(an_interrupted_init_is_repeated_in_a_subdirectory)
{
	if (!volume_set_up(AS_STARTED))
		return;
	add_repository();
	wrap_restic("case \"$*\" in *init*) if [ -e $RESTIC_REPOSITORY/keys ]; then\n"
		    "echo Fatal: repository already contains keys >&2; exit 1; fi; esac\n"
		    "exec restic \"$@\"");
	sh("mkdir -p repository/keys repository/retry/keys; : >repository/keys/$(printf "
	   "%%064d 1)");
	start_task(JSL_VOLUME_BACKUP, "live", NULL);
	expect_end(-EBADMSG, "has keys, but no file 'config'");
	sh("rm -r repository/retry");
	run_task(JSL_VOLUME_BACKUP, "live", NULL);
	sh("test -e repository/keys/0*1; test -e repository/retry/snapshots/%s*",
	   v.snapshot);
	n_listed = 0;
	run_task(JSL_VOLUME_LIST, NULL, NULL);
	ck_assert_int_eq(n_listed, 1);
	volume_tear_down();
}
END_TEST

/** Leave the key of an interrupted init in @dir, with an id that begins with @digit. */
static void init_and_take_key(const char *dir, char digit)
{
	sh("rm -f repository/config; " RESTIC " init >/dev/null; mkdir %s\n"
	   "cat repository/keys/* >key; rm -f repository/keys/*\n"
	   "until id=$(sha256sum <key | grep -o '^%c[0-9a-f]*'); do echo >>key; done\n"
	   "mv key %s/$id",
	   dir, digit, dir);
}

/* restic 0.14 adds a second key. The wrapper makes it try the stray one first. */
START_TEST(a_stray_key_is_passed_over_and_removed_only_without_data)
{
	if (!volume_set_up(AS_STARTED))
		return;
	add_repository();
	wrap_restic("RESTIC_KEY_HINT=${RESTIC_KEY_HINT:-1} exec restic \"$@\"");
	init_and_take_key("stray", '1');
	init_and_take_key("right", '0');
	sh("cp stray/* right/* repository/keys; cp password original; echo other "
	   ">password");
	start_task(JSL_VOLUME_BACKUP, "live", NULL);
	expect_end(-EKEYREJECTED, "the password does not open");
	sh("test -e repository/keys/1*; cp original password");
	run_task(JSL_VOLUME_BACKUP, "live", NULL);
	sh("test ! -e repository/keys/1*; cp stray/* repository/keys");
	run_task(JSL_VOLUME_BACKUP, "live", NULL);
	sh("test -e repository/keys/1*; rm -f repository/snapshots/*");
	run_task(JSL_VOLUME_VERIFY, NULL, NULL);
	sh("test -e repository/keys/1*");
	volume_tear_down();
}
END_TEST

START_TEST(owners_do_not_matter_and_each_stored_path_can_be_restored)
{
	char id[16];

	if (!volume_set_up(AS_STARTED))
		return;
	add_cheap_repository();
	wrap_restic("exec restic \"$@\"");
	/* 20 directories and a file make 4087 bytes, and "/volume/" has 8. */
	sh("cd -P live; dir=$(printf '%%0200d/' $(seq 20)); mkdir -p $dir\n"
	   "echo deep >$dir$(printf %%067d 1); : >$dir$(printf %%068d 1)");
	start_task(JSL_VOLUME_BACKUP, "live", NULL);
	expect_end(-ENAMETOOLONG, "4087 bytes");
	sh("find live -empty -delete");
	run_task(JSL_VOLUME_BACKUP, "live", NULL);
	strcpy(id, v.snapshot);
	v.opts.snapshot = id;
	run_task(JSL_VOLUME_RESTORE, "mirror", NULL);
	ck_assert_uint_eq(v.result.files, 21);

	/* Outside the sandbox, the files have another owner than inside it. */
	make_dir("mirror");
	sh("echo rows >index/rows; chmod 640 index/rows; cd -P index\n"
	   "../home/restic -q --no-cache -r ../repository -p ../password backup --tag "
	   "other .");
	sh("rm -f repository/snapshots/%s*", id);
	run_task(JSL_VOLUME_LIST, NULL, NULL);
	snprintf(id, sizeof(id), "%.8s", listed);
	run_task(JSL_VOLUME_RESTORE, "mirror", NULL);
	sh("touch -r index mirror; test -O mirror/rows");
	expect_equal("index", "mirror");
	volume_tear_down();
}
END_TEST

#define SSH	   "subprocess ssh: "
#define NO_CONFIG  "Fatal: unable to open config file: "
#define NO_SESSION "Fatal: unable to start the sftp session, error: EOF\\n"

static const struct {
	const char *output;
	int exit_code, err;
	const char *text;
} failures[] = {
	{NO_CONFIG "conn.Object: Object Not Found", 1, -ENOENT, "does not exist"},
	{NO_CONFIG "storage: object doesn't exist", 1, -ENOENT, "does not exist"},
	{"Fatal: in new words", 10, -ENOENT, "the repository does not exist"},
	{NO_CONFIG "Access Denied", 1, -EIO, "Access Denied"},
	{SSH "Hello\\nA warning\\nno matching ID found", 1, -ENOENT, "no such snapshot"},
	{SSH "Each wrong password is logged\\nbroken", 1, -EIO, "restic: broken"},
	{SSH "@@@@\\n" NO_SESSION SSH "Host key verification failed.\\r\\n", 1, -EIO,
	 "EOF (ssh: Host key verification failed.)"},
	{SSH "@@@@\\n" SSH "Load key k: bad permissions\\n" SSH
	     "Permission denied\\n" NO_SESSION,
	 1, -EIO, "bad permissions"},
	{"error for %04090d: file name too long\\nFatal: There were 1 errors", 1,
	 -ENAMETOOLONG, "a path is too long"},
};

START_TEST(the_cause_of_a_failure_is_found_in_any_line)
{
	char script[512];

	if (!volume_set_up(AS_STARTED))
		return;
	add_repository();
	for (size_t i = 0; i < JSL_COUNT(failures); i++) {
		snprintf(script, sizeof(script), "printf \"%s\" >&2; exit %d",
			 failures[i].output, failures[i].exit_code);
		wrap_restic(script);
		start_task(JSL_VOLUME_LIST, NULL, NULL);
		expect_end(failures[i].err, failures[i].text);
	}
	wrap_restic("mkdir /tmp/once 2>/dev/null || echo " SSH "No route >&2\n"
		    "printf '" NO_SESSION "' >&2; exit 1");
	start_task(JSL_VOLUME_LIST, NULL, NULL);
	expect_end(-EIO, "No route");
	wrap_restic(
		"echo " SSH "Hello >&2; [ -e /tmp/unlocked ] && exit\n"
		"case \"$*\" in *'unlock --remove-all') exec touch /tmp/unlocked; esac\n"
		"echo repository is already locked by PID 7 on test by jsl >&2; exit 1");
	run_task(JSL_VOLUME_VERIFY, NULL, NULL);
	volume_tear_down();
}
END_TEST

START_TEST(the_lock_of_another_host_stays_unless_that_is_the_former_one)
{
	if (!volume_set_up(AS_STARTED))
		return;
	add_repository();
	wrap_restic(
		"case \"$*\" in *'unlock --remove-all') exec touch /tmp/unlocked ;;\n"
		"*unlock) exit; esac; [ -e /tmp/unlocked ] && exit\n"
		"echo repository is already locked by PID 7 on old by jsl >&2; exit 1");
	start_task(JSL_VOLUME_VERIFY, NULL, NULL);
	expect_end(-EBUSY, "on old by jsl; the lock of a dead machine expires");
	v.opts.former_host = "ol";
	start_task(JSL_VOLUME_VERIFY, NULL, NULL);
	expect_end(-EBUSY, "on old by jsl");
	v.opts.former_host = "old";
	run_task(JSL_VOLUME_VERIFY, NULL, NULL);
	volume_tear_down();
}
END_TEST

/* restic 0.18 reports success if it cannot delete a snapshot. */
START_TEST(nothing_is_pruned_while_a_forgotten_snapshot_remains)
{
	if (!volume_set_up(AS_STARTED))
		return;
	add_repository();
	wrap_restic("case \"$*\" in *prune*) touch $RESTIC_REPOSITORY/pruned ;;\n"
		    "*snapshots*) echo '[{\"id\": \"12345678\"}]'; esac");
	v.opts.forget = "12345678";
	start_task(JSL_VOLUME_EXPIRE, NULL, NULL);
	expect_end(-EIO, "refused to delete the snapshot 12345678");
	sh("test ! -e repository/pruned");
	volume_tear_down();
}
END_TEST

START_TEST(a_forgotten_snapshot_is_no_twin_and_no_witness)
{
	char first[16], second[16], ids[64];
	uint64_t digest;

	if (!volume_set_up(AS_STARTED))
		return;
	add_cheap_repository();
	sh("head -c 1M /dev/urandom >live/file; echo kept >mirror/file");
	run_task(JSL_VOLUME_BACKUP, "live", NULL);
	strcpy(first, v.snapshot);
	digest = v.result.digest;
	v.opts.twin = first;
	ck_assert(is_skipped("live", digest));
	ck_assert(!is_skipped("mirror", digest));
	strcpy(second, v.snapshot);

	snprintf(ids, sizeof(ids), "00000000,%s,11111111", first);
	v.opts.forget = ids;
	run_task(JSL_VOLUME_EXPIRE, NULL, NULL);
	sh("test $(du -sk --apparent-size repository/data/*/* | cut -f1 | sort -n | "
	   "tail -1) -lt 100");
	n_listed = 0;
	run_task(JSL_VOLUME_LIST, NULL, NULL);
	ck_assert(n_listed == 1 && strncmp(listed, second, strlen(second)) == 0);
	v.opts.witness = first;
	start_task(JSL_VOLUME_BACKUP, "live", NULL);
	expect_end(-ESTALE, first);
	v.opts.witness = second;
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
	v.opts.witness = "12345678";
	start_task(JSL_VOLUME_BACKUP, "live", NULL);
	expect_end(-ESTALE, "has lost the snapshot 12345678");
	sh("rmdir repository");
	start_task(JSL_VOLUME_BACKUP, "live", NULL);
	expect_end(-ESTALE, "cannot open the repository");
	v.opts.witness = NULL;
	make_dir("repository");
	repository.credentials_dir = "/nonexistent";
	start_task(JSL_VOLUME_LIST, NULL, NULL);
	expect_end(-ENOKEY, "cannot open the credentials directory /nonexistent");
	repository.credentials_dir = NULL;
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

SUITE_MAIN("volume_snapshots", a_restore_has_every_kind_of_entry, a_restore_keeps_holes,
	   a_restore_limits_the_apparent_size,
	   an_interrupted_init_is_repeated_in_a_subdirectory,
	   a_stray_key_is_passed_over_and_removed_only_without_data,
	   owners_do_not_matter_and_each_stored_path_can_be_restored,
	   the_cause_of_a_failure_is_found_in_any_line,
	   the_lock_of_another_host_stays_unless_that_is_the_former_one,
	   nothing_is_pruned_while_a_forgotten_snapshot_remains,
	   a_forgotten_snapshot_is_no_twin_and_no_witness,
	   bad_options_and_files_are_reported)
