/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_DISK_H
#define JSL_DISK_H

/*
 * A directory of files that are named by their SHA-256. Voters and the caches of workers
 * keep their files in one. Threads make all system calls, so that the loop never waits
 * (F6).
 *
 * Call every function on the loop. A function that takes a callback returns 0 and calls
 * it once from a later pass of the loop, or returns a negative errno and never calls it.
 * A callback may be NULL, and may call everything except jsl_disk_free().
 *
 * A file appears under its name only when it is complete and checked. Seals, links and
 * removals take effect in the order of their callbacks. A removal takes effect before
 * any seal or link that was asked for later.
 */

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include <jsl/blob.h>

#define JSL_DISK_VOTER_DIR  "files" /* in the data directory of a peer */
#define JSL_DISK_HASH_BYTES 32
#define JSL_DISK_PATH_MAX   4096
#define JSL_DISK_READ_MAX   (8u << 20) /* bytes of one read */

struct event_base;
struct jsl_disk;
struct jsl_disk_writer;

struct jsl_disk_file {
	uint8_t sha256[JSL_DISK_HASH_BYTES];
	uint64_t size;
};

/** The end of an operation. Pointers are borrowed for the callback. */
struct jsl_disk_result {
	/**
	 * 0; -ENOENT: there is no such file; -EBADMSG: the bytes do not fit the hash or
	 * the size; -ENOSPC: the disk is full, or down to its reserve; another -errno.
	 */
	int err;
	const char *why;		   /* with an error: a sentence for the log */
	struct jsl_disk_file file;	   /* the file that the operation is about */
	struct jsl_blob *data;		   /* read: take a reference to keep it */
	const struct jsl_disk_file *files; /* list */
	size_t n_files;
	bool more;	   /* list: the callback comes again */
	uint64_t mtime_ns; /* seal, link, check, read: when the file was last written */
};

typedef void jsl_disk_done_fn(void *arg, const struct jsl_disk_result *result);

struct jsl_disk_opts {
	struct event_base *base;
	const char *dir; /* copied. The first write makes it; its parent must exist */
	bool durable;	 /* sync file and directory before a seal is reported */
	bool reachable;	 /* other users may open a file by its path, but cannot list */
	uint64_t reserve_bytes; /* no write leaves less than this free */
};

/**
 * This does not touch the directory. The first list, write or link removes the parts that
 * an earlier process left, so ask for none before the node has locked its directory.
 *
 * Returns 0 with *@ret_d (given), -ENAMETOOLONG, or another -errno.
 */
int jsl_disk_new(struct jsl_disk **ret_d, const struct jsl_disk_opts *opts);

/**
 * Waits for the system calls that are running, and drops all other operations without
 * their callbacks. Writers that are left are aborted. NULL is fine.
 */
void jsl_disk_free(struct jsl_disk *d);

/** The operations with @arg go on, but their callbacks do not come. */
void jsl_disk_forget(struct jsl_disk *d, const void *arg);

/* ---- writing a file ---- */

/** Returns 0 with *@ret_w (given; end it by a seal or an abort), or -ENOMEM. */
int jsl_disk_begin(struct jsl_disk *d, struct jsl_disk_writer **ret_w);

/**
 * Append @len bytes of @data from @offset on. The disk keeps a reference, and copies
 * nothing. Many writes may be under way; they end in their order. The caller bounds their
 * bytes. After one has failed, the part is gone from the disk, and all later writes and
 * the seal fail with the same error.
 */
int jsl_disk_write(struct jsl_disk_writer *w, struct jsl_blob *data, size_t offset,
		   size_t len, jsl_disk_done_fn *done, void *arg);

/**
 * After all writes, compare the bytes with @expected (copied; NULL: take any), and give
 * the file its name. It replaces a file of that name, which may be damaged. The result
 * has the hash and the size that were written, also with -EBADMSG. An error leaves no
 * part.
 *
 * This takes @w and cannot fail. Callbacks of earlier writes still come.
 */
void jsl_disk_seal(struct jsl_disk_writer *w, const struct jsl_disk_file *expected,
		   jsl_disk_done_fn *done, void *arg);

/** Drop the part. This takes @w; no callback of its writes comes any more. NULL is fine.
 */
void jsl_disk_abort(struct jsl_disk_writer *w);

/**
 * Give @d the file that @from has, as a hard link, after a check of its bytes. If the two
 * are on different file systems, the error is -EXDEV.
 */
int jsl_disk_link(struct jsl_disk *d, const struct jsl_disk *from,
		  const struct jsl_disk_file *file, jsl_disk_done_fn *done, void *arg);

/* ---- files that have their name ---- */

/**
 * Read up to @len bytes from @offset on; fewer only at the end of the file. The result's
 * data has @head bytes for the caller to fill, and then the bytes. Its file has the size
 * on the disk. The bytes are not checked.
 *
 * Returns 0, -EINVAL above JSL_DISK_READ_MAX, or -ENOMEM.
 */
int jsl_disk_read(struct jsl_disk *d, const uint8_t *sha256, uint64_t offset, size_t len,
		  size_t head, jsl_disk_done_fn *done, void *arg);

/** Hash the whole file, in turns with other work. A damaged file stays. */
int jsl_disk_check(struct jsl_disk *d, const uint8_t *sha256, jsl_disk_done_fn *done,
		   void *arg);

/** Delete a file. One that is not there is no error. */
int jsl_disk_remove(struct jsl_disk *d, const uint8_t *sha256, jsl_disk_done_fn *done,
		    void *arg);

/** As jsl_disk_remove(), but move the file into @dir, which is made if it is missing. */
int jsl_disk_set_aside(struct jsl_disk *d, const uint8_t *sha256, const char *dir,
		       jsl_disk_done_fn *done, void *arg);

/**
 * List the files. @done gets about a thousand at a time, one batch in a pass of the loop,
 * until `more` is false. A missing directory is empty.
 */
int jsl_disk_list(struct jsl_disk *d, jsl_disk_done_fn *done, void *arg);

/** As jsl_disk_list(), but without a sync, so the names may not be durable. */
int jsl_disk_scan(struct jsl_disk *d, jsl_disk_done_fn *done, void *arg);

/** Write the path of a file, whether it is there or not, and return @ret_path. */
const char *jsl_disk_path(const struct jsl_disk *d, const uint8_t *sha256,
			  char ret_path[JSL_DISK_PATH_MAX]);

/* ---- room ---- */

/**
 * The free bytes of the file system, the reserve included, as last measured; UINT64_MAX
 * before that. Lists, writes and removals measure.
 */
uint64_t jsl_disk_free_bytes(const struct jsl_disk *d);

/** Measure the free bytes now. */
int jsl_disk_measure(struct jsl_disk *d, jsl_disk_done_fn *done, void *arg);

/**
 * The free bytes for @dir, which need not exist yet; UINT64_MAX if they are unknown.
 * Unlike the other functions, this one waits for the disk, and is only for a thread.
 */
uint64_t jsl_disk_measure_dir(const char *dir);

#endif
