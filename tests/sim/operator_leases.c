/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Checks the election by its messages and records. Two leases seldom overlap even where a
 * rule is broken. So this also checks what each lease rests on: the acks that its leader
 * has got (I5), and the silence that each voter would keep after a restart (R5, R18).
 */

#include <string.h>

#include "operator_world.h"

enum { BEATS = 1024, EPOCHS_MAX = 1024 };

struct beat {
	uint64_t epoch, seq, life;
	uint64_t sent_at, lease_us;
};

static struct {
	struct beat beats[VOTERS_MAX][BEATS]; /* by leader and seq */
	/* Times of the world: until when each leader may rely on each voter. */
	uint64_t acked_until[VOTERS_MAX][VOTERS_MAX];
	uint64_t granted_until[VOTERS_MAX];
	uint64_t promised[VOTERS_MAX]; /* the highest epoch in a PROMISE */
	struct jsl_election_leader leaders[EPOCHS_MAX];
	size_t n_leaders;
	uint64_t last_us, longest_us;
} seen;

void leases_init(void)
{
	memset(&seen, 0, sizeof(seen));
}

void leases_forget(int machine)
{
	op.w->nodes[machine].last_epoch = 0;
	if (machine < VOTERS_MAX)
		seen.granted_until[machine] = seen.promised[machine] = 0;
}

void leases_forget_epochs(void)
{
	seen.n_leaders = 0;
}

void leases_started(int machine)
{
	if (machine < VOTERS_MAX)
		memset(seen.acked_until[machine], 0, sizeof(seen.acked_until[machine]));
}

uint64_t leases_last_us(void)
{
	return seen.last_us;
}

uint64_t leases_longest_us(void)
{
	uint64_t us = seen.longest_us;

	seen.longest_us = 0;
	return us;
}

/* ---- messages ---- */

static void raise_to(uint64_t *value, uint64_t to)
{
	if (to > *value)
		*value = to;
}

/* NULL if it is too old, or of an earlier life of the leader. */
static const struct beat *find_beat(int leader, const struct jsl_election_message *m)
{
	const struct beat *b = &seen.beats[leader][m->seq % BEATS];

	return b->epoch == m->epoch && b->seq == m->seq &&
			       b->life == op.w->nodes[leader].life
		       ? b
		       : NULL;
}

/* The end of a leader's lease, if its clock is as slow as I4 allows. */
static uint64_t end_of(const struct beat *b)
{
	return b->sent_at + b->lease_us - b->lease_us / 1000;
}

static void grant(int voter, const struct beat *b)
{
	uint64_t stored = op.machines[voter].dir.record.election.lease_max_us;

	raise_to(&seen.granted_until[voter], end_of(b));
	if (op.w->now + stored < end_of(b))
		fail("R18: %d grants %" PRIu64 " ms, and has stored %" PRIu64 " ms",
		     voter + 1, b->lease_us / 1000, stored / 1000);
}

static void sent_heartbeat(int leader, const struct jsl_election_message *m)
{
	struct beat *b = &seen.beats[leader][m->seq % BEATS];

	if (find_beat(leader, m) != NULL)
		return;
	*b = (struct beat){m->epoch, m->seq, op.w->nodes[leader].life, op.w->now,
			   m->lease_us};
	if (m->lease_us != seen.last_us)
		note("%d asks for %" PRIu64 " ms", leader + 1, m->lease_us / 1000);
	if (m->lease_us > MS(500) && m->lease_us > op.lease_max_us)
		fail("R18: %d asks for more than lease-max-ms", leader + 1);
	seen.last_us = m->lease_us;
	raise_to(&seen.longest_us, m->lease_us);
	raise_to(&seen.acked_until[leader][leader], end_of(b));
	grant(leader, b);
}

void leases_sent(int machine, const struct jsl_election_message *m)
{
	const struct jsl_election_record *r = &op.machines[machine].dir.record.election;

	if (m->kind == JSL_ELECTION_HEARTBEAT)
		sent_heartbeat(machine, m);
	if (m->kind == JSL_ELECTION_PROMISE) {
		raise_to(&seen.promised[machine], m->epoch);
		if (r->promised_epoch < m->epoch)
			fail("R1: %d promises before its record is durable", machine + 1);
	}
	if (m->kind != JSL_ELECTION_ACK)
		return;
	if (m->epoch < seen.promised[machine] || m->epoch > r->promised_epoch)
		fail("I2: %d acknowledges epoch %" PRIu64 ", and has promised %" PRIu64,
		     machine + 1, m->epoch, r->promised_epoch);
	if (find_beat((int)m->to - 1, m) != NULL)
		grant(machine, find_beat((int)m->to - 1, m));
}

void leases_heard(int machine, const struct jsl_election_message *m)
{
	if (m->kind == JSL_ELECTION_ACK && find_beat(machine, m) != NULL)
		raise_to(&seen.acked_until[machine][m->from - 1],
			 end_of(find_beat(machine, m)));
}

void leases_saved(int machine, const struct jsl_election_record *next)
{
	const struct jsl_election_record *r = &op.machines[machine].dir.record.election;

	if (machine >= VOTERS_MAX)
		return;
	if (next->promised_epoch < r->promised_epoch) {
		bool is_new =
			memcmp(next->record_id, r->record_id, sizeof(r->record_id)) != 0;

		if (!is_new && (!op.may_split || op.machines[machine].dir.ledger != NULL))
			fail("R1: %d lowers its promise", machine + 1);
		leases_forget(machine); /* L29 */
	}
	if (next->promised_to != r->promised_to) /* R9 or R13 may have freed the lease */
		seen.granted_until[machine] = 0;
	if (op.w->now + next->lease_max_us < seen.granted_until[machine])
		fail("R18: %d stores %" PRIu64 " ms, and owes %" PRIu64 " ms",
		     machine + 1, next->lease_max_us / 1000,
		     (seen.granted_until[machine] - op.w->now) / 1000);
}

/* ---- leaders ---- */

static void check_epoch(struct jsl_election_leader token)
{
	for (size_t i = seen.n_leaders; i-- > 0;) {
		if (seen.leaders[i].epoch != token.epoch)
			continue;
		if (seen.leaders[i].id != token.id)
			fail("I1: epoch %" PRIu64 " has two leaders", token.epoch);
		return;
	}
	if (seen.n_leaders < EPOCHS_MAX)
		seen.leaders[seen.n_leaders++] = token;
}

/* After a change of the voters, a lease may rest on the list before. */
static void check_acks(int leader)
{
	const struct jsl_voter_list *l = jsl_cluster_voters(cluster_of(leader));
	uint64_t end = jsl_cluster_lease_end(cluster_of(leader));
	size_t n = 0;

	if (l->n == 1 || jsl_voter_list_number(l->config_hash) != 0)
		return;
	for (int i = 0; i < VOTERS_MAX; i++)
		n += world_clock_at(op.w, leader, seen.acked_until[leader][i]) >= end;
	if (n <= l->n / 2)
		fail("I5: the lease of %d outlasts the acks that it has got", leader + 1);
}

/* While there may be a second cluster, only the voters of the first one count. */
static bool counts(int machine)
{
	const struct directory *d = &op.machines[machine].dir;

	return !op.may_split || (d->ledger == op.main && op.main != NULL && !d->old);
}

void leases_check(struct world *w)
{
	int leading = 0;

	for (int i = 0; i < VOTERS_MAX; i++) {
		struct jsl_election_leader token;

		if (cluster_of(i) == NULL ||
		    !jsl_cluster_is_leader(cluster_of(i), world_clock(w, i), &token))
			continue;
		check_acks(i);
		if (!counts(i))
			continue;
		leading++;
		check_epoch(token);
	}
	if (leading > 1)
		fail("I4: %d nodes are inside their leases", leading);
}
