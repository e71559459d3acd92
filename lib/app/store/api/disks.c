/* SPDX-License-Identifier: BSD-2-Clause */
/* The RPCs about replicated disks; see disks.h. */

#include <inttypes.h>
#include <string.h>

#include "app/store/api/commands.h"
#include "app/store/api/disks.h"
#include "app/store/leader/disks.h"
#include "app/store/leader/store_int.h"
#include "app/store/state/volumes.h"

#define CONFLICT STORE__CODE__DISK_CONFLICT

/* ---- views ---- */

/* Returns the names (given) of the recorded and the unclaimed volumes, or NULL. */
static char **list_volumes(struct jsl_store *s, const Store__Disk *d, size_t *ret_n)
{
	const Store__DiskReport *report = jsl_store__disk_worker(s, d->id);
	size_t n_reported = report != NULL ? report->n_of : 0, n = 0;
	char **names =
		jsl_store__alloc(s, s->state.volumes.n + n_reported, sizeof(*names));

	for (size_t i = 0; names != NULL && i < s->state.volumes.n; i++) {
		const Store__Volume *v = jsl_order_at(&s->state.volumes, i);

		if (jsl_volume_is_on_disk(v, d->id))
			names[n++] = v->name;
	}
	for (size_t i = 0; names != NULL && i < n_reported && JSL_RULE(O6_UNCLAIMED);
	     i++) {
		const Store__Volume *v = jsl_state_volume(&s->state, report->of[i]->id);

		if (v == NULL || !jsl_volume_is_on_disk(v, d->id))
			names[n++] = report->of[i]->name;
	}
	*ret_n = n;
	return names;
}

static int compare_views(const void *a, const void *b)
{
	return strcmp((*(Store__DiskView *const *)a)->disk->name,
		      (*(Store__DiskView *const *)b)->disk->name);
}

/* Replies with the disk @only, or with all if that is NULL. */
static void reply_with(struct jsl_store *s, struct jsl_store_waiter *w,
		       const Store__Disk *only)
{
	size_t n = only != NULL ? 1 : s->state.disks.n;
	jsl_autofree struct jsl_store_disk_view *drafts =
		jsl_store__alloc(s, n, sizeof(*drafts));
	jsl_autofree Store__DiskView **list = jsl_store__alloc(s, n, sizeof(void *));
	Store__RpcReply reply = STORE__RPC_REPLY__INIT;

	if (drafts == NULL || list == NULL)
		return;
	for (size_t i = 0; i < n; i++) {
		const Store__Disk *d =
			only != NULL ? only : jsl_order_at(&s->state.disks, i);
		const Store__DiskReport *report = jsl_store__disk_worker(s, d->id);

		list[i] = jsl_store__disk_view(s, d, &drafts[i]);
		list[i]->volumes = list_volumes(s, d, &list[i]->n_volumes);
		if (report != NULL)
			JSL_STORE_SET(list[i], free_bytes, report->free_bytes);
	}
	qsort(list, n, sizeof(void *), compare_views);
	reply.disks = list;
	reply.n_disks = n;
	jsl_store__reply(s, w, &reply);
	for (size_t i = 0; i < n; i++)
		free(list[i]->volumes);
}

/* Returns NULL after a refusal. */
static const Store__Disk *find(struct jsl_store *s, struct jsl_store_waiter *w)
{
	const Store__Disk *d = jsl_state_disk_named(&s->state, w->rpc->name);

	if (d == NULL)
		jsl_store__refuse(s, w, STORE__CODE__NOT_FOUND,
				  "there is no disk %.64s; see jsl-client disks",
				  w->rpc->name);
	return d;
}

void jsl_store__serve_disks(struct jsl_store *s, struct jsl_store_waiter *w)
{
	const Store__Disk *only = w->rpc->name != NULL ? find(s, w) : NULL;

	if (!w->replied)
		reply_with(s, w, only);
}

/* ---- changes ---- */

/* Returns false if @w has been refused, or must wait. */
static bool may_change(struct jsl_store *s, struct jsl_store_waiter *w)
{
	if (!jsl_store__may_append(s, w, JSL_STORE_COMMAND(PUT_DISK)))
		return false;
	if (s->session.takeovers.ticket <= s->outbox.done_ticket)
		return true;
	jsl_store__park(w, &s->session.takeovers.waiters);
	return false;
}

static void commit(struct jsl_store *s, struct jsl_store_waiter *w,
		   Store__Command__Kind kind, Store__Disk d)
{
	const char *why = jsl_disk_refusal(&d);

	if (why != NULL) {
		jsl_store__refuse(s, w, STORE__CODE__BAD_REQUEST, "%s", why);
		return;
	}
	w->rpc->repeated = true;
	jsl_store__append_disk(s, kind, d);
	jsl_store__park(w, &s->session.takeovers.waiters);
}

/* Returns NULL after a refusal, or if @w must wait. */
static const Store__Disk *find_ready(struct jsl_store *s, struct jsl_store_waiter *w)
{
	const Store__Disk *d = may_change(s, w) ? find(s, w) : NULL;

	if (d == NULL || d->state == JSL_DISK_STATE(READY))
		return d;
	jsl_store__refuse(s, w, CONFLICT, "the disk %s %s", d->name,
			  jsl_disk_obstacle(d));
	return NULL;
}

/* ---- new records ---- */

static bool has_option(const Store__Disk *d, const Store__DiskOption *o)
{
	for (size_t i = 0; i < d->n_options; i++)
		if (strcmp(d->options[i]->name, o->name) == 0)
			return strcmp(d->options[i]->value, o->value) == 0;
	return false;
}

static bool has_definition(const Store__Disk *d, const Store__Disk *by)
{
	for (size_t i = 0; i < d->n_options; i++)
		if (!has_option(by, d->options[i]))
			return false;
	return strcmp(d->driver, by->driver) == 0 && d->size_gb == by->size_gb &&
	       d->n_options == by->n_options;
}

/* Commits a record with the definition in the RPC. */
static void define(struct jsl_store *s, struct jsl_store_waiter *w, uint64_t id,
		   Store__Disk__State state)
{
	const Store__Disk *by = w->rpc->disk;
	Store__Disk d = STORE__DISK__INIT;

	d.id = id;
	d.name = w->rpc->name;
	d.driver = by->driver;
	d.options = by->options;
	d.n_options = by->n_options;
	d.size_gb = by->size_gb;
	d.state = state;
	d.created = s->time.wall_ms;
	if (s->state.disks.n >= JSL_DISKS_MAX && jsl_state_disk(&s->state, id) == NULL)
		jsl_store__refuse(s, w, CONFLICT,
				  "there are already %d disks; delete one",
				  JSL_DISKS_MAX);
	else
		commit(s, w, JSL_STORE_COMMAND(PUT_DISK), d);
}

/* No driver has changed anything for such a record. */
static bool is_untried(const Store__Disk *d)
{
	return d->state == JSL_DISK_STATE(CREATING) && d->epoch == 0;
}

/* A corrected definition gets a new id, so that the workers check it anew. */
void jsl_store__serve_create_disk(struct jsl_store *s, struct jsl_store_waiter *w)
{
	const Store__Disk *d = jsl_state_disk_named(&s->state, w->rpc->name);

	if (!may_change(s, w))
		return;
	if (d == NULL)
		define(s, w, jsl_store__volume_id(s), JSL_DISK_STATE(CREATING));
	else if (d->state > JSL_DISK_STATE(READY))
		jsl_store__refuse(s, w, CONFLICT, "the disk %s %s", d->name,
				  jsl_disk_obstacle(d));
	else if (has_definition(d, w->rpc->disk))
		reply_with(s, w, d);
	else if (is_untried(d))
		commit(s, w, JSL_STORE_COMMAND(DROP_DISK), *d);
	else
		jsl_store__refuse(
			s, w, CONFLICT,
			"the disk %s exists with another driver, size or options; "
			"resize it, delete it, or choose another name",
			d->name);
}

static void adopt_unknown(struct jsl_store *s, struct jsl_store_waiter *w)
{
	uint64_t id = w->rpc->disk != NULL ? w->rpc->disk->id : 0;

	if (id == 0 || id == UINT64_MAX)
		jsl_store__refuse(
			s, w, STORE__CODE__NOT_FOUND,
			"there is no disk %.64s; to register an existing device, "
			"give its id (--id), driver, size and options",
			w->rpc->name);
	else if (jsl_state_disk(&s->state, id) != NULL ||
		 jsl_store__disk_reporter(s, id, NULL) != NULL)
		jsl_store__refuse(
			s, w, CONFLICT,
			"the id %016" PRIx64
			" belongs to another disk, or to a worker's own directory",
			id);
	else
		define(s, w, id, JSL_DISK_STATE(READY));
}

void jsl_store__serve_adopt_disk(struct jsl_store *s, struct jsl_store_waiter *w)
{
	const Store__Disk *d = jsl_state_disk_named(&s->state, w->rpc->name);
	const Store__Disk *by = w->rpc->disk;
	Store__Disk next;

	if (!may_change(s, w))
		return;
	if (d == NULL) {
		adopt_unknown(s, w);
		return;
	}
	next = *d;
	next.state = JSL_DISK_STATE(READY);
	if (by != NULL && by->id != 0 && by->id != d->id)
		jsl_store__refuse(s, w, CONFLICT,
				  "the disk %s has the id %016" PRIx64
				  "; choose another name for this device",
				  d->name, d->id);
	else if (d->state == JSL_DISK_STATE(UNADOPTED) && by != NULL)
		define(s, w, d->id, JSL_DISK_STATE(READY));
	else if (d->state == JSL_DISK_STATE(UNADOPTED))
		commit(s, w, JSL_STORE_COMMAND(PUT_DISK), next);
	else if (d->state == JSL_DISK_STATE(READY) &&
		 (by == NULL || has_definition(d, by)))
		reply_with(s, w, d);
	else
		jsl_store__refuse(s, w, CONFLICT,
				  "the disk %s already belongs to this cluster", d->name);
}

/* ---- moves and sizes ---- */

void jsl_store__serve_move_disk(struct jsl_store *s, struct jsl_store_waiter *w)
{
	const Store__Disk *d = find_ready(s, w);
	const Store__DiskCheck *check;
	const struct jsl_store_node *n;
	Store__Disk next;

	if (d == NULL)
		return;
	next = *d;
	next.successor = w->rpc->worker;
	n = jsl_order_get(&s->session.nodes.by_id, next.successor);
	check = jsl_store__disk_check(n, d);
	if (next.successor != 0 &&
	    next.successor == (d->successor != 0 ? d->successor : d->owner))
		reply_with(s, w, d);
	else if (jsl_store__can_take(s, n, d))
		commit(s, w, JSL_STORE_COMMAND(PUT_DISK), next);
	else if (jsl_store__awaits_disks(s))
		jsl_store__park(w, &s->session.volumes.waiters);
	else
		jsl_store__refuse(s, w, CONFLICT,
				  "worker %" PRIu64 " cannot take the disk %s: %.300s",
				  next.successor, d->name,
				  check != NULL && check->problem != NULL
					  ? check->problem
					  : "it is down, drained or too old, or does not "
					    "exist; see jsl-client machines");
}

/* The present size cancels a growth that keeps failing. */
void jsl_store__serve_resize_disk(struct jsl_store *s, struct jsl_store_waiter *w)
{
	const Store__Disk *d = find_ready(s, w);
	Store__Disk next;

	if (d == NULL)
		return;
	next = *d;
	next.target_gb = w->rpc->size_gb;
	next.has_target_gb = next.target_gb != d->size_gb;
	if (next.target_gb < d->size_gb)
		jsl_store__refuse(
			s, w, CONFLICT,
			"the disk %s has %" PRIu32
			" GB, and cannot shrink; move its volumes to a smaller disk",
			d->name, d->size_gb);
	else if (next.target_gb == (d->has_target_gb ? d->target_gb : d->size_gb))
		reply_with(s, w, d);
	else
		commit(s, w, JSL_STORE_COMMAND(PUT_DISK), next);
}

/* ---- deletion (O6) ---- */

/* Only an owner can tell that a disk has no data without a record. */
static bool is_known_empty(const struct jsl_store *s, const Store__Disk *d)
{
	const Store__DiskReport *report = jsl_store__disk_worker(s, d->id);

	return d->state == JSL_DISK_STATE(CREATING) || !JSL_RULE(O6_REPORTED) ||
	       (report != NULL && report->unreadable == 0);
}

/* The owner will soon have removed one of its volumes. */
static bool loses_a_volume(const struct jsl_store *s, const Store__Disk *d)
{
	for (size_t i = 0; i < s->state.volumes.n; i++) {
		const Store__Volume *v = jsl_order_at(&s->state.volumes, i);

		if (v->disk == d->id && jsl_volume_is_deleting(v))
			return jsl_store__disk_worker(s, d->id) != NULL;
	}
	return false;
}

static void delete_disk(struct jsl_store *s, struct jsl_store_waiter *w, Store__Disk d)
{
	size_t n = 0;
	jsl_autofree char **volumes = list_volumes(s, &d, &n);

	if (loses_a_volume(s, &d)) {
		jsl_store__await_news(s, w, &s->session.volumes.waiters);
	} else if (n > 0) {
		jsl_store__refuse(s, w, CONFLICT,
				  "the disk %s has %zu volume%s, such as %.64s; move or "
				  "delete each of them first",
				  d.name, n, n > 1 ? "s" : "", volumes[0]);
	} else if (w->rpc->accept_loss || is_untried(&d) ||
		   d.state == JSL_DISK_STATE(UNADOPTED)) {
		commit(s, w, JSL_STORE_COMMAND(DROP_DISK), d);
	} else if (d.state == JSL_DISK_STATE(DELETING)) {
		reply_with(s, w, jsl_state_disk(&s->state, d.id));
	} else if (is_known_empty(s, &d)) {
		d.state = JSL_DISK_STATE(DELETING);
		commit(s, w, JSL_STORE_COMMAND(PUT_DISK), d);
	} else {
		jsl_store__refuse(
			s, w, CONFLICT,
			"the disk %s may still have data, because no worker can "
			"read all of it; try again when it is ready, or remove "
			"only its record with accept_loss (--accept-loss)",
			d.name);
	}
}

void jsl_store__serve_delete_disk(struct jsl_store *s, struct jsl_store_waiter *w)
{
	Store__RpcReply done = STORE__RPC_REPLY__INIT;
	const Store__Disk *d;

	if (!may_change(s, w))
		return;
	if (w->rpc->repeated && jsl_state_disk_named(&s->state, w->rpc->name) == NULL)
		jsl_store__reply(s, w, &done);
	else if ((d = find(s, w)) != NULL)
		delete_disk(s, w, *d);
}
