/* SPDX-License-Identifier: BSD-2-Clause */
/* A voter that may have lost entries; see recovery.h. */

#include "base/rule.h"
#include "journal/journal_int.h"

/* A learner obeys without a promise, and may become a voter before it gives one. */
static bool has_promised(const struct jsl_journal *j)
{
	return jsl_journal__is_voter(j) &&
	       j->follower.promised_epoch >= j->follower.promise.epoch;
}

bool jsl_journal__counts(const struct jsl_journal *j)
{
	return has_promised(j) && !j->flags.recovering &&
	       !j->storage.saved_flags.recovering;
}

void jsl_journal__recovery_begin(struct jsl_journal *j)
{
	j->flags.recovering = true;
	j->recovery.catch_up_index = 0;
	j->follower.state_sent = false;
}

/*
 * A new record may replace a lost one, so the program has saved it as recovering. A save
 * of the flags that is under way may reach the disk before or after that. It is repeated.
 */
void jsl_journal__recovery_new_record(struct jsl_journal *j)
{
	struct jsl_journal__storage *s = &j->storage;

	jsl_journal__recovery_begin(j);
	j->flags.recovering = JSL_RULE(L13_NEW);
	s->saved_flags.recovering = s->saving_flags.recovering = j->flags.recovering;
	s->save_again = s->saving;
}

/* The leader's log has every committed entry that this voter may have lost. So its end at
 * the first ENTRIES is far enough. */
void jsl_journal__recovery_update(struct jsl_journal *j,
				  const struct jsl_journal_message *m)
{
	if (j->recovery.catch_up_index == 0)
		j->recovery.catch_up_index = JSL_RULE(L13_WHOLE) ? m->last_index : 1;
	j->flags.loss_accepted |= m->loss_accepted && j->flags.recovering;
}

static bool has_caught_up(const struct jsl_journal *j)
{
	return j->recovery.catch_up_index != 0 &&
	       jsl_journal__ackable_index(j) >= j->recovery.catch_up_index;
}

/*
 * Every list of voters after the first is a committed entry. So a voter that has such a
 * list and is not bound may have lost entries. It may then have founded a second cluster
 * (L29), whose leader ended the recovery by L14.
 */
void jsl_journal__recovery_check_list(struct jsl_journal *j)
{
	if (!j->flags.bound && jsl_journal__is_voter(j) && !has_caught_up(j) &&
	    jsl_journal__adopted_list(j) != 0 && JSL_RULE(L29_OVER))
		j->flags.recovering = true;
}

void jsl_journal__recovery_advance(struct jsl_journal *j)
{
	if (j->flags.recovering && has_promised(j) && has_caught_up(j))
		j->flags.recovering = false;
}
