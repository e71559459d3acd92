/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * A directory is a Maven or Gradle project, a parent of such projects, a folder of plain
 * sources, or empty. Lambda is tried before the web frameworks, because their Lambda
 * packages also have the dependencies of a server.
 */

#include "config.h"

#include <libgen.h>
#include <string.h>

#include "app/client/base/json.h"
#include "app/client/base/print.h"
#include "app/client/init/artifact.h"
#include "app/client/init/databases.h"
#include "app/client/init/detect.h"
#include "app/client/init/frameworks.h"
#include "app/client/init/gradle.h"
#include "app/client/init/lambda.h"
#include "app/client/init/maven.h"
#include "app/client/init/source.h"
#include "app/client/init/starter.h"
#include "app/client/input/directives.h"
#include "app/client/project/build_tool.h"
#include "app/project/file.h"
#include "app/client/project/outputs.h"
#include "app/client/project/stale.h"
#include "base/cleanup.h"

#define NO_CODE JSL_PROJECT_FILE " README* LICENSE* COPYING"
#define DATABASES                                                             \
	"postgresql mysql-connector-* mariadb-java-client mssql-jdbc ojdbc* " \
	"*-postgresql *-mysql *-mariadb *mongodb* *-redis* jedis"
#define WEB_LIBRARIES \
	"javalin* vertx-web spark-core helidon-webserver jetty-server undertow-*"
#define LISTED_MAX 20 /* modules in a message */

/* Returns whether there are any. */
static bool suggest_modules(void)
{
	client_autoglob glob_t found = client_find("{*,*/*}/" CLIENT_BUILD_FILES);

	if (found.gl_pathc > 0)
		client_complain(
			"this directory contains other projects or modules; run init in "
			"the one that builds the application:");
	for (size_t i = 0; i < found.gl_pathc && i < LISTED_MAX; i++)
		client_complain("  %s", dirname(found.gl_pathv[i]));
	return found.gl_pathc > 0;
}

static int refuse_unknown(const struct client_plan *p, const struct client_build *b)
{
	const char *name = client_string(p->fields, "name", "");
	jsl_autofree char *command = client_build_command(b->output, false);

	if (client_matches(b->archive, "*.war")) {
		client_complain(
			"%s builds a WAR that needs a servlet container; see \"Deploy a "
			"WAR file\" in the guide to servers and frameworks",
			b->file);
		return CLIENT_EXIT_USAGE;
	}
	client_complain("%s: found no Spring Boot, Quarkus, Micronaut or Lambda handler; "
			"say what to deploy, as in:",
			b->file);
	client_complain("  an HTTP server:  jsl-client init %s '%s' --server", name,
			b->archive);
	client_complain("  a handler:       jsl-client init --handler CLASS[::METHOD]");
	client_complain("  the source code: jsl-client init %s .", name);
	if (b->built == NULL)
		client_complain("if the project does use one of them, run %s and repeat "
				"init, which then inspects the jar",
				command);
	return CLIENT_EXIT_USAGE;
}

static int read_build(struct client_build *b, const char *file)
{
	jsl_autofree char *text = client_source_read(file);

	b->file = file;
	if (text == NULL) {
		client_complain("%s: init needs to read this file", file);
		return CLIENT_EXIT_USAGE;
	}
	if (strcmp(file, "pom.xml") == 0)
		return client_maven_read(b, text);
	client_gradle_read(b, text);
	return 0;
}

static int plan_framework(struct client_plan *p, struct client_build *b)
{
	if (client_build_contains(b, "quarkus-core"))
		return client_plan_quarkus(p, b);
	if (client_build_contains(b, "spring-boot"))
		return client_plan_spring(p, b);
	if (client_build_contains(b, "micronaut-context"))
		return client_plan_micronaut(p, b);
	if (client_build_declares(b, "quarkus-* io.quarkus"))
		return client_plan_quarkus(p, b);
	if (client_build_declares(b, "micronaut-parent micronaut-maven-plugin "
				     "micronaut-http-server-* io.micronaut.*application"))
		return client_plan_micronaut(p, b);
	if (client_build_declares(b, "spring-boot-* org.springframework.boot"))
		return client_plan_spring(p, b);
	return 0;
}

static void advise_on_network(struct client_plan *p, const struct client_build *b)
{
	if (client_build_uses(b, DATABASES) &&
	    json_object_get(p->chosen, "network") == NULL)
		client_plan_note(p, "to let it connect to its database, add \"network\": "
				    "[\"HOST:PORT\"]");
}

static void advise_on_build(struct client_plan *p, const struct client_build *b)
{
	const char *artifact = client_string(p->fields, "artifact", "");
	jsl_autofree char *command = client_build_command(b->output, false);

	if (b->built == NULL || !client_exists(artifact)) {
		client_plan_note(
			p,
			"the project is not built, so these settings are a guess from "
			"%s; repeat init with --force after the build to correct them",
			b->file);
		p->build = client_format(
			"%s%s", command,
			client_build_declares(b, "buildZip") ? " buildZip" : "");
		return;
	}
	if (strchr(artifact, '*') == NULL && client_output_version(artifact) != NULL)
		client_plan_note(p,
				 "no wildcard selects only %s, so update \"artifact\" "
				 "whenever the version changes",
				 artifact);
	client_warn_if_stale(b->built);
}

static int plan_build(struct client_plan *p, const char *file)
{
	client_autobuild struct client_build b = client_build_init();

	if (read_build(&b, file) != 0 || (b.is_aggregator && suggest_modules()))
		return CLIENT_EXIT_USAGE;
	if (b.name != NULL) {
		jsl_autofree char *name = client_starter_name(b.name);

		client_plan_set(p, "name", name);
	}
	client_artifact_find(&b);
	json_object_set_new(p->fields, "artifact", json_string_nocheck(b.archive));
	if (client_plan_lambda(p, &b) != 0 ||
	    (p->kind == NULL && plan_framework(p, &b) != 0))
		return CLIENT_EXIT_USAGE;
	if (p->kind == NULL)
		return refuse_unknown(p, &b);
	advise_on_network(p, &b);
	client_plan_configured_databases(p, b.properties);
	advise_on_build(p, &b);
	return 0;
}

static double newest_time_s(const char *pattern)
{
	client_autoglob glob_t found = client_find(pattern);
	double newest_s = 0;

	for (size_t i = 0; i < found.gl_pathc; i++)
		if (client_output_time_s(found.gl_pathv[i]) > newest_s)
			newest_s = client_output_time_s(found.gl_pathv[i]);
	return newest_s;
}

/* If the project has both tools, the one that has built it last counts. */
static const char *choose_build_file(const glob_t *files)
{
	const char *file = files->gl_pathv[0];

	if (files->gl_pathc == 1 || strcmp(file, "pom.xml") != 0)
		return file;
	if (newest_time_s("build/libs/*.[jw]ar") > newest_time_s("target/*.[jw]ar"))
		file = files->gl_pathv[1];
	client_complain("found both pom.xml and %s, and chose %s; to use the other tool, "
			"build with it and repeat init with --force",
			files->gl_pathv[1], file);
	return file;
}

/* Add the libraries that the //DEPS lines of the source @path name. */
static void declare_dependencies(struct client_build *b, const char *path)
{
	jsl_autofree char *text = client_source_read(path);
	json_auto_t *dependencies = json_object();
	const char *coordinate;
	json_t *dependency;

	if (text != NULL)
		client_directives_read(dependencies, path,
				       (struct jsl_bytes){text, strlen(text)});
	json_object_foreach(dependencies, coordinate, dependency)
	{
		json_object_set_new(b->declared,
				    client_string(dependency, "artifactId", ""),
				    json_true());
	}
}

/* Of the frameworks, only Spring Boot works without a build step of its own. */
static int plan_script(struct client_plan *p, json_t *sources)
{
	client_autobuild struct client_build b = client_build_init();
	const char *path;
	json_t *code;

	json_object_foreach(sources, path, code)
	{
		declare_dependencies(&b, path);
		client_plan_coded_databases(p, json_string_value(code));
	}
	advise_on_network(p, &b);
	if (client_sources_find(sources, "HttpServer.create") != NULL)
		json_object_set_new(p->fields, "server", json_true());
	else if (client_build_declares(&b, "spring-boot-starter*"))
		return client_plan_spring(p, &b);
	else if (client_build_declares(&b, WEB_LIBRARIES) &&
		 json_object_get(p->chosen, "server") == NULL)
		client_plan_note(p, "the sources run as a program; if they serve HTTP, "
				    "use: jsl-client init --force --server --port PORT");
	return 0;
}

static int plan_sources(struct client_plan *p)
{
	json_auto_t *sources = client_sources_read(".");

	if (!client_has_matching_key(sources, "*.java")) {
		client_complain(
			"this directory has no pom.xml, build.gradle or Java sources; "
			"run init in an empty directory for a new handler, or say what "
			"to deploy, as in: jsl-client init shop shop.jar --server");
		return CLIENT_EXIT_USAGE;
	}
	p->kind = "Java sources";
	return json_object_get(p->chosen, "handler") == NULL ? plan_script(p, sources)
							     : 0;
}

static bool is_empty(void)
{
	client_autoglob glob_t found = client_find("*");

	for (size_t i = 0; i < found.gl_pathc; i++)
		if (!client_matches(found.gl_pathv[i], NO_CODE))
			return false;
	return true;
}

int client_plan_detect(struct client_plan *p)
{
	client_autoglob glob_t builds = client_find(CLIENT_BUILD_FILES);

	client_plan_set(p, "artifact", ".");
	if (builds.gl_pathc > 0)
		return plan_build(p, choose_build_file(&builds));
	if (!client_exists("*.java") && suggest_modules())
		return CLIENT_EXIT_USAGE;
	p->needs_starter = is_empty();
	return p->needs_starter ? 0 : plan_sources(p);
}
