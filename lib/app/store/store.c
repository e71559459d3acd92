/* SPDX-License-Identifier: BSD-2-Clause */
/* The store of a peer: its events, its entries and its sessions; see store.h. */

#include <assert.h>
#include <stdio.h>

#include <jsl/err.h>

#include "base/cleanup.h"
#include "app/store/store_int.h"
#include "base/util.h"

/* A leader appends a command each minute, so an older one means an outage. Time then
 * stands still: jobs must not expire while no worker can get them (S5). */
#define AGE_MAX_MS 120000

/* Does all that follows from an event or an entry. */
static void advance(struct jsl_store *s)
{
	if (s->session.number == 0 || s->error != 0)
		return;
	jsl_store__slack_advance(s);
	if (jsl_store__new_keys_due(s) <= jsl_store__now(s))
		jsl_store__wake(s, &s->session.new_keys);
	do {
		jsl_store__try_woken(s);
		jsl_store__runs_advance(s);
	} while (s->error == 0 && !jsl_list_empty(&s->session.woken));
	jsl_store__sweep(s);
	jsl_store__outbox_advance(s);
}

/* ---- other nodes ---- */

static void look_at_runs_of(struct jsl_store *s, uint64_t worker)
{
	jsl_map_foreach (it, &s->session.runs) {
		const struct jsl_store_run *run =
			jsl_container_of(it, struct jsl_store_run, by_id);

		if (run->last.node.id == worker)
			jsl_store__look_again(s, run->last.job);
	}
}

static void welcome(struct jsl_store *s, const struct jsl_store_node *n)
{
	const struct jsl_order *o = &s->state.key_names;
	jsl_autofree Store__ApiKey **keys =
		jsl_store__need(s, calloc(o->n + 1, sizeof(void *)));
	Store__Welcome greeting = STORE__WELCOME__INIT;
	Store__Message m = STORE__MESSAGE__INIT;

	for (size_t i = 0; keys != NULL && !n->worker && i < o->n; i++)
		keys[greeting.n_keys++] =
			((struct jsl_state_client *)jsl_order_at(o, i))->key;
	greeting.keys = keys;
	m.welcome = &greeting;
	JSL_STORE_SET(&m, slack_ms, s->session.slack_ms);
	jsl_store__tell(s, n->node.id, &m);
}

static void add_node(struct jsl_store *s, const struct jsl_service_event *ev)
{
	struct jsl_store_node *n = jsl_store__need(s, calloc(1, sizeof(*n)));

	if (n == NULL ||
	    !jsl_store__ok(s, jsl_order_add(&s->session.nodes, ev->node.id, n))) {
		free(n);
		return;
	}
	n->node = ev->node;
	n->worker = ev->worker;
	n->known_key = s->state.number; /* it refuses no key before the Welcome */
	jsl_list_init(&n->waiters);
	jsl_list_init(&n->held);
	s->outbox.node_came = true;
	welcome(s, n);
	look_at_runs_of(s, ev->node.id);
}

static void remove_node(struct jsl_store *s, uint64_t id)
{
	struct jsl_store_node *n = jsl_order_get(&s->session.nodes, id);

	if (n == NULL)
		return;
	if (!n->worker)
		jsl_store__unsettle(s);
	jsl_store__drop_waiters(s, n);
	jsl_order_remove(&s->session.nodes, id, n);
	jsl_store_release(n->unfit);
	free(n);
	look_at_runs_of(s, id);
	jsl_store__wake(s, &s->session.new_keys);
}

static void from_node(struct jsl_store *s, const struct jsl_service_event *ev)
{
	jsl_autorelease Store__Message *m =
		jsl_store_unpack(&store__message__descriptor, jsl_store_bytes(ev->data));
	struct jsl_store_node *n = jsl_order_get(&s->session.nodes, ev->node.id);

	if (m == NULL || n == NULL)
		return;
	if (m->rpc_request != NULL) {
		jsl_store__take_question(s, n, jsl_steal(&m->rpc_request));
	} else if (m->output != NULL) {
		jsl_store__take_output(s, n->node, m->output);
	} else if (m->has_taken) {
		n->untaken -= jsl_min(n->untaken, m->taken);
		jsl_store__wake(s, &n->held);
	} else if (m->known_key > n->known_key) {
		n->known_key = m->known_key;
		jsl_store__wake(s, &s->session.new_keys);
	} else if (m->unfit != NULL) {
		jsl_store_release(n->unfit);
		n->unfit = jsl_steal(&m->unfit);
		n->unfit->node = n->node.id;
	}
}

static void tell_unfit(struct jsl_store *s)
{
	Store__Message m = STORE__MESSAGE__INIT;
	Store__Unfit unfit = STORE__UNFIT__INIT;

	unfit.why = s->unfit;
	m.unfit = &unfit;
	jsl_store__tell_leader(s, &m);
}

void jsl_store_set_unfit(struct jsl_store *s, const char *why)
{
	snprintf(s->unfit, sizeof(s->unfit), "%s", why);
	tell_unfit(s);
}

static void from_leader(struct jsl_store *s, const struct jsl_service_event *ev)
{
	jsl_autorelease Store__Message *m =
		jsl_store_unpack(&store__message__descriptor, jsl_store_bytes(ev->data));

	if (m != NULL && m->read != NULL)
		jsl_store__serve_read(s, m->read);
	else if (m != NULL && m->welcome != NULL && s->unfit[0] != '\0')
		tell_unfit(s);
}

/* ---- sessions ---- */

static void add_task(struct jsl_store *s, struct jsl_state_job *job, bool old)
{
	struct jsl_store_task *t = jsl_store__task_new(s, job, job->record, old);

	if (t != NULL && jsl_state_is_revoked(job->owner))
		jsl_store__end_task(s, t, JSL_STATUS_CANCELLED);
	else if (t != NULL)
		jsl_store__resume(s, t);
}

/* S5: store time goes on from the last command. Rounding must not make it gain. */
static void begin_epoch(struct jsl_store *s, uint64_t epoch)
{
	uint64_t age_ms = 0;

	if (s->applied_us != 0 && s->time.now_us > s->applied_us + 1000)
		age_ms = (s->time.now_us - s->applied_us) / 1000 - 1;
	age_ms = jsl_min(age_ms, AGE_MAX_MS);
	jsl_store__outbox_reset(s);
	s->outbox.epoch = epoch;
	s->outbox.zero_ms = s->time.now_us / 1000 - s->state.now_at - age_ms;
	s->outbox.appended_at = s->state.now_at;
}

static void open_session(struct jsl_store *s, const struct jsl_service_event *ev)
{
	struct jsl_store_session *x = &s->session;

	if (s->outbox.epoch != ev->epoch)
		begin_epoch(s, ev->epoch);
	x->number = ev->session;
	x->opened_at = jsl_store__now(s);
	x->serial = s->time.now_us; /* a late Output fits no waiter of this session */
	jsl_map_init(&x->tasks_by_id, s->opts.seed);
	jsl_map_init(&x->runs, s->opts.seed);
	jsl_map_init(&x->waiters, s->opts.seed);
	jsl_list_init(&x->busy);
	jsl_list_init(&x->tasks);
	jsl_list_init(&x->strays);
	jsl_list_init(&x->followers);
	jsl_list_init(&x->undecided);
	jsl_list_init(&x->new_keys);
	jsl_list_init(&x->woken);
	jsl_store__slack_advance(s);
	if (ev->epoch > 1)
		jsl_store__unsettle(s);
	for (size_t i = 0; s->error == 0 && i < s->state.unfinished.n; i++)
		add_task(s, jsl_order_at(&s->state.unfinished, i), true);
}

/* Sends nothing: the runs go on for the next session. */
static void close_session(struct jsl_store *s)
{
	struct jsl_store_session *x = &s->session;

	if (x->number == 0)
		return;
	while (x->nodes.n > 0)
		remove_node(s, jsl_order_key(&x->nodes, 0));
	jsl_order_deinit(&x->due);
	jsl_store__runs_deinit(s);
	for (size_t i = 0; i < x->accounts.n; i++)
		free(jsl_order_at(&x->accounts, i));
	jsl_order_deinit(&x->accounts);
	jsl_map_deinit(&x->tasks_by_id);
	jsl_map_deinit(&x->runs);
	jsl_map_deinit(&x->waiters);
	*x = (struct jsl_store_session){0};
}

static void recovered(struct jsl_store *s)
{
	s->session.recovered = true;
	jsl_store__wake(s, &s->session.undecided);
	jsl_list_foreach (it, &s->session.tasks)
		jsl_store__task_update(s,
				       jsl_container_of(it, struct jsl_store_task, list));
}

void jsl_store_event(struct jsl_store *s, struct jsl_store_time t,
		     const struct jsl_service_event *ev)
{
	if (s->error != 0 || (s->session.number == 0 && ev->type > JSL_SERVICE_OPEN))
		return;
	s->time = t;
	switch (ev->type) {
	case JSL_SERVICE_FROM_LEADER: from_leader(s, ev); break;
	case JSL_SERVICE_NEW_HISTORY: /* a worker keeps nothing that leaders have said */
	case JSL_SERVICE_LEADER_LOST: break;
	case JSL_SERVICE_OPEN: open_session(s, ev); break;
	case JSL_SERVICE_CLOSE: close_session(s); break;
	case JSL_SERVICE_NODE_UP: add_node(s, ev); break;
	case JSL_SERVICE_NODE_DOWN: remove_node(s, ev->node.id); break;
	case JSL_SERVICE_FROM_NODE: from_node(s, ev); break;
	case JSL_SERVICE_QUEUE:
		jsl_store__from_queue(s, ev->message);
		jsl_store__look_again(s, ev->message->job);
		break;
	case JSL_SERVICE_RECOVERED: recovered(s); break;
	case JSL_SERVICE_SLOT: s->session.offered = true; break;
	}
	advance(s);
}

uint64_t jsl_store_deadline(const struct jsl_store *s)
{
	uint64_t at;

	if (s->session.number == 0 || s->error != 0)
		return UINT64_MAX;
	at = jsl_min(jsl_store__runs_due(s), jsl_store__sweep_due(s));
	at = jsl_min(at, jsl_store__outbox_due(s));
	at = jsl_min(at, jsl_store__new_keys_due(s));
	return at == UINT64_MAX ? at : (at + s->outbox.zero_ms) * 1000;
}

void jsl_store_timer(struct jsl_store *s, struct jsl_store_time t)
{
	s->time = t;
	advance(s);
}

/* ---- entries ---- */

/* A deleted key starts nothing more, and its readers are sent away. */
static void dismiss(struct jsl_store *s, uint64_t client)
{
	struct jsl_store_account *a = jsl_order_get(&s->session.accounts, client);

	jsl_store__wake(s, &s->session.followers);
	if (a == NULL)
		return;
	a->n_tasks++; /* so that the release frees an idle account */
	jsl_list_foreach (it, &s->session.tasks) {
		struct jsl_store_task *t =
			jsl_container_of(it, struct jsl_store_task, list);

		if (t->account != a)
			continue;
		jsl_store__end_task(s, t, JSL_STATUS_CANCELLED);
		jsl_store__wake(s, &t->waiters);
	}
	jsl_store__account_release(s, a);
}

/* Gateways hear of a key before its secret is in the hands of a client. */
static void act_on(struct jsl_store *s, struct jsl_state_effect *e,
		   struct jsl_store_pending about)
{
	struct jsl_store_waiter *w = jsl_store__waiter(s, about.waiter);
	struct jsl_store_task *t =
		e->job != NULL ? jsl_store__task(s, e->job->record->id.data) : NULL;
	Store__Message m = STORE__MESSAGE__INIT;

	if (t != NULL) {
		jsl_store__job_changed(s, t);
	} else if (e->job != NULL && e->created) {
		s->stats.accepted++;
		add_task(s, e->job, false);
	} else if (e->client != NULL) {
		m.key = e->client->key;
		jsl_store__tell_gateways(s, &m);
		(void)jsl_store__account(s, m.key);
	} else if (e->revoked != 0) {
		JSL_STORE_SET(&m, revoked,
			      ((ProtobufCBinaryData){sizeof(e->hash), e->hash}));
		jsl_store__tell_gateways(s, &m);
		dismiss(s, e->revoked);
	}
	if (about.account != NULL) {
		about.account->n_waiting--;
		jsl_store__account_release(s, about.account);
	}
	if (w != NULL && s->error == 0)
		jsl_store__answer_effect(s, w, e);
}

/* S5: a voter that restarts knows the age of its own commands. */
static uint64_t time_of(const struct jsl_store *s, const Store__Command *c)
{
	if (c->clock == 0 || c->clock != s->opts.clock)
		return s->time.now_us;
	return jsl_min(c->clock_us, s->time.now_us);
}

void jsl_store_apply(struct jsl_store *s, struct jsl_store_time t,
		     const struct jsl_node_entry *entry)
{
	jsl_autorelease Store__Command *c = jsl_store_unpack(
		&store__command__descriptor, jsl_store_bytes(entry->data));
	struct jsl_store_pending about;
	struct jsl_state_effect effect;

	if (c == NULL)
		(void)jsl_store__ok(s, JSL_E_CORRUPT);
	if (c == NULL || s->error != 0)
		return;
	s->time = t;
	if (entry->epoch > s->outbox.epoch) {
		close_session(s);
		jsl_store__outbox_reset(s);
	}
	/* S1: the journal gives a deposed leader's appends to the next one, however late.
	 */
	if (c->epoch != entry->epoch ||
	    !jsl_store__ok(s, jsl_state_apply(&s->state, c, &effect)))
		return;
	s->applied_us = time_of(s, c);
	about = jsl_store__settle(s, c);
	if (s->session.number != 0)
		act_on(s, &effect, about);
	advance(s);
}

struct jsl_blob *jsl_store_save(struct jsl_store *s)
{
	struct jsl_blob *blob = NULL;

	jsl_state_snapshot_deinit(&s->snapshot);
	if (s->error == 0 && jsl_state_snapshot_begin(&s->snapshot, &s->state) == 0)
		blob = jsl_blob_new(NULL, s->snapshot.size);
	if (blob == NULL)
		jsl_state_snapshot_deinit(&s->snapshot);
	return blob;
}

bool jsl_store_fill(struct jsl_store *s, struct jsl_blob *snapshot, size_t bytes)
{
	uint8_t *to = jsl_blob_fill(snapshot);

	assert(jsl_blob_len(snapshot) == s->snapshot.size);
	(void)jsl_state_snapshot_write(&s->snapshot, to + s->snapshot.written, bytes);
	if (s->snapshot.written < s->snapshot.size)
		return false;
	jsl_state_snapshot_deinit(&s->snapshot);
	return true;
}

static void clear(struct jsl_store *s)
{
	close_session(s);
	jsl_store__outbox_reset(s);
	jsl_state_deinit(&s->state);
}

void jsl_store_load(struct jsl_store *s, const struct jsl_blob *snapshot)
{
	clear(s);
	s->applied_us = 0;
	if (jsl_store__ok(s, jsl_state_init(&s->state, s->opts.seed)))
		(void)jsl_store__ok(s,
				    jsl_state_load(&s->state, jsl_store_bytes(snapshot)));
}

/* ---- the whole ---- */

struct jsl_store *jsl_store_new(const struct jsl_store_opts *opts)
{
	struct jsl_store *s = calloc(1, sizeof(*s));

	if (s == NULL)
		return NULL;
	s->opts = *opts;
	jsl_list_init(&s->outbox.sent);
	jsl_list_init(&s->outbox.unsent);
	if (jsl_state_init(&s->state, opts->seed) == 0)
		return s;
	jsl_store_free(s);
	return NULL;
}

void jsl_store_free(struct jsl_store *s)
{
	if (s == NULL)
		return;
	clear(s);
	jsl_state_snapshot_deinit(&s->snapshot);
	free(s);
}

int jsl_store_error(const struct jsl_store *s)
{
	return s->error;
}

uint32_t jsl_store_format(const struct jsl_store *s)
{
	return s->state.format;
}

struct jsl_store_stats jsl_store_stats(const struct jsl_store *s)
{
	struct jsl_store_stats stats = s->stats;

	stats.jobs = s->state.jobs.by_number.n;
	stats.unfinished = s->state.unfinished.n;
	stats.functions = s->state.listed.n;
	stats.keys = s->state.key_names.n;
	stats.bytes = s->state.jobs.bytes + s->state.catalog_bytes;
	stats.max_bytes = s->opts.max_bytes;
	return stats;
}

void jsl_store_check(const struct jsl_store *s)
{
	const struct jsl_store_session *x = &s->session;
	size_t jobs = 0, running = 0, ready = 0, due = 0;

	jsl_state_check(&s->state);
	if (x->number == 0)
		return;
	jsl_list_foreach (it, &x->tasks) {
		const struct jsl_store_task *t =
			jsl_container_of(it, struct jsl_store_task, list);

		jobs += t->job != NULL;
		ready += t->ready;
		due += t->due_at != 0;
		jsl_list_foreach (run, &t->runs)
			running +=
				!jsl_container_of(run, struct jsl_store_run, list)->ended;
	}
	jsl_list_foreach (it, &x->busy) {
		const struct jsl_store_account *a =
			jsl_container_of(it, struct jsl_store_account, busy_node);

		assert(a->n_waiting <= a->n_tasks);
		running -= a->n_running;
		ready -= a->ready.n;
	}
	assert(jobs == s->state.unfinished.n && due == x->due.n);
	assert(running == 0 && ready == 0 && jsl_list_empty(&x->woken));
}
