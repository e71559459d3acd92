/* SPDX-License-Identifier: BSD-2-Clause */
/* The RPCs for backups; see backup.h. */

#include <string.h>

#include "app/store/api/backup.h"
#include "app/store/leader/store_int.h"

#define PIECE_MAX (256u << 10)
/* Half of the window stays free, so that other replies never wait for a backup (S12). */
#define UNACKED_MAX (JSL_RULE(S18_WINDOW) ? JSL_STORE_WINDOW / 2 : JSL_STORE_WINDOW * 2)
#define BACKUPS_MAX 4 /* at a time; each keeps deleted jobs in memory */

#define ENTRY_LEN (JSL_FILES_HASH_LEN + 8)

struct jsl_store_backup {
	struct jsl_state_snapshot state;
	uint8_t *entries; /* of its files; they follow the state */
	size_t size, sent;
};

/* ---- the files ---- */

void jsl_store__serve_keep_files(struct jsl_store *s, struct jsl_store_waiter *w)
{
	Store__RpcReply reply = STORE__RPC_REPLY__INIT;

	if (!w->rpc->wait) {
		jsl_store__reply(s, w, &reply);
		return;
	}
	w->keeps_files = true;
	s->session.rpcs.n_keeping++;
}

static void write_entries(const struct jsl_state *st, uint8_t *to)
{
	jsl_map_foreach (it, &st->listings.files) {
		const struct jsl_state_file *file =
			jsl_container_of(it, struct jsl_state_file, by_hash);

		memcpy(to, file->sha256, JSL_FILES_HASH_LEN);
		for (size_t i = 0; i < sizeof(file->size); i++)
			to[JSL_FILES_HASH_LEN + i] = (uint8_t)(file->size >> 8 * i);
		to += ENTRY_LEN;
	}
}

/* ---- the state ---- */

void jsl_store__drop_backup(struct jsl_store *s, struct jsl_store_waiter *w,
			    bool will_repeat)
{
	s->session.rpcs.n_keeping -= w->keeps_files;
	if (w->keeps_files && will_repeat && JSL_RULE(S18_LINK))
		s->session.files.kept_at = jsl_store__now(s);
	if (w->backup == NULL)
		return;
	jsl_state_snapshot_deinit(&w->backup->state);
	free(w->backup->entries);
	free(jsl_steal(&w->backup));
	s->session.rpcs.n_backups--;
}

static bool take_state(struct jsl_store_backup *b, const struct jsl_state *st)
{
	size_t len = st->listings.files.count * ENTRY_LEN;

	b->entries = malloc(len + 1);
	if (b->entries == NULL || jsl_state_snapshot_begin(&b->state, st) < 0)
		return false;
	write_entries(st, b->entries);
	b->size = b->state.size + len;
	return true;
}

/* If that fails, refuses @w and returns false. */
static bool begin(struct jsl_store *s, struct jsl_store_waiter *w)
{
	if (s->session.rpcs.n_backups == BACKUPS_MAX) {
		jsl_store__refuse(s, w, STORE__CODE__FULL,
				  "the leader sends %d backups already; try again when "
				  "one has ended",
				  BACKUPS_MAX);
		return false;
	}
	w->backup = calloc(1, sizeof(*w->backup));
	if (w->backup != NULL)
		s->session.rpcs.n_backups++;
	if (w->backup == NULL || !take_state(w->backup, &s->state))
		jsl_store__refuse(s, w, STORE__CODE__FULL,
				  "the leader has no memory for a backup");
	return !w->replied;
}

static Store__Backup describe(const struct jsl_store *s, size_t size)
{
	Store__Backup backup = STORE__BACKUP__INIT;

	backup.size = size;
	backup.epoch = s->outbox.epoch;
	backup.created = s->time.wall_ms;
	backup.jobs = s->state.jobs.by_number.n;
	backup.functions = jsl_state_count_functions(&s->state);
	backup.keys = s->state.by_key_name.n;
	if (s->state.listings.files.count > 0)
		JSL_STORE_SET(&backup, files, s->state.listings.files.count);
	return backup;
}

/* Returns the length of the next piece. */
static size_t write_piece(struct jsl_store_backup *b, uint8_t *to)
{
	size_t len;

	if (b->sent < b->state.size)
		return jsl_state_snapshot_write(&b->state, to, PIECE_MAX);
	len = jsl_min(b->size - b->sent, PIECE_MAX);
	memcpy(to, b->entries + (b->sent - b->state.size), len);
	return len;
}

static void send_piece(struct jsl_store *s, struct jsl_store_waiter *w, uint8_t *buffer)
{
	Store__RpcReply reply = STORE__RPC_REPLY__INIT;
	Store__Piece piece = STORE__PIECE__INIT;
	struct jsl_store_backup *b = w->backup;
	Store__Backup backup;

	piece.offset = b->sent;
	if (piece.offset == 0) {
		backup = describe(s, b->size);
		piece.begins = &backup;
	}
	if (!JSL_RULE(S18_STATE)) { /* takes this piece from the present state */
		jsl_state_snapshot_deinit(&b->state);
		(void)jsl_state_snapshot_begin(&b->state, &s->state);
		for (size_t i = 0; i < piece.offset / PIECE_MAX; i++)
			(void)jsl_state_snapshot_write(&b->state, buffer, PIECE_MAX);
		b->size = b->state.size;
	}
	piece.data = (ProtobufCBinaryData){write_piece(b, buffer), buffer};
	b->sent += piece.data.len;
	reply.piece = &piece;
	if (b->sent < b->size)
		jsl_store__reply_part(s, w, &reply);
	else
		jsl_store__reply(s, w, &reply);
}

/* Sends at least one piece, so that a backup goes on beside many large replies. */
void jsl_store__serve_backup(struct jsl_store *s, struct jsl_store_waiter *w)
{
	jsl_autofree uint8_t *buffer = jsl_store__need(s, malloc(PIECE_MAX));

	/* The state must not list a file that is about to go. */
	if (w->backup == NULL && jsl_store__is_unlisting(&s->state) &&
	    JSL_RULE(S18_UNLIST)) {
		jsl_store__park(w, &s->session.files.for_unlist);
		return;
	}
	if (buffer == NULL || (w->backup == NULL && !begin(s, w)))
		return;
	do
		send_piece(s, w, buffer);
	while (s->error == 0 && !w->replied && w->from->unacked_bytes < UNACKED_MAX);
	if (!w->replied)
		jsl_store__park(w, &w->from->held);
}
