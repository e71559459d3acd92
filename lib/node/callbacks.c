/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Calls the owner back for everything that waits in the queue of notices.c. This
 * happens in the event loop, after the step and in order. So a callback may call any
 * function of the node, jsl_node_free() included.
 */

#include <errno.h>
#include <stdlib.h>

#include <event2/event.h>

#include "base/list.h"
#include "legacy/legacy.h"
#include "node/node_int.h"

static void notify_end(const struct jsl_node_job_opts *opts,
		       const struct jsl_queue_message *m)
{
	struct jsl_node_job_end end = {
		.job = m->job,
		.outcome = m->outcome,
		.reason = m->reason,
		.retry_after_ms = m->retry_after_ms,
		.payload = m->outcome == JSL_QUEUE_DONE ? m->payload : NULL,
		.worker = m->node.id,
		.attempt = m->attempt,
		.epoch = m->epoch,
		.queued_us = m->queued_us,
		.tried = m->tried,
		.n_tried = m->n_tried,
	};

	opts->on_end(opts->arg, &end);
}

static void notify_result(struct jsl_node *n, const struct jsl_queue_message *end)
{
	struct jsl_map_node *found = jsl_map_get(&n->jobs, jsl_key_bytes(end->job.bytes));
	struct jsl_node_job job;

	if (found == NULL)
		return; /* cancelled meanwhile */
	job = *jsl_container_of(found, struct jsl_node_job, node);
	jsl_map_remove(&n->jobs, found);
	free(jsl_container_of(found, struct jsl_node_job, node));
	if (!jsl_legacy_notify_end(&job.opts, end))
		notify_end(&job.opts, end);
}

static void notify_progress(struct jsl_node *n, const struct jsl_queue_message *word)
{
	struct jsl_map_node *found =
		jsl_map_get(&n->jobs, jsl_key_bytes(word->job.bytes));
	const struct jsl_node_job *job;

	if (found == NULL)
		return;
	job = jsl_container_of(found, struct jsl_node_job, node);
	if (!jsl_legacy_notify_progress(&job->opts, word) &&
	    job->opts.on_progress != NULL)
		job->opts.on_progress(job->opts.arg, &(struct jsl_node_job_progress){
							     .job = word->job,
							     .payload = word->payload,
							     .worker = word->node.id,
							     .attempt = word->attempt,
						     });
}

static void notify_start(struct jsl_node *n, const struct jsl_queue_message *m)
{
	const struct jsl_node_job_start start = {.job = m->job,
						 .payload = m->payload,
						 .epoch = m->leader.epoch,
						 .attempt = m->attempt};

	if (n->on_start != NULL)
		n->on_start(n->callbacks.work_arg, &start);
	else if (n->callbacks.start != NULL)
		n->callbacks.start(n->callbacks.work_arg, m->job, m->payload);
}

static void notify_service(struct jsl_node *n, const struct jsl_node_notice *it)
{
	struct jsl_service_event event = it->service.event;

	if (event.type == JSL_SERVICE_QUEUE)
		event.message = &it->service.message;
	event.voters = jsl_blob_data(it->service.voters);
	n->on_service(n->service_arg, &event);
}

static void notify_owner(struct jsl_node *n, const struct jsl_node_notice *it)
{
	struct jsl_node_callbacks *cb = &n->callbacks;

	if (it->type == JSL_NODE_NOTICE_RESULT)
		notify_result(n, &it->message);
	else if (it->type == JSL_NODE_NOTICE_PROGRESS)
		notify_progress(n, &it->message);
	else if (it->type == JSL_NODE_NOTICE_ROLE && cb->role != NULL)
		cb->role(cb->arg, it->role.from, it->role.to);
	else if (it->type == JSL_NODE_NOTICE_LEADER && cb->leader != NULL)
		cb->leader(cb->arg, it->leader);
	else if (it->type == JSL_NODE_NOTICE_MEMBER && cb->member != NULL)
		cb->member(cb->arg, it->change);
	else if (it->type == JSL_NODE_NOTICE_START)
		notify_start(n, &it->message);
	else if (it->type == JSL_NODE_NOTICE_STOP && cb->stop != NULL)
		cb->stop(cb->work_arg, it->message.job);
	else if (it->type == JSL_NODE_NOTICE_WANTED && cb->wanted != NULL)
		cb->wanted(cb->work_arg, it->wanted);
	else if (it->type == JSL_NODE_NOTICE_LEFT && cb->left != NULL)
		cb->left(cb->arg);
	else if (it->type == JSL_NODE_NOTICE_SERVICE)
		notify_service(n, it);
	else if (it->type == JSL_NODE_NOTICE_RECONFIG)
		jsl_node__reconfig_notice(n, &it->reconfig);
	else if (it->type == JSL_NODE_NOTICE_READ)
		jsl_node__read_notice(n, &it->op);
	else if (it->type == JSL_NODE_NOTICE_OP_DONE)
		jsl_node__op_notice(n, &it->op);
	else if (it->type >= JSL_NODE_NOTICE_LOAD)
		jsl_node__journal_notice(n, it);
}

static void notify_fatal(struct jsl_node *n)
{
	if (n->fatal_err == 0 || n->fatal_told)
		return;
	n->fatal_told = true;
	if (n->callbacks.fatal != NULL)
		n->callbacks.fatal(n->callbacks.arg, n->fatal_err, n->fatal);
}

/* Makes the callbacks that wait now. Those that they add wait for the next pass. */
static void notify_all(evutil_socket_t fd, short what, void *arg)
{
	struct jsl_node *n = arg;
	struct jsl_node_notice *notices = n->notices;
	size_t count = n->n_notices;
	bool freed = false;

	(void)fd;
	(void)what;
	n->notices = NULL;
	n->n_notices = n->notices_size = 0;
	jsl_node__watch_free(n, &freed);
	for (size_t i = 0; i < count; i++) {
		if (!freed)
			notify_owner(n, &notices[i]);
		jsl_node__notice_free(&notices[i]);
	}
	free(notices);
	if (!freed)
		notify_fatal(n);
	if (!freed)
		jsl_node__watch_free(n, NULL);
}

int jsl_node__callbacks_init(struct jsl_node *n)
{
	n->notify_event = event_new(n->base, -1, 0, notify_all, n);
	return n->notify_event != NULL ? 0 : -ENOMEM;
}
