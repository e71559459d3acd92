/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_GATEWAY_AWS_FAILURE_H
#define JSL_GATEWAY_AWS_FAILURE_H

/*
 * Describes the failure of a call as AWS Lambda does, without I/O. It serves handlers of
 * all kinds, programs and failed starts. The message and the trace may come from the
 * function, so they may have any bytes (W4).
 */

#include <jansson.h>

#include <jsl/job.h>

#define JSL_AWS_FRAMES_MAX 1024 /* of a stackTrace; the JVM records as many */

struct jsl_aws_failure {
	uint32_t status;     /* an enum jsl_status; 0: the call was lost (W5) */
	const char *message; /* NULL: the caller may only know the status */
	const char *trace;   /* counts only with a message; may be NULL */
	const char *request_id;
	uint64_t run_us;
	struct jsl_bytes error_output; /* of a program: it has the trace of main() */
};

/**
 * Returns {"errorMessage","errorType"} (given), with "stackTrace" for an exception; or
 * NULL without memory. An outcome for which Lambda has no type gets "jsl." and its
 * status.
 */
json_t *jsl_aws_failure_json(const struct jsl_aws_failure *f);

#endif
