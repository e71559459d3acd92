/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The disk of a node's journal; see node_disk.h. The core hears of the end of a write in
 * the next pass of the loop, because it must not be stepped while its update is carried
 * out.
 */

#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>

#include <event2/event.h>

#include <jsl/err.h>

#include "base/log.h"
#include "node/node_disk.h"

struct jsl_node_disk_state {
	struct event *event; /* carries out `said` */
	uint32_t said;	     /* mask of enum jsl_journal_event_type */
	int failed;
	bool full;
};

/* ---- from the disk ---- */

static void say(struct jsl_node *n, enum jsl_journal_event_type type)
{
	n->disk_state->said |= UINT32_C(1) << type;
	event_active(n->disk_state->event, EV_TIMEOUT, 0);
}

static void on_disk(void *arg, enum jsl_journal_event_type type, int err)
{
	struct jsl_node *n = arg;

	if (type == JSL_JOURNAL_EV_FAILED && n->disk_state->failed == 0) {
		n->disk_state->failed = err;
		jsl_log_write(
			&n->log, JSL_LOG_ERROR, "journal",
			"%s: cannot write: %s. This voter confirms no entries until "
			"it is restarted",
			jsl_io_record_dir(n->record), jsl_strerror(err));
	}
	n->disk_state->full = false;
	if (type != JSL_JOURNAL_EV_RECORDED)
		say(n, type);
	if (type == JSL_JOURNAL_EV_FAILED || type == JSL_JOURNAL_EV_RECORDED)
		jsl_node__record_done(n, err);
}

static void on_full(void *arg)
{
	struct jsl_node *n = arg;

	if (!n->disk_state->full)
		jsl_log_write(&n->log, JSL_LOG_WARN, "journal",
			      "%s: the disk is full. Writing goes on when there is room",
			      jsl_io_record_dir(n->record));
	n->disk_state->full = true;
	say(n, JSL_JOURNAL_EV_TIMER);
}

static void pass_on(evutil_socket_t fd, short what, void *arg)
{
	struct jsl_node *n = arg;
	uint32_t said = n->disk_state->said;

	(void)fd;
	(void)what;
	n->disk_state->said = 0;
	for (int type = 0; said >> type != 0; type++) {
		struct jsl_journal_event ev = {.type = (enum jsl_journal_event_type)type};
		struct jsl_cluster_event step = {.type = JSL_CLUSTER_EV_JOURNAL,
						 .journal = &ev};

		if ((said >> type & 1) != 0)
			(void)jsl_node__step(n, &step);
	}
}

uint32_t jsl_node__disk_conditions(const struct jsl_node *n)
{
	return n->disk_state != NULL && n->disk_state->full ? JSL_NODE_DISK_FULL : 0;
}

/* ---- to the disk ---- */

static void save_record(struct jsl_node *n, struct jsl_journal_record r)
{
	int err;

	if (jsl_io_record_journal(n->record).lacking && !r.lacking)
		jsl_log_write(&n->log, JSL_LOG_INFO, "journal",
			      "this voter has stored all entries that it lacked");
	jsl_io_record_set_journal(n->record, r);
	err = jsl_node__record_save(n, NULL, JSL_NODE_SAVES_JOURNAL);
	if (err < 0)
		on_disk(n, JSL_JOURNAL_EV_FAILED, err);
	else if (err == 0)
		say(n, JSL_JOURNAL_EV_RECORDED);
}

void jsl_node__disk_update(struct jsl_node *n, const struct jsl_journal_update *up)
{
	const struct jsl_journal *j = jsl_cluster_journal(n->cluster);

	if (up->record)
		save_record(n, up->to_record);
	if (up->write_from != 0)
		jsl_io_journal_write(n->disk, jsl_journal_position(j, up->write_from - 1),
				     jsl_journal_entry(j, up->write_from),
				     (size_t)(up->write_to - up->write_from + 1));
	if (up->store != NULL)
		jsl_io_journal_store(n->disk, up->store, up->restart);
}

/* ---- the start ---- */

static int refuse(const struct jsl_node *n, int err, const struct jsl_node_errmsg *to)
{
	return jsl_node__refuse(to, err, "%s: journal: %s", jsl_io_record_dir(n->record),
				jsl_strerror(err));
}

int jsl_node__disk_open(struct jsl_node *n, const char *writer,
			struct jsl_io_journal_found *ret_found,
			const struct jsl_node_errmsg *to)
{
	struct jsl_io_journal_opts opts = {.base = n->base,
					   .dir = jsl_io_record_dir(n->record),
					   .writer = writer,
					   .used = jsl_io_record_journal(n->record).used,
					   .done = on_disk,
					   .full = on_full,
					   .arg = n};
	int r;

	*ret_found = (struct jsl_io_journal_found){0};
	n->disk_state = calloc(1, sizeof(*n->disk_state));
	if (n->disk_state == NULL)
		return -ENOMEM;
	n->disk_state->event = event_new(n->base, -1, 0, pass_on, n);
	if (n->disk_state->event == NULL || jsl_node__record_init(n) < 0)
		return -ENOMEM;
	r = jsl_io_journal_open(&n->disk, &opts, ret_found);
	return r < 0 ? refuse(n, r, to) : 0;
}

/* The record says that this voter may lack entries before anything is cut (L12). */
static int note_damage(struct jsl_node *n, const struct jsl_io_journal_found *f)
{
	struct jsl_journal_record r = jsl_io_record_journal(n->record);

	if (f->recovery.damage == NULL || jsl_io_record_get(n->record) == NULL)
		return 0;
	jsl_log_write(&n->log, JSL_LOG_ERROR, "journal",
		      "%s/journal-%" PRIu64
		      ": %s. This voter takes what it lacks from the others",
		      jsl_io_record_dir(n->record), f->recovery.file, f->recovery.damage);
	r.lacking = true;
	jsl_io_record_set_journal(n->record, r);
	return jsl_io_record_save(n->record, jsl_io_record_get(n->record));
}

int jsl_node__disk_begin(struct jsl_node *n, const struct jsl_io_journal_found *found,
			 const struct jsl_node_errmsg *to)
{
	int r = note_damage(n, found);

	if (r == 0)
		r = jsl_io_journal_begin(n->disk, found);
	return r < 0 ? refuse(n, r, to) : 0;
}

void jsl_node__disk_close(struct jsl_node *n)
{
	jsl_io_journal_close(n->disk);
	if (n->disk_state != NULL && n->disk_state->event != NULL)
		event_free(n->disk_state->event);
	free(n->disk_state);
}
