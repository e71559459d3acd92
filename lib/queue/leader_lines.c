/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Jobs wait in one line for each set of needs (Q15). So a job that no free worker fits
 * holds up only jobs that fit no such worker either, and a step looks only at the first
 * job of each line. Invariant: a job has a line if and only if it has a payload.
 */

#include <stdlib.h>

#include "base/rule.h"
#include "queue/leader_int.h"

static void add_line(struct jsl_queue_leader *l, struct jsl_queue_line *line,
		     uint64_t needs)
{
	*line = (struct jsl_queue_line){.needs = needs};
	jsl_list_init(&line->retries);
	jsl_list_init(&line->new_jobs);
	jsl_list_push_back(&l->lines, &line->node);
}

void jsl_queue__lines_init(struct jsl_queue_leader *l)
{
	jsl_list_init(&l->lines);
	add_line(l, &l->plain_line, 0);
}

struct jsl_queue_line *jsl_queue__line_make(struct jsl_queue_leader *l, uint64_t needs)
{
	struct jsl_queue_line *line;

	jsl_list_foreach (it, &l->lines)
		if (jsl_queue__line_at(it)->needs == needs)
			return jsl_queue__line_at(it);
	line = malloc(sizeof(*line));
	if (line != NULL)
		add_line(l, line, needs);
	return line;
}

void jsl_queue__lines_sweep(struct jsl_queue_leader *l)
{
	jsl_list_foreach_safe (it, &l->lines) {
		struct jsl_queue_line *line = jsl_queue__line_at(it);

		if (line->n_jobs > 0 || line == &l->plain_line)
			continue;
		jsl_list_remove(&line->node);
		free(line);
	}
}

bool jsl_queue__fits(const struct jsl_queue_peer *w, uint64_t needs)
{
	return (needs & ~w->features) == 0 || !JSL_RULE(Q15);
}

bool jsl_queue__new_job_fits(const struct jsl_queue_leader *l,
			     const struct jsl_queue_peer *w)
{
	jsl_list_foreach (it, &l->lines) {
		const struct jsl_queue_line *line = jsl_queue__line_at(it);

		if (!jsl_list_empty(&line->new_jobs) && jsl_queue__fits(w, line->needs))
			return true;
	}
	return false;
}
