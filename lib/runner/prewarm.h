/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_RUNNER_PREWARM_H
#define JSL_RUNNER_PREWARM_H

/*
 * Decides which JVMs the pool keeps ready for future jobs.
 *
 * Several nodes may share a machine. So the runner starts only one JVM at a time that no
 * job waits for, if possible at a low priority. This leaves the processor to the nodes
 * that hold elections.
 */

struct jsl_runner;

/**
 * Start or warm up the next JVM, if one is missing. An unfit runner only starts a JVM
 * from time to time, to notice when the cause is gone.
 */
void jsl_runner__prewarm_refill(struct jsl_runner *r);

/** Stop the idle and starting JVMs that are no longer wanted. */
void jsl_runner__prewarm_trim(struct jsl_runner *r);

#endif
