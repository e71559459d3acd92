/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Writes the files of a journal and the record through jsl-writer; see journal_disk.h.
 * The entries and the record have a process each, and fail apart from each other (L10).
 */

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/cleanup.h"
#include "base/clock.h"
#include "base/util.h"
#include "io/damaged.h"
#include "io/journal_disk_int.h"
#include "io/random.h"
#include "io/record.h"

enum { BATCH = 1, PIECE, MOVED, RECORD, FIRST_FILE }; /* numbers of commands */

#define FILE_BYTES (UINT64_C(16) << 20)

/* ---- the processes ---- */

int jsl_io_journal__start_writer(struct jsl_io_journal *j,
				 struct jsl_io_journal__channel *ch, jsl_io_writer_fn fn)
{
	int r = 0;

	if (ch->writer != NULL && !ch->ended)
		return 0;
	jsl_io_writer_free(ch->writer);
	*ch = (struct jsl_io_journal__channel){0};
	if (j->lock.fd < 0)
		r = jsl_io_lock_writer(j->dir_fd, &j->lock);
	if (r < 0)
		return r;
	return jsl_io_writer_new(&ch->writer, j->opts.base, j->writer_path, j->dir_fd,
				 &j->lock, fn, j);
}

static int send_command(struct jsl_io_journal__channel *ch,
			const struct jsl_writer_command *c, const void *data)
{
	int r = jsl_io_writer_send(ch->writer, c, data);

	if (r == 0 && (c->flags & JSL_WRITER_ANSWER) != 0 && ch->pending++ == 0)
		ch->idle_us = jsl_now_us();
	return r;
}

bool jsl_io_journal_is_full(const struct jsl_io_journal *j)
{
	return j->entries.full || j->record.full;
}

/* Returns false if the answer only says that the writer waits for room. */
static bool take_answer(struct jsl_io_journal *j, struct jsl_io_journal__channel *ch,
			uint64_t number, int err)
{
	bool was_full = jsl_io_journal_is_full(j);

	ch->ended = (number & JSL_WRITER_ENDED) != 0;
	ch->full = err == -ENOSPC && !ch->ended;
	if (!was_full && ch->full)
		j->opts.news(j->opts.arg, JSL_IO_JOURNAL_FULL, err);
	if (ch->full)
		return false;
	if (was_full && !jsl_io_journal_is_full(j) && err == 0)
		j->opts.news(j->opts.arg, JSL_IO_JOURNAL_ROOM, 0);
	ch->pending = ch->ended || ch->pending == 0 ? 0 : ch->pending - 1;
	ch->idle_us = jsl_now_us();
	return true;
}

static bool is_slow(const struct jsl_io_journal__channel *ch, uint64_t us)
{
	return ch->pending > 0 && jsl_now_us() - ch->idle_us > us;
}

bool jsl_io_journal_is_slow(const struct jsl_io_journal *j, uint64_t us)
{
	return is_slow(&j->entries, us) || is_slow(&j->record, us);
}

/* ---- the record ---- */

/* If the process ends between two saves, nothing is lost. The next save starts
 * another. */
static void on_record_answer(void *arg, uint64_t number, int err)
{
	struct jsl_io_journal *j = arg;
	bool saving = j->record.pending > 0;

	if (take_answer(j, &j->record, number, err) && saving)
		j->opts.done(j->opts.arg, JSL_JOURNAL_EV_RECORD_SAVED, err);
}

void jsl_io_journal_write_record(struct jsl_io_journal *j, const uint8_t *slot,
				 size_t len, uint64_t offset)
{
	struct jsl_writer_command c = {.op = JSL_WRITER_SLOT,
				       .flags = JSL_WRITER_ANSWER,
				       .number = RECORD,
				       .offset = offset,
				       .len = len,
				       .copy = JSL_IO_RECORD_COPY,
				       .name = "record"};
	int r = jsl_io_journal__start_writer(j, &j->record, on_record_answer);

	if (r == 0)
		r = send_command(&j->record, &c, slot);
	if (r < 0)
		j->opts.done(j->opts.arg, JSL_JOURNAL_EV_RECORD_SAVED, r);
}

/* ---- entries and snapshots ---- */

static void fail(struct jsl_io_journal *j, int err)
{
	if (j->failed != 0)
		return;
	j->failed = err;
	j->entries.pending = 0;
	j->entries.full = false;
	j->opts.done(j->opts.arg, JSL_JOURNAL_EV_FAILED, err);
}

static void send(struct jsl_io_journal *j, struct jsl_writer_command *c, const void *data)
{
	int r = j->failed == 0 ? send_command(&j->entries, c, data) : 0;

	if (r < 0)
		fail(j, r);
}

int jsl_io_journal__next_file(struct jsl_io_journal *j, struct jsl_journal_position at,
			      uint8_t ret_head[JSL_JOURNAL_FILE_HEAD])
{
	struct jsl_journal_file f = {
		.number = j->last_number + 1, .batch = j->batch, .at = at};
	int r = jsl_io_random(f.salt, sizeof(f.salt));

	if (r < 0)
		return r;
	j->file = f;
	j->last_number = f.number;
	j->offset = JSL_JOURNAL_FILE_HEAD;
	j->next = at.index + 1;
	jsl_journal_file_encode(&f, ret_head);
	return 0;
}

uint8_t *jsl_io_journal__next_batch(struct jsl_io_journal *j, uint64_t first,
				    const struct jsl_journal_entry *entries, size_t n,
				    size_t *ret_len)
{
	size_t len = jsl_journal_batch_size(entries, n);
	uint8_t *data = malloc(len);

	if (data == NULL)
		return NULL;
	jsl_journal_batch_encode(&j->file, ++j->batch, first, entries, n, data);
	j->offset += len;
	j->next = first + n;
	*ret_len = len;
	return data;
}

/* Begins a new file after the entry @at. @number: for the answer; 0: send none. */
static void send_head(struct jsl_io_journal *j, struct jsl_journal_position at,
		      uint64_t number)
{
	struct jsl_writer_command c = {.op = JSL_WRITER_PUT,
				       .flags = JSL_WRITER_CREATE | JSL_WRITER_SYNC,
				       .number = number,
				       .len = JSL_JOURNAL_FILE_HEAD,
				       .allocate = FILE_BYTES};
	uint8_t head[JSL_JOURNAL_FILE_HEAD];
	int r = j->n_files < JSL_IO_JOURNAL_FILES_MAX
			? jsl_io_journal__next_file(j, at, head)
			: -EMFILE;

	if (r < 0) {
		fail(j, r);
		return;
	}
	if (number != 0)
		c.flags |= JSL_WRITER_ANSWER;
	j->files[j->n_files++] = (struct jsl_io_journal__file){j->file.number, at.index};
	snprintf(c.name, sizeof(c.name), FILE_FORMAT, j->file.number);
	send(j, &c, head);
}

static void send_piece(struct jsl_io_journal *j)
{
	uint64_t left = jsl_blob_len(j->snapshot.data) - j->snapshot_offset;
	struct jsl_writer_command c = {.op = JSL_WRITER_PUT,
				       .flags = JSL_WRITER_ANSWER,
				       .number = PIECE,
				       .offset = JSL_JOURNAL_SNAPSHOT_HEAD +
						 j->snapshot_offset,
				       .len = jsl_min(left, JSL_JOURNAL_PIECE),
				       .name = SNAPSHOT_NEW};
	const char *data;

	data = (const char *)jsl_blob_data(j->snapshot.data) + j->snapshot_offset;
	j->snapshot_check = jsl_journal_snapshot_check(
		j->snapshot_salt, j->snapshot_check, data, (size_t)c.len);
	send(j, &c, data);
	j->snapshot_offset += c.len;
}

/* The head is written last, so that an incomplete file is not valid. If the snapshot
 * resets the log, the new journal file is durable before the snapshot is renamed. */
static void finish_snapshot(struct jsl_io_journal *j)
{
	uint8_t head[JSL_JOURNAL_SNAPSHOT_HEAD], tail[JSL_JOURNAL_SNAPSHOT_TAIL];
	struct jsl_writer_command c = {.op = JSL_WRITER_PUT,
				       .offset = sizeof(head) + j->snapshot_offset,
				       .name = SNAPSHOT_NEW};
	struct jsl_writer_command move = {.op = JSL_WRITER_MOVE,
					  .flags = JSL_WRITER_ANSWER,
					  .number = MOVED,
					  .name = SNAPSHOT_NEW,
					  .to = SNAPSHOT};

	c.len = jsl_journal_snapshot_encode(&j->snapshot, j->snapshot_salt,
					    j->snapshot_check, head, tail);
	send(j, &c, tail);
	c.offset = 0;
	c.len = sizeof(head);
	c.flags = JSL_WRITER_SYNC;
	send(j, &c, head);
	if (j->reset_log) {
		send_head(j, j->snapshot.at, 0);
		j->snapshot_note = jsl_io_journal__note_of(j);
	}
	send(j, &move, NULL);
}

/* Removes each file whose successor begins within the snapshot that ends at @index. */
static void remove_files(struct jsl_io_journal *j, uint64_t index, bool reset_log)
{
	size_t n = 0;

	while (n + 1 < j->n_files && (reset_log || j->files[n + 1].first <= index)) {
		struct jsl_writer_command c = {.op = JSL_WRITER_DROP};

		snprintf(c.name, sizeof(c.name), FILE_FORMAT, j->files[n++].number);
		send(j, &c, NULL);
	}
	j->n_files -= n;
	memmove(j->files, j->files + n, j->n_files * sizeof(j->files[0]));
}

static void snapshot_written(struct jsl_io_journal *j)
{
	if (j->reset_log)
		jsl_io_journal__note(j, &j->snapshot_note);
	remove_files(j, j->snapshot.at.index, j->reset_log);
	jsl_blob_unref(j->snapshot.data);
	j->snapshot = (struct jsl_journal_snapshot){0};
	j->opts.done(j->opts.arg, JSL_JOURNAL_EV_SNAPSHOT_WRITTEN, 0);
}

static void entries_written(struct jsl_io_journal *j)
{
	jsl_io_journal__note(j, &j->batch_note);
	j->opts.done(j->opts.arg, JSL_JOURNAL_EV_ENTRIES_WRITTEN, 0);
}

static void made_first_file(struct jsl_io_journal *j)
{
	j->has_file = true;
	if (j->awaits_file)
		j->opts.news(j->opts.arg, JSL_IO_JOURNAL_FIRST_FILE, 0);
}

static void on_answer(void *arg, uint64_t number, int err)
{
	struct jsl_io_journal *j = arg;

	if (j->failed != 0 || !take_answer(j, &j->entries, number, err))
		return;
	if (err < 0)
		fail(j, err);
	else if (number == FIRST_FILE)
		made_first_file(j);
	else if (number == BATCH)
		entries_written(j);
	else if (number == MOVED)
		snapshot_written(j);
	else if (j->snapshot_offset < jsl_blob_len(j->snapshot.data))
		send_piece(j);
	else
		finish_snapshot(j);
}

/* Starts the writer and the first file if need be. That file begins at index 0, so it is
 * valid with or without a snapshot. Returns false if the disk has failed (L11). */
static bool prepare(struct jsl_io_journal *j)
{
	int r = j->failed;

	if (r == 0 && j->postponed)
		r = jsl_io_journal__begin_now(j);
	if (r == 0)
		r = jsl_io_journal__start_writer(j, &j->entries, on_answer);
	if (r < 0)
		fail(j, r);
	else if (j->file.number == 0)
		send_head(j, (struct jsl_journal_position){0}, FIRST_FILE);
	return j->failed == 0;
}

bool jsl_io_journal_use(struct jsl_io_journal *j)
{
	j->awaits_file = !prepare(j) || !j->has_file;
	return !j->awaits_file;
}

/* True if the batch after @before needs a new file. The files before the current one may
 * be removed, so a batch must not replace entries in them. */
static bool needs_file(const struct jsl_io_journal *j, struct jsl_journal_position before)
{
	return j->offset >= FILE_BYTES || before.index >= j->next ||
	       before.index < j->file.at.index;
}

void jsl_io_journal_write(struct jsl_io_journal *j, struct jsl_journal_position before,
			  const struct jsl_journal_entry *entries, size_t n)
{
	struct jsl_writer_command c = {.op = JSL_WRITER_PUT,
				       .flags = JSL_WRITER_SYNC | JSL_WRITER_ANSWER,
				       .number = BATCH};
	jsl_autofree uint8_t *data = NULL;
	size_t len;

	if (!prepare(j))
		return;
	if (needs_file(j, before))
		send_head(j, before, 0);
	c.offset = j->offset;
	data = jsl_io_journal__next_batch(j, before.index + 1, entries, n, &len);
	if (data == NULL) {
		fail(j, -ENOMEM);
		return;
	}
	j->batch_note = jsl_io_journal__note_of(j);
	c.len = len;
	snprintf(c.name, sizeof(c.name), FILE_FORMAT, j->file.number);
	send(j, &c, data);
}

void jsl_io_journal_write_snapshot(struct jsl_io_journal *j,
				   const struct jsl_journal_snapshot *s, bool reset_log)
{
	struct jsl_writer_command c = {.op = JSL_WRITER_PUT,
				       .flags = JSL_WRITER_CREATE | JSL_WRITER_ANSWER,
				       .number = PIECE,
				       .name = SNAPSHOT_NEW};
	int r = jsl_io_random(j->snapshot_salt, sizeof(j->snapshot_salt));

	if (!prepare(j))
		return;
	if (r < 0) {
		fail(j, r);
		return;
	}
	j->snapshot = *s;
	jsl_blob_ref(s->data);
	j->snapshot_offset = j->snapshot_check = 0;
	j->reset_log = reset_log;
	send(j, &c, NULL);
}

/* ---- damaged files (L32) ---- */

bool jsl_io_journal_has_damaged(const struct jsl_io_journal *j)
{
	return j->postponed || jsl_io_damaged_exist(j->dir_fd);
}

void jsl_io_journal_pin_damaged(struct jsl_io_journal *j)
{
	jsl_io_damaged_pin(j->dir_fd);
}

static void clear(void *arg, const char *name)
{
	struct jsl_writer_command c = {.op = JSL_WRITER_CLEAR};
	struct jsl_io_journal *j = arg;

	if (!prepare(j))
		return;
	snprintf(c.name, sizeof(c.name), "%s", name);
	send(j, &c, NULL);
	j->opts.damaged(j->opts.arg, name, false);
}

void jsl_io_journal_clear_damaged(struct jsl_io_journal *j)
{
	jsl_io_damaged_each_unpinned(j->dir_fd, clear, j);
}
