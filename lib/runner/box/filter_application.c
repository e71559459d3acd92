/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The application profile adds these calls to filter_table.c and filter_sockets.c.
 * jsl-box itself decides flock and F_SETLKW in locks.c, and inotify_init in watchers.c.
 *
 * Some calls stay denied although a container would allow them:
 *
 * - A lease would delay other processes that open the file.
 * - Locks of open file descriptions have no process, so locks.c cannot count them.
 * - sendmsg can pass descriptors. The kernel limits those in transit for each user, so
 * one sandbox could keep all others from sending their listeners to the runner.
 * - memfd_create and shared memory, which the memory checks of jsl-box do not see.
 */

#include "config.h"

#include "filter_table.h"

#include <fcntl.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <netinet/udp.h>
#include <sys/ioctl.h>
#include <sys/socket.h>

#include "base/util.h"

static const struct box_group groups[] = {
	{"WatchService, with an instance from watchers.c",
	 BOX_CALLS("inotify_add_watch", "inotify_rm_watch")},
	{"timeouts of native event loops, such as Netty's epoll transport",
	 BOX_CALLS("timerfd_create", "timerfd_settime", "timerfd_gettime",
		   "epoll_pwait2")},
	{"cryptographic libraries keep keys out of swap, within RLIMIT_MEMLOCK",
	 BOX_CALLS("mlock", "munlock")},
};

static const struct box_condition conditions[] = {
	{"fcntl", 1, BOX_WHOLE, F_SETLK, "FileChannel.tryLock() and embedded databases"},
	{"fcntl", 1, BOX_WHOLE, F_GETLK, "SQLite looks for other writers"},
	{"ioctl", 1, BOX_WHOLE, FIONBIO, "native code uses it instead of F_SETFL"},
	{"ioctl", 1, BOX_WHOLE, FIOCLEX, "native code uses it instead of F_SETFD"},
	{"recvmsg", 2, BOX_ONLY(MSG_DONTWAIT | MSG_PEEK), 0,
	 "native transports read UDP"},
};

static const struct box_option options[] = {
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

const struct box_table box_application_table = {
	.groups = groups,
	.n_groups = JSL_COUNT(groups),
	.conditions = conditions,
	.n_conditions = JSL_COUNT(conditions),
	.options = options,
	.n_options = JSL_COUNT(options),
	.missing = missing,
};
