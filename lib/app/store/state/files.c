/* SPDX-License-Identifier: BSD-2-Clause */
/* Queries about stored files; see files.h. */

#include "app/store/model/references.h"
#include "app/store/state/files.h"
#include "app/store/state/state.h"

struct jsl_state_listing *jsl_state_listing(const struct jsl_state *st, uint64_t owner,
					    const uint8_t *sha256)
{
	struct jsl_map_node *n = jsl_map_get(&st->listings.by_hash,
					     jsl_files_key(st->seed, owner, sha256));

	return n != NULL ? jsl_container_of(n, struct jsl_state_listing, by_hash) : NULL;
}

struct jsl_state_file *jsl_state_file(const struct jsl_state *st, const uint8_t *sha256)
{
	struct jsl_map_node *n =
		jsl_map_get(&st->listings.files, jsl_files_key(st->seed, 0, sha256));

	return n != NULL ? jsl_container_of(n, struct jsl_state_file, by_hash) : NULL;
}

struct jsl_files_usage jsl_state_charged_files(const struct jsl_state_owner *owner)
{
	return (struct jsl_files_usage){owner->files.files - owner->lent_files.files,
					owner->files.bytes - owner->lent_files.bytes};
}

size_t jsl_state_count_missing_files(const struct jsl_state *st, uint64_t number,
				     const Store__Request *r)
{
	size_t n = 0;

	for (struct jsl_reference ref = {.request = r}; jsl_reference_next(&ref);)
		n += jsl_state_listing(st, number, ref.sha256) == NULL;
	return n;
}

uint64_t jsl_state_sum_file_sizes(const struct jsl_state *st, const Store__Request *r)
{
	uint64_t bytes = 0;

	for (struct jsl_reference ref = {.request = r}; jsl_reference_next(&ref);) {
		const struct jsl_state_file *file = jsl_state_file(st, ref.sha256);

		bytes += file != NULL ? file->size : 0;
	}
	return bytes;
}
