/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The model of streams (W20). Only their beginning and their end matter to routers and
 * pools, so a call carries one byte at most.
 */

#include <stdlib.h>

#include "request/stream.h"
#include "world.h"

static void ignore(void *arg)
{
	(void)arg;
}

void stream_create(struct call *c)
{
	static const struct jsl_stream_scheduler no_callbacks = {ignore, ignore};

	if (jsl_stream_create(&c->stream, &c->writer, &no_callbacks, NULL) < 0)
		abort();
	if (c->shape != DOWNLOAD)
		c->routed.stream = c->stream;
	c->routed.handshake = c->shape == HANDSHAKE;
}

void stream_release(struct call *c)
{
	jsl_stream_close(c->writer, 0);
	jsl_stream_unref(c->stream);
}

static void on_credit(struct world *w, struct node *gateway, void *arg)
{
	const struct request *q = arg;
	struct call *c = q->call;
	struct jsl_bytes bytes;

	(void)w;
	if (q->closed || gateway->links[q->worker->index].cuts > 0)
		return;
	(void)jsl_stream_peek(c->stream, &bytes);
	if (jsl_stream_write(c->writer, "x", 1) < 0 ||
	    jsl_stream_peek(c->stream, &bytes) != 1)
		abort();
	jsl_stream_consume(c->stream, 1);
	c->was_read = true;
}

/* ---- at an instance ---- */

static void on_ended(struct world *w, struct node *n, void *arg)
{
	struct request *q = arg;

	(void)n;
	if (q->instance != NULL)
		instance_finish(w, q);
}

void stream_abort(struct world *w, struct request *q)
{
	if (q->streaming)
		after(w, 0, q->worker, on_ended, q);
}

void streams_cut(struct world *w, struct instance *i)
{
	rules_cut(w, i);
	w->cuts++;
	i->is_cut = true;
	jsl_list_foreach (it, &i->running)
		stream_abort(w, jsl_container_of(it, struct request, running));
}

void streams_shed(struct world *w, struct instance *i, unsigned kept)
{
	unsigned left = jsl_pool_instance_info(i->pooled).streams;

	expect(w, kept > 0, "W20: the last stream is closed before its deadline");
	jsl_list_foreach (it, &i->running) {
		struct request *q = jsl_container_of(it, struct request, running);

		if (left > kept && q->detached && q->call->shape == HANDSHAKE) {
			stream_abort(w, q);
			left--;
		}
	}
}

static void set_streaming(struct world *w, struct request *q)
{
	q->streaming = true;
	if (q->cancelled || q->instance->is_cut)
		stream_abort(w, q);
}

void stream_begin(struct world *w, struct request *q)
{
	if (q->call->shape == HANDSHAKE)
		q->instance->n_streams++;
	if (q->call->shape == UPLOAD)
		after(w, MS, q->gateway, on_credit, q);
	if (q->pooled.has_stream)
		set_streaming(w, q);
}

static void detach(struct world *w, struct request *q)
{
	const struct jsl_version_settings *s = &q->call->version->function->settings;
	struct instance *i = q->instance;

	if (q->call->shape != HANDSHAKE) {
		if (!s->server || i->n_streams >= s->max_streams)
			return;
		i->n_streams++;
	}
	q->detached = true;
	i->n_running--;
	jsl_pool_detach(q->worker->pool, w->now_us, &q->pooled);
	instance_run_next(w, i);
}

void stream_continue(struct world *w, struct request *q)
{
	uint64_t most_us = q->call->version->function->stream_us;
	uint64_t us = between(w, most_us / 2, most_us);

	w->streams++;
	set_streaming(w, q);
	detach(w, q);
	if (q->call->shape != UPLOAD)
		worker_send_head(w, q);
	q->answer.result.run_us += us;
	after(w, us, q->worker, on_ended, q);
}
