/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_CLIENT_API_UPLOAD_H
#define JSL_CLIENT_API_UPLOAD_H

/*
 * Stores local bytes as a file of the cluster. It reads them twice, for the hash and for
 * the request, and never has all of them in memory. A terminal shows the progress.
 */

#include "app/client/api/http.h"
#include "app/client/base/file.h"

#define CLIENT_SHA256_DIGITS 64

struct client_upload {
	const char *name; /* for messages */
	struct client_range range;
	bool is_gone;	   /* the cluster is known to lack it, so do not ask */
	unsigned start_ms; /* see struct client_retry */
};

/** Returns 0, or an exit code after an error message. */
int client_upload(const struct client *c, const struct client_upload *upload,
		  char ret_sha256[CLIENT_SHA256_DIGITS + 1]);

#endif
