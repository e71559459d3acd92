/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The application profile adds these calls to filter_table.c and filter_sockets.c.
 * jsl-box itself decides flock and F_SETLKW in locks.c, and inotify_init in watchers.c.
 *
 * The model is Docker's default seccomp profile. Each call that it allows is either in
 * these tables or in filter_refusals.c; tests/unit/test_box_filter.c checks that.
 *
 * With setpgid or PR_SET_PDEATHSIG, the exit of a process can cause a SIGCONT. That
 * process could as well call kill, and jsl-box detects both (W7, W24).
 */

#include "config.h"

#include "filter_table.h"

#include <errno.h>
#include <fcntl.h>
#include <linux/fs.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <netinet/udp.h>
#include <sys/ioctl.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/stat.h>

#include "base/util.h"

static const struct box_group groups[] = {
	{"WatchService, with an instance from watchers.c",
	 BOX_CALLS("inotify_add_watch", "inotify_rm_watch")},
	{"timeouts of native event loops, such as Netty's epoll transport",
	 BOX_CALLS("timerfd_create", "timerfd_settime", "timerfd_gettime",
		   "epoll_pwait2")},
	{"cryptographic libraries keep keys out of swap, within RLIMIT_MEMLOCK",
	 BOX_CALLS("mlock", "mlock2", "munlock", "munlockall")},
	{"storage engines such as RocksDB; fsync and fadvise64 can do the same",
	 BOX_CALLS("sync_file_range", "sync_file_range2", "readahead")},
	{"extended attributes; see the conditions for setting them",
	 BOX_CALLS("removexattr", "lremovexattr", "fremovexattr")},
	{"other forms of calls that all programs may make",
	 BOX_CALLS("preadv2", "pwritev2", "openat2", "execveat", "eventfd", "getdents",
		   "signalfd", "signalfd4")},
	{"timeouts and profilers; their signals cannot continue a stopped process",
	 BOX_CALLS("alarm", "getitimer", "setitimer")},
	{"starting child processes; the sandbox has only one user and one group",
	 BOX_CALLS("setpgid", "setuid", "setgid", "setreuid", "setregid", "setresuid",
		   "setresgid", "setfsuid", "setfsgid")},
	{"they only read properties of the sandbox's processes",
	 BOX_CALLS("capget", "ioprio_get", "sched_getattr", "sched_rr_get_interval")},
};

static const struct box_condition conditions[] = {
	{"fcntl", 1, BOX_WHOLE, F_SETLK, "FileChannel.tryLock() and embedded databases"},
	{"fcntl", 1, BOX_WHOLE, F_GETLK, "SQLite looks for other writers"},
	{"ioctl", 1, BOX_WHOLE, FIONBIO, "native code uses it instead of F_SETFL"},
	{"ioctl", 1, BOX_WHOLE, FIOCLEX, "native code uses it instead of F_SETFD"},
	{"ioctl", 1, BOX_WHOLE, FIONCLEX, "native code uses it instead of F_SETFD"},
	{"ioctl", 1, BOX_WHOLE, TIOCOUTQ, "the unsent bytes of a socket"},
	{"fcntl", 1, BOX_WHOLE, F_GETPIPE_SZ, "it only reads"},
	{"prctl", 0, BOX_WHOLE, PR_CAPBSET_READ, "it only reads"},
	{"prctl", 0, BOX_WHOLE, PR_GET_DUMPABLE, "it only reads"},
	{"prctl", 0, BOX_WHOLE, PR_GET_SECCOMP, "it only reads"},
	{"prctl", 0, BOX_WHOLE, PR_GET_NO_NEW_PRIVS, "it only reads"},
	{"prctl", 0, BOX_WHOLE, PR_SET_NO_NEW_PRIVS, "it is already set"},
	{"prctl", 0, BOX_WHOLE, PR_GET_THP_DISABLE, "allocators avoid huge pages"},
	{"prctl", 0, BOX_WHOLE, PR_SET_THP_DISABLE, "allocators avoid huge pages"},
	{"prctl", 0, BOX_WHOLE, PR_GET_TIMERSLACK, "the precision of its own timers"},
	{"prctl", 0, BOX_WHOLE, PR_SET_TIMERSLACK, "the precision of its own timers"},
	{"prctl", 0, BOX_WHOLE, PR_SET_PDEATHSIG, "a child ends with its parent"},
	{"setxattr", 3, BOX_LONG_VALUE, 0, "metadata of files"},
	{"lsetxattr", 3, BOX_LONG_VALUE, 0, "metadata of files"},
	{"fsetxattr", 3, BOX_LONG_VALUE, 0, "UserDefinedFileAttributeView"},
	{"mknod", 1, S_IFMT, S_IFIFO, "named pipes"},
	{"mknodat", 2, S_IFMT, S_IFIFO, "named pipes"},
	{"recvmsg", 2, BOX_ONLY(MSG_DONTWAIT | MSG_PEEK), 0,
	 "native transports read UDP"},
};

static const struct box_option options[] = {
	/* Native code examines its sockets. */
	{SOL_SOCKET, SO_ACCEPTCONN, BOX_SET_DENIED},
	{SOL_SOCKET, SO_DOMAIN, BOX_SET_DENIED},
	{SOL_SOCKET, SO_PROTOCOL, BOX_SET_DENIED},
	{IPPROTO_TCP, TCP_INFO, BOX_SET_DENIED},
	/* Timeouts of native clients, and of gRPC. */
	{SOL_SOCKET, SO_RCVTIMEO, BOX_SET_ALLOWED},
	{SOL_SOCKET, SO_SNDTIMEO, BOX_SET_ALLOWED},
	{IPPROTO_TCP, TCP_USER_TIMEOUT, BOX_SET_ALLOWED},
	/* Native transports offer this tuning, which gains nothing on a loopback. */
	{IPPROTO_TCP, TCP_CORK, BOX_SET_IGNORED},
	{IPPROTO_TCP, TCP_DEFER_ACCEPT, BOX_SET_IGNORED},
	{IPPROTO_TCP, TCP_FASTOPEN, BOX_SET_IGNORED},
	{IPPROTO_TCP, TCP_NOTSENT_LOWAT, BOX_SET_IGNORED},
	/* They probe for these features, and work without them. */
	{IPPROTO_IP, IP_RECVORIGDSTADDR, BOX_SET_MISSING},
	{IPPROTO_UDP, UDP_SEGMENT, BOX_SET_MISSING},
	{IPPROTO_UDP, UDP_GRO, BOX_SET_MISSING},
};

/* Libraries probe for these calls too, but some fall back only after ENOSYS. */
static const char *const missing[] = {"io_uring_setup", "sendmmsg", "recvmmsg",
				      "get_mempolicy", NULL};

/* The runner sets the priorities, and these calls could also slow down jsl-box. */
static const char *const ignored[] = {"setpriority",
				      "ioprio_set",
				      "sched_setaffinity",
				      "sched_setscheduler",
				      "sched_setparam",
				      "sched_setattr",
				      NULL};

static const struct box_probe probes[] = {
	{"fcntl", F_SET_RW_HINT, 0, "RocksDB's hint would also apply to shared files"},
	{"ioctl", FS_IOC_GETVERSION, ENOTTY, "tmpfs lacks it"},
	{"ioctl", FICLONE, EOPNOTSUPP, "tmpfs lacks it"},
};

const struct box_table box_application_table = {
	.groups = groups,
	.n_groups = JSL_COUNT(groups),
	.conditions = conditions,
	.n_conditions = JSL_COUNT(conditions),
	.options = options,
	.n_options = JSL_COUNT(options),
	.missing = missing,
	.ignored = ignored,
	.probes = probes,
	.n_probes = JSL_COUNT(probes),
};
