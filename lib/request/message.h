/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_REQUEST_MESSAGE_H
#define JSL_REQUEST_MESSAGE_H

/*
 * The messages on a link for requests. The node that opened the link is the asker, and
 * the other one is the server. Payloads from the asker are requests, and those from the
 * server are replies.
 */

#include <stdbool.h>

#include <jsl/api.h>
#include <jsl/blob.h>

#include "request/flow.h"

/* The most bytes of a small payload, and of a piece of a large one. */
#define JSL_REQUEST_PIECE_BYTES (64u << 10)

enum jsl_request_kind {
	JSL_REQUEST_WHOLE = 1, /* a small payload: number, data, stream */
	JSL_REQUEST_PIECE,  /* of a large payload: number, size, offset, piece, stream */
	JSL_REQUEST_CREDIT, /* size bytes of a lane have arrived: large, stream, size */
	JSL_REQUEST_CANCEL, /* from the asker: number */
	JSL_REQUEST_REFUSE, /* from the server: number, refusal */
	JSL_REQUEST_FLOW /* a frame of a stream: number, flow, and piece or size (credit)
			  */
};

enum jsl_request_refusal {
	JSL_REQUEST_NOT_TAKEN = 1, /* the server takes no requests */
	JSL_REQUEST_NO_ROOM,	   /* for the request, which the program has not got */
	JSL_REQUEST_NO_ROOM_FOR_REPLY,
	JSL_REQUEST_ABORTED /* by the program, before or after its reply */
};

/** Fields that a kind does not use are zero. Pointers are borrowed. */
struct jsl_request_message {
	enum jsl_request_kind kind;
	uint64_t number;       /* the asker's id of the request */
	struct jsl_blob *data; /* NULL if it is empty */
	struct jsl_bytes piece;
	struct jsl_blob *source; /* contains piece */
	uint32_t size, offset;
	bool large;
	bool stream; /* a stream follows the payload; or the lane carries streams */
	enum jsl_flow_kind flow;
	enum jsl_request_refusal refusal;
};

#endif
