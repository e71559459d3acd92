/* SPDX-License-Identifier: BSD-2-Clause */
/* The reply to a query for log lines; see page.h. */

#include "config.h"

#include <string.h>

#include "app/logs/format.h"
#include "app/logs/page.h"
#include "app/store/model/codec.h"
#include "base/cleanup.h"
#include "base/util.h"

void jsl_logs_page_init(struct jsl_logs_page *p, const Functions__LogsQuery *query,
			const struct jsl_logs_numbers *numbers)
{
	*p = (struct jsl_logs_page){.query = query,
				    .until = numbers->last_seq,
				    .newest_seq = numbers->last_seq};
	for (size_t i = 0; query->request_id == NULL && i < query->n_cursors; i++) {
		if (query->cursors[i]->worker == numbers->worker) {
			p->forward = true;
			p->after = p->cursor = query->cursors[i]->after;
		}
	}
	/* The worker has crashed since it made this cursor, and its clock was set back.
	 */
	if (p->cursor > numbers->last_seq) {
		p->after = numbers->crash_seq;
		p->missed = true;
	}
	if (query->from_us > p->after)
		p->after = jsl_min(query->from_us - 1, p->until);
}

void jsl_logs_page_deinit(struct jsl_logs_page *p)
{
	for (size_t i = 0; i < p->n; i++)
		jsl_logs_line_unref(p->lines[i]);
}

bool jsl_logs_page_is_done(const struct jsl_logs_page *p)
{
	return p->full || p->after >= p->until;
}

uint64_t jsl_logs_page_next_seq(const struct jsl_logs_page *p)
{
	return p->forward ? p->after + 1 : p->until;
}

/* ---- collecting lines ---- */

static bool matches(const Functions__LogsQuery *q, const struct jsl_logs_entry *e)
{
	if (q->request_id != NULL)
		return e->request_id != NULL && strcmp(e->request_id, q->request_id) == 0;
	return e->time_us >= q->from_us && (q->version == 0 || e->version == q->version);
}

static bool has_room(const struct jsl_logs_page *p)
{
	const Functions__LogsQuery *q = p->query;

	if (p->n == JSL_LOGS_PAGE_LINES || p->bytes >= JSL_LOGS_PAGE_BYTES)
		return false;
	if (q->request_id != NULL)
		return p->bytes < q->max_bytes;
	return q->max_lines == 0 || p->n < q->max_lines;
}

void jsl_logs_page_pass(struct jsl_logs_page *p, uint64_t after, uint64_t until)
{
	if (p->full)
		return;
	if (p->forward)
		p->after = jsl_max(p->after, jsl_min(until, p->until));
	else
		p->until = jsl_min(p->until, after);
}

bool jsl_logs_page_offer(struct jsl_logs_page *p, const struct jsl_logs_entry *entry)
{
	bool is_unread = entry->seq > p->after && entry->seq <= p->until;

	if (is_unread && matches(p->query, entry)) {
		struct jsl_logs_line *line =
			has_room(p) ? jsl_logs_line_new(entry) : NULL;

		if (line == NULL) {
			p->full = true;
			return false;
		}
		p->lines[p->n++] = line;
		p->bytes += line->entry.text.len + 1;
	}
	p->missed |= is_unread && entry->dropped > 0;
	jsl_logs_page_pass(p, entry->seq - 1, entry->seq);
	return !jsl_logs_page_is_done(p);
}

/* Takes the first or the last line out of the whole lines from *@begin to *@end. */
static char *take_line(char **begin, char **end, bool first)
{
	char *line = *begin, *newline;

	if (first) {
		newline = rawmemchr(line, '\n');
		*newline = '\0';
		*begin = newline + 1;
		return line;
	}
	(*end)[-1] = '\0';
	newline = memrchr(line, '\n', (size_t)(*end - line));
	*end = newline != NULL ? newline + 1 : line;
	return *end;
}

void jsl_logs_page_scan(struct jsl_logs_page *p, char *content, size_t len,
			uint64_t after, uint64_t until)
{
	char *newline = len > 0 ? memrchr(content, '\n', len) : NULL;
	char *end = newline != NULL ? newline + 1 : content; /* without a torn line */
	bool follows_damage = false;

	while (content != end && !jsl_logs_page_is_done(p)) {
		struct jsl_logs_entry e;
		bool is_valid =
			jsl_logs_decode(take_line(&content, &end, p->forward), &e) &&
			e.seq > after && e.seq <= until;

		if (is_valid) {
			p->missed |= follows_damage && e.seq > p->after;
			(void)jsl_logs_page_offer(p, &e);
		}
		follows_damage = !is_valid;
	}
	p->missed |= !jsl_logs_page_is_done(p) && p->after < until;
	jsl_logs_page_pass(p, after, until);
}

/* ---- the reply ---- */

static Functions__Line message_of(const struct jsl_logs_entry *e, uint64_t sender)
{
	Functions__Line m = FUNCTIONS__LINE__INIT;

	m.seq = e->seq;
	m.time_us = e->time_us;
	m.version = e->version;
	m.instance = e->instance;
	m.stream = e->stream;
	m.request_id = (char *)e->request_id;
	m.text = (ProtobufCBinaryData){e->text.len, (uint8_t *)e->text.data};
	if (e->worker != sender)
		JSL_STORE_SET(&m, worker, e->worker);
	return m;
}

struct jsl_blob *jsl_logs_page_reply(const struct jsl_logs_page *p,
				     const struct jsl_logs_numbers *numbers)
{
	jsl_autofree Functions__Line *messages = calloc(p->n + 1, sizeof(*messages));
	bool passes_crash = p->cursor != 0 && p->cursor < numbers->crash_seq &&
			    p->after >= numbers->crash_seq;
	Functions__Line *lines[JSL_LOGS_PAGE_LINES];
	Functions__Logs logs = FUNCTIONS__LOGS__INIT;

	if (messages == NULL)
		return NULL;
	for (size_t i = 0; i < p->n; i++) {
		messages[i] = message_of(&p->lines[i]->entry, numbers->worker);
		lines[p->forward ? i : p->n - 1 - i] = &messages[i];
	}
	logs.lines = lines;
	logs.n_lines = p->n;
	logs.after = p->forward ? p->after : p->newest_seq;
	logs.has_more = logs.more = p->forward && p->after < p->until;
	logs.has_missed = logs.missed = p->forward && (p->missed || passes_crash);
	return jsl_store_pack(&logs.base);
}
