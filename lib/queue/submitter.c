/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The submitter's part of the queue (Q1). It keeps each job until it has the result, and
 * sends all jobs again on every new link to a leader, in their order. It also keeps what
 * the leader said of a job (attempts, deaths, worker) and tells the next leader. The
 * caller gets a result once (Q7). Each copy is acknowledged, so that the worker can drop
 * it (Q3).
 *
 * A leader that ignores needs is not sent the jobs that have some (Q15).
 */

#include <assert.h>
#include <errno.h>
#include <stdlib.h>

#include "base/list.h"
#include "base/rule.h"
#include "base/sized.h"
#include "base/util.h"
#include "protocol/pending.h"
#include "queue/queue_int.h"

/* Most jobs that are remembered because they were cancelled without a leader. */
#define TOMBSTONES_MAX 1024

struct job {
	struct jsl_map_node by_id;
	struct jsl_pending pending; /* a job that has started never expires */
	struct jsl_list tombstone;
	struct jsl_queue_id id;
	struct jsl_queue_id key;
	struct jsl_blob *payload; /* owned; NULL for a tombstone */
	uint64_t submitted_us;
	uint64_t limit_us; /* 0: none */
	uint64_t needs;
	uint64_t first_epoch; /* 0: never sent */
	uint64_t queued_us;   /* time from its submission to its start */
	uint32_t attempt;
	uint32_t deaths;
	struct jsl_queue_node node; /* the last worker that ran it */
	uint32_t n_tried;
	uint64_t tried[JSL_QUEUE_TRIED_MAX];
	bool started;
	bool resent; /* sent again: the leader may not refuse it as full (Q8) */
};

struct jsl_queue_submitter {
	struct jsl_queue_node self;
	uint32_t max_jobs;
	uint64_t max_bytes;
	uint64_t now_us;
	bool linked;
	uint64_t link;
	uint64_t epoch;	    /* of the linked leader */
	bool ignores_needs; /* that leader does */
	struct jsl_map map;
	struct jsl_pending_queue jobs; /* sent: on the present link */
	struct jsl_list tombstones;
	size_t n_tombstones;
	struct jsl_queue_out out;
};

static struct job *job_get(const struct jsl_queue_submitter *s, struct jsl_queue_id id)
{
	struct jsl_map_node *n = jsl_map_get(&s->map, jsl_queue__key(id));

	return n != NULL ? jsl_container_of(n, struct job, by_id) : NULL;
}

static struct job *job_of(const struct jsl_pending *p)
{
	return jsl_container_of(p, struct job, pending);
}

static void job_note(struct jsl_queue_submitter *s, enum jsl_queue_note_type type,
		     struct jsl_queue_id job, uint32_t attempt)
{
	jsl_queue__out_note(&s->out, &(struct jsl_queue_note){
					     .type = type,
					     .job = job,
					     .node = s->self,
					     .attempt = attempt,
					     .epoch = s->epoch,
				     });
}

/* @j has left s->jobs. The caller must free it. */
static void job_release(struct jsl_queue_submitter *s, struct job *j)
{
	jsl_map_remove(&s->map, &j->by_id);
	jsl_blob_unref(j->payload);
	j->payload = NULL;
}

static void job_free(struct jsl_queue_submitter *s, struct job *j)
{
	jsl_pending_remove(&s->jobs, &j->pending);
	job_release(s, j);
	free(j);
}

/* Remember to cancel @j at the next leader. */
static void add_tombstone(struct jsl_queue_submitter *s, struct job *j)
{
	jsl_list_push_back(&s->tombstones, &j->tombstone);
	if (++s->n_tombstones <= TOMBSTONES_MAX)
		return;
	free(jsl_container_of(jsl_list_pop_front(&s->tombstones), struct job, tombstone));
	s->n_tombstones--;
}

static void send_cancel(struct jsl_queue_submitter *s, struct jsl_queue_id job)
{
	if (jsl_queue__out_message(&s->out, JSL_QUEUE_CANCEL, s->link, job) == NULL)
		assert(!"no room was reserved");
}

/* End @j, which has left s->jobs, without a result, and cancel it at the leader. Needs
 * room for one result. */
static void give_up(struct jsl_queue_submitter *s, struct job *j,
		    enum jsl_queue_outcome outcome)
{
	struct jsl_queue_message end = {
		.kind = JSL_QUEUE_RESULT,
		.job = j->id,
		.attempt = j->attempt,
		.deaths = j->deaths,
		.node = j->node,
		.outcome = outcome,
		.tag = j->needs,
	};
	bool sent = j->first_epoch != 0;

	jsl_queue__out_result(&s->out, &end);
	job_note(s,
		 outcome == JSL_QUEUE_EXPIRED ? JSL_QUEUE_NOTE_EXPIRED
					      : JSL_QUEUE_NOTE_CANCELLED,
		 j->id, j->attempt);
	job_release(s, j);
	if (sent && !s->linked) {
		add_tombstone(s, j);
		return;
	}
	if (sent)
		send_cancel(s, j->id);
	free(j);
}

static bool result_room(void *arg)
{
	struct jsl_queue_submitter *s = arg;

	if (!jsl_queue__out_room(&s->out))
		return false;
	if (jsl_queue__vec_reserve(&s->out.results, 1,
				   sizeof(struct jsl_queue_message)) == 0)
		return true;
	s->out.starved = true;
	return false;
}

/* ---- requests of the caller ---- */

static int submit(struct jsl_queue_submitter *s, const struct jsl_queue_event *ev)
{
	size_t len = jsl_blob_len(ev->payload);
	struct job *j;
	int r;

	if (ev->payload == NULL)
		return -EINVAL;
	if (job_get(s, ev->job) != NULL)
		return -EEXIST;
	if (s->map.count >= s->max_jobs || len > s->max_bytes - s->jobs.bytes)
		return -ENOBUFS;
	j = calloc(1, sizeof(*j));
	if (j == NULL)
		return -ENOMEM;
	r = jsl_map_put(&s->map, jsl_queue__key(ev->job), &j->by_id);
	if (r < 0) {
		free(j);
		return r;
	}
	j->id = ev->job;
	j->key = ev->key;
	j->limit_us = ev->limit_us;
	j->needs = ev->needs;
	j->payload = jsl_blob_ref(ev->payload);
	j->submitted_us = ev->now_us;
	j->pending.until_us =
		ev->wait_us > 0 ? jsl_queue__after(ev->now_us, ev->wait_us) : UINT64_MAX;
	j->pending.bytes = len;
	jsl_pending_push(&s->jobs, &j->pending);
	return 0;
}

static int cancel(struct jsl_queue_submitter *s, struct jsl_queue_id job)
{
	struct job *j = job_get(s, job);

	if (j == NULL)
		return 0;
	if (jsl_queue__out_reserve(&s->out, 1) < 0 ||
	    jsl_queue__vec_reserve(&s->out.results, 1, sizeof(struct jsl_queue_message)) <
		    0)
		return -ENOMEM;
	jsl_pending_remove(&s->jobs, &j->pending);
	give_up(s, j, JSL_QUEUE_CANCELLED);
	return 0;
}

/* ---- messages of the leader ---- */

static void add_tried(struct job *j, uint64_t id)
{
	if (j->n_tried == JSL_QUEUE_TRIED_MAX)
		memmove(j->tried, j->tried + 1, --j->n_tried * sizeof(j->tried[0]));
	j->tried[j->n_tried++] = id;
}

static void started(struct jsl_queue_submitter *s, const struct jsl_queue_message *m)
{
	struct job *j = job_get(s, m->job);

	if (j == NULL)
		return;
	/* A new leader repeats STARTED for an adopted run: keep the first time. */
	if (!j->started || j->attempt != m->attempt ||
	    !jsl_queue__same_node(j->node, m->node)) {
		j->queued_us = s->now_us - j->submitted_us;
		add_tried(j, m->node.id);
	}
	j->started = true;
	j->pending.until_us = UINT64_MAX;
	j->attempt = m->attempt;
	j->deaths = m->deaths;
	j->node = m->node;
}

static int refused(struct jsl_queue_submitter *s, const struct jsl_queue_message *m)
{
	struct job *j = job_get(s, m->job);
	struct jsl_queue_message end = *m;

	if (m->reason != JSL_QUEUE_FULL && m->reason != JSL_QUEUE_CONFLICT)
		return -EPROTO;
	if (j == NULL)
		return 0;
	if (m->reason == JSL_QUEUE_FULL && j->resent)
		return -EPROTO; /* Q8: a resubmission is never refused */
	end.kind = JSL_QUEUE_RESULT;
	end.outcome = JSL_QUEUE_REJECTED;
	end.payload = NULL;
	jsl_queue__out_result(&s->out, &end);
	job_note(s, JSL_QUEUE_NOTE_REFUSED, j->id, j->attempt);
	job_free(s, j);
	return 0;
}

/* Q7: the first result ends the job. All are acknowledged, so that workers drop them. */
static int result(struct jsl_queue_submitter *s, const struct jsl_queue_message *m)
{
	struct job *j = job_get(s, m->job);
	struct jsl_queue_message *end;

	if (m->outcome != JSL_QUEUE_DONE && m->outcome != JSL_QUEUE_QUARANTINED)
		return -EPROTO;
	if (m->n_tried > JSL_QUEUE_TRIED_MAX)
		return -EPROTO;
	jsl_queue__out_message(&s->out, JSL_QUEUE_DELIVERED, s->link, m->job);
	if (j == NULL && !JSL_RULE(Q7))
		jsl_queue__out_result(&s->out, m);
	if (j == NULL) {
		job_note(s, JSL_QUEUE_NOTE_DUPLICATE, m->job, m->attempt);
		return 0;
	}
	end = jsl_queue__out_result(&s->out, m);
	if (j->started)
		end->queued_us = j->queued_us;
	job_note(s, JSL_QUEUE_NOTE_DONE, m->job, m->attempt);
	job_free(s, j);
	return 0;
}

/* Progress is best effort: without memory it is dropped. */
static void progress(struct jsl_queue_submitter *s, const struct jsl_queue_message *m)
{
	if (job_get(s, m->job) != NULL)
		jsl_queue__out_progress(&s->out, m);
}

static int receive(struct jsl_queue_submitter *s, const struct jsl_queue_message *m)
{
	if (m == NULL)
		return -EINVAL;
	if (!s->linked || m->link != s->link)
		return 0; /* a newer link has replaced this one */
	if (jsl_queue__out_reserve(&s->out, JSL_QUEUE_DIRECT) < 0 ||
	    jsl_queue__vec_reserve(&s->out.results, 1, sizeof(*m)) < 0)
		return -ENOMEM;
	switch (m->kind) {
	case JSL_QUEUE_STARTED: started(s, m); return 0;
	case JSL_QUEUE_REFUSED: return refused(s, m);
	case JSL_QUEUE_RESULT: return result(s, m);
	case JSL_QUEUE_PROGRESS: progress(s, m); return 0;
	default: return -EPROTO;
	}
}

/* ---- links ---- */

static int link_up(struct jsl_queue_submitter *s, const struct jsl_queue_event *ev)
{
	struct jsl_list *it;
	int r;

	if (ev->leader.epoch == 0)
		return -EINVAL;
	r = jsl_queue__out_reserve(&s->out, s->n_tombstones);
	if (r < 0)
		return r;
	s->linked = true;
	s->link = ev->link;
	s->epoch = ev->leader.epoch;
	s->ignores_needs = ev->ignores_needs != 0;
	jsl_pending_rewind(&s->jobs);
	while ((it = jsl_list_pop_front(&s->tombstones)) != NULL) {
		struct job *j = jsl_container_of(it, struct job, tombstone);

		send_cancel(s, j->id);
		free(j);
		s->n_tombstones--;
	}
	return 0;
}

static void link_down(struct jsl_queue_submitter *s, uint64_t link)
{
	if (s->linked && s->link == link)
		s->linked = false;
}

/* ---- work that is due ---- */

static void send_submit(struct jsl_queue_submitter *s, struct job *j)
{
	struct jsl_queue_message *m =
		jsl_queue__out_message(&s->out, JSL_QUEUE_SUBMIT, s->link, j->id);

	assert(m != NULL);
	m->key = j->key;
	m->tag = j->needs;
	m->limit_ms = j->limit_us / 1000 + (j->limit_us % 1000 != 0);
	m->first_epoch = j->first_epoch;
	m->attempt = j->attempt;
	m->deaths = j->deaths;
	m->node = j->node;
	m->submitter = s->self;
	m->n_tried = j->n_tried;
	memcpy(m->tried, j->tried, sizeof(m->tried));
	if (j->pending.until_us !=
	    UINT64_MAX) /* rounded up: the leader must not expire it first */
		m->remaining_ms = j->pending.until_us > s->now_us
					  ? (j->pending.until_us - s->now_us + 999) / 1000
					  : 1;
	jsl_queue__set_payload(m, j->payload);
	j->resent = j->first_epoch != 0;
	if (j->first_epoch == 0)
		j->first_epoch = s->epoch;
}

static bool is_held_back(const struct jsl_queue_submitter *s, const struct job *j)
{
	return j->needs != 0 && s->ignores_needs && JSL_RULE(Q15_OLD);
}

static void send_jobs(struct jsl_queue_submitter *s)
{
	while (s->linked && s->jobs.unsent != NULL && jsl_queue__out_room(&s->out)) {
		struct job *j = job_of(s->jobs.unsent);

		if (!is_held_back(s, j))
			send_submit(s, j);
		jsl_pending_mark_sent(&s->jobs);
	}
}

static void expire(void *arg, struct jsl_pending *p)
{
	give_up(arg, job_of(p), JSL_QUEUE_EXPIRED);
}

/* ---- public ---- */

void jsl_queue_submitter__check(const struct jsl_queue_submitter *s)
{
	size_t n = 0;
	uint64_t bytes = 0;
	bool pending = false;

	jsl_list_foreach (it, &s->jobs.list) {
		const struct job *j = jsl_container_of(it, struct job, pending.list);

		pending = pending || &j->pending == s->jobs.unsent;
		assert(j->payload != NULL && job_get(s, j->id) == j);
		assert(j->pending.until_us >= s->jobs.deadline_us);
		assert(!j->started || j->pending.until_us == UINT64_MAX);
		assert(!s->linked || pending || j->first_epoch != 0 ||
		       is_held_back(s, j));
		bytes += jsl_blob_len(j->payload);
		n++;
	}
	assert(n == s->map.count && n <= s->max_jobs);
	assert(bytes == s->jobs.bytes && bytes <= s->max_bytes);
	assert(pending || s->jobs.unsent == NULL);
	assert(s->n_tombstones <= TOMBSTONES_MAX);
}

static int step(struct jsl_queue_submitter *s, const struct jsl_queue_event *ev,
		struct jsl_queue_update *ret_up)
{
	int r = 0;

	if (ev->now_us < s->now_us)
		return -EINVAL;
	s->now_us = ev->now_us;
	jsl_queue__out_begin(&s->out, ev->now_us);
	switch (ev->type) {
	case JSL_QUEUE_EV_TIMER: break;
	case JSL_QUEUE_EV_LINK_UP: r = link_up(s, ev); break;
	case JSL_QUEUE_EV_LINK_DOWN: link_down(s, ev->link); break;
	case JSL_QUEUE_EV_MESSAGE: r = receive(s, ev->message); break;
	case JSL_QUEUE_EV_SUBMIT: r = submit(s, ev); break;
	case JSL_QUEUE_EV_CANCEL: r = cancel(s, ev->job); break;
	default: r = -EINVAL; break;
	}
	if (r < 0)
		return r;
	/* Q8: first, so that no expired job is sent */
	jsl_pending_expire_if(&s->jobs, s->now_us, result_room, expire, s);
	send_jobs(s);
	JSL_QUEUE_CHECK(jsl_queue_submitter__check(s));
	jsl_queue__out_publish(&s->out, ret_up);
	return 0;
}

JSL_DEFINE_STEP(jsl_queue_submitter, jsl_queue)

uint64_t jsl_queue_submitter_deadline(const struct jsl_queue_submitter *s)
{
	uint64_t rest = jsl_queue__out_deadline(&s->out);

	/* After a shortage of memory an expired job is retried later, not at once. */
	return rest != UINT64_MAX ? rest : s->jobs.deadline_us;
}

size_t jsl_queue_submitter_count(const struct jsl_queue_submitter *s)
{
	return s->map.count;
}

int jsl_queue_submitter_new(struct jsl_queue_submitter **ret_s,
			    const struct jsl_queue_submitter_opts *given)
{
	struct jsl_queue_submitter_opts own, *opts = &own;
	struct jsl_queue_submitter *s;
	int r = jsl_opts_in(opts, given);

	if (r < 0)
		return r;
	if (opts->self.id == 0 || opts->self.boot == 0 || opts->max_jobs == 0 ||
	    opts->max_bytes == 0)
		return -EINVAL;
	s = calloc(1, sizeof(*s));
	if (s == NULL)
		return -ENOMEM;
	s->self = opts->self;
	s->max_jobs = opts->max_jobs;
	s->max_bytes = opts->max_bytes;
	jsl_map_init(&s->map, opts->seed);
	jsl_pending_init(&s->jobs);
	jsl_list_init(&s->tombstones);
	*ret_s = s;
	return 0;
}

void jsl_queue_submitter_free(struct jsl_queue_submitter *s)
{
	struct jsl_list *it;

	if (s == NULL)
		return;
	while (s->jobs.count > 0)
		job_free(s, job_of(jsl_pending_next(&s->jobs, NULL)));
	while ((it = jsl_list_pop_front(&s->tombstones)) != NULL)
		free(jsl_container_of(it, struct job, tombstone));
	jsl_map_deinit(&s->map);
	jsl_queue__out_deinit(&s->out);
	free(s);
}

void jsl_queue_submitter__take_boot(struct jsl_queue_submitter *s, uint64_t boot)
{
	s->self.boot = boot;
}
