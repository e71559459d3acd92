/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Sends a log to another voter: a leader to all voters, and in L3 a voter to its leader.
 * Who is behind the first entry of the log gets a snapshot first (L16).
 */

#include <string.h>

#include "base/rule.h"
#include "journal/journal_int.h"

static void drop_snapshot(struct jsl_journal__peer *p)
{
	jsl_blob_unref(p->transfer.snapshot.data);
	p->transfer = (struct jsl_journal__transfer){0};
	p->heard_offset = 0;
}

void jsl_journal__send_stop(struct jsl_journal__peer *p)
{
	drop_snapshot(p);
	p->sending = false;
}

void jsl_journal__send_from(struct jsl_journal__peer *p, uint64_t after)
{
	drop_snapshot(p);
	p->sending = true;
	p->greeted = false;
	p->next = after + 1;
	p->heard = p->received = after;
	p->told = 0;
}

static bool needs_snapshot(const struct jsl_journal *j, const struct jsl_journal__peer *p)
{
	return p->up && p->sending && p->transfer.snapshot.data == NULL &&
	       p->next <= j->log.base.index;
}

bool jsl_journal__send_wants(const struct jsl_journal *j)
{
	for (size_t i = 0; i < j->n_peers; i++)
		if (needs_snapshot(j, &j->peers[i]))
			return true;
	return false;
}

void jsl_journal__send_snapshot(struct jsl_journal *j,
				const struct jsl_journal_snapshot *s)
{
	for (size_t i = 0; i < j->n_peers; i++) {
		struct jsl_journal__peer *p = &j->peers[i];

		if (!needs_snapshot(j, p))
			continue;
		p->transfer.snapshot = *s;
		jsl_blob_ref(s->data);
		p->greeted = false;
	}
}

void jsl_journal__send_heard(struct jsl_journal__peer *p,
			     const struct jsl_journal_message *m)
{
	uint64_t end = p->transfer.snapshot.at.index;
	uint64_t sent = p->transfer.snapshot.data != NULL ? end : p->next - 1;
	uint64_t last = m->last < sent ? m->last : sent;

	if (!p->sending)
		return;
	p->heard_offset = m->offset;
	if (last > p->heard)
		p->heard = last;
	if (m->received > p->received && m->received <= sent)
		p->received = m->received;
	if (p->heard > p->received)
		p->received = p->heard;
	if (p->transfer.snapshot.data == NULL || p->heard < end)
		return;
	drop_snapshot(p);
	p->greeted = false;
	p->next = end + 1;
	p->received = p->heard;
}

/* One part is on its way at a time. */
static void send_part(struct jsl_journal *j, struct jsl_journal__peer *p)
{
	const struct jsl_journal_snapshot *s = &p->transfer.snapshot;
	uint64_t size = jsl_blob_len(s->data), done = p->transfer.done;
	uint64_t len = size - done < j->limits.window ? size - done : j->limits.window;
	struct jsl_journal_message *m;
	struct jsl_blob *part;

	if (p->greeted && (done == size || p->heard_offset != done))
		return;
	part = jsl_blob_new((const char *)jsl_blob_data(s->data) + done, (size_t)len);
	if (part == NULL) {
		j->starved = true;
		return;
	}
	m = jsl_journal__message(j, JSL_JOURNAL_SNAPSHOT, p->id);
	m->snapshot = *s;
	m->snapshot.data = NULL;
	m->offset = done;
	m->size = size;
	m->part = part;
	p->transfer.done = done + len;
	p->greeted = true;
}

static void send_entries(struct jsl_journal *j, struct jsl_journal__peer *p)
{
	uint64_t last = jsl_journal__last(&j->log).index;
	uint64_t under_way = jsl_journal__end(&j->log, p->next - 1) -
			     jsl_journal__end(&j->log, p->received);
	size_t n = p->next <= last && under_way < j->limits.window
			   ? jsl_journal__batch(&j->log, p->next, last, j->limits.window)
			   : 0;
	struct jsl_journal_message *m;

	if (n == 0 && p->greeted && p->told >= j->committed)
		return;
	m = jsl_journal__message(j, JSL_JOURNAL_ENTRIES, p->id);
	m->before = (struct jsl_journal_position){
		jsl_journal__epoch_at(&j->log, p->next - 1), p->next - 1};
	m->entries = jsl_journal__at(&j->log, p->next);
	m->n_entries = n;
	m->last = last;
	m->committed = j->committed;
	m->accepted = p->lost && jsl_journal__leads(j);
	p->greeted = true;
	p->told = j->committed;
	p->next += n;
	j->more |= n > 0 && p->next <= last;
}

void jsl_journal__send_advance(struct jsl_journal *j)
{
	for (size_t i = 0; i < j->n_peers; i++) {
		struct jsl_journal__peer *p = &j->peers[i];

		if (!p->up || !p->sending)
			continue;
		if (p->transfer.snapshot.data != NULL)
			send_part(j, p);
		else if (p->next > j->log.base.index)
			send_entries(j, p);
	}
}
