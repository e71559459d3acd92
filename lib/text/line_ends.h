/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_TEXT_LINE_ENDS_H
#define JSL_TEXT_LINE_ENDS_H

/* Converts the line ends of Windows and of the classic Mac OS. */

#include <jsl/job.h>

/** Copy @text to @to, with LF in place of CR LF and CR, and add a null byte. */
static inline void jsl_copy_with_unix_lines(struct jsl_bytes text, char *to)
{
	const char *from = text.data;

	for (size_t i = 0; i < text.len; i++) {
		if (from[i] != '\r')
			*to++ = from[i];
		else if (i + 1 == text.len || from[i + 1] != '\n')
			*to++ = '\n';
	}
	*to = '\0';
}

#endif
