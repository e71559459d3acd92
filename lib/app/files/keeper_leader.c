/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The messages between a keeper and the leader; see keeper_int.h. The leader begins a
 * round on each link, and messages of other rounds do not count.
 *
 * A report names only the files that the keeper lacks, or has lacked in this round. So a
 * new leader gets one small message from a healthy voter, however many files it has.
 */

#include <string.h>

#include "app/files/keeper_int.h"

#define REPORT_MAX 256 /* files of one report */

static void send(const struct jsl_keeper *k, Store__FromKeeper *m)
{
	m->round = k->round;
	k->opts.send(k->opts.arg, m);
}

/* ---- questions (F1) ---- */

static void close_question(struct jsl_keeper_entry *e)
{
	e->question = 0;
	jsl_list_remove(&e->in_asked);
}

void jsl_keeper__answer(struct jsl_keeper *k, struct jsl_keeper_entry *e,
			Store__FileAnswer__Kind kind)
{
	Store__FromKeeper m = STORE__FROM_KEEPER__INIT;
	Store__FileAnswer answer = STORE__FILE_ANSWER__INIT;
	Store__StoredFile file = jsl_files_message(e->sha256, e->size);

	answer.number = e->question;
	answer.file = &file;
	answer.kind = kind;
	m.answer = &answer;
	close_question(e);
	send(k, &m);
}

static void take_question(struct jsl_keeper *k, const Store__FileQuestion *q)
{
	struct jsl_keeper_entry *e;

	if (q->number == 0 || q->file->sha256.len != JSL_FILES_HASH_LEN)
		return;
	e = jsl_keeper__entry(k, q->file->sha256.data, q->file->size);
	if (e == NULL)
		return;
	if (!e->listed)
		e->size = q->file->size;
	if (e->question == 0)
		jsl_list_push_back(&k->asked, &e->in_asked);
	e->question = jsl_max(e->question, q->number);
	e->n_failures = 0;
	jsl_keeper__settle(k, e);
}

/* ---- reports (F2) ---- */

void jsl_keeper_set_through(struct jsl_keeper *k, uint64_t number)
{
	k->through = number;
}

/* Moves the first untold file into @report. */
static void add_news(struct jsl_keeper *k, Store__FileReport *report)
{
	struct jsl_keeper_entry *e =
		jsl_keeper__entry_of(jsl_list_pop_front(&k->untold), in_news);
	bool lacks = e->counted.lacked.files != 0;
	ProtobufCBinaryData *to = lacks ? &report->lacks : &report->has;

	memcpy(to->data + to->len, e->sha256, sizeof(e->sha256));
	to->len += sizeof(e->sha256);
	e->told_round = lacks ? k->round : 0;
	if (lacks)
		jsl_list_push_back(&k->told, &e->in_news);
	jsl_keeper__settle(k, e);
}

static void send_report(struct jsl_keeper *k)
{
	uint8_t lacks[REPORT_MAX * JSL_FILES_HASH_LEN], has[sizeof(lacks)];
	Store__FromKeeper m = STORE__FROM_KEEPER__INIT;
	Store__FileReport report = STORE__FILE_REPORT__INIT;

	report.lacks.data = lacks;
	report.has.data = has;
	for (size_t i = 0; i < REPORT_MAX && !jsl_list_empty(&k->untold); i++)
		add_news(k, &report);
	report.has_through = report.has_scan = jsl_list_empty(&k->untold);
	report.through = k->through;
	report.scan = k->scan.ended;
	if (report.has_through) {
		k->told_through = k->through;
		k->scan.told = k->scan.ended;
	}
	report.has_no_room = report.no_room = k->told_no_room = jsl_keeper__lacks_room(k);
	k->report_open = true;
	m.report = &report;
	send(k, &m);
}

/* ---- fences (F4) ---- */

static void move_all(struct jsl_keeper *k, enum jsl_keeper_fate from,
		     enum jsl_keeper_fate to)
{
	while (!jsl_list_empty(&k->fate[from]))
		jsl_keeper__set_fate(k, jsl_keeper__entry_of(k->fate[from].next, in_fate),
				     to);
}

static bool has_evicted(const struct jsl_keeper *k, enum jsl_keeper_fate fate)
{
	jsl_list_foreach (it, &k->fate[fate])
		if (jsl_keeper__entry_of(it, in_fate)->evicted)
			return true;
	return false;
}

uint64_t jsl_keeper__fence_deadline(const struct jsl_keeper *k)
{
	if (k->round == 0 || k->lacking ||
	    (jsl_list_empty(&k->fate[FATE_NEEDLESS]) &&
	     jsl_list_empty(&k->fate[FATE_FENCED])))
		return UINT64_MAX;
	return k->fence_us;
}

/* A fence is repeated until it is applied, because a snapshot or a new leader may have
 * passed it over. A file that has become needless meanwhile waits for the next one. */
static void ask_for_fence(struct jsl_keeper *k)
{
	Store__FromKeeper m = STORE__FROM_KEEPER__INIT;

	if (jsl_list_empty(&k->fate[FATE_FENCED])) {
		k->last_fence++;
		move_all(k, FATE_NEEDLESS,
			 JSL_RULE(F4_FENCE) ? FATE_FENCED : FATE_DOOMED);
	}
	k->fence_us = k->now_us + jsl_keeper__minutes(k, 1) / 6;
	m.has_fence = true;
	m.fence = k->last_fence;
	m.has_evicts = m.evicts = has_evicted(k, FATE_FENCED);
	send(k, &m);
}

void jsl_keeper_take_fence(struct jsl_keeper *k, uint64_t fence)
{
	if (fence != k->last_fence && JSL_RULE(F4_OWN_FENCE))
		return;
	move_all(k, FATE_FENCED, FATE_DOOMED);
	if (has_evicted(k, FATE_NEEDLESS))
		k->fence_us = 0;
}

/* ---- rounds ---- */

void jsl_keeper__tell_leader(struct jsl_keeper *k)
{
	if (k->round != 0 && !k->report_open &&
	    (!jsl_list_empty(&k->untold) || k->told_through != k->through ||
	     k->scan.told != k->scan.ended ||
	     k->told_no_room != jsl_keeper__lacks_room(k)))
		send_report(k);
	if (jsl_keeper__fence_deadline(k) <= k->now_us)
		ask_for_fence(k);
}

void jsl_keeper_leader_lost(struct jsl_keeper *k)
{
	k->round = 0;
	jsl_list_foreach_safe (it, &k->asked) {
		struct jsl_keeper_entry *e = jsl_keeper__entry_of(it, in_asked);

		close_question(e);
		jsl_keeper__settle(k, e);
	}
}

static void begin_round(struct jsl_keeper *k, uint64_t round)
{
	jsl_keeper_leader_lost(k);
	k->round = round;
	k->told_through = UINT64_MAX;
	k->report_open = false;
	k->fence_us = 0;
	k->scan = (struct jsl_keeper_scan){0};
	if (JSL_RULE(F2_ROUND))
		jsl_list_splice(&k->untold, &k->told);
}

void jsl_keeper_take(struct jsl_keeper *k, uint64_t now_us, const Store__ToKeeper *m)
{
	jsl_keeper__set_time(k, now_us);
	if (m->begins)
		begin_round(k, m->round);
	if (m->round != k->round || k->round == 0 || k->error != 0)
		return;
	if (m->acknowledges)
		k->report_open = false;
	if (m->has_scan)
		k->scan.asked = m->scan;
	if (m->question != NULL)
		take_question(k, m->question);
}
