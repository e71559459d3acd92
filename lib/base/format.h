/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_BASE_FORMAT_H
#define JSL_BASE_FORMAT_H

/* Formats a text into new memory, or into the errmsg buffer of a caller. */

#include <stddef.h>

/** Like asprintf(). Returns the text (given), or NULL without memory. */
__attribute__((format(printf, 1, 2))) char *jsl_format(const char *fmt, ...);

/** Write why a call fails to @errmsg, which may be NULL. Returns @err. */
__attribute__((format(printf, 4, 5))) int jsl_refuse(char *errmsg, size_t size, int err,
						     const char *fmt, ...);

#endif
