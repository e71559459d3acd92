/* SPDX-License-Identifier: BSD-2-Clause */
/* The aliases in the state; see aliases.h. */

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include <jsl/err.h>

#include "app/store/objects/aliases.h"
#include "app/store/objects/kind.h"
#include "app/store/state/volumes.h"
#include "base/cleanup.h"
#include "base/rule.h"

/* ---- reading ---- */

struct jsl_state_version *jsl_aliases_version(const struct jsl_state *st,
					      const char *function, const char *name)
{
	struct jsl_state_version *v = jsl_state_function(st, function, 0);

	while (v != NULL &&
	       jsl_alias_find(v->meta->aliases, v->meta->n_aliases, name) == NULL)
		v = jsl_state_older(st, v);
	return v;
}

static int compare_names(const void *a, const void *b)
{
	return strcmp((*(Store__Alias *const *)a)->name,
		      (*(Store__Alias *const *)b)->name);
}

size_t jsl_aliases_list(const struct jsl_state *st, const char *function,
			Store__Alias *ret_aliases[JSL_STORE_ALIASES_MAX])
{
	const struct jsl_state_version *v = jsl_state_function(st, function, 0);
	size_t n = 0;

	for (; v != NULL; v = jsl_state_older(st, v))
		for (size_t i = 0; i < v->meta->n_aliases && n < JSL_STORE_ALIASES_MAX;
		     i++)
			ret_aliases[n++] = v->meta->aliases[i];
	if (n > 1)
		qsort(ret_aliases, n, sizeof(void *), compare_names);
	return n;
}

bool jsl_aliases_is_settled(const struct jsl_state *st, const Store__Command *c,
			    struct jsl_state_effect *ret_effect)
{
	Store__Alias *all[JSL_STORE_ALIASES_MAX];
	size_t n = jsl_aliases_list(st, c->name, all);
	const Store__Alias *now = jsl_alias_find(all, n, c->alias->name);

	*ret_effect = (struct jsl_state_effect){0};
	if (jsl_state_is_foreign(jsl_state_function(st, c->name, 0), c->owner) &&
	    JSL_RULE(S29_OWNER))
		ret_effect->code = STORE__CODE__FORBIDDEN;
	else if (c->kind == STORE__COMMAND__KIND__DELETE_ALIAS)
		return now == NULL;
	else if (jsl_state_function(st, c->name, c->alias->version) == NULL)
		ret_effect->code = STORE__CODE__NOT_FOUND;
	else if (jsl_state_volume_of(st, c->name) != NULL)
		ret_effect->code = STORE__CODE__VOLUME_CONFLICT;
	else if (now == NULL && n == JSL_STORE_ALIASES_MAX)
		ret_effect->code = STORE__CODE__BAD_REQUEST;
	else if (now != NULL && jsl_store_same(now->id, c->alias->id) &&
		 JSL_RULE(S29_REPEAT))
		ret_effect->created = true;
	else
		return now != NULL && now->version == c->alias->version;
	return true;
}

/* ---- changing ---- */

/* @n is negative for aliases that leave @v. */
static void count(struct jsl_state *st, struct jsl_state_version *v, int64_t n)
{
	st->catalog_bytes += (uint64_t)n * JSL_STATE_ALIAS_COST;
	v->owner->function_bytes += (uint64_t)n * JSL_STATE_ALIAS_COST;
}

/* Takes @alias, also on an error. */
static int attach(struct jsl_state *st, struct jsl_state_version *v, Store__Alias *alias)
{
	Store__Version *meta = v->meta;
	Store__Alias **aliases =
		realloc(meta->aliases, (meta->n_aliases + 1) * sizeof(void *));

	if (aliases == NULL) {
		jsl_store_release(alias);
		return -ENOMEM;
	}
	alias->version = meta->version;
	meta->aliases = aliases;
	meta->aliases[meta->n_aliases++] = alias;
	count(st, v, 1);
	return 0;
}

/* Returns the alias @name (given), which @v has. */
static Store__Alias *detach(struct jsl_state *st, struct jsl_state_version *v,
			    const char *name)
{
	Store__Version *meta = v->meta;
	Store__Alias *alias;
	size_t i = 0;

	while (strcmp(meta->aliases[i]->name, name) != 0)
		i++;
	alias = meta->aliases[i];
	meta->aliases[i] = meta->aliases[--meta->n_aliases];
	count(st, v, -1);
	return alias;
}

static int move_alias(struct jsl_state *st, Store__Command *c, struct jsl_state_effect *e)
{
	struct jsl_state_version *from = jsl_aliases_version(st, c->name, c->alias->name);
	struct jsl_state_version *to = jsl_state_function(st, c->name, c->alias->version);
	Store__Alias *alias;

	if (from != NULL)
		e->touched[e->n_touched++] = from->meta->number;
	alias = from != NULL ? detach(st, from, c->alias->name) : jsl_steal(&c->alias);
	if (c->kind == STORE__COMMAND__KIND__DELETE_ALIAS) {
		jsl_store_release(alias);
		return 0;
	}
	e->touched[e->n_touched++] = to->meta->number;
	e->created = from == NULL;
	return attach(st, to, alias);
}

int jsl_aliases_apply(struct jsl_state *st, Store__Command *c, struct jsl_state_effect *e)
{
	if (c->alias == NULL || !jsl_alias_is_name(c->alias->name))
		return JSL_E_CORRUPT;
	if (c->kind == STORE__COMMAND__KIND__PUT_ALIAS &&
	    (c->alias->version == 0 || c->alias->id.len != JSL_STORE_ID_LEN))
		return JSL_E_CORRUPT;
	if (!jsl_state_may_act(st, c->owner))
		return jsl_command_refuse(e, STORE__CODE__NO_KEY);
	if (jsl_state_is_submit_only(st, c->owner))
		return jsl_command_refuse(e, STORE__CODE__FORBIDDEN);
	return jsl_aliases_is_settled(st, c, e) ? 0 : move_alias(st, c, e);
}

int jsl_aliases_adopt(struct jsl_state *st, struct jsl_state_version *v)
{
	const Store__Version *meta = v->meta;
	Store__Alias *all[JSL_STORE_ALIASES_MAX];
	size_t n = meta->n_aliases > 0 ? jsl_aliases_list(st, meta->name, all) : 0;

	for (size_t i = 0; i < meta->n_aliases; i++) {
		Store__Alias *alias = meta->aliases[i];

		if (!meta->listed || n == JSL_STORE_ALIASES_MAX ||
		    !jsl_alias_is_name(alias->name) || alias->version != meta->version ||
		    alias->id.len != JSL_STORE_ID_LEN ||
		    jsl_alias_find(all, n, alias->name) != NULL)
			return JSL_E_CORRUPT;
		all[n++] = alias;
	}
	count(st, v, (int64_t)meta->n_aliases);
	return 0;
}

void jsl_aliases_clear(struct jsl_state *st, struct jsl_state_version *v)
{
	while (v->meta->n_aliases > 0)
		jsl_store_release(detach(st, v, v->meta->aliases[0]->name));
}
