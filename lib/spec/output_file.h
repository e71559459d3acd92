/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_SPEC_OUTPUT_FILE_H
#define JSL_SPEC_OUTPUT_FILE_H

/* Definitions for collected files, which the runner, the codec and the store share. */

#include <jsl/job.h>

#define JSL_OUTPUT_ERROR_MAX 256 /* bytes of an error, with its NUL */
/* The most time that a worker takes to store the files of one run. */
#define JSL_OUTPUT_STORE_MS 100000

static inline bool jsl_output_has_error(const struct jsl_output_file *f)
{
	return f->error != NULL && f->error[0] != '\0';
}

/** True if the hash of @f names a stored file. */
static inline bool jsl_output_is_stored(const struct jsl_output_file *f)
{
	return f->size > 0 && !jsl_output_has_error(f);
}

#endif
