/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The worker's part of the queue. It goes on without a leader (Q5), lists its jobs on
 * every new link, and keeps each result until the submitter has it (Q3). It never starts
 * a job that it already has (Q4).
 *
 * ASSIGN and CANCEL carry (epoch, leader). The worker refuses them below its floor, the
 * highest epoch that it has seen (R11). The floor never goes down. A voter also refuses
 * epochs above its promise: the promise is on disk and becomes its floor after a restart
 * (I3). The leader assigns a refused job again, as the same attempt. FETCH and FORGET are
 * safe in any epoch and carry none.
 */

#include <assert.h>
#include <errno.h>
#include <stdlib.h>

#include "base/list.h"
#include "base/rule.h"
#include "base/sized.h"
#include "base/util.h"
#include "queue/queue_int.h"

struct run {
	struct jsl_map_node by_id;
	struct jsl_list list; /* in running or finished */
	struct jsl_list
		unsent_node; /* in unsent: finished on this link, RESULT not sent */
	struct jsl_queue_id id;
	struct jsl_queue_node submitter;
	struct jsl_queue_id key;
	uint64_t tag; /* a hash of the payload, for the next leader */
	uint32_t attempt;
	uint32_t deaths;
	uint64_t epoch; /* of the leader that assigned it */
	uint64_t queued_us;
	uint64_t finished_us;
	struct jsl_blob *result; /* owned; may be NULL when finished */
	bool finished;
};

struct jsl_queue_worker {
	struct jsl_queue_node self;
	struct jsl_election_leader floor;
	bool voter;
	uint64_t promised; /* the highest epoch that this voter has promised on disk */
	uint64_t now_us;
	uint64_t result_keep_us;
	uint64_t result_max_bytes;
	uint32_t slots;
	bool linked;
	uint64_t link;
	struct jsl_map runs;
	struct jsl_list running;  /* in the order of their start */
	struct jsl_list finished; /* the oldest first */
	struct jsl_list unsent;
	size_t n_running, n_finished;
	uint64_t finished_bytes;    /* of results and their records */
	struct jsl_queue_vec items; /* of the inventory in the present update */
	struct jsl_queue_out out;
};

static struct run *run_get(const struct jsl_queue_worker *w, struct jsl_queue_id id)
{
	struct jsl_map_node *n = jsl_map_get(&w->runs, jsl_queue__key(id));

	return n != NULL ? jsl_container_of(n, struct run, by_id) : NULL;
}

static uint64_t run_cost(const struct run *run)
{
	return jsl_blob_len(run->result) + sizeof(*run);
}

static void run_note(struct jsl_queue_worker *w, enum jsl_queue_note_type type,
		     const struct run *run)
{
	jsl_queue__out_note(&w->out, &(struct jsl_queue_note){
					     .type = type,
					     .job = run->id,
					     .node = w->self,
					     .attempt = run->attempt,
					     .epoch = run->epoch,
				     });
}

static void run_free(struct jsl_queue_worker *w, struct run *run)
{
	if (run->finished) {
		w->n_finished--;
		w->finished_bytes -= run_cost(run);
	} else {
		w->n_running--;
	}
	jsl_map_remove(&w->runs, &run->by_id);
	jsl_list_remove(&run->list);
	jsl_list_remove(&run->unsent_node);
	jsl_blob_unref(run->result);
	free(run);
}

static void send_run(struct jsl_queue_worker *w, const struct run *run)
{
	struct jsl_queue_message *m = jsl_queue__out_message(
		&w->out, run->finished ? JSL_QUEUE_RESULT : JSL_QUEUE_RUNNING, w->link,
		run->id);

	assert(w->linked && m != NULL);
	m->attempt = run->attempt;
	if (!run->finished)
		return;
	m->outcome = JSL_QUEUE_DONE;
	m->epoch = run->epoch;
	m->node = w->self;
	m->submitter = run->submitter;
	m->deaths = run->deaths;
	m->queued_us = run->queued_us;
	jsl_queue__set_payload(m, run->result);
}

/* ---- links ---- */

/* One part of the inventory: up to JSL_QUEUE_INVENTORY_MAX items from @from. */
static size_t send_inventory_part(struct jsl_queue_worker *w, size_t from, size_t total)
{
	struct jsl_queue_message *m = jsl_queue__out_message(
		&w->out, JSL_QUEUE_INVENTORY, w->link, (struct jsl_queue_id){{0}});
	size_t n = total - from;

	if (n > JSL_QUEUE_INVENTORY_MAX)
		n = JSL_QUEUE_INVENTORY_MAX;
	assert(m != NULL);
	m->slots = w->slots;
	m->items = n > 0 ? (struct jsl_queue_item *)w->items.items + from : NULL;
	m->n_items = n;
	m->more = from + n < total;
	return from + n;
}

static void add_to_inventory(struct jsl_queue_worker *w, const struct jsl_list *head)
{
	struct jsl_queue_item *items = w->items.items;

	jsl_list_foreach (it, head) {
		const struct run *run = jsl_container_of(it, struct run, list);

		assert(w->items.n < w->items.cap);
		items[w->items.n++] = (struct jsl_queue_item){
			.job = run->id,
			.submitter = run->submitter,
			.attempt = run->attempt,
			.deaths = run->deaths,
			.epoch = run->epoch,
			.finished = run->finished,
			.key = run->key,
			.tag = run->tag,
		};
	}
}

/* Q2: the inventory is the first message on a new link. */
static int link_up(struct jsl_queue_worker *w, uint64_t link)
{
	size_t total = w->n_running + w->n_finished;
	size_t from = 0;
	int r;

	w->items.n = 0;
	r = jsl_queue__vec_reserve(&w->items, total, sizeof(struct jsl_queue_item));
	if (r < 0)
		return r;
	r = jsl_queue__out_reserve(&w->out, total / JSL_QUEUE_INVENTORY_MAX + 1);
	if (r < 0)
		return r;
	w->linked = true;
	w->link = link;
	while (jsl_list_pop_front(&w->unsent) != NULL)
		;
	add_to_inventory(w, &w->running);
	add_to_inventory(w, &w->finished);
	do
		from = send_inventory_part(w, from, total);
	while (from < total);
	return 0;
}

static void link_down(struct jsl_queue_worker *w, uint64_t link)
{
	if (!w->linked || link != w->link)
		return;
	w->linked = false;
	while (jsl_list_pop_front(&w->unsent) != NULL)
		;
}

/* ---- messages of the leader ---- */

static bool raise_floor(struct jsl_queue_worker *w, struct jsl_election_leader leader,
			struct jsl_queue_id job)
{
	struct jsl_queue_note note = {
		.job = job,
		.node = {.id = leader.id},
		.epoch = leader.epoch,
	};

	/* After a lost record (R12b) the leader of the floor is unknown: the first
	 * message with that epoch tells it. */
	if (leader.epoch > w->floor.epoch ||
	    (leader.epoch == w->floor.epoch && w->floor.id == 0)) {
		w->floor = leader;
		return true;
	}
	if (leader.epoch == w->floor.epoch && leader.id == w->floor.id)
		return true;
	if (!JSL_RULE(R11))
		return true;
	note.type = leader.epoch < w->floor.epoch ? JSL_QUEUE_NOTE_STALE
						  : JSL_QUEUE_NOTE_IMPOSTOR;
	jsl_queue__out_note(&w->out, &note);
	return false;
}

/* I3: a voter obeys no epoch above its promise. The floor is not on disk, so a crash
 * would lower it again. */
static bool may_obey(struct jsl_queue_worker *w, const struct jsl_queue_message *m)
{
	if (!w->voter || m->leader.epoch <= w->promised || !JSL_RULE(R11_VOTER))
		return true;
	jsl_queue__out_note(&w->out, &(struct jsl_queue_note){
					     .type = JSL_QUEUE_NOTE_EARLY,
					     .job = m->job,
					     .node = {.id = m->leader.id},
					     .epoch = m->leader.epoch,
				     });
	return false;
}

static void refuse(struct jsl_queue_worker *w, struct jsl_queue_id job,
		   enum jsl_queue_reason reason)
{
	struct jsl_queue_message *m =
		jsl_queue__out_message(&w->out, JSL_QUEUE_REFUSED, w->link, job);

	assert(m != NULL);
	m->reason = reason;
	m->leader = w->floor;
}

static int start(struct jsl_queue_worker *w, const struct jsl_queue_message *m)
{
	struct run *run;
	int r = jsl_queue__vec_reserve(&w->out.starts, 1, sizeof(*m));

	if (r < 0)
		return r;
	run = calloc(1, sizeof(*run));
	if (run == NULL)
		return -ENOMEM;
	r = jsl_map_put(&w->runs, jsl_queue__key(m->job), &run->by_id);
	if (r < 0) {
		free(run);
		return r;
	}
	run->id = m->job;
	run->submitter = m->submitter;
	run->key = m->key;
	run->tag = m->tag;
	run->attempt = m->attempt;
	run->deaths = m->deaths;
	run->epoch = m->leader.epoch;
	run->queued_us = m->queued_us;
	jsl_list_init(&run->unsent_node);
	jsl_list_push_back(&w->running, &run->list);
	w->n_running++;
	jsl_queue__out_start(&w->out, m);
	run_note(w, JSL_QUEUE_NOTE_STARTED, run);
	return 0;
}

static int assign(struct jsl_queue_worker *w, const struct jsl_queue_message *m)
{
	struct run *run = run_get(w, m->job);

	if (run != NULL && !JSL_RULE(Q4)) {
		run_free(w, run);
	} else if (run != NULL) {
		send_run(w, run); /* Q4 */
		return 0;
	}
	if (w->n_running >= w->slots) {
		refuse(w, m->job, JSL_QUEUE_NO_SLOT);
		return 0;
	}
	return start(w, m);
}

static int cancel(struct jsl_queue_worker *w, const struct jsl_queue_message *m)
{
	struct run *run = run_get(w, m->job);

	if (run == NULL)
		return 0;
	if (!run->finished) {
		int r = jsl_queue__vec_reserve(&w->out.stops, 1, sizeof(m->job));

		if (r < 0)
			return r;
		jsl_queue__out_stop(&w->out, m->job);
	}
	run_note(w, JSL_QUEUE_NOTE_CANCELLED, run);
	run_free(w, run);
	return 0;
}

/* HANDBACK tells the leader that the result is not kept any more. */
static void fetch(struct jsl_queue_worker *w, struct jsl_queue_id job)
{
	struct run *run = run_get(w, job);

	if (run == NULL) {
		jsl_queue__out_message(&w->out, JSL_QUEUE_HANDBACK, w->link, job);
		return;
	}
	jsl_list_remove(&run->unsent_node);
	send_run(w, run);
}

static void forget(struct jsl_queue_worker *w, struct jsl_queue_id job)
{
	struct run *run = run_get(w, job);

	if (run == NULL || !run->finished)
		return;
	run_note(w, JSL_QUEUE_NOTE_FORGOTTEN, run);
	run_free(w, run);
}

static int receive(struct jsl_queue_worker *w, const struct jsl_queue_message *m)
{
	int r = jsl_queue__out_reserve(&w->out, JSL_QUEUE_DIRECT);

	if (r < 0)
		return r;
	switch (m->kind) {
	case JSL_QUEUE_ASSIGN:
	case JSL_QUEUE_CANCEL:
		if (m->leader.epoch == 0)
			return -EPROTO;
		if (!raise_floor(w, m->leader, m->job) || !may_obey(w, m)) {
			refuse(w, m->job, JSL_QUEUE_STALE);
			return 0;
		}
		return m->kind == JSL_QUEUE_ASSIGN ? assign(w, m) : cancel(w, m);
	case JSL_QUEUE_FETCH: fetch(w, m->job); return 0;
	case JSL_QUEUE_FORGET: forget(w, m->job); return 0;
	default: return -EPROTO;
	}
}

/* ---- events of the node ---- */

static void finish(struct jsl_queue_worker *w, struct jsl_queue_id id,
		   struct jsl_blob *result)
{
	struct run *run = run_get(w, id);

	if (run == NULL || run->finished)
		return;
	run->finished = true;
	run->finished_us = w->now_us;
	run->result = jsl_blob_ref(result);
	jsl_list_remove(&run->list);
	jsl_list_push_back(&w->finished, &run->list);
	w->n_running--;
	w->n_finished++;
	w->finished_bytes += run_cost(run);
	if (w->linked)
		jsl_list_push_back(&w->unsent, &run->unsent_node);
	run_note(w, JSL_QUEUE_NOTE_FINISHED, run);
}

/* Progress is best effort: it is neither kept nor repeated. */
static int progress(struct jsl_queue_worker *w, const struct jsl_queue_event *ev)
{
	const struct run *run = run_get(w, ev->job);
	struct jsl_queue_message *m;

	if (jsl_blob_len(ev->payload) > JSL_QUEUE_PROGRESS_MAX)
		return -EMSGSIZE;
	if (run == NULL || run->finished || !w->linked)
		return 0;
	m = jsl_queue__out_message(&w->out, JSL_QUEUE_PROGRESS, w->link, run->id);
	if (m == NULL)
		return -ENOMEM;
	m->attempt = run->attempt;
	m->node = w->self;
	jsl_queue__set_payload(m, ev->payload);
	return 0;
}

/* Without a link, the next inventory no longer lists the job. */
static void hand_back_run(struct jsl_queue_worker *w, struct run *run)
{
	if (w->linked)
		jsl_queue__out_message(&w->out, JSL_QUEUE_HANDBACK, w->link, run->id)
			->attempt = run->attempt;
	run_free(w, run);
}

/* Q16 */
static int decline(struct jsl_queue_worker *w, struct jsl_queue_id id)
{
	struct run *run = run_get(w, id);
	int r = jsl_queue__out_reserve(&w->out, 1);

	if (r == 0 && run != NULL && !run->finished)
		hand_back_run(w, run);
	return r;
}

/* Q12: a drain ends. */
static int hand_back(struct jsl_queue_worker *w)
{
	struct jsl_list *it;
	int r = jsl_queue__out_reserve(&w->out, w->n_running);

	if (r == 0)
		r = jsl_queue__vec_reserve(&w->out.stops, w->n_running,
					   sizeof(struct jsl_queue_id));
	if (r < 0)
		return r;
	while ((it = jsl_list_first(&w->running)) != NULL) {
		struct run *run = jsl_container_of(it, struct run, list);

		jsl_queue__out_stop(&w->out, run->id);
		hand_back_run(w, run);
	}
	return 0;
}

static int set_slots(struct jsl_queue_worker *w, uint32_t slots)
{
	int r = jsl_queue__out_reserve(&w->out, 1);

	if (r < 0)
		return r;
	w->slots = slots;
	if (w->linked)
		jsl_queue__out_message(&w->out, JSL_QUEUE_SLOTS, w->link,
				       (struct jsl_queue_id){{0}})
			->slots = slots;
	return 0;
}

/* A lower epoch is out of date and ignored. */
static void learn_epoch(struct jsl_queue_worker *w, const struct jsl_queue_event *ev)
{
	if (ev->leader.epoch >= w->floor.epoch)
		raise_floor(w, ev->leader, (struct jsl_queue_id){{0}});
	if (ev->promised > w->promised)
		w->promised = ev->promised;
}

static int dispatch(struct jsl_queue_worker *w, const struct jsl_queue_event *ev)
{
	switch (ev->type) {
	case JSL_QUEUE_EV_TIMER: return 0;
	case JSL_QUEUE_EV_LINK_UP: return link_up(w, ev->link);
	case JSL_QUEUE_EV_LINK_DOWN: link_down(w, ev->link); return 0;
	case JSL_QUEUE_EV_MESSAGE:
		if (ev->message == NULL)
			return -EINVAL;
		if (!w->linked || ev->message->link != w->link)
			return 0; /* a newer link has replaced this one */
		return receive(w, ev->message);
	case JSL_QUEUE_EV_FINISHED: finish(w, ev->job, ev->payload); return 0;
	case JSL_QUEUE_EV_PROGRESS: return progress(w, ev);
	case JSL_QUEUE_EV_EPOCH: learn_epoch(w, ev); return 0;
	case JSL_QUEUE_EV_SLOTS: return set_slots(w, ev->slots);
	case JSL_QUEUE_EV_HANDBACK: return hand_back(w);
	case JSL_QUEUE_EV_DECLINED: return decline(w, ev->job);
	default: return -EINVAL;
	}
}

/* ---- work that is due ---- */

/* Send the results of jobs that finished on this link, while there is room. */
static void send_results(struct jsl_queue_worker *w)
{
	struct jsl_list *it;

	while ((it = jsl_list_first(&w->unsent)) != NULL &&
	       jsl_queue__out_room(&w->out)) {
		struct run *run = jsl_container_of(it, struct run, unsent_node);

		jsl_list_remove(it);
		send_run(w, run);
		if (!JSL_RULE(Q3))
			run_free(w, run);
	}
}

/* Q3: drop results that are too old or too many. The newest is always kept. */
static void trim_finished(struct jsl_queue_worker *w)
{
	struct jsl_list *it;

	while ((it = jsl_list_first(&w->finished)) != NULL) {
		struct run *run = jsl_container_of(it, struct run, list);
		bool old = w->now_us >=
			   jsl_queue__after(run->finished_us, w->result_keep_us);

		if (!old &&
		    (w->n_finished == 1 || w->finished_bytes <= w->result_max_bytes))
			break;
		run_note(w, JSL_QUEUE_NOTE_DROPPED, run);
		run_free(w, run);
	}
}

/* ---- public ---- */

static size_t check_list(const struct jsl_queue_worker *w, const struct jsl_list *head,
			 bool finished, uint64_t *bytes)
{
	size_t n = 0;

	jsl_list_foreach (it, head) {
		const struct run *run = jsl_container_of(it, struct run, list);

		assert(run->finished == finished);
		assert(run->finished || run->result == NULL);
		assert(run->epoch > 0 && run->epoch <= w->floor.epoch);
		assert(!w->voter || run->epoch <= w->promised || !JSL_RULE(R11_VOTER));
		assert(run_get(w, run->id) == run);
		*bytes += finished ? run_cost(run) : 0;
		n++;
	}
	return n;
}

void jsl_queue_worker__check(const struct jsl_queue_worker *w)
{
	uint64_t bytes = 0;

	assert(check_list(w, &w->running, false, &bytes) == w->n_running);
	assert(check_list(w, &w->finished, true, &bytes) == w->n_finished);
	assert(bytes == w->finished_bytes);
	assert(w->runs.count == w->n_running + w->n_finished);
	assert(w->linked || jsl_list_empty(&w->unsent));
}

static int step(struct jsl_queue_worker *w, const struct jsl_queue_event *ev,
		struct jsl_queue_update *ret_up)
{
	int r;

	if (ev->now_us < w->now_us)
		return -EINVAL;
	w->now_us = ev->now_us;
	jsl_queue__out_begin(&w->out, ev->now_us);
	r = dispatch(w, ev);
	if (r < 0)
		return r;
	send_results(w);
	trim_finished(w);
	JSL_QUEUE_CHECK(jsl_queue_worker__check(w));
	jsl_queue__out_publish(&w->out, ret_up);
	return 0;
}

JSL_DEFINE_STEP(jsl_queue_worker, jsl_queue)

uint64_t jsl_queue_worker_deadline(const struct jsl_queue_worker *w)
{
	struct jsl_list *oldest = jsl_list_first(&w->finished);
	uint64_t t = jsl_queue__out_deadline(&w->out);

	if (oldest != NULL)
		t = jsl_min(
			t,
			jsl_queue__after(
				jsl_container_of(oldest, struct run, list)->finished_us,
				w->result_keep_us));
	return t;
}

size_t jsl_queue_worker_running(const struct jsl_queue_worker *w)
{
	return w->n_running;
}

size_t jsl_queue_worker_finished(const struct jsl_queue_worker *w)
{
	return w->n_finished;
}

int jsl_queue_worker_new(struct jsl_queue_worker **ret_w,
			 const struct jsl_queue_worker_opts *given)
{
	struct jsl_queue_worker_opts own, *opts = &own;
	struct jsl_queue_worker *w;
	int r = jsl_opts_in(opts, given);

	if (r < 0)
		return r;
	if (opts->self.id == 0 || opts->self.boot == 0 || opts->result_keep_us == 0 ||
	    opts->result_max_bytes == 0)
		return -EINVAL;
	w = calloc(1, sizeof(*w));
	if (w == NULL)
		return -ENOMEM;
	w->self = opts->self;
	w->floor = opts->floor;
	w->voter = opts->voter;
	w->promised = opts->floor.epoch;
	w->slots = opts->slots;
	w->result_keep_us = opts->result_keep_us;
	w->result_max_bytes = opts->result_max_bytes;
	jsl_map_init(&w->runs, opts->seed);
	jsl_list_init(&w->running);
	jsl_list_init(&w->finished);
	jsl_list_init(&w->unsent);
	*ret_w = w;
	return 0;
}

void jsl_queue_worker_free(struct jsl_queue_worker *w)
{
	struct jsl_map_node *n;

	if (w == NULL)
		return;
	while ((n = jsl_map_next(&w->runs, NULL)) != NULL)
		run_free(w, jsl_container_of(n, struct run, by_id));
	jsl_map_deinit(&w->runs);
	free(w->items.items);
	jsl_queue__out_deinit(&w->out);
	free(w);
}

void jsl_queue_worker__take_boot(struct jsl_queue_worker *w, uint64_t boot)
{
	w->self.boot = boot;
}

void jsl_queue_worker__set_voter(struct jsl_queue_worker *w, bool voter)
{
	if (!voter || w->promised >= w->floor.epoch)
		w->voter = voter;
}
