/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_CLIENT_INIT_PLAN_H
#define JSL_CLIENT_INIT_PLAN_H

/* What init proposes for a project. */

#include <jansson.h>
#include <stdbool.h>

struct client_plan {
	const char *kind; /* such as "a Quarkus application"; NULL if it is unknown */
	const json_t
		*chosen; /* the fields from the command line, which take precedence */
	json_t *fields;	 /* for jsl.json */
	json_t *notes;	 /* messages for the user */
	char *build;	 /* the command that still has to build the artifact; or NULL */
	bool needs_starter; /* the directory has no code yet */
};

static inline void client_plan_set(struct client_plan *p, const char *field,
				   const char *value)
{
	json_object_set_new(p->fields, field, json_string(value));
}

#define client_plan_note(p, ...) \
	json_array_append_new((p)->notes, json_sprintf(__VA_ARGS__))

#endif
