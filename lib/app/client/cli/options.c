/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The options of jsl-client. One table feeds the parser, the help, the shell's completion
 * and the fields of requests. The rows that set a field directly are generated from
 * proto/fields.toml. The client checks the form of a value; the gateway checks its range.
 */

#include "config.h"

#include <stdlib.h>
#include <string.h>

#include "app/client/base/print.h"
#include "app/client/cli/abbreviations.h"
#include "app/client/cli/options.h"
#include "base/cleanup.h"
#include "base/util.h"

#define FIRST_LONG   256 /* the code of the first row in getopt_long() */
#define HELP_COLUMNS 80

enum kind {
	FLAG,
	SWITCH, /* a stored flag, which --NAME=no turns off */
	BYTES,	/* never becomes part of a JSON text */
	LIST,	/* of BYTES: the option may be repeated */
	TEXT,
	TEXTS, /* a list of TEXT */
	WHOLE,
	REAL,
	SECONDS, /* the value is in ms */
};

/* clang-format off */
static const struct row {
	uint64_t group;
	const char *name;
	enum kind kind;
	const char *value; /* its name in the help */
	const char *help;
	const char *section; /* in place of a help: the title of a list that names it */
	const char *words; /* all its values, with '|' between them; or NULL */
	const char *field; /* in JSON; a limit stands in the object "limits" */
	bool limit;
	char letter;
} rows[] = {
#include "options.gen.h"
	{CLIENT_COMMON, "gateway", BYTES, "URL",
	 "default: $JSL_GATEWAY, or http://127.0.0.1:8888", .letter = 'g'},
	{CLIENT_COMMON, "token-file", BYTES, "FILE",
	 .help = "file with the token (default: $JSL_TOKEN_FILE)"},
	{CLIENT_COMMON, "cacert", BYTES, "FILE",
	 .help = "for https: trust the authorities in FILE"},
	{CLIENT_COMMON, "raw", FLAG, .help = "pass control characters to the terminal"},
	{CLIENT_COMMON, "help", FLAG, .help = "behind a command: its own options", .letter = 'h'},
	{CLIENT_COMMON, "version", FLAG, .help = "print the version"},
	{CLIENT_FOLLOW, "follow", FLAG, .help = "keep printing as more comes", .letter = 'f'},
	{CLIENT_LOG, "since", TEXT, "TIME",
	 .help = "only lines since 10m, 2h, 1d or 2026-12-18T14:30Z"},
	{CLIENT_LOG, "tail", WHOLE, "N", .help = "only the newest N lines, up to 1000", .letter = 'n'},
	{CLIENT_VERBOSE, "verbose", FLAG, .help = "print the detailed log"},
	{CLIENT_FILTER, "status", TEXT, "STATUS",
	 .help = "waiting, running, ok, failed, time_limit, ..."},
	{CLIENT_FILTER | CLIENT_RESULTS, "key", TEXT, "NAME",
	 .help = "only the jobs of this key"},
	{CLIENT_LIST, "limit", WHOLE, "N", .help = "print at most N jobs; 0 prints all"},
	{CLIENT_JDK, "jdk", BYTES, "NAME", .section = "Java"},
	{CLIENT_PROGRAM, "file", LIST, "FILE",
	 .help = "put a file or folder into the working directory"},
	{CLIENT_PROGRAM, "jar", LIST, "FILE", .section = "Java"},
	{CLIENT_PROGRAM, "no-deps", FLAG, .help = "do not resolve //DEPS lines with Maven"},
	{CLIENT_CACHE, "cache", FLAG, .help = "accept the result of an earlier, identical run"},
	{CLIENT_CASES, "cases", BYTES, "DIR", .help = "run once for each *.in below DIR"},
	{CLIENT_GRADING, "checker", LIST, "SOURCE", .help = "a program that judges each output"},
	{CLIENT_GRADING, "support", LIST, "SOURCE",
	 .help = "tests or a driver, compiled with the program"},
	{CLIENT_WATCH, "watch", FLAG, .help = "redeploy on every change, and follow the log"},
	{CLIENT_UPDATE, "reset", TEXTS, "FIELD",
	 .help = "restore a default, as in: --reset memory-mb"},
	{CLIENT_UPDATE, "remove-env", TEXTS, "VAR", .help = "remove an environment variable"},
	{CLIENT_DELETE, "delete", FLAG, .help = "remove the named variables, the schedule or the alias"},
	{CLIENT_QUOTA, "new-secret", FLAG, .help = "replace its secret, and keep all else"},
	{CLIENT_CLASS, "from", BYTES, "FILE",
	 .help = "a key for each name in a CSV file; prints CSV"},
	{CLIENT_CLASS, "column", TEXTS, "TITLE|N",
	 .help = "name the keys after this column of the file"},
	{CLIENT_CLASS, "prefix", TEXT, "TEXT", .help = "begin their names with TEXT"},
	{CLIENT_CLASS, "dry-run", FLAG, .help = "print their names, and change nothing"},
	{CLIENT_RESULTS, "csv", FLAG, .help = "print CSV for a spreadsheet"},
	{CLIENT_RESULTS, "save", BYTES, "DIR", .help = "write the sources to DIR/KEY/"},
	{CLIENT_REPORT, "junit-xml", BYTES, "FILE", .help = "write a report for CI systems"},
	{CLIENT_REPORT, "outputs", BYTES, "DIR", .help = "save the collected files in DIR"},
	{CLIENT_JSON, "json", FLAG, .help = "print JSON, one object per line"},
	{CLIENT_RETRY, "retry", WHOLE, "S",
	 .help = "wait S seconds for a lost gateway (60; for run: 0)"},
	{CLIENT_GRADING, "binary", FLAG, .section = "Cases"},
	{CLIENT_GRADING, "case-limit", TEXTS, "PATTERN:LIMIT=N", .section = "Cases"},
	{CLIENT_FUNCTION, "sample", TEXTS, "PATTERN", .section = "Cases"},
	{CLIENT_QUEUE, "idempotency-key", TEXT, "KEY", .section = "Queue"},
	{CLIENT_FUNCTION, "env", LIST, "VAR[=VALUE]", .section = "Environment"},
	{CLIENT_ENV_FILE, "env-file", LIST, "FILE", .section = "Environment"},
};
/* clang-format on */

static int code_of(const struct row *row)
{
	return row->letter != 0 ? row->letter : FIRST_LONG + (int)(row - rows);
}

static int argument_of(const struct row *row)
{
	if (row->kind == SWITCH)
		return optional_argument;
	return row->kind == FLAG ? no_argument : required_argument;
}

/* The table for getopt_long() (given). */
static struct option *list_options(void)
{
	struct option options[JSL_COUNT(rows)];

	for (size_t i = 0; i < JSL_COUNT(rows); i++)
		options[i] = (struct option){.name = rows[i].name,
					     .has_arg = argument_of(&rows[i]),
					     .val = code_of(&rows[i])};
	return client_with_abbreviations(options, JSL_COUNT(rows));
}

/* The short options for getopt_long() (given). */
static char *list_letters(void)
{
	char *letters;
	size_t len;
	FILE *file = client_memstream(&letters, &len);

	fputc(':', file);
	for (const struct row *row = rows; row < rows + JSL_COUNT(rows); row++)
		if (row->letter != 0)
			fprintf(file, "%c%s", row->letter,
				argument_of(row) == required_argument ? ":" : "");
	return client_memstream_close(file, &letters);
}

/* ---- values ---- */

/* 0 if @unit is none. */
static double unit_ms(const char *unit)
{
	static const struct {
		const char *name;
		double ms;
	} units[] = {{"", 1e3},	  {"ms", 1},	 {"s", 1e3},
		     {"m", 60e3}, {"h", 3600e3}, {"d", 86400e3}};

	for (size_t i = 0; i < JSL_COUNT(units); i++)
		if (strcmp(units[i].name, unit) == 0)
			return units[i].ms;
	return 0;
}

/* NULL if @text is no number of this kind. */
static json_t *number(enum kind kind, const char *text)
{
	size_t digits = strspn(text, kind == WHOLE ? "0123456789" : "0123456789.eE+-");
	char *end;
	double n = strtod(text, &end);

	if (digits == 0 || end != text + digits || n < 0 || n > UINT32_MAX)
		return NULL;
	if (kind == SECONDS && unit_ms(end) > 0) /* rounded to the nearest ms */
		return json_integer(((json_int_t)(2 * n * unit_ms(end)) + 1) / 2);
	if (*end != '\0')
		return NULL;
	return kind == REAL ? json_real(n) : json_integer((json_int_t)n);
}

/* NULL if @text is neither yes nor no. */
static json_t *yes_or_no(const char *text)
{
	if (text == NULL || strcmp(text, "yes") == 0 || strcmp(text, "true") == 0)
		return json_true();
	return strcmp(text, "no") == 0 || strcmp(text, "false") == 0 ? json_false()
								     : NULL;
}

/* The list of the option @row with one more @item (taken). NULL if @item is NULL. */
static json_t *extended(const struct client_line *line, const struct row *row,
			json_t *item)
{
	json_t *list = client_option(line, row->name);

	if (item == NULL)
		return NULL;
	list = list != NULL ? json_incref(list) : json_array();
	json_array_append_new(list, item);
	return list;
}

static json_t *value_of(const struct client_line *line, const struct row *row,
			const char *text)
{
	switch (row->kind) {
	case FLAG: return json_true();
	case SWITCH: return yes_or_no(text);
	case BYTES: return json_string_nocheck(text);
	case LIST: return extended(line, row, json_string_nocheck(text));
	case TEXT: return json_string(text);
	case TEXTS: return extended(line, row, json_string(text));
	default: return number(row->kind, text);
	}
}

/* ---- the parser ---- */

/* Whether a word of the command line before @end is a command that takes ARGs. */
static bool runs(char **argv, int end)
{
	for (int i = 1; i < end; i++)
		if (strcmp(argv[i], "run") == 0 || strcmp(argv[i], "submit") == 0)
			return true;
	return false;
}

/* The length of --OPTION=VALUE without a value that may be a secret. */
static int shown_len(const char *word)
{
	size_t len = strcspn(word, "="), rest = strlen(word + len);
	bool is_small_number =
		rest <= strlen("=99999") && strspn(word + len, "=0123456789") == rest;

	return (int)(is_small_number ? len + rest : len);
}

/* Explain an option that getopt_long() refused with @opt, '?' or ':'. */
static int wrong_option(char **argv, int opt)
{
	const char *what = opt == ':' ? "a value is missing behind" : "wrong option";
	const char *hint = opt != ':' && runs(argv, optind)
				   ? "options of the program go behind --; see --help"
				   : "see --help";

	if ((optopt == 'D' || optopt == 'X') && !runs(argv, optind))
		hint = "deploy takes options for java as in --jvm-option -Dname=value";
	/* libc leaves the position of a short option behind or at its word. */
	if (optopt > 0 && optopt < FIRST_LONG)
		client_complain("%s -%c (%s)", what, optopt, hint);
	else
		client_complain("%s %.*s (%s)", what, shown_len(argv[optind - 1]),
				argv[optind - 1], hint);
	return CLIENT_EXIT_USAGE;
}

static int take(struct client_line *line, char **argv, int opt)
{
	static const char *const forms[] = {
		[SWITCH] = "yes or no",
		[TEXT] = "text in UTF-8",
		[TEXTS] = "text in UTF-8",
		[WHOLE] = "a whole number from 0 to 4294967295",
		[REAL] = "a number such as 0.001 or 1e-6",
		[SECONDS] = "a time such as 30, 0.5, 5m, 2h or 1d",
	};

	for (const struct row *row = rows; row < rows + JSL_COUNT(rows); row++) {
		if (code_of(row) != opt)
			continue;
		if (json_object_set_new(line->options, row->name,
					value_of(line, row, optarg)) == 0)
			return 0;
		client_complain("--%s '%s': must be %s", row->name, optarg,
				forms[row->kind]);
		return CLIENT_EXIT_USAGE;
	}
	return wrong_option(argv, opt);
}

/* Words after "--" are arguments of the Java program. Returns the position of "--". */
static int split_args(int argc, char **argv)
{
	for (int i = 1; i < argc; i++)
		if (strcmp(argv[i], "--") == 0)
			return i;
	return argc;
}

int client_line_parse(struct client_line *line, int argc, char **argv)
{
	jsl_autofree struct option *options = list_options();
	jsl_autofree char *letters = list_letters();
	int opt, n = split_args(argc, argv);

	line->options = json_object();
	while ((opt = getopt_long(n, argv, letters, options, NULL)) != -1) {
		bool answered = client_option(line, "help") != NULL ||
				client_option(line, "version") != NULL;

		if (!answered && take(line, argv, opt) != 0)
			return CLIENT_EXIT_USAGE;
	}
	line->words = argv + optind;
	line->n_words = (size_t)(n - optind);
	line->args = argv + n + (n < argc);
	line->n_args = n < argc ? (size_t)(argc - n - 1) : 0;
	return 0;
}

void client_line_deinit(struct client_line *line)
{
	json_decref(line->options);
}

/* ---- the options that are given ---- */

bool client_command_is(const struct client_line *line, const char *name)
{
	return line->n_words > 0 && strcmp(line->words[0], name) == 0;
}

bool client_command_deploys(const struct client_line *line)
{
	return client_command_is(line, "deploy") || client_command_is(line, "update");
}

json_t *client_option(const struct client_line *line, const char *name)
{
	return json_object_get(line->options, name);
}

const char *client_option_outside(const struct client_line *line, uint64_t groups)
{
	for (size_t i = 0; i < JSL_COUNT(rows); i++)
		if ((rows[i].group & groups) == 0 &&
		    client_option(line, rows[i].name) != NULL)
			return rows[i].name;
	return NULL;
}

const char *client_option_of_field(const char *field)
{
	for (size_t i = 0; i < JSL_COUNT(rows); i++)
		if (rows[i].field != NULL && strcmp(rows[i].field, field) == 0)
			return rows[i].name;
	return NULL;
}

json_t *client_option_fields(const struct client_line *line)
{
	json_auto_t *limits = json_object();
	json_t *fields = json_object();

	for (size_t i = 0; i < JSL_COUNT(rows); i++) {
		json_t *value = client_option(line, rows[i].name);

		if (value != NULL && rows[i].field != NULL)
			json_object_set(rows[i].limit ? limits : fields, rows[i].field,
					value);
	}
	if (json_object_size(limits) > 0)
		json_object_set(fields, "limits", limits);
	if (client_option(line, "tolerance") != NULL &&
	    client_option(line, "compare") == NULL)
		json_object_set_new(fields, "compare", json_string("words"));
	return fields;
}

json_t *client_limit_fields(struct jsl_limits limits)
{
	json_t *fields = json_object();

	for (const struct row *row = rows; row < rows + JSL_COUNT(rows); row++) {
		const uint32_t *limit = row->group == CLIENT_LIMITS
						? jsl_limits_field(&limits, row->field)
						: NULL;

		if (limit != NULL && *limit != 0)
			json_object_set_new(fields, row->field, json_integer(*limit));
	}
	return fields;
}

int client_limit_set(json_t *limits, const char *text)
{
	size_t len = strcspn(text, "=");

	for (const struct row *row = rows; row < rows + JSL_COUNT(rows); row++)
		if (row->group == CLIENT_LIMITS && text[len] == '=' &&
		    strlen(row->name) == len && strncmp(row->name, text, len) == 0)
			return json_object_set_new(limits, row->field,
						   number(WHOLE, text + len + 1));
	return -1;
}

/* ---- the help ---- */

/* The option with its value, such as "--main CLASS" (given). */
static char *form_of(const struct row *row)
{
	if (row->kind == FLAG || row->kind == SWITCH)
		return client_format("--%s%s", row->name,
				     row->kind == FLAG ? "" : "[=no]");
	return client_format("--%s %s", row->name, row->value);
}

static bool is_listed(const struct row *row, const char *section, uint64_t groups)
{
	return (row->group & groups) != 0 && row->section != NULL &&
	       strcmp(row->section, section) == 0;
}

static bool begins_section(const struct row *row, uint64_t groups)
{
	if (row->section == NULL || (row->group & groups) == 0)
		return false;
	for (const struct row *before = rows; before < row; before++)
		if (is_listed(before, row->section, groups))
			return false;
	return true;
}

static void print_section(const char *section, uint64_t groups)
{
	size_t indent = strlen(section) + 1, column = indent;

	printf("%s:", section);
	for (const struct row *row = rows; row < rows + JSL_COUNT(rows); row++) {
		jsl_autofree char *form = form_of(row);

		if (!is_listed(row, section, groups))
			continue;
		if (column + 2 + strlen(form) > HELP_COLUMNS)
			column = (size_t)printf("\n%*s", (int)indent, "") - 1;
		column += (size_t)printf("  %s", form);
	}
	putchar('\n');
}

void client_options_help(uint64_t groups)
{
	for (const struct row *row = rows; row < rows + JSL_COUNT(rows); row++) {
		jsl_autofree char *form = form_of(row);

		if ((row->group & groups) == 0 || row->help == NULL)
			continue;
		if (row->letter != 0)
			printf("  -%c, %-21s%s\n", row->letter, form, row->help);
		else
			printf("      %-21s%s\n", form, row->help);
	}
	for (const struct row *row = rows; row < rows + JSL_COUNT(rows); row++)
		if (begins_section(row, groups))
			print_section(row->section, groups);
}

void client_options_list(uint64_t groups)
{
	for (const struct row *row = rows; row < rows + JSL_COUNT(rows); row++) {
		const char *value = row->words != NULL ? row->words : row->value;

		if ((row->group & groups) != 0)
			printf("--%s %s\n", row->name, value != NULL ? value : "");
	}
}
