/* SPDX-License-Identifier: BSD-2-Clause */
/* The RPCs about functions (S4), API keys (S14) and the cluster; see serve.h. */

#include <inttypes.h>
#include <string.h>

#include "app/store/capacity.h"
#include "app/store/serve.h"
#include "app/store/store_int.h"
#include "app/store/views.h"

#define HOUR_MS 3600000

/* Appends @c, which may grow the state by @cost bytes. @w gets its reply after the
 * commit. */
static void append_for(struct jsl_store *s, struct jsl_store_waiter *w, Store__Command *c,
		       uint64_t cost)
{
	struct jsl_store_context context = {.waiter = w->by_number.key,
					    .reserved = cost,
					    .catalog = true,
					    .owner = w->owner};

	if (c->n_ids == 1)
		context.id = jsl_key_bytes(c->ids[0].data);
	c->name = w->rpc->name;
	JSL_STORE_SET(c, owner, w->owner);
	if (cost == 0 || jsl_store__admit(s, w, &context))
		jsl_store__append(s, c, &context);
}

/* ---- functions ---- */

/* Refuses @w if there is no such function. */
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

/* S17: refuses @w if a voter may not know the newest format. */
static bool has_format(struct jsl_store *s, struct jsl_store_waiter *w)
{
	if (!jsl_store__raise_format(s) && JSL_RULE(S17_KEYS))
		jsl_store__refuse(s, w, STORE__CODE__TOO_OLD,
				  "this needs the store's format of 0.3; upgrade and "
				  "start all voters");
	return !w->replied;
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
	/* A later leader of 0.2 would run a stored request without its assertions. */
	return !own->assertions || w->rpc->kind == JSL_STORE_RPC(CALL) ||
	       has_format(s, w);
}

/* A request that stores nothing needs no room, so it gets its reply at once. */
static void store_version(struct jsl_store *s, struct jsl_store_waiter *w,
			  ProtobufCBinaryData request)
{
	Store__Command c = STORE__COMMAND__INIT;
	const struct jsl_state_version *deleted;
	struct jsl_state_effect effect;

	c.kind = STORE__COMMAND__KIND__PUT_FUNCTION;
	c.name = w->rpc->name;
	c.owner = w->owner;
	c.now_at = jsl_store__now(s);
	c.ids = &w->rpc->id;
	c.n_ids = 1;
	JSL_STORE_SET(&c, request, request);
	deleted = jsl_state_reservation(&s->state, c.name, c.now_at);
	if (!jsl_state_is_settled(&s->state, &c, &effect))
		append_for(s, w, &c, jsl_state_version_cost(request.len));
	else if (deleted != NULL)
		jsl_store__refuse(
			s, w, STORE__CODE__FORBIDDEN,
			"the name %s is reserved for the owner of a deleted function "
			"for %" PRIu64 " more hours; choose another name",
			c.name,
			(deleted->meta->reserved_until_at - c.now_at + HOUR_MS - 1) /
				HOUR_MS);
	else
		jsl_store__reply_effect(s, w, &effect);
}

/* A function that names a base function gets a copy of its fields and limits. */
static void put_function(struct jsl_store *s, struct jsl_store_waiter *w)
{
	Store__RpcRequest *rpc = w->rpc;
	jsl_autorelease Store__Request *own =
		jsl_store_unpack(&store__request__descriptor, rpc->request);
	jsl_autounref struct jsl_blob *flat = NULL;
	ProtobufCBinaryData request = rpc->request;
	Store__Limits limits, no_ceiling = STORE__LIMITS__INIT;
	const struct jsl_state_version *base;
	struct jsl_plan plan;

	if (!jsl_store__plan(s, w, own, &plan, &base))
		return;
	plan.request.function = NULL;
	plan.request.has_version = false;
	limits = jsl_plan_limits(&plan, &no_ceiling, NULL);
	plan.request.limits = &limits;
	if (base != NULL) {
		flat = jsl_store__need(s, jsl_store_pack(&plan.request.base));
		request = jsl_store_bytes(flat);
	}
	if (base != NULL && !jsl_state_may_read(w->caller, base->owner))
		jsl_store__refuse(s, w, STORE__CODE__FORBIDDEN,
				  "function: only its owner may copy %s", own->function);
	else if (request.len > JSL_STORE_REQUEST_MAX)
		jsl_store__refuse(s, w, STORE__CODE__TOO_LARGE,
				  "a function has at most %u bytes",
				  JSL_STORE_REQUEST_MAX);
	else
		store_version(s, w, request);
}

static Store__FunctionView function_view(const struct jsl_state_version *v)
{
	Store__FunctionView view = STORE__FUNCTION_VIEW__INIT;

	view.version = v->meta;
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
	const char *name = w->rpc->name;
	jsl_autofree Store__FunctionView *views =
		jsl_store__alloc(s, o->n, sizeof(*views));
	jsl_autofree Store__FunctionView **list =
		jsl_store__alloc(s, o->n, sizeof(void *));
	const struct jsl_state_version *v = NULL;
	Store__RpcReply reply = STORE__RPC_REPLY__INIT;

	if (views == NULL || list == NULL ||
	    (name != NULL && (v = find_function(s, w, name, w->rpc->version)) == NULL))
		return;
	if (v != NULL && jsl_state_may_read(w->caller, v->owner))
		JSL_STORE_SET(&reply, request, jsl_store_bytes(v->packed));
	for (size_t i = 0; i < o->n; i++) {
		v = jsl_order_at(o, i);
		if (name != NULL ? strcmp(name, v->meta->name) != 0
				 : jsl_state_function(&s->state, v->meta->name, 0) != v)
			continue;
		list[reply.n_functions] = &views[reply.n_functions];
		views[reply.n_functions++] = function_view(v);
	}
	qsort(views, reply.n_functions, sizeof(*views), compare_functions);
	reply.functions = list;
	jsl_store__reply(s, w, &reply);
}

/* The first copy of a repeated RPC may have deleted the function already. */
static void delete_function(struct jsl_store *s, struct jsl_store_waiter *w)
{
	Store__Command c = STORE__COMMAND__INIT;

	c.kind = STORE__COMMAND__KIND__DELETE_FUNCTION;
	if (w->rpc->repeated || find_function(s, w, w->rpc->name, 0) != NULL)
		append_for(s, w, &c, 0);
}

/* ---- API keys ---- */

static Store__ApiKeyView key_view(struct jsl_store *s,
				  const struct jsl_state_owner *owner)
{
	const struct jsl_store_account *a = jsl_store__account(s, owner->key);
	Store__ApiKeyView view = STORE__API_KEY_VIEW__INIT;

	view.key = owner->key;
	view.jobs = owner->jobs.by_number.n;
	view.bytes = owner->jobs.bytes + owner->function_bytes;
	JSL_STORE_SET(&view, functions, owner->n_functions);
	JSL_STORE_SET(&view, function_bytes, owner->function_bytes);
	JSL_STORE_SET(&view, unfinished_bytes, jsl_state_unfinished_bytes(&owner->jobs));
	if (a != NULL) {
		view.running = a->n_running;
		view.waiting = a->n_waiting;
		view.this_minute = a->this_minute;
	}
	return view;
}

/* Refuses @w if there is no key with @name. */
static bool has_key(struct jsl_store *s, struct jsl_store_waiter *w, const char *name)
{
	if (jsl_state_key_named(&s->state, name) == NULL)
		jsl_store__refuse(s, w, STORE__CODE__NOT_FOUND, "there is no key %s",
				  name);
	return !w->replied;
}

static int compare_keys(const void *a, const void *b)
{
	const Store__ApiKeyView *x = a, *y = b;

	return strcmp(x->key->name, y->key->name);
}

static void list_keys(struct jsl_store *s, struct jsl_store_waiter *w)
{
	const struct jsl_order *o = &s->state.by_key_name;
	const char *name = w->rpc->name;
	jsl_autofree Store__ApiKeyView *views = jsl_store__alloc(s, o->n, sizeof(*views));
	jsl_autofree Store__ApiKeyView **list = jsl_store__alloc(s, o->n, sizeof(void *));
	Store__RpcReply reply = STORE__RPC_REPLY__INIT;

	if (views == NULL || list == NULL || (name != NULL && !has_key(s, w, name)))
		return;
	for (size_t i = 0; i < o->n; i++) {
		const struct jsl_state_owner *owner = jsl_order_at(o, i);

		if (name != NULL && strcmp(name, owner->key->name) != 0)
			continue;
		list[reply.n_keys] = &views[reply.n_keys];
		views[reply.n_keys++] = key_view(s, owner);
	}
	qsort(views, reply.n_keys, sizeof(*views), compare_keys);
	reply.keys = list;
	jsl_store__reply(s, w, &reply);
}

static uint64_t new_key_deadline(const struct jsl_store *s)
{
	return jsl_store__now(s) + jsl_store__timeout(s, JSL_STORE_KEYS_LEASE_MS);
}

void jsl_store__expect_stale_keys(struct jsl_store *s)
{
	s->session.nodes.stale_keys_until_at = new_key_deadline(s);
}

/* The gateway of @w need not confirm: it gets the key before the reply, on the same
 * link. */
static bool all_gateways_have(const struct jsl_store *s, const struct jsl_store_waiter *w,
			      const Store__ApiKey *key)
{
	for (size_t i = 0; i < s->session.nodes.by_id.n; i++) {
		const struct jsl_store_node *n = jsl_order_at(&s->session.nodes.by_id, i);

		if (!n->worker && n != w->from &&
		    n->known_key < (JSL_RULE(S14_NEW_SECRET)
					    ? jsl_store_secret_number(key)
					    : key->number))
			return false;
	}
	return s->session.nodes.stale_keys_until_at == 0 || !JSL_RULE(S14_NEW_KEY);
}

/* S14: after the reply, the user may use the new secret at once and at any gateway. */
static void reply_new_key(struct jsl_store *s, struct jsl_store_waiter *w)
{
	const struct jsl_state_owner *owner =
		jsl_state_key_hashed(&s->state, w->rpc->key->hash);
	Store__RpcReply reply = STORE__RPC_REPLY__INIT;
	Store__ApiKeyView view, *views = &view;

	if (owner == NULL) {
		jsl_store__refuse(s, w, STORE__CODE__NOT_FOUND,
				  jsl_state_key_named(&s->state, w->rpc->key->name) ==
						  NULL
					  ? "the key has just been deleted"
					  : "the key has just got another secret");
		return;
	}
	if (s->session.nodes.stale_keys_until_at <= jsl_store__now(s))
		s->session.nodes.stale_keys_until_at = 0;
	if (!all_gateways_have(s, w, owner->key) &&
	    jsl_store__now(s) < w->new_key_until_at) {
		jsl_store__park(w, &s->session.rpcs.for_gateways);
		return;
	}
	view = key_view(s, owner);
	reply.keys = &views;
	reply.n_keys = 1;
	JSL_STORE_SET(&reply, created, true);
	jsl_store__reply(s, w, &reply);
}

uint64_t jsl_store__new_keys_due(const struct jsl_store *s)
{
	const struct jsl_list *first = jsl_list_first(&s->session.rpcs.for_gateways);
	uint64_t at, stale_until_at = s->session.nodes.stale_keys_until_at;

	if (first == NULL)
		return UINT64_MAX;
	at = jsl_container_of(first, struct jsl_store_waiter, place)->new_key_until_at;
	return stale_until_at != 0 ? jsl_min(at, stale_until_at) : at;
}

/* A change of a key costs nothing, so an administrator can stop a key that fills the
 * store. */
static void put_key(struct jsl_store *s, struct jsl_store_waiter *w)
{
	Store__Command c = STORE__COMMAND__INIT;
	bool is_new = jsl_state_key_named(&s->state, w->rpc->key->name) == NULL;

	c.kind = STORE__COMMAND__KIND__PUT_KEY;
	c.key = w->rpc->key;
	if (!(c.key->has_jobs_mb || c.key->has_functions_mb) || has_format(s, w))
		append_for(s, w, &c, is_new ? JSL_STATE_KEY_COST : 0);
}

/* S1: nobody knows the secret before the reply, so a repetition may set it again. */
static void new_secret(struct jsl_store *s, struct jsl_store_waiter *w)
{
	Store__Command c = STORE__COMMAND__INIT;

	c.kind = STORE__COMMAND__KIND__NEW_SECRET;
	c.key = w->rpc->key;
	if (has_key(s, w, c.key->name) && has_format(s, w))
		append_for(s, w, &c, 0);
}

static void delete_key(struct jsl_store *s, struct jsl_store_waiter *w)
{
	Store__Command c = STORE__COMMAND__INIT;

	c.kind = STORE__COMMAND__KIND__DELETE_KEY;
	if (w->rpc->repeated || has_key(s, w, w->rpc->name))
		append_for(s, w, &c, 0);
}

/* ---- the cluster ---- */

static void serve_about(struct jsl_store *s, struct jsl_store_waiter *w)
{
	const struct jsl_store_session *x = &s->session;
	struct jsl_queue_leader_stats queue = s->opts.io->queue_stats(s->opts.arg);
	jsl_autofree Store__Unfit **unfit =
		jsl_store__alloc(s, x->nodes.by_id.n, sizeof(void *));
	Store__ApiKeyView view = key_view(s, w->caller), *key = &view;
	Store__About about = STORE__ABOUT__INIT;
	Store__RpcReply reply = STORE__RPC_REPLY__INIT;

	about.waiting = queue.waiting;
	for (size_t i = 0; i < x->accounts.by_owner.n; i++) {
		const struct jsl_store_account *a =
			jsl_order_at(&x->accounts.by_owner, i);

		about.waiting += a->n_waiting;
	}
	about.running = queue.running;
	about.slots = queue.slots;
	about.jobs = s->state.jobs.by_number.n;
	about.bytes = jsl_state_bytes(&s->state);
	about.max_bytes = s->opts.max_bytes;
	about.keep_ms = s->opts.keep_ms;
	about.unfit = unfit;
	for (size_t i = 0; unfit != NULL && i < x->nodes.by_id.n; i++) {
		const struct jsl_store_node *n = jsl_order_at(&x->nodes.by_id, i);

		if (n->unfit != NULL && n->unfit->why[0] != '\0')
			unfit[about.n_unfit++] = n->unfit;
	}
	reply.about = &about;
	reply.keys = &key;
	reply.n_keys = jsl_state_is_admin(w->caller) ? 0 : 1;
	jsl_store__reply(s, w, &reply);
}

void jsl_store__serve_catalog(struct jsl_store *s, struct jsl_store_waiter *w)
{
	if (w->new_key_until_at != 0) {
		reply_new_key(s, w);
		return;
	}
	switch (w->rpc->kind) {
	case JSL_STORE_RPC(PUT_FUNCTION): put_function(s, w); break;
	case JSL_STORE_RPC(FUNCTIONS): list_functions(s, w); break;
	case JSL_STORE_RPC(DELETE_FUNCTION): delete_function(s, w); break;
	case JSL_STORE_RPC(PUT_KEY):
	case JSL_STORE_RPC(PUT_KEY_WITH_ROOM): put_key(s, w); break;
	case JSL_STORE_RPC(NEW_SECRET): new_secret(s, w); break;
	case JSL_STORE_RPC(KEYS): list_keys(s, w); break;
	case JSL_STORE_RPC(DELETE_KEY): delete_key(s, w); break;
	default: serve_about(s, w); break;
	}
}

/* ---- after the commit ---- */

static const char *explain(const struct jsl_store_waiter *w, Store__Code code)
{
	switch (w->rpc->kind == JSL_STORE_RPC(NEW_SECRET) ? STORE__CODE__NO_KEY : code) {
	case STORE__CODE__NO_KEY: return "the key has just been deleted";
	case STORE__CODE__NOT_FOUND: return "the function has just been deleted";
	case STORE__CODE__FORBIDDEN: return "the function belongs to another client";
	default: return "Idempotency-Key was used for another request";
	}
}

void jsl_store__reply_effect(struct jsl_store *s, struct jsl_store_waiter *w,
			     const struct jsl_state_effect *e)
{
	Store__RpcReply reply = STORE__RPC_REPLY__INIT;
	Store__FunctionView function, *functions = &function;
	Store__ApiKeyView key, *keys = &key;

	if (e->owner != NULL && e->created && w->rpc->key != NULL) {
		w->new_key_until_at = new_key_deadline(s);
		reply_new_key(s, w);
		return;
	}
	if (e->version != NULL)
		function = function_view(e->version);
	if (e->owner != NULL)
		key = key_view(s, e->owner);
	reply.functions = &functions;
	reply.n_functions = e->version != NULL;
	reply.keys = &keys;
	reply.n_keys = e->owner != NULL;
	JSL_STORE_SET(&reply, created, e->created);
	if (e->code != STORE__CODE__OK)
		jsl_store__refuse(s, w, e->code, "%s", explain(w, e->code));
	else if (e->stored != NULL)
		jsl_store__reply_job(s, w, e->stored, NULL, NULL);
	else
		jsl_store__reply(s, w, &reply);
}
