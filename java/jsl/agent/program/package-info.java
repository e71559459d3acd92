/* SPDX-License-Identifier: BSD-2-Clause */

/**
 * Finds a program's entry point and calls it in a new main thread, so that the program behaves as
 * if the java command had started it.
 */
package jsl.agent.program;
