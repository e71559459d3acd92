/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_STORE_LEADER_DISKS_H
#define JSL_STORE_LEADER_DISKS_H

/*
 * The reports of the connected workers about their disks for volumes (V1). They are not
 * stored. A report ends with the link of its worker.
 */

#include "app/store/leader/nodes.h"

/** Replaces the last report of the node @n with @report (taken), which may be NULL. */
void jsl_store__set_disk(struct jsl_store *s, struct jsl_store_node *n,
			 Store__DiskReport *report);

/** Lets the next page to each worker that reports @disk carry the records of @disk. */
void jsl_store__disk_changed(struct jsl_store *s, uint64_t disk);
/** Likewise for all disks. */
void jsl_store__disks_changed(struct jsl_store *s);

/** A worker other than @except, which may be NULL, that reports @disk; or NULL. */
const struct jsl_store_node *
jsl_store__disk_reporter(const struct jsl_store *s, uint64_t disk,
			 const struct jsl_store_node *except);
/** The worker that reports @disk, or NULL if there is none or more than one. */
const struct jsl_store_node *jsl_store__disk_worker(const struct jsl_store *s,
						    uint64_t disk);

/** The directory of @v as a worker reports it (borrowed), or NULL. */
Store__VolumeUsage *jsl_store__volume_usage(const struct jsl_store *s,
					    const Store__Volume *v);

/** Likewise for the target of the move of @v. */
Store__VolumeUsage *jsl_store__target_usage(const struct jsl_store *s,
					    const Store__Volume *v);
/** Likewise for the directory @id of any generation on the disk of @n (or NULL). */
Store__VolumeUsage *jsl_store__directory(const struct jsl_store_node *n, uint64_t id);

/** The worker that most probably has the repository of @v, or NULL. */
const struct jsl_store_node *jsl_store__lister(const struct jsl_store *s,
					       const Store__Volume *v);

/** True while a new leader may still lack the reports of workers that are up. */
bool jsl_store__awaits_disks(const struct jsl_store *s);

#endif
