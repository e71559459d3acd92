/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The program that jsl-box gives the kernel as the filter of a sandbox without sockets.
 * This file has a list of its own, so that a rule for sockets cannot slip in.
 * The tables for applications are compared with the filter of a container.
 */

#include "config.h"

#include <errno.h>
#include <fcntl.h>
#include <seccomp.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <unistd.h>

#include "../lib/suite.h"
#include "runner/box/box.h"
#include "runner/box/filter_table.h"

static char calls[] =
	"access brk chdir chmod chown clock_getres clock_gettime clock_nanosleep "
	"close close_range copy_file_range creat dup dup2 dup3 epoll_create "
	"epoll_create1 epoll_ctl epoll_pwait epoll_wait eventfd2 execve exit "
	"exit_group faccessat faccessat2 fadvise64 fallocate fchdir fchmod fchmodat "
	"fchown fchownat fdatasync fgetxattr flistxattr fork fstat fstatfs fsync "
	"ftruncate futex futimesat getcpu getcwd getdents64 getegid geteuid getgid "
	"getgroups getpgid getpgrp getpid getppid getpriority getrandom getresgid "
	"getresuid getrlimit getrusage getsid gettid gettimeofday getuid getxattr "
	"kill lchown lgetxattr link linkat listxattr llistxattr lseek lstat madvise "
	"membarrier mincore mkdir mkdirat mmap mprotect mremap msync munmap nanosleep "
	"newfstatat open openat pause pipe pipe2 poll ppoll pread64 preadv pselect6 "
	"pwrite64 pwritev read readlink readlinkat readv rename renameat renameat2 "
	"restart_syscall rmdir rseq rt_sigaction rt_sigpending rt_sigprocmask "
	"rt_sigreturn rt_sigsuspend rt_sigtimedwait sched_get_priority_max "
	"sched_get_priority_min sched_getaffinity sched_getparam sched_getscheduler "
	"sched_yield select sendfile set_robust_list set_tid_address setrlimit "
	"sigaltstack stat statfs statx symlink symlinkat sysinfo tgkill time times "
	"tkill truncate umask uname unlink unlinkat utime utimensat utimes vfork "
	"wait4 waitid write writev ";

/* The argument @arg must be one of the @n values. */
static const struct {
	const char *call;
	unsigned int arg;
	size_t n;
	uint32_t values[6];
} choices[] = {
	{"prlimit64", 0, 1, {0}},
	{"socketpair", 0, 1, {AF_UNIX}},
	{"prctl", 0, 5, {PR_SET_NAME, PR_GET_NAME, 0x53564d41, 50, 51}},
	{"arch_prctl", 0, 4, {0x1002, 0x1003, 0x3001, 0x5005}},
	{"fcntl", 1, 6, {F_DUPFD, F_DUPFD_CLOEXEC, F_GETFD, F_SETFD, F_GETFL, F_SETFL}},
	{"ioctl", 1, 4, {FIONREAD, TCGETS, _IOR('T', 0x2a, char[44]), TIOCGWINSZ}},
};

enum { NEW_NAMESPACES = 0x7e020000 };

static struct program {
	char bytes[1 << 15];
	ssize_t len;
} loaded;

/* Takes the place of the function of libseccomp, and keeps the program. */
int seccomp_load(scmp_filter_ctx filter)
{
	int fd = memfd_create("filter", MFD_CLOEXEC);

	ck_assert_int_eq(seccomp_export_bpf(filter, fd), 0);
	memset(&loaded, 0, sizeof(loaded));
	loaded.len = pread(fd, loaded.bytes, sizeof(loaded.bytes), 0);
	ck_assert_int_gt(loaded.len, 0);
	close(fd);
	seccomp_release(filter);
	return -ECANCELED;
}

/** A @mask of 0 allows all arguments. */
static void allow(scmp_filter_ctx filter, const char *call, unsigned int arg,
		  uint32_t mask, uint32_t value)
{
	struct scmp_arg_cmp test = {arg, SCMP_CMP_MASKED_EQ, mask, value};
	int nr = seccomp_syscall_resolve_name(call);

	if (nr >= 0)
		ck_assert_int_eq(seccomp_rule_add_array(filter, SCMP_ACT_ALLOW, nr,
							mask != 0, &test),
				 0);
}

static void load_expected(void)
{
	scmp_filter_ctx filter = seccomp_init(SCMP_ACT_NOTIFY);
	char *save = NULL;

	ck_assert_int_eq(
		seccomp_attr_set(filter, SCMP_FLTATR_ACT_BADARCH, SCMP_ACT_ERRNO(EPERM)),
		0);
	for (const char *call = strtok_r(calls, " ", &save); call != NULL;
	     call = strtok_r(NULL, " ", &save))
		allow(filter, call, 0, 0, 0);
	allow(filter, "clone", 0, NEW_NAMESPACES, 0);
	for (size_t i = 0; i < JSL_COUNT(choices); i++)
		for (size_t k = 0; k < choices[i].n; k++)
			allow(filter, choices[i].call, choices[i].arg, UINT32_MAX,
			      choices[i].values[k]);
	ck_assert_int_eq(
		seccomp_rule_add(filter, SCMP_ACT_ERRNO(ENOSYS), SCMP_SYS(clone3), 0), 0);
	(void)seccomp_load(filter);
}

START_TEST(only_a_sandbox_with_sockets_has_another_filter)
{
	const struct box_opts plain = {0}, with_sockets = {.sockets = true};
	static struct program expected;
	int listener;

	/* Else libseccomp asks the kernel for its features, which valgrind prevents. */
	ck_assert_int_eq(seccomp_api_set(5), 0);
	load_expected();
	expected = loaded;
	ck_assert_int_eq(box_filter_load(&plain, &listener), -ECANCELED);
	ck_assert_int_eq(loaded.len, expected.len);
	ck_assert_int_eq(memcmp(loaded.bytes, expected.bytes, sizeof(loaded.bytes)), 0);
	ck_assert_int_eq(box_filter_load(&with_sockets, &listener), -ECANCELED);
	ck_assert_int_gt(loaded.len, expected.len);
}
END_TEST

/* Docker's default profile (moby/profiles, 02e898b1) denies these without capabilities.
 */
static const char denied_in_containers[] =
	" _sysctl acct add_key afs_syscall bpf chroot clock_settime create_module "
	"delete_module fanotify_init finit_module fsconfig fsmount fsopen fspick "
	"get_kernel_syms getpmsg init_module io_uring_enter io_uring_register ioperm "
	"iopl kcmp kexec_file_load kexec_load keyctl lookup_dcookie mbind migrate_pages "
	"mount mount_setattr move_mount move_pages nfsservctl open_by_handle_at "
	"open_tree perf_event_open pidfd_getfd pivot_root process_madvise putpmsg "
	"query_module quotactl quotactl_fd reboot request_key security set_mempolicy "
	"set_mempolicy_home_node setdomainname sethostname setns settimeofday swapoff "
	"swapon sysfs syslog tuxcall umount2 unshare uselib userfaultfd ustat vhangup "
	"vserver ";

/* jsl-box serves the first three. Only the kernel's own code makes the others. */
static const char decided_elsewhere[] =
	" flock inotify_init inotify_init1 uprobe uretprobe ";

static int count_in_list(const char *const *list, const char *call)
{
	int n = 0;

	for (; list != NULL && *list != NULL; list++)
		n += strcmp(*list, call) == 0;
	return n;
}

/** A condition does not count, because the other arguments need a refusal. */
static int count_decisions(const char *call)
{
	const struct box_table *tables[] = {&box_table, &box_socket_table,
					    &box_application_table};
	int n = box_refusal_of(call) != NULL;
	char word[64];

	for (size_t i = 0; i < JSL_COUNT(tables); i++) {
		n += count_in_list(tables[i]->missing, call);
		n += count_in_list(tables[i]->ignored, call);
		for (size_t k = 0; k < tables[i]->n_groups; k++)
			n += count_in_list(tables[i]->groups[k].calls, call);
	}
	snprintf(word, sizeof(word), " %s ", call);
	n += strstr(denied_in_containers, word) != NULL;
	return n + (strstr(decided_elsewhere, word) != NULL);
}

START_TEST(each_difference_from_a_container_has_a_reason)
{
	for (int nr = 0; nr <= BOX_LAST_COMPARED_CALL; nr++) {
		char *call = seccomp_syscall_resolve_num_arch(SCMP_ARCH_X86_64, nr);

		if (call != NULL)
			ck_assert_msg(count_decisions(call) == 1, "%s has %d decisions",
				      call, count_decisions(call));
		free(call);
	}
}
END_TEST

SUITE_MAIN("box filter", each_difference_from_a_container_has_a_reason,
	   only_a_sandbox_with_sockets_has_another_filter)
