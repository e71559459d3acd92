/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_CLIENT_OUTPUT_REPORT_H
#define JSL_CLIENT_OUTPUT_REPORT_H

/* The file of --junit-xml. */

#include "app/client/cli/options.h"

struct client_report {
	const char *path;
	FILE *file;
	json_t *job; /* NULL until it has ended */
};

/** Create the file that @line names. Returns 0, or CLIENT_EXIT_USAGE after a message. */
int client_report_open(struct client_report *report, const struct client_line *line);

/** Keep a copy of the ended @job. @report may be NULL. */
void client_report_take(struct client_report *report, const json_t *job);

/**
 * Write the job, or else the latest error message, and close the file. Returns the
 * command's exit @code, or CLIENT_EXIT_CLUSTER after an error message.
 */
int client_report_close(struct client_report *report, int code);

#endif
