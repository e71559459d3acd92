/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * A job as Server-Sent Events (S11). The id of an event is the cursor after it,
 * STARTED.STDOUT.STDERR.CASES, so any gateway can continue from it.
 */

#include "config.h"

#include <string.h>

#include "app/gateway/jobs/job_events.h"
#include "app/gateway/render/store.h"
#include "base/util.h"

bool jsl_job_events_resume(struct jsl_events *e, const char *id)
{
	uint64_t cases = 0;
	uint64_t *parts[] = {&e->started, &e->outputs[0].sent, &e->outputs[1].sent,
			     &cases};
	char text[JSL_EVENTS_ID_MAX], *rest = text;

	e->over = strcmp(id, JSL_EVENTS_END) == 0;
	if (e->over || id[0] == '\0')
		return true;
	if (strlen(id) >= sizeof(text))
		return false;
	strcpy(text, id);
	for (size_t i = 0; i < JSL_COUNT(parts); i++)
		if (rest == NULL || !jsl_fields_number(strsep(&rest, "."), parts[i]))
			return false;
	e->cases = (uint32_t)cases;
	return rest == NULL && cases <= JSL_FIELD_CASES_MAX;
}

/* ---- the events of an answer ---- */

/* The tests of JUnit come with the result of their run. */
static void add_tests(struct jsl_batch *b, const struct jsl_result *r)
{
	for (size_t i = b->events->cases; i < r->n_tests; i++) {
		json_t *o = json_pack("{s:i}", "index", (int)i);

		jsl_json_merge(&o, jsl_render_test(r, i));
		b->events->cases++;
		jsl_batch_add(b, "case", o);
	}
}

static void add_end(struct jsl_batch *b, const Store__JobView *view)
{
	struct jsl_outcome whole;

	jsl_outcome_of_store(&whole, view, view->whole);
	if (!view->job->with_cases)
		jsl_batch_add_rest(b, &whole.result);
	add_tests(b, &whole.result);
	jsl_batch_add(b, JSL_EVENTS_END, jsl_render_job(&whole));
	jsl_outcome_deinit(&whole);
}

static void add_cases(struct jsl_batch *b, const Store__JobView *view)
{
	const Store__Run *by_order[JSL_FIELD_CASES_MAX + 1] = {0};

	for (size_t i = 0; i < view->n_cases; i++)
		if (view->cases[i]->order <= JSL_FIELD_CASES_MAX)
			by_order[view->cases[i]->order] = view->cases[i];
	for (uint32_t i = b->events->cases + 1; i <= JSL_FIELD_CASES_MAX; i++) {
		json_t *o;

		if (by_order[i] == NULL)
			continue;
		o = json_pack("{s:i}", "index", (int)by_order[i]->index);
		jsl_json_merge(&o, jsl_render_case(view, by_order[i]));
		b->events->cases = i;
		jsl_batch_add(b, "case", o);
	}
}

static void add_all(struct jsl_batch *b, const Store__RpcReply *reply)
{
	const Store__JobView *view = reply->jobs[0];
	struct jsl_events *e = b->events;
	bool anew = view->job->started != e->started;

	if (anew)
		memset(e->outputs, 0, sizeof(e->outputs));
	e->started = view->job->started;
	if (anew || view->job->status != e->status || view->job->n_failures != e->retried)
		jsl_batch_add(b, "job", jsl_render_summary(view));
	e->status = view->job->status;
	e->retried = (uint32_t)view->job->n_failures;
	e->over = jsl_render_has_ended(view);
	if (view->job->with_cases)
		add_cases(b, view);
	else if (!e->over && reply->output != NULL && !anew)
		jsl_batch_add_news(b, reply->output);
	if (e->over)
		add_end(b, view);
}

/* ---- the stream ---- */

/* Without the event `end` the client reconnects, and then gets the problem document. */
static void close_stream(struct jsl_exchange *x, const Store__RpcReply *reply)
{
	(void)reply;
	jsl_http_stream_end(x->req);
	jsl_exchange_free(x);
}

static void on_taken(void *arg)
{
	jsl_job_events_watch(arg);
}

void jsl_job_events_send(struct jsl_exchange *x, const Store__RpcReply *reply)
{
	struct jsl_events *e = jsl_events_of(x);
	struct jsl_batch b;

	if (e->over) {
		jsl_exchange_no_content(x, reply);
		return;
	}
	if (!e->begun) {
		x->on_refusal = close_stream;
		x->is_resumable = true;
		jsl_events_begin(e, x->req, on_taken);
	}
	b = jsl_batch_begin(e);
	add_all(&b, reply);
	if (!jsl_batch_send(&b, x->req) || e->over || jsl_http_is_draining(x->req))
		close_stream(x, reply);
}

void jsl_job_events_watch(struct jsl_exchange *x)
{
	const struct jsl_events *e = jsl_events_of(x);
	Store__Cursor cursor = jsl_events_cursor(e);
	Store__RpcRequest q = STORE__RPC_REQUEST__INIT;

	if (e->over) {
		jsl_exchange_no_content(x, NULL);
		return;
	}
	q.kind = STORE__RPC_REQUEST__KIND__WATCH;
	q.cursor = &cursor;
	JSL_STORE_SET(&cursor, retried, e->retried);
	JSL_STORE_SET(&q, id, ((ProtobufCBinaryData){sizeof(x->id), x->id}));
	jsl_exchange_rpc(x, &q, e->begun ? JSL_EVENTS_IDLE_S : 0, jsl_job_events_send);
}
