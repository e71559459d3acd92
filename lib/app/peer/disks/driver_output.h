/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_PEER_DISKS_DRIVER_OUTPUT_H
#define JSL_PEER_DISKS_DRIVER_OUTPUT_H

/*
 * What a disk's driver prints: the directory of an attachment, or the cause of a failure.
 * White space at the end is ignored. All functions are pure.
 */

#include <limits.h>

#include "app/store/model/disks.h"

/** The end of one stream. It is empty if it is all zero. */
struct driver_output {
	size_t len;
	bool is_cut; /* earlier bytes have been dropped */
	char bytes[PATH_MAX];
};

void driver_output_add(struct driver_output *o, const char *bytes, size_t len);

/** Returns false unless the standard output @o is exactly one absolute path. */
bool driver_output_dir(const struct driver_output *o, char ret_dir[PATH_MAX]);

/** Writes one printable line from the standard error @o and the @status of waitpid(). */
void driver_output_explain(const struct driver_output *o, const char *verb, int status,
			   char ret_error[JSL_DISK_TEXT_MAX]);

#endif
