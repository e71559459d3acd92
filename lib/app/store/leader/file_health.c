/* SPDX-License-Identifier: BSD-2-Clause */
/* The health of the files on its way to the nodes; see file_health.h. */

#include <string.h>

#include "app/store/leader/store_int.h"

#define PAUSE_MS 500

void jsl_store__file_health(const struct jsl_store *s,
			    struct jsl_files_health *ret_health)
{
	*ret_health = (struct jsl_files_health){0};
	jsl_registrar_health(&s->session.files.registrar, s->time.now_us,
			     s->state.listings.files.count, ret_health);
}

static bool is_well(const struct jsl_files_health *h)
{
	return h->incomplete == 0 && h->n_no_room == 0;
}

static Store__FileHealth *fill(struct jsl_store_file_health_draft *draft,
			       struct jsl_files_health *h)
{
	Store__FileHealth *m = &draft->message;

	store__file_health__init(m);
	m->incomplete = h->incomplete;
	m->endangered = h->endangered;
	m->lost = h->lost;
	m->lost_names = draft->lost_names;
	m->n_lost_names = h->n_lost_names;
	for (size_t i = 0; i < h->n_lost_names; i++)
		m->lost_names[i] =
			(ProtobufCBinaryData){JSL_FILES_HASH_LEN, h->lost_names[i]};
	m->no_room = h->no_room;
	m->n_no_room = h->n_no_room;
	return m;
}

Store__FileHealth *jsl_store__file_health_told(struct jsl_store *s,
					       struct jsl_store_file_health_draft *draft)
{
	struct jsl_files_health *told = &s->session.file_health.told;

	return is_well(told) ? NULL : fill(draft, told);
}

void jsl_store__file_health_advance(struct jsl_store *s)
{
	struct jsl_store_file_health *h = &s->session.file_health;
	const struct jsl_order *nodes = &s->session.nodes.by_id;
	struct jsl_store_file_health_draft draft;
	Store__Message m = STORE__MESSAGE__INIT;
	struct jsl_files_health now;

	if (s->state.listings.files.count == 0 && is_well(&h->told))
		return;
	jsl_store__file_health(s, &now);
	h->is_stale = memcmp(&now, &h->told, sizeof(now)) != 0;
	if (!h->is_stale || (!is_well(&h->told) && jsl_store__now(s) < h->next_at))
		return;
	*h = (struct jsl_store_file_health){.told = now,
					    .next_at = jsl_store__now(s) + PAUSE_MS};
	m.file_health = fill(&draft, &h->told);
	for (size_t i = 0; i < nodes->n; i++)
		jsl_store__send(s, jsl_order_key(nodes, i), &m);
}

uint64_t jsl_store__file_health_due(const struct jsl_store *s)
{
	const struct jsl_store_file_health *h = &s->session.file_health;

	return h->is_stale && !is_well(&h->told) ? h->next_at : UINT64_MAX;
}
