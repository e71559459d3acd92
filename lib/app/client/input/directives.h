/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_CLIENT_INPUT_DIRECTIVES_H
#define JSL_CLIENT_INPUT_DIRECTIVES_H

/* Reads JBang's directives, which are comments like "//DEPS ..." at the start of a line.
 */

#include <jansson.h>

#include <jsl/job.h>

/**
 * Add the //DEPS of the UTF-8 source @text to the object @dependencies. Each key is a
 * Maven coordinate. Its value maps the elements of a POM's <dependency> to texts that are
 * safe in XML. Whatever jsl cannot honour is ignored with a warning that names @path.
 */
void client_directives_read(json_t *dependencies, const char *path,
			    struct jsl_bytes text);

#endif
