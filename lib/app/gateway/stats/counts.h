/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_GATEWAY_STATS_COUNTS_H
#define JSL_GATEWAY_STATS_COUNTS_H

/*
 * The calls of each function at this gateway, with all its versions. A function has
 * counts from its first call until it leaves the catalog. In the metrics, the first
 * JSL_COUNTS_LABELS functions have a label of their own, and all others share one.
 *
 * A call is added only to the tally of the open step. The end of the step passes that
 * tally to the history, and adds it to the total.
 */

#include <jansson.h>

#include "app/gateway/history/history.h"
#include "app/gateway/render/outcome.h"
#include "app/store/client/catalog.h"
#include "base/map.h"

#define JSL_COUNTS_LABELS 100
#define JSL_COUNTS_BOUNDS 18 /* of the histogram of latencies */

struct evbuffer;
struct jsl_function_counts;

/** These are counted apart from the responses. */
enum jsl_call_event {
	JSL_CALL_WOKEN,	    /* it has waited for its instance to wake */
	JSL_CALL_REFUSED,   /* for a limit of the gateway, or for lack of an instance */
	JSL_CALL_ABANDONED, /* its client has left before the response */
	JSL_CALL_EVENTS
};

struct jsl_tally {
	uint64_t calls, errors, cold_starts, events[JSL_CALL_EVENTS];
	uint64_t took[JSL_COUNTS_BOUNDS + 1], took_us, longest_us;
};

/* Streamed responses and WebSockets. Each is also a call, which ends at its head. */
struct jsl_stream_tally {
	uint64_t open, failed;
};

struct jsl_counts {
	const struct jsl_catalog *catalog;
	struct jsl_catalog_observer observer;
	struct jsl_history *history;
	uint8_t seed[16];
	struct jsl_map by_id;
	struct jsl_list all;
	struct jsl_function_counts *labelled[JSL_COUNTS_LABELS];
	struct jsl_tally others;
	struct jsl_stream_tally other_streams;
	uint64_t deleted_calls; /* in the open step, of functions that are gone */
	/* Of the cluster, by label, for the next metrics. */
	uint64_t instances[JSL_COUNTS_LABELS + 1];
};

/** @catalog and @history are borrowed. @seed is random. */
void jsl_counts_init(struct jsl_counts *c, struct jsl_catalog *catalog,
		     struct jsl_history *history, const uint8_t seed[16]);

/** Call this before the catalog and the history are freed. All zero is fine. */
void jsl_counts_deinit(struct jsl_counts *c);

/** The id of the function @name of @owner, in the counts and in the history. */
struct jsl_key jsl_counts_id(const struct jsl_counts *c, uint64_t owner,
			     const char *name);

/**
 * The id of the counts of @e's function, which this makes if they are missing. Without
 * memory, or after the function is deleted, the id leads to nothing.
 */
struct jsl_key jsl_counts_open(struct jsl_counts *c, const Store__Endpoint *e);

/** The label of @id; JSL_COUNTS_LABELS is the shared one. */
size_t jsl_counts_label(const struct jsl_counts *c, struct jsl_key id);

/** Count a call that was answered with @status after @us. */
void jsl_counts_add(struct jsl_counts *c, struct jsl_key id, int status, bool cold,
		    uint64_t us);

void jsl_counts_add_event(struct jsl_counts *c, struct jsl_key id,
			  enum jsl_call_event event);

/** Count a streamed response. It has @failed if the function or its worker cut it off. */
void jsl_counts_begin_stream(struct jsl_counts *c, struct jsl_key id);
void jsl_counts_end_stream(struct jsl_counts *c, struct jsl_key id, bool failed);

/** Count the ended job of a schedule as a call. Only one gateway hears of it (S21). */
void jsl_counts_add_scheduled(struct jsl_counts *c, const struct jsl_outcome *o);

/** Pass the calls of the open step to the history. Returns their number. */
uint64_t jsl_counts_end_step(struct jsl_counts *c);

/** The counts of the function of @e, which may be NULL (given); or NULL. */
json_t *jsl_counts_json(const struct jsl_counts *c, const Store__Endpoint *e,
			uint64_t instances);

void jsl_counts_metrics(const struct jsl_counts *c, struct evbuffer *out);

#endif
