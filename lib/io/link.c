/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * A link; see link.h. It uses plain events and one evbuffer, because a bufferevent lacks
 * what a link needs: payloads are read straight into their blobs, the writes of one pass
 * of the loop go out together, a refused connection can be told from a failed one, and an
 * idle link holds no buffers.
 */

#include <assert.h>
#include <errno.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <sys/uio.h>
#include <unistd.h>

#include <event2/buffer.h>

#include <jsl/err.h>

#include "base/cleanup.h"
#include "base/clock.h"
#include "base/util.h"
#include "io/link_int.h"
#include "io/release.h"
#include "io/sock.h"

const char *jsl_io_link_end_str(enum jsl_io_link_end end)
{
	static const char *const names[] = {
		[JSL_IO_LINK_REFUSED] = "refused",
		[JSL_IO_LINK_UNREACHABLE] = "unreachable",
		[JSL_IO_LINK_EOF] = "closed by the other side",
		[JSL_IO_LINK_RESET] = "reset",
		[JSL_IO_LINK_TIMEOUT] = "timed out",
		[JSL_IO_LINK_SLOW] = "reads too slowly",
		[JSL_IO_LINK_PROTOCOL] = "protocol error",
		[JSL_IO_LINK_UNAUTHENTICATED] = "not authenticated",
		[JSL_IO_LINK_FAILED] = "failed",
	};

	if ((size_t)end >= JSL_COUNT(names) || names[end] == NULL)
		return "?";
	return names[end];
}

static void count_out_stranger(struct jsl_io_link *l)
{
	if (l->tally != NULL && !l->open)
		l->tally->n_strangers--;
	jsl_list_remove(&l->in_strangers);
}

/* Closes the socket, without a callback. */
static void shut_down(struct jsl_io_link *l)
{
	if (l->fd < 0)
		return;
	(void)event_del(l->readable);
	(void)event_del(l->writable);
	(void)event_del(l->defer);
	(void)jsl_io_timer_set(l->timer, UINT64_MAX);
	jsl_io__tls_close(&l->tls);
	jsl_io_close(&l->fd);
	if (l->tally == NULL)
		return;
	count_out_stranger(l);
	l->tally->links--;
	if (--l->tally->refs == 0)
		free(l->tally);
	l->tally = NULL;
}

static void destroy(struct jsl_io_link *l)
{
	jsl_io_framer_deinit(&l->framer);
	jsl_io__tls_close(&l->tls);
	jsl_io_timer_free(l->timer);
	jsl_io_event_free(l->readable);
	jsl_io_event_free(l->writable);
	jsl_io_event_free(l->defer);
	if (l->out != NULL)
		evbuffer_free(l->out);
	free(l);
}

/* True until the link has ended or was freed. */
static bool is_alive(const struct jsl_io_link *l)
{
	return l->fd >= 0;
}

/* Before a callback: keeps @l in memory … */
static void enter(struct jsl_io_link *l)
{
	l->busy++;
}

/* … and after it: frees @l if the callback has done so. Returns false then. */
static bool leave(struct jsl_io_link *l)
{
	assert(l->busy > 0);
	if (--l->busy > 0 || !l->freed)
		return true;
	destroy(l);
	return false;
}

void jsl_io_link__fail(struct jsl_io_link *l, enum jsl_io_link_end end, int err)
{
	if (!is_alive(l))
		return;
	shut_down(l);
	l->end = end;
	l->end_err = err;
	event_active(l->defer, EV_TIMEOUT, 0);
}

static uint64_t earliest(uint64_t a, uint64_t since_us, uint64_t wait_us)
{
	uint64_t b = since_us + wait_us;

	return wait_us == 0 || a < b ? a : b;
}

static uint64_t phase_limit(const struct jsl_io_link *l)
{
	if (l->connecting)
		return l->opts.connect_timeout_us * l->stretch;
	if (l->open && !l->finishing)
		return 0;
	return l->opts.stranger_timeout_us * l->stretch + l->distance_us;
}

/* The time that the round trips of a handshake take, by the kernel's measurement. */
static uint64_t distance_of(int fd)
{
	enum { ROUND_TRIPS = 4, RTT_MAX_US = 5000000 };
	struct tcp_info info;
	socklen_t len = sizeof(info);

	if (getsockopt(fd, IPPROTO_TCP, TCP_INFO, &info, &len) < 0)
		return 0;
	return ROUND_TRIPS * jsl_min(info.tcpi_rtt, RTT_MAX_US);
}

static uint64_t silence_limit(const struct jsl_io_link *l)
{
	if (l->opts.silence_us == 0)
		return 0;
	/* The first keepalive of the other side comes a round trip late. */
	return l->opts.silence_us * l->stretch + l->distance_us;
}

static bool waits_to_write(const struct jsl_io_link *l)
{
	return !l->write_failed && evbuffer_get_length(l->out) > 0;
}

/* Sets the timer to the next deadline. */
static void schedule(struct jsl_io_link *l)
{
	uint64_t at = earliest(UINT64_MAX, l->phase_us, phase_limit(l));

	if (l->open) {
		at = earliest(at, l->read_us, silence_limit(l));
		if (waits_to_write(l))
			at = earliest(at, l->write_us, silence_limit(l));
		else if (!l->finishing)
			at = earliest(at, l->write_us, l->opts.keepalive_us);
	}
	if (jsl_io_timer_set(l->timer, at) < 0)
		jsl_io_link__fail(l, JSL_IO_LINK_FAILED, -ENOMEM);
}

/* ---- TLS ---- */

/*
 * With TLS, payloads are decrypted straight into their blobs, and the frames of one pass
 * are packed into as few records as possible.
 */

#define DIRECT_MIN 4096 /* bytes; shorter pieces are copied into one record */

static int tls_begin(struct jsl_io_link *l, int fd, bool server)
{
	int r = jsl_io__tls_open(&l->tls, l->opts.tls, fd, server);

	if (r == 0)
		l->handshaking = true;
	return r;
}

bool jsl_io_link_is_revoked(const struct jsl_io_link *l)
{
	return l->tls.ssl != NULL && jsl_io__tls_is_revoked(&l->tls);
}

static enum jsl_io_link_end end_of_error(int err)
{
	switch (err) {
	case JSL_E_CLEAR:
	case JSL_E_SECRET:
	case JSL_E_FORGED: return JSL_IO_LINK_UNAUTHENTICATED;
	case -ENOMEM: return JSL_IO_LINK_FAILED;
	default: return JSL_IO_LINK_RESET;
	}
}

/* Continues the handshake. Returns true when it is complete. */
static bool tls_handshake(struct jsl_io_link *l)
{
	bool write = false;
	int r = jsl_io__tls_handshake(&l->tls, &write);

	if (r == -EAGAIN) {
		if (!write)
			(void)event_del(l->writable);
		else if (event_add(l->writable, NULL) < 0)
			jsl_io_link__fail(l, JSL_IO_LINK_FAILED, -ENOMEM);
		return false;
	}
	if (r < 0) {
		jsl_io_link__fail(l, end_of_error(r), r);
		return false;
	}
	(void)event_del(l->writable);
	l->handshaking = false;
	return true;
}

/* Returns the number of bytes read; 0 at the end; -EAGAIN; or another error. */
static ssize_t tls_read(struct jsl_io_link *l, void *buf, size_t len)
{
	size_t n;
	int r = jsl_io__tls_read(&l->tls, buf, len, &n);

	if (r == JSL_IO__TLS_ENDED)
		return 0;
	return r == 0 ? (ssize_t)n : r;
}

/* The content of the next record: a long piece in place, short ones copied to @buf. */
static const void *gather(struct jsl_io_link *l, uint8_t buf[JSL_IO__TLS_RECORD],
			  size_t *ret_len)
{
	struct evbuffer_iovec piece;
	ev_ssize_t n;

	if (evbuffer_peek(l->out, -1, NULL, &piece, 1) > 0 &&
	    piece.iov_len >= DIRECT_MIN) {
		*ret_len = piece.iov_len;
		return piece.iov_base;
	}
	n = evbuffer_copyout(l->out, buf, JSL_IO__TLS_RECORD);
	*ret_len = n > 0 ? (size_t)n : 0;
	return buf;
}

/* Returns the number of bytes of l->out that were written; -EAGAIN; or another error. */
static ssize_t tls_write(struct jsl_io_link *l)
{
	uint8_t buf[JSL_IO__TLS_RECORD];
	size_t len, n;
	const void *data = gather(l, buf, &len);
	bool more = len > JSL_IO__TLS_RECORD || len < evbuffer_get_length(l->out);
	int r = jsl_io__tls_write(&l->tls, data, len, more, &n);

	return r == 0 ? (ssize_t)n : r;
}

/* ---- writing ---- */

/*
 * Frames wait in an evbuffer until the end of the pass of the loop, or until the socket
 * has room. Large payloads wait there by reference.
 */

#define BY_REFERENCE_MIN 4096 /* bytes; copying fewer is cheaper than a reference */

static void unref(const void *data, size_t len, void *blob)
{
	(void)data;
	(void)len;
	jsl_blob_unref(blob);
}

static int add_payload(struct evbuffer *out, struct jsl_blob *blob, struct jsl_bytes part)
{
	if (part.len < BY_REFERENCE_MIN)
		return evbuffer_add(out, part.data, part.len);
	if (evbuffer_add_reference(out, part.data, part.len, unref, blob) < 0)
		return -1;
	jsl_blob_ref(blob);
	return 0;
}

/* Queues a frame, without the checks of jsl_io_link_send(). */
static void queue_frame(struct jsl_io_link *l, const void *head, size_t head_len,
			struct jsl_blob *blob, struct jsl_bytes part)
{
	uint8_t header[JSL_IO_FRAME_HEADER];

	if (evbuffer_get_length(l->out) == 0 || l->held) {
		l->held = false;
		l->write_us = jsl_now_us();
		event_active(l->defer, EV_TIMEOUT, 0);
	}
	jsl_io_frame_header(header, head_len, part.len);
	if (evbuffer_add(l->out, header, sizeof(header)) < 0 ||
	    evbuffer_add(l->out, head, head_len) < 0 ||
	    (part.len > 0 && add_payload(l->out, blob, part) < 0))
		jsl_io_link__fail(l, JSL_IO_LINK_FAILED, -ENOMEM);
	else if (evbuffer_get_length(l->out) > l->opts.out_max)
		jsl_io_link__fail(l, JSL_IO_LINK_SLOW, JSL_E_LIMIT);
}

int jsl_io_link_send(struct jsl_io_link *l, const void *head, size_t head_len,
		     struct jsl_blob *payload)
{
	struct jsl_bytes all = {jsl_blob_data(payload), jsl_blob_len(payload)};

	return jsl_io_link_send_part(l, head, head_len, payload, all);
}

int jsl_io_link_send_part(struct jsl_io_link *l, const void *head, size_t head_len,
			  struct jsl_blob *blob, struct jsl_bytes part)
{
	assert(head_len > 0 && !l->freed);
	if (!is_alive(l) || l->finishing)
		return -ENOTCONN;
	if (head_len > l->opts.head_max || head_len + part.len > l->opts.frame_max)
		return JSL_E_LIMIT;
	if (!l->write_failed)
		queue_frame(l, head, head_len, blob, part);
	return 0;
}

void jsl_io_link_hold(struct jsl_io_link *l, uint32_t us)
{
	const struct timeval tv = {.tv_usec = us};

	if (!is_alive(l) || l->finishing)
		return;
	(void)event_del(l->defer);
	l->held = event_add(l->defer, &tv) == 0;
	if (!l->held)
		event_active(l->defer, EV_TIMEOUT, 0);
}

static ssize_t write_some(struct jsl_io_link *l)
{
	ssize_t sent = l->tls.ssl != NULL ? tls_write(l) : jsl_io__send(l->fd, l->out);

	if (sent < 0)
		return sent;
	(void)evbuffer_drain(l->out, (size_t)sent);
	l->write_us = jsl_now_us();
	return sent;
}

/*
 * The other side does not read any more. The socket may still hold what it has sent, such
 * as a goodbye. So the link stays open until reading ends it.
 */
static void give_up_writing(struct jsl_io_link *l)
{
	l->write_failed = true;
	(void)event_del(l->writable);
	(void)evbuffer_drain(l->out, evbuffer_get_length(l->out));
}

/* The socket is full. */
static void wait_for_room(struct jsl_io_link *l)
{
	if (event_add(l->writable, NULL) < 0)
		jsl_io_link__fail(l, JSL_IO_LINK_FAILED, -ENOMEM);
	else
		schedule(l);
}

/* Writes until the queue is empty or the socket is full. */
static void flush(struct jsl_io_link *l)
{
	if (l->connecting || l->handshaking || l->write_failed)
		return;
	while (evbuffer_get_length(l->out) > 0) {
		ssize_t n = write_some(l);

		if (n == -EAGAIN) {
			wait_for_room(l);
			return;
		}
		if (n < 0 && n != -EINTR) {
			give_up_writing(l);
			return;
		}
	}
	if (l->finishing && !l->shut) {
		if (l->tls.ssl != NULL && jsl_io__tls_finish(&l->tls) == -EAGAIN) {
			wait_for_room(l);
			return;
		}
		l->shut = true;
		(void)shutdown(l->fd, SHUT_WR);
	}
	(void)event_del(l->writable);
	schedule(l);
}

/* Returns true if the link is connected. */
static bool finish_connecting(struct jsl_io_link *l)
{
	socklen_t len = sizeof(int);
	int err = 0;

	if (getsockopt(l->fd, SOL_SOCKET, SO_ERROR, &err, &len) < 0)
		err = errno;
	if (err == 0 && jsl_io__is_self(l->fd))
		err = ECONNREFUSED; /* so the port was free: no process listens there */
	if (err != 0) {
		jsl_io_link__fail(l,
				  err == ECONNREFUSED ? JSL_IO_LINK_REFUSED
						      : JSL_IO_LINK_UNREACHABLE,
				  -err);
		return false;
	}
	l->connecting = false;
	l->phase_us = l->read_us = jsl_now_us();
	l->distance_us = distance_of(l->fd);
	(void)event_del(l->writable);
	if (event_add(l->readable, NULL) < 0) {
		jsl_io_link__fail(l, JSL_IO_LINK_FAILED, -ENOMEM);
		return false;
	}
	schedule(l);
	return is_alive(l);
}

/* Tells the owner and writes the queued data. Call it between enter() and leave(). */
static void on_connected(struct jsl_io_link *l)
{
	if (l->outgoing && l->opts.callbacks.connected != NULL)
		l->opts.callbacks.connected(l->opts.arg, l);
	if (is_alive(l))
		flush(l);
}

static void on_writable(evutil_socket_t fd, short what, void *arg)
{
	struct jsl_io_link *l = arg;
	bool stands = l->connecting || l->handshaking;

	(void)fd;
	(void)what;
	if (l->connecting && !finish_connecting(l))
		return;
	enter(l);
	if (l->handshaking)
		stands = tls_handshake(l);
	if (stands)
		on_connected(l);
	else if (!l->handshaking && is_alive(l))
		flush(l);
	(void)leave(l);
}

/* ---- reading ---- */

/*
 * Data is read into a buffer on the stack, and the rest of a large payload straight into
 * its blob.
 */

#define READ_SIZE   (64u << 10)	 /* bytes of the buffer */
#define READ_LITTLE (4u << 10)	 /* bytes of it to use after a large payload */
#define LARGE	    (16u << 10)	 /* bytes of a large payload */
#define READ_BUDGET (512u << 10) /* bytes per wake-up, so that others have their turn */
#define BUSY_US	    10000 /* between reads; a slower link frees the buffers of libssl */

/*
 * Passes a complete frame to the owner. The start of a payload that is read into the
 * buffer has to be copied to the blob. So after a large payload the next read takes
 * little more than the next head: another large one is likely to follow.
 */
static void deliver(struct jsl_io_link *l)
{
	struct jsl_io_framer *f = &l->framer;

	l->large = jsl_blob_len(f->payload) >= LARGE;
	l->opts.callbacks.frame(l->opts.arg, l, f->head, f->head_len, f->payload);
	jsl_io_framer_next(f);
}

static void protocol_error(struct jsl_io_link *l, int err)
{
	if (err == -ENOMEM)
		jsl_io_link__fail(l, JSL_IO_LINK_FAILED, err);
	else if (!l->open && l->tls.ssl == NULL &&
		 l->framer.header[0] ==
			 JSL_IO__TLS_HANDSHAKE) /* as a length it is above the limit */
		jsl_io_link__fail(l, JSL_IO_LINK_UNAUTHENTICATED, JSL_E_SEALED);
	else
		jsl_io_link__fail(l, JSL_IO_LINK_PROTOCOL, err);
}

static void feed(struct jsl_io_link *l, const uint8_t *data, size_t len)
{
	while (len > 0 && is_alive(l)) {
		size_t used;
		int r = jsl_io_framer_feed(&l->framer, data, len, &used);

		data += used;
		len -= used;
		if (r == 1)
			deliver(l);
		else if (r < 0)
			protocol_error(l, r);
	}
}

static void feed_direct(struct jsl_io_link *l, size_t len)
{
	if (len > 0 && jsl_io_framer_filled(&l->framer, len) == 1)
		deliver(l);
}

static void end_of_input(struct jsl_io_link *l, int err)
{
	if (err < 0)
		jsl_io_link__fail(l, JSL_IO_LINK_RESET, err);
	else if (jsl_io_framer_partial(&l->framer))
		jsl_io_link__fail(l, JSL_IO_LINK_RESET, -ECONNRESET); /* in a frame */
	else
		jsl_io_link__fail(
			l, l->write_failed ? JSL_IO_LINK_RESET : JSL_IO_LINK_EOF, 0);
}

/* Reads from one record into the payload or the buffer. Returns the number of bytes. */
static size_t read_record(struct jsl_io_link *l)
{
	uint8_t buf[JSL_IO__TLS_RECORD];
	size_t len = sizeof(buf);
	void *direct = jsl_io_framer_direct(&l->framer, &len);
	ssize_t n = tls_read(l, direct != NULL ? direct : buf, len);

	if (n == -EAGAIN)
		return 0;
	if (n == JSL_E_FORGED)
		jsl_io_link__fail(l, JSL_IO_LINK_PROTOCOL, JSL_E_FORGED);
	else if (n <= 0)
		end_of_input(l, (int)n);
	else if (direct != NULL)
		feed_direct(l, (size_t)n);
	else
		feed(l, buf, (size_t)n);
	return n > 0 ? (size_t)n : 0;
}

/* Reads once. Returns the number of bytes; *@ret_more: there may be more. */
static size_t read_some(struct jsl_io_link *l, bool *ret_more)
{
	uint8_t buf[READ_SIZE];
	struct iovec iov[2] = {{NULL, 0}, {buf, l->large ? READ_LITTLE : READ_SIZE}};
	struct msghdr msg = {.msg_iov = iov, .msg_iovlen = 2};
	size_t direct;
	ssize_t n;

	*ret_more = false;
	iov[0].iov_base = jsl_io_framer_direct(&l->framer, &iov[0].iov_len);
	n = recvmsg(l->fd, &msg, MSG_DONTWAIT);
	if (n < 0 && (errno == EAGAIN || errno == EINTR))
		return 0;
	if (n <= 0) {
		end_of_input(l, n < 0 ? -errno : 0);
		return 0;
	}
	*ret_more = (size_t)n == iov[0].iov_len + iov[1].iov_len;
	direct = (size_t)n < iov[0].iov_len ? (size_t)n : iov[0].iov_len;
	feed_direct(l, direct);
	feed(l, buf, (size_t)n - direct);
	return (size_t)n;
}

static void read_socket(struct jsl_io_link *l)
{
	size_t sum = 0;
	bool more;

	do { /* a read that does not fill the buffer has emptied the socket */
		sum += read_some(l, &more);
	} while (more && is_alive(l) && sum < READ_BUDGET);
}

/* Also reads all that libssl has taken from the socket: no event will report that. */
static void read_records(struct jsl_io_link *l)
{
	l->tls.budget = READ_BUDGET;
	while (read_record(l) > 0 && is_alive(l))
		;
}

static void on_readable(evutil_socket_t fd, short what, void *arg)
{
	struct jsl_io_link *l = arg;
	uint64_t now = jsl_now_us();
	bool shaken = false;

	(void)fd;
	(void)what;
	if (l->tls.ssl != NULL)
		jsl_io__tls_keep_buffers(&l->tls, l->open && now - l->read_us < BUSY_US);
	l->read_us = now;
	enter(l);
	if (l->handshaking)
		shaken = tls_handshake(l);
	if (shaken)
		on_connected(l);
	if (is_alive(l) && !l->handshaking)
		l->tls.ssl != NULL ? read_records(l) : read_socket(l);
	(void)leave(l);
}

/* ---- events of the loop, and the calls of link.h ---- */

static void report_end(struct jsl_io_link *l)
{
	enum jsl_io_link_end end = l->end;

	l->end = 0;
	enter(l);
	l->opts.callbacks.closed(l->opts.arg, l, end, l->end_err);
	(void)leave(l);
}

static void on_deferred(evutil_socket_t fd, short what, void *arg)
{
	struct jsl_io_link *l = arg;

	(void)fd;
	(void)what;
	if (is_alive(l))
		flush(l);
	else if (l->end != 0)
		report_end(l);
}

static void on_timer(void *arg)
{
	struct jsl_io_link *l = arg;
	uint64_t now = jsl_now_us();

	if (earliest(UINT64_MAX, l->phase_us, phase_limit(l)) <= now ||
	    (l->open && earliest(UINT64_MAX, l->read_us, silence_limit(l)) <= now)) {
		jsl_io_link__fail(l, JSL_IO_LINK_TIMEOUT, -ETIMEDOUT);
		return;
	}
	if (l->open && waits_to_write(l)) {
		if (earliest(UINT64_MAX, l->write_us, silence_limit(l)) <= now) {
			jsl_io_link__fail(l, JSL_IO_LINK_SLOW, -ETIMEDOUT);
			return;
		}
	} else if (l->open && !l->finishing && !l->write_failed &&
		   earliest(UINT64_MAX, l->write_us, l->opts.keepalive_us) <= now) {
		queue_frame(l, l->opts.keepalive, l->opts.keepalive_len, NULL,
			    (struct jsl_bytes){0});
	}
	if (is_alive(l))
		schedule(l);
}

/* Takes @fd on success. */
static int new_link(struct jsl_io_link **ret_l, int fd, bool connecting,
		    const struct jsl_io_link_opts *opts)
{
	struct jsl_io_link *l = calloc(1, sizeof(*l));
	int one = 1;

	if (l == NULL)
		return -ENOMEM;
	assert(opts->size == sizeof(*opts) &&
	       opts->keepalive_len <= sizeof(opts->keepalive));
	assert(opts->connect_timeout_us > 0 && opts->stranger_timeout_us > 0);
	assert(opts->keepalive_us == 0 || opts->keepalive_len > 0);
	l->opts = *opts;
	jsl_list_init(&l->in_strangers);
	l->outgoing = l->connecting = connecting;
	l->stretch = 1;
	l->distance_us = connecting ? 0 : distance_of(fd);
	l->phase_us = l->read_us = l->write_us = jsl_now_us();
	jsl_io_framer_init(&l->framer, opts->stranger_max, opts->head_max);
	l->readable = event_new(opts->base, fd, EV_READ | EV_PERSIST, on_readable, l);
	l->writable = event_new(opts->base, fd, EV_WRITE | EV_PERSIST, on_writable, l);
	l->defer = event_new(opts->base, -1, 0, on_deferred, l);
	l->out = evbuffer_new();
	if (l->readable == NULL || l->writable == NULL || l->defer == NULL ||
	    l->out == NULL || jsl_io_timer_new(&l->timer, opts->base, on_timer, l) < 0 ||
	    event_add(connecting ? l->writable : l->readable, NULL) < 0 ||
	    (opts->tls != NULL && tls_begin(l, fd, !connecting) < 0) ||
	    jsl_io_timer_set(l->timer, l->phase_us + phase_limit(l)) < 0) {
		destroy(l);
		return -ENOMEM;
	}
	(void)setsockopt(fd, IPPROTO_TCP, TCP_NODELAY, &one, sizeof(one));
	l->fd = fd;
	*ret_l = l;
	return 0;
}

int jsl_io_link_accept(struct jsl_io_link **ret_l, int fd,
		       const struct jsl_io_link_opts *opts)
{
	return new_link(ret_l, fd, false, opts);
}

int jsl_io_link_connect(struct jsl_io_link **ret_l, const struct jsl_addr *to,
			const struct jsl_io_link_opts *opts)
{
	jsl_autoclose int fd = jsl_io__socket(to, SOCK_STREAM);
	struct sockaddr_storage ss;
	struct jsl_io_link *l;
	int err = 0;
	int r;

	if (fd < 0)
		return fd;
	r = jsl_io__to_sockaddr(to, jsl_io__family(to), &ss);
	if (r < 0)
		return r;
	if (connect(fd, (struct sockaddr *)&ss, (socklen_t)r) < 0 && errno != EINPROGRESS)
		err = -errno;
	r = new_link(&l, fd, true, opts);
	if (r < 0)
		return r;
	(void)jsl_steal_fd(&fd);
	l->peer = *to;
	if (err < 0)
		jsl_io_link__fail(l,
				  err == -ECONNREFUSED ? JSL_IO_LINK_REFUSED
						       : JSL_IO_LINK_UNREACHABLE,
				  err);
	*ret_l = l;
	return 0;
}

void jsl_io_link_free(struct jsl_io_link *l)
{
	if (l == NULL)
		return;
	assert(!l->freed);
	shut_down(l);
	(void)event_del(l->defer);
	l->end = 0;
	l->freed = true;
	if (l->busy == 0)
		destroy(l);
}

void jsl_io_link_set_arg(struct jsl_io_link *l, void *arg)
{
	l->opts.arg = arg;
}

struct jsl_addr jsl_io_link_peer(const struct jsl_io_link *l)
{
	return l->peer;
}

void jsl_io_link_established(struct jsl_io_link *l)
{
	if (l->open || !is_alive(l))
		return;
	assert(!l->connecting && !l->handshaking);
	count_out_stranger(l);
	l->open = true;
	l->framer.max = l->opts.frame_max;
	schedule(l);
}

void jsl_io_link_limit_frames(struct jsl_io_link *l, uint32_t max)
{
	l->framer.max = max;
}

void jsl_io_link_set_clean(struct jsl_io_link *l)
{
	l->clean = true;
}

bool jsl_io_link_clean(const struct jsl_io_link *l)
{
	return l->clean;
}

void jsl_io_link_flush(struct jsl_io_link *l)
{
	if (is_alive(l))
		flush(l);
}

size_t jsl_io_link_pending(const struct jsl_io_link *l)
{
	return evbuffer_get_length(l->out);
}

void jsl_io_link_finish(struct jsl_io_link *l)
{
	if (l->finishing || !is_alive(l))
		return;
	l->finishing = true;
	l->phase_us = jsl_now_us();
	event_active(l->defer, EV_TIMEOUT, 0);
	schedule(l);
}

void jsl_io_link_set_stretch(struct jsl_io_link *l, uint64_t stretch)
{
	l->stretch = stretch;
}
