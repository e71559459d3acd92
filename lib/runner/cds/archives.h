/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_RUNNER_CDS_ARCHIVES_H
#define JSL_RUNNER_CDS_ARCHIVES_H

/*
 * Class archives (class-data sharing): a JVM that maps one starts with less CPU time.
 * Each JDK in use has two archives, one for its compilers and one for its run JVMs,
 * because a JVM starts faster the fewer unneeded classes its archive has. Jobs with junit
 * bring a third. An archive is built while the runner is idle, in a box that has never
 * run submitted code. If anything about archives fails, jobs run without them.
 * An application may have an archive of its own instead; see app_archive.h.
 */

#include <event2/event_struct.h>
#include <stdbool.h>

#include "runner/cds/app_archive.h"
#include "runner/cds/builder.h"

/* A JVM that starts without an archive causes a look after archive_after_ms; this is its
 * default. While jobs or calls run, the look is repeated every AGAIN_MS. After BUSY_TIMES
 * times archive_after_ms the archive is built even so. */
#define JSL_RUNNER__ARCHIVE_AFTER_MS   60000
#define JSL_RUNNER__ARCHIVE_AGAIN_MS   5000
#define JSL_RUNNER__ARCHIVE_BUSY_TIMES 10
#define JSL_RUNNER__ARCHIVE_RETRY_MS   3600000 /* after a failure */

struct jsl_runner__archives {
	struct jsl_runner__host *host;
	bool (*is_idle)(void *arg); /* true if a build would delay nothing now */
	void *arg;
	bool enabled;  /* missing archives may be built */
	char *dir;     /* NULL: archives are not used … */
	char why[256]; /* … for this reason; "": they are not configured */
	uint32_t after_ms;
	struct event look;
	bool first;	    /* the next look is the first: it only adopts archives */
	uint64_t lacked_us; /* since when an archive is missing; 0: none is */
	struct jsl_runner__builder builder;
	struct jsl_runner__app_archives applications;
};

/** On an error the runner works without archives; @why has the reason. */
void jsl_runner__archives_init(struct jsl_runner__archives *a,
			       struct jsl_runner__vms *vms,
			       const struct jsl_runner_opts *opts,
			       bool (*is_idle)(void *arg), void *arg);
void jsl_runner__archives_deinit(struct jsl_runner__archives *a);

/**
 * Returns the archive that a JVM of @p is to map (borrowed until the next call), or NULL.
 * If there is none, a later look may build it.
 */
const char *jsl_runner__archives_use(struct jsl_runner__archives *a,
				     const struct jsl_runner__profile *p);

/** A further archive is needed: use it at once if it exists, or else build it soon. */
void jsl_runner__archives_look_now(struct jsl_runner__archives *a);

/** A JVM with an archive of @p did not start. Start the next ones without it. */
void jsl_runner__archives_doubt(struct jsl_runner__archives *a,
				const struct jsl_runner__profile *p);

/** @jdk was replaced: forget its archives, and do not finish a new one. */
void jsl_runner__archives_forget(struct jsl_runner__archives *a,
				 struct jsl_runner__jdk *jdk);

/** Allow builds, or forbid them and stop the present one. */
void jsl_runner__archives_enable(struct jsl_runner__archives *a, bool on);

/**
 * Describe the archives of the default JDK for `jsl-peer --check`. @text stays as it is
 * if archives are not configured. Returns true if they are used.
 */
bool jsl_runner__archives_describe(struct jsl_runner__archives *a, char *text,
				   size_t size);

#endif
