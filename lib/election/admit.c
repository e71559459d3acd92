/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Admission (R12b): a voter without a promise meets a cluster that has begun. It joined
 * late, or it lost its record and with it a promise. A majority of the other voters
 * stores its new record id, and answers with their own promises. Any quorum that its lost
 * promise was part of has a member among them. The voter takes over the highest of these
 * promises. It keeps silent for the longest lease that its record or theirs has, because
 * a lease that it forgot ends within that time.
 *
 * A candidate may still hold the lost promise. Each PROMISE lists the record ids that its
 * voter stores. So the candidate sees a newer record id of the voter that lost its
 * record, and no longer counts the lost promise. A record id begins with the boot that
 * made it, so the newer one is known.
 *
 * Recovery (L30): after the loss of a majority, too few voters are left to admit another
 * one. A fresh voter whose loss is accepted therefore needs the answers of all others,
 * also of fresh ones, and takes an epoch above all their promises. They all store its
 * record id and it stores theirs, so no quorum takes a lost disk back.
 */

#include <string.h>

#include "base/rule.h"
#include "election/election_int.h"

/* A single voter may be the first of a cluster that has grown. It waits so long for the
 * newer list. */
#define ALONE_US UINT64_C(10000000)

static const uint8_t none[16];

/* A boot number leaves the first byte zero. 0.2 gave a voter that had joined by gossip an
 * id that is all random, which counts as older than those with a boot. */
static int rank(const uint8_t *id)
{
	if (memcmp(id, none, sizeof(none)) == 0)
		return 0;
	return id[0] != 0 ? 1 : 2;
}

bool jsl_election__is_newer_id(const uint8_t *a, const uint8_t *b)
{
	return rank(a) != rank(b) ? rank(a) > rank(b) : memcmp(a, b, 16) > 0;
}

void jsl_election__known_fill(const struct jsl_election *e, uint8_t (*known)[16])
{
	const struct jsl_election_record *r = &e->record;

	for (uint32_t i = 0; i < r->n_known; i++) {
		size_t voter = jsl_election__index(e, r->known[i].id);

		if (voter < e->n_voters)
			memcpy(known[voter], r->known[i].record_id, 16);
	}
}

/* The index of voter @id among the stored record ids, or the first free one. */
static uint32_t slot(const struct jsl_election_record *r, uint64_t id)
{
	uint32_t i = 0;

	while (i < r->n_known && r->known[i].id != id)
		i++;
	return i;
}

/* Stores @record_id if it is the newest of voter @id. Returns false if a newer one is
 * stored, or if there is no room. The latter needs a record of another voter list, which
 * its config hash rules out. */
static bool store(struct jsl_election *e, uint64_t id, const uint8_t *record_id)
{
	struct jsl_election_record *r = &e->record;
	uint32_t i = slot(r, id);

	if (i == JSL_ELECTION_VOTERS_MAX || memcmp(record_id, none, sizeof(none)) == 0)
		return false;
	if (i < r->n_known &&
	    !jsl_election__is_newer_id(record_id, r->known[i].record_id))
		return memcmp(r->known[i].record_id, record_id, 16) == 0;
	if (i < r->n_known && e->recovers) /* a lost disk may have answered */
		e->voters[jsl_election__index(e, id)].admits = false;
	r->known[i].id = id;
	memcpy(r->known[i].record_id, record_id, 16);
	if (i == r->n_known)
		r->n_known++;
	jsl_election__save(e);
	return true;
}

static void answer_admit(struct jsl_election *e, uint64_t to)
{
	struct jsl_election_message *m = jsl_election__message(e, JSL_ELECTION_ADMIT, to);

	m->epoch = e->record.promised_epoch;
	m->lease_us = e->record.lease_max_us;
	m->leader.epoch = e->record.promised_epoch;
	m->leader.id = e->record.promised_to;
	jsl_election__known_fill(e, m->known);
}

void jsl_election__admit(struct jsl_election *e, const struct jsl_election_message *m)
{
	/* In phase 2 the fresh voter will probably be asked for its promise itself
	 * (R12a). */
	if (!m->fresh || (jsl_election__is_fresh(e) && !m->all_fresh) ||
	    e->phase == JSL_ELECTION__PREPARE || e->phase == JSL_ELECTION__PROMISE ||
	    (e->phase == JSL_ELECTION__LEAD && e->slow_disk))
		return;
	if (store(e, m->from, m->record_id))
		answer_admit(e, m->from);
}

/* Finds the highest promise of the voters that admit this one. Its holder is 0 if they
 * name different ones: then it is unknown to whom this voter had promised. */
static bool find_highest(const struct jsl_election *e, struct jsl_election_leader *ret)
{
	struct jsl_election_leader best = {0};
	size_t n = 0;

	for (size_t i = 0; i < e->n_voters; i++) {
		const struct jsl_election__voter *v = &e->voters[i];

		if (!v->admits || v->admit.epoch == 0)
			continue;
		n++;
		if (v->admit.epoch > best.epoch)
			best = v->admit;
		else if (v->admit.epoch == best.epoch && v->admit.id != best.id)
			best.id = 0;
	}
	if (n < (e->n_voters - 1) / 2 + 1)
		return false;
	*ret = best;
	return true;
}

void jsl_election__take_promise(struct jsl_election *e,
				struct jsl_election_leader promise)
{
	e->record.promised_epoch = promise.epoch;
	e->record.promised_to = promise.id;
	if (e->record.lease_max_us < e->lease_us)
		e->record.lease_max_us = e->lease_us;
	e->silent_until_us = e->now_us + e->record.lease_max_us;
	if (promise.epoch > e->floor.epoch)
		e->floor = promise;
	if (promise.epoch > e->max_epoch)
		e->max_epoch = promise.epoch;
	jsl_election__save(e);
}

void jsl_election__admit_receive(struct jsl_election *e,
				 const struct jsl_election_message *m, size_t from)
{
	struct jsl_election__voter *v = &e->voters[from];
	struct jsl_election_leader promise;

	if (!jsl_election__is_fresh(e) || !jsl_election__knows_us(e, m) ||
	    (v->admits && m->leader.epoch < v->admit.epoch))
		return;
	if (m->lease_us > e->record.lease_max_us)
		e->record.lease_max_us = m->lease_us;
	v->admits = true;
	v->admit = m->leader;
	if (jsl_election__index(e, v->admit.id) == e->n_voters)
		v->admit.id = 0;
	if (!e->recovers && find_highest(e, &promise))
		jsl_election__take_promise(e, promise);
}

/* ---- L30: recovery ---- */

void jsl_election__recover(struct jsl_election *e, uint64_t least_epoch)
{
	e->recovers = true;
	if (least_epoch > e->least_epoch)
		e->least_epoch = least_epoch;
}

void jsl_election__has_entries(struct jsl_election *e)
{
	e->has_entries = true;
}

void jsl_election__recover_note(struct jsl_election *e,
				const struct jsl_election_message *m)
{
	if (e->recovers || (m->kind == JSL_ELECTION_LOOK && m->all_fresh))
		(void)store(e, m->from, m->record_id);
	if (!e->recovers || m->kind != JSL_ELECTION_ADMIT)
		return;
	for (size_t i = 0; i < e->n_voters; i++)
		if (i != e->self)
			(void)store(e, e->voters[i].id, m->known[i]);
}

void jsl_election__recover_advance(struct jsl_election *e)
{
	uint64_t epoch =
		e->max_epoch < e->least_epoch ? e->least_epoch : e->max_epoch + 1;
	size_t answers = 0, promises = 0;

	if (!e->recovers || !jsl_election__is_fresh(e))
		return;
	for (size_t i = 0; i < e->n_voters; i++) {
		answers += e->voters[i].admits;
		promises += e->voters[i].admits && e->voters[i].admit.epoch != 0;
	}
	if (answers + 1 == e->n_voters && promises == 0) {
		e->all_were_fresh = answers > 0 || e->now_us >= e->start_us + ALONE_US;
		/* Their journals may have outlived their records. */
		if (e->max_epoch + 1 < e->least_epoch)
			e->max_epoch = e->least_epoch - 1;
		if (e->all_were_fresh && e->no_bootstrap && e->has_entries)
			jsl_election__take_promise(
				e, (struct jsl_election_leader){.epoch = epoch});
	} else if (answers + 1 == e->n_voters || (answers > 0 && !JSL_RULE(L30_HEARD))) {
		jsl_election__take_promise(e,
					   (struct jsl_election_leader){.epoch = epoch});
	}
}

/* ---- R12: records that were replaced ---- */

/* A voter that is added with a promise needs no admission, so nobody has stored its
 * record id. That id is stored when an older record of the voter appears. */
static void note_record(struct jsl_election *e, const struct jsl_election_message *m)
{
	uint8_t *newest = e->voters[jsl_election__index(e, m->from)].voted_with;

	if (jsl_election__is_newer_id(newest, m->record_id))
		(void)store(e, m->from, newest);
	else
		memcpy(newest, m->record_id, sizeof(m->record_id));
}

bool jsl_election__refuse_replaced(struct jsl_election *e,
				   const struct jsl_election_message *m)
{
	const struct jsl_election_record *r = &e->record;
	uint32_t i = slot(r, m->from);

	if (m->fresh || e->phase == JSL_ELECTION__WATCH)
		return false;
	if (JSL_RULE(L41_HEARD))
		note_record(e, m);
	if (i == r->n_known ||
	    !jsl_election__is_newer_id(r->known[i].record_id, m->record_id) ||
	    !JSL_RULE(L30_RECORDS))
		return false;
	if (m->kind != JSL_ELECTION_ADMIT)
		answer_admit(e, m->from);
	return true;
}

bool jsl_election__is_replaced(const struct jsl_election *e,
			       const struct jsl_election_message *m)
{
	return m->kind == JSL_ELECTION_ADMIT && e->phase != JSL_ELECTION__WATCH &&
	       !jsl_election__is_fresh(e) && JSL_RULE(L30_RECORDS) &&
	       jsl_election__is_newer_id(m->known[e->self], e->record.record_id);
}

bool jsl_election__is_unchecked(const struct jsl_election *e, uint64_t id, uint64_t boot)
{
	size_t i = jsl_election__index(e, id);

	return i < e->n_voters && (e->voters[i].boot < boot || e->voters[i].restored);
}
