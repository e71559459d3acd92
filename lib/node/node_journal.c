/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The journal of a node: connects the core to the disk, and to the state of the program.
 *
 * The program hears of entries after the step that committed them, like of everything
 * else. Then it makes snapshots in the same order, so that each has exactly what was
 * applied before. What the disk says comes into the next pass of the loop, since the core
 * must not be stepped while its update is carried out.
 */

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include <event2/event.h>

#include <jsl/err.h>
#include <jsl/journal.h>

#include "base/log.h"
#include "io/clock.h"
#include "io/journal_disk.h"
#include "node/node_int.h"

/* An append whose callback waits. */
struct append {
	struct append *next;
	uint64_t number;
	void (*done)(void *arg);
	void *arg;
};

struct jsl_node_state {
	struct jsl_node_journal opts;
	struct event *event; /* carries out `said` */
	uint32_t said;	     /* mask of enum jsl_journal_event_type */
	int failed;
	bool full_told;
	uint64_t waiting; /* entries that the program has not applied yet */
	uint64_t number;  /* of the last append */
	struct append *appends, **appends_end;
	/* the snapshot that the program fills; NULL: none */
	struct jsl_blob *snapshot;
	uint64_t snapshot_index;
	struct event *fill_event;
};

_Static_assert(JSL_NODE_ENTRY_MAX == JSL_JOURNAL_ENTRY_MAX, "an entry fits");

/* ---- from the disk ---- */

static void say(struct jsl_node *n, enum jsl_journal_event_type type)
{
	n->state->said |= UINT32_C(1) << type;
	event_active(n->state->event, EV_TIMEOUT, 0);
}

static void on_disk(void *arg, enum jsl_journal_event_type type, int err)
{
	struct jsl_node *n = arg;

	if (type == JSL_JOURNAL_EV_FAILED && n->state->failed == 0) {
		n->state->failed = err;
		jsl_log_write(
			&n->log, JSL_LOG_ERROR, "journal",
			"%s: cannot write: %s. This voter confirms no entries until "
			"it is restarted",
			jsl_io_record_dir(n->record), jsl_strerror(err));
	}
	n->state->full_told = false;
	if (type != JSL_JOURNAL_EV_RECORDED)
		say(n, type);
	if (type == JSL_JOURNAL_EV_FAILED || type == JSL_JOURNAL_EV_RECORDED)
		jsl_node__record_done(n, err);
}

static void on_full(void *arg)
{
	struct jsl_node *n = arg;

	if (!n->state->full_told)
		jsl_log_write(&n->log, JSL_LOG_WARN, "journal",
			      "%s: the disk is full. Writing goes on when there is room",
			      jsl_io_record_dir(n->record));
	n->state->full_told = true;
}

static void pass_on(evutil_socket_t fd, short what, void *arg)
{
	struct jsl_node *n = arg;
	uint32_t said = n->state->said;

	(void)fd;
	(void)what;
	n->state->said = 0;
	for (int type = 0; said >> type != 0; type++) {
		struct jsl_journal_event ev = {.type = (enum jsl_journal_event_type)type};
		struct jsl_cluster_event step = {.type = JSL_CLUSTER_EV_JOURNAL,
						 .journal = &ev};

		if ((said >> type & 1) != 0)
			(void)jsl_node__step(n, &step);
	}
}

/* ---- an update of the core ---- */

static void save_record(struct jsl_node *n, struct jsl_journal_record r)
{
	bool used, lacking;
	int err;

	jsl_io_record_journal(n->record, &used, &lacking);
	jsl_io_record_set_journal(n->record, r.used, r.lacking);
	if (lacking && !r.lacking)
		jsl_log_write(&n->log, JSL_LOG_INFO, "journal",
			      "this voter has stored all entries that it lacked");
	err = jsl_node__record_save(n, NULL, JSL_NODE_SAVES_JOURNAL);
	if (err < 0)
		on_disk(n, JSL_JOURNAL_EV_FAILED, err);
	else if (err == 0)
		say(n, JSL_JOURNAL_EV_RECORDED);
}

static void notify(struct jsl_node *n, enum jsl_node_notice_type type,
		   struct jsl_node_entry entry)
{
	jsl_blob_ref(entry.data);
	n->state->waiting++;
	jsl_node__notify(n, (struct jsl_node_notice){.type = type, .entry = entry});
}

static void notify_entries(struct jsl_node *n, const struct jsl_journal_update *up)
{
	const struct jsl_journal *j = jsl_cluster_journal(n->cluster);

	for (uint64_t i = up->apply_from; i != 0 && i <= up->apply_to; i++) {
		const struct jsl_journal_entry *e = jsl_journal_entry(j, i);

		if (e->kind == JSL_JOURNAL_DATA && !e->again && jsl_blob_len(e->data) > 0)
			notify(n, JSL_NODE_NOTICE_APPLY,
			       (struct jsl_node_entry){i, e->origin, e->data, e->epoch});
	}
	if (up->apply_from != 0 || up->load != NULL)
		notify(n, JSL_NODE_NOTICE_APPENDED,
		       (struct jsl_node_entry){.index = jsl_journal_appended(j)});
}

void jsl_node__journal_update(void *arg, const struct jsl_journal_update *up)
{
	struct jsl_node *n = arg;
	const struct jsl_journal *j = jsl_cluster_journal(n->cluster);

	if (up->diverged)
		jsl_node__fatal(n, JSL_E_CORRUPT,
				"the journal of this voter differs from that of the "
				"others: stop it and delete its directory");
	if (up->load != NULL)
		notify(n, JSL_NODE_NOTICE_LOAD,
		       (struct jsl_node_entry){.data = up->load});
	notify_entries(n, up);
	if (up->record)
		save_record(n, up->to_record);
	if (up->write_from != 0)
		jsl_io_journal_write(n->disk, jsl_journal_position(j, up->write_from - 1),
				     jsl_journal_entry(j, up->write_from),
				     (size_t)(up->write_to - up->write_from + 1));
	if (up->store != NULL)
		jsl_io_journal_store(n->disk, up->store, up->restart);
	if (up->save != 0)
		notify(n, JSL_NODE_NOTICE_SAVE,
		       (struct jsl_node_entry){.index = up->save});
}

/* ---- to the program ---- */

/* A timer of no time lets the loop look at its sockets between two parts. */
static void fill(evutil_socket_t fd, short what, void *arg)
{
	struct jsl_node *n = arg;
	struct jsl_node_state *s = n->state;
	struct jsl_journal_event ev = {.type = JSL_JOURNAL_EV_SAVED,
				       .number = s->snapshot_index,
				       .data = s->snapshot};
	struct jsl_cluster_event step = {.type = JSL_CLUSTER_EV_JOURNAL, .journal = &ev};

	(void)fd;
	(void)what;
	while (ev.data != NULL && s->opts.fill != NULL &&
	       !s->opts.fill(s->opts.arg, ev.data))
		if (event_add(s->fill_event, &(struct timeval){0}) == 0)
			return;
	s->snapshot = NULL;
	(void)jsl_node__step(n, &step);
	jsl_blob_unref(ev.data);
}

static void notify_save(struct jsl_node *n, uint64_t index)
{
	struct jsl_node_state *s = n->state;

	(void)event_del(s->fill_event);
	jsl_blob_unref(s->snapshot);
	s->snapshot = s->opts.save(s->opts.arg);
	s->snapshot_index = index;
	fill(-1, 0, n);
}

static void notify_appended(struct jsl_node *n, uint64_t number)
{
	bool freed = false, *outer = n->freed;

	jsl_node__watch_free(n, &freed);
	while (!freed && n->state->appends != NULL &&
	       n->state->appends->number <= number) {
		struct append *a = n->state->appends;

		n->state->appends = a->next;
		if (a->next == NULL)
			n->state->appends_end = &n->state->appends;
		if (a->done != NULL)
			a->done(a->arg);
		free(a);
	}
	if (!freed)
		jsl_node__watch_free(n, outer);
	else if (outer != NULL)
		*outer = true;
}

void jsl_node__journal_notice(struct jsl_node *n, const struct jsl_node_notice *it)
{
	const struct jsl_node_journal *o = &n->state->opts;

	n->state->waiting--;
	switch (it->type) {
	case JSL_NODE_NOTICE_LOAD: o->load(o->arg, it->entry.data); break;
	case JSL_NODE_NOTICE_APPLY: o->apply(o->arg, &it->entry); break;
	case JSL_NODE_NOTICE_SAVE: notify_save(n, it->entry.index); break;
	default: notify_appended(n, it->entry.index); break;
	}
}

/* ---- calls ---- */

int jsl_node_append(struct jsl_node *n, struct jsl_blob *data, void (*done)(void *arg),
		    void *arg)
{
	struct jsl_journal_event ev = {.type = JSL_JOURNAL_EV_APPEND, .data = data};
	struct jsl_cluster_event step = {.type = JSL_CLUSTER_EV_JOURNAL, .journal = &ev};
	struct append *a;
	int r;

	if (n->state == NULL || data == NULL)
		return -EINVAL;
	a = calloc(1, sizeof(*a));
	if (a == NULL)
		return -ENOMEM;
	*a = (struct append){.number = n->state->number + 1, .done = done, .arg = arg};
	ev.number = a->number;
	r = jsl_node__step(n, &step);
	if (r < 0) {
		free(a);
		return r;
	}
	n->state->number++;
	*n->state->appends_end = a;
	n->state->appends_end = &a->next;
	return 0;
}

bool jsl_node_is_current(const struct jsl_node *n)
{
	return n->state != NULL && n->state->waiting == 0 &&
	       jsl_journal_may_read(jsl_cluster_journal(n->cluster), jsl_io_now_us(),
				    jsl_cluster_lease_end(n->cluster));
}

/* ---- the start ---- */

static int take_opts(struct jsl_node *n, const struct jsl_node_journal *given,
		     const struct jsl_node_errmsg *to)
{
	struct jsl_node_state *s = n->state;
	int r = jsl_opts_in(&s->opts, given);

	if (r < 0)
		return jsl_node__refuse(to, r, "journal: %s", jsl_strerror(r));
	if (s->opts.apply == NULL || s->opts.save == NULL || s->opts.load == NULL)
		return jsl_node__refuse(
			to, -EINVAL,
			"journal: a callback is missing: set apply, save and load");
	if (s->opts.writer == NULL)
		s->opts.writer = JSL_WRITER;
	if (access(s->opts.writer, X_OK) < 0) {
		r = -errno;
		return jsl_node__refuse(to, r, "journal.writer = %s: %s", s->opts.writer,
					jsl_strerror(r));
	}
	return 0;
}

static struct jsl_journal_record read_record(const struct jsl_node *n)
{
	struct jsl_journal_record r = {0};

	jsl_io_record_journal(n->record, &r.used, &r.lacking);
	return r;
}

static int restore(struct jsl_node *n, struct jsl_journal *j,
		   const struct jsl_io_journal_found *f)
{
	const struct jsl_journal__entries *log = &f->recovery.log;
	int r = 0;

	if (f->snapshot.data != NULL) {
		jsl_journal_restore_snapshot(j, &f->snapshot);
		notify(n, JSL_NODE_NOTICE_LOAD,
		       (struct jsl_node_entry){.data = f->snapshot.data});
	}
	for (uint64_t i = log->base.index + 1;
	     r == 0 && i <= jsl_journal__last(log).index; i++)
		r = jsl_journal_restore_entry(j, jsl_journal__at(log, i));
	return r;
}

static int new_journal(struct jsl_node *n, const struct jsl_node_identity *who,
		       const struct jsl_io_journal_found *f, struct jsl_journal **ret_j)
{
	struct jsl_journal_opts opts = {.id = n->id,
					.boot = who->boot,
					.voters = &who->voters,
					.limits = JSL_JOURNAL_LIMITS_INIT,
					.record = read_record(n)};
	int r;

	if (who->has_record)
		opts.promise =
			(struct jsl_election_leader){.epoch = who->record.promised_epoch,
						     .id = who->record.promised_to};
	r = jsl_journal_new(ret_j, &opts);
	return r == 0 ? restore(n, *ret_j, f) : r;
}

/*
 * A person has decided that what is lost is lost (L13). Voters with new disks may have
 * had all epochs before. So the time in seconds is the next one: no entry of a voter that
 * comes back later can be mistaken for a new one.
 */
static int accept_loss(struct jsl_node *n, struct jsl_node_identity *who)
{
	struct jsl_journal_record r = read_record(n);
	uint64_t epoch = (uint64_t)time(NULL);

	if (!n->state->opts.accept_loss || !r.lacking || !who->has_record)
		return 0;
	jsl_log_write(&n->log, JSL_LOG_WARN, "journal",
		      "this voter counts again, though it may lack entries: its loss was "
		      "accepted");
	if (who->record.promised_epoch < epoch) {
		who->record.promised_epoch = epoch;
		who->record.promised_to = 0;
	}
	jsl_io_record_set_journal(n->record, r.used, false);
	return jsl_io_record_save(n->record, &who->record);
}

/* The record says that this voter may lack entries before anything is cut (L12). */
static int note_damage(struct jsl_node *n, const struct jsl_io_journal_found *f)
{
	struct jsl_journal_record r = read_record(n);

	if (f->recovery.damage == NULL || jsl_io_record_get(n->record) == NULL)
		return 0;
	jsl_log_write(&n->log, JSL_LOG_ERROR, "journal",
		      "%s/journal-%" PRIu64
		      ": %s. This voter takes what it lacks from the others",
		      jsl_io_record_dir(n->record), f->recovery.file, f->recovery.damage);
	jsl_io_record_set_journal(n->record, r.used, true);
	return jsl_io_record_save(n->record, jsl_io_record_get(n->record));
}

int jsl_node__journal_init(struct jsl_node *n, const struct jsl_node_opts *opts,
			   struct jsl_node_identity *who, struct jsl_journal **ret_j,
			   const struct jsl_node_errmsg *to)
{
	struct jsl_io_journal_opts disk = {
		.base = n->base, .done = on_disk, .full = on_full, .arg = n};
	struct jsl_io_journal_found found;
	int r;

	n->state = calloc(1, sizeof(*n->state));
	if (n->state == NULL)
		return -ENOMEM;
	n->state->appends_end = &n->state->appends;
	n->state->event = event_new(n->base, -1, 0, pass_on, n);
	n->state->fill_event = evtimer_new(n->base, fill, n);
	if (n->state->event == NULL || n->state->fill_event == NULL)
		return -ENOMEM;
	r = jsl_node__record_init(n);
	if (r == 0)
		r = take_opts(n, opts->journal, to);
	if (r < 0)
		return r;
	disk.dir = jsl_io_record_dir(n->record);
	disk.writer = n->state->opts.writer;
	disk.used = read_record(n).used;
	r = jsl_io_journal_open(&n->disk, &disk, &found);
	if (r == 0)
		r = note_damage(n, &found);
	if (r == 0)
		r = accept_loss(n, who);
	if (r == 0)
		r = jsl_io_journal_begin(n->disk, &found);
	if (r < 0)
		r = jsl_node__refuse(to, r, "%s: journal: %s", disk.dir, jsl_strerror(r));
	else
		r = new_journal(n, who, &found, ret_j);
	jsl_io_journal_found_deinit(&found);
	return r;
}

void jsl_node__journal_deinit(struct jsl_node *n)
{
	struct jsl_node_state *s = n->state;

	if (s == NULL)
		return;
	jsl_io_journal_close(n->disk);
	while (s->appends != NULL) {
		struct append *a = s->appends;

		s->appends = a->next;
		free(a);
	}
	if (s->event != NULL)
		event_free(s->event);
	if (s->fill_event != NULL)
		event_free(s->fill_event);
	jsl_blob_unref(s->snapshot);
	free(s);
}
