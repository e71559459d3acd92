/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The files of a journal after every kind of accident (L12). A writer makes files as a
 * node does: batches, new files, replaced entries, snapshots and restarts. Then the last
 * write is torn, or bits rot, or files vanish. What is read must be what was written, or
 * the damage must be told.
 */

#include <stdlib.h>
#include <string.h>

#include <jsl/err.h>

#include "base/rng.h"
#include "journal/scan.h"
#include "../lib/suite.h"

enum { FILES_MAX = 64, BYTES_MAX = 32768, ENTRIES_MAX = 400 };

/* What a node has written. */
struct files {
	struct jsl_rng rng;
	struct image {
		struct jsl_journal_file head;
		uint8_t data[BYTES_MAX];
		size_t len;
		size_t last; /* where its last batch begins; 0: it has none */
	} files[FILES_MAX];
	size_t n;
	struct jsl_journal_position snapshot;
	uint64_t epochs[ENTRIES_MAX]; /* of the entry at each index */
	uint64_t last, batch, number;
	uint8_t note[JSL_JOURNAL_NOTE_LEN];
};

static struct jsl_journal_position position(const struct files *f, uint64_t index)
{
	return (struct jsl_journal_position){f->epochs[index], index};
}

static void new_file(struct files *f, uint64_t at, uint64_t batch)
{
	struct image *i = &f->files[f->n++];

	ck_assert_uint_le(f->n, FILES_MAX);
	i->head = (struct jsl_journal_file){
		.number = ++f->number, .batch = batch, .at = position(f, at)};
	for (size_t k = 0; k < sizeof(i->head.salt); k++)
		i->head.salt[k] = (uint8_t)jsl_rng_next(&f->rng);
	jsl_journal_file_encode(&i->head, i->data);
	i->len = JSL_JOURNAL_FILE_HEAD;
	i->last = 0;
}

static void write_batch(struct files *f, uint64_t first, size_t n, uint64_t epoch)
{
	struct jsl_journal_entry entries[8] = {0};
	struct image *i = &f->files[f->n - 1];
	size_t size;

	for (size_t k = 0; k < n; k++) {
		char text[40];
		size_t len = (size_t)jsl_rng_below(&f->rng, sizeof(text));

		memset(text, (int)(first + k), sizeof(text));
		entries[k] = (struct jsl_journal_entry){.epoch = epoch,
							.kind = JSL_JOURNAL_DATA,
							.origin = 1,
							.boot = epoch,
							.number = first + k,
							.data = jsl_blob_new(text, len)};
		f->epochs[first + k] = epoch;
	}
	size = jsl_journal_batch_size(entries, n);
	ck_assert_uint_le(i->len + size, BYTES_MAX);
	jsl_journal_batch_encode(&i->head, ++f->batch, first, entries, n,
				 i->data + i->len);
	i->last = i->len;
	i->len += size;
	f->last = first + n - 1;
	for (size_t k = 0; k < n; k++)
		jsl_blob_unref(entries[k].data);
}

/* Batches of some epochs; now and then a new file, a snapshot, or a newer leader that
 * replaces entries. */
static void write_files(struct files *f, uint64_t seed)
{
	uint64_t epoch = 1, keep = 0;

	memset(f, 0, sizeof(*f));
	jsl_rng_init(&f->rng, seed);
	new_file(f, 0, 0);
	for (int i = 0; i < 30; i++) {
		uint64_t what = jsl_rng_below(&f->rng, 10), first = f->last + 1;

		if (what == 0 && f->last > 0) {
			new_file(f, f->last, f->batch);
		} else if (what == 1 && f->last > keep) {
			f->snapshot = position(
				f, keep + 1 + jsl_rng_below(&f->rng, f->last - keep));
			keep = f->snapshot.index;
		} else if (what == 2 && f->last > keep) {
			epoch++;
			first = keep + 1 + jsl_rng_below(&f->rng, f->last - keep);
		}
		write_batch(f, first, 1 + (size_t)jsl_rng_below(&f->rng, 7), epoch);
	}
}

static void read_files(const struct files *f, struct jsl_journal_scan *r)
{
	jsl_journal_scan_init(r, f->snapshot);
	jsl_journal_scan_note(r, f->note, sizeof(f->note));
	for (size_t i = 0; i < f->n; i++)
		ck_assert_int_eq(jsl_journal_scan_file(r, f->files[i].head.number,
						       f->files[i].data, f->files[i].len),
				 0);
	jsl_journal_scan_end(r, true);
}

/* The log has what was written, up to @last. */
static void expect_log(const struct files *f, const struct jsl_journal_scan *r,
		       uint64_t last)
{
	ck_assert_uint_eq(r->log.base.index, f->snapshot.index);
	ck_assert_uint_eq(jsl_journal__last_index(&r->log),
			  last > f->snapshot.index ? last : f->snapshot.index);
	for (uint64_t i = f->snapshot.index + 1; i <= last; i++) {
		const struct jsl_journal_entry *e = jsl_journal__log_get(&r->log, i);

		ck_assert_uint_eq(e->epoch, f->epochs[i]);
		ck_assert_uint_eq(e->number, i);
		for (size_t k = 0; k < jsl_blob_len(e->data); k++)
			ck_assert_int_eq(((const uint8_t *)jsl_blob_data(e->data))[k],
					 (uint8_t)i);
	}
}

START_TEST(reads_what_was_written)
{
	struct jsl_journal_scan r;
	struct files *f = malloc(sizeof(*f));

	for (uint64_t seed = 1; seed <= 500; seed++) {
		write_files(f, seed);
		read_files(f, &r);
		ck_assert_ptr_null(r.damage);
		ck_assert_uint_eq(r.batch, f->batch);
		ck_assert_uint_eq(r.file, f->number);
		expect_log(f, &r, f->last);
		jsl_journal_scan_deinit(&r);
	}
	free(f);
}
END_TEST

/* Nobody was told of the last batch, so it may go without a word. */
START_TEST(a_torn_last_batch_is_left_out)
{
	struct jsl_journal_scan r;
	struct files *f = malloc(sizeof(*f));

	for (uint64_t seed = 1; seed <= 500; seed++) {
		struct image *i;
		size_t cut;

		write_files(f, seed);
		i = &f->files[f->n - 1];
		ck_assert_uint_ne(i->last, 0);
		cut = i->last + (size_t)jsl_rng_below(&f->rng, i->len - i->last);
		if (seed % 2 == 0)
			i->len = cut;
		else
			i->data[cut] ^= 1;
		read_files(f, &r);
		ck_assert_ptr_null(r.damage);
		ck_assert_uint_eq(r.batch, f->batch - 1);
		jsl_journal_scan_deinit(&r);
	}
	free(f);
}
END_TEST

/* Any other changed bit must be told, unless a snapshot has all that was there. */
START_TEST(damage_is_told)
{
	struct jsl_journal_scan r;
	struct files *f = malloc(sizeof(*f));
	unsigned told = 0;

	for (uint64_t seed = 1; seed <= 2000; seed++) {
		struct image *i;
		size_t at;

		write_files(f, seed);
		i = &f->files[jsl_rng_below(&f->rng, f->n)];
		at = (size_t)jsl_rng_below(&f->rng, i->len);
		if (i == &f->files[f->n - 1] && at >= i->last)
			continue;
		i->data[at] ^= (uint8_t)(1 << jsl_rng_below(&f->rng, 8));
		read_files(f, &r);
		if (r.damage != NULL)
			told++;
		else
			expect_log(f, &r, f->last);
		jsl_journal_scan_deinit(&r);
	}
	ck_assert_uint_gt(told, 1000);
	free(f);
}
END_TEST

START_TEST(a_missing_file_is_told)
{
	struct jsl_journal_scan r;
	struct files *f = malloc(sizeof(*f));
	unsigned told = 0;

	for (uint64_t seed = 1; seed <= 500; seed++) {
		size_t gone;

		write_files(f, seed);
		gone = (size_t)jsl_rng_below(&f->rng, f->n);
		if (gone == f->n - 1 && f->n > 1)
			continue; /* nothing shows that there was one */
		memmove(&f->files[gone], &f->files[gone + 1],
			(f->n - gone - 1) * sizeof(f->files[0]));
		f->n--;
		read_files(f, &r);
		if (r.damage != NULL)
			told++;
		else
			expect_log(f, &r, f->last);
		jsl_journal_scan_deinit(&r);
	}
	ck_assert_uint_gt(told, 100);
	free(f);
}
END_TEST

/* A snapshot that was received begins the log anew. Its file comes first. */
START_TEST(a_snapshot_begins_the_log_anew)
{
	struct jsl_journal_scan r;
	struct files *f = malloc(sizeof(*f));

	for (uint64_t seed = 1; seed <= 500; seed++) {
		uint64_t last, index;

		write_files(f, seed);
		last = f->last;
		index = last - 3 + jsl_rng_below(&f->rng, 50);
		f->epochs[index] = 1000;
		new_file(f, index, f->batch);
		if (seed % 2 == 0) { /* the snapshot did not arrive */
			for (uint64_t i = f->snapshot.index + 1; i <= last; i++)
				f->epochs[i] = f->epochs[i] == 1000 ? 0 : f->epochs[i];
			read_files(f, &r);
			ck_assert_ptr_null(r.damage);
			ck_assert_uint_eq(jsl_journal__last_index(&r.log), last);
		} else {
			f->snapshot = position(f, index);
			if (seed % 4 == 1)
				write_batch(f, index + 1, 3, 1001);
			else
				f->last = index;
			read_files(f, &r);
			ck_assert_ptr_null(r.damage);
			expect_log(f, &r, f->last);
		}
		jsl_journal_scan_deinit(&r);
	}
	free(f);
}
END_TEST

static struct jsl_journal_snapshot sample(void)
{
	return (struct jsl_journal_snapshot){.at = {.epoch = 3, .index = 70},
					     .last_applied.of = {{1, 2, 3}, {4, 5, 6}},
					     .last_applied.n = 2,
					     .voters = {.n = 1, .of = {{.id = 7}}},
					     .data = jsl_blob_new("state", 5)};
}

/* Each piece is checked when it is written, so that a large state delays nothing. */
START_TEST(the_check_of_a_snapshot_is_made_piece_by_piece)
{
	const uint8_t salt[JSL_JOURNAL_SALT_LEN] = {7};
	const size_t len = 2 * JSL_JOURNAL_PIECE + 5;
	const size_t all = JSL_JOURNAL_SNAPSHOT_HEAD + len + JSL_JOURNAL_SNAPSHOT_CHECK;
	uint8_t *file = calloc(1, all), *state = file + JSL_JOURNAL_SNAPSHOT_HEAD;
	struct jsl_journal_snapshot s = {0}, got;
	uint64_t check = 0;

	ck_assert_ptr_nonnull(file);
	state[JSL_JOURNAL_PIECE] = 1;
	for (size_t at = 0; at < len; at += JSL_JOURNAL_PIECE)
		check = jsl_journal_snapshot_check(
			salt, check, state + at,
			at + JSL_JOURNAL_PIECE < len ? JSL_JOURNAL_PIECE : len - at);
	s.data = jsl_blob_new(state, len);
	jsl_journal_snapshot_encode(&s, salt, check, file, state + len);
	ck_assert_int_eq(jsl_journal_snapshot_decode(file, all, &got), 0);
	ck_assert_uint_eq(jsl_blob_len(got.data), len);
	jsl_blob_unref(got.data);
	state[0] = 1;
	ck_assert_int_eq(jsl_journal_snapshot_decode(file, all, &got), JSL_E_CORRUPT);
	state[0] = 0;
	state[JSL_JOURNAL_PIECE] = 0;
	ck_assert_int_eq(jsl_journal_snapshot_decode(file, all, &got), JSL_E_CORRUPT);
	jsl_blob_unref(s.data);
	free(file);
}
END_TEST

static void expect_whole_or_corrupt(uint64_t history, uint8_t version)
{
	const uint8_t salt[JSL_JOURNAL_SALT_LEN] = {7};
	uint8_t file[JSL_JOURNAL_SNAPSHOT_HEAD + 5 + JSL_JOURNAL_SNAPSHOT_TAIL];
	struct jsl_journal_snapshot s = sample(), got;
	size_t len = JSL_JOURNAL_SNAPSHOT_HEAD + 5;

	s.history = history;
	len += jsl_journal_snapshot_encode(
		&s, salt, jsl_journal_snapshot_check(salt, 0, "state", 5), file,
		file + len);
	memcpy(file + JSL_JOURNAL_SNAPSHOT_HEAD, "state", 5);
	ck_assert_int_eq(jsl_journal_snapshot_decode(file, len, &got), 0);
	ck_assert_uint_eq(file[15], version);
	ck_assert_uint_eq(got.history, history);
	ck_assert_uint_eq(got.at.index, 70);
	ck_assert_uint_eq(got.last_applied.n, 2);
	ck_assert_uint_eq(got.last_applied.of[1].number, 6);
	ck_assert_uint_eq(got.voters.of[0].id, 7);
	ck_assert_mem_eq(jsl_blob_data(got.data), "state", 5);
	jsl_blob_unref(got.data);
	for (size_t i = 0; i < len; i++) {
		ck_assert_int_eq(jsl_journal_snapshot_decode(file, i, &got),
				 JSL_E_CORRUPT);
		file[i] ^= 0x10;
		ck_assert_int_eq(jsl_journal_snapshot_decode(file, len, &got),
				 JSL_E_CORRUPT);
		file[i] ^= 0x10;
	}
	jsl_blob_unref(s.data);
}

START_TEST(a_snapshot_is_whole_or_corrupt)
{
	expect_whole_or_corrupt(0, 1);
	expect_whole_or_corrupt(0x1234, 2);
}
END_TEST

/* ---- the note (L31) ---- */

static void write_note(struct files *f, uint64_t batch)
{
	const struct jsl_journal_file *head = &f->files[f->n - 1].head;
	struct jsl_journal_note note = {.file = head->number, .batch = batch};

	memcpy(note.salt, head->salt, sizeof(note.salt));
	jsl_journal_note_encode(&note, f->note);
}

/* Returns the number of the damaged file; 0: there is no damage. */
static uint64_t damaged_file(const struct files *f)
{
	struct jsl_journal_scan r;

	read_files(f, &r);
	jsl_journal_scan_deinit(&r);
	ck_assert((r.damage != NULL) == (r.damaged != 0));
	return r.damaged;
}

START_TEST(a_file_that_lost_a_noted_batch_is_damaged)
{
	struct files *f = malloc(sizeof(*f));

	for (uint64_t seed = 1; seed <= 1000; seed++) {
		struct image *i;
		size_t at;

		write_files(f, seed);
		write_note(f, f->batch);
		ck_assert_uint_eq(damaged_file(f), 0);
		i = &f->files[f->n - 1];
		at = (size_t)jsl_rng_below(&f->rng, i->len);
		switch (seed % 4) {
		case 0: i->len = at; break;
		case 1: i->data[at] ^= 1; break;
		case 2: memset(i->data + i->last, 0, i->len - i->last); break;
		default: f->n--;
		}
		ck_assert_uint_eq(damaged_file(f), f->number);
	}
	free(f);
}
END_TEST

START_TEST(a_torn_batch_above_the_note_is_told_but_no_damage)
{
	struct files *f = malloc(sizeof(*f));
	struct jsl_journal_scan r;
	struct image *i;

	write_files(f, 1);
	write_note(f, f->batch - 1);
	i = &f->files[f->n - 1];
	memset(i->data + i->last + 16, 0, i->len - i->last - 16);
	read_files(f, &r);
	ck_assert_ptr_null(r.damage);
	ck_assert_uint_eq(r.torn.file, f->number);
	ck_assert_uint_eq(r.torn.at, i->last);
	ck_assert_uint_eq(r.torn.len, 16);
	jsl_journal_scan_deinit(&r);
	free(f);
}
END_TEST

START_TEST(a_torn_note_says_nothing)
{
	struct files *f = malloc(sizeof(*f));

	write_files(f, 1);
	write_note(f, f->batch + 1);
	ck_assert_uint_eq(damaged_file(f), f->number);
	for (size_t i = 0; i < sizeof(f->note); i++) {
		f->note[i] ^= 4;
		ck_assert_uint_eq(damaged_file(f), 0);
		f->note[i] ^= 4;
	}
	free(f);
}
END_TEST

/* As a start does: all entries after the snapshot in one new file. */
static void write_again(struct files *f)
{
	uint64_t last = f->last;

	new_file(f, f->snapshot.index, f->batch);
	for (uint64_t i = f->snapshot.index + 1; i <= last; i++)
		write_batch(f, i, 1, f->epochs[i]);
}

/* Version 0.2 knows no note, and leaves it as it is. */
START_TEST(the_note_of_a_replaced_file_says_nothing)
{
	struct files *f = malloc(sizeof(*f));

	write_files(f, 1);
	write_note(f, f->batch + 1000);
	write_again(f);
	f->files[0] = f->files[f->n - 1];
	f->n = 1;
	ck_assert_uint_eq(damaged_file(f), 0);
	f->files[0].head.salt[0] ^= 1; /* a file of another journal with this number */
	write_note(f, f->batch + 1);
	ck_assert_uint_eq(damaged_file(f), 0);
	free(f);
}
END_TEST

/* The head of the next file names the last batch, also before the note does. */
START_TEST(a_cut_file_before_an_empty_one_is_damage)
{
	struct files *f = malloc(sizeof(*f));

	write_files(f, 1);
	write_batch(f, f->last + 1, 1, 99);
	f->files[f->n - 1].len = f->files[f->n - 1].last;
	new_file(f, f->last, f->batch);
	ck_assert_uint_eq(damaged_file(f), f->number);
	free(f);
}
END_TEST

/* A start removes the old files without a sync, so a crash may leave any of them. */
START_TEST(old_files_beside_the_file_of_a_start_do_no_harm)
{
	struct files *f = malloc(sizeof(*f));
	struct jsl_journal_scan r;

	for (uint64_t seed = 1; seed <= 500; seed++) {
		size_t n = 0;

		write_files(f, seed);
		write_note(f, f->batch);
		f->files[0].len = (size_t)jsl_rng_below(&f->rng, 2 * f->files[0].len);
		write_again(f);
		for (size_t i = 0; i < f->n; i++)
			if (i == f->n - 1 || jsl_rng_below(&f->rng, 2) == 0)
				memmove(&f->files[n++], &f->files[i],
					sizeof(f->files[0]));
		f->n = n;
		read_files(f, &r);
		ck_assert_ptr_null(r.damage);
		expect_log(f, &r, f->last);
		jsl_journal_scan_deinit(&r);
	}
	free(f);
}
END_TEST

SUITE_MAIN("journal files", reads_what_was_written, a_torn_last_batch_is_left_out,
	   damage_is_told, a_missing_file_is_told, a_snapshot_begins_the_log_anew,
	   the_check_of_a_snapshot_is_made_piece_by_piece, a_snapshot_is_whole_or_corrupt,
	   a_file_that_lost_a_noted_batch_is_damaged,
	   a_torn_batch_above_the_note_is_told_but_no_damage, a_torn_note_says_nothing,
	   the_note_of_a_replaced_file_says_nothing,
	   a_cut_file_before_an_empty_one_is_damage,
	   old_files_beside_the_file_of_a_start_do_no_harm)
