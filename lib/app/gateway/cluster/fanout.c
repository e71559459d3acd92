/* SPDX-License-Identifier: BSD-2-Clause */
/* One request to many workers; see fanout.h. */

#include "config.h"

#include <errno.h>
#include <event2/event.h>
#include <stdlib.h>

#include "app/gateway/cluster/fanout.h"
#include "app/store/model/features.h"
#include "base/cleanup.h"

struct target {
	struct jsl_fanout *fanout;
	uint64_t worker;
	uint64_t request_id; /* 0: it has ended */
};

struct jsl_fanout {
	struct jsl_fanout_opts opts;
	struct event *end; /* becomes active when no request is open */
	size_t open, missing, n;
	struct target targets[];
};

void jsl_fanout_cancel(struct jsl_fanout *f)
{
	const struct jsl_gateway_cluster *cluster = f->opts.cluster;

	for (size_t i = 0; i < f->n; i++)
		if (f->targets[i].request_id != 0)
			cluster->cancel_request(cluster->arg, f->targets[i].request_id);
	event_free(f->end);
	free(f);
}

static void on_end(evutil_socket_t fd, short what, void *arg)
{
	struct jsl_fanout *f = arg;
	struct jsl_fanout_opts opts = f->opts;
	size_t missing = f->missing;

	(void)fd;
	(void)what;
	jsl_fanout_cancel(f);
	opts.done(opts.arg, missing);
}

/* The callback comes last, because it may free the fanout. */
static void on_reply(void *arg, const struct jsl_node_reply *reply)
{
	struct target *target = arg;
	struct jsl_fanout *f = target->fanout;

	target->request_id = 0;
	if (--f->open == 0)
		event_active(f->end, EV_TIMEOUT, 0);
	if (reply->err != 0)
		f->missing++;
	else
		f->opts.each(f->opts.arg, target->worker, reply->data);
}

static void ask(struct jsl_fanout *f, uint64_t worker)
{
	const struct jsl_gateway_cluster *cluster = f->opts.cluster;
	struct target *target = &f->targets[f->n++];

	*target = (struct target){.fanout = f, .worker = worker};
	if (cluster->request(cluster->arg, worker, f->opts.request, f->opts.timeout_ms,
			     on_reply, target, &target->request_id) == 0)
		f->open++;
	else
		f->missing++;
}

int jsl_fanout_start(const struct jsl_fanout_opts *opts, struct jsl_fanout **ret_fanout)
{
	uint64_t feature = opts->feature != 0 ? opts->feature : JSL_FEATURE_HANDLERS;
	size_t n;
	jsl_autofree struct jsl_node_info *infos =
		jsl_gateway_cluster_members(opts->cluster, &n);
	struct jsl_fanout *f = calloc(1, sizeof(*f) + n * sizeof(f->targets[0]));

	if (infos == NULL || f == NULL ||
	    (f->end = evtimer_new(opts->base, on_end, f)) == NULL) {
		free(f);
		return -ENOMEM;
	}
	f->opts = *opts;
	for (size_t i = 0; i < n; i++)
		if ((infos[i].features & feature) != 0 &&
		    (opts->worker == 0 || opts->worker == infos[i].id))
			ask(f, infos[i].id);
	if (f->open == 0)
		event_active(f->end, EV_TIMEOUT, 0);
	*ret_fanout = f;
	return 0;
}
