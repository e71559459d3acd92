/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Names of the statuses and the limits. Other programs read them in JSON: do not change
 * them.
 */

#include <string.h>

#include <jsl/job.h>

#include "base/util.h"

static const char *const names[] = {
	[JSL_STATUS_OK] = "ok",
	[JSL_STATUS_COMPILE_ERROR] = "compile_error",
	[JSL_STATUS_COMPILE_LIMIT] = "compile_limit",
	[JSL_STATUS_EXCEPTION] = "exception",
	[JSL_STATUS_NONZERO_EXIT] = "nonzero_exit",
	[JSL_STATUS_SIGNAL] = "signal",
	[JSL_STATUS_TIME_LIMIT] = "time_limit",
	[JSL_STATUS_MEMORY_LIMIT] = "memory_limit",
	[JSL_STATUS_OUTPUT_LIMIT] = "output_limit",
	[JSL_STATUS_PROCESS_LIMIT] = "process_limit",
	[JSL_STATUS_DISK_LIMIT] = "disk_limit",
	[JSL_STATUS_SECURITY] = "security",
	[JSL_STATUS_QUARANTINED] = "quarantined",
	[JSL_STATUS_EXPIRED] = "expired",
	[JSL_STATUS_CANCELLED] = "cancelled",
	[JSL_STATUS_INTERNAL] = "internal",
	[JSL_STATUS_NO_SANDBOX] = "internal", /* has no name of its own */
	[JSL_STATUS_CHECKER_ERROR] = "checker_error",
};

const char *jsl_status_str(enum jsl_status status)
{
	if ((size_t)status >= JSL_COUNT(names) || names[status] == NULL)
		return "internal";
	return names[status];
}

#define LIMIT(field) {#field, offsetof(struct jsl_limits, field)}

static const struct {
	const char *name;
	size_t offset;
} fields[] = {
	LIMIT(compile_wall_ms), LIMIT(compile_memory_mb), LIMIT(wall_ms),
	LIMIT(cpu_ms),		LIMIT(memory_mb),	  LIMIT(output_kb),
	LIMIT(processes),	LIMIT(disk_mb),		  LIMIT(inodes),
};

_Static_assert(JSL_COUNT(fields) * sizeof(uint32_t) == sizeof(struct jsl_limits),
	       "each limit needs a name");

uint32_t *jsl_limits_field(struct jsl_limits *limits, const char *name)
{
	for (size_t i = 0; i < JSL_COUNT(fields); i++)
		if (strcmp(fields[i].name, name) == 0)
			return (void *)((char *)limits + fields[i].offset);
	return NULL;
}
