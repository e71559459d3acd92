/* SPDX-License-Identifier: BSD-2-Clause */
/* Messages between jsl-box and the runner. */

#include "config.h"

#include "box.h"

#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

void box_send(const struct jsl_box_message *m)
{
	(void)jsl_box_send(JSL_BOX_FD_CONTROL, m, NULL, 0, 0);
}

ssize_t box_receive(struct jsl_box_message *ret_m, int *ret_fd)
{
	union {
		struct cmsghdr align;
		char buf[CMSG_SPACE(sizeof(int))];
	} control;
	struct iovec iov = {ret_m, sizeof(*ret_m)};
	struct msghdr msg = {.msg_iov = &iov,
			     .msg_iovlen = 1,
			     .msg_control = control.buf,
			     .msg_controllen = CMSG_LEN(sizeof(int))};
	ssize_t n = recvmsg(JSL_BOX_FD_CONTROL, &msg, MSG_DONTWAIT | MSG_CMSG_CLOEXEC);
	const struct cmsghdr *c = n > 0 ? CMSG_FIRSTHDR(&msg) : NULL;

	*ret_fd = -1;
	if (c != NULL && c->cmsg_level == SOL_SOCKET && c->cmsg_type == SCM_RIGHTS)
		memcpy(ret_fd, CMSG_DATA(c), c->cmsg_len - CMSG_LEN(0));
	return n;
}

void box_die(const char *layer, int err)
{
	struct jsl_box_message m = {.type = JSL_BOX_FAILED, .err = err};

	box_remove_dir();
	snprintf(m.name, sizeof(m.name), "%s", layer);
	box_send(&m);
	_exit(127);
}
