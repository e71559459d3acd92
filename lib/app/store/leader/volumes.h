/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_STORE_LEADER_VOLUMES_H
#define JSL_STORE_LEADER_VOLUMES_H

/*
 * Places new volumes, and keeps the records in step with the workers' reports (S49).
 *
 * A pending record belongs to one rollout, and is deleted when that has ended without
 * attaching it. So a session stores nothing: a repeated RPC gets a new record.
 */

#include "app/store/leader/rollouts.h"

struct jsl_store_volumes {
	struct jsl_list waiters; /* RPCs that wait for a record or a report */
	bool has_news;		 /* a record may need a command */
	bool looks_again;	 /* a record may need one at the next tick */
	uint64_t ticket;	 /* of the last such command */
	uint64_t tick_at;
	uint64_t lost_at; /* when the last report has ended with its link */
	uint64_t n_ids;
};

/**
 * Returns true if candidates of @revision, which has a volume, can start on its worker.
 * Otherwise refuses or parks @w. For a new volume, it first commits a record.
 */
bool jsl_store__volume_is_ready(struct jsl_store *s, struct jsl_store_waiter *w,
				const struct jsl_store_revision *revision);

/**
 * For a replicated disk @d that nobody reports. Refuses @w, unless a takeover is under
 * way. Returns false if it has.
 */
bool jsl_store__awaits_takeover(struct jsl_store *s, struct jsl_store_waiter *w,
				const Store__Disk *d);

/** True if a rollout would mount @v. */
bool jsl_store__volume_is_rolling_out(const struct jsl_store *s, const Store__Volume *v);

/**
 * V4: sends a copy of the @reply to a deployment when the worker of @v has cleared the
 * undo, and all gateways have the change.
 */
void jsl_store__reply_when_released(struct jsl_store *s, struct jsl_store_waiter *w,
				    const Store__RpcReply *reply, const Store__Volume *v);
/** Serves a waiter with such a reply. */
void jsl_store__serve_release(struct jsl_store *s, struct jsl_store_waiter *w);

/** A random number for an id or a generation. */
uint64_t jsl_store__volume_id(struct jsl_store *s);
/** Appends a command of the leader itself. No record gets another until it is applied. */
void jsl_store__append_volume(struct jsl_store *s, Store__Command__Kind kind,
			      Store__Volume v);

/* ---- for the session ---- */

/** Takes @report. */
void jsl_store__take_disk(struct jsl_store *s, struct jsl_store_node *n,
			  Store__DiskReport *report);
/** Ends @report, which may be NULL. */
void jsl_store__lose_disk(struct jsl_store *s, const Store__DiskReport *report);
/** Ends all reports of @n. */
void jsl_store__lose_disks(struct jsl_store *s, const struct jsl_store_node *n);
/** A record, a report or the view of a replicated disk has changed. */
void jsl_store__volumes_have_news(struct jsl_store *s);
void jsl_store__volumes_applied(struct jsl_store *s, const struct jsl_state_effect *e);

/** Call the first one before the woken RPCs are served, and the second one afterwards. */
void jsl_store__volumes_tick(struct jsl_store *s);
void jsl_store__volumes_advance(struct jsl_store *s);
uint64_t jsl_store__volumes_due(const struct jsl_store *s);

#endif
