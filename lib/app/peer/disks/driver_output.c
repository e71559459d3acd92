/* SPDX-License-Identifier: BSD-2-Clause */
/* The output of a disk's driver; see driver_output.h. */

#include "config.h"

#include <ctype.h>
#include <stdio.h>
#include <string.h>
#include <sys/wait.h>

#include "app/peer/disks/driver_output.h"
#include "base/utf8.h"
#include "base/util.h"

#define CAUSE_MAX 300 /* bytes from the end of the standard error */

void driver_output_add(struct driver_output *o, const char *bytes, size_t len)
{
	size_t added = jsl_min(len, sizeof(o->bytes));
	size_t kept = jsl_min(o->len, sizeof(o->bytes) - added);

	o->is_cut |= kept + added < o->len + len;
	memmove(o->bytes, o->bytes + o->len - kept, kept);
	memcpy(o->bytes + kept, bytes + len - added, added);
	o->len = kept + added;
}

static size_t trimmed_len(const struct driver_output *o)
{
	size_t len = o->len;

	while (len > 0 && isspace((unsigned char)o->bytes[len - 1]))
		len--;
	return len;
}

bool driver_output_dir(const struct driver_output *o, char ret_dir[PATH_MAX])
{
	size_t len = trimmed_len(o);

	if (o->is_cut || len == 0 || len == PATH_MAX || o->bytes[0] != '/' ||
	    memchr(o->bytes, '\n', len) != NULL || memchr(o->bytes, '\0', len) != NULL)
		return false;
	memcpy(ret_dir, o->bytes, len);
	ret_dir[len] = '\0';
	return true;
}

void driver_output_explain(const struct driver_output *o, const char *verb, int status,
			   char ret_error[JSL_DISK_TEXT_MAX])
{
	size_t end = trimmed_len(o), len = jsl_min(end, CAUSE_MAX);
	char cause[CAUSE_MAX + 1] = "";

	memcpy(cause, o->bytes + end - len, len);
	for (size_t i = 0; i < len; i++)
		if (cause[i] == '\0' || strchr("\r\n\t", cause[i]) != NULL)
			cause[i] = ' ';
	if (len > 0)
		snprintf(ret_error, JSL_DISK_TEXT_MAX, "the driver's %s has failed: %s",
			 verb, cause);
	else
		snprintf(ret_error, JSL_DISK_TEXT_MAX,
			 "the driver's %s has failed with the %s %d, and gives no reason",
			 verb, WIFEXITED(status) ? "exit code" : "signal",
			 WIFEXITED(status) ? WEXITSTATUS(status) : WTERMSIG(status));
	jsl_utf8_mask_controls(ret_error);
}
