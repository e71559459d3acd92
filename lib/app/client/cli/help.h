/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_CLIENT_CLI_HELP_H
#define JSL_CLIENT_CLI_HELP_H

/* The layout of --help, and the suggestions in error messages. All texts are ASCII. */

/** Print @option, and beside it @meaning, wrapped to 80 columns. */
void client_help_print_option(const char *option, const char *meaning);

/** Print each line of @examples as a shell command. */
void client_help_print_examples(const char *examples);

/** "; did you mean @prefix@name?" for an error message (given). Empty if @name is NULL.
 */
char *client_suggestion(const char *prefix, const char *name);

#endif
