/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_PEER_FILES_FILES_LOG_H
#define JSL_PEER_FILES_FILES_LOG_H

/*
 * The lines that a voter logs about its files. A broken disk concerns thousands of files,
 * so each kind of line has a bound per minute. The metrics count them all.
 */

#include <jsl/log.h>

#include "app/files/keeper.h"

struct files_log_bound {
	uint64_t until_us;
	unsigned int lines; /* in the minute that ends then */
};

/** Set the first two members, which are borrowed, and zero the others. */
struct files_log {
	const struct jsl_log *log;
	const char *aside; /* the directory for files that are set aside */
	struct files_log_bound damage, fetches, errors;
	bool lacked, repairing, no_room, set_aside; /* as last seen */
};

/** @action has ended with @err. @why is a sentence about an error. */
void files_log_action(struct files_log *l, const struct jsl_keeper_action *action,
		      int err, const char *why);
/** The directory cannot be listed. */
void files_log_unlisted(struct files_log *l, const char *why);
/** A scan has missed @n_lost files. @why is a sentence about its error, or NULL. */
void files_log_scan(struct files_log *l, uint64_t n_lost, const char *why);
/** An upload has failed at the disk. */
void files_log_upload(struct files_log *l, const char *why);
/** Call this once a second. It logs where a repair or a lack of room begins and ends. */
void files_log_state(struct files_log *l, const struct jsl_keeper_stats *stats);

#endif
