/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Compares a scan of the directory with the keeper's entries (F2); see keeper_int.h. A
 * scan only finds losses. It never makes a copy count, because it checks no hash.
 *
 * Uploads and repairs continue during a scan, which may miss their files. A file that has
 * arrived since the scan began therefore counts as seen.
 */

#include "app/files/keeper_int.h"

bool jsl_keeper_wants_scan(const struct jsl_keeper *k)
{
	return k->started && k->scan.asked != k->scan.begun;
}

void jsl_keeper_begin_scan(struct jsl_keeper *k)
{
	k->n_scans++;
	k->scan.begun = k->scan.asked;
}

void jsl_keeper_seen(struct jsl_keeper *k, const uint8_t *sha256, uint64_t size)
{
	struct jsl_keeper_entry *e = jsl_keeper__find(k, sha256);

	if (e != NULL && e->disk_size == size)
		e->seen_in = k->n_scans;
}

uint64_t jsl_keeper_end_scan(struct jsl_keeper *k, uint64_t now_us, int err)
{
	uint64_t n_lost = 0;

	jsl_keeper__set_time(k, now_us);
	if (jsl_keeper__is_shortage(err))
		return 0;
	jsl_map_foreach (it, &k->entries) {
		struct jsl_keeper_entry *e = jsl_keeper__entry_of(it, by_hash);

		if (e->seen_in == k->n_scans || !jsl_keeper__is_intact(e))
			continue;
		e->damaged = true;
		n_lost++;
		jsl_keeper__settle(k, e); /* never frees an entry that is present */
	}
	k->stats.damaged += n_lost;
	k->scan.ended = k->scan.begun;
	return n_lost;
}
