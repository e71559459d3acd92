/* SPDX-License-Identifier: BSD-2-Clause */
/* PID namespaces of children; see pid_ns.h and user_namespaces(7). */

#include "config.h"

#include <errno.h>
#include <fcntl.h>
#include <linux/capability.h>
#include <sched.h>
#include <stdio.h>
#include <string.h>
#include <sys/mount.h>
#include <sys/prctl.h>
#include <unistd.h>

#include "base/cleanup.h"
#include "io/release.h"
#include "runner/sandbox/pid_ns.h"

unsigned long jsl_runner__pid_ns_flags(enum jsl_runner__pid_ns kind)
{
	static const unsigned long flags[] = {
		[JSL_PID_NS_PLAIN] = CLONE_NEWPID | CLONE_NEWNS,
		[JSL_PID_NS_WITH_USER] = CLONE_NEWUSER | CLONE_NEWPID | CLONE_NEWNS,
	};

	return flags[kind];
}

int jsl_runner__start_pipe_init(struct jsl_runner__start_pipe *p,
				enum jsl_runner__pid_ns kind)
{
	p->ends[0] = p->ends[1] = -1;
	if (kind != JSL_PID_NS_WITH_USER)
		return 0;
	return pipe2(p->ends, O_CLOEXEC) < 0 ? -errno : 0;
}

static int write_file(pid_t child, const char *file, const char *text)
{
	char path[64];
	jsl_autoclose int fd = -1;

	snprintf(path, sizeof(path), "/proc/%d/%s", (int)child, file);
	fd = open(path, O_WRONLY | O_CLOEXEC);
	if (fd < 0 || write(fd, text, strlen(text)) < 0)
		return -errno;
	return 0;
}

/** Make the id @id the only one in the namespace, where it has the same number. */
static int map(pid_t child, const char *file, unsigned int id)
{
	char text[40];

	snprintf(text, sizeof(text), "%u %u 1", id, id);
	return write_file(child, file, text);
}

int jsl_runner__start_pipe_release(const struct jsl_runner__start_pipe *p, pid_t child,
				   uid_t uid, gid_t gid, bool drop)
{
	int err = 0;

	if (p->ends[1] < 0)
		return 0;
	/* Without privileges the kernel accepts a group only after this. */
	if (!drop)
		err = write_file(child, "setgroups", "deny");
	if (err == 0)
		err = map(child, "gid_map", gid);
	if (err == 0)
		err = map(child, "uid_map", uid);
	if (err == 0 && write(p->ends[1], "", 1) != 1)
		err = -errno;
	return err;
}

void jsl_runner__start_pipe_deinit(struct jsl_runner__start_pipe *p)
{
	jsl_io_close(&p->ends[0]);
	jsl_io_close(&p->ends[1]);
}

bool jsl_runner__start_pipe_wait(struct jsl_runner__start_pipe *p)
{
	char byte;

	if (p->ends[0] < 0)
		return true;
	jsl_io_close(&p->ends[1]); /* so that read() returns if the parent dies */
	/*
	 * AppArmor may let a process make a user namespace, but deny all capabilities in
	 * it. What this takes away means nothing in there.
	 */
	return read(p->ends[0], &byte, 1) == 1 &&
	       prctl(PR_CAPBSET_DROP, CAP_SYS_BOOT, 0, 0, 0) == 0;
}

bool jsl_runner__pid_ns_mount(enum jsl_runner__pid_ns kind)
{
	if (kind == JSL_PID_NS_NONE)
		return true;
	/* Without the first call, the new /proc could appear outside, too. */
	return mount(NULL, "/proc", NULL, MS_SLAVE, NULL) == 0 &&
	       mount("proc", "/proc", "proc", MS_NOSUID | MS_NODEV | MS_NOEXEC, NULL) ==
		       0;
}
