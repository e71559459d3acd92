/* SPDX-License-Identifier: BSD-2-Clause */
/* The entries of a keeper, and the lines in which they wait; see keeper_int.h. */

#include <assert.h>
#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "app/files/keeper_int.h"

#define FETCH_DELAY_US UINT64_C(1000000) /* an upload may be about to bring the file */
#define AGAIN_DELAY_US UINT64_C(10000000)
#define DAY_MINUTES    1440

/* ---- entries ---- */

void *jsl_keeper__add(struct jsl_keeper *k, struct jsl_map *m, struct jsl_key key,
		      size_t size)
{
	struct jsl_map_node *n = calloc(1, size);

	if (n != NULL && jsl_map_put(m, key, n) == 0)
		return n;
	free(n);
	k->error = -ENOMEM;
	return NULL;
}

struct jsl_keeper_entry *jsl_keeper__find(const struct jsl_keeper *k,
					  const uint8_t *sha256)
{
	struct jsl_map_node *n =
		jsl_map_get(&k->entries, jsl_files_key(k->opts.seed, 0, sha256));

	return n != NULL ? jsl_keeper__entry_of(n, by_hash) : NULL;
}

struct jsl_keeper_entry *jsl_keeper__entry(struct jsl_keeper *k, const uint8_t *sha256,
					   uint64_t size)
{
	struct jsl_keeper_entry *e = jsl_keeper__find(k, sha256);

	if (e != NULL)
		return e;
	e = jsl_keeper__add(k, &k->entries, jsl_files_key(k->opts.seed, 0, sha256),
			    sizeof(*e));
	if (e == NULL)
		return NULL;
	memcpy(e->sha256, sha256, sizeof(e->sha256));
	e->size = size;
	jsl_list_init(&e->in_work);
	jsl_list_init(&e->in_fate);
	jsl_list_init(&e->in_news);
	jsl_list_init(&e->in_asked);
	return e;
}

static bool is_leaving(const struct jsl_keeper_entry *e)
{
	return e->task == JSL_KEEPER_DELETE || e->task == JSL_KEEPER_SET_ASIDE;
}

bool jsl_keeper__is_intact(const struct jsl_keeper_entry *e)
{
	return e->present && !e->damaged && e->disk_size == e->size &&
	       !(is_leaving(e) && JSL_RULE(F4_LEAVING));
}

static bool is_lacked(const struct jsl_keeper_entry *e)
{
	return e->listed && !jsl_keeper__is_intact(e);
}

void jsl_keeper__arrived(struct jsl_keeper *k, struct jsl_keeper_entry *e, uint64_t size)
{
	if (!e->listed && e->question == 0)
		e->size = size;
	e->present = e->replaced = true;
	e->damaged = e->suspect = false;
	e->disk_size = size;
	e->checked_us = k->now_us;
	e->seen_in = k->n_scans;
	e->n_failures = 0;
}

/* ---- lines ---- */

void jsl_keeper__set_fate(struct jsl_keeper *k, struct jsl_keeper_entry *e,
			  enum jsl_keeper_fate fate)
{
	jsl_list_remove(&e->in_fate);
	e->fate = fate;
	if (fate != FATE_NONE)
		jsl_list_push_back(&k->fate[fate], &e->in_fate);
}

void jsl_keeper__keep(struct jsl_keeper *k, struct jsl_keeper_entry *e)
{
	e->kept_until_us = k->now_us + jsl_keeper__minutes(k, 60);
	e->evicted = false;
	jsl_keeper__set_fate(k, e, FATE_KEPT);
}

static void settle_fate(struct jsl_keeper *k, struct jsl_keeper_entry *e)
{
	bool spared = e->listed && (e->fate < FATE_FENCED || JSL_RULE(F4_RELISTED));

	if (e->fate == FATE_KEPT && (e->present || e->task != 0))
		return;
	if (!e->present || spared || e->question != 0 || e->task != 0)
		jsl_keeper__set_fate(k, e, FATE_NONE);
	else if (e->fate == FATE_NONE)
		jsl_keeper__set_fate(k, e, FATE_NEEDLESS);
}

static enum jsl_keeper_work work_of(const struct jsl_keeper_entry *e)
{
	bool asked = e->question != 0;

	if (e->task != 0 || (!e->listed && !asked))
		return WORK_NONE;
	if (jsl_keeper__is_intact(e))
		return asked || e->suspect ? WORK_CHECK_SOON : WORK_CHECK;
	if (asked)
		return WORK_FETCH_ASKED;
	return e->n_failures < JSL_KEEPER_QUICK_TRIES ? WORK_FETCH : WORK_FETCH_AGAIN;
}

/* All files of one line have the same delay, so each line is in the order of time. */
static void settle_work(struct jsl_keeper *k, struct jsl_keeper_entry *e)
{
	enum jsl_keeper_work work = work_of(e);

	if (work == e->work)
		return;
	jsl_list_remove(&e->in_work);
	e->work = work;
	e->work_us = k->now_us;
	if (work == WORK_FETCH_ASKED || work == WORK_FETCH)
		e->work_us += FETCH_DELAY_US;
	else if (work == WORK_FETCH_AGAIN)
		e->work_us += AGAIN_DELAY_US;
	else if (work == WORK_CHECK && e->checked_us != 0)
		e->work_us += jsl_keeper__minutes(k, DAY_MINUTES);
	if (work == WORK_CHECK && e->checked_us == 0)
		jsl_list_push_front(&k->work[work], &e->in_work);
	else if (work != WORK_NONE)
		jsl_list_push_back(&k->work[work], &e->in_work);
}

/* Call this before count(), which notes whether the file is lacked. */
static void settle_news(struct jsl_keeper *k, struct jsl_keeper_entry *e)
{
	if (is_lacked(e) == (e->counted.lacked.files != 0))
		return;
	jsl_list_remove(&e->in_news);
	if (is_lacked(e) || (k->round != 0 && e->told_round == k->round))
		jsl_list_push_back(&k->untold, &e->in_news);
}

static void recount(struct jsl_files_usage *sum, struct jsl_files_usage *counted,
		    bool counts, uint64_t size)
{
	struct jsl_files_usage now = {counts, counts ? size : 0};

	sum->files += now.files - counted->files;
	sum->bytes += now.bytes - counted->bytes;
	*counted = now;
}

static void count(struct jsl_keeper *k, struct jsl_keeper_entry *e)
{
	recount(&k->sums.on_disk, &e->counted.on_disk, e->present, e->disk_size);
	recount(&k->sums.lacked, &e->counted.lacked, is_lacked(e), e->size);
	recount(&k->sums.ownerless, &e->counted.ownerless,
		e->present && !e->listed && e->n_claims == 0, e->disk_size);
}

static bool may_confirm(const struct jsl_keeper *k, const struct jsl_keeper_entry *e)
{
	bool fresh = e->checked_us != 0 && !e->suspect &&
		     k->now_us - e->checked_us <= jsl_keeper__minutes(k, 10);

	return k->started && jsl_keeper__is_intact(e) && (fresh || !JSL_RULE(F1_CHECKED));
}

void jsl_keeper__settle(struct jsl_keeper *k, struct jsl_keeper_entry *e)
{
	if (e->question != 0 && may_confirm(k, e)) {
		if (JSL_RULE(F4_CONFIRMED))
			jsl_keeper__keep(k, e);
		jsl_keeper__answer(k, e, STORE__FILE_ANSWER__KIND__CONFIRMED);
	}
	settle_fate(k, e);
	settle_work(k, e);
	settle_news(k, e);
	count(k, e);
	if (e->present || e->listed || e->question != 0 || e->task != 0 ||
	    e->n_claims > 0 || !jsl_list_empty(&e->in_news))
		return;
	jsl_map_remove(&k->entries, &e->by_hash);
	free(e);
}

/* ---- the disk ---- */

/* A file that was found stays for an hour, because an earlier life may have received or
 * confirmed it. After an accepted loss it is set aside at once, or else a restart would
 * delete it. The leader has dropped the confirmations of that life with its link. */
void jsl_keeper_found(struct jsl_keeper *k, uint64_t now_us, const uint8_t *sha256,
		      uint64_t size)
{
	struct jsl_keeper_entry *e = jsl_keeper__entry(k, sha256, size);

	jsl_keeper__set_time(k, now_us);
	if (e == NULL || e->present)
		return;
	e->present = true;
	e->disk_size = size;
	e->inherited = k->opts.accepted_loss && JSL_RULE(F4_ASIDE);
	k->stats.damaged += e->size != size;
	if (!k->opts.accepted_loss && JSL_RULE(F4_STARTED))
		jsl_keeper__keep(k, e);
	jsl_keeper__settle(k, e);
}

void jsl_keeper_start(struct jsl_keeper *k, uint64_t now_us)
{
	jsl_keeper__set_time(k, now_us);
	k->started = true;
	jsl_list_foreach_safe (it, &k->asked)
		jsl_keeper__settle(k, jsl_keeper__entry_of(it, in_asked));
}

void jsl_keeper_suspect(struct jsl_keeper *k, uint64_t now_us, const uint8_t *sha256)
{
	struct jsl_keeper_entry *e = jsl_keeper__find(k, sha256);

	jsl_keeper__set_time(k, now_us);
	if (e == NULL || !jsl_keeper__is_intact(e))
		return;
	e->suspect = true;
	jsl_keeper__settle(k, e);
}

bool jsl_keeper_has(const struct jsl_keeper *k, const uint8_t *sha256)
{
	const struct jsl_keeper_entry *e = jsl_keeper__find(k, sha256);

	return e != NULL && jsl_keeper__is_intact(e);
}

/* ---- the listed files ---- */

void jsl_keeper_list(struct jsl_keeper *k, uint64_t now_us, uint64_t owner,
		     const uint8_t *sha256, uint64_t size)
{
	struct jsl_keeper_entry *e = jsl_keeper__entry(k, sha256, size);

	jsl_keeper__set_time(k, now_us);
	if (e == NULL)
		return;
	e->listed = true;
	e->size = size;
	jsl_keeper__end_claim(k, owner, e);
	jsl_keeper__settle(k, e);
}

void jsl_keeper_unlist(struct jsl_keeper *k, uint64_t now_us, const uint8_t *sha256)
{
	struct jsl_keeper_entry *e = jsl_keeper__find(k, sha256);

	jsl_keeper__set_time(k, now_us);
	if (e == NULL)
		return;
	e->listed = e->inherited = false;
	e->n_failures = 0;
	jsl_keeper__settle(k, e);
}

/* A claim is an upload that is about to be listed, and its owner pays for the file. */
void jsl_keeper_evict(struct jsl_keeper *k, const uint8_t *sha256)
{
	struct jsl_keeper_entry *e = jsl_keeper__find(k, sha256);

	if (e == NULL || e->n_claims > 0)
		return;
	e->evicted = true;
	k->fence_us = 0;
	jsl_keeper__set_fate(k, e, FATE_NONE);
	jsl_keeper__settle(k, e);
}

void jsl_keeper_unlist_all(struct jsl_keeper *k, uint64_t now_us)
{
	struct jsl_map_node *n = jsl_map_next(&k->entries, NULL);

	jsl_keeper__set_time(k, now_us);
	while (n != NULL) {
		struct jsl_keeper_entry *e = jsl_keeper__entry_of(n, by_hash);

		n = jsl_map_next(&k->entries, n);
		e->listed = false;
		jsl_keeper__settle(k, e);
	}
}

/* ---- the object ---- */

struct jsl_keeper *jsl_keeper_new(const struct jsl_keeper_opts *opts)
{
	struct jsl_keeper *k = calloc(1, sizeof(*k));

	if (k == NULL)
		return NULL;
	k->opts = *opts;
	/* The seed is secret, and a fence goes into the journal. */
	k->last_fence = jsl_files_key(opts->seed, 0, (uint8_t[JSL_FILES_HASH_LEN]){0}).lo;
	jsl_map_init(&k->entries, opts->seed);
	jsl_map_init(&k->accounts, opts->seed);
	jsl_map_init(&k->claims, opts->seed);
	for (size_t i = 0; i < WORK_KINDS; i++)
		jsl_list_init(&k->work[i]);
	for (size_t i = 0; i < FATE_KINDS; i++)
		jsl_list_init(&k->fate[i]);
	jsl_list_init(&k->told);
	jsl_list_init(&k->untold);
	jsl_list_init(&k->asked);
	jsl_list_init(&k->claims_by_age);
	return k;
}

void jsl_keeper_free(struct jsl_keeper *k)
{
	if (k == NULL)
		return;
	jsl_map_free_all(&k->entries);
	jsl_map_free_all(&k->accounts);
	jsl_map_free_all(&k->claims);
	free(k);
}

int jsl_keeper_error(const struct jsl_keeper *k)
{
	return k->error;
}

struct jsl_keeper_stats jsl_keeper_stats(const struct jsl_keeper *k)
{
	struct jsl_keeper_stats stats = k->stats;

	stats.on_disk = k->sums.on_disk;
	if (k->started)
		stats.lacked = k->sums.lacked;
	stats.no_room = jsl_keeper__lacks_room(k);
	return stats;
}

void jsl_keeper_check(const struct jsl_keeper *k)
{
	uint64_t lacked = 0, tasks = 0, claims = 0;

	jsl_map_foreach (it, &k->entries) {
		const struct jsl_keeper_entry *e = jsl_keeper__entry_of(it, by_hash);

		assert(e->work == work_of(e));
		assert(jsl_list_empty(&e->in_work) == (e->work == WORK_NONE));
		assert(jsl_list_empty(&e->in_fate) == (e->fate == FATE_NONE));
		assert(jsl_list_empty(&e->in_asked) == (e->question == 0));
		assert(!is_lacked(e) || !jsl_list_empty(&e->in_news));
		lacked += is_lacked(e);
		tasks += e->task != 0;
		claims += e->n_claims;
	}
	assert(lacked == k->sums.lacked.files && claims == k->claims.count);
	assert(tasks == k->n_fetches + k->n_checks + k->n_removals);
	assert(tasks <= JSL_KEEPER_ACTIONS_MAX && claims <= k->unlisted.files);
}
