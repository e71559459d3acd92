/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_REQUEST_H
#define JSL_REQUEST_H

/**
 * @file
 * Requests from one node to another. A request goes straight to any live member that has
 * the option on_request, also to the node itself. It ends with one reply or one error. No
 * leader and no voter takes part.
 *
 * The library sends a request at most once and never repeats it. Requests may overtake
 * each other, and so may replies. They travel on connections of their own, which open
 * when needed and close when idle. Large payloads travel in pieces, so that small ones
 * pass them.
 *
 * A stream (jsl/stream.h) can follow a request, and another one can follow its reply.
 * Each has its own flow control, so a slow reader delays no other stream or request. A
 * reader gets 0 only after the last byte of a complete stream. Otherwise it gets
 * -ECONNABORTED, an error of the connection as in struct jsl_node_reply, -ENOMEM, or
 * -ESHUTDOWN if its own node is freed.
 *
 * A node that leaves still carries replies and streams until it is freed.
 * doc/internals/protocols.md explains the rules D1 to D9.
 */

#include <jsl/node.h>
#include <jsl/stream.h>

#ifdef __cplusplus
extern "C" {
#endif

/** Most open requests that a node has sent. It serves as many. */
#define JSL_NODE_REQUESTS_MAX 65536
/** Most open requests of one node to another. */
#define JSL_NODE_REQUESTS_EACH_MAX 16384
/** Like JSL_NODE_REQUESTS_MAX, for requests with streams, which count only here. */
#define JSL_NODE_STREAMS_MAX 65536
/** Most requests with streams from one node to another. */
#define JSL_NODE_STREAMS_EACH_MAX 32768

/** A request for on_request. Answer it with jsl_node_reply(), at once or later. */
struct jsl_node_request {
	uint64_t id;		    /**< Its id at this node; not 0, never used again. */
	struct jsl_queue_node from; /**< The sender. */
	/** The request; NULL if it is empty. Borrowed: take a reference to keep it. */
	struct jsl_blob *data;
	/** The stream that follows, or NULL. Borrowed: take a reference to keep it. */
	struct jsl_stream *stream;
};

/** How a request ended. */
struct jsl_node_reply {
	/**
	 * 0: data is the reply. Otherwise an error:
	 *  - -ETIMEDOUT: the timeout has passed;
	 *  - -ECONNREFUSED: no connection to the member could be opened;
	 *  - -ECONNRESET: the connection broke;
	 *  - -EHOSTDOWN: gossip has declared the member failed, or it has restarted;
	 *  - -ENOBUFS: a node had no room for the request or for the reply;
	 *  - -EOPNOTSUPP: the member takes no requests, or no streams;
	 *  - -ECONNABORTED: the member has called jsl_node_abort_request();
	 *  - -EPROTO: the member broke the protocol
	 */
	int err;
	/**
	 * False only if on_request has not got the request and never will. Then it is
	 * safe to send the request again, to any member.
	 */
	bool sent;
	/** The reply; NULL if it is empty. Borrowed: take a reference to keep it. */
	struct jsl_blob *data;
	uint64_t id; /**< The id from jsl_node_request(). */
	/** The stream that follows, or NULL. Borrowed: take a reference to keep it. */
	struct jsl_stream *stream;
};

/**
 * Sends a request to a member.
 *
 * @param n           the node
 * @param to          the id of the member, which may be this node
 * @param data        the request, or NULL. Borrowed: the node takes its own reference
 * @param timeout_ms  how long to wait for the whole reply; 0: as long as the member lives
 * @param done        called once from the loop, unless the request is cancelled or the
 *                    node is freed; reply is borrowed for the call
 * @param arg         passed to @p done; borrowed until then
 * @param[out] ret_id the id of the request, not 0 and never used again; may be NULL
 * @return 0, or an error, and then nothing was sent and no callback follows:
 *  - -EHOSTUNREACH: this node knows no live member with this id;
 *  - -EOPNOTSUPP: the member has no on_request, or its version is older than 0.3;
 *  - -ENOBUFS: too many requests are open, or too many bytes wait (max_mb in all, and
 *    half of it for one member);
 *  - -EMSGSIZE: @p data has more than JSL_NODE_PAYLOAD_MAX bytes;
 *  - -EINVAL: @p done is NULL;
 *  - -ENOMEM, or an error of socket(2)
 */
JSL_API int jsl_node_request(struct jsl_node *n, uint64_t to, struct jsl_blob *data,
			     uint64_t timeout_ms,
			     void (*done)(void *arg, const struct jsl_node_reply *reply),
			     void *arg, uint64_t *ret_id);

/**
 * Sends a request that is followed by a stream.
 *
 * The node reads the stream only after the member has begun to read it. After an error or
 * a reply without a stream, the node releases the stream before it calls @p done. If
 * jsl_stream_position() is still 0 then, you can send the stream again. After a reply
 * with a stream, the two streams continue independently, and no timeout applies.
 *
 * @param n           the node
 * @param to          the id of the member, which may be this node
 * @param data        the request, or NULL. Borrowed: the node takes its own reference
 * @param stream      the stream, or NULL. Borrowed: the node takes its own reference, and
 *                    replaces the reader's callback. The writer gets -EPIPE only after
 *                    you have released your reference too
 * @param timeout_ms  how long to wait for the reply; 0: as long as the member lives
 * @param done        as for jsl_node_request()
 * @param arg         passed to @p done; borrowed until then
 * @param[out] ret_id the id of the request; may be NULL
 * @return as jsl_node_request(). If the member's version is older than 0.4, either this
 * function or @p done reports -EOPNOTSUPP, and nothing was sent
 */
JSL_API int
jsl_node_request_stream(struct jsl_node *n, uint64_t to, struct jsl_blob *data,
			struct jsl_stream *stream, uint64_t timeout_ms,
			void (*done)(void *arg, const struct jsl_node_reply *reply),
			void *arg, uint64_t *ret_id);

/**
 * Gives up a request. No callback follows. If the member has got the request and has not
 * replied, it gets on_request_cancelled. This also aborts the streams of the request and
 * of its reply, even after the reply has arrived.
 *
 * @param n  the node
 * @param id from jsl_node_request(); the id of an ended request does no harm
 */
JSL_API void jsl_node_cancel_request(struct jsl_node *n, uint64_t id);

/**
 * Answers a request. Each request needs this call or on_request_cancelled, because it
 * counts against the bounds of its sender until then. on_request_cancelled never follows
 * this call, unless it returns -EMSGSIZE. If the stream of the request is incomplete,
 * this call aborts it.
 *
 * @param n    the node
 * @param id   from struct jsl_node_request
 * @param data the reply, or NULL. Borrowed: the node takes its own reference
 * @return 0: the reply is on its way; or an error:
 *  - -ENOENT: the request was cancelled, or is answered already;
 *  - -ENOBUFS: too many bytes wait for the sender, which gets the same error;
 *  - -EMSGSIZE: @p data has more than JSL_NODE_PAYLOAD_MAX bytes. The request is still
 *    open: call this again with another reply
 */
JSL_API int jsl_node_reply(struct jsl_node *n, uint64_t id, struct jsl_blob *data);

/**
 * Sends a reply that is followed by a stream. The stream of the request continues.
 *
 * @param n      the node
 * @param id     from struct jsl_node_request
 * @param data   the reply, or NULL. Borrowed: the node takes its own reference
 * @param stream borrowed as for jsl_node_request_stream(). With NULL, this function is
 *               jsl_node_reply()
 * @return as jsl_node_reply(), and:
 *  - -ENOBUFS: also if too many streams are open;
 *  - -EOPNOTSUPP: the sender's version is older than 0.4. The request is still open:
 *    reply without a stream
 */
JSL_API int jsl_node_reply_stream(struct jsl_node *n, uint64_t id, struct jsl_blob *data,
				  struct jsl_stream *stream);

/**
 * Aborts a request that this node serves, and both of its streams. Bytes that the node
 * has yet to send are lost. If that includes the reply, the request ends with
 * -ECONNABORTED. on_request_cancelled never follows this call.
 *
 * @param n  the node
 * @param id from struct jsl_node_request; the id of an ended request does no harm
 */
JSL_API void jsl_node_abort_request(struct jsl_node *n, uint64_t id);

/**
 * Counts the open requests with streams that this node has sent or serves. A complete
 * stream counts until the other node has confirmed its end, so jsl_node_free() cuts no
 * stream when the result is 0. callbacks.left does not wait for streams.
 *
 * @param n the node
 * @return the number of requests
 */
JSL_API size_t jsl_node_streams(const struct jsl_node *n);

#ifdef __cplusplus
}
#endif

#endif
