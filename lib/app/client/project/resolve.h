/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_CLIENT_PROJECT_RESOLVE_H
#define JSL_CLIENT_PROJECT_RESOLVE_H

/*
 * Completes a command line from the jsl.json of the working directory. The result looks
 * as if the user had typed it, so the commands need no second code path. Functions that
 * return int return 0, or CLIENT_EXIT_USAGE after an error message.
 */

#include "app/client/cli/options.h"
#include "app/project/effects.h"

/** Start with zeros. It borrows from the @typed line. */
struct client_resolved {
	struct client_line line;
	const struct client_line *typed;
	struct jsl_project_file file; /* file.json is NULL if it is not used */
	bool has_other_name;	      /* --name differs from the name in the file */
	json_t *words;		      /* collects the strings for @argv */
	char **argv;		      /* the memory of line.words and line.args */
};

#define client_autoresolved __attribute__((cleanup(client_resolved_deinit)))

/** Whether the working directory has a jsl.json. */
bool client_in_project(void);

/** Parse and check @text as a jsl.json. Deinitialise @f even after an error. */
int client_project_parse(struct jsl_project_file *f, struct jsl_bytes text);

/**
 * Resolve a deploy command to "deploy NAME SOURCE...". If @typed has no NAME, this reads
 * the file and finds its artifact; otherwise r->line equals @typed.
 */
int client_resolve_deploy(struct client_resolved *r, const struct client_line *typed);

/** Insert the NAME from the file, if there is a file and the command lacks its NAME. */
int client_resolve_name(struct client_resolved *r, const struct client_line *typed);

/** The deployment of @r to the described @function. It borrows from both. */
struct jsl_project_deployment client_resolved_deployment(const struct client_resolved *r,
							 const json_t *function);

/** If the error message @detail is about a field of the file, print its line. */
void client_resolved_explain(const struct client_resolved *r, const char *detail);

void client_resolved_deinit(struct client_resolved *r);

#endif
