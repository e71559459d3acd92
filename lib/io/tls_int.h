/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_IO_TLS_INT_H
#define JSL_IO_TLS_INT_H

/*
 * A TLS connection on a socket, for link.c.
 */

#include <stdbool.h>
#include <sys/types.h>

#include <openssl/ssl.h>

#include "io/tls.h"

#define JSL_IO__TLS_HANDSHAKE 0x16	  /* first byte of a record, RFC 8446, 5.1 */
#define JSL_IO__TLS_RECORD    (16u << 10) /* most that one record carries */

struct jsl_io__tls_conn {
	SSL *ssl;	/* NULL: in clear */
	int fd;		/* the link's */
	int first;	/* the first byte received; -1: none */
	ssize_t budget; /* bytes left to read from the socket; the link sets it */
	bool more;	/* another record follows the one that is being written */
	bool eof;
	int err;	  /* -errno of the socket */
	uint64_t records; /* written with the present key, counted as if they were full */
	unsigned updates; /* keys that were replaced since the handshake */
	bool unknown_key; /* the other side has offered a key that is unknown here */
	bool keyed;	  /* key_name is set */
	uint8_t key_name[JSL_IO_TLS_NAME_LEN];
};

/** Replace the key of a connection after @records records, for tests. */
void jsl_io__tls_set_records_max(struct jsl_io_tls *tls, uint64_t records);

/** Start a connection on @fd (borrowed). Returns 0; -ENOMEM. */
int jsl_io__tls_open(struct jsl_io__tls_conn *conn, struct jsl_io_tls *tls, int fd,
		     bool server);
void jsl_io__tls_close(struct jsl_io__tls_conn *conn);

/** With @keep, libssl keeps its 33 KB of buffers; otherwise it frees each after use. */
void jsl_io__tls_keep_buffers(struct jsl_io__tls_conn *conn, bool keep);

/** Positive outcome of reading: the other side has announced the end. */
#define JSL_IO__TLS_ENDED 1

/** Continue the handshake. Returns 0: complete; -EAGAIN: call again when the socket is
 * writable (*@ret_write) or readable; or another error. */
int jsl_io__tls_handshake(struct jsl_io__tls_conn *conn, bool *ret_write);

/** Returns 0 with *@ret_n; JSL_IO__TLS_ENDED; -EAGAIN; an error. */
int jsl_io__tls_read(struct jsl_io__tls_conn *conn, void *buf, size_t len, size_t *ret_n);

/** Write at most one record. After -EAGAIN call it again with the same bytes; there may
 * be more of them. With @more, the kernel waits for more records to fill a packet. */
int jsl_io__tls_write(struct jsl_io__tls_conn *conn, const void *buf, size_t len,
		      bool more, size_t *ret_n);

/** True if the key of the connection has been revoked. */
bool jsl_io__tls_is_revoked(const struct jsl_io__tls_conn *conn);

/** Announce the end. Returns 0; -EAGAIN. */
int jsl_io__tls_finish(struct jsl_io__tls_conn *conn);

#endif
