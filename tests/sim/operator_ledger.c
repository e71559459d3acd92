/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Checks what the nodes apply. Each history has a ledger with the state after each entry.
 * Only a leader adds to it, and every node must agree with it (J1, J2, J6). So an
 * answered append is lost only if a ledger gets shorter. That needs an accepted loss, and
 * no voter may still hold the entry (J3, L30).
 */

#include <assert.h>
#include <stdlib.h>
#include <string.h>

#include "journal/journal_int.h"
#include "operator_world.h"

struct ledger *ledger_of(uint64_t id)
{
	struct ledger *l;

	for (size_t i = 0; i < op.n_ledgers; i++)
		if (op.ledgers[i]->id == id)
			return op.ledgers[i];
	l = calloc(1, sizeof(*l));
	assert(l != NULL && op.n_ledgers < LEDGERS_MAX);
	l->id = id;
	return op.ledgers[op.n_ledgers++] = l;
}

static const struct jsl_journal *journal_of(int machine)
{
	return jsl_cluster_journal(cluster_of(machine));
}

static uint64_t mix(uint64_t hash, uint64_t n)
{
	hash = (hash ^ n) * UINT64_C(0x9e3779b97f4a7c15);
	return hash ^ hash >> 29;
}

static uint64_t state_after(uint64_t state, const struct jsl_journal_entry *e)
{
	const uint8_t *data = jsl_blob_data(e->data);

	state = mix(mix(mix(mix(state, e->epoch), e->kind), e->number), e->duplicate);
	for (size_t i = 0; i < jsl_blob_len(e->data); i++)
		state = mix(state, data[i]);
	return state;
}

/* ---- an accepted loss ---- */

static bool holds(const struct directory *d, const struct ledger *l, uint64_t index)
{
	return d->ledger == l && !d->forked && d->held >= index;
}

static void check_loss(int leader, const struct ledger *l, uint64_t index)
{
	if (!op.accepted || l->of[l->last].epoch > op.lost_epoch)
		fail("J1: %d commits another entry %" PRIu64 " in history %" PRIx64,
		     leader + 1, index, l->id);
	for_each_in (i, op.voters)
		if (holds(&op.machines[i].dir, l, index))
			fail("L30: entry %" PRIu64 " is given up, and %d holds it", index,
			     i + 1);
}

/* A leader has committed another entry at @index. */
static void give_up(int leader, struct ledger *l, uint64_t index)
{
	if (l->first_data != 0)
		check_loss(leader, l, index);
	note("entries %" PRIu64 " to %" PRIu64 " are given up", index, l->last);
	for (struct machine *m = op.machines; m < op.machines + MACHINES; m++) {
		m->dir.forked |= holds(&m->dir, l, index);
		m->shelf.forked |= holds(&m->shelf, l, index);
	}
	for_each_in (i, ALL_MACHINES & ~op.voters)
		op.machines[i].dir.old |= op.machines[i].applied >= index;
	for (; l->last >= index; l->last--) {
		op.counts.given_up += op.appends[l->of[l->last].append].answered;
		op.appends[l->of[l->last].append].ledger = NULL;
	}
	op.lost_epoch = 0; /* the journal is open again */
}

/* ---- entries ---- */

static void take_list(const struct jsl_journal_entry *e)
{
	struct jsl_voter_list list;

	if (jsl_voter_list_decode(&list, jsl_blob_data(e->data)) < 0)
		abort();
	op.voters = node_set_of(&list);
	op.list = jsl_voter_list_number(list.config_hash);
	op.counts.changes++;
}

static size_t take_append(struct ledger *l, const struct jsl_journal_entry *e)
{
	size_t append;

	memcpy(&append, jsl_blob_data(e->data), sizeof(append));
	if (op.appends[append].ledger == l)
		fail("L25: append %zu is applied twice", append);
	op.appends[append].ledger = l;
	op.appends[append].index = l->last;
	return append;
}

static void begin_history(int leader, struct ledger *l)
{
	l->first_data = l->last;
	if (op.main == NULL && !op.machines[leader].dir.old)
		op.main = l;
	else if (!op.may_split)
		fail("J6: %d has founded a second cluster", leader + 1);
}

/* A voter that the operator has forgotten may have newer data than the backup. */
static void end_restore(void)
{
	for_each_in (i, op.voters)
		if (op.machines[i].dir.old)
			fail("L33: a restored journal opens, and %d is not empty", i + 1);
	op.restoring = false;
}

static void extend(int leader, struct ledger *l, const struct jsl_journal_entry *e)
{
	assert(l->last + 1 < ENTRIES_MAX);
	if (l == op.main && op.restoring)
		end_restore();
	l->last++;
	l->of[l->last].state = op.machines[leader].state;
	l->of[l->last].epoch = e->epoch;
	l->of[l->last].append =
		e->kind == JSL_JOURNAL_DATA && !e->duplicate ? take_append(l, e) : 0;
	if (e->kind != JSL_JOURNAL_OPEN && l->first_data == 0)
		begin_history(leader, l);
	if (e->kind == JSL_JOURNAL_VOTERS && l == op.main)
		take_list(e);
	if (op.w->trace)
		note("%d commits %" PRIu64 " of kind %d in epoch %" PRIu64
		     ", history %" PRIx64,
		     leader + 1, l->last, (int)e->kind, e->epoch, l->id);
}

static void apply(int machine, const struct jsl_journal_entry *e)
{
	struct machine *m = &op.machines[machine];
	uint64_t index = ++m->applied, before = m->state;
	struct ledger *l = m->ledger;

	m->state = state_after(before, e);
	if (index <= l->last && l->of[index].state == m->state)
		return;
	if (!jsl_journal__leads(journal_of(machine)) || index > l->last + 1 ||
	    l->of[index - 1].state != before) {
		fail("J6: the state of %d at %" PRIu64 " is not that of history %" PRIx64,
		     machine + 1, index, l->id);
		return;
	}
	if (index <= l->last)
		give_up(machine, l, index);
	extend(machine, l, e);
}

/* ---- histories ---- */

/* True if the state has more than OPEN entries. */
static bool has_data(const struct machine *m, uint64_t index)
{
	return m->ledger != NULL && m->ledger->first_data != 0 &&
	       index >= m->ledger->first_data;
}

static void enter(int machine, uint64_t id)
{
	struct machine *m = &op.machines[machine];
	struct ledger *l = ledger_of(id);

	if ((m->dir.ledger != NULL && m->dir.ledger != l) ||
	    (has_data(m, m->applied) && m->ledger != l))
		fail("J6: %d goes over to history %" PRIx64, machine + 1, id);
	m->ledger = l;
}

void ledger_load(int machine, uint64_t id, uint64_t index, struct jsl_blob *state)
{
	struct machine *m = &op.machines[machine];

	enter(machine, id);
	m->applied = index;
	memcpy(&m->state, jsl_blob_data(state), sizeof(m->state));
	if (!m->dir.forked &&
	    (index > m->ledger->last || m->ledger->of[index].state != m->state))
		fail("J6: %d loads a state that history %" PRIx64 " has not at %" PRIu64,
		     machine + 1, id, index);
}

/* L30 does not ask a voter that was removed, so its entries may be given up. */
static void check_writes(int machine, const struct jsl_journal_update *up)
{
	struct directory *d = &op.machines[machine].dir;
	uint64_t from = up->load != NULL && d->forked ? 1 : up->write_from;

	if (d->ledger == NULL || from == 0 || from > d->held)
		return;
	if ((op.voters & BIT(machine)) != 0 || d->ledger != op.main)
		fail("J6: %d overwrites entry %" PRIu64 ", which it has applied",
		     machine + 1, from);
	d->held = from - 1;
	d->forked = false;
}

static void answer_appends(int machine)
{
	struct machine *m = &op.machines[machine];

	while (m->answered < jsl_journal_appended(journal_of(machine)) &&
	       m->answered < m->appended) {
		size_t append = m->pending[++m->answered % PENDING_MAX];

		if (op.appends[append].ledger == NULL)
			fail("J3: %d answers append %zu, which is not committed",
			     machine + 1, append);
		op.appends[append].answered = true;
		op.counts.answered++;
	}
}

static void note_held(struct machine *m, uint64_t durable)
{
	uint64_t held = durable < m->applied ? durable : m->applied;

	if (!has_data(m, held) || held <= m->dir.held)
		return;
	m->dir.ledger = m->ledger;
	m->dir.held = held;
	m->dir.forked |= held == m->applied && (held > m->ledger->last ||
						m->ledger->of[held].state != m->state);
}

void ledger_update(int machine, const struct jsl_journal_update *up)
{
	const struct jsl_journal *j = journal_of(machine);

	check_writes(machine, up);
	if (up->load != NULL)
		ledger_load(machine, jsl_journal_flags(j).history,
			    up->apply_from != 0 ? up->apply_from - 1
						: jsl_journal_applied(j),
			    up->load);
	if (up->apply_from != 0)
		enter(machine, jsl_journal_flags(j).history);
	for (uint64_t i = up->apply_from; i != 0 && i <= up->apply_to && !has_failed();
	     i++)
		apply(machine, jsl_journal_entry(j, i));
	answer_appends(machine);
	note_held(&op.machines[machine], jsl_journal_durable(j));
}

/* ---- starts and stops ---- */

void ledger_found(int machine, const struct found *found)
{
	const struct directory *d = &op.machines[machine].dir;
	uint64_t last = jsl_journal__last_index(&found->scan.log);

	if (found->scan.damage != NULL)
		note("%d finds damage: %s", machine + 1, found->scan.damage);
	if (found->scan.damage != NULL && !d->harmed)
		fail("L31: %d finds damage on a sound disk: %s", machine + 1,
		     found->scan.damage);
	if (last < d->held)
		fail("L12: %d has lost entry %" PRIu64 " from a sound disk", machine + 1,
		     last + 1);
}

bool ledger_is_foreign(int machine)
{
	const struct machine *m = &op.machines[machine];
	const struct jsl_journal_flags *r = &m->dir.record.journal;

	return op.main != NULL && ((r->bound && r->history != op.main->id) ||
				   (m->ledger != NULL && m->ledger != op.main));
}

void ledger_stopped(int machine, const char *why)
{
	struct machine *m = &op.machines[machine];
	bool passed_over =
		op.accepted && (op.voters & BIT(machine)) == 0 && m->applied > 0;

	note("%d stops: %s", machine + 1, why);
	if (!ledger_is_foreign(machine) && !m->dir.old && !m->dir.forked &&
	    !passed_over && !m->must_yield && !files_lack_record(&m->dir))
		fail("J6: %d stops with a good directory: %s", machine + 1, why);
	op.counts.stops += !m->stopped;
	m->stopped = true;
	m->enabled = false;
}
