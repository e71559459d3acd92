/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * A Gradle script is a program in Groovy or Kotlin, so it cannot be read exactly. Each of
 * its words counts as something that the build uses, except in comments and in lines that
 * do not add to the application. An accessor such as libs.spring.web stands for the words
 * of that entry in the version catalog.
 */

#include "config.h"

#include <string.h>

#include "app/client/base/file.h"
#include "app/client/base/print.h"
#include "app/client/init/gradle.h"
#include "app/client/init/properties.h"
#include "app/client/init/source.h"
#include "base/cleanup.h"
#include "base/util.h"

#define SEPARATORS " \t\n\"'`:;,=()[]{}<>"
#define IGNORED_LINES                                                        \
	"test* *TestImplementation* developmentOnly* compileOnly* exclude* " \
	"*apply?false*"

/* The accessor (given) for an @alias in a @table of the catalog. */
static char *accessor_of(const char *table, const char *alias)
{
	char *accessor = strcmp(table, "libraries") == 0
				 ? client_format("libs.%s", alias)
				 : client_format("libs.%s.%s", table, alias);

	for (char *at = accessor; (at = strpbrk(at, "-_")) != NULL;)
		*at = '.';
	return accessor;
}

static void add_words(json_t *uses, char *line, bool are_aliases)
{
	const char *word;

	while ((word = strtok_r(line, SEPARATORS, &line)) != NULL) {
		jsl_autofree char *accessor = accessor_of("libraries", word);

		json_object_set_new(uses, are_aliases ? accessor : word, json_true());
	}
}

/* Add the words of the entries in the table @wanted that the build uses. */
static void add_catalog_table(json_t *uses, const char *catalog, const char *wanted)
{
	jsl_autofree char *copy = client_format("%s", catalog);
	bool in_table = false, is_used = false;

	for (char *rest = copy; rest != NULL;) {
		char *line = strsep(&rest, "\n");

		line += strspn(line, " \t\"");
		line[strcspn(line, "#")] = '\0';
		if (*line == '[') {
			in_table = strstr(line, wanted) != NULL;
			is_used = false;
		} else if (in_table && strchr(line, '=') != NULL) {
			jsl_autofree char *accessor =
				accessor_of(wanted, strsep(&line, " \t\"=."));

			is_used = json_object_get(uses, accessor) != NULL;
		}
		if (is_used)
			add_words(uses, line, strcmp(wanted, "bundles") == 0);
	}
}

void client_gradle_parse(struct client_build *b, const char *script, const char *catalog)
{
	jsl_autofree char *copy = client_format("%s", script);

	client_source_strip_comments(copy);
	for (char *rest = copy; rest != NULL;) {
		char *line = strsep(&rest, "\n;{");

		if (!client_matches(line + strspn(line, " \t"), IGNORED_LINES))
			add_words(b->uses, line, false);
	}
	add_catalog_table(b->uses, catalog, "bundles");
	add_catalog_table(b->uses, catalog, "libraries");
	add_catalog_table(b->uses, catalog, "plugins");
}

static void read_settings(struct client_build *b, const char *path)
{
	jsl_autofree char *script = client_source_read(path);
	const char *assignment;
	char name[128];

	if (script == NULL)
		return;
	client_source_strip_comments(script);
	assignment = strstr(script, "rootProject.name");
	if (b->name == NULL && assignment != NULL &&
	    sscanf(assignment, "rootProject.name = %*[\"']%127[^\"'$]", name) == 1)
		b->name = client_format("%s", name);
	b->is_aggregator =
		strstr(script, "include") != NULL && !client_is_directory("src/main");
}

static char *bundle_of(const struct client_build *b)
{
	bool is_renamed = client_build_uses(b, "archiveClassifier* archiveFileName*");

	if (client_build_uses(b, "*.shadow"))
		return client_format("build/libs/*%s.jar", is_renamed ? "" : "-all");
	return client_build_uses(b, "Zip") ? client_format("build/distributions/*.zip")
					   : NULL;
}

/* The path (given) of a @file that a module shares with its root project; or NULL. */
static char *find_above(const char *file)
{
	static const char *const dirs[] = {".", "..", "../.."};

	for (size_t i = 0; i < JSL_COUNT(dirs); i++) {
		jsl_autofree char *path = client_format("%s/%s", dirs[i], file);

		if (access(path, F_OK) == 0)
			return jsl_steal(&path);
	}
	return NULL;
}

void client_gradle_read(struct client_build *b, const char *script)
{
	jsl_autofree char *wrapper = find_above("gradlew");
	jsl_autofree char *path = find_above("gradle/libs.versions.toml");
	jsl_autofree char *catalog = path != NULL ? client_source_read(path) : NULL;
	jsl_autofree char *properties = client_source_read("gradle.properties");

	client_gradle_parse(b, script, catalog != NULL ? catalog : "");
	if (properties != NULL)
		client_properties_parse(b->properties, properties);
	read_settings(b, "settings.gradle");
	read_settings(b, "settings.gradle.kts");
	b->output = "build";
	b->command = client_format("%s build%s", wrapper != NULL ? wrapper : "gradle",
				   client_build_uses(b, "buildZip") ? " buildZip" : "");
	b->archive = client_format("build/libs/*.%s",
				   client_build_uses(b, "war") ? "war" : "jar");
	b->bundle = bundle_of(b);
}
