/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Linked with twin.c, this plays a function that misuses its twin or its mappings. The
 * handler of test_runner_twin.c selects a row of the table by creating a file with its
 * name.
 */

#include "config.h"

#include "runner/box/box_proto.h"

#if JSL_HAS_TWIN

#include <poll.h>
#include <sched.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <unistd.h>

#include "base/util.h"

#define PAGE ((size_t)getpagesize())

enum { BLOCK = 1 << 20, MAPPINGS = 2000 };

int __real_clone(int (*fn)(void *), void *stack, int flags, void *arg, ...);
int __wrap_clone(int (*fn)(void *), void *stack, int flags, void *arg, ...);

struct misuse {
	const char *name;
	void (*in_java)(void); /* before the twin starts */
	void (*in_twin)(void); /* when the first range has arrived */
};

static int (*drop_honestly)(void *);
static int clone_flags;
static pid_t java;
static char *block;

static char *allocate(size_t bytes)
{
	void *at = mmap(NULL, bytes, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS,
			-1, 0);

	if (at == MAP_FAILED)
		abort();
	return memset(at, 1, bytes);
}

static void do_nothing(void)
{
}

static void hang(void)
{
	for (;;)
		pause();
}

static int run_idle(void *arg)
{
	(void)arg;
	hang();
	return 0;
}

static void split_mappings(void)
{
	char *at = allocate((size_t)2 * MAPPINGS * PAGE);

	for (size_t i = 0; i < MAPPINGS; i++)
		munmap(at + 2 * i * PAGE, PAGE);
}

static void protect_block(void)
{
	mprotect(block, BLOCK, PROT_READ);
}

static void unshare_memory(void)
{
	clone_flags &= ~CLONE_VM;
}

static void start_sibling(void)
{
	__real_clone(run_idle, block + BLOCK, CLONE_VM | CLONE_PARENT, NULL);
}

static void quit(void)
{
	_exit(0);
}

static void spin(void)
{
	for (;;)
		getppid();
}

static void hide_block(void)
{
	void *const unused = (void *)(UINT64_C(1) << 45);

	block = mremap(block, BLOCK, BLOCK, MREMAP_MAYMOVE | MREMAP_FIXED, unused);
	protect_block();
}

static void unmap_block(void)
{
	munmap(block, BLOCK);
}

static void leave_child(void)
{
	__real_clone(run_idle, block + BLOCK, SIGCHLD, NULL);
}

static void continue_java(void)
{
	kill(java, SIGCONT);
	kill(java, SIGSTOP);
}

static const struct misuse misuses[] = {
	{"splits", split_mappings, do_nothing},
	{"protects", protect_block, do_nothing},
	{"copies", unshare_memory, do_nothing},
	{"doubles", start_sibling, do_nothing},
	{"quits", do_nothing, quit},
	{"spins", do_nothing, spin},
	{"hangs", do_nothing, hang},
	{"hides", do_nothing, hide_block},
	{"unmaps", do_nothing, unmap_block},
	{"forks", do_nothing, leave_child},
	{"continues", do_nothing, continue_java},
};

__attribute__((no_stack_protector)) static int run_bad_twin(void *arg)
{
	const struct misuse *m = arg;

	poll(&(struct pollfd){.fd = JSL_BOX_RANGES_FD, .events = POLLIN}, 1, -1);
	m->in_twin();
	return drop_honestly(NULL);
}

/** Without a selected row, the JVM gets no twin. */
int __wrap_clone(int (*fn)(void *), void *stack, int flags, void *arg, ...)
{
	(void)arg;
	drop_honestly = fn;
	clone_flags = flags & ~(CLONE_PARENT_SETTID | CLONE_CHILD_CLEARTID);
	java = getpid();
	block = allocate(BLOCK);
	for (size_t i = 0; i < JSL_COUNT(misuses); i++) {
		if (access(misuses[i].name, F_OK) < 0)
			continue;
		misuses[i].in_java();
		return __real_clone(run_bad_twin, stack, clone_flags,
				    (void *)&misuses[i]);
	}
	return -1;
}

#endif
