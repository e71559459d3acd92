/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The keeper of a volume: a process outside the sandbox that holds the volume's lock, and
 * exits when the sandbox's last process is gone. It survives the runner.
 *
 * No process inside could do this. The first one closes its descriptors before the kernel
 * kills the others, and submitted code must not get a descriptor of the host. But a pidfd
 * of the first process becomes readable only after all others have ended.
 */

#include "config.h"

#include "box.h"

#include <errno.h>
#include <poll.h>
#include <signal.h>
#include <sys/syscall.h>
#include <unistd.h>

void box_greet_keeper(void)
{
	const struct jsl_box_message m = {.type = JSL_BOX_STARTED};
	int self = (int)syscall(SYS_pidfd_open, getpid(), 0);

	if (self < 0 || jsl_box_send(JSL_BOX_FD_KEEPER, &m, &self, 1, 0) < 0)
		box_die("lock of the volume", errno);
	close(self);
	close(JSL_BOX_FD_KEEPER);
}

static void await(int fd)
{
	struct pollfd readable = {.fd = fd, .events = POLLIN};

	while (poll(&readable, 1, -1) < 0)
		;
}

int box_keep(void)
{
	struct jsl_box_message m;
	int box;

	/* A service manager sends this signal to all processes at once. */
	(void)signal(SIGTERM, SIG_IGN);
	await(JSL_BOX_FD_CONTROL);
	/* Without the message, the sandbox has ended before it started java. */
	if (box_receive(&m, &box) > 0 && box >= 0)
		await(box);
	return 0;
}
