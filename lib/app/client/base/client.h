/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_CLIENT_BASE_CLIENT_H
#define JSL_CLIENT_BASE_CLIENT_H

/*
 * Shared by the parts of jsl-client. It sends HTTP requests to one gateway and does not
 * trust the answers: their size is limited, and control characters in them appear on a
 * terminal in a visible form.
 */

#include <jansson.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <sys/types.h>

#include <jsl/err.h>
#include <jsl/job.h>

#include "base/utf8.h"

/* Exit codes in addition to those of the programs that run. */
#define CLIENT_EXIT_USAGE   2
#define CLIENT_EXIT_TIME    124
#define CLIENT_EXIT_CLUSTER 125
#define CLIENT_EXIT_COMPILE 126

#define CLIENT_BODY_MAX	 (256u << 20) /* bytes of an answer in memory */
#define CLIENT_TOKEN_MAX 4096	      /* bytes of a token */

struct client_project;
struct client_reply;
struct client_report;

/** Options for all commands. The strings are borrowed from main(). */
struct client {
	const char *url;	      /* of the gateway; it may have a password */
	const char *gateway;	      /* the same without credentials, for messages */
	const char *token;	      /* NULL for none */
	const char *token_file;	      /* where it is from */
	const char *ca_file;	      /* trusted authorities; NULL: those of the system */
	const char *jdk;	      /* NULL: the default one */
	bool raw;		      /* pass control characters to a terminal */
	bool json;		      /* print answers as JSON */
	unsigned retry_s;	      /* how long a failed request is repeated */
	struct client_report *report; /* gets the ended job; NULL without --junit-xml */
	const char *outputs;	      /* the directory for collected files; NULL: none */
};

/* ---- print.c ---- */

/** Prints untrusted text. Initialise it once for each stream. */
struct client_out {
	FILE *file;
	bool visible;			       /* show control characters */
	bool marks;			       /* also show layout controls */
	unsigned char held[JSL_UTF8_CHAR_MAX]; /* the start of an incomplete character */
	size_t n_held;
};

/** Show control characters if @file is a terminal, unless the user wants them raw. */
void client_out_init(struct client_out *out, FILE *file, const struct client *c);
void client_out_write(struct client_out *out, const char *data, size_t len);
void client_out_text(struct client_out *out, const char *text);

/** Write the bytes that are held back, and flush. Returns 0 or -errno. */
int client_out_finish(struct client_out *out);

/** "jsl-client: …" on stderr, one line, control characters shown. */
__attribute__((format(printf, 1, 2))) void client_complain(const char *fmt, ...);

/** From now on, complain like this when SIGINT ends the program. */
__attribute__((format(printf, 1, 2))) void client_complain_at_interrupt(const char *fmt,
									...);

/** The text of the latest client_complain(), valid until the next one. */
const char *client_last_complaint(void);

/** @text for one line of stdout (given), with all its control characters shown. */
char *client_inline(const char *text);

/** Write @text to stdout in that form, and then @end as it is. */
void client_print_inline(const char *text, const char *end);

/** Write @value to stdout as one line. */
void client_print_json(const struct client *c, const json_t *value);

/** Flush stdout. Returns 0, or CLIENT_EXIT_CLUSTER after an error message. */
int client_flush(void);

/** Like malloc(), but a failure ends the program. All JSON values come from here. */
void *client_alloc(size_t size);
void *client_realloc(void *memory, size_t size);

/** As open_memstream(). client_memstream_close() returns the text (given). */
FILE *client_memstream(char **text, size_t *len);
char *client_memstream_close(FILE *file, char *const *text);

/** Like asprintf(), but a failure ends the program. The string is given. */
__attribute__((format(printf, 1, 2))) char *client_format(const char *fmt, ...);

/* ---- file.c ---- */

bool client_ends_with(const char *text, const char *end);

/** Whether @name has the @suffix such as ".in", in any case. */
bool client_has_suffix(const char *name, const char *suffix);

/**
 * Read the file @path into *@ret_data (given), and add a NUL.
 *
 * Returns 0; -EFBIG over @max bytes; -errno.
 */
int client_file_read(const char *path, size_t max, char **ret_data, size_t *ret_len);

/** Likewise read @fd (borrowed) to its end. A closed descriptor counts as empty. */
int client_fd_read(int fd, size_t max, char **ret_data, size_t *ret_len);

/**
 * Likewise read @path, which is "-" for standard input. A message names @kind, such as
 * "a class list", and @max in MiB. Returns 0, or CLIENT_EXIT_USAGE after a message.
 */
int client_input_read(const char *path, const char *kind, size_t max, char **ret_data,
		      size_t *ret_len);

/** The name (borrowed) of such a @path in messages. */
const char *client_input_name(const char *path);

/** Like fopen(), but first make the missing directories of @path. */
FILE *client_file_create(const char *path, const char *mode);

/** Close @file. Returns 0, or -errno if any write has failed. */
int client_file_close(FILE *file);

/** A part of a regular file. The descriptor is borrowed. */
struct client_range {
	int fd;
	uint64_t offset, size;
};

/**
 * Read @max bytes of @range from @at on, or fewer at its end.
 *
 * Returns their number; -ENODATA if the file has shrunk; -errno.
 */
ssize_t client_range_read(struct client_range range, uint64_t at, char *ret_data,
			  size_t max);

/** The text for such an error (a constant). */
const char *client_range_error(int err);

/** Read the token in @path into *@ret_token (given). Returns 0, or -1 after an error
 * message.
 */
int client_token_read(const char *path, char **ret_token);

/* ---- options.c ---- */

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
};

/** The command line. The words are borrowed from main(). */
struct client_line {
	char **words; /* before "--", without options; the first one is the command */
	size_t n_words;
	char **args; /* after "--" */
	size_t n_args;
	json_t *options; /* the values of the given options, by their long names */
};

/** Returns 0, or CLIENT_EXIT_USAGE after a message. Deinitialise @line in both cases. */
int client_line_parse(struct client_line *line, int argc, char **argv);
void client_line_deinit(struct client_line *line);

/** The value of the option with this long name (borrowed); NULL if it is not given. */
json_t *client_option(const struct client_line *line, const char *name);

/** The name of a given option that is in none of @groups; NULL if there is none. */
const char *client_option_outside(const struct client_line *line, unsigned groups);

/** The given options that are fields of a request or a key, as an object (given). */
json_t *client_option_fields(const struct client_line *line);

/** Of @limits, those that are set and that a request can have, as an object (given). */
json_t *client_limit_fields(struct jsl_limits limits);

/** Add a limit like "cpu-ms=500" to the object @limits. Returns 0, or -1 for other text.
 */
int client_limit_set(json_t *limits, const char *text);

/** Print the help for the options of @groups. */
void client_options_help(unsigned groups);

/* ---- command.c ---- */

/** Print the help of the command, or the general one. Returns the exit code. */
int client_help(const struct client_line *line);

/** Complain about the command line. Returns CLIENT_EXIT_USAGE. */
int client_usage(const char *what);

/** Whether the command of @line is @name. */
bool client_command_is(const struct client_line *line, const char *name);

/** Run the command. Returns the exit code. */
int client_command(const struct client *c, const struct client_line *line);

/* ---- the commands: each returns the exit code ---- */

int client_run(const struct client *c, const struct client_line *line);
int client_submit(const struct client *c, const struct client_line *line);
int client_test(const struct client *c, const struct client_line *line);
int client_show(const struct client *c, const struct client_line *line);
int client_jobs(const struct client *c, const struct client_line *line);
int client_cancel(const struct client *c, const struct client_line *line);
int client_deploy(const struct client *c, const struct client_line *line);
int client_call(const struct client *c, const struct client_line *line);
int client_undeploy(const struct client *c, const struct client_line *line);
int client_functions(const struct client *c, const struct client_line *line);
int client_function_logs(const struct client *c, const struct client_line *line);
int client_env(const struct client *c, const struct client_line *line);
int client_schedule(const struct client *c, const struct client_line *line);
int client_alias(const struct client *c, const struct client_line *line);
int client_key(const struct client *c, const struct client_line *line);
int client_keys(const struct client *c, const struct client_line *line);
int client_revoke(const struct client *c, const struct client_line *line);
int client_status(const struct client *c, const struct client_line *line);
int client_health(const struct client *c, const struct client_line *line);
int client_backup(const struct client *c, const struct client_line *line);
int client_results(const struct client *c, const struct client_line *line);
int client_mcp(const struct client *c, const struct client_line *line);
/** Send the hostile programs in @dir (NULL: the installed ones) and print the result of
 * each. Returns 0 if all results are as expected, 1 if not, or another exit code.
 */
int client_attack(const struct client *c, const char *dir);
int client_logs(const struct client *c, bool verbose, bool follow);
/** Print the voters, or change them: @words are "add ID [ADDRESS]" and so on. */
int client_voters(const struct client *c, char **words, size_t n_words);

/* ---- health.c ---- */

/** The answer to /health (given), or NULL without a message. Free the reply in any case.
 */
json_t *client_health_fetch(const struct client *c, struct client_reply *ret_reply);

/* ---- status.c ---- */

/** The answer to /cluster-info (given), with its array "nodes". NULL after an error. */
json_t *client_cluster_info(const struct client *c);

#define CLIENT_ID_MAX 24

/** An id in that answer, which is a string if it has more than 63 bits. May use @text. */
const char *client_id_text(const json_t *id, char text[CLIENT_ID_MAX]);

/* ---- result.c ---- */

/**
 * Print @result, without the bytes of its outputs that are printed. @project has the
 * local sources, or is NULL. Returns the exit code.
 */
int client_result_print(const struct client *c, const json_t *result,
			const struct client_project *project, size_t out_printed,
			size_t err_printed);

/** The status of @result, or 0 if it is one that libjsl lacks, such as wrong_answer. */
enum jsl_status client_result_status(const json_t *result);

/** The diagnostic @d in the format of compilers (given), with @file as its path. */
char *client_diagnostic(const json_t *d, const char *file);

/** The exit code for @result. */
int client_result_code(const json_t *result);

/**
 * The string @key of @object, or the exact bytes in @key_base64 if there are any. They
 * lie in @object or in *@ret_memory (given).
 */
struct jsl_bytes client_get_bytes(const json_t *object, const char *key,
				  const char *key_base64, char **ret_memory);

/** The string @key of @object (borrowed), or @other. */
const char *client_string(const json_t *object, const char *key, const char *other);

/* ---- base64.c ---- */

/** Encode @data (of @len). The string is given. */
char *client_base64_encode(const void *data, size_t len);

/** Decode @text (of @len) into *@ret_data (given). Returns 0, or -EINVAL. */
int client_base64_decode(const char *text, size_t len, char **ret_data, size_t *ret_len);

#endif
