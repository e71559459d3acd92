/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_IO_WRITER_H
#define JSL_IO_WRITER_H

/*
 * The other end of jsl-writer: starts it, sends it commands, and passes its answers on.
 * It gives the program no SIGCHLD, and waitpid(-1) does not see it.
 */

#include <stddef.h>

#include "io/lock.h"
#include "io/writer_proto.h"

struct event_base;
struct jsl_io_writer;

/** An answer of writer_proto.h. If the writer ends without one, @err is -EPIPE. */
typedef void (*jsl_io_writer_fn)(void *arg, uint64_t number, int err);

/**
 * Start the program @path for the directory @dir_fd. It holds @lock, too. Both are
 * borrowed for the call. Returns 0 with *@ret_w (given), or -errno.
 */
int jsl_io_writer_new(struct jsl_io_writer **ret_w, struct event_base *base,
		      const char *path, int dir_fd, const struct jsl_io_lock *lock,
		      jsl_io_writer_fn fn, void *arg);

/** Wait at most @ms until the writer has done all. Only freeing may follow. */
void jsl_io_writer_wait(struct jsl_io_writer *w, int ms);

/** The writer still writes what it has got. NULL is fine. */
void jsl_io_writer_free(struct jsl_io_writer *w);

/** Send @c, and its c->len bytes (copied). Returns 0 or -ENOMEM. */
int jsl_io_writer_send(struct jsl_io_writer *w, const struct jsl_writer_command *c,
		       const void *data);

#endif
