/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_WIRE_JOURNAL_H
#define JSL_WIRE_JOURNAL_H

/* Messages of the journal to and from protobuf; for frame.c. */

#include "journal.pb-c.h"
#include "wire/frame.h"

/** A message to be encoded, with all that it points to. */
struct jsl_wire__journal {
	Jsl__Pb__Journal pb;
	Jsl__Pb__Position prev;
	Jsl__Pb__Position epoch_ends[JSL_JOURNAL_EPOCHS_MAX],
		*epoch_end_ptrs[JSL_JOURNAL_EPOCHS_MAX];
	Jsl__Pb__AppendId last_applied[JSL_ELECTION_VOTERS_MAX],
		*last_applied_ptrs[JSL_ELECTION_VOTERS_MAX];
	uint8_t voters[JSL_VOTER_LIST_BYTES];
	Jsl__Pb__JournalEntry **entry_ptrs; /* n_entries pointers, then the entries */
	max_align_t mem[];
};

/** Returns NULL without memory; to be freed with free(). */
struct jsl_wire__journal *jsl_wire__journal_fill(const struct jsl_journal_message *m);

/** Fills f->journal and f->entries. Returns as jsl_wire_frame_decode(). */
int jsl_wire__journal_read(const Jsl__Pb__Journal *pb, struct jsl_blob *payload,
			   struct jsl_wire_frame *f);

#endif
