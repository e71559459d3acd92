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

/* The line to one jsl-writer. */
struct jsl_io_journal__line {
	struct jsl_io_writer *writer; /* NULL until the first command */
	bool ended;		      /* the process */
	bool full;		      /* it waits for room */
	unsigned asked;		      /* commands whose answer has not come */
	uint64_t idle_us; /* the last time at which there was none, or an answer came */
};

struct jsl_io_journal__noting {
	struct jsl_io_journal__line line;
	struct event *timer;
	struct jsl_journal_note note; /* the newest */
	bool unsent;		      /* the writer does not have it */
	uint64_t sync_us;	      /* when the next sync is due; 0: all is synced */
	bool failing;		      /* the last attempt failed, and that was told */
};

struct jsl_io_journal {
	struct jsl_io_journal_opts opts; /* without its texts */
	char *writer_path;
	pid_t pid; /* after fork(), the child writes nothing */
	int dir_fd;
	struct jsl_io_lock lock;
	struct jsl_io_journal__line entries, record;
	struct jsl_io_journal__noting noting;
	int failed;	  /* the entries */
	bool has_file;	  /* one is durable */
	bool awaits_file; /* the node does */

	bool postponed;		       /* the start has not changed the files yet */
	struct jsl_journal_scan found; /* their content, until then */

	struct jsl_journal_file file; /* the current one; number 0: none */
	uint64_t last_number;	      /* the highest that a file has had */
	uint64_t offset;	      /* its length */
	uint64_t batch;		      /* the number of the last batch */
	uint64_t next;		      /* the index after the last entry */
	struct jsl_io_journal__file files[JSL_IO_JOURNAL_FILES_MAX];
	size_t n_files;
	/* the notes for the end of the write, and of a snapshot that restarts the log */
	struct jsl_journal_note writing, storing;

	struct jsl_journal_snapshot store; /* being written; owns its data */
	uint64_t stored, store_check;	   /* so many bytes, and their check */
	bool restart;
	uint8_t store_salt[JSL_JOURNAL_SALT_LEN];
};

/* journal_start.c */
/** Does what jsl_io_journal_begin_later() has put off. Returns 0 or -errno. */
int jsl_io_journal__begin_now(struct jsl_io_journal *j);

/* journal_disk.c */
/** Starts a process for @l unless one runs. Returns 0 or an error. */
int jsl_io_journal__start_writer(struct jsl_io_journal *j, struct jsl_io_journal__line *l,
				 jsl_io_writer_fn fn);
/** Makes a new file after the entry @at the current one. Returns 0 or -errno. */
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
/** All that @note names is durable. */
void jsl_io_journal__note(struct jsl_io_journal *j, const struct jsl_journal_note *note);
void jsl_io_journal__note_deinit(struct jsl_io_journal *j);

#endif
