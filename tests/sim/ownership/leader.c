/* SPDX-License-Identifier: BSD-2-Clause */
/* The leaders with their assigners, and the journal. Two election leases never overlap.
 */

#include "world.h"

#define UNIX_S UINT64_C(1800000000)

/* The leader takes a silent worker for connected, which is the worst case. */
static struct jsl_assigner_view view_of(const struct leader *l)
{
	static struct jsl_assigner_candidate candidates[WORKERS];
	size_t n = 0;

	for (struct worker *k = w.workers; k < w.workers + WORKERS; k++)
		if (!k->holder.is_leaving)
			candidates[n++] = (struct jsl_assigner_candidate){
				k->holder.self, 1000 * k->holder.self.id};
	return (struct jsl_assigner_view){
		.record = &l->record,
		.pending = l->commit_us != 0 ? &l->pending : NULL,
		.is_leader = l == w.leader && w.elected_us == 0,
		.lease_ms = w.lease_ms,
		.unix_s = UNIX_S + w.now_us / SECONDS(1) + l->clock.offset_us % 30,
		.candidates = candidates,
		.n_candidates = n};
}

void leader_wake(void)
{
	w.leader->deadline_us = 0;
}

void leader_send_record(struct worker *k)
{
	post((struct message){.kind = RECORD,
			      .worker = k,
			      .leader = w.leader,
			      .record = w.record,
			      .revision = w.revision});
}

static void publish(void)
{
	trace("has the epoch", w.record.owner.id, w.record.epoch);
	w.leader->record = w.record;
	w.leader->commit_us = 0;
	w.revision++;
	for (struct worker *k = w.workers; k < w.workers + WORKERS; k++)
		leader_send_record(k);
	leader_wake();
}

/* The entry of a failing leader may survive. */
void leader_elect(uint64_t duration_us)
{
	if (w.elected_us == 0 && w.leader->commit_us != 0 && chance(50))
		w.record = w.leader->pending;
	w.elected_us = w.now_us + duration_us + 1;
}

static void take_office(void)
{
	w.elected_us = 0;
	w.leader = &w.leaders[w.leader == w.leaders];
	w.leader->clock = clock_new();
	jsl_assigner_init(&w.leader->assigner, clock_read(w.leader->clock), &w.record);
	publish();
}

bool leader_append(struct jsl_disk_record record)
{
	if (w.elected_us != 0 || w.leader->commit_us != 0)
		return false;
	w.leader->pending = record;
	w.leader->commit_us = w.now_us + delay_us();
	return true;
}

void leader_receive(const struct message *m)
{
	struct leader *l = m->leader;
	struct message reply = {.kind = GRANT, .worker = m->worker, .leader = l};
	struct jsl_assigner_view view = view_of(l);

	if (jsl_assigner_report(&l->assigner, clock_read(l->clock), &view, &m->report,
				&reply.grant))
		post(reply);
	l->deadline_us = 0;
}

static void decide(struct leader *l)
{
	struct jsl_assigner_view view = view_of(l);
	uint64_t now_us = clock_read(l->clock);
	struct jsl_disk_record next;

	if (jsl_assigner_next(&l->assigner, now_us, &view, &next)) {
		expect(!w.record.awaits_adoption,
		       "O1: a restored store takes a disk by itself");
		expect(leader_append(next), "the assigner appends a second record");
	}
	l->deadline_us = jsl_assigner_deadline(&l->assigner, now_us);
	expect(l->deadline_us > now_us, "the assigner's deadline has passed");
}

void leader_step(void)
{
	if (w.elected_us != 0 && w.now_us >= w.elected_us)
		take_office();
	if (clock_read(w.leader->clock) >= w.leader->deadline_us)
		decide(w.leader);
	if (w.elected_us == 0 && w.leader->commit_us != 0 &&
	    w.now_us >= w.leader->commit_us) {
		w.record = w.leader->pending;
		publish();
	}
}
