/* SPDX-License-Identifier: BSD-2-Clause */
/* Replies to the RPCs that change the state; see replies.h. */

#include <assert.h>

#include "app/store/api/owners.h"
#include "app/store/api/replies.h"
#include "app/store/api/rollout_views.h"
#include "app/store/api/views.h"
#include "app/store/leader/job_views.h"
#include "app/store/leader/propagation.h"
#include "app/store/leader/store_int.h"
#include "app/store/objects/rows.h"
#include "app/store/state/volumes.h"

void jsl_store__reply_file(struct jsl_store *s, struct jsl_store_waiter *w,
			   const struct jsl_state_file *f)
{
	Store__RpcReply reply = STORE__RPC_REPLY__INIT;
	Store__StoredFile file = jsl_files_message(f->sha256, f->size);
	uint64_t holders[JSL_FILES_MEMBERS_MAX];

	reply.file = &file;
	reply.holders = holders;
	if (w->rpc->kind == JSL_STORE_RPC(FILE_INFO))
		reply.n_holders = jsl_registrar_holders(&s->session.files.registrar,
							f->sha256, holders);
	jsl_store__reply(s, w, &reply);
}

/* ---- new secrets ---- */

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
void jsl_store__reply_new_key(struct jsl_store *s, struct jsl_store_waiter *w)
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
	if (jsl_store__await_gateways(s, w, all_gateways_have(s, w, owner->key)))
		return;
	view = jsl_store__key_view(s, owner);
	reply.keys = &views;
	reply.n_keys = 1;
	JSL_STORE_SET(&reply, created, true);
	jsl_store__reply(s, w, &reply);
}

/* ---- after the commit ---- */

static_assert(JSL_STORE_ALIASES_MAX == 16, "a text names this bound");

static const char *explain(Store__Code code)
{
	switch (code) {
	case STORE__CODE__NO_KEY: return "the key has just been deleted";
	case STORE__CODE__BAD_REQUEST:
		return "a function has at most 16 aliases; delete one first";
	case STORE__CODE__NO_FILE:
		return "a file of the request has just been deleted; upload it again";
	case STORE__CODE__VOLUME_CONFLICT:
		return "the function has a volume, so it can have neither aliases nor "
		       "jobs; call its newest version over HTTP, and deploy a copy under "
		       "another name to try a new version";
	case STORE__CODE__TOO_LARGE: return JSL_STORE_ENV_TOO_LARGE;
	default: return "Idempotency-Key was used for another request";
	}
}

static void refuse_command(struct jsl_store *s, struct jsl_store_waiter *w,
			   const struct jsl_state_effect *e)
{
	const char *subject = jsl_rpc_type(w->rpc)->subject;

	if (e->code == STORE__CODE__NOT_FOUND)
		jsl_store__refuse(s, w, e->code, "%s has just been deleted",
				  subject != NULL ? subject : "the function");
	else if (e->code == STORE__CODE__FORBIDDEN)
		jsl_store__refuse_change(s, w);
	else if (e->code == STORE__CODE__OWNER_CONFLICT && e->version != NULL)
		jsl_store__refuse_conflict(s, w, e->version->owner);
	else if (e->claim.domain != NULL)
		jsl_store__refuse_domain(s, w, e);
	else
		jsl_store__refuse(s, w, e->code, "%s", explain(e->code));
}

static bool concerns_endpoints(const struct jsl_store_waiter *w,
			       const struct jsl_state_effect *e)
{
	enum jsl_rpc_propagation when = jsl_rpc_type(w->rpc)->propagation;

	return e->version != NULL || e->touched_owner != 0 || when == JSL_RPC_ALWAYS ||
	       (when == JSL_RPC_IF_REPEATED && w->rpc->repeated);
}

static void reply_when_published(struct jsl_store *s, struct jsl_store_waiter *w,
				 const Store__RpcReply *reply)
{
	const Store__Volume *volume =
		reply->n_functions > 0 ? reply->functions[0]->endpoint->volume : NULL;

	if (volume != NULL && (w->rollout != NULL || w->rpc->repeated))
		jsl_store__reply_when_released(s, w, reply, volume);
	else
		jsl_store__reply_when_published(s, w, reply);
}

static void reply_volume(struct jsl_store *s, struct jsl_store_waiter *w, uint64_t id)
{
	Store__VolumeView view =
		jsl_store__volume_view(s, jsl_state_volume(&s->state, id));
	Store__RpcReply reply = STORE__RPC_REPLY__INIT;
	Store__VolumeView *views = &view;

	reply.volumes = &views;
	reply.n_volumes = 1;
	jsl_store__reply_when_published(s, w, &reply);
}

static void send_effect(struct jsl_store *s, struct jsl_store_waiter *w,
			const struct jsl_state_effect *e)
{
	Store__RpcReply reply = STORE__RPC_REPLY__INIT;
	struct jsl_store_function_view draft;
	struct jsl_store_warnings warnings;
	Store__FunctionView *function = NULL;
	Store__ApiKeyView key, *keys = &key;

	if (e->version != NULL)
		function = jsl_store__function_view(&draft, s, w, e->version);
	if (e->owner != NULL)
		key = jsl_store__key_view(s, e->owner);
	reply.functions = &function;
	reply.n_functions = e->version != NULL;
	reply.keys = &keys;
	reply.n_keys = e->owner != NULL;
	JSL_STORE_SET(&reply, created, e->created);
	if (e->restored != 0)
		JSL_STORE_SET(&reply, restored, e->restored);
	if (w->rollout != NULL)
		jsl_store__add_warnings(&reply, w->rollout, &warnings);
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

static void reply_regrade(struct jsl_store *s, struct jsl_store_waiter *w,
			  const char *name)
{
	Store__RowTotals totals = jsl_rows_totals(&s->state, name);
	Store__RpcReply reply = STORE__RPC_REPLY__INIT;

	reply.row_totals = &totals;
	jsl_store__reply(s, w, &reply);
}

void jsl_store__reply_effect(struct jsl_store *s, struct jsl_store_waiter *w,
			     const struct jsl_state_effect *e)
{
	if (e->code == STORE__CODE__SUPERSEDED) {
		/* S41: the handler derives a new command from the present state. */
		jsl_store__park(w, &s->session.rpcs.woken);
	} else if (e->owner != NULL && e->created && w->rpc->key != NULL) {
		w->held_until_at = jsl_store__held_deadline(s);
		jsl_store__reply_new_key(s, w);
	} else if (e->regraded != NULL) {
		reply_regrade(s, w, e->regraded);
	} else if (e->version == NULL && e->has_disk &&
		   w->rpc->kind != JSL_STORE_RPC(DELETE_VOLUME)) {
		reply_volume(s, w, e->volume);
	} else {
		send_effect(s, w, e);
		jsl_store__rollout_leave(s, w);
	}
}
