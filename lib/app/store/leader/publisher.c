/* SPDX-License-Identifier: BSD-2-Clause */
/* The leader's side of the catalogs; see publisher.h. */

#include <stdlib.h>

#include "app/store/leader/disks.h"
#include "app/store/leader/grants.h"
#include "app/store/leader/store_int.h"
#include "app/store/model/fields.h"
#include "app/store/state/endpoint.h"
#include "app/store/state/payload.h"
#include "app/store/state/volumes.h"

/* A page with its parts. */
struct draft {
	const struct jsl_store_node *recipient;
	Store__Page page;
	struct jsl_endpoint endpoints[JSL_STORE_PAGE_MAX];
	Store__Endpoint *pointers[JSL_STORE_PAGE_MAX];
	uint64_t gone[JSL_STORE_PAGE_MAX];
	Store__DiskVolumes *of_disks[JSL_DISKS_MAX]; /* owned, like page.volumes */
};

static const struct jsl_state_version *find_listed(const struct jsl_state *st,
						   uint64_t number)
{
	const struct jsl_state_version *v = jsl_order_get(&st->versions, number);

	return v != NULL && v->meta->listed ? v : NULL;
}

static bool has_settings_of_0_5(const struct jsl_state *st, const char *name)
{
	const Store__Settings *settings = jsl_state_settings(st, name);

	return settings->has_password_hash || settings->access_log ||
	       jsl_state_volume_of(st, name) != NULL;
}

/* S46. A gateway takes the last version that it has for the newest one. So without the
 * newest version, it must not get any. */
static bool is_withheld(const struct jsl_state *st, const struct jsl_state_version *v,
			const struct jsl_store_node *n)
{
	const struct jsl_state_version *newest;

	if (n->worker || n->format >= JSL_STORE_FORMAT || !JSL_RULE(S46_WITHHELD))
		return false;
	if (n->format < JSL_STORE_FORMAT_0_5 && has_settings_of_0_5(st, v->meta->name))
		return true;
	newest = JSL_RULE(S46_NEWEST) ? jsl_state_function(st, v->meta->name, 0) : v;
	return n->format < jsl_fields_of_gateways(v->request).format ||
	       n->format < jsl_fields_of_gateways(newest->request).format;
}

/* ---- pages ---- */

static bool has_room(const struct draft *d)
{
	return d->page.n_endpoints + d->page.n_gone < JSL_STORE_PAGE_MAX;
}

static void add_endpoint(struct draft *d, const struct jsl_state *st,
			 const struct jsl_state_version *v)
{
	size_t i = d->page.n_endpoints++;

	d->pointers[i] = jsl_endpoint_init(&d->endpoints[i], st, v);
}

static void add_changes(const struct jsl_store *s, struct jsl_store_subscriber *to,
			struct draft *d)
{
	const struct jsl_store_publisher *log = &s->session.publisher;

	while (to->sent_seq < log->seq && has_room(d)) {
		uint64_t number = log->numbers[++to->sent_seq % JSL_STORE_CHANGES_MAX];
		const struct jsl_state_version *v = find_listed(&s->state, number);

		if (v != NULL && !is_withheld(&s->state, v, d->recipient))
			add_endpoint(d, &s->state, v);
		else
			d->gone[d->page.n_gone++] = number;
	}
}

static void continue_pass(const struct jsl_state *st, struct jsl_store_subscriber *to,
			  struct draft *d)
{
	size_t i = jsl_order_rank(&st->versions, to->passed + 1);

	for (; i < st->versions.n && has_room(d); i++) {
		const struct jsl_state_version *v = jsl_order_at(&st->versions, i);

		if (v->meta->listed && !is_withheld(st, v, d->recipient))
			add_endpoint(d, st, v);
		to->passed = v->meta->number;
	}
	/* The pass ends with the page that has an edition, so it must not lag then. */
	to->in_pass = i < st->versions.n || !has_room(d);
}

/* Returns the list (given), or NULL without memory. */
static Store__DiskVolumes *list_volumes(struct jsl_store *s,
					const Store__DiskReport *report)
{
	const Store__DiskReport *other =
		jsl_store__disk_reporter(s, report->disk, report);
	const struct jsl_order *all = &s->state.volumes;
	Store__DiskVolumes *list =
		jsl_store__alloc(s, 1, sizeof(*list) + all->n * sizeof(void *));

	if (list == NULL)
		return NULL;
	store__disk_volumes__init(list);
	list->disk = report->disk;
	list->has_epoch = report->has_epoch;
	list->epoch = report->epoch;
	if (other != NULL)
		JSL_STORE_SET(list, duplicate, other->worker);
	list->of = (Store__Volume **)(list + 1);
	for (size_t i = 0; i < all->n; i++) {
		Store__Volume *v = jsl_order_at(all, i);

		if (jsl_volume_names_disk(v, report->disk))
			list->of[list->n_of++] = v;
	}
	return list;
}

static void add_volumes(struct jsl_store *s, struct draft *d)
{
	const struct jsl_order *reports = &s->session.nodes.disks;
	uint64_t worker = d->recipient->node.id;

	d->page.of_disks = d->of_disks;
	for (size_t i = jsl_order_rank(reports, worker);
	     jsl_order_key(reports, i) == worker; i++) {
		const Store__DiskReport *report = jsl_order_at(reports, i);

		if (!report->has_epoch)
			d->page.volumes = list_volumes(s, report);
		else if (d->page.n_of_disks < JSL_DISKS_MAX &&
			 (d->of_disks[d->page.n_of_disks] = list_volumes(s, report)) !=
				 NULL)
			d->page.n_of_disks++;
	}
}

static void begin_pass(const struct jsl_store *s, struct jsl_store_subscriber *to)
{
	to->in_pass = true;
	to->passed = 0;
	to->sent_seq = s->session.publisher.seq;
}

bool jsl_store__is_behind(const struct jsl_store *s, const struct jsl_store_node *n)
{
	const struct jsl_store_subscriber *to = &n->subscriber;

	return !to->active || to->in_pass || to->sent_seq < s->session.publisher.seq;
}

/* Changes come first, so that a long pass does not fall out of the log. */
static void send_page(struct jsl_store *s, struct jsl_store_node *n, bool begins)
{
	struct jsl_store_subscriber *to = &n->subscriber;
	Store__Message m = STORE__MESSAGE__INIT;
	struct draft d;

	d.recipient = n;
	store__page__init(&d.page);
	d.page.endpoints = d.pointers;
	d.page.gone = d.gone;
	if (begins) {
		JSL_STORE_SET(&d.page, begins, true);
		begin_pass(s, to);
	}
	add_changes(s, to, &d);
	if (to->in_pass)
		continue_pass(&s->state, to, &d);
	if (!jsl_store__is_behind(s, n)) {
		d.page.seq = to->sent_seq;
		JSL_STORE_SET(&d.page, edition, s->state.edition);
		if (to->lacks_volumes)
			add_volumes(s, &d);
		to->lacks_volumes = false;
	}
	to->n_pages++;
	m.page = &d.page;
	jsl_store__send(s, n->node.id, &m);
	free(d.page.volumes);
	for (size_t i = 0; i < d.page.n_of_disks; i++)
		free(d.of_disks[i]);
}

static void send_pages(struct jsl_store *s, struct jsl_store_node *n)
{
	const struct jsl_store_subscriber *to = &n->subscriber;

	while (to->active && (jsl_store__is_behind(s, n) || to->lacks_volumes) &&
	       s->error == 0 &&
	       (to->n_pages < JSL_STORE_PAGES_MAX || !JSL_RULE(W1_WINDOW)))
		send_page(s, n,
			  s->session.publisher.seq - to->sent_seq >
					  JSL_STORE_CHANGES_MAX &&
				  JSL_RULE(W1_LOG));
}

void jsl_store__send_all_pages(struct jsl_store *s)
{
	for (size_t i = 0; i < s->session.nodes.by_id.n; i++)
		send_pages(s, jsl_order_at(&s->session.nodes.by_id, i));
}

/* ---- changes ---- */

static void log_change(struct jsl_store_publisher *log, uint64_t number)
{
	log->numbers[++log->seq % JSL_STORE_CHANGES_MAX] = number;
}

static void log_owner(struct jsl_store *s, uint64_t owner)
{
	for (size_t i = 0; i < s->state.versions.n; i++) {
		const struct jsl_state_version *v = jsl_order_at(&s->state.versions, i);

		if (v->meta->owner == owner && v->meta->listed)
			log_change(&s->session.publisher, v->meta->number);
	}
}

void jsl_store__publish(struct jsl_store *s, const struct jsl_state_effect *e)
{
	uint64_t seq = s->session.publisher.seq;

	for (size_t i = 0; i < e->n_touched; i++)
		log_change(&s->session.publisher, e->touched[i]);
	if (e->touched_owner != 0 && JSL_RULE(W1_OWNER))
		log_owner(s, e->touched_owner);
	if (e->has_other_disks)
		jsl_store__disks_changed(s);
	if (e->has_disk)
		jsl_store__disk_changed(s, e->disk);
	if (seq < s->session.publisher.seq || e->has_disk)
		jsl_store__send_all_pages(s);
}

/* The gateway of @w gets its pages before the reply, on the same link. A gateway of 0.2
 * never subscribes. */
bool jsl_store__is_published(const struct jsl_store *s, const struct jsl_store_waiter *w,
			     uint64_t seq)
{
	for (size_t i = 0; i < s->session.nodes.by_id.n; i++) {
		const struct jsl_store_node *n = jsl_order_at(&s->session.nodes.by_id, i);

		if (n->worker || !n->subscriber.active ||
		    (n == w->from && !jsl_store__is_behind(s, n)))
			continue;
		if (n->subscriber.in_pass || n->subscriber.known_seq < seq)
			return false;
	}
	return true;
}

/* ---- messages of subscribers ---- */

void jsl_store__subscribe(struct jsl_store *s, struct jsl_store_node *n, uint64_t edition)
{
	bool has_all =
		edition != 0 && (edition == s->state.edition || !JSL_RULE(W1_EDITION));

	if (n->subscriber.active)
		return;
	n->subscriber.active = true;
	n->subscriber.sent_seq = s->session.publisher.seq;
	send_page(s, n, !has_all);
	send_pages(s, n);
}

void jsl_store__take_known_seq(struct jsl_store *s, struct jsl_store_node *n,
			       uint64_t seq)
{
	struct jsl_store_subscriber *from = &n->subscriber;

	if (from->n_pages == 0)
		return;
	from->n_pages--;
	from->known_seq = jsl_max(from->known_seq, seq);
	send_pages(s, n);
	if (!n->worker)
		jsl_store__wake(s, &s->session.rpcs.for_gateways);
}

/* An older worker would run a function without its volume. */
static bool may_run(const struct jsl_state *st, const struct jsl_store_node *n,
		    const struct jsl_state_version *v)
{
	if (jsl_state_volume_of(st, v->meta->name) != NULL &&
	    (n->format < JSL_STORE_FORMAT_0_5 || !jsl_endpoint_has_hosting(v->owner)))
		return false;
	return jsl_endpoint_has_instances(v) && (n->worker || !JSL_RULE(W1_CODE));
}

void jsl_store__serve_fetch(struct jsl_store *s, const struct jsl_store_node *n,
			    uint64_t number)
{
	const struct jsl_state_version *v = find_listed(&s->state, number);
	Store__Program program = STORE__PROGRAM__INIT;
	jsl_autounref struct jsl_blob *spec = NULL;
	Store__Message m = STORE__MESSAGE__INIT;
	struct jsl_endpoint draft;

	program.number = number;
	if (v != NULL && may_run(&s->state, n, v))
		spec = jsl_grant_instance_spec(
			&s->state, v, jsl_state_settings(&s->state, v->meta->name),
			jsl_endpoint_init(&draft, &s->state, v));
	if (spec != NULL) {
		program.endpoint = &draft.endpoint;
		JSL_STORE_SET(&program, spec, jsl_store_bytes(spec));
	}
	m.program = &program;
	jsl_store__send(s, n->node.id, &m);
}
