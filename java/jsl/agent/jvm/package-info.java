/* SPDX-License-Identifier: BSD-2-Clause */

/**
 * Reads and changes the state of the running JVM: its class path, environment variables and thread
 * count.
 */
package jsl.agent.jvm;
