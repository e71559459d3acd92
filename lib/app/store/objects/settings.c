/* SPDX-License-Identifier: BSD-2-Clause */
/* The settings of functions as stored objects; see settings.h. */

#include <assert.h>
#include <errno.h>

#include <jsl/err.h>

#include "app/store/model/settings.h"
#include "app/store/objects/settings.h"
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
	jsl_store_release(settings);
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
	return 0;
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

	if (settings == NULL)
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
	for (size_t i = 0; i < st->settings.n; i++) {
		const Store__Settings *settings = jsl_order_at(&st->settings, i);

		assert(jsl_state_function(st, settings->name, 0) != NULL);
	}
}

const struct jsl_object_kind jsl_settings_kind = {
	.deinit = deinit,
	.save = save,
	.load = load,
	.cost = total_cost,
	.check = check,
};
