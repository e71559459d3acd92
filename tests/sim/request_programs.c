/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The programs of request_world.h. They ask, cancel and reply at random, and check each
 * notice against what the other side has seen. A payload begins with the number of its
 * request in the world, and its other bytes follow from that.
 */

#include <errno.h>
#include <string.h>

#include "request_world.h"

static int number_of(const struct world *w, const struct ask *a)
{
	return (int)(a - w->asks);
}

static uint8_t byte_of(int number, size_t at)
{
	return (uint8_t)(at < 2 ? (size_t)number >> 8 * at
				: (size_t)number * 31 + at / 7);
}

static struct jsl_blob *payload(int number, size_t size)
{
	struct jsl_blob *b = jsl_blob_new(NULL, size);
	uint8_t *bytes = jsl_blob_fill(b);

	for (size_t i = 0; i < size; i++)
		bytes[i] = byte_of(number, i);
	return b;
}

static bool is_payload(const struct jsl_blob *b, int number, size_t size)
{
	const uint8_t *bytes = jsl_blob_data(b);
	bool same = jsl_blob_len(b) == size;

	for (size_t i = 0; same && i < size; i++)
		same = bytes[i] == byte_of(number, i);
	return same;
}

size_t program_size(struct world *w)
{
	switch (world_rand(w, 6)) {
	case 0: return PIECE - 1 + world_rand(w, 3);
	case 1: return 2 + world_rand(w, PAYLOAD_MAX - 1);
	default: return 2 + world_rand(w, PIECE / 2);
	}
}

struct ask *program_ask(struct world *w, struct ask plan)
{
	struct ask *a = &w->asks[w->n_asks];
	struct jsl_blob *data = payload((int)w->n_asks++, plan.size);
	struct jsl_stream *stream;
	int r;

	*a = plan;
	a->from_boot = w->nodes[a->from].boot;
	stream = flow_open(w, a, UP);
	world_starve(w, true);
	r = jsl_requests_ask(w->nodes[a->from].core, w->now_us, world_name(w, a->to),
			     data, stream, a->deadline_us,
			     (struct jsl_requests_caller){.arg = a}, &a->id);
	world_starve(w, false);
	a->open = r == 0;
	a->unsent = r < 0;
	jsl_stream_unref(stream);
	jsl_blob_unref(data);
	return a;
}

void program_cancel(struct world *w, struct ask *a)
{
	if (a->from_boot == w->nodes[a->from].boot)
		jsl_requests_cancel(w->nodes[a->from].core, w->now_us, a->id);
	a->open = false;
}

void program_reply(struct world *w, struct ask *a)
{
	struct jsl_requests *core = w->nodes[a->to].core;
	struct jsl_stream *stream;
	struct jsl_blob *data;
	int r;

	if (!a->served)
		return;
	data = payload(number_of(w, a), a->reply_size);
	stream = flow_open(w, a, DOWN);
	world_starve(w, true);
	r = jsl_requests_reply(core, a->served_id, data, stream);
	world_starve(w, false);
	if (r == -EOPNOTSUPP && w->nodes[a->from].old) {
		a->flows[DOWN].planned = false;
		r = jsl_requests_reply(core, a->served_id, data, NULL);
	}
	a->served = false;
	a->replied = r == 0;
	jsl_stream_unref(stream);
	jsl_blob_unref(data);
}

void program_abort(struct world *w, struct ask *a)
{
	if (a->to_boot == w->nodes[a->to].boot)
		jsl_requests_abort(w->nodes[a->to].core, a->served_id);
	a->served = false;
}

/* ---- notices ---- */

static void ended(struct world *w, const struct jsl_requests_notice *it)
{
	struct ask *a = it->caller.arg;
	const struct jsl_stream_writer *writer = a->flows[UP].source.writer;
	int number = number_of(w, a);

	if (!a->open || a->id != it->id)
		world_fail(w, "D1: request %d ends twice, or after its cancel", number);
	if (!it->sent && a->arrived)
		world_fail(w, "D1: request %d has arrived, and counts as not sent",
			   number);
	if (it->err == 0 && !(a->replied && is_payload(it->data, number, a->reply_size)))
		world_fail(w, "D1: request %d has a wrong reply", number);
	if (it->err == -ETIMEDOUT && w->now_us < a->deadline_us)
		world_fail(w, "D1: request %d times out early", number);
	a->open = false;
	a->unsent = !it->sent;
	a->err = it->err;
	w->tally->replies += it->err == 0;
	w->tally->errors += it->err != 0;
	if (it->err == 0)
		flow_arrive(w, a, DOWN, it->stream);
	if (it->stream == NULL && writer != NULL && jsl_stream_room(writer) != -EPIPE)
		world_fail(w, "D8: request %d ends, but the node keeps its stream",
			   number);
}

static void arrived(struct world *w, int node, const struct jsl_requests_notice *it)
{
	const uint8_t *bytes = jsl_blob_data(it->data);
	int number = bytes[0] | bytes[1] << 8;
	struct ask *a = &w->asks[number];

	if (!is_payload(it->data, number, a->size) || !w->nodes[node].serves)
		world_fail(w, "D1: node %d gets a request that it must not get", node);
	if (a->to != node || it->from.id != (uint64_t)a->from + 1)
		world_fail(w, "D2: request %d reaches another node", number);
	if (a->arrived || a->unsent)
		world_fail(w, "D1: request %d arrives twice, or counts as not sent",
			   number);
	a->arrived = a->served = true;
	a->served_id = it->id;
	a->to_boot = w->nodes[node].boot;
	flow_arrive(w, a, UP, it->stream);
}

static void cancelled(struct world *w, int node, uint64_t id)
{
	for (struct ask *a = w->asks; a < w->asks + w->n_asks; a++) {
		if (a->served && a->to == node && a->served_id == id) {
			a->served = false;
			return;
		}
	}
	world_fail(w, "D5: node %d is told of a request that it does not have", node);
}

void program_listen(struct world *w, int node)
{
	struct jsl_requests_notice it;

	while (jsl_requests_pop(w->nodes[node].core, &it)) {
		if (it.type == JSL_REQUESTS_ENDED)
			ended(w, &it);
		else if (it.type == JSL_REQUESTS_ARRIVED)
			arrived(w, node, &it);
		else
			cancelled(w, node, it.id);
		jsl_blob_unref(it.data);
		jsl_stream_unref(it.stream);
	}
}

/* D4, as the program sees it once it has all notices. */
void program_check_bounds(const struct world *w, int node)
{
	size_t calls[NODES + 1] = {0}, streams[NODES + 1] = {0}, large[NODES + 1] = {0};

	for (const struct ask *a = w->asks; a < w->asks + w->n_asks; a++) {
		size_t *count = a->flows[UP].planned ? streams : calls;

		if (!a->served || a->to != node)
			continue;
		count[a->from]++, count[NODES]++;
		large[a->from] += a->size > PIECE ? a->size : 0;
		large[NODES] += a->size > PIECE ? a->size : 0;
	}
	for (int from = 0; from < NODES; from++)
		if (calls[from] > w->opts.max_calls_each ||
		    streams[from] > w->opts.max_streams_each ||
		    large[from] > w->opts.max_bytes / 2)
			world_fail(w, "D4: node %d holds too much of node %d", node,
				   from);
	if (calls[NODES] > w->opts.max_calls || large[NODES] > w->opts.max_bytes)
		world_fail(w, "D4: node %d holds too much", node);
	if (streams[NODES] > w->opts.max_streams)
		world_fail(w, "D4: node %d has too many streams", node);
}
