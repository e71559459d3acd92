/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_PROJECT_EFFECTS_H
#define JSL_PROJECT_EFFECTS_H

/*
 * Compares a project with the function that it replaces. A cloned project can name any
 * function, so surprising effects get a warning.
 */

#include "app/project/fields.h"

/** All members are borrowed. */
struct jsl_project_deployment {
	const struct jsl_project_file *file;
	const char *name;	/* of the function */
	const json_t *function; /* as in GET /functions/NAME; NULL if it is new */
	const json_t *options;	/* of jsl-client, which replace their fields; or NULL */
};

/**
 * Adapts @request to a function that the file does not name, usually a clone. The fields
 * that a clone does not get from its source belong to the function that the file names.
 * The other function keeps its own values, and a new function begins like a clone.
 */
void jsl_project_adapt(const struct jsl_project_deployment *d, json_t *request);

/** Warns that an administrator replaces the function of an API key. */
void jsl_project_warn_of_owner(const struct jsl_project_deployment *d);

/** Warns if @request admits more callers or readers. Returns true if it has warned. */
bool jsl_project_warn_of_access(const struct jsl_project_deployment *d,
				const json_t *request);

/** If the error message @detail is about a field of the file, says its line. */
void jsl_project_explain(const struct jsl_project_deployment *d, const char *detail);

#endif
