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
#include "journal/journal_files.h"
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
	for (size_t k = 0; k < sizeof(i->head.key); k++)
		i->head.key[k] = (uint8_t)jsl_rng_next(&f->rng);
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

static void read_files(const struct files *f, struct jsl_journal_recovery *r)
{
	jsl_journal_recovery_init(r, f->snapshot);
	for (size_t i = 0; i < f->n; i++)
		ck_assert_int_eq(
			jsl_journal_recovery_file(r, f->files[i].data, f->files[i].len),
			0);
	jsl_journal_recovery_end(r, true);
}

/* The log has what was written, up to @last. */
static void expect_log(const struct files *f, const struct jsl_journal_recovery *r,
		       uint64_t last)
{
	ck_assert_uint_eq(r->log.base.index, f->snapshot.index);
	ck_assert_uint_eq(jsl_journal__last(&r->log).index,
			  last > f->snapshot.index ? last : f->snapshot.index);
	for (uint64_t i = f->snapshot.index + 1; i <= last; i++) {
		const struct jsl_journal_entry *e = jsl_journal__at(&r->log, i);

		ck_assert_uint_eq(e->epoch, f->epochs[i]);
		ck_assert_uint_eq(e->number, i);
		for (size_t k = 0; k < jsl_blob_len(e->data); k++)
			ck_assert_int_eq(((const uint8_t *)jsl_blob_data(e->data))[k],
					 (uint8_t)i);
	}
}

START_TEST(reads_what_was_written)
{
	struct jsl_journal_recovery r;
	struct files *f = malloc(sizeof(*f));

	for (uint64_t seed = 1; seed <= 500; seed++) {
		write_files(f, seed);
		read_files(f, &r);
		ck_assert_ptr_null(r.damage);
		ck_assert_uint_eq(r.batch, f->batch);
		ck_assert_uint_eq(r.file, f->number);
		expect_log(f, &r, f->last);
		jsl_journal_recovery_deinit(&r);
	}
	free(f);
}
END_TEST

/* Nobody was told of the last batch, so it may go without a word. */
START_TEST(a_torn_last_batch_is_left_out)
{
	struct jsl_journal_recovery r;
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
		jsl_journal_recovery_deinit(&r);
	}
	free(f);
}
END_TEST

/* Any other changed bit must be told, unless a snapshot has all that was there. */
START_TEST(damage_is_told)
{
	struct jsl_journal_recovery r;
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
		jsl_journal_recovery_deinit(&r);
	}
	ck_assert_uint_gt(told, 1000);
	free(f);
}
END_TEST

START_TEST(a_missing_file_is_told)
{
	struct jsl_journal_recovery r;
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
		jsl_journal_recovery_deinit(&r);
	}
	ck_assert_uint_gt(told, 100);
	free(f);
}
END_TEST

/* A snapshot that was received begins the log anew. Its file comes first. */
START_TEST(a_snapshot_begins_the_log_anew)
{
	struct jsl_journal_recovery r;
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
			ck_assert_uint_eq(jsl_journal__last(&r.log).index, last);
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
		jsl_journal_recovery_deinit(&r);
	}
	free(f);
}
END_TEST

static struct jsl_journal_snapshot sample(void)
{
	return (struct jsl_journal_snapshot){.at = {.epoch = 3, .index = 70},
					     .marks = {{1, 2, 3}, {4, 5, 6}},
					     .n_marks = 2,
					     .voters = {.n = 1, .of = {{.id = 7}}},
					     .data = jsl_blob_new("state", 5)};
}

/* Each piece is checked when it is written, so that a large state delays nothing. */
START_TEST(the_check_of_a_snapshot_is_made_piece_by_piece)
{
	const uint8_t key[JSL_JOURNAL_KEY_LEN] = {7};
	const size_t len = 2 * JSL_JOURNAL_PIECE + 5;
	const size_t all = JSL_JOURNAL_SNAPSHOT_HEAD + len + JSL_JOURNAL_SNAPSHOT_CHECK;
	uint8_t *file = calloc(1, all), *state = file + JSL_JOURNAL_SNAPSHOT_HEAD;
	struct jsl_journal_snapshot s = {0}, got;
	uint64_t check = 0;

	ck_assert_ptr_nonnull(file);
	state[JSL_JOURNAL_PIECE] = 1;
	for (size_t at = 0; at < len; at += JSL_JOURNAL_PIECE)
		check = jsl_journal_snapshot_check(
			key, check, state + at,
			at + JSL_JOURNAL_PIECE < len ? JSL_JOURNAL_PIECE : len - at);
	s.data = jsl_blob_new(state, len);
	jsl_journal_snapshot_encode(&s, key, check, file, state + len);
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
	const uint8_t key[JSL_JOURNAL_KEY_LEN] = {7};
	uint8_t file[JSL_JOURNAL_SNAPSHOT_HEAD + 5 + JSL_JOURNAL_SNAPSHOT_TAIL];
	struct jsl_journal_snapshot s = sample(), got;
	size_t len = JSL_JOURNAL_SNAPSHOT_HEAD + 5;

	s.history = history;
	len += jsl_journal_snapshot_encode(&s, key,
					   jsl_journal_snapshot_check(key, 0, "state", 5),
					   file, file + len);
	memcpy(file + JSL_JOURNAL_SNAPSHOT_HEAD, "state", 5);
	ck_assert_int_eq(jsl_journal_snapshot_decode(file, len, &got), 0);
	ck_assert_uint_eq(file[15], version);
	ck_assert_uint_eq(got.history, history);
	ck_assert_uint_eq(got.at.index, 70);
	ck_assert_uint_eq(got.n_marks, 2);
	ck_assert_uint_eq(got.marks[1].number, 6);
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

SUITE_MAIN("journal files", reads_what_was_written, a_torn_last_batch_is_left_out,
	   damage_is_told, a_missing_file_is_told, a_snapshot_begins_the_log_anew,
	   the_check_of_a_snapshot_is_made_piece_by_piece, a_snapshot_is_whole_or_corrupt)
