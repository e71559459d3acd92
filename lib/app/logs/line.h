/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_LOGS_LINE_H
#define JSL_LOGS_LINE_H

/* The lines of a function's log, and the key that names a log (W17). */

#include <jsl/job.h>

#include "base/list.h"
#include "base/map.h"
#include "functions.pb-c.h"

#define JSL_LOGS_TEXT_MAX (16u << 10) /* bytes of a line's text; the rest is cut */
#define JSL_LOGS_NAME_MAX 64	      /* bytes of a function's name */

struct jsl_logs_key {
	char name[JSL_LOGS_NAME_MAX + 1];
	uint64_t owner;
	uint64_t identity; /* differs between histories, and after a deletion */
};

/** The content of a line. Its pointers are borrowed. */
struct jsl_logs_entry {
	uint64_t seq;	  /* ascends on each worker */
	uint64_t time_us; /* since 1970 */
	uint64_t version, worker;
	uint64_t instance; /* 0: the line is from a job */
	Functions__Stream stream;
	const char *request_id; /* may be NULL */
	struct jsl_bytes text;
	uint64_t dropped; /* not 0: this line stands for so many lost lines */
};

/** A copy of an entry in one allocation. Only one thread at a time may count references.
 */
struct jsl_logs_line {
	struct jsl_list link;
	size_t references;
	size_t bytes; /* of the allocation */
	struct jsl_logs_entry entry;
	char texts[]; /* the text, and then the request id */
};

#define jsl_logs_line_of(it) jsl_container_of(it, struct jsl_logs_line, link)

/** Returns false if @name is not the name of a function, and so unsafe in a path. */
bool jsl_logs_key_init(struct jsl_logs_key *key, const char *name, uint64_t owner,
		       uint64_t identity);
/** The key for a map. The keys of different owners never collide. */
struct jsl_key jsl_logs_key_hash(const struct jsl_logs_key *key);

/** Returns a line with one reference (given), or NULL without memory. */
struct jsl_logs_line *jsl_logs_line_new(const struct jsl_logs_entry *entry);
void jsl_logs_line_unref(struct jsl_logs_line *line);

/** The field `kind` in JSON. An unknown stream is a "note". */
const char *jsl_logs_kind_str(Functions__Stream stream);
Functions__Stream jsl_logs_kind_parse(const char *kind);

#endif
