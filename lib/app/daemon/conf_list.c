/* SPDX-License-Identifier: BSD-2-Clause */
/* Lists the settings of a file in the form that conf_apply.c takes. */

#include "config.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "app/daemon/conf_int.h"
#include "base/cleanup.h"

static void write_quoted(FILE *out, const char *text)
{
	fputc('"', out);
	for (; *text != '\0'; text++) {
		if (*text == '"' || *text == '\\')
			fputc('\\', out);
		fputc(*text, out);
	}
	fputc('"', out);
}

/* Returns *@text (given), or NULL without memory. */
static char *finish(FILE *out, char **text)
{
	if (fclose(out) != 0)
		free(jsl_steal(text));
	return *text;
}

char *jsl_conf_quote(const char *text)
{
	char *quoted = NULL;
	size_t len;
	FILE *out = open_memstream(&quoted, &len);

	if (out == NULL)
		return NULL;
	write_quoted(out, text);
	return finish(out, &quoted);
}

static void write_section(FILE *out, const struct jsl_conf__items *items, size_t at)
{
	const struct jsl_conf__item *section = &items->list[at];
	const char *before_title = section->parent != JSL_CONF__ROOT ? "." : " ";

	if (section->parent != JSL_CONF__ROOT)
		write_section(out, items, section->parent);
	fprintf(out, "%s%s%s.", section->name, *section->text != '\0' ? before_title : "",
		section->text);
}

/* A list of one value needs no braces, so both spellings give the same text. */
static char *setting_of(const struct jsl_conf__items *items,
			const struct jsl_conf__item *key)
{
	bool has_braces = key->list && key->n_values != 1;
	const char *value = key->text;
	char *text = NULL;
	size_t len;
	FILE *out = open_memstream(&text, &len);

	if (out == NULL)
		return NULL;
	write_section(out, items, key->parent);
	fprintf(out, "%s=%s", key->name, has_braces ? "{" : "");
	for (size_t i = 0; i < (key->list ? key->n_values : 1); i++) {
		fputs(i > 0 ? ", " : "", out);
		write_quoted(out, value);
		value += strlen(value) + 1;
	}
	fputs(has_braces ? "}" : "", out);
	return finish(out, &text);
}

int jsl_conf_each(const struct jsl_conf *conf, jsl_conf_setting_fn fn, void *arg)
{
	const struct jsl_conf__items *items = conf->items;
	int r = 0;

	for (size_t i = 0; r == 0 && items != NULL && i < items->n; i++) {
		jsl_autofree char *setting = NULL;

		if (items->list[i].section)
			continue;
		setting = setting_of(items, &items->list[i]);
		r = setting != NULL ? fn(arg, setting) : -ENOMEM;
	}
	return r;
}
