/* SPDX-License-Identifier: BSD-2-Clause */

/**
 * Deploys a project from any system with Java 11, as a program or for the Maven plugin. The gateway
 * interprets jsl.json, so these classes only find and upload its files, and report the outcome.
 */
package jsl.plugin;
