/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Saves the record of a node. If the node has a journal, jsl-writer writes the record, so
 * that a slow disk does not stop the loop (L10). One write is under way at a time, and
 * the next one has all changes made meanwhile. A failed save is fatal.
 */

#include <errno.h>
#include <stdio.h>

#include <event2/event.h>

#include "io/journal_disk.h"
#include "io/release.h"
#include "node/node_int.h"

static void begin(struct jsl_node *n)
{
	struct jsl_node_save *s = &n->save;
	uint8_t slot[JSL_IO_RECORD_SLOT];
	uint64_t offset;
	int r = jsl_io_record_prepare(n->record, &s->rec, slot, &offset);

	s->busy = true;
	s->now = s->next;
	s->next = 0;
	if (r == 0)
		jsl_io_journal_write_record(n->disk, slot, sizeof(slot), offset);
	else
		jsl_node__record_done(n, r);
}

int jsl_node__record_save(struct jsl_node *n, const struct jsl_election_record *rec,
			  uint32_t whose)
{
	struct jsl_node_save *s = &n->save;

	if (rec != NULL)
		s->rec = *rec;
	else if (!s->busy)
		s->rec = *jsl_io_record_get(n->record);
	if (n->disk == NULL || jsl_io_record_get(n->record) == NULL)
		return jsl_io_record_save(n->record, &s->rec);
	s->next |= whose;
	if (s->busy)
		s->again = true;
	else
		begin(n);
	return 1;
}

void jsl_node__record_failed(struct jsl_node *n, int err)
{
	char text[JSL_NODE_ERRMSG_MAX];

	snprintf(text, sizeof(text), "%s: cannot save the record",
		 jsl_io_record_dir(n->record));
	jsl_node__fatal(n, err, text);
}

void jsl_node__record_done(struct jsl_node *n, int err)
{
	struct jsl_node_save *s = &n->save;

	if (!s->busy)
		return;
	s->busy = false;
	s->ended |= s->now;
	s->err = err;
	jsl_io_record_commit(n->record, err);
	if (err < 0)
		jsl_node__record_failed(n, err);
	event_active(s->event, EV_TIMEOUT, 0);
	if (s->again) {
		s->again = false;
		begin(n);
	}
}

/* Tells the journal or the election that its change is saved. This runs from the loop,
 * because a core must not be stepped during a step. */
static void tell(evutil_socket_t fd, short what, void *arg)
{
	struct jsl_node *n = arg;
	struct jsl_journal_event recorded = {.type = n->save.err == 0
							     ? JSL_JOURNAL_EV_RECORD_SAVED
							     : JSL_JOURNAL_EV_FAILED};
	struct jsl_cluster_event journal = {.type = JSL_CLUSTER_EV_JOURNAL,
					    .journal = &recorded};
	struct jsl_cluster_event election = {.type = JSL_CLUSTER_EV_RECORD,
					     .err = n->save.err};
	uint32_t whose = n->save.ended;

	(void)fd;
	(void)what;
	n->save.ended = 0;
	if ((whose & JSL_NODE_SAVES_JOURNAL) != 0)
		(void)jsl_node__step(n, &journal);
	if ((whose & JSL_NODE_SAVES_ELECTION) != 0)
		(void)jsl_node__step(n, &election);
}

int jsl_node__record_init(struct jsl_node *n)
{
	n->save.event = event_new(n->base, -1, 0, tell, n);
	return n->save.event != NULL ? 0 : -ENOMEM;
}

void jsl_node__record_deinit(struct jsl_node *n)
{
	jsl_io_event_free(n->save.event);
}
