/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_IO_JOURNAL_NAMES_H
#define JSL_IO_JOURNAL_NAMES_H

/* The names of the files of a journal; see journal_disk.h. */

#include <inttypes.h>

#define SNAPSHOT     "snapshot"
#define SNAPSHOT_NEW "snapshot.new"
#define JOURNAL_NEW  "journal.new"
#define FILE_PREFIX  "journal-"
#define FILE_FORMAT  FILE_PREFIX "%" PRIu64

#endif
