/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_CLIENT_PROJECT_FIELDS_H
#define JSL_CLIENT_PROJECT_FIELDS_H

/*
 * The fields of jsl.json. Their table and jsl.schema.json are both generated from
 * proto/fields.toml. The client checks names, types and ranges, and leaves the rules for
 * texts and for combinations of fields to the gateway.
 */

#include "app/client/project/file.h"

enum client_field_type {
	CLIENT_FIELD_BOOLEAN,
	CLIENT_FIELD_INTEGER,
	CLIENT_FIELD_REAL,
	CLIENT_FIELD_WORD,
	CLIENT_FIELD_NAME,
	CLIENT_FIELD_TEXT,
	CLIENT_FIELD_TEXT_OR_NULL,
	CLIENT_FIELD_TEXTS,
	CLIENT_FIELD_PATH,
	CLIENT_FIELD_PATHS, /* one path, or a list */
	CLIENT_FIELD_OBJECT,
	CLIENT_FIELD_OBJECTS, /* a list, whose items the gateway checks */
};

struct client_field {
	const char *name, *location;
	const char *option;	  /* without the dashes; NULL if there is none */
	const char *const *words; /* begins with the default, and ends with NULL */
	enum client_field_type type;
	uint32_t min, max; /* of an integer, or of the length of a list */
	bool is_limit;	   /* the field is in the object "limits" */
	bool is_shared;	   /* by all versions of the function */
	bool is_on_by_default;
	bool is_flag; /* its option cannot express false */
};

/** Ends with a row without a name. */
extern const struct client_field client_fields[];

/** The value (borrowed) of @field in a project or a request, or NULL. */
json_t *client_field_value(const struct client_field *field, const json_t *object);

/** Whether the project has local paths where a request has the contents of files. */
bool client_field_has_paths(const struct client_field *field);

/** Returns 0, or CLIENT_EXIT_USAGE after a message for each mistake. */
int client_fields_check(const struct client_project_file *f);

#endif
