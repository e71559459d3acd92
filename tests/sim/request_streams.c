/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The streams of request_world.h. Their writers fail or fall silent, their readers stall
 * or leave, and their senders cheat. The checks use only what the programs see and the
 * frames on the links.
 */

#include <errno.h>

#include "base/util.h"
#include "request_world.h"

static void require(const struct world *w, const struct flow *f, bool holds,
		    const char *rule, const char *otherwise)
{
	if (!holds)
		world_fail(w, "%s: the stream of %s %u %s", rule,
			   f->sink.key % 2 == UP ? "request" : "reply", f->sink.key / 2,
			   otherwise);
}

/* ---- the programs ---- */

struct flow flow_plan(struct world *w)
{
	static const size_t sizes[] = {1, 100, 5000, 40000, 150000};
	struct flow f = {.planned = true};

	f.source.size = world_rand(w, sizes[world_rand(w, JSL_COUNT(sizes))]);
	f.source.piece =
		jsl_min(1 + f.source.size / (1 + world_rand(w, 30)), SOURCE_PIECE_MAX);
	f.source.stays_open = world_rand(w, 8) == 0;
	f.source.err = world_rand(w, 6) == 0 ? -EIO : 0;
	f.sink.stalls = world_rand(w, 5) == 0;
	f.sink.stall_at = world_rand(w, 2) == 0 ? 0 : world_rand(w, f.source.size + 1);
	return f;
}

struct jsl_stream *flow_open(struct world *w, struct ask *a, enum direction dir)
{
	struct flow *f = &a->flows[dir];
	struct jsl_stream_writer *writer;
	struct jsl_stream *stream;

	f->source.key = f->sink.key = 2 * (unsigned)(a - w->asks) + dir;
	if (!f->planned)
		return NULL;
	if (stream_loop_new(&w->loop, &stream, &writer) < 0)
		abort();
	jsl_stream_set_window(stream, BUDGET / 2);
	source_start(&f->source, writer);
	return stream;
}

void flow_arrive(struct world *w, struct ask *a, enum direction dir,
		 struct jsl_stream *stream)
{
	struct flow *f = &a->flows[dir];

	require(w, f, f->planned == (stream != NULL), "D8", "is missing or invented");
	if (stream != NULL)
		sink_start(&f->sink, stream);
}

void flow_cheat(struct world *w, struct ask *a, enum direction dir)
{
	const struct conn *c = &w->conns[a->link];
	const struct jsl_request_message m = {.kind = JSL_REQUEST_FLOW,
					      .number = a->id,
					      .flow = JSL_FLOW_WINDOW,
					      .size = UINT32_MAX};

	if (!c->has[dir])
		return;
	a->flows[dir].cheats = true;
	if (jsl_requests_receive(w->nodes[c->node[dir]].core, w->now_us, a->link, &m) < 0)
		world_fail(w, "D7: a large credit ends link %d", (int)a->link);
}

void flow_disturb(struct world *w, struct ask *a)
{
	enum direction dir = world_rand(w, 2) == 0 ? UP : DOWN;
	struct flow *f = &a->flows[dir];

	switch (world_rand(w, 8)) {
	case 0: source_stop(&f->source); break;
	case 1: sink_stop(&f->sink); break;
	case 2: flow_cheat(w, a, dir); break;
	case 3: program_abort(w, a); break;
	default: sink_resume(&f->sink); break;
	}
}

bool streams_step(struct world *w)
{
	uint64_t first = world_rand(w, NODES);

	if (world_rand(w, 2) == 0 && stream_loop_step(&w->loop, world_rand(w, 4)))
		return true;
	for (uint64_t i = 0; i < NODES; i++) {
		struct node *n = &w->nodes[(first + i) % NODES];

		if (n->woken) {
			n->woken = false;
			jsl_requests_run_streams(n->core, w->now_us);
			return true;
		}
	}
	return stream_loop_step(&w->loop, 0);
}

/* ---- frames ---- */

static struct ask *find_ask(struct world *w, const struct conn *c, uint64_t number)
{
	for (size_t i = w->n_asks; i > 0; i--) {
		struct ask *a = &w->asks[i - 1];

		if (a->id == number && a->from == c->node[0] && a->from_boot == c->boot)
			return a;
	}
	world_fail(w, "a frame names a request that was never made");
}

static void observe_window(struct world *w, struct flow *f, uint32_t credit)
{
	f->granted += credit;
	f->window = jsl_max(f->window, f->granted - f->sink.read);
	require(w, f, f->window <= JSL_STREAM_WINDOW_MIN + BUDGET, "D7",
		"may buffer more than the budget");
}

static void observe_data(struct world *w, struct flow *f, size_t len)
{
	f->sent += len;
	require(w, f, f->sent <= f->granted || f->cheats, "D7", "exceeds its credit");
}

void streams_observe(struct world *w, uint64_t link, int end,
		     const struct jsl_request_message *m)
{
	const struct conn *c = &w->conns[link];
	struct ask *a;

	if (m->kind != JSL_REQUEST_FLOW && !m->stream)
		return;
	if (w->nodes[c->node[!end]].old)
		world_fail(w, "D9: old node %d gets a stream", c->node[!end]);
	if (m->kind == JSL_REQUEST_CREDIT)
		return;
	a = find_ask(w, c, m->number);
	a->link = link;
	if (m->flow == JSL_FLOW_WINDOW)
		observe_window(w, &a->flows[!end], m->size);
	else if (m->flow == JSL_FLOW_DATA)
		observe_data(w, &a->flows[end], m->piece.len);
}

/* ---- the end ---- */

/* Each end has heard of the other's failure, even if the reader stalls. */
static void check_at_rest(const struct world *w, const struct flow *f)
{
	const struct source *from = &f->source;
	const struct sink *to = &f->sink;

	if (to->stream != NULL && from->writer == NULL && !from->complete)
		require(w, f, jsl_stream_error(to->stream) < 0, "D8",
			"hides its failure");
	if (to->stream == NULL)
		require(w, f, from->writer == NULL, "D8", "is written in vain");
	require(w, f, from->written == 0 || to->asked || f->cheats, "D7",
		"starts before its reader asks");
}

static void check_end(const struct world *w, const struct flow *f)
{
	const struct source *from = &f->source;
	const struct sink *to = &f->sink;

	require(w, f, from->writer == NULL && to->stream == NULL, "D8", "never ends");
	require(w, f, !to->damaged && to->read <= from->written, "D8", "has wrong bytes");
	require(w, f, !to->complete || (from->complete && to->read == from->written),
		"D8", "was cut, and looks complete");
	require(w, f, to->err != -EPROTO || f->cheats, "D7",
		"is wrongly taken for a cheat");
	require(w, f, to->err != -ETIMEDOUT, "D8", "times out after the reply");
}

void streams_finish(struct world *w)
{
	for (size_t i = 0; i < 2 * w->n_asks; i++) {
		struct flow *f = &w->asks[i / 2].flows[i % 2];

		check_at_rest(w, f);
		if (f->source.size == SOURCE_ENDLESS)
			f->source.size = f->source.written;
		f->source.stays_open = false;
		source_run(&f->source);
		sink_resume(&f->sink);
	}
	world_settle(w);
	for (size_t i = 0; i < 2 * w->n_asks; i++)
		check_end(w, &w->asks[i / 2].flows[i % 2]);
	if (w->loop.streams != 0)
		world_fail(w, "D8: %zu streams are never freed", w->loop.streams);
}
