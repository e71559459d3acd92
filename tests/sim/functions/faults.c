/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Random worlds. The functions of key 0 are modest. The other keys may be slow, hostile
 * or overloaded. A third of the worlds have no faults, so that the strict rules apply.
 */

#include <inttypes.h>

#include "base/util.h"
#include "world.h"

#define PICK(w, ...)         \
	((const uint64_t[]){ \
		__VA_ARGS__}[between(w, 0, JSL_COUNT(((uint64_t[]){__VA_ARGS__})) - 1)])

static struct node *any_worker(struct world *w)
{
	return &w->nodes[between(w, 0, w->n_workers - 1)];
}

static struct node *any_gateway(struct world *w)
{
	return &w->nodes[w->n_workers + between(w, 0, w->n_gateways - 1)];
}

/* NULL if the choice has a fault already. */
static struct node *victim(struct world *w)
{
	struct node *n = chance(w, 25) ? any_gateway(w) : any_worker(w);

	if (w->leader != NULL && chance(w, 20))
		n = w->leader;
	return n->up && !n->stopped && !n->leaving ? n : NULL;
}

static uint64_t duration(struct world *w)
{
	return between(w, 10 * MS, PICK(w, SECONDS, 8 * SECONDS, 25 * SECONDS));
}

static void on_start(struct world *w, struct node *none, void *n)
{
	(void)none;
	node_start(w, n);
}

static void on_continue(struct world *w, struct node *none, void *n)
{
	(void)none;
	node_continue(w, n);
}

static void on_repaired(struct world *w, struct node *none, void *worker)
{
	(void)none;
	((struct node *)worker)->broken = false;
	w->struck_us = w->now_us;
}

/* ---- the faults ---- */

static void kill_node(struct world *w)
{
	struct node *n = victim(w);

	if (n == NULL)
		return;
	if (n->is_worker && chance(w, 30)) /* the power fails: no reset is sent */
		each_gateway (g, w)
			link_cut(w, g, n, duration(w));
	node_kill(w, n);
	after(w, duration(w), NULL, on_start, n);
}

static void stop_node(struct world *w)
{
	struct node *n = victim(w);

	if (n == NULL)
		return;
	node_stop(w, n);
	after(w, duration(w), NULL, on_continue, n);
}

static void restart_gently(struct world *w)
{
	struct node *n = victim(w);

	if (n == NULL || !n->is_worker || n->draining)
		return;
	if (chance(w, 75))
		worker_drain(w, n);
	else
		worker_leave(w, n);
}

static void cut_gateway(struct world *w)
{
	struct node *g = any_gateway(w);
	uint64_t us = duration(w);

	each_worker (n, w)
		if (chance(w, 50))
			link_cut(w, g, n, us);
}

static void suspect_wrongly(struct world *w)
{
	struct node *g = any_gateway(w);
	struct node *n = any_worker(w);

	gateway_suspect(w, g, n, duration(w));
}

static void break_worker(struct world *w)
{
	struct node *n = any_worker(w);

	if (n->broken)
		return;
	trace(w, "worker %" PRIu64 " cannot start instances", n->id);
	n->broken = true;
	w->struck_us = w->now_us;
	after(w, duration(w), NULL, on_repaired, n);
}

static void sicken_instances(struct world *w)
{
	struct node *n = any_worker(w);

	if (!n->up || n->stopped)
		return;
	w->struck_us = w->now_us;
	jsl_list_foreach (it, &n->instances) {
		struct instance *i = jsl_container_of(it, struct instance, link);

		if (instance_serves(i) && !i->unhealthy && chance(w, 50))
			instance_sicken(w, i, duration(w));
	}
	node_act(w, n);
}

static void on_fault(struct world *w, struct node *none, void *arg)
{
	static void (*const faults[])(struct world *) = {
		kill_node,   kill_node,	  stop_node,	   stop_node,	 restart_gently,
		cut_gateway, cut_gateway, suspect_wrongly, break_worker, sicken_instances,
	};

	if (!w->striking)
		return;
	w->n_faults++;
	faults[between(w, 0, JSL_COUNT(faults) - 1)](w);
	after(w, between(w, 0, PICK(w, SECONDS, 15 * SECONDS)), none, on_fault, arg);
}

static void on_change(struct world *w, struct node *none, void *arg)
{
	struct function *f = &w->functions[between(w, 0, w->n_functions - 1)];

	if (!w->calling)
		return;
	if (w->leader != NULL && chance(w, 50))
		function_deploy(w, f);
	else if (w->leader != NULL && chance(w, 50))
		function_revise(w, f);
	else if (w->leader != NULL)
		version_delete(w,
			       f->newest->older != NULL ? f->newest->older : f->newest);
	after(w, between(w, 0, 10 * SECONDS), none, on_change, arg);
}

static void on_release(struct world *w, struct node *none, void *arg)
{
	struct function *f = &w->functions[between(w, 0, w->n_functions - 1)];

	if (!w->calling)
		return;
	if (w->leader != NULL && chance(w, 75))
		function_release(w, f);
	else if (w->leader != NULL)
		function_revise_softly(w, f);
	after(w, between(w, 0, 8 * SECONDS), none, on_release, arg);
}

/* ---- the world ---- */

static struct function draw_modest(struct world *w)
{
	struct function f = {.modest = true, .wait_ms = 30000, .get_percent = 50};

	f.settings.concurrency = (uint32_t)PICK(w, 1, 1, 4, 16);
	f.settings.max_instances = (uint32_t)PICK(w, 1, 2, 3, 8);
	f.settings.min_instances = (uint32_t)PICK(w, 0, 0, 0, 1);
	f.settings.idle_ms = (uint32_t)PICK(w, 2000, 30000);
	f.settings.jdk = chance(w, 20) ? OTHER_JDK : NULL;
	f.start_us = PICK(w, 200 * MS, 800 * MS);
	f.run_us = PICK(w, 500, 5 * MS, 20 * MS);
	f.gap_us = PICK(w, 100 * MS, SECONDS, 5 * SECONDS);
	f.repeat = chance(w, 20);
	f.leave_percent = 2;
	return f;
}

static struct function draw_wild(struct world *w)
{
	struct function f = draw_modest(w);

	f.modest = false;
	f.key = (unsigned)between(w, 1, KEYS - 1);
	f.handler = chance(w, 40) ? SOUND : (enum handler)between(w, 0, HANDLERS - 1);
	f.settings.min_instances =
		chance(w, 25) ? (uint32_t)between(w, 1, f.settings.max_instances) : 0;
	f.start_us = PICK(w, 200 * MS, 800 * MS, 2 * SECONDS, 20 * SECONDS);
	f.outage_us = PICK(w, 0, 0, 0, 10 * SECONDS);
	f.run_us = PICK(w, 500, 20 * MS, 300 * MS, WALL_US);
	f.gap_us = PICK(w, 30 * MS, 200 * MS, 2 * SECONDS);
	f.wait_ms = (uint32_t)PICK(w, 200, 3000, 30000);
	return f;
}

static void draw_streams(struct world *w, struct function *f)
{
	f->stream_us = PICK(w, 0, SECONDS, 10 * SECONDS, 60 * SECONDS);
	f->settings.server = chance(w, 70);
	f->settings.max_streams = (uint32_t)PICK(w, 1, 4, 2048);
}

static void draw_service(struct world *w, struct function *f)
{
	if (w->n_functions == 1 || chance(w, 40))
		return;
	f->service = &w->functions[between(w, 1, w->n_functions - 1)];
	f->service->is_service = true;
}

static void draw_sleep_limits(struct world *w)
{
	w->pool_opts.hibernation_bytes = PICK(w, 0, 30 * MB, 80 * MB, 8192 * MB);
	w->pool_opts.max_sleeping = (uint32_t)PICK(w, 2, 256);
	w->pool_opts.max_sleep_us = PICK(w, 5 * SECONDS, 20 * SECONDS);
	w->sleep_fault_percent = (unsigned)PICK(w, 0, 10);
	for (unsigned key = 0; key < KEYS; key++)
		w->key_sleeping[key] = (uint32_t)PICK(w, 0, 0, 1, 2);
}

static void draw_hibernation(struct world *w, struct function *f)
{
	f->settings.hibernate = chance(w, 80);
	f->settings.idle_ms = (uint32_t)PICK(w, 500, 2000, 30000);
	f->gap_us = PICK(w, f->gap_us, 3 * SECONDS);
}

static void draw_limits(struct world *w)
{
	w->pool_opts.memory_bytes = PICK(w, 400 * MB, 800 * MB, 8192 * MB);
	w->pool_opts.reserve_bytes = PICK(w, MB, LIMIT_BYTES, w->pool_opts.memory_bytes);
	w->pool_opts.cores = (uint32_t)PICK(w, 1, 2, 4);
	w->pool_opts.waiting_calls = (uint32_t)PICK(w, 256, 8192);
	for (unsigned key = 0; key < KEYS; key++)
		w->key_instances[key] = (uint32_t)PICK(w, 0, 0, 2, 8);
}

struct world *world_draw(uint64_t seed)
{
	struct world *w =
		world_new(seed, 1 + seed % WORKERS_MAX, 1 + seed / 6 % GATEWAYS_MAX);
	struct function f = draw_modest(w);
	bool hibernates = seed % 11 >= 7;

	draw_limits(w);
	each_worker (n, w)
		n->has_jdk = n->index == 0 || chance(w, 60);
	if (hibernates) {
		draw_sleep_limits(w);
		draw_hibernation(w, &f);
	}
	cluster_start(w);
	clients_start(w, function_add(w, &f));
	for (uint64_t n = between(w, 0, 6); n > 0; n--) {
		f = draw_wild(w);
		if (seed % 5 >= 3)
			draw_streams(w, &f);
		if (seed % 7 >= 5)
			draw_service(w, &f);
		if (hibernates)
			draw_hibernation(w, &f);
		clients_start(w, function_add(w, &f));
	}
	w->striking = chance(w, 67);
	after(w, between(w, 0, 5 * SECONDS), NULL, on_fault, NULL);
	if (chance(w, 60))
		after(w, between(w, 0, 5 * SECONDS), NULL, on_change, NULL);
	if (chance(w, 60))
		after(w, between(w, 0, 5 * SECONDS), NULL, on_release, NULL);
	each_worker (n, w)
		if (seed % 13 >= 9)
			after(w, 50 * SECONDS, n, worker_update_jdk, NULL);
	return w;
}
