/* SPDX-License-Identifier: BSD-2-Clause */

/**
 * Runs a function: finds and creates its handler, and then serves either many calls (Instance) or
 * the single call of a job (HandlerJob).
 */
package jsl.agent.function;
