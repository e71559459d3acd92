/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Takes the input as an export in each compression, whose first byte sets the size of the
 * pieces. The pieces must not change whether jsl-client finds it complete. A complete tar
 * archive has its end marker, and the same bytes as the content of a file end nothing.
 */

#include "config.h"

#include <string.h>

#include "app/client/output/archive_check.h"
#include "base/util.h"
#include "fuzz.h"

enum { BLOCK = 512, SIZE_AT = 124 };

static const char end_marker[2 * BLOCK];

static bool is_complete(const char *compression, const char *data, size_t size,
			size_t step)
{
	struct client_archive_check *a = client_archive_check_new(compression);
	bool complete;

	for (size_t at = 0; at < size; at += step)
		client_archive_check_feed(a, data + at, jsl_min(step, size - at));
	complete = client_archive_check_is_complete(a);
	client_archive_check_free(a);
	return complete;
}

static void check_as_file(const char *data, size_t size)
{
	struct client_archive_check *a = client_archive_check_new("none");
	char header[BLOCK] = "file";

	snprintf(header + SIZE_AT, BLOCK - SIZE_AT, "%011zo", size);
	client_archive_check_feed(a, header, sizeof(header));
	client_archive_check_feed(a, data, size);
	client_archive_check_feed(a, end_marker, -size % BLOCK);
	client_archive_check_feed(a, end_marker, sizeof(end_marker) - 1);
	MUST(!client_archive_check_is_complete(a));
	client_archive_check_feed(a, end_marker, 1);
	MUST(client_archive_check_is_complete(a));
	client_archive_check_free(a);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	static const char *const compressions[] = {"none", "gzip", "zstd"};
	const char *archive;

	if (size-- == 0)
		return 0;
	archive = (const char *)data + 1;
	for (size_t i = 0; i < JSL_COUNT(compressions); i++)
		MUST(is_complete(compressions[i], archive, size, size) ==
		     is_complete(compressions[i], archive, size, data[0] + 1u));
	if (is_complete("none", archive, size, size))
		MUST(memmem(archive, size, end_marker, sizeof(end_marker)) != NULL);
	check_as_file(archive, size);
	return 0;
}
