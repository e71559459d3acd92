/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Whole files, on a real file system. The linker wraps the calls that sync and rename, so
 * that a test can see their order and make them fail.
 */

#include "config.h"

#include <errno.h>
#include <string.h>
#include <sys/wait.h>

#include "../lib/suite.h"
#include "base/cleanup.h"
#include "base/file.h"
#include "remove_dir.h"

/* ---- the system calls ---- */

static char trace[8]; /* f: a file was synced; r: a rename; d: a directory was synced */
static char failing;  /* the call that fails with EIO */

int __real_renameat(int from_dir, const char *from, int to_dir, const char *to);
int __wrap_renameat(int from_dir, const char *from, int to_dir, const char *to);
int __wrap_fsync(int fd);

static int traced(char call)
{
	trace[strlen(trace)] = call;
	errno = EIO;
	return call == failing ? -1 : 0;
}

int __wrap_fsync(int fd)
{
	struct stat st;

	ck_assert_int_eq(fstat(fd, &st), 0);
	return traced(S_ISDIR(st.st_mode) ? 'd' : 'f');
}

int __wrap_renameat(int from_dir, const char *from, int to_dir, const char *to)
{
	return traced('r') < 0 ? -1 : __real_renameat(from_dir, from, to_dir, to);
}

/* ---- the directory ---- */

static char dir[32];

static void enter_dir(void)
{
	snprintf(dir, sizeof(dir), "/tmp/jsl-test-file-XXXXXX");
	ck_assert_ptr_nonnull(mkdtemp(dir));
	ck_assert_int_eq(chdir(dir), 0);
}

static int replace(const char *text, enum jsl_draft_sync sync, char failure)
{
	jsl_autodraft struct jsl_draft draft = JSL_DRAFT_INIT;

	memset(trace, 0, sizeof(trace));
	failing = failure;
	ck_assert_int_eq(jsl_draft_init(&draft, AT_FDCWD, "draft", 0600), 0);
	ck_assert_int_eq(jsl_file_write_all(draft.fd, text, strlen(text)), 0);
	return jsl_draft_commit(&draft, "target", sync);
}

static void expect_text(const char *path, const char *expected)
{
	char text[16];

	ck_assert_int_ge(jsl_file_load_start(AT_FDCWD, path, text, sizeof(text)), 0);
	ck_assert_str_eq(text, expected);
}

/* ---- replacing ---- */

START_TEST(data_is_synced_before_its_name_and_the_name_afterwards)
{
	enter_dir();
	ck_assert_int_eq(replace("one", JSL_DRAFT_DURABLE, 0), 0);
	ck_assert_str_eq(trace, "frd");
	expect_text("target", "one");
	ck_assert_int_eq(replace("two", JSL_DRAFT_UNSYNCED, 0), 0);
	ck_assert_str_eq(trace, "r");
	expect_text("target", "two");
	remove_dir(dir);
}
END_TEST

START_TEST(failure_leaves_one_whole_file_and_no_draft)
{
	enter_dir();
	ck_assert_int_eq(replace("old", JSL_DRAFT_DURABLE, 0), 0);
	for (const char *call = "frd"; *call != '\0'; call++) {
		ck_assert_int_eq(replace("new", JSL_DRAFT_DURABLE, *call), -EIO);
		expect_text("target", *call == 'd' ? "new" : "old");
		ck_assert_int_eq(access("draft", F_OK), -1);
	}
	remove_dir(dir);
}
END_TEST

START_TEST(links_are_not_followed)
{
	enter_dir();
	ck_assert_int_eq(replace("other", JSL_DRAFT_DURABLE, 0), 0);
	ck_assert_int_eq(rename("target", "other"), 0);
	ck_assert_int_eq(symlink("other", "draft"), 0);
	ck_assert_int_eq(symlink("other", "target"), 0);
	ck_assert_int_eq(replace("new", JSL_DRAFT_DURABLE, 0), 0);
	expect_text("other", "other");
	expect_text("target", "new");
	remove_dir(dir);
}
END_TEST

/* ---- reading ---- */

START_TEST(file_may_have_exactly_the_maximum)
{
	jsl_autofree char *text = NULL;
	char start[4];
	size_t len;

	enter_dir();
	ck_assert_int_eq(replace("12345", JSL_DRAFT_UNSYNCED, 0), 0);
	ck_assert_int_eq(jsl_file_load("target", 4, &text, &len), -EFBIG);
	ck_assert_int_eq(jsl_file_load("target", 5, &text, &len), 0);
	ck_assert_uint_eq(len, 5);
	ck_assert_str_eq(text, "12345");
	ck_assert_int_eq(jsl_file_load_start(AT_FDCWD, "target", start, 4), 3);
	ck_assert_str_eq(start, "123");
	ck_assert_int_eq(jsl_file_load_start(AT_FDCWD, "none", start, 4), -ENOENT);
	ck_assert_str_eq(start, "");
	ck_assert_int_eq(jsl_file_load("/dev/zero", 10000, &text, &len), -EFBIG);
	remove_dir(dir);
}
END_TEST

START_TEST(pipe_is_read_to_its_end)
{
	static char sent[200000];
	jsl_autofree char *got = NULL;
	int ends[2], status;
	size_t len;

	for (size_t i = 0; i < sizeof(sent); i++)
		sent[i] = (char)(i % 251);
	ck_assert_int_eq(pipe(ends), 0);
	if (fork() == 0)
		_exit(jsl_file_write_all(ends[1], sent, sizeof(sent)) < 0);
	close(ends[1]);
	ck_assert_int_eq(jsl_file_read_all(ends[0], sizeof(sent), &got, &len), 0);
	ck_assert(len == sizeof(sent) && memcmp(got, sent, len) == 0);
	ck_assert(wait(&status) > 0 && status == 0);
}
END_TEST

START_TEST(special_files_are_refused_without_waiting)
{
	struct stat st;

	enter_dir();
	ck_assert_int_eq(mkfifo("fifo", 0600), 0);
	ck_assert_int_eq(jsl_file_open_regular("fifo", &st), -ENXIO);
	ck_assert_int_eq(jsl_file_open_regular(".", &st), -EISDIR);
	remove_dir(dir);
}
END_TEST

SUITE_MAIN("file", data_is_synced_before_its_name_and_the_name_afterwards,
	   failure_leaves_one_whole_file_and_no_draft, links_are_not_followed,
	   file_may_have_exactly_the_maximum, pipe_is_read_to_its_end,
	   special_files_are_refused_without_waiting)
