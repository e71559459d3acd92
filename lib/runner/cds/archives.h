/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_RUNNER_CDS_ARCHIVES_H
#define JSL_RUNNER_CDS_ARCHIVES_H

/*
 * Class archives (class-data sharing): a JVM that maps one starts with less CPU time.
 * Each JDK in use has two archives, one for its compilers and one for its run JVMs,
 * because a JVM starts faster the fewer unneeded classes its archive has. Jobs with junit
 * bring a third. An archive is built while the runner is idle, in a box that has never
 * run submitted code. If anything about archives fails, jobs run without them.
 */

#include <event2/event_struct.h>
#include <stdbool.h>

#include "runner/cds/archive_file.h"
#include "runner/jvm/vm_frame.h"

struct jsl_runner;
struct jsl_runner__jdk;
struct jsl_runner__profile;
struct jsl_runner__vm;
struct jsl_runner_opts;

/* A JVM that starts without an archive causes a look after archive_after_ms; this is its
 * default. While jobs run, the look is repeated every AGAIN_MS. After BUSY_TIMES times
 * archive_after_ms the archive is built even so. BUILD_MS is less than the time after
 * which another process takes a .new over. */
#define JSL_RUNNER__ARCHIVE_AFTER_MS   60000
#define JSL_RUNNER__ARCHIVE_AGAIN_MS   5000
#define JSL_RUNNER__ARCHIVE_BUSY_TIMES 10
#define JSL_RUNNER__ARCHIVE_BUILD_MS   240000
#define JSL_RUNNER__ARCHIVE_RETRY_MS   3600000 /* after a failure */

struct jsl_runner__archives {
	char *dir;     /* NULL: archives are not used … */
	char why[256]; /* … for this reason; "": they are not configured */
	uint32_t after_ms;
	struct event look;
	bool first;	    /* the next look is the first: it only adopts archives */
	uint64_t lacked_us; /* since when an archive is missing; 0: none is */
	struct jsl_runner__vm *builder; /* borrowed; NULL: no archive is being built */
	struct jsl_runner__archive_file file;
	bool complete;
	char failure[256]; /* why the builder failed */
};

/** On an error the runner works without archives; @why has the reason. */
void jsl_runner__archives_init(struct jsl_runner *r, const struct jsl_runner_opts *opts);
void jsl_runner__archives_deinit(struct jsl_runner *r);

/**
 * Returns the archive that a JVM of @p is to map (borrowed until the next call), or NULL.
 * If there is none, a later look may build it.
 */
const char *jsl_runner__archives_use(struct jsl_runner *r,
				     const struct jsl_runner__profile *p);

/** A further archive is needed: use it at once if it exists, or else build it soon. */
void jsl_runner__archives_look_now(struct jsl_runner *r);

/** A JVM with an archive of @p did not start. Start the next ones without it. */
void jsl_runner__archives_doubt(struct jsl_runner *r,
				const struct jsl_runner__profile *p);

/**
 * The JVM that was to build an archive has ended: @name is the file, or @why the reason
 * for its failure. If both are NULL, the build was cancelled.
 */
void jsl_runner__archives_settle(struct jsl_runner *r,
				 const struct jsl_runner__profile *p, const char *name,
				 const char *why);

/** @jdk was replaced: forget its archives. */
void jsl_runner__archives_forget(struct jsl_runner__jdk *jdk);

/** Stop building. */
void jsl_runner__archives_cancel(struct jsl_runner *r);

/*
 * A frame from the JVM that builds an archive, and the end of this JVM. @vm may be freed
 * afterwards.
 */
void jsl_runner__archives_frame(struct jsl_runner__vm *vm, uint8_t type,
				struct jsl_runner__reader fields);
void jsl_runner__archives_ended(struct jsl_runner__vm *vm);

/**
 * Describe the archives of the default JDK for `jsl-peer --check`. @text stays as it is
 * if archives are not configured. Returns true if they are used.
 */
bool jsl_runner__archives_describe(struct jsl_runner *r, char *text, size_t size);

#endif
