/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_RUNNER_FILES_BUNDLE_H
#define JSL_RUNNER_FILES_BUNDLE_H

/*
 * A bundle is the archive and the jars of a spec, opened. All jobs that name the same
 * ones with the same layout share it. It has two temporary directories, which their
 * sandboxes see read-only: the task root with the files of the archive, and one with the
 * links 0.jar, 1.jar ... of the class path. It needs the stored files no longer once it
 * is open.
 *
 * The runner itself never reads a zip. An unpacker fills the directories from inside a
 * sandbox; see job/unpacker.h.
 *
 * `jsl-box fingerprint` records the state of the directories after unpacking, and checks
 * it before each later job. If it has changed, the job gets a new bundle.
 *
 * Bundles that no job uses stay, and so do refusals. The least recently used go first.
 */

#include <stdbool.h>
#include <stdint.h>

#include <jsl/job.h>

#include "base/list.h"
#include "runner/files/feed.h"
#include "runner/files/tempdir.h"

struct evbuffer;

#define JSL_RUNNER__BUNDLE_PATH_MAX 512 /* entries of its class path */
#define JSL_RUNNER__BUNDLES_MAX	    128 /* beyond those in use; each has a descriptor */
#define JSL_RUNNER__ARCHIVE_MB	    250 /* the size limit in the program profile */

/* The archive, the jars, and in the directory layout the job's stored files. */
#define JSL_RUNNER__BUNDLE_FILES_MAX (1 + 2 * JSL_SPEC_FILES_MAX)

/** How the files of a bundle are opened; see job/layout.h. */
struct jsl_runner__layout {
	bool has_archive;
	bool is_directory;	 /* each JVM works in a writable view of the task root */
	uint32_t archive_mb;	 /* the size limit */
	struct jsl_bytes fields; /* for the unpacker; they include the two above */
};

enum jsl_runner__bundle_state {
	JSL_BUNDLE_NEW, /* its jobs still wait for their slots */
	JSL_BUNDLE_OPENING,
	JSL_BUNDLE_CHECKING, /* it was open, and its jobs wait for its fingerprint */
	JSL_BUNDLE_OPEN,
	JSL_BUNDLE_DAMAGED, /* its jobs move to a new bundle, unless they have started */
	JSL_BUNDLE_REFUSED, /* because of its content, so for later jobs too */
	JSL_BUNDLE_FAILED,  /* a later job gets a new bundle */
	JSL_BUNDLE_EVICTED  /* it has no jobs, and is freed when its JVMs have ended */
};

struct jsl_runner__bundle {
	struct jsl_list link; /* in cache->all */
	struct jsl_runner__bundles *cache;
	uint8_t key[JSL_SHA256_LEN]; /* the hash of its layout and its files */
	enum jsl_runner__bundle_state state;
	struct jsl_runner__layout layout; /* owns its fields */
	struct jsl_stored_file *files;	  /* owns their names */
	size_t n_files;
	uint32_t n_jobs, n_vms;		/* its users; the unpacker is not in n_jobs */
	int lock;			/* see tempdir.h; -1: there is no directory */
	char *task, *jars;		/* its directories on this machine */
	uint64_t fingerprint;		/* of these, as the unpacker has left them */
	struct jsl_runner__feed *check; /* brings a fingerprint; NULL: none is due */
	/* from the unpacker */
	uint64_t bytes; /* on the disk */
	uint32_t path_len;
	uint32_t java; /* the oldest Java that can use each of its files */
	char *newest;  /* the file that needs this Java, as a message names it */
	struct evbuffer *manifest; /* fields for the run frame */
	bool grants;		   /* JarLauncher.java has attributes to apply */
	bool has_agent;		   /* one of them is a Launcher-Agent-Class */
	bool incomplete;	   /* a part of the report was lost */
	/* if it is refused or has failed */
	enum jsl_status status;
	char *message; /* NULL: no memory */
};

struct jsl_runner__bundles {
	struct jsl_runner__host *host;
	struct jsl_runner__tempdirs *dirs;
	struct jsl_runner__feeds *feeds;
	struct jsl_list all; /* the most recently used first */
	uint64_t max_bytes;
	uint32_t archive_mb, archive_mb_max; /* of applications; see jsl_runner_opts */
	bool disk_failed; /* an unpacker has failed, perhaps for lack of room */
};

void jsl_runner__bundles_init(struct jsl_runner__bundles *cache,
			      struct jsl_runner__tempdirs *dirs,
			      struct jsl_runner__feeds *feeds,
			      const struct jsl_runner_opts *opts);

/** Free all bundles. No job and no JVM may be left. */
void jsl_runner__bundles_deinit(struct jsl_runner__bundles *cache);

/**
 * Evict unused bundles that are incomplete or exceed the limits of the cache. The caller
 * cancels their unpackers first, and stops their JVMs afterwards.
 */
void jsl_runner__bundles_tidy(struct jsl_runner__bundles *cache);

/**
 * Find or make the bundle of @n @files in @layout (both copied), and count one more job
 * for it. Returns 0 or a negative error.
 */
int jsl_runner__bundle_get(struct jsl_runner__bundle **ret_bundle,
			   struct jsl_runner__bundles *cache,
			   const struct jsl_runner__layout *layout,
			   const struct jsl_stored_file *files, size_t n);

/** Move one job from the damaged *@bundle to its successor. Returns 0 or a negative
 * error. */
int jsl_runner__bundle_replace(struct jsl_runner__bundle **bundle);

/**
 * Create the directories of a new bundle, or start to check an open one. Returns true if
 * the caller must start an unpacker. The scheduler is woken when the state is settled.
 */
bool jsl_runner__bundle_open(struct jsl_runner__bundle *b);

/** The unpacker has ended with @result. */
void jsl_runner__bundle_unpacked(struct jsl_runner__bundle *b,
				 const struct jsl_result *result);

#endif
