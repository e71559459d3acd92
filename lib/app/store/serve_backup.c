/* SPDX-License-Identifier: BSD-2-Clause */
/* Sends the whole state in pieces (S18); see serve.h. */

#include "app/store/serve.h"
#include "app/store/store_int.h"

#define PIECE_MAX (256u << 10)
/* Half of the window stays free, so that other replies never wait for a backup (S12). */
#define UNACKED_MAX (JSL_RULE(S18_WINDOW) ? JSL_STORE_WINDOW / 2 : JSL_STORE_WINDOW * 2)
#define BACKUPS_MAX 4 /* at a time; each keeps deleted jobs in memory */

void jsl_store__drop_backup(struct jsl_store *s, struct jsl_store_waiter *w)
{
	if (w->backup == NULL)
		return;
	jsl_state_snapshot_deinit(w->backup);
	free(jsl_steal(&w->backup));
	s->session.rpcs.n_backups--;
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
	if (w->backup == NULL || jsl_state_snapshot_begin(w->backup, &s->state) < 0)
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
	return backup;
}

static void send_piece(struct jsl_store *s, struct jsl_store_waiter *w, uint8_t *buffer)
{
	Store__RpcReply reply = STORE__RPC_REPLY__INIT;
	Store__Piece piece = STORE__PIECE__INIT;
	Store__Backup backup;

	piece.offset = w->backup->written;
	if (piece.offset == 0) {
		backup = describe(s, w->backup->size);
		piece.begins = &backup;
	}
	if (!JSL_RULE(S18_STATE)) { /* takes this piece from the present state */
		jsl_state_snapshot_deinit(w->backup);
		(void)jsl_state_snapshot_begin(w->backup, &s->state);
		for (size_t i = 0; i < piece.offset / PIECE_MAX; i++)
			(void)jsl_state_snapshot_write(w->backup, buffer, PIECE_MAX);
	}
	piece.data.data = buffer;
	piece.data.len = jsl_state_snapshot_write(w->backup, buffer, PIECE_MAX);
	reply.piece = &piece;
	if (w->backup->written < w->backup->size)
		jsl_store__reply_part(s, w, &reply);
	else
		jsl_store__reply(s, w, &reply);
}

/* Sends at least one piece, so that a backup goes on beside many large replies. */
void jsl_store__serve_backup(struct jsl_store *s, struct jsl_store_waiter *w)
{
	jsl_autofree uint8_t *buffer = jsl_store__need(s, malloc(PIECE_MAX));

	if (buffer == NULL || (w->backup == NULL && !begin(s, w)))
		return;
	do
		send_piece(s, w, buffer);
	while (s->error == 0 && !w->replied && w->from->unacked_bytes < UNACKED_MAX);
	if (!w->replied)
		jsl_store__park(w, &w->from->held);
}
