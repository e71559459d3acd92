/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_RUNNER_VOLUME_CHANGES_H
#define JSL_RUNNER_VOLUME_CHANGES_H

/*
 * The stream that makes an empty directory a replica of a mirror (V7). Each change is a
 * header of big-endian numbers, a path and some data. Workers of different versions
 * exchange it, so a kind never changes its number or its meaning.
 */

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

enum change_kind {
	/* These name an entry by its path. */
	CHANGE_REMOVE = 1,
	CHANGE_LINK,	/* data: the path of another name of the inode */
	CHANGE_SPECIAL, /* mode, seconds, nanoseconds; data: the target of a link */
	/* These also open it, create it if necessary, and drop its extended attributes.
	 */
	CHANGE_DIRECTORY,
	CHANGE_FILE, /* size */
	/* These apply to the open entry. */
	CHANGE_DATA,	   /* offset; data */
	CHANGE_HOLE,	   /* offset, length */
	CHANGE_XATTR,	   /* data: the name, a null byte and the value */
	CHANGE_ATTRIBUTES, /* mode, seconds, nanoseconds */
	/* After each of these, the replica is synced. */
	CHANGE_ROUND,
	CHANGE_LAST_ROUND, /* the sender now waits until its writer has stopped */
	CHANGE_END,	   /* the shape of the tree, the CRC-32 of all earlier bytes */
};

enum {
	CHANGE_NUMBERS = 3,
	/* The header has the kind, the numbers, and the lengths of path and data. */
	CHANGE_WORDS = 1 + CHANGE_NUMBERS + 2,
	CHANGE_DATA_MAX = 128 << 10
};

struct change {
	uint64_t kind, numbers[CHANGE_NUMBERS];
	const void *data;
	size_t len;
};

static inline bool change_has_path(uint64_t kind)
{
	return kind <= CHANGE_FILE;
}

#endif
