/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_GATEWAY_PISTON_SEMVER_H
#define JSL_GATEWAY_PISTON_SEMVER_H

/*
 * Versions and their ranges as npm writes them, which is how Piston selects a runtime:
 * "17.x", "^17.0.2", "~17.0", ">=11 <21", "17 - 21", "17 || 21". Only the first three
 * numbers of a version count.
 */

#include <stdbool.h>
#include <stdint.h>

/** A number that orders versions. Missing parts count as 0. */
uint64_t jsl_semver_rank(const char *version);

/** Whether @version is in @range. A malformed range has no version. */
bool jsl_semver_satisfies(const char *version, const char *range);

#endif
