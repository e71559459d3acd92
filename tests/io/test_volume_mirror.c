/* SPDX-License-Identifier: BSD-2-Clause */
/* test-tags: ci */
/* The mirror of a directory that is in use (V3), and its replica (V7). */

#include "config.h"

#include <linux/magic.h>
#include <signal.h>
#include <sys/statfs.h>
#include <sys/wait.h>
#include <sys/xattr.h>

#include "base/big_endian.h"
#include "base/rng.h"
#include "loop.h"
#include "processes.h"
#include "runner/volume/helper/changes.h"
#include "task_fixture.h"

enum { BLOCK = 4096, MB = 1 << 20 };

static void mirror_and_compare(void)
{
	run_task(JSL_VOLUME_MIRROR, "live", "mirror");
	expect_equal("live", "mirror");
}

static void make_socket(const char *path)
{
	struct stat owner;

	ck_assert_int_eq(stat(".", &owner), 0);
	ck_assert_int_eq(mknod(path, S_IFSOCK | 0640, 0), 0);
	ck_assert_int_eq(chown(path, owner.st_uid, owner.st_gid), 0);
}

static void check_zoo(enum volume_setup setup)
{
	struct jsl_volume_result copied;

	make_zoo("live");
	make_socket("live/socket");
	mirror_and_compare();
	copied = v.result;
	run_task(JSL_VOLUME_MEASURE, "live", NULL);
	ck_assert(copied.bytes == v.result.bytes && copied.files == v.result.files);
	sh("test $(stat -c %%b mirror/sparse) -le 999; test $(stat -c %%b mirror/hole) = "
	   "0");
	sh("chmod -R u+w live/readonly; echo more >>live/readonly/file\n"
	   "touch live/readonly/new; chmod -R u-w live/readonly");
	mirror_and_compare();
	sh("chmod 6755 live/zero live/a");
	if (setup != UNSANDBOXED)
		sh("chmod 0 live/a/b/c/text live/a/b/c");
	run_task(JSL_VOLUME_MIRROR, "live", "mirror");
	sh("test $(stat -c %%a mirror/zero) = 755; test $(stat -c %%a mirror/a) = 755\n"
	   "chmod -s live/zero live/a");
	if (setup != UNSANDBOXED)
		sh("test $(stat -c %%a mirror/a/b/c) = 0\n"
		   "chmod 700 live/a/b/c live/a/b/c/text mirror/a/b/c mirror/a/b/c/text");
	expect_equal("live", "mirror");
}

START_TEST(the_mirror_keeps_every_kind_of_entry)
{
	in_each_setup(check_zoo);
}
END_TEST

START_TEST(a_mirror_with_any_contents_is_repaired)
{
	if (!volume_set_up(AS_STARTED))
		return;
	make_zoo("live");
	sh("cd -P mirror; mkdir -p random/x/y extra/z; echo kept >../index/outside\n"
	   "ln -s ../index a; ln -s ../index/outside zero; mkfifo empty\n"
	   "head -c 5M /dev/urandom >sparse; ln sparse hole; ln sparse fifo\n"
	   "ln -s /other absolute; mkdir readonly; : >readonly/file; chmod 0 extra/z "
	   "extra");
	(void)setxattr("mirror/readonly/file", "user.stale", "x", 1, 0);
	mirror_and_compare();
	sh("test $(cat index/outside) = kept; test ! -e index/b");
	sh("head -c 4M /dev/urandom >mirror/sparse");
	mirror_and_compare();
	sh("test $(stat -c %%b mirror/sparse) -le 999");
	volume_tear_down();
}
END_TEST

/* Each is applied at both steps, and between two tasks. */
static const char *const changes[] = {
	"touch -r f t; echo F >f; touch -r t f; rm t; echo 3 >>d/f; : >h1",
	"rm -r f d; mkdir f; ln -s f d; rm s; echo file >s",
	"mv d t; mv e d; mv t e",
	"mv d/sub t; mv e/sub d/sub; mv t e/sub; chmod 700 d; touch -d @5 e",
	"rm h2; cp -p h1 h2; echo 2 >>h2; ln f d/f2",
	"mv h2 t; mv k2 h2; mv t k2",
	"rm h1; ln k1 h1; echo 2 >>k1",
};

static void make_small_tree(void)
{
	sh("cd -P live; rm -rf ./*; mkdir -p d/sub e/sub; ln -s d s\n"
	   "for f in f d/f e/f d/sub/f e/sub/f h1 k1; do echo $f >$f; done\n"
	   "ln h1 h2; ln k1 k2");
}

START_TEST(changes_at_each_step_reach_the_mirror)
{
	if (!volume_set_up(AS_STARTED))
		return;
	for (size_t i = 0; i < JSL_COUNT(changes); i++) {
		for (int step = 0; step <= JSL_VOLUME_QUIET; step++) {
			make_small_tree();
			if (step == 0) {
				run_task(JSL_VOLUME_MIRROR, "live", "mirror");
				sh("cd -P live; %s", changes[i]);
			}
			start_task(JSL_VOLUME_MIRROR, "live", "mirror");
			if (step > 0) {
				run_to_step((enum jsl_volume_step)step);
				sh("cd -P live; %s", changes[i]);
			}
			expect_end(0, "");
			expect_equal("live", "mirror");
		}
	}
	volume_tear_down();
}
END_TEST

static void random_path(struct jsl_rng *rng, uint64_t depth, char *ret_path)
{
	char *end = stpcpy(ret_path, "live");

	for (uint64_t n = depth; n > 0; n--)
		end += sprintf(end, "/%d", (int)jsl_rng_below(rng, 5));
}

static void change_something(struct jsl_rng *rng)
{
	uint64_t depth = jsl_rng_below(rng, 3) + 1; /* renames keep the tree shallow */
	char a[32], b[32];
	int fd;

	random_path(rng, depth, a);
	random_path(rng, depth, b);
	switch (jsl_rng_below(rng, 8)) {
	case 0: (void)mkdir(a, 0755); break;
	case 1: (void)rename(a, b); break;
	case 2: (void)renameat2(AT_FDCWD, a, AT_FDCWD, b, RENAME_EXCHANGE); break;
	case 3: (void)!link(a, b); break;
	case 4: (void)!symlink("nowhere", a); break;
	case 5: (void)remove(a); break;
	default:
		fd = open(a, O_WRONLY | O_NOFOLLOW | O_CREAT, 0644);
		(void)!pwrite(fd, b, strlen(b), (off_t)jsl_rng_below(rng, 5 * BLOCK));
		(void)close(fd);
	}
}

static pid_t start_writer(void)
{
	pid_t pid = fork();
	struct jsl_rng rng;
	struct stat owner;

	if (pid != 0)
		return pid;
	if (stat(".", &owner) < 0 || setgid(owner.st_gid) < 0 || setuid(owner.st_uid) < 0)
		_exit(1);
	(void)prctl(PR_SET_PDEATHSIG, SIGKILL, 0, 0, 0);
	jsl_rng_init(&rng, 1);
	for (;;)
		change_something(&rng);
}

static void stop_writer(pid_t pid)
{
	int status;

	ck_assert_int_eq(kill(pid, SIGSTOP), 0);
	ck_assert_int_eq(waitpid(pid, &status, WUNTRACED), pid);
	ck_assert(WIFSTOPPED(status));
}

START_TEST(entries_may_vanish_appear_and_change_their_type_meanwhile)
{
	pid_t writer;

	if (!volume_set_up(AS_STARTED))
		return;
	writer = start_writer();
	for (int i = 0; i < 10; i++) {
		start_task(JSL_VOLUME_MIRROR, "live", "mirror");
		run_to_step(JSL_VOLUME_BARRIER);
		stop_writer(writer);
		ck_assert_int_eq(kill(writer, SIGCONT), 0);
		run_to_step(JSL_VOLUME_QUIET);
		stop_writer(writer);
		expect_end(0, "");
		expect_equal("live", "mirror");
		ck_assert_int_eq(kill(writer, SIGCONT), 0);
	}
	ck_assert_int_eq(kill(writer, SIGKILL), 0);
	ck_assert_int_eq(waitpid(writer, NULL, 0), writer);
	volume_tear_down();
}
END_TEST

/** The first pass ends with a syncfs(), which also cleans this page on the same disk. */
static void write_during_first_pass(volatile char *page)
{
	start_task(JSL_VOLUME_MIRROR, "live", "mirror");
	run_to_step(JSL_VOLUME_BARRIER);
	jsl_volume_task_continue(v.task);
	while (access("mirror/z", F_OK) < 0)
		page[0]++;
	page[1]++;
	expect_end(0, "");
	expect_equal("live", "mirror");
}

/* A write to a page that is already dirty changes no timestamp. */
START_TEST(writes_to_a_mapping_reach_the_mirror)
{
	volatile char *page;
	int fd;

	if (!volume_set_up(AS_STARTED))
		return;
	sh("head -c 4096 /dev/zero >live/mapped; head -c 20M /dev/urandom >live/z");
	fd = open("live/mapped", O_RDWR | O_CLOEXEC);
	page = mmap(NULL, BLOCK, PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0);
	ck_assert(page != MAP_FAILED);
	page[0]++;
	write_during_first_pass(page);
	for (int i = 0; i < 2; i++) {
		page[2]++; /* the final pass has left the page dirty */
		start_task(JSL_VOLUME_MIRROR, "live", "mirror");
		run_to_step(JSL_VOLUME_QUIET);
		page[3] = (char)(page[3] + (i == 0));
		expect_end(0, "");
		expect_equal("live", "mirror");
	}
	munmap((void *)page, BLOCK);
	close(fd);
	volume_tear_down();
}
END_TEST

/** True if a backup of "live" with @digest is skipped. Otherwise its restic fails. */
static bool has_digest(uint64_t digest)
{
	struct jsl_volume_repository repository = JSL_VOLUME_REPOSITORY_INIT;

	repository.restic = "/bin/false";
	repository.location = "none:";
	repository.password_file = "/dev/null";
	repository.host = "test";
	v.opts.repository = &repository;
	v.opts.digest = digest;
	start_task(JSL_VOLUME_BACKUP, "live", NULL);
	v.opts.repository = NULL;
	return finish_task() == 0;
}

static uint64_t digest_of_mirror(void)
{
	run_task(JSL_VOLUME_MIRROR, "live", "mirror");
	return v.result.digest;
}

START_TEST(the_digest_of_a_mirror_shows_each_later_change)
{
	if (!volume_set_up(AS_STARTED))
		return;
	for (size_t i = 0; i < JSL_COUNT(changes); i++) {
		uint64_t digest;

		make_small_tree();
		digest = digest_of_mirror();
		ck_assert(has_digest(digest) == has_stamps());
		sh("cd -P live; %s", changes[i]);
		ck_assert(!has_digest(digest));
	}
	volume_tear_down();
}
END_TEST

START_TEST(the_digest_of_a_mirror_never_hides_a_write_to_a_mapping)
{
	volatile char *page;
	uint64_t digest;
	int fd;

	if (!volume_set_up(AS_STARTED))
		return;
	sh("head -c 4096 /dev/zero >live/mapped");
	fd = open("live/mapped", O_RDWR | O_CLOEXEC);
	page = mmap(NULL, BLOCK, PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0);
	ck_assert(page != MAP_FAILED);
	page[0]++;
	start_task(JSL_VOLUME_MIRROR, "live", "mirror");
	run_to_step(JSL_VOLUME_QUIET);
	page[0]++; /* the page stays writable */
	expect_end(0, "");
	page[0]++;
	ck_assert(!has_digest(v.result.digest));
	digest = digest_of_mirror();
	ck_assert(has_digest(digest) == has_stamps());
	page[0]++;
	ck_assert(!has_digest(digest));
	munmap((void *)page, BLOCK);
	close(fd);
	volume_tear_down();
}
END_TEST

/** Returns the megabytes that the first pass reads. */
static uint64_t count_reads(const char *from, const char *to)
{
	uint64_t bytes;

	start_task(JSL_VOLUME_MIRROR, from, to);
	run_to_step(JSL_VOLUME_QUIET);
	bytes = helper_number("io", "rchar:");
	ck_assert_uint_lt(helper_number("io", "wchar:"), MB);
	expect_end(0, "");
	expect_equal(from, to);
	return bytes / MB;
}

START_TEST(only_changed_files_are_read_and_only_changed_blocks_are_written)
{
	struct statfs fs;
	int fd;

	if (!volume_set_up(AS_STARTED))
		return;
	sh("head -c 4M /dev/urandom >live/a; head -c 2M /dev/urandom >live/b");
	mirror_and_compare();
	ck_assert_int_eq(statfs(".", &fs), 0);
	if (fs.f_type == EXT4_SUPER_MAGIC && access("/proc/self/io", R_OK) == 0) {
		ck_assert_uint_eq(count_reads("live", "mirror"), 0);
		sh("echo x | dd of=live/b bs=1M seek=1 conv=notrunc status=none");
		ck_assert_uint_eq(count_reads("live", "mirror"), 4);
		/* A file that is open for writing is read into the page cache. */
		fd = open("live/a", O_WRONLY | O_CLOEXEC);
		ck_assert_uint_eq(count_reads("live", "mirror"), 8);
		close(fd);
		ck_assert_uint_eq(count_reads("mirror", "live"), 12);
		start_task(JSL_VOLUME_MIRROR, "mirror", "live");
		run_to_step(JSL_VOLUME_QUIET);
		jsl_volume_task_cancel(v.task);
		expect_end(-ECANCELED, "");
		ck_assert_uint_eq(count_reads("mirror", "live"), 12);
		/* The boot id follows the format's number. */
		sh("printf x | dd of=index/index bs=1 seek=8 conv=notrunc status=none");
		ck_assert_uint_eq(count_reads("mirror", "live"), 12);
	} else {
		skip_test("counting reads needs ext4 and /proc/self/io");
	}
	volume_tear_down();
}
END_TEST

START_TEST(the_index_never_hides_a_difference)
{
	if (!volume_set_up(AS_STARTED))
		return;
	sh("echo 1 >live/f; echo 1 >live/g");
	mirror_and_compare();
	sh("echo 2 >mirror/f; touch -r live/f mirror/f");
	mirror_and_compare();
	sh("mv live t; mv mirror live; mv t mirror; echo 3 >live/g; touch -r mirror/g "
	   "live/g");
	mirror_and_compare();
	sh("truncate -s -20 index/index; head -c 1000 /dev/urandom >>index/index");
	mirror_and_compare();
	for (int step = JSL_VOLUME_BARRIER; step <= JSL_VOLUME_QUIET; step++) {
		sh("cp index/index old; echo 1%d >live/f", step);
		start_task(JSL_VOLUME_MIRROR, "live", "mirror");
		run_to_step((enum jsl_volume_step)step);
		sh("echo 2%d >live/g", step);
		ck_assert_int_eq(kill(helper_pid(), SIGKILL), 0);
		expect_end(-EPIPE, "");
		sh("test ! -e index/index; mv old index/index");
		mirror_and_compare();
	}
	volume_tear_down();
}
END_TEST

START_TEST(many_changes_and_a_large_file_in_the_final_pass)
{
	if (!volume_set_up(AS_STARTED))
		return;
	sh("head -c 20M /dev/urandom >live/large; seq -f live/%%g 300 | xargs touch");
	start_task(JSL_VOLUME_MIRROR, "live", "mirror");
	run_to_step(JSL_VOLUME_QUIET);
	sh("for i in $(seq 300); do echo $i >live/$i; done\n"
	   "for mb in 0 8 19 21; do\n"
	   "  echo x | dd of=live/large bs=1M seek=$mb conv=notrunc status=none\n"
	   "done");
	expect_end(0, "");
	expect_equal("live", "mirror");
	volume_tear_down();
}
END_TEST

START_TEST(a_mirror_leaves_the_reserve_free)
{
	if (!volume_set_up(AS_STARTED))
		return;
	sh("echo data >live/file");
	v.opts.reserve_bytes = UINT64_MAX;
	start_task(JSL_VOLUME_MIRROR, "live", "mirror");
	expect_end(-ENOSPC, "'file', because");
	v.opts.reserve_bytes = 1;
	mirror_and_compare();
	volume_tear_down();
}
END_TEST

/* ---- replicas ---- */

static struct {
	struct jsl_volume_task *task;
	bool is_caught_up, has_ended;
	int err;
	char message[512];
} replica;

static void on_replica_step(void *arg, enum jsl_volume_step step)
{
	(void)arg;
	ck_assert(step == JSL_VOLUME_COPIED && !replica.is_caught_up);
	replica.is_caught_up = true;
}

static void on_replica_end(void *arg, const struct jsl_volume_result *result)
{
	(void)arg;
	replica.has_ended = true;
	replica.err = result->err;
	snprintf(replica.message, sizeof(replica.message), "%s", result->message);
}

/* Takes @stream. */
static void start_replica(struct jsl_stream *stream, uint64_t max_bytes)
{
	struct jsl_volume_task_opts opts = JSL_VOLUME_TASK_OPTS_INIT;
	char dir[PATH_MAX];

	make_dir("replica");
	memset(&replica, 0, sizeof(replica));
	snprintf(dir, sizeof(dir), "%s/work/replica", v.top);
	opts.kind = JSL_VOLUME_IMPORT;
	opts.replicates = 1;
	opts.dir = dir;
	opts.archive = stream;
	opts.max_bytes = max_bytes;
	opts.on_step = on_replica_step;
	opts.on_end = on_replica_end;
	ck_assert_int_eq(jsl_volume_task_new(&replica.task, v.f.runner, &opts), 0);
	jsl_stream_unref(stream);
}

static void expect_replica(int err, const char *text)
{
	RUN_UNTIL(v.f.base, replica.has_ended);
	jsl_volume_task_free(replica.task);
	ck_assert_msg(replica.err == err && strstr(replica.message, text) != NULL,
		      "%d \"%s\" instead of \"%s\"", replica.err, replica.message, text);
}

static void start_replication(uint64_t max_bytes)
{
	v.opts.replicates = 1;
	start_task(JSL_VOLUME_MIRROR, "live", "mirror");
	start_replica(jsl_volume_task_stream(v.task), max_bytes);
}

static void catch_up(void)
{
	run_to_step(JSL_VOLUME_QUIET);
	RUN_UNTIL(v.f.base, replica.is_caught_up || replica.has_ended);
	ck_assert_msg(!replica.has_ended, "%s", replica.message);
}

static void finish_replication(void)
{
	expect_end(0, "");
	expect_replica(0, "");
	expect_equal("live", "replica");
}

static void check_replica_of_zoo(enum volume_setup setup)
{
	(void)setup;
	make_zoo("live");
	make_socket("live/socket");
	start_replication(0);
	catch_up();
	expect_equal("live", "replica");
	sh("cd -P live; chmod -R u+w readonly; echo more >>readonly/file; : "
	   ">readonly/new\n"
	   "fallocate -p -l 8192 random; truncate -s 1M sparse; mv a z");
	(void)removexattr("live/readonly", "user.empty");
	sh("chmod -R u-w live/readonly");
	finish_replication();
	sh("test $(stat -c %%b replica/hole) = 0");
}

START_TEST(a_replica_gets_every_kind_of_entry_and_of_change)
{
	in_each_setup(check_replica_of_zoo);
	if (!volume_set_up(AS_STARTED))
		return;
	for (size_t i = 0; i < JSL_COUNT(changes); i++) {
		make_small_tree();
		start_replication(0);
		catch_up();
		sh("cd -P live; %s", changes[i]);
		finish_replication();
	}
	volume_tear_down();
}
END_TEST

/* The large file causes a second round. */
START_TEST(a_replica_follows_a_writer_through_its_rounds)
{
	pid_t writer;

	if (!volume_set_up(AS_STARTED))
		return;
	sh("head -c 5M /dev/urandom >live/large");
	writer = start_writer();
	for (int i = 0; i < 4; i++) {
		start_replication(0);
		while (v.step != JSL_VOLUME_QUIET) {
			int n_steps = v.n_steps;

			RUN_UNTIL(v.f.base, v.n_steps > n_steps || v.has_ended);
			ck_assert_msg(!v.has_ended, "%s", v.message);
			stop_writer(writer);
			if (v.step == JSL_VOLUME_QUIET)
				break;
			ck_assert_int_eq(kill(writer, SIGCONT), 0);
			jsl_volume_task_continue(v.task);
		}
		finish_replication();
		ck_assert_int_eq(kill(writer, SIGCONT), 0);
	}
	ck_assert_int_eq(kill(writer, SIGKILL), 0);
	ck_assert_int_eq(waitpid(writer, NULL, 0), writer);
	volume_tear_down();
}
END_TEST

START_TEST(only_changed_blocks_are_sent_while_the_writer_waits)
{
	struct jsl_stream *stream;
	uint64_t before;

	if (!volume_set_up(AS_STARTED))
		return;
	sh("head -c 5M /dev/urandom >live/large");
	v.opts.replicates = 1;
	start_task(JSL_VOLUME_MIRROR, "live", "mirror");
	stream = jsl_volume_task_stream(v.task);
	start_replica(jsl_stream_ref(stream), 0);
	catch_up();
	before = jsl_stream_position(stream);
	sh("echo new | dd of=live/large bs=1M seek=2 conv=notrunc status=none");
	finish_replication();
	ck_assert_uint_lt(jsl_stream_position(stream) - before, 2 * BLOCK);
	jsl_stream_unref(stream);
	volume_tear_down();
}
END_TEST

START_TEST(a_replica_fails_if_it_is_incomplete_or_too_large)
{
	if (!volume_set_up(AS_STARTED))
		return;
	sh("head -c 1M /dev/urandom >live/file");
	start_replication(0);
	catch_up();
	jsl_volume_task_cancel(v.task);
	expect_end(-ECANCELED, "");
	expect_replica(-ECANCELED, "interrupted");
	start_replication(0);
	catch_up();
	sh(": >replica/extra");
	expect_end(0, "");
	expect_replica(-EBADMSG, "other files");
	start_replication(MB / 4);
	RUN_UNTIL(v.f.base, (jsl_volume_task_continue(v.task), replica.has_ended));
	expect_replica(-EDQUOT, "more than");
	(void)finish_task();
	volume_tear_down();
}
END_TEST

struct written_change {
	uint64_t kind, number;
	const char *path, *data;
};

static void write_change(struct jsl_stream_writer *writer, const struct written_change *c)
{
	size_t len = strlen(c->data) + (c->kind == CHANGE_XATTR);
	const uint64_t words[CHANGE_WORDS] = {c->kind, c->number,	0,
					      0,       strlen(c->path), len};
	uint8_t bytes[256];
	char *end = stpcpy((char *)bytes + sizeof(words), c->path);

	for (size_t i = 0; i < CHANGE_WORDS; i++)
		jsl_put_be64(bytes + i * sizeof(*words), words[i]);
	strcpy(end, c->data);
	ck_assert_int_eq(
		jsl_stream_write(writer, bytes, (size_t)(end - (char *)bytes) + len), 0);
}

static const struct {
	struct written_change changes[2];
	int err;
	const char *message;
} unsafe[] = {
	{{{CHANGE_FILE, 0, "../index/new", ""}}, -EBADMSG, "leaves the volume"},
	{{{CHANGE_REMOVE, 0, "/", ""}}, -EBADMSG, "leaves the volume"},
	{{{CHANGE_LINK, 0, "a", "../index/kept"}}, -EBADMSG, "leaves the volume"},
	{{{CHANGE_SPECIAL, S_IFLNK, "a", "../index"}, {CHANGE_FILE, 0, "a/new", ""}},
	 -ENOTDIR,
	 "cannot open"},
	{{{CHANGE_SPECIAL, S_IFLNK, "a", "../index/kept"}, {CHANGE_FILE, 0, "a", ""}},
	 -EBADMSG,
	 "not a file"},
	{{{CHANGE_SPECIAL, S_IFCHR, "a", ""}}, -EBADMSG, "device"},
	{{{CHANGE_FILE, 0, "a", ""}, {CHANGE_XATTR, 0, "", "trusted.a"}},
	 -EBADMSG,
	 "grants rights"},
	{{{CHANGE_FILE, 0, "a", ""}, {CHANGE_ATTRIBUTES, 06755, "", ""}},
	 -EBADMSG,
	 "ends too early"},
	{{{CHANGE_FILE, 0, "a", ""}, {CHANGE_END, 0, "", ""}}, -EBADMSG, "checksum"},
	{{{99, 0, "", ""}}, -EBADMSG, "unknown change"},
};

/* Without a sandbox, only the checks of the task protect the directory next to it. */
START_TEST(a_replica_refuses_unsafe_changes)
{
	if (!volume_set_up(UNSANDBOXED))
		return;
	sh("echo kept >index/kept");
	for (size_t i = 0; i < JSL_COUNT(unsafe); i++) {
		struct jsl_stream_writer *writer;
		struct jsl_stream *stream;

		ck_assert_int_eq(jsl_stream_new(&stream, &writer, v.f.base), 0);
		start_replica(stream, 0);
		RUN_UNTIL(v.f.base, jsl_stream_room(writer) != 0);
		for (size_t k = 0; k < 2 && unsafe[i].changes[k].kind != 0; k++)
			write_change(writer, &unsafe[i].changes[k]);
		jsl_stream_close(writer, 0);
		expect_replica(unsafe[i].err, unsafe[i].message);
		sh("test $(cat index/*) = kept; test ! -e index/new\n"
		   "test -z \"$(find replica -perm /6000)\"");
	}
	volume_tear_down();
}
END_TEST

SUITE_MAIN("volume_mirror", the_mirror_keeps_every_kind_of_entry,
	   a_mirror_with_any_contents_is_repaired, changes_at_each_step_reach_the_mirror,
	   entries_may_vanish_appear_and_change_their_type_meanwhile,
	   writes_to_a_mapping_reach_the_mirror,
	   the_digest_of_a_mirror_shows_each_later_change,
	   the_digest_of_a_mirror_never_hides_a_write_to_a_mapping,
	   only_changed_files_are_read_and_only_changed_blocks_are_written,
	   the_index_never_hides_a_difference,
	   many_changes_and_a_large_file_in_the_final_pass,
	   a_mirror_leaves_the_reserve_free,
	   a_replica_gets_every_kind_of_entry_and_of_change,
	   a_replica_follows_a_writer_through_its_rounds,
	   only_changed_blocks_are_sent_while_the_writer_waits,
	   a_replica_fails_if_it_is_incomplete_or_too_large,
	   a_replica_refuses_unsafe_changes)
