/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The directory of files, on a real file system. The linker wraps the calls that write
 * and sync, so that a test can see their order, make them fail, or hold them up.
 */

#include "config.h"

#include <errno.h>
#include <fcntl.h>
#include <glob.h>
#include <semaphore.h>
#include <stdatomic.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "../lib/suite.h"
#include "app/disk/disk.h"
#include "base/util.h"
#include "io/hash.h"
#include "loop.h"
#include "remove_dir.h"

#define PART_BYTES (1u << 20)

/* ---- the system calls ---- */

static char trace[64]; /* f: a file was synced; d: a directory; r: a rename */
static atomic_size_t n_traced;
static atomic_int file_sync_error, dir_sync_error, range_error, n_held;
static atomic_bool hold_syncs;
static sem_t released;

int __real_rename(const char *from, const char *to);
int __wrap_fsync(int fd);
int __wrap_rename(const char *from, const char *to);
int __wrap_sync_file_range(int fd, off_t offset, off_t len, unsigned int flags);

static int traced(char call, int error)
{
	size_t at = n_traced++;

	if (at < sizeof(trace) - 1)
		trace[at] = call;
	errno = error;
	return error != 0 ? -1 : 0;
}

/* The tests cut no power, so they need not wait for the device. */
int __wrap_fsync(int fd)
{
	struct stat st;

	if (fstat(fd, &st) == 0 && S_ISDIR(st.st_mode))
		return traced('d', dir_sync_error);
	if (hold_syncs) {
		n_held++;
		sem_wait(&released);
	}
	return traced('f', file_sync_error);
}

int __wrap_rename(const char *from, const char *to)
{
	(void)traced('r', 0);
	return __real_rename(from, to);
}

int __wrap_sync_file_range(int fd, off_t offset, off_t len, unsigned int flags)
{
	(void)fd;
	(void)offset;
	(void)len;
	(void)flags;
	errno = range_error;
	return range_error != 0 ? -1 : 0;
}

/* ---- the fixture ---- */

struct end {
	unsigned int calls, rank;
	int err;
	char why[256];
	struct jsl_disk_file file;
	struct jsl_blob *data;
	size_t n_files;
	bool over;
};

static struct event_base *base;
static struct jsl_disk *disk;
static char top[64], dir[96];
static unsigned int n_ends;

static struct jsl_disk *open_disk(const char *name, struct jsl_disk_opts opts)
{
	struct jsl_disk *d;
	char path[96];

	snprintf(path, sizeof(path), "%s/%s", top, name);
	opts.base = base;
	opts.dir = path;
	ck_assert_int_eq(jsl_disk_new(&d, &opts), 0);
	return d;
}

static void set_up(void)
{
	snprintf(top, sizeof(top), "/tmp/jsl-disk-XXXXXX");
	ck_assert_ptr_nonnull(mkdtemp(top));
	snprintf(dir, sizeof(dir), "%s/files", top);
	sem_init(&released, 0, 0);
	umask(077);
	base = event_base_new();
	disk = open_disk("files", (struct jsl_disk_opts){.durable = true});
}

static void tear_down(void)
{
	jsl_disk_free(disk);
	event_base_free(base);
	remove_dir(top);
}

static void on_done(void *arg, const struct jsl_disk_result *result)
{
	struct end *e = arg;

	ck_assert(!e->over);
	ck_assert((result->err < 0) == (result->why != NULL));
	e->calls++;
	e->rank = ++n_ends;
	e->err = result->err;
	snprintf(e->why, sizeof(e->why), "%s", result->err < 0 ? result->why : "");
	e->file = result->file;
	e->data = jsl_blob_ref(result->data);
	e->n_files += result->n_files;
	e->over = !result->more;
}

static int wait_for(struct end *e)
{
	RUN_UNTIL(base, e->over);
	return e->err;
}

/* Calls a function of the disk whose last arguments are the callback. */
#define CALL(e, fn, ...)                                          \
	({                                                        \
		*(e) = (struct end){0};                           \
		ck_assert_int_eq(fn(__VA_ARGS__, on_done, e), 0); \
		wait_for(e);                                      \
	})

static size_t count(const char *pattern)
{
	char path[160];
	glob_t found = {0};
	size_t n;

	snprintf(path, sizeof(path), "%s/%s", top, pattern);
	n = glob(path, 0, NULL, &found) == 0 ? found.gl_pathc : 0;
	globfree(&found);
	return n;
}

static size_t n_left(void)
{
	return count("files/[0-9a-f]*") + count("files/parts/*");
}

static struct jsl_disk_file file_of(const char *text)
{
	struct jsl_disk_file file = {.size = strlen(text)};

	ck_assert_int_eq(jsl_io_sha256(text, file.size, file.sha256), 0);
	return file;
}

static struct jsl_disk_writer *begin(struct jsl_disk *d, const char *text)
{
	struct jsl_blob *blob = jsl_blob_new(text, strlen(text));
	struct jsl_disk_writer *w;

	ck_assert_int_eq(jsl_disk_begin(d, &w), 0);
	ck_assert_int_eq(jsl_disk_write(w, blob, 0, strlen(text), NULL, NULL), 0);
	jsl_blob_unref(blob);
	return w;
}

static int seal(struct jsl_disk_writer *w, const struct jsl_disk_file *file,
		struct end *e)
{
	*e = (struct end){0};
	jsl_disk_seal(w, file, on_done, e);
	return wait_for(e);
}

static struct jsl_disk_file put(const char *text)
{
	struct end e;

	ck_assert_int_eq(seal(begin(disk, text), NULL, &e), 0);
	return e.file;
}

static void plant(const char *path, const char *text)
{
	FILE *f;

	(void)chmod(path, 0600);
	f = fopen(path, "we");
	ck_assert_ptr_nonnull(f);
	fputs(text, f);
	fclose(f);
}

static struct stat stat_of(struct jsl_disk *d, const struct jsl_disk_file *file)
{
	char path[JSL_DISK_PATH_MAX];
	struct stat st;

	ck_assert_int_eq(stat(jsl_disk_path(d, file->sha256, path), &st), 0);
	return st;
}

/* Writes @n parts that differ, and returns their file. */
static struct jsl_disk_file write_parts(struct jsl_disk_writer *w, struct end *ends,
					size_t n)
{
	struct jsl_disk_file file = {.size = n * PART_BYTES};
	struct jsl_io_sha256 *hash;

	ck_assert_int_eq(jsl_io_sha256_new(&hash), 0);
	for (size_t i = 0; i < n; i++) {
		struct jsl_blob *blob = jsl_blob_new(NULL, 3 + PART_BYTES);
		uint8_t *bytes = memset(jsl_blob_fill(blob), (int)i, 3 + PART_BYTES);

		bytes[0] = 0xff;
		jsl_io_sha256_add(hash, bytes + 3, PART_BYTES);
		ck_assert_int_eq(
			jsl_disk_write(w, blob, 3, PART_BYTES, on_done, &ends[i]), 0);
		jsl_blob_unref(blob);
	}
	jsl_io_sha256_end(hash, file.sha256);
	jsl_io_sha256_free(hash);
	return file;
}

/* ---- writing ---- */

START_TEST(writes_end_in_order_and_make_the_file)
{
	struct end writes[11] = {0}, e;
	struct jsl_disk_writer *w;
	struct jsl_disk_file file;

	set_up();
	w = begin(disk, "");
	file = write_parts(w, writes, JSL_COUNT(writes));
	ck_assert_int_eq(seal(w, &file, &e), 0);
	for (unsigned int i = 0; i < JSL_COUNT(writes); i++)
		ck_assert(writes[i].rank == i + 1 && writes[i].err == 0);
	ck_assert_int_eq(CALL(&e, jsl_disk_check, disk, file.sha256), 0);
	ck_assert_mem_eq(&e.file, &file, sizeof(file));
	ck_assert_uint_eq(n_left(), 1);
	tear_down();
}
END_TEST

START_TEST(f1_seal_syncs_the_file_and_then_its_name)
{
	struct jsl_disk *cache;
	struct end e;

	set_up();
	put("");
	ck_assert_str_eq(trace, "dfrd");
	put("second");
	ck_assert_str_eq(trace, "dfrdfrd");
	cache = open_disk("cache", (struct jsl_disk_opts){0});
	ck_assert_int_eq(seal(begin(cache, "third"), NULL, &e), 0);
	ck_assert_str_eq(trace, "dfrdfrdr");
	ck_assert_int_eq(CALL(&e, jsl_disk_list, disk), 0);
	ck_assert_str_eq(trace, "dfrdfrdrdd");
	jsl_disk_free(cache);
	tear_down();
}
END_TEST

START_TEST(wrong_hash_or_size_leaves_nothing)
{
	struct jsl_disk_file good = file_of("good"), evil = file_of("evil");
	struct end e;

	set_up();
	ck_assert_int_eq(seal(begin(disk, "evil"), &good, &e), -EBADMSG);
	ck_assert_mem_eq(&e.file, &evil, sizeof(evil));
	good.size++;
	ck_assert_int_eq(seal(begin(disk, "good"), &good, &e), -EBADMSG);
	ck_assert_uint_eq(n_left(), 0);
	tear_down();
}
END_TEST

START_TEST(abort_leaves_nothing_and_calls_nobody)
{
	struct end writes[4] = {0};
	struct jsl_disk_writer *w;

	set_up();
	w = begin(disk, "cut");
	RUN_UNTIL(base, n_left() == 1);
	write_parts(w, writes, JSL_COUNT(writes));
	jsl_disk_abort(w);
	RUN_UNTIL(base, n_left() == 0);
	put("the loop has seen all ends");
	ck_assert_uint_eq(n_ends, 1);
	tear_down();
}
END_TEST

START_TEST(failing_device_fails_the_seal_with_its_cause)
{
	struct end writes[3] = {0}, e;
	struct jsl_disk_writer *w;

	set_up();
	file_sync_error = EIO;
	ck_assert_int_eq(seal(begin(disk, "a"), NULL, &e), -EIO);
	ck_assert(strstr(e.why, "cannot sync a file in /tmp/") == e.why);
	ck_assert_ptr_nonnull(strstr(e.why, strerror(EIO)));
	file_sync_error = 0;
	range_error = EDQUOT;
	w = begin(disk, "");
	write_parts(w, writes, JSL_COUNT(writes));
	ck_assert_int_eq(wait_for(&writes[2]), -ENOSPC);
	ck_assert(writes[0].err == 0 && writes[1].err == -ENOSPC);
	ck_assert_uint_eq(n_left(), 0);
	ck_assert_int_eq(seal(w, NULL, &e), -ENOSPC);
	ck_assert_uint_eq(n_left(), 0);
	dir_sync_error = EIO;
	ck_assert_int_eq(seal(begin(disk, "b"), NULL, &e), -EIO);
	tear_down();
}
END_TEST

START_TEST(reserve_stays_free)
{
	struct end e;

	set_up();
	ck_assert_uint_eq(jsl_disk_free_bytes(disk), UINT64_MAX);
	ck_assert_int_eq(CALL(&e, jsl_disk_measure, disk), 0);
	ck_assert_uint_lt(jsl_disk_free_bytes(disk), UINT64_C(1) << 60);
	jsl_disk_free(disk);
	disk = open_disk("files",
			 (struct jsl_disk_opts){.reserve_bytes = UINT64_C(1) << 60});
	ck_assert_int_eq(seal(begin(disk, "a"), NULL, &e), -ENOSPC);
	ck_assert_ptr_nonnull(strstr(e.why, "free for the journal"));
	ck_assert_uint_eq(n_left(), 0);
	tear_down();
}
END_TEST

START_TEST(deleted_directory_is_made_again)
{
	set_up();
	put("first");
	remove_dir(dir);
	put("second");
	ck_assert_uint_eq(n_left(), 1);
	tear_down();
}
END_TEST

START_TEST(f6_slow_syncs_hold_up_neither_loop_nor_reads)
{
	struct end seals[3] = {0}, e;
	struct jsl_disk_file file;

	set_up();
	file = put("there");
	hold_syncs = true;
	for (size_t i = 0; i < JSL_COUNT(seals); i++)
		jsl_disk_seal(begin(disk, "slow"), NULL, on_done, &seals[i]);
	RUN_UNTIL(base, n_held == 3);
	ck_assert_int_eq(CALL(&e, jsl_disk_check, disk, file.sha256), 0);
	ck_assert(!seals[0].over && !seals[1].over && !seals[2].over);
	jsl_disk_forget(disk, &seals[0]);
	for (size_t i = 0; i < JSL_COUNT(seals); i++)
		sem_post(&released);
	ck_assert(wait_for(&seals[1]) == 0 && wait_for(&seals[2]) == 0);
	RUN_UNTIL(base, n_left() == 2);
	ck_assert_int_eq(CALL(&e, jsl_disk_remove, disk, file.sha256), 0);
	ck_assert(!seals[0].over);
	tear_down();
}
END_TEST

START_TEST(free_drops_open_work)
{
	struct end writes[4] = {0}, e = {0};

	set_up();
	write_parts(begin(disk, "open"), writes, JSL_COUNT(writes));
	ck_assert_int_eq(jsl_disk_list(disk, on_done, &e), 0);
	jsl_disk_free(disk);
	disk = NULL;
	ck_assert(n_left() == 0 && n_ends == 0);
	tear_down();
}
END_TEST

/* ---- files that have their name ---- */

START_TEST(read_gives_a_range_behind_a_head)
{
	struct jsl_disk_file file, other = file_of("other");
	struct end e;

	set_up();
	file = put("0123456789");
	ck_assert_int_eq(CALL(&e, jsl_disk_read, disk, file.sha256, 7, 100, 2), 0);
	ck_assert(jsl_blob_len(e.data) == 5 && e.file.size == 10);
	ck_assert_mem_eq((const char *)jsl_blob_data(e.data) + 2, "789", 3);
	jsl_blob_unref(e.data);
	ck_assert_int_eq(CALL(&e, jsl_disk_read, disk, file.sha256, UINT64_MAX, 9, 0), 0);
	ck_assert_uint_eq(jsl_blob_len(e.data), 0);
	jsl_blob_unref(e.data);
	ck_assert_int_eq(CALL(&e, jsl_disk_read, disk, other.sha256, 0, 1, 0), -ENOENT);
	ck_assert_int_eq(jsl_disk_read(disk, file.sha256, 0, JSL_DISK_READ_MAX + 1, 0,
				       on_done, &e),
			 -EINVAL);
	tear_down();
}
END_TEST

START_TEST(f2_check_finds_damage_and_a_seal_mends_it)
{
	char path[JSL_DISK_PATH_MAX];
	struct jsl_disk_file file;
	struct end e;

	set_up();
	file = put("good");
	plant(jsl_disk_path(disk, file.sha256, path), "gold");
	ck_assert_int_eq(CALL(&e, jsl_disk_check, disk, file.sha256), -EBADMSG);
	put("good");
	ck_assert_int_eq(CALL(&e, jsl_disk_check, disk, file.sha256), 0);
	for (int i = 0; i < 2; i++)
		ck_assert_int_eq(CALL(&e, jsl_disk_remove, disk, file.sha256), 0);
	ck_assert_int_eq(CALL(&e, jsl_disk_check, disk, file.sha256), -ENOENT);
	tear_down();
}
END_TEST

START_TEST(removal_precedes_a_later_seal)
{
	set_up();
	for (int i = 0; i < 50; i++) {
		struct jsl_disk_file file = put("again");
		struct jsl_disk_writer *w = begin(disk, "again");
		struct end removed = {0}, e;

		ck_assert_int_eq(jsl_disk_remove(disk, file.sha256, on_done, &removed),
				 0);
		ck_assert_int_eq(seal(w, &file, &e), 0);
		ck_assert(removed.over && n_left() == 1);
	}
	tear_down();
}
END_TEST

START_TEST(f4_file_is_set_aside)
{
	struct jsl_disk_file file;
	char aside[96];
	struct end e;

	set_up();
	file = put("unlisted");
	snprintf(aside, sizeof(aside), "%s/no/such", top);
	ck_assert_int_eq(CALL(&e, jsl_disk_set_aside, disk, file.sha256, aside), -ENOENT);
	snprintf(aside, sizeof(aside), "%s/damaged-1", top);
	for (int i = 0; i < 2; i++)
		ck_assert_int_eq(CALL(&e, jsl_disk_set_aside, disk, file.sha256, aside),
				 0);
	ck_assert(n_left() == 0 && count("damaged-1/*") == 1);
	tear_down();
}
END_TEST

START_TEST(list_comes_in_batches_and_removes_old_parts)
{
	char path[JSL_DISK_PATH_MAX];
	struct end e;

	set_up();
	ck_assert(CALL(&e, jsl_disk_list, disk) == 0 && e.n_files == 0);
	ck_assert_uint_eq(count("*"), 0);
	put("one");
	jsl_disk_free(disk);
	for (int i = 0; i < 1500; i++) {
		snprintf(path, sizeof(path), i < 1498 ? "%s/%064x" : "%s/%065x", dir, i);
		plant(path, "");
	}
	snprintf(path, sizeof(path), "%s/parts/1", dir);
	plant(path, "cut");
	disk = open_disk("files", (struct jsl_disk_opts){0});
	ck_assert_int_eq(CALL(&e, jsl_disk_list, disk), 0);
	ck_assert(e.n_files == 1499 && e.calls == 2);
	ck_assert_uint_eq(count("files/parts/*"), 0);
	tear_down();
}
END_TEST

START_TEST(f5_cache_links_only_a_good_file)
{
	char path[JSL_DISK_PATH_MAX];
	struct jsl_disk_file file, bad;
	struct jsl_disk *cache;
	struct stat st;
	struct end e;

	set_up();
	cache = open_disk("cache", (struct jsl_disk_opts){.reachable = true});
	file = put("shared");
	bad = put("good");
	plant(jsl_disk_path(disk, bad.sha256, path), "gold");
	for (int i = 0; i < 2; i++)
		ck_assert_int_eq(CALL(&e, jsl_disk_link, cache, disk, &file), 0);
	st = stat_of(cache, &file);
	ck_assert(st.st_nlink == 2 && (st.st_mode & 0777) == 0444);
	ck_assert_int_eq(CALL(&e, jsl_disk_link, cache, disk, &bad), -EBADMSG);
	file.size++;
	ck_assert_int_eq(CALL(&e, jsl_disk_link, cache, disk, &file), -EBADMSG);
	file = file_of("missing");
	ck_assert_int_eq(CALL(&e, jsl_disk_link, cache, disk, &file), -ENOENT);
	ck_assert(count("cache/[0-9a-f]*") == 1 && count("cache/parts/*") == 0);
	snprintf(path, sizeof(path), "%s/cache", top);
	ck_assert(stat(path, &st) == 0 && (st.st_mode & 0777) == 0711);
	ck_assert(stat(dir, &st) == 0 && (st.st_mode & 0777) == 0700);
	jsl_disk_free(cache);
	tear_down();
}
END_TEST

SUITE_MAIN("disk", writes_end_in_order_and_make_the_file,
	   f1_seal_syncs_the_file_and_then_its_name, wrong_hash_or_size_leaves_nothing,
	   abort_leaves_nothing_and_calls_nobody,
	   failing_device_fails_the_seal_with_its_cause, reserve_stays_free,
	   deleted_directory_is_made_again, f6_slow_syncs_hold_up_neither_loop_nor_reads,
	   free_drops_open_work, read_gives_a_range_behind_a_head,
	   f2_check_finds_damage_and_a_seal_mends_it, removal_precedes_a_later_seal,
	   f4_file_is_set_aside, list_comes_in_batches_and_removes_old_parts,
	   f5_cache_links_only_a_good_file)
