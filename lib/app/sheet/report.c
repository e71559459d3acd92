/* SPDX-License-Identifier: BSD-2-Clause */
/* Errors and notes; see report.h. A long message is truncated between two characters. */

#include "config.h"

#include <errno.h>
#include <stdarg.h>
#include <stdio.h>

#include "app/sheet/report.h"
#include "base/utf8.h"

__attribute__((format(printf, 2, 0))) static void append(char text[JSL_SHEET_MESSAGE_MAX],
							 const char *fmt, va_list ap)
{
	size_t len = strlen(text);

	vsnprintf(text + len, JSL_SHEET_MESSAGE_MAX - len, fmt, ap);
	text[jsl_utf8_whole((struct jsl_bytes){text, strlen(text)})] = '\0';
}

int jsl_sheet_refuse(struct jsl_sheet_report *report, size_t line, const char *fmt, ...)
{
	va_list ap;

	report->line = line;
	*report->error = '\0';
	va_start(ap, fmt);
	append(report->error, fmt, ap);
	va_end(ap);
	return -EINVAL;
}

void jsl_sheet_note(const struct jsl_sheet_report *report, const char *fmt, ...)
{
	char text[JSL_SHEET_MESSAGE_MAX] = "";
	va_list ap;

	va_start(ap, fmt);
	append(text, fmt, ap);
	va_end(ap);
	report->on_note(report->arg, text);
}

void jsl_sheet_append(char text[JSL_SHEET_MESSAGE_MAX], const char *fmt, ...)
{
	va_list ap;

	va_start(ap, fmt);
	append(text, fmt, ap);
	va_end(ap);
}
