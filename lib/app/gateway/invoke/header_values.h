/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_GATEWAY_INVOKE_HEADER_VALUES_H
#define JSL_GATEWAY_INVOKE_HEADER_VALUES_H

/*
 * Response headers that are safe on the gateway's own host only with certain values.
 * Browsers differ in how they read a malformed value, so a doubtful value is unsafe.
 */

#include <stdbool.h>

/** True if a Link has only relations that describe a resource, and load none. */
bool jsl_header_is_passive_link(const char *value);

/** True if a WWW-Authenticate is one Bearer challenge, for which no browser prompts. */
bool jsl_header_is_bearer_challenge(const char *value);

#endif
