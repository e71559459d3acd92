/* SPDX-License-Identifier: BSD-2-Clause */
/* A node's copy of the endpoints; see catalog.h. */

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "app/store/client/catalog.h"
#include "app/store/model/disks.h"
#include "app/store/model/domains.h"
#include "app/store/model/machines.h"
#include "app/store/model/order.h"
#include "base/cleanup.h"
#include "base/map.h"
#include "base/rule.h"
#include "base/util.h"

#define LEASE_US (JSL_STORE_KEYS_LEASE_MS * UINT64_C(1000))

/* Calls the member @fn of each observer that has it. */
#define NOTIFY(c, fn, ...)                                                       \
	jsl_list_foreach (it, &(c)->observers) {                                 \
		const struct jsl_catalog_observer *o =                           \
			jsl_container_of(it, struct jsl_catalog_observer, list); \
                                                                                 \
		if (o->fn != NULL)                                               \
			o->fn(o->arg, ##__VA_ARGS__);                            \
	}

/* The entries whose names have one hash. */
struct bucket {
	struct jsl_map_node by_hash;
	struct jsl_list entries;
};

struct entry {
	Store__Endpoint *endpoint; /* owned */
	struct bucket *bucket;
	struct jsl_list in_bucket;
	uint64_t pass; /* in which it was last sent */
};

struct jsl_catalog {
	struct jsl_catalog_opts opts;
	struct jsl_order by_number;
	struct jsl_map by_hash;
	struct jsl_order by_domain; /* endpoints, by each of their hosts */
	struct jsl_order by_owner;  /* the newest endpoint of each function */
	struct jsl_order held; /* changed endpoints (owned) by number; NULL: it is gone */
	Store__Page *volumes;  /* the last one with volumes (owned), or NULL */
	Store__Machines *machines; /* owned; may be NULL */
	Store__Disks *disks;	   /* likewise */
	struct jsl_list observers;
	uint32_t leader_format; /* the newest that the last leader knew */
	bool subscribed;
	bool in_pass;  /* the leader is sending all endpoints */
	uint64_t pass; /* counts those passes */
	bool has_gap;  /* memory was short for an endpoint of this pass */
	uint64_t edition;
	uint64_t valid_until_us; /* UINT64_MAX: the present leader has sent all */
	uint64_t complete_until_us;
	struct jsl_order wanted; /* the numbers to fetch, as keys */
	uint64_t fetching;	 /* the one that the present leader was asked for, or 0 */
};

/* ---- the table ---- */

static struct jsl_key key_of(const struct jsl_catalog *c, const char *name)
{
	return jsl_key_u64(jsl_store_hash(c->opts.seed, name, strlen(name)));
}

static struct bucket *find_bucket(const struct jsl_catalog *c, const char *name)
{
	struct jsl_map_node *n = jsl_map_get(&c->by_hash, key_of(c, name));

	return n != NULL ? jsl_container_of(n, struct bucket, by_hash) : NULL;
}

static bool qualifies(const Store__Endpoint *e, uint64_t version, const char *alias)
{
	if (alias != NULL)
		return jsl_alias_find(e->aliases, e->n_aliases, alias) != NULL;
	return version == 0 || e->version == version;
}

const Store__Endpoint *jsl_catalog_select(const struct jsl_catalog *c, const char *name,
					  uint64_t version, const char *alias)
{
	const struct bucket *b = find_bucket(c, name);
	const Store__Endpoint *found = NULL;

	if (b == NULL)
		return NULL;
	jsl_list_foreach (it, &b->entries) {
		const Store__Endpoint *e =
			jsl_container_of(it, struct entry, in_bucket)->endpoint;

		if (qualifies(e, version, alias) &&
		    (found == NULL || e->number > found->number) &&
		    strcmp(e->name, name) == 0)
			found = e;
	}
	return found;
}

const Store__Endpoint *jsl_catalog_find(const struct jsl_catalog *c, const char *name,
					uint64_t version)
{
	return jsl_catalog_select(c, name, version, NULL);
}

const Store__Endpoint *jsl_catalog_find_domain(const struct jsl_catalog *c,
					       const char *host)
{
	const struct jsl_order *o = &c->by_domain;
	uint64_t key = jsl_domain_hash(c->opts.seed, host);

	for (size_t i = jsl_order_rank(o, key); jsl_order_key(o, i) == key; i++) {
		const Store__Endpoint *e = jsl_order_at(o, i);

		if (jsl_domains_find(e->domains, host) != NULL)
			return e;
	}
	return NULL;
}

bool jsl_catalog_has_domains(const struct jsl_catalog *c)
{
	return c->by_domain.n > 0;
}

bool jsl_catalog_owns_several(const struct jsl_catalog *c, uint64_t owner)
{
	size_t first = jsl_order_rank(&c->by_owner, owner);

	return jsl_order_key(&c->by_owner, first + 1) == owner;
}

const Store__Endpoint *jsl_catalog_get(const struct jsl_catalog *c, uint64_t number)
{
	const struct entry *entry = jsl_order_get(&c->by_number, number);

	return entry != NULL ? entry->endpoint : NULL;
}

const Store__Endpoint *jsl_catalog_next(const struct jsl_catalog *c, uint64_t number)
{
	size_t rank = jsl_order_rank(&c->by_number, number + 1);

	if (number == UINT64_MAX || rank == c->by_number.n)
		return NULL;
	return ((const struct entry *)jsl_order_at(&c->by_number, rank))->endpoint;
}

/* Finds or makes the bucket for @name. NULL: no memory. */
static struct bucket *make_bucket(struct jsl_catalog *c, const char *name)
{
	struct bucket *b = find_bucket(c, name);

	if (b != NULL)
		return b;
	b = malloc(sizeof(*b));
	if (b == NULL || jsl_map_put(&c->by_hash, key_of(c, name), &b->by_hash) < 0) {
		free(b);
		return NULL;
	}
	jsl_list_init(&b->entries);
	return b;
}

static void collect_bucket(struct jsl_catalog *c, struct bucket *b)
{
	if (!jsl_list_empty(&b->entries))
		return;
	jsl_map_remove(&c->by_hash, &b->by_hash);
	free(b);
}

/* Returns an entry for @e that still lacks its endpoint, or NULL without memory. */
static struct entry *add_entry(struct jsl_catalog *c, const Store__Endpoint *e)
{
	struct bucket *b = make_bucket(c, e->name);
	struct entry *entry;

	if (b == NULL)
		return NULL;
	entry = calloc(1, sizeof(*entry));
	if (entry == NULL || jsl_order_add(&c->by_number, e->number, entry) < 0) {
		free(entry);
		collect_bucket(c, b);
		return NULL;
	}
	entry->bucket = b;
	jsl_list_push_back(&b->entries, &entry->in_bucket);
	return entry;
}

/* Only a pass can close the gap. */
static void note_gap(struct jsl_catalog *c, Store__Endpoint *lost)
{
	jsl_store_release(lost);
	c->has_gap = true;
	c->edition = 0;
}

static void index_endpoint(struct jsl_catalog *c, Store__Endpoint *e)
{
	if (e->newest && e->owner < UINT64_MAX &&
	    jsl_order_add(&c->by_owner, e->owner, e) < 0)
		note_gap(c, NULL);
	for (size_t i = 0; i < jsl_domains_count(e->domains); i++)
		if (jsl_order_add(&c->by_domain,
				  jsl_domain_hash(c->opts.seed, e->domains->of[i]),
				  e) < 0)
			note_gap(c, NULL);
}

static void release_endpoint(struct jsl_catalog *c, Store__Endpoint *e)
{
	if (e == NULL)
		return;
	if (e->newest)
		jsl_order_remove(&c->by_owner, e->owner, e);
	for (size_t i = 0; i < jsl_domains_count(e->domains); i++)
		jsl_order_remove(&c->by_domain,
				 jsl_domain_hash(c->opts.seed, e->domains->of[i]), e);
	jsl_store_release(e);
}

/* Takes @e. The name of a number never changes. */
static void put(struct jsl_catalog *c, Store__Endpoint *e)
{
	uint64_t number = e->number;
	struct entry *entry = jsl_order_get(&c->by_number, number);

	if (entry == NULL && (entry = add_entry(c, e)) == NULL) {
		note_gap(c, e);
		return;
	}
	release_endpoint(c, entry->endpoint);
	index_endpoint(c, e);
	entry->endpoint = e;
	entry->pass = c->pass;
	NOTIFY(c, on_change, number);
}

static void drop(struct jsl_catalog *c, uint64_t number)
{
	struct entry *entry = jsl_order_get(&c->by_number, number);

	if (entry == NULL)
		return;
	jsl_order_remove(&c->by_number, number, entry);
	jsl_list_remove(&entry->in_bucket);
	collect_bucket(c, entry->bucket);
	release_endpoint(c, entry->endpoint);
	free(entry);
	NOTIFY(c, on_change, number);
}

/* Drops the endpoints that the present pass has not had. */
static void sweep(struct jsl_catalog *c)
{
	for (size_t i = c->by_number.n; i-- > 0;) {
		const struct entry *entry = jsl_order_at(&c->by_number, i);

		if (entry->pass != c->pass)
			drop(c, entry->endpoint->number);
	}
}

/* ---- changes that are held back ---- */

/* Takes @e, which is NULL if the endpoint is gone. It replaces an earlier change. */
static void hold(struct jsl_catalog *c, uint64_t number, Store__Endpoint *e)
{
	Store__Endpoint *earlier = jsl_order_get(&c->held, number);

	jsl_order_remove(&c->held, number, earlier);
	jsl_store_release(earlier);
	if (number == 0 || number > INT64_MAX)
		jsl_store_release(e);
	else if (jsl_order_add(&c->held, number, e) < 0)
		note_gap(c, e);
}

/* New versions come first, so that no observer takes their function for deleted. */
static void apply_held(struct jsl_catalog *c)
{
	for (size_t i = 0; i < c->held.n; i++)
		if (jsl_order_at(&c->held, i) != NULL)
			put(c, jsl_order_at(&c->held, i));
	for (size_t i = 0; i < c->held.n; i++)
		if (jsl_order_at(&c->held, i) == NULL)
			drop(c, jsl_order_key(&c->held, i));
	jsl_order_deinit(&c->held);
}

static void discard_held(struct jsl_catalog *c)
{
	for (size_t i = 0; i < c->held.n; i++)
		jsl_store_release(jsl_order_at(&c->held, i));
	jsl_order_deinit(&c->held);
}

static void forget_all(struct jsl_catalog *c)
{
	discard_held(c);
	c->edition = c->valid_until_us = 0;
	jsl_store_release(jsl_steal(&c->volumes));
	c->pass++;
	sweep(c);
}

/* ---- code ---- */

static bool send(struct jsl_catalog *c, const Store__Message *m)
{
	jsl_autounref struct jsl_blob *data = jsl_store_pack(&m->base);

	if (data != NULL)
		c->opts.send(c->opts.arg, data);
	return data != NULL;
}

/* Without memory, the next message from the leader causes another try. */
static void fetch_next(struct jsl_catalog *c)
{
	Store__Message m = STORE__MESSAGE__INIT;

	if (!c->subscribed || c->fetching != 0 || c->wanted.n == 0)
		return;
	JSL_STORE_SET(&m, fetch, jsl_order_key(&c->wanted, 0));
	if (send(c, &m))
		c->fetching = m.fetch;
}

int jsl_catalog_fetch(struct jsl_catalog *c, uint64_t number)
{
	if (number == 0 || number > INT64_MAX)
		return -EINVAL;
	if (jsl_order_get(&c->wanted, number) == NULL &&
	    jsl_order_add(&c->wanted, number, c) < 0)
		return -ENOMEM;
	fetch_next(c);
	return 0;
}

static void take_program(struct jsl_catalog *c, const Store__Program *p)
{
	jsl_autounref struct jsl_blob *payload = NULL;

	if (c->fetching == 0 || p->number != c->fetching)
		return;
	c->fetching = 0;
	if (p->endpoint != NULL &&
	    (payload = jsl_blob_new(p->spec.data, p->spec.len)) == NULL)
		return;
	jsl_order_remove(&c->wanted, p->number, c);
	NOTIFY(c, on_code, p->number, p->endpoint, payload);
}

/* ---- candidates ---- */

static void take_candidate(struct jsl_catalog *c, const Store__Candidate *candidate)
{
	NOTIFY(c, on_candidate, candidate);
}

void jsl_catalog_report(struct jsl_catalog *c, Store__CandidateReport *report)
{
	Store__Message m = STORE__MESSAGE__INIT;

	m.candidate_report = report;
	if (c->subscribed)
		(void)send(c, &m);
}

/* ---- the leader ---- */

static void lose_leader(struct jsl_catalog *c, uint64_t now_us)
{
	if (c->valid_until_us == UINT64_MAX && JSL_RULE(W1_VALID))
		c->valid_until_us = now_us + JSL_CATALOG_VALID_US;
	c->subscribed = c->in_pass = false;
	discard_held(c);
	c->complete_until_us = 0;
	if (JSL_RULE(W1_FETCH))
		c->fetching = 0;
	NOTIFY(c, on_leader_lost);
}

static void take_welcome(struct jsl_catalog *c, uint64_t now_us,
			 const Store__Welcome *welcome)
{
	Store__Message m = STORE__MESSAGE__INIT;

	lose_leader(c, now_us);
	/* Another release may derive other endpoints from the same edition. */
	if (welcome->format != c->leader_format)
		c->edition = 0;
	c->leader_format = welcome->format;
	JSL_STORE_SET(&m, subscribe, c->edition);
	JSL_STORE_SET(&m, format, JSL_STORE_FORMAT);
	if (welcome->has_format)
		c->subscribed = send(c, &m);
	else
		forget_all(c); /* a leader of 0.2 would not report changes */
}

static void complete(struct jsl_catalog *c, uint64_t edition)
{
	c->valid_until_us = UINT64_MAX;
	apply_held(c);
	if (c->in_pass && JSL_RULE(W1_SWEEP))
		sweep(c);
	c->in_pass = false;
	c->edition = c->has_gap ? 0 : edition;
	if (!c->has_gap)
		NOTIFY(c, on_complete);
}

static void take_page(struct jsl_catalog *c, Store__Message *from)
{
	Store__Page *page = from->page;
	Store__Message m = STORE__MESSAGE__INIT;

	if (page->begins) {
		discard_held(c);
		c->pass++;
		c->in_pass = true;
		c->has_gap = false;
	}
	for (size_t i = 0; i < page->n_endpoints; i++) {
		Store__Endpoint *e = jsl_steal(&page->endpoints[i]);

		hold(c, e->number, e);
	}
	for (size_t i = 0; i < page->n_gone; i++)
		hold(c, page->gone[i], NULL);
	if (page->has_edition && page->volumes != NULL) {
		jsl_store_release(c->volumes);
		c->volumes = jsl_steal(&from->page);
	}
	if (page->has_edition)
		complete(c, page->edition);
	else if (!JSL_RULE(S29_WHOLE))
		apply_held(c);
	JSL_STORE_SET(&m, known_seq, page->seq);
	(void)send(c, &m);
}

static void take_machines(struct jsl_catalog *c, Store__Message *m)
{
	if (m->machines != NULL ? !jsl_machines_are_sound(m->machines)
				: m->welcome == NULL || c->machines == NULL)
		return;
	jsl_store_release(c->machines);
	c->machines = jsl_steal(&m->machines);
	NOTIFY(c, on_machines);
}

static void take_disks(struct jsl_catalog *c, Store__Message *m)
{
	if (m->disks == NULL && (m->welcome == NULL || c->disks == NULL))
		return;
	for (size_t i = 0; m->disks != NULL && i < m->disks->n_of; i++)
		if (!jsl_disk_is_sound(m->disks->of[i]->disk))
			return;
	jsl_store_release(c->disks);
	c->disks = jsl_steal(&m->disks);
	NOTIFY(c, on_disks);
}

static void take_lease(struct jsl_catalog *c, const Store__DiskLease *lease)
{
	NOTIFY(c, on_disk_lease, lease);
}

void jsl_catalog_take(struct jsl_catalog *c, uint64_t now_us, Store__Message *m)
{
	take_machines(c, m);
	take_disks(c, m);
	if (m->welcome != NULL)
		take_welcome(c, now_us, m->welcome);
	else if (m->page != NULL && c->subscribed)
		take_page(c, m);
	else if (m->program != NULL)
		take_program(c, m->program);
	else if (m->candidate != NULL)
		take_candidate(c, m->candidate);
	else if (m->disk_lease != NULL)
		take_lease(c, m->disk_lease);
	else if (m->has_probe && (!m->behind || !JSL_RULE(W1_BEHIND)))
		c->complete_until_us = jsl_min(m->probe, now_us) + LEASE_US;
	fetch_next(c);
}

void jsl_catalog_event(struct jsl_catalog *c, uint64_t now_us,
		       enum jsl_service_event_type type)
{
	if (type == JSL_SERVICE_LEADER_LOST || type == JSL_SERVICE_NEW_HISTORY)
		lose_leader(c, now_us);
	if (type != JSL_SERVICE_NEW_HISTORY || !JSL_RULE(W1_HISTORY))
		return;
	forget_all(c);
	NOTIFY(c, on_new_history);
}

uint64_t jsl_catalog_age_us(const struct jsl_catalog *c, uint64_t now_us)
{
	if (c->valid_until_us == 0)
		return UINT64_MAX;
	return now_us - jsl_min(now_us, c->valid_until_us - JSL_CATALOG_VALID_US);
}

bool jsl_catalog_is_valid(const struct jsl_catalog *c, uint64_t now_us)
{
	return now_us < c->valid_until_us;
}

uint64_t jsl_catalog_edition(const struct jsl_catalog *c)
{
	return c->edition;
}

const Store__DiskVolumes *jsl_catalog_volumes(const struct jsl_catalog *c)
{
	return c->volumes != NULL ? c->volumes->volumes : NULL;
}

const Store__DiskVolumes *jsl_catalog_disk_volumes(const struct jsl_catalog *c,
						   uint64_t disk, uint64_t epoch)
{
	for (size_t i = 0; c->volumes != NULL && i < c->volumes->n_of_disks; i++) {
		const Store__DiskVolumes *list = c->volumes->of_disks[i];

		if (list->disk == disk && list->epoch == epoch)
			return list;
	}
	return NULL;
}

const Store__Disks *jsl_catalog_disks(const struct jsl_catalog *c)
{
	return c->disks;
}

const Store__Machines *jsl_catalog_machines(const struct jsl_catalog *c)
{
	return c->machines;
}

bool jsl_catalog_is_complete(const struct jsl_catalog *c, uint64_t now_us)
{
	return now_us < c->complete_until_us && !c->has_gap;
}

/* ---- the object ---- */

void jsl_catalog_observe(struct jsl_catalog *c, struct jsl_catalog_observer *o)
{
	jsl_list_push_back(&c->observers, &o->list);
}

void jsl_catalog_unobserve(struct jsl_catalog_observer *o)
{
	jsl_list_remove(&o->list);
}

struct jsl_catalog *jsl_catalog_new(const struct jsl_catalog_opts *opts)
{
	struct jsl_catalog *c = calloc(1, sizeof(*c));

	if (c == NULL)
		return NULL;
	c->opts = *opts;
	jsl_map_init(&c->by_hash, opts->seed);
	jsl_list_init(&c->observers);
	return c;
}

void jsl_catalog_free(struct jsl_catalog *c)
{
	if (c == NULL)
		return;
	jsl_list_init(&c->observers);
	forget_all(c);
	jsl_store_release(c->machines);
	jsl_store_release(c->disks);
	jsl_order_deinit(&c->by_number);
	jsl_order_deinit(&c->by_domain);
	jsl_order_deinit(&c->by_owner);
	jsl_order_deinit(&c->wanted);
	jsl_map_deinit(&c->by_hash);
	free(c);
}
