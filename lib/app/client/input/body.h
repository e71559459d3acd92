/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_CLIENT_INPUT_BODY_H
#define JSL_CLIENT_INPUT_BODY_H

/*
 * Builds the request of a run, a job or a function from the command line and local files.
 * Functions that return int return 0, or CLIENT_EXIT_USAGE after an error message.
 */

#include "app/client/api/request.h"
#include "app/client/cli/options.h"
#include "app/client/input/archive.h"
#include "app/client/input/attachments.h"
#include "app/client/input/project.h"

/** Start with zeros, apart from @is_form. */
struct client_body {
	/*
	 * The request will be sent as a form. Sources, arguments and input then keep
	 * their bytes, also those that JSON cannot carry, and the gateway checks them.
	 * It is cleared for a request with more than those and limits, or with uploads.
	 */
	bool is_form;
	json_t *json; /* the fields of POST /jobs */
	struct client_project project;
	struct client_archive archive;
	bool reads_input; /* a source seems to read standard input */
	bool has_unresolved_deps;
	struct client_attachments data;
};

#define client_autobody __attribute__((cleanup(client_body_deinit)))

/** Begin with the options and cases of @line, and the sources in its words from @first
 * on. */
int client_body_init(struct client_body *b, const struct client_line *line, size_t first);
void client_body_deinit(struct client_body *b);

/** Add the words behind "--" as arguments. */
int client_body_add_args(struct client_body *b, const struct client_line *line);

/** Add standard input, unless it is empty or a terminal, which may get a hint. */
int client_body_add_stdin(struct client_body *b);

/** Add the files of the list @locals to @object, which is the request or a case. */
int client_body_add_files(struct client_body *b, json_t *object, const json_t *locals);

/** Add the cases of the directory that @line names, if it names one (cases.c). */
int client_body_add_cases(struct client_body *b, const struct client_line *line);

/** Upload what is not in the request. Returns 0, or an exit code after a message. */
int client_body_upload(struct client_body *b, const struct client *c);

/**
 * Mend a request that @reply refuses as too large, for a file that has gone, or for its
 * archive. Returns true if it should be sent again.
 */
bool client_body_mend(struct client_body *b, const struct client *c,
		      const struct client_reply *reply);

/** Like client_send(), for an uploaded request that may need mending. */
void client_body_send(struct client_body *b, const struct client *c,
		      struct client_request req, struct client_retry *retry,
		      struct client_reply *ret_reply);

/** Read standard input into *@ret_data (given), for a call. A terminal is empty. */
int client_read_stdin(char **ret_data, size_t *ret_len);

/** If standard input is a terminal, say that the program gets no input, and how it would.
 */
void client_hint_at_input(void);

#endif
