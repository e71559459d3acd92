/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Reads a hostile case; see hostile_case.h.
 */

#include "config.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "app/client/hostile_case.h"
#include "base/util.h"

/* @word is NAME=NUMBER. */
static const char *set_limit(struct jsl_limits *l, char *word)
{
	uint32_t *limit = jsl_limits_field(l, strsep(&word, "="));

	if (limit == NULL || word == NULL)
		return "no such limit";
	*limit = (uint32_t)strtoul(word, NULL, 10);
	return NULL;
}

static const char *read_head_line(struct hostile_case *c, char *line)
{
	const struct {
		const char *key;
		char *value;
		size_t size;
	} keys[] = {
		{"// status: ", c->status, sizeof(c->status)},
		{"// message: ", c->message, sizeof(c->message)},
		{"// output: ", c->output, sizeof(c->output)},
	};
	static const char limits[] = "// limits: ";
	const char *wrong = NULL;
	char *save = NULL;

	line[strcspn(line, "\n")] = '\0';
	for (size_t i = 0; i < JSL_COUNT(keys); i++) {
		size_t len = strlen(keys[i].key);

		if (strncmp(line, keys[i].key, len) == 0)
			snprintf(keys[i].value, keys[i].size, "%s", line + len);
	}
	if (strncmp(line, limits, sizeof(limits) - 1) != 0)
		return NULL;
	for (char *word = strtok_r(line + sizeof(limits) - 1, " ", &save);
	     word != NULL && wrong == NULL; word = strtok_r(NULL, " ", &save))
		wrong = set_limit(&c->limits, word);
	return wrong;
}

/** Write @text (of @len) @times times. %d becomes the number of the repetition. */
static void repeat(FILE *out, const char *text, size_t len, unsigned long times)
{
	for (unsigned long n = 0; n < times; n++)
		for (size_t i = 0; i < len; i++)
			if (text[i] == '%' && i + 1 < len && text[i + 1] == 'd') {
				fprintf(out, "%lu", n);
				i++;
			} else {
				putc(text[i], out);
			}
}

static const char *expand(FILE *out, const char *text)
{
	const char *at, *end;

	while ((at = strstr(text, "@@")) != NULL) {
		char *rest;
		unsigned long n =
			strtoul(at + 2 + (at[2] == 'x'), &rest, at[2] == 'x' ? 16 : 10);

		fwrite(text, 1, (size_t)(at - text), out);
		end = strstr(rest, "@@");
		if (end == NULL)
			return "@@ without an end";
		if (at[2] == 'x')
			putc((int)n, out);
		else
			repeat(out, rest + 1, (size_t)(end - rest - 1), n);
		text = end + 2;
	}
	fputs(text, out);
	return NULL;
}

static const char *read_case(struct hostile_case *c, FILE *in)
{
	static char text[1 << 16];
	const char *wrong = NULL;
	FILE *out;
	size_t n;

	while (wrong == NULL && fgets(text, sizeof(text), in) != NULL && text[0] != '\n')
		wrong = read_head_line(c, text);
	if (wrong == NULL && c->status[0] == '\0')
		wrong = "no status";
	if (wrong != NULL)
		return wrong;
	if (ferror(in))
		return "cannot be read";
	n = feof(in) ? 0 : fread(text, 1, sizeof(text) - 1, in);
	text[n] = '\0';
	out = open_memstream(&c->source, &c->len);
	if (out == NULL)
		return "out of memory";
	wrong = expand(out, text);
	return fclose(out) != 0 ? "out of memory" : wrong;
}

const char *hostile_case_init(struct hostile_case *c, const char *path)
{
	const char *name = basename(path), *wrong;
	FILE *in = fopen(path, "re");

	memset(c, 0, sizeof(*c));
	snprintf(c->name, sizeof(c->name), "%.*s", (int)strcspn(name, "."), name);
	if (in == NULL)
		return "cannot be read";
	wrong = read_case(c, in);
	fclose(in);
	return wrong;
}

void hostile_case_deinit(struct hostile_case *c)
{
	free(c->source);
}
