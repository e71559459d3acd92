/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_CLIENT_GRADING_CLASS_LIST_H
#define JSL_CLIENT_GRADING_CLASS_LIST_H

/* Reads a list of names, and gives each person the name of a key of their own. */

#include <jansson.h>

#include <jsl/job.h>

#define CLIENT_CLASS_LIST_BYTES_MAX (4u << 20)
#define CLIENT_CLASS_LIST_ROWS_MAX  10000

struct client_class_list {
	json_t *people; /* an array of {"name","key","line"} */
	char *summary;	/* tells the user how the file was read */
	char *error;	/* NULL, or why the list is refused */
	size_t line;	/* of that error; 0: the whole file */
};

/**
 * Read the file @data. @columns is an array with the values of --column, or NULL. @prefix
 * is as for client_key_name(). Deinitialise the list after an error, too.
 */
struct client_class_list
client_class_list_parse(struct jsl_bytes data, const json_t *columns, const char *prefix);
void client_class_list_deinit(struct client_class_list *list);

#define client_autolist __attribute__((cleanup(client_class_list_deinit)))

#endif
