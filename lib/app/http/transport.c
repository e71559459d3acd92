/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The bytes of a connection, plain, through TLS or in the streams of service_io.c, and
 * the certificate. No function blocks. The queue of libssl's errors is empty between
 * calls, as SSL_get_error() needs it.
 */

#include "config.h"

#include <errno.h>
#include <poll.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include <openssl/err.h>
#include <openssl/ssl.h>

#include "app/http/http_int.h"
#include "base/cleanup.h"
#include "base/util.h"
#include "text/credential.h"

#define VECTORS_MAX 16 /* for one write */
#define RECORDS_MAX 16 /* of TLS at a time, so that other connections get their turn */

/* ---- the certificate ---- */

/* Write "PATH: reason" to @errmsg, with the reason of libssl in words. */
static int fail(const char *path, char *errmsg, size_t size)
{
	unsigned long code =
		ERR_peek_error(); /* the first error is the cause of the others */
	const char *why = ERR_reason_error_string(code);

	if (ERR_SYSTEM_ERROR(code))
		why = strerror(ERR_GET_REASON(code));
	snprintf(errmsg, size, "%s: %s", path, why != NULL ? why : "not usable");
	ERR_clear_error();
	return -EINVAL;
}

/* libssl calls this for a key with a pass phrase. Otherwise it would ask at the terminal
 * and block the loop. */
static int on_pass_phrase(char *buf, int size, int writing, void *arg)
{
	bool *wanted = arg;

	(void)buf;
	(void)size;
	(void)writing;
	*wanted = true;
	return -1;
}

static int fail_key(const char *path, bool pass_phrase, char *errmsg, size_t size)
{
	if (!pass_phrase)
		return fail(path, errmsg, size);
	snprintf(errmsg, size,
		 "%s: the key has a pass phrase, which a server cannot ask for: write it "
		 "without one, with openssl pkey -in KEY -out NEW",
		 path);
	ERR_clear_error();
	return -EINVAL;
}

static int use_files(SSL_CTX *ctx, const char *cert, const char *key, char *errmsg,
		     size_t size)
{
	bool pass_phrase = false;
	int r = 0;

	SSL_CTX_set_default_passwd_cb(ctx, on_pass_phrase);
	SSL_CTX_set_default_passwd_cb_userdata(ctx, &pass_phrase);
	if (SSL_CTX_use_certificate_chain_file(ctx, cert) != 1)
		r = fail_key(cert, pass_phrase, errmsg, size);
	else if (SSL_CTX_use_PrivateKey_file(ctx, key, SSL_FILETYPE_PEM) != 1 ||
		 SSL_CTX_check_private_key(ctx) != 1)
		r = fail_key(jsl_credential_path(key, "the file named by tls-key"),
			     pass_phrase, errmsg, size);
	SSL_CTX_set_default_passwd_cb_userdata(ctx, NULL);
	return r;
}

static int configure(SSL_CTX *ctx, const char *cert, const char *key, char *errmsg,
		     size_t size)
{
	if (SSL_CTX_set_min_proto_version(ctx, TLS1_2_VERSION) != 1)
		return fail("TLS", errmsg, size);
	(void)SSL_CTX_set_options(ctx, SSL_OP_NO_COMPRESSION | SSL_OP_NO_RENEGOTIATION |
					       SSL_OP_CIPHER_SERVER_PREFERENCE);
	/* Content-Length and chunks mark the end of a request, so TLS need not. */
	(void)SSL_CTX_set_options(ctx, SSL_OP_IGNORE_UNEXPECTED_EOF);
	(void)SSL_CTX_set_mode(ctx, SSL_MODE_RELEASE_BUFFERS |
					    SSL_MODE_ACCEPT_MOVING_WRITE_BUFFER);
	/* No tickets: a client that does not read them resets the connection at its end.
	 */
	(void)SSL_CTX_set_options(ctx, SSL_OP_NO_TICKET);
	(void)SSL_CTX_set_num_tickets(ctx, 0);
	(void)SSL_CTX_set_session_cache_mode(ctx, SSL_SESS_CACHE_OFF);
	return use_files(ctx, cert, key, errmsg, size);
}

int jsl_http__tls_load(struct jsl_http *h, char *errmsg, size_t size)
{
	SSL_CTX *ctx;
	int r;

	if (h->tls_cert == NULL)
		return 0;
	ERR_clear_error();
	ctx = SSL_CTX_new(TLS_server_method());
	if (ctx == NULL)
		return fail("TLS", errmsg, size);
	r = configure(ctx, h->tls_cert, h->tls_key, errmsg, size);
	if (r < 0) {
		SSL_CTX_free(ctx);
		return r;
	}
	jsl_http__tls_drop(h); /* open connections have their own reference */
	h->tls = ctx;
	return 0;
}

void jsl_http__tls_drop(struct jsl_http *h)
{
	SSL_CTX_free(h->tls);
	h->tls = NULL;
}

/* ---- a connection ---- */

int jsl_http__transport_init(struct jsl_http__conn *c)
{
	if (c->http->tls == NULL || c->service != NULL)
		return 0;
	c->ssl = SSL_new(c->http->tls);
	if (c->ssl == NULL || SSL_set_fd(c->ssl, c->fd) != 1) {
		ERR_clear_error();
		return -ENOMEM;
	}
	SSL_set_accept_state(c->ssl);
	return 0;
}

/* The reason why a call of libssl returned @n. */
static int tls_error(struct jsl_http__conn *c, int n)
{
	int code = SSL_get_error(c->ssl, n);

	ERR_clear_error();
	/* After a fatal error, libssl must not send close_notify. */
	if (code == SSL_ERROR_SSL || code == SSL_ERROR_SYSCALL)
		SSL_set_quiet_shutdown(c->ssl, 1);
	return code;
}

static int socket_error(void)
{
	return errno == EINTR ? -EAGAIN : -errno;
}

ssize_t jsl_http__receive(struct jsl_http__conn *c, char *buf, size_t size)
{
	ssize_t n;
	int code;

	if (c->service != NULL)
		return jsl_http__service_receive(c->service, buf, size);
	if (c->ssl == NULL) {
		n = recv(c->fd, buf, size, 0);
		return n < 0 ? socket_error() : n;
	}
	/* @buf holds a whole record, so no input stays in libssl unseen by the loop. */
	ERR_clear_error();
	n = SSL_read(c->ssl, buf, (int)size);
	code = n > 0 ? SSL_ERROR_NONE : tls_error(c, (int)n);
	c->tls_wants_write = code == SSL_ERROR_WANT_WRITE;
	switch (code) {
	case SSL_ERROR_NONE: return n;
	case SSL_ERROR_ZERO_RETURN: return 0;
	case SSL_ERROR_WANT_READ:
	case SSL_ERROR_WANT_WRITE: return -EAGAIN;
	default: return -EPROTO;
	}
}

struct jsl_http__str jsl_http__input(struct jsl_http__conn *c)
{
	size_t len = evbuffer_get_length(c->in);
	const char *data = len > 0 ? (const char *)evbuffer_pullup(c->in, -1) : "";

	c->closing |= data == NULL;
	return data != NULL ? (struct jsl_http__str){data, len}
			    : (struct jsl_http__str){"", 0};
}

static int send_plain(struct jsl_http__conn *c)
{
	struct iovec vectors[VECTORS_MAX];
	int count = evbuffer_peek(c->out, -1, NULL, vectors, VECTORS_MAX);
	struct msghdr msg = {.msg_iov = vectors,
			     .msg_iovlen = jsl_min((size_t)count, VECTORS_MAX)};
	ssize_t n = sendmsg(c->fd, &msg, MSG_NOSIGNAL);

	if (n < 0)
		return socket_error();
	return evbuffer_drain(c->out, (size_t)n) < 0 ? -EIO : 0;
}

/* A write that libssl has begun is repeated with the same bytes, and perhaps more. */
static int send_records(struct jsl_http__conn *c)
{
	char record[SSL3_RT_MAX_PLAIN_LENGTH];

	for (int i = 0; i < RECORDS_MAX && evbuffer_get_length(c->out) > 0; i++) {
		int n = (int)evbuffer_copyout(c->out, record, sizeof(record));

		ERR_clear_error();
		n = SSL_write(c->ssl, record, n);
		if (n <= 0)
			return tls_error(c, n) == SSL_ERROR_WANT_WRITE ? -EAGAIN
								       : -EPROTO;
		(void)evbuffer_drain(c->out, (size_t)n);
	}
	return 0;
}

static int send_some(struct jsl_http__conn *c)
{
	int r;

	if (evbuffer_get_length(c->out) == 0)
		return 0;
	if (c->service != NULL)
		return jsl_http__service_send(c->service, c->out);
	r = c->ssl == NULL ? send_plain(c) : send_records(c);
	return r == -EAGAIN ? 0 : r;
}

bool jsl_http__flush(struct jsl_http__conn *c)
{
	size_t before = evbuffer_get_length(c->out);

	if (!c->closing && send_some(c) < 0)
		c->closing = true;
	if (evbuffer_get_length(c->out) == before)
		return false;
	/* Progress restarts the writer's timeout. */
	c->req.pump.stalls = 0;
	if (event_pending(c->writer, EV_WRITE, NULL))
		event_add(c->writer, &c->http->request_tv);
	return true;
}

static void send_close_notify(struct jsl_http__conn *c)
{
	if (c->ssl != NULL && SSL_is_init_finished(c->ssl)) {
		(void)SSL_shutdown(c->ssl);
		ERR_clear_error();
	}
}

void jsl_http__shutdown(struct jsl_http__conn *c)
{
	send_close_notify(c);
	if (c->service != NULL)
		jsl_stream_close(jsl_steal(&c->service->output), 0);
	else
		(void)shutdown(c->fd, SHUT_WR);
}

void jsl_http__reset_on_close(struct jsl_http__conn *c, bool resets)
{
	const struct linger linger = {.l_onoff = resets};

	if (c->service != NULL)
		c->service->resets = resets;
	else
		(void)setsockopt(c->fd, SOL_SOCKET, SO_LINGER, &linger, sizeof(linger));
}

void jsl_http__transport_deinit(struct jsl_http__conn *c, bool orderly)
{
	if (orderly)
		send_close_notify(c);
	SSL_free(c->ssl);
	c->ssl = NULL;
	c->tls_wants_write = false;
}

short jsl_http__hangups(const struct jsl_http__conn *c)
{
	struct pollfd p = {.fd = c->fd, .events = POLLRDHUP};

	if (c->service != NULL)
		return jsl_http__service_is_reset(c->service) ? POLLERR : 0;
	(void)poll(&p, 1, 0);
	return p.revents;
}

void jsl_http__close(struct jsl_http__conn *c)
{
	if (c->service != NULL)
		jsl_http__service_free(c->service);
	else
		close(c->fd);
}
