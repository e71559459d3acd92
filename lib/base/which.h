/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_BASE_WHICH_H
#define JSL_BASE_WHICH_H

/* Searches PATH for a program. */

/** Returns the real path of @program (given), or NULL. */
char *jsl_which(const char *program);

#endif
