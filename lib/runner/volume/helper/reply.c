/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The replies of jsl-volume to the runner. It ends with _exit(), because other threads
 * may be running.
 */

#include "config.h"

#include <errno.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "base/utf8.h"
#include "runner/volume/helper/helper.h"

enum { SHOWN_BYTES = 160 }; /* of a name */

struct jsl_volume_reply outcome;

void send_reply(const struct jsl_volume_reply *reply)
{
	if (send(JSL_VOLUME_FD_CONTROL, reply, sizeof(*reply), MSG_NOSIGNAL) < 0)
		_exit(1);
}

void finish(void)
{
	send_reply(&outcome);
	_exit(0);
}

void fail(int err, const char *fmt, ...)
{
	struct jsl_volume_reply reply = {.err = err};
	va_list ap;

	if (request.kind == JSL_VOLUME_MEASURE) {
		reply.bytes = outcome.bytes;
		reply.files = outcome.files;
	}
	va_start(ap, fmt);
	vsnprintf(reply.message, sizeof(reply.message), fmt, ap);
	va_end(ap);
	send_reply(&reply);
	_exit(1);
}

void fail_to(const char *verb)
{
	int cause = errno, err = cause;

	/* These numbers have other meanings in a result or a stream. */
	if (cause == EDQUOT)
		err = ENOSPC;
	else if (cause == EBADMSG || cause == EAGAIN || cause == ECANCELED || cause == 0)
		err = EIO;
	fail(-err, "cannot %s %s: %s", verb,
	     path[0] != '\0' ? quoted(path) : "the volume", strerror(cause));
}

void reach_step(enum jsl_volume_step step)
{
	const struct jsl_volume_reply reply = {.step = step};
	char byte;

	send_reply(&reply);
	if (step != JSL_VOLUME_COPIED && recv(JSL_VOLUME_FD_CONTROL, &byte, 1, 0) != 1)
		_exit(1);
}

const char *quoted(const char *name)
{
	static _Thread_local char text[SHOWN_BYTES + sizeof("'...'")];
	size_t len = strlen(name), skipped = len > SHOWN_BYTES ? len - SHOWN_BYTES : 0;

	snprintf(text, sizeof(text), "'%s%.*s'", skipped > 0 ? "..." : "", SHOWN_BYTES,
		 name + skipped);
	jsl_utf8_mask_controls(text);
	return text;
}

void *resize(void *p, size_t bytes)
{
	void *moved = realloc(p, bytes > 0 ? bytes : 1);

	if (moved == NULL)
		fail(-ENOMEM, "out of memory; the volume may have too many files");
	return moved;
}

void *allocate(size_t bytes)
{
	return memset(resize(NULL, bytes), 0, bytes);
}
