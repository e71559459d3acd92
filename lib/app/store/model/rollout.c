/* SPDX-License-Identifier: BSD-2-Clause */
/* The candidates of one revision; see rollout.h. */

#include <errno.h>
#include <stdlib.h>

#include "app/store/model/rollout.h"
#include "base/rule.h"

#define SILENT_TICKS 5 /* as for a worker with calls (W5) */
/* For the first report of a worker without a part, which is probably not needed. */
#define SPARE_TICKS 2

static bool takes_part(const struct jsl_rollout_worker *w)
{
	return (unsigned)w->state <= JSL_ROLLOUT_REPORT(READY);
}

/* UNNEEDED from a worker with a part is the reply to an earlier offer. */
static bool is_awaited(const struct jsl_rollout_worker *w)
{
	if (w->state == JSL_ROLLOUT_REPORT(UNNEEDED))
		return w->part > 0;
	return takes_part(w) && w->state != JSL_ROLLOUT_REPORT(READY);
}

static struct jsl_rollout_worker *find(const struct jsl_rollout *r, uint64_t id)
{
	for (size_t i = 0; i < r->n_workers; i++)
		if (r->workers[i].id == id && takes_part(&r->workers[i]))
			return &r->workers[i];
	return NULL;
}

static void offer(struct jsl_rollout *r, struct jsl_rollout_worker *w)
{
	w->is_due = true;
	r->next_offer = 0;
}

static void raise_part(struct jsl_rollout *r, struct jsl_rollout_worker *w, uint32_t part)
{
	if (part <= w->part)
		return;
	w->part = part;
	if (w->state == JSL_ROLLOUT_REPORT(READY))
		w->state = JSL_ROLLOUT_REPORT(STARTING);
	offer(r, w);
}

static bool gets_part(const struct jsl_rollout_worker *w)
{
	return takes_part(w) || !JSL_RULE(S40_PASS);
}

static void deal(struct jsl_rollout *r)
{
	uint32_t left = r->is_needed ? r->opts.instances : 0, n = 0;

	for (size_t i = 0; i < r->n_workers; i++)
		n += gets_part(&r->workers[i]);
	for (size_t i = 0; n > 0; i++) {
		uint32_t part = (left + n - 1) / n;

		if (!gets_part(&r->workers[i]))
			continue;
		raise_part(r, &r->workers[i], part);
		left -= part;
		n--;
	}
}

/* ---- lifecycle ---- */

int jsl_rollout_add_worker(struct jsl_rollout *r, uint64_t id, uint64_t score)
{
	struct jsl_rollout_worker *workers =
		realloc(r->workers, (r->n_workers + 1) * sizeof(*workers));

	if (workers == NULL)
		return -ENOMEM;
	r->workers = workers;
	workers[r->n_workers++] = (struct jsl_rollout_worker){
		.id = id,
		.score = score,
		.state = JSL_ROLLOUT_REPORT(WAITING),
		.is_due = true,
	};
	return 0;
}

void jsl_rollout_keep_worker(struct jsl_rollout *r, uint64_t id)
{
	const struct jsl_rollout_worker *kept = find(r, id);

	r->n_workers = kept != NULL;
	if (kept != NULL)
		r->workers[0] = *kept;
}

static int compare_scores(const void *a, const void *b)
{
	const struct jsl_rollout_worker *x = a, *y = b;

	return (x->score < y->score) - (x->score > y->score);
}

void jsl_rollout_begin(struct jsl_rollout *r, const struct jsl_rollout_opts *opts)
{
	r->opts = *opts;
	r->is_needed = !opts->only_if_serving;
	if (r->n_workers > 1)
		qsort(r->workers, r->n_workers, sizeof(*r->workers), compare_scores);
	deal(r);
}

void jsl_rollout_deinit(struct jsl_rollout *r)
{
	free(r->workers);
}

/* ---- events ---- */

void jsl_rollout_report(struct jsl_rollout *r, uint64_t worker,
			const Store__CandidateReport *report)
{
	struct jsl_rollout_worker *w = find(r, worker);

	if (w == NULL)
		return;
	if (report->state != w->state || report->ready > w->ready)
		w->stalled_ticks = 0;
	w->silent_ticks = 0;
	w->has_reported = true;
	w->state = report->state;
	w->ready = report->ready;
	if (w->state == JSL_ROLLOUT_REPORT(NEEDS_CODE) && !w->has_code)
		offer(r, w);
	if (report->serving > 0)
		r->is_needed = true;
	deal(r);
}

void jsl_rollout_link(struct jsl_rollout *r, uint64_t worker, bool up)
{
	struct jsl_rollout_worker *w = find(r, worker);

	if (w == NULL)
		return;
	if (up)
		offer(r, w);
	else
		w->state = JSL_ROLLOUT_REPORT(UNABLE);
	deal(r);
}

static bool is_silent(const struct jsl_rollout *r, const struct jsl_rollout_worker *w)
{
	uint32_t ticks = w->has_reported || w->part > 0 ? SILENT_TICKS : SPARE_TICKS;

	return w->silent_ticks > ticks + r->opts.slack_ticks && JSL_RULE(S40_SILENT);
}

/* A worker replies to each offer, so a repeated offer serves as a ping. */
void jsl_rollout_tick(struct jsl_rollout *r)
{
	for (size_t i = 0; i < r->n_workers; i++) {
		struct jsl_rollout_worker *w = &r->workers[i];

		if (!is_awaited(w))
			continue;
		w->silent_ticks++;
		w->stalled_ticks++;
		if (is_silent(r, w) || w->stalled_ticks > r->opts.progress_ticks)
			w->state = JSL_ROLLOUT_REPORT(UNABLE);
		else
			offer(r, w);
	}
	deal(r);
}

/* ---- results ---- */

bool jsl_rollout_next_offer(struct jsl_rollout *r, struct jsl_rollout_offer *ret_offer)
{
	while (r->next_offer < r->n_workers) {
		struct jsl_rollout_worker *w = &r->workers[r->next_offer++];
		bool with_code =
			w->state == JSL_ROLLOUT_REPORT(NEEDS_CODE) && !w->has_code;

		if (!w->is_due || !takes_part(w))
			continue;
		w->is_due = false;
		w->has_code |= with_code;
		*ret_offer = (struct jsl_rollout_offer){w->id, w->part, with_code};
		return true;
	}
	return false;
}

enum jsl_rollout_outcome jsl_rollout_outcome(const struct jsl_rollout *r)
{
	bool awaits = false, has_starting = false, has_ready = false;

	for (size_t i = 0; i < r->n_workers; i++) {
		const struct jsl_rollout_worker *w = &r->workers[i];

		if (w->state == JSL_ROLLOUT_REPORT(FAILED))
			return JSL_ROLLOUT_FAILED;
		awaits |= is_awaited(w);
		has_starting |= w->state == JSL_ROLLOUT_REPORT(STARTING);
		has_ready |= w->state == JSL_ROLLOUT_REPORT(READY);
	}
	if (has_starting && !JSL_RULE(S40_READY))
		return JSL_ROLLOUT_READY;
	if (awaits)
		return has_starting || has_ready ? JSL_ROLLOUT_STARTING
						 : JSL_ROLLOUT_WAITING;
	return has_ready || !r->is_needed ? JSL_ROLLOUT_READY : JSL_ROLLOUT_UNPLACED;
}

uint32_t jsl_rollout_count_ready(const struct jsl_rollout *r)
{
	uint32_t n = 0;

	for (size_t i = 0; i < r->n_workers; i++)
		if (takes_part(&r->workers[i]))
			n += r->workers[i].ready;
	return n;
}

bool jsl_rollout_has_worker(const struct jsl_rollout *r, uint64_t worker)
{
	return find(r, worker) != NULL;
}
