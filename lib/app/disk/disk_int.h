/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_DISK_INT_H
#define JSL_DISK_INT_H

/*
 * Internals of the disk. An unfinished file is a part, DIR/parts/NUMBER; a
 * complete one is DIR/HASH. All calls use paths, so a directory that an operator has
 * deleted is made again.
 */

#include <pthread.h>
#include <stdatomic.h>

#include <openssl/evp.h>

#include "app/disk/disk.h"
#include "app/disk/threads.h"

#define JSL_DISK__NAME_MAX (2 * JSL_DISK_HASH_BYTES + 1)
#define JSL_DISK__DIR_MAX  (JSL_DISK_PATH_MAX - JSL_DISK__NAME_MAX - 1)

enum jsl_disk__cause { JSL_DISK__ERRNO, JSL_DISK__RESERVE, JSL_DISK__MISMATCH };

/** Why an operation failed. The loop makes a sentence of it. */
struct jsl_disk__error {
	int err;
	enum jsl_disk__cause cause;
	const char *doing; /* as in "cannot DOING DIR" */
};

/** The head of each operation, which is one allocation. */
struct jsl_disk__op {
	struct jsl_task task;
	struct jsl_lane lane; /* for an operation that waits for no other */
	struct jsl_list link; /* in the disk's ops */
	struct jsl_disk *disk;
	jsl_disk_done_fn *done;
	void *arg;
	/** Releases what the operation holds, on the loop. May be NULL. */
	void (*deinit)(struct jsl_disk__op *op);
	struct jsl_disk__error error;
	struct jsl_disk_result result;
};

/** An operation that changes a name in the directory. */
struct jsl_disk__naming {
	struct jsl_disk__op op;
	struct jsl_list link;
	uint64_t part; /* the part that gets the name; 0: none is left */
	/** Runs in a thread. Returns true if a durable directory then needs a sync. */
	bool (*change)(struct jsl_disk__naming *n);
};

/** Changes of names run in batches, one batch at a time, with one sync. */
struct jsl_disk__names {
	struct jsl_task task;
	struct jsl_lane lane;
	struct jsl_list waiting, running;
	bool busy;
};

struct jsl_disk {
	struct jsl_threads *threads;
	struct jsl_list ops;
	struct jsl_disk__names names;
	uint64_t last_part;

	/* Constant. */
	char dir[JSL_DISK__DIR_MAX];
	bool durable, reachable;
	uint64_t reserve_bytes;

	_Atomic uint64_t free_bytes;
	pthread_mutex_t dir_lock; /* of the next two fields */
	bool tidy;		  /* the parts of earlier processes are gone */
	bool made;		  /* the directory is durable, and has its mode */
};

/* ---- disk.c, on the loop ---- */

/** Returns an operation of @size zeroed bytes that ends with its callback, or NULL. */
void *jsl_disk__op_new(struct jsl_disk *d, size_t size, bool (*run)(struct jsl_task *),
		       jsl_disk_done_fn *done, void *arg);
/** Run it in its own lane. */
void jsl_disk__op_start(struct jsl_disk__op *op);
/** Call its callback. */
void jsl_disk__op_report(struct jsl_disk__op *op);
/** Call its callback, and free it. */
void jsl_disk__op_end(struct jsl_task *task);

/* ---- names.c ---- */

void jsl_disk__names_init(struct jsl_disk *d);
/**
 * The end of a task that has filled the part of a jsl_disk__naming. Unless the task has
 * failed, the part gets the name of the result's file. Then the operation ends.
 */
void jsl_disk__name_part(struct jsl_task *task);

/* ---- dir.c, in the threads. A function that gets @e returns false after an error ----
 */

/** Keep errno in @e, unless it has an error already. */
bool jsl_disk__fail(struct jsl_disk__error *e, const char *doing);
/** Likewise, with @err in place of -errno. */
bool jsl_disk__fail_with(struct jsl_disk__error *e, int err, const char *doing);
bool jsl_disk__mismatch(struct jsl_disk__error *e);
const char *jsl_disk__part_path(const struct jsl_disk *d, uint64_t part,
				char ret_path[JSL_DISK_PATH_MAX]);
/** Delete the part *@part, if it is not 0, and set it to 0. */
void jsl_disk__drop_part(struct jsl_disk *d, uint64_t *part);
/** Remove the parts of earlier processes, once. */
void jsl_disk__tidy(struct jsl_disk *d);
/** Make the directories that a part needs. */
bool jsl_disk__prepare(struct jsl_disk *d, struct jsl_disk__error *e);
bool jsl_disk__sync_dir(const char *dir, struct jsl_disk__error *e);
/** Sync the directory that contains @dir. */
bool jsl_disk__sync_parent(const char *dir, struct jsl_disk__error *e);
/** The modification time of an open file, or 0. */
uint64_t jsl_disk__mtime_ns(int fd);
/** Update the free bytes, and return them. */
uint64_t jsl_disk__measure(struct jsl_disk *d);

/* ---- hash.c, in the threads ---- */

/** The SHA-256 and the size of some bytes. It starts all zero. */
struct jsl_disk__hash {
	EVP_MD_CTX *ctx;
	uint64_t size;
};

bool jsl_disk__hash_add(struct jsl_disk__hash *h, const void *data, size_t len,
			struct jsl_disk__error *e);
bool jsl_disk__hash_end(struct jsl_disk__hash *h, struct jsl_disk_file *ret_file,
			struct jsl_disk__error *e);
/** Add the next megabytes of @fd. Returns false at its end, too. */
bool jsl_disk__hash_more(struct jsl_disk__hash *h, int fd, struct jsl_disk__error *e);
void jsl_disk__hash_deinit(struct jsl_disk__hash *h);

#endif
