/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The files through which a heap dump or a profile leaves the box (W33): the request for
 * the agent, and two named pipes, whose reading ends go to `jsl-box hold`. They are in
 * the directory of the classes, which the function cannot change (rule 1). A pipe is
 * writable even there, and no limit for files applies to it.
 */

#include "config.h"

#include "box.h"

#include <fcntl.h>
#include <stdio.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/cleanup.h"
#include "base/util.h"

#define REQUEST ".capture" /* see Inspector.java */

/* The JDK chooses the second name. */
static const char *const suffixes[] = {"", ".p0"};

static void name_pipe(uint32_t id, size_t index, char ret_name[JSL_BOX_NAME_SIZE])
{
	snprintf(ret_name, JSL_BOX_NAME_SIZE, REQUEST "-%u%s", id, suffixes[index]);
}

/** After a failure, the agent reports that it cannot open the pipe. */
static void send_pipe(int classes, const char *name, int holder)
{
	const struct jsl_box_message m = {.type = JSL_BOX_CAPTURE};
	jsl_autoclose int fd = -1;

	if (mkfifoat(classes, name, 0600) == 0)
		fd = openat(classes, name,
			    O_RDONLY | O_NONBLOCK | O_NOFOLLOW | O_CLOEXEC);
	if (fd < 0 || jsl_box_send(holder, &m, &fd, 1, MSG_DONTWAIT) < 0)
		(void)unlinkat(classes, name, 0);
}

void box_capture_publish(int classes, const struct jsl_box_capture *c, int holder)
{
	char name[JSL_BOX_NAME_SIZE];
	jsl_autoclose int fd = openat(classes, REQUEST,
				      O_WRONLY | O_CREAT | O_NOFOLLOW | O_CLOEXEC, 0644);

	if (holder >= 0) {
		for (size_t i = 0; i < JSL_COUNT(suffixes); i++) {
			name_pipe(c->id, i, name);
			send_pipe(classes, name, holder);
		}
		close(holder);
	}
	if (fd >= 0)
		(void)box_write_all(fd, c, sizeof(*c));
}

/** Opening the pipe releases a thread of the JVM that is waiting for the other end. */
static void remove_pipe(int classes, const char *name)
{
	int fd = openat(classes, name, O_RDWR | O_NOFOLLOW | O_CLOEXEC);

	(void)unlinkat(classes, name, 0);
	if (fd >= 0)
		close(fd);
}

void box_capture_end(int classes, const struct jsl_box_capture *c)
{
	char name[JSL_BOX_NAME_SIZE];

	(void)unlinkat(classes, REQUEST, 0);
	for (size_t i = 0; i < JSL_COUNT(suffixes); i++) {
		name_pipe(c->id, i, name);
		remove_pipe(classes, name);
	}
}
