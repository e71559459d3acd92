/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_QUEUE_INT_H
#define JSL_QUEUE_INT_H

/*
 * Shared by the three queue cores: the update that a step builds, and helpers for ids and
 * nodes. A shortage of memory never leaves half a change behind: a step reserves the
 * memory that its event needs before it changes anything. Other work (assignments,
 * resubmissions, deliveries) is done while there is room, and continues in a later step.
 */

#include <stdbool.h>
#include <string.h>

#include <jsl/queue.h>

#include "base/map.h"

/* Most messages in one update, to limit its memory. The deadline is then at once, and
 * the next step goes on. */
#define JSL_QUEUE_BATCH 1024

/* Time until the next try after a shortage of memory, or outside the lease. */
#define JSL_QUEUE_RETRY_US UINT64_C(10000)

/* Most messages that answer one message of a peer: see jsl_queue__out_reserve(). */
#define JSL_QUEUE_DIRECT 8

struct jsl_queue_vec {
	void *items;
	size_t n, cap;
};

struct jsl_queue_out {
	struct jsl_queue_vec messages; /* each item has a reference to its payload */
	struct jsl_queue_vec starts;   /* the same */
	struct jsl_queue_vec results;  /* the same */
	struct jsl_queue_vec progress; /* the same */
	struct jsl_queue_vec stops;
	struct jsl_queue_vec probes;
	struct jsl_queue_vec notes;
	uint64_t now_us;
	bool more;    /* the batch is full: step again at once */
	bool starved; /* no memory, or outside the lease: step again soon */
};

void jsl_queue__out_deinit(struct jsl_queue_out *out);

/** Clear the last update and begin one at @now_us. */
void jsl_queue__out_begin(struct jsl_queue_out *out, uint64_t now_us);

/** Fill @ret_up. Its pointers are valid until the next jsl_queue__out_begin(). */
void jsl_queue__out_publish(const struct jsl_queue_out *out,
			    struct jsl_queue_update *ret_up);

/** Reserve room for @n more items of @size bytes. Returns 0 or -ENOMEM. */
int jsl_queue__vec_reserve(struct jsl_queue_vec *v, size_t n, size_t size);

/** Reserve room for @n more messages and notes. Returns 0 or -ENOMEM. */
int jsl_queue__out_reserve(struct jsl_queue_out *out, size_t n);

/** Reserve room for one more piece of work. Returns false if it must wait for the next
 * step. */
bool jsl_queue__out_room(struct jsl_queue_out *out);

/** The same for work that sends @n more messages. */
bool jsl_queue__out_room_for(struct jsl_queue_out *out, size_t n);

/** When to go on with unfinished work; UINT64_MAX if there is none. */
uint64_t jsl_queue__out_deadline(const struct jsl_queue_out *out);

/*
 * Append an item. Without memory they return NULL or have no effect; this cannot happen
 * after a reserve. Set a payload with jsl_queue__set_payload(), which takes a reference.
 */
struct jsl_queue_message *jsl_queue__out_message(struct jsl_queue_out *out,
						 enum jsl_queue_kind kind, uint64_t link,
						 struct jsl_queue_id job);
struct jsl_queue_message *jsl_queue__out_start(struct jsl_queue_out *out,
					       const struct jsl_queue_message *m);
struct jsl_queue_message *jsl_queue__out_result(struct jsl_queue_out *out,
						const struct jsl_queue_message *m);
struct jsl_queue_message *jsl_queue__out_progress(struct jsl_queue_out *out,
						  const struct jsl_queue_message *m);
void jsl_queue__out_stop(struct jsl_queue_out *out, struct jsl_queue_id job);
void jsl_queue__out_probe(struct jsl_queue_out *out, struct jsl_queue_node node);
void jsl_queue__out_note(struct jsl_queue_out *out, const struct jsl_queue_note *note);

static inline void jsl_queue__set_payload(struct jsl_queue_message *m,
					  struct jsl_blob *payload)
{
	m->payload = jsl_blob_ref(payload);
}

static inline struct jsl_key jsl_queue__key(struct jsl_queue_id id)
{
	struct jsl_key key;

	memcpy(&key.hi, id.bytes, 8);
	memcpy(&key.lo, id.bytes + 8, 8);
	return key;
}

static inline bool jsl_queue__same_node(struct jsl_queue_node a, struct jsl_queue_node b)
{
	return a.id == b.id && a.boot == b.boot;
}

static inline bool jsl_queue__is_zero(struct jsl_queue_id id)
{
	static const struct jsl_queue_id zero;

	return memcmp(&id, &zero, sizeof(id)) == 0;
}

/** @now_us + @t, at most UINT64_MAX. */
static inline uint64_t jsl_queue__after(uint64_t now_us, uint64_t t)
{
	return t > UINT64_MAX - now_us ? UINT64_MAX : now_us + t;
}

/* This node has another boot number from now on (R16). Its links must be down. */
void jsl_queue_submitter__take_boot(struct jsl_queue_submitter *s, uint64_t boot);
void jsl_queue_worker__take_boot(struct jsl_queue_worker *w, uint64_t boot);
/**
 * This node is a voter from now on, or none. A new voter counts only once it has promised
 * the highest epoch that this worker has seen, so call this again after each promise.
 */
void jsl_queue_worker__set_voter(struct jsl_queue_worker *w, bool voter);

/* R18: replaces the option resume_us. silence_us grows by as much. */
void jsl_queue_leader__set_resume(struct jsl_queue_leader *l, uint64_t resume_us);

/* L29: the next leadership may have any epoch. Call this only after RESIGN. */
void jsl_queue_leader__forget_epoch(struct jsl_queue_leader *l);

/* For jsl_service_claim_for(), JSL_SERVICE_SLOT and JSL_SERVICE_RECOVERED. Step after a
 * claim. */
void jsl_queue_leader__claim(struct jsl_queue_leader *l, uint32_t share,
			     const uint64_t *needs, size_t n_kinds);
uint32_t jsl_queue_leader__held_kinds(const struct jsl_queue_leader *l);
bool jsl_queue_leader__has_recovered(const struct jsl_queue_leader *l);

/* Check the invariants by assert(), in linear time. Simulators and debug builds call
 * these after each step. */
void jsl_queue_submitter__check(const struct jsl_queue_submitter *s);
void jsl_queue_leader__check(const struct jsl_queue_leader *l);
void jsl_queue_worker__check(const struct jsl_queue_worker *w);

#if defined(JSL_DEBUG) || defined(JSL_SANITIZED)
#define JSL_QUEUE_CHECK(call) (call)
#else
#define JSL_QUEUE_CHECK(call) ((void)0)
#endif

#endif
