/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Child processes; see child.h. The application may have threads, so the child makes only
 * system calls between clone and exec.
 */

#include "config.h"

#include <assert.h>
#include <errno.h>
#include <fcntl.h>
#include <linux/capability.h>
#include <poll.h>
#include <sched.h>
#include <signal.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include "io/release.h"
#include "runner/sandbox/child.h"

#define TRIAL_OK "ok"

enum { RLIMIT_NICE_OF_0 = 20, PID_TEXT = 16 };

/** What a child needs from its parent beside the options. */
struct birth {
	struct jsl_runner__start_pipe start_pipe;
	char parent[PID_TEXT]; /* its number in /proc; "": unknown */
};

static void say(const char *text)
{
	(void)!write(2, text, strlen(text));
}

static void fail(const char *what)
{
	const char *why = strerrordesc_np(errno);

	say(what);
	say(": ");
	if (why != NULL)
		say(why);
	_exit(127);
}

static bool is_passed(const struct jsl_runner__child_opts *o, int fd)
{
	for (size_t i = 0; i < o->n_fds; i++)
		if (o->fds[i] == fd)
			return true;
	return false;
}

/**
 * Put fds[i] at i and close all others. They are moved out of the way first, since one
 * may occupy the place of another.
 */
static void place_fds(const struct jsl_runner__child_opts *o)
{
	int parked[JSL_RUNNER__CHILD_FDS_MAX], next = (int)o->n_fds;

	/* The parent's table may be full, so this replaces descriptors that are not
	 * needed. */
	for (size_t i = 0; i < o->n_fds; i++) {
		while (is_passed(o, next))
			next++;
		parked[i] = dup2(o->fds[i], next++);
		if (parked[i] < 0)
			_exit(127);
	}
	for (size_t i = 0; i < o->n_fds; i++)
		if (dup2(parked[i], (int)i) < 0)
			_exit(127);
	if (syscall(SYS_close_range, (unsigned int)o->n_fds, ~0U, 0) < 0)
		fail("close_range");
}

/** Set all signals to their defaults, including those that the C library reserves. */
static void reset_signals(void)
{
	static const uint64_t
		dfl[4]; /* struct sigaction of the kernel: handler, flags … mask */
	static const uint64_t none;

	for (int sig = 1; sig < NSIG; sig++)
		(void)syscall(SYS_rt_sigaction, sig, dfl, NULL, sizeof(none));
	(void)syscall(SYS_rt_sigprocmask, SIG_SETMASK, &none, NULL, sizeof(none));
}

/**
 * These are raw system calls because the C library's functions would signal the
 * application's threads.
 */
static void drop_user(const struct jsl_runner__child_opts *o)
{
	if (syscall(SYS_setgroups, 0, NULL) < 0)
		fail("dropping supplementary groups");
	if (syscall(SYS_setresgid, o->gid, o->gid, o->gid) < 0)
		fail("changing the group");
	if (syscall(SYS_setresuid, o->uid, o->uid, o->uid) < 0)
		fail("changing the user");
	if (geteuid() != o->uid || syscall(SYS_setresuid, -1, 0, -1) == 0)
		fail("giving up root");
}

static void make_shortcuts(const struct jsl_runner__child_opts *o)
{
	for (size_t i = 0; i < o->shortcuts.n; i++)
		if (access(o->shortcuts.paths[i], F_OK) < 0)
			fail(o->shortcuts.paths[i]);
	if (jsl_runner__shortcuts_mount(&o->shortcuts, o->uid, o->gid))
		return;
	say("the sandbox's user needs permission to enter all directories above ");
	say(o->shortcuts.paths[0]);
	fail(", because it cannot be mounted elsewhere");
}

/** Join the control groups with the runner's rights. Returns false with errno. */
static bool join_groups(const struct jsl_runner__child_opts *o)
{
	for (size_t i = 0; i < o->n_groups; i++)
		if (write(o->groups[i], "0", 1) != 1)
			return false;
	return true;
}

/**
 * True if the parent died before the kernel knew that this process shall die with it.
 * getppid() does not tell this in a new process namespace, but @stat does: it is
 * /proc/self/stat as the parent sees it.
 */
static bool is_orphan(const struct birth *b, int stat)
{
	char text[512];
	const char *at;
	size_t len = strlen(b->parent);
	ssize_t n = read(stat, text, sizeof(text) - 1);

	text[n > 0 ? n : 0] = '\0';
	at = strrchr(text,
		     ')'); /* then " STATE PARENT "; the name can contain anything */
	if (len == 0 || at == NULL || strlen(at) < len + 5)
		return false;
	return memcmp(at + 4, b->parent, len) != 0 || at[4 + len] != ' ';
}

static void die_with_parent(const struct birth *b, int stat)
{
	if (prctl(PR_SET_PDEATHSIG, SIGKILL, 0, 0, 0) < 0)
		fail("die with parent");
	if (is_orphan(b, stat))
		_exit(127);
	(void)close(stat);
}

/*
 * If the kernel schedules each session as a group, the group has a priority too. Only
 * root sets it, because the kernel allows all ordinary users together one change in
 * 100 ms. @nice has one digit.
 */
static void write_session_nice(const char *path, int nice)
{
	const char digit = (char)('0' + nice);
	int fd = geteuid() == 0 ? open(path, O_WRONLY | O_CLOEXEC | O_NOFOLLOW) : -1;

	if (fd < 0)
		return;
	(void)!write(fd, &digit, 1);
	(void)close(fd);
}

static void __attribute__((noreturn)) run_child(const struct jsl_runner__child_opts *o,
						struct birth *b)
{
	static char *const env[] = {NULL};
	int err, stat;

	reset_signals();
	if (!jsl_runner__start_pipe_wait(&b->start_pipe))
		_exit(127);
	err = join_groups(o) ? 0 : errno;
	place_fds(o);
	errno = err;
	if (err != 0)
		fail("control group");
	(void)setsid(); /* a process group for jsl_runner__child_kill() */
	if (o->background) {
		(void)setpriority(PRIO_PROCESS, 0, JSL_RUNNER__BACKGROUND_NICE);
		write_session_nice("/proc/self/autogroup", JSL_RUNNER__BACKGROUND_NICE);
	}
	stat = open("/proc/self/stat", O_RDONLY | O_CLOEXEC);
	if (!jsl_runner__pid_ns_mount(o->pid_ns))
		fail("mounting /proc");
	make_shortcuts(o);
	if (o->drop)
		drop_user(o);
	umask(0022);
	if (chdir("/") < 0)
		fail("chdir");
	if (!o->survives)
		die_with_parent(b, stat);
	if (o->path == NULL)
		_exit(write(2, TRIAL_OK, strlen(TRIAL_OK)) < 0);
	execve(o->path, o->argv, env);
	fail(o->path);
	_exit(127);
}

/** clone3() is not used: the default filter of Docker denies it. */
static long clone_child(const struct jsl_runner__child_opts *o, struct birth *b,
			int *ret_pidfd)
{
	unsigned long flags = jsl_runner__pid_ns_flags(o->pid_ns);
	long pid = syscall(SYS_clone, flags | CLONE_PIDFD | SIGCHLD, NULL, ret_pidfd,
			   NULL, NULL);

	if (pid == 0)
		run_child(o, b);
	return pid < 0 ? -errno : pid;
}

int jsl_runner__child_spawn(struct jsl_runner__child *ret_child,
			    const struct jsl_runner__child_opts *o)
{
	struct jsl_runner__child child = {.pidfd = -1};
	struct birth b = {0};
	int err = jsl_runner__start_pipe_init(&b.start_pipe, o->pid_ns);
	long pid;

	assert(o->n_fds >= 3 && o->n_fds <= JSL_RUNNER__CHILD_FDS_MAX);
	if (err != 0)
		return err;
	if (readlink("/proc/self", b.parent, sizeof(b.parent) - 1) < 0)
		b.parent[0] = '\0';
	pid = clone_child(o, &b, &child.pidfd);
	if (pid < 0) {
		err = (int)pid;
	} else {
		child.pid = (pid_t)pid;
		err = jsl_runner__start_pipe_release(
			&b.start_pipe, child.pid, o->drop ? o->uid : geteuid(),
			o->drop ? o->gid : getegid(), o->drop);
	}
	/* This ends a child that still waits on the pipe. */
	jsl_runner__start_pipe_deinit(&b.start_pipe);
	if (err == 0)
		*ret_child = child;
	else
		(void)jsl_runner__child_reap(&child, -1);
	return err;
}

static bool can_make_pid_ns(enum jsl_runner__pid_ns kind, bool drop, uid_t uid, gid_t gid)
{
	char text[8] = "";
	int ends[2], fds[3];
	struct jsl_runner__child_opts o = {.fds = fds,
					   .n_fds = 3,
					   .drop = drop,
					   .uid = uid,
					   .gid = gid,
					   .pid_ns = kind};
	struct jsl_runner__child child;
	bool ok = false;

	if (pipe2(ends, O_CLOEXEC) < 0)
		return false;
	fds[0] = fds[1] = fds[2] = ends[1];
	if (jsl_runner__child_spawn(&child, &o) == 0) {
		(void)jsl_runner__child_reap(&child, -1);
		(void)fcntl(ends[0], F_SETFL, O_NONBLOCK);
		ok = read(ends[0], text, sizeof(text)) == (ssize_t)strlen(TRIAL_OK) &&
		     memcmp(text, TRIAL_OK, strlen(TRIAL_OK)) == 0;
	}
	(void)close(ends[0]);
	(void)close(ends[1]);
	return ok;
}

enum jsl_runner__pid_ns jsl_runner__child_pid_ns(bool drop, uid_t uid, gid_t gid)
{
	if (can_make_pid_ns(JSL_PID_NS_PLAIN, drop, uid, gid))
		return JSL_PID_NS_PLAIN;
	if (can_make_pid_ns(JSL_PID_NS_WITH_USER, drop, uid, gid))
		return JSL_PID_NS_WITH_USER;
	return JSL_PID_NS_NONE;
}

bool jsl_runner__child_can_background(void)
{
	struct __user_cap_header_struct head = {.version = _LINUX_CAPABILITY_VERSION_3};
	struct __user_cap_data_struct caps[2];
	struct rlimit nice;

	if (syscall(SYS_capget, &head, caps) == 0 &&
	    (caps[0].effective & CAP_TO_MASK(CAP_SYS_NICE)) != 0)
		return true;
	return getrlimit(RLIMIT_NICE, &nice) == 0 && nice.rlim_cur >= RLIMIT_NICE_OF_0;
}

static void set_session_nice(pid_t leader, int nice)
{
	char path[64];

	snprintf(path, sizeof(path), "/proc/%d/autogroup", (int)leader);
	write_session_nice(path, nice);
}

void jsl_runner__child_to_background(pid_t leader)
{
	(void)setpriority(PRIO_PGRP, (id_t)leader, JSL_RUNNER__BACKGROUND_NICE);
	set_session_nice(leader, JSL_RUNNER__BACKGROUND_NICE);
}

void jsl_runner__child_to_foreground(pid_t leader)
{
	(void)setpriority(PRIO_PGRP, (id_t)leader, 0);
	set_session_nice(leader, 0);
}

/*
 * Kill the process group as well: for a moment it contains bubblewrap's own child, which
 * would otherwise wait for ever. The group keeps its number until the child is reaped.
 */
void jsl_runner__child_kill(const struct jsl_runner__child *c)
{
	if (c->pidfd < 0)
		return;
	(void)kill(-c->pid, SIGKILL);
	(void)syscall(SYS_pidfd_send_signal, c->pidfd, SIGKILL, NULL, 0);
}

bool jsl_runner__child_reap(struct jsl_runner__child *c, int wait_ms)
{
	struct pollfd ended = {.fd = c->pidfd, .events = POLLIN};
	siginfo_t info;

	if (c->pidfd < 0)
		return true;
	if (poll(&ended, 1, wait_ms) <= 0)
		return false;
	/* ECHILD is fine: the application collects or ignores all children. */
	(void)waitid(P_PIDFD, (id_t)c->pidfd, &info, WEXITED | WNOHANG | __WALL);
	jsl_io_close(&c->pidfd);
	return true;
}
