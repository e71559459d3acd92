/* SPDX-License-Identifier: BSD-2-Clause */

/**
 * The frames that the agent exchanges with the runner, and the field values that several packages
 * read. lib/runner/jvm/vm_frame.h defines the same protocol in C.
 */
package jsl.agent.protocol;
