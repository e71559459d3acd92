/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_IO_SOCK_H
#define JSL_IO_SOCK_H

/*
 * Addresses and sockets, for lib/io and lib/node. Every socket is non-blocking
 * and closed on exec. An IPv4 address gets an IPv4 socket. A socket that is bound to [::]
 * accepts both families.
 */

#include <stdbool.h>
#include <sys/socket.h>

#include <jsl/addr.h>

struct evbuffer;

/** The family that reaches @addr: AF_INET or AF_INET6. */
int jsl_io__family(const struct jsl_addr *addr);

/**
 * Convert @addr for a socket of @family. Returns the length of *@ret_ss, or -EAFNOSUPPORT
 * for an IPv6 address on an IPv4 socket.
 */
int jsl_io__to_sockaddr(const struct jsl_addr *addr, int family,
			struct sockaddr_storage *ret_ss);

/** Returns the address "none" for a family other than AF_INET and AF_INET6. */
struct jsl_addr jsl_io__from_sockaddr(const struct sockaddr_storage *ss);

/** Returns a socket of @type (SOCK_…) of the family of @addr, or -errno. */
int jsl_io__socket(const struct jsl_addr *addr, int type);

/** Bind @fd. Returns 0 or -errno. */
int jsl_io__bind(int fd, const struct jsl_addr *addr);

/** The address that @fd is bound to, or "none". */
struct jsl_addr jsl_io__bound(int fd);

/**
 * True if @fd is connected to itself. That happens on Linux when connect() goes to a port
 * without a listener, and the kernel chooses the same port for the local end.
 */
bool jsl_io__is_self(int fd);

/**
 * Send the start of @out (borrowed, not drained) on the stream socket @fd. Unlike
 * evbuffer_write() it raises no SIGPIPE. Returns the number of bytes, or -errno.
 */
ssize_t jsl_io__send(int fd, struct evbuffer *out);

#endif
