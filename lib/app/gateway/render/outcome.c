/* SPDX-License-Identifier: BSD-2-Clause */
/* Reads the end of a job; see outcome.h. */

#include "config.h"

#include <stdio.h>
#include <string.h>

#include "app/gateway/render/outcome.h"
#include "base/util.h"

static void begin(struct jsl_outcome *o, const uint8_t *id, struct jsl_execution e)
{
	*o = (struct jsl_outcome){
		.execution = e,
		.result = {.message = "", .detail = "", .exit_code = -1},
	};
	jsl_hex(id, JSL_STORE_ID_LEN, o->id);
}

/* The cluster ended the job, and not the program. */
static void fail(struct jsl_outcome *o, enum jsl_status status, const char *message)
{
	o->status = o->result.status = status;
	o->result.message = message;
	o->execution.ran = false;
}

static void decode(struct jsl_outcome *o, ProtobufCBinaryData encoded)
{
	if (jsl_result_decode(&o->decoded, encoded.data, encoded.len) < 0)
		fail(o, JSL_STATUS_INTERNAL, "The result was not understood");
	else
		o->result = *o->decoded;
}

static void quarantine(struct jsl_outcome *o, const struct jsl_queue_message *end)
{
	const size_t max = sizeof(o->message);
	size_t n = (size_t)snprintf(
		o->message, max,
		"The job is not run again: %u workers failed while they ran it",
		end->deaths);

	for (uint32_t i = 0; i < end->n_tried && n < max; i++)
		n += (size_t)snprintf(o->message + n, max - n, "%s%llu",
				      i == 0 ? " (" : ", ",
				      (unsigned long long)end->tried[i]);
	if (end->n_tried > 0 && n + 1 < max)
		strcpy(o->message + n, ")");
	fail(o, JSL_STATUS_QUARANTINED, o->message);
}

static void reject(struct jsl_outcome *o, const struct jsl_queue_message *end)
{
	if (end->reason != JSL_QUEUE_FULL) {
		fail(o, JSL_STATUS_INTERNAL, "The queue refused the job");
		return;
	}
	o->retry_after_s = (uint32_t)(end->retry_after_ms / 1000) + 1;
	fail(o, JSL_STATUS_CANCELLED, "The queue is full");
}

void jsl_outcome_of_queue(struct jsl_outcome *o, struct jsl_queue_id job,
			  const struct jsl_queue_message *end)
{
	begin(o, job.bytes,
	      (struct jsl_execution){true, end->node.id, end->epoch, end->attempt,
				     end->queued_us});
	switch (end->outcome) {
	case JSL_QUEUE_DONE: decode(o, jsl_store_bytes(end->payload)); break;
	case JSL_QUEUE_QUARANTINED: quarantine(o, end); break;
	case JSL_QUEUE_REJECTED: reject(o, end); break;
	case JSL_QUEUE_EXPIRED: fail(o, JSL_STATUS_EXPIRED, "Not started in time"); break;
	case JSL_QUEUE_CANCELLED:
		fail(o, JSL_STATUS_CANCELLED, "The job was cancelled");
		break;
	default: fail(o, JSL_STATUS_INTERNAL, "The job ended in an unknown way"); break;
	}
	o->status = o->result.status;
}

struct jsl_execution jsl_execution_of(const Store__Run *run)
{
	const Store__Start *s = run->start;

	return (struct jsl_execution){s->worker != 0, s->worker, s->epoch, s->attempt,
				      run->queued_ms * 1000};
}

void jsl_outcome_of_store(struct jsl_outcome *o, const Store__JobView *view,
			  const Store__Run *run)
{
	begin(o, view->job->id.data, jsl_execution_of(run));
	o->view = view;
	o->status = run == view->whole ? view->job->status : run->status;
	if (run->result.len > 0)
		decode(o, run->result);
}

void jsl_outcome_deinit(struct jsl_outcome *o)
{
	jsl_result_free(o->decoded);
}

bool jsl_outcome_has_times(const struct jsl_outcome *o)
{
	return o->decoded != NULL && o->execution.ran;
}

int jsl_outcome_code(uint32_t status)
{
	switch (status) {
	case JSL_STATUS_OK: return 200;
	case JSL_STATUS_EXPIRED: return 504;
	case JSL_STATUS_CANCELLED:
	case JSL_STATUS_NO_SANDBOX: return 503;
	case JSL_STATUS_INTERNAL: return 500;
	default: return 400;
	}
}

bool jsl_outcome_is_cacheable(const struct jsl_outcome *o)
{
	switch (o->status) {
	case JSL_STATUS_OK:
	case JSL_STATUS_COMPILE_ERROR:
	case JSL_STATUS_EXCEPTION:
	case JSL_STATUS_NONZERO_EXIT:
	case JSL_STATUS_OUTPUT_LIMIT:
	case JSL_STATUS_SECURITY: return true;
	default: return false;
	}
}

bool jsl_outcome_is_final(const struct jsl_outcome *o)
{
	return jsl_outcome_code(o->status) < 500;
}
