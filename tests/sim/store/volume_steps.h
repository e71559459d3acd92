/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_TESTS_STORE_VOLUME_STEPS_H
#define JSL_TESTS_STORE_VOLUME_STEPS_H

/*
 * More steps, for tests of volumes. The disks below stand in for those of the workers:
 * they follow the records in their catalogs, and report their directories.
 */

#include "release_steps.h"
#include "app/store/model/features.h"
#include "app/store/restore.h"
#include "app/store/state/volumes.h"

#define GATEWAY	 (&sim.nodes[PEERS])
#define NODE(id) (&sim.nodes[(id) - 1])
#define DISK(id) (&disks[(id) - 1])
#define HOME	 PEERS /* the worker with the most space; it is no voter */
#define PENDING	 (-1)
#define GB(n)	 ((uint64_t)(n) << 30)
#define DIRS_MAX 4

/* ---- the disks ---- */

static struct disk {
	uint64_t id;	/* 0: the worker has none */
	uint64_t epoch; /* only of a replicated disk */
	uint64_t free_bytes, used_bytes;
	uint64_t repository;
	const char *path;  /* of its volumes; NULL: /data */
	uint32_t password; /* its fingerprint; 0: it reports none */
	bool keeps_id;	   /* also as a clone, as a worker of 0.5 does */
	bool is_stuck, is_releasing;
	const char *move_snapshot, *move_problem; /* the outcomes of its part in a move */
	uint64_t move_id;
	bool is_caught_up, has_arrived;
	struct dir {
		uint64_t id, generation;
		uint32_t size_mb;
		char name[8];
	} dirs[DIRS_MAX];
	size_t n_dirs;
} disks[PEERS];

static inline void add_dir(struct disk *d, const Store__Volume *v, uint64_t generation)
{
	struct dir *dir = &d->dirs[d->n_dirs];

	ck_assert_uint_lt(d->n_dirs++, DIRS_MAX);
	*dir = (struct dir){v->id, generation, v->size_mb, ""};
	snprintf(dir->name, sizeof(dir->name), "%s", v->name);
}

static inline void follow_record(struct disk *d, const Store__Volume *v)
{
	struct dir *dir = d->dirs;
	enum jsl_copy_role role;

	while (dir < d->dirs + d->n_dirs && dir->id != v->id)
		dir++;
	if (dir == d->dirs + d->n_dirs) {
		if (v->state == JSL_VOLUME_STATE(CREATING))
			add_dir(d, v, v->generation);
		else if (v->move != NULL &&
			 (v->move->snapshot != NULL || v->move->has_phase) &&
			 v->move->target->disk == d->id)
			add_dir(d, v, v->move->target->generation);
		return;
	}
	role = jsl_copy_role_of(v, d->id, dir->generation);
	if (jsl_volume_is_deleting(v) || role == JSL_COPY_OBSOLETE)
		*dir = d->dirs[--d->n_dirs];
	else if (role == JSL_COPY_CURRENT)
		dir->generation = v->generation;
}

static inline void report(struct sim_node *n, struct disk *d)
{
	Store__VolumeUsage each[DIRS_MAX], *list[DIRS_MAX];
	Store__DiskReport r = STORE__DISK_REPORT__INIT;

	for (size_t i = 0; i < d->n_dirs; i++) {
		Store__VolumeUsage *u = list[i] = &each[i];

		store__volume_usage__init(u);
		u->id = d->dirs[i].id;
		u->generation = d->dirs[i].generation;
		u->name = d->dirs[i].name;
		u->path = (char *)(d->path != NULL ? d->path : "/data");
		u->size_mb = d->dirs[i].size_mb;
		JSL_STORE_SET(u, used_bytes, d->used_bytes);
		JSL_STORE_SET(u, is_releasing, d->is_releasing);
		JSL_STORE_SET(u, has_arrived, d->has_arrived);
		JSL_STORE_SET(u, is_caught_up, d->is_caught_up);
		JSL_STORE_SET(u, move_id, d->move_id);
		u->move_snapshot = (char *)d->move_snapshot;
		u->move_problem = (char *)d->move_problem;
	}
	JSL_STORE_SET(&r, repository, d->repository);
	r.has_password = d->password != 0;
	r.password = d->password;
	r.disk = d->id;
	r.has_epoch = d->epoch != 0;
	r.epoch = d->epoch;
	r.free_bytes = d->free_bytes;
	r.of = list;
	r.n_of = d->n_dirs;
	jsl_store_set_disk(n->store, jsl_store_copy(&r.base));
	sim_arm(n);
}

static inline const Store__DiskVolumes *records_at(uint64_t worker)
{
	return jsl_catalog_volumes(sim_catalog(NODE(worker)));
}

static inline void poll_disks(struct sim_node *none, const struct sim_event *ev)
{
	(void)ev;
	for (uint64_t id = 1; id <= PEERS; id++) {
		const Store__DiskVolumes *list;

		if (NODE(id)->cluster == NULL || DISK(id)->id == 0)
			continue;
		list = DISK(id)->is_stuck ? NULL : records_at(id);
		if (list != NULL && list->disk == DISK(id)->id && !DISK(id)->keeps_id &&
		    jsl_disk_is_clone(list, id))
			DISK(id)->id = 1000 + id;
		for (size_t i = 0; list != NULL && i < list->n_of; i++)
			follow_record(DISK(id), list->of[i]);
		report(NODE(id), DISK(id));
	}
	sim_later(none, (struct sim_event){.at = MS(20), .fn = poll_disks});
}

/* Worker 3 has no disk. */
static inline void add_disks(void)
{
	memset(disks, 0, sizeof(disks));
	*DISK(1) = (struct disk){.id = 101, .free_bytes = GB(3)};
	*DISK(2) = (struct disk){.id = 102, .free_bytes = GB(4)};
	*DISK(HOME) = (struct disk){.id = 104, .free_bytes = GB(40)};
	poll_disks(NULL, NULL);
	PASS(3000);
}

static inline void begin_with_disks(void)
{
	begin_with_hosts();
	add_disks();
}

/* ---- steps ---- */

static inline struct sim_draft *at(const char *path, struct sim_draft *d)
{
	d->request.volume = (char *)path;
	return d;
}

static inline struct sim_draft *sized(uint32_t mb, struct sim_draft *d)
{
	JSL_STORE_SET(&d->request, volume_mb, mb);
	return d;
}

static inline struct sim_draft *mount_as(const char *key, const char *name)
{
	return at("/data", sim_draft_release(key, name, "good 10"));
}

static inline void begin_with_volume(void)
{
	begin_with_disks();
	EXPECT(mount_as("owner", "f"), OK);
}

static inline struct sim_draft *on_volume(Store__RpcRequest__Kind kind, const char *key,
					  const char *name)
{
	struct sim_draft *d = sim_draft(kind, key);

	d->rpc.name = (char *)name;
	return d;
}

static inline struct sim_draft *resize(const char *key, uint32_t mb)
{
	struct sim_draft *d = on_volume(KIND(RESIZE_VOLUME), key, "f");

	JSL_STORE_SET(&d->rpc, volume_mb, mb);
	return d;
}

static inline struct sim_draft *delete_volume(const char *key)
{
	return on_volume(KIND(DELETE_VOLUME), key, "f");
}

static inline struct sim_draft *adopt_for(const char *owner)
{
	struct sim_draft *d = on_volume(KIND(ADOPT_VOLUME), NULL, "f");

	d->rpc.key_name = (char *)owner;
	return d;
}

static inline struct sim_draft *undeploy(void)
{
	return named(KIND(DELETE_FUNCTION), NULL, "f");
}

static inline const Store__RpcReply *list_for(const char *key)
{
	return sim_await(on_volume(KIND(VOLUMES), key, NULL), 0);
}

static inline void set_quota(const char *key, uint32_t mb)
{
	struct sim_draft *d = sim_draft_key(key);

	JSL_STORE_SET(&d->key, volumes_mb, mb);
	EXPECT(d, OK);
}

static inline const struct jsl_state *state(void)
{
	return &sim_leader()->store->state;
}

static inline const Store__Volume *record(const char *name)
{
	return jsl_state_volume_of(state(), name);
}

static inline void keep_code(void *arg, const Store__RpcReply *reply)
{
	*(int *)arg = (int)reply->code;
}

static inline void launch(struct sim_draft *d, int *code)
{
	*code = PENDING;
	sim_send(GATEWAY, d, 0, keep_code, code);
	PASS(500);
}

static inline void expect_refusal(struct sim_draft *d, Store__Code code, const char *text)
{
	const Store__RpcReply *reply = sim_await(d, 0);

	ck_assert_int_eq(reply->code, code);
	ck_assert_msg(strstr(reply->detail, text) != NULL, "%s", reply->detail);
}

#define CONFLICT(d, text)    expect_refusal(d, CODE(VOLUME_CONFLICT), text)
#define UNAVAILABLE(d, text) expect_refusal(d, CODE(VOLUME_UNAVAILABLE), text)

/* The message of the warning @code about f, or "". */
static inline const char *warning(Store__FunctionProblem__Code code)
{
	const Store__FunctionView *f =
		sim_await(on_volume(KIND(FUNCTIONS), "owner", "f"), 0)->functions[0];

	for (size_t i = 0; i < f->n_problems; i++)
		if (f->problems[i]->code == code)
			return f->problems[i]->message;
	return "";
}

static inline void expect_text(const char *text, const char *part)
{
	ck_assert_msg(strstr(text, part) != NULL, "'%s' lacks '%s'", text, part);
}

#define WARNING(code) warning(JSL_FUNCTION_PROBLEM(code))

/* Applies @c to a copy of the leader's state, as if it had been overtaken. */
static inline Store__Code apply_late(Store__Command *c)
{
	jsl_autounref struct jsl_blob *snapshot = jsl_state_save(state());
	jsl_autorelease Store__Command *copy = jsl_store_copy(&c->base);
	struct jsl_state_effect effect;
	struct jsl_state st;

	ck_assert_int_eq(jsl_state_init(&st, 1), 0);
	ck_assert_int_eq(jsl_state_load(&st, jsl_store_bytes(snapshot)), 0);
	ck_assert_int_eq(jsl_state_apply(&st, copy, &effect), 0);
	jsl_state_check(&st);
	jsl_state_deinit(&st);
	return effect.code;
}

#endif
