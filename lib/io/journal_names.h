/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_IO_JOURNAL_NAMES_H
#define JSL_IO_JOURNAL_NAMES_H

/* The names of the files of a journal; see journal_disk.h. */

#include <inttypes.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define NOTE	     "note"
#define SNAPSHOT     "snapshot"
#define SNAPSHOT_NEW "snapshot.new"
#define JOURNAL_NEW  "journal.new"
#define FILE_PREFIX  "journal-"
#define FILE_FORMAT  FILE_PREFIX "%" PRIu64

/** The number in @name, if @name is @prefix and a number as we write it; else 0. */
static inline uint64_t jsl_io_journal__number(const char *name, const char *prefix)
{
	char digits[sizeof("18446744073709551615")];
	size_t len = strlen(prefix);
	uint64_t number;

	if (strncmp(name, prefix, len) != 0)
		return 0;
	number = strtoull(name + len, NULL, 10);
	snprintf(digits, sizeof(digits), "%" PRIu64, number);
	return strcmp(digits, name + len) == 0 ? number : 0;
}

/** True for the snapshot and for a journal file. */
static inline bool jsl_io_journal__has_entries(const char *name)
{
	return strcmp(name, SNAPSHOT) == 0 ||
	       jsl_io_journal__number(name, FILE_PREFIX) != 0;
}

#endif
