/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Formats a log line; see log.h.
 */

#include <stdarg.h>
#include <stdio.h>

#include "base/log.h"
#include "base/utf8.h"

void jsl_log_write(const struct jsl_log *log, enum jsl_log_level level,
		   const char *module, const char *fmt, ...)
{
	char line[JSL_LOG_LINE_MAX];
	va_list ap;

	if (!jsl_log_wants(log, level))
		return;
	va_start(ap, fmt);
	vsnprintf(line, sizeof(line), fmt, ap);
	va_end(ap);
	jsl_utf8_mask_controls(line);
	log->fn(log->arg, level, module, line);
}
