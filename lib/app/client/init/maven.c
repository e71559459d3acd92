/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Reads pom.xml, and its parent POMs if they are part of the same source tree. Test
 * dependencies, managed dependencies and profiles that are not active by default do not
 * count, because they are not part of what "mvn package" builds.
 */

#include "config.h"

#include <libgen.h>
#include <string.h>

#include "app/client/base/file.h"
#include "app/client/base/print.h"
#include "app/client/init/maven.h"
#include "app/client/init/properties.h"
#include "app/client/init/source.h"
#include "app/client/input/xml.h"
#include "base/cleanup.h"

#define PARENTS_MAX    8
#define EXPANSIONS_MAX 16 /* of properties in one value */
#define FINAL_NAME     "${project.build.finalName}"

static bool has_text(const json_t *element, const char *path, const char *text)
{
	return strcmp(client_xml_text(element, path, ""), text) == 0;
}

static json_t *first(const json_t *element, const char *path)
{
	return json_array_get(client_xml_list(element, path), 0);
}

/* The value in @b->declared is the configuration of a plugin, including its executions.
 */
static void add_uses(struct client_build *b, const json_t *list)
{
	for (size_t i = 0; i < json_array_size(list); i++) {
		const json_t *item = json_array_get(list, i);
		const char *name = client_xml_text(item, "artifactId", "");
		json_t *configuration;

		if (has_text(item, "scope", "test"))
			continue;
		configuration = json_object();
		json_object_update(configuration, json_object_get(b->declared, name));
		json_object_update(configuration, first(item, "configuration"));
		json_object_update(configuration,
				   first(item, "executions/execution/configuration"));
		json_object_set_new(b->declared, name, configuration);
	}
}

/* @section is a project or a profile. */
static void add_section(struct client_build *b, const json_t *section)
{
	const char *final_name = client_xml_text(section, "build/finalName", NULL), *key;
	json_t *properties = first(section, "properties"), *value;

	json_object_foreach(properties, key, value)
	{
		client_property_set(b->properties, key,
				    client_xml_text(properties, key, ""));
	}
	if (final_name != NULL)
		client_property_set(b->properties, "project.build.finalName", final_name);
	add_uses(b, client_xml_list(section, "parent"));
	add_uses(b, client_xml_list(section, "dependencies/dependency"));
	add_uses(b, client_xml_list(section, "build/plugins/plugin"));
}

static char *parent_path(const json_t *project, const char *path)
{
	const char *relative = client_xml_text(project, "parent/relativePath", "..");
	jsl_autofree char *copy = client_format("%s", path);

	if (first(project, "parent") == NULL || *relative == '\0')
		return NULL;
	return client_format("%s/%s%s", dirname(copy), relative,
			     client_ends_with(relative, ".xml") ? "" : "/pom.xml");
}

static void add_project(struct client_build *b, const json_t *project, const char *path,
			unsigned depth)
{
	jsl_autofree char *above =
		depth < PARENTS_MAX ? parent_path(project, path) : NULL;
	jsl_autofree char *text = above != NULL ? client_source_read(above) : NULL;
	json_auto_t *parent = text != NULL ? client_xml_parse(above, text) : NULL;
	const json_t *profiles = client_xml_list(project, "profiles/profile");

	if (parent != NULL && has_text(parent, "project/artifactId",
				       client_xml_text(project, "parent/artifactId", "")))
		add_project(b, first(parent, "project"), above, depth + 1);
	add_section(b, project);
	for (size_t i = 0; i < json_array_size(profiles); i++)
		if (has_text(json_array_get(profiles, i), "activation/activeByDefault",
			     "true"))
			add_section(b, json_array_get(profiles, i));
}

/* A version must not enter a path, which would then keep naming an old file. */
static const char *value_in_path(const struct client_build *b, const char *key)
{
	const char *value = client_property(b->properties, key, "*");

	if (client_matches(key, "*[vV]ersion* revision changelist sha1") ||
	    client_matches(value, "[0-9]*"))
		return "*";
	return value;
}

/* Replace the properties in @text (taken). The result is given. */
static char *expand(const struct client_build *b, char *text)
{
	for (unsigned i = 0; i < EXPANSIONS_MAX; i++) {
		char *start = strstr(text, "${"), *expanded;
		char *end = start != NULL ? strchr(start, '}') : NULL;

		if (end == NULL)
			break;
		*start = *end = '\0';
		expanded = client_format("%s%s%s", text, value_in_path(b, start + 2),
					 end + 1);
		free(text);
		text = expanded;
	}
	for (char *stars; (stars = strstr(text, "**")) != NULL;)
		memmove(stars, stars + 1, strlen(stars));
	return text;
}

/* The path (given) of the file that a plugin with this @configuration writes. */
static char *output_of(const struct client_build *b, const json_t *configuration,
		       const char *classifier, const char *type)
{
	return expand(
		b, client_format("target/%s%s%s.%s",
				 client_xml_text(configuration, "finalName", FINAL_NAME),
				 *classifier != '\0' ? "-" : "", classifier, type));
}

static char *shaded_jar(const struct client_build *b, const json_t *shade)
{
	const char *file = client_xml_text(shade, "outputFile", NULL);

	if (file != NULL)
		return expand(b, client_format("%s", file));
	if (!has_text(shade, "shadedArtifactAttached", "true") ||
	    first(shade, "finalName") != NULL)
		return output_of(b, shade, "", "jar");
	return expand(b, client_format("target/*-%s.jar",
				       client_xml_text(shade, "shadedClassifierName",
						       "shaded")));
}

static char *bundle_of(const struct client_build *b)
{
	const json_t *shade = json_object_get(b->declared, "maven-shade-plugin");
	const json_t *assembly = json_object_get(b->declared, "maven-assembly-plugin");
	const char *id = "jar-with-dependencies";

	if (shade != NULL || client_build_declares(b, "micronaut-parent"))
		return shaded_jar(b, shade);
	if (has_text(assembly, "descriptorRefs/descriptorRef", id))
		return output_of(
			b, assembly,
			has_text(assembly, "appendAssemblyId", "false") ? "" : id, "jar");
	return assembly != NULL ? client_format("target/*.zip") : NULL;
}

int client_maven_read(struct client_build *b, const char *text)
{
	json_auto_t *document = client_xml_parse(b->file, text);
	const json_t *project = first(document, "project"), *boot;
	const char *name = client_xml_text(project, "artifactId", "");

	if (document == NULL)
		return CLIENT_EXIT_USAGE;
	client_property_set(b->properties, "project.artifactId", name);
	client_property_set(b->properties, "project.basedir", ".");
	client_property_set(b->properties, "project.build.directory", "target");
	client_property_set(b->properties, "project.build.finalName",
			    "${project.artifactId}-*");
	add_project(b, project, b->file, 0);
	boot = json_object_get(b->declared, "spring-boot-maven-plugin");
	b->output = "target/";
	if (*name != '\0')
		b->name = expand(b, client_format("%s", name));
	b->archive = output_of(b, NULL, client_xml_text(boot, "classifier", ""),
			       has_text(project, "packaging", "war") ? "war" : "jar");
	b->bundle = bundle_of(b);
	b->is_bundle = client_build_declares(b, "maven-shade-plugin micronaut-parent");
	b->is_aggregator = has_text(project, "packaging", "pom");
	return 0;
}
