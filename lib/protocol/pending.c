/* SPDX-License-Identifier: BSD-2-Clause */
/* Requests that wait for their answers; see pending.h. */

#include <assert.h>

#include "base/util.h"
#include "protocol/pending.h"

void jsl_pending_init(struct jsl_pending_queue *q)
{
	*q = (struct jsl_pending_queue){.deadline_us = UINT64_MAX};
	jsl_list_init(&q->list);
}

void jsl_pending_push(struct jsl_pending_queue *q, struct jsl_pending *p)
{
	p->was_sent = p->is_sent = false;
	jsl_list_push_back(&q->list, &p->list);
	q->count++;
	q->bytes += p->bytes;
	q->deadline_us = jsl_min(q->deadline_us, p->until_us);
	if (q->unsent == NULL)
		q->unsent = p;
}

void jsl_pending_remove(struct jsl_pending_queue *q, struct jsl_pending *p)
{
	assert(q->count > 0 && q->bytes >= p->bytes);
	if (q->unsent == p)
		q->unsent = jsl_pending_next(q, p);
	if (p->is_sent)
		q->sent_bytes -= p->bytes;
	q->bytes -= p->bytes;
	jsl_list_remove(&p->list);
	if (--q->count == 0)
		q->deadline_us = UINT64_MAX;
}

struct jsl_pending *jsl_pending_next(const struct jsl_pending_queue *q,
				     const struct jsl_pending *p)
{
	struct jsl_list *next = p != NULL ? p->list.next : q->list.next;

	return next != &q->list ? jsl_container_of(next, struct jsl_pending, list) : NULL;
}

struct jsl_pending *jsl_pending_find(const struct jsl_pending_queue *q, uint64_t number)
{
	struct jsl_pending *p = jsl_pending_next(q, NULL);

	while (p != NULL && p->number != number)
		p = jsl_pending_next(q, p);
	return p;
}

void jsl_pending_mark_sent(struct jsl_pending_queue *q)
{
	struct jsl_pending *p = q->unsent;

	p->was_sent = p->is_sent = true;
	q->sent_bytes += p->bytes;
	q->unsent = jsl_pending_next(q, p);
}

void jsl_pending_rewind(struct jsl_pending_queue *q)
{
	struct jsl_pending *first = jsl_pending_next(q, NULL);

	for (struct jsl_pending *p = first; p != q->unsent; p = jsl_pending_next(q, p))
		p->is_sent = false;
	q->unsent = first;
	q->sent_bytes = 0;
}

void jsl_pending_expire_if(struct jsl_pending_queue *q, uint64_t now_us,
			   bool (*has_room)(void *arg),
			   void (*fn)(void *arg, struct jsl_pending *p), void *arg)
{
	if (now_us < q->deadline_us)
		return;
	q->deadline_us = UINT64_MAX;
	jsl_list_foreach_safe (it, &q->list) {
		struct jsl_pending *p = jsl_container_of(it, struct jsl_pending, list);

		if (now_us < p->until_us || (has_room != NULL && !has_room(arg))) {
			q->deadline_us = jsl_min(q->deadline_us, p->until_us);
			continue;
		}
		jsl_pending_remove(q, p);
		fn(arg, p);
	}
}
