/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_FILES_BOUNDS_H
#define JSL_FILES_BOUNDS_H

/*
 * The bounds and times of stored files, which the leader and the voters share.
 *
 * Each owner pays for its own files, even if another one has the same bytes. So no
 * refusal tells a client what others have stored.
 */

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "base/map.h"
#include "store.pb-c.h"

#define JSL_FILES_HASH_LEN 32
#define JSL_FILES_HOUR_MS  UINT64_C(3600000)
#define JSL_FILES_ADMIN	   0   /* the owner that has no bounds of its own */
#define JSL_FILES_TEXT_MAX 256 /* bytes of a refusal, with its null byte */

/* With this bit, the number of a student is the account for its outputs (F7). */
#define JSL_FILES_HANDED_IN (UINT64_C(1) << 63)

#define JSL_FILES_NO_ROOM_TEXT                                      \
	"too few voters can store the file: their disks are full, " \
	"or down to 4 x journal-mb + 64 MB"

struct jsl_files_bounds {
	uint64_t file_bytes;	/* of one file: file-mb */
	uint64_t all_bytes;	/* files-mb; a key may use a quarter */
	uint64_t all_files;	/* their number; a key may have a quarter */
	uint64_t reserve_bytes; /* files leave so much of a voter's disk free */
	uint64_t hour_ms;	/* JSL_FILES_HOUR_MS; the simulator has a shorter hour */
};

struct jsl_files_usage {
	uint64_t files, bytes;
};

static inline struct jsl_files_usage jsl_files_sum(struct jsl_files_usage a,
						   struct jsl_files_usage b)
{
	return (struct jsl_files_usage){a.files + b.files, a.bytes + b.bytes};
}

/** Adds a file of @size bytes to @usage; with a @sign of -1, subtracts it. */
static inline void jsl_files_count(struct jsl_files_usage *usage, uint64_t size, int sign)
{
	usage->files += (uint64_t)sign;
	usage->bytes += (uint64_t)sign * size;
}

enum jsl_files_verdict {
	JSL_FILES_ADMITTED,
	JSL_FILES_TOO_LARGE, /* HTTP 413 */
	JSL_FILES_QUOTA,     /* HTTP 429: a bound of the key */
	JSL_FILES_FULL	     /* a bound of all files, or the disk */
};

struct jsl_files_refusal {
	const char *setting;	       /* that bounds it, such as "files-mb"; static */
	char text[JSL_FILES_TEXT_MAX]; /* the cause and the remedy, for the client */
};

/**
 * Decides whether @owner may add a file of @size bytes. @own and @all are the usage
 * without that file. *@ret_refusal is set unless the file is admitted.
 */
enum jsl_files_verdict jsl_files_admit(const struct jsl_files_bounds *b, uint64_t owner,
				       uint64_t size, struct jsl_files_usage own,
				       struct jsl_files_usage all,
				       struct jsl_files_refusal *ret_refusal);

/**
 * The same for an output of a student's job (S34). @own are the student's other outputs.
 * Students leave half of all room, so they never keep an upload of their teacher out.
 */
enum jsl_files_verdict jsl_files_admit_handed_in(const struct jsl_files_bounds *b,
						 uint64_t size,
						 struct jsl_files_usage own,
						 struct jsl_files_usage all,
						 struct jsl_files_refusal *ret_refusal);

/** True if @own exceeds the quota of @owner, or @all exceeds the limits of all files. */
bool jsl_files_are_exceeded(const struct jsl_files_bounds *b, uint64_t owner,
			    struct jsl_files_usage own, struct jsl_files_usage all);

/**
 * The part of @used that counts for an admission, if it includes the @evictable files
 * (F8). The discount is limited, because an eviction may have to wait.
 */
struct jsl_files_usage jsl_files_discount(const struct jsl_files_bounds *b,
					  struct jsl_files_usage used,
					  struct jsl_files_usage evictable);

/** So many minutes of the rules, in microseconds. */
static inline uint64_t jsl_files_minutes(const struct jsl_files_bounds *b, uint64_t n)
{
	return b->hour_ms * 1000 * n / 60;
}

/**
 * The key in a map for the file @sha256 of @owner. It depends on the secret @seed,
 * because a client could find two files whose hashes share 128 bits.
 */
struct jsl_key jsl_files_key(uint64_t seed, uint64_t owner, const uint8_t *sha256);

/** The message that names a file. It borrows @sha256. */
static inline Store__StoredFile jsl_files_message(const uint8_t *sha256, uint64_t size)
{
	Store__StoredFile file = STORE__STORED_FILE__INIT;

	file.sha256 = (ProtobufCBinaryData){JSL_FILES_HASH_LEN, (uint8_t *)sha256};
	file.size = size;
	return file;
}

#endif
