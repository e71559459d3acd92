/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_RUNNER_CDS_ARCHIVE_FILE_H
#define JSL_RUNNER_CDS_ARCHIVE_FILE_H

/*
 * The files of class archives. Only this user may write to their directory; several
 * processes may share it.
 *
 * A file is called KEY-HASH.jsa. KEY says what the archive was built from. HASH is the
 * SHA-256 of the file: a file that a crash left incomplete is not used, so nobody waits
 * for the disk to sync. KEY.new is an archive that is being written.
 */

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/stat.h>
#include <sys/types.h>

struct jsl_io_sha256;
struct jsl_runner__jdk;

#define JSL_RUNNER__ARCHIVE_BYTES_MAX (64u << 20)
#define JSL_RUNNER__ARCHIVE_STALE_S   300	  /* an older .new has no writer */
#define JSL_RUNNER__ARCHIVE_KEEP_S    (7 * 86400) /* other keys, after the last use */

/** The first half of a SHA-256, in hexadecimal digits. */
struct jsl_runner__archive_key {
	char text[33];
};

/** An archive that is being written. */
struct jsl_runner__archive_file {
	int dir, fd; /* -1: none */
	size_t bytes;
	struct jsl_io_sha256 *hash;
	struct jsl_runner__archive_key key;
};

/**
 * Make the key of the archive that @jdk builds of the agent in @jar, for JVMs of @mode.
 * The boxes see the jar at @class_path. JVMs with and without preview features share it.
 * Java compares the size and the time of the jar and of the JDK's classes with those in
 * the archive.
 *
 * Returns 0; -errno if a file cannot be examined; -ENOMEM; -EIO.
 */
int jsl_runner__archive_key(struct jsl_runner__archive_key *ret_key,
			    const struct jsl_runner__jdk *jdk, const char *jar,
			    const char *class_path, const char *mode);

/**
 * Look in @dir for an archive of @key and check its hash.
 *
 * Returns 1 with *@ret_name (given), 0 if there is none, or -errno.
 */
int jsl_runner__archive_find(int dir, const struct jsl_runner__archive_key *key,
			     char **ret_name);

/**
 * Begin to write an archive. Returns 0; -EBUSY: another process is writing it; -errno. On
 * an error *@f has no open descriptors.
 */
int jsl_runner__archive_begin(struct jsl_runner__archive_file *f, int dir,
			      const struct jsl_runner__archive_key *key);

/**
 * Append to the archive. Returns 0; -EFBIG: above JSL_RUNNER__ARCHIVE_BYTES_MAX; -errno.
 */
int jsl_runner__archive_add(struct jsl_runner__archive_file *f, const void *data,
			    size_t len);

/**
 * Finish the archive. Removes older archives of its key, and those of other keys that
 * have not been used for JSL_RUNNER__ARCHIVE_KEEP_S.
 *
 * Returns 0 with *@ret_name (given); -EBUSY: another process took this writer for dead;
 * -errno. In each case *@f has no open descriptors.
 */
int jsl_runner__archive_commit(struct jsl_runner__archive_file *f, char **ret_name);

/** Remove the unfinished archive. Does nothing if none was begun. */
void jsl_runner__archive_abort(struct jsl_runner__archive_file *f);

#endif
