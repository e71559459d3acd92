/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * A directory is a Maven or Gradle project, a parent of such projects, a folder of plain
 * sources, or empty. Lambda is tried before the web frameworks, because their Lambda
 * packages also have the dependencies of a server.
 */

#include "config.h"

#include <glob.h>
#include <libgen.h>
#include <string.h>

#include "app/client/base/json.h"
#include "app/client/base/print.h"
#include "app/client/init/detect.h"
#include "app/client/init/gradle.h"
#include "app/client/init/lambda.h"
#include "app/client/init/maven.h"
#include "app/client/init/servers.h"
#include "app/client/init/source.h"
#include "app/client/init/starter.h"
#include "app/client/project/file.h"
#include "base/cleanup.h"

#define BUILD_FILES "{pom.xml,build.gradle.kts,build.gradle}"
#define NO_CODE	    CLIENT_PROJECT_FILE " README* LICENSE* COPYING"
#define DATABASES                                                             \
	"postgresql mysql-connector-* mariadb-java-client mssql-jdbc ojdbc* " \
	"*-postgresql "                                                       \
	"*-mysql *-mariadb *-mongodb* *-redis*"
#define LISTED_MAX 20 /* modules in a message */

#define autoglob __attribute__((cleanup(globfree)))

static glob_t find(const char *pattern)
{
	glob_t found = {0};

	(void)glob(pattern, GLOB_BRACE, NULL, &found);
	return found;
}

static bool exists(const char *pattern)
{
	autoglob glob_t found = find(pattern);

	return found.gl_pathc > 0;
}

/* Returns whether there are any. */
static bool suggest_modules(void)
{
	autoglob glob_t found = find("{*,*/*}/" BUILD_FILES);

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
			b->bundle != NULL ? b->bundle : b->archive);
	client_complain("  a handler:       jsl-client init --handler CLASS[::METHOD]");
	client_complain("  the source code: jsl-client init %s .", name);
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

static int plan_build(struct client_plan *p, const char *file)
{
	client_autobuild struct client_build b = client_build_init();

	if (read_build(&b, file) != 0 || (b.is_aggregator && suggest_modules()))
		return CLIENT_EXIT_USAGE;
	if (b.name != NULL) {
		jsl_autofree char *name = client_starter_name(b.name);

		client_plan_set(p, "name", name);
	}
	if (client_plan_lambda(p, &b) != 0 ||
	    (p->kind == NULL && client_plan_server(p, &b) != 0))
		return CLIENT_EXIT_USAGE;
	if (p->kind == NULL)
		return refuse_unknown(p, &b);
	if (client_build_uses(&b, DATABASES) &&
	    json_object_get(p->chosen, "network") == NULL)
		client_plan_note(p, "to let it connect to its database, add \"network\": "
				    "[\"HOST:PORT\"]");
	if (!exists(client_string(p->fields, "artifact", "")))
		p->build = jsl_steal(&b.command);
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
	if (client_sources_find(sources, "HttpServer.create") != NULL &&
	    json_object_get(p->chosen, "handler") == NULL)
		json_object_set_new(p->fields, "server", json_true());
	return 0;
}

static bool is_empty(void)
{
	autoglob glob_t found = find("*");

	for (size_t i = 0; i < found.gl_pathc; i++)
		if (!client_matches(found.gl_pathv[i], NO_CODE))
			return false;
	return true;
}

int client_plan_detect(struct client_plan *p)
{
	autoglob glob_t builds = find(BUILD_FILES);

	client_plan_set(p, "artifact", ".");
	if (builds.gl_pathc > 0)
		return plan_build(p, builds.gl_pathv[0]);
	if (!exists("*.java") && suggest_modules())
		return CLIENT_EXIT_USAGE;
	p->needs_starter = is_empty();
	return p->needs_starter ? 0 : plan_sources(p);
}
