/* SPDX-License-Identifier: BSD-2-Clause */
/* test-tags: ci */
/*
 * Images and jsl-pager (W24), without a JVM. Each test saves a region of its own memory,
 * by giving the pager a list of mappings that has only that region.
 */

#include "config.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <linux/magic.h>
#include <signal.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/random.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <sys/vfs.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/cleanup.h"
#include "base/format.h"
#include "runner/files/image.h"
#include "runner/pager/pager.h"
#include "../lib/fake_clock.h"
#include "../lib/suite.h"

#define SECRET "password=correct horse battery staple"

#define PAGE ((size_t)getpagesize())
#define SIZE (PAGES * PAGE)

enum { PAGES = 1200, PAGE_MAX = 64 << 10, FDS_MAX = 256 };

static struct {
	struct jsl_runner__host host;
	struct jsl_runner__images images;
	struct jsl_runner__image_source source;
	struct jsl_runner__image *image;
	uint8_t *region;
	uint8_t expected[PAGES * PAGE_MAX];
	int n_fds; /* after the setup */

	bool done;
	struct jsl_runner__image_result result;
	char why[JSL_PAGER_WHY_BYTES];
	struct jsl_pager_range ranges[4];
	size_t n_ranges;
} t;

static int count_fds(void)
{
	int n = 0;

	for (int fd = 0; fd < FDS_MAX; fd++)
		n += fcntl(fd, F_GETFD) >= 0;
	return n;
}

static void list_mapping(uint64_t length, const char *mode, int inode)
{
	uint64_t start = (uintptr_t)t.region;

	dprintf(t.source.maps, "%" PRIx64 "-%" PRIx64 " %s 00000000 00:00 %d\n", start,
		start + length, mode, inode);
}

static void clear_mappings(void)
{
	ck_assert_int_eq(ftruncate(t.source.maps, 0), 0);
	ck_assert_int_eq(lseek(t.source.maps, 0, SEEK_SET), 0);
}

static void use_dir(const char *dir)
{
	jsl_runner__images_deinit(&t.images);
	ck_assert_int_eq(jsl_runner__images_init(&t.images, &t.host, dir, 0), 0);
}

static bool is_tmpfs(const char *dir)
{
	struct statfs fs;

	return statfs(dir, &fs) == 0 && fs.f_type == TMPFS_MAGIC;
}

/** Two of every three pages are written, each half with random bytes. */
static void fill_region(void)
{
	t.region = mmap(NULL, SIZE, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS,
			-1, 0);
	ck_assert_ptr_ne(t.region, MAP_FAILED);
	for (size_t i = 0; i < PAGES; i++) {
		uint8_t *page = t.expected + i * PAGE;

		if (i % 3 == 2)
			continue;
		for (size_t at = 0; at < PAGE; at += PAGER_PAGE)
			ck_assert_int_eq(getrandom(page + at, PAGER_PAGE / 2, 0),
					 PAGER_PAGE / 2);
		strcpy((char *)page + 100, SECRET);
		memcpy(t.region + i * PAGE, page, PAGE);
	}
}

/** Returns false if the test is skipped. */
static bool set_up(void)
{
	t.source.mem = open("/proc/self/mem", O_RDWR);
	t.source.pagemap = open("/proc/self/pagemap", O_RDONLY);
	t.source.maps = memfd_create("maps", 0);
	if (t.source.pagemap < 0 || is_tmpfs("/var/tmp")) {
		skip_test("images need pagemap, and /var/tmp on a disk");
		return false;
	}
	ck_assert_ptr_nonnull(getenv("JSL_BUILD"));
	t.host.base = event_base_new();
	t.host.box = jsl_format("%s/lib/runner/jsl-box", getenv("JSL_BUILD"));
	use_dir("/var/tmp");
	fill_region();
	list_mapping(SIZE, "rw-p", 0);
	t.n_fds = count_fds();
	return true;
}

static void reap_pagers(void)
{
	while (!jsl_list_empty(&t.images.pagers))
		ck_assert_int_eq(event_base_loop(t.host.base, EVLOOP_ONCE), 0);
}

/** No test may leave a process or a descriptor behind. */
static void tear_down(void)
{
	jsl_runner__image_free(&t.image);
	jsl_runner__images_deinit(&t.images);
	ck_assert_int_eq(waitpid(-1, NULL, WNOHANG), -1);
	ck_assert_int_eq(count_fds(), t.n_fds);
	event_base_free(t.host.base);
	free(t.host.box);
}

static void on_result(void *arg, const struct jsl_runner__image_result *result)
{
	(void)arg;
	ck_assert(!t.done);
	t.done = true;
	t.result = *result;
	snprintf(t.why, sizeof(t.why), "%s", result->err != 0 ? result->why : "");
	if (result->err == 0 && result->ranges >= 0) {
		ssize_t n = read(result->ranges, t.ranges, sizeof(t.ranges));

		ck_assert_int_gt(n, 0);
		t.n_ranges = (size_t)n / sizeof(t.ranges[0]);
		ck_assert_int_eq(write(result->ranges, "x", 1), -1);
	}
}

static int wait_for_result(void)
{
	while (!t.done)
		ck_assert_int_eq(event_base_loop(t.host.base, EVLOOP_ONCE), 0);
	reap_pagers();
	t.done = false;
	return t.result.err;
}

static void begin_save(uint64_t max_bytes)
{
	jsl_runner__image_release(&t.image);
	reap_pagers();
	ck_assert_int_eq(jsl_runner__image_save(&t.image, &t.images, &t.source, max_bytes,
						on_result, NULL),
			 0);
}

static void save(void)
{
	begin_save(UINT64_MAX);
	ck_assert_msg(wait_for_result() == 0, "%s", t.why);
}

static void expect_failed_save(int err, bool temporary, const char *why)
{
	begin_save(UINT64_MAX);
	ck_assert_int_eq(wait_for_result(), err);
	ck_assert_int_eq(t.result.temporary, temporary);
	ck_assert_msg(strstr(t.why, why) != NULL, "%s", t.why);
}

static int restore(void)
{
	ck_assert_int_eq(jsl_runner__image_restore(t.image, on_result, NULL), 0);
	return wait_for_result();
}

static void drop_and_restore(void)
{
	ck_assert_uint_eq(t.n_ranges, 1);
	ck_assert_uint_eq(t.ranges[0].start, (uintptr_t)t.region);
	ck_assert_uint_eq(t.ranges[0].length, SIZE);
	ck_assert_int_eq(madvise(t.region, SIZE, MADV_DONTNEED), 0);
	ck_assert_msg(restore() == 0, "%s", t.why);
	ck_assert(memcmp(t.region, t.expected, SIZE) == 0);
}

/** Map the file of the last save. It must be nameless and private. */
static uint8_t *map_image(int *ret_fd)
{
	struct stat st;
	uint8_t *bytes;
	int fd = 0;

	while (fstat(fd, &st) < 0 || st.st_nlink > 0 ||
	       (uint64_t)st.st_size != t.result.bytes)
		ck_assert_int_lt(++fd, FDS_MAX);
	ck_assert_uint_eq(st.st_mode & 077, 0);
	bytes = mmap(NULL, t.result.bytes, PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0);
	ck_assert_ptr_ne(bytes, MAP_FAILED);
	if (ret_fd != NULL)
		*ret_fd = fd;
	return bytes;
}

/** Use a shell script as the pager. The caller removes t.images.pager. */
static void fake_pager(const char *command)
{
	int fd;

	free(t.images.pager);
	t.images.pager = jsl_format("%s/fake-pager-XXXXXX", getenv("JSL_BUILD"));
	fd = mkstemp(t.images.pager);
	ck_assert_int_gt(dprintf(fd, "#!/bin/sh\n%s\n", command), 0);
	ck_assert_int_eq(fchmod(fd, 0700), 0);
	close(fd);
}

/* The comparison maps zero pages into the gaps, and the second image must omit them. */
START_TEST(dropped_pages_come_back)
{
	if (!set_up())
		return;
	for (int cycle = 0; cycle < 2; cycle++) {
		save();
		ck_assert_uint_eq(t.result.memory_bytes, SIZE / 3 * 2);
		ck_assert_uint_lt(t.result.bytes, t.result.memory_bytes / 3 * 2);
		drop_and_restore();
		ck_assert_int_eq(count_fds(), t.n_fds + 1); /* the file is gone */
	}
	tear_down();
}
END_TEST

START_TEST(incompressible_pages_come_back)
{
	if (!set_up())
		return;
	ck_assert_int_eq(getrandom(t.expected, SIZE, 0), SIZE);
	memcpy(t.region, t.expected, SIZE);
	save();
	drop_and_restore();
	tear_down();
}
END_TEST

START_TEST(written_pages_of_a_file_are_saved_even_if_they_are_zero)
{
	int fd = memfd_create("library", 0);

	if (!set_up())
		return;
	ck_assert_int_eq(write(fd, t.expected, SIZE), SIZE);
	t.region = mmap(NULL, SIZE, PROT_READ | PROT_WRITE, MAP_PRIVATE, fd, 0);
	ck_assert(memcmp(t.region, t.expected, SIZE) == 0);
	memset(t.region, 0, PAGE);
	memset(t.expected, 0, PAGE);
	clear_mappings();
	list_mapping(SIZE, "rw-p", 7);
	save();
	ck_assert_uint_eq(t.result.memory_bytes, PAGE);
	drop_and_restore();
	tear_down();
}
END_TEST

/* A file stands in for pagemap, because the machine may have no swap. */
START_TEST(swapped_pages_are_saved_but_guard_pages_are_not)
{
	const uint64_t swapped = UINT64_C(1) << 62, guard = UINT64_C(1) << 58;
	const uint64_t entries[PAGES] = {swapped, swapped | guard, 0, swapped};
	off_t offset;

	if (!set_up())
		return;
	close(t.source.pagemap);
	t.source.pagemap = memfd_create("pagemap", 0);
	offset = (off_t)((uintptr_t)t.region / PAGE * sizeof(entries[0]));
	ck_assert_int_gt(pwrite(t.source.pagemap, entries, sizeof(entries), offset), 0);
	save();
	ck_assert_uint_eq(t.result.memory_bytes / PAGE, 2);
	tear_down();
}
END_TEST

START_TEST(shared_and_read_only_mappings_are_left_alone)
{
	if (!set_up())
		return;
	clear_mappings();
	list_mapping(SIZE, "rw-s", 7);
	list_mapping(SIZE, "r--p", 0);
	list_mapping(UINT64_C(1) << 40, "---p", 0);
	expect_failed_save(-ESRCH, false, "no private pages");
	list_mapping(SIZE, "rwxp", 0);
	save();
	drop_and_restore();
	tear_down();
}
END_TEST

START_TEST(each_image_is_encrypted_with_a_new_key)
{
	const uint8_t *first;

	if (!set_up())
		return;
	save();
	first = map_image(NULL);
	ck_assert_ptr_null(memmem(first, t.result.bytes, SECRET, strlen(SECRET)));
	save();
	ck_assert_mem_ne(first, map_image(NULL), 16);
	tear_down();
}
END_TEST

START_TEST(an_image_is_not_in_the_page_cache)
{
	unsigned char cached[PAGES] = {0};

	if (!set_up())
		return;
	save();
	ck_assert_int_eq(mincore(map_image(NULL), t.result.bytes, cached), 0);
	ck_assert_ptr_null(memchr(cached, 1, sizeof(cached)));
	tear_down();
}
END_TEST

START_TEST(a_damaged_image_is_refused)
{
	int fd;

	if (!set_up())
		return;
	for (uint64_t quarter = 0; quarter <= 4; quarter++) {
		save();
		map_image(NULL)[(t.result.bytes - 1) * quarter / 4] ^= 1;
		ck_assert_int_eq(restore(), -EBADMSG);
		ck_assert_str_eq(t.why, "the image is damaged");
		ck_assert(memcmp(t.region, t.expected, SIZE) == 0);
	}
	save();
	(void)map_image(&fd);
	ck_assert_int_eq(ftruncate(fd, (off_t)t.result.bytes - 1), 0);
	ck_assert_int_eq(restore(), -EBADMSG);
	tear_down();
}
END_TEST

START_TEST(a_restore_fails_if_a_page_was_unmapped)
{
	if (!set_up())
		return;
	save();
	ck_assert_int_eq(munmap(t.region + PAGE, PAGE), 0);
	ck_assert_int_eq(restore(), -EIO);
	tear_down();
}
END_TEST

START_TEST(an_image_stays_within_its_quota)
{
	uint64_t bytes;

	if (!set_up())
		return;
	save();
	bytes = t.result.bytes;
	begin_save(bytes - 1);
	ck_assert_int_eq(wait_for_result(), -EDQUOT);
	ck_assert(t.result.temporary);
	begin_save(bytes);
	ck_assert_int_eq(wait_for_result(), 0);
	tear_down();
}
END_TEST

START_TEST(a_full_disk_fails_the_save)
{
	const struct rlimit half_a_record = {256 << 10, 256 << 10};

	if (!set_up())
		return;
	t.images.reserve_bytes = UINT64_MAX;
	expect_failed_save(-ENOSPC, true, "must stay free");
	t.images.reserve_bytes = 0;
	ck_assert_int_eq(setrlimit(RLIMIT_FSIZE, &half_a_record), 0);
	expect_failed_save(-ENOSPC, true, "cannot write the image");
	tear_down();
}
END_TEST

START_TEST(the_directory_must_be_on_a_disk)
{
	if (!set_up())
		return;
	use_dir("/var/tmp/jsl-no-such-directory");
	expect_failed_save(-ENOENT, false, "hibernation directory");
	if (is_tmpfs("/dev/shm")) {
		use_dir("/dev/shm");
		expect_failed_save(-EMEDIUMTYPE, false, "tmpfs");
	}
	ck_assert_int_eq(chdir("/var/tmp"), 0);
	use_dir(".");
	ck_assert_int_eq(t.images.dir[0], '/');
	save();
	tear_down();
}
END_TEST

START_TEST(the_mappings_are_limited)
{
	if (!set_up())
		return;
	list_mapping(UINT64_C(256) << 30, "rw-p", 0);
	expect_failed_save(-E2BIG, false, "256 GB");
	clear_mappings();
	memset(t.region, 0, PAGE);
	for (int i = 0; i <= JSL_PAGER_RANGES_MAX; i++)
		list_mapping(PAGE, "rw-p", 0);
	expect_failed_save(-E2BIG, false, "65536 writable mappings");
	ck_assert_int_eq(ftruncate(t.source.maps, 17 << 20), 0);
	expect_failed_save(-E2BIG, false, "16 MB");
	tear_down();
}
END_TEST

START_TEST(a_crashed_or_missing_pager_is_reported)
{
	if (!set_up())
		return;
	fake_pager("exit 0");
	expect_failed_save(-EPIPE, true, "terminated");
	unlink(t.images.pager);
	expect_failed_save(-ENOENT, false, "not installed");
	tear_down();
}
END_TEST

static void expect_timeout(int64_t seconds)
{
	fake_clock_skip(seconds - 10);
	event_base_loop(t.host.base, EVLOOP_NONBLOCK);
	ck_assert(!t.done);
	fake_clock_skip(11);
	event_base_loop(t.host.base, EVLOOP_NONBLOCK);
	ck_assert(t.done);
	ck_assert_int_eq(wait_for_result(), -ETIMEDOUT);
}

START_TEST(a_stalled_pager_times_out)
{
	if (!set_up())
		return;
	save();
	fake_pager("exec sleep 600");
	ck_assert_int_eq(jsl_runner__image_restore(t.image, on_result, NULL), 0);
	expect_timeout(30);
	begin_save(UINT64_MAX);
	expect_timeout(120);
	unlink(t.images.pager);
	tear_down();
}
END_TEST

static void cancel(void)
{
	jsl_runner__image_free(&t.image);
	ck_assert(!jsl_list_empty(&t.images.pagers)); /* a pager closes the file */
	reap_pagers();
	ck_assert(!t.done);
	ck_assert_int_eq(count_fds(), t.n_fds);
}

START_TEST(an_image_can_be_freed_in_every_phase)
{
	siginfo_t info;

	if (!set_up())
		return;
	begin_save(UINT64_MAX);
	cancel();
	begin_save(UINT64_MAX);
	ck_assert_int_eq(waitid(P_ALL, 0, &info, WEXITED | WNOWAIT), 0);
	cancel(); /* with an unread reply */
	save();
	cancel();
	save();
	ck_assert_int_eq(jsl_runner__image_restore(t.image, on_result, NULL), 0);
	cancel();
	begin_save(UINT64_MAX);
	tear_down();
}
END_TEST

/* ---- updates ---- */

/** Returns a mapping of the file, which is in the cache. */
static uint8_t *sleep_once(void)
{
	uint8_t *file;

	jsl_runner__images_limit_cache(&t.images, UINT64_MAX);
	save();
	file = map_image(NULL);
	drop_and_restore();
	return file;
}

static void flip_byte(size_t offset)
{
	t.region[offset] = t.expected[offset] ^= 1;
}

static void drop_pages(size_t first, size_t n)
{
	memset(t.expected + first * PAGE, 0, n * PAGE);
	ck_assert_int_eq(madvise(t.region + first * PAGE, n * PAGE, MADV_DONTNEED), 0);
}

START_TEST(updates_follow_changed_new_and_dropped_pages)
{
	const uint8_t *base;

	if (!set_up())
		return;
	base = sleep_once();
	for (size_t cycle = 0; cycle < 12; cycle++) {
		flip_byte(0); /* this page equals the base every second time */
		flip_byte(SIZE - 1 - cycle);
		flip_byte(cycle * 100 * PAGE + cycle * 341 + 1);
		drop_pages(378 + cycle, 1); /* across the end of the first chunk */
		ck_assert_mem_eq(base, sleep_once(), 16);
	}
	tear_down();
}
END_TEST

START_TEST(an_update_replaces_the_last_one_with_another_nonce)
{
	uint8_t padding[16];
	const uint8_t *file;
	uint64_t bytes;

	if (!set_up())
		return;
	(void)sleep_once();
	flip_byte(0);
	file = sleep_once();
	bytes = t.images.cache_bytes;
	memcpy(padding, file + bytes - sizeof(padding), sizeof(padding));
	(void)sleep_once();
	ck_assert_uint_eq(t.images.cache_bytes, bytes);
	ck_assert_mem_ne(padding, file + bytes - sizeof(padding), sizeof(padding));
	tear_down();
}
END_TEST

START_TEST(many_new_or_dropped_pages_get_a_new_file)
{
	const uint8_t *first, *second;

	if (!set_up())
		return;
	first = sleep_once();
	for (size_t page = 2; page < PAGES; page += 3)
		for (size_t at = 0; at < PAGE; at += PAGER_PAGE)
			flip_byte(page * PAGE + at);
	second = sleep_once();
	ck_assert_mem_ne(first, second, 16);
	drop_pages(0, PAGES / 4);
	ck_assert_mem_ne(second, sleep_once(), 16);
	tear_down();
}
END_TEST

START_TEST(a_failed_or_cancelled_update_loses_only_the_file)
{
	uint8_t *file;

	if (!set_up())
		return;
	file = sleep_once();
	file[t.images.cache_bytes - 1] ^= 1;
	expect_failed_save(-EBADMSG, true, "damaged");
	(void)sleep_once();
	begin_save(t.images.cache_bytes - 1);
	ck_assert_int_eq(wait_for_result(), -EDQUOT);
	(void)sleep_once();
	begin_save(UINT64_MAX);
	cancel();
	(void)sleep_once();
	tear_down();
}
END_TEST

START_TEST(the_cache_yields_to_its_limit_and_to_a_full_disk)
{
	struct jsl_runner__image *older, *newer;

	if (!set_up())
		return;
	(void)sleep_once();
	older = jsl_steal(&t.image);
	(void)sleep_once();
	newer = jsl_steal(&t.image);
	jsl_runner__images_limit_cache(&t.images, t.images.cache_bytes - 1);
	jsl_runner__image_release(&older);
	jsl_runner__image_release(&newer);
	ck_assert(older == NULL && newer != NULL);
	t.images.reserve_bytes = UINT64_MAX;
	expect_failed_save(-ENOSPC, true, "must stay free");
	jsl_runner__image_free(&t.image);
	ck_assert_int_eq(count_fds(), t.n_fds);
	t.images.reserve_bytes = 0;
	ck_assert_int_eq(jsl_runner__image_save(&newer, &t.images, &t.source, UINT64_MAX,
						on_result, NULL),
			 0);
	ck_assert_int_eq(wait_for_result(), 0);
	t.image = newer;
	drop_and_restore();
	tear_down();
}
END_TEST

SUITE_MAIN("runner_image", dropped_pages_come_back, incompressible_pages_come_back,
	   written_pages_of_a_file_are_saved_even_if_they_are_zero,
	   swapped_pages_are_saved_but_guard_pages_are_not,
	   shared_and_read_only_mappings_are_left_alone,
	   each_image_is_encrypted_with_a_new_key, an_image_is_not_in_the_page_cache,
	   a_damaged_image_is_refused, a_restore_fails_if_a_page_was_unmapped,
	   an_image_stays_within_its_quota, a_full_disk_fails_the_save,
	   the_directory_must_be_on_a_disk, the_mappings_are_limited,
	   a_crashed_or_missing_pager_is_reported, a_stalled_pager_times_out,
	   an_image_can_be_freed_in_every_phase,
	   updates_follow_changed_new_and_dropped_pages,
	   an_update_replaces_the_last_one_with_another_nonce,
	   many_new_or_dropped_pages_get_a_new_file,
	   a_failed_or_cancelled_update_loses_only_the_file,
	   the_cache_yields_to_its_limit_and_to_a_full_disk)
