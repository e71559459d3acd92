/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_PROJECT_FIELDS_H
#define JSL_PROJECT_FIELDS_H

/*
 * The fields of jsl.json. Their table and jsl.schema.json are both generated from
 * proto/fields.toml. This module checks names, types and ranges, and leaves the rules for
 * texts and for combinations of fields to the deployment.
 */

#include "app/project/file.h"

#define JSL_PROJECT_LOCATION_MAX 64 /* bytes, for a valid field or an item of it */

enum jsl_project_field_type {
	JSL_PROJECT_BOOLEAN,
	JSL_PROJECT_INTEGER,
	JSL_PROJECT_REAL,
	JSL_PROJECT_WORD,
	JSL_PROJECT_NAME,
	JSL_PROJECT_TEXT,
	JSL_PROJECT_TEXT_OR_NULL,
	JSL_PROJECT_TEXTS,
	JSL_PROJECT_PATH,
	JSL_PROJECT_PATHS, /* one path, or a list */
	JSL_PROJECT_OBJECT,
	JSL_PROJECT_OBJECTS, /* a list, whose items the gateway checks */
};

struct jsl_project_field {
	const char *name, *location;
	const char *option;	  /* without the dashes; NULL if there is none */
	const char *const *words; /* begins with the default, and ends with NULL */
	enum jsl_project_field_type type;
	uint32_t min, max; /* of an integer, or of the length of a list */
	bool is_limit;	   /* the field is in the object "limits" */
	bool is_shared;	   /* by all versions of the function */
	bool is_on_by_default;
	bool is_flag; /* its option cannot express false */
};

/** Ends with a row without a name. */
extern const struct jsl_project_field jsl_project_fields[];

/** The field with this @name, or NULL. */
const struct jsl_project_field *jsl_project_field_find(const char *name);

/** The value (borrowed) of @field in a project or a request, or NULL. */
json_t *jsl_project_field_value(const struct jsl_project_field *field,
				const json_t *object);

/** Whether the project has local paths where a request has the contents of files. */
bool jsl_project_field_has_paths(const struct jsl_project_field *field);

/** Whether @value means the same as leaving out the field. */
bool jsl_project_field_is_off(const struct jsl_project_field *field, const json_t *value);

/**
 * Checks the fields, and replaces the backslashes in their paths with slashes. Returns 0,
 * or -EINVAL after a message for each mistake.
 */
int jsl_project_fields_check(const struct jsl_project_file *f);

#endif
