/* SPDX-License-Identifier: BSD-2-Clause */
/* The newest lines of a log; see tail.h. */

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "app/logs/tail.h"
#include "base/util.h"

#define BATCH_BYTES  (256u << 10) /* so that a flood cannot hold up other logs */
#define GAP_TEXT_MAX 128

void jsl_logs_tail_init(struct jsl_logs_tail *t)
{
	*t = (struct jsl_logs_tail){.backlog = &t->lines};
	jsl_list_init(&t->lines);
}

void jsl_logs_tail_deinit(struct jsl_logs_tail *t)
{
	jsl_logs_tail_trim(t, 0, 0);
}

/* ---- the gap ---- */

/* The number of the function's lines that @e stands for. */
static uint64_t weight(const struct jsl_logs_entry *e)
{
	return jsl_max(e->dropped, 1);
}

static void widen_gap(struct jsl_logs_tail *t, const struct jsl_logs_entry *lost)
{
	t->gap = (struct jsl_logs_entry){.seq = lost->seq,
					 .time_us = lost->time_us,
					 .version = lost->version,
					 .worker = lost->worker,
					 .instance = lost->instance,
					 .stream = FUNCTIONS__STREAM__NOTE,
					 .dropped = t->gap.dropped + weight(lost)};
}

static struct jsl_logs_entry describe_gap(const struct jsl_logs_tail *t,
					  char text[GAP_TEXT_MAX])
{
	struct jsl_logs_entry e = t->gap;

	snprintf(text, GAP_TEXT_MAX,
		 "%" PRIu64 " %s dropped before the worker could write to its disk",
		 e.dropped, e.dropped == 1 ? "line was" : "lines were");
	e.text = (struct jsl_bytes){text, strlen(text)};
	return e;
}

/* ---- adding and removing lines ---- */

void jsl_logs_tail_trim(struct jsl_logs_tail *t, size_t cached_bytes,
			size_t backlog_bytes)
{
	while (t->cached_bytes > cached_bytes || t->backlog_bytes > backlog_bytes) {
		struct jsl_logs_line *line =
			jsl_logs_line_of(jsl_list_pop_front(&t->lines));

		if (t->backlog == &line->link) {
			t->backlog = t->lines.next;
			t->backlog_bytes -= line->bytes;
			widen_gap(t, &line->entry);
		} else {
			t->cached_bytes -= line->bytes;
		}
		t->after = line->entry.seq;
		jsl_logs_line_unref(line);
	}
}

void jsl_logs_tail_push(struct jsl_logs_tail *t, const struct jsl_logs_entry *entry)
{
	struct jsl_logs_line *line = jsl_logs_line_new(entry);

	if (line == NULL) {
		jsl_logs_tail_trim(t, 0, 0);
		widen_gap(t, entry);
		t->after = entry->seq;
		return;
	}
	jsl_list_push_back(&t->lines, &line->link);
	if (t->backlog == &t->lines)
		t->backlog = &line->link;
	t->backlog_bytes += line->bytes;
}

void jsl_logs_tail_drain(struct jsl_logs_tail *t,
			 void (*take)(void *arg, struct jsl_logs_entry entry), void *arg)
{
	char text[GAP_TEXT_MAX];

	if (t->gap.dropped > 0)
		take(arg, describe_gap(t, text));
	jsl_list_foreach (it, &t->lines)
		take(arg, jsl_logs_line_of(it)->entry);
	jsl_logs_tail_deinit(t);
	jsl_logs_tail_init(t);
}

void jsl_logs_tail_renumber(struct jsl_logs_tail *t, uint64_t offset)
{
	jsl_list_foreach (it, &t->lines)
		jsl_logs_line_of(it)->entry.seq += offset;
	if (t->gap.dropped > 0) {
		t->gap.seq += offset;
		t->after = t->gap.seq;
	}
}

/* ---- writing ---- */

bool jsl_logs_tail_is_written(const struct jsl_logs_tail *t)
{
	return t->backlog_bytes == 0 && t->gap.dropped == 0;
}

void jsl_logs_tail_begin_write(struct jsl_logs_tail *t, struct jsl_logs_batch *ret_batch)
{
	struct jsl_logs_batch *b = ret_batch;
	size_t bytes = 0;

	t->is_writing = true;
	b->n = b->n_written = 0;
	b->is_partial = true;
	if (t->gap.dropped > 0) {
		char text[GAP_TEXT_MAX];
		struct jsl_logs_entry gap = describe_gap(t, text);

		b->lines[0] = jsl_logs_line_new(&gap);
		if (b->lines[0] == NULL)
			return;
		b->n++;
	}
	for (struct jsl_list *it = t->backlog; it != &t->lines; it = it->next) {
		struct jsl_logs_line *line = jsl_logs_line_of(it);

		if (b->n == JSL_LOGS_BATCH_LINES || bytes >= BATCH_BYTES)
			return;
		line->references++;
		b->lines[b->n++] = line;
		bytes += line->bytes;
	}
	b->is_partial = false;
}

void jsl_logs_tail_end_write(struct jsl_logs_tail *t, struct jsl_logs_batch *batch)
{
	for (size_t i = 0; i < batch->n_written; i++) {
		const struct jsl_logs_line *line = batch->lines[i];

		t->written_seq = line->entry.seq;
		if (t->backlog == &line->link) {
			t->backlog = t->backlog->next;
			t->backlog_bytes -= line->bytes;
			t->cached_bytes += line->bytes;
		} else { /* the gap's own line, or one that was trimmed during the write
			  */
			t->gap.dropped -= weight(&line->entry);
		}
	}
	for (size_t i = 0; i < batch->n; i++)
		jsl_logs_line_unref(batch->lines[i]);
	t->is_writing = false;
}

/* ---- reading ---- */

static void read_lines(const struct jsl_logs_tail *t, struct jsl_logs_page *p)
{
	const struct jsl_list *it = t->lines.prev;

	if (p->forward) { /* a follower's cursor is near the end */
		while (it != &t->lines && jsl_logs_line_of(it)->entry.seq > p->after)
			it = it->prev;
		it = it->next;
	}
	while (it != &t->lines && jsl_logs_page_offer(p, &jsl_logs_line_of(it)->entry))
		it = p->forward ? it->next : it->prev;
	jsl_logs_page_pass(p, t->after, UINT64_MAX);
}

static void read_gap(const struct jsl_logs_tail *t, struct jsl_logs_page *p)
{
	char text[GAP_TEXT_MAX];
	struct jsl_logs_entry gap = describe_gap(t, text);

	(void)jsl_logs_page_offer(p, &gap);
	jsl_logs_page_pass(p, t->written_seq, t->after);
}

void jsl_logs_tail_read(const struct jsl_logs_tail *t, struct jsl_logs_page *p)
{
	while (!jsl_logs_page_is_done(p)) {
		uint64_t seq = jsl_logs_page_next_seq(p);

		if (seq > t->after)
			read_lines(t, p);
		else if (seq > t->written_seq && !t->is_writing)
			read_gap(t, p);
		else /* a batch that is under way may still close the gap */
			return;
	}
}
