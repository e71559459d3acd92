/* SPDX-License-Identifier: BSD-2-Clause */
/* test-tags: ci */
/*
 * Kills a process with a runner (SIGKILL) while its boxes do different things. No process
 * and no mount may stay, and the next start removes the control groups. The test adopts
 * the processes that are left, so it can wait for them. JSL_KILLS sets the number of
 * kills at random moments.
 */

#include "config.h"

#include <dirent.h>
#include <linux/capability.h>
#include <sched.h>
#include <signal.h>
#include <sys/file.h>
#include <sys/mount.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <time.h>

#include "base/rng.h"
#include "fake_bwrap.h"
#include "processes.h"
#include "runner/sandbox/cgroup.h"

enum { KILLS = 30, MOMENTS_US = 60000, LEFT_WAIT_MS = 30000, MOUNTS_MAX = 4096 };

static void sleep_us(long us)
{
	struct timespec ts = {.tv_nsec = us * 1000};

	nanosleep(&ts, NULL);
}

/** Fork a process that starts boxes as @opts say, and runs @source if it is not NULL. */
static pid_t start_runner(struct jsl_runner_opts *opts, const char *source)
{
	struct fixture f;
	int ready[2];
	pid_t pid;
	char byte;

	ck_assert_int_eq(pipe2(ready, O_CLOEXEC), 0);
	pid = fork();
	ck_assert_int_ge(pid, 0);
	if (pid == 0) {
		if (!fixture_init_opts(&f, opts))
			_exit(0);
		jsl_runner_warm(f.runner, true);
		if (source != NULL)
			submit(&f, source, strlen(source));
		ck_assert_int_eq(write(ready[1], "", 1), 1);
		event_base_dispatch(f.base);
		_exit(1);
	}
	close(ready[1]);
	if (read(ready[0], &byte, 1) != 1)
		pid = -1; /* boxes cannot be built here */
	close(ready[0]);
	return pid;
}

/** Wait until a process below @pid is called @name. */
static void wait_for_process(pid_t pid, const char *name)
{
	char path[64], comm[64];
	pid_t pids[PIDS_MAX];

	for (;; sleep_us(1000)) {
		int n = descendants(pid, pids, 0);

		for (int i = 0; i < n; i++) {
			FILE *f;

			snprintf(path, sizeof(path), "/proc/%d/comm", pids[i]);
			f = fopen(path, "re");
			if (f == NULL)
				continue;
			if (fgets(comm, sizeof(comm), f) == NULL)
				comm[0] = '\0';
			fclose(f);
			comm[strcspn(comm, "\n")] = '\0';
			if (strcmp(comm, name) == 0)
				return;
		}
	}
}

/** Kill @pid. Then every process below this one must end by itself. */
static void expect_nothing_after(pid_t pid)
{
	pid_t left[PIDS_MAX];
	int n = 0;

	ck_assert_int_eq(kill(pid, SIGKILL), 0);
	for (int ms = 0; ms < LEFT_WAIT_MS; ms++) {
		pid_t ended;

		while ((ended = waitpid(-1, NULL, WNOHANG)) > 0)
			;
		if (ended < 0 && errno == ECHILD)
			return;
		sleep_us(1000);
	}
	n = descendants(getpid(), left, 0);
	for (int i = 0; i < n; i++)
		kill(left[i], SIGKILL);
	ck_abort_msg("%d processes are left", n);
}

/** Count the groups in @dir whose owner is dead. */
static int count_dead(const char *dir)
{
	const struct dirent *entry;
	DIR *d = opendir(dir);
	int n = 0;

	while (d != NULL && (entry = readdir(d)) != NULL) {
		int fd = strncmp(entry->d_name, "jsl-box-", 8) != 0
				 ? -1
				 : openat(dirfd(d), entry->d_name, O_RDONLY | O_CLOEXEC);

		if (fd < 0)
			continue;
		n += flock(fd, LOCK_EX | LOCK_NB) == 0;
		close(fd);
	}
	if (d != NULL)
		closedir(d);
	return n;
}

/** The next start removes the control groups. Other tests may kill runners, too. */
static void expect_no_groups(void)
{
	struct jsl_runner__cgroups g;
	int n = 1;

	for (int ms = 0; n > 0 && ms < LEFT_WAIT_MS; ms++) {
		if (jsl_runner__cgroups_claim(&g) != 0)
			return; /* there are none */
		n = 0;
		for (size_t i = 0; i < g.n_parents; i++)
			n += count_dead(g.parents[i].dir);
		sleep_us(1000);
	}
	ck_assert_int_eq(n, 0);
}

static void adopt(void)
{
	ck_assert_int_eq(prctl(PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0), 0);
}

/**
 * Give this process mounts that no other test adds to, but that its children can. Without
 * privileges it fails; then its children cannot change the mounts of this process either.
 */
static bool own_mounts(void)
{
	return unshare(CLONE_NEWNS) == 0 &&
	       mount(NULL, "/", NULL, MS_PRIVATE | MS_REC, NULL) == 0 &&
	       mount(NULL, "/", NULL, MS_SHARED | MS_REC, NULL) == 0;
}

struct mounts {
	int ids[MOUNTS_MAX];
	size_t n;
};

static void list_mounts(struct mounts *ret)
{
	FILE *f = fopen("/proc/self/mountinfo", "re");

	ck_assert_ptr_nonnull(f);
	for (ret->n = 0; fscanf(f, "%d%*[^\n]", &ret->ids[ret->n]) == 1;)
		ck_assert_uint_lt(++ret->n, MOUNTS_MAX);
	fclose(f);
}

/**
 * Counting is not enough: when another test removes the directory of one of its mounts,
 * the kernel detaches the copies of that mount in all namespaces.
 */
static void expect_no_new_mount(const struct mounts *before)
{
	struct mounts now;

	list_mounts(&now);
	for (size_t i = 0; i < now.n; i++) {
		size_t k = 0;

		while (k < before->n && before->ids[k] != now.ids[i])
			k++;
		ck_assert_msg(k < before->n, "mount %d is left", now.ids[i]);
	}
}

START_TEST(killed_at_any_moment_of_a_start)
{
	struct jsl_runner_opts opts = JSL_RUNNER_OPTS_INIT;
	const char *kills = getenv("JSL_KILLS");
	int n = kills != NULL ? atoi(kills) : KILLS;
	struct jsl_rng rng;
	bool has_own_mounts = own_mounts();
	struct mounts before;

	list_mounts(&before);
	adopt();
	jsl_rng_init(&rng, (uint64_t)getpid());
	opts.slots = 2;
	for (int i = 0; i < n; i++) {
		pid_t pid = start_runner(&opts, NULL);

		if (pid < 0)
			return;
		sleep_us((unsigned)jsl_rng_below(&rng, MOMENTS_US));
		expect_nothing_after(pid);
		if (has_own_mounts)
			expect_no_new_mount(&before);
	}
	expect_no_groups();
}
END_TEST

/** The child of this bwrap does not notice the end of its parent. */
static void expect_in_pid_ns(struct copies *c)
{
	struct jsl_runner_opts opts = JSL_RUNNER_OPTS_INIT;
	pid_t pid;

	adopt();
	fake_bwrap_init(c, "sleep 1000 &\nwait");
	opts.slots = 1;
	opts.agent_jar = c->jar;
	opts.box = c->box;
	pid = start_runner(&opts, NULL);
	if (pid >= 0) {
		wait_for_process(pid, "sleep");
		expect_nothing_after(pid);
	}
	fake_bwrap_deinit(c);
	copies_deinit(c);
}

START_TEST(kernel_ends_a_box_that_does_not_notice)
{
	struct copies c;

	copies_init(&c, 0755);
	expect_in_pid_ns(&c);
}
END_TEST

START_TEST(kernel_ends_it_for_a_user_without_privileges)
{
	struct copies c;

	copies_init(&c, 0755);
	if (geteuid() == 0)
		copies_become_nobody(&c);
	expect_in_pid_ns(&c);
}
END_TEST

/* As root in a container that has only the usual capabilities. */
START_TEST(kernel_ends_it_for_root_in_a_container)
{
	struct __user_cap_header_struct head = {.version = _LINUX_CAPABILITY_VERSION_3};
	struct __user_cap_data_struct caps[2];
	struct copies c;

	if (geteuid() != 0) {
		skip_test("not root, so there are no capabilities to drop");
		return;
	}
	ck_assert_int_eq(syscall(SYS_capget, &head, caps), 0);
	caps[0].effective &= ~CAP_TO_MASK(CAP_SYS_ADMIN);
	caps[0].permitted &= ~CAP_TO_MASK(CAP_SYS_ADMIN);
	ck_assert_int_eq(syscall(SYS_capset, &head, caps), 0);
	copies_init(&c, 0755);
	expect_in_pid_ns(&c);
}
END_TEST

/** As the first process of a container, where few other process numbers exist. */
static bool run_in_container(void)
{
	struct fixture f;

	if (mount("proc", "/proc", "proc", 0, NULL) != 0 || !fixture_init(&f))
		return false;
	run(&f, MAIN("System.out.print(1);"));
	return f.status == JSL_STATUS_OK && strcmp(f.output, "1") == 0;
}

/**
 * Start a container and run a program in it. The caller can start no process after the
 * first one has ended.
 */
static bool container_works(void)
{
	int status;
	pid_t pid;

	if (!own_mounts() || unshare(CLONE_NEWPID) != 0)
		return false;
	pid = fork();
	if (pid == 0)
		_exit(run_in_container() ? 0 : 1);
	return pid > 0 && waitpid(pid, &status, 0) == pid && status == 0;
}

START_TEST(boxes_work_in_a_container_with_few_processes)
{
	struct fixture f;
	int status;
	pid_t pid;

	if (geteuid() != 0 ||
	    !fixture_init(&f)) /* skips this where namespaces are missing */
		return;
	fixture_deinit(&f);
	pid = fork();
	ck_assert_int_ge(pid, 0);
	if (pid == 0)
		_exit(container_works() ? 0 : 1);
	ck_assert_int_eq(waitpid(pid, &status, 0), pid);
	ck_assert_int_eq(status, 0);
}
END_TEST

START_TEST(without_a_sandbox_jsl_box_ends_all)
{
	const char *source = MAIN("new ProcessBuilder(\"sleep\", \"1000\").start();"
				  "while (true) { }");
	struct jsl_runner_opts opts = JSL_RUNNER_OPTS_INIT;
	struct copies c;
	pid_t pid;

	adopt();
	copies_init(&c, 0755);
	opts.agent_jar = c.jar;
	opts.box = c.box;
	opts.slots = 1;
	opts.isolation = JSL_ISOLATION_NONE;
	pid = start_runner(&opts, source);
	ck_assert_int_gt(pid, 0);
	wait_for_process(pid, "sleep");
	expect_nothing_after(pid);
	copies_deinit(&c);
}
END_TEST

static void on_check(void *arg, const char *name, bool ok, bool required,
		     const char *text)
{
	(void)required;
	if (strcmp(name, "end with the runner") != 0)
		return;
	ck_assert(ok);
	ck_assert_str_eq(text, "a killed runner leaves no process");
	*(bool *)arg = true;
}

START_TEST(check_tells_of_it)
{
	struct jsl_runner_opts opts = JSL_RUNNER_OPTS_INIT;
	struct fixture f;
	struct copies c;
	bool told = false;

	if (!fixture_init(&f)) /* skips this where namespaces are missing */
		return;
	fixture_deinit(&f);
	copies_init(&c, 0755);
	opts.agent_jar = c.jar;
	opts.box = c.box;
	ck_assert_int_eq(jsl_runner_check(&opts, on_check, &told), 0);
	ck_assert(told);
	copies_deinit(&c);
}
END_TEST

SUITE_MAIN("runner left", killed_at_any_moment_of_a_start,
	   kernel_ends_a_box_that_does_not_notice,
	   kernel_ends_it_for_a_user_without_privileges,
	   kernel_ends_it_for_root_in_a_container,
	   boxes_work_in_a_container_with_few_processes,
	   without_a_sandbox_jsl_box_ends_all, check_tells_of_it)
