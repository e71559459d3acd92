/* SPDX-License-Identifier: BSD-2-Clause */

/**
 * Defines which classes can be handlers and how they are named. The compiler and the JVM that runs
 * a handler share these rules and their error messages.
 */
package jsl.agent.handler;
