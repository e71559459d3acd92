/* SPDX-License-Identifier: BSD-2-Clause */

/**
 * Compile-time stubs for JUnit 4 and 5, so that building jsl does not require JUnit. This package
 * and its subpackages declare only what jsl.agent.junit uses, with the same signatures as JUnit.
 * They are not part of the agent's jar.
 */
package org.junit;
