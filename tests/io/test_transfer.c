/* SPDX-License-Identifier: BSD-2-Clause */
/* Uploads, reads and the cache of a worker (F5, F6), in the world of transfer_world.h. */

#include "config.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>

#include <openssl/sha.h>

#include "../lib/suite.h"
#include "app/transfer/put.h"
#include "app/transfer/read.h"
#include "app/transfer/send.h"
#include "base/cleanup.h"
#include "base/clock.h"
#include "spec/output_file.h"
#include "transfer_world.h"

#define PART  ((size_t)JSL_TRANSFER_PART_BYTES)
#define LARGE (12 * PART + 7) /* more than any window */
#define PIECE 100000	      /* no divisor of a part */

/* Each file is a prefix of these bytes, so its size identifies it. */
static uint8_t content[LARGE];

static struct jsl_stored_file file_of(size_t size)
{
	struct jsl_stored_file file = {.size = size};

	SHA256(content, size, file.sha256);
	return file;
}

static void begin(void)
{
	for (size_t i = 0; i < LARGE; i++)
		content[i] = (uint8_t)(i ^ i >> 9 ^ i >> 18);
	world_begin();
}

static const char *path_at(uint64_t voter, size_t size)
{
	static char path[JSL_DISK_PATH_MAX];

	return jsl_disk_path(peers[voter].disk, file_of(size).sha256, path);
}

static bool is_intact(const char *path, size_t size)
{
	static uint8_t found[LARGE + 1];
	jsl_autoclose int fd = open(path, O_RDONLY | O_CLOEXEC);

	return fd >= 0 && read(fd, found, sizeof(found)) == (ssize_t)size &&
	       memcmp(found, content, size) == 0;
}

static void damage(const char *path, size_t at)
{
	uint8_t wrong = content[at] ^ 1;
	jsl_autoclose int fd =
		chmod(path, 0644) == 0 ? open(path, O_WRONLY | O_CLOEXEC) : -1;

	ck_assert_int_eq(pwrite(fd, &wrong, 1, (off_t)at), 1);
}

static unsigned int count_reads(void)
{
	return peers[1].n_reads + peers[2].n_reads + peers[3].n_reads;
}

/* ---- uploads ---- */

struct upload {
	struct jsl_send *send;
	size_t size, taken;
	size_t pause_at; /* it writes nothing from here on */
	struct jsl_send_end end;
	char why[512];
};

static void on_ready(void *arg)
{
	struct upload *u = arg;

	while (u->taken < jsl_min(u->size, u->pause_at)) {
		struct jsl_bytes piece = {content + u->taken,
					  jsl_min(u->size - u->taken, PIECE)};

		u->taken += piece.len;
		if (!jsl_send_write(u->send, piece))
			return;
	}
	if (u->taken == u->size)
		jsl_send_finish(u->send);
}

static void on_end(void *arg, const struct jsl_send_end *end)
{
	struct upload *u = arg;

	u->end = *end;
	snprintf(u->why, sizeof(u->why), "%s", end->why);
	jsl_send_free(jsl_steal(&u->send));
}

static void start(struct upload *u, size_t size, uint64_t announced,
		  const uint8_t *sha256)
{
	static size_t n_sends;
	struct jsl_send_opts opts = {&net,   &n_sends, 1,      announced,
				     sha256, on_ready, on_end, u};

	*u = (struct upload){.size = size, .pause_at = SIZE_MAX};
	u->send = jsl_send_new(&opts);
}

static enum jsl_transfer_kind finish(struct upload *u)
{
	while (u->send != NULL)
		world_step();
	return u->end.kind;
}

static void store(size_t size)
{
	struct upload u;

	start(&u, size, size, NULL);
	ck_assert_int_eq(finish(&u), JSL_TRANSFER_OK);
	ck_assert_uint_eq(u.end.size, size);
	ck_assert_mem_eq(u.end.sha256, file_of(size).sha256, JSL_SHA256_LEN);
}

static void expect_nothing_left(size_t size)
{
	for (uint64_t id = 1; id <= VOTERS; id++) {
		while (world_count_parts(id) > 0 || peers[id].n_admitted > 0)
			world_step();
		ck_assert_int_lt(access(path_at(id, size), F_OK), 0);
	}
}

START_TEST(stores_files_of_any_size_at_all_voters)
{
	static const size_t sizes[] = {1, PART - 1, PART, PART + 1, LARGE};

	begin();
	for (size_t i = 0; i < JSL_COUNT(sizes); i++) {
		store(sizes[i]);
		for (uint64_t id = 1; id <= VOTERS; id++)
			ck_assert(is_intact(path_at(id, sizes[i]), sizes[i]));
	}
	world_end();
}
END_TEST

START_TEST(goes_on_while_a_majority_lives)
{
	struct upload u;

	begin();
	for (uint64_t id = 1; id <= 2; id++) {
		start(&u, LARGE, JSL_TRANSFER_SIZE_UNKNOWN, NULL);
		while (u.taken == 0)
			world_step();
		world_kill(id);
		ck_assert_int_eq(finish(&u),
				 id == 1 ? JSL_TRANSFER_OK : JSL_TRANSFER_FAILED);
	}
	ck_assert(is_intact(path_at(3, LARGE), LARGE));
	ck_assert_ptr_nonnull(strstr(u.why, "no majority"));
	world_end();
}
END_TEST

START_TEST(leaves_nothing_of_a_cut_upload)
{
	struct upload u;

	begin();
	start(&u, LARGE, LARGE, NULL);
	u.pause_at = 3 * PART;
	while (world_count_parts(1) + world_count_parts(2) + world_count_parts(3) <
	       VOTERS)
		world_step();
	jsl_send_free(u.send);
	expect_nothing_left(LARGE);
	world_end();
}
END_TEST

START_TEST(leaves_nothing_of_a_file_with_another_hash)
{
	struct upload u;

	begin();
	start(&u, LARGE, LARGE, file_of(1).sha256);
	ck_assert_int_eq(finish(&u), JSL_TRANSFER_WRONG_HASH);
	ck_assert_mem_eq(u.end.sha256, file_of(LARGE).sha256, JSL_SHA256_LEN);
	expect_nothing_left(LARGE);
	world_end();
}
END_TEST

START_TEST(passes_a_voter_that_gets_other_bytes)
{
	struct jsl_stored_file file;
	struct upload u;

	begin();
	file = file_of(PART + 1);
	for (uint64_t i = 0; i < 10 * VOTERS; i++) {
		for (uint64_t id = 1; id <= VOTERS; id++)
			peers[id].garbles = id == 1 + i % VOTERS;
		start(&u, file.size, file.size, file.sha256);
		ck_assert_int_eq(finish(&u), JSL_TRANSFER_OK);
		ck_assert_mem_eq(u.end.sha256, file.sha256, JSL_SHA256_LEN);
	}
	world_end();
}
END_TEST

START_TEST(names_the_refusal_of_a_voter_before_the_first_byte)
{
	struct upload u;

	begin();
	world_kill(1);
	peers[2].room = PART;
	start(&u, LARGE, LARGE, NULL);
	ck_assert_int_eq(finish(&u), JSL_TRANSFER_QUOTA);
	ck_assert_str_eq(u.why, "no room");
	ck_assert_uint_eq(u.taken, 0);
	start(&u, LARGE, JSL_TRANSFER_SIZE_UNKNOWN, NULL);
	ck_assert_int_eq(finish(&u), JSL_TRANSFER_QUOTA);
	expect_nothing_left(LARGE);
	world_end();
}
END_TEST

START_TEST(names_a_full_disk)
{
	struct upload u;

	world_is_full = true;
	begin();
	start(&u, LARGE, LARGE, NULL);
	ck_assert_int_eq(finish(&u), JSL_TRANSFER_FULL);
	ck_assert_ptr_nonnull(strstr(u.why, "the disk of a voter has no room"));
	expect_nothing_left(LARGE);
	world_end();
}
END_TEST

/* ---- the collected files of a worker (F7) ---- */

enum { PAUSE_US = 1000 };

static struct {
	struct jsl_puts all;
	size_t (*voters)(void *arg, uint64_t *ret_ids); /* the world's own */
	unsigned int tries, heal_at;
	bool answered;
	uint8_t sha256[JSL_SHA256_LEN];
	char why[512];
} put;

/* Each try begins with this question. */
static size_t on_try(void *arg, uint64_t *ret_ids)
{
	if (++put.tries == put.heal_at)
		peers[1].is_down = false;
	return put.voters(arg, ret_ids);
}

static void on_put(void *tag, const uint8_t *sha256, const char *why)
{
	(void)tag;
	put.answered = true;
	if (sha256 != NULL)
		memcpy(put.sha256, sha256, sizeof(put.sha256));
	snprintf(put.why, sizeof(put.why), "%s", sha256 != NULL ? "" : why);
}

static void begin_puts(void)
{
	begin();
	memset(&put, 0, sizeof(put));
	put.voters = net.voters;
	net.voters = on_try;
	jsl_puts_init(&put.all, &net, PAUSE_US);
}

/* Returns the handle. The caller closes @ret_file->fd. */
static void *start_put(struct jsl_runner_collected *ret_file)
{
	void *handle;

	*ret_file = (struct jsl_runner_collected){"out", 1, LARGE,
						  memfd_create("out", MFD_CLOEXEC)};
	ck_assert_int_eq(write(ret_file->fd, content, LARGE), LARGE);
	put.tries = 0;
	put.answered = false;
	ck_assert_int_eq(jsl_puts_begin(&put.all, ret_file, on_put, NULL, &handle), 0);
	return handle;
}

/* With @kills, two voters die in the middle of the file. Returns the number of tries. */
static unsigned int put_file(bool kills)
{
	struct jsl_runner_collected file;
	void *handle = start_put(&file);

	while (kills && (peers[1].n_admitted == 0 || peers[2].n_admitted == 0))
		world_step();
	for (uint64_t id = 1; kills && id <= 2; id++)
		world_kill(id);
	while (!put.answered)
		world_step();
	jsl_puts_release(&put.all, handle);
	close(file.fd);
	return put.tries;
}

START_TEST(a_worker_tries_again_from_the_first_byte)
{
	begin_puts();
	put.heal_at = 3;
	ck_assert_uint_eq(put_file(true), put.heal_at);
	ck_assert_str_eq(put.why, "");
	ck_assert_mem_eq(put.sha256, file_of(LARGE).sha256, JSL_SHA256_LEN);
	world_end();
}
END_TEST

START_TEST(a_worker_outlasts_an_outage_of_a_minute)
{
	const uint64_t pauses = (1u << (JSL_PUTS_TRIES_MAX - 1)) - 1;
	uint64_t began_us;

	ck_assert_uint_ge(pauses * JSL_PUTS_PAUSE_US / 1000, 60000);
	ck_assert_uint_lt(pauses * JSL_PUTS_PAUSE_US / 1000, JSL_OUTPUT_STORE_MS);
	begin_puts();
	world_kill(1);
	world_kill(2);
	put.all.pause_us = 10 * PAUSE_US; /* the clock of the loop is coarse */
	began_us = jsl_now_us();
	ck_assert_uint_eq(put_file(false), JSL_PUTS_TRIES_MAX);
	ck_assert_uint_ge(jsl_now_us() - began_us, pauses * put.all.pause_us / 2);
	ck_assert_ptr_nonnull(strstr(put.why, "no majority"));
	world_end();
}
END_TEST

START_TEST(a_worker_does_not_repeat_a_refused_file)
{
	begin_puts();
	peers[1].room = peers[2].room = PART;
	ck_assert_uint_eq(put_file(false), 1);
	ck_assert_str_eq(put.why, "no room");
	world_end();
}
END_TEST

START_TEST(a_worker_that_stops_leaves_nothing)
{
	struct jsl_runner_collected file;
	void *handle;

	begin_puts();
	handle = start_put(&file);
	while (peers[1].n_admitted == 0)
		world_step();
	jsl_puts_deinit(&put.all);
	expect_nothing_left(LARGE);
	jsl_puts_release(&put.all, handle);
	ck_assert(!put.answered);
	ck_assert_int_eq(jsl_puts_begin(&put.all, &file, on_put, NULL, &handle),
			 -ESHUTDOWN);
	close(file.fd);
	world_end();
}
END_TEST

/* ---- reads ---- */

struct download {
	struct jsl_read *read;
	size_t at, end;
	int err;
	bool differs;
	void (*meanwhile)(void); /* after the first piece */
};

static void on_piece(void *arg, struct jsl_bytes piece, struct jsl_blob *holder)
{
	struct download *d = arg;

	(void)holder;
	d->differs |= memcmp(piece.data, content + d->at, piece.len) != 0;
	d->at += piece.len;
	if (d->meanwhile != NULL)
		jsl_steal (&d->meanwhile)();
	if (d->at < d->end)
		jsl_read_next(d->read);
}

static void on_error(void *arg, int err, const char *why)
{
	(void)why;
	((struct download *)arg)->err = err;
}

static enum jsl_read_checks checks;

/* It asks the voters in the order of their ids. */
static int read_range(size_t first, size_t len, void (*meanwhile)(void))
{
	struct download d = {.at = first, .end = first + len, .meanwhile = meanwhile};
	struct jsl_stored_file file = file_of(LARGE);
	struct jsl_read_opts opts = {.net = &net,
				     .sha256 = file.sha256,
				     .size = LARGE,
				     .first = first,
				     .len = len,
				     .checks = checks,
				     .seed = VOTERS,
				     .on_piece = on_piece,
				     .on_error = on_error,
				     .arg = &d};

	d.read = jsl_read_new(&opts);
	while (d.at < d.end && d.err == 0)
		world_step();
	jsl_read_free(d.read);
	ck_assert(d.err != 0 ? d.at < d.end : !d.differs && d.at == d.end);
	return d.err;
}

static void kill_first_source(void)
{
	ck_assert_uint_le(peers[1].n_reads, JSL_READ_PARTS_AHEAD + 1);
	world_kill(1);
}

START_TEST(reads_ranges_and_resumes_at_another_source)
{
	begin();
	store(LARGE);
	ck_assert_int_eq(read_range(0, LARGE, kill_first_source), 0);
	ck_assert_uint_le(peers[2].n_reads, LARGE / PART);
	ck_assert_int_eq(read_range(LARGE - 1, 1, NULL), 0);
	ck_assert_int_eq(read_range(5, 4 * PART + 1, NULL), 0);
	world_end();
}
END_TEST

START_TEST(skips_and_reports_a_damaged_copy)
{
	begin();
	store(LARGE);
	damage(path_at(1, LARGE), 3);
	ck_assert_int_eq(unlink(path_at(2, LARGE)), 0);
	ck_assert_int_eq(read_range(0, 9, NULL), 0);
	ck_assert(peers[1].n_suspects == 1 && peers[2].n_suspects == 1);
	damage(path_at(3, LARGE), LARGE - 1);
	ck_assert_int_eq(read_range(0, LARGE, NULL), -ENOENT);
	world_end();
}
END_TEST

static void damage_first_source(void)
{
	damage(path_at(1, LARGE), 9 * PART);
}

START_TEST(withholds_the_end_of_a_file_that_is_damaged_meanwhile)
{
	begin();
	store(LARGE);
	ck_assert_int_eq(read_range(0, LARGE, damage_first_source), -EBADMSG);
	world_end();
}
END_TEST

/* A second check would find the damage. */
START_TEST(checks_once_for_many_ranges_until_it_sees_damage)
{
	checks = JSL_READ_RECENT_CHECKS;
	begin();
	store(LARGE);
	ck_assert_int_eq(read_range(0, 1, NULL), 0);
	damage_first_source();
	ck_assert_int_eq(read_range(1, 1, NULL), 0);
	ck_assert_uint_eq(peers[1].n_suspects, 0);
	ck_assert_int_eq(read_range(0, LARGE, NULL), -EBADMSG);
	while (peers[1].n_suspects == 0)
		world_step();
	ck_assert_int_eq(read_range(0, LARGE, NULL), 0);
	damage(path_at(2, LARGE), 0);
	checks = JSL_READ_ALL_CHECKS;
	ck_assert_int_eq(read_range(0, 1, NULL), 0);
	world_end();
}
END_TEST

/* ---- the cache ---- */

struct run {
	void *handle;
	bool is_answered;
	int err;
	char text[JSL_DISK_PATH_MAX]; /* the path, or why there is none */
};

static void on_file(void *tag, int err, const char *path, const char *why)
{
	struct run *r = tag;

	ck_assert(!r->is_answered);
	r->is_answered = true;
	r->err = err;
	snprintf(r->text, sizeof(r->text), "%s", err == 0 ? path : why);
}

static void ask(struct run *r, uint64_t peer, size_t size)
{
	struct jsl_stored_file file = file_of(size);

	*r = (struct run){0};
	ck_assert_int_eq(
		jsl_file_cache_get(peers[peer].cache, &file, on_file, r, &r->handle), 0);
}

static int get(struct run *r, uint64_t peer, size_t size)
{
	ask(r, peer, size);
	while (!r->is_answered)
		world_step();
	ck_assert(r->err != 0 || is_intact(r->text, size));
	return r->err;
}

/* Returns the number of parts that this has fetched. */
static unsigned int use(struct run *r, uint64_t peer, size_t size)
{
	unsigned int before = count_reads();

	ck_assert_int_eq(get(r, peer, size), 0);
	jsl_file_cache_release(r->handle);
	return count_reads() - before;
}

START_TEST(fetches_once_for_many_runs)
{
	struct run left, waits, last;

	begin();
	store(LARGE);
	ask(&left, WORKER, LARGE);
	ask(&waits, WORKER, LARGE);
	jsl_file_cache_release(left.handle);
	ck_assert_uint_eq(use(&last, WORKER, LARGE), LARGE / PART + 1);
	ck_assert(!left.is_answered && waits.is_answered);
	jsl_file_cache_release(waits.handle);
	ck_assert_uint_eq(use(&last, WORKER, LARGE), 0);
	ck_assert_int_eq(unlink(last.text), 0);
	ck_assert_uint_gt(use(&last, WORKER, LARGE), 0);
	world_end();
}
END_TEST

START_TEST(links_the_file_of_its_voter)
{
	struct stat st;
	struct run r;

	begin();
	store(PART);
	ck_assert_uint_eq(use(&r, 1, PART), 0);
	ck_assert(stat(r.text, &st) == 0 && st.st_nlink == 2);
	damage(path_at(2, PART), 0);
	ck_assert_uint_gt(use(&r, 2, PART), 0);
	ck_assert_uint_gt(peers[2].n_suspects, 0);
	world_end();
}
END_TEST

START_TEST(fetches_a_good_copy_from_any_peer)
{
	struct run r;

	begin();
	store(LARGE);
	(void)use(&r, WORKER, LARGE);
	for (uint64_t id = 1; id <= VOTERS; id++)
		damage(path_at(id, LARGE), PART);
	(void)use(&r, 1, LARGE);
	ck_assert(peers[2].n_suspects > 0 && peers[3].n_suspects > 0);
	ck_assert_int_eq(get(&r, WORKER, 1), -ENOENT);
	ck_assert_ptr_nonnull(strstr(r.text, "no live peer has a good copy"));
	ck_assert_ptr_null(strstr(r.text, "cannot get")); /* the runner says that */
	jsl_file_cache_release(r.handle);
	world_end();
}
END_TEST

START_TEST(evicts_only_idle_files)
{
	struct run held, idle, r;

	begin();
	world_restart_cache(WORKER, 3 * PART);
	for (size_t i = 0; i < 3; i++)
		store(PART + i);
	store(2 * PART + 1);
	ck_assert_int_eq(get(&held, WORKER, PART), 0);
	(void)use(&idle, WORKER, PART + 1);
	(void)use(&r, WORKER, PART + 2);
	ck_assert_int_lt(access(idle.text, F_OK), 0);
	ck_assert_int_eq(get(&r, WORKER, 2 * PART + 1), 0); /* beyond the capacity */
	ck_assert(is_intact(r.text, 2 * PART + 1));
	jsl_file_cache_release(r.handle);
	while (access(r.text, F_OK) == 0)
		world_step();
	ck_assert(is_intact(held.text, PART));
	world_end();
	jsl_file_cache_release(held.handle);
}
END_TEST

START_TEST(checks_its_files_after_a_restart)
{
	struct run good, bad;

	begin();
	store(PART);
	store(PART + 1);
	(void)use(&good, WORKER, PART);
	(void)use(&bad, WORKER, PART + 1);
	damage(bad.text, PART);
	world_restart_cache(WORKER, UINT32_MAX);
	ck_assert_uint_eq(use(&good, WORKER, PART), 0);
	ck_assert_uint_gt(use(&bad, WORKER, PART + 1), 0);
	world_restart_cache(WORKER, 0);
	while (access(good.text, F_OK) == 0)
		world_step();
	world_end();
}
END_TEST

/* ---- long times ---- */

START_TEST(only_a_part_of_an_upload_has_a_timeout)
{
	struct upload u;

	begin();
	for (int is_late = 0; is_late <= 1; is_late++) {
		start(&u, PART, PART, NULL);
		u.pause_at = 1;
		while (u.taken == 0)
			world_step();
		world_skip(86400); /* the client is slow */
		u.pause_at = SIZE_MAX;
		on_ready(&u);
		world_skip(is_late ? 121 : 100);
		ck_assert_int_eq(finish(&u),
				 is_late ? JSL_TRANSFER_FAILED : JSL_TRANSFER_OK);
	}
	world_end();
}
END_TEST

START_TEST(checks_a_cached_file_again_after_ten_minutes)
{
	struct run run;

	begin();
	store(PART);
	(void)use(&run, WORKER, PART);
	world_skip(601);
	ck_assert_uint_eq(use(&run, WORKER, PART), 0);
	damage(run.text, 0);
	world_skip(601);
	ck_assert_uint_gt(use(&run, WORKER, PART), 0);
	world_end();
}
END_TEST

SUITE_MAIN("transfer", stores_files_of_any_size_at_all_voters,
	   goes_on_while_a_majority_lives, leaves_nothing_of_a_cut_upload,
	   leaves_nothing_of_a_file_with_another_hash,
	   passes_a_voter_that_gets_other_bytes,
	   names_the_refusal_of_a_voter_before_the_first_byte, names_a_full_disk,
	   a_worker_tries_again_from_the_first_byte,
	   a_worker_outlasts_an_outage_of_a_minute,
	   a_worker_does_not_repeat_a_refused_file, a_worker_that_stops_leaves_nothing,
	   reads_ranges_and_resumes_at_another_source, skips_and_reports_a_damaged_copy,
	   withholds_the_end_of_a_file_that_is_damaged_meanwhile,
	   checks_once_for_many_ranges_until_it_sees_damage, fetches_once_for_many_runs,
	   links_the_file_of_its_voter, fetches_a_good_copy_from_any_peer,
	   evicts_only_idle_files, checks_its_files_after_a_restart,
	   only_a_part_of_an_upload_has_a_timeout,
	   checks_a_cached_file_again_after_ten_minutes)
