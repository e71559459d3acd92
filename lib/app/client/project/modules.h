/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_CLIENT_PROJECT_MODULES_H
#define JSL_CLIENT_PROJECT_MODULES_H

/* The modules of a Maven or Gradle build. */

#include <jansson.h>

/** The real paths (given) of the modules that the pom.xml in @dir lists, as keys. */
json_t *client_modules_listed(const char *dir);

/**
 * Likewise of the modules that go into the archive @built. @top is the real path of the
 * build's root.
 */
json_t *client_modules_used(const char *top, const char *built);

#endif
