/* SPDX-License-Identifier: BSD-2-Clause */

/** The goals of the Maven plugin. java/plugin/plugin.xml declares their parameters. */
package jsl.plugin.maven;
