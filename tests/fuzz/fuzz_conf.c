/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Reads the input as a configuration file. Its sections and keys are written in one
 * form and read again, which must give the same ones. A refusal must be one line that
 * begins with the file and the line number. A valid file must also keep its meaning as a
 * list of settings, which is the form in which machines share it.
 */

#include "config.h"

#include <stdio.h>
#include <string.h>

#include "fuzz.h"
#include "app/daemon/conf_int.h"
#include "base/cleanup.h"

static void write_string(FILE *f, const char *text)
{
	fputc('"', f);
	for (; *text != '\0'; text++) {
		if (*text == '"' || *text == '\\')
			fputc('\\', f);
		fputc(*text, f);
	}
	fputc('"', f);
}

static void write_list(FILE *f, const struct jsl_conf__item *item)
{
	const char *value = item->text;

	fputc('{', f);
	for (size_t i = 0; i < item->n_values; i++, value += strlen(value) + 1)
		write_string(f, value);
	fputc('}', f);
}

static void write_items(FILE *f, const struct jsl_conf__items *items, size_t parent)
{
	for (size_t i = parent + 1; i < items->n; i++) {
		const struct jsl_conf__item *item = &items->list[i];

		if (item->parent != parent)
			continue;
		write_string(f, item->name);
		if (!item->section)
			fputc('=', f);
		if (item->list)
			write_list(f, item);
		else if (!item->section || *item->text != '\0')
			write_string(f, item->text);
		if (!item->section)
			continue;
		fputc('{', f);
		write_items(f, items, i);
		fputc('}', f);
	}
}

static bool has_same_values(const struct jsl_conf__item *a,
			    const struct jsl_conf__item *b)
{
	const char *x = a->text, *y = b->text;
	bool same = a->list == b->list && a->n_values == b->n_values && strcmp(x, y) == 0;

	for (size_t i = 0; same && i < a->n_values; i++) {
		same = strcmp(x, y) == 0;
		x += strlen(x) + 1;
		y += strlen(y) + 1;
	}
	return same;
}

/* The items once more, from text that is written from them. */
static void check_round_trip(const struct jsl_conf__items *items)
{
	struct jsl_conf__error err = {0};
	struct jsl_conf__items again = {0};
	char *text;
	size_t len;
	FILE *f = open_memstream(&text, &len);

	MUST(f != NULL);
	write_items(f, items, JSL_CONF__ROOT);
	MUST(fclose(f) == 0);
	MUST(jsl_conf__parse(text, len, &again, &err) == 0);
	MUST(again.n == items->n);
	for (size_t i = 0; i < again.n; i++) {
		const struct jsl_conf__item *a = &items->list[i], *b = &again.list[i];

		MUST(a->parent == b->parent && a->section == b->section);
		MUST(strcmp(a->name, b->name) == 0 && has_same_values(a, b));
	}
	jsl_conf__items_deinit(&again);
	free(text);
}

struct settings {
	char **of;
	size_t n;
};

static int add_setting(void *arg, const char *setting)
{
	struct settings *all = arg;

	MUST(jsl_conf_is_setting(setting));
	all->of[all->n] = strdup(setting);
	MUST(all->of[all->n++] != NULL);
	return 0;
}

static int remove_setting(void *arg, const char *setting)
{
	struct settings *all = arg;
	size_t i = 0;

	while (i < all->n && strcmp(all->of[i], setting) != 0)
		i++;
	MUST(i < all->n);
	free(all->of[i]);
	all->of[i] = all->of[--all->n];
	return 0;
}

static void check_settings(struct jsl_conf__items *items)
{
	jsl_autofree char **list = calloc(items->n + 1, sizeof(*list));
	struct settings all = {.of = list};
	struct jsl_conf__error err = {0};
	struct jsl_conf__items again = {0};
	jsl_autofree char *text = NULL;
	size_t len;

	MUST(list != NULL);
	MUST(jsl_conf_each(&(struct jsl_conf){.items = items}, add_setting, &all) == 0);
	MUST(jsl_conf_render((const char *const *)list, all.n, &text, &len) == 0);
	MUST(jsl_conf__parse(text, len, &again, &err) == 0);
	MUST(jsl_conf_each(&(struct jsl_conf){.items = &again}, remove_setting, &all) ==
	     0);
	MUST(all.n == 0);
	jsl_conf__items_deinit(&again);
}

static void check_refusal(const char *errmsg)
{
	MUST(strncmp(errmsg, "conf:", 5) == 0);
	for (; *errmsg != '\0'; errmsg++)
		MUST((unsigned char)*errmsg >= 0x20);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	char errmsg[JSL_CONF_ERRMSG_MAX] = "";
	struct jsl_conf__error err = {
		.path = "conf", .text = errmsg, .size = sizeof(errmsg)};
	struct jsl_conf__items items = {0};
	struct jsl_conf *conf = jsl_conf_new();
	char *text = calloc(1, size + 1);
	int r;

	MUST(conf != NULL && text != NULL);
	if (size > 0)
		memcpy(text, data, size);
	r = jsl_conf__decode(&text, &size, &err);
	if (r == 0)
		r = jsl_conf__parse(text, size, &items, &err);
	if (r == 0) {
		check_round_trip(&items);
		r = jsl_conf__take(conf, &items, &err);
	}
	if (r < 0)
		check_refusal(errmsg);
	else
		check_settings(&items);
	jsl_conf__items_deinit(&items);
	jsl_conf_free(conf);
	free(text);
	return 0;
}
