/* SPDX-License-Identifier: BSD-2-Clause */
/* The commands of Maven and Gradle; see build_tool.h. */

#include "config.h"

#include <string.h>

#include "app/client/base/print.h"
#include "app/client/project/build_tool.h"
#include "app/client/project/modules.h"
#include "app/client/project/outputs.h"
#include "base/cleanup.h"
#include "base/util.h"

static const char *const ancestors[] = {".", "..", "../..", "../../..", "../../../.."};

/* The relative path (given) from the directory @outer down to @inner. */
static char *path_between(const char *outer, const char *inner)
{
	jsl_autofree char *from = realpath(outer, NULL);
	jsl_autofree char *to = realpath(inner, NULL);
	const char *rest;

	if (from == NULL || to == NULL || strlen(to) <= strlen(from))
		return client_format(".");
	rest = to + strlen(from);
	return client_format("%s", rest + strspn(rest, "/"));
}

static bool lists_module(const char *dir, const char *module)
{
	jsl_autofree char *real = realpath(module, NULL);
	json_auto_t *listed = client_modules_listed(dir);

	return real != NULL && json_object_get(listed, real) != NULL;
}

static const char *maven_root(void)
{
	const char *root = ".";

	for (size_t i = 1; i < JSL_COUNT(ancestors); i++)
		if (lists_module(ancestors[i], root))
			root = ancestors[i];
	return root;
}

static const char *gradle_root(void)
{
	for (size_t i = 0; i < JSL_COUNT(ancestors); i++) {
		jsl_autofree char *pattern = client_format(
			"%s/{settings.gradle,settings.gradle.kts,gradlew}", ancestors[i]);

		if (client_exists(pattern))
			return ancestors[i];
	}
	return ".";
}

bool client_is_built_by_gradle(const char *artifact)
{
	return client_exists("{build.gradle,build.gradle.kts,gradlew}") &&
	       (!client_exists("pom.xml") ||
		strncmp(artifact, "build/", strlen("build/")) == 0);
}

const char *client_build_root(const char *artifact)
{
	return client_is_built_by_gradle(artifact) ? gradle_root() : maven_root();
}

char *client_build_command(const char *artifact, bool clean)
{
	bool is_gradle = client_is_built_by_gradle(artifact);
	const char *root = client_build_root(artifact);
	const char *tool = is_gradle ? "gradle" : "mvn";
	const char *first = clean ? "clean " : "";
	jsl_autofree char *wrapper = client_format("%s/%sw", root, tool);
	jsl_autofree char *module = path_between(root, ".");

	if (client_exists(wrapper))
		tool = wrapper;
	if (is_gradle)
		return client_format("%s %sbuild", tool, first);
	if (!client_exists("{pom.xml,mvnw}"))
		return client_format("%s", clean ? "a clean build" : "the build");
	if (strcmp(root, ".") == 0)
		return client_format("%s %spackage", tool, first);
	return client_format("%s -f %s -pl %s -am %spackage", tool, root, module, first);
}
