/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Serves the queries of gateways. A follower's query is usually complete from memory.
 * Other queries wait for the thread, which reads one file for them in each of their
 * turns.
 */

#include <stdlib.h>

#include "app/logs/logs_int.h"
#include "app/store/model/codec.h"
#include "base/clock.h"

#define QUERY_BYTES_MAX	  (256u << 10) /* a cursor for each of 4096 nodes fits */
#define WAITING_MAX	  64
#define OWNER_WAITING_MAX 8
#define SEARCH_US	  1000000 /* a gateway waits twice as long */

#define query_of(it) jsl_container_of(it, struct jsl_logs__query, link)

static void free_query(struct jsl_logs__query *q)
{
	jsl_list_remove(&q->link);
	jsl_logs_page_deinit(&q->page);
	jsl_logs_close(q->log);
	jsl_store_release(q->message);
	free(q);
}

void jsl_logs__free_queries(struct jsl_logs *l)
{
	jsl_list_foreach_safe (it, &l->queries)
		free_query(query_of(it));
}

/* Without @success the reply is empty, and the gateway counts this worker as unreachable.
 */
static void finish(struct jsl_logs *l, struct jsl_logs__query *q, bool success)
{
	jsl_autounref struct jsl_blob *reply =
		success ? jsl_logs_page_reply(&q->page, &l->numbers) : NULL;
	uint64_t id = q->id;

	free_query(q);
	l->has_readers = true;
	l->opts.reply(l->opts.arg, id, reply);
}

/* A gateway names no identity if it runs 0.3, or if the function has none in the store.
 */
static bool key_of(const struct jsl_logs *l, const Functions__LogsQuery *m,
		   struct jsl_logs_key *ret_key)
{
	if (m->has_identity)
		return jsl_logs_key_init(ret_key, m->name, m->owner, m->identity);
	return l->opts.identify(l->opts.arg, m->name, ret_key) &&
	       ret_key->owner == m->owner;
}

static void begin(struct jsl_logs *l, struct jsl_logs__query *q)
{
	struct jsl_logs_key key;

	jsl_logs_page_init(&q->page, q->message, &l->numbers);
	if (key_of(l, q->message, &key) && jsl_logs__find(l, &key) != NULL)
		q->log = jsl_logs_open(l, &key);
}

/* Returns true if @q needs no file. */
static bool read_memory(struct jsl_logs *l, struct jsl_logs__query *q)
{
	if (q->log == NULL)
		begin(l, q);
	if (q->log == NULL || q->log->is_deleted)
		jsl_logs_page_pass(&q->page, 0, UINT64_MAX);
	else
		jsl_logs_tail_read(&q->log->tail, &q->page);
	return jsl_logs_page_is_done(&q->page);
}

struct jsl_logs__query *jsl_logs__next_query(struct jsl_logs *l)
{
	jsl_list_foreach_safe (it, &l->queries) {
		if (!read_memory(l, query_of(it)))
			return query_of(it);
		finish(l, query_of(it), true);
	}
	return NULL;
}

void jsl_logs__end_read(struct jsl_logs *l, struct jsl_logs__query *q, int err)
{
	if (q->is_cancelled) {
		free_query(q);
	} else if (err < 0 || read_memory(l, q) || jsl_now_us() >= q->deadline_us) {
		finish(l, q, err == 0);
	} else {
		jsl_list_remove(&q->link);
		jsl_list_push_back(&l->queries, &q->link);
	}
}

static void wait_for_disk(struct jsl_logs *l, struct jsl_logs__query *q)
{
	size_t all = 0, own = 0;

	jsl_list_foreach (it, &l->queries) {
		all++;
		own += query_of(it)->message->owner == q->message->owner;
	}
	if (all >= WAITING_MAX || own >= OWNER_WAITING_MAX) {
		finish(l, q, false);
		return;
	}
	q->deadline_us = jsl_now_us() + SEARCH_US;
	jsl_list_push_back(&l->queries, &q->link);
	if (l->is_loaded)
		jsl_logs__next_turn(l);
}

void jsl_logs_query(struct jsl_logs *l, uint64_t id, struct jsl_bytes query)
{
	ProtobufCBinaryData bytes = {query.len, (uint8_t *)query.data};
	struct jsl_logs__query *q = calloc(1, sizeof(*q));

	if (q == NULL) {
		l->opts.reply(l->opts.arg, id, NULL);
		return;
	}
	q->id = id;
	jsl_list_init(&q->link);
	if (query.len <= QUERY_BYTES_MAX)
		q->message = jsl_store_unpack(&functions__logs_query__descriptor, bytes);
	if (q->message == NULL) {
		finish(l, q, false);
	} else if (q->message->request_id != NULL) {
		/* The response to a call waits for these lines, so they never come from a
		 * file. */
		(void)read_memory(l, q);
		finish(l, q, true);
	} else if (l->is_loaded && read_memory(l, q)) {
		finish(l, q, true);
	} else {
		wait_for_disk(l, q);
	}
}

void jsl_logs_cancel(struct jsl_logs *l, uint64_t id)
{
	jsl_list_foreach_safe (it, &l->queries) {
		struct jsl_logs__query *q = query_of(it);

		if (q->id != id)
			continue;
		if (l->turn.kind == JSL_LOGS__READ && l->turn.query == q)
			q->is_cancelled = true;
		else
			free_query(q);
	}
}
