/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_GATEWAY_STATS_REFUSALS_H
#define JSL_GATEWAY_STATS_REFUSALS_H

/*
 * Counts the calls that this gateway refuses, and reports the functions for which that
 * recurs to the leader (W18). Workers cannot do this, because they never see some of
 * these calls, and do not know whether another worker has taken a call that they refused.
 */

#include "app/gateway/stats/counts.h"
#include "app/http/ledger.h"
#include "app/store/client/client.h"
#include "app/store/model/incidents.h"

struct event_base;
struct jsl_refusals;

/** All arguments are borrowed. Returns NULL without memory. */
struct jsl_refusals *jsl_refusals_new(struct event_base *base,
				      struct jsl_store_client *store,
				      struct jsl_counts *counts);
/** NULL is fine. */
void jsl_refusals_free(struct jsl_refusals *r);

/** A call of the version @number is refused because of @cause. */
void jsl_refusals_add(struct jsl_refusals *r, uint64_t number, enum jsl_incident cause);

/** The on_refused of a struct jsl_http_target. */
void jsl_refusals_on_shortage(void *refusals, uint64_t number,
			      enum jsl_resource resource);

#endif
