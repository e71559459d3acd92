/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The modules of a build; see modules.h. An archive does not always show which modules it
 * uses, because libraries can be renamed, merged or deployed beside it. So the
 * dependencies in the POMs count too.
 */

#include "config.h"

#include <string.h>
#include <sys/stat.h>

#include "app/client/base/file.h"
#include "app/client/base/print.h"
#include "app/client/input/walk.h"
#include "app/client/input/xml.h"
#include "app/client/project/inventory.h"
#include "app/client/project/modules.h"
#include "app/client/project/outputs.h"
#include "base/cleanup.h"

#define POM_MAX (4u << 20) /* bytes */

/* The text (given) of the pom.xml in @dir, or NULL. */
static char *read_pom(const char *dir)
{
	jsl_autofree char *pom = client_format("%s/pom.xml", dir);
	char *text = NULL;
	struct stat st;
	size_t len;

	if (stat(pom, &st) == 0 && S_ISREG(st.st_mode))
		(void)jsl_file_load(pom, POM_MAX, &text, &len);
	return text;
}

json_t *client_modules_listed(const char *dir)
{
	jsl_autofree char *text = read_pom(dir);
	json_t *modules = json_object();

	for (char *at = text; at != NULL && (at = strstr(at, "<module>")) != NULL; at++) {
		jsl_autofree char *path = NULL;
		jsl_autofree char *real = NULL;
		char name[256] = ".";

		(void)sscanf(at, "<module> %255[^<\r\n]", name);
		path = client_format("%s/%s", dir, name);
		real = realpath(path, NULL);
		if (real != NULL && !client_is_directory(real))
			*strrchr(real, '/') = '\0'; /* a module may name its POM */
		if (real != NULL)
			json_object_set_new_nocheck(modules, real, json_true());
	}
	return modules;
}

/* Adds the real path @dir and its modules to @all, each with its parsed POM or null. */
static void add_module(json_t *all, const char *top, const char *dir)
{
	jsl_autofree char *text = read_pom(dir);
	json_auto_t *listed = client_modules_listed(dir);
	json_t *pom, *unused;
	const char *module;

	if (json_object_get(all, dir) != NULL || !client_is_below(top, dir))
		return;
	pom = text != NULL ? client_xml_parse(NULL, text) : NULL;
	json_object_set_new_nocheck(all, dir, pom != NULL ? pom : json_null());
	json_object_foreach(listed, module, unused)
	{
		add_module(all, top, module);
	}
}

static bool depends_on(const json_t *pom, const json_t *other)
{
	const json_t *list = client_xml_list(pom, "project/dependencies/dependency");

	for (size_t i = 0; i < json_array_size(list); i++) {
		const json_t *d = json_array_get(list, i);

		if (strcmp(client_xml_text(d, "scope", ""), "test") != 0 &&
		    strcmp(client_xml_text(d, "artifactId", "?"),
			   client_xml_text(other, "project/artifactId", "")) == 0)
			return true;
	}
	return false;
}

static void use(json_t *used, json_t *all, const char *dir)
{
	const char *other;
	json_t *pom;

	if (json_object_get(used, dir) != NULL)
		return;
	json_object_set_new_nocheck(used, dir, json_true());
	json_object_foreach(all, other, pom)
	{
		if (depends_on(json_object_get(all, dir), pom))
			use(used, all, other);
	}
}

static bool contains_module(const struct client_inventory *inventory, const char *module)
{
	jsl_autofree char *dir = client_format("%s/", module);
	client_autoglob glob_t jars =
		client_find_beside(dir, "{target,build/libs}/*.jar");

	for (size_t i = 0; i < jars.gl_pathc; i++)
		if (client_inventory_has(inventory, jars.gl_pathv[i]))
			return true;
	return false;
}

json_t *client_modules_used(const char *top, const char *built)
{
	jsl_autofree char *root = client_format("%s/", top);
	jsl_autofree char *archive = realpath(built, NULL);
	client_autoglob glob_t found = client_find_beside(root, "{*,*/*,*/*/*}/src/main");
	client_autoinventory struct client_inventory inventory =
		client_inventory_read(built);
	json_auto_t *all = json_object();
	json_t *used = json_object(), *pom;
	const char *dir;

	add_module(all, top, top);
	for (size_t i = 0; i < found.gl_pathc; i++) {
		found.gl_pathv[i][strlen(found.gl_pathv[i]) - strlen("/src/main")] = '\0';
		add_module(all, top, found.gl_pathv[i]);
	}
	json_object_foreach(all, dir, pom)
	{
		if ((archive != NULL && client_is_below(dir, archive)) ||
		    contains_module(&inventory, dir))
			use(used, all, dir);
	}
	return used;
}
