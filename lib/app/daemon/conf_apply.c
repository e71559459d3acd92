/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Applies settings from a command line. They are rewritten in the syntax of the file, so
 * that they pass the same parser and the same checks:
 *
 *	runner.slots=2                  runner { slots = "2"
 *	runner.jdk.25.home=/opt/25               jdk 25 { home = "/opt/25" } }
 */

#include "config.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "app/daemon/conf_int.h"
#include "base/cleanup.h"

#define NAME_CHARACTERS \
	"abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._+-"
#define JDK_PREFIX "runner.jdk."

struct settings {
	const char *const *of;
	size_t n;
};

/* The length of the sections before the key of @setting, with their last dot. */
static size_t prefix_len(const char *setting)
{
	const char *dot = memrchr(setting, '.', strcspn(setting, "="));

	return dot != NULL ? (size_t)(dot - setting) + 1 : 0;
}

static bool is_of_jdk(const char *setting)
{
	return strncmp(setting, JDK_PREFIX, strlen(JDK_PREFIX)) == 0 &&
	       prefix_len(setting) > strlen(JDK_PREFIX);
}

bool jsl_conf_is_setting(const char *text)
{
	size_t len = strcspn(text, "="), prefix = prefix_len(text);

	return text[len] == '=' && prefix >= 2 && prefix < len &&
	       (prefix == strcspn(text, ".") + 1 || is_of_jdk(text));
}

static int check_form(const char *setting, struct jsl_conf__error *err)
{
	if (setting[strspn(setting, NAME_CHARACTERS)] != '=' ||
	    !jsl_conf_is_setting(setting))
		return jsl_conf__fail(err, 0,
				      "'%.80s' must be SECTION.KEY=VALUE, such as "
				      "functions.max-heap-mb=4096",
				      setting);
	return 0;
}

/* True if no later setting begins with the same @len bytes as the setting @i. */
static bool is_last(const struct settings *all, size_t i, size_t len)
{
	for (size_t k = i + 1; k < all->n; k++)
		if (strncmp(all->of[k], all->of[i], len) == 0)
			return false;
	return true;
}

/* The name of a JDK may have dots, so one prefix may continue another. */
static bool is_last_of_jdk(const struct settings *all, size_t i)
{
	size_t len = prefix_len(all->of[i]);

	for (size_t k = i + 1; k < all->n; k++)
		if (prefix_len(all->of[k]) == len &&
		    strncmp(all->of[k], all->of[i], len) == 0)
			return false;
	return true;
}

/* A list in braces and a string in quotes already have the syntax of the file. */
static void write_key(FILE *out, const char *key)
{
	const char *value = strchr(key, '=') + 1;
	const char *quote = value[0] == '{' || value[0] == '"' ? "" : "\"";

	fprintf(out, "\t%.*s = %s%s%s\n", (int)(value - key) - 1, key, quote, value,
		quote);
}

/* Writes the section that the first @len bytes of @prefix name. The last value counts. */
static void write_section(FILE *out, const struct settings *all, const char *prefix,
			  size_t len)
{
	fputs(" {\n", out);
	for (size_t i = 0; i < all->n; i++) {
		const char *setting = all->of[i];
		size_t own_len = prefix_len(setting);

		if (strncmp(setting, prefix, len) != 0)
			continue;
		if (own_len == len && is_last(all, i, strcspn(setting, "=") + 1)) {
			write_key(out, setting + len);
		} else if (own_len > len && len < strlen(JDK_PREFIX) &&
			   is_last_of_jdk(all, i)) {
			fprintf(out, "\tjdk \"%.*s\"",
				(int)(own_len - strlen(JDK_PREFIX) - 1),
				setting + strlen(JDK_PREFIX));
			write_section(out, all, setting, own_len);
		}
	}
	fputs("}\n", out);
}

int jsl_conf_render(const char *const *settings, size_t n, char **ret_text,
		    size_t *ret_len)
{
	const struct settings *all = &(struct settings){settings, n};
	FILE *out = open_memstream(ret_text, ret_len);

	if (out == NULL)
		return -ENOMEM;
	for (size_t i = 0; i < all->n; i++) {
		const char *setting = all->of[i];
		size_t len = strcspn(setting, ".");

		if (!is_last(all, i, len + 1))
			continue;
		fprintf(out, "%.*s%s", (int)len, setting,
			strncmp(setting, "gateway.", len + 1) == 0 ? " 1" : "");
		write_section(out, all, setting, len + 1);
	}
	return fclose(out) == 0 ? 0 : -ENOMEM;
}

int jsl_conf_apply(struct jsl_conf *conf, const char *const *settings, size_t n,
		   char *errmsg, size_t errmsg_size)
{
	struct jsl_conf__error err = {.path = "--set",
				      .text = errmsg,
				      .size = errmsg_size,
				      .hides_lines = true};
	struct jsl_conf__items items = {0};
	jsl_autofree char *text = NULL;
	size_t len = 0;
	int r = 0;

	for (size_t i = 0; r == 0 && i < n; i++)
		r = check_form(settings[i], &err);
	if (r == 0)
		r = jsl_conf_render(settings, n, &text, &len);
	if (r == 0)
		r = jsl_conf__parse(text, len, &items, &err);
	if (r == 0)
		r = jsl_conf__take_settings(conf, &items, &err);
	if (r == 0)
		r = jsl_conf_set_nodes_aside(conf);
	if (r == -ENOMEM)
		jsl_conf__fail(&err, 0, "out of memory");
	jsl_conf__items_deinit(&items);
	return r;
}
