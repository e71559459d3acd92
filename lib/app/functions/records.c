/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The logs and counts of functions; see records.h. Lines have ascending numbers across
 * all functions, and a tail loses only its oldest lines.
 *
 * A whole record is forgotten at a restart, or when too many records are closed. A table
 * of fixed size keeps the number of the last forgotten line by a hash of the function, so
 * that a reader with an older cursor learns of the gap. A collision causes only a
 * needless warning.
 */

#include <assert.h>
#include <stdlib.h>
#include <string.h>

#include "app/functions/records.h"
#include "app/store/model/codec.h"
#include "base/cleanup.h"
#include "base/list.h"
#include "base/siphash.h"
#include "base/util.h"

#define QUERY_BYTES_MAX (256u << 10) /* a cursor for each of 4096 nodes fits */
#define FORGOTTEN_SLOTS 1024

struct line {
	struct jsl_list link;
	size_t bytes;
	Functions__Line message;
	char texts[]; /* the text, and then the request's id */
};

struct jsl_record {
	struct jsl_list link;
	size_t opens;
	struct jsl_list lines; /* the oldest first */
	size_t bytes;
	uint64_t dropped_seq;	/* of the newest line that is lost */
	uint64_t forgotten_seq; /* its slot of that table when the record was made */
	Functions__Count count;
	char name[];
};

struct jsl_records {
	struct jsl_records_opts opts;
	struct jsl_list records; /* the closed ones are in the order of their closes */
	size_t n_records, n_closed;
	size_t bytes;
	uint64_t seq; /* of the last line */
	uint64_t forgotten_seqs[FORGOTTEN_SLOTS];
};

#define line_of(it)   jsl_container_of(it, struct line, link)
#define record_of(it) jsl_container_of(it, struct jsl_record, link)

struct jsl_records *jsl_records_new(const struct jsl_records_opts *opts)
{
	struct jsl_records *all = malloc(sizeof(*all));

	assert(opts->tail_bytes >= 2 * JSL_RECORDS_TEXT_MAX);
	assert(opts->total_bytes >= opts->tail_bytes);
	if (all == NULL)
		return NULL;
	*all = (struct jsl_records){.opts = *opts, .seq = opts->first_seq};
	for (size_t i = 0; i < FORGOTTEN_SLOTS; i++)
		all->forgotten_seqs[i] = opts->first_seq;
	jsl_list_init(&all->records);
	return all;
}

/* Drop the oldest lines until at most @bytes remain. */
static void trim(struct jsl_records *all, struct jsl_record *r, size_t bytes)
{
	while (r->bytes > bytes) {
		struct line *line = line_of(jsl_list_pop_front(&r->lines));

		r->dropped_seq = jsl_max(r->dropped_seq, line->message.seq);
		r->bytes -= line->bytes;
		all->bytes -= line->bytes;
		free(line);
	}
}

static size_t slot_of(const char *name, uint64_t owner)
{
	static const uint8_t key[16];

	return (jsl_siphash(key, name, strlen(name)) + owner) % FORGOTTEN_SLOTS;
}

static void drop(struct jsl_records *all, struct jsl_record *r)
{
	uint64_t *forgotten = &all->forgotten_seqs[slot_of(r->name, r->count.owner)];

	trim(all, r, 0);
	*forgotten = jsl_max(*forgotten, r->dropped_seq);
	jsl_list_remove(&r->link);
	all->n_records--;
	free(r);
}

void jsl_records_free(struct jsl_records *all)
{
	if (all == NULL)
		return;
	jsl_list_foreach_safe (it, &all->records)
		drop(all, record_of(it));
	free(all);
}

static struct jsl_record *find(const struct jsl_records *all, const char *name,
			       uint64_t owner)
{
	jsl_list_foreach (it, &all->records) {
		struct jsl_record *r = record_of(it);

		if (r->count.owner == owner && strcmp(r->name, name) == 0)
			return r;
	}
	return NULL;
}

struct jsl_record *jsl_record_open(struct jsl_records *all, const char *name,
				   uint64_t owner)
{
	struct jsl_record *r = find(all, name, owner);
	size_t size = strlen(name) + 1;

	if (r != NULL) {
		if (r->opens++ == 0)
			all->n_closed--;
		return r;
	}
	r = malloc(sizeof(*r) + size);
	if (r == NULL)
		return NULL;
	*r = (struct jsl_record){.opens = 1, .count = FUNCTIONS__COUNT__INIT};
	r->count.name = memcpy(r->name, name, size);
	r->count.owner = owner;
	r->forgotten_seq = all->forgotten_seqs[slot_of(name, owner)];
	jsl_list_init(&r->lines);
	jsl_list_push_back(&all->records, &r->link);
	all->n_records++;
	return r;
}

void jsl_record_close(struct jsl_records *all, struct jsl_record *r)
{
	struct jsl_list *oldest;

	if (r == NULL || --r->opens > 0)
		return;
	jsl_list_remove(&r->link);
	jsl_list_push_back(&all->records, &r->link);
	if (all->n_closed < all->opts.closed) {
		all->n_closed++;
		return;
	}
	for (oldest = all->records.next; record_of(oldest)->opens > 0;)
		oldest = oldest->next;
	drop(all, record_of(oldest));
}

/* ---- writing ---- */

static struct line *copy_line(const struct jsl_record_line *from, uint64_t seq)
{
	size_t len = jsl_min(from->text.len, JSL_RECORDS_TEXT_MAX);
	size_t id_len = from->request_id != NULL ? strlen(from->request_id) : 0;
	size_t bytes = sizeof(struct line) + len + id_len + 1;
	struct line *line = malloc(bytes);

	if (line == NULL)
		return NULL;
	*line = (struct line){.bytes = bytes, .message = FUNCTIONS__LINE__INIT};
	line->message.seq = seq;
	line->message.time_us = from->time_us;
	line->message.version = from->version;
	line->message.instance = from->instance;
	line->message.stream = from->stream;
	line->message.text = (ProtobufCBinaryData){len, (uint8_t *)line->texts};
	if (len > 0)
		memcpy(line->texts, from->text.data, len);
	if (id_len > 0)
		line->message.request_id =
			memcpy(line->texts + len, from->request_id, id_len + 1);
	return line;
}

static struct jsl_record *longest(const struct jsl_records *all)
{
	struct jsl_record *r = record_of(all->records.next);

	jsl_list_foreach (it, &all->records) {
		if (record_of(it)->bytes > r->bytes)
			r = record_of(it);
	}
	return r;
}

void jsl_record_log(struct jsl_records *all, struct jsl_record *r,
		    const struct jsl_record_line *from)
{
	struct line *line = copy_line(from, ++all->seq);

	if (line == NULL) {
		r->dropped_seq = all->seq;
		return;
	}
	jsl_list_push_back(&r->lines, &line->link);
	r->bytes += line->bytes;
	all->bytes += line->bytes;
	trim(all, r, all->opts.tail_bytes);
	/* A quarter goes at once, so that the search is rare. */
	while (all->bytes > all->opts.total_bytes) {
		r = longest(all);
		trim(all, r, r->bytes / 4 * 3);
	}
}

Functions__Count *jsl_record_count(struct jsl_record *r)
{
	return &r->count;
}

void jsl_records_clear_gauges(struct jsl_records *all)
{
	jsl_list_foreach (it, &all->records) {
		Functions__Count *c = &record_of(it)->count;

		c->instances = c->starting = c->running = c->waiting = 0;
		c->memory_bytes = 0;
	}
}

size_t jsl_records_bytes(const struct jsl_records *all)
{
	return all->bytes;
}

/* ---- reading ---- */

static void *unpack(const ProtobufCMessageDescriptor *type, struct jsl_bytes query)
{
	ProtobufCBinaryData bytes = {query.len, (uint8_t *)query.data};

	return query.len <= QUERY_BYTES_MAX ? jsl_store_unpack(type, bytes) : NULL;
}

static const Functions__Cursor *own_cursor(const struct jsl_records *all,
					   const Functions__LogsQuery *q)
{
	for (size_t i = 0; i < q->n_cursors; i++) {
		if (q->cursors[i]->worker == all->opts.worker)
			return q->cursors[i];
	}
	return NULL;
}

/* The oldest of the last @most lines after @seq; the head of the list if there is none.
 */
static const struct jsl_list *first_line(const struct jsl_record *r, uint64_t seq,
					 size_t most)
{
	const struct jsl_list *it = &r->lines;

	while (most-- > 0 && it->prev != &r->lines &&
	       line_of(it->prev)->message.seq > seq)
		it = it->prev;
	return it;
}

static void fill_logs(const struct jsl_records *all, const struct jsl_record *r,
		      const Functions__LogsQuery *q, Functions__Logs *logs)
{
	const Functions__Cursor *cursor = own_cursor(all, q);
	size_t most = q->max_lines == 0 ? JSL_RECORDS_LINES_MAX
					: jsl_min(q->max_lines, JSL_RECORDS_LINES_MAX);
	/* A cursor from the future is from a life of this worker with a later clock. */
	uint64_t after = cursor != NULL && cursor->after <= all->seq ? cursor->after : 0;
	const struct jsl_list *it =
		first_line(r, after, cursor != NULL ? SIZE_MAX : most);

	for (; it != &r->lines && logs->n_lines < most; it = it->next)
		logs->lines[logs->n_lines++] = &line_of(it)->message;
	if (it != &r->lines) {
		JSL_STORE_SET(logs, more, true);
		logs->after = line_of(it->prev)->message.seq;
	}
}

/*
 * True if lines after the reader's cursor may be lost. @r may be NULL. The cursor 0
 * belongs to a reader that has never read from this worker.
 */
static bool has_missed(const struct jsl_records *all, const struct jsl_record *r,
		       const Functions__LogsQuery *q)
{
	const Functions__Cursor *cursor = own_cursor(all, q);
	uint64_t forgotten_seq =
		r != NULL ? r->forgotten_seq
			  : all->forgotten_seqs[slot_of(q->name, q->owner)];

	if (cursor == NULL)
		return false;
	if (r != NULL && cursor->after < r->dropped_seq)
		return true;
	return cursor->after != 0 &&
	       (cursor->after < forgotten_seq || cursor->after > all->seq);
}

/* Fills the end of logs->lines, which has room for a whole reply. */
static void fill_call(const struct jsl_record *r, const Functions__LogsQuery *q,
		      Functions__Logs *logs)
{
	size_t bytes = 0;

	logs->lines += JSL_RECORDS_LINES_MAX;
	for (struct jsl_list *it = r->lines.prev; it != &r->lines; it = it->prev) {
		Functions__Line *line = &line_of(it)->message;

		if (bytes >= q->max_bytes || logs->n_lines == JSL_RECORDS_LINES_MAX)
			return;
		if (line->request_id == NULL ||
		    strcmp(line->request_id, q->request_id) != 0)
			continue;
		*--logs->lines = line;
		logs->n_lines++;
		bytes += line->text.len + 1;
	}
}

struct jsl_blob *jsl_records_logs(const struct jsl_records *all, struct jsl_bytes query)
{
	jsl_autorelease Functions__LogsQuery *q =
		unpack(&functions__logs_query__descriptor, query);
	Functions__Line *lines[JSL_RECORDS_LINES_MAX];
	Functions__Logs logs = FUNCTIONS__LOGS__INIT;
	const struct jsl_record *r;

	if (q == NULL)
		return NULL;
	logs.lines = lines;
	logs.after = all->seq;
	r = find(all, q->name, q->owner);
	if (r != NULL && q->request_id != NULL)
		fill_call(r, q, &logs);
	else if (r != NULL)
		fill_logs(all, r, q, &logs);
	if (has_missed(all, r, q))
		JSL_STORE_SET(&logs, missed, true);
	return jsl_store_pack(&logs.base);
}

struct jsl_blob *jsl_records_counts(const struct jsl_records *all, struct jsl_bytes query)
{
	jsl_autorelease Functions__CountsQuery *q =
		unpack(&functions__counts_query__descriptor, query);
	jsl_autofree Functions__Count **of =
		calloc(all->n_records + 1, sizeof(Functions__Count *));
	Functions__Counts counts = FUNCTIONS__COUNTS__INIT;

	if (q == NULL || of == NULL)
		return NULL;
	counts.of = of;
	jsl_list_foreach (it, &all->records) {
		Functions__Count *c = &record_of(it)->count;

		if ((q->name == NULL || strcmp(q->name, c->name) == 0) &&
		    (!q->has_owner || q->owner == c->owner))
			of[counts.n_of++] = c;
	}
	return jsl_store_pack(&counts.base);
}
