/* SPDX-License-Identifier: BSD-2-Clause */
/* The records of replicated disks as stored objects; see disks.h. */

#include <assert.h>
#include <errno.h>

#include <jsl/err.h>

#include "app/store/objects/disks.h"
#include "app/store/state/disks.h"
#include "app/store/state/volumes.h"
#include "base/cleanup.h"
#include "base/rule.h"
#include "base/util.h"

#define RECORD_COST 8192

/* Takes @d, also on an error. */
static int add_record(struct jsl_state *st, Store__Disk *d)
{
	if (jsl_order_add(&st->disks, d->id, d) < 0) {
		jsl_store_release(d);
		return -ENOMEM;
	}
	st->catalog_bytes += RECORD_COST;
	return 0;
}

static void drop_record(struct jsl_state *st, Store__Disk *d)
{
	if (d == NULL)
		return;
	jsl_order_remove(&st->disks, d->id, d);
	jsl_store_release(d);
	st->catalog_bytes -= RECORD_COST;
}

/* ---- commands ---- */

/* A volume may have been added since the leader's check. */
static bool has_volumes(const struct jsl_state *st, const Store__Disk *d)
{
	return jsl_state_count_volumes(st, d->id) > 0 && JSL_RULE(O6_APPLY);
}

static int put(struct jsl_state *st, Store__Command *c, struct jsl_state_effect *e)
{
	if (c->disk == NULL || !jsl_disk_is_sound(c->disk))
		return JSL_E_CORRUPT;
	e->replicated_disk = c->disk->id;
	if (c->disk->state == JSL_DISK_STATE(DELETING) && has_volumes(st, c->disk))
		return 0;
	drop_record(st, jsl_state_disk(st, c->disk->id));
	return add_record(st, jsl_steal(&c->disk));
}

static int drop(struct jsl_state *st, Store__Command *c, struct jsl_state_effect *e)
{
	if (c->disk == NULL)
		return JSL_E_CORRUPT;
	e->replicated_disk = c->disk->id;
	if (!has_volumes(st, c->disk))
		drop_record(st, jsl_state_disk(st, c->disk->id));
	return 0;
}

/* ---- snapshots ---- */

static bool save(const struct jsl_state *st, Store__Snapshot *head,
		 struct jsl_state_snapshot *s)
{
	bool ok = true;

	head->has_disks = st->disks.n != 0;
	head->disks = st->disks.n;
	for (size_t i = 0; ok && i < st->disks.n; i++)
		ok = jsl_snapshot_put_message(s, jsl_order_at(&st->disks, i));
	return ok;
}

static int load(struct jsl_state *st, const Store__Snapshot *head,
		ProtobufCBinaryData *rest)
{
	int r = head->disks <= JSL_DISKS_MAX ? 0 : JSL_E_CORRUPT;

	for (uint64_t i = 0; r == 0 && i < head->disks; i++) {
		Store__Disk *d =
			jsl_snapshot_take_message(rest, &store__disk__descriptor, NULL);

		if (d == NULL || !jsl_disk_is_sound(d) ||
		    jsl_state_disk(st, d->id) != NULL)
			return jsl_snapshot_reject(d);
		r = add_record(st, d);
	}
	return r;
}

/*
 * O1. A disk that was new in the backup may have got data since then, so its state is
 * forgotten too. Without an epoch, no worker runs a verb that changes anything.
 */
static int restore(struct jsl_state *st, uint64_t wall_us)
{
	(void)wall_us;
	for (size_t i = 0; i < st->disks.n && JSL_RULE(S52_RESTORE); i++) {
		Store__Disk *d = jsl_order_at(&st->disks, i);

		d->state = JSL_DISK_STATE(UNADOPTED);
		d->owner = d->boot = d->epoch = d->successor = 0;
	}
	return 0;
}

/* ---- the table ---- */

static void deinit(struct jsl_state *st)
{
	for (size_t i = 0; i < st->disks.n; i++)
		jsl_store_release(jsl_order_at(&st->disks, i));
	jsl_order_deinit(&st->disks);
}

static uint64_t cost(const struct jsl_state *st)
{
	return st->disks.n * RECORD_COST;
}

static void check(const struct jsl_state *st)
{
	for (size_t i = 0; i < st->disks.n; i++)
		assert(jsl_disk_is_sound(jsl_order_at(&st->disks, i)));
}

static const struct jsl_command_type commands[] = {
	{JSL_STORE_COMMAND(PUT_DISK), JSL_STORE_FORMAT_0_6, put},
	{JSL_STORE_COMMAND(DROP_DISK), JSL_STORE_FORMAT_0_6, drop},
};

const struct jsl_object_kind jsl_disk_kind = {
	.commands = commands,
	.n_commands = JSL_COUNT(commands),
	.deinit = deinit,
	.save = save,
	.load = load,
	.restore = restore,
	.cost = cost,
	.check = check,
};
