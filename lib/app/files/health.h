/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_FILES_HEALTH_H
#define JSL_FILES_HEALTH_H

/* How well the voters keep the listed files, as the leader sees it (F2). */

#include <jsl/election.h>

#include "app/files/bounds.h"

#define JSL_FILES_LOST_MAX 10 /* names in a health report */

/** All zero while all is well. Each count includes the next one. */
struct jsl_files_health {
	uint64_t incomplete; /* some voter lacks them, or does not report */
	uint64_t endangered; /* no majority is known to have them */
	uint64_t lost;	     /* no live voter has them */
	uint8_t lost_names[JSL_FILES_LOST_MAX][JSL_FILES_HASH_LEN];
	size_t n_lost_names;
	uint64_t no_room[JSL_ELECTION_VOTERS_MAX]; /* voters that can take no files */
	size_t n_no_room;
};

#endif
