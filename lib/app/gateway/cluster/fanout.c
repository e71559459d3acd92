/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * One request to all workers that run handlers, for their logs and counts; see invoker.h.
 */

#include "config.h"

#include <errno.h>
#include <event2/event.h>
#include <stdlib.h>

#include "app/gateway/invoke/invoker_int.h"
#include "app/store/model/features.h"
#include "base/cleanup.h"

struct question {
	struct jsl_inquiry *inquiry;
	uint64_t worker;
	uint64_t request_id; /* 0: it has ended */
};

struct jsl_inquiry {
	struct jsl_invoker *invoker;
	struct jsl_list list;
	struct jsl_inquiry_opts opts;
	struct event *end; /* becomes active when no question is open */
	size_t open, missing, n;
	struct question questions[];
};

void jsl_invoker_cancel_inquiry(struct jsl_inquiry *q)
{
	const struct jsl_gateway_cluster *cluster = &q->invoker->opts.cluster;

	for (size_t i = 0; i < q->n; i++)
		if (q->questions[i].request_id != 0)
			cluster->cancel_request(cluster->arg, q->questions[i].request_id);
	jsl_list_remove(&q->list);
	event_free(q->end);
	free(q);
}

void jsl_invoker__cancel_inquiries(struct jsl_invoker *v)
{
	jsl_list_foreach_safe (it, &v->inquiries)
		jsl_invoker_cancel_inquiry(
			jsl_container_of(it, struct jsl_inquiry, list));
}

static void on_end(evutil_socket_t fd, short what, void *arg)
{
	struct jsl_inquiry *q = arg;
	struct jsl_inquiry_opts opts = q->opts;
	size_t missing = q->missing;

	(void)fd;
	(void)what;
	jsl_invoker_cancel_inquiry(q);
	opts.done(opts.arg, missing);
}

/* The callback comes last, because it may free the inquiry. */
static void on_reply(void *arg, const struct jsl_node_reply *reply)
{
	struct question *question = arg;
	struct jsl_inquiry *q = question->inquiry;

	question->request_id = 0;
	if (--q->open == 0)
		event_active(q->end, EV_TIMEOUT, 0);
	if (reply->err != 0)
		q->missing++;
	else
		q->opts.each(q->opts.arg, question->worker, reply->data);
}

static void ask(struct jsl_inquiry *q, uint64_t worker)
{
	const struct jsl_gateway_cluster *cluster = &q->invoker->opts.cluster;
	struct question *question = &q->questions[q->n++];

	*question = (struct question){.inquiry = q, .worker = worker};
	if (cluster->request(cluster->arg, worker, q->opts.request, q->opts.timeout_ms,
			     on_reply, question, &question->request_id) == 0)
		q->open++;
	else
		q->missing++;
}

int jsl_invoker_ask_all(struct jsl_invoker *v, const struct jsl_inquiry_opts *opts,
			struct jsl_inquiry **ret_inquiry)
{
	size_t n;
	jsl_autofree struct jsl_node_info *infos = jsl_invoker__members(v, &n);
	struct jsl_inquiry *q = calloc(1, sizeof(*q) + n * sizeof(q->questions[0]));

	if (infos == NULL || q == NULL ||
	    (q->end = evtimer_new(v->opts.base, on_end, q)) == NULL) {
		free(q);
		return -ENOMEM;
	}
	q->invoker = v;
	q->opts = *opts;
	jsl_list_push_back(&v->inquiries, &q->list);
	for (size_t i = 0; i < n; i++)
		if ((infos[i].features & JSL_FEATURE_HANDLERS) != 0 &&
		    (opts->worker == 0 || opts->worker == infos[i].id))
			ask(q, infos[i].id);
	if (q->open == 0)
		event_active(q->end, EV_TIMEOUT, 0);
	*ret_inquiry = q;
	return 0;
}
