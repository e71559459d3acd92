/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Sends one datagram to the service manager; see notify.h.
 */

#include "config.h"

#include <errno.h>
#include <poll.h>
#include <stddef.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <time.h>

#include "base/cleanup.h"
#include "app/daemon/notify.h"
#include "base/clock.h"

static int64_t now_ms(void)
{
	return (int64_t)(jsl_clock_us(CLOCK_MONOTONIC) / 1000);
}

/* Send @state on the connected socket @fd. While the queue of the manager is full, wait
 * for room until @end_ms. */
static int send_state(int fd, const char *state, int64_t end_ms)
{
	struct pollfd room = {.fd = fd, .events = POLLOUT};

	for (;;) {
		int64_t left;

		if (send(fd, state, strlen(state), MSG_NOSIGNAL) >= 0)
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

int jsl_notify(const char *path, const char *state)
{
	struct sockaddr_un sa = {.sun_family = AF_UNIX};
	jsl_autoclose int fd = -1;
	socklen_t sa_len;
	int wait_ms;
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
	wait_ms = strcmp(state, "READY=1") == 0 ? JSL_NOTIFY_READY_MS : 0;
	return send_state(fd, state, now_ms() + wait_ms);
}
