/* SPDX-License-Identifier: BSD-2-Clause */
/* The journal on a real disk, written by jsl-writer and read again. */

#include "config.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include <event2/event.h>
#include <jsl/err.h>

#include "io/journal_disk.h"
#include "remove_dir.h"
#include "../lib/suite.h"

static struct {
	struct event_base *base;
	struct jsl_io_journal *j;
	struct jsl_io_journal_found found;
	char dir[64], writer[512];
	int n_done, err;
	enum jsl_journal_event_type last;
} t;

static void on_done(void *arg, enum jsl_journal_event_type type, int err)
{
	(void)arg;
	t.n_done++;
	t.last = type;
	t.err = err;
	event_base_loopbreak(t.base);
}

static void on_full(void *arg)
{
	(void)arg;
}

static void open_disk(bool used)
{
	struct jsl_io_journal_opts opts = {.base = t.base,
					   .dir = t.dir,
					   .writer = t.writer,
					   .used = used,
					   .done = on_done,
					   .full = on_full};

	ck_assert_int_eq(jsl_io_journal_open(&t.j, &opts, &t.found), 0);
	ck_assert_int_eq(jsl_io_journal_begin(t.j, &t.found), 0);
}

static void begin(void)
{
	memset(&t, 0, sizeof(t));
	strcpy(t.dir, "/tmp/jsl-test-XXXXXX");
	ck_assert_ptr_nonnull(mkdtemp(t.dir));
	ck_assert_ptr_nonnull(getenv("JSL_BUILD"));
	snprintf(t.writer, sizeof(t.writer), "%s/lib/io/jsl-writer", getenv("JSL_BUILD"));
	t.base = event_base_new();
	open_disk(false);
}

static void close_disk(void)
{
	jsl_io_journal_found_deinit(&t.found);
	jsl_io_journal_close(t.j);
}

static void end(void)
{
	close_disk();
	event_base_free(t.base);
	remove_dir(t.dir);
}

static void wait_done(enum jsl_journal_event_type type)
{
	int n = t.n_done;

	while (t.n_done == n)
		ck_assert_int_eq(event_base_loop(t.base, EVLOOP_ONCE), 0);
	ck_assert_int_eq(t.err, 0);
	ck_assert_int_eq(t.last, type);
}

/* Writes the entries @first to @last of @epoch, after one of the epoch @before. */
static void write_entries(uint64_t before, uint64_t epoch, uint64_t first, uint64_t last)
{
	struct jsl_journal_entry e[64] = {0};
	size_t n = (size_t)(last - first + 1);

	for (size_t i = 0; i < n; i++)
		e[i] = (struct jsl_journal_entry){.epoch = epoch,
						  .kind = JSL_JOURNAL_DATA,
						  .origin = 1,
						  .number = first + i,
						  .data = jsl_blob_new("data", 4)};
	jsl_io_journal_write(t.j, (struct jsl_journal_position){before, first - 1}, e, n);
	wait_done(JSL_JOURNAL_EV_WRITTEN);
	for (size_t i = 0; i < n; i++)
		jsl_blob_unref(e[i].data);
}

static void store(uint64_t epoch, uint64_t index, const char *state, bool restart)
{
	struct jsl_journal_snapshot s = {.at = {epoch, index},
					 .data = jsl_blob_new(state, strlen(state))};

	jsl_io_journal_store(t.j, &s, restart);
	jsl_blob_unref(s.data);
	wait_done(JSL_JOURNAL_EV_STORED);
}

/* After a restart: the entries from @first to @last are there, and no damage. */
static void expect(uint64_t first, uint64_t last)
{
	const struct jsl_journal__entries *log = &t.found.recovery.log;

	close_disk();
	open_disk(true);
	ck_assert_ptr_null(t.found.recovery.damage);
	ck_assert_uint_eq(log->base.index + 1, first);
	ck_assert_uint_eq(jsl_journal__last(log).index, last);
}

START_TEST(nothing_is_made_before_the_first_write)
{
	begin();
	close_disk();
	ck_assert_int_eq(rmdir(t.dir), 0);
	ck_assert_int_eq(mkdir(t.dir, 0700), 0);
	open_disk(false);
	end();
}
END_TEST

START_TEST(entries_are_there_after_a_restart)
{
	begin();
	write_entries(0, 1, 1, 10);
	write_entries(1, 2, 8, 12); /* a newer leader replaces some */
	expect(1, 12);
	ck_assert_uint_eq(jsl_journal__epoch_at(&t.found.recovery.log, 7), 1);
	ck_assert_uint_eq(jsl_journal__epoch_at(&t.found.recovery.log, 8), 2);
	write_entries(2, 2, 13, 20);
	expect(1, 20);
	expect(1, 20); /* each start writes them again */
	end();
}
END_TEST

/* L12: a start may read from the page cache what a power cut then takes away. */
START_TEST(a_start_makes_durable_what_it_has_read)
{
	char path[128];
	int fd;

	begin();
	write_entries(0, 1, 1, 10);
	snprintf(path, sizeof(path), "%s/journal-1", t.dir);
	fd = open(path, O_RDWR | O_CLOEXEC);
	expect(1, 10);
	ck_assert_int_eq(ftruncate(fd, JSL_JOURNAL_FILE_HEAD), 0);
	close(fd);
	expect(1, 10);
	end();
}
END_TEST

START_TEST(a_snapshot_takes_the_place_of_entries)
{
	begin();
	write_entries(0, 1, 1, 30);
	store(1, 20, "state at 20", false);
	expect(21, 30);
	ck_assert_mem_eq(jsl_blob_data(t.found.snapshot.data), "state at 20", 11);
	store(5, 100, "", true); /* of another voter */
	write_entries(5, 5, 101, 103);
	expect(101, 103);
	end();
}
END_TEST

START_TEST(a_created_journal_opens_with_its_snapshot)
{
	struct jsl_journal_snapshot s = {
		.at = {7, 40}, .history = 99, .data = jsl_blob_new("state", 5)};

	begin();
	ck_assert_int_eq(jsl_io_journal_create(t.dir, &s), 0);
	ck_assert_int_eq(jsl_io_journal_create(t.dir, &s), -ENOTEMPTY);
	expect(41, 40);
	ck_assert_uint_eq(t.found.snapshot.history, 99);
	ck_assert_mem_eq(jsl_blob_data(t.found.snapshot.data), "state", 5);
	write_entries(7, 8, 41, 42);
	expect(41, 42);
	jsl_blob_unref(s.data);
	end();
}
END_TEST

START_TEST(a_failed_creation_leaves_no_file)
{
	struct jsl_journal_snapshot s = {.at = {7, 40}, .data = jsl_blob_new("state", 5)};
	struct rlimit old, small;
	int r;

	begin();
	ck_assert(signal(SIGXFSZ, SIG_IGN) != SIG_ERR);
	ck_assert_int_eq(getrlimit(RLIMIT_FSIZE, &old), 0);
	small = (struct rlimit){JSL_JOURNAL_SNAPSHOT_HEAD, old.rlim_max};
	r = setrlimit(RLIMIT_FSIZE, &small) == 0 ? jsl_io_journal_create(t.dir, &s) : 0;
	(void)setrlimit(RLIMIT_FSIZE, &old);
	ck_assert_int_eq(r, -EFBIG);
	ck_assert_int_eq(rmdir(t.dir), 0);
	jsl_blob_unref(s.data);
	end();
}
END_TEST

START_TEST(damage_is_told_once)
{
	char path[128];
	int fd;

	begin();
	write_entries(0, 1, 1, 10);
	write_entries(1, 1, 11, 20);
	close_disk();
	snprintf(path, sizeof(path), "%s/journal-1", t.dir);
	fd = open(path, O_RDWR);
	ck_assert_int_ge(fd, 0);
	ck_assert_int_eq(pwrite(fd, "x", 1, 200), 1);
	close(fd);
	open_disk(true);
	ck_assert_str_eq(t.found.recovery.damage, "a batch is damaged");
	expect(1, 0);
	end();
}
END_TEST

START_TEST(a_missing_writer_is_an_error)
{
	struct jsl_journal_entry e = {.epoch = 1, .kind = JSL_JOURNAL_OPEN};

	begin();
	close_disk();
	strcpy(t.writer, "/does/not/exist");
	open_disk(false);
	jsl_io_journal_write(t.j, (struct jsl_journal_position){0}, &e, 1);
	ck_assert_int_eq(t.last, JSL_JOURNAL_EV_FAILED);
	ck_assert_int_eq(t.err, -ENOENT);
	end();
}
END_TEST

START_TEST(the_program_sees_no_child)
{
	begin();
	write_entries(0, 1, 1, 1);
	ck_assert_int_eq(waitpid(-1, NULL, WNOHANG), -1);
	ck_assert_int_eq(errno, ECHILD);
	end();
	ck_assert_int_eq(waitpid(-1, NULL, WNOHANG | __WALL), -1); /* and none is left */
}
END_TEST

/* Kills the only child of this process, and waits for its end. */
static void kill_child(void)
{
	char path[64];
	FILE *children;
	int pid;

	snprintf(path, sizeof(path), "/proc/self/task/%d/children", (int)getpid());
	children = fopen(path, "re");
	ck_assert_ptr_nonnull(children);
	ck_assert_int_eq(fscanf(children, "%d", &pid), 1);
	fclose(children);
	ck_assert_int_eq(kill(pid, SIGKILL), 0);
	ck_assert_int_eq(waitpid(pid, NULL, 0), pid);
}

/* Starts a write after the writer was killed. SIGPIPE would end this test. */
static void write_to_killed_writer(void)
{
	static const struct jsl_journal_entry e = {.epoch = 1, .kind = JSL_JOURNAL_OPEN};

	ck_assert(signal(SIGPIPE, SIG_DFL) != SIG_ERR);
	ck_assert_int_eq(prctl(PR_SET_CHILD_SUBREAPER, 1), 0); /* adopts the writer */
	begin();
	write_entries(0, 1, 1, 1);
	kill_child();
	jsl_io_journal_write(t.j, (struct jsl_journal_position){1, 1}, &e, 1);
}

START_TEST(a_killed_writer_is_an_error)
{
	write_to_killed_writer();
	while (t.last != JSL_JOURNAL_EV_FAILED)
		ck_assert_int_eq(event_base_loop(t.base, EVLOOP_ONCE), 0);
	ck_assert_int_eq(t.err, -EPIPE);
	end();
}
END_TEST

START_TEST(closing_after_a_killed_writer_keeps_the_written_entries)
{
	write_to_killed_writer();
	expect(1, 1);
	end();
}
END_TEST

SUITE_MAIN("journal on a disk", nothing_is_made_before_the_first_write,
	   a_start_makes_durable_what_it_has_read, entries_are_there_after_a_restart,
	   a_snapshot_takes_the_place_of_entries, damage_is_told_once,
	   a_created_journal_opens_with_its_snapshot, a_failed_creation_leaves_no_file,
	   a_missing_writer_is_an_error, the_program_sees_no_child,
	   a_killed_writer_is_an_error,
	   closing_after_a_killed_writer_keeps_the_written_entries)
