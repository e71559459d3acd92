/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The journal of a node: connects the core to the state of the program.
 *
 * Like all callbacks, those of the journal wait in a queue until the step is over.
 * Requests for snapshots use the same queue, so a snapshot has exactly the entries before
 * it.
 */

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <time.h>
#include <unistd.h>

#include <event2/event.h>

#include <jsl/err.h>
#include <jsl/journal.h>

#include "protocol/advice.h"
#include "base/blob.h"
#include "base/log.h"
#include "base/util.h"
#include "cluster/setters.h"
#include "cluster/recovery.h"
#include "base/clock.h"
#include "io/release.h"
#include "journal/results.h"
#include "node/disk.h"
#include "node/node_int.h"

/* An append whose callback waits. */
struct append {
	struct append *next;
	void (*done)(void *arg);
	void *arg;
};

struct jsl_node_state {
	struct jsl_node_journal opts;
	uint64_t waiting; /* entries and snapshots that the state does not have yet */
	uint64_t number;  /* of the last append */
	uint64_t applied; /* the number of the last append that has its notice */
	struct append *appends, **appends_end;
	struct jsl_results results;
	bool broken; /* the state has missed an entry or a snapshot */
	/* the snapshot that the program fills; NULL: none */
	struct jsl_blob *snapshot;
	struct jsl_blob *snapshot_results; /* they follow it; NULL: none */
	bool snapshot_failed;		   /* the last attempt had no memory */
	uint64_t snapshot_index;
	uint64_t snapshot_bytes; /* of the last one that was saved or loaded */
	struct event *fill_event;
};

_Static_assert(JSL_NODE_ENTRY_MAX == JSL_JOURNAL_ENTRY_MAX, "an entry fits");

/* ---- an update of the core ---- */

static bool changes_state(enum jsl_node_notice_type type)
{
	return type == JSL_NODE_NOTICE_LOAD || type == JSL_NODE_NOTICE_APPLY;
}

static void notify(struct jsl_node *n, enum jsl_node_notice_type type,
		   struct jsl_node_applied what)
{
	jsl_blob_ref(what.entry.data);
	n->state->waiting += changes_state(type);
	jsl_node__notify(n, (struct jsl_node_notice){.type = type, .journal = what});
}

static void notify_load(struct jsl_node *n, struct jsl_blob *data, bool has_results)
{
	notify(n, JSL_NODE_NOTICE_LOAD,
	       (struct jsl_node_applied){.entry.data = data, .has_results = has_results});
}

static bool is_for_program(const struct jsl_journal_entry *e)
{
	return e->kind == JSL_JOURNAL_WRITE ||
	       (e->kind == JSL_JOURNAL_DATA && !e->duplicate &&
		jsl_blob_len(e->data) > 0);
}

static void notify_entries(struct jsl_node *n, const struct jsl_journal_update *up)
{
	const struct jsl_journal *j = jsl_cluster_journal(n->cluster);
	uint64_t appended = jsl_min(jsl_journal_appended(j), n->state->number);

	for (uint64_t i = up->apply_from; i != 0 && i <= up->apply_to; i++) {
		const struct jsl_journal_entry *e = jsl_journal_entry(j, i);

		if (is_for_program(e))
			notify(n, JSL_NODE_NOTICE_APPLY,
			       (struct jsl_node_applied){.index = i, .entry = *e});
	}
	for (; n->state->applied < appended; n->state->applied++)
		notify(n, JSL_NODE_NOTICE_APPENDED, (struct jsl_node_applied){0});
}

void jsl_node__journal_update(void *arg, const struct jsl_journal_update *up)
{
	struct jsl_node *n = arg;

	if (up->diverged)
		jsl_node__fatal(n, JSL_E_CORRUPT,
				"the journal of this voter differs from that of the "
				"others. " JSL_ADVICE_TWO_HISTORIES);
	if (up->load != NULL)
		notify_load(n, up->load, up->load_has_results);
	notify_entries(n, up);
	jsl_node__disk_update(n, up);
	if (up->take_snapshot != 0)
		notify(n, JSL_NODE_NOTICE_SAVE,
		       (struct jsl_node_applied){.index = up->take_snapshot});
}

void jsl_node__journal_read(void *arg, const struct jsl_op *op)
{
	struct jsl_node *n = arg;

	jsl_blob_ref(op->data);
	jsl_node__notify(
		n, (struct jsl_node_notice){.type = JSL_NODE_NOTICE_READ, .op = *op});
}

/* ---- the size of the state ---- */

struct jsl_journal_limits jsl_node__journal_limits(const struct jsl_node_journal *o)
{
	struct jsl_journal_limits limits = JSL_JOURNAL_LIMITS_INIT;

	if (o->state_max_mb != 0)
		limits.state = jsl_min(o->state_max_mb, SIZE_MAX >> 20) << 20;
	return limits;
}

static uint64_t state_max(const struct jsl_node *n)
{
	return jsl_node__journal_limits(&n->state->opts).state;
}

uint32_t jsl_node__journal_conditions(const struct jsl_node *n)
{
	return n->state != NULL && n->state->snapshot_bytes > state_max(n) / 10 * 9
		       ? JSL_NODE_STATE_LARGE
		       : 0;
}

/* Warns when the snapshots get near the limit, and again when they exceed it. */
static void note_size(struct jsl_node *n, uint64_t bytes)
{
	bool was_large = jsl_node__journal_conditions(n) != 0;
	bool exceeds = bytes > state_max(n) && n->state->snapshot_bytes <= state_max(n);

	n->state->snapshot_bytes = bytes;
	if (exceeds || (!was_large && jsl_node__journal_conditions(n) != 0))
		jsl_log_write(&n->log, JSL_LOG_WARN, "journal",
			      "the snapshot has %" PRIu64 " bytes, which is %s the limit "
			      "state_max_mb = %" PRIu64
			      ". Above that limit, a voter that "
			      "is far behind cannot catch up. Raise state_max_mb on all "
			      "voters, or make the state smaller",
			      bytes, exceeds ? "above" : "near", state_max(n) >> 20);
}

void jsl_node__snapshot_refused(struct jsl_node *n, const struct jsl_journal_message *m,
				int err)
{
	char why[JSL_NODE_ERRMSG_MAX];

	snprintf(why, sizeof(why), "%s. It is requested again", jsl_strerror(err));
	if (err == -EFBIG)
		snprintf(why, sizeof(why),
			 "it is above the limit state_max_mb = %" PRIu64
			 ". Restart this node with a higher limit",
			 state_max(n) >> 20);
	jsl_log_write(&n->log,
		      jsl_node__limit_level(n, JSL_NODE_LOG_SNAPSHOT, JSL_LOG_WARN),
		      "journal",
		      "cannot take a snapshot of %" PRIu64 " bytes from %" PRIu64 ": %s",
		      m->size, m->from, why);
}

/* ---- to the program ---- */

/* Ends the calls of fill() for the snapshot in progress. */
static void drop_snapshot(struct jsl_node_state *s)
{
	(void)event_del(s->fill_event);
	jsl_blob_unref(s->snapshot);
	jsl_blob_unref(s->snapshot_results);
	s->snapshot = s->snapshot_results = NULL;
}

static void give_up(struct jsl_node *n, int err)
{
	n->state->broken = true;
	jsl_node__fatal(n, err, "cannot keep the results of writes");
}

static void load_state(struct jsl_node *n, const struct jsl_node_applied *it)
{
	struct jsl_node_state *s = n->state;
	struct jsl_blob *state;
	int r;

	drop_snapshot(s);
	note_size(n, jsl_blob_len(it->entry.data));
	r = jsl_results_load(&s->results, it->entry.data, it->has_results, &state);
	if (r < 0) {
		give_up(n, r);
		return;
	}
	s->opts.load(s->opts.arg, state);
	jsl_blob_unref(state);
}

/* Passes the entry with @data to the program. Returns its result (given), or NULL. */
static struct jsl_blob *run(const struct jsl_node_journal *o,
			    const struct jsl_node_applied *it, struct jsl_blob *data)
{
	struct jsl_node_entry entry = {it->index, it->entry.origin, data,
				       it->entry.epoch};

	if (o->write != NULL)
		return o->write(o->arg, &entry);
	o->apply(o->arg, &entry);
	return NULL;
}

static void send_answer(struct jsl_node *n, const struct jsl_op *answer)
{
	struct jsl_cluster_event ev = {.type = JSL_CLUSTER_EV_OP_RESULT, .op = answer};

	if (jsl_cluster_role(n->cluster) == JSL_ELECTION_LEADING)
		(void)jsl_node__step(n, &ev);
}

static void apply_write(struct jsl_node *n, const struct jsl_node_applied *it)
{
	const bool *freed = n->freed;
	struct jsl_blob *result = NULL;
	struct jsl_op op;
	int r = jsl_results_admit(&n->state->results, &it->entry, it->index, &op);

	if (r < 0) {
		give_up(n, r);
		return;
	}
	if (r > 0)
		result = run(&n->state->opts, it, op.data);
	if (*freed) {
		jsl_blob_unref(result);
	} else {
		if (r > 0)
			jsl_results_keep(&n->state->results, &op, result);
		send_answer(n, &op);
	}
	jsl_blob_unref(op.data);
}

static void apply_entry(struct jsl_node *n, const struct jsl_node_applied *it)
{
	if (it->entry.kind == JSL_JOURNAL_WRITE)
		apply_write(n, it);
	else
		jsl_blob_unref(run(&n->state->opts, it, it->entry.data));
}

void jsl_node__read_notice(struct jsl_node *n, const struct jsl_op *op)
{
	const struct jsl_node_journal *o = &n->state->opts;
	const bool *freed = n->freed;
	struct jsl_op answer = *op;
	struct jsl_blob *query;

	if (n->state->broken)
		return;
	query = jsl_blob_ref(op->data != NULL ? op->data : n->empty);
	answer.end = JSL_OP_DONE;
	answer.data = o->read(o->arg, query);
	jsl_blob_unref(query);
	if (!*freed)
		send_answer(n, &answer);
	jsl_blob_unref(answer.data);
}

/* Passes the complete snapshot @data (taken) to the core; NULL: there was no memory. */
static void finish_snapshot(struct jsl_node *n, struct jsl_blob *data)
{
	struct jsl_node_state *s = n->state;
	struct jsl_journal_event ev = {.type = JSL_JOURNAL_EV_SNAPSHOT_TAKEN,
				       .number = s->snapshot_index,
				       .data = data};
	struct jsl_cluster_event step = {.type = JSL_CLUSTER_EV_JOURNAL, .journal = &ev};

	if (ev.data != NULL && s->snapshot_results != NULL)
		ev.data = jsl_blob__join(ev.data, s->snapshot_results);
	drop_snapshot(s);
	if (ev.data != NULL)
		note_size(n, jsl_blob_len(ev.data));
	else if (!s->snapshot_failed)
		jsl_log_write(&n->log, JSL_LOG_WARN, "journal",
			      "no memory to save a snapshot. The journal grows until "
			      "a retry succeeds");
	s->snapshot_failed = ev.data == NULL;
	(void)jsl_node__step(n, &step);
	jsl_blob_unref(ev.data);
}

/* Fills the snapshot @data (taken) in parts. A timer of 0 s lets the loop serve sockets
 * between them. The node does not own @data during a callback, which may free it. */
static void fill(struct jsl_node *n, struct jsl_blob *data, const bool *freed)
{
	bool done = false;

	while (!*freed && !done) {
		struct jsl_node_state *s = n->state;

		done = data == NULL || s->opts.fill == NULL ||
		       s->opts.fill(s->opts.arg, data);
		if (!*freed && !done &&
		    event_add(s->fill_event, &(struct timeval){0}) == 0) {
			s->snapshot = data;
			return;
		}
	}
	if (*freed)
		jsl_blob_unref(data);
	else
		finish_snapshot(n, data);
}

static void fill_due(evutil_socket_t fd, short what, void *arg)
{
	struct jsl_node *n = arg;
	struct jsl_blob *data = n->state->snapshot;
	bool freed = false;

	(void)fd;
	(void)what;
	n->state->snapshot = NULL;
	jsl_node__watch_free(n, &freed);
	fill(n, data, &freed);
	if (!freed)
		jsl_node__watch_free(n, NULL);
}

static void notify_save(struct jsl_node *n, uint64_t index)
{
	struct jsl_node_state *s = n->state;
	const bool *freed = n->freed;
	struct jsl_blob *data = NULL;

	drop_snapshot(s);
	s->snapshot_index = index;
	if (s->results.used)
		s->snapshot_results = jsl_results_save(&s->results);
	if (!s->results.used || s->snapshot_results != NULL)
		data = s->opts.save(s->opts.arg);
	fill(n, data, freed);
}

/* The oldest append that waits has been applied. */
static void notify_appended(struct jsl_node_state *s)
{
	struct append *a = s->appends;

	s->appends = a->next;
	if (a->next == NULL)
		s->appends_end = &s->appends;
	if (a->done != NULL)
		a->done(a->arg);
	free(a);
}

void jsl_node__journal_notice(struct jsl_node *n, const struct jsl_node_notice *it)
{
	const bool *freed = n->freed;

	if (n->state->broken)
		return;
	switch (it->type) {
	case JSL_NODE_NOTICE_LOAD: load_state(n, &it->journal); break;
	case JSL_NODE_NOTICE_APPLY: apply_entry(n, &it->journal); break;
	case JSL_NODE_NOTICE_SAVE: notify_save(n, it->journal.index); break;
	default: notify_appended(n->state); break;
	}
	if (!*freed)
		n->state->waiting -= changes_state(it->type);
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
	*a = (struct append){.done = done, .arg = arg};
	ev.number = n->state->number + 1;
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
	return n->state != NULL && n->state->waiting == 0 && !n->state->broken &&
	       jsl_journal_may_read(jsl_cluster_journal(n->cluster), jsl_now_us(),
				    jsl_cluster_lease_end(n->cluster));
}

uint64_t jsl_node_common_format(const struct jsl_node *n)
{
	return n->state != NULL
		       ? jsl_journal_common_format(jsl_cluster_journal(n->cluster))
		       : 0;
}

void jsl_node_require_format(struct jsl_node *n, uint64_t format)
{
	jsl_cluster_require_format(n->cluster, format);
}

/* ---- the start ---- */

static int take_opts(struct jsl_node *n, const struct jsl_node_journal *given,
		     const struct jsl_node_errmsg *to)
{
	struct jsl_node_state *s = n->state;
	int r = jsl_opts_in(&s->opts, given);

	if (r < 0)
		return jsl_node__refuse(to, r, "journal: %s", jsl_strerror(r));
	if ((s->opts.apply == NULL && s->opts.write == NULL) || s->opts.save == NULL ||
	    s->opts.load == NULL)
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

/* Creates a journal from the current record and the files that were found. */
static int new_journal(const struct jsl_node *n, const struct jsl_node_identity *who,
		       const struct jsl_io_journal_found *f, struct jsl_journal **ret_j)
{
	const struct jsl_journal__log *log = &f->scan.log;
	struct jsl_journal_opts opts = {.id = n->id,
					.boot = who->boot,
					.voters = &who->voters,
					.limits =
						jsl_node__journal_limits(&n->state->opts),
					.flags = jsl_io_record_flags(n->record),
					.new_history = who->new_history,
					.format = n->state->opts.format};
	int r;

	if (who->has_record)
		opts.promise =
			(struct jsl_election_leader){.epoch = who->record.promised_epoch,
						     .id = who->record.promised_to};
	r = jsl_journal_new(ret_j, &opts);
	if (r == 0 && f->snapshot.data != NULL)
		r = jsl_journal_restore_snapshot(*ret_j, &f->snapshot);
	for (uint64_t i = log->base.index + 1;
	     r == 0 && i <= jsl_journal__last_index(log); i++)
		r = jsl_journal_restore_entry(*ret_j, jsl_journal__log_get(log, i));
	return r;
}

/* L26: compares the histories of the record and the files, before any file changes. */
static int check_history(const struct jsl_node *n, const struct jsl_node_identity *who,
			 const struct jsl_io_journal_found *f,
			 const struct jsl_node_errmsg *to)
{
	struct jsl_journal *j = NULL;
	int r = new_journal(n, who, f, &j);

	jsl_journal_free(j);
	if (r != JSL_E_HISTORY)
		return r;
	return jsl_node__refuse(
		to, r,
		"%s: the journal files or the snapshot belong to another "
		"history than the file record. Put the right files back, or "
		"move the directory away and start with an empty one.",
		jsl_io_record_dir(n->record));
}

/* L30: applies --accept-loss. Without a record, the voter's first save has the flag. */
static int accept_loss(struct jsl_node *n, struct jsl_node_identity *who)
{
	struct jsl_journal_flags flags = jsl_io_record_flags(n->record);
	struct jsl_election_record none = {0};
	uint64_t now_s = (uint64_t)time(NULL);

	if (flags.loss_accepted)
		who->accept_loss_epoch = now_s;
	if (!n->state->opts.accept_loss ||
	    !jsl_cluster_accept_loss(who->has_record ? &who->record : &none, &flags,
				     now_s))
		return 0;
	who->accept_loss_epoch = now_s;
	jsl_log_write(&n->log, JSL_LOG_WARN, "journal",
		      "this voter counts again, though it may lack entries: its loss was "
		      "accepted. The journal opens when every voter is there");
	jsl_io_record_set_flags(n->record, flags);
	return who->has_record ? jsl_io_record_save(n->record, &who->record) : 0;
}

int jsl_node__journal_init(struct jsl_node *n, const struct jsl_node_opts *opts,
			   struct jsl_node_identity *who, struct jsl_cluster_opts *c,
			   const struct jsl_node_errmsg *to)
{
	struct jsl_io_journal_found found;
	int r;

	n->state = calloc(1, sizeof(*n->state));
	if (n->state == NULL)
		return -ENOMEM;
	n->state->appends_end = &n->state->appends;
	jsl_results_init(&n->state->results, who->seed);
	n->state->fill_event = evtimer_new(n->base, fill_due, n);
	if (n->state->fill_event == NULL)
		return -ENOMEM;
	r = take_opts(n, opts->journal, to);
	if (r < 0)
		return r;
	c->takes_writes = n->state->opts.write != NULL;
	c->takes_reads = n->state->opts.read != NULL;
	c->approves_changes = n->state->opts.approves_changes != 0;
	r = jsl_node__disk_open(n, &n->state->opts, &found, to);
	if (r == 0)
		r = check_history(n, who, &found, to);
	if (r == 0)
		r = jsl_node__disk_begin(n, &found, to);
	if (r == 0)
		r = accept_loss(n, who);
	if (r == 0)
		r = new_journal(n, who, &found, &c->journal);
	if (r == 0 && found.snapshot.data != NULL)
		notify_load(n, found.snapshot.data, found.snapshot.has_results);
	jsl_io_journal_found_deinit(&found);
	return r;
}

void jsl_node__journal_deinit(struct jsl_node *n)
{
	struct jsl_node_state *s = n->state;

	if (s == NULL)
		return;
	jsl_node__disk_close(n);
	while (s->appends != NULL) {
		struct append *a = s->appends;

		s->appends = a->next;
		free(a);
	}
	jsl_io_event_free(s->fill_event);
	jsl_blob_unref(s->snapshot);
	jsl_blob_unref(s->snapshot_results);
	jsl_results_deinit(&s->results);
	free(s);
}
