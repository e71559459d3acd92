/* SPDX-License-Identifier: BSD-2-Clause */

/**
 * The agent is the main program of every JVM that lib/runner starts. This package selects the JVM's
 * mode, dispatches a job to the package that runs it, and builds the archives for class data
 * sharing (CDS). The subpackages form layers, which tools/tree/java_layers.sh lists and checks.
 *
 * All of the agent's own classes must be in this package or below it. The prefix "jsl.agent." is
 * how their frames are removed from stack traces, and how they are rejected as a job's main class
 * or handler.
 *
 * A class or member is public only if another package uses it. Access modifiers are not a security
 * boundary: user code shares the agent's class loader and can reach even private members through
 * reflection. The runner therefore enforces all limits from outside the JVM.
 */
package jsl.agent;
