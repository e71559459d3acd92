/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_SPEC_JVM_OPTIONS_H
#define JSL_SPEC_JVM_OPTIONS_H

/*
 * The allowlist for the JVM options of an application. The gateway uses it to explain a
 * refusal, and the runner checks it again before it builds a command line.
 *
 * The options only affect a JVM in a sandbox. The list leaves out whatever would replace
 * the agent or its class path, read further options from a file, or contradict the memory
 * that a worker has reserved.
 */

#include <stdbool.h>
#include <stddef.h>

#define JSL_JVM_OPTION_MAX 1024 /* bytes */

/** Returns NULL if @option is allowed, or else the reason with a remedy (static). */
const char *jsl_jvm_option_refusal(const char *option);

/** True if the allowed @option selects a garbage collector. */
bool jsl_jvm_option_is_collector(const char *option);

/** For -javaagent:PATH[=ARGS], returns PATH inside @option and its length; or NULL. */
const char *jsl_jvm_option_agent(const char *option, size_t *ret_len);

#endif
