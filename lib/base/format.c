/* SPDX-License-Identifier: BSD-2-Clause */
/* Formats texts; see format.h. */

#include "config.h"

#include <stdarg.h>
#include <stdio.h>

#include "base/format.h"

char *jsl_format(const char *fmt, ...)
{
	char *text;
	va_list ap;
	int n;

	va_start(ap, fmt);
	n = vasprintf(&text, fmt, ap);
	va_end(ap);
	return n < 0 ? NULL : text;
}

int jsl_refuse(char *errmsg, size_t size, int err, const char *fmt, ...)
{
	va_list ap;

	va_start(ap, fmt);
	if (errmsg != NULL)
		vsnprintf(errmsg, size, fmt, ap);
	va_end(ap);
	return err;
}
