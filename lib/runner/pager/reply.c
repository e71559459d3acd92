/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * How jsl-pager finishes: with a reply to the runner. It calls _exit(), because other
 * threads may still be using what the exit handlers of libcrypto would free.
 */

#include "config.h"

#include "pager.h"

#include <errno.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <unistd.h>

void pager_finish(struct jsl_pager_reply *reply, const struct jsl_pager_files *files)
{
	union {
		struct cmsghdr head;
		char buf[CMSG_SPACE(sizeof(*files))];
	} control = {.buf = {0}};
	struct iovec iov = {reply, sizeof(*reply)};
	struct msghdr msg = {.msg_iov = &iov, .msg_iovlen = 1};

	if (files != NULL) {
		control.head.cmsg_level = SOL_SOCKET;
		control.head.cmsg_type = SCM_RIGHTS;
		control.head.cmsg_len = CMSG_LEN(sizeof(*files));
		memcpy(CMSG_DATA(&control.head), files, sizeof(*files));
		msg.msg_control = control.buf;
		msg.msg_controllen = sizeof(control.buf);
	}
	(void)sendmsg(JSL_PAGER_FD_CONTROL, &msg, MSG_NOSIGNAL);
	explicit_bzero(&reply->secret, sizeof(reply->secret));
	_exit(reply->err == 0 ? EXIT_SUCCESS : EXIT_FAILURE);
}

void pager_fail(int err, const char *format, ...)
{
	struct jsl_pager_reply reply = {.err = err};
	va_list args;

	va_start(args, format);
	vsnprintf(reply.why, sizeof(reply.why), format, args);
	va_end(args);
	pager_finish(&reply, NULL);
}

void pager_cannot(const char *action)
{
	int err = errno != 0 ? errno : EIO;

	pager_fail(-err, "cannot %s: %s", action, strerror(err));
}

void *pager_allocate(size_t size)
{
	void *memory = mmap(NULL, size, PROT_READ | PROT_WRITE,
			    MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);

	if (memory == MAP_FAILED)
		pager_cannot("allocate a buffer for the image");
	return memory;
}
