/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_IO_RECORD_SLOT_H
#define JSL_IO_RECORD_SLOT_H

/*
 * The format of a slot in the file of record.h: a sequence number and the record in big
 * endian, then their SHA-256. The checksum has the same position in every version. So a
 * slot of a newer program can be told from a damaged one.
 */

#include <jsl/election.h>

#include "journal/journal.h"
#include "protocol/voter_list.h"

/* Bytes of a slot: one disk block, so that an interrupted write damages one slot only. */
#define JSL_IO_RECORD_SLOT 4096

/*
 * The content of a slot. Programs of 0.1 skip all that follows the record, and write
 * zeros. They refuse version 2, which a voter writes once it has used its journal or has
 * a later list of voters than the configured one. Programs of 0.2 refuse version 3,
 * which a voter writes once it is bound to a history with an id (L26).
 */
struct jsl_io_record_slot {
	uint64_t seq;
	struct jsl_election_record rec;
	struct jsl_voter_list voters; /* with rec.config_hash; n is 0: unknown */
	struct jsl_journal_flags journal;
};

/** Returns 0; -ENOMEM or -EIO when libcrypto fails. */
int jsl_io_record_slot_encode(const struct jsl_io_record_slot *from,
			      uint8_t ret_slot[JSL_IO_RECORD_SLOT]);

/**
 * Returns 0 with *@ret_to; JSL_E_CORRUPT; JSL_E_VERSION: a newer program has written it;
 * -ENOMEM or -EIO when libcrypto fails.
 */
int jsl_io_record_slot_decode(const uint8_t slot[JSL_IO_RECORD_SLOT],
			      struct jsl_io_record_slot *ret_to);

#endif
