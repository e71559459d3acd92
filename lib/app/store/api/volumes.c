/* SPDX-License-Identifier: BSD-2-Clause */
/* The RPCs about volumes; see volumes.h. */

#include <inttypes.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>

#include "app/store/api/commands.h"
#include "app/store/api/owners.h"
#include "app/store/api/views.h"
#include "app/store/api/volume_rules.h"
#include "app/store/api/volumes.h"
#include "app/store/leader/disks.h"
#include "app/store/leader/store_int.h"

#define CONFLICT STORE__CODE__VOLUME_CONFLICT

/* ---- the volumes that a caller may see ---- */

/* In the order in which volumes with the same name are listed and found. */
enum standing { ATTACHED, PENDING, UNCLAIMED, DELETING };

/* It borrows from the state and from the reports. */
struct entry {
	Store__Volume volume;
	Store__VolumeUsage *usage; /* only of an unclaimed one */
	enum standing standing;
	bool is_old_copy; /* as in VolumeView */
};

static struct entry entry_of_record(const Store__Volume *v)
{
	struct entry e = {.volume = *v, .standing = DELETING};

	if (!jsl_volume_is_deleting(v))
		e.standing = v->was_deployed ? ATTACHED : PENDING;
	return e;
}

/* @twin is the record with the same id, or NULL. */
static struct entry entry_of_usage(const Store__DiskReport *disk, Store__VolumeUsage *u,
				   const Store__Volume *twin)
{
	struct entry e = {STORE__VOLUME__INIT, u, UNCLAIMED,
			  twin != NULL && jsl_volume_is_attached(twin)};

	e.volume.id = u->id;
	e.volume.name = u->name;
	e.volume.owner = u->owner;
	e.volume.path = u->path;
	e.volume.size_mb = u->size_mb;
	e.volume.disk = disk->disk;
	e.volume.worker = disk->worker;
	e.volume.generation = u->generation;
	e.volume.state = JSL_VOLUME_STATE(READY);
	JSL_STORE_SET(&e.volume, was_deployed, true);
	return e;
}

/* Returns their number. @to may be NULL. */
static size_t list_unclaimed(const struct jsl_store *s, struct entry *to)
{
	size_t count = 0;

	for (size_t i = 0; i < s->session.nodes.disks.n; i++) {
		const Store__DiskReport *disk = jsl_order_at(&s->session.nodes.disks, i);

		if (jsl_store__disk_worker(s, disk->disk) != disk)
			continue;
		for (size_t k = 0; k < disk->n_of; k++) {
			Store__VolumeUsage *u = disk->of[k];
			const Store__Volume *v = jsl_state_volume(&s->state, u->id);

			if (v != NULL && jsl_copy_role_of(v, disk->disk, u->generation) !=
						 JSL_COPY_UNKNOWN)
				continue;
			if (to != NULL)
				to[count] = entry_of_usage(disk, u, v);
			count++;
		}
	}
	return count;
}

static int compare_entries(const void *a, const void *b)
{
	const struct entry *x = a, *y = b;
	int r = strcmp(x->volume.name, y->volume.name);

	if (r == 0)
		r = (int)x->standing - (int)y->standing;
	return r != 0 ? r : (x->volume.id > y->volume.id) - (x->volume.id < y->volume.id);
}

/* Returns the sorted entries (given), or NULL without memory. */
static struct entry *list_visible(struct jsl_store *s, const struct jsl_store_waiter *w,
				  size_t *ret_n)
{
	const struct jsl_order *records = &s->state.volumes;
	bool admin = jsl_state_is_admin(w->caller);
	size_t n = admin ? list_unclaimed(s, NULL) : 0;
	struct entry *all = jsl_store__alloc(s, records->n + n, sizeof(*all));

	if (all == NULL)
		return NULL;
	if (admin)
		(void)list_unclaimed(s, all);
	for (size_t i = 0; i < records->n; i++) {
		const Store__Volume *v = jsl_order_at(records, i);

		if (admin || v->owner == w->owner || !JSL_RULE(S49_VIEW))
			all[n++] = entry_of_record(v);
	}
	qsort(all, n, sizeof(*all), compare_entries);
	*ret_n = n;
	return all;
}

/* ---- finding one ---- */

static bool spells(const char *text, uint64_t id)
{
	char digits[17];

	snprintf(digits, sizeof(digits), "%016" PRIx64, id);
	return strcmp(digits, text) == 0;
}

/* A gateway of 0.5 shows the generation as the id of an old copy. A repeated adoption
 * finds the copy that has become the volume. */
static bool has_id(const struct entry *e, const Store__RpcRequest *rpc)
{
	if ((e->is_old_copy || rpc->accept_loss) &&
	    spells(rpc->name, jsl_copy_id(&e->volume)))
		return true;
	return spells(rpc->name, e->is_old_copy ? e->volume.generation : e->volume.id);
}

/* The lowest rank is what @rpc means. An id beats a name, which any user can choose. */
static int rank_of(const struct entry *e, const Store__RpcRequest *rpc)
{
	int rank = (int)e->standing + 1;

	if (e->standing == UNCLAIMED && rpc->kind == JSL_STORE_RPC(ADOPT_VOLUME))
		rank = 0;
	if (has_id(e, rpc))
		return rank;
	return strcmp(e->volume.name, rpc->name) == 0 ? DELETING + 2 + rank : INT_MAX;
}

/* Returns false if @w is refused, or if there is no such volume and it @may_be_gone. */
static bool find(struct jsl_store *s, struct jsl_store_waiter *w, bool may_be_gone,
		 struct entry *ret_entry)
{
	size_t n = 0, n_best = 0;
	jsl_autofree struct entry *all = list_visible(s, w, &n);
	int best = INT_MAX;

	for (size_t i = 0; all != NULL && i < n; i++) {
		int rank = rank_of(&all[i], w->rpc);

		if (rank == INT_MAX || rank > best)
			continue;
		n_best = rank == best ? n_best + 1 : 1;
		best = rank;
		*ret_entry = all[i];
	}
	if (n_best == 0 && !may_be_gone)
		jsl_store__refuse(s, w, STORE__CODE__NOT_FOUND, "there is no volume %s",
				  w->rpc->name);
	else if (n_best > 1 && ret_entry->standing == UNCLAIMED)
		jsl_store__refuse(s, w, STORE__CODE__AMBIGUOUS,
				  "%zu unclaimed volumes match %s; name one by its id",
				  n_best, w->rpc->name);
	return n_best > 0 && !w->replied;
}

/* ---- listing ---- */

static Store__VolumeView view_of(const struct jsl_store *s, struct entry *e)
{
	Store__VolumeView view = STORE__VOLUME_VIEW__INIT;

	if (e->standing != UNCLAIMED)
		return jsl_store__volume_view(s, &e->volume);
	view.volume = &e->volume;
	view.is_unclaimed = true;
	view.has_is_old_copy = view.is_old_copy = e->is_old_copy;
	view.usage = e->usage;
	view.disk = jsl_store__disk_name(s, e->volume.disk);
	if (e->is_old_copy)
		JSL_STORE_SET(&view, current_worker,
			      jsl_state_volume(&s->state, e->volume.id)->worker);
	return view;
}

static void reply_with(struct jsl_store *s, struct jsl_store_waiter *w,
		       struct entry *entries, size_t n)
{
	jsl_autofree Store__VolumeView *views = jsl_store__alloc(s, n, sizeof(*views));
	jsl_autofree Store__VolumeView **list = jsl_store__alloc(s, n, sizeof(void *));
	Store__RpcReply reply = STORE__RPC_REPLY__INIT;

	if (views == NULL || list == NULL)
		return;
	for (size_t i = 0; i < n; i++) {
		views[i] = view_of(s, &entries[i]);
		list[i] = &views[i];
	}
	reply.volumes = list;
	reply.n_volumes = n;
	jsl_store__reply(s, w, &reply);
}

void jsl_store__serve_volumes(struct jsl_store *s, struct jsl_store_waiter *w)
{
	jsl_autofree struct entry *all = NULL;
	struct entry one;
	size_t n;

	if (w->rpc->name == NULL && (all = list_visible(s, w, &n)) != NULL)
		reply_with(s, w, all, n);
	else if (w->rpc->name != NULL && find(s, w, false, &one))
		reply_with(s, w, &one, 1);
}

/* ---- changes ---- */

static void append(struct jsl_store *s, struct jsl_store_waiter *w,
		   Store__Command__Kind kind, Store__Volume *v)
{
	Store__Command c = STORE__COMMAND__INIT;

	c.kind = kind;
	c.volume = v;
	jsl_store__append_for(
		s, w, &c,
		kind == JSL_STORE_COMMAND(ADD_VOLUME) ? JSL_STATE_VOLUME_COST : 0);
}

static void refuse_standing(struct jsl_store *s, struct jsl_store_waiter *w,
			    const struct entry *e)
{
	static const char *const texts[] = {
		[ATTACHED] = "is not unclaimed; it already has an owner",
		[PENDING] = ("belongs to a deployment that is still running; try again "
			     "when that has finished"),
		[UNCLAIMED] = "is unclaimed; adopt it first",
		[DELETING] = "is being deleted",
	};

	jsl_store__refuse(s, w, CONFLICT, "the volume %s %s", e->volume.name,
			  texts[e->standing]);
}

const Store__Volume *jsl_store__find_attached(struct jsl_store *s,
					      struct jsl_store_waiter *w)
{
	struct entry e;

	if (!find(s, w, false, &e))
		return NULL;
	if (e.standing == ATTACHED)
		return jsl_state_volume(&s->state, e.volume.id);
	refuse_standing(s, w, &e);
	return NULL;
}

void jsl_store__serve_resize_volume(struct jsl_store *s, struct jsl_store_waiter *w)
{
	const struct jsl_state *st = &s->state;
	Store__Volume next;
	struct entry e;

	if (!find(s, w, false, &e))
		return;
	next = e.volume;
	next.size_mb = w->rpc->volume_mb;
	if (next.size_mb == 0 || next.size_mb > JSL_FIELD_VOLUME_MB_MAX)
		jsl_store__refuse(s, w, STORE__CODE__BAD_REQUEST,
				  "volume_mb must be between 1 and %d",
				  JSL_FIELD_VOLUME_MB_MAX);
	else if (e.standing != ATTACHED)
		refuse_standing(s, w, &e);
	else if (jsl_store__check_volume_size(s, w, &e.volume, &next) &&
		 jsl_store__check_volume(s, w, &next, jsl_state_settings(st, next.name),
					 NULL))
		append(s, w, JSL_STORE_COMMAND(RESIZE_VOLUME), &next);
}

/* Commits a record for the unclaimed volume @v. */
static void claim(struct jsl_store *s, struct jsl_store_waiter *w, Store__Volume *v)
{
	v->created = s->time.wall_ms;
	if (jsl_state_volume(&s->state, v->id) != NULL)
		jsl_store__refuse(s, w, CONFLICT,
				  "the store has a record with the id %016" PRIx64
				  " for another disk or generation; delete that volume "
				  "until it is no longer listed, and try again",
				  v->id);
	else if (!jsl_state_disk_has_room(&s->state, v->disk))
		jsl_store__refuse(s, w, CONFLICT,
				  "worker %" PRIu64 " has %d volumes; delete one first",
				  v->worker, JSL_STATE_VOLUMES_PER_DISK);
	else if (!jsl_volume_is_sound(v))
		jsl_store__refuse(
			s, w, CONFLICT,
			"worker %" PRIu64
			" reports no valid name, path and size for this volume; "
			"check its log",
			v->worker);
	else
		append(s, w, JSL_STORE_COMMAND(ADD_VOLUME), v);
}

/* Refuses @w while a move or a deployment relies on the directory of @v. */
static bool check_idle(struct jsl_store *s, struct jsl_store_waiter *w,
		       const Store__Volume *v)
{
	if (v->move != NULL)
		jsl_store__refuse(s, w, CONFLICT,
				  "the volume %s is being moved; try again when it has "
				  "arrived",
				  v->name);
	else if (jsl_store__volume_is_rolling_out(s, v))
		jsl_store__refuse(s, w, CONFLICT,
				  "a deployment of %s is starting with this volume; try "
				  "again when it has finished",
				  v->name);
	return !w->replied;
}

/* ---- deletion ---- */

static void delete_attached(struct jsl_store *s, struct jsl_store_waiter *w,
			    Store__Volume *v)
{
	if (jsl_state_function(&s->state, v->name, 0) != NULL)
		jsl_store__refuse(s, w, CONFLICT,
				  "the function %s uses this volume; delete the function "
				  "first (jsl-client undeploy %s)",
				  v->name, v->name);
	else if (check_idle(s, w, v))
		append(s, w, JSL_STORE_COMMAND(DELETE_VOLUME), v);
}

/* A record waits for its disk, so that a worker that returns deletes the data. If the
 * disk is lost for good, an administrator removes the record by deleting it again. */
static bool gives_up_disk(const struct jsl_store *s, const struct jsl_store_waiter *w,
			  const Store__Volume *v)
{
	return jsl_volume_is_deleting(v) && jsl_state_is_admin(w->caller) &&
	       !w->rpc->repeated && !jsl_store__awaits_disks(s) &&
	       jsl_store__disk_reporter(s, v->disk, NULL) == NULL;
}

static void delete_old_copy(struct jsl_store *s, struct jsl_store_waiter *w,
			    Store__Volume v)
{
	Store__VolumeCopy copy = STORE__VOLUME_COPY__INIT, *list = &copy;

	copy.disk = v.disk;
	copy.generation = v.generation;
	v.obsolete = &list;
	v.n_obsolete = 1;
	append(s, w, JSL_STORE_COMMAND(DELETE_COPY), &v);
}

/* The first copy of a repeated RPC may have deleted another volume with this name. A
 * directory that was moved from a lost disk still has the id of its record there. */
static void delete_unclaimed(struct jsl_store *s, struct jsl_store_waiter *w,
			     struct entry *e)
{
	Store__Volume *twin = jsl_state_volume(&s->state, e->volume.id);

	e->volume.owner = JSL_STATE_ADMIN;
	e->volume.state = JSL_VOLUME_STATE(DELETING);
	if (w->rpc->repeated && !has_id(e, w->rpc))
		jsl_store__refuse(s, w, STORE__CODE__AMBIGUOUS,
				  "the request was interrupted, and %s now names an "
				  "unclaimed volume; to delete that, name it by its id",
				  w->rpc->name);
	else if (e->is_old_copy)
		delete_old_copy(s, w, e->volume);
	else if (twin != NULL && gives_up_disk(s, w, twin))
		append(s, w, JSL_STORE_COMMAND(DROP_VOLUME), twin);
	else
		claim(s, w, &e->volume);
}

void jsl_store__serve_delete_volume(struct jsl_store *s, struct jsl_store_waiter *w)
{
	Store__RpcReply done = STORE__RPC_REPLY__INIT;
	struct entry e;

	if (!find(s, w, w->rpc->repeated, &e)) {
		if (!w->replied)
			jsl_store__reply(s, w, &done);
	} else if (e.standing == ATTACHED) {
		delete_attached(s, w, &e.volume);
	} else if (e.standing == UNCLAIMED) {
		delete_unclaimed(s, w, &e);
	} else if (e.standing == PENDING) {
		refuse_standing(s, w, &e);
	} else if (gives_up_disk(s, w, &e.volume)) {
		append(s, w, JSL_STORE_COMMAND(DROP_VOLUME), &e.volume);
	} else {
		jsl_store__reply(s, w, &done);
	}
}

/* ---- adoption ---- */

static void adopt(struct jsl_store *s, struct jsl_store_waiter *w, Store__Volume *v)
{
	const struct jsl_state *st = &s->state;
	const struct jsl_state_version *newest = jsl_state_function(st, v->name, 0);

	if (jsl_state_volume_of(st, v->name) != NULL)
		jsl_store__refuse(s, w, CONFLICT,
				  "the name %s has another volume, which has the current "
				  "data; save the unclaimed one with `jsl-client volume "
				  "%016" PRIx64
				  " export FILE`, and import that archive if "
				  "you need its data",
				  v->name, v->id);
	else if (!jsl_state_volume_may_take_name(st, v))
		jsl_store__refuse(
			s, w, CONFLICT,
			"the name %s belongs to another owner; adopt the volume "
			"for that owner (--owner) if it may read the data, or "
			"transfer the function first",
			v->name);
	else if (jsl_store__check_volume(s, w, v, jsl_state_settings(st, v->name),
					 newest != NULL ? newest->request : NULL))
		claim(s, w, v);
}

static bool may_adopt_copy(struct jsl_store *s, struct jsl_store_waiter *w,
			   const Store__Volume *current, const Store__Volume *copy)
{
	const char *disk = jsl_store__disk_name(s, copy->disk);

	return disk == NULL || jsl_store__check_disk(s, w, current, disk) != NULL;
}

/* A name is not enough, because a repeated RPC would find the other directory. */
static void adopt_old_copy(struct jsl_store *s, struct jsl_store_waiter *w,
			   Store__Volume *copy)
{
	const Store__Volume *current = jsl_state_volume(&s->state, copy->id);
	char text[JSL_COPY_TEXT_MAX];

	if (!w->rpc->accept_loss || !spells(w->rpc->name, jsl_copy_id(copy)))
		jsl_store__refuse(s, w, CONFLICT, "%s",
				  jsl_copy_explain(copy, current->worker, text));
	else if (w->rpc->key_name != NULL)
		jsl_store__refuse(s, w, STORE__CODE__BAD_REQUEST,
				  "an old copy gets the owner of the volume %s; remove "
				  "owner (--owner)",
				  current->name);
	else if (check_idle(s, w, current) && may_adopt_copy(s, w, current, copy))
		append(s, w, JSL_STORE_COMMAND(ADOPT_COPY), copy);
}

/* The owner on the disk is ignored: in another history, any key may have its number. */
void jsl_store__serve_adopt_volume(struct jsl_store *s, struct jsl_store_waiter *w)
{
	const char *key_name = w->rpc->key_name;
	const struct jsl_state_owner *owner =
		key_name != NULL ? jsl_store__owner_named(&s->state, key_name)
				 : w->caller;
	struct entry e;

	if (!find(s, w, false, &e))
		return;
	if (owner == NULL) {
		jsl_store__refuse(s, w, STORE__CODE__NOT_FOUND,
				  "owner: there is no API key %.64s", key_name);
	} else if (e.is_old_copy) {
		adopt_old_copy(s, w, &e.volume);
	} else if (e.standing == UNCLAIMED) {
		e.volume.owner = owner->key->number;
		adopt(s, w, &e.volume);
	} else if (e.standing == ATTACHED && w->rpc->repeated &&
		   (e.volume.owner == owner->key->number || w->rpc->accept_loss)) {
		reply_with(s, w, &e, 1);
	} else {
		refuse_standing(s, w, &e);
	}
}
