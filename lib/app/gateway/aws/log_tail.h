/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_GATEWAY_AWS_LOG_TAIL_H
#define JSL_GATEWAY_AWS_LOG_TAIL_H

/*
 * The end of the log of one call, for the header X-Amz-Log-Result. It has Lambda's lines
 * START, END and REPORT, because tools read the durations from them. This has no I/O.
 */

#include <jsl/job.h>

#define JSL_LOG_TAIL_MAX      4096			     /* bytes */
#define JSL_LOG_TAIL_TEXT_MAX (JSL_LOG_TAIL_MAX / 3 * 4 + 5) /* in base64 */

struct jsl_log_tail {
	const char *request_id; /* borrowed */
	size_t len;
	unsigned char bytes[JSL_LOG_TAIL_MAX];
};

void jsl_log_tail_begin(struct jsl_log_tail *t, const char *request_id,
			const char *qualifier);

/** Add @text, and a newline if it lacks one. The oldest bytes make room. */
void jsl_log_tail_add(struct jsl_log_tail *t, struct jsl_bytes text);

/**
 * Write the tail in base64. It begins with a whole character. @start_us and @wake_us are
 * 0 unless the call has waited for a start or a wake.
 */
void jsl_log_tail_end(struct jsl_log_tail *t, uint64_t run_us, uint64_t start_us,
		      uint64_t wake_us, char ret_text[JSL_LOG_TAIL_TEXT_MAX]);

#endif
