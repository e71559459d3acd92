/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_RUNNER_FILES_IMAGE_H
#define JSL_RUNNER_FILES_IMAGE_H

/*
 * The private memory of a stopped process in an encrypted file without a name (W24).
 * A short-lived process, jsl-pager, creates, reads and closes the file, because the loop
 * must not wait for a disk (F6). Between the save and the restore, an image consists of
 * only its key and two descriptors. No sandbox sees the file or the key.
 *
 * If the cache has space, the file stays after a restore. The next save then writes only
 * the pages that have changed.
 */

#include "base/list.h"
#include "runner/host/host.h"

struct jsl_runner__image;

struct jsl_runner__images {
	struct jsl_runner__host *host;
	char *pager;		/* the path of jsl-pager, which is beside jsl-box */
	char *dir;		/* NULL: every save fails */
	uint64_t reserve_bytes; /* the disk space that images leave free */
	struct jsl_list pagers; /* the processes that have not been reaped */
	struct jsl_list cache;	/* restored images that have a file, the oldest first */
	uint64_t cache_bytes, cache_max_bytes;
};

/** Files in /proc/PID of the stopped process. @mem is open for reading and writing. */
struct jsl_runner__image_source {
	int mem, pagemap, maps;
};

/** The result of a save or a restore. */
struct jsl_runner__image_result {
	int err;	 /* 0 or -errno; -EDQUOT: the image would exceed max_bytes */
	const char *why; /* after an error: the cause as a clause, without any path */
	bool temporary;	 /* after an error: a later save may succeed */

	/* Only after a successful save: */
	uint64_t bytes;	       /* the size of the file */
	uint64_t memory_bytes; /* the size of the pages in it */
	int ranges; /* a sealed memory file of struct jsl_pager_range to drop */
};

/** Called from the loop. @result and its descriptor are borrowed. May free the image. */
typedef void (*jsl_runner__image_fn)(void *arg,
				     const struct jsl_runner__image_result *result);

/**
 * Start to save the written pages of all private, writable mappings of @source
 * (borrowed) to a file of at most @max_bytes. This does not change the process. @fn is
 * called once, within a time limit. After an error, the image can only be freed.
 *
 * *@image is NULL, or what jsl_runner__image_release() has left of an earlier save.
 * Returns 0 with *@image (given); -ENOTSUP without a directory; another -errno.
 */
int jsl_runner__image_save(struct jsl_runner__image **image,
			   struct jsl_runner__images *images,
			   const struct jsl_runner__image_source *source,
			   uint64_t max_bytes, jsl_runner__image_fn fn, void *arg);

/**
 * Start to copy a saved image back into its process. @fn is called once, within a time
 * limit, and then the image can only be released or freed. Unless @fn reports success,
 * the process must never run again.
 *
 * Returns 0 or -errno. After -EMFILE, -ENFILE or -EAGAIN, you may call it again.
 */
int jsl_runner__image_restore(struct jsl_runner__image *image, jsl_runner__image_fn fn,
			      void *arg);

/**
 * Cancel any save or restore, and delete the file. Free *@image, which may be NULL, and
 * set it to NULL. No callback follows. After a cancelled save, the process may continue
 * at once.
 */
void jsl_runner__image_free(struct jsl_runner__image **image);

/** Like jsl_runner__image_free(), but does nothing if *@image is in the cache. */
void jsl_runner__image_release(struct jsl_runner__image **image);

/** Set the size of the cache, which is 0 at first. Files beyond it are deleted. */
void jsl_runner__images_limit_cache(struct jsl_runner__images *images, uint64_t bytes);

/**
 * Call this after jsl_runner__host_find(). @dir (copied) may be NULL. A missing pager or
 * an unsuitable directory is reported by each save. Returns 0 or -ENOMEM.
 */
int jsl_runner__images_init(struct jsl_runner__images *images,
			    struct jsl_runner__host *host, const char *dir,
			    uint64_t reserve_bytes);

/** All images have been freed: wait for their processes. @images may be all zeros. */
void jsl_runner__images_deinit(struct jsl_runner__images *images);

#endif
