/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_RUNNER_INSTANCE_CALL_FRAME_H
#define JSL_RUNNER_INSTANCE_CALL_FRAME_H

/*
 * Writes the frames for an instance, and checks the frames that come back (W4).
 * vm_frame.h describes them. The handler can forge each frame of its JVM.
 */

#include <jsl/instance.h>

#include "runner/instance/calls.h"
#include "runner/jvm/vm_frame.h"

/** Most bytes of a frame from an instance. */
#define JSL_RUNNER__REPORT_MAX (JSL_RUNNER__BODY_MAX + (1u << 20))

/**
 * Check @call. Returns 0 with the most bytes that its frame can have; -EINVAL;
 * JSL_E_LIMIT.
 */
int jsl_runner__call_frame_size(const struct jsl_call *call, size_t *ret_size);

/** Write the frame of the checked @call, which is open as @as. Returns its size. */
size_t jsl_runner__call_frame_write(uint8_t *to, const struct jsl_call *call,
				    const struct jsl_runner__call *as);

#define JSL_RUNNER__SYNC_SIZE (JSL_RUNNER__FRAME_HEAD + JSL_RUNNER__FIELD_HEAD + 4)

void jsl_runner__sync_frame_write(uint8_t to[JSL_RUNNER__SYNC_SIZE], uint32_t id);

/** A checked frame of an instance. Its bytes are borrowed from the frame. */
struct jsl_runner__report {
	uint8_t type;
	uint32_t id;	/* ANSWER, FAILED, SKIPPED, SYNCED */
	uint32_t probe; /* PROBED */
	uint32_t code;	/* ANSWER; 0 if it is no HTTP status */
	struct jsl_bytes headers, body;
	enum jsl_runner__run_outcome outcome; /* FAILED; never RETURNED */
	struct jsl_bytes message, text;
	enum jsl_instance_stream stream; /* LOG */
	struct jsl_bytes request_id;
};

/** Read a frame of @type. Returns false if the agent cannot have sent it. */
bool jsl_runner__report_read(uint8_t type, struct jsl_runner__reader fields,
			     struct jsl_runner__report *ret_report);

#endif
