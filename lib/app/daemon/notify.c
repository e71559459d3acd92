/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Messages to the service manager; see notify.h.
 */

#include "config.h"

#include <errno.h>
#include <poll.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <time.h>
#include <unistd.h>

#include "base/cleanup.h"
#include "app/daemon/notify.h"
#include "base/clock.h"
#include "base/util.h"

#define LISTENER_NAME	"http"
#define FIRST_PASSED_FD 3

static int64_t now_ms(void)
{
	return (int64_t)(jsl_clock_us(CLOCK_MONOTONIC) / 1000);
}

/* Send @message on the connected socket @fd. While the queue of the manager is full, wait
 * for room until @end_ms. */
static int send_until(int fd, const struct msghdr *message, int64_t end_ms)
{
	struct pollfd room = {.fd = fd, .events = POLLOUT};

	for (;;) {
		int64_t left;

		if (sendmsg(fd, message, MSG_NOSIGNAL) >= 0)
			return 0;
		if (errno != EAGAIN && errno != EINTR)
			return -errno;
		left = end_ms - now_ms();
		if (left <= 0)
			return -EAGAIN;
		if (poll(&room, 1, (int)left) < 0 && errno != EINTR)
			return -errno;
	}
}

static int deliver(const char *path, const struct msghdr *message, int wait_ms)
{
	struct sockaddr_un sa = {.sun_family = AF_UNIX};
	jsl_autoclose int fd = -1;
	socklen_t sa_len;
	size_t len;

	if (path == NULL || *path == '\0')
		return 0;
	len = strlen(path);
	if ((*path != '/' && *path != '@') || len < 2 || len >= sizeof(sa.sun_path))
		return -EINVAL;
	memcpy(sa.sun_path, path, len);
	if (*path == '@')
		sa.sun_path[0] = '\0';
	sa_len = (socklen_t)(offsetof(struct sockaddr_un, sun_path) + len);
	if (*path == '/')
		sa_len++;
	fd = socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
	if (fd < 0)
		return -errno;
	if (connect(fd, (struct sockaddr *)&sa, sa_len) < 0)
		return -errno;
	return send_until(fd, message, now_ms() + wait_ms);
}

int jsl_notify(const char *path, const char *state)
{
	struct iovec text = {(char *)state, strlen(state)};
	const struct msghdr message = {.msg_iov = &text, .msg_iovlen = 1};

	return deliver(path, &message,
		       strcmp(state, "STOPPING=1") == 0 ? 0 : JSL_NOTIFY_READY_MS);
}

int jsl_notify_store_listener(const char *path, int fd)
{
	static const char state[] = "FDSTORE=1\nFDNAME=" LISTENER_NAME;
	_Alignas(struct cmsghdr) char control[CMSG_SPACE(sizeof(fd))] = {0};
	struct iovec text = {(char *)state, strlen(state)};
	const struct msghdr message = {
		.msg_iov = &text,
		.msg_iovlen = 1,
		.msg_control = control,
		.msg_controllen = sizeof(control),
	};
	struct cmsghdr *rights = CMSG_FIRSTHDR(&message);
	int r = jsl_notify(path, "FDSTOREREMOVE=1\nFDNAME=" LISTENER_NAME);

	rights->cmsg_level = SOL_SOCKET;
	rights->cmsg_type = SCM_RIGHTS;
	rights->cmsg_len = CMSG_LEN(sizeof(fd));
	memcpy(CMSG_DATA(rights), &fd, sizeof(fd));
	return r < 0 ? r : deliver(path, &message, JSL_NOTIFY_READY_MS);
}

static bool has_variable(const char *name, const char *value)
{
	const char *actual = getenv(name);

	return actual != NULL && strcmp(actual, value) == 0;
}

int jsl_notify_stored_listener(void)
{
	char pid[JSL_DECIMAL_MAX];

	(void)jsl_decimal((uint64_t)getpid(), pid);
	if (has_variable("LISTEN_PID", pid) && has_variable("LISTEN_FDS", "1") &&
	    has_variable("LISTEN_FDNAMES", LISTENER_NAME))
		return FIRST_PASSED_FD;
	return -1;
}
