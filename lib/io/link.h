/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_IO_LINK_H
#define JSL_IO_LINK_H

/*
 * A TCP connection that carries frames (framing.h). It does not interpret them: a head is
 * copied, a payload is passed by reference.
 *
 *	connecting --connected--> stranger --jsl_io_link_established()--> open
 *	    `-----------------------`-----------------------------------`--> ended
 *
 * A link is a stranger until its owner knows who the other side is, and has called
 * jsl_io_link_established(). A stranger may send only small frames, and has limited time.
 * With TLS (tls.h) the handshake comes before connected(); on the accepting side it is
 * part of the stranger's time.
 *
 * Frames that are sent during one pass of the event loop go out in one write at its end
 * (Q11). Callbacks come from the loop only, never from inside a call. A callback may call
 * any function here, jsl_io_link_free() included. closed() is the last callback, and does
 * not come after jsl_io_link_free().
 */

#include <stdbool.h>

#include <jsl/addr.h>
#include <jsl/api.h>
#include <jsl/blob.h>
#include <jsl/job.h>

struct event_base;
struct jsl_io_link;
struct jsl_io_tls;

/** Queued bytes above which the other side reads too slowly. */
#define JSL_IO_LINK_OUT_MAX (UINT64_C(320) << 20)

#define JSL_IO_LINK_KEEPALIVE_MAX 32 /* bytes of the head of a keepalive frame */

/** Why a link ended. */
enum jsl_io_link_end {
	JSL_IO_LINK_REFUSED = 1,     /* connect: no process listens there (R13) */
	JSL_IO_LINK_UNREACHABLE,     /* connect: any other failure; proves nothing */
	JSL_IO_LINK_EOF,	     /* the other side closed it between two frames */
	JSL_IO_LINK_RESET,	     /* it was reset, or ended inside a frame */
	JSL_IO_LINK_TIMEOUT,	     /* while connecting, as a stranger, or by silence */
	JSL_IO_LINK_SLOW,	     /* the other side reads too slowly */
	JSL_IO_LINK_PROTOCOL,	     /* impossible lengths, or a forged record */
	JSL_IO_LINK_UNAUTHENTICATED, /* not authenticated: JSL_E_CLEAR, _SEALED, _SECRET
				or _FORGED */
	JSL_IO_LINK_FAILED	     /* an error of this side, such as no memory */
};

/** "refused" and so on. The string is static. */
const char *jsl_io_link_end_str(enum jsl_io_link_end end);

struct jsl_io_link_callbacks {
	/* The link is connected. Not called for accepted links. May be NULL. */
	void (*connected)(void *arg, struct jsl_io_link *l);
	/* A frame. Both are borrowed for the call; take a reference to keep the payload,
	 * which may be NULL. */
	void (*frame)(void *arg, struct jsl_io_link *l, const void *head, size_t head_len,
		      struct jsl_blob *payload);
	/* The link has ended: free it. @err: the cause as a negative error, or 0. */
	void (*closed)(void *arg, struct jsl_io_link *l, enum jsl_io_link_end end,
		       int err);
};

struct jsl_io_link_opts {
	size_t size;
	struct event_base *base; /* borrowed */
	struct jsl_io_tls *tls;	 /* borrowed; NULL: in clear */
	struct jsl_io_link_callbacks callbacks;
	void *arg;
	uint32_t frame_max;    /* bytes of head and payload together */
	uint32_t head_max;     /* bytes */
	uint32_t stranger_max; /* frame_max before jsl_io_link_established() */
	uint64_t out_max;      /* queued bytes */
	uint64_t connect_timeout_us;
	/* From connected to jsl_io_link_established(), beside four round trips. */
	uint64_t stranger_timeout_us;
	/* An open link ends when nothing was received, or no queued data could be
	 * written, for so long; 0: no limit. */
	uint64_t silence_us;
	uint64_t keepalive_us; /* an open link that sent nothing for so long; 0: never */
	uint8_t keepalive[JSL_IO_LINK_KEEPALIVE_MAX]; /* its head */
	size_t keepalive_len;
};

#define JSL_IO_LINK_OPTS_INIT                            \
	{                                                \
		.size = sizeof(struct jsl_io_link_opts), \
		.frame_max = 64u << 20,                  \
		.head_max = 64u << 10,                   \
		.stranger_max = 1024,                    \
		.out_max = JSL_IO_LINK_OUT_MAX,          \
		.connect_timeout_us = 3000000,           \
		.stranger_timeout_us = 3000000,          \
	}

/**
 * Connect to @to. The outcome comes by callback.
 *
 * Returns 0 with *@ret_l (given); -errno when there is no socket; -ENOMEM.
 */
int jsl_io_link_connect(struct jsl_io_link **ret_l, const struct jsl_addr *to,
			const struct jsl_io_link_opts *opts);

/**
 * Make a link from a connected socket, for the listener. Takes @fd on success.
 *
 * Returns 0 with *@ret_l (given); -ENOMEM.
 */
int jsl_io_link_accept(struct jsl_io_link **ret_l, int fd,
		       const struct jsl_io_link_opts *opts);

/** Close at once. Queued data is lost. NULL is fine. */
void jsl_io_link_free(struct jsl_io_link *l);

/** Another argument for the callbacks. */
void jsl_io_link_set_arg(struct jsl_io_link *l, void *arg);

/** The address of the other side. */
struct jsl_addr jsl_io_link_peer(const struct jsl_io_link *l);

/** The other side has identified itself: from now on the limits of an open link hold. */
void jsl_io_link_established(struct jsl_io_link *l);

/** An open link receives frames of at most @max bytes, in place of frame_max. */
void jsl_io_link_limit_frames(struct jsl_io_link *l, uint32_t max);

/**
 * True if the key of the TLS connection has been removed since. The link stays connected
 * until it is closed.
 */
bool jsl_io_link_is_revoked(const struct jsl_io_link *l);

/** The other side has said goodbye, so it may close the link now. */
void jsl_io_link_set_clean(struct jsl_io_link *l);
bool jsl_io_link_clean(const struct jsl_io_link *l);

/**
 * Send a frame: copies @head, takes a reference to @payload (or NULL). May be called
 * before the link is connected.
 *
 * Returns 0; -ENOTCONN: the link has ended, or jsl_io_link_finish() was called;
 * JSL_E_LIMIT: the frame exceeds frame_max or head_max. If the queue exceeds out_max, or
 * memory runs out, this returns 0 and the link ends by callback.
 */
int jsl_io_link_send(struct jsl_io_link *l, const void *head, size_t head_len,
		     struct jsl_blob *payload);

/** Like jsl_io_link_send(), with a payload that is only @part of @blob. */
int jsl_io_link_send_part(struct jsl_io_link *l, const void *head, size_t head_len,
			  struct jsl_blob *blob, struct jsl_bytes part);

/**
 * Let the queued frames wait for the next one, for at most @us (less than a second). With
 * 0 they wait for the next pass of the loop.
 */
void jsl_io_link_hold(struct jsl_io_link *l, uint32_t us);

/** Write the queued data now, as far as the socket takes it. */
void jsl_io_link_flush(struct jsl_io_link *l);

/** Queued bytes. */
size_t jsl_io_link_pending(const struct jsl_io_link *l);

/**
 * Write the queued data, shut down the sending direction, and wait for the other side to
 * close, for at most stranger_timeout_us. Frames are still received.
 */
void jsl_io_link_finish(struct jsl_io_link *l);

/** Multiplies all timeouts by @stretch (R18). A shorter one takes effect with the next
 * keepalive. */
void jsl_io_link_set_stretch(struct jsl_io_link *l, uint64_t stretch);

#endif
