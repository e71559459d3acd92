/* SPDX-License-Identifier: BSD-2-Clause */
/* The appends of this voter, and applying each append once; see appends.h. */

#include <assert.h>
#include <errno.h>
#include <stdlib.h>

#include "base/rule.h"
#include "journal/journal_int.h"

int jsl_journal__appends_push(struct jsl_journal *j, uint64_t number,
			      struct jsl_blob *data)
{
	struct jsl_journal__appends *q = &j->appends;
	struct jsl_journal__append *a;

	assert(number > q->last_number);
	if (!jsl_journal__is_voter(j))
		return -EPERM;
	if (jsl_blob_len(data) > JSL_JOURNAL_ENTRY_MAX)
		return -EMSGSIZE;
	if (q->bytes >= j->limits.uncommitted)
		return -ENOBUFS;
	a = calloc(1, sizeof(*a));
	if (a == NULL)
		return -ENOMEM;
	a->number = q->last_number = number;
	a->data = jsl_blob_ref(data);
	*q->tail = a;
	q->tail = &a->next;
	q->bytes += jsl_journal__cost(data);
	if (q->unsent == NULL)
		q->unsent = a;
	/* L14: the leader opens an unused journal only when a STATE says has_appends. */
	if (!j->flags.used && a == q->head)
		j->follower.state_sent = false;
	return 0;
}

/* Appends wait until this voter has applied the OPEN of its leader. By then it has
 * applied every append that survives from earlier leaders. It submits the rest. */
bool jsl_journal__appends_peek(const struct jsl_journal *j,
			       struct jsl_journal_entry *ret_e)
{
	const struct jsl_journal__append *a = j->appends.unsent;
	uint64_t epoch = j->follower.promise.epoch;

	if (a == NULL || epoch == 0 || j->open_epoch != epoch)
		return false;
	*ret_e = (struct jsl_journal_entry){.kind = JSL_JOURNAL_DATA,
					    .origin = j->id,
					    .boot = j->boot,
					    .number = a->number,
					    .data = a->data};
	return true;
}

void jsl_journal__appends_sent(struct jsl_journal *j)
{
	j->appends.sent_bytes += jsl_journal__cost(j->appends.unsent->data);
	j->appends.unsent = j->appends.unsent->next;
}

void jsl_journal__appends_rewind(struct jsl_journal *j)
{
	j->appends.unsent = j->appends.head;
	j->appends.sent_bytes = 0;
}

static void pop(struct jsl_journal__appends *q)
{
	struct jsl_journal__append *a = q->head;

	q->head = a->next;
	if (a->next == NULL)
		q->tail = &q->head;
	if (q->unsent == a)
		q->unsent = a->next;
	else
		q->sent_bytes -= jsl_journal__cost(a->data);
	q->bytes -= jsl_journal__cost(a->data);
	jsl_blob_unref(a->data);
	free(a);
}

void jsl_journal__appends_settle(struct jsl_journal *j)
{
	uint64_t number = jsl_journal_appended(j);

	while (j->appends.head != NULL && j->appends.head->number <= number)
		pop(&j->appends);
}

void jsl_journal__appends_deinit(struct jsl_journal *j)
{
	while (j->appends.head != NULL)
		pop(&j->appends);
}

/* ---- L25: duplicates ---- */

/* Finds or makes the row of voter @id. A full table drops the oldest boot. */
static struct jsl_journal_append_id *find_row(struct jsl_journal_last_applied *t,
					      uint64_t id)
{
	size_t at = 0;

	for (size_t i = 0; i < t->n; i++) {
		if (t->of[i].id == id)
			return &t->of[i];
		if (t->of[i].boot < t->of[at].boot)
			at = i;
	}
	if (t->n < JSL_ELECTION_VOTERS_MAX)
		at = t->n++;
	t->of[at] = (struct jsl_journal_append_id){.id = id};
	return &t->of[at];
}

bool jsl_journal__appends_apply(struct jsl_journal *j, const struct jsl_journal_entry *e)
{
	struct jsl_journal_append_id *last = find_row(&j->last_applied, e->origin);

	if (e->boot < last->boot ||
	    (e->boot == last->boot && e->number <= last->number && JSL_RULE(L25)))
		return false;
	last->boot = e->boot;
	last->number = e->number;
	return true;
}

uint64_t jsl_journal_appended(const struct jsl_journal *j)
{
	const struct jsl_journal_last_applied *t = &j->last_applied;

	for (size_t i = 0; i < t->n; i++)
		if (t->of[i].id == j->id && t->of[i].boot == j->boot)
			return t->of[i].number;
	return 0;
}
