/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_TESTS_STORE_RELEASE_STEPS_H
#define JSL_TESTS_STORE_RELEASE_STEPS_H

/* More steps, for tests that change the function "f" of the API key "owner". */

#include "app/store/leader/store_int.h"
#include "function_steps.h"

static inline void begin_with_hosts(void)
{
	begin_with_keys();
	set_hosting("owner", true);
	sim.has_hosts = true;
}

static inline struct sim_draft *release(const char *source)
{
	return sim_draft_release("owner", "f", source);
}

static inline struct sim_draft *patch(void)
{
	return release(NULL);
}

static inline struct sim_draft *rollback(uint64_t version)
{
	return sim_draft_rollback("owner", "f", version);
}

static inline struct sim_draft *move_alias(uint64_t version)
{
	return sim_draft_alias("owner", "f", "prod", version);
}

static inline struct sim_draft *with_value(const char *value, struct sim_draft *d)
{
	sim_add_variable(d, "A", value);
	return d;
}

/* A PUT with only that variable. */
static inline struct sim_draft *set_value(const char *value)
{
	return with_value(value, as(KIND(RELEASE), only_settings("owner", "f")));
}

static inline struct sim_draft *forced(struct sim_draft *d)
{
	if (d->rpc.kind == KIND(RELEASE))
		JSL_STORE_SET(&d->request, force, true);
	else
		JSL_STORE_SET(&d->rpc, force, true);
	return d;
}

static inline const struct jsl_state_version *newest(void)
{
	return jsl_state_function(&sim_leader()->store->state, "f", 0);
}

static inline bool has_source(const char *source)
{
	return jsl_store_same(newest()->request->sources->of[0]->text, sim_text(source));
}

static inline const char *stored_value(void)
{
	const Store__Settings *settings =
		jsl_state_settings(&sim_leader()->store->state, "f");

	return settings->n_env > 0 ? settings->env[0]->value : "";
}

static inline uint64_t aliased_version(void)
{
	return jsl_catalog_select(sim_catalog(&sim.nodes[PEERS]), "f", 0, "prod")
		->version;
}

static inline void finish(void)
{
	PASS(100);
	ck_assert_uint_eq(sim_count_candidates(), 0);
	sim_deinit();
}

#endif
