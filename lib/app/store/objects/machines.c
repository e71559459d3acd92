/* SPDX-License-Identifier: BSD-2-Clause */
/* The machines as a stored object; see machines.h. */

#include <assert.h>
#include <errno.h>

#include <jsl/err.h>

#include "app/store/model/machines.h"
#include "app/store/objects/machines.h"
#include "base/cleanup.h"
#include "base/rule.h"
#include "base/util.h"

#define RECORD_COST 256

static uint64_t cost(const struct jsl_state *st)
{
	const Store__Machines *all = st->machines;

	return all != NULL ? (1 + all->n_of + all->n_invitations) * RECORD_COST : 0;
}

/* Takes @next. */
static void replace(struct jsl_state *st, Store__Machines *next)
{
	st->catalog_bytes -= cost(st);
	jsl_store_release(st->machines);
	st->machines = next;
	st->catalog_bytes += cost(st);
}

static int put(struct jsl_state *st, Store__Command *c, struct jsl_state_effect *e)
{
	uint64_t revision = st->machines != NULL ? st->machines->revision : 0;

	if (c->machines == NULL || !jsl_machines_are_sound(c->machines))
		return JSL_E_CORRUPT;
	e->has_machines = true;
	if (c->machines->revision == revision + 1 || !JSL_RULE(M1_REVISION))
		replace(st, jsl_steal(&c->machines));
	return 0;
}

static bool save(const struct jsl_state *st, Store__Snapshot *head,
		 struct jsl_state_snapshot *s)
{
	head->has_with_machines = head->with_machines = st->machines != NULL;
	return st->machines == NULL || jsl_snapshot_put_message(s, &st->machines->base);
}

static int load(struct jsl_state *st, const Store__Snapshot *head,
		ProtobufCBinaryData *rest)
{
	Store__Machines *all;

	if (!head->with_machines)
		return 0;
	all = jsl_snapshot_take_message(rest, &store__machines__descriptor, NULL);
	if (all == NULL || !jsl_machines_are_sound(all))
		return jsl_snapshot_reject(all);
	replace(st, all);
	return 0;
}

/* The machines of a backup may all be gone. Those that return register again. */
static int restore(struct jsl_state *st, uint64_t wall_us)
{
	Store__Machines next, *copy;

	(void)wall_us;
	if (st->machines == NULL)
		return 0;
	next = *st->machines;
	next.n_of = next.n_invitations = next.wanted_voters = 0;
	copy = jsl_store_copy(&next.base);
	if (copy == NULL)
		return -ENOMEM;
	replace(st, copy);
	return 0;
}

static void deinit(struct jsl_state *st)
{
	jsl_store_release(jsl_steal(&st->machines));
}

static void check(const struct jsl_state *st)
{
	assert(st->machines == NULL || jsl_machines_are_sound(st->machines));
}

static const struct jsl_command_type commands[] = {
	{JSL_STORE_COMMAND(PUT_MACHINES), JSL_STORE_FORMAT_0_6, put},
};

const struct jsl_object_kind jsl_machines_kind = {
	.commands = commands,
	.n_commands = JSL_COUNT(commands),
	.deinit = deinit,
	.save = save,
	.load = load,
	.restore = restore,
	.cost = cost,
	.check = check,
};
