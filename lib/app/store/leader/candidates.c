/* SPDX-License-Identifier: BSD-2-Clause */
/* The leader's side of the candidate messages; see candidates.h. */

#include <stdio.h>
#include <string.h>

#include <jsl/instance.h>

#include "app/store/leader/grants.h"
#include "app/store/leader/store_int.h"
#include "app/store/state/endpoint.h"

/* A worker enforces start_ms itself. It gets this much more for its turn, the files and
 * the compilation, so that only a worker that hangs reaches the limit. */
#define PREPARATION_MS 900000

/* ---- lifecycle ---- */

static struct jsl_state_version version_of(const struct jsl_store_revision *revision)
{
	return (struct jsl_state_version){
		.meta = (Store__Version *)&revision->meta,
		.owner = (struct jsl_state_owner *)revision->owner,
		.request = (Store__Request *)revision->request,
	};
}

bool jsl_store__has_instances(const struct jsl_store_revision *revision)
{
	struct jsl_state_version v = version_of(revision);

	return jsl_endpoint_has_instances(&v);
}

void jsl_store__add_hosts(struct jsl_store *s, const struct jsl_store_revision *revision,
			  struct jsl_rollout *to)
{
	struct jsl_state_version v = version_of(revision);
	struct jsl_endpoint draft;
	Store__Endpoint *e = jsl_endpoint_predict(&draft, &s->state, &v,
						  revision->settings, revision->volume);

	e->volume = NULL;
	if (s->opts.io->add_hosts != NULL)
		(void)jsl_store__ok(s, s->opts.io->add_hosts(s->opts.arg, e, to));
}

/* The seed is random, so no other leader or process makes the same id. */
static uint64_t next_id(struct jsl_store *s)
{
	const uint64_t unique[] = {++s->session.rollouts.n_ids, s->time.now_us};

	return jsl_store_hash(s->opts.seed, unique, sizeof(unique)) + 1;
}

/* A revision whose spec cannot be encoded gets no workers. */
static void begin(struct jsl_store *s, struct jsl_store_candidate *c,
		  bool only_if_serving)
{
	const Store__Endpoint *e = c->endpoint;
	struct jsl_rollout_opts opts = {
		.instances = (uint32_t)jsl_max(e->min_instances, 1),
		.only_if_serving = only_if_serving,
		.progress_ticks =
			(JSL_INSTANCE_START_FACTOR * e->start_ms + PREPARATION_MS) /
			JSL_ROLLOUT_TICK_MS,
		.slack_ticks = (uint32_t)(jsl_store__timeout(s, 0) / JSL_ROLLOUT_TICK_MS),
	};

	if (c->spec != NULL && s->opts.io->add_hosts != NULL)
		(void)jsl_store__ok(s, s->opts.io->add_hosts(s->opts.arg, e, &c->core));
	if (e->volume != NULL && JSL_RULE(S49_WORKER))
		jsl_rollout_keep_worker(&c->core, e->volume->worker);
	jsl_rollout_begin(&c->core, &opts);
}

struct jsl_store_candidate *
jsl_store__candidate_new(struct jsl_store *s, const struct jsl_store_revision *revision)
{
	struct jsl_store_candidate *c = jsl_store__alloc(s, 1, sizeof(*c));
	struct jsl_state_version v = version_of(revision);
	struct jsl_endpoint draft;
	Store__Endpoint *e;

	if (c == NULL)
		return NULL;
	e = jsl_endpoint_predict(&draft, &s->state, &v, revision->settings,
				 revision->volume);
	if (e->number > s->state.last_number)
		e->number = 0; /* another command may take that number first */
	c->endpoint = jsl_store__need(s, jsl_store_copy(&e->base));
	if (c->endpoint == NULL) {
		free(c);
		return NULL;
	}
	c->id = next_id(s);
	c->created_ms = s->time.wall_ms;
	c->spec = jsl_grant_instance_spec(&s->state, &v, revision->settings, e);
	c->replaces = revision->replaces;
	begin(s, c, revision->only_if_serving);
	return c;
}

void jsl_store__candidate_free(struct jsl_store_candidate *c)
{
	if (c == NULL)
		return;
	jsl_rollout_deinit(&c->core);
	jsl_store_release(c->endpoint);
	jsl_blob_unref(c->spec);
	jsl_blob_unref(c->failure);
	free(c->output.text);
	free(c);
}

/* The path counts in the revision, and a new size needs no new instance. */
static bool have_same_volume(const Store__Endpoint *x, const Store__Endpoint *y)
{
	if (x->volume == NULL || y->volume == NULL)
		return x->volume == y->volume;
	return x->volume->id == y->volume->id && x->volume->worker == y->volume->worker;
}

bool jsl_store__candidate_equals(const struct jsl_store_candidate *a,
				 const struct jsl_store_candidate *b)
{
	const Store__Endpoint *x = a->endpoint, *y = b->endpoint;

	if (x->number != y->number || !have_same_volume(x, y))
		return false;
	return !JSL_RULE(S41_RESTART) ||
	       (x->version == y->version && x->owner == y->owner &&
		x->revision == y->revision &&
		jsl_store_same(jsl_store_bytes(a->spec), jsl_store_bytes(b->spec)));
}

/* ---- to the workers ---- */

/* A worker first needs this leader's catalog, which decides about its older candidates.
 */
static void send_to_worker(struct jsl_store *s, uint64_t worker,
			   Store__Candidate *candidate)
{
	const struct jsl_store_node *n = jsl_order_get(&s->session.nodes.by_id, worker);
	Store__Message m = STORE__MESSAGE__INIT;

	m.candidate = candidate;
	if (n != NULL && n->worker && n->subscriber.active)
		jsl_store__send(s, worker, &m);
}

void jsl_store__candidate_offer(struct jsl_store *s, struct jsl_store_candidate *c)
{
	struct jsl_rollout_offer offer;

	while (jsl_rollout_next_offer(&c->core, &offer)) {
		Store__Candidate m = STORE__CANDIDATE__INIT;

		m.id = c->id;
		m.endpoint = c->endpoint;
		JSL_STORE_SET(&m, instances, offer.instances);
		JSL_STORE_SET(&m, replaces, c->replaces);
		if (offer.with_code)
			JSL_STORE_SET(&m, spec, jsl_store_bytes(c->spec));
		send_to_worker(s, offer.worker, &m);
	}
}

void jsl_store__candidate_withdraw(struct jsl_store *s,
				   const struct jsl_store_candidate *c)
{
	Store__Candidate m = STORE__CANDIDATE__INIT;

	m.id = c->id;
	for (size_t i = 0; i < c->core.n_workers && JSL_RULE(S40_END); i++)
		send_to_worker(s, c->core.workers[i].id, &m);
}

/* ---- from the workers ---- */

/* Drops the oldest lines until the rest is within the limit. */
static void trim_output(struct jsl_store_candidate_output *o)
{
	size_t start;

	if (o->len <= JSL_STORE_CANDIDATE_OUTPUT_MAX)
		return;
	start = o->len - JSL_STORE_CANDIDATE_OUTPUT_MAX;
	while (start < o->len && o->text[start - 1] != '\n')
		start++;
	o->len -= start;
	memmove(o->text, o->text + start, o->len);
}

static void keep_output(struct jsl_store *s, struct jsl_store_candidate *c,
			uint64_t worker, ProtobufCBinaryData lines)
{
	struct jsl_store_candidate_output *o = &c->output;
	uint8_t *text;

	if (worker != o->worker && jsl_rollout_has_worker(&c->core, o->worker))
		return;
	text = jsl_store__need(s, realloc(o->text, o->len + lines.len));
	if (text == NULL)
		return;
	memcpy(text + o->len, lines.data, lines.len);
	o->worker = worker;
	o->text = text;
	o->len += lines.len;
	o->end += lines.len;
	trim_output(o);
}

ProtobufCBinaryData jsl_store__candidate_output(const struct jsl_store_candidate *c,
						uint64_t since)
{
	const struct jsl_store_candidate_output *o = &c->output;
	size_t len = since < o->end ? jsl_min(o->end - since, o->len) : 0;

	return (ProtobufCBinaryData){len, len > 0 ? o->text + o->len - len : NULL};
}

void jsl_store__candidate_report(struct jsl_store *s, struct jsl_store_candidate *c,
				 uint64_t worker, const Store__CandidateReport *report)
{
	if (!jsl_rollout_has_worker(&c->core, worker))
		return;
	if (report->output.len > 0)
		keep_output(s, c, worker, report->output);
	if (report->state == JSL_ROLLOUT_REPORT(FAILED) && c->failure == NULL) {
		c->failure = jsl_store__need(
			s, jsl_blob_new(report->result.data, report->result.len));
		c->failed_worker = worker;
	} else if (report->state == JSL_ROLLOUT_REPORT(READY) &&
		   report->message != NULL) {
		snprintf(c->warning, sizeof(c->warning), "%s", report->message);
	} else if (report->message != NULL) {
		snprintf(c->obstacle, sizeof(c->obstacle), "%s", report->message);
	}
	jsl_rollout_report(&c->core, worker, report);
}
