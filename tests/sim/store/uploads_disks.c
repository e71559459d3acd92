/* SPDX-License-Identifier: BSD-2-Clause */
/* Disks that carry out the actions of the keepers; see uploads.h. */

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "base/util.h"
#include "uploads.h"

#define FREE_BYTES (UINT64_C(1) << 40)

struct world world;
struct totals totals;

const uint8_t *file_hash(size_t file)
{
	static uint8_t hashes[FILES][JSL_FILES_HASH_LEN];

	hashes[file][JSL_FILES_HASH_LEN - 1] = (uint8_t)file;
	return hashes[file];
}

static size_t file_of(const uint8_t *sha256)
{
	return sha256[JSL_FILES_HASH_LEN - 1];
}

uint64_t file_size(size_t file)
{
	return 1000 * file;
}

static struct jsl_keeper *keeper_of(const struct sim_node *n)
{
	return jsl_store_keeper(n->store);
}

static struct jsl_keeper_facts facts_of(const struct sim_node *n)
{
	return (struct jsl_keeper_facts){
		.now_us = sim_time(n).now_us,
		.free_bytes = DISK(n->id)->full_until > sim.now ? 0 : FREE_BYTES,
		.lacking = (jsl_cluster_conditions(n->cluster) & JSL_NODE_LACKING) != 0,
	};
}

/* Work that takes @us ends no sooner than a busy disk allows. */
static void after_work(struct sim_node *n, uint64_t us, struct sim_event ev)
{
	ev.at = us + jsl_max(DISK(n->id)->busy_until, sim.now) - sim.now;
	sim_later(n, ev);
}

/* ---- actions ---- */

static bool is_reachable(const struct sim_node *from, const struct sim_node *n)
{
	return n != from && n->cluster != NULL && n->paused_until <= sim.now &&
	       n->cut_until <= sim.now && from->cut_until <= sim.now;
}

static void on_doubt(struct sim_node *n, const struct sim_event *ev)
{
	jsl_keeper_suspect(keeper_of(n), sim_time(n).now_us, file_hash(ev->a));
}

static int fetch(const struct sim_node *n, size_t file)
{
	if (DISK(n->id)->full_until > sim.now)
		return -ENOSPC;
	for_each_peer(id, ALL_PEERS)
	{
		if (!is_reachable(n, PEER(id)) ||
		    !jsl_keeper_has(keeper_of(PEER(id)), file_hash(file)))
			continue;
		if (DISK(id)->copies[file] == GOOD) {
			DISK(n->id)->copies[file] = GOOD;
			totals.fetched++;
			return 0;
		}
		sim_later(PEER(id), (struct sim_event){.fn = on_doubt, .a = file});
	}
	return -ENOENT;
}

static int carry_out(const struct sim_node *n, enum jsl_keeper_task task, size_t file)
{
	struct file_disk *d = DISK(n->id);

	if (task == JSL_KEEPER_FETCH)
		return fetch(n, file);
	if (task == JSL_KEEPER_CHECK && d->copies[file] == GOOD)
		return 0;
	if (task == JSL_KEEPER_CHECK)
		return d->copies[file] == DAMAGED ? -EBADMSG : -ENOENT;
	d->copies[file] = NO_COPY;
	d->kept_until[file] = 0; /* of an upload that came during the removal */
	d->is_aside[file] |= task == JSL_KEEPER_SET_ASIDE;
	totals.deleted++;
	rules_check_copies();
	return 0;
}

static void on_done(struct sim_node *n, const struct sim_event *ev)
{
	const struct jsl_keeper_action *a = jsl_blob_data(ev->copy);
	int err = carry_out(n, a->task, file_of(a->sha256));

	sim_note("%" PRIu64 " ends task %d on file %zu with %d", n->id, a->task,
		 file_of(a->sha256), err);
	jsl_keeper_done(keeper_of(n), sim_time(n).now_us, a, err);
}

static void on_rescanned(struct sim_node *n, const struct sim_event *ev)
{
	(void)ev;
	DISK(n->id)->scanning = false;
	(void)jsl_keeper_end_scan(keeper_of(n), sim_time(n).now_us, 0);
}

/* The scan misses all files that arrive while it runs. */
static void rescan(struct sim_node *n)
{
	struct file_disk *d = DISK(n->id);

	d->scanning = true;
	jsl_keeper_begin_scan(keeper_of(n));
	for (size_t file = 0; file < FILES; file++)
		if (d->copies[file] == GOOD || d->copies[file] == DAMAGED)
			jsl_keeper_seen(keeper_of(n), file_hash(file), file_size(file));
	after_work(n, MS(2), (struct sim_event){.fn = on_rescanned});
}

static void poll(struct sim_node *n)
{
	struct jsl_keeper_facts facts = facts_of(n);
	struct jsl_keeper_action a;

	if (!DISK(n->id)->scanning && jsl_keeper_wants_scan(keeper_of(n)))
		rescan(n);
	while (jsl_keeper_next(keeper_of(n), &facts, &a)) {
		if (a.task == JSL_KEEPER_DELETE || a.task == JSL_KEEPER_SET_ASIDE)
			rules_removing(n, file_of(a.sha256));
		after_work(n, sim_between(0, MS(50)),
			   (struct sim_event){.fn = on_done,
					      .copy = jsl_blob_new(&a, sizeof(a))});
	}
}

/* ---- uploads ---- */

struct transfer {
	size_t file, slot;
	uint64_t account, us;
	bool cut;
};

static void on_last_part(struct sim_node *n, const struct sim_event *ev)
{
	const struct transfer *t = jsl_blob_data(ev->copy);
	struct file_disk *d = DISK(n->id);

	if (t->cut) {
		jsl_keeper_abort(keeper_of(n), &d->uploads[t->slot]);
		return;
	}
	sim_note("%" PRIu64 " seals file %zu", n->id, t->file);
	d->copies[t->file] = GOOD;
	d->kept_until[t->file] = sim.now + world.hour_us;
	jsl_keeper_sealed(keeper_of(n), sim_time(n).now_us, &d->uploads[t->slot],
			  file_hash(t->file), file_size(t->file));
}

static void on_first_part(struct sim_node *n, const struct sim_event *ev)
{
	struct transfer t = *(const struct transfer *)jsl_blob_data(ev->copy);
	struct jsl_keeper_upload *all = DISK(n->id)->uploads;
	struct jsl_keeper_facts facts = facts_of(n);
	struct jsl_files_refusal why;

	while (t.slot < UPLOADS_MAX && all[t.slot].admitted)
		t.slot++;
	if (t.slot == UPLOADS_MAX)
		return;
	all[t.slot] = (struct jsl_keeper_upload){.owner = t.account};
	if (jsl_keeper_admit(keeper_of(n), &facts, &all[t.slot], file_size(t.file), 0,
			     &why) == JSL_FILES_ADMITTED)
		sim_later(n, (struct sim_event){.at = t.us,
						.fn = on_last_part,
						.copy = jsl_blob_new(&t, sizeof(t))});
}

static void receive(uint64_t id, struct transfer t)
{
	if (PEER(id)->cluster != NULL && PEER(id)->cut_until <= sim.now)
		sim_later(PEER(id),
			  (struct sim_event){.fn = on_first_part,
					     .copy = jsl_blob_new(&t, sizeof(t))});
}

void disk_receive(uint64_t id, size_t owner, size_t file, uint64_t us, bool cut)
{
	receive(id, (struct transfer){.account = world.owners[owner],
				      .file = file,
				      .us = us,
				      .cut = cut});
}

/* The worker reports the file whatever the voters answer, so the leader must ask them. */
static void collect(const char *name, uint64_t account, struct jsl_output_file *ret_file)
{
	size_t file = strtoul(name, NULL, 10);

	for_each_peer(id, world.voters & ~world.missed)
		receive(id, (struct transfer){.account = account, .file = file});
	*ret_file = (struct jsl_output_file){.name = "out", .size = file_size(file)};
	memcpy(ret_file->sha256, file_hash(file), JSL_FILES_HASH_LEN);
	totals.collected++;
}

/* ---- starts and faults ---- */

static void on_scanned(struct sim_node *n, const struct sim_event *ev)
{
	struct file_disk *d = DISK(n->id);

	(void)ev;
	for (size_t file = 0; file < FILES; file++) {
		if (d->copies[file] == VANISHED)
			d->copies[file] = NO_COPY;
		if (d->copies[file] == NO_COPY || n->accepts_loss)
			d->kept_until[file] = 0;
		if (d->copies[file] == NO_COPY)
			continue;
		jsl_keeper_found(keeper_of(n), sim_time(n).now_us, file_hash(file),
				 file_size(file));
	}
	jsl_keeper_start(keeper_of(n), sim_time(n).now_us);
}

static void started(struct sim_node *n)
{
	DISK(n->id)->scanning = false;
	memset(DISK(n->id)->uploads, 0, sizeof(DISK(n->id)->uploads));
	after_work(n, sim_between(0, MS(100)), (struct sim_event){.fn = on_scanned});
}

void disk_damage(uint64_t id, size_t file, enum copy how)
{
	if (DISK(id)->copies[file] != GOOD)
		return;
	sim_note("%" PRIu64 " has file %zu damaged", id, file);
	DISK(id)->copies[file] = how;
	DISK(id)->failed = true;
	totals.damaged++;
}

void disk_lose(uint64_t id)
{
	sim_note("%" PRIu64 " loses its disk", id);
	sim_lose_disk(PEER(id));
	*DISK(id) = (struct file_disk){.failed = true};
	totals.lost_disks++;
}

void world_init(uint64_t seed, uint64_t hour_ms)
{
	sim_init(seed);
	world = (struct world){
		.hooks = {.bounds = {.file_bytes = 1 << 20,
				     .all_bytes = 1 << 30,
				     .reserve_bytes = 1 << 20,
				     .hour_ms = hour_ms},
			  .started = started,
			  .poll = poll,
			  .applied = rules_applied,
			  .adopted = rules_adopted,
			  .changed = clients_changed,
			  .collect = collect},
		.hour_us = MS(hour_ms),
		.voters = BIT(1) | BIT(2) | BIT(3),
	};
	sim.files = &world.hooks;
	sim.silent_faults = true;
}

void world_set_quota(uint64_t bytes)
{
	world.hooks.bounds.all_bytes = 4 * bytes;
	world.is_small = true;
}
