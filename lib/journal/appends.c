/* SPDX-License-Identifier: BSD-2-Clause */
/* The appends of this voter, and applying each append once; see appends.h. */

#include <assert.h>
#include <errno.h>
#include <stdlib.h>

#include "base/rule.h"
#include "journal/journal_int.h"

struct append {
	struct jsl_pending pending;
	struct jsl_blob *data;
};

static struct append *append_of(const struct jsl_pending *p)
{
	return jsl_container_of(p, struct append, pending);
}

int jsl_journal__appends_push(struct jsl_journal *j, uint64_t number,
			      struct jsl_blob *data)
{
	struct jsl_pending_queue *q = &j->appends.queue;
	struct append *a;

	assert(number > j->appends.last_number);
	if (!jsl_journal__is_voter(j))
		return -EPERM;
	if (jsl_blob_len(data) > JSL_JOURNAL_ENTRY_MAX)
		return -EMSGSIZE;
	if (q->bytes >= j->limits.uncommitted)
		return -ENOBUFS;
	a = calloc(1, sizeof(*a));
	if (a == NULL)
		return -ENOMEM;
	j->appends.last_number = number;
	a->pending = (struct jsl_pending){.number = number,
					  .bytes = jsl_journal__cost(data),
					  .until_us = UINT64_MAX};
	a->data = jsl_blob_ref(data);
	jsl_pending_push(q, &a->pending);
	/* L14: the leader opens an unused journal only when a STATE says has_appends. */
	if (!j->flags.used && q->count == 1)
		j->follower.state_sent = false;
	return 0;
}

/* Appends wait until this voter has applied the OPEN of its leader. By then it has
 * applied every append that survives from earlier leaders. It submits the rest. */
bool jsl_journal__appends_peek(const struct jsl_journal *j,
			       struct jsl_journal_entry *ret_e)
{
	const struct jsl_pending *p = j->appends.queue.unsent;
	uint64_t epoch = j->follower.promise.epoch;

	if (p == NULL || epoch == 0 || j->open_epoch != epoch)
		return false;
	*ret_e = (struct jsl_journal_entry){.kind = JSL_JOURNAL_DATA,
					    .origin = j->id,
					    .boot = j->boot,
					    .number = p->number,
					    .data = append_of(p)->data};
	return true;
}

static void free_append(void *arg, struct jsl_pending *p)
{
	(void)arg;
	jsl_blob_unref(append_of(p)->data);
	free(append_of(p));
}

void jsl_journal__appends_settle(struct jsl_journal *j)
{
	struct jsl_pending_queue *q = &j->appends.queue;
	uint64_t number = jsl_journal_appended(j);
	struct jsl_pending *p;

	while ((p = jsl_pending_next(q, NULL)) != NULL && p->number <= number) {
		jsl_pending_remove(q, p);
		free_append(NULL, p);
	}
}

void jsl_journal__appends_deinit(struct jsl_journal *j)
{
	jsl_pending_clear(&j->appends.queue, free_append, NULL);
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
