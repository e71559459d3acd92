/* SPDX-License-Identifier: BSD-2-Clause */
/* A node's copy of the health of the files; see file_health.h. */

#include <string.h>

#include "app/store/client/file_health.h"
#include "base/util.h"

/* A copy lasts until the next Welcome, so no problem vanishes between two leaders. */
void jsl_store_take_file_health(struct jsl_files_health *h, const Store__Message *m)
{
	const Store__FileHealth *from = m->file_health;

	if (m->welcome != NULL || from != NULL)
		*h = (struct jsl_files_health){0};
	if (from == NULL)
		return;
	h->incomplete = from->incomplete;
	h->endangered = from->endangered;
	h->lost = from->lost;
	for (size_t i = 0; i < jsl_min(from->n_lost_names, JSL_FILES_LOST_MAX); i++)
		if (from->lost_names[i].len == JSL_FILES_HASH_LEN)
			memcpy(h->lost_names[h->n_lost_names++], from->lost_names[i].data,
			       JSL_FILES_HASH_LEN);
	h->n_no_room = jsl_min(from->n_no_room, JSL_COUNT(h->no_room));
	for (size_t i = 0; i < h->n_no_room; i++)
		h->no_room[i] = from->no_room[i];
}
