/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The model of a leader's rollouts, and the host's part in them (W14). A rollout releases
 * a new version, or a new revision of the newest one. It is lost with its leader.
 */

#include <inttypes.h>

#include "base/util.h"
#include "world.h"

#define STATE(name) STORE__CANDIDATE_REPORT__STATE__##name
#define POLL_US	    (250 * MS)

uint64_t rollout_id(const struct version *v, uint64_t edition)
{
	return v->rollout != NULL && has_happened(v->rollout->committed, edition)
		       ? v->rollout->id
		       : 0;
}

struct rollout *rollout_of(struct world *w, uint64_t number)
{
	return jsl_pool_is_candidate(number) ? &w->rollouts[(number & INT64_MAX) - 1]
					     : NULL;
}

/* ---- at a worker ---- */

static void on_offer(struct world *w, struct node *n, void *arg)
{
	const struct rollout *r = arg;
	struct jsl_pool_offer offer = {
		.settings = worker_settings(w, n, r->version, w->edition),
		.target = r->version->number,
		.replaces = r->replaces->number,
		.has_code = true,
	};

	if (r->ended_us != 0 || r->term != w->term)
		return;
	offer.instances = worker_part(
		w, n, r->version,
		(uint32_t)jsl_max(r->version->function->settings.min_instances, 1));
	offer.settings.number = jsl_pool_candidate_number(r->id);
	offer.settings.revision = r->version == r->replaces;
	offer.settings.hard_revision = 0;
	expect(w, jsl_pool_offer(n->pool, w->now_us, &offer) == 0, "out of memory");
}

void rollout_adopt(struct world *w, struct node *n, struct version *v, uint64_t edition)
{
	struct jsl_version_settings s = worker_settings(w, n, v, edition);
	const struct rollout *r = v->rollout;

	if (rollout_id(v, edition) == 0 ||
	    !jsl_pool_adopt(n->pool, w->now_us, jsl_pool_candidate_number(r->id), &s))
		return;
	trace(w, "worker %" PRIu64 " adopts instances of %" PRIu64, n->id, v->number);
	n->revisions[v->number] = r->version == r->replaces;
	n->failed_us[v->number] = 0;
	jsl_list_foreach (it, &n->instances) {
		struct instance *i = jsl_container_of(it, struct instance, link);

		if (i->candidate == r) {
			i->candidate = NULL;
			i->ready_us = w->now_us;
			w->adoptions++;
		} else if (i->version == r->replaces) {
			i->relieved_us = w->now_us;
		}
	}
}

/* The end of a rollout follows the page with its commit. */
static void on_end(struct world *w, struct node *n, void *arg)
{
	const struct rollout *r = arg;

	if (r->term != w->term)
		return;
	if (r->committed > n->edition)
		after(w, POLL_US, n, on_end, arg);
	else
		jsl_pool_abort(n->pool, jsl_pool_candidate_number(r->id));
}

/* ---- at the leader ---- */

static bool takes_part(const struct node *n, const struct rollout *r)
{
	return n->up && !n->stopped && !n->draining && !n->leaving &&
	       (n->has_jdk || r->version->function->settings.jdk == NULL);
}

static bool is_obsolete(const struct world *w, const struct rollout *r)
{
	const struct version *old = r->replaces;

	return r->term != w->term || !w->calling || old->replaced != 0 ||
	       old->deleted != 0 || r->version->revised != 0;
}

static void end(struct world *w, struct rollout *r)
{
	r->ended_us = w->now_us;
	each_worker (n, w)
		after(w, between(w, MS, 20 * MS), n, on_end, r);
}

static void commit(struct world *w, struct rollout *r)
{
	expect(w, !r->broken, "W14: a candidate that cannot start is ready");
	if (r->version == r->replaces)
		function_revise_softly(w, r->version->function);
	else
		version_publish(w, r->version);
	/* Candidates start where refusals have sent the calls of the old version. */
	r->version->refused |= r->replaces->refused;
	r->version->rollout = r;
	r->committed = w->edition;
	end(w, r);
}

static void on_poll(struct world *w, struct node *none, void *arg)
{
	struct rollout *r = arg;
	bool ready = false, pending = false, failed = is_obsolete(w, r);

	each_worker (n, w) {
		Store__CandidateReport__State state = r->states[n->index];

		if (!takes_part(n, r))
			continue;
		ready |= state == STATE(READY);
		failed |= state == STATE(FAILED);
		pending |= state == STATE(WAITING) || state == STATE(STARTING);
		after(w, between(w, MS, 20 * MS), n, on_offer, r);
	}
	if (pending && !failed)
		after(w, POLL_US, none, on_poll, r);
	else if (ready && !failed)
		commit(w, r);
	else
		end(w, r);
}

void function_release(struct world *w, struct function *f)
{
	struct version *v = chance(w, 30) ? f->newest : version_add(w, f);
	struct rollout *r = &w->rollouts[w->n_rollouts];

	if (v == NULL || w->n_rollouts == JSL_COUNT(w->rollouts))
		return;
	trace(w, "rollout %u of version %" PRIu64 " begins", ++w->n_rollouts, v->number);
	v->placement = f->newest->placement;
	*r = (struct rollout){.id = w->n_rollouts,
			      .version = v,
			      .replaces = f->newest,
			      .term = w->term,
			      .broken = chance(w, 25)};
	each_worker (n, w)
		r->states[n->index] = STATE(WAITING);
	on_poll(w, NULL, r);
}
