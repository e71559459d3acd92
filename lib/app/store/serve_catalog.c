/* SPDX-License-Identifier: BSD-2-Clause */
/* Questions about functions (S4), keys (S14) and the cluster as a whole. */

#include <inttypes.h>
#include <string.h>

#include "base/cleanup.h"
#include "app/store/store_int.h"
#include "base/util.h"

static void append_for(struct jsl_store *s, struct jsl_store_waiter *w, Store__Command *c,
		       uint64_t room)
{
	c->name = w->question->name;
	JSL_STORE_SET(c, client, w->client->key->number);
	if (room == 0 || jsl_store__admit(s, w, room, true))
		jsl_store__append(s, c,
				  (struct jsl_store_pending){.waiter = w->by_number.key,
							     .room = room,
							     .catalog = true});
}

/* ---- functions ---- */

/* Answers @w if there is no such function. */
static const struct jsl_state_version *find_function(struct jsl_store *s,
						     struct jsl_store_waiter *w,
						     const char *name, uint64_t version)
{
	const struct jsl_state_version *v = jsl_state_function(&s->state, name, version);

	if (v == NULL && version == 0)
		jsl_store__refuse(s, w, STORE__CODE__NOT_FOUND, "there is no function %s",
				  name);
	else if (v == NULL)
		jsl_store__refuse(s, w, STORE__CODE__NOT_FOUND,
				  "there is no function %s@%" PRIu64, name, version);
	return v;
}

bool jsl_store__plan(struct jsl_store *s, struct jsl_store_waiter *w,
		     const Store__Request *own, struct jsl_plan *ret_plan,
		     const struct jsl_state_version **ret_function)
{
	const struct jsl_state_version *v = NULL;

	if (own != NULL && own->function != NULL &&
	    (v = find_function(s, w, own->function, own->version)) == NULL)
		return false;
	if (own != NULL)
		jsl_plan_init(ret_plan, own, v != NULL ? v->request : NULL);
	if (own == NULL || !jsl_plan_is_bounded(ret_plan)) {
		jsl_store__refuse(s, w, STORE__CODE__BAD_REQUEST,
				  "the leader cannot read the request");
		return false;
	}
	*ret_function = v;
	return true;
}

/* A function that names another one gets a copy of that one's fields. */
static void put_function(struct jsl_store *s, struct jsl_store_waiter *w)
{
	Store__RpcRequest *q = w->question;
	jsl_autorelease Store__Request *own =
		jsl_store_unpack(&store__request__descriptor, q->request);
	jsl_autounref struct jsl_blob *flat = NULL;
	Store__Command c = STORE__COMMAND__INIT;
	const struct jsl_state_version *base;
	struct jsl_plan plan;

	if (!jsl_store__plan(s, w, own, &plan, &base))
		return;
	plan.request.function = NULL;
	plan.request.has_version = false;
	if (base != NULL)
		flat = jsl_store__need(s, jsl_store_pack(&plan.request.base));
	c.kind = STORE__COMMAND__KIND__PUT_FUNCTION;
	c.ids = &q->id;
	c.n_ids = 1;
	JSL_STORE_SET(&c, request, base != NULL ? jsl_store_bytes(flat) : q->request);
	if (base != NULL && w->client->key->number != 0 && base->owner != w->client)
		jsl_store__refuse(s, w, STORE__CODE__FORBIDDEN,
				  "function: only its owner may copy %s", own->function);
	else if (c.request.len > JSL_STORE_REQUEST_MAX)
		jsl_store__refuse(s, w, STORE__CODE__TOO_LARGE,
				  "a function has at most %u bytes",
				  JSL_STORE_REQUEST_MAX);
	else
		append_for(s, w, &c, jsl_state_version_cost(c.request.len));
}

static Store__FunctionView function_view(const struct jsl_state_version *v)
{
	Store__FunctionView view = STORE__FUNCTION_VIEW__INIT;

	view.version = v->record;
	view.key_name = v->owner->key->name;
	return view;
}

/* By name, and the newest version first. */
static int compare_functions(const void *a, const void *b)
{
	const Store__Version *x = ((const Store__FunctionView *)a)->version;
	const Store__Version *y = ((const Store__FunctionView *)b)->version;
	int r = strcmp(x->name, y->name);

	return r != 0 ? r : (x->version < y->version) - (x->version > y->version);
}

static void list_functions(struct jsl_store *s, struct jsl_store_waiter *w)
{
	const struct jsl_order *o = &s->state.listed;
	const char *name = w->question->name;
	jsl_autofree Store__FunctionView *views =
		jsl_store__need(s, calloc(o->n + 1, sizeof(*views)));
	jsl_autofree Store__FunctionView **list =
		jsl_store__need(s, calloc(o->n + 1, sizeof(void *)));
	const struct jsl_state_version *v = NULL;
	Store__RpcReply a = STORE__RPC_REPLY__INIT;

	if (views == NULL || list == NULL ||
	    (name != NULL &&
	     (v = find_function(s, w, name, w->question->version)) == NULL))
		return;
	if (v != NULL && (w->client->key->number == 0 || v->owner == w->client))
		JSL_STORE_SET(&a, request, jsl_store_bytes(v->packed));
	for (size_t i = 0; i < o->n; i++) {
		v = jsl_order_at(o, i);
		if (name != NULL ? strcmp(name, v->record->name) != 0
				 : jsl_state_function(&s->state, v->record->name, 0) != v)
			continue;
		list[a.n_functions] = &views[a.n_functions];
		views[a.n_functions++] = function_view(v);
	}
	qsort(views, a.n_functions, sizeof(*views), compare_functions);
	a.functions = list;
	jsl_store__answer(s, w, &a);
}

/* A repeated question may have deleted it already. */
static void delete_function(struct jsl_store *s, struct jsl_store_waiter *w)
{
	Store__Command c = STORE__COMMAND__INIT;

	c.kind = STORE__COMMAND__KIND__DELETE_FUNCTION;
	if (w->question->repeated || find_function(s, w, w->question->name, 0) != NULL)
		append_for(s, w, &c, 0);
}

/* ---- keys ---- */

#define NEW_KEY_WAIT_MS 2000 /* for a gateway that does not confirm it */

static Store__ApiKeyView key_view(struct jsl_store *s, const struct jsl_state_client *c)
{
	const struct jsl_store_account *a = jsl_store__account(s, c->key);
	Store__ApiKeyView view = STORE__API_KEY_VIEW__INIT;

	view.key = c->key;
	view.jobs = c->jobs.by_number.n;
	view.bytes = c->jobs.bytes;
	if (a != NULL) {
		view.running = a->n_running;
		view.waiting = a->n_waiting;
		view.this_minute = a->this_minute;
	}
	return view;
}

static bool has_key(struct jsl_store *s, struct jsl_store_waiter *w)
{
	if (jsl_state_key_named(&s->state, w->question->name) == NULL)
		jsl_store__refuse(s, w, STORE__CODE__NOT_FOUND, "there is no key %s",
				  w->question->name);
	return !w->answered;
}

static int compare_keys(const void *a, const void *b)
{
	const Store__ApiKeyView *x = a, *y = b;

	return strcmp(x->key->name, y->key->name);
}

static void list_keys(struct jsl_store *s, struct jsl_store_waiter *w)
{
	const struct jsl_order *o = &s->state.key_names;
	const char *name = w->question->name;
	jsl_autofree Store__ApiKeyView *views =
		jsl_store__need(s, calloc(o->n + 1, sizeof(*views)));
	jsl_autofree Store__ApiKeyView **list =
		jsl_store__need(s, calloc(o->n + 1, sizeof(void *)));
	Store__RpcReply a = STORE__RPC_REPLY__INIT;

	if (views == NULL || list == NULL || (name != NULL && !has_key(s, w)))
		return;
	for (size_t i = 0; i < o->n; i++) {
		const struct jsl_state_client *c = jsl_order_at(o, i);

		if (name != NULL && strcmp(name, c->key->name) != 0)
			continue;
		list[a.n_keys] = &views[a.n_keys];
		views[a.n_keys++] = key_view(s, c);
	}
	qsort(views, a.n_keys, sizeof(*views), compare_keys);
	a.keys = list;
	jsl_store__answer(s, w, &a);
}

static uint64_t new_key_deadline(const struct jsl_store *s)
{
	return jsl_store__now(s) + jsl_store__timeout(s, NEW_KEY_WAIT_MS);
}

void jsl_store__unsettle(struct jsl_store *s)
{
	s->session.settled_at = new_key_deadline(s);
}

/* The gateway that has asked gets the key before the answer, on the same link. */
static bool is_known(const struct jsl_store *s, const struct jsl_store_waiter *w,
		     const Store__ApiKey *key)
{
	for (size_t i = 0; i < s->session.nodes.n; i++) {
		const struct jsl_store_node *n = jsl_order_at(&s->session.nodes, i);

		if (!n->worker && n != w->from && n->known_key < key->number)
			return false;
	}
	return s->session.settled_at == 0;
}

/* S14: the client may use its new key at once, at any gateway. */
static void answer_new_key(struct jsl_store *s, struct jsl_store_waiter *w)
{
	const struct jsl_state_client *c =
		jsl_state_key_hashed(&s->state, w->question->key->hash);
	Store__RpcReply a = STORE__RPC_REPLY__INIT;
	Store__ApiKeyView view, *views = &view;

	if (c == NULL) {
		jsl_store__refuse(s, w, STORE__CODE__NOT_FOUND,
				  "the key has just been deleted");
		return;
	}
	if (s->session.settled_at <= jsl_store__now(s))
		s->session.settled_at = 0;
	if (!is_known(s, w, c->key) && jsl_store__now(s) < w->until_at) {
		jsl_store__park(w, &s->session.new_keys);
		return;
	}
	view = key_view(s, c);
	a.keys = &views;
	a.n_keys = 1;
	JSL_STORE_SET(&a, created, true);
	jsl_store__answer(s, w, &a);
}

uint64_t jsl_store__new_keys_due(const struct jsl_store *s)
{
	const struct jsl_list *first = jsl_list_first(&s->session.new_keys);
	uint64_t at;

	if (first == NULL)
		return UINT64_MAX;
	at = jsl_container_of(first, struct jsl_store_waiter, place)->until_at;
	return s->session.settled_at != 0 ? jsl_min(at, s->session.settled_at) : at;
}

/* A key can be changed in a full store, so that a client that fills it can be stopped. */
static void put_key(struct jsl_store *s, struct jsl_store_waiter *w)
{
	Store__Command c = STORE__COMMAND__INIT;

	if (w->until_at != 0) {
		answer_new_key(s, w);
		return;
	}
	c.kind = STORE__COMMAND__KIND__PUT_KEY;
	c.key = w->question->key;
	append_for(s, w, &c,
		   jsl_state_key_named(&s->state, c.key->name) == NULL
			   ? JSL_STATE_KEY_COST
			   : 0);
}

static void delete_key(struct jsl_store *s, struct jsl_store_waiter *w)
{
	Store__Command c = STORE__COMMAND__INIT;

	c.kind = STORE__COMMAND__KIND__DELETE_KEY;
	if (w->question->repeated || has_key(s, w))
		append_for(s, w, &c, 0);
}

/* ---- the cluster ---- */

static void tell_about(struct jsl_store *s, struct jsl_store_waiter *w)
{
	const struct jsl_store_session *x = &s->session;
	struct jsl_queue_leader_stats queue = s->opts.io->queue_stats(s->opts.arg);
	jsl_autofree Store__Unfit **unfit =
		jsl_store__need(s, calloc(x->nodes.n, sizeof(void *)));
	Store__ApiKeyView view = key_view(s, w->client), *key = &view;
	Store__About about = STORE__ABOUT__INIT;
	Store__RpcReply a = STORE__RPC_REPLY__INIT;

	about.waiting = queue.waiting;
	for (size_t i = 0; i < x->accounts.n; i++)
		about.waiting +=
			((struct jsl_store_account *)jsl_order_at(&x->accounts, i))
				->n_waiting;
	about.running = queue.running;
	about.slots = queue.slots;
	about.jobs = s->state.jobs.by_number.n;
	about.bytes = s->state.jobs.bytes + s->state.catalog_bytes;
	about.max_bytes = s->opts.max_bytes;
	about.keep_ms = s->opts.keep_ms;
	about.unfit = unfit;
	for (size_t i = 0; unfit != NULL && i < x->nodes.n; i++) {
		const struct jsl_store_node *n = jsl_order_at(&x->nodes, i);

		if (n->unfit != NULL && n->unfit->why[0] != '\0')
			unfit[about.n_unfit++] = n->unfit;
	}
	a.about = &about;
	a.keys = &key;
	a.n_keys = w->client->key->number != 0;
	jsl_store__answer(s, w, &a);
}

void jsl_store__serve_catalog(struct jsl_store *s, struct jsl_store_waiter *w)
{
	switch (w->question->kind) {
	case STORE__RPC_REQUEST__KIND__PUT_FUNCTION: put_function(s, w); break;
	case STORE__RPC_REQUEST__KIND__FUNCTIONS: list_functions(s, w); break;
	case STORE__RPC_REQUEST__KIND__DELETE_FUNCTION: delete_function(s, w); break;
	case STORE__RPC_REQUEST__KIND__PUT_KEY: put_key(s, w); break;
	case STORE__RPC_REQUEST__KIND__KEYS: list_keys(s, w); break;
	case STORE__RPC_REQUEST__KIND__DELETE_KEY: delete_key(s, w); break;
	default: tell_about(s, w); break;
	}
}

/* ---- after the commit ---- */

static const char *explain(Store__Code code)
{
	switch (code) {
	case STORE__CODE__NO_KEY: return "the key has just been deleted";
	case STORE__CODE__NOT_FOUND: return "the function has just been deleted";
	case STORE__CODE__FORBIDDEN: return "the function belongs to another client";
	default: return "Idempotency-Key was used for another request";
	}
}

void jsl_store__answer_effect(struct jsl_store *s, struct jsl_store_waiter *w,
			      const struct jsl_state_effect *e)
{
	Store__RpcReply a = STORE__RPC_REPLY__INIT;
	Store__FunctionView function, *functions = &function;
	Store__ApiKeyView key, *keys = &key;

	if (e->client != NULL && e->created && w->question->key != NULL) {
		w->until_at = new_key_deadline(s);
		answer_new_key(s, w);
		return;
	}
	if (e->version != NULL)
		function = function_view(e->version);
	if (e->client != NULL)
		key = key_view(s, e->client);
	a.functions = &functions;
	a.n_functions = e->version != NULL;
	a.keys = &keys;
	a.n_keys = e->client != NULL;
	JSL_STORE_SET(&a, created, e->created);
	if (e->code != STORE__CODE__OK)
		jsl_store__refuse(s, w, e->code, "%s", explain(e->code));
	else if (e->job != NULL)
		jsl_store__answer_job(s, w, e->job);
	else
		jsl_store__answer(s, w, &a);
}
