/* SPDX-License-Identifier: BSD-2-Clause */
/* The queue of callbacks to the owner that wait for the end of the step. */

#include <assert.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>

#include <event2/event.h>

#include <jsl/err.h>

#include "io/release.h"
#include "node/node_int.h"

void jsl_node__notice_free(struct jsl_node_notice *it)
{
	switch (it->type) {
	case JSL_NODE_NOTICE_SERVICE:
		jsl_blob_unref(it->service.event.data);
		jsl_blob_unref(it->service.voters);
		jsl_blob_unref(it->service.message.payload);
		break;
	case JSL_NODE_NOTICE_START:
	case JSL_NODE_NOTICE_STOP:
	case JSL_NODE_NOTICE_PROGRESS:
	case JSL_NODE_NOTICE_RESULT: jsl_blob_unref(it->message.payload); break;
	case JSL_NODE_NOTICE_MEMBER: free(it->change); break;
	case JSL_NODE_NOTICE_LOAD:
	case JSL_NODE_NOTICE_APPLY: jsl_blob_unref(it->journal.entry.data); break;
	case JSL_NODE_NOTICE_READ:
	case JSL_NODE_NOTICE_OP_DONE: jsl_blob_unref(it->op.data); break;
	default: break;
	}
}

void jsl_node__watch_free(struct jsl_node *n, bool *freed)
{
	n->freed = freed;
}

static int make_room(struct jsl_node *n)
{
	size_t size = n->notices_size == 0 ? 16 : n->notices_size * 2;
	struct jsl_node_notice *notices;

	if (n->n_notices < n->notices_size)
		return 0;
	notices = realloc(n->notices, size * sizeof(*notices));
	if (notices == NULL)
		return -ENOMEM;
	n->notices = notices;
	n->notices_size = size;
	return 0;
}

void jsl_node__notify(struct jsl_node *n, struct jsl_node_notice notice)
{
	if (make_room(n) < 0) {
		jsl_node__notice_free(&notice);
		jsl_node__fatal(n, -ENOMEM, "out of memory");
		return;
	}
	n->notices[n->n_notices++] = notice;
	event_active(n->notify_event, EV_TIMEOUT, 0);
}

/* Needs no memory, so that it can report the lack of it. */
void jsl_node__fatal_line(struct jsl_node *n, int err, const char *line)
{
	assert(err < 0);
	if (n->fatal_err != 0)
		return;
	n->fatal_err = err;
	snprintf(n->fatal, sizeof(n->fatal), "%s", line);
	event_active(n->notify_event, EV_TIMEOUT, 0);
}

void jsl_node__fatal(struct jsl_node *n, int err, const char *text)
{
	char line[JSL_NODE_ERRMSG_MAX];

	snprintf(line, sizeof(line), "%s: %s", text, jsl_strerror(err));
	jsl_node__fatal_line(n, err, line);
}

void jsl_node__notices_deinit(struct jsl_node *n)
{
	for (size_t i = 0; i < n->n_notices; i++)
		jsl_node__notice_free(&n->notices[i]);
	free(n->notices);
	jsl_io_event_free(n->notify_event);
}
