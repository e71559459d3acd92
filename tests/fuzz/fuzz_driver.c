/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Takes the input as the output of a disk's driver, whose first byte sets the size of the
 * reads. An accepted directory must be all that the driver has printed, and one absolute
 * path. The cause of a failure must be one printable line with the end of the output.
 */

#include "config.h"

#include <ctype.h>
#include <string.h>

#include "app/peer/disks/driver_output.h"
#include "base/utf8.h"
#include "base/util.h"
#include "fuzz.h"

static void check_dir(const struct driver_output *o, const char *text, size_t len)
{
	char dir[PATH_MAX];

	if (!driver_output_dir(o, dir))
		return;
	MUST(dir[0] == '/' && strchr(dir, '\n') == NULL);
	MUST(strlen(dir) == len && memcmp(dir, text, len) == 0);
}

static void check_cause(const struct driver_output *o, const char *last)
{
	char error[JSL_DISK_TEXT_MAX];
	size_t len;

	driver_output_explain(o, "attach", 1 << 8, error);
	len = strlen(error);
	MUST(len > 0 && jsl_utf8_is_valid((struct jsl_bytes){error, len}));
	for (size_t i = 0; i < len; i++)
		MUST(!iscntrl((unsigned char)error[i]));
	if (last != NULL && isgraph((unsigned char)*last))
		MUST(error[len - 1] == *last);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	struct driver_output o = {0};
	const char *text;
	size_t step, len;

	if (size-- == 0)
		return 0;
	step = (size_t)data[0] * data[0] + 1;
	text = (const char *)data + 1;
	for (size_t at = 0; at < size; at += step)
		driver_output_add(&o, text + at, jsl_min(step, size - at));
	MUST(o.len == jsl_min(size, sizeof(o.bytes)));
	MUST(memcmp(o.bytes, text + size - o.len, o.len) == 0);
	for (len = size; len > 0 && isspace((unsigned char)text[len - 1]);)
		len--;
	check_dir(&o, text, len);
	check_cause(&o, size - len < o.len ? text + len - 1 : NULL);
	return 0;
}
