/* SPDX-License-Identifier: BSD-2-Clause */

/**
 * Runs tests with JUnit 3, 4 or 5, and reports each test's result to the runner. It is compiled
 * against java/stubs and uses the JUnit on the job's class path at run time.
 */
package jsl.agent.junit;
