/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The files through which a heap dump or a profile leaves the box (W33): the request for
 * the agent, and a named pipe to `jsl-box hold`. They are in the directory of the
 * classes, which the function cannot change (rule 1). A pipe is writable even there, and
 * no limit for files applies to it.
 *
 * A JVM dumps its heap only into files that it creates itself. So the filter passes such
 * calls of openat to jsl-box, which returns a pipe if the path belongs to the requested
 * dump. The function may change the path after it was read, but both outcomes are
 * allowed.
 */

#include "config.h"

#include "box.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "base/cleanup.h"
#include "base/file.h"

/* The agent knows these names too. The JDK chooses those of the segments. */
#define REQUEST ".capture"
#define PIPE	REQUEST "-%u"
#define DUMP	PIPE ".hprof"
#define SEGMENT DUMP ".p%u"

enum { PATH_SIZE = 64 };

static int open_file(const struct box_capture *c, const char *name, int flags)
{
	return openat(c->classes, name, flags | O_NOFOLLOW | O_CLOEXEC, 0644);
}

/** Pass @reader (taken) to the holder. */
static bool send_part(const struct box_capture *c, uint32_t part, int reader)
{
	const struct jsl_box_message m = {.type = JSL_BOX_CAPTURE, .serial = part};
	jsl_autoclose int fd = reader;

	return fd >= 0 && jsl_box_send(c->holder, &m, &fd, 1, MSG_DONTWAIT) >= 0;
}

/** After a failure, the agent reports that it cannot open the pipe. */
static void begin(struct box_capture *c, uint32_t id, int holder)
{
	box_capture_end(c);
	c->id = id;
	c->holder = holder;
	snprintf(c->pipe, sizeof(c->pipe), PIPE, id);
	if (mkfifoat(c->classes, c->pipe, 0600) == 0 &&
	    !send_part(c, 0, open_file(c, c->pipe, O_RDONLY | O_NONBLOCK)))
		(void)unlinkat(c->classes, c->pipe, 0);
}

void box_capture_publish(struct box_capture *c, const struct jsl_box_capture *request,
			 int holder)
{
	int fd;

	if (holder >= 0)
		begin(c, request->id, holder);
	fd = open_file(c, REQUEST, O_WRONLY | O_CREAT);
	if (fd < 0)
		return;
	(void)jsl_file_write_all(fd, request, sizeof(*request));
	close(fd);
}

static void name_part(const struct box_capture *c, uint32_t part,
		      char ret_name[PATH_SIZE])
{
	if (part == 0)
		snprintf(ret_name, PATH_SIZE, DUMP, c->id);
	else
		snprintf(ret_name, PATH_SIZE, SEGMENT, c->id, part - 1);
}

void box_capture_end(struct box_capture *c)
{
	char name[PATH_SIZE];
	int fd;

	if (c->id == 0)
		return;
	(void)unlinkat(c->classes, REQUEST, 0);
	/* This releases an agent that waits for a reader. */
	fd = open_file(c, c->pipe, O_RDWR);
	(void)unlinkat(c->classes, c->pipe, 0);
	if (fd >= 0)
		close(fd);
	for (uint32_t part = 0; part < BOX_CAPTURE_PARTS; part++) {
		name_part(c, part, name);
		(void)unlinkat(c->classes, name, 0);
	}
	close(c->holder);
	c->id = 0;
}

/* ---- the files of a heap dump ---- */

/** Returns the part that @call wants to create, or -1 for any other file. */
static int find_part(const struct box_capture *c, const struct box_call *call)
{
	static const char dir[] = JSL_BOX_CLASSES "/";
	char path[PATH_SIZE] = "", name[PATH_SIZE];
	jsl_autoclose int memory = -1;

	snprintf(name, sizeof(name), "/proc/%d/mem", (int)call->thread);
	memory = open(name, O_RDONLY | O_CLOEXEC);
	if (memory < 0 || pread(memory, path, sizeof(path) - 1, (off_t)call->path) < 0 ||
	    strncmp(path, dir, strlen(dir)) != 0)
		return -1;
	for (uint32_t part = 0; part < BOX_CAPTURE_PARTS; part++) {
		name_part(c, part, name);
		if (strcmp(path + strlen(dir), name) == 0)
			return (int)part;
	}
	return -1;
}

/** Returns a pipe for writing, or -1. The JVM later appends the empty file. */
static int open_segment(const struct box_capture *c, uint32_t part)
{
	char name[PATH_SIZE];
	int ends[2];

	name_part(c, part, name);
	if (mknodat(c->classes, name, S_IFREG | 0644, 0) < 0 ||
	    pipe2(ends, O_CLOEXEC) < 0)
		return -1;
	if (send_part(c, part, ends[0]))
		return ends[1];
	close(ends[1]);
	return -1;
}

static void return_pipe(const struct box_capture *c, const struct box_call *call,
			uint32_t part)
{
	jsl_autoclose int fd = part == 0 ? open_file(c, c->pipe, O_WRONLY | O_NONBLOCK)
					 : open_segment(c, part);

	if (fd < 0 || fcntl(fd, F_SETFL, 0) < 0)
		box_filter_fail(call, EIO);
	else
		box_filter_return_fd(call, fd, O_CLOEXEC);
}

bool box_capture_serve(const struct box_capture *c, const struct box_call *call)
{
	int part;

	if (call->nr != SYS_openat)
		return false;
	part = c->id != 0 ? find_part(c, call) : -1;
	if (part < 0)
		box_filter_continue(call);
	else
		return_pipe(c, call, (uint32_t)part);
	return true;
}
