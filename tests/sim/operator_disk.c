/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The writes of a node, in the order of lib/io/journal_disk.c and lib/node/record.c.
 * One writer does the commands for the journal one after the other. The record and the
 * note have a writer each. All go on while the node is paused. A killed node leaves some
 * commands undone, and a power cut tears the next one.
 */

#include <assert.h>
#include <stdlib.h>
#include <string.h>

#include "operator_world.h"

#define NOTE_US MS(500)

enum { FOR_ELECTION = 1, FOR_JOURNAL = 2 };

static struct disk *disk_of(int machine)
{
	return &op.machines[machine].disk;
}

static uint64_t sync_ends_at(int machine)
{
	uint64_t from = op.machines[machine].stalled_until;

	if (from < op.w->now)
		from = op.w->now;
	return from + 1 + below(op.sync_us) + world_slow_us(op.w, op.w->slow.sync_us);
}

/* An event of a writer. It comes while the node is paused, too. */
static void in_writer(int machine, world_own_fn fn)
{
	world_push(op.w, (struct world_event){.at = sync_ends_at(machine),
					      .what = WORLD_OWN,
					      .own = fn,
					      .node = -1,
					      .side = machine,
					      .serial = op.w->nodes[machine].life});
}

static bool is_void(const struct world_event *ev)
{
	return cluster_of(ev->side) == NULL || op.w->nodes[ev->side].life != ev->serial;
}

static void in_node(int machine, uint64_t after_us, struct world_event ev)
{
	ev.at = op.w->now + after_us;
	ev.what = WORLD_OWN;
	ev.node = machine;
	ev.life = op.w->nodes[machine].life;
	world_push(op.w, ev);
}

static void tell_journal(int machine, enum jsl_journal_event_type type)
{
	struct jsl_journal_event ev = {.type = type};

	(void)world_step(op.w, machine,
			 (struct jsl_cluster_event){.type = JSL_CLUSTER_EV_JOURNAL,
						    .journal = &ev});
}

static void ask(struct disk *d)
{
	if (d->asked++ == 0)
		d->idle_at = op.w->now;
}

static void answered(struct disk *d)
{
	d->asked--;
	d->idle_at = op.w->now;
}

bool disk_is_slow(int machine)
{
	const struct disk *d = disk_of(machine);

	return d->asked > 0 && op.w->now - d->idle_at > MS(100);
}

/* ---- the record ---- */

static void put_record(int machine, const struct record *r)
{
	struct directory *dir = &op.machines[machine].dir;

	leases_saved(machine, &r->election);
	dir->record = *r;
	dir->harmed &= r->journal.recovering;
	note("%d saves promise %" PRIu64 " to %" PRIu64 ", D %" PRIu64 ", list %" PRIu64
	     "%s%s%s%s, history %" PRIx64,
	     machine + 1, r->election.promised_epoch, r->election.promised_to,
	     r->election.lease_max_us / 1000,
	     jsl_voter_list_number(r->voters.config_hash),
	     r->journal.recovering ? ", recovering" : "",
	     r->journal.loss_accepted ? ", accepted" : "",
	     r->journal.restored ? ", restored" : "", r->journal.bound ? ", bound" : "",
	     r->journal.history);
}

void disk_save_now(int machine)
{
	struct disk *d = disk_of(machine);

	d->saved = d->wanted;
	put_record(machine, &d->saved);
	op.w->nodes[machine].record = d->saved.election;
}

static void begin_save(int machine);

static void on_saved(struct world *w, const struct world_event *ev)
{
	struct disk *d = disk_of(ev->node);
	uint32_t whose = d->whose_now;

	answered(d);
	d->busy = false;
	d->saved = d->saving;
	w->nodes[ev->node].record = d->saved.election;
	if (d->again)
		begin_save(ev->node);
	if ((whose & FOR_JOURNAL) != 0)
		tell_journal(ev->node, JSL_JOURNAL_EV_RECORD_SAVED);
	if ((whose & FOR_ELECTION) == 0)
		return;
	w->nodes[ev->node].next.boot_count = 0;
	(void)world_step(w, ev->node,
			 (struct jsl_cluster_event){.type = JSL_CLUSTER_EV_RECORD});
}

static void save_ends(struct world *w, const struct world_event *ev)
{
	(void)w;
	if (is_void(ev))
		return;
	put_record(ev->side, &disk_of(ev->side)->saving);
	in_node(ev->side, 0, (struct world_event){.own = on_saved});
}

static void begin_save(int machine)
{
	struct disk *d = disk_of(machine);

	d->busy = true;
	d->again = false;
	d->saving = d->wanted;
	d->whose_now = d->whose_next;
	d->whose_next = 0;
	ask(d);
	in_writer(machine, save_ends);
}

static void save(int machine, uint32_t whose)
{
	struct disk *d = disk_of(machine);

	d->whose_next |= whose;
	if (d->busy)
		d->again = true;
	else
		begin_save(machine);
}

/* The node waits for the first record in a directory. */
int disk_persist(int machine, const struct jsl_election_record *record)
{
	struct disk *d = disk_of(machine);

	d->wanted.journal.recovering |= d->saved.election.promised_epoch == 0; /* L13 */
	d->wanted.election = *record;
	if (d->saved.election.boot_count == 0) {
		disk_save_now(machine);
		return 0;
	}
	op.w->nodes[machine].next = *record;
	save(machine, FOR_ELECTION);
	return 1;
}

/* ---- the writer of the journal ---- */

static struct command *first_command(struct disk *d)
{
	if (jsl_list_empty(&d->commands))
		return NULL;
	return jsl_container_of(d->commands.next, struct command, link);
}

static void carry_out(struct directory *dir, const struct command *c)
{
	struct file *f = files_find(dir, c->number);

	switch (c->what) {
	case WRITE_HEAD:
		f = files_create(dir, c->number);
		file_put(f, op.file_bytes, NULL, 0);
		file_put(f, 0, c->data, c->len);
		break;
	case WRITE_BATCH: file_put(f, c->offset, c->data, c->len); break;
	case WRITE_SNAPSHOT:
		file_remove(&dir->snapshot);
		file_put(&dir->snapshot, 0, c->data, c->len);
		files_sync(dir);
		break;
	case DROP_FILE:
		if (f != NULL)
			f->dropped = true;
		break;
	}
}

static void tear(struct directory *dir, const struct command *c)
{
	struct jsl_rng *rng = &op.w->rng;

	switch (c->what) {
	case WRITE_HEAD:
		file_tear(files_create(dir, c->number), 0, c->data, c->len, rng);
		break;
	case WRITE_BATCH:
		file_tear(files_find(dir, c->number), c->offset, c->data, c->len, rng);
		break;
	default: break; /* a rename or a removal happens or does not */
	}
}

static void command_ends(struct world *w, const struct world_event *ev)
{
	struct disk *d = disk_of(ev->side);
	struct command *c;

	(void)w;
	if (is_void(ev))
		return;
	do {
		c = first_command(d);
		carry_out(&op.machines[ev->side].dir, c);
		if (c->answer != NULL)
			in_node(ev->side, 0, (struct world_event){.own = c->answer});
		free(jsl_list_pop_front(&d->commands));
		c = first_command(d);
	} while (c != NULL && c->what == DROP_FILE); /* a removal needs no sync */
	if (c != NULL)
		in_writer(ev->side, command_ends);
}

/* Returns the room for the bytes of the command. */
static uint8_t *send(int machine, struct command command)
{
	struct command *c = malloc(sizeof(*c) + command.len);
	struct disk *d = disk_of(machine);

	assert(c != NULL);
	*c = command;
	if (c->answer != NULL)
		ask(d);
	if (jsl_list_empty(&d->commands))
		in_writer(machine, command_ends);
	jsl_list_push_back(&d->commands, &c->link);
	return c->data = (uint8_t *)(c + 1);
}

/* ---- the note (L31) ---- */

static void note_ends(struct world *w, const struct world_event *ev);

static void on_note_due(struct world *w, const struct world_event *ev)
{
	struct noting *n = &disk_of(ev->node)->noting;

	(void)w;
	n->writing = n->wanted;
	in_writer(ev->node, note_ends);
}

static void want_note(int machine, struct placed_note placed)
{
	struct noting *n = &disk_of(machine)->noting;

	n->wanted = placed;
	if (!n->due)
		in_node(machine, below(NOTE_US),
			(struct world_event){.own = on_note_due});
	n->due = true;
}

static void note_ends(struct world *w, const struct world_event *ev)
{
	struct noting *n = &disk_of(ev->side)->noting;
	struct placed_note done = n->writing;

	(void)w;
	if (is_void(ev))
		return;
	files_put_note(&op.machines[ev->side].dir, &done, NULL);
	n->writing.end = 0;
	n->due = false;
	if (done.end != n->wanted.end || done.note.file != n->wanted.note.file)
		want_note(ev->side, n->wanted);
}

/* The end of all that was given to the writer. */
static struct placed_note placed_note_of(const struct disk *d)
{
	struct placed_note placed = {.note = {.file = d->file.number, .batch = d->batch},
				     .end = d->offset};

	memcpy(placed.note.salt, d->file.salt, sizeof(placed.note.salt));
	return placed;
}

/* ---- entries and snapshots ---- */

static void draw_salt(uint8_t salt[JSL_JOURNAL_SALT_LEN])
{
	for (size_t i = 0; i < JSL_JOURNAL_SALT_LEN; i++)
		salt[i] = (uint8_t)below(256);
}

static void begin_file(struct disk *d, struct jsl_journal_position at)
{
	d->file = (struct jsl_journal_file){
		.number = ++d->last_number, .batch = d->batch, .at = at};
	draw_salt(d->file.salt);
	assert(d->n_files < FILES_MAX);
	d->files[d->n_files].number = d->file.number;
	d->files[d->n_files++].first = at.index;
	d->offset = JSL_JOURNAL_FILE_HEAD;
	d->next = at.index + 1;
}

static void on_first_file(struct world *w, const struct world_event *ev)
{
	struct disk *d = disk_of(ev->node);

	(void)w;
	answered(d);
	d->has_file = true;
	if (!d->awaits_file)
		return;
	d->wanted.journal.used = true;
	save(ev->node, FOR_JOURNAL);
}

static void send_head(int machine, struct jsl_journal_position at)
{
	struct disk *d = disk_of(machine);
	struct command head = {.what = WRITE_HEAD,
			       .len = JSL_JOURNAL_FILE_HEAD,
			       .answer = d->n_files == 0 ? on_first_file : NULL};

	begin_file(d, at);
	head.number = d->file.number;
	jsl_journal_file_encode(&d->file, send(machine, head));
}

static void on_written(struct world *w, const struct world_event *ev)
{
	(void)w;
	answered(disk_of(ev->node));
	want_note(ev->node, placed_note_of(disk_of(ev->node)));
	tell_journal(ev->node, JSL_JOURNAL_EV_ENTRIES_WRITTEN);
}

static void write_entries(int machine, uint64_t first, size_t n)
{
	const struct jsl_journal *j = jsl_cluster_journal(cluster_of(machine));
	const struct jsl_journal_entry *entries = jsl_journal_entry(j, first);
	struct command batch = {.what = WRITE_BATCH,
				.len = jsl_journal_batch_size(entries, n),
				.answer = on_written};
	struct disk *d = disk_of(machine);

	if (first > d->next || first <= d->file.at.index ||
	    (d->offset >= op.file_bytes && d->n_files < FILES_MAX / 2))
		send_head(machine, jsl_journal_position(j, first - 1));
	batch.number = d->file.number;
	batch.offset = d->offset;
	jsl_journal_batch_encode(&d->file, ++d->batch, first, entries, n,
				 send(machine, batch));
	d->offset += batch.len;
	d->next = first + n;
}

static void encode_snapshot(const struct jsl_journal_snapshot *s, struct file *ret_f)
{
	uint8_t head[JSL_JOURNAL_SNAPSHOT_HEAD], tail[JSL_JOURNAL_SNAPSHOT_TAIL];
	const void *state = jsl_blob_data(s->data);
	size_t len = jsl_blob_len(s->data), tail_len;
	uint8_t salt[JSL_JOURNAL_SALT_LEN];

	draw_salt(salt);
	tail_len = jsl_journal_snapshot_encode(
		s, salt, jsl_journal_snapshot_check_all(salt, state, len), head, tail);
	*ret_f = (struct file){0};
	file_put(ret_f, 0, head, sizeof(head));
	file_put(ret_f, ret_f->len, state, len);
	file_put(ret_f, ret_f->len, tail, tail_len);
}

/* Files go when the next one begins within the snapshot. */
static void on_stored(struct world *w, const struct world_event *ev)
{
	struct disk *d = disk_of(ev->node);
	size_t n = 0;

	(void)w;
	answered(d);
	if (d->restart)
		want_note(ev->node, placed_note_of(d));
	while (n + 1 < d->n_files &&
	       (d->restart || d->files[n + 1].first <= d->store_index))
		(void)send(ev->node, (struct command){.what = DROP_FILE,
						      .number = d->files[n++].number});
	d->n_files -= n;
	memmove(d->files, d->files + n, d->n_files * sizeof(d->files[0]));
	tell_journal(ev->node, JSL_JOURNAL_EV_SNAPSHOT_WRITTEN);
}

static void store(int machine, const struct jsl_journal_snapshot *s, bool restart)
{
	struct disk *d = disk_of(machine);
	struct file f;

	d->store_index = s->at.index;
	d->restart = restart;
	if (restart)
		send_head(machine, s->at);
	encode_snapshot(s, &f);
	memcpy(send(machine, (struct command){.what = WRITE_SNAPSHOT,
					      .len = f.len,
					      .answer = on_stored}),
	       f.data, f.len);
	file_remove(&f);
}

/* The record says that the journal is used only when it has a file. */
static void change_record(int machine, struct jsl_journal_flags r)
{
	struct disk *d = disk_of(machine);

	d->awaits_file = r.used && !d->wanted.journal.used && !d->has_file;
	r.used &= !d->awaits_file;
	r.recovering |=
		d->wanted.journal.recovering && d->saved.election.promised_epoch == 0;
	d->wanted.journal = r;
	if (!d->awaits_file)
		save(machine, FOR_JOURNAL);
}

void disk_update(int machine, const struct jsl_journal_update *up)
{
	bool uses = up->write_from != 0 || up->write_snapshot != NULL ||
		    (up->save_flags && up->flags.used);

	if (uses && disk_of(machine)->file.number == 0)
		send_head(machine, (struct jsl_journal_position){0});
	if (up->save_flags)
		change_record(machine, up->flags);
	if (up->write_from != 0)
		write_entries(machine, up->write_from,
			      (size_t)(up->write_to - up->write_from + 1));
	if (up->write_snapshot != NULL)
		store(machine, up->write_snapshot, up->reset_log);
}

/* ---- starts and ends ---- */

static struct file *create_file(struct directory *dir,
				const struct jsl_journal_file *file)
{
	struct file *f = files_create(dir, file->number);
	uint8_t head[JSL_JOURNAL_FILE_HEAD];

	jsl_journal_file_encode(file, head);
	file_put(f, 0, head, sizeof(head));
	return f;
}

/* L12: one new file takes the place of all. */
static void write_again(int machine, const struct jsl_journal__log *log)
{
	struct directory *dir = &op.machines[machine].dir;
	uint64_t last = jsl_journal__last_index(log);
	struct disk *d = disk_of(machine);
	struct file *f;

	begin_file(d, log->base);
	f = create_file(dir, &d->file);
	d->has_file = true;
	while (d->next <= last) {
		size_t n = jsl_journal__log_batch(log, d->next, last, op.file_bytes / 4);
		const struct jsl_journal_entry *entries =
			jsl_journal__log_get(log, d->next);

		file_put(f, d->offset + jsl_journal_batch_size(entries, n), NULL, 0);
		jsl_journal_batch_encode(&d->file, ++d->batch, d->next, entries, n,
					 f->data + d->offset);
		d->offset = f->len;
		d->next += n;
	}
	for (struct file *old = dir->journals; old != f; old++)
		old->dropped = true;
	want_note(machine, placed_note_of(d));
}

void disk_open(int machine, struct found *ret_found)
{
	struct directory *dir = &op.machines[machine].dir;
	struct disk *d = disk_of(machine);

	*d = (struct disk){.saved = dir->record, .wanted = dir->record};
	if (files_lack_record(dir))
		d->wanted.journal =
			(struct jsl_journal_flags){.used = true, .recovering = true};
	jsl_list_init(&d->commands);
	op.w->nodes[machine].record = dir->record.election;
	files_sync(dir);
	files_read(dir, ret_found);
	ledger_found(machine, ret_found);
	if (ret_found->scan.damage != NULL && dir->record.election.boot_count != 0) {
		d->wanted.journal.recovering = true;
		d->wanted.journal.loss_accepted = false;
		disk_save_now(machine);
	}
	d->batch = ret_found->scan.batch;
	d->next = jsl_journal__last_index(&ret_found->scan.log) + 1;
	d->last_number = ret_found->scan.note.file;
	if (dir->n_journals > 0 &&
	    dir->journals[dir->n_journals - 1].number > d->last_number)
		d->last_number = dir->journals[dir->n_journals - 1].number;
	if (ret_found->scan.bad_snapshot)
		file_remove(&dir->snapshot);
	if (dir->n_journals > 0 || ret_found->scan.damage != NULL)
		write_again(machine, &ret_found->scan.log);
}

void disk_close(int machine)
{
	struct directory *dir = &op.machines[machine].dir;
	bool dark = op.w->nodes[machine].dark, writes = true;
	struct disk *d = disk_of(machine);
	struct command *c;

	if (d->busy && one_in(2))
		put_record(machine, &d->saving);
	while ((c = first_command(d)) != NULL) {
		if (writes && !one_in(dark ? 2 : 4)) {
			carry_out(dir, c);
		} else if (writes) {
			writes = false;
			if (dark)
				tear(dir, c);
		}
		free(jsl_list_pop_front(&d->commands));
	}
	if (dark && d->noting.writing.end != 0)
		files_put_note(dir, &d->noting.writing, &op.w->rng);
	if (dark)
		files_cut_power(dir, &op.w->rng);
}

void disk_create(int machine, const struct jsl_journal_snapshot *s)
{
	struct directory *dir = &op.machines[machine].dir;
	struct jsl_journal_file file = {.number = 1, .at = s->at};

	draw_salt(file.salt);
	(void)create_file(dir, &file);
	encode_snapshot(s, &dir->snapshot);
}
