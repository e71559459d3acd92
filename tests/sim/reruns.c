/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Checks whether a job may run again (protocols, section 3). The worker of the earlier
 * run must have died, been declared failed, been away from the leader beyond resume-ms,
 * drained, or been silent (Q13). The same events at the submitter are a reason too: the
 * leader then drops the job, and the submitter may send it again. Reasons are recorded
 * when a node dies, and at each order of a leader, as that leader sees the other nodes.
 *
 * Jobs of one key that one leader knows must share one run.
 */

#include <inttypes.h>
#include <string.h>

#include "history.h"

/* ---- reasons ---- */

static bool leads(const struct world_node *n)
{
	return n->cluster != NULL && jsl_cluster_role(n->cluster) == JSL_ELECTION_LEADING;
}

static bool is_gone(const struct world *w, int leader, int node)
{
	const struct world_node *l = &w->nodes[leader];
	const struct jsl_gossip_entry *entry =
		jsl_gossip_member(jsl_cluster_gossip(l->cluster), w->nodes[node].id);
	uint64_t since = l->away_since[node];

	/* The node may have failed before the leader's process started. Gossip does not
	 * report that, so the leader must be old enough to have heard of the node. */
	if (entry == NULL && world_clock(w, leader) - l->started_at >= WORLD_UNHEARD_US)
		return true;
	if (entry != NULL && entry->boot == w->nodes[node].boot &&
	    (entry->state == JSL_GOSSIP_FAILED || entry->state == JSL_GOSSIP_LEFT))
		return true;
	return since != 0 && world_clock(w, leader) - since >= WORLD_RESUME_US;
}

/* Record the nodes that @leader takes for gone now. */
void reruns_look(struct world *w, int leader)
{
	for (int i = 0; i < w->n_nodes; i++)
		if (i != leader && is_gone(w, leader, i))
			w->nodes[i].excused_at = w->now;
}

void reruns_failed(struct world *w, int observer, int node)
{
	if (leads(&w->nodes[observer]))
		w->nodes[node].excused_at = w->now;
}

void reruns_linked(struct world *w, int leader, int node, bool linked)
{
	if (leads(&w->nodes[leader]) && w->nodes[leader].away_since[node] != 0)
		reruns_look(w, leader);
	w->nodes[leader].away_since[node] = linked ? 0 : world_clock(w, leader);
}

void reruns_reign(struct world *w, int leader)
{
	for (int i = 0; i < w->n_nodes; i++)
		w->nodes[leader].away_since[i] = world_clock(w, leader);
	reruns_look(w, leader);
}

static struct world_run *last_run_on(struct world *w, int node, struct jsl_queue_id id)
{
	const struct world_job *job = history_find(w, id);

	for (size_t i = job != NULL ? job->last_run : WORLD_NONE; i != WORLD_NONE;
	     i = w->runs[i].before)
		if (w->runs[i].node == node && w->runs[i].life == w->nodes[node].life)
			return &w->runs[i];
	return NULL;
}

/* The leader tells a worker to stop a run or to drop its result. */
void reruns_given_up(struct world *w, int node, struct jsl_queue_id id)
{
	struct world_run *run = last_run_on(w, node, id);

	if (run != NULL)
		run->surplus = true;
}

/* ---- second runs ---- */

static bool is_excused(const struct world *w, const struct world_run *run)
{
	const struct world_job *job = &w->jobs[run->job];

	return run->surplus || job->silent_at[run->node] > run->ordered_at ||
	       w->nodes[run->node].excused_at >= run->ordered_at ||
	       w->nodes[job->gateway].excused_at >= run->ordered_at;
}

static void check_again(struct world *w, const struct world_run *run)
{
	for (size_t i = run->before; i != WORLD_NONE; i = w->runs[i].before) {
		const struct world_run *other = &w->runs[i];
		const struct world_run *first =
			other->ordered_at <= run->ordered_at ? other : run;

		if (other->node == run->node && other->life == run->life &&
		    !other->ended && !other->stopped)
			world_violated(w, "Q4: job %zu runs twice on %" PRIu64, run->job,
				       w->nodes[run->node].id);
		if (!is_excused(w, first))
			world_violated(w,
				       "job %zu runs again though %" PRIu64 " was well",
				       run->job, w->nodes[first->node].id);
	}
}

/* True if a submitter waits for the result of @run. */
static bool is_awaited(const struct world *w, const struct world_run *run)
{
	const struct world_job *job = &w->jobs[run->job];
	const struct world_node *gateway = &w->nodes[job->gateway];

	return job->results == 0 && !job->cancelled && gateway->cluster != NULL &&
	       gateway->life == job->gateway_life;
}

/* True if both runs have one key and content, other ids, and the same leader. */
static bool is_rival(const struct world *w, const struct world_run *run,
		     const struct world_run *other)
{
	const struct world_job *job = &w->jobs[run->job], *of = &w->jobs[other->job];

	return job->key != WORLD_NONE && of != job && of->key == job->key &&
	       of->content == job->content && other->leader.id == run->leader.id &&
	       other->leader.since == run->leader.since;
}

/* A leader must not start a second run of a key if it knows the first. A run that it
 * adopts after its own order does not count. */
static void check_key(struct world *w, const struct world_run *run)
{
	for (size_t i = 0; i < w->n_runs; i++) {
		struct world_run *other = &w->runs[i];

		if (!is_rival(w, run, other))
			continue;
		if (other->known_at >= run->ordered_at)
			other->leader.id = 0;
		else if (is_awaited(w, other) && !is_excused(w, other))
			world_violated(w, "jobs %zu and %zu of one key have a run each",
				       other->job, run->job);
	}
}

void reruns_check(struct world *w, size_t run)
{
	check_again(w, &w->runs[run]);
	check_key(w, &w->runs[run]);
}

/* ---- what leaders decide ---- */

/* Q13: a run is given up as silent after the stated time, by this leader's clock. */
static void check_silent(struct world *w, int leader, const struct jsl_queue_note *note)
{
	struct world_job *job = history_find(w, note->job);
	struct world_run *run = NULL;
	uint64_t since;

	if (job == NULL || job->limit_us == 0) {
		world_violated(w, "Q13: what has no limit is given up");
		return;
	}
	for (int i = 0; i < w->n_peers; i++) {
		if (w->nodes[i].id != note->node.id)
			continue;
		run = last_run_on(w, i, note->job);
		job->silent_at[i] = w->now;
	}
	if (run == NULL)
		return; /* the order is still on its way, and may start a run later */
	since = world_clock_at(w, leader, run->ordered_at);
	if (world_clock(w, leader) - since < job->limit_us + w->silence_us)
		world_violated(w, "Q13: job %zu is given up too early", run->job);
	run->surplus = true;
}

/* The leader knows this run from now on. The first run of a key is shared by its jobs. */
static void adopted(struct world *w, int leader, struct world_run *run)
{
	run->leader =
		jsl_cluster_leader(w->nodes[leader].cluster, world_clock(w, leader));
	run->known_at = w->now;
	for (size_t i = 0; i < w->n_runs && run->leader.id != 0; i++)
		if (is_rival(w, run, &w->runs[i]) && is_awaited(w, &w->runs[i]))
			run->leader.id = 0;
}

static void adopt(struct world *w, int leader, const struct jsl_queue_note *note)
{
	for (int i = 0; i < w->n_peers; i++) {
		struct world_run *run = w->nodes[i].id == note->node.id
						? last_run_on(w, i, note->job)
						: NULL;

		if (run != NULL)
			adopted(w, leader, run);
	}
}

void reruns_note(struct world *w, int node, const struct jsl_queue_note *note)
{
	switch (note->type) {
	case JSL_QUEUE_NOTE_ASSIGNED:
	case JSL_QUEUE_NOTE_REQUEUED: reruns_look(w, node); break;
	case JSL_QUEUE_NOTE_ADOPTED: adopt(w, node, note); break;
	case JSL_QUEUE_NOTE_SILENT: check_silent(w, node, note); break;
	case JSL_QUEUE_NOTE_FORGOTTEN: reruns_given_up(w, node, note->job); break;
	default: break;
	}
}
