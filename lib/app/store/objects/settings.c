/* SPDX-License-Identifier: BSD-2-Clause */
/* The settings of functions as stored objects; see settings.h. */

#include <assert.h>
#include <errno.h>

#include <jsl/err.h>

#include "app/store/model/settings.h"
#include "app/store/objects/settings.h"
#include "app/store/state/domains.h"
#include "base/rule.h"

/* ---- lifecycle ---- */

void jsl_state_drop_settings(struct jsl_state *st, const struct jsl_state_version *of)
{
	Store__Settings *settings = jsl_state_stored_settings(st, of->meta->name);

	if (settings == NULL)
		return;
	st->catalog_bytes -= jsl_settings_cost(settings);
	of->owner->function_bytes -= jsl_settings_cost(settings);
	jsl_order_remove(&st->settings, jsl_state_name_key(st, settings->name), settings);
	for (size_t i = 0; i < jsl_domains_count(settings->domains); i++)
		jsl_order_remove(&st->domains,
				 jsl_domain_hash(st->seed, settings->domains->of[i]),
				 settings);
	jsl_store_release(settings);
}

static int index_domains(struct jsl_state *st, Store__Settings *settings)
{
	int r = 0;

	for (size_t i = 0; r == 0 && i < jsl_domains_count(settings->domains); i++)
		r = jsl_order_add(&st->domains,
				  jsl_domain_hash(st->seed, settings->domains->of[i]),
				  settings);
	return r;
}

/* @settings may point into the present ones, so the copy comes first. */
int jsl_state_set_settings(struct jsl_state *st, const Store__Settings *settings)
{
	const struct jsl_state_version *v = jsl_state_function(st, settings->name, 0);
	Store__Settings *copy;

	if (v == NULL || !jsl_settings_are_sound(settings))
		return JSL_E_CORRUPT;
	copy = jsl_store_copy(&settings->base);
	if (copy == NULL)
		return -ENOMEM;
	jsl_state_drop_settings(st, v);
	if (jsl_order_add(&st->settings, jsl_state_name_key(st, copy->name), copy) < 0) {
		jsl_store_release(copy);
		return -ENOMEM;
	}
	st->catalog_bytes += jsl_settings_cost(copy);
	v->owner->function_bytes += jsl_settings_cost(copy);
	return index_domains(st, copy);
}

/* ---- grants (S45) ---- */

static int keep_granted_domains(struct jsl_state *st, const struct jsl_state_version *v)
{
	Store__Settings settings = *jsl_state_settings(st, v->meta->name);
	size_t n = jsl_domains_count(settings.domains);
	Store__Texts kept = STORE__TEXTS__INIT;
	char *items[JSL_FIELD_DOMAINS_MAX];

	kept.of = items;
	for (size_t i = 0; i < n; i++)
		if (jsl_state_may_use_domain(v->owner, settings.domains->of[i]))
			items[kept.n_of++] = settings.domains->of[i];
	settings.domains = kept.n_of > 0 ? &kept : NULL;
	return kept.n_of < n ? jsl_state_set_settings(st, &settings) : 0;
}

int jsl_state_withdraw_domains(struct jsl_state *st, const struct jsl_state_owner *owner)
{
	int r = 0;

	for (size_t i = 0; r == 0 && st->domains.n > 0 && i < st->listed.n; i++) {
		const struct jsl_state_version *v = jsl_order_at(&st->listed, i);

		if (v->owner == owner && JSL_RULE(S45_WITHDRAWN))
			r = keep_granted_domains(st, v);
	}
	return r;
}

/* True if @settings belong to a listed function that may have their domains. */
static bool fit_function(const struct jsl_state *st, const Store__Settings *settings)
{
	const struct jsl_state_version *v = jsl_state_function(st, settings->name, 0);
	struct jsl_state_effect refusal;

	return v != NULL && jsl_state_admits_domains(st, settings->name, v->meta->owner,
						     settings->domains, &refusal);
}

/* ---- snapshots ---- */

/* The order of st->settings depends on the voter's seed, so the versions give the order.
 */
static bool save(const struct jsl_state *st, Store__Snapshot *head,
		 struct jsl_state_snapshot *s)
{
	bool ok = true;

	head->has_settings = st->settings.n != 0;
	head->settings = st->settings.n;
	for (size_t i = 0; ok && st->settings.n > 0 && i < st->versions.n; i++) {
		const struct jsl_state_version *v = jsl_order_at(&st->versions, i);
		const Store__Settings *settings = jsl_state_settings(st, v->meta->name);

		if (settings->name != NULL &&
		    jsl_state_function(st, v->meta->name, 0) == v)
			ok = jsl_snapshot_put_message(s, &settings->base);
	}
	return ok;
}

static int load_settings(struct jsl_state *st, ProtobufCBinaryData *rest)
{
	jsl_autorelease Store__Settings *settings =
		jsl_snapshot_take_message(rest, &store__settings__descriptor, NULL);

	if (settings == NULL || !fit_function(st, settings))
		return JSL_E_CORRUPT;
	if (!JSL_RULE(S24_SNAPSHOT))
		settings->access = STORE__ACCESS__ACCESS_KEYS;
	return jsl_state_set_settings(st, settings);
}

static int load(struct jsl_state *st, const Store__Snapshot *head,
		ProtobufCBinaryData *rest)
{
	int r = 0;

	for (uint64_t i = 0; r == 0 && i < head->settings; i++)
		r = load_settings(st, rest);
	return r;
}

/* ---- the table ---- */

static void deinit(struct jsl_state *st)
{
	for (size_t i = 0; i < st->settings.n; i++)
		jsl_store_release(jsl_order_at(&st->settings, i));
	jsl_order_deinit(&st->settings);
	jsl_order_deinit(&st->domains);
}

static uint64_t total_cost(const struct jsl_state *st)
{
	uint64_t bytes = 0;

	for (size_t i = 0; i < st->settings.n; i++)
		bytes += jsl_settings_cost(jsl_order_at(&st->settings, i));
	return bytes;
}

static void check(const struct jsl_state *st)
{
	size_t n_domains = 0;

	for (size_t i = 0; i < st->settings.n; i++) {
		const Store__Settings *settings = jsl_order_at(&st->settings, i);

		assert(fit_function(st, settings));
		n_domains += jsl_domains_count(settings->domains);
	}
	assert(n_domains == st->domains.n);
}

const struct jsl_object_kind jsl_settings_kind = {
	.deinit = deinit,
	.save = save,
	.load = load,
	.cost = total_cost,
	.check = check,
};
