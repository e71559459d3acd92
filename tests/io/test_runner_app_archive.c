/* SPDX-License-Identifier: BSD-2-Clause */
/* W35: the files of applications' class archives, and the pauses after failures. */

#include "config.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include "base/cleanup.h"
#include "runner/cds/app_archive.h"
#include "../lib/fake_clock.h"
#include "../lib/suite.h"

enum { HOUR_S = 3600, DAY_S = 24 * HOUR_S };

static const struct jsl_bytes list = {"java/lang/Object\n", 17};
static struct jsl_runner__host host;
static struct jsl_runner__app_archives set;

static void begin(void)
{
	char dir[] = "/tmp/jsl-test-XXXXXX";

	ck_assert_ptr_nonnull(mkdtemp(dir));
	host = (struct jsl_runner__host){
		.jar = (char *)"/nowhere",
		.jdk = {.home = (char *)"/nowhere", .version = (char *)"17.0.1"}};
	set = (struct jsl_runner__app_archives){
		.host = &host, .files = {.dir = strdup(dir), .max_bytes = 1 << 20}};
	jsl_list_init(&set.all);
}

static void end(void)
{
	fake_clock_reset();
	set.files.max_bytes = 0;
	jsl_runner__app_prune(&set.files);
	ck_assert_int_eq(rmdir(set.files.dir), 0);
	jsl_runner__app_archives_deinit(&set);
}

static struct jsl_runner__app_archive *get(uint64_t owner)
{
	char *const options[] = {NULL};
	const struct jsl_runner__app_identity identity = {.owner = owner,
							  .bundle = {"code", 4},
							  .options = options,
							  .jdk = &host.jdk};
	struct jsl_runner__app_archive *a = jsl_runner__app_archive_get(&set, &identity);

	ck_assert_ptr_nonnull(a);
	return a;
}

static enum jsl_runner__app_need need_of(uint64_t owner)
{
	struct jsl_runner__app_archive *a = get(owner);
	enum jsl_runner__app_need need = jsl_runner__app_archive_need(a);

	jsl_runner__app_archive_put(a);
	return need;
}

/** Returns false if the list was not stored. */
static bool add_list(uint64_t owner)
{
	struct jsl_runner__app_archive *a = get(owner);
	bool is_stored = jsl_runner__app_archive_add_list(a, list);

	jsl_runner__app_archive_put(a);
	return is_stored;
}

static void make_older(uint64_t owner, time_t seconds)
{
	struct jsl_runner__app_archive *a = get(owner);
	struct jsl_runner__app_name name = jsl_runner__app_archive_list_name(a);
	jsl_autofree char *path = jsl_runner__app_path(&set.files, &name);
	const struct timespec times[] = {{.tv_nsec = UTIME_OMIT},
					 {time(NULL) - seconds, 0}};

	ck_assert_int_eq(utimensat(AT_FDCWD, path, times, 0), 0);
	jsl_runner__app_archive_put(a);
}

START_TEST(a_full_disk_means_a_pause_that_doubles)
{
	begin();
	set.files.reserve_bytes = UINT64_C(1) << 60;
	for (int hours = 1; hours <= 4; hours *= 2) {
		ck_assert(!add_list(1));
		fake_clock_skip((int64_t)hours * HOUR_S - 60);
		ck_assert_int_eq(need_of(1), JSL_APP_NEEDS_NOTHING);
		ck_assert_int_eq(need_of(2), JSL_APP_NEEDS_LIST);
		fake_clock_skip(61);
		ck_assert_int_eq(need_of(1), JSL_APP_NEEDS_LIST);
	}
	end();
}
END_TEST

START_TEST(a_bundle_keeps_its_first_time)
{
	const struct jsl_bytes code = {"0123456789abcdef", 16},
			       other = {"fedcba9876543210", 16};
	struct jsl_runner__app_name name = jsl_runner__app_time_name(code);
	jsl_autofree char *path = NULL;

	begin();
	ck_assert_uint_eq(jsl_runner__app_archives_time(&set, code, 1000), 1000);
	ck_assert_uint_eq(jsl_runner__app_archives_time(&set, other, 2000), 2000);
	ck_assert_uint_eq(jsl_runner__app_archives_time(&set, code, 3000), 1000);
	/* A crash has lost the content. */
	path = jsl_runner__app_path(&set.files, &name);
	ck_assert(unlink(path) == 0 && close(creat(path, S_IRUSR)) == 0);
	ck_assert_uint_eq(jsl_runner__app_archives_time(&set, code, 4000), 4000);
	ck_assert_uint_eq(jsl_runner__app_archives_time(&set, code, 5000), 4000);
	end();
}
END_TEST

START_TEST(only_files_in_use_outlast_thirty_days)
{
	struct jsl_runner__app_archive *running;

	begin();
	ck_assert(add_list(1) && add_list(2) && add_list(3));
	running = get(1);
	make_older(1, (time_t)31 * DAY_S);
	make_older(2, (time_t)31 * DAY_S);
	make_older(3, (time_t)29 * DAY_S);
	ck_assert(add_list(4));
	ck_assert_int_eq(need_of(1), JSL_APP_NEEDS_ARCHIVER);
	ck_assert_int_eq(need_of(2), JSL_APP_NEEDS_LIST);
	ck_assert_int_eq(need_of(3), JSL_APP_NEEDS_ARCHIVER);
	jsl_runner__app_archive_put(running);
	end();
}
END_TEST

START_TEST(the_least_recently_used_file_makes_room)
{
	begin();
	set.files.max_bytes = 2 * list.len;
	ck_assert(add_list(1) && add_list(2));
	make_older(1, HOUR_S);
	make_older(2, DAY_S);
	ck_assert(add_list(3));
	ck_assert_int_eq(need_of(1), JSL_APP_NEEDS_ARCHIVER);
	ck_assert_int_eq(need_of(2), JSL_APP_NEEDS_LIST);
	end();
}
END_TEST

START_TEST(a_foreign_file_is_never_removed)
{
	char path[64];

	begin();
	snprintf(path, sizeof(path), "%s/notes.jsa", set.files.dir);
	ck_assert_int_eq(symlink("/etc/passwd", path), 0);
	set.files.max_bytes = 0;
	jsl_runner__app_prune(&set.files);
	ck_assert_int_eq(unlink(path), 0);
	end();
}
END_TEST

START_TEST(another_runner_reads_only_lists)
{
	struct jsl_runner__app_archive *a;
	struct jsl_runner__app_name name;
	struct jsl_blob *found = NULL;
	char detour[128];

	begin();
	ck_assert(add_list(1));
	a = get(1);
	name = jsl_runner__app_archive_list_name(a);
	jsl_runner__app_archive_put(a);
	snprintf(detour, sizeof(detour), "./%s", name.text);
	ck_assert_int_eq(jsl_runner__app_read_list(&set.files, detour, &found), -ENOENT);
	ck_assert_int_eq(jsl_runner__app_read_list(&set.files, name.text, &found), 0);
	ck_assert_uint_eq(jsl_blob_len(found), list.len);
	ck_assert_mem_eq(jsl_blob_data(found), list.data, list.len);
	jsl_blob_unref(found);
	end();
}
END_TEST

SUITE_MAIN("class archives of applications", a_foreign_file_is_never_removed,
	   a_bundle_keeps_its_first_time, a_full_disk_means_a_pause_that_doubles,
	   only_files_in_use_outlast_thirty_days, the_least_recently_used_file_makes_room,
	   another_runner_reads_only_lists)
