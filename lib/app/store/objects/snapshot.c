/* SPDX-License-Identifier: BSD-2-Clause */
/* The whole state as bytes; see state.h. proto/store.proto has the layout. */

#include <errno.h>
#include <string.h>

#include <jsl/err.h>

#include "app/store/objects/collected.h"
#include "app/store/objects/rows.h"
#include "app/store/state/state.h"
#include "base/rule.h"
#include "base/util.h"

#define LENGTH_LEN 4

/* ---- writing ---- */

static bool put(struct jsl_state_snapshot *s, struct jsl_blob *piece)
{
	if (jsl_order_push(&s->pieces, 0, piece) < 0)
		return false;
	jsl_blob_ref(piece);
	s->size += LENGTH_LEN + jsl_blob_len(piece);
	return true;
}

static bool put_message(struct jsl_state_snapshot *s, const ProtobufCMessage *m)
{
	jsl_autounref struct jsl_blob *piece = jsl_store_pack(m);

	return piece != NULL && put(s, piece);
}

static bool put_key(struct jsl_state_snapshot *s, const struct jsl_state_owner *owner)
{
	Store__ApiKey key = *owner->key;

	if (owner->jobs.missed_seq != 0)
		JSL_STORE_SET(&key, missed_seq, owner->jobs.missed_seq);
	return put_message(s, &key.base);
}

static bool put_job(struct jsl_state_snapshot *s, const struct jsl_state_job *stored)
{
	bool ok = stored->packed != NULL ? put(s, stored->packed)
					 : put_message(s, &stored->job->base);

	ok = ok && put(s, stored->request);
	for (size_t i = 0; ok && i < stored->job->n_runs; i++)
		ok = put(s, stored->results[i]);
	return ok;
}

/* The order of st->settings depends on the voter's seed, so the versions give the order.
 */
static bool put_settings(struct jsl_state_snapshot *s, const struct jsl_state *st)
{
	bool ok = true;

	for (size_t i = 0; ok && st->settings.n > 0 && i < st->versions.n; i++) {
		const struct jsl_state_version *v = jsl_order_at(&st->versions, i);
		const Store__Settings *settings = jsl_state_settings(st, v->meta->name);

		if (settings->name != NULL &&
		    jsl_state_function(st, v->meta->name, 0) == v)
			ok = put_message(s, &settings->base);
	}
	return ok;
}

static bool put_listings(struct jsl_state_snapshot *s, const struct jsl_state *st)
{
	jsl_list_foreach (it, &st->listings.by_upload) {
		Store__Listing m = jsl_state_listing_message(
			jsl_container_of(it, struct jsl_state_listing, by_upload));

		if (!put_message(s, &m.base))
			return false;
	}
	return true;
}

static bool put_rows(struct jsl_state_snapshot *s, const struct jsl_state *st)
{
	bool ok = true;

	for (size_t i = 0; ok && i < st->rows.n; i++) {
		const struct jsl_state_row *row = jsl_order_at(&st->rows, i);

		ok = put(s, row->packed) && put(s, row->request);
	}
	return ok;
}

static bool put_head(struct jsl_state_snapshot *s, const struct jsl_state *st)
{
	Store__Snapshot head = STORE__SNAPSHOT__INIT;

	head.format = st->format;
	head.now_at = st->now_at;
	head.last_number = st->last_number;
	head.last_end_seq = st->last_end_seq;
	head.has_missed_seq = st->jobs.missed_seq != 0;
	head.missed_seq = st->jobs.missed_seq;
	head.keys = st->owners.n - 1; /* owner 0 is not stored */
	head.versions = st->versions.n;
	head.jobs = st->jobs.by_number.n;
	head.has_settings = st->settings.n != 0;
	head.settings = st->settings.n;
	head.has_edition = st->edition != 0;
	head.edition = st->edition;
	head.has_listings = head.has_last_listing = st->listings.last_number != 0;
	head.listings = st->listings.usage.files;
	head.last_listing = st->listings.last_number;
	head.has_rows = st->rows.n != 0;
	head.rows = st->rows.n;
	return put_message(s, &head.base);
}

int jsl_state_snapshot_begin(struct jsl_state_snapshot *s, const struct jsl_state *st)
{
	bool ok = put_head(s, st);

	for (size_t i = 1; ok && i < st->owners.n; i++)
		ok = put_key(s, jsl_order_at(&st->owners, i));
	ok = ok && put_listings(s, st);
	for (size_t i = 0; ok && i < st->versions.n; i++) {
		const struct jsl_state_version *v = jsl_order_at(&st->versions, i);

		ok = put_message(s, &v->meta->base) && put(s, v->packed);
	}
	ok = ok && put_settings(s, st);
	for (size_t i = 0; ok && i < st->jobs.by_number.n; i++)
		ok = put_job(s, jsl_order_at(&st->jobs.by_number, i));
	return ok && put_rows(s, st) ? 0 : -ENOMEM;
}

/* Writes up to @max bytes of the present piece, after its length. Returns their
 * number. */
static size_t write_piece(struct jsl_state_snapshot *s, uint8_t *to, size_t max)
{
	struct jsl_blob *piece = jsl_order_at(&s->pieces, s->next);
	const uint8_t *data = jsl_blob_data(piece);
	size_t len = jsl_blob_len(piece), left = LENGTH_LEN + len - s->offset;
	size_t n = jsl_min(left, max), i = 0;

	for (; i < n && s->offset + i < LENGTH_LEN; i++)
		to[i] = (uint8_t)(len >> 8 * (s->offset + i));
	if (i < n)
		memcpy(to + i, data + (s->offset + i - LENGTH_LEN), n - i);
	s->offset += n;
	if (n == left) {
		jsl_blob_unref(piece);
		s->next++;
		s->offset = 0;
	}
	return n;
}

size_t jsl_state_snapshot_write(struct jsl_state_snapshot *s, uint8_t *to, size_t max)
{
	size_t n = 0;

	while (n < max && s->next < s->pieces.n)
		n += write_piece(s, to + n, max - n);
	s->written += n;
	return n;
}

void jsl_state_snapshot_deinit(struct jsl_state_snapshot *s)
{
	while (s->next < s->pieces.n)
		jsl_blob_unref(jsl_order_at(&s->pieces, s->next++));
	jsl_order_deinit(&s->pieces);
	*s = (struct jsl_state_snapshot){0};
}

struct jsl_blob *jsl_state_save(const struct jsl_state *st)
{
	struct jsl_state_snapshot s = {0};
	struct jsl_blob *blob = NULL;

	if (jsl_state_snapshot_begin(&s, st) == 0)
		blob = jsl_blob_new(NULL, s.size);
	if (blob != NULL)
		(void)jsl_state_snapshot_write(&s, jsl_blob_fill(blob), s.size);
	jsl_state_snapshot_deinit(&s);
	return blob;
}

/* ---- reading ---- */

static bool take(ProtobufCBinaryData *rest, ProtobufCBinaryData *ret_piece)
{
	size_t len = 0;

	if (rest->len < LENGTH_LEN)
		return false;
	for (int i = 0; i < LENGTH_LEN; i++)
		len |= (size_t)rest->data[i] << 8 * i;
	if (len > rest->len - LENGTH_LEN)
		return false;
	*ret_piece = (ProtobufCBinaryData){len, rest->data + LENGTH_LEN};
	rest->data += LENGTH_LEN + len;
	rest->len -= LENGTH_LEN + len;
	return true;
}

/* Returns the next message (given), or NULL. With @ret_request, also takes the piece
 * after it. */
static void *take_message(ProtobufCBinaryData *rest,
			  const ProtobufCMessageDescriptor *type,
			  ProtobufCBinaryData *ret_request)
{
	ProtobufCBinaryData piece;

	if (!take(rest, &piece) || (ret_request != NULL && !take(rest, ret_request)))
		return NULL;
	return jsl_store_unpack(type, piece);
}

static int corrupt(void *message)
{
	jsl_store_release(message);
	return JSL_E_CORRUPT;
}

static int load_key(struct jsl_state *st, ProtobufCBinaryData *rest)
{
	Store__ApiKey *key = take_message(rest, &store__api_key__descriptor, NULL);

	if (key == NULL || key->number > st->last_number ||
	    key->secret_number > st->last_number || key->missed_seq > st->jobs.missed_seq)
		return corrupt(key);
	return jsl_state_add_key(st, key);
}

static int load_listings(struct jsl_state *st, ProtobufCBinaryData *rest,
			 const Store__Snapshot *head)
{
	int r = head->last_listing > INT64_MAX || head->listings > head->last_listing
			? JSL_E_CORRUPT
			: 0;

	for (uint64_t i = 0; r == 0 && i < head->listings; i++) {
		jsl_autorelease Store__Listing *m =
			take_message(rest, &store__listing__descriptor, NULL);
		struct jsl_state_listing *l;

		r = m != NULL ? jsl_state_add_listing(st, m, &l) : JSL_E_CORRUPT;
	}
	st->listings.last_number = head->last_listing;
	return r;
}

static int load_version(struct jsl_state *st, ProtobufCBinaryData *rest)
{
	ProtobufCBinaryData request = {0};
	Store__Version *v = take_message(rest, &store__version__descriptor, &request);

	if (v == NULL || v->number > st->last_number ||
	    (v->has_reserved_until_at &&
	     (v->listed || v->reserved_until_at > st->now_at + JSL_STATE_RESERVED_MS)))
		return corrupt(v);
	return jsl_state_add_version(st, v, request);
}

static int load_settings(struct jsl_state *st, ProtobufCBinaryData *rest)
{
	jsl_autorelease Store__Settings *settings =
		take_message(rest, &store__settings__descriptor, NULL);

	if (settings == NULL)
		return JSL_E_CORRUPT;
	if (!JSL_RULE(S24_SNAPSHOT))
		settings->access = STORE__ACCESS__ACCESS_KEYS;
	return jsl_state_set_settings(st, settings);
}

static int load_job(struct jsl_state *st, ProtobufCBinaryData *rest)
{
	ProtobufCBinaryData piece = {0};
	Store__Job *job = take_message(rest, &store__job__descriptor, &piece);
	struct jsl_state_job *stored;
	int r;

	if (job == NULL || job->number > st->last_number ||
	    job->end_seq > st->last_end_seq || job->ended_at > st->now_at)
		return corrupt(job);
	r = jsl_state_add_job(st, job, piece, &stored);
	if (r < 0)
		return r;
	for (size_t i = 0; i < job->n_runs; i++) {
		if (!take(rest, &piece))
			return JSL_E_CORRUPT;
		if (!jsl_state_run_ended(job->runs[i]))
			continue;
		stored->results[i] = jsl_blob_new(piece.data, piece.len);
		r = stored->results[i] != NULL ? jsl_collected_load(st, stored, i)
					       : -ENOMEM;
		if (r < 0)
			return r;
	}
	return jsl_state_changed(st, stored, jsl_order_push);
}

static int load_rows(struct jsl_state *st, ProtobufCBinaryData *rest, uint64_t n)
{
	int r = 0;

	for (uint64_t i = 0; r == 0 && i < n; i++) {
		ProtobufCBinaryData request = {0};
		Store__Row *row = take_message(rest, &store__row__descriptor, &request);

		r = row != NULL ? jsl_rows_load(st, row, request) : JSL_E_CORRUPT;
	}
	return r < 0 ? r : jsl_rows_finish_load(st);
}

static void sort_ended(struct jsl_state *st)
{
	jsl_order_sort(&st->expiries);
	jsl_order_sort(&st->jobs.by_end_seq);
	for (size_t i = 0; i < st->owners.n; i++) {
		struct jsl_state_owner *owner = jsl_order_at(&st->owners, i);

		jsl_order_sort(&owner->jobs.by_end_seq);
	}
}

int jsl_state_load(struct jsl_state *st, ProtobufCBinaryData bytes)
{
	jsl_autorelease Store__Snapshot *head = NULL;
	int r = 0;

	if (bytes.len == 0)
		return 0; /* the journal has had only changes of the voters */
	head = take_message(&bytes, &store__snapshot__descriptor, NULL);
	if (head == NULL || head->now_at > INT64_MAX || head->last_number > INT64_MAX ||
	    head->last_end_seq > INT64_MAX)
		return JSL_E_CORRUPT;
	if (head->format < JSL_STORE_FORMAT_0_2 || head->format > JSL_STORE_FORMAT)
		return JSL_E_VERSION;
	if (head->missed_seq > head->last_end_seq)
		return JSL_E_CORRUPT;
	st->format = head->format;
	st->jobs.missed_seq = head->missed_seq;
	st->now_at = head->now_at;
	st->last_number = head->last_number;
	st->last_end_seq = head->last_end_seq;
	st->edition = head->edition;
	for (uint64_t i = 0; r == 0 && i < head->keys; i++)
		r = load_key(st, &bytes);
	if (r == 0)
		r = load_listings(st, &bytes, head);
	for (uint64_t i = 0; r == 0 && i < head->versions; i++)
		r = load_version(st, &bytes);
	for (uint64_t i = 0; r == 0 && i < head->settings; i++)
		r = load_settings(st, &bytes);
	for (uint64_t i = 0; r == 0 && i < head->jobs; i++)
		r = load_job(st, &bytes);
	if (r == 0)
		r = load_rows(st, &bytes, head->rows);
	sort_ended(st);
	return r == 0 && bytes.len > 0 ? JSL_E_CORRUPT : r;
}
