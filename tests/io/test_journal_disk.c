/* SPDX-License-Identifier: BSD-2-Clause */
/* The journal on a real disk, written by jsl-writer and read again. */

#include "config.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include <event2/event.h>
#include <jsl/err.h>

#include "io/journal_disk.h"
#include "io/record.h"
#include "remove_dir.h"
#include "../lib/suite.h"

static struct {
	struct event_base *base;
	struct jsl_io_journal *j;
	struct jsl_io_journal_found found;
	char dir[64], writer[512];
	int n_done, err;
	enum jsl_journal_event_type last;
	enum jsl_io_journal_news news;
	char kept[JSL_WRITER_NAME_MAX]; /* the last directory with damaged files */
} t;

static void on_done(void *arg, enum jsl_journal_event_type type, int err)
{
	(void)arg;
	t.n_done++;
	t.last = type;
	t.err = err;
	event_base_loopbreak(t.base);
}

static void on_news(void *arg, enum jsl_io_journal_news news, int err)
{
	(void)arg;
	(void)err;
	t.news = news;
	event_base_loopbreak(t.base);
}

static void on_damaged(void *arg, const char *name, bool made)
{
	(void)arg;
	if (made)
		snprintf(t.kept, sizeof(t.kept), "%s", name);
}

static void read_disk(bool used)
{
	struct jsl_io_journal_opts opts = {.base = t.base,
					   .dir = t.dir,
					   .writer = t.writer,
					   .used = used,
					   .done = on_done,
					   .news = on_news,
					   .damaged = on_damaged};

	ck_assert_int_eq(jsl_io_journal_open(&t.j, &opts, &t.found), 0);
}

static void open_disk(bool used)
{
	read_disk(used);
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
	wait_done(JSL_JOURNAL_EV_ENTRIES_WRITTEN);
	for (size_t i = 0; i < n; i++)
		jsl_blob_unref(e[i].data);
}

static void store(uint64_t epoch, uint64_t index, const char *state, bool restart)
{
	struct jsl_journal_snapshot s = {.at = {epoch, index},
					 .data = jsl_blob_new(state, strlen(state))};

	jsl_io_journal_write_snapshot(t.j, &s, restart);
	jsl_blob_unref(s.data);
	wait_done(JSL_JOURNAL_EV_SNAPSHOT_WRITTEN);
}

/* After a restart: the entries from @first to @last are there, and no damage. */
static void expect(uint64_t first, uint64_t last)
{
	const struct jsl_journal__log *log = &t.found.scan.log;

	close_disk();
	open_disk(true);
	ck_assert_ptr_null(t.found.scan.damage);
	ck_assert_uint_eq(log->base.index + 1, first);
	ck_assert_uint_eq(jsl_journal__last_index(log), last);
}

START_TEST(nothing_is_made_before_the_first_write)
{
	begin();
	close_disk();
	ck_assert(!jsl_io_journal_exists(t.dir));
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
	ck_assert_uint_eq(jsl_journal__log_epoch(&t.found.scan.log, 7), 1);
	ck_assert_uint_eq(jsl_journal__log_epoch(&t.found.scan.log, 8), 2);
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
	ck_assert(!jsl_io_journal_exists(t.dir));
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
	ck_assert_str_eq(t.found.scan.damage, "a batch is damaged");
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

/* Kills the first child of this process, and waits for its end. */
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

/* ---- damage ---- */

/* Valid until the next call. */
static const char *path_of(const char *dir, const char *name)
{
	static char path[256];

	snprintf(path, sizeof(path), "%s/%s/%s", t.dir, dir, name);
	return path;
}

static off_t size_of(const char *dir, const char *name)
{
	struct stat st;

	return stat(path_of(dir, name), &st) == 0 ? st.st_size : -1;
}

/* Two batches, a clean stop, and the second batch is lost. */
static void cut_after_a_stop(void)
{
	begin();
	write_entries(0, 1, 1, 10);
	write_entries(1, 1, 11, 20);
	close_disk();
	ck_assert_int_eq(truncate(path_of(".", "journal-1"), 700), 0);
}

START_TEST(a_cut_after_a_clean_stop_is_damage_and_the_file_is_kept)
{
	cut_after_a_stop();
	open_disk(true);
	ck_assert_str_eq(t.found.scan.damage, "its end is cut off or damaged");
	ck_assert_str_eq(t.found.name, "journal-1");
	ck_assert_int_eq(size_of(t.kept, "journal-1"), 700);
	expect(1, 10);
	ck_assert(jsl_io_journal_has_damaged(t.j));
	jsl_io_journal_clear_damaged(t.j);
	write_entries(1, 2, 11, 11); /* the writer keeps the order */
	ck_assert(!jsl_io_journal_has_damaged(t.j));
	end();
}
END_TEST

START_TEST(pinned_files_are_never_deleted)
{
	cut_after_a_stop();
	open_disk(true);
	jsl_io_journal_pin_damaged(t.j);
	expect(1, 10);
	jsl_io_journal_clear_damaged(t.j);
	write_entries(1, 2, 11, 11);
	ck_assert_int_eq(size_of(t.kept, "journal-1"), 700);
	end();
}
END_TEST

START_TEST(a_later_begin_changes_nothing_before_the_first_write)
{
	cut_after_a_stop();
	read_disk(true);
	ck_assert_int_eq(jsl_io_journal_begin_later(t.j, &t.found), 0);
	close_disk();
	read_disk(true);
	ck_assert_ptr_nonnull(t.found.scan.damage);
	ck_assert_int_eq(jsl_io_journal_begin_later(t.j, &t.found), 0);
	ck_assert_str_eq(t.kept, "");
	write_entries(1, 2, 11, 12);
	ck_assert_int_eq(size_of(t.kept, "journal-1"), 700);
	expect(1, 12);
	end();
}
END_TEST

START_TEST(a_damaged_snapshot_is_named_and_kept)
{
	begin();
	write_entries(0, 1, 1, 30);
	store(1, 20, "state at 20", false);
	close_disk();
	ck_assert_int_eq(truncate(path_of(".", "snapshot"), 100), 0);
	open_disk(true);
	ck_assert_str_eq(t.found.name, "snapshot");
	ck_assert_ptr_nonnull(t.found.scan.damage);
	ck_assert_int_eq(size_of(t.kept, "snapshot"), 100);
	expect(1, 30); /* the first file had all entries */
	end();
}
END_TEST

START_TEST(the_note_is_written_while_the_node_runs)
{
	begin();
	write_entries(0, 1, 1, 10);
	while (size_of(".", "note") != JSL_JOURNAL_NOTE_LEN)
		ck_assert_int_eq(event_base_loop(t.base, EVLOOP_ONCE), 0);
	end();
}
END_TEST

START_TEST(a_note_that_cannot_be_written_stops_no_entry)
{
	begin();
	ck_assert_int_eq(mkdir(path_of(".", "note"), 0700), 0);
	write_entries(0, 1, 1, 10);
	while (t.news != JSL_IO_JOURNAL_NO_NOTE)
		ck_assert_int_eq(event_base_loop(t.base, EVLOOP_ONCE), 0);
	write_entries(1, 1, 11, 20);
	end();
}
END_TEST

/* The second file begins after entry 10. A new leader replaces the entries from 8 on, and
 * then a snapshot lets the first file go. */
START_TEST(a_batch_may_replace_entries_of_a_removed_file)
{
	struct jsl_journal_entry big = {
		.epoch = 1, .kind = JSL_JOURNAL_DATA, .data = NULL};
	void *zeros = calloc(1, JSL_JOURNAL_ENTRY_MAX);

	begin();
	big.data = jsl_blob_new(zeros, JSL_JOURNAL_ENTRY_MAX);
	write_entries(0, 1, 1, 8);
	for (uint64_t i = 8; i < 10; i++) {
		jsl_io_journal_write(t.j, (struct jsl_journal_position){1, i}, &big, 1);
		wait_done(JSL_JOURNAL_EV_ENTRIES_WRITTEN);
	}
	write_entries(1, 1, 11, 12);
	write_entries(1, 2, 8, 20);
	store(2, 15, "state", false);
	expect(16, 20);
	jsl_blob_unref(big.data);
	free(zeros);
	end();
}
END_TEST

START_TEST(the_first_file_comes_before_the_record_says_used)
{
	static const struct jsl_journal_entry e = {.epoch = 1, .kind = JSL_JOURNAL_OPEN};

	begin();
	jsl_io_journal_write(t.j, (struct jsl_journal_position){0}, &e, 1);
	ck_assert(!jsl_io_journal_use(t.j));
	while (t.news != JSL_IO_JOURNAL_FIRST_FILE)
		ck_assert_int_eq(event_base_loop(t.base, EVLOOP_ONCE), 0);
	ck_assert_int_ge(size_of(".", "journal-1"), JSL_JOURNAL_FILE_HEAD);
	ck_assert(jsl_io_journal_use(t.j));
	end();
}
END_TEST

/* ---- the writer ---- */

static void make_record(void)
{
	int fd = open(path_of(".", "record"), O_WRONLY | O_CREAT | O_CLOEXEC, 0600);

	ck_assert_int_ge(fd, 0);
	close(fd);
}

START_TEST(the_record_is_saved_after_a_failed_write)
{
	static const uint8_t slot[JSL_IO_RECORD_SLOT] = {1};

	write_to_killed_writer();
	while (t.last != JSL_JOURNAL_EV_FAILED)
		ck_assert_int_eq(event_base_loop(t.base, EVLOOP_ONCE), 0);
	make_record();
	jsl_io_journal_write_record(t.j, slot, sizeof(slot), 0);
	wait_done(JSL_JOURNAL_EV_RECORD_SAVED);
	ck_assert_int_eq(size_of(".", "record"), JSL_IO_RECORD_COPY + sizeof(slot));
	end();
}
END_TEST

/* The script prints as the dynamic loader does about a stale /etc/ld.so.preload. */
START_TEST(what_the_writer_prints_reaches_no_file)
{
	FILE *script;

	begin();
	close_disk();
	make_record();
	script = fopen(path_of(".", "noisy"), "we");
	ck_assert_ptr_nonnull(script);
	fprintf(script, "#!/bin/sh\necho out; echo err >&2; exec '%s' \"$@\"\n",
		t.writer);
	ck_assert_int_eq(fchmod(fileno(script), 0700), 0);
	ck_assert_int_eq(fclose(script), 0);
	snprintf(t.writer, sizeof(t.writer), "%s", path_of(".", "noisy"));
	open_disk(false);
	write_entries(0, 1, 1, 1);
	ck_assert_int_eq(size_of(".", "record"), 0);
	ck_assert_int_eq(size_of(".", "writer.lock"), 0);
	end();
}
END_TEST

static bool is_locked(const char *name)
{
	int fd = open(path_of(".", name), O_RDWR | O_CLOEXEC);
	bool locked = flock(fd, LOCK_EX | LOCK_NB) < 0 && errno == EWOULDBLOCK;

	close(fd);
	return locked;
}

START_TEST(writers_hold_their_lock_and_that_of_0_2)
{
	begin();
	make_record();
	write_entries(0, 1, 1, 1);
	ck_assert(is_locked("writer.lock"));
	ck_assert(is_locked("record"));
	end();
}
END_TEST

/* A package is upgraded while a node of 0.2 runs that has not started its writer yet. */
START_TEST(a_node_of_0_2_can_start_this_writer)
{
	struct jsl_writer_command c = {.op = JSL_WRITER_PUT,
				       .flags = JSL_WRITER_CREATE | JSL_WRITER_ANSWER,
				       .number = 7,
				       .name = "made"};
	struct jsl_writer_answer a;
	int ends[2];

	begin();
	ck_assert_int_eq(socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends), 0);
	if (fork() == 0) {
		if (dup2(ends[1], 0) == 0 &&
		    dup2(open(t.dir, O_RDONLY | O_CLOEXEC), 1) == 1)
			execl(t.writer, t.writer, NULL);
		_exit(EXIT_FAILURE);
	}
	close(ends[1]);
	ck_assert_int_eq(write(ends[0], &c, sizeof(c)), sizeof(c));
	ck_assert_int_eq(read(ends[0], &a, sizeof(a)), sizeof(a));
	ck_assert(sizeof(c) == 104 && a.number == 7 && a.err == 0);
	ck_assert_int_eq(size_of(".", "made"), 0);
	close(ends[0]);
	ck_assert_int_gt(wait(NULL), 0);
	end();
}
END_TEST

SUITE_MAIN("journal on a disk", nothing_is_made_before_the_first_write,
	   a_start_makes_durable_what_it_has_read, entries_are_there_after_a_restart,
	   a_snapshot_takes_the_place_of_entries, damage_is_told_once,
	   a_created_journal_opens_with_its_snapshot, a_failed_creation_leaves_no_file,
	   a_missing_writer_is_an_error, the_program_sees_no_child,
	   a_killed_writer_is_an_error,
	   closing_after_a_killed_writer_keeps_the_written_entries,
	   a_cut_after_a_clean_stop_is_damage_and_the_file_is_kept,
	   pinned_files_are_never_deleted,
	   a_later_begin_changes_nothing_before_the_first_write,
	   a_damaged_snapshot_is_named_and_kept, the_note_is_written_while_the_node_runs,
	   a_note_that_cannot_be_written_stops_no_entry,
	   a_batch_may_replace_entries_of_a_removed_file,
	   the_first_file_comes_before_the_record_says_used,
	   the_record_is_saved_after_a_failed_write,
	   what_the_writer_prints_reaches_no_file,
	   writers_hold_their_lock_and_that_of_0_2, a_node_of_0_2_can_start_this_writer)
