/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Takes the place of java in a box. Makes raw system calls that programs must not make,
 * and prints those that did not fail as expected. As "socket-calls" it expects the filter
 * of a sandbox with sockets, and as "application-calls" that of an application.
 */

#include "config.h"

#include <errno.h>
#include <fcntl.h>
#include <linux/seccomp.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sched.h>
#include <signal.h>
#include <stdbool.h>
#include <stdio.h>
#include <string.h>
#include <sys/file.h>
#include <sys/ioctl.h>
#include <sys/prctl.h>
#include <sys/ptrace.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

enum { FAMILIES = 48, X32_BIT = 0x40000000, I386_GETPID = 20, MULTIPATH_TCP = 262 };

static bool application;

/** A @wanted of 0 means success. */
static void expect(const char *name, long rc, int wanted)
{
	if ((rc == -1 ? errno : 0) != wanted)
		printf("%s: %ld, errno %d\n", name, rc, rc == -1 ? errno : 0);
	errno = 0;
}

#define DENIED(name, ...) expect(#name, syscall(SYS_##name, __VA_ARGS__), EPERM)

/* The call is denied to a program, and has the errno @err in an application. */
#define DIFFERS(err, name, ...) \
	expect(#name, syscall(SYS_##name, __VA_ARGS__), application ? (err) : EPERM)

static void sockets(void)
{
	static const int types[] = {SOCK_STREAM, SOCK_DGRAM, SOCK_RAW, SOCK_SEQPACKET};
	int pair[2];

	for (int family = 0; family < FAMILIES; family++)
		for (size_t i = 0; i < sizeof(types) / sizeof(types[0]); i++) {
			DENIED(socket, family, types[i], 0);
			if (family != AF_UNIX)
				DENIED(socketpair, family, types[i], 0, pair);
		}
	/* not even on a descriptor that is a socket already */
	DENIED(sendto, 0, "x", 1, 0, NULL, 0);
	DENIED(sendmsg, 0, NULL, 0);
	DENIED(recvmsg, 0, NULL, 0);
	DENIED(bind, 0, NULL, 0);
	DENIED(connect, 0, NULL, 0);
}

/** The errno of socket() with the second filter; 0 if the kernel decides. */
static int refusal_of(int family, int type, int protocol)
{
	int own = type == SOCK_STREAM ? IPPROTO_TCP : IPPROTO_UDP;

	if (family == AF_UNIX || family == AF_NETLINK)
		return EAFNOSUPPORT;
	if ((family != AF_INET && family != AF_INET6) ||
	    (type != SOCK_STREAM && type != SOCK_DGRAM))
		return EPERM;
	return protocol == 0 || protocol == own ? 0 : EPERM;
}

static void other_sockets(void)
{
	static const int protocols[] = {0,
					IPPROTO_ICMP,
					IPPROTO_TCP,
					IPPROTO_UDP,
					IPPROTO_SCTP,
					IPPROTO_UDPLITE,
					MULTIPATH_TCP};

	for (int family = 0; family < FAMILIES; family++)
		for (int type = 0; type <= SOCK_PACKET; type++)
			for (size_t i = 0; i < sizeof(protocols) / sizeof(protocols[0]);
			     i++) {
				int err = refusal_of(family, type, protocols[i]);

				if (err != 0)
					expect("socket",
					       socket(family, type | SOCK_CLOEXEC,
						      protocols[i]),
					       err);
			}
}

/** A pair for datagrams could send to any Unix socket that the file system shows. */
static void other_pairs(void)
{
	int pair[2];

	for (int type = 0; type <= SOCK_PACKET; type++)
		if (type != SOCK_STREAM)
			DENIED(socketpair, AF_UNIX, type | SOCK_CLOEXEC, 0, pair);
	DENIED(socketpair, AF_INET, SOCK_STREAM, 0, pair);
}

/** Descriptor 0 is no socket, so a call that passes the filter fails with ENOTSOCK. */
static void other_uses_of_sockets(void)
{
	static const int options[][2] = {
		{SOL_SOCKET, SO_ATTACH_FILTER}, {SOL_SOCKET, SO_RCVBUFFORCE},
		{SOL_SOCKET, SO_BINDTODEVICE},	{SOL_SOCKET, SO_TIMESTAMPING},
		{IPPROTO_TCP, TCP_CONGESTION},	{IPPROTO_TCP, TCP_MAXSEG},
		{IPPROTO_TCP, TCP_ULP},		{IPPROTO_TCP, TCP_REPAIR},
		{IPPROTO_IP, IP_OPTIONS},	{IPPROTO_IP, IP_ADD_MEMBERSHIP},
		{IPPROTO_IP, IP_XFRM_POLICY},	{IPPROTO_IPV6, IPV6_ADDRFORM},
		{IPPROTO_IPV6, IPV6_RTHDR},	{IPPROTO_UDP, 1},
	};
	static const int flags[] = {MSG_OOB, MSG_MORE, MSG_ERRQUEUE, MSG_FASTOPEN,
				    MSG_ZEROCOPY};

	for (size_t i = 0; i < sizeof(options) / sizeof(options[0]); i++) {
		DENIED(setsockopt, 0, options[i][0], options[i][1], NULL, 0);
		DENIED(getsockopt, 0, options[i][0], options[i][1], NULL, NULL);
	}
	for (size_t i = 0; i < sizeof(flags) / sizeof(flags[0]); i++) {
		DENIED(sendto, 0, "x", 1, flags[i], NULL, 0);
		DENIED(recvfrom, 0, NULL, 0, flags[i], NULL, NULL);
	}
	DENIED(sendmsg, 0, NULL, 0);
	DENIED(recvmsg, 0, NULL, MSG_ERRQUEUE);
	DIFFERS(ENOTTY, ioctl, 0, SIOCSIFFLAGS, NULL);
	DIFFERS(ENOTTY, ioctl, 0, SIOCADDRT, NULL);
	expect("send", send(0, "x", 1, MSG_NOSIGNAL), ENOTSOCK);
}

static void namespaces(void)
{
	static const unsigned long flags[] = {CLONE_NEWNS,  CLONE_NEWCGROUP, CLONE_NEWUTS,
					      CLONE_NEWIPC, CLONE_NEWUSER,   CLONE_NEWPID,
					      CLONE_NEWNET};

	for (size_t i = 0; i < sizeof(flags) / sizeof(flags[0]); i++) {
		DENIED(unshare, flags[i]);
		DENIED(clone, flags[i] | SIGCHLD, NULL, NULL, NULL, NULL);
	}
	expect("clone3", syscall(SYS_clone3, NULL, 64), ENOSYS);
	DENIED(setns, 0, 0);
	DENIED(mount, "none", "/tmp", "tmpfs", 0, NULL);
	DENIED(umount2, "/tmp", 0);
	DENIED(pivot_root, "/tmp", "/tmp");
	DENIED(chroot, "/tmp");
	DENIED(fsopen, "tmpfs", 0);
	DENIED(open_tree, AT_FDCWD, "/tmp", 0);
	DENIED(move_mount, 0, "", 0, "", 0);
}

static void other_processes(void)
{
	struct rlimit none = {0, 0};

	DENIED(ptrace, PTRACE_ATTACH, 1, NULL, NULL);
	DENIED(process_vm_readv, 1, NULL, 0, NULL, 0, 0);
	DENIED(process_vm_writev, 1, NULL, 0, NULL, 0, 0);
	DENIED(kcmp, 1, 1, 0, 0, 0);
	DIFFERS(ENOSYS, pidfd_open, 1, 0);
	DENIED(pidfd_getfd, 0, 0, 0);
	DENIED(prlimit64, 1, RLIMIT_NOFILE, &none, NULL);
	DIFFERS(0, setpriority, PRIO_PROCESS, 1, 19);
	if (getpriority(PRIO_PROCESS, 1) != getpriority(PRIO_PROCESS, 0))
		printf("the priority of jsl-box has changed\n");
	/* The kernel would reject these arguments, so success shows that they are
	 * ignored. */
	DIFFERS(0, ioprio_set, -1, 1, 0);
	DIFFERS(0, sched_setparam, 1, NULL);
	DIFFERS(0, sched_setattr, 1, NULL, 0);
	DIFFERS(0, sched_setaffinity, 1, 0, NULL);
	DIFFERS(0, sched_setscheduler, 1, SCHED_IDLE, NULL);
	DENIED(rt_sigqueueinfo, 1, SIGKILL, NULL);
	DENIED(setsid, 0);
}

/** These would be channels to other jobs, or memory that no limit counts. */
static void shared(void)
{
	struct flock lock = {.l_type = F_RDLCK};

	DIFFERS(ENOSYS, memfd_create, "x", 0);
	DIFFERS(ENOSYS, shmget, 1, 4096, 0600);
	DIFFERS(ENOSYS, msgget, 1, 0600);
	DIFFERS(ENOSYS, semget, 1, 1, 0600);
	DIFFERS(ENOSYS, mq_open, "x", O_RDONLY, 0, NULL);
	DENIED(keyctl, 0, -3, 0);
	DENIED(add_key, "user", "x", "y", 1, -3);
	DENIED(request_key, "user", "x", NULL, 0);
	DIFFERS(EINVAL, fcntl, 0, F_OFD_SETLK, &lock);
	DIFFERS(EINVAL, fcntl, 0, F_SETLEASE, F_RDLCK);
	DIFFERS(EINVAL, fcntl, 0, F_NOTIFY, 1);
	DENIED(fanotify_init, 0, 0);
	DIFFERS(EROFS, setxattr, "/jsl/agent.jar", "user.x", "y", 1, 0);
	DIFFERS(EROFS, removexattr, "/jsl/agent.jar", "user.x");
	DENIED(setxattr, "/dev/null", "user.x", "y", 1, 0);
	DIFFERS(E2BIG, setxattr, "/tmp", "user.x", NULL, 1024, 0);
	DIFFERS(E2BIG, lsetxattr, "/tmp", "user.x", NULL, 1024, 0);
	DIFFERS(E2BIG, fsetxattr, -1, "user.x", NULL, 1024, 0);
	DIFFERS(ENOSYS, io_setup, 0, NULL);
	DIFFERS(ENOSYS, vmsplice, -1, NULL, 0, 0);
	DIFFERS(ENOSYS, timer_create, -1, NULL, NULL);
	DIFFERS(ENOSYS, sync, 0);
}

#ifdef __x86_64__
static int call_32_bit(void)
{
	long rc = I386_GETPID;

	__asm__ volatile("int $0x80" : "+a"(rc) : : "memory");
	return (int)-rc;
}
#endif

static void kernel(void)
{
	int status = 0;

	DENIED(bpf, 0, NULL, 0);
	DENIED(perf_event_open, NULL, 0, -1, -1, 0);
	DENIED(userfaultfd, 0);
	DIFFERS(ENOSYS, seccomp, SECCOMP_SET_MODE_STRICT, 0, NULL);
	DIFFERS(EINVAL, prctl, PR_SET_DUMPABLE, 1, 0, 0, 0);
	DIFFERS(EINVAL, prctl, PR_SET_SECCOMP, SECCOMP_MODE_STRICT, 0, 0, 0);
	DENIED(personality, 0xffffffff);
	DIFFERS(ENOTTY, ioctl, 0, TIOCSTI, "x");
	DENIED(kexec_load, 0, 0, NULL, 0);
	DENIED(init_module, NULL, 0, "");
	DENIED(reboot, 0, 0, 0, NULL);
	DENIED(swapon, "/tmp", 0);
	DENIED(settimeofday, NULL, NULL);
	DENIED(sethostname, "x", 1);
	DENIED(syslog, 2, NULL, 0);
	DENIED(quotactl, 0, NULL, 0, NULL);
	DIFFERS(ENOSYS, name_to_handle_at, 0, "", NULL, NULL, 0);
	DENIED(open_by_handle_at, 0, NULL, 0);
	DIFFERS(0, mknodat, AT_FDCWD, "/tmp/fifo", S_IFIFO | 0600, 0);
	DENIED(mknodat, AT_FDCWD, "/tmp/device", S_IFCHR | 0600, 0);
	DIFFERS(EINVAL, setresuid, 0, 0, 0);
	DENIED(capset, NULL, NULL);
#ifdef __x86_64__
	DENIED(iopl, 3);
	DIFFERS(ENOSYS, modify_ldt, 0, NULL, 0);
	expect("x32", syscall(SYS_getpid | X32_BIT), EPERM);
	if (fork() == 0)
		_exit(call_32_bit());
	wait(&status);
	/* a segmentation fault if the kernel lacks these calls */
	if (WIFEXITED(status) && WEXITSTATUS(status) != EPERM)
		printf("32-bit: %d\n", WEXITSTATUS(status));
#endif
	(void)status;
	expect("no such call", syscall(0xffff), application ? ENOSYS : EPERM);
}

/** Calls of newer C libraries and other processors, which the kernel refuses here. */
static void allowed(void)
{
	char terminal[64];

	expect("TCGETS2", syscall(SYS_ioctl, 0, _IOR('T', 0x2a, char[44]), terminal),
	       ENOTTY);
	expect("PR_SVE_SET_VL", syscall(SYS_prctl, 50, 0, 0, 0, 0), EINVAL);
#ifndef __aarch64__
	expect("PR_SVE_GET_VL", syscall(SYS_prctl, 51, 0, 0, 0, 0), EINVAL);
#endif
}

/** The errno of an exclusive flock on @path must be @wanted; 0 means success. */
static void expect_flock(const char *path, int wanted)
{
	int fd = open(path, O_RDONLY);
	int err = flock(fd, LOCK_EX | LOCK_NB) < 0 ? errno : 0;

	if (err != wanted)
		printf("flock %s: errno %d\n", path, err);
	close(fd);
}

/** With these arguments, a call that passes the filter fails in another way. */
static void only_for_applications(void)
{
	expect_flock("/tmp", application ? 0 : EPERM);
	expect_flock("/jsl/agent.jar", application ? ENOLCK : EPERM);
	expect_flock("/dev/zero", application ? ENOLCK : EPERM);
	expect("F_SETLK", fcntl(-1, F_SETLK, NULL), application ? EBADF : EPERM);
	expect("F_SETLKW", fcntl(-1, F_SETLKW, NULL), application ? EBADF : EPERM);
	expect("F_SETLKW on a device", fcntl(0, F_SETLKW, NULL),
	       application ? ENOLCK : EPERM);
	expect("inotify_rm_watch", syscall(SYS_inotify_rm_watch, -1, 0),
	       application ? EBADF : EPERM);
	expect("timerfd_create", syscall(SYS_timerfd_create, -1, 0),
	       application ? EINVAL : EPERM);
	expect("recvmsg", syscall(SYS_recvmsg, 0, NULL, 0),
	       application ? ENOTSOCK : EPERM);
	expect("sendmmsg", syscall(SYS_sendmmsg, 0, NULL, 0, 0),
	       application ? ENOSYS : EPERM);
	expect("io_uring_setup", syscall(SYS_io_uring_setup, 1, NULL),
	       application ? ENOSYS : EPERM);
	DIFFERS(EBADF, readahead, -1, 0, 0);
	expect("sync_file_range", sync_file_range(-1, 0, 0, 0),
	       application ? EBADF : EPERM);
	DIFFERS(0, fcntl, -1, F_SET_RW_HINT, NULL);
	DIFFERS(0, prctl, PR_GET_DUMPABLE, 0, 0, 0, 0);
	DIFFERS(ESRCH, setpgid, 1, 0);
	close(creat("/tmp/program", 0700));
	DIFFERS(EACCES, execveat, AT_FDCWD, "/tmp/program", NULL, NULL, 0);
	if (!application) /* otherwise it waits for a runner */
		DENIED(inotify_init1, 0);
}

int main(int argc, char **argv)
{
	if (getppid() != 1 || getuid() == 0)
		return 1; /* refuse to run outside a box, where some of these calls would
			     work */
	application = argc > 0 && strstr(argv[0], "/application-calls") != NULL;
	allowed();
	/* These come early, because only the first commands are reported. */
	DIFFERS(EINVAL, fcntl, -1, F_SETPIPE_SZ, 0);
	DIFFERS(EINVAL, fcntl, -1, F_SETPIPE_SZ, 0);
	DIFFERS(EINVAL, fcntl, -1, 0x999, 0);
	DIFFERS(EINVAL, prctl, PR_SET_CHILD_SUBREAPER, 0, 0, 0, 0);
	if (argc > 0 && strstr(argv[0], "-calls") != NULL) {
		other_sockets();
		other_pairs();
		other_uses_of_sockets();
	} else {
		sockets();
	}
	namespaces();
	other_processes();
	shared();
	kernel();
	only_for_applications();
	DENIED(vhangup, 0); /* the last */
	printf("done\n");
	return 0;
}
