/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_CLIENT_OUTPUT_DIFFERENCE_H
#define JSL_CLIENT_OUTPUT_DIFFERENCE_H

/* The `difference` of a wrong case, as text for people. */

#include <jansson.h>

/**
 * The place of the difference in the case @one, and both lines with a caret below it.
 * Returns whole lines without control characters (given), or NULL if there is none.
 */
char *client_difference(const json_t *one);

#endif
