/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_IO_TLS_H
#define JSL_IO_TLS_H

/*
 * TLS between nodes: version 1.3 with an external pre-shared key (RFC 8446, 2.2). Each
 * connection has an ephemeral key exchange, so recorded traffic stays unreadable even if
 * the secret leaks later. There are no certificates: a node without one of the keys
 * cannot connect. There is no resumption, no ticket and no early data, and one cipher
 * suite.
 *
 * A link (link.h) that is given this object uses TLS.
 */

#include <jsl/api.h>

struct jsl_io_tls;

#define JSL_IO_TLS_KEYS_MAX 32
#define JSL_IO_TLS_KEY_LEN  32 /* bytes */
#define JSL_IO_TLS_NAME_LEN 8

struct jsl_io_tls_key {
	uint8_t name[JSL_IO_TLS_NAME_LEN]; /* sent in clear */
	uint8_t key[JSL_IO_TLS_KEY_LEN];
};

/**
 * Create it with @n keys (copied; 1 to JSL_IO_TLS_KEYS_MAX). Outgoing connections use the
 * first key, incoming ones may use any.
 *
 * Returns 0 with *@ret_tls (given; must outlive the links that use it); -ENOMEM; -EIO
 * when libssl fails.
 */
int jsl_io_tls_new(struct jsl_io_tls **ret_tls, const struct jsl_io_tls_key *keys,
		   size_t n);

/** Erases the keys from memory. NULL is fine. */
void jsl_io_tls_free(struct jsl_io_tls *tls);

/**
 * Replace the keys, for handshakes from now on. Existing connections stay; to find those
 * whose key was removed, use jsl_io_link_is_revoked().
 */
void jsl_io_tls_set_keys(struct jsl_io_tls *tls, const struct jsl_io_tls_key *keys,
			 size_t n);

#endif
