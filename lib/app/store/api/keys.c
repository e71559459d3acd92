/* SPDX-License-Identifier: BSD-2-Clause */
/* The RPCs about API keys (S14) and the cluster, and replies to changes; see serve.h. */

#include <assert.h>
#include <string.h>

#include "app/store/api/serve.h"
#include "app/store/leader/capacity.h"
#include "app/store/leader/job_views.h"
#include "app/store/leader/store_int.h"
#include "app/store/model/formats.h"

void jsl_store__append_for(struct jsl_store *s, struct jsl_store_waiter *w,
			   Store__Command *c, uint64_t cost)
{
	struct jsl_store_context context = {.waiter = w->by_number.key,
					    .reserved = cost,
					    .catalog = true,
					    .owner = w->owner};

	if (c->n_ids == 1)
		context.id = jsl_key_bytes(c->ids[0].data);
	c->name = w->rpc->name;
	JSL_STORE_SET(c, owner, w->owner);
	if (cost == 0 && c->kind == STORE__COMMAND__KIND__DEPLOY &&
	    !jsl_store__admit_without_room(s, w))
		return;
	if (cost == 0 || jsl_store__admit(s, w, &context))
		jsl_store__append(s, c, &context);
}

bool jsl_store__check_format(struct jsl_store *s, struct jsl_store_waiter *w,
			     const ProtobufCMessage *message)
{
	struct jsl_formats_need need = jsl_formats_need(message);

	if (!jsl_store__raise_format(s, need.format) && JSL_RULE(S17_FIELDS))
		jsl_store__refuse(
			s, w, STORE__CODE__UPGRADING,
			"%s needs version %s on all voters; upgrade and start them",
			need.field, jsl_formats_release(need.format));
	return !w->replied;
}

bool jsl_store__has_format_0_3(struct jsl_store *s, struct jsl_store_waiter *w)
{
	if (!jsl_store__raise_format(s, JSL_STORE_FORMAT_0_3) && JSL_RULE(S17_KEYS))
		jsl_store__refuse(s, w, jsl_store_too_old(w->rpc),
				  "this needs the store's format of 0.3; upgrade and "
				  "start all voters");
	return !w->replied;
}

/* ---- waiting for the gateways ---- */

static uint64_t held_deadline(const struct jsl_store *s)
{
	return jsl_store__now(s) + jsl_store__timeout(s, JSL_STORE_KEYS_LEASE_MS);
}

void jsl_store__expect_stale_keys(struct jsl_store *s)
{
	s->session.nodes.stale_keys_until_at = held_deadline(s);
}

/* Parks @w and returns true while a gateway may lack its change. @confirmed: those with a
 * link have it. */
static bool holds(struct jsl_store *s, struct jsl_store_waiter *w, bool confirmed)
{
	struct jsl_store_nodes *nodes = &s->session.nodes;

	if (nodes->stale_keys_until_at <= jsl_store__now(s))
		nodes->stale_keys_until_at = 0;
	if (jsl_store__now(s) >= w->held_until_at ||
	    (confirmed && (nodes->stale_keys_until_at == 0 || !JSL_RULE(S14_NEW_KEY))))
		return false;
	jsl_store__park(w, &s->session.rpcs.for_gateways);
	return true;
}

uint64_t jsl_store__held_due(const struct jsl_store *s)
{
	const struct jsl_list *first = jsl_list_first(&s->session.rpcs.for_gateways);
	uint64_t at, stale_until_at = s->session.nodes.stale_keys_until_at;

	if (first == NULL)
		return UINT64_MAX;
	at = jsl_container_of(first, struct jsl_store_waiter, place)->held_until_at;
	return stale_until_at != 0 ? jsl_min(at, stale_until_at) : at;
}

void jsl_store__serve_held(struct jsl_store *s, struct jsl_store_waiter *w)
{
	if (!holds(s, w, jsl_store__is_published(s, w, w->held_seq)))
		jsl_store__reply(s, w, w->held);
}

/* W1: after @reply, a call at any gateway meets the changed endpoints. */
static void reply_when_published(struct jsl_store *s, struct jsl_store_waiter *w,
				 const Store__RpcReply *reply)
{
	w->held = jsl_store__need(s, jsl_store_copy(&reply->base));
	w->held_until_at = held_deadline(s);
	w->held_seq = s->session.publisher.seq;
	if (w->held != NULL)
		jsl_store__serve_held(s, w);
}

/* ---- API keys ---- */

static Store__ApiKeyView key_view(struct jsl_store *s,
				  const struct jsl_state_owner *owner)
{
	const struct jsl_store_account *a = jsl_store__account(s, owner->key);
	Store__ApiKeyView view = STORE__API_KEY_VIEW__INIT;
	struct jsl_files_usage files = jsl_state_charged_files(owner);

	view.key = owner->key;
	view.jobs = owner->jobs.by_number.n;
	view.bytes = owner->jobs.bytes + owner->function_bytes + owner->row_bytes;
	JSL_STORE_SET(&view, functions, owner->n_functions);
	JSL_STORE_SET(&view, function_bytes, owner->function_bytes);
	JSL_STORE_SET(&view, unfinished_bytes, jsl_state_unfinished_bytes(&owner->jobs));
	JSL_STORE_SET(&view, files, files.files - owner->evictable.files);
	JSL_STORE_SET(&view, file_bytes, files.bytes - owner->evictable.bytes);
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
	return true;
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
	if (holds(s, w, all_gateways_have(s, w, owner->key)))
		return;
	view = key_view(s, owner);
	reply.keys = &views;
	reply.n_keys = 1;
	JSL_STORE_SET(&reply, created, true);
	jsl_store__reply(s, w, &reply);
}

/* A change of a key costs nothing, so an administrator can stop a key that fills the
 * store. */
static void put_key(struct jsl_store *s, struct jsl_store_waiter *w)
{
	Store__Command c = STORE__COMMAND__INIT;
	bool is_new = jsl_state_key_named(&s->state, w->rpc->key->name) == NULL;

	c.key = w->rpc->key;
	c.kind = jsl_store_key_has_hosting_fields(c.key)
			 ? STORE__COMMAND__KIND__PUT_KEY_WITH_HOSTING
			 : STORE__COMMAND__KIND__PUT_KEY;
	if (!(c.key->has_jobs_mb || c.key->has_functions_mb ||
	      jsl_store_key_has_hosting_fields(c.key)) ||
	    jsl_store__has_format_0_3(s, w))
		jsl_store__append_for(s, w, &c, is_new ? JSL_STATE_KEY_COST : 0);
}

/* S1: nobody knows the secret before the reply, so a repetition may set it again. */
static void new_secret(struct jsl_store *s, struct jsl_store_waiter *w)
{
	Store__Command c = STORE__COMMAND__INIT;

	c.kind = STORE__COMMAND__KIND__NEW_SECRET;
	c.key = w->rpc->key;
	if (has_key(s, w, c.key->name) && jsl_store__has_format_0_3(s, w))
		jsl_store__append_for(s, w, &c, 0);
}

static void delete_key(struct jsl_store *s, struct jsl_store_waiter *w)
{
	Store__Command c = STORE__COMMAND__INIT;

	c.kind = STORE__COMMAND__KIND__DELETE_KEY;
	if (w->rpc->repeated || has_key(s, w, w->rpc->name))
		jsl_store__append_for(s, w, &c, 0);
}

/* ---- the cluster ---- */

/* S32: @caller must not learn the sizes of the results of hidden cases. */
static void hide_results(const struct jsl_state *st, const struct jsl_state_owner *caller,
			 Store__About *about, Store__ApiKeyView *view)
{
	about->bytes += st->jobs.apparent_bytes - st->jobs.bytes;
	view->bytes += caller->jobs.apparent_bytes - caller->jobs.bytes;
	view->unfinished_bytes = jsl_state_apparent_unfinished_bytes(&caller->jobs);
}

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
	if (!jsl_state_is_admin(w->caller))
		hide_results(&s->state, w->caller, &about, &view);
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
	if (w->held_until_at != 0) {
		reply_new_key(s, w);
		return;
	}
	switch (w->rpc->kind) {
	case JSL_STORE_RPC(PUT_KEY_WITH_HOSTING):
	case JSL_STORE_RPC(PUT_KEY):
	case JSL_STORE_RPC(PUT_KEY_WITH_ROOM): put_key(s, w); break;
	case JSL_STORE_RPC(NEW_SECRET): new_secret(s, w); break;
	case JSL_STORE_RPC(KEYS): list_keys(s, w); break;
	case JSL_STORE_RPC(DELETE_KEY): delete_key(s, w); break;
	default: serve_about(s, w); break;
	}
}

/* ---- after the commit ---- */

static_assert(JSL_STORE_ALIASES_MAX == 16, "a text names this bound");

static const char *explain(const struct jsl_store_waiter *w, Store__Code code)
{
	switch (w->rpc->kind == JSL_STORE_RPC(NEW_SECRET) ? STORE__CODE__NO_KEY : code) {
	case STORE__CODE__NO_KEY: return "the key has just been deleted";
	case STORE__CODE__NOT_FOUND:
		if (w->rpc->kind == JSL_STORE_RPC(DEPLOY))
			return "the function or its new owner has just been deleted";
		return w->rpc->kind == JSL_STORE_RPC(PUT_ALIAS)
			       ? "the version has just been deleted"
			       : "the function has just been deleted";
	case STORE__CODE__BAD_REQUEST:
		return "a function has at most 16 aliases; delete one first";
	case STORE__CODE__NO_FILE:
		return "a file of the request has just been deleted; upload it again";
	case STORE__CODE__TOO_LARGE: return JSL_STORE_ENV_TOO_LARGE;
	default: return "Idempotency-Key was used for another request";
	}
}

static void refuse_command(struct jsl_store *s, struct jsl_store_waiter *w,
			   const struct jsl_state_effect *e)
{
	if (e->code == STORE__CODE__FORBIDDEN)
		jsl_store__refuse_change(s, w);
	else if (e->code == STORE__CODE__OWNER_CONFLICT && e->version != NULL)
		jsl_store__refuse_conflict(s, w, e->version->owner);
	else
		jsl_store__refuse(s, w, e->code, "%s", explain(w, e->code));
}

/* A repeated RPC has no effect, but the gateways may lack that of its first copy. */
static bool concerns_endpoints(const struct jsl_store_waiter *w,
			       const struct jsl_state_effect *e)
{
	return e->version != NULL || e->touched_owner != 0 ||
	       w->rpc->kind == JSL_STORE_RPC(DELETE_FUNCTION) ||
	       w->rpc->kind == JSL_STORE_RPC(PUT_ALIAS) ||
	       w->rpc->kind == JSL_STORE_RPC(DELETE_ALIAS) ||
	       (w->rpc->kind == JSL_STORE_RPC(DELETE_KEY) && w->rpc->repeated);
}

void jsl_store__reply_effect(struct jsl_store *s, struct jsl_store_waiter *w,
			     const struct jsl_state_effect *e)
{
	Store__RpcReply reply = STORE__RPC_REPLY__INIT;
	struct jsl_store_function_view draft;
	Store__FunctionView *function = NULL;
	Store__ApiKeyView key, *keys = &key;

	if (e->owner != NULL && e->created && w->rpc->key != NULL) {
		w->held_until_at = held_deadline(s);
		reply_new_key(s, w);
		return;
	}
	if (e->version != NULL)
		function = jsl_store__function_view(&draft, s, w, e->version);
	if (e->owner != NULL)
		key = key_view(s, e->owner);
	reply.functions = &function;
	reply.n_functions = e->version != NULL;
	reply.keys = &keys;
	reply.n_keys = e->owner != NULL;
	JSL_STORE_SET(&reply, created, e->created);
	if (e->code != STORE__CODE__OK)
		refuse_command(s, w, e);
	else if (e->listing != NULL)
		jsl_store__reply_file(s, w, e->listing->file);
	else if (e->stored != NULL)
		jsl_store__reply_job(s, w, e->stored, NULL, NULL);
	else if (concerns_endpoints(w, e) && JSL_RULE(W1_REPLY))
		reply_when_published(s, w, &reply);
	else
		jsl_store__reply(s, w, &reply);
}
