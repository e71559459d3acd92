/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Submissions (Q1, Q8) and the delivery of results (Q3, Q7). Only a first submission may
 * be refused. A later one waits until the leader knows whether a worker runs the job
 * (Q2). The leader keeps no results: a worker keeps each until the submitter acknowledges
 * it, and the leader fetches it again when a delivery is lost.
 */

#include <assert.h>
#include <errno.h>

#include "base/util.h"
#include "queue/leader_int.h"

#define RATE_WINDOW_US UINT64_C(1000000)
#define RETRY_MIN_MS   100
#define RETRY_MAX_MS   60000
#define RETRY_GUESS_MS 1000 /* until a rate is measured */

/* ---- submissions ---- */

/* The time until the queue is half empty: then there is room for all retries. */
static uint64_t retry_after_ms(const struct jsl_queue_leader *l)
{
	uint64_t excess = l->entries.count - l->opts.max_jobs / 2;
	uint64_t ms;

	if (l->rate_millihz == 0)
		return RETRY_GUESS_MS;
	if (l->entries.count <= l->opts.max_jobs / 2) /* the limit of bytes was reached */
		excess = l->entries.count / 2 + 1;
	ms = excess * 1000000 / l->rate_millihz;
	if (ms < RETRY_MIN_MS)
		return RETRY_MIN_MS;
	return jsl_min(ms, RETRY_MAX_MS);
}

static void refuse(struct jsl_queue_leader *l, const struct jsl_queue_peer *p,
		   const struct jsl_queue_message *m, enum jsl_queue_reason reason)
{
	struct jsl_queue_message *out =
		jsl_queue__send(l, JSL_QUEUE_REFUSED, p->submitter_link, m->job);

	out->reason = reason;
	if (reason == JSL_QUEUE_FULL)
		out->retry_after_ms = retry_after_ms(l);
	jsl_queue__out_note(&l->out, &(struct jsl_queue_note){
					     .type = JSL_QUEUE_NOTE_REFUSED,
					     .job = m->job,
					     .node = p->node,
					     .epoch = l->leader.epoch,
				     });
}

static bool is_full(const struct jsl_queue_leader *l, const struct jsl_queue_message *m)
{
	return l->entries.count >= l->opts.max_jobs || l->bytes >= l->opts.max_bytes ||
	       jsl_blob_len(m->payload) > l->opts.max_bytes - l->bytes;
}

static void set_deadline(struct jsl_queue_leader *l, struct jsl_queue_entry *e,
			 uint64_t remaining_ms)
{
	e->expire_us = UINT64_MAX;
	if (remaining_ms > 0 && remaining_ms < UINT64_MAX / 1000)
		e->expire_us = jsl_queue__after(l->now_us, remaining_ms * 1000);
}

/* Returns true if the submitter knows of more deaths than this leader. */
static bool take_deaths(const struct jsl_queue_leader *l, struct jsl_queue_entry *e,
			const struct jsl_queue_message *m)
{
	struct jsl_queue_deaths told = jsl_queue__deaths_decode(e, m->deaths);

	jsl_queue__deaths_clamp(l, &told, 0);
	return jsl_queue__deaths_merge(&e->deaths, told);
}

/* A submission carries the attempts, deaths and workers that its submitter knows of. */
static void take_history(struct jsl_queue_leader *l, struct jsl_queue_entry *e,
			 const struct jsl_queue_message *m)
{
	if (m->attempt > e->attempt && m->attempt <= JSL_QUEUE_ATTEMPT_MAX)
		e->attempt = m->attempt;
	(void)take_deaths(l, e, m);
	for (uint32_t i = 0; e->n_tries == 0 && i < m->n_tried; i++)
		e->tries[i].node.id = m->tried[i];
	if (e->n_tries == 0)
		e->n_tries = m->n_tried;
}

/* A joined submission may know of a run that this leader does not know. */
static void learn_history(struct jsl_queue_leader *l, struct jsl_queue_entry *run,
			  const struct jsl_queue_message *m)
{
	bool more = take_deaths(l, run, m) || m->attempt > run->attempt;

	if (m->attempt > run->attempt && run->last_worker.id == 0)
		run->last_worker = m->node;
	take_history(l, run, m);
	if (run->state == JSL_QUEUE_JOB_WAITING &&
	    (more || l->n_awaited > 0 || !jsl_queue__has_reported(l, m->node)))
		jsl_queue__recover(l, run); /* a worker may run it */
}

/* Tell the submitter of @e how far its run is. */
static void answer(struct jsl_queue_leader *l, struct jsl_queue_entry *e,
		   const struct jsl_queue_message *m)
{
	struct jsl_queue_entry *run = jsl_queue__run_of(e);

	jsl_queue__entry_set_limit(l, e, m->limit_ms);
	jsl_queue__entry_set_limit(l, run, m->limit_ms);
	switch (run->state) {
	case JSL_QUEUE_JOB_ORPHANED:
	case JSL_QUEUE_JOB_RECOVERING:
	case JSL_QUEUE_JOB_WAITING:
		if (run->attempt == 0)
			set_deadline(l, e, m->remaining_ms);
		if (e != run && m->first_epoch != 0)
			learn_history(l, run, m);
		return;
	case JSL_QUEUE_JOB_RUNNING:
		if (take_deaths(l, run, m))
			jsl_queue__entry_deaths_changed(l, run);
		if (run->state == JSL_QUEUE_JOB_RUNNING)
			jsl_queue__send_started(l, e);
		return;
	default: jsl_queue__delivery_start(l, e); return;
	}
}

/* An adopted job gets its payload, needs and key from its submitter. */
static void complete_adopted(struct jsl_queue_leader *l, struct jsl_queue_entry *e,
			     const struct jsl_queue_message *m,
			     struct jsl_queue_line *line)
{
	jsl_queue__entry_set_payload(l, e, m->payload, line);
	if (!jsl_queue__has_key(e))
		e->key = m->key;
	jsl_queue__key_check_content(l, e);
	jsl_queue__key_gather(l, e);
}

/* The leader has this job already (Q1). */
static void resubmitted(struct jsl_queue_leader *l, struct jsl_queue_entry *e,
			const struct jsl_queue_message *m, struct jsl_queue_line *line)
{
	if (jsl_queue__is_abandoned(e)) { /* its submitter is back */
		jsl_list_push_back(&e->owner->submitted, &e->owner_node);
	}
	jsl_queue__entry_note(l, JSL_QUEUE_NOTE_RESUBMITTED, e, e->submitter);
	if (e->payload == NULL)
		complete_adopted(l, e, m, line);
	if (e->state == JSL_QUEUE_JOB_ORPHANED) {
		jsl_queue__entry_set_limit(l, e, m->limit_ms);
		if (jsl_queue__key_join(l, e))
			return;
		take_history(l, e, m);
		jsl_queue__recover(l, e);
		return;
	}
	if (e->state == JSL_QUEUE_JOB_JOINED)
		e->last_worker = m->node;
	answer(l, e, m);
}

/* Queue a new entry, or let it join @p, the run of its key. */
static void accept(struct jsl_queue_leader *l, struct jsl_queue_entry *e,
		   struct jsl_queue_entry *p, const struct jsl_queue_message *m)
{
	bool old = m->first_epoch != 0;

	jsl_queue__entry_note(l,
			      old ? JSL_QUEUE_NOTE_RESUBMITTED : JSL_QUEUE_NOTE_ACCEPTED,
			      e, e->submitter);
	e->last_worker = m->node;
	if (p != NULL) {
		e->inherited = old;
		jsl_queue__entry_join(l, e, p);
		if (p->state == JSL_QUEUE_JOB_ORPHANED) {
			jsl_queue__borrow_payload(l, p);
			jsl_queue__entry_set_limit(l, p, m->limit_ms);
			take_history(l, p, m);
			jsl_queue__recover(l, p);
			return;
		}
		answer(l, e, m);
	} else if (old) {
		take_history(l, e, m);
		jsl_queue__recover(l, e);
	} else {
		jsl_queue__entry_enqueue(l, e, jsl_queue__is_service(e->owner));
	}
}

static int submit_new(struct jsl_queue_leader *l, struct jsl_queue_peer *p,
		      const struct jsl_queue_message *m, struct jsl_queue_line *line)
{
	struct jsl_queue_entry *e, *run = jsl_queue__key_get(l, m->key);
	bool keyed = !jsl_queue__is_zero(m->key);
	uint64_t tag = keyed ? jsl_queue__tag(m->payload, line->needs) : 0;
	enum jsl_queue_match match = JSL_QUEUE_MATCH_UNKNOWN;

	if (run != NULL)
		match = jsl_queue__match(run, m->payload, tag);
	if (match == JSL_QUEUE_MATCH_OTHER) {
		refuse(l, p, m, JSL_QUEUE_CONFLICT);
		return 0;
	}
	if (m->first_epoch == 0 && !jsl_queue__is_service(p) && is_full(l, m)) {
		refuse(l, p, m, JSL_QUEUE_FULL);
		return 0;
	}
	e = jsl_queue__entry_new(l, m->job, p, p->node);
	if (e == NULL)
		return -ENOMEM;
	e->key = m->key;
	e->tag = tag;
	if (keyed && run == NULL && jsl_queue__key_map(l, e) < 0) {
		jsl_queue__entry_free(l, e);
		return -ENOMEM;
	}
	jsl_queue__entry_set_payload(l, e, m->payload, line);
	set_deadline(l, e, m->remaining_ms);
	jsl_queue__entry_set_limit(l, e, m->limit_ms);
	accept(l, e, match == JSL_QUEUE_MATCH_SAME ? run : NULL, m);
	return 0;
}

int jsl_queue__leader_submit(struct jsl_queue_leader *l, struct jsl_queue_peer *p,
			     const struct jsl_queue_message *m)
{
	struct jsl_queue_entry *e = jsl_queue__entry_get(l, m->job);
	struct jsl_queue_line *line;

	if (m->payload == NULL || m->n_tried > JSL_QUEUE_TRIED_MAX)
		return -EPROTO;
	line = jsl_queue__line_make(l, m->tag);
	if (line == NULL)
		return -ENOMEM;
	if (e == NULL)
		return submit_new(l, p, m, line);
	if (!jsl_queue__same_node(e->submitter, p->node) ||
	    (e->payload != NULL && !jsl_queue__same_content(e->payload, m->payload)))
		refuse(l, p, m, JSL_QUEUE_CONFLICT);
	else
		resubmitted(l, e, m, line);
	return 0;
}

/* ---- results and progress ---- */

static void fill_outcome(struct jsl_queue_message *m, const struct jsl_queue_entry *e,
			 const struct jsl_queue_entry *run)
{
	m->attempt = run->attempt;
	m->deaths = jsl_queue__deaths_encode(run->deaths);
	m->submitter = e->submitter;
	m->queued_us = e->queued_us;
	m->n_tried = run->n_tries;
	for (uint32_t i = 0; i < run->n_tries; i++)
		m->tried[i] = run->tries[i].node.id;
	if (run->n_tries > 0)
		m->node = run->tries[run->n_tries - 1].node;
}

static void deliver(struct jsl_queue_leader *l, struct jsl_queue_entry *e)
{
	struct jsl_queue_entry *run = jsl_queue__run_of(e);
	struct jsl_queue_message *m;

	assert(e->delivery == JSL_QUEUE_DELIVERY_DUE && jsl_queue__submitter_linked(e));
	jsl_list_remove(&e->queue);
	if (run->state == JSL_QUEUE_JOB_FINISHED) {
		assert(run->worker->ready);
		if (!run->fetching) /* the answer goes to all that wait */
			jsl_queue__send(l, JSL_QUEUE_FETCH, run->worker->worker_link,
					run->id);
		run->fetching = true;
		e->delivery = JSL_QUEUE_DELIVERY_NONE;
		return;
	}
	m = jsl_queue__send(l, JSL_QUEUE_RESULT, e->owner->submitter_link, e->id);
	fill_outcome(m, e, run);
	m->outcome = JSL_QUEUE_QUARANTINED;
	e->delivery = JSL_QUEUE_DELIVERY_SENT;
}

void jsl_queue__deliver_due(struct jsl_queue_leader *l)
{
	struct jsl_list *it;

	while ((it = jsl_list_first(&l->deliveries)) != NULL &&
	       jsl_queue__out_room(&l->out))
		deliver(l, jsl_container_of(it, struct jsl_queue_entry, queue));
}

static void drained(struct jsl_queue_leader *l)
{
	uint64_t span = l->now_us - l->window_us;

	l->window_done++;
	if (span < RATE_WINDOW_US)
		return;
	/* The mean of the old rate and that of this window, in jobs per 1000 s. */
	l->rate_millihz =
		(l->rate_millihz + l->window_done * UINT64_C(1000) * 1000000 / span) / 2;
	l->window_us = l->now_us;
	l->window_done = 0;
}

/* A submitter that is not linked gets it later: the worker keeps the result. */
static void forward_to(struct jsl_queue_leader *l, struct jsl_queue_entry *e,
		       const struct jsl_queue_message *result)
{
	const struct jsl_queue_entry *run = jsl_queue__run_of(e);
	struct jsl_queue_message *m;

	if (!jsl_queue__submitter_linked(e) || e->delivery == JSL_QUEUE_DELIVERY_SENT)
		return;
	m = jsl_queue__send(l, JSL_QUEUE_RESULT, e->owner->submitter_link, e->id);
	assert(m != NULL);
	fill_outcome(m, e, run);
	m->outcome = JSL_QUEUE_DONE;
	m->node = run->worker->node;
	m->epoch = result->epoch;
	if (m->queued_us == 0)
		m->queued_us = result->queued_us;
	jsl_queue__set_payload(m, result->payload);
	jsl_list_remove(&e->queue);
	e->delivery = JSL_QUEUE_DELIVERY_SENT;
}

void jsl_queue__forward_result(struct jsl_queue_leader *l, struct jsl_queue_entry *e,
			       const struct jsl_queue_message *result)
{
	e->fetching = false;
	if (!e->done_noted) {
		e->done_noted = true;
		drained(l);
		jsl_queue__entry_note(l, JSL_QUEUE_NOTE_DONE, e, e->worker->node);
	}
	forward_to(l, e, result);
	if (e->n_joined == 0)
		return;
	jsl_list_foreach (it, &e->group)
		forward_to(l, jsl_container_of(it, struct jsl_queue_entry, group),
			   result);
}

static void send_progress(struct jsl_queue_leader *l, const struct jsl_queue_entry *e,
			  const struct jsl_queue_message *progress)
{
	struct jsl_queue_message *m;

	if (!jsl_queue__submitter_linked(e))
		return;
	m = jsl_queue__send(l, JSL_QUEUE_PROGRESS, e->owner->submitter_link, e->id);
	if (m == NULL)
		return;
	m->attempt = progress->attempt;
	m->node = progress->node;
	jsl_queue__set_payload(m, progress->payload);
}

void jsl_queue__forward_progress(struct jsl_queue_leader *l, struct jsl_queue_entry *e,
				 const struct jsl_queue_message *m)
{
	struct jsl_queue_message word = *m;

	word.node = e->worker->node;
	word.attempt = e->attempt;
	send_progress(l, e, &word);
	if (e->n_joined == 0)
		return;
	jsl_list_foreach (it, &e->group)
		send_progress(l, jsl_container_of(it, struct jsl_queue_entry, group),
			      &word);
}

/* CANCEL or DELIVERED: the submitter does not wait for the job any more. */
void jsl_queue__leader_drop(struct jsl_queue_leader *l, struct jsl_queue_peer *p,
			    const struct jsl_queue_message *m)
{
	struct jsl_queue_entry *e = jsl_queue__entry_get(l, m->job);

	if (e == NULL || jsl_queue__is_abandoned(e) ||
	    !jsl_queue__same_node(e->submitter, p->node))
		return;
	if (m->kind == JSL_QUEUE_CANCEL)
		jsl_queue__entry_note(l, JSL_QUEUE_NOTE_CANCELLED, e, p->node);
	jsl_queue__entry_discard(l, e);
}

/* ---- submitters come and go ---- */

void jsl_queue__unlink_submitter(struct jsl_queue_peer *p)
{
	p->submitter_link = NULL;
	jsl_list_foreach (it, &p->submitted)
		jsl_queue__delivery_reset(
			jsl_container_of(it, struct jsl_queue_entry, owner_node));
}

/* Q14: the service does not know which of its jobs an earlier leader has assigned. */
static void service_up(struct jsl_queue_leader *l, const struct jsl_queue_peer *p)
{
	if (!jsl_queue__is_recovering(l))
		l->probe_us = jsl_queue__after(l->now_us, l->opts.inventory_wait_us);
	l->service.recovering = l->n_awaited > 0;
	jsl_list_foreach (it, &p->submitted) {
		struct jsl_queue_entry *e =
			jsl_container_of(it, struct jsl_queue_entry, owner_node);

		if (e->state == JSL_QUEUE_JOB_RUNNING)
			jsl_queue__send_started(l, e);
	}
}

void jsl_queue__submitter_up(struct jsl_queue_leader *l, struct jsl_queue_link *k)
{
	struct jsl_queue_peer *p = k->peer;

	jsl_queue__unlink_submitter(p);
	p->submitter_link = k;
	p->submitter_since_us = l->now_us;
	p->submitter_expired = false;
	jsl_list_remove(&p->submitter_away_node);
	jsl_list_foreach_safe (it, &p->submitted) {
		struct jsl_queue_entry *e =
			jsl_container_of(it, struct jsl_queue_entry, owner_node);

		/* The worker died after RESULT was sent. If that was lost, the submitter
		 * sends the job again. */
		if (e->state == JSL_QUEUE_JOB_FINISHED && e->worker == NULL)
			jsl_queue__entry_free(l, e);
		else
			jsl_queue__delivery_start(l, e);
	}
	if (jsl_queue__is_service(p))
		service_up(l, p);
}

void jsl_queue__submitter_gone(struct jsl_queue_leader *l, struct jsl_queue_peer *p,
			       uint64_t boot)
{
	jsl_list_remove(&p->submitter_away_node);
	jsl_list_foreach_safe (it, &p->submitted) {
		struct jsl_queue_entry *e =
			jsl_container_of(it, struct jsl_queue_entry, owner_node);

		if (e->submitter.boot >= boot)
			continue;
		jsl_queue__entry_note(l, JSL_QUEUE_NOTE_CANCELLED, e, p->node);
		jsl_queue__entry_discard(l, e);
	}
}

void jsl_queue__submitter_expired(struct jsl_queue_leader *l, struct jsl_queue_peer *p)
{
	jsl_list_remove(&p->submitter_away_node);
	p->submitter_expired = true;
	jsl_list_foreach_safe (it, &p->submitted) {
		struct jsl_queue_entry *e =
			jsl_container_of(it, struct jsl_queue_entry, owner_node);

		const struct jsl_queue_entry *run = jsl_queue__run_of(e);

		if (run->state == JSL_QUEUE_JOB_QUARANTINED)
			continue;
		if (run->state == JSL_QUEUE_JOB_FINISHED && run->worker != NULL) {
			if (e == run)
				jsl_queue__entry_set_payload(l, e, NULL, NULL);
			continue;
		}
		jsl_queue__entry_note(l, JSL_QUEUE_NOTE_CANCELLED, e, p->node);
		jsl_queue__entry_discard(l, e);
	}
}
