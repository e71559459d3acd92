/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_STORE_MODEL_DISKS_H
#define JSL_STORE_MODEL_DISKS_H

/*
 * The record of a replicated disk (S52). Its texts become environment variables of a
 * driver, so each node checks them.
 */

#include "app/ownership/record.h"
#include "app/store/model/codec.h"

#define JSL_DISK_STATE(state) STORE__DISK__STATE__##state

#define JSL_DISKS_MAX	     64
#define JSL_DISK_NAME_MAX    32 /* bytes; also of a driver and of an option */
#define JSL_DISK_OPTIONS_MAX 16
#define JSL_DISK_VALUE_MAX   255 /* bytes of an option */
#define JSL_DISK_GB_MAX	     65536
#define JSL_DISK_TEXT_MAX    400 /* bytes of a problem */

/* In place of the name of a disk: a worker's own directory. */
#define JSL_DISK_LOCAL "local"

/** True for a lower-case letter and further such letters, digits, '_' or '-'. */
bool jsl_disk_is_name(const char *text);

/** Returns NULL, or what is wrong with the name, driver, options or size of @d. */
const char *jsl_disk_refusal(const Store__Disk *d);
/** True if a state may keep @d. */
bool jsl_disk_is_sound(const Store__Disk *d);

/** Why @d, which is not READY, takes no volumes, as the end of a sentence about it. */
const char *jsl_disk_obstacle(const Store__Disk *d);

/** The part of @d that the cores of ownership know. */
struct jsl_disk_record jsl_disk_record_of(const Store__Disk *d);

/** The disk @id among @all, which may be NULL; or NULL. */
const Store__DiskView *jsl_disks_find(const Store__Disks *all, uint64_t id);

#endif
