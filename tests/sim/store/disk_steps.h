/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_TESTS_STORE_DISK_STEPS_H
#define JSL_TESTS_STORE_DISK_STEPS_H

/*
 * More steps, for the replicated disk "safe". Each worker with a directory of volumes has
 * the real holder, whose actions take 200 ms. After each poll, no worker may respond for
 * an epoch that a voter has replaced.
 */

#include "volume_steps.h"
#include "app/ownership/holder.h"
#include "app/store/state/disks.h"

#define WORKER(id) (&workers[(id) - 1])
#define ACTION_US  MS(200)

static struct disk device;
static unsigned n_opens, n_deletions;

static struct worker {
	struct sim_node *node;
	uint64_t life, done_us;
	struct jsl_catalog_observer observer;
	struct jsl_holder holder;
	const char *problem; /* of its check */
} workers[PEERS];

static inline const Store__Disk *disk_at(const struct sim_node *n)
{
	const Store__Disks *all = jsl_catalog_disks(sim_catalog(n));

	return all != NULL && all->n_of > 0 ? all->of[0]->disk : NULL;
}

static inline void take_record(void *arg)
{
	struct worker *k = arg;
	struct jsl_disk_record record = {.epoch = k->holder.epoch};

	if (disk_at(k->node) != NULL) {
		record = jsl_disk_record_of(disk_at(k->node));
		k->holder.self.boot = jsl_catalog_disks(sim_catalog(k->node))->boot;
		device.id = disk_at(k->node)->id;
	}
	jsl_holder_set_record(&k->holder, &record);
}

static inline void take_grant(void *arg, const Store__DiskLease *lease)
{
	jsl_holder_grant(
		&((struct worker *)arg)->holder,
		&(struct jsl_disk_grant){lease->epoch, lease->sent_us, lease->lease_ms});
}

static inline void start_worker(struct worker *k, struct sim_node *n)
{
	*k = (struct worker){.node = n, .life = n->life, .problem = k->problem};
	k->observer = (struct jsl_catalog_observer){
		.on_disks = take_record, .on_disk_lease = take_grant, .arg = k};
	jsl_holder_init(&k->holder, (struct jsl_queue_node){n->id, 0}, 10000);
	jsl_catalog_observe(sim_catalog(n), &k->observer);
	take_record(k);
}

static inline void obey(struct worker *k, uint64_t now_us, enum jsl_holder_action action)
{
	Store__DiskLease lease = STORE__DISK_LEASE__INIT;

	n_opens += action == JSL_HOLDER_OPEN;
	n_deletions += action == JSL_HOLDER_DELETE;
	ck_assert_msg(action != JSL_HOLDER_DELETE || device.n_dirs == 0,
		      "O6: a disk with data is deleted");
	if (action == JSL_HOLDER_ATTACH || action >= JSL_HOLDER_CLOSE) {
		jsl_store_forget_disk(k->node->store, device.id);
		k->done_us = now_us + ACTION_US;
	}
	lease.disk = device.id;
	lease.epoch = k->holder.epoch;
	lease.sent_us = now_us;
	lease.status = k->holder.status;
	if (action == JSL_HOLDER_REPORT)
		jsl_store_request_lease(k->node->store, &lease);
}

static inline void serve(struct worker *k)
{
	const Store__DiskVolumes *list = jsl_catalog_disk_volumes(
		sim_catalog(k->node), device.id, k->holder.epoch);

	for (size_t i = 0; list != NULL && i < list->n_of; i++)
		follow_record(&device, list->of[i]);
	device.epoch = k->holder.epoch;
	report(k->node, &device);
}

static inline void step_worker(struct worker *k, uint64_t now_us)
{
	Store__DiskCheck check = STORE__DISK_CHECK__INIT, *list = &check;
	Store__DiskChecks checks = STORE__DISK_CHECKS__INIT;
	enum jsl_holder_action action;

	if (k->done_us != 0 && now_us >= k->done_us) {
		k->done_us = 0;
		jsl_holder_done(&k->holder, true);
	}
	jsl_holder_set_leaving(
		&k->holder,
		jsl_machine_is_leaving(jsl_machine_find(
			jsl_catalog_machines(sim_catalog(k->node)), k->node->id)));
	while ((action = jsl_holder_next(&k->holder, now_us)) != JSL_HOLDER_NONE)
		obey(k, now_us, action);
	if (k->holder.phase == JSL_HOLDER_OPENED && !k->holder.is_paused)
		serve(k);
	check.disk = device.id;
	check.problem = (char *)k->problem;
	checks.of = &list;
	checks.n_of = disk_at(k->node) != NULL;
	jsl_store_set_checks(k->node->store, &checks);
	sim_arm(k->node);
}

static inline void check_lease(const struct worker *k, uint64_t now_us)
{
	for (uint64_t id = 1; id <= VOTERS && jsl_holder_may_respond(&k->holder, now_us);
	     id++) {
		const Store__Disk *d =
			NODE(id)->cluster != NULL
				? jsl_state_disk(&NODE(id)->store->state, device.id)
				: NULL;

		if (d != NULL && d->epoch > k->holder.epoch)
			sim_fail("O2: the lease of worker %" PRIu64 " outlasts its epoch",
				 k->node->id);
	}
}

static inline void poll_workers(struct sim_node *none, const struct sim_event *ev)
{
	(void)ev;
	for (uint64_t id = 1; id <= PEERS; id++) {
		if (NODE(id)->cluster == NULL || DISK(id)->id == 0)
			continue;
		if (WORKER(id)->life != NODE(id)->life)
			start_worker(WORKER(id), NODE(id));
		check_lease(WORKER(id), sim_time(NODE(id)).now_us);
		if (sim.now >= NODE(id)->paused_until)
			step_worker(WORKER(id), sim_time(NODE(id)).now_us);
	}
	sim_later(none, (struct sim_event){.at = MS(20), .fn = poll_workers});
}

/* ---- steps ---- */

static inline struct sim_draft *on_disk(Store__RpcRequest__Kind kind)
{
	return on_volume(kind, NULL, "safe");
}

static inline struct sim_draft *create_disk(void)
{
	struct sim_draft *d = on_disk(KIND(CREATE_DISK));
	static Store__Disk definition = STORE__DISK__INIT;

	definition.name = (char *)"";
	definition.driver = (char *)"any";
	definition.size_gb = 10;
	d->rpc.disk = &definition;
	return d;
}

static inline const Store__DiskView *view(void)
{
	return sim_await(on_disk(KIND(DISKS)), 0)->disks[0];
}

static inline uint64_t disk_owner(void)
{
	return view()->disk->owner;
}

static inline void move_disk(uint64_t worker)
{
	struct sim_draft *d = on_disk(KIND(MOVE_DISK));

	JSL_STORE_SET(&d->rpc, worker, worker);
	EXPECT(d, OK);
	PASS(1500);
	ck_assert(view()->is_serving && disk_owner() == worker);
}

/* The disk is on the worker HOME, which is no voter. */
static inline void begin_with_safe(void)
{
	begin_with_disks();
	memset(workers, 0, sizeof(workers));
	device = (struct disk){.free_bytes = GB(10)};
	n_opens = n_deletions = 0;
	poll_workers(NULL, NULL);
	EXPECT(create_disk(), OK);
	PASS(2000);
	move_disk(HOME);
}

static inline struct sim_draft *on_safe(struct sim_draft *d)
{
	d->request.volume_disk = (char *)"safe";
	return d;
}

static inline void grant(const char *key, bool is_granted)
{
	static char *names[] = {(char *)"safe"};
	static Store__Texts list = STORE__TEXTS__INIT;
	struct sim_draft *d = sim_draft_key(key);

	list.of = names;
	list.n_of = is_granted;
	d->key.disks = &list;
	EXPECT(d, OK);
}

static inline void begin_with_volume_on_safe(void)
{
	begin_with_safe();
	grant("owner", true);
	EXPECT(on_safe(mount_as("owner", "f")), OK);
}

#endif
