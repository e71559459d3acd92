/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_IO_LOCK_H
#define JSL_IO_LOCK_H

/*
 * The lock of the processes that write for a node, on the file "writer.lock" in the
 * node's directory. They may live longer than the node, while they wait for the disk. The
 * next process of the node reads nothing before the lock is free.
 *
 * Version 0.2 locks the file "record" instead. That one is awaited and taken, too, so
 * that either version can follow the other.
 */

struct jsl_io_lock {
	int fd;	       /* -1: not taken */
	int record_fd; /* -1: there is no record yet */
};

#define JSL_IO_LOCK_INIT ((struct jsl_io_lock){-1, -1})

/**
 * Lock @fd for the node itself. A child of a killed node holds that lock until its exec,
 * so this waits for 1 s. Returns 0, JSL_E_BUSY or -errno.
 */
int jsl_io_lock_node(int fd);

/** Create the file while the disk still has room for it. */
void jsl_io_lock_prepare(int dir_fd);

/** Take the lock in @dir_fd. Returns 0; JSL_E_BUSY: it is not free after 10 s; -errno. */
int jsl_io_lock_writer(int dir_fd, struct jsl_io_lock *ret_lock);
void jsl_io_lock_release(struct jsl_io_lock *lock);

/** Wait until the lock is free. This creates no file. Returns 0 or an error. */
int jsl_io_lock_wait(int dir_fd);

#endif
