/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_LEGACY_LEGACY_H
#define JSL_LEGACY_LEGACY_H

/*
 * This folder keeps version 0.1 alive. A program that was written or compiled for it must
 * run with every libjsl.so.0, and its workers may be in a cluster during an upgrade.
 * New code needs nothing from here.
 *
 *	callbacks.c   the old callbacks of a job, which this header declares
 *	calls.c       the functions without a parameter for the size of their structs
 *	layout.c      the offsets and sizes that compiled programs rely on
 *	spec.c        makes old workers refuse a job that they would run wrongly
 *	Makefile.inc  the old names of headers
 *
 * Two things of 0.1 are elsewhere. base/sized.h has the first size of each struct, which
 * it needs for programs of every version. jsl-client has its own abbreviations of
 *options.
 */

#include <stdbool.h>

#include <jsl/node.h>

/** Call the callback `result` of @opts, which replaces on_end. False if there is none. */
bool jsl_legacy_notify_end(const struct jsl_node_job_opts *opts,
			   const struct jsl_queue_message *m);

/** Likewise for `progress`, which replaces on_progress. */
bool jsl_legacy_notify_progress(const struct jsl_node_job_opts *opts,
				const struct jsl_queue_message *m);

#endif
