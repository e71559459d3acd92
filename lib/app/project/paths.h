/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_PROJECT_PATHS_H
#define JSL_PROJECT_PATHS_H

/* The rules for the paths of a project that need no file system. */

#include "app/project/fields.h"

/** A path of the file. */
struct jsl_project_path {
	const char *text; /* borrowed */
	char location[JSL_PROJECT_LOCATION_MAX];
};

/** Gets path number @i of @field, which has one path or a list. False after the last. */
bool jsl_project_path_at(const struct jsl_project_file *f,
			 const struct jsl_project_field *field, size_t i,
			 struct jsl_project_path *ret_path);

/** Returns 0, or -EINVAL after a message if @path must not be searched for. */
int jsl_project_path_check(const struct jsl_project_file *f,
			   const struct jsl_project_path *path);

/** Removes ".", ".." and empty parts in place. False if @path leaves its directory. */
bool jsl_project_path_simplify(char *path);

/** A path of main_jar or class_path that is outside the archive. */
struct jsl_project_outside {
	const char *field;
	char path[JSL_FILE_NAME_MAX + 1];
};

/** Rewrites main_jar and class_path of @request as the API wants them. */
bool jsl_project_layout_simplify(json_t *request,
				 struct jsl_project_outside *ret_outside);

#define JSL_PROJECT_LAYOUT_RULE \
	"must be a relative path inside the application's directory or zip"

#endif
