/* SPDX-License-Identifier: BSD-2-Clause */
/* The RPCs about aliases; see aliases.h. */

#include "app/store/api/aliases.h"
#include "app/store/api/releases.h"
#include "app/store/api/validation.h"
#include "app/store/leader/store_int.h"
#include "app/store/objects/aliases.h"

/* Only a new alias needs room, so an owner with a full room can still move one. */
static void change(struct jsl_store *s, struct jsl_store_waiter *w,
		   Store__Command__Kind kind)
{
	const Store__RpcRequest *rpc = w->rpc;
	bool is_new = jsl_aliases_version(&s->state, rpc->name, rpc->alias) == NULL;
	Store__Alias alias = STORE__ALIAS__INIT;
	const struct jsl_state_version *newest =
		jsl_state_function(&s->state, rpc->name, 0);
	struct jsl_store_proposal p = {
		.command = STORE__COMMAND__INIT,
		.cost = is_new && kind == JSL_STORE_COMMAND(PUT_ALIAS)
				? JSL_STATE_ALIAS_COST
				: 0,
		.owner = newest != NULL ? newest->owner : w->caller,
	};

	alias.name = rpc->alias;
	alias.version = rpc->version;
	alias.id = rpc->id;
	p.command.kind = kind;
	p.command.name = rpc->name;
	p.command.owner = w->owner;
	p.command.alias = &alias;
	jsl_store__propose(s, w, &p);
}

void jsl_store__serve_put_alias(struct jsl_store *s, struct jsl_store_waiter *w)
{
	if (jsl_store__change_is_open(s, w) &&
	    jsl_store__find_version(s, w, w->rpc->name, w->rpc->version, NULL) != NULL)
		change(s, w, STORE__COMMAND__KIND__PUT_ALIAS);
}

/* The first copy of a repeated RPC may have deleted the alias already. */
void jsl_store__serve_delete_alias(struct jsl_store *s, struct jsl_store_waiter *w)
{
	if (w->rpc->repeated ||
	    jsl_store__find_version(s, w, w->rpc->name, 0, w->rpc->alias) != NULL)
		change(s, w, STORE__COMMAND__KIND__DELETE_ALIAS);
}
