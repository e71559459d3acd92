/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The workers of a router, and the watch on their silence; see roster.h.
 */

#include "config.h"

#include <assert.h>
#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "app/functions/model/placement.h"
#include "app/functions/router/roster.h"
#include "app/functions/router/router.h"
#include "base/rule.h"
#include "base/util.h"

#define PING_TICKS  2 /* the first one may come right after a reply */
#define DOUBT_TICKS (PING_TICKS + JSL_ROUTER_DOUBT_US / JSL_ROSTER_TICK_US)
#define LOST_TICKS  (PING_TICKS + JSL_ROUTER_LOST_US / JSL_ROSTER_TICK_US)

static struct jsl_roster_worker *worker_of(struct jsl_map_node *node)
{
	return node != NULL ? jsl_container_of(node, struct jsl_roster_worker, node)
			    : NULL;
}

static struct jsl_roster_worker *find(const struct jsl_roster *r, uint64_t id)
{
	return worker_of(jsl_map_get(&r->workers, jsl_key_u64(id)));
}

static void changed(struct jsl_roster *r)
{
	r->edition++;
	r->news = true;
}

void jsl_roster_init(struct jsl_roster *r, uint64_t seed)
{
	*r = (struct jsl_roster){.edition = 1};
	jsl_map_init(&r->workers, seed);
	jsl_list_init(&r->watched);
	jsl_list_init(&r->pings);
	jsl_list_init(&r->probes);
}

void jsl_roster_deinit(struct jsl_roster *r)
{
	jsl_roster_set(r, NULL, 0);
	assert(r->workers.count == 0);
	jsl_map_deinit(&r->workers);
}

/* ---- members ---- */

static struct jsl_roster_worker *add(struct jsl_roster *r, uint64_t id)
{
	struct jsl_roster_worker *w = calloc(1, sizeof(*w));

	if (w == NULL || jsl_map_put(&r->workers, jsl_key_u64(id), &w->node) < 0) {
		free(w);
		return NULL;
	}
	w->id = id;
	jsl_list_init(&w->watch);
	jsl_list_init(&w->due);
	jsl_list_init(&w->calls);
	jsl_list_init(&w->streams);
	return w;
}

static void drop_if_unused(struct jsl_roster *r, struct jsl_roster_worker *w)
{
	if (w->listed || w->seats > 0)
		return;
	assert(!jsl_roster_has_calls(w));
	jsl_list_remove(&w->watch);
	jsl_map_remove(&r->workers, &w->node);
	free(w);
}

static void describe(struct jsl_roster *r, struct jsl_roster_worker *w,
		     const struct jsl_node_info *info)
{
	size_t len = jsl_min(info->app_meta_len, sizeof(w->jdks));
	bool fit = jsl_placement_can_host(info, NULL);
	bool draining = jsl_placement_is_draining(info);

	if (fit != w->fit || draining != w->draining || info->features != w->features ||
	    len != w->jdks_len || (len > 0 && memcmp(w->jdks, info->app_meta, len) != 0))
		changed(r);
	if (len > 0)
		memcpy(w->jdks, info->app_meta, len);
	w->jdks_len = len;
	w->fit = fit;
	w->draining = draining;
	w->features = info->features;
	w->cores = (uint32_t)jsl_max(info->slots, 1);
	if (!w->listed) /* it has had no pings */
		w->silent_ticks = 0;
	w->listed = true;
	w->listing = r->listings;
}

/* A worker that has left still answers its calls, but takes no pings (W9). */
static void unlist(struct jsl_roster *r, struct jsl_roster_worker *w)
{
	if (w->fit)
		changed(r);
	if (!jsl_list_empty(&w->due))
		w->pinging = false;
	jsl_list_remove(&w->due);
	if (w->listed)
		w->silent_ticks = 0;
	w->listed = w->fit = w->doubted = w->awaited = false;
	drop_if_unused(r, w);
}

int jsl_roster_set(struct jsl_roster *r, const struct jsl_node_info *infos, size_t n)
{
	struct jsl_map_node *it, *next;
	int err = 0;

	r->listings++;
	for (size_t i = 0; i < n; i++) {
		struct jsl_roster_worker *w = find(r, infos[i].id);

		if (w == NULL && !jsl_placement_can_host(&infos[i], NULL))
			continue;
		if (w == NULL)
			w = add(r, infos[i].id);
		if (w != NULL)
			describe(r, w, &infos[i]);
		else
			err = -ENOMEM;
	}
	for (it = jsl_map_next(&r->workers, NULL); it != NULL; it = next) {
		next = jsl_map_next(&r->workers, it);
		if (worker_of(it)->listing != r->listings)
			unlist(r, worker_of(it));
	}
	return err;
}

bool jsl_roster_has_usable(const struct jsl_roster *r, uint64_t id)
{
	const struct jsl_roster_worker *w = find(r, id);

	return w != NULL && jsl_roster_is_usable(w);
}

void jsl_roster_release(struct jsl_roster *r, struct jsl_roster_worker *w)
{
	w->seats--;
	drop_if_unused(r, w);
}

/* ---- silence ---- */

bool jsl_roster_has_calls(const struct jsl_roster_worker *w)
{
	return !jsl_list_empty(&w->calls) ||
	       (!jsl_list_empty(&w->streams) && JSL_RULE(W5_STREAMS));
}

void jsl_roster_watch(struct jsl_roster *r, struct jsl_roster_worker *w)
{
	if (!jsl_list_empty(&w->watch))
		return;
	w->silent_ticks = 0;
	jsl_list_push_back(&r->watched, &w->watch);
}

static void ping(struct jsl_roster *r, struct jsl_roster_worker *w)
{
	jsl_roster_watch(r, w);
	if (w->pinging || !w->listed)
		return;
	w->pinging = true;
	jsl_list_push_back(&r->pings, &w->due);
}

void jsl_roster_await(struct jsl_roster *r, struct jsl_roster_worker *w)
{
	w->awaited = true;
	ping(r, w);
}

void jsl_roster_heard(struct jsl_roster *r, struct jsl_roster_worker *w, uint64_t request)
{
	if (w->doubted)
		changed(r);
	r->news |= w->awaited;
	w->heard_at = jsl_max(w->heard_at, request);
	w->silent_ticks = 0;
	w->doubted = w->awaited = false;
}

static void set_doubted(struct jsl_roster *r, struct jsl_roster_worker *w)
{
	if (w->doubted || !w->listed)
		return;
	w->doubted = true;
	jsl_roster_watch(r, w);
	changed(r);
}

void jsl_roster_doubt(struct jsl_roster *r, struct jsl_roster_worker *w)
{
	if (!w->doubted)
		ping(r, w);
	set_doubted(r, w);
}

bool jsl_roster_next_ping(struct jsl_roster *r, uint64_t *ret_id)
{
	struct jsl_list *first = jsl_list_pop_front(&r->pings);
	struct jsl_roster_worker *w;

	if (first == NULL)
		return false;
	w = jsl_container_of(first, struct jsl_roster_worker, due);
	w->ping = ++r->requests;
	*ret_id = w->id;
	return true;
}

/* After an error the next ping waits for a tick, so that a dead port causes no loop. */
void jsl_roster_pinged(struct jsl_roster *r, uint64_t id, bool replied)
{
	struct jsl_roster_worker *w = find(r, id);

	if (w == NULL)
		return;
	jsl_list_remove(&w->due);
	w->pinging = false;
	if (replied)
		jsl_roster_heard(r, w, w->ping);
	else
		set_doubted(r, w);
}

bool jsl_roster_tick(struct jsl_roster *r, struct jsl_roster_worker *w)
{
	bool owes_reply = w->doubted || w->pinging || w->awaited;

	if (!owes_reply && !jsl_roster_has_calls(w)) {
		jsl_list_remove(&w->watch);
		return false;
	}
	if (w->silent_ticks < LOST_TICKS)
		w->silent_ticks++;
	if ((w->silent_ticks >= PING_TICKS && JSL_RULE(W5_PING)) || w->doubted)
		ping(r, w);
	if (w->silent_ticks >= DOUBT_TICKS && JSL_RULE(W5_DOUBT))
		set_doubted(r, w);
	return w->silent_ticks >= LOST_TICKS && JSL_RULE(W5_SILENT);
}
