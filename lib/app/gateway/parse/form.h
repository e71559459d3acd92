/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_GATEWAY_PARSE_FORM_H
#define JSL_GATEWAY_PARSE_FORM_H

/*
 * A form with a program: at least one part `source`, and parts `arg` and `stdin`. File
 * names may be relative paths, so that files of the same name can come from different
 * folders. They are checked and not used: the compiler finds a class by the name in the
 * source (runner.md, rule 8).
 */

#include <jsl/job.h>

#define JSL_FORM_NAME_MAX 255 /* bytes of a filename */

/** The parts of a form, borrowed from its body. A name may lie in @decoded. */
struct jsl_form {
	struct jsl_bytes sources[JSL_SPEC_FILES_MAX];
	struct jsl_bytes source_types[JSL_SPEC_FILES_MAX]; /* Content-Types; data may be
							      NULL */
	struct jsl_bytes names[JSL_SPEC_FILES_MAX]; /* data is NULL without a filename */
	char decoded[JSL_SPEC_FILES_MAX][JSL_FORM_NAME_MAX + 1];
	size_t n_sources;
	struct jsl_bytes args[JSL_SPEC_ARGS_MAX];
	struct jsl_bytes arg_types[JSL_SPEC_ARGS_MAX]; /* likewise */
	size_t n_args;
	struct jsl_bytes input; /* data is NULL without a part stdin */
};

/** Whether @name is a path of UTF-8 that stays in its folder, on every system. */
bool jsl_form_is_path(struct jsl_bytes name);

/**
 * Read @body with the Content-Type @type (multipart/form-data) into *@form.
 *
 * Returns NULL, or the text of a 400 (static); then *@form is not usable.
 */
const char *jsl_form_read(struct jsl_form *form, const char *type, struct jsl_bytes body);

/** Likewise for a job: the caller reads `stdin` and `expected`; `source` is optional. */
const char *jsl_form_read_job(struct jsl_form *form, const char *type,
			      struct jsl_bytes body);

#endif
