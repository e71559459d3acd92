/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_RUNNER_CDS_BUILDER_H
#define JSL_RUNNER_CDS_BUILDER_H

/*
 * Builds one class archive at a time. The builder owns a JVM from its start to its end,
 * and writes the parts that this JVM sends to a file. No job waits for it, so it runs at
 * a low priority.
 */

#include "runner/cds/archive_file.h"
#include "runner/jvm/vm.h"

/* Less than the time after which another process takes over an unfinished file. */
#define JSL_RUNNER__ARCHIVE_BUILD_MS 240000

/** The outcome of a build. All pointers are borrowed for the callback. */
struct jsl_runner__build {
	const struct jsl_runner__profile *profile;
	const char *name; /* of the new file; NULL: none */
	size_t bytes;
	int err;	     /* the complete file could not be stored */
	const char *failure; /* NULL if the file is complete or obsolete */
};

/** The caller sets the first three members and zeroes the others. */
struct jsl_runner__builder {
	struct jsl_runner__vms *vms;
	void (*done)(void *arg, const struct jsl_runner__build *build);
	void *arg;
	struct jsl_runner__vm *vm; /* NULL: no archive is being built */
	struct jsl_runner__archive_file file;
	bool ready, complete, obsolete;
	char failure[256];
};

/**
 * Start to build the archive of @key in @dir. Returns 0; -EBUSY if another process is
 * building it; or another negative error.
 */
int jsl_runner__builder_start(struct jsl_runner__builder *b,
			      const struct jsl_runner__profile *profile, int dir,
			      const struct jsl_runner__archive_key *key);

/** Stop the build, if there is one. An @obsolete archive is dropped even if complete. */
void jsl_runner__builder_stop(struct jsl_runner__builder *b, bool obsolete);

/** True while the builder's JVM starts. */
bool jsl_runner__builder_is_starting(const struct jsl_runner__builder *b);

#endif
