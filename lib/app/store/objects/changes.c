/* SPDX-License-Identifier: BSD-2-Clause */
/* The recent changes of functions; see changes.h. */

#include <errno.h>

#include <jsl/err.h>

#include "app/store/objects/changes.h"
#include "app/store/objects/kind.h"
#include "base/rule.h"

/* ---- reading ---- */

/* The version that keeps the record of @name, or NULL. */
static struct jsl_state_version *find_keeper(const struct jsl_state *st, const char *name)
{
	struct jsl_state_version *v = jsl_state_function(st, name, 0);

	return v != NULL ? v : jsl_state_reservation(st, name, st->now_at);
}

const Store__Changes *jsl_changes_of(const struct jsl_state *st, const char *name)
{
	static const Store__Changes none = STORE__CHANGES__INIT;
	const struct jsl_state_version *v = find_keeper(st, name);

	return v != NULL && v->meta->changes != NULL ? v->meta->changes : &none;
}

Store__Basis jsl_changes_basis(const struct jsl_state *st, const char *name,
			       const struct jsl_state_owner *owner)
{
	Store__Basis basis = STORE__BASIS__INIT;

	basis.changed_in = jsl_changes_of(st, name)->changed_in;
	basis.owner_revision = jsl_state_owner_revision(owner);
	return basis;
}

static uint64_t hash_id(ProtobufCBinaryData id)
{
	return jsl_store_hash(JSL_STORE_FIXED_SEED, id.data, id.len);
}

static const Store__Receipt *find_receipt(const Store__Changes *changes, uint64_t rpc)
{
	for (size_t i = 0; i < changes->n_receipts; i++)
		if (changes->receipts[i]->rpc == rpc)
			return changes->receipts[i];
	return NULL;
}

/* If later changes have dropped the version of the receipt, the reply shows the newest.
 */
bool jsl_changes_is_repeat(const struct jsl_state *st, const char *name, uint64_t caller,
			   ProtobufCBinaryData id, struct jsl_state_effect *ret_effect)
{
	const Store__Receipt *receipt =
		find_receipt(jsl_changes_of(st, name), hash_id(id));
	struct jsl_state_version *newest = jsl_state_function(st, name, 0), *v;

	if (receipt == NULL || jsl_state_is_foreign(newest, caller) ||
	    !JSL_RULE(S41_RECEIPT))
		return false;
	v = jsl_state_function(st, name, receipt->version);
	*ret_effect = (struct jsl_state_effect){
		.code = newest != NULL ? STORE__CODE__OK : STORE__CODE__NOT_FOUND,
		.version = v != NULL ? v : newest,
		.created = receipt->created,
		.restored = receipt->restored,
	};
	return true;
}

/* A new function belongs to the caller, also if an administrator takes over a reserved
 * name (S23). */
uint64_t jsl_changes_owner_after(const struct jsl_state *st, const Store__Command *c)
{
	const struct jsl_state_version *last = jsl_state_function(st, c->name, 0);

	if (c->has_new_owner)
		return c->new_owner;
	return last != NULL ? last->meta->owner : c->owner;
}

static bool has_its_basis(const struct jsl_state *st, const Store__Command *c)
{
	const struct jsl_state_owner *owner =
		jsl_order_get(&st->owners, jsl_changes_owner_after(st, c));

	return owner != NULL &&
	       c->basis->owner_revision == jsl_state_owner_revision(owner) &&
	       c->basis->changed_in == jsl_changes_of(st, c->name)->changed_in;
}

/* ---- changing ---- */

void jsl_changes_touch(const struct jsl_state *st, const char *name,
		       struct jsl_state_effect *e)
{
	const struct jsl_state_version *v = jsl_state_function(st, name, 0);

	while (v != NULL && e->n_touched < JSL_STORE_LISTED_MAX) {
		e->touched[e->n_touched++] = v->meta->number;
		v = jsl_state_older(st, v);
	}
}

/* Adds @c to the record that @meta keeps. @receipt may be NULL. */
static int record(const struct jsl_state *st, const Store__Command *c,
		  Store__Version *meta, Store__Receipt *receipt)
{
	const Store__Changes *before = jsl_changes_of(st, meta->name);
	Store__Receipt *receipts[JSL_CHANGES_RECEIPTS_MAX] = {receipt};
	Store__Changes after = *before, *copy;

	after.changed_in = st->edition + 1; /* the edition that this command creates */
	if ((c->supersedes || c->kind == JSL_STORE_COMMAND(DELETE_FUNCTION)) &&
	    JSL_RULE(S42_FORCE))
		after.superseded_in = after.changed_in;
	after.receipts = receipts;
	after.n_receipts = receipt != NULL;
	for (size_t i = 0;
	     i < before->n_receipts && after.n_receipts < JSL_CHANGES_RECEIPTS_MAX; i++)
		receipts[after.n_receipts++] = before->receipts[i];
	copy = jsl_store_copy(&after.base);
	if (copy == NULL)
		return -ENOMEM;
	jsl_store_release(meta->changes);
	meta->changes = copy;
	return 0;
}

static void adopt_candidates(const struct jsl_state *st, const Store__Command *c,
			     const struct jsl_state_version *newest)
{
	for (size_t i = 0; i < c->n_adoptions; i++) {
		const Store__Adoption *a = c->adoptions[i];
		const struct jsl_state_version *v =
			a->number != 0 ? jsl_order_get(&st->versions, a->number) : newest;

		if (v != NULL)
			JSL_STORE_SET(v->meta, rollout, a->rollout);
	}
}

/* Even a command that has changed nothing else may adopt candidates or abort rollouts. */
static int finish(const struct jsl_state *st, const Store__Command *c,
		  struct jsl_state_effect *e, Store__Receipt *receipt)
{
	/* A new version has taken the name out of the command. */
	const char *name = e->version != NULL ? e->version->meta->name : c->name;
	const struct jsl_state_version *keeper = find_keeper(st, name);

	if (e->n_touched == 0)
		jsl_changes_touch(st, name, e);
	if (keeper == NULL || e->n_touched == 0)
		return 0;
	adopt_candidates(st, c, keeper);
	return record(st, c, keeper->meta, receipt);
}

/* The id of the RPC that has caused @c. It is empty for a deletion. */
static ProtobufCBinaryData id_of(const Store__Command *c)
{
	if (c->kind == JSL_STORE_COMMAND(PUT_ALIAS) && c->alias != NULL)
		return c->alias->id;
	return c->n_ids == 1 ? c->ids[0] : (ProtobufCBinaryData){0};
}

int jsl_changes_apply(struct jsl_state *st, Store__Command *c, struct jsl_state_effect *e,
		      int (*apply)(struct jsl_state *st, Store__Command *c,
				   struct jsl_state_effect *e))
{
	Store__Receipt receipt = STORE__RECEIPT__INIT;
	ProtobufCBinaryData id = id_of(c);
	int r;

	if (c->name == NULL)
		return JSL_E_CORRUPT;
	if (st->format < JSL_STORE_FORMAT_0_4)
		return apply(st, c, e);
	if (jsl_changes_is_repeat(st, c->name, c->owner, id, e))
		return 0;
	if (c->basis != NULL && !has_its_basis(st, c) && JSL_RULE(S41_BASIS))
		return jsl_command_refuse(e, STORE__CODE__SUPERSEDED);
	receipt.rpc = hash_id(id);
	r = apply(st, c, e);
	if (r < 0 || e->code != STORE__CODE__OK)
		return r;
	receipt.version = e->version != NULL ? e->version->meta->version : 0;
	receipt.created = e->created;
	receipt.restored = e->restored = c->restored;
	return finish(st, c, e, id.len > 0 ? &receipt : NULL);
}
