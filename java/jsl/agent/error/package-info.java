/* SPDX-License-Identifier: BSD-2-Clause */

/**
 * Turns exceptions into what the user sees: an outcome, a message, and a stack trace without the
 * agent's frames.
 */
package jsl.agent.error;
