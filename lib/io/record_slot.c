/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Encodes and decodes a slot; see record_slot.h.
 */

#include <assert.h>
#include <stdbool.h>
#include <string.h>

#include <jsl/err.h>

#include "base/big_endian.h"
#include "io/hash.h"
#include "io/record_slot.h"

#define SLOT_VERSION 1
#define SLOT_JOURNAL 2 /* only for programs that know the journal */
#define SLOT_HISTORY 3 /* only for programs that know the ids of histories */
#define USED	     1
#define RECOVERING   2
#define VOTERS	     4 /* the whole list follows, with addresses */
#define ACCEPTED     8
#define RESTORED     16
#define BOUND	     32 /* the id of the history follows */
#define CHECKSUM_AT  (JSL_IO_RECORD_SLOT - JSL_IO_SHA256_LEN)
#define MAGIC_LEN    4

static const uint8_t magic[MAGIC_LEN] = {'J', 'S', 'L', 'R'};

/* A position in a slot. The order of the calls defines the layout. */
struct cursor {
	uint8_t *to;	     /* when encoding */
	const uint8_t *from; /* when decoding */
	size_t at;
};

static void put_bytes(struct cursor *c, const void *bytes, size_t len)
{
	assert(c->at + len <= CHECKSUM_AT);
	memcpy(c->to + c->at, bytes, len);
	c->at += len;
}

static void put_u64(struct cursor *c, uint64_t n)
{
	uint8_t bytes[8];

	jsl_put_be64(bytes, n);
	put_bytes(c, bytes, sizeof(bytes));
}

static void get_bytes(struct cursor *c, void *bytes, size_t len)
{
	assert(c->at + len <= CHECKSUM_AT);
	memcpy(bytes, c->from + c->at, len);
	c->at += len;
}

static uint64_t get_u64(struct cursor *c)
{
	uint8_t bytes[8];

	get_bytes(c, bytes, sizeof(bytes));
	return jsl_get_be64(bytes);
}

/* The oldest version whose programs can use the record. */
static uint64_t version_of(const struct jsl_io_record_slot *s)
{
	if (s->journal.bound && s->journal.history != 0)
		return SLOT_HISTORY;
	return s->journal.used || jsl_voter_list_number(s->voters.config_hash) != 0
		       ? SLOT_JOURNAL
		       : SLOT_VERSION;
}

/* Writes what follows the record. */
static void encode_rest(struct cursor *c, const struct jsl_io_record_slot *from)
{
	const struct jsl_journal_flags *j = &from->journal;
	bool changed = jsl_voter_list_number(from->voters.config_hash) != 0;
	uint8_t voters[JSL_VOTER_LIST_BYTES];

	put_u64(c, from->voters.n);
	for (size_t i = 0; i < from->voters.n; i++)
		put_u64(c, from->voters.of[i].id);
	put_u64(c, (j->used ? USED : 0) | (j->recovering ? RECOVERING : 0) |
			   (changed ? VOTERS : 0) | (j->loss_accepted ? ACCEPTED : 0) |
			   (j->restored ? RESTORED : 0) | (j->bound ? BOUND : 0));
	if (changed) {
		jsl_voter_list_encode(&from->voters, voters);
		put_bytes(c, voters, sizeof(voters));
	}
	if (j->bound)
		put_u64(c, j->history);
}

int jsl_io_record_slot_encode(const struct jsl_io_record_slot *from,
			      uint8_t ret_slot[JSL_IO_RECORD_SLOT])
{
	const struct jsl_election_record *rec = &from->rec;
	struct cursor c = {.to = ret_slot};

	assert(rec->n_known <= JSL_ELECTION_VOTERS_MAX);
	memset(ret_slot, 0, JSL_IO_RECORD_SLOT);
	put_bytes(&c, magic, MAGIC_LEN);
	put_u64(&c, version_of(from));
	put_u64(&c, from->seq);
	put_bytes(&c, rec->record_id, sizeof(rec->record_id));
	put_bytes(&c, rec->cluster_id, sizeof(rec->cluster_id));
	put_bytes(&c, rec->config_hash, sizeof(rec->config_hash));
	put_u64(&c, rec->promised_epoch);
	put_u64(&c, rec->promised_to);
	put_u64(&c, rec->boot_count);
	put_u64(&c, rec->lease_max_us);
	put_u64(&c, rec->n_known);
	for (uint32_t i = 0; i < rec->n_known; i++) {
		put_u64(&c, rec->known[i].id);
		put_bytes(&c, rec->known[i].record_id, sizeof(rec->known[i].record_id));
	}
	encode_rest(&c, from);
	return jsl_io_sha256(ret_slot, CHECKSUM_AT, ret_slot + CHECKSUM_AT);
}

static int check(const uint8_t *slot)
{
	uint8_t hash[JSL_IO_SHA256_LEN];
	int r = jsl_io_sha256(slot, CHECKSUM_AT, hash);

	if (r < 0)
		return r;
	if (memcmp(slot, magic, MAGIC_LEN) != 0 ||
	    memcmp(hash, slot + CHECKSUM_AT, sizeof(hash)) != 0)
		return JSL_E_CORRUPT;
	return 0;
}

/* Reads a length of at most JSL_ELECTION_VOTERS_MAX. Returns false if it is longer. */
static bool get_len(struct cursor *c, uint32_t *ret_len)
{
	uint64_t n = get_u64(c);

	if (n > JSL_ELECTION_VOTERS_MAX)
		return false;
	*ret_len = (uint32_t)n;
	return true;
}

/* Reads what follows the record. */
static int decode_rest(struct cursor *c, struct jsl_io_record_slot *to)
{
	uint8_t voters[JSL_VOTER_LIST_BYTES];
	uint32_t n_voters;
	uint64_t flags;

	if (!get_len(c, &n_voters))
		return JSL_E_CORRUPT;
	memcpy(to->voters.config_hash, to->rec.config_hash, sizeof(to->rec.config_hash));
	for (; to->voters.n < n_voters; to->voters.n++)
		to->voters.of[to->voters.n].id = get_u64(c);
	flags = get_u64(c);
	if ((flags & VOTERS) != 0)
		get_bytes(c, voters, sizeof(voters));
	to->journal = (struct jsl_journal_flags){
		.used = (flags & USED) != 0,
		.recovering = (flags & RECOVERING) != 0,
		.loss_accepted = (flags & ACCEPTED) != 0,
		.restored = (flags & RESTORED) != 0,
		.bound = (flags & BOUND) != 0,
		.history = (flags & BOUND) != 0 ? get_u64(c) : 0};
	if ((flags & VOTERS) == 0 && jsl_voter_list_number(to->voters.config_hash) == 0)
		return 0;
	if ((flags & VOTERS) == 0)
		jsl_voter_list_encode(&to->voters, voters); /* as the next save will */
	if (jsl_voter_list_decode(&to->voters, voters) < 0 ||
	    jsl_voter_list_number(to->voters.config_hash) == 0)
		return JSL_E_CORRUPT;
	return 0;
}

int jsl_io_record_slot_decode(const uint8_t slot[JSL_IO_RECORD_SLOT],
			      struct jsl_io_record_slot *ret_to)
{
	struct cursor c = {.from = slot, .at = MAGIC_LEN};
	struct jsl_io_record_slot to = {0};
	struct jsl_election_record *rec = &to.rec;
	uint64_t version;
	int r = check(slot);

	if (r < 0)
		return r;
	version = get_u64(&c);
	if (version < SLOT_VERSION || version > SLOT_HISTORY)
		return JSL_E_VERSION;
	to.seq = get_u64(&c);
	get_bytes(&c, rec->record_id, sizeof(rec->record_id));
	get_bytes(&c, rec->cluster_id, sizeof(rec->cluster_id));
	get_bytes(&c, rec->config_hash, sizeof(rec->config_hash));
	rec->promised_epoch = get_u64(&c);
	rec->promised_to = get_u64(&c);
	rec->boot_count = get_u64(&c);
	rec->lease_max_us = get_u64(&c);
	if (!get_len(&c, &rec->n_known))
		return JSL_E_CORRUPT;
	for (uint32_t i = 0; i < rec->n_known; i++) {
		rec->known[i].id = get_u64(&c);
		get_bytes(&c, rec->known[i].record_id, sizeof(rec->known[i].record_id));
	}
	r = decode_rest(&c, &to);
	if (r < 0)
		return r;
	*ret_to = to;
	return 0;
}
