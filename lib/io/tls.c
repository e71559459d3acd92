/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * TLS with pre-shared keys through libssl; see tls.h. libssl uses the socket through a
 * BIO that is defined here. It raises no SIGPIPE, and it records errors of the socket, to
 * tell them from errors of the protocol.
 */

#include <assert.h>
#include <errno.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>

#include <openssl/bio.h>
#include <openssl/crypto.h>
#include <openssl/err.h>

#include <jsl/err.h>

#include "io/tls_int.h"

#define SUITE "TLS_AES_256_GCM_SHA384"

/*
 * Records that one key protects. RFC 8446, 5.5, allows 2^24.5 full ones with AES-GCM. The
 * distance to that leaves time to find room for the message about the new key.
 */
#define RECORDS_MAX (UINT64_C(1) << 24)

static const uint8_t suite_id[2] = {0x13, 0x02};

struct jsl_io_tls {
	SSL_CTX *ctx;
	BIO_METHOD *method;
	struct jsl_io_tls_key keys[JSL_IO_TLS_KEYS_MAX];
	size_t n;
	uint64_t records_max;
};

/* ---- the socket ---- */

static int on_write(BIO *bio, const char *data, int len)
{
	struct jsl_io__tls_conn *conn = BIO_get_data(bio);
	int flags = MSG_DONTWAIT | MSG_NOSIGNAL | (conn->more ? MSG_MORE : 0);
	ssize_t n = send(conn->fd, data, (size_t)len, flags);

	BIO_clear_retry_flags(bio);
	if (n < 0 && (errno == EAGAIN || errno == EINTR))
		BIO_set_retry_write(bio);
	else if (n < 0)
		conn->err = -errno;
	return (int)n;
}

static int on_read(BIO *bio, char *data, int len)
{
	struct jsl_io__tls_conn *conn = BIO_get_data(bio);
	ssize_t n;

	BIO_clear_retry_flags(bio);
	if (conn->budget <= 0) {
		BIO_set_retry_read(bio);
		return -1;
	}
	n = recv(conn->fd, data, (size_t)len, MSG_DONTWAIT);
	conn->budget = n < len ? 0 : conn->budget - n; /* less: the socket is empty */
	if (n < 0 && (errno == EAGAIN || errno == EINTR))
		BIO_set_retry_read(bio);
	else if (n < 0)
		conn->err = -errno;
	else if (n == 0)
		conn->eof = true;
	else if (conn->first < 0)
		conn->first = (uint8_t)data[0];
	return (int)n;
}

static long on_ctrl(BIO *bio, int cmd, long n, void *arg)
{
	struct jsl_io__tls_conn *conn = BIO_get_data(bio);

	(void)n;
	(void)arg;
	if (cmd == BIO_CTRL_EOF)
		return conn->eof;
	return cmd == BIO_CTRL_FLUSH; /* there is no buffer to flush */
}

static BIO_METHOD *new_method(void)
{
	BIO_METHOD *m = BIO_meth_new(BIO_TYPE_SOURCE_SINK, "socket without signals");

	if (m != NULL && BIO_meth_set_write(m, on_write) == 1 &&
	    BIO_meth_set_read(m, on_read) == 1 && BIO_meth_set_ctrl(m, on_ctrl) == 1)
		return m;
	BIO_meth_free(m);
	return NULL;
}

/* ---- keys ---- */

static SSL_SESSION *session_of(SSL *ssl, const struct jsl_io_tls_key *key)
{
	const SSL_CIPHER *suite = SSL_CIPHER_find(ssl, suite_id);
	SSL_SESSION *session = SSL_SESSION_new();

	if (session != NULL && suite != NULL &&
	    SSL_SESSION_set1_master_key(session, key->key, sizeof(key->key)) == 1 &&
	    SSL_SESSION_set_cipher(session, suite) == 1 &&
	    SSL_SESSION_set_protocol_version(session, TLS1_3_VERSION) == 1)
		return session;
	SSL_SESSION_free(session);
	return NULL;
}

static struct jsl_io_tls *tls_of(const SSL *ssl)
{
	return SSL_CTX_get_app_data(SSL_get_SSL_CTX(ssl));
}

static void note_key(SSL *ssl, const struct jsl_io_tls_key *key)
{
	struct jsl_io__tls_conn *conn = SSL_get_app_data(ssl);

	conn->keyed = true;
	memcpy(conn->key_name, key->name, sizeof(conn->key_name));
}

static int on_use_key(SSL *ssl, const EVP_MD *md, const unsigned char **ret_name,
		      size_t *ret_len, SSL_SESSION **ret_session)
{
	struct jsl_io_tls *tls = tls_of(ssl);

	note_key(ssl, &tls->keys[0]);
	(void)md; /* the one cipher suite has one digest */
	*ret_name = tls->keys[0].name;
	*ret_len = sizeof(tls->keys[0].name);
	*ret_session = session_of(ssl, &tls->keys[0]);
	return *ret_session != NULL;
}

static int on_find_key(SSL *ssl, const unsigned char *name, size_t len,
		       SSL_SESSION **ret_session)
{
	struct jsl_io__tls_conn *conn = SSL_get_app_data(ssl);
	struct jsl_io_tls *tls = tls_of(ssl);

	*ret_session = NULL;
	for (size_t i = 0; i < tls->n; i++) {
		if (len != sizeof(tls->keys[i].name) ||
		    memcmp(name, tls->keys[i].name, len) != 0)
			continue;
		note_key(ssl, &tls->keys[i]);
		*ret_session = session_of(ssl, &tls->keys[i]);
		return *ret_session != NULL;
	}
	conn->unknown_key = true;
	/* The handshake goes on without a key, and fails without a certificate. */
	return 1;
}

static int set_options(struct jsl_io_tls *tls)
{
	SSL_CTX *ctx = tls->ctx;

	if (SSL_CTX_set_min_proto_version(ctx, TLS1_3_VERSION) != 1 ||
	    SSL_CTX_set_max_proto_version(ctx, TLS1_3_VERSION) != 1 ||
	    SSL_CTX_set_ciphersuites(ctx, SUITE) != 1 ||
	    SSL_CTX_set1_groups_list(ctx, "X25519") != 1 ||
	    SSL_CTX_set_num_tickets(ctx, 0) != 1)
		return -EIO;
	(void)SSL_CTX_set_options(ctx, SSL_OP_NO_TICKET | SSL_OP_NO_COMPRESSION |
					       SSL_OP_NO_RENEGOTIATION);
	(void)SSL_CTX_set_session_cache_mode(ctx, SSL_SESS_CACHE_OFF);
	(void)SSL_CTX_set_mode(ctx, SSL_MODE_ENABLE_PARTIAL_WRITE |
					    SSL_MODE_ACCEPT_MOVING_WRITE_BUFFER |
					    SSL_MODE_RELEASE_BUFFERS);
	SSL_CTX_set_psk_use_session_callback(ctx, on_use_key);
	SSL_CTX_set_psk_find_session_callback(ctx, on_find_key);
	SSL_CTX_set_app_data(ctx, tls);
	return 0;
}

void jsl_io_tls_set_keys(struct jsl_io_tls *tls, const struct jsl_io_tls_key *keys,
			 size_t n)
{
	assert(n > 0 && n <= JSL_IO_TLS_KEYS_MAX);
	OPENSSL_cleanse(tls->keys, sizeof(tls->keys));
	memcpy(tls->keys, keys, n * sizeof(*keys));
	tls->n = n;
}

int jsl_io_tls_new(struct jsl_io_tls **ret_tls, const struct jsl_io_tls_key *keys,
		   size_t n)
{
	struct jsl_io_tls *tls = calloc(1, sizeof(*tls));
	int r = -ENOMEM;

	if (tls == NULL)
		return -ENOMEM;
	tls->ctx = SSL_CTX_new(TLS_method());
	tls->method = new_method();
	if (tls->ctx != NULL && tls->method != NULL)
		r = set_options(tls);
	if (r < 0) {
		ERR_clear_error();
		jsl_io_tls_free(tls);
		return r;
	}
	jsl_io_tls_set_keys(tls, keys, n);
	tls->records_max = RECORDS_MAX;
	*ret_tls = tls;
	return 0;
}

void jsl_io_tls_free(struct jsl_io_tls *tls)
{
	if (tls == NULL)
		return;
	SSL_CTX_free(tls->ctx);
	BIO_meth_free(tls->method);
	OPENSSL_cleanse(tls->keys, sizeof(tls->keys));
	free(tls);
}

void jsl_io__tls_set_records_max(struct jsl_io_tls *tls, uint64_t records)
{
	tls->records_max = records;
}

/* ---- a connection ---- */

int jsl_io__tls_open(struct jsl_io__tls_conn *conn, struct jsl_io_tls *tls, int fd,
		     bool server)
{
	SSL *ssl = SSL_new(tls->ctx);
	BIO *bio = ssl != NULL ? BIO_new(tls->method) : NULL;

	if (bio == NULL) {
		SSL_free(ssl);
		ERR_clear_error();
		return -ENOMEM;
	}
	*conn = (struct jsl_io__tls_conn){.ssl = ssl, .fd = fd, .first = -1};
	BIO_set_data(bio, conn);
	BIO_set_init(bio, 1);
	SSL_set_bio(ssl, bio, bio);
	SSL_set_app_data(ssl, conn);
	if (server) {
		SSL_set_accept_state(ssl);
		return 0;
	}
	/* There is no certificate authority, so every certificate is refused. */
	SSL_set_verify(ssl, SSL_VERIFY_PEER, NULL);
	SSL_set_connect_state(ssl);
	return 0;
}

void jsl_io__tls_close(struct jsl_io__tls_conn *conn)
{
	SSL_free(conn->ssl);
	conn->ssl = NULL;
}

void jsl_io__tls_keep_buffers(struct jsl_io__tls_conn *conn, bool keep)
{
	if (keep)
		(void)SSL_clear_mode(conn->ssl, SSL_MODE_RELEASE_BUFFERS);
	else
		(void)SSL_set_mode(conn->ssl, SSL_MODE_RELEASE_BUFFERS);
}

/* libssl takes errors that others have left for its own. To look is much cheaper than to
 * clear. */
static void clear_errors(void)
{
	if (ERR_peek_error() != 0)
		ERR_clear_error();
}

/* The error behind a failed call of libssl. */
static int error_of(struct jsl_io__tls_conn *conn, int ret)
{
	int code = SSL_get_error(conn->ssl, ret);

	clear_errors();
	if (code == SSL_ERROR_WANT_READ || code == SSL_ERROR_WANT_WRITE)
		return -EAGAIN;
	if (conn->err < 0)
		return conn->err;
	/* Without an announcement the end may be an attack that cuts off data. */
	return conn->eof ? -ECONNRESET : JSL_E_FORGED;
}

/* Without a common key a handshake fails in one of several ways. Returns the cause. */
static int handshake_error(const struct jsl_io__tls_conn *conn, int err)
{
	enum { CHANGE_CIPHER = 0x14, ALERT = 0x15 };

	if (conn->first >= 0 && conn->first != JSL_IO__TLS_HANDSHAKE &&
	    conn->first != ALERT && conn->first != CHANGE_CIPHER)
		return JSL_E_CLEAR;
	if (conn->unknown_key || conn->first == ALERT)
		return JSL_E_SECRET;
	return err;
}

int jsl_io__tls_handshake(struct jsl_io__tls_conn *conn, bool *ret_write)
{
	int n, r;

	clear_errors();
	conn->budget = JSL_IO__TLS_RECORD;
	n = SSL_do_handshake(conn->ssl);
	if (n == 1) {
		/* Only now, so that data after the handshake is still in the socket. */
		SSL_set_read_ahead(conn->ssl, 1);
		/* A session is "reused" if a key was used, and not a certificate. */
		return SSL_session_reused(conn->ssl) ? 0 : JSL_E_FORGED;
	}
	*ret_write = SSL_want_write(conn->ssl);
	r = error_of(conn, n);
	return r == -EAGAIN ? r : handshake_error(conn, r);
}

int jsl_io__tls_read(struct jsl_io__tls_conn *conn, void *buf, size_t len, size_t *ret_n)
{
	int n;

	if (conn->budget <= 0 && !SSL_has_pending(conn->ssl))
		return -EAGAIN;
	clear_errors();
	n = SSL_read_ex(conn->ssl, buf, len, ret_n);
	if (n == 1)
		return 0;
	if (SSL_get_error(conn->ssl, n) == SSL_ERROR_ZERO_RETURN)
		return JSL_IO__TLS_ENDED;
	return error_of(conn, n);
}

/*
 * Write with a new key from now on. libssl reads nothing until the message about it has
 * been written. So this waits until the socket has room: two sides that could not write
 * would both stop to read. For the same reason it does not ask the other side for a new
 * key, which replaces its key by its own count.
 */
static void update_key(struct jsl_io__tls_conn *conn)
{
	struct pollfd room = {.fd = conn->fd, .events = POLLOUT};

	if (poll(&room, 1, 0) != 1 || (room.revents & POLLOUT) == 0)
		return;
	if (SSL_key_update(conn->ssl, SSL_KEY_UPDATE_NOT_REQUESTED) == 1) {
		conn->records = 0;
		conn->updates++;
		(void)SSL_do_handshake(conn->ssl); /* writes the message */
	}
	clear_errors();
}

int jsl_io__tls_write(struct jsl_io__tls_conn *conn, const void *buf, size_t len,
		      bool more, size_t *ret_n)
{
	int n;

	clear_errors();
	conn->more = more;
	n = SSL_write_ex(conn->ssl, buf, len, ret_n);
	conn->more = false;
	if (n != 1)
		return error_of(conn, n);
	conn->records += (*ret_n + JSL_IO__TLS_RECORD - 1) / JSL_IO__TLS_RECORD;
	if (conn->records >= tls_of(conn->ssl)->records_max)
		update_key(conn);
	return 0;
}

bool jsl_io__tls_is_revoked(const struct jsl_io__tls_conn *conn)
{
	const struct jsl_io_tls *tls = tls_of(conn->ssl);

	for (size_t i = 0; i < tls->n; i++)
		if (memcmp(conn->key_name, tls->keys[i].name, sizeof(conn->key_name)) ==
		    0)
			return false;
	return conn->keyed;
}

int jsl_io__tls_finish(struct jsl_io__tls_conn *conn)
{
	int n;

	clear_errors();
	n = SSL_shutdown(conn->ssl);
	if (n < 0 && error_of(conn, n) == -EAGAIN)
		return -EAGAIN;
	return 0; /* if the socket has failed, reading will show it */
}
