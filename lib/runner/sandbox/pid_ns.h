/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_RUNNER_SANDBOX_PID_NS_H
#define JSL_RUNNER_SANDBOX_PID_NS_H

/*
 * A PID namespace around a child and all processes that it starts. The child is the
 * first process of this namespace. When it dies, the kernel kills all others, whatever
 * they wait for. The namespace has its own /proc: bubblewrap looks up its children there,
 * by the numbers that they have in the namespace.
 *
 * Only a process with CAP_SYS_ADMIN can make a PID namespace. Others make a user
 * namespace with it, which has one user: the one that the child runs as.
 */

#include <stdbool.h>
#include <sys/types.h>

enum jsl_runner__pid_ns {
	JSL_PID_NS_NONE,
	JSL_PID_NS_PLAIN,
	JSL_PID_NS_WITH_USER /* inside a new user namespace */
};

/** A child in a new user namespace waits on this pipe until its user is mapped. */
struct jsl_runner__start_pipe {
	int ends[2]; /* -1: the child need not wait */
};

/** The flags of clone(2) for @kind. */
unsigned long jsl_runner__pid_ns_flags(enum jsl_runner__pid_ns kind);

/** Make the pipe, if a child of @kind needs one. Returns 0 or -errno. */
int jsl_runner__start_pipe_init(struct jsl_runner__start_pipe *p,
				enum jsl_runner__pid_ns kind);

/**
 * Give the namespace of @child the user @uid and the group @gid, then let it start.
 * @drop: the child changes to them, and gives up its other groups. Returns 0 or -errno.
 */
int jsl_runner__start_pipe_release(const struct jsl_runner__start_pipe *p, pid_t child,
				   uid_t uid, gid_t gid, bool drop);

void jsl_runner__start_pipe_deinit(struct jsl_runner__start_pipe *p);

/**
 * In the child: wait for the parent. Makes only system calls. Returns false if
 * the parent has died or has failed, or if a security module makes the namespace useless.
 */
bool jsl_runner__start_pipe_wait(struct jsl_runner__start_pipe *p);

/**
 * In the child, while it has its capabilities: mount the /proc of its namespace. Makes
 * only system calls. Returns false with errno.
 */
bool jsl_runner__pid_ns_mount(enum jsl_runner__pid_ns kind);

#endif
