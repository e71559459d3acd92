/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_CLIENT_OUTPUT_ARCHIVE_CHECK_H
#define JSL_CLIENT_OUTPUT_ARCHIVE_CHECK_H

/*
 * Finds out whether an export has arrived up to its end. HTTP cannot tell, because the
 * response has no length, and some proxies end an aborted response properly.
 */

#include <stdbool.h>
#include <stddef.h>

struct client_archive_check;

/** For a tar archive with the @compression "none", "gzip" or "zstd". */
struct client_archive_check *client_archive_check_new(const char *compression);
void client_archive_check_free(struct client_archive_check *a);

void client_archive_check_feed(struct client_archive_check *a, const char *data,
			       size_t len);

/** Whether the bytes so far are a whole archive. */
bool client_archive_check_is_complete(const struct client_archive_check *a);

#endif
