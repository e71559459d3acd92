/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * What a leader concludes from the states that the voters have told it (L2): the history
 * that the journal opens in, whether the states are enough for that, and the best log.
 * Nothing here changes the journal.
 */

#include "base/rule.h"
#include "journal/journal_int.h"

/* The state of voter @i; that of this leader comes from its record and its log. */
struct state {
	bool lacking, accepted, restored, bound;
	uint64_t history;
	struct jsl_journal_position last;
};

static struct state state_of(const struct jsl_journal *j, size_t i)
{
	const struct jsl_journal__peer *p = &j->peers[i];

	if (i == j->self)
		return (struct state){.lacking = !jsl_journal__counts(j),
				      .accepted = j->record.accepted,
				      .restored = j->record.restored,
				      .bound = j->record.bound,
				      .history = j->history,
				      .last = jsl_journal__last(&j->log)};
	return (struct state){.lacking = p->lacking,
			      .accepted = p->accepted,
			      .restored = p->restored,
			      .bound = p->bound,
			      .history = p->history,
			      .last = p->n_runs > 0 ? p->runs[0]
						    : (struct jsl_journal_position){0}};
}

static bool has_answered(const struct jsl_journal *j, const struct jsl_journal__peer *p)
{
	return p->id == j->id ? !j->failed : p->up && p->stated == j->epoch;
}

/* ---- L26: the history ---- */

enum choice { FREE, FIXED, DISPUTED };

static size_t count_bound(const struct jsl_journal *j, uint64_t history)
{
	size_t n = 0;

	for (size_t i = 0; i < j->n_voters; i++)
		n += has_answered(j, &j->peers[i]) && j->peers[i].bound &&
		     j->peers[i].history == history;
	return n;
}

/* FIXED: the journal can only open in *@ret_history. */
static enum choice choose_history(const struct jsl_journal *j, uint64_t *ret_history)
{
	enum choice choice = FREE;

	*ret_history = j->history;
	if (j->record.bound || j->phase >= JSL_JOURNAL__OPENING)
		return FIXED;
	for (size_t i = 0; i < j->n_voters; i++) {
		const struct jsl_journal__peer *p = &j->peers[i];

		if (!has_answered(j, p) || !p->bound)
			continue;
		choice = choice == FREE || (choice == FIXED && p->history == *ret_history)
				 ? FIXED
				 : DISPUTED;
		*ret_history = p->history;
		if (count_bound(j, p->history) > j->n_voters / 2)
			return FIXED;
	}
	return choice;
}

bool jsl_journal__has_stated(const struct jsl_journal *j,
			     const struct jsl_journal__peer *p)
{
	uint64_t history;

	if (!has_answered(j, p))
		return false;
	return !p->bound || !JSL_RULE(L26) ||
	       (choose_history(j, &history) == FIXED && p->history == history);
}

/* The id of a history that begins now. */
static uint64_t new_history(const struct jsl_journal *j)
{
	for (size_t i = 0; i < j->n_voters; i++)
		if (i != j->self && !j->peers[i].knows_ids)
			return 0;
	return j->new_history;
}

/* ---- L3: the best log ---- */

static bool is_better(struct jsl_journal_position a, struct jsl_journal_position b)
{
	if (a.epoch != b.epoch && JSL_RULE(L3_EPOCH))
		return a.epoch > b.epoch;
	return a.index > b.index;
}

size_t jsl_journal__find_best(const struct jsl_journal *j, uint64_t *ret_history)
{
	bool fixed = choose_history(j, ret_history) == FIXED;
	struct jsl_journal_position best = {0};
	size_t found = j->self;

	if (!fixed || j->history == *ret_history)
		best = jsl_journal__last(&j->log);
	for (size_t i = 0; i < j->n_voters && JSL_RULE(L3_FETCH); i++) {
		struct state s = state_of(j, i);

		if (i == j->self || !jsl_journal__has_stated(j, &j->peers[i]) ||
		    (fixed && s.history != *ret_history && JSL_RULE(L26)) ||
		    !is_better(s.last, best))
			continue;
		best = s.last;
		found = i;
	}
	if (!fixed)
		*ret_history =
			best.index > 0 ? state_of(j, found).history : new_history(j);
	return found;
}

/* ---- L3, L13, L30, L33: enough states ---- */

struct tally {
	size_t stated, lacking, accepted;
	bool restored;
};

static struct tally count(const struct jsl_journal *j)
{
	struct tally t = {0};

	for (size_t i = 0; i < j->n_voters; i++) {
		struct state s = state_of(j, i);

		if (!jsl_journal__has_stated(j, &j->peers[i]))
			continue;
		t.stated++;
		t.lacking += s.lacking && JSL_RULE(L13);
		t.accepted += s.lacking && s.accepted;
		t.restored |= s.restored && !s.lacking;
	}
	return t;
}

/*
 * A majority that cannot have lost anything is enough. So are all voters, if at most half
 * of them may lack entries: then another one has what was committed. A restored voter has
 * all of a history that was never open.
 */
enum jsl_journal__basis jsl_journal__basis(const struct jsl_journal *j)
{
	struct tally t = count(j);
	size_t half = j->n_voters / 2;
	bool all = t.stated == j->n_voters;

	if (t.stated - t.lacking > half || (all && t.lacking <= half) ||
	    (t.restored && (all || !JSL_RULE(L33))) ||
	    (t.stated > 0 && !JSL_RULE(L3_MAJORITY)))
		return JSL_JOURNAL__WHOLE;
	if (all ? t.lacking - t.accepted <= half
		: t.stated - t.lacking + t.accepted > half && !JSL_RULE(L30))
		return JSL_JOURNAL__BY_LOSS;
	return JSL_JOURNAL__TOO_FEW;
}

bool jsl_journal__is_first_use(const struct jsl_journal *j)
{
	bool used = j->record.used;

	for (size_t i = 0; i < j->n_voters; i++)
		used |= has_answered(j, &j->peers[i]) && j->peers[i].used;
	return !used;
}

bool jsl_journal__is_wanted(const struct jsl_journal *j)
{
	bool wants = j->appends != NULL || j->wants_change;

	for (size_t i = 0; i < j->n_voters; i++)
		wants |= jsl_journal__has_stated(j, &j->peers[i]) && j->peers[i].wants;
	return wants;
}

/* ---- queries ---- */

/* L18: an open journal has applied all that was committed before. If a majority has never
 * stored an entry, nothing was committed. */
uint64_t jsl_journal_current_epoch(const struct jsl_journal *j)
{
	if (!jsl_journal__leads(j))
		return 0;
	if (j->phase == JSL_JOURNAL__OPENED || !JSL_RULE(L18_OPEN))
		return j->epoch;
	return j->phase == JSL_JOURNAL__COLLECT && jsl_journal__is_first_use(j) &&
			       jsl_journal__basis(j) != JSL_JOURNAL__TOO_FEW
		       ? j->epoch
		       : 0;
}

size_t jsl_journal_lacking(const struct jsl_journal *j)
{
	if (j->phase != JSL_JOURNAL__COLLECT ||
	    (jsl_journal__is_first_use(j) && !jsl_journal__is_wanted(j)))
		return 0;
	return count(j).lacking;
}

size_t jsl_journal_missing(const struct jsl_journal *j,
			   uint64_t ret_ids[JSL_ELECTION_VOTERS_MAX])
{
	size_t n = 0;

	for (size_t i = 0; i < j->n_voters; i++)
		if (!jsl_journal__has_stated(j, &j->peers[i]))
			ret_ids[n++] = j->peers[i].id;
	return n;
}

static enum jsl_node_journal_state state_as_leader(const struct jsl_journal *j)
{
	if (j->phase == JSL_JOURNAL__OPENED)
		return JSL_NODE_JOURNAL_OPEN;
	if (jsl_journal_current_epoch(j) != 0)
		return JSL_NODE_JOURNAL_UNUSED;
	return j->phase == JSL_JOURNAL__COLLECT && count(j).lacking > 0
		       ? JSL_NODE_JOURNAL_SHUT
		       : JSL_NODE_JOURNAL_SYNCING;
}

enum jsl_node_journal_state jsl_journal_state(const struct jsl_journal *j)
{
	if (!jsl_journal__is_voter(j))
		return JSL_NODE_JOURNAL_NONE;
	if (j->failed)
		return JSL_NODE_JOURNAL_FAILED;
	if (jsl_journal__leads(j))
		return state_as_leader(j);
	if (!j->stated || !jsl_journal__counts(j))
		return JSL_NODE_JOURNAL_SYNCING;
	if (!j->record.used)
		return JSL_NODE_JOURNAL_UNUSED;
	return j->caught_up ? JSL_NODE_JOURNAL_OPEN : JSL_NODE_JOURNAL_SYNCING;
}

uint64_t jsl_journal_common_format(const struct jsl_journal *j)
{
	uint64_t format = j->format;

	if (jsl_journal_current_epoch(j) == 0 || j->change > j->committed ||
	    jsl_voter_list_number(j->logged.config_hash) !=
		    jsl_voter_list_number(j->voters.config_hash))
		return 0;
	for (size_t i = 0; i < j->n_peers; i++) {
		const struct jsl_journal__peer *p = &j->peers[i];

		if (i == j->self || (i >= j->n_voters && p->id != j->learner))
			continue;
		if (!has_answered(j, p))
			return 0;
		if (p->format < format)
			format = p->format;
	}
	return format;
}

enum jsl_node_change_end jsl_journal_misfit(const struct jsl_journal *j, uint64_t id,
					    uint64_t format)
{
	size_t i = jsl_journal__index(j, id);
	const struct jsl_journal__peer *p = &j->peers[i];

	if (i == j->n_peers || j->phase != JSL_JOURNAL__OPENED || !has_answered(j, p))
		return 0;
	if (p->format < format || (!p->knows_ids && j->history != 0))
		return JSL_NODE_CHANGE_TOO_OLD;
	return jsl_journal__has_stated(j, p) ? 0 : JSL_NODE_CHANGE_OTHER_HISTORY;
}
