/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Finds the differences between two configuration files. It compares what the files say,
 * because options of the command line may have changed the structs since they were
 * loaded.
 */

#include "config.h"

#include <stdio.h>
#include <string.h>

#include "app/daemon/conf_int.h"

enum { NAME_SIZE = 256 };

static bool has_same_value(const struct jsl_conf__item *a, const struct jsl_conf__item *b)
{
	size_t n = a->list ? a->n_values : 1, at = 0;

	if (n != (b->list ? b->n_values : 1))
		return false;
	for (size_t i = 0; i < n; i++) {
		if (strcmp(a->text + at, b->text + at) != 0)
			return false;
		at += strlen(a->text + at) + 1;
	}
	return true;
}

/** Returns the index in @to of the item @i of @from, or JSL_CONF__ROOT if it has none. */
static size_t counterpart(const struct jsl_conf__items *from, size_t i,
			  const struct jsl_conf__items *to)
{
	const struct jsl_conf__item *item = &from->list[i];
	size_t parent = item->parent;

	if (parent != JSL_CONF__ROOT) {
		parent = counterpart(from, parent, to);
		if (parent == JSL_CONF__ROOT)
			return JSL_CONF__ROOT;
	}
	return jsl_conf__find(to, parent, item->name, item->section ? item->text : NULL);
}

static void report(const struct jsl_conf__items *items, const struct jsl_conf__item *key,
		   jsl_conf_change_fn changed, void *arg)
{
	const struct jsl_conf__item *section = &items->list[key->parent];
	char name[NAME_SIZE];

	snprintf(name, sizeof(name), "%s%s%s { %s }", section->name,
		 section->text[0] != '\0' ? " " : "", section->text, key->name);
	changed(arg, name);
}

void jsl_conf_compare(const struct jsl_conf *before, const struct jsl_conf *after,
		      jsl_conf_change_fn changed, void *arg)
{
	const struct jsl_conf__items *a = before->items, *b = after->items;

	for (size_t i = 0; i < a->n; i++)
		if (!a->list[i].section && counterpart(a, i, b) == JSL_CONF__ROOT)
			report(a, &a->list[i], changed, arg);
	for (size_t i = 0; i < b->n; i++) {
		const struct jsl_conf__item *item = &b->list[i];
		size_t old = counterpart(b, i, a);

		if (!item->section &&
		    (old == JSL_CONF__ROOT || !has_same_value(&a->list[old], item)))
			report(b, item, changed, arg);
	}
}
