/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_PROJECT_FILE_H
#define JSL_PROJECT_FILE_H

/*
 * The text of jsl.json: its values, and the line of each. A value is addressed by a
 * location in the notation of the gateway: "port", "limits.memory_mb" or "args[2]".
 * Functions that return int return 0, or -EINVAL after a message.
 */

#include <jansson.h>

#include <jsl/job.h>

#define JSL_PROJECT_FILE "jsl.json"

/** Start with zeros apart from the callback, and deinitialise it even after an error. */
struct jsl_project_file {
	/* Gets each error and warning. @text may be invalid UTF-8. */
	void (*on_message)(void *arg, const char *text);
	void *arg;
	json_t *json;  /* an object */
	json_t *lines; /* by location; "" is the whole object */
};

int jsl_project_file_parse(struct jsl_project_file *f, struct jsl_bytes text);
void jsl_project_file_deinit(struct jsl_project_file *f);

/** The line of @location, or 0. */
int jsl_project_file_line(const struct jsl_project_file *f, const char *location);

__attribute__((format(printf, 2, 3))) void
jsl_project_file_say(const struct jsl_project_file *f, const char *fmt, ...);

/** Say "jsl.json:LINE: ..." for @location. Returns -EINVAL. */
__attribute__((format(printf, 3, 4))) int
jsl_project_file_complain(const struct jsl_project_file *f, const char *location,
			  const char *fmt, ...);

#endif
