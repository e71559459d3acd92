/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The command line; see options.h.
 */

#include <errno.h>
#include <getopt.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include <jsl/api.h>

#include "app/daemon/options.h"
#include "base/utf8.h"
#include "base/util.h"
#include "text/nearest.h"

#define MESSAGE_MAX 1024

#define BOTH	   (PROGRAM_PEER | PROGRAM_GATEWAY)
#define FIRST_LONG 256 /* the code of the first row in getopt_long() */
#define NO_OPTION  1   /* its code for any other word */

enum kind { FLAG, TEXT, DIRECTORY, ID, LIST, VERSION, HELP };

#define IN(field) offsetof(struct options, field)

static const struct row {
	const char *name;
	unsigned programs;
	enum kind kind;
	size_t offset; /* of its value in struct options */
} rows[] = {
	{"config", BOTH, TEXT, IN(config)},
	{"id", BOTH, ID, IN(id)},
	{"data-dir", BOTH, DIRECTORY, IN(data_dir)},
	{"log-dir", BOTH, DIRECTORY, IN(log_dir)},
	{"check", PROGRAM_PEER, FLAG, IN(check)},
	{"dev", PROGRAM_GATEWAY, FLAG, IN(dev)},
	{"http", BOTH, TEXT, IN(http)},
	{"network", PROGRAM_GATEWAY, LIST, IN(network)},
	{"loopback", PROGRAM_GATEWAY, FLAG, IN(loopback)},
	{"set", PROGRAM_GATEWAY, LIST, IN(set)},
	{"join", PROGRAM_PEER, LIST, IN(join)},
	{"listen", PROGRAM_PEER, TEXT, IN(listen)},
	{"cluster", PROGRAM_PEER, TEXT, IN(cluster)},
	{"secret-file", PROGRAM_PEER, TEXT, IN(secret_file)},
	{"new-voters", PROGRAM_PEER, FLAG, IN(new_voters)},
	{"accept-loss", PROGRAM_PEER, FLAG, IN(accept_loss)},
	{"restore", PROGRAM_PEER, TEXT, IN(restore)},
	{"enroll", PROGRAM_PEER, TEXT, IN(enroll)},
	{"pull-settings", PROGRAM_PEER, ID, IN(sync)},
	{"verbose", BOTH, FLAG, IN(verbose)},
	{"version", BOTH, VERSION, 0},
	{"help", BOTH, HELP, 0},
};

/* List the options of the program @p for getopt_long(). */
static void list_options(const struct program *p, struct option *to)
{
	for (size_t i = 0; i < JSL_COUNT(rows); i++) {
		enum kind kind = rows[i].kind;
		bool alone = kind == FLAG || kind == VERSION || kind == HELP;

		if ((rows[i].programs & p->which) != 0)
			*to++ = (struct option){
				.name = rows[i].name,
				.has_arg = alone ? no_argument : required_argument,
				.val = FIRST_LONG + (int)i,
			};
	}
}

int options_wrong(const struct program *p, const char *fmt, ...)
{
	char text[MESSAGE_MAX];
	va_list ap;

	va_start(ap, fmt);
	vsnprintf(text, sizeof(text), fmt, ap);
	va_end(ap);
	jsl_utf8_mask_controls(text);
	fprintf(stderr, "%s: %s (see --help)\n", p->name, text);
	return 2;
}

static int refuse_unknown(const struct program *p, const struct option *options,
			  const char *word)
{
	struct jsl_nearest nearest = {0};
	char name[MESSAGE_MAX];

	/* The value may be a secret. */
	snprintf(name, sizeof(name), "%.*s", (int)strcspn(word, "="), word);
	nearest.word = name + strspn(name, "-");
	for (; options->name != NULL; options++)
		jsl_nearest_offer(&nearest, options->name);
	if (nearest.name == NULL)
		return options_wrong(p, "unknown option '%s'", name);
	if (nearest.word == name + strlen("--") &&
	    strcmp(nearest.word, nearest.name) == 0)
		return options_wrong(p, "%s takes no value", name);
	return options_wrong(p, "unknown option '%s'; did you mean --%s?", name,
			     nearest.name);
}

static int read_id(const char *text, uint64_t *ret_id)
{
	char *end;
	unsigned long long id;

	errno = 0;
	id = strtoull(text, &end, 10);
	if (errno != 0 || end == text || *end != '\0' || *text == '-' || *text == '+' ||
	    id == 0 || id == UINT64_MAX)
		return -EINVAL;
	*ret_id = id;
	return 0;
}

/* Returns like options_parse(). */
static int append(const struct program *p, const struct row *row,
		  struct options_list *list)
{
	if (list->n == OPTIONS_LIST_MAX)
		return options_wrong(p, "--%s '%s' is too many: at most %d are allowed",
				     row->name, optarg, OPTIONS_LIST_MAX);
	list->items[list->n++] = optarg;
	return -1;
}

/* Returns like options_parse(). */
static int take(const struct program *p, const struct row *row, struct options *o)
{
	void *field = (char *)o + row->offset;

	if (row->kind == DIRECTORY && *optarg == '\0')
		return options_wrong(p, "--%s '': must be the path of a directory",
				     row->name);
	switch (row->kind) {
	case FLAG: *(bool *)field = true; break;
	case TEXT:
	case DIRECTORY: *(const char **)field = optarg; break;
	case ID:
		if (read_id(optarg, field) < 0)
			return options_wrong(
				p, "--%s '%s': must be a whole number from 1 to 2^64-2",
				row->name, optarg);
		break;
	case LIST: return append(p, row, field);
	case VERSION: printf("%s %s\n", p->name, jsl_version()); return 0;
	case HELP: fputs(p->help, stdout); return 0;
	}
	return -1;
}

int options_parse(const struct program *p, int argc, char **argv, struct options *ret_o)
{
	struct option options[JSL_COUNT(rows) + 1] = {{0}};
	const char *stray = NULL;
	struct options o = {0};
	int r = -1;

	list_options(p, options);
	while (r < 0) {
		/* With "-", getopt_long() keeps the order, so this is the word that it
		 * reads. */
		const char *word = argv[optind];
		int code = getopt_long(argc, argv, "-:v", options, NULL);

		if (code == -1)
			break;
		if (code == ':')
			r = options_wrong(p, "a value is missing after '%s'", word);
		else if (code == '?')
			r = refuse_unknown(p, options, word);
		else if (code == 'v')
			o.verbose = true;
		else if (code != NO_OPTION)
			r = take(p, &rows[code - FIRST_LONG], &o);
		else if (stray == NULL)
			stray = word;
	}
	if (r < 0 && (stray != NULL || optind < argc))
		r = options_wrong(p, "unexpected argument '%s'",
				  stray != NULL ? stray : argv[optind]);
	if (r < 0)
		*ret_o = o;
	return r;
}

const char *options_state_dir(char *buf, size_t size)
{
	const char *state = getenv("STATE_DIRECTORY"), *home = getenv("HOME");

	if (state != NULL && state[0] == '/')
		snprintf(buf, size, "%.*s", (int)strcspn(state, ":"), state);
	else if (geteuid() == 0)
		snprintf(buf, size, "/var/lib/jsl");
	else
		snprintf(buf, size, "%s/.local/state/jsl", home != NULL ? home : "/tmp");
	return buf;
}
