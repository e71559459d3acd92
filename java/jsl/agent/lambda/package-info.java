/* SPDX-License-Identifier: BSD-2-Clause */

/**
 * Passes calls to a handler written for AWS Lambda. It provides the context, logger and environment
 * variables that Lambda would, and converts between HTTP messages and events.
 */
package jsl.agent.lambda;
