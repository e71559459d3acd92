/* SPDX-License-Identifier: BSD-2-Clause */

/**
 * Compiles sources in memory with javac, in a JVM that serves many jobs and therefore never runs
 * user code. The sources cannot refer to the classes of the agent, including the public ones.
 */
package jsl.agent.compiler;
