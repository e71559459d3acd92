/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_STORE_LEADER_DISKS_H
#define JSL_STORE_LEADER_DISKS_H

/*
 * The reports of the connected workers about their disks for volumes (V1): their own
 * directories, and the replicated disks that they own (S52). Reports are not stored. A
 * report ends with the link of its worker, or with the epoch of its disk.
 */

#include "app/store/leader/nodes.h"

/** True if the record @d, which may be NULL, names the worker @n and @epoch. */
bool jsl_store__owns(const struct jsl_store_node *n, const Store__Disk *d,
		     uint64_t epoch);

/**
 * Keeps @report (taken) of the node @n, unless that is not the owner of a replicated
 * disk. Returns true if it replaces a report with another disk.
 */
bool jsl_store__set_disk(struct jsl_store *s, struct jsl_store_node *n,
			 Store__DiskReport *report);
/** Frees @report, which is one of the session's. */
void jsl_store__drop_disk(struct jsl_store *s, const Store__DiskReport *report);

/** Lets the next page to each worker that reports @disk carry the records of @disk. */
void jsl_store__disk_changed(struct jsl_store *s, uint64_t disk);
/** Likewise for all disks. */
void jsl_store__disks_changed(struct jsl_store *s);

/** A report of @disk other than @except, which may be NULL; or NULL. */
const Store__DiskReport *jsl_store__disk_reporter(const struct jsl_store *s,
						  uint64_t disk,
						  const Store__DiskReport *except);
/** The report of @disk, or NULL if there is none or more than one. */
const Store__DiskReport *jsl_store__disk_worker(const struct jsl_store *s, uint64_t disk);
/** The report about the own directory of @worker, or NULL. */
const Store__DiskReport *jsl_store__own_disk(const struct jsl_store *s, uint64_t worker);

/** The directory of @v as a worker reports it (borrowed), or NULL. */
Store__VolumeUsage *jsl_store__volume_usage(const struct jsl_store *s,
					    const Store__Volume *v);

/** Likewise for the target of the move of @v. */
Store__VolumeUsage *jsl_store__target_usage(const struct jsl_store *s,
					    const Store__Volume *v);
/** Likewise for the directory @id of any generation in @report (or NULL). */
Store__VolumeUsage *jsl_store__directory(const Store__DiskReport *report, uint64_t id);

/** The report of the worker that most probably has the repository of @v, or NULL. */
const Store__DiskReport *jsl_store__lister(const struct jsl_store *s,
					   const Store__Volume *v);

/** True while a new leader may still lack the reports of workers that are up. */
bool jsl_store__awaits_disks(const struct jsl_store *s);

#endif
