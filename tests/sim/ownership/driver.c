/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * A model of the driver and the storage (O5). A machine runs one verb at a time. A verb
 * can stall or fail at each step, and continues after its caller has given up or died.
 */

#include "world.h"

#define LIMIT_US SECONDS(15)

void driver_run(struct worker *k, enum jsl_holder_action action)
{
	bool attaches = action == JSL_HOLDER_ATTACH;
	struct driver *d = &k->driver;

	k->done_us = w.now_us + LIMIT_US;
	w.n_attempts += attaches;
	if (d->step != IDLE)
		return;
	d->step = attaches			? RAISING
		  : action == JSL_HOLDER_DELETE ? DELETING
						: UNMOUNTING;
	d->step_us = w.now_us + delay_us();
	if (d->step != UNMOUNTING)
		d->epoch = k->holder.epoch;
	d->is_awaited = true;
}

static bool raise_epoch(struct driver *d)
{
	d->is_mounted = false;
	if (d->epoch < w.image.epoch && w.flaw != IGNORES_EPOCH)
		return false;
	w.image.epoch = d->epoch;
	d->fence_from = w.image.first_listed;
	d->fence_to = w.image.n_clients;
	if (w.flaw == FORGETS_EARLY)
		w.image.first_listed = w.image.n_clients;
	return true;
}

static void fence(const struct driver *d)
{
	for (size_t i = d->fence_from; i < d->fence_to && w.flaw != OMITS_FENCE; i++) {
		expect(w.image.clients[i].epoch <= d->epoch,
		       "O5: a late attempt fences a newer owner");
		w.image.clients[i].is_fenced = true;
	}
}

static bool register_client(struct driver *d)
{
	expect(w.image.n_clients < CLIENTS_MAX, "the disk is attached again without end");
	if (w.failure != NULL ||
	    (d->epoch != w.image.epoch && w.flaw != OMITS_SECOND_CHECK))
		return false;
	d->client = w.image.first_listed = w.image.n_clients++;
	w.image.clients[d->client].epoch = d->epoch;
	return true;
}

static bool delete_image(struct driver *d)
{
	if (!raise_epoch(d))
		return false;
	expect(w.record.is_deleting, "O6: a disk in use is deleted");
	for (const struct worker *k = w.workers; k < w.workers + WORKERS; k++)
		expect(!jsl_holder_may_respond(&k->holder, clock_read(k->clock)),
		       "O6: a disk is deleted beneath an instance that responds");
	fence(d);
	w.image.is_deleted = true;
	return true;
}

static bool take_step(struct driver *d)
{
	if (d->step != UNMOUNTING && (d->is_broken || (w.is_stormy && chance(5))))
		return false;
	switch (d->step) {
	case RAISING: return !w.image.is_deleted && raise_epoch(d);
	case DELETING: return delete_image(d);
	case FENCING: fence(d); return true;
	case REGISTERING: return register_client(d);
	case MOUNTING:
		d->rows = w.image.rows;
		d->is_mounted = !w.image.clients[d->client].is_fenced;
		return d->is_mounted;
	default: d->is_mounted = false; return true;
	}
}

bool driver_step(struct driver *d, bool *ret_has_succeeded)
{
	if (d->step == IDLE || w.now_us < d->step_us)
		return false;
	*ret_has_succeeded = take_step(d);
	d->step = *ret_has_succeeded && d->step < MOUNTING ? d->step + 1 : IDLE;
	d->step_us = w.now_us + delay_us();
	return d->step == IDLE && d->is_awaited;
}

bool driver_write(struct driver *d)
{
	expect(d->is_mounted, "O3: an instance runs without its disk");
	if (w.image.clients[d->client].is_fenced)
		return false;
	expect(d->rows == w.image.rows, "O5: the disk has two writers");
	w.image.rows = ++d->rows;
	expect(w.image.rows > w.acknowledged_rows, "O5: an acknowledged row is lost");
	return true;
}
