/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * POST /compileandrun. Identical programs share a job and the cache, so the adapter
 * removes every difference that has no effect on a run.
 */

#include "config.h"

#include <assert.h>
#include <errno.h>
#include <stdio.h>

#include "app/gateway/jobs/compileandrun.h"
#include "app/gateway/jobs/events.h"
#include "app/gateway/jobs/job_request.h"
#include "app/gateway/jobs/run.h"
#include "app/gateway/jobs/text.h"
#include "app/store/model/plan.h"

static_assert(JSL_STORE_REQUEST_MAX == 7680u << 10, "a text below names this limit");

static void send_error(struct jsl_exchange *x, int status, const char *code,
		       const char *detail)
{
	(void)code;
	jsl_http_set(x->req, "Cached-Response", "false");
	jsl_http_reply_text(x->req, status, detail);
	jsl_exchange_free(x);
}

const struct jsl_dialect jsl_dialect_text = {.send_error = send_error, .is_plain = true};

static const struct jsl_run_kind program = {
	.name = "program",
	.shared = true,
	.direct = true,
	.lenient = true,
	.render = jsl_render_program,
};

/* The compiler finds a class by the name in its source, not by that of its file. */
static void normalize(Store__Request *request)
{
	for (size_t i = 0; request->sources != NULL && i < request->sources->n_of; i++)
		request->sources->of[i]->name = NULL;
	if (request->args != NULL && request->args->n_of == 0)
		request->args = NULL;
	request->has_input = request->input.len > 0;
}

void jsl_api_compile_and_run(struct jsl_exchange *x, struct jsl_reader *r)
{
	Store__Request request = STORE__REQUEST__INIT;
	int error;

	r->lenient = true;
	if (!jsl_job_request_read(x, r, &request))
		return;
	if (!jsl_plan_has_code(&request)) {
		jsl_reader_refuse(r, 400, "a program needs source, sources or archive");
		return;
	}
	normalize(&request);
	if (jsl_http_wants_events_over_text(x->req)) {
		struct jsl_events *events = jsl_events_attach(x, r);

		if (events == NULL)
			return;
		events->of_run = true;
	}
	error = jsl_run(x, r, &program, &request, r->warning);
	/* This route has words of its own for two refusals. */
	if (error == -ENOBUFS)
		snprintf(r->why, sizeof(r->why), "The queue is full");
	if (error == -E2BIG)
		snprintf(r->why, sizeof(r->why),
			 "With %s, a request may have 7.5 MiB at most",
			 jsl_http_key(x->req) != NULL ? "a key" : "stored files");
}
