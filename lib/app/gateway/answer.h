/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_GATEWAY_ANSWER_H
#define JSL_GATEWAY_ANSWER_H

/*
 * The HTTP answer to a request for a job. It never changes. The identical requests and
 * the cache share it, with a counter of references.
 */

#include <stdbool.h>

#include <jsl/blob.h>
#include <jsl/job.h>
#include <jsl/queue.h>

#include "app/http/http.h"

struct jsl_answer {
	unsigned int refs;
	int code;	/* HTTP status */
	bool cacheable; /* the program itself caused the outcome */
	bool ran;	/* a worker ran the job: epoch and times are known */
	bool final;	/* a repeated request gets it, too: no failure of the cluster */
	char id[33];	/* of the job, in hex */
	uint64_t worker;
	uint64_t epoch;
	uint32_t attempts;
	uint64_t queued_us, compile_us, run_us;
	uint32_t retry_after_s; /* 0: no such header */
	/* Values of headers, made once because a cached answer is sent often. "": no
	 * header. */
	struct {
		char retry[12], attempts[12], worker[24], epoch[24], timing[128];
	} header;
	enum jsl_status status;
	struct jsl_blob *text;	  /* the text body */
	struct jsl_blob *payload; /* the encoded result; NULL if no worker ran the job */
};

/**
 * Make the answer (given) from @end, the end of @job. @led: there is a leader now.
 * @wait_ms: the longest time that the job could wait.
 *
 * Returns NULL without memory.
 */
struct jsl_answer *jsl_answer_new(const struct jsl_queue_message *end,
				  struct jsl_queue_id job, bool led, uint64_t wait_ms);

struct jsl_answer *jsl_answer_ref(struct jsl_answer *a);
void jsl_answer_unref(struct jsl_answer *a);

/** The memory that @a uses, in bytes. */
size_t jsl_answer_bytes(const struct jsl_answer *a);

/** Send @a to the client of @req. @cached: no program was run for this request. */
void jsl_answer_send(const struct jsl_answer *a, struct jsl_http_req *req, bool json,
		     bool cached);

/** The HTTP status for a job with @status. */
int jsl_answer_code(enum jsl_status status);

/** Whether the program itself causes @status, in every run. */
bool jsl_answer_cacheable(enum jsl_status status);

#endif
