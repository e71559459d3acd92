/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The system calls that a JVM may make; all others are denied. Measured with strace on
 * JDK 17 and JDK 25 (G1 and Serial): start, javac, files, channels, threads, collections,
 * child processes, management beans, logging, fonts. A group also has the calls that the
 * C library may use instead of a measured one. Names that an architecture lacks are
 * skipped. filter.c adds socketpair, and filter_application.c the calls of applications.
 *
 * Some calls are left out on purpose, although programs could want them: sockets, which
 * filter_sockets.c adds for some boxes; file locks, leases and inotify, because all boxes
 * share the JDK's files and jobs could signal each other; memory that no limit counts
 * (memfd, shm, message queues); sync, which affects the whole host; and everything that
 * names another process. Signals are allowed, because they cannot leave the box.
 */

#include "config.h"

#include "filter_table.h"

#include <fcntl.h>
#include <linux/sched.h>
#include <sys/ioctl.h>
#include <sys/prctl.h>

#include "base/util.h"

static const struct box_group groups[] = {
	{"memory: heap, code, stacks, mapped files",
	 BOX_CALLS("brk", "mmap", "mprotect", "munmap", "mremap", "madvise", "mincore",
		   "msync")},
	{"threads, their locks and their ends",
	 BOX_CALLS("futex", "set_tid_address", "set_robust_list", "rseq", "gettid",
		   "sched_yield", "sched_getaffinity", "sched_getscheduler",
		   "sched_getparam", "sched_get_priority_min", "sched_get_priority_max",
		   "getpriority", "getcpu", "membarrier", "exit", "exit_group",
		   "restart_syscall")},
	{"signals: null checks, safepoints, stack banging; between own processes",
	 BOX_CALLS("rt_sigaction", "rt_sigprocmask", "rt_sigreturn", "rt_sigsuspend",
		   "rt_sigpending", "rt_sigtimedwait", "sigaltstack", "kill", "tkill",
		   "tgkill", "pause")},
	{"child processes: the JDK's own programs are all there is to execute",
	 BOX_CALLS("fork", "vfork", "execve", "wait4", "waitid")},
	{"who it is, and its own limits, which can only go down",
	 BOX_CALLS("getpid", "getppid", "getpgrp", "getpgid", "getsid", "getuid",
		   "geteuid", "getgid", "getegid", "getresuid", "getresgid", "getgroups",
		   "uname", "sysinfo", "getrusage", "times", "getrlimit", "setrlimit")},
	{"time", BOX_CALLS("clock_gettime", "clock_getres", "clock_nanosleep",
			   "nanosleep", "gettimeofday", "time")},
	{"random numbers", BOX_CALLS("getrandom")},
	{"reading and writing what is open",
	 BOX_CALLS("read", "write", "readv", "writev", "pread64", "pwrite64", "preadv",
		   "pwritev", "lseek", "close", "close_range", "dup", "dup2", "dup3",
		   "pipe", "pipe2", "eventfd2", "sendfile", "copy_file_range",
		   "fadvise64", "fsync", "fdatasync", "ftruncate", "fallocate",
		   "getdents64")},
	{"waiting for it",
	 BOX_CALLS("poll", "ppoll", "select", "pselect6", "epoll_create", "epoll_create1",
		   "epoll_ctl", "epoll_wait", "epoll_pwait")},
	{"looking at files",
	 BOX_CALLS("stat", "fstat", "lstat", "newfstatat", "statx", "access", "faccessat",
		   "faccessat2", "readlink", "readlinkat", "getcwd", "statfs", "fstatfs",
		   "getxattr", "lgetxattr", "fgetxattr", "listxattr", "llistxattr",
		   "flistxattr")},
	{"making and changing files: that works only in /tmp and on a volume",
	 BOX_CALLS("open", "openat", "creat", "truncate", "mkdir", "mkdirat", "rmdir",
		   "unlink", "unlinkat", "rename", "renameat", "renameat2", "link",
		   "linkat", "symlink", "symlinkat", "chmod", "fchmod", "fchmodat",
		   "chown", "fchown", "lchown", "fchownat", "utime", "utimes",
		   "futimesat", "utimensat", "umask", "chdir", "fchdir")},
};

#define NAMESPACES                                                                     \
	(CLONE_NEWNS | CLONE_NEWCGROUP | CLONE_NEWUTS | CLONE_NEWIPC | CLONE_NEWUSER | \
	 CLONE_NEWPID | CLONE_NEWNET)

enum {
	X86_SET_FS = 0x1002, /* thread-local storage */
	X86_GET_FS = 0x1003,
	X86_CET_STATUS = 0x3001, /* the loader asks for shadow stacks */
	X86_SHSTK_STATUS = 0x5005,
	NAME_MAPPINGS = 0x53564d41, /* PR_SET_VMA: names in /proc/self/maps */
	SVE_SET_LENGTH = 50,	    /* PR_SVE_SET_VL; other processors refuse it */
	SVE_GET_LENGTH = 51	    /* PR_SVE_GET_VL */
};

/* TCGETS2. Its struct has this size, but conflicts with <termios.h>. */
#define GET_TERMINAL _IOR('T', 0x2a, char[44])

static const struct box_condition conditions[] = {
	{"clone", 0, NAMESPACES, 0, "threads and processes, no namespaces"},
	{"prlimit64", 0, BOX_WHOLE, 0,
	 "its own limits; those of jsl-box are not its own"},
	{"prctl", 0, BOX_WHOLE, PR_SET_NAME, "names of threads"},
	{"prctl", 0, BOX_WHOLE, PR_GET_NAME, "names of threads"},
	{"prctl", 0, BOX_WHOLE, NAME_MAPPINGS, "names of mappings"},
	{"prctl", 0, BOX_WHOLE, SVE_GET_LENGTH, "arm64: the length of vectors"},
	{"prctl", 0, BOX_WHOLE, SVE_SET_LENGTH, "arm64: JDK 25 sets it at each start"},
	{"arch_prctl", 0, BOX_WHOLE, X86_SET_FS, "thread-local storage"},
	{"arch_prctl", 0, BOX_WHOLE, X86_GET_FS, "thread-local storage"},
	{"arch_prctl", 0, BOX_WHOLE, X86_CET_STATUS, "shadow stacks"},
	{"arch_prctl", 0, BOX_WHOLE, X86_SHSTK_STATUS, "shadow stacks"},
	{"fcntl", 1, BOX_WHOLE, F_DUPFD, "descriptors, but no locks and no leases"},
	{"fcntl", 1, BOX_WHOLE, F_DUPFD_CLOEXEC, "descriptors"},
	{"fcntl", 1, BOX_WHOLE, F_GETFD, "descriptors"},
	{"fcntl", 1, BOX_WHOLE, F_SETFD, "descriptors"},
	{"fcntl", 1, BOX_WHOLE, F_GETFL, "descriptors"},
	{"fcntl", 1, BOX_WHOLE, F_SETFL, "descriptors"},
	{"ioctl", 1, BOX_WHOLE, FIONREAD, "InputStream.available()"},
	{"ioctl", 1, BOX_WHOLE, TCGETS, "whether a stream is a terminal"},
	{"ioctl", 1, BOX_WHOLE, GET_TERMINAL, "the same, from glibc 2.42 on"},
	{"ioctl", 1, BOX_WHOLE, TIOCGWINSZ, "and of which size"},
};

/* For these calls the C library has another way, but takes it only after ENOSYS. */
static const char *const missing[] = {"clone3", NULL};

const struct box_table box_table = {
	.groups = groups,
	.n_groups = JSL_COUNT(groups),
	.conditions = conditions,
	.n_conditions = JSL_COUNT(conditions),
	.missing = missing,
};
