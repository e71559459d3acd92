/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_CLIENT_INIT_BUILD_H
#define JSL_CLIENT_INIT_BUILD_H

/*
 * What the Maven or Gradle build in the current directory declares. The build is never
 * run, because that would take long and execute the project's code.
 */

#include <jansson.h>
#include <stdbool.h>

/** The paths are patterns, with "*" for the version and for other unknown parts. */
struct client_build {
	const char *file;   /* such as "pom.xml" */
	const char *output; /* "target" or "build" */
	char *command;	    /* that runs the build */
	char *name;	    /* NULL if the project is named after its directory */
	char *archive;	    /* the main jar or WAR */
	char *bundle;	    /* a shaded jar or a zip with the dependencies; or NULL */
	json_t *uses;	    /* has the names of dependencies and plugins as keys */
	json_t *properties; /* as in properties.h */
	bool is_aggregator; /* the build has modules, and no code of its own */
};

#define client_autobuild __attribute__((cleanup(client_build_deinit)))

struct client_build client_build_init(void);
void client_build_deinit(struct client_build *b);

/** Whether a name in @b->uses matches one of the @patterns; see client_matches(). */
bool client_build_uses(const struct client_build *b, const char *patterns);

/** Add the libraries in a Spring Boot archive to @b->uses, if it has been built. */
void client_build_add_packaged(struct client_build *b);

#endif
