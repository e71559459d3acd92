/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_SHEET_REPORT_H
#define JSL_SHEET_REPORT_H

/* What the user is told about a class list or a grade sheet. */

#include <stddef.h>

#define JSL_SHEET_MESSAGE_MAX 1024 /* bytes */

struct jsl_sheet_report {
	/* How messages refer to these two settings, such as "--column". */
	const char *column_setting, *prefix_setting;
	void (*on_note)(void *arg, const char *text);
	void *arg;

	char error[JSL_SHEET_MESSAGE_MAX]; /* explains a result of -EINVAL */
	size_t line;			   /* of that error; 0: the whole list */
};

/** Set the error. Returns -EINVAL. */
__attribute__((format(printf, 3, 4))) int
jsl_sheet_refuse(struct jsl_sheet_report *report, size_t line, const char *fmt, ...);

__attribute__((format(printf, 2, 3))) void
jsl_sheet_note(const struct jsl_sheet_report *report, const char *fmt, ...);

/** Append to the string @text as much as fits. */
__attribute__((format(printf, 2, 3))) void
jsl_sheet_append(char text[JSL_SHEET_MESSAGE_MAX], const char *fmt, ...);

#endif
