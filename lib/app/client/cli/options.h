/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_CLIENT_CLI_OPTIONS_H
#define JSL_CLIENT_CLI_OPTIONS_H

/* The parsed command line, and the request fields that its options stand for. */

#include <jansson.h>
#include <stdbool.h>

#include <jsl/job.h>

/** Groups of options. A command accepts all options of a group or none. */
enum client_group {
	CLIENT_COMMON = 1 << 0,
	CLIENT_JDK = 1 << 1,
	CLIENT_VERBOSE = 1 << 2,
	CLIENT_FOLLOW = 1 << 3,
	CLIENT_JSON = 1 << 4,
	CLIENT_RETRY = 1 << 5,
	CLIENT_LIMITS = 1 << 6,
	CLIENT_PROGRAM = 1 << 7,
	CLIENT_CASES = 1 << 8,
	CLIENT_QUEUE = 1 << 9,
	CLIENT_NAMES = 1 << 10,
	CLIENT_LIST = 1 << 11,
	CLIENT_QUOTA = 1 << 12,
	CLIENT_WAIT = 1 << 13,
	CLIENT_GRADING = 1 << 14,
	CLIENT_CACHE = 1 << 15,
	CLIENT_FILTER = 1 << 16,
	CLIENT_FUNCTION = 1 << 17,
	CLIENT_RETRIES = 1 << 18,
	CLIENT_ENV_FILE = 1 << 19,
	CLIENT_DELETE = 1 << 20,
	CLIENT_CLASS = 1 << 21,
	CLIENT_RESULTS = 1 << 22,
	CLIENT_REPORT = 1 << 23,
	CLIENT_APPLICATION_LIMITS = 1 << 24,
	CLIENT_LOG = 1 << 25,
	CLIENT_FORCE = 1 << 26,
	CLIENT_UPDATE = 1 << 27,
};

/** The command line. The words are borrowed from main(). */
struct client_line {
	char **words; /* before "--", without options; the first one is the command */
	size_t n_words;
	char **args; /* after "--" */
	size_t n_args;
	json_t *options; /* the values of the given options, by their long names */
	/* For an update with local files: the stored fields that it does not reset. */
	const json_t *kept;
};

/** Returns 0, or CLIENT_EXIT_USAGE after a message. Deinitialise @line in both cases. */
int client_line_parse(struct client_line *line, int argc, char **argv);
void client_line_deinit(struct client_line *line);

/** Whether the command of @line is @name. */
bool client_command_is(const struct client_line *line, const char *name);

/** Whether the command stores its files as a function. */
bool client_command_deploys(const struct client_line *line);

/** The value of the option with this long name (borrowed); NULL if it is not given. */
json_t *client_option(const struct client_line *line, const char *name);

/** The name of a given option that is in none of @groups; NULL if there is none. */
const char *client_option_outside(const struct client_line *line, unsigned groups);

/** The name of the option that sets @field; NULL if there is none. */
const char *client_option_of_field(const char *field);

/** The given options that are fields of a request or a key, as an object (given). */
json_t *client_option_fields(const struct client_line *line);

/** Of @limits, those that are set and that a request can have, as an object (given). */
json_t *client_limit_fields(struct jsl_limits limits);

/** Add a limit like "cpu-ms=500" to the object @limits. Returns 0, or -1 for other text.
 */
int client_limit_set(json_t *limits, const char *text);

/** Print the help for the options of @groups. */
void client_options_help(unsigned groups);

/** Print a line for each option of @groups: its name, and the form of its value. */
void client_options_list(unsigned groups);

#endif
