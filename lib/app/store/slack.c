/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The slack (S19): how much slower than usual the machines are. The timeouts of the store
 * and of the askers grow with it. The lease shows slow networks and processors (R18), and
 * the time of a commit shows slow disks, too.
 */

#include "app/store/store_int.h"
#include "base/util.h"

#define USUAL_MS  2000 /* the fixed timeouts allow for this much */
#define PERIOD_MS 1000

void jsl_store__slack_advance(struct jsl_store *s)
{
	struct jsl_store_session *x = &s->session;
	Store__Message m = STORE__MESSAGE__INIT;
	uint64_t ms;

	if (jsl_store__now(s) < x->slack_at)
		return;
	x->slack_at = jsl_store__now(s) + PERIOD_MS;
	ms = jsl_max(s->opts.io->lease_ms(s->opts.arg), x->commit_ms);
	ms = jsl_min(ms - jsl_min(ms, USUAL_MS), JSL_STORE_SLACK_MAX_MS);
	if (ms == x->slack_ms)
		return;
	x->slack_ms = ms;
	JSL_STORE_SET(&m, slack_ms, ms);
	jsl_store__tell_gateways(s, &m);
}
