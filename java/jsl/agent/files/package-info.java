/* SPDX-License-Identifier: BSD-2-Clause */

/**
 * Provides a job's files: fills the working directory, validates and unpacks untrusted zip and jar
 * files, and applies a jar's manifest.
 */
package jsl.agent.files;
