/* SPDX-License-Identifier: BSD-2-Clause */
/* The members of a registrar, and its questions (F1); see registrar.h. */

#include <assert.h>
#include <string.h>

#include "app/files/registrar.h"
#include "base/rule.h"

#define QUESTION_MINUTES 10

static_assert(JSL_FILES_MEMBERS_MAX <= 32, "each member has a bit");

static struct jsl_files_question *question_of(const struct jsl_list *it)
{
	return jsl_container_of(it, struct jsl_files_question, list);
}

/* With the @id 0, finds a free place. */
static struct jsl_registrar_member *find_member(struct jsl_registrar *r, uint64_t id)
{
	for (size_t i = 0; i < JSL_FILES_MEMBERS_MAX; i++)
		if (r->members[i].id == id)
			return &r->members[i];
	return NULL;
}

static uint32_t bit_of(const struct jsl_registrar *r,
		       const struct jsl_registrar_member *m)
{
	return UINT32_C(1) << (m - r->members);
}

static void send(const struct jsl_registrar *r, const struct jsl_registrar_member *to,
		 Store__ToKeeper *m)
{
	m->round = to->round;
	if (to->round != 0)
		r->opts.send(r->opts.arg, to->id, m);
}

/* ---- questions ---- */

static void ask(const struct jsl_registrar *r, const struct jsl_registrar_member *to,
		const struct jsl_files_question *q)
{
	Store__ToKeeper m = STORE__TO_KEEPER__INIT;
	Store__FileQuestion question = STORE__FILE_QUESTION__INIT;
	Store__StoredFile file = jsl_files_message(q->sha256, q->size);

	question.number = q->number;
	question.file = &file;
	m.question = &question;
	send(r, to, &m);
}

void jsl_registrar_close(struct jsl_files_question *q)
{
	if (q->number != 0)
		jsl_list_remove(&q->list);
	q->number = 0;
}

static void open_question(struct jsl_registrar *r, uint64_t now_us,
			  struct jsl_files_question *q)
{
	q->number = ++r->last_question;
	q->asked_us = now_us;
	q->confirmed = q->refused = q->no_room = 0;
	jsl_list_push_back(&r->questions, &q->list);
	for (size_t i = 0; i < JSL_FILES_MEMBERS_MAX; i++)
		ask(r, &r->members[i], q);
}

static bool is_quorum(const struct jsl_registrar *r, uint32_t members)
{
	if (!JSL_RULE(F1_MAJORITY))
		return members != 0;
	return jsl_registrar__is_majority(members, r->voters) &&
	       (r->next == 0 || jsl_registrar__is_majority(members, r->next) ||
		!JSL_RULE(F3_BOTH));
}

enum jsl_files_outcome jsl_registrar_poll(struct jsl_registrar *r, uint64_t now_us,
					  struct jsl_files_question *q)
{
	if (now_us - q->asked_us >=
		    jsl_files_minutes(&r->opts.bounds, QUESTION_MINUTES) &&
	    JSL_RULE(F1_RECENT))
		jsl_registrar_close(q);
	if (q->number == 0)
		open_question(r, now_us, q);
	if (is_quorum(r, q->confirmed))
		return JSL_FILES_CONFIRMED;
	if (q->refused == 0 || is_quorum(r, ~q->refused))
		return JSL_FILES_OPEN;
	return q->no_room != 0 ? JSL_FILES_NO_ROOM : JSL_FILES_MISSING;
}

static void withdraw(struct jsl_files_question *q, uint32_t member)
{
	q->confirmed &= ~member;
	q->refused &= ~member;
	q->no_room &= ~member;
}

/* An answer holds for all questions about its file up to its number, in place of earlier
 * answers. */
static void take_answer(struct jsl_registrar *r, uint32_t member,
			const Store__FileAnswer *answer)
{
	const Store__StoredFile *file = answer->file;

	if (file->sha256.len != JSL_FILES_HASH_LEN)
		return;
	jsl_list_foreach (it, &r->questions) {
		struct jsl_files_question *q = question_of(it);

		if (q->number > answer->number ||
		    memcmp(q->sha256, file->sha256.data, sizeof(q->sha256)) != 0)
			continue;
		withdraw(q, member);
		if (answer->kind == STORE__FILE_ANSWER__KIND__CONFIRMED &&
		    file->size == q->size)
			q->confirmed |= member;
		else
			q->refused |= member;
		if (answer->kind == STORE__FILE_ANSWER__KIND__NO_ROOM)
			q->no_room |= member;
		r->opts.answered(r->opts.arg, q);
	}
}

/* F8. @member is about to delete files that it may have confirmed recently. A new
 * confirmation saves such a file from that deletion. */
static void ask_again(struct jsl_registrar *r, const struct jsl_registrar_member *member)
{
	jsl_list_foreach (it, &r->questions) {
		struct jsl_files_question *q = question_of(it);

		if ((q->confirmed & bit_of(r, member)) == 0)
			continue;
		withdraw(q, bit_of(r, member));
		ask(r, member, q);
	}
}

/* ---- members ---- */

static void ask_for_scan(const struct jsl_registrar *r,
			 const struct jsl_registrar_member *to)
{
	Store__ToKeeper m = STORE__TO_KEEPER__INIT;

	m.has_scan = true;
	m.scan = r->last_scan;
	send(r, to, &m);
}

void jsl_registrar_link_up(struct jsl_registrar *r, uint64_t id, uint64_t last_listing)
{
	struct jsl_registrar_member *member = id != 0 ? find_member(r, id) : NULL;
	Store__ToKeeper m = STORE__TO_KEEPER__INIT;

	if (member == NULL || member->round != 0)
		return;
	member->round = ++r->last_round | UINT64_C(1) << 63;
	member->needed = last_listing;
	m.has_begins = m.begins = true;
	send(r, member, &m);
	if (r->next != 0)
		ask_for_scan(r, member);
	jsl_list_foreach (it, &r->questions)
		ask(r, member, question_of(it));
}

static int end_round(struct jsl_registrar *r, uint64_t now_us,
		     struct jsl_registrar_member *member)
{
	uint32_t bit = bit_of(r, member);

	*member = (struct jsl_registrar_member){.id = member->id, .lost_us = now_us};
	jsl_list_foreach (it, &r->questions)
		withdraw(question_of(it), JSL_RULE(F1_LINK) ? bit : 0);
	return jsl_registrar__forget(r, bit);
}

int jsl_registrar_link_down(struct jsl_registrar *r, uint64_t now_us, uint64_t id)
{
	struct jsl_registrar_member *member = id != 0 ? find_member(r, id) : NULL;

	return member != NULL ? end_round(r, now_us, member) : 0;
}

static bool is_among(const uint64_t *ids, size_t n, uint64_t id)
{
	for (size_t i = 0; i < n; i++)
		if (ids[i] == id)
			return true;
	return false;
}

/* Returns the set of @ids, and makes members of the new ones. */
static uint32_t enrol(struct jsl_registrar *r, uint64_t now_us, const uint64_t *ids,
		      size_t n)
{
	uint32_t set = 0;

	for (size_t i = 0; i < n; i++) {
		struct jsl_registrar_member *member = find_member(r, ids[i]);

		if (member == NULL) {
			member = find_member(r, 0);
			*member = (struct jsl_registrar_member){.id = ids[i],
								.lost_us = now_us};
		}
		set |= bit_of(r, member);
	}
	return set;
}

int jsl_registrar_set_voters(struct jsl_registrar *r, uint64_t now_us,
			     const struct jsl_service_voters *v)
{
	int err = 0;

	for (size_t i = 0; err == 0 && i < JSL_FILES_MEMBERS_MAX; i++) {
		struct jsl_registrar_member *member = &r->members[i];

		if (member->id == 0 || is_among(v->voters, v->n_voters, member->id) ||
		    is_among(v->next, v->n_next, member->id))
			continue;
		err = end_round(r, now_us, member);
		member->id = 0;
	}
	if (err < 0)
		return err;
	r->voters = enrol(r, now_us, v->voters, v->n_voters);
	r->next = enrol(r, now_us, v->next, v->n_next);
	if (r->next == 0)
		return 0;
	r->last_scan++;
	for (size_t i = 0; i < JSL_FILES_MEMBERS_MAX; i++)
		ask_for_scan(r, &r->members[i]);
	return 0;
}

bool jsl_registrar_is_current(const struct jsl_registrar *r, uint64_t from,
			      const Store__FromKeeper *m)
{
	for (size_t i = 0; i < JSL_FILES_MEMBERS_MAX; i++)
		if (r->members[i].id == from)
			return m->round != 0 && m->round == r->members[i].round;
	return false;
}

int jsl_registrar_take(struct jsl_registrar *r, uint64_t from, const Store__FromKeeper *m)
{
	struct jsl_registrar_member *member = find_member(r, from);
	Store__ToKeeper ack = STORE__TO_KEEPER__INIT;

	if (!jsl_registrar_is_current(r, from, m))
		return 0;
	if (m->answer != NULL)
		take_answer(r, bit_of(r, member), m->answer);
	if (m->evicts && JSL_RULE(F8_WITHDRAWN))
		ask_again(r, member);
	if (m->report == NULL)
		return 0;
	member->no_room = m->report->no_room;
	if (m->report->has_through) {
		member->has_reported = true;
		member->through = m->report->through;
		member->scan = m->report->has_scan ? m->report->scan : UINT64_MAX;
	}
	ack.has_acknowledges = ack.acknowledges = true;
	send(r, member, &ack);
	return jsl_registrar__take_report(r, bit_of(r, member), m->report);
}

/* ---- the object ---- */

void jsl_registrar_init(struct jsl_registrar *r, const struct jsl_registrar_opts *opts)
{
	*r = (struct jsl_registrar){.opts = *opts, .last_round = opts->first_round};
	jsl_list_init(&r->questions);
	jsl_list_init(&r->groups);
	jsl_map_init(&r->lacked, opts->seed);
}

void jsl_registrar_deinit(struct jsl_registrar *r)
{
	assert(jsl_list_empty(&r->questions));
	(void)jsl_registrar__forget(r, UINT32_MAX); /* needs no memory */
	jsl_map_deinit(&r->lacked);
}
