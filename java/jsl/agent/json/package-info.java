/* SPDX-License-Identifier: BSD-2-Clause */

/**
 * Maps JSON to Java objects and back, following the rules of AWS Lambda's runtime. Users see this
 * package's name in error messages, as part of the name of JsonException.
 */
package jsl.agent.json;
