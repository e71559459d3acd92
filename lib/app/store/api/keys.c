/* SPDX-License-Identifier: BSD-2-Clause */
/* The RPCs about API keys; see keys.h. */

#include <string.h>

#include "app/store/api/commands.h"
#include "app/store/api/keys.h"
#include "app/store/api/views.h"
#include "app/store/leader/store_int.h"
#include "app/store/model/domains.h"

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

void jsl_store__serve_keys(struct jsl_store *s, struct jsl_store_waiter *w)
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
		views[reply.n_keys++] = jsl_store__key_view(s, owner);
	}
	qsort(views, reply.n_keys, sizeof(*views), compare_keys);
	reply.keys = list;
	jsl_store__reply(s, w, &reply);
}

/* A change of a key costs nothing unless it adds grants, so an administrator can stop a
 * key that fills the store. */
static uint64_t key_cost(const struct jsl_state *st, const Store__ApiKey *key)
{
	const struct jsl_state_owner *owner = jsl_state_key_named(st, key->name);

	return owner != NULL ? jsl_domains_growth(owner->key->domains, key->domains)
			     : JSL_STATE_KEY_COST + jsl_domains_cost(key->domains);
}

void jsl_store__serve_put_key(struct jsl_store *s, struct jsl_store_waiter *w)
{
	Store__Command c = STORE__COMMAND__INIT;

	c.key = w->rpc->key;
	c.kind = jsl_store_key_has_hosting_fields(c.key)
			 ? STORE__COMMAND__KIND__PUT_KEY_WITH_HOSTING
			 : STORE__COMMAND__KIND__PUT_KEY;
	if (!(c.key->has_jobs_mb || c.key->has_functions_mb) ||
	    jsl_store__require_format(s, w, JSL_STORE_FORMAT_0_3))
		jsl_store__append_for(s, w, &c, key_cost(&s->state, c.key));
}

/* S1: nobody knows the secret before the reply, so a repetition may set it again. */
void jsl_store__serve_new_secret(struct jsl_store *s, struct jsl_store_waiter *w)
{
	Store__Command c = STORE__COMMAND__INIT;

	c.kind = STORE__COMMAND__KIND__NEW_SECRET;
	c.key = w->rpc->key;
	if (has_key(s, w, c.key->name))
		jsl_store__append_for(s, w, &c, 0);
}

void jsl_store__serve_delete_key(struct jsl_store *s, struct jsl_store_waiter *w)
{
	Store__Command c = STORE__COMMAND__INIT;

	c.kind = STORE__COMMAND__KIND__DELETE_KEY;
	if (w->rpc->repeated || has_key(s, w, w->rpc->name))
		jsl_store__append_for(s, w, &c, 0);
}
