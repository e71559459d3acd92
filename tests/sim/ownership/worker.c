/* SPDX-License-Identifier: BSD-2-Clause */
/* A worker with its holder, and an instance that reads and writes all the time. */

#include "world.h"

/* Without a reboot, the mount and a running verb outlive the peer. */
void worker_start(struct worker *k, bool reboots)
{
	struct jsl_queue_node self = {(uint64_t)(k - w.workers) + 1,
				      k->holder.self.boot + 1};

	jsl_holder_init(&k->holder, self, CLOSE_MS);
	k->done_us = 0;
	k->runs = k->is_paused = k->driver.is_awaited = false;
	if (reboots) {
		k->clock = clock_new();
		k->driver = (struct driver){0};
	}
	leader_send_record(k);
	leader_wake();
}

void worker_set_leaving(struct worker *k, bool is_leaving)
{
	jsl_holder_set_leaving(&k->holder, is_leaving);
	k->has_news = true;
	leader_wake();
}

void worker_receive(const struct message *m)
{
	struct worker *k = m->worker;

	k->has_news = true;
	if (m->kind == GRANT) {
		jsl_holder_grant(&k->holder, &m->grant);
	} else if (m->revision >= k->revision) {
		k->revision = m->revision;
		jsl_holder_set_record(&k->holder, &m->record);
	}
}

/* ---- the actions of the holder ---- */

static void report(struct worker *k, uint64_t now_us)
{
	struct message m = {.kind = REPORT,
			    .worker = k,
			    .leader = w.leader,
			    .report = jsl_holder_report(&k->holder, now_us)};

	expect(m.report.status != JSL_DISK_RELEASED || !k->driver.is_mounted ||
		       k->driver.epoch != m.report.epoch,
	       "O3: a planned handover loses the unsynced writes");
	expect(m.report.status != JSL_DISK_DELETED || w.image.is_deleted,
	       "O6: the record of an existing device is dropped");
	if (w.now_us < k->cut_until_us)
		m.leader = &w.leaders[w.leader == w.leaders];
	post(m);
}

static void obey(struct worker *k, uint64_t now_us, enum jsl_holder_action action)
{
	switch (action) {
	case JSL_HOLDER_NONE: return;
	case JSL_HOLDER_REPORT: report(k, now_us); return;
	case JSL_HOLDER_ATTACH:
	case JSL_HOLDER_DETACH:
	case JSL_HOLDER_DELETE:
		expect(!k->runs, "O3: the driver runs beneath an instance");
		driver_run(k, action);
		break;
	case JSL_HOLDER_OPEN:
		expect(jsl_holder_may_respond(&k->holder, now_us),
		       "O3: an instance starts without a lease");
		k->runs = true;
		k->is_paused = false;
		w.n_starts++;
		break;
	case JSL_HOLDER_PAUSE: k->is_paused = true; break;
	case JSL_HOLDER_RESUME: k->is_paused = false; break;
	case JSL_HOLDER_CLOSE: /* a shutdown hook may hang */
		k->done_us =
			w.is_stormy && chance(20) ? UINT64_MAX : w.now_us + delay_us();
		break;
	case JSL_HOLDER_KILL: k->done_us = w.now_us + delay_us(); break;
	}
	trace("takes the action", k->holder.self.id, action);
}

static void act(struct worker *k, uint64_t now_us)
{
	enum jsl_holder_action action;

	if (!k->has_news && now_us < jsl_holder_deadline(&k->holder))
		return;
	k->has_news = false;
	while ((action = jsl_holder_next(&k->holder, now_us)) != JSL_HOLDER_NONE)
		obey(k, now_us, action);
	expect(jsl_holder_deadline(&k->holder) > now_us,
	       "the holder's deadline has passed");
}

static void finish_action(struct worker *k, bool has_succeeded)
{
	k->done_us = 0;
	k->runs = k->driver.is_awaited = false;
	k->has_news = true;
	jsl_holder_done(&k->holder, has_succeeded);
}

/* ---- the instance ---- */

static void run_instance(struct worker *k, uint64_t now_us)
{
	bool responds = jsl_holder_may_respond(&k->holder, now_us);

	expect(!responds || k->driver.rows >= w.acknowledged_rows,
	       "O2: a response is stale");
	expect(!responds || k->holder.epoch >= w.record.epoch,
	       "O2: a lease outlasts its epoch");
	if (!driver_write(&k->driver)) {
		jsl_holder_fail(&k->holder);
		k->has_news = true;
	} else if (responds) {
		w.acknowledged_rows = k->driver.rows;
	}
}

/* After a freeze, the instance runs before the peer has noticed anything. */
void worker_step(struct worker *k)
{
	uint64_t now_us = clock_read(k->clock);
	bool has_succeeded = false;

	if (w.now_us < k->frozen_until_us)
		return;
	if (k->runs && !k->is_paused)
		run_instance(k, now_us);
	if (driver_step(&k->driver, &has_succeeded))
		finish_action(k, has_succeeded);
	else if (k->done_us != 0 && w.now_us >= k->done_us)
		finish_action(k, k->runs);
	act(k, now_us);
	expect(!k->runs || k->is_paused || k->holder.phase == JSL_HOLDER_KILLING ||
		       jsl_holder_may_respond(&k->holder, now_us),
	       "O3: an instance keeps running without a lease");
}
