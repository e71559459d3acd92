/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_RUNNER_FILES_COLLECT_H
#define JSL_RUNNER_FILES_COLLECT_H

/*
 * Takes files from the working directory of a program that has ended. jsl-box opens them
 * inside the sandbox and sends their descriptors, so the runner uses no path that a
 * program controls (rule 1). No process can change them any more. In a sandbox they are
 * in memory, so reading them waits for no disk.
 */

#include <jsl/job.h>

#include "runner/box/box_proto.h"

struct jsl_runner__found {
	char *name;
	enum jsl_box_found what;
	int fd; /* with JSL_BOX_FOUND_FILE; otherwise -1 */
	uint64_t size;
};

/** All zero is an empty collection. */
struct jsl_runner__collection {
	struct jsl_runner__found *of;
	size_t n;
};

/**
 * Ask for the files with these @names (copied), which are checked and at most
 * JSL_SPEC_COLLECT_MAX. Returns 0 or -ENOMEM. Call _deinit() in each case.
 */
int jsl_runner__collection_init(struct jsl_runner__collection *c,
				const char *const *names, size_t n);
void jsl_runner__collection_deinit(struct jsl_runner__collection *c);

/** Returns the descriptor (given) for the message JSL_BOX_COLLECT, or -errno. */
int jsl_runner__collection_names(const struct jsl_runner__collection *c);

/** Take the files of the message EXITED. Each of @fds that is taken becomes -1. */
void jsl_runner__collection_take(struct jsl_runner__collection *c,
				 const struct jsl_box_message *m, int *fds, size_t n_fds);

/** Close the files. All of them are missing again. */
void jsl_runner__collection_clear(struct jsl_runner__collection *c);

/** Copy the start of file @i. Returns the number of bytes; 0 if there is no such file. */
size_t jsl_runner__collection_read(const struct jsl_runner__collection *c, size_t i,
				   void *buf, size_t max);

#endif
