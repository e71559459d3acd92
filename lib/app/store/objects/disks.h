/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_STORE_OBJECTS_DISKS_H
#define JSL_STORE_OBJECTS_DISKS_H

/*
 * The records of replicated disks as stored objects (S52). A leader has one command in
 * flight for each disk, so a command simply replaces its record.
 */

#include "app/store/objects/kind.h"

extern const struct jsl_object_kind jsl_disk_kind;

#endif
