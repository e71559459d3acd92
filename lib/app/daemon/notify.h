/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_DAEMON_NOTIFY_H
#define JSL_DAEMON_NOTIFY_H

/*
 * Readiness and the descriptor store of Type=notify units, without libsystemd: datagrams
 * to the socket that $NOTIFY_SOCKET names (sd_notify(3), sd_listen_fds(3)).
 */

#define JSL_NOTIFY_READY_MS 5000

/**
 * Send @state ("READY=1", "STOPPING=1") to the socket @path, which may be abstract
 * ("@…"). Without a path (NULL or empty) this does nothing.
 *
 * A manager ends a service whose READY=1 it does not get. If the queue of the manager is
 * full, READY=1 therefore waits for room, up to JSL_NOTIFY_READY_MS: send it before the
 * loop runs. Only STOPPING=1 does not wait.
 *
 * Returns 0, -EINVAL for an invalid path, -EAGAIN if the queue is full, or another
 * -errno.
 */
int jsl_notify(const char *path, const char *state);

/**
 * Let the manager keep the listening socket @fd (borrowed) for the next start, in place
 * of an earlier socket. This waits and returns as jsl_notify() does.
 */
int jsl_notify_store_listener(const char *path, int fd);

/** The socket that the previous process has stored (given, so ask once), or -1. */
int jsl_notify_stored_listener(void);

#endif
