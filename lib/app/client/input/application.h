/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_CLIENT_INPUT_APPLICATION_H
#define JSL_CLIENT_INPUT_APPLICATION_H

/*
 * Finds the files of a built application: a whole directory, or a thin jar with the
 * libraries of its Class-Path. The application may come from somebody else, so neither a
 * link nor a manifest can add a file from outside its directory.
 *
 * @files is an object that maps relative names to local paths. Functions that return int
 * return 0, or CLIENT_EXIT_USAGE after an error message.
 */

#include <jansson.h>

/** Add the files and folders of @dir. Hidden names at its top, like .env, are left out.
 */
int client_application_list(json_t *files, const char *dir);

/** Add @jar, and then what its Class-Path leads to, in the order of Java's search. */
int client_application_follow(json_t *files, const char *jar);

/** The options (given) that would deploy @dir as an application, for a message. */
char *client_application_advice(const char *dir);

#endif
