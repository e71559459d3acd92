/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_TEXT_NEAREST_H
#define JSL_TEXT_NEAREST_H

/*
 * Finds the name that a user probably meant by a misspelled word, for "did you mean". Set
 * `word`, offer each valid name, and read `name`. Letter case and the difference between
 * '-' and '_' are ignored. Of equally near names, the first one wins.
 */

#include <stddef.h>

struct jsl_nearest {
	const char *word; /* borrowed */
	const char *name; /* borrowed; NULL if no offered name resembles the word */
	size_t distance;
};

/** Keep @name if it resembles the word more than the names offered before. */
void jsl_nearest_offer(struct jsl_nearest *nearest, const char *name);

#endif
