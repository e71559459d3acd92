/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_CLIENT_INIT_MAVEN_H
#define JSL_CLIENT_INIT_MAVEN_H

/* Reads a Maven build. */

#include "app/client/init/build.h"

/** Fill @b from the @text of pom.xml. Returns 0, or CLIENT_EXIT_USAGE after a message. */
int client_maven_read(struct client_build *b, const char *text);

#endif
