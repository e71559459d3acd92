/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_REQUEST_FLOW_H
#define JSL_REQUEST_FLOW_H

/*
 * Carries a stream over a channel that it shares with others: a link between nodes, or
 * the pipes of a JVM. A sender reads a stream and a receiver writes its copy, and they
 * exchange frames. The sender has only the credit that the receiver has granted, so the
 * channel never waits for a reader.
 *
 * The owner of the channel numbers the flows and encodes their frames. After `wake`, and
 * after each frame that it has delivered, it takes frames with _next() as its channel has
 * room, until there is none. When `done` is set it deinitializes the flow, and ignores
 * later frames with that number. A zeroed flow may be deinitialized.
 */

#include <stdbool.h>

#include <jsl/stream.h>

#define JSL_FLOW_DATA_MAX  (64u << 10) /* bytes in one frame */
#define JSL_FLOW_SHORT_MAX 2048	       /* a longer frame is bulk data */

/** These values are on the wire. */
enum jsl_flow_kind {
	JSL_FLOW_DATA = 1, /* from the sender: data, which is not empty */
	JSL_FLOW_END,	   /* from the sender, without credit: the stream is complete */
	JSL_FLOW_ABORT,	   /* likewise: the stream has failed */
	JSL_FLOW_WINDOW,   /* from the receiver: further credit; there is none at first */
	JSL_FLOW_STOP	   /* from the receiver: the stream is cancelled */
};

struct jsl_flow_frame {
	enum jsl_flow_kind kind;
	uint32_t credit;
	struct jsl_bytes data;
	struct jsl_blob
		*blob; /* contains data, so that a reference saves a copy; or NULL */
};

/** Encodes @frame (borrowed). It must not call the flow. */
typedef void (*jsl_flow_emit_fn)(void *arg, const struct jsl_flow_frame *frame);

struct jsl_flow_sender {
	struct jsl_stream *stream;
	uint64_t credit;
	bool started; /* it leaves the stream untouched until the first WINDOW */
	bool done;
};

/** Send @s, with a reference of its own. @wake comes from the loop. */
void jsl_flow_sender_init(struct jsl_flow_sender *f, struct jsl_stream *s,
			  void (*wake)(void *arg), void *arg);
void jsl_flow_sender_deinit(struct jsl_flow_sender *f);

/** Deliver a WINDOW or a STOP. Other frames have no effect. */
void jsl_flow_sender_deliver(struct jsl_flow_sender *f,
			     const struct jsl_flow_frame *frame);

/** The length of the next frame if that is a DATA, and otherwise 0. */
size_t jsl_flow_sender_pending(const struct jsl_flow_sender *f);

/** Pass the next frame to @emit. Returns false if there is none. */
bool jsl_flow_sender_next(struct jsl_flow_sender *f, jsl_flow_emit_fn emit, void *arg);

/*
 * A receiver's window starts at JSL_STREAM_WINDOW_MIN, and doubles while the reader keeps
 * up. That growth comes out of a budget, which receivers share, and large windows shrink
 * when it runs low. After the END, a receiver is done only when its bytes are consumed or
 * dropped, so the budget covers them.
 */
struct jsl_flow_receiver {
	struct jsl_stream_writer *writer;
	size_t *budget;
	size_t window;
	size_t credit;	 /* that the sender has, or has used for frames in transit */
	size_t received; /* since the window last grew */
	bool ended;
	int err; /* of a failed stream; -EPROTO: the sender has exceeded its credit */
	bool done;
};

/** Receive into @w (taken). *@budget, in bytes, outlives @f. @wake comes from the loop.
 */
void jsl_flow_receiver_init(struct jsl_flow_receiver *f, struct jsl_stream_writer *w,
			    size_t *budget, void (*wake)(void *arg), void *arg);

/** The reader gets @err, unless the END has arrived. */
void jsl_flow_receiver_deinit(struct jsl_flow_receiver *f, int err);

/** Deliver a DATA, END or ABORT. DATA beyond the credit fails only this stream. */
void jsl_flow_receiver_deliver(struct jsl_flow_receiver *f,
			       const struct jsl_flow_frame *frame);

/** Pass the next frame to @emit. Returns false if there is none. */
bool jsl_flow_receiver_next(struct jsl_flow_receiver *f, jsl_flow_emit_fn emit,
			    void *arg);

#endif
