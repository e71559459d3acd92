/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_TEXT_DOTENV_H
#define JSL_TEXT_DOTENV_H

/* Parses a file of variables, often called .env. jsl-client(1) describes the format. */

#include <stdbool.h>

#include <jsl/job.h>

struct jsl_dotenv {
	char *at;    /* the rest of a text with the line ends of Unix; it is changed */
	size_t line; /* start with 1 */
	bool has_reference; /* the last value has a ${ that a shell would expand */
};

struct jsl_dotenv_entry {
	size_t line;		      /* in which it begins */
	const char *error;	      /* NULL, or a constant message; then stop reading */
	struct jsl_bytes name, value; /* in the text */
};

/** Read the next entry. Returns false at the end of the text. */
bool jsl_dotenv_next(struct jsl_dotenv *r, struct jsl_dotenv_entry *ret_entry);

#endif
