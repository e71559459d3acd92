/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The options of jsl-client. One table feeds the parser, the help, the shell's completion
 * and the fields of requests. The rows that set a field directly are generated from
 * proto/fields.toml. The client checks the form of a value; the gateway checks its range.
 */

#include "config.h"

#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "app/client/base/print.h"
#include "app/client/cli/abbreviations.h"
#include "app/client/cli/help.h"
#include "app/client/cli/options.h"
#include "base/cleanup.h"
#include "base/util.h"
#include "text/nearest.h"

#define FIRST_LONG 256 /* the code of the first row in getopt_long() */

enum kind {
	FLAG,
	SWITCH, /* a stored flag, which --NAME=no turns off */
	BYTES,	/* never becomes part of a JSON text */
	LIST,	/* of BYTES: the option may be repeated */
	TEXT,
	TEXTS, /* a list of TEXT */
	JSON_LIST,
	WHOLE,
	REAL,
	SECONDS, /* the value is in ms */
};

enum section { GENERAL, HTTP, ACCESS, JAVA, INSTANCES, LIMITS, JOBS, CASES };

static const char *const headings[] = {
	[GENERAL] = "Options",
	[HTTP] = "Servers and handlers",
	[ACCESS] = "Access and network",
	[JAVA] = "Java",
	[INSTANCES] = "Instances",
	[LIMITS] = "Limits (jsl.conf can change the defaults)",
	[JOBS] = "Jobs",
	[CASES] = "Test cases",
};

/* clang-format off */
static const struct row {
	uint64_t group;
	const char *name;
	enum kind kind;
	const char *value; /* its name in the help */
	const char *help;
	const char *usual; /* its default in the help; or NULL */
	enum section section;
	const char *words; /* all its values, with '|' between them; or NULL */
	const char *field; /* in JSON; a limit stands in the object "limits" */
	bool limit;
	char letter;
} rows[] = {
#include "options.gen.h"
	{CLIENT_COMMON, "gateway", BYTES, "NAME|URL", .letter = 'g',
	 .help = "the gateway (default: $JSL_GATEWAY, your login, or "
		 "http://127.0.0.1:8888)"},
	{CLIENT_COMMON, "token-file", BYTES, "FILE",
	 .help = "file with an API key or admin token (default: $JSL_TOKEN_FILE, "
		 "$JSL_TOKEN, or your login)"},
	{CLIENT_COMMON, "cacert", BYTES, "FILE",
	 .help = "for https: trust the authorities in FILE"},
	{CLIENT_COMMON, "raw", FLAG, .help = "pass control characters to the terminal"},
	{CLIENT_COMMON, "help", FLAG, .help = "print the help of a command", .letter = 'h'},
	{CLIENT_COMMON, "version", FLAG, .help = "print the version"},
	{CLIENT_FOLLOW, "follow", FLAG, .help = "keep printing new output", .letter = 'f'},
	{CLIENT_CALL, "method", TEXT, "METHOD", .letter = 'X',
	 .help = "the HTTP method (default: POST, or GET for a PATH without input)"},
	{CLIENT_CALL, "header", LIST, "NAME:VALUE", .letter = 'H',
	 .help = "send a request header"},
	{CLIENT_CALL, "include", FLAG, .letter = 'i',
	 .help = "also print the status and headers of the response"},
	{CLIENT_SCHEDULE, "path", TEXT, "PATH", .help = "send a POST to this path of the function"},
	{CLIENT_SCHEDULE, "exec", FLAG, .help = "run an administrative command with the ARGs"},
	{CLIENT_EXEC | CLIENT_SCHEDULE, "timeout", SECONDS, "TIME", .field = "timeout_ms", .usual = "1h",
	 .help = "stop the command after this time, such as 90s or 4h"},
	{CLIENT_EXEC_NOW, "stdin", FLAG, .help = "pass standard input to the command"},
	{CLIENT_LOG, "since", TEXT, "TIME",
	 .help = "only lines since 10m, 2h, 1d or 2026-12-18T14:30Z"},
	{CLIENT_LOG, "tail", WHOLE, "N", .help = "only the newest N lines, up to 1000", .letter = 'n'},
	{CLIENT_PROFILE, "seconds", WHOLE, "N", .help = "record for N seconds, up to 300",
	 .usual = "30"},
	{CLIENT_VERBOSE, "verbose", FLAG, .help = "print the detailed log"},
	{CLIENT_FILTER, "status", TEXT, "STATUS",
	 .help = "only jobs with this status, such as waiting, running, ok or failed",
	 .words = "waiting|running|ok|failed|wrong_answer|compile_error|compile_limit|"
		  "exception|nonzero_exit|signal|time_limit|memory_limit|output_limit|"
		  "process_limit|disk_limit|security|quarantined|expired|cancelled|"
		  "internal|checker_error"},
	{CLIENT_FILTER | CLIENT_RESULTS, "key", TEXT, "NAME",
	 .help = "only the jobs of this key"},
	{CLIENT_LIST, "limit", WHOLE, "N",
	 .help = "print at most N jobs; 0 prints all",
	 .usual = "50; all with -f"},
	{CLIENT_JDK, "jdk", BYTES, "NAME", .section = JAVA,
	 .help = "the JDK to use, such as 21",
	 .usual = "the cluster's default JDK"},
	{CLIENT_PROGRAM, "file", LIST, "FILE", .section = JAVA,
	 .help = "put a file or folder into the working directory"},
	{CLIENT_PROGRAM, "no-deps", FLAG, .section = JAVA,
	 .help = "do not resolve //DEPS lines with Maven"},
	{CLIENT_PROGRAM, "jar", LIST, "FILE", .section = JAVA,
	 .help = "add a library, or a directory of jars"},
	{CLIENT_CACHE, "cache", FLAG, .help = "accept the result of an earlier, identical run"},
	{CLIENT_CASES, "cases", BYTES, "DIR", .section = CASES,
	 .help = "run once for each *.in below DIR"},
	{CLIENT_GRADING, "checker", LIST, "SOURCE", .section = CASES,
	 .help = "a program that judges each output"},
	{CLIENT_GRADING, "support", LIST, "SOURCE", .section = CASES,
	 .help = "tests or a driver, compiled with the program"},
	{CLIENT_WATCH, "watch", FLAG, .help = "redeploy on every change, and follow the log"},
	{CLIENT_OTHER_NAME, "name", TEXT, "NAME",
	 .help = "deploy jsl.json as this function, which keeps its own access, domains, "
		 "schedules, network and services"},
	{CLIENT_CLONE, "no-env", FLAG, .help = "leave out the environment variables"},
	{CLIENT_CLONE, "with-network", FLAG,
	 .help = "let the clone connect to the same hosts"},
	{CLIENT_CLONE, "with-services", FLAG,
	 .help = "let the clone call the same functions"},
	{CLIENT_STRICT, "strict", FLAG, .help = "also exit with 1 if a function has a warning"},
	{CLIENT_ALERTS, "run", BYTES, "PROGRAM",
	 .help = "run PROGRAM with each message on standard input"},
	{CLIENT_ALERTS, "after", SECONDS, "SECONDS", .usual = "60",
	 .help = "report only changes that last this long"},
	{CLIENT_ALERTS, "elect", FLAG,
	 .help = "with one watcher at each gateway, let only one of them report"},
	{CLIENT_ALERTS, "warning-file", BYTES, "FILE",
	 .help = "while FILE exists, report its first line as a warning"},
	{CLIENT_UPDATE, "reset", TEXTS, "FIELD",
	 .help = "restore a default, as in: --reset memory-mb"},
	{CLIENT_UPDATE, "remove-env", TEXTS, "VAR", .help = "remove an environment variable"},
	{CLIENT_DELETE, "delete", FLAG, .help = "remove the named variables, the schedule, alias or password"},
	{CLIENT_DATA, "data", TEXT, "DATA", .words = "live|discarded|replaced|previous",
	 .help = "what to export: live, or a copy that volume NAME lists: discarded, "
		 "replaced or previous",
	 .usual = "live"},
	{CLIENT_SNAPSHOT, "snapshot", TEXT, "ID",
	 .help = "read this snapshot instead of the current data; latest is the newest"},
	{CLIENT_YES, "yes", FLAG, .help = "go ahead without asking"},
	{CLIENT_LOST, "lost", FLAG,
	 .help = "the machine is gone for good: restore its volumes from snapshots"},
	{CLIENT_IF_CHANGED, "if-changed", FLAG,
	 .help = "take the next periodic snapshot now, unless the data is unchanged"},
	{CLIENT_ACCEPT_LOSS, "accept-loss", FLAG,
	 .help = "restore a volume whose worker or disk is lost, or adopt an old copy"},
	{CLIENT_WORKER, "worker", TEXT, "ID",
	 .help = "the worker that lists the snapshots, or that gets a lost volume"},
	{CLIENT_DISK, "driver", TEXT, "NAME", .help = "the driver of the disk, such as rbd"},
	{CLIENT_DISK, "size-gb", WHOLE, "N", .help = "the size of the disk"},
	{CLIENT_DISK, "option", TEXTS, "KEY=VALUE", .help = "an option of the driver"},
	{CLIENT_DISK_ID, "id", TEXT, "ID", .help = "the ID that create has printed"},
	{CLIENT_QUOTA, "new-secret", FLAG,
	 .help = "replace only the key's secret"},
	{CLIENT_CLASS | CLIENT_RESULTS, "from", BYTES, "FILE",
	 .help = "a class list as CSV, with a row for each key"},
	{CLIENT_CLASS | CLIENT_RESULTS, "column", TEXTS, "TITLE|N",
	 .help = "the column of the list that names the keys"},
	{CLIENT_CLASS | CLIENT_RESULTS, "prefix", TEXT, "TEXT",
	 .help = "the names of these keys begin with TEXT"},
	{CLIENT_CLASS, "dry-run", FLAG,
	 .help = "only print the names of these keys"},
	{CLIENT_RESULTS, "csv", FLAG, .help = "print CSV for a spreadsheet"},
	{CLIENT_RESULTS | CLIENT_SAVE, "save", BYTES, "DIR", .help = "write the source files below DIR"},
	{CLIENT_RESULTS, "latest", FLAG, .help = "also save the latest submissions"},
	{CLIENT_REPORT, "junit-xml", BYTES, "FILE", .help = "write a report for CI systems"},
	{CLIENT_REPORT, "outputs", BYTES, "DIR", .help = "save the collected files in DIR"},
	{CLIENT_JSON, "json", FLAG, .help = "print JSON, one object per line"},
	{CLIENT_RETRY, "retry", WHOLE, "S",
	 .help = "retry for S seconds if the gateway is lost",
	 .usual = "60; 0 for run; unlimited for jobs -f"},
	{CLIENT_GRADING, "binary", FLAG, .section = CASES,
	 .help = "keep the encoding and line ends of the files"},
	{CLIENT_GRADING, "case-limit", TEXTS, "PATTERN:LIMIT=N", .section = CASES,
	 .help = "a limit for some cases, such as 'large/*:cpu-ms=3000'"},
	{CLIENT_FUNCTION, "sample", TEXTS, "PATTERN", .section = CASES,
	 .help = "the cases that students may see",
	 .usual = "the folder sample"},
	{CLIENT_FUNCTION, "statement", BYTES, "FILE", .section = CASES,
	 .help = "the problem statement of the task, as a text file"},
	{CLIENT_FUNCTION, "starter", LIST, "SOURCE", .section = CASES,
	 .help = "the source files that students start from"},
	{CLIENT_QUEUE, "idempotency-key", TEXT, "KEY", .section = JOBS,
	 .help = "repeating a command with this KEY returns the same job",
	 .usual = "random"},
	{CLIENT_LAUNCH, "env", LIST, "VAR[=VALUE]",
	 .help = "set an environment variable; without VALUE, copy it from your environment"},
	{CLIENT_ENV_FILE, "env-file", LIST, "FILE",
	 .help = "read lines VAR=VALUE from FILE; - is standard input"},
};
/* clang-format on */

static int code_of(const struct row *row)
{
	return row->letter != 0 ? row->letter : FIRST_LONG + (int)(row - rows);
}

/* NULL if @code belongs to no option. */
static const struct row *row_of(int code)
{
	for (const struct row *row = rows; row < rows + JSL_COUNT(rows); row++)
		if (code_of(row) == code)
			return row;
	return NULL;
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

/* NULL if @text is no JSON array. */
static json_t *json_list(const char *text)
{
	json_auto_t *list = json_loads(text, JSON_REJECT_DUPLICATES, NULL);

	return json_is_array(list) ? json_incref(list) : NULL;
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
	case JSON_LIST: return json_list(text);
	default: return number(row->kind, text);
	}
}

/* ---- mistakes ---- */

const char *client_option_nearest(const char *word, uint64_t groups)
{
	struct jsl_nearest nearest = {.word = word};

	for (const struct row *row = rows; row < rows + JSL_COUNT(rows); row++)
		if ((row->group & groups) != 0)
			jsl_nearest_offer(&nearest, row->name);
	return nearest.name;
}

/* The options that the unknown option @word may stand for, as a suggestion (given). */
static char *suggest_options(const char *word)
{
	const char *start = word + strspn(word, "-");
	size_t len = strcspn(start, "=");
	jsl_autofree char *name = client_format("%.*s", (int)len, start);
	jsl_autofree char *list = NULL;

	for (const struct row *row = rows; row < rows + JSL_COUNT(rows); row++) {
		if (len > 1 && strncmp(row->name, name, len) == 0) {
			jsl_autofree char *before = list;

			list = before != NULL
				       ? client_format("%s or --%s", before, row->name)
				       : client_format("%s", row->name);
		}
	}
	if (list != NULL)
		return client_suggestion("--", list);
	return client_suggestion("--", client_option_nearest(name, UINT64_MAX));
}

/* Refuse a misspelled value. The gateway judges all others, because it may know more. */
static int check_word(const struct row *row, const char *text)
{
	jsl_autofree char *words = client_format("%s", row->words);
	struct jsl_nearest nearest = {.word = text};

	for (char *rest = words; rest != NULL;)
		jsl_nearest_offer(&nearest, strsep(&rest, "|"));
	if (nearest.name == NULL || strcmp(nearest.name, text) == 0)
		return 0;
	client_complain("--%s '%s': unknown value; did you mean %s?", row->name, text,
			nearest.name);
	return CLIENT_EXIT_USAGE;
}

static int refuse_value(const struct row *flag)
{
	if ((flag->group & CLIENT_FUNCTION) != 0 && flag->field != NULL)
		client_complain("--%s takes no value; turn it off with update --reset %s",
				flag->name, flag->name);
	else
		client_complain("--%s takes no value; it is off unless you give it",
				flag->name);
	return CLIENT_EXIT_USAGE;
}

/* A yes or no after a boolean option, which getopt_long() does not take as its value. */
struct stray {
	const struct row *row;
	const char *word; /* NULL if there is none */
};

static int check_stray(const struct client_line *line, struct stray stray)
{
	if (stray.word == NULL || access(stray.word, F_OK) == 0)
		return 0;
	/* Scripts may rely on "key --hosting no" for a key with the name "no". */
	if (line->n_words > 1 && stray.word == line->words[1] &&
	    client_option_is_released(stray.row->name)) {
		if (stray.row->kind != FLAG)
			client_complain(
				"warning: '%s' is taken as a name; to give the option "
				"this value, write --%s=%s",
				stray.word, stray.row->name, stray.word);
		return 0;
	}
	if (stray.row->kind == FLAG)
		return refuse_value(stray.row);
	client_complain("--%s %s: the value needs an equals sign; did you mean --%s=%s?",
			stray.row->name, stray.word, stray.row->name, stray.word);
	return CLIENT_EXIT_USAGE;
}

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
	const char *word = argv[optind - 1];
	const struct row *row = row_of(optopt);
	jsl_autofree char *suggestion = optopt == 0 ? suggest_options(word) : NULL;

	if (opt == '?' && row != NULL)
		return refuse_value(row);
	if (optopt == 'D' && !runs(argv, optind))
		hint = "deploy takes options for java as in --jvm-option -Dname=value";
	/* libc leaves the position of a short option behind or at its word. */
	if (optopt > 0 && optopt < FIRST_LONG)
		client_complain("%s -%c (%s)", what, optopt, hint);
	else
		client_complain("%s %.*s%s (%s)", what, shown_len(word), word,
				suggestion != NULL ? suggestion : "", hint);
	return CLIENT_EXIT_USAGE;
}

/* Only call has -X. With a program, it is an option for java, such as -Xmx1g. */
static int check_java_option(const struct client_line *line)
{
	if (client_option(line, "method") == NULL)
		return 0;
	if (client_command_deploys(line))
		client_complain("wrong option -X (deploy takes options for java as in "
				"--jvm-option -Xss2m)");
	else if (client_command_is(line, "run") || client_command_is(line, "submit"))
		client_complain("wrong option -X (use --memory-mb or --stack-mb; options "
				"of the program go behind --)");
	else
		return 0;
	return CLIENT_EXIT_USAGE;
}

/* ---- the parser ---- */

static int take(struct client_line *line, const struct row *row)
{
	static const char *const forms[] = {
		[SWITCH] = "yes or no",
		[TEXT] = "text in UTF-8",
		[TEXTS] = "text in UTF-8",
		[JSON_LIST] = "a JSON array",
		[WHOLE] = "a whole number from 0 to 4294967295",
		[REAL] = "a number such as 0.001 or 1e-6",
		[SECONDS] = "a time such as 30, 0.5, 5m, 2h or 1d",
	};

	if (strcmp(row->name, "volume") == 0 && line->first_volume == NULL)
		line->first_volume = optarg;
	if (row->words != NULL && check_word(row, optarg) != 0)
		return CLIENT_EXIT_USAGE;
	if (json_object_set_new(line->options, row->name, value_of(line, row, optarg)) ==
	    0)
		return 0;
	client_complain("--%s '%s': must be %s", row->name, optarg, forms[row->kind]);
	return CLIENT_EXIT_USAGE;
}

/* Takes the option @name as an abbreviation of @meant. */
static int expand(struct client_line *line, const char *name, const char *meant)
{
	json_auto_t *value = json_incref(client_option(line, name));
	const struct row *row = rows;

	if (value == NULL)
		return 0;
	while (strcmp(row->name, meant) != 0)
		row++;
	json_object_del(line->options, name);
	optarg = (char *)json_string_value(value);
	return take(line, row);
}

/* Scripts may rely on abbreviations that have become the options of other commands. */
static int expand_abbreviations(struct client_line *line)
{
	if (client_command_is(line, "key"))
		return expand(line, "run", "running");
	if (client_command_is(line, "submit") || client_command_is(line, "test"))
		return expand(line, "id", "idempotency-key");
	return 0;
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
	struct stray stray = {0};

	line->options = json_object();
	while ((opt = getopt_long(n, argv, letters, options, NULL)) != -1) {
		const struct row *row = row_of(opt);

		if (client_option(line, "help") != NULL ||
		    client_option(line, "version") != NULL)
			continue;
		if (row == NULL)
			return wrong_option(argv, opt);
		if (take(line, row) != 0)
			return CLIENT_EXIT_USAGE;
		if (row->field != NULL && optarg == NULL && optind < n &&
		    yes_or_no(argv[optind]) != NULL)
			stray = (struct stray){row, argv[optind]};
	}
	line->words = argv + optind;
	line->n_words = (size_t)(n - optind);
	line->args = argv + n + (n < argc);
	line->n_args = n < argc ? (size_t)(argc - n - 1) : 0;
	if (check_java_option(line) != 0 || expand_abbreviations(line) != 0)
		return CLIENT_EXIT_USAGE;
	return check_stray(line, stray);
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
	/* An option that reads files, such as --statement, has the name of its field. */
	for (size_t i = 0; i < JSL_COUNT(rows); i++)
		if (strcmp(rows[i].field != NULL ? rows[i].field : rows[i].name, field) ==
		    0)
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

static void print_option(const struct row *row, bool with_default)
{
	const char *repeat =
		row->kind == LIST || row->kind == TEXTS ? "; repeatable" : "";
	jsl_autofree char *form = form_of(row);
	jsl_autofree char *option = NULL;
	jsl_autofree char *meaning = NULL;

	if (row->letter != 0)
		option = client_format("  -%c, %s", row->letter, form);
	else
		option = client_format("      %s", form);
	if (with_default && row->usual != NULL)
		meaning = client_format("%s%s (default: %s)", row->help, repeat,
					row->usual);
	else
		meaning = client_format("%s%s", row->help, repeat);
	client_help_print_option(option, meaning);
}

static void print_section(enum section section, uint64_t groups)
{
	bool are_maxima = section == LIMITS && (groups & CLIENT_QUOTA) != 0;
	const char *heading = headings[section];

	if (are_maxima)
		heading = "Highest limits for the key (default: 0 = as in jsl.conf)";
	for (const struct row *row = rows; row < rows + JSL_COUNT(rows); row++) {
		if (row->section != section || (row->group & groups) == 0)
			continue;
		if (heading != NULL)
			printf("\n%s:\n", heading);
		heading = NULL;
		print_option(row, !are_maxima);
	}
}

void client_options_help(uint64_t groups)
{
	for (enum section section = 0; section < JSL_COUNT(headings); section++)
		print_section(section, groups);
}

void client_options_list(uint64_t groups)
{
	for (const struct row *row = rows; row < rows + JSL_COUNT(rows); row++) {
		const char *value = row->words != NULL ? row->words : row->value;

		if ((row->group & groups) == 0)
			continue;
		printf("--%s %s\n", row->name, value != NULL ? value : "");
		if (row->letter != 0)
			printf("-%c %s\n", row->letter, value != NULL ? value : "");
	}
}
