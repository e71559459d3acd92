/* SPDX-License-Identifier: BSD-2-Clause */
/* The listed files of the state; see listings.h. */

#include <assert.h>
#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include <jsl/err.h>

#include "app/store/objects/api_keys.h"
#include "app/store/objects/listings.h"
#include "base/rule.h"
#include "base/util.h"

#define SIZE_MAX_BYTES (UINT64_C(1) << 40) /* so that no sum overflows */

#define listing_of(it, member) jsl_container_of(it, struct jsl_state_listing, member)

Store__Listing jsl_state_listing_message(const struct jsl_state_listing *l)
{
	Store__Listing m = STORE__LISTING__INIT;

	m.owner = l->owner->key->number;
	m.sha256 = (ProtobufCBinaryData){JSL_FILES_HASH_LEN, l->file->sha256};
	m.size = l->file->size;
	m.keep_until_at = l->keep_until_at;
	m.has_dropped = m.dropped = l->dropped;
	return m;
}

/* ---- phases ---- */

static void set_phase(struct jsl_state *st, struct jsl_state_listing *l,
		      enum jsl_state_phase phase)
{
	l->phase = phase;
	jsl_list_remove(&l->in_phase);
	jsl_list_push_back(&st->listings.phases[phase], &l->in_phase);
}

/* Makes @l used, or idle since @at. */
static void place(struct jsl_state *st, struct jsl_state_listing *l, uint64_t at)
{
	bool used = (l->n_holds > 0 && JSL_RULE(F4_HELD)) ||
		    (l->n_pins > 0 && JSL_RULE(F4_PINNED));

	l->idle_at = at;
	set_phase(st, l, used ? JSL_STATE_USED : JSL_STATE_IDLE);
}

static bool is_evictable(const struct jsl_state_listing *l)
{
	return l->dropped && l->n_holds == 0;
}

/* Call this after each change of the holds, the pins or `dropped`. */
static void count_evictable(struct jsl_state *st, struct jsl_state_listing *l)
{
	struct jsl_state_listings *all = &st->listings;
	int sign = is_evictable(l) - !jsl_list_empty(&l->in_evictable);

	all->n_changes += is_evictable(l);
	if (sign == 0)
		return;
	jsl_files_count(&all->evictable_usage, l->file->size, sign);
	jsl_files_count(&l->owner->evictable, l->file->size, sign);
	jsl_list_remove(&l->in_evictable);
	if (sign > 0)
		jsl_list_push_back(&all->evictable, &l->in_evictable);
}

static void set_dropped(struct jsl_state *st, struct jsl_state_listing *l, bool dropped)
{
	l->dropped = dropped && l->keep_until_at != JSL_STATE_NOT_ITS_OWN;
	count_evictable(st, l);
}

static void note_use(struct jsl_state *st, struct jsl_state_listing *l, uint64_t at)
{
	count_evictable(st, l);
	if (l->phase == JSL_STATE_USED || l->phase == JSL_STATE_IDLE)
		place(st, l, at);
}

struct jsl_state_listing *jsl_state_first_listing(const struct jsl_state *st,
						  enum jsl_state_phase phase)
{
	struct jsl_list *it = jsl_list_first(&st->listings.phases[phase]);

	return it != NULL ? listing_of(it, in_phase) : NULL;
}

void jsl_state_age_listings(struct jsl_state *st, uint64_t at)
{
	struct jsl_state_listing *l;

	while ((l = jsl_state_first_listing(st, JSL_STATE_FRESH)) != NULL &&
	       l->keep_until_at <= at)
		place(st, l, l->keep_until_at);
}

void jsl_state_begin_unlisting(struct jsl_state *st, struct jsl_state_listing *l)
{
	set_phase(st, l, JSL_STATE_UNLISTING);
}

void jsl_state_end_unlisting(struct jsl_state *st)
{
	struct jsl_state_listing *l;

	while ((l = jsl_state_first_listing(st, JSL_STATE_UNLISTING)) != NULL)
		place(st, l, st->now_at);
}

/* ---- adding and removing ---- */

static bool is_lent(const struct jsl_state_listing *l)
{
	return l->n_lent == l->n_holds &&
	       (l->n_holds > 0 || l->keep_until_at == JSL_STATE_NOT_ITS_OWN);
}

/* Call this with -1 before each change of the facts of is_lent(), and with 1 after it. */
static void count_lent(const struct jsl_state_listing *l, int sign)
{
	if (is_lent(l))
		jsl_files_count(&l->owner->lent_files, l->file->size, sign);
}

static struct jsl_state_file *add_file(struct jsl_state *st, const uint8_t *sha256,
				       uint64_t size)
{
	struct jsl_state_file *f = calloc(1, sizeof(*f));

	if (f == NULL ||
	    jsl_map_put(&st->listings.files, jsl_files_key(st->seed, 0, sha256),
			&f->by_hash) < 0) {
		free(f);
		return NULL;
	}
	memcpy(f->sha256, sha256, sizeof(f->sha256));
	f->size = size;
	return f;
}

static struct jsl_state_listing *add(struct jsl_state *st, struct jsl_state_owner *owner,
				     struct jsl_state_file *f)
{
	struct jsl_state_listings *all = &st->listings;
	struct jsl_key key = jsl_files_key(st->seed, owner->key->number, f->sha256);
	struct jsl_state_listing *l = calloc(1, sizeof(*l));

	if (l == NULL || jsl_map_put(&all->by_hash, key, &l->by_hash) < 0) {
		free(l);
		return NULL;
	}
	l->file = f;
	l->owner = owner;
	jsl_list_push_back(&all->by_upload, &l->by_upload);
	jsl_list_init(&l->in_phase);
	jsl_list_init(&l->in_evictable);
	l->listed_at = st->now_at;
	place(st, l, st->now_at);
	f->n_listings++;
	jsl_files_count(&all->usage, f->size, 1);
	jsl_files_count(&owner->files, f->size, 1);
	count_lent(l, 1);
	all->last_number++;
	all->n_changes++;
	if (all->observer != NULL)
		all->observer(all->arg, l, true);
	return l;
}

int jsl_state_list_file(struct jsl_state *st, struct jsl_state_owner *owner,
			const uint8_t *sha256, uint64_t size, uint64_t keep_until_at,
			struct jsl_state_listing **ret_listing)
{
	struct jsl_state_listing *l = jsl_state_listing(st, owner->key->number, sha256);
	struct jsl_state_file *f = jsl_state_file(st, sha256);

	if (f != NULL && f->size != size)
		return JSL_E_CORRUPT;
	if ((f == NULL && (f = add_file(st, sha256, size)) == NULL) ||
	    (l == NULL && (l = add(st, owner, f)) == NULL))
		return -ENOMEM;
	if (keep_until_at > l->keep_until_at) {
		count_lent(l, -1);
		l->keep_until_at = keep_until_at;
		count_lent(l, 1);
		set_dropped(st, l, false);
		jsl_list_remove(&l->by_upload);
		jsl_list_push_back(&st->listings.by_upload, &l->by_upload);
		if (keep_until_at > st->now_at)
			set_phase(st, l, JSL_STATE_FRESH);
	}
	*ret_listing = l;
	return 0;
}

int jsl_state_add_listing(struct jsl_state *st, const Store__Listing *m,
			  struct jsl_state_listing **ret_listing)
{
	struct jsl_state_owner *owner = jsl_order_get(&st->owners, m->owner);
	int r;

	if (owner == NULL || m->sha256.len != JSL_FILES_HASH_LEN ||
	    m->size > SIZE_MAX_BYTES || m->keep_until_at > st->now_at + JSL_FILES_HOUR_MS)
		return JSL_E_CORRUPT;
	r = jsl_state_list_file(st, owner, m->sha256.data, m->size, m->keep_until_at,
				ret_listing);
	if (r == 0 && m->dropped)
		set_dropped(st, *ret_listing, true);
	return r;
}

static void free_if_unlisted(struct jsl_state_listing *l)
{
	if (l->phase != JSL_STATE_UNLISTED || l->n_pins > 0)
		return;
	jsl_list_remove(&l->in_phase);
	free(l);
}

/* Applying must not depend on pins, which only the leader has. */
static void remove_listing(struct jsl_state *st, struct jsl_state_listing *l)
{
	struct jsl_state_listings *all = &st->listings;
	struct jsl_state_file *f = l->file;

	if (all->observer != NULL)
		all->observer(all->arg, l, false);
	set_dropped(st, l, false);
	jsl_map_remove(&all->by_hash, &l->by_hash);
	jsl_list_remove(&l->by_upload);
	jsl_files_count(&all->usage, f->size, -1);
	jsl_files_count(&l->owner->files, f->size, -1);
	count_lent(l, -1);
	jsl_state_collect_owner(st, l->owner);
	if (--f->n_listings == 0) {
		jsl_map_remove(&all->files, &f->by_hash);
		free(f);
	}
	l->file = NULL;
	l->owner = NULL;
	set_phase(st, l, JSL_STATE_UNLISTED);
	free_if_unlisted(l);
}

/* The leader's choice does not hold for a later upload, even if that was dropped too. */
static bool is_evicted_by(const struct jsl_state_listing *l, const Store__Listing *m)
{
	return l->dropped && l->keep_until_at == m->keep_until_at;
}

int jsl_state_remove_listing(struct jsl_state *st, const Store__Listing *m)
{
	struct jsl_state_listing *l;

	if (m->sha256.len != JSL_FILES_HASH_LEN)
		return JSL_E_CORRUPT;
	l = jsl_state_listing(st, m->owner, m->sha256.data);
	if (l == NULL)
		return 0;
	if ((l->n_holds == 0 || !JSL_RULE(F4_HELD) || !JSL_RULE(F4_APPLY)) &&
	    (l->keep_until_at <= st->now_at || is_evicted_by(l, m) ||
	     !JSL_RULE(F4_RENEWED)))
		remove_listing(st, l);
	else if (l->phase == JSL_STATE_UNLISTING)
		place(st, l, st->now_at);
	return 0;
}

/* ---- holds and pins ---- */

static void set_holds(struct jsl_state_listing *l, size_t n_holds, size_t n_lent)
{
	assert(n_lent <= n_holds);
	count_lent(l, -1);
	l->n_holds = n_holds;
	l->n_lent = n_lent;
	count_lent(l, 1);
}

void jsl_state_lend_file(struct jsl_state_listing *l, int sign)
{
	set_holds(l, l->n_holds, l->n_lent + (size_t)sign);
}

void jsl_state_hold_file(struct jsl_state *st, struct jsl_state_listing *l)
{
	set_holds(l, l->n_holds + 1, l->n_lent);
	note_use(st, l, st->now_at);
}

void jsl_state_release_file(struct jsl_state *st, struct jsl_state_listing *l)
{
	assert(l->n_holds > 0);
	set_holds(l, l->n_holds - 1, l->n_lent);
	note_use(st, l, st->now_at);
}

/* S17: a voter of 0.3 would skip the UNLIST of an eviction. */
void jsl_state_drop_file(struct jsl_state *st, struct jsl_state_listing *l)
{
	if (st->format >= JSL_STORE_FORMAT_0_4)
		set_dropped(st, l, true);
}

void jsl_state_pin_file(struct jsl_state *st, struct jsl_state_listing *l)
{
	l->n_pins++;
	note_use(st, l, st->now_at);
}

void jsl_state_unpin_file(struct jsl_state *st, struct jsl_state_listing *l, uint64_t at)
{
	assert(l->n_pins > 0);
	l->n_pins--;
	note_use(st, l, at);
	free_if_unlisted(l);
}

/* ---- commands ---- */

static int list_file(struct jsl_state *st, Store__Command *c, struct jsl_state_effect *e)
{
	const Store__Listing *m = c->n_listings == 1 ? c->listings[0] : NULL;
	const struct jsl_state_file *f;

	if (m == NULL || m->sha256.len != JSL_FILES_HASH_LEN)
		return JSL_E_CORRUPT;
	if (!jsl_state_may_act(st, m->owner))
		return jsl_command_refuse(e, STORE__CODE__NO_KEY);
	f = jsl_state_file(st, m->sha256.data);
	if (f != NULL && f->size != m->size)
		return jsl_command_refuse(e, STORE__CODE__NO_FILE);
	return jsl_state_add_listing(st, m, &e->listing);
}

static int unlist_files(struct jsl_state *st, Store__Command *c,
			struct jsl_state_effect *e)
{
	int r = 0;

	(void)e;
	for (size_t i = 0; r == 0 && i < c->n_listings; i++)
		r = jsl_state_remove_listing(st, c->listings[i]);
	return r;
}

/* ---- snapshots ---- */

static bool save(const struct jsl_state *st, Store__Snapshot *head,
		 struct jsl_state_snapshot *s)
{
	head->has_listings = head->has_last_listing = st->listings.last_number != 0;
	head->listings = st->listings.usage.files;
	head->last_listing = st->listings.last_number;
	jsl_list_foreach (it, &st->listings.by_upload) {
		Store__Listing m = jsl_state_listing_message(
			jsl_container_of(it, struct jsl_state_listing, by_upload));

		if (!jsl_snapshot_put_message(s, &m.base))
			return false;
	}
	return true;
}

static int load(struct jsl_state *st, const Store__Snapshot *head,
		ProtobufCBinaryData *rest)
{
	int r = head->last_listing > INT64_MAX || head->listings > head->last_listing
			? JSL_E_CORRUPT
			: 0;

	for (uint64_t i = 0; r == 0 && i < head->listings; i++) {
		jsl_autorelease Store__Listing *m = jsl_snapshot_take_message(
			rest, &store__listing__descriptor, NULL);
		struct jsl_state_listing *l;

		r = m != NULL ? jsl_state_add_listing(st, m, &l) : JSL_E_CORRUPT;
	}
	st->listings.last_number = head->last_listing;
	return r;
}

/* ---- the table ---- */

static int init(struct jsl_state *st)
{
	struct jsl_state_listings *all = &st->listings;

	jsl_map_init(&all->files, st->seed);
	jsl_map_init(&all->by_hash, st->seed);
	jsl_list_init(&all->by_upload);
	jsl_list_init(&all->evictable);
	for (size_t i = 0; i < JSL_STATE_PHASES; i++)
		jsl_list_init(&all->phases[i]);
	return 0;
}

static void deinit(struct jsl_state *st)
{
	jsl_map_free_all(&st->listings.files);
	jsl_map_free_all(&st->listings.by_hash);
}

static void expire(struct jsl_state *st)
{
	jsl_state_age_listings(st, st->now_at);
}

static uint64_t total_cost(const struct jsl_state *st)
{
	return st->listings.by_hash.count * JSL_STATE_LISTING_COST;
}

static void check(const struct jsl_state *st)
{
	const struct jsl_state_listings *all = &st->listings;
	struct jsl_files_usage sum = {0}, owned = {0};
	size_t n_listings = 0, n_lent = 0, n_evictable = 0;

	jsl_list_foreach (it, &all->by_upload) {
		const struct jsl_state_listing *l = listing_of(it, by_upload);

		assert(l->phase != JSL_STATE_UNLISTED);
		assert(l->phase != JSL_STATE_USED || l->n_holds + l->n_pins > 0);
		jsl_files_count(&sum, l->file->size, 1);
		n_lent += is_lent(l);
		n_evictable += is_evictable(l);
	}
	jsl_map_foreach (it, &all->files)
		n_listings +=
			jsl_container_of(it, struct jsl_state_file, by_hash)->n_listings;
	for (size_t i = 0; i < st->owners.n; i++) {
		const struct jsl_state_owner *owner = jsl_order_at(&st->owners, i);

		owned = jsl_files_sum(owned, owner->files);
		n_lent -= owner->lent_files.files;
	}
	assert(n_lent == 0 && n_evictable == all->evictable_usage.files);
	assert(sum.files == all->usage.files && sum.bytes == all->usage.bytes);
	assert(sum.files == owned.files && sum.bytes == owned.bytes);
	assert(sum.files == n_listings && sum.files == all->by_hash.count);
}

static const struct jsl_command_type commands[] = {
	{JSL_STORE_COMMAND(FILE), JSL_STORE_FORMAT_0_3, list_file},
	{JSL_STORE_COMMAND(UNLIST), JSL_STORE_FORMAT_0_3, unlist_files},
};

const struct jsl_object_kind jsl_listing_kind = {
	.commands = commands,
	.n_commands = JSL_COUNT(commands),
	.init = init,
	.deinit = deinit,
	.expire = expire,
	.save = save,
	.load = load,
	.cost = total_cost,
	.check = check,
};
