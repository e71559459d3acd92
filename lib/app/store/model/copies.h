/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_STORE_MODEL_COPIES_H
#define JSL_STORE_MODEL_COPIES_H

/*
 * Several disks may have a directory with the id of one volume (V7). The leader and the
 * workers tell them apart by their disk and their generation.
 */

#include "app/store/model/codec.h"

#define JSL_SNAPSHOT_ID_MIN 8 /* hexadecimal digits */
#define JSL_SNAPSHOT_ID_MAX 64
/* In place of an id in a recovery: the volume starts again without data. */
#define JSL_SNAPSHOT_EMPTY "empty"

enum jsl_copy_role {
	JSL_COPY_UNKNOWN, /* it stays until an administrator decides */
	JSL_COPY_CURRENT,
	JSL_COPY_TARGET, /* of a move */
	JSL_COPY_OBSOLETE,
};

/** What the record @v says about a directory with its id. */
enum jsl_copy_role jsl_copy_role_of(const Store__Volume *v, uint64_t disk,
				    uint64_t generation);

bool jsl_is_snapshot_id(const char *text);

#endif
