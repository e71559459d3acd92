/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Messages to a service manager whose queue is full.
 */

#include "config.h"

#include <errno.h>
#include <signal.h>
#include <stdbool.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/time.h>
#include <sys/un.h>
#include <unistd.h>

#include "../lib/suite.h"
#include "app/daemon/notify.h"
#include "base/cleanup.h"

#define BUSY_MS 50

static int manager = -1;

/* The manager reads one message. */
static void on_alarm(int sig)
{
	char text[64];

	(void)sig;
	(void)recv(manager, text, sizeof(text), MSG_DONTWAIT);
}

/* Each message needs its own socket, whose buffer is smaller than systemd's queue. */
static bool send_one(const struct sockaddr_un *sa)
{
	jsl_autoclose int fd = socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0);

	if (sendto(fd, "x", 1, MSG_DONTWAIT, (const struct sockaddr *)sa, sizeof(*sa)) ==
	    1)
		return true;
	ck_assert_int_eq(errno, EAGAIN);
	return false;
}

/* Bind the socket of a manager, and fill its queue with "x". Returns their number. */
static unsigned int fill(char path[64])
{
	struct sockaddr_un sa = {.sun_family = AF_UNIX};
	unsigned int n = 0;

	manager = socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0);
	snprintf(path, 64, "/tmp/jsl-test-notify-%d", (int)getpid());
	strcpy(sa.sun_path, path);
	ck_assert_int_eq(bind(manager, (struct sockaddr *)&sa, sizeof(sa)), 0);
	while (send_one(&sa))
		n++;
	return n;
}

START_TEST(readiness_waits_for_room)
{
	struct itimerval busy = {.it_value = {.tv_usec = BUSY_MS * 1000}};
	char path[64], text[64];
	unsigned int n = fill(path);
	ssize_t len = 0;

	/* Only READY=1 is worth waiting for. */
	ck_assert_int_eq(jsl_notify(path, "STOPPING=1"), -EAGAIN);
	signal(SIGALRM, on_alarm);
	ck_assert_int_eq(setitimer(ITIMER_REAL, &busy, NULL), 0);
	ck_assert_int_eq(jsl_notify(path, "READY=1"), 0);
	for (unsigned int i = 0; i < n; i++)
		len = recv(manager, text, sizeof(text), MSG_DONTWAIT);
	ck_assert_int_eq(len, 7);
	ck_assert_mem_eq(text, "READY=1", 7);
	close(manager);
	unlink(path);
}
END_TEST

SUITE_MAIN("notify", readiness_waits_for_room)
