/* SPDX-License-Identifier: BSD-2-Clause */
/* The store's side of the keeper and the registrar; see files.h. */

#include "app/store/leader/store_int.h"
#include "app/store/objects/listings.h"

#define UNLIST_MAX 256 /* listings of one command */

struct jsl_files_usage jsl_store__own_files(const struct jsl_store *s,
					    const struct jsl_state_owner *owner)
{
	return jsl_files_discount(&s->opts.files, jsl_state_charged_files(owner),
				  owner->evictable);
}

struct jsl_files_usage jsl_store__all_files(const struct jsl_store *s)
{
	return jsl_files_discount(&s->opts.files, s->state.listings.usage,
				  s->state.listings.evictable_usage);
}

/* ---- the keeper ---- */

static void send_for_keeper(void *arg, const Store__FromKeeper *from)
{
	Store__Message m = STORE__MESSAGE__INIT;

	m.from_keeper = (Store__FromKeeper *)from;
	jsl_store__send_to_leader(arg, &m);
}

static bool owns(void *arg, uint64_t owner, const uint8_t *sha256)
{
	const struct jsl_store *s = arg;

	return jsl_state_listing(&s->state, owner, sha256) != NULL;
}

static void usage(void *arg, uint64_t number, struct jsl_files_usage *ret_own,
		  struct jsl_files_usage *ret_all)
{
	const struct jsl_store *s = arg;
	const struct jsl_state_owner *owner = jsl_order_get(&s->state.owners, number);

	*ret_own = owner != NULL ? jsl_store__own_files(s, owner)
				 : (struct jsl_files_usage){0};
	*ret_all = jsl_store__all_files(s);
}

struct jsl_keeper *jsl_store__keeper_new(struct jsl_store *s)
{
	return jsl_keeper_new(&(struct jsl_keeper_opts){
		.bounds = s->opts.files,
		.accepted_loss = s->opts.accepted_loss,
		.seed = s->opts.seed,
		.send = send_for_keeper,
		.owns = owns,
		.usage = usage,
		.arg = s,
	});
}

static void on_listing(void *arg, const struct jsl_state_listing *l, bool added)
{
	struct jsl_store *s = arg;
	const struct jsl_state_file *f = l->file;

	if (added) {
		jsl_keeper_list(s->keeper, s->time.now_us, l->owner->key->number,
				f->sha256, f->size);
		jsl_keeper_set_through(s->keeper, s->state.listings.last_number);
	} else if (f->n_listings == 1 || !JSL_RULE(F4_SHARED)) {
		jsl_keeper_unlist(s->keeper, s->time.now_us, f->sha256);
		if (l->dropped && l->keep_until_at > s->state.now_at)
			jsl_keeper_evict(s->keeper, f->sha256);
		if (s->session.number != 0)
			jsl_registrar_unlist(&s->session.files.registrar, f->sha256);
	}
}

/* Without this, @account would pay for the file for an hour (F1). */
static void on_collected(void *arg, uint64_t account, const struct jsl_state_file *f)
{
	struct jsl_store *s = arg;

	jsl_keeper_list(s->keeper, s->time.now_us, account, f->sha256, f->size);
}

void jsl_store__observe_files(struct jsl_store *s)
{
	struct jsl_state_listings *all = &s->state.listings;

	jsl_keeper_unlist_all(s->keeper, s->time.now_us);
	jsl_list_foreach (it, &all->by_upload)
		on_listing(s, jsl_container_of(it, struct jsl_state_listing, by_upload),
			   true);
	jsl_keeper_set_through(s->keeper, all->last_number);
	all->observer = on_listing;
	all->on_collected = on_collected;
	all->arg = s;
}

/* ---- the registrar ---- */

static void send_for_registrar(void *arg, uint64_t id, const Store__ToKeeper *to)
{
	Store__Message m = STORE__MESSAGE__INIT;

	m.to_keeper = (Store__ToKeeper *)to;
	jsl_store__send(arg, id, &m);
}

static bool is_listed(void *arg, const uint8_t *sha256)
{
	const struct jsl_store *s = arg;

	return jsl_state_file(&s->state, sha256) != NULL;
}

static void on_answer(void *arg, struct jsl_files_question *q)
{
	struct jsl_store *s = arg;

	if (q->is_output)
		s->session.files.has_news = true;
	else
		jsl_store__park(jsl_container_of(q, struct jsl_store_waiter, question),
				&s->session.rpcs.woken);
}

void jsl_store__files_open(struct jsl_store *s)
{
	struct jsl_store_files *f = &s->session.files;
	struct jsl_registrar_opts opts = {
		.bounds = s->opts.files,
		.seed = s->opts.seed,
		.first_round = s->time.now_us + (s->outbox.epoch << 48),
		.send = send_for_registrar,
		.is_listed = is_listed,
		.answered = on_answer,
		.arg = s,
	};

	jsl_registrar_init(&f->registrar, &opts);
	jsl_list_init(&f->for_answers);
	jsl_list_init(&f->for_unlist);
	jsl_list_init(&f->outputs);
	f->kept_at = JSL_RULE(F4_SESSION) ? jsl_store__now(s) : 0;
}

void jsl_store__files_close(struct jsl_store *s)
{
	jsl_registrar_deinit(&s->session.files.registrar);
}

void jsl_store__files_link(struct jsl_store *s, uint64_t id, bool up)
{
	struct jsl_registrar *r = &s->session.files.registrar;

	if (up)
		jsl_registrar_link_up(r, id, s->state.listings.last_number);
	else
		(void)jsl_store__ok(s, jsl_registrar_link_down(r, s->time.now_us, id));
}

/* A fence passes the outbox, so it comes after each FILE that this leader has decided.
 * A removed voter would never apply its fence, and would ask again and again. */
void jsl_store__from_keeper(struct jsl_store *s, uint64_t from,
			    const Store__FromKeeper *m)
{
	struct jsl_registrar *r = &s->session.files.registrar;
	Store__Command c = STORE__COMMAND__INIT;

	(void)jsl_store__ok(s, jsl_registrar_take(r, from, m));
	if (!m->has_fence || !jsl_registrar_is_current(r, from, m) ||
	    s->outbox.bytes > JSL_STORE_BACKLOG_MAX)
		return;
	c.kind = STORE__COMMAND__KIND__TIME;
	JSL_STORE_SET(&c, fence, m->fence);
	jsl_store__append(s, &c, NULL);
}

/* ---- changes of the voters (F3) ---- */

void jsl_store__files_set_voters(struct jsl_store *s, const struct jsl_service_voters *v)
{
	struct jsl_store_files *f = &s->session.files;

	if (!jsl_store__ok(s, jsl_registrar_set_voters(&f->registrar, s->time.now_us, v)))
		return;
	for (size_t i = 0; i < s->session.nodes.by_id.n; i++)
		jsl_store__files_link(s, jsl_order_key(&s->session.nodes.by_id, i), true);
	jsl_store__wake(s, &f->for_answers);
	f->has_news = true;
	f->change = (struct jsl_store_change){.number = v->change,
					      .ticket = s->outbox.last_file_ticket,
					      .last_listing = UINT64_MAX,
					      .is_open = v->n_next > 0};
}

/* Without files the leader waits for no report, because voters of 0.2 send none. */
static void check_change(struct jsl_store *s)
{
	struct jsl_store_files *f = &s->session.files;
	struct jsl_store_change *c = &f->change;

	if (!c->is_open || (c->ticket > s->outbox.done_ticket && JSL_RULE(F3_OUTBOX)))
		return;
	if (c->last_listing == UINT64_MAX)
		c->last_listing = s->state.listings.last_number;
	if (s->state.listings.usage.files > 0 && JSL_RULE(F3) &&
	    !jsl_registrar_may_change(&f->registrar, s->time.now_us, c->last_listing))
		return;
	c->is_open = false;
	s->opts.io->approve_change(s->opts.arg, s->session.number, c->number);
}

/* ---- unlisting (F4) ---- */

struct jsl_state_listing *jsl_store__listing(const struct jsl_store *s, uint64_t owner,
					     const uint8_t *sha256)
{
	struct jsl_state_listing *l = jsl_state_listing(&s->state, owner, sha256);

	return l != NULL && l->phase != JSL_STATE_UNLISTING ? l : NULL;
}

void jsl_store__pin_file(struct jsl_store *s, struct jsl_state_listing *l)
{
	jsl_state_pin_file(&s->state, l);
}

void jsl_store__unpin_file(struct jsl_store *s, struct jsl_state_listing *l)
{
	jsl_state_unpin_file(&s->state, l, jsl_store__now(s));
}

/* When the leader may unlist a file that is idle since @idle_at. */
static uint64_t unlist_at(const struct jsl_store *s, uint64_t idle_at)
{
	return jsl_max(idle_at, s->session.files.kept_at) +
	       jsl_files_minutes(&s->opts.files, 1) / 1000;
}

/* One UNLIST is in the outbox at a time. */
static bool may_unlist(const struct jsl_store *s)
{
	return !jsl_store__is_unlisting(&s->state) &&
	       (s->session.rpcs.n_keeping == 0 || !JSL_RULE(S18_KEEP));
}

static uint64_t unlist_due(const struct jsl_store *s)
{
	const struct jsl_state_listing *l =
		jsl_state_first_listing(&s->state, JSL_STATE_IDLE);

	if (l == NULL || !may_unlist(s) || !JSL_RULE(F4_UNLIST))
		return UINT64_MAX;
	return unlist_at(s, l->idle_at);
}

/* Appends the command for the listings that are in the phase UNLISTING. */
static void append_unlist(struct jsl_store *s)
{
	Store__Listing each[UNLIST_MAX], *list[UNLIST_MAX];
	Store__Command c = STORE__COMMAND__INIT;

	c.kind = STORE__COMMAND__KIND__UNLIST;
	c.listings = list;
	jsl_list_foreach (it, &s->state.listings.phases[JSL_STATE_UNLISTING]) {
		each[c.n_listings] = jsl_state_listing_message(
			jsl_container_of(it, struct jsl_state_listing, in_phase));
		list[c.n_listings] = &each[c.n_listings];
		c.n_listings++;
	}
	jsl_store__append(s, &c, NULL);
}

static void unlist_idle(struct jsl_store *s)
{
	for (size_t n = 0; n < UNLIST_MAX; n++) {
		struct jsl_state_listing *l =
			jsl_state_first_listing(&s->state, JSL_STATE_IDLE);

		if (l == NULL || unlist_at(s, l->idle_at) > jsl_store__now(s))
			break;
		jsl_state_begin_unlisting(&s->state, l);
	}
	append_unlist(s);
}

/* ---- eviction (F8) ---- */

static uint64_t evict_due(const struct jsl_store *s)
{
	const struct jsl_store_files *f = &s->session.files;

	if (jsl_list_empty(&s->state.listings.evictable) || !may_unlist(s))
		return UINT64_MAX;
	return f->seen_changes != s->state.listings.n_changes ? jsl_store__now(s)
							      : f->evict_at;
}

/* A call or a backup that a gateway repeats needs no file that was listed after it. */
static bool is_protected(const struct jsl_store *s, const struct jsl_state_listing *l)
{
	return l->n_pins > 0 || (l->listed_at <= s->session.files.kept_at &&
				 jsl_store__now(s) < unlist_at(s, 0));
}

/* Begins to unlist files of one owner, until the limits hold. Returns their number. */
static size_t choose_evictions(struct jsl_store *s)
{
	struct jsl_files_usage own = {0}, all = s->state.listings.usage;
	const struct jsl_state_owner *owner = NULL;
	size_t n = 0;

	jsl_list_foreach (it, &s->state.listings.evictable) {
		struct jsl_state_listing *l =
			jsl_container_of(it, struct jsl_state_listing, in_evictable);

		if (n == 0) {
			owner = l->owner;
			own = jsl_state_charged_files(owner);
		}
		if (l->owner != owner || is_protected(s, l) ||
		    !jsl_files_are_exceeded(&s->opts.files, owner->key->number, own, all))
			continue;
		jsl_files_count(&own, l->file->size, -1);
		jsl_files_count(&all, l->file->size, -1);
		jsl_state_begin_unlisting(&s->state, l);
		if (++n == UNLIST_MAX)
			break;
	}
	return n;
}

static void evict(struct jsl_store *s)
{
	struct jsl_store_files *f = &s->session.files;
	uint64_t protected_until = unlist_at(s, 0);

	if (choose_evictions(s) > 0) {
		append_unlist(s);
		return;
	}
	f->seen_changes = s->state.listings.n_changes;
	f->evict_at = protected_until > jsl_store__now(s) ? protected_until : UINT64_MAX;
}

/* ---- time ---- */

void jsl_store__files_advance(struct jsl_store *s)
{
	check_change(s);
	jsl_state_age_listings(&s->state, jsl_store__now(s));
	if (unlist_due(s) <= jsl_store__now(s))
		unlist_idle(s);
	if (evict_due(s) <= jsl_store__now(s))
		evict(s);
}

uint64_t jsl_store__files_due(const struct jsl_store *s)
{
	const struct jsl_store_files *f = &s->session.files;
	const struct jsl_state_listing *l =
		jsl_state_first_listing(&s->state, JSL_STATE_FRESH);
	uint64_t at = jsl_min(unlist_due(s), l != NULL ? l->keep_until_at : UINT64_MAX);
	uint64_t us = f->change.is_open || s->state.listings.files.count > 0
			      ? jsl_registrar_deadline(&f->registrar, s->time.now_us)
			      : UINT64_MAX;

	at = jsl_min(at, evict_due(s));
	return us == UINT64_MAX ? at : jsl_min(at, us / 1000 + 1 - s->outbox.zero_ms);
}
