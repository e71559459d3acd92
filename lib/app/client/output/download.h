/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_CLIENT_OUTPUT_DOWNLOAD_H
#define JSL_CLIENT_OUTPUT_DOWNLOAD_H

/*
 * Saves a response in a private file. The bytes go into a temporary file beside the
 * target, which gets the target's name only when it is complete and synced. A failure or
 * a signal therefore leaves the target as it is. Only one download can be open at a time.
 */

#include <stddef.h>

/** Start with the first two members, and with -1 as the descriptor. */
struct client_download {
	const char *kind; /* for messages, such as "backup" */
	const char *name; /* of the target, as the user has written it */
	char *path; /* of the target, without symbolic links; NULL before the open */
	int fd;	    /* of the temporary file */
};

/** Create the temporary file. Returns 0, or CLIENT_EXIT_USAGE after a message. */
int client_download_open(struct client_download *d);

/**
 * Rename the temporary file to the target's name plus @suffix. Returns 0, or
 * CLIENT_EXIT_CLUSTER after a message.
 */
int client_download_commit(struct client_download *d, const char *suffix);

/** Removes the temporary file unless it was committed. */
void client_download_deinit(struct client_download *d);

/** Say that nothing was written because of @err. Returns CLIENT_EXIT_CLUSTER. */
int client_download_complain(const struct client_download *d, int err);

#endif
