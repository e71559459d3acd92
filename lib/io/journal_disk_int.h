/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_IO_JOURNAL_DISK_INT_H
#define JSL_IO_JOURNAL_DISK_INT_H

/* What journal_start.c, journal_disk.c and journal_note.c share. */

#include <sys/types.h>

#include "io/journal_disk.h"
#include "io/journal_names.h"
#include "io/lock.h"
#include "io/writer.h"

enum { JSL_IO_JOURNAL_FILES_MAX = 1024 };

/* A journal file that may be removed once a snapshot has all of it. */
struct jsl_io_journal__file {
	uint64_t number;
	uint64_t first; /* the index before its first entry */
};

/* The channel to one jsl-writer. */
struct jsl_io_journal__channel {
	struct jsl_io_writer *writer; /* NULL until the first command */
	bool ended;		      /* the process has ended */
	bool full;		      /* it waits for room on the disk */
	unsigned pending;	      /* commands that wait for their answers */
	uint64_t idle_us;	      /* when it last answered or had nothing to do */
};

struct jsl_io_journal__noting {
	struct jsl_io_journal__channel channel;
	struct event *timer;
	struct jsl_journal_note note; /* the newest */
	bool unsent;		      /* the writer does not have it */
	uint64_t sync_us;	      /* when the next sync is due; 0: all is synced */
	bool failing;		      /* the last attempt failed, and the node was told */
};

struct jsl_io_journal {
	struct jsl_io_journal_opts opts; /* dir and writer are NULL */
	char *writer_path;
	pid_t pid; /* after fork(), the child writes nothing */
	int dir_fd;
	struct jsl_io_lock lock;
	struct jsl_io_journal__channel entries, record;
	struct jsl_io_journal__noting noting;
	int failed;	  /* L11: the error that ended the writing of entries, or 0 */
	bool has_file;	  /* a journal file is durable */
	bool awaits_file; /* the node waits for FIRST_FILE */

	bool postponed;		       /* the start has not changed the files yet */
	struct jsl_journal_scan found; /* their content, until then */

	struct jsl_journal_file file; /* the current one; number 0: none */
	uint64_t offset;	      /* its length */
	uint64_t last_number;	      /* the highest number that a file has had */
	uint64_t batch;		      /* the number of the last batch */
	uint64_t next;		      /* the index after the last entry */
	struct jsl_io_journal__file files[JSL_IO_JOURNAL_FILES_MAX];
	size_t n_files;
	struct jsl_journal_note batch_note; /* to note when the last batch is durable */

	struct jsl_journal_snapshot snapshot; /* being written; owns its data */
	uint64_t snapshot_offset;	      /* bytes of its data that were sent */
	uint64_t snapshot_check;	      /* their checksum */
	uint8_t snapshot_salt[JSL_JOURNAL_SALT_LEN];
	bool reset_log;			       /* it replaces all journal files */
	struct jsl_journal_note snapshot_note; /* if so, to note when it is durable */
};

/* journal_start.c */
/** Does what jsl_io_journal_begin_later() has put off. Returns 0 or -errno. */
int jsl_io_journal__begin_now(struct jsl_io_journal *j);

/* journal_disk.c */
/** Starts a process for @ch unless one runs. Returns 0 or an error. */
int jsl_io_journal__start_writer(struct jsl_io_journal *j,
				 struct jsl_io_journal__channel *ch, jsl_io_writer_fn fn);
/** Begins a new current file, whose entries follow @at. Returns 0 or -errno. */
int jsl_io_journal__next_file(struct jsl_io_journal *j, struct jsl_journal_position at,
			      uint8_t ret_head[JSL_JOURNAL_FILE_HEAD]);
/** Encodes @n entries as the next batch (given). Returns NULL without memory. */
uint8_t *jsl_io_journal__next_batch(struct jsl_io_journal *j, uint64_t first,
				    const struct jsl_journal_entry *entries, size_t n,
				    size_t *ret_len);

/* journal_note.c */
/** Returns 0 or -ENOMEM. */
int jsl_io_journal__note_init(struct jsl_io_journal *j);
/** The note for the current file and its last batch. */
struct jsl_journal_note jsl_io_journal__note_of(const struct jsl_io_journal *j);
/** The batch that @note names is durable. Writes the note soon. */
void jsl_io_journal__note(struct jsl_io_journal *j, const struct jsl_journal_note *note);
void jsl_io_journal__note_deinit(struct jsl_io_journal *j);

#endif
