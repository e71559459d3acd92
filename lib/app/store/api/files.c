/* SPDX-License-Identifier: BSD-2-Clause */
/* The RPCs about stored files; see files.h. */

#include <string.h>

#include "app/store/api/commands.h"
#include "app/store/api/files.h"
#include "app/store/api/replies.h"
#include "app/store/leader/capacity.h"
#include "app/store/leader/store_int.h"

#define RETRY_MS 600000 /* after a quota; unused files go within an hour */

/* An administrator may read all jobs, and so their outputs too. */
static const struct jsl_state_file *find_file(const struct jsl_store *s,
					      const struct jsl_store_waiter *w)
{
	const uint8_t *sha256 = w->rpc->file->sha256.data;
	const struct jsl_state_file *f = jsl_state_file(&s->state, sha256);

	if (f != NULL && f->n_collected > 0 && w->rpc->collected &&
	    w->owner == JSL_STATE_ADMIN)
		return f;
	return jsl_store__listing(s, w->owner, sha256) != NULL ? f : NULL;
}

/* A lost file is not found, so that a client uploads it again. */
void jsl_store__serve_file_info(struct jsl_store *s, struct jsl_store_waiter *w)
{
	const uint8_t *sha256 = w->rpc->file->sha256.data;
	const struct jsl_state_file *f = find_file(s, w);
	char hex[2 * JSL_FILES_HASH_LEN + 1];

	jsl_hex(sha256, JSL_FILES_HASH_LEN, hex);
	if (f == NULL)
		jsl_store__refuse(s, w, STORE__CODE__NOT_FOUND, "there is no file %s",
				  hex);
	else if (jsl_registrar_is_lost(&s->session.files.registrar, s->time.now_us,
				       sha256))
		jsl_store__refuse(
			s, w, STORE__CODE__NOT_FOUND,
			"no voter has a good copy of the file %s; upload it again", hex);
	else
		jsl_store__reply_file(s, w, f);
}

/* ---- ADD_FILE ---- */

/* If the file exceeds a bound, refuses @w and returns false. */
static bool check_bounds(struct jsl_store *s, struct jsl_store_waiter *w)
{
	struct jsl_files_usage own = jsl_files_sum(jsl_store__own_files(s, w->caller),
						   w->caller->pending.files);
	struct jsl_files_usage all =
		jsl_files_sum(jsl_store__all_files(s), s->outbox.files);
	struct jsl_files_refusal why;

	switch (jsl_files_admit(&s->opts.files, w->owner, w->rpc->file->size, own, all,
				&why)) {
	case JSL_FILES_ADMITTED: break;
	case JSL_FILES_TOO_LARGE:
		jsl_store__refuse(s, w, STORE__CODE__TOO_LARGE, "%s", why.text);
		break;
	case JSL_FILES_QUOTA:
		jsl_store__refuse_quota(s, w, "files", RETRY_MS, "%s", why.text);
		break;
	case JSL_FILES_FULL: jsl_store__refuse(s, w, STORE__CODE__FULL, "%s", why.text);
	}
	return !w->replied;
}

static void append_file(struct jsl_store *s, struct jsl_store_waiter *w, bool is_new)
{
	Store__Command c = STORE__COMMAND__INIT;
	Store__Listing listing = STORE__LISTING__INIT, *list = &listing;
	struct jsl_store_context context = {.waiter = w->by_number.key,
					    .owner = w->owner};

	listing.owner = w->owner;
	listing.sha256 = w->rpc->file->sha256;
	listing.size = w->rpc->file->size;
	listing.keep_until_at = jsl_store__now(s);
	listing.keep_until_at += JSL_RULE(F4_HOUR) ? s->opts.files.hour_ms : 0;
	c.kind = STORE__COMMAND__KIND__FILE;
	c.listings = &list;
	c.n_listings = 1;
	if (is_new) {
		context.reserved = JSL_STATE_LISTING_COST;
		jsl_files_count(&context.files, listing.size, 1);
	}
	if (is_new && !jsl_store__admit(s, w, &context))
		return;
	jsl_store__append(s, &c, &context);
	s->outbox.last_file_ticket = c.ticket;
}

/* F1. The voters are asked even for a listed file, so the upload of a lost one heals it.
 */
void jsl_store__serve_add_file(struct jsl_store *s, struct jsl_store_waiter *w)
{
	const Store__StoredFile *file = w->rpc->file;
	bool is_new = jsl_store__listing(s, w->owner, file->sha256.data) == NULL;
	enum jsl_files_outcome outcome;

	if (!jsl_store__may_append(s, w, STORE__COMMAND__KIND__FILE) ||
	    (is_new && !check_bounds(s, w))) {
		jsl_registrar_close(&w->question);
		return;
	}
	memcpy(w->question.sha256, file->sha256.data, JSL_FILES_HASH_LEN);
	w->question.size = file->size;
	outcome = jsl_registrar_poll(&s->session.files.registrar, s->time.now_us,
				     &w->question);
	if (outcome == JSL_FILES_OPEN) {
		jsl_store__park(w, &s->session.files.for_answers);
		return;
	}
	jsl_registrar_close(&w->question);
	if (outcome == JSL_FILES_CONFIRMED)
		append_file(s, w, is_new);
	else if (outcome == JSL_FILES_NO_ROOM)
		jsl_store__refuse(s, w, STORE__CODE__FULL, JSL_FILES_NO_ROOM_TEXT);
	else
		jsl_store__refuse(s, w, STORE__CODE__NO_FILE,
				  "too few voters have the file; upload it again");
}
