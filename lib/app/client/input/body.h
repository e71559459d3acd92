/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_CLIENT_INPUT_BODY_H
#define JSL_CLIENT_INPUT_BODY_H

/*
 * Builds the request of a run, a job or a function from the command line and local files.
 * Functions that return int return 0, or CLIENT_EXIT_USAGE after an error message.
 */

#include "app/client/input/project.h"

/** Start with zeros, apart from @is_form. */
struct client_body {
	/*
	 * The request will be sent as a form. Sources, arguments and input then keep
	 * their bytes, also those that JSON cannot carry, and the gateway checks them.
	 * client_body_init() clears this for a request with more than those and limits.
	 */
	bool is_form;
	json_t *json; /* the fields of POST /jobs */
	struct client_project project;
	bool reads_input;  /* a source seems to read standard input */
	size_t read_bytes; /* of all files so far */
};

#define client_autobody __attribute__((cleanup(client_body_deinit)))

/** Begin with the options of @line, and the sources in its words from @first on. */
int client_body_init(struct client_body *b, const struct client_line *line, size_t first);
void client_body_deinit(struct client_body *b);

/** Add the words behind "--" as arguments. */
int client_body_add_args(struct client_body *b, const struct client_line *line);

/** Add standard input, unless it is empty or a terminal, which may get a hint. */
int client_body_add_stdin(struct client_body *b);

/** Add the cases in @dir (cases.c). @binary: leave the files as they are. */
int client_body_add_cases(struct client_body *b, const char *dir, bool binary);

/** Read @path into *@ret_data (given). NULL is standard input; a terminal is empty. */
int client_body_read(struct client_body *b, const char *path, char **ret_data,
		     size_t *ret_len);

/** Set the field @name of @object, or NAME_base64 if @bytes are not UTF-8 or have a NUL.
 */
void client_set_bytes(json_t *object, const char *name, struct jsl_bytes bytes);

/**
 * Convert *@text from UTF-16 or UTF-32, and remove its byte-order mark. It may then lie
 * in the returned memory (given, or NULL). Data in other encodings stays as it is.
 */
char *client_decode(struct jsl_bytes *text);

/** If standard input is a terminal, say that the program gets no input, and how it would.
 */
void client_hint_at_input(void);

#endif
