/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_CLIENT_INPUT_PACKAGE_H
#define JSL_CLIENT_INPUT_PACKAGE_H

/*
 * What a directory of cases means if it is the data/ of a problem package, in the format
 * of Kattis and DOMjudge. Only its cases are used; warnings name the parts that matter.
 */

#include "app/client/cli/options.h"
#include "app/client/input/walk.h"

/** Start with zeros. */
struct client_package {
	char *dir;   /* of the cases */
	bool is_one; /* false: it is another directory, and the functions do nothing */
	bool is_certain; /* problem.yaml confirms it, so omissions need no warning */
	json_t *empty;	 /* the paths of folders that have had no case so far */
};

#define client_autopackage __attribute__((cleanup(client_package_deinit)))

/** @dir is any directory of cases, or the top of a package. */
void client_package_init(struct client_package *p, const char *dir);
void client_package_deinit(struct client_package *p);

/** Whether @f has the data that tests the package's validators, and no cases. */
bool client_package_skips(const struct client_package *p, const struct client_folder *f);

/** Look at each other folder, in the order of the walk. */
void client_package_visit(struct client_package *p, const struct client_folder *f);

/** Put @cases, which is not empty, into the lexicographic order of a certain package. */
void client_package_sort(const struct client_package *p, json_t *cases);

/** In the end, name the folders without cases, and what the options of @line lack. */
void client_package_warn(const struct client_package *p, const struct client_line *line);

#endif
