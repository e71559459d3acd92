/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The calls of an instance; see calls.h. The low bits of an id are the call's index, and
 * the others count up, so an old id does not match a new call.
 */

#include "config.h"

#include <assert.h>
#include <errno.h>
#include <stdlib.h>

#include "base/util.h"
#include "runner/instance/calls.h"

enum { INDEX_BITS = 17, INDEX_MASK = (1 << INDEX_BITS) - 1 };

_Static_assert(JSL_INSTANCE_CONCURRENCY_MAX + JSL_INSTANCE_AHEAD_MAX +
			       JSL_INSTANCE_STREAMS_MAX <=
		       1 << INDEX_BITS,
	       "an id has room for each index");

const struct jsl_call_result jsl_runner__call_no_memory = {
	.status = JSL_STATUS_INTERNAL,
	.message = "The worker is out of memory",
	.detail = "",
};

static uint32_t attached_max(const struct jsl_runner__calls *c)
{
	return c->concurrency + JSL_INSTANCE_AHEAD_MAX;
}

static int add_unused(struct jsl_runner__calls *c)
{
	struct jsl_runner__call *call;

	if (c->n_all == c->capacity) {
		uint32_t capacity = (uint32_t)jsl_max(2 * c->capacity, attached_max(c));
		void *all =
			reallocarray(c->all, capacity, sizeof(struct jsl_runner__call *));

		if (all == NULL)
			return -ENOMEM;
		c->all = all;
		c->capacity = capacity;
	}
	call = calloc(1, sizeof(*call));
	if (call == NULL)
		return -ENOMEM;
	call->id = c->n_all;
	c->all[c->n_all++] = call;
	jsl_list_push_back(&c->unused, &call->link);
	return 0;
}

int jsl_runner__calls_init(struct jsl_runner__calls *c, uint32_t concurrency,
			   uint64_t wall_ms)
{
	int err = 0;

	assert(concurrency > 0 && concurrency <= JSL_INSTANCE_CONCURRENCY_MAX);
	*c = (struct jsl_runner__calls){.concurrency = concurrency,
					.wall_us = wall_ms * 1000};
	jsl_list_init(&c->unused);
	jsl_list_init(&c->running);
	jsl_list_init(&c->ahead);
	jsl_list_init(&c->streaming);
	jsl_list_init(&c->placeless);
	jsl_list_init(&c->due);
	while (err == 0 && c->n_all < attached_max(c))
		err = add_unused(c);
	return err;
}

void jsl_runner__calls_deinit(struct jsl_runner__calls *c)
{
	for (uint32_t i = 0; i < c->n_all; i++) {
		free(c->all[i]->held);
		free(c->all[i]);
	}
	free(c->all);
}

static struct jsl_runner__call *first(const struct jsl_list *list)
{
	return jsl_list_empty(list)
		       ? NULL
		       : jsl_container_of(list->next, struct jsl_runner__call, link);
}

static void move(struct jsl_runner__call *call, struct jsl_list *to)
{
	jsl_list_remove(&call->link);
	jsl_list_push_back(to, &call->link);
}

static void take_place(struct jsl_runner__calls *c, struct jsl_runner__call *call,
		       uint64_t now_us)
{
	assert(c->n_places < c->concurrency);
	c->n_places++;
	call->place = JSL_PLACE_RUNNING;
	call->since_us = now_us;
	move(call, call->streamed != NULL ? &c->streaming : &c->running);
}

struct jsl_runner__call *jsl_runner__calls_open(struct jsl_runner__calls *c, void *tag,
						uint64_t now_us)
{
	struct jsl_runner__call *call = first(&c->unused);

	if (call == NULL || c->n_attached == attached_max(c))
		return NULL;
	c->n_attached++;
	call->id = ++c->serial << INDEX_BITS | (call->id & INDEX_MASK);
	call->has_begun = call->is_detached = call->is_cancelled = false;
	call->state = JSL_CALL_OPEN;
	call->tag = tag;
	call->start_by_us = 0;
	if (c->n_places < c->concurrency) {
		take_place(c, call, now_us);
		return call;
	}
	call->place = JSL_PLACE_AHEAD;
	call->since_us = now_us;
	call->start_by_us = now_us + JSL_INSTANCE_AHEAD_MS * 1000;
	move(call, &c->ahead);
	return call;
}

struct jsl_runner__call *jsl_runner__calls_find(struct jsl_runner__calls *c, uint32_t id)
{
	uint32_t index = id & INDEX_MASK;

	if (index >= c->n_all || c->all[index]->id != id ||
	    c->all[index]->place == JSL_PLACE_NONE)
		return NULL;
	return c->all[index];
}

static void make_due(struct jsl_runner__calls *c, struct jsl_runner__call *call)
{
	assert(call->state == JSL_CALL_OPEN);
	call->state = JSL_CALL_DUE;
	move(call, &c->due);
}

void jsl_runner__calls_settle(struct jsl_runner__calls *c, struct jsl_runner__call *call,
			      const struct jsl_call_result *result, void *held,
			      uint64_t now_us)
{
	make_due(c, call);
	call->result = *result;
	call->result.started = true;
	call->result.run_us = now_us - jsl_min(call->since_us, now_us);
	call->held = held;
}

void jsl_runner__calls_give_back(struct jsl_runner__calls *c,
				 struct jsl_runner__call *call)
{
	make_due(c, call);
	call->result = (struct jsl_call_result){.status = JSL_STATUS_CANCELLED,
						.message = "The call was not started",
						.detail = ""};
}

static void reuse_if_done(struct jsl_runner__calls *c, struct jsl_runner__call *call)
{
	if (call->state != JSL_CALL_TOLD || call->place != JSL_PLACE_NONE)
		return;
	if (call->is_detached)
		c->n_detached--;
	else
		c->n_attached--;
	jsl_list_push_front(&c->unused, &call->link);
}

static void free_place(struct jsl_runner__calls *c, struct jsl_runner__call *call,
		       enum jsl_runner__place to, uint64_t now_us)
{
	struct jsl_runner__call *next;

	c->n_places -= call->place == JSL_PLACE_RUNNING;
	call->place = to;
	if (call->state == JSL_CALL_OPEN)
		move(call, &c->placeless);
	next = first(&c->ahead);
	if (next != NULL && c->n_places < c->concurrency)
		take_place(c, next, now_us);
}

void jsl_runner__calls_stream(struct jsl_runner__calls *c, struct jsl_runner__call *call,
			      struct jsl_runner__streamed *streamed)
{
	assert(call->state == JSL_CALL_OPEN && call->streamed == NULL);
	call->streamed = streamed;
	if (call->place == JSL_PLACE_RUNNING)
		move(call, &c->streaming);
}

int jsl_runner__calls_reserve(struct jsl_runner__calls *c)
{
	return c->n_all > attached_max(c) + c->n_detached ? 0 : add_unused(c);
}

void jsl_runner__calls_detach(struct jsl_runner__calls *c, struct jsl_runner__call *call,
			      uint64_t now_us)
{
	assert(call->streamed != NULL && call->place == JSL_PLACE_RUNNING);
	call->is_detached = true;
	c->n_attached--;
	c->n_detached++;
	assert(c->n_all >= attached_max(c) + c->n_detached);
	free_place(c, call, JSL_PLACE_DETACHED, now_us);
}

void jsl_runner__calls_leave(struct jsl_runner__calls *c, struct jsl_runner__call *call,
			     uint64_t now_us)
{
	assert(call->state != JSL_CALL_OPEN || call->streamed != NULL);
	assert(call->place != JSL_PLACE_NONE);
	free_place(c, call, JSL_PLACE_NONE, now_us);
	reuse_if_done(c, call);
}

/** Returns an open call that has started, or NULL. */
static struct jsl_runner__call *any_running(const struct jsl_runner__calls *c)
{
	if (!jsl_list_empty(&c->running))
		return first(&c->running);
	return first(jsl_list_empty(&c->streaming) ? &c->placeless : &c->streaming);
}

bool jsl_runner__calls_are_running(const struct jsl_runner__calls *c)
{
	return any_running(c) != NULL;
}

bool jsl_runner__calls_are_stuck(const struct jsl_runner__calls *c)
{
	return c->n_places == c->concurrency && jsl_list_empty(&c->running) &&
	       jsl_list_empty(&c->streaming);
}

uint64_t jsl_runner__calls_deadline(const struct jsl_runner__calls *c)
{
	const struct jsl_runner__call *running = first(&c->running);
	const struct jsl_runner__call *ahead = first(&c->ahead);

	/* The agent's clock has nanoseconds, so a whole microsecond must pass. */
	return jsl_min(running != NULL ? running->since_us + c->wall_us : UINT64_MAX,
		       ahead != NULL ? ahead->start_by_us + 1 : UINT64_MAX);
}

bool jsl_runner__calls_expire(struct jsl_runner__calls *c,
			      const struct jsl_call_result *timeout, uint64_t now_us)
{
	struct jsl_runner__call *call;
	bool timed_out = false;

	while ((call = first(&c->ahead)) != NULL && call->start_by_us < now_us)
		jsl_runner__calls_give_back(c, call);
	while ((call = first(&c->running)) != NULL &&
	       call->since_us + c->wall_us <= now_us) {
		jsl_runner__calls_settle(c, call, timeout, NULL, now_us);
		timed_out = true;
	}
	return timed_out;
}

void jsl_runner__calls_abort(struct jsl_runner__calls *c,
			     const struct jsl_call_result *failure, uint64_t input_read,
			     uint64_t now_us)
{
	struct jsl_runner__call *call;

	while ((call = any_running(c)) != NULL || (call = first(&c->ahead)) != NULL) {
		if (call->has_begun || (call->offset < input_read &&
					(call->place == JSL_PLACE_RUNNING || c->blind)))
			jsl_runner__calls_settle(c, call, failure, NULL, now_us);
		else
			jsl_runner__calls_give_back(c, call);
	}
}

bool jsl_runner__calls_pop(struct jsl_runner__calls *c, struct jsl_runner__call *ret_call)
{
	struct jsl_runner__call *call = first(&c->due);

	if (call == NULL)
		return false;
	jsl_list_remove(&call->link);
	*ret_call = *call;
	call->held = NULL;
	call->streamed = NULL;
	call->state = JSL_CALL_TOLD;
	reuse_if_done(c, call);
	return true;
}
