/* SPDX-License-Identifier: BSD-2-Clause */
/* The messages of the update that a step builds. */

#include <assert.h>
#include <string.h>

#include "journal/journal_int.h"

/* A message to a leader is of the promised epoch, one to a voter of the own one. */
struct jsl_journal_message *jsl_journal__message(struct jsl_journal *j,
						 enum jsl_journal_kind kind, uint64_t to)
{
	struct jsl_journal_message *m = &j->messages[j->n_messages++];

	assert(j->n_messages <= j->cap_messages);
	memset(m, 0, sizeof(*m));
	m->kind = kind;
	m->from = j->id;
	m->to = to;
	m->history = j->history;
	m->leader = j->promise;
	if (jsl_journal__leads(j))
		m->leader = (struct jsl_election_leader){.epoch = j->epoch, .id = j->id};
	return m;
}

void jsl_journal__messages_clear(struct jsl_journal *j)
{
	for (size_t i = 0; i < j->n_messages; i++)
		jsl_blob_unref(j->messages[i].part);
	j->n_messages = 0;
}
