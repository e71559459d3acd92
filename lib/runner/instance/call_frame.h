/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_RUNNER_INSTANCE_CALL_FRAME_H
#define JSL_RUNNER_INSTANCE_CALL_FRAME_H

/*
 * Writes the frames for an instance, and checks the frames that come back (W4).
 * vm_frame.h describes them. The handler can forge each frame of its JVM.
 */

#include <jsl/instance.h>

#include "request/flow.h"
#include "runner/instance/calls.h"
#include "runner/jvm/vm_frame.h"

/** Most bytes of a frame from an instance. */
#define JSL_RUNNER__REPORT_MAX (JSL_RUNNER__BODY_MAX + (1u << 20))

/**
 * Check @call. Returns 0 with the most bytes that its frame can have; -EINVAL;
 * JSL_E_LIMIT.
 */
int jsl_runner__call_frame_size(const struct jsl_call *call, size_t *ret_size);

/**
 * Write the frame of the checked @call, which is open as @as. The clock of its times is
 * at least @lag_us behind the agent's. Returns its size.
 */
size_t jsl_runner__call_frame_write(uint8_t *to, const struct jsl_call *call,
				    const struct jsl_runner__call *as, uint64_t lag_us);

/** The frames on their way to a JVM. */
struct jsl_runner__input {
	struct evbuffer *unsent; /* borrowed; NULL without a JVM */
	uint64_t bytes;		 /* of all frames since the start */
};

/** Append a frame whose only field is @id. Returns 0 or -ENOMEM. */
int jsl_runner__input_put(struct jsl_runner__input *in, uint8_t type, uint32_t id);

/** Append @frame for a stream of the call @id. Returns 0 or -ENOMEM. */
int jsl_runner__input_put_flow(struct jsl_runner__input *in, uint32_t id,
			       const struct jsl_flow_frame *frame);

/** A checked frame of an instance. Its bytes are borrowed from the frame. */
struct jsl_runner__report {
	uint8_t type;
	uint32_t id;	  /* of a call or a SYNC */
	uint32_t probe;	  /* PROBED */
	uint32_t code;	  /* ANSWER, HEAD; 0 if it is no HTTP status */
	uint32_t credit;  /* WINDOW */
	uint32_t used_kb; /* HEAP */
	bool is_endless;  /* HEAD */
	struct jsl_bytes headers, body;
	enum jsl_runner__run_outcome outcome; /* FAILED; never RETURNED */
	struct jsl_bytes message, text;
	enum jsl_instance_stream stream; /* LOG */
	struct jsl_bytes request_id;
};

/** Read a frame of @type. Returns false if the agent cannot have sent it. */
bool jsl_runner__report_read(uint8_t type, struct jsl_runner__reader fields,
			     struct jsl_runner__report *ret_report);

/** Convert a report of one of the types from DATA to STOP. */
struct jsl_flow_frame jsl_runner__report_flow(const struct jsl_runner__report *report);

#define JSL_RUNNER__NO_LENGTH UINT64_MAX

/**
 * Read the Content-Length of @report, or _NO_LENGTH. Returns false if the header is
 * repeated or is not a number.
 */
bool jsl_runner__report_length(const struct jsl_runner__report *report,
			       uint64_t *ret_length);

#endif
