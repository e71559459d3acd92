/* SPDX-License-Identifier: BSD-2-Clause */
/* The pace of an upload; see fanout.h. */

#include "config.h"

#include <assert.h>

#include "app/transfer/core/fanout.h"
#include "base/util.h"

#define ALL_WINDOWS 64 /* parts of all uploads of a gateway, for one voter */

void jsl_fanout_init(struct jsl_fanout *f, size_t n, uint64_t now_us)
{
	assert(n <= JSL_ELECTION_VOTERS_MAX);
	*f = (struct jsl_fanout){.n = n, .window = 1, .begun_us = now_us};
}

static bool is_ready(const struct jsl_fanout *f, const struct jsl_fanout_voter *v)
{
	if (f->sent_all)
		return v->state == JSL_FANOUT_SEALED;
	return v->state == JSL_FANOUT_RECEIVING && v->unconfirmed < f->window;
}

/* The present delay counts for both sides of "all delays > patience + duration / 2". */
static uint64_t drop_us(const struct jsl_fanout *f, const struct jsl_fanout_voter *v)
{
	uint64_t allowed_us =
		JSL_FANOUT_PATIENCE_US + (v->delays_since_us - f->begun_us) / 2;
	uint64_t left_us = 2 * (allowed_us - jsl_min(allowed_us, v->delayed_us));

	return v->delays_since_us + jsl_min(left_us, JSL_FANOUT_PATIENCE_US);
}

static void set_delays(struct jsl_fanout_voter *v, bool delays, uint64_t now_us)
{
	if (delays && !v->delays)
		v->delays_since_us = now_us;
	if (!delays && v->delays)
		v->delayed_us += now_us - v->delays_since_us;
	v->delays = delays;
}

enum jsl_fanout_verdict jsl_fanout_step(struct jsl_fanout *f, uint64_t now_us)
{
	size_t majority = f->n / 2 + 1, ready = 0, remaining = 0;

	for (size_t i = 0; i < f->n; i++)
		ready += is_ready(f, &f->voters[i]);
	for (size_t i = 0; i < f->n; i++) {
		struct jsl_fanout_voter *v = &f->voters[i];
		bool is_behind = v->state != JSL_FANOUT_DROPPED && !is_ready(f, v);

		set_delays(v, is_behind && ready >= majority, now_us);
		if (v->delays && now_us >= drop_us(f, v)) {
			v->state = JSL_FANOUT_DROPPED;
			v->delays = false;
		}
		remaining += v->state != JSL_FANOUT_DROPPED;
	}
	if (remaining < majority)
		return JSL_FANOUT_FAILED;
	if (ready < remaining)
		return JSL_FANOUT_WAIT;
	return f->sent_all ? JSL_FANOUT_DONE : JSL_FANOUT_SEND;
}

uint64_t jsl_fanout_deadline(const struct jsl_fanout *f)
{
	uint64_t at_us = UINT64_MAX;

	for (size_t i = 0; i < f->n; i++)
		if (f->voters[i].delays)
			at_us = jsl_min(at_us, drop_us(f, &f->voters[i]));
	return at_us;
}

uint32_t jsl_fanout_window(size_t n_uploads)
{
	uint64_t share = ALL_WINDOWS / jsl_max(n_uploads, 1);

	return (uint32_t)jsl_min(jsl_max(share, 1), JSL_FANOUT_WINDOW_MAX);
}
