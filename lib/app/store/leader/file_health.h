/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_STORE_LEADER_FILE_HEALTH_H
#define JSL_STORE_LEADER_FILE_HEALTH_H

/*
 * The leader tells all nodes the health of the files (F2), so that /health and the
 * metrics need no request. It sends the first problem at once, because an operator who
 * sees none may replace the next disk. Other changes follow twice a second at most.
 */

#include "app/files/health.h"
#include "app/store/model/codec.h"

struct jsl_store;

/* The part of a session. */
struct jsl_store_file_health {
	struct jsl_files_health told;
	uint64_t next_at; /* a change waits until then */
	bool is_stale;	  /* such a change waits */
};

/* A message with its parts. */
struct jsl_store_file_health_draft {
	Store__FileHealth message;
	ProtobufCBinaryData lost_names[JSL_FILES_LOST_MAX];
};

/** The present health, which the nodes may not know yet. */
void jsl_store__file_health(const struct jsl_store *s,
			    struct jsl_files_health *ret_health);

/** The message for a Welcome, in @draft; NULL while all is well. */
Store__FileHealth *jsl_store__file_health_told(struct jsl_store *s,
					       struct jsl_store_file_health_draft *draft);
/** Tells the nodes of a change, when that is due. */
void jsl_store__file_health_advance(struct jsl_store *s);
uint64_t jsl_store__file_health_due(const struct jsl_store *s);

#endif
