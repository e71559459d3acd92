/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * jsl-twin.so: the native methods of Hibernation.java (W24). Without privileges, only a
 * process itself can free its pages, but no thread of the JVM may run without them. So
 * the JVM starts a twin: a separate process that shares its memory, and that can run
 * while the JVM is stopped. The function controls this code, and jsl-box does not trust
 * it.
 *
 * The twin also drops the data of this library and of libc. It must therefore use nothing
 * but its own stack: no library function, global variable or thread-local storage.
 */

#include "config.h"

#include "runner/box/box_proto.h"

#if JSL_HAS_TWIN

#include <errno.h>
#include <malloc.h>
#include <poll.h>
#include <sched.h>
#include <signal.h>
#include <sys/mman.h>
#include <sys/syscall.h>

#define EXPORTED __attribute__((visibility("default")))
#define IN_TWIN	 __attribute__((no_stack_protector, no_instrument_function))

enum {
	STACK_BYTES = 8000,
	DONTNEED_LOCKED = 24 /* MADV_DONTNEED_LOCKED, from Linux 5.18 on */
};

/** This mapping is shared, so it is neither saved nor dropped. */
static struct twin {
	_Alignas(16) char stack[STACK_BYTES];
	pid_t pid; /* the kernel sets it, and clears it when the twin exits */
} *twin;

/* No argument is used, so the build needs no headers of a JDK. */
EXPORTED int Agent_OnLoad(void *vm, char *options, void *reserved);
EXPORTED void Java_jsl_agent_function_Hibernation_trimNativeHeap(void *env, void *type);
EXPORTED void Java_jsl_agent_function_Hibernation_startTwin(void *env, void *type);

/** Returns the result, or -errno. */
IN_TWIN static long system_call(long number, uint64_t a, uint64_t b, uint64_t c)
{
#ifdef __aarch64__
	register long x8 __asm__("x8") = number;
	register uint64_t x0 __asm__("x0") = a;
	register uint64_t x1 __asm__("x1") = b;
	register uint64_t x2 __asm__("x2") = c;

	__asm__ volatile("svc #0" : "+r"(x0) : "r"(x8), "r"(x1), "r"(x2) : "memory");
	return (long)x0;
#else
	__asm__ volatile("syscall"
			 : "+a"(number)
			 : "D"(a), "S"(b), "d"(c)
			 : "rcx", "r11", "memory");
	return number;
#endif
}

/** Errors need no report, because jsl-box measures what is left. */
IN_TWIN static void drop(const struct jsl_box_range *r)
{
	if (system_call(SYS_madvise, r->start, r->length, MADV_DONTNEED) == -EINVAL)
		(void)system_call(SYS_madvise, r->start, r->length, DONTNEED_LOCKED);
}

IN_TWIN static int run_twin(void *arg)
{
	struct jsl_box_range r;

	(void)arg;
	for (;;) {
		r.length = 0; /* an initializer could become a call of memset() */
		if (system_call(SYS_read, JSL_BOX_RANGES_FD, (uintptr_t)&r, sizeof(r)) !=
			    sizeof(r) ||
		    r.length == 0)
			return 0;
		drop(&r);
	}
}

int Agent_OnLoad(void *vm, char *options, void *reserved)
{
	(void)vm;
	(void)options;
	(void)reserved;
	twin = mmap(NULL, sizeof(*twin), PROT_READ | PROT_WRITE,
		    MAP_SHARED | MAP_ANONYMOUS, -1, 0);
	return twin == MAP_FAILED ? -1 : 0;
}

void Java_jsl_agent_function_Hibernation_trimNativeHeap(void *env, void *type)
{
	(void)env;
	(void)type;
	(void)malloc_trim(0);
}

/** If this fails, jsl-box finds no twin, and the instance is only frozen. */
void Java_jsl_agent_function_Hibernation_startTwin(void *env, void *type)
{
	/* jsl-box is the parent, because a stopped JVM cannot reap a child. */
	const int flags = CLONE_VM | CLONE_FILES | CLONE_PARENT | CLONE_PARENT_SETTID |
			  CLONE_CHILD_CLEARTID;
	struct pollfd hangup = {.fd = JSL_BOX_RANGES_FD};
	sigset_t all, before;

	(void)env;
	(void)type;
	if (twin->pid != 0 || poll(&hangup, 1, 0) != 0)
		return;
	/* The signal handlers of the JVM must never run in the twin. */
	sigfillset(&all);
	pthread_sigmask(SIG_SETMASK, &all, &before);
	(void)clone(run_twin, twin->stack + STACK_BYTES, flags, NULL, &twin->pid, NULL,
		    &twin->pid);
	pthread_sigmask(SIG_SETMASK, &before, NULL);
}

#endif
