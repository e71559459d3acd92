/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The settings for Spring Boot. The health check uses the readiness group, because the
 * whole health endpoint fails with any service that the application uses, such as mail.
 */

#include "config.h"

#include <string.h>
#include <strings.h>

#include "app/client/base/file.h"
#include "app/client/base/json.h"
#include "app/client/base/print.h"
#include "app/client/init/configuration.h"
#include "app/client/init/frameworks.h"
#include "app/client/init/servers.h"
#include "app/client/init/source.h"
#include "app/client/input/manifest.h"
#include "base/cleanup.h"

/* The starters are for a project that is not built, and the libraries for its jar. */
#define SERVLET                                                                          \
	"spring-boot-starter-web spring-boot-starter-webmvc spring-boot-starter-jersey " \
	"spring-boot-starter-websocket spring-boot-starter-data-rest "                   \
	"spring-boot-starter-web*services spring-boot-starter-hateoas "                  \
	"vaadin-spring-boot-starter spring-cloud-starter-gateway*mvc "                   \
	"spring-webmvc jersey-spring*"
#define REACTIVE \
	"spring-boot-starter-webflux spring-cloud-starter-gateway* spring-webflux"
#define ACTUATOR "spring-boot-starter-actuator spring-boot-actuator-autoconfigure"
#define SECURITY "spring-*security spring-security-config spring-*starter*oauth2*"

#define INCLUDE		"management.endpoints.web.exposure.include"
#define EXCLUDE		"management.endpoints.web.exposure.exclude"
#define PROBES		"management.endpoint.health.probes.enabled"
#define MANAGEMENT_PORT "management.server.port"

/* The most sensitive endpoints that "*" can expose. */
#define SENSITIVE "env,configprops,heapdump,threaddump,loggers,beans,mappings,metrics"

static const char *active_profiles(const struct client_build *b)
{
	const char *active = client_build_setting(b, "spring.profiles.active", "");

	return *active != '\0'
		       ? active
		       : client_build_setting(b, "spring.profiles.default", "default");
}

static bool has_version(const struct client_build *b, const char *patterns)
{
	return client_matches(client_string(b->inventory.libraries, "spring-boot", ""),
			      patterns);
}

/* ---- Actuator ---- */

static bool lists(const char *endpoints, const char *endpoint)
{
	return client_list_has(endpoints, endpoint) || client_list_has(endpoints, "*");
}

static bool is_enabled(const struct client_build *b, const char *endpoint)
{
	jsl_autofree char *access =
		client_format("management.endpoint.%s.access", endpoint);
	jsl_autofree char *enabled =
		client_format("management.endpoint.%s.enabled", endpoint);
	const char *value =
		client_build_setting(b, "management.endpoints.enabled-by-default", "");

	/* Only the versions before 3.5 offer a heap dump by default. */
	if (*value == '\0' && strcmp(endpoint, "heapdump") == 0 &&
	    has_version(b, "3.[5-9].* [4-9].*"))
		value = "none";
	value = client_build_setting(b, "management.endpoints.access.default", value);
	value = client_build_setting(b, access, client_build_setting(b, enabled, value));
	return strcasecmp(value, "none") != 0 && strcasecmp(value, "false") != 0;
}

static bool is_exposed(const struct client_build *b, const char *endpoint)
{
	return lists(client_build_setting(b, INCLUDE, "health"), endpoint) &&
	       !lists(client_build_setting(b, EXCLUDE, ""), endpoint) &&
	       is_enabled(b, endpoint);
}

static void warn_of_endpoints(struct client_plan *p, const struct client_build *b)
{
	const char *included = client_build_setting(b, INCLUDE, ""), *name;
	jsl_autofree char *names = client_format(
		"%.1024s", client_list_has(included, "*") ? SENSITIVE : included);
	jsl_autofree char *exposed = client_alloc(2 * strlen(names) + 1);
	char *to = exposed;

	for (char *rest = names; (name = strtok_r(rest, ", ", &rest)) != NULL;)
		if (!client_matches(name, "health info") && is_exposed(b, name))
			to += sprintf(to, "%s%s", to > exposed ? ", " : "", name);
	if (to > exposed)
		client_plan_note(p,
				 "warning: anyone will be able to use Actuator endpoints "
				 "such as %s; limit %s to health, or move the endpoints "
				 "to a private port with %s",
				 exposed, INCLUDE, MANAGEMENT_PORT);
}

static const char *health_doubt(const struct client_build *b)
{
	if (client_build_uses(b, SECURITY))
		return CLIENT_DOUBT_SECURED;
	if (!is_exposed(b, "health") ||
	    client_build_configures(b, "management.*.maxpermitted"))
		return CLIENT_DOUBT_DISABLED;
	if (client_build_differs(b, PROBES, "true") ||
	    has_version(b, "1.* 2.[0-2].* 2.3.[01].*"))
		return "has no readiness probe";
	if (client_build_configures(b, "management.server.ssl.*") &&
	    strcasecmp(client_build_setting(b, "management.server.ssl.enabled", ""),
		       "false") != 0)
		return "uses TLS";
	if (client_build_configures(
		    b, "spring.config.import spring.config.*location spring.config.name "
		       "spring.profiles.include spring.profiles.group.*") ||
	    strpbrk(active_profiles(b), "$@") != NULL ||
	    client_build_uses(b, "spring-boot-starter-jersey jersey-spring*"))
		return CLIENT_DOUBT_ELSEWHERE;
	return NULL;
}

static void plan_actuator(struct client_plan *p, const struct client_build *b,
			  const char *root)
{
	const char *port = client_build_setting(b, MANAGEMENT_PORT, NULL);
	const char *doubt = health_doubt(b);
	bool has_own_port = port != NULL && client_plan_is_other_port(p, port);
	const char *own_root = client_build_setting(b, "management.server.base-path", "");
	jsl_autofree char *base = client_url_join(
		has_own_port ? own_root : root,
		client_build_setting(b, "management.endpoints.web.base-path",
				     "actuator"));
	jsl_autofree char *health = client_url_join(
		base,
		client_build_setting(b, "management.endpoints.web.path-mapping.health",
				     "health"));
	jsl_autofree char *readiness = client_url_join(health, "readiness");

	client_plan_health(p, port, readiness, doubt);
	if (doubt == NULL && !has_version(b, "[4-9].*"))
		client_plan_default(p, b, PROBES, "true");
	if (!has_own_port && !client_build_uses(b, SECURITY) &&
	    strcmp(client_string(p->chosen, "access", "public"), "public") == 0)
		warn_of_endpoints(p, b);
}

/* ---- the application ---- */

static char *root_of(const struct client_build *b)
{
	if (client_build_uses(b, REACTIVE) &&
	    (!client_build_uses(b, SERVLET) ||
	     client_build_differs(b, "spring.main.web-application-type", "servlet")))
		return client_url_join(
			client_build_setting(b, "spring.webflux.base-path", ""), "");
	return client_url_join(client_build_setting(b, "server.servlet.context-path", ""),
			       client_build_setting(b, "spring.mvc.servlet.path", ""));
}

static void plan_web(struct client_plan *p, const struct client_build *b)
{
	const char *type =
		client_build_setting(b, "spring.main.web-application-type", "");
	bool has_server =
		client_build_uses(b, SERVLET " " REACTIVE " tomcat-embed-core") &&
		strcasecmp(type, "none") != 0;
	jsl_autofree char *root = root_of(b);

	if (!client_plan_server(p, has_server, root))
		return;
	if (client_build_uses(b, ACTUATOR))
		plan_actuator(p, b, root);
	client_plan_default(p, b, "server.forward-headers-strategy", "native");
	if (client_build_configures(b, "server.ssl.*") &&
	    strcasecmp(client_build_setting(b, "server.ssl.enabled", ""), "false") != 0)
		client_plan_plain_http(
			p, "server.ssl.enabled", "false",
			client_build_differs(b, "server.ssl.client-auth", "none"));
}

/* A program has no instances, and the extracted layout is only for a single jar. */
static bool can_extract(const struct client_plan *p, const struct client_build *b)
{
	const char *artifact = client_string(p->chosen, "artifact", b->archive);
	client_automanifest struct client_manifest m = {0};

	if (json_object_get(p->fields, "server") == NULL &&
	    !json_is_true(json_object_get(p->chosen, "background")))
		return false;
	if (artifact == NULL || !client_ends_with(artifact, ".jar") ||
	    json_object_get(p->chosen, "main_jar") != NULL ||
	    json_object_get(p->chosen, "class_path") != NULL)
		return false;
	if (b->built == NULL)
		return true;
	m = client_manifest_read(b->built);
	return m.has_boot_launcher;
}

int client_plan_spring(struct client_plan *p, struct client_build *b)
{
	if (client_plan_lacks_executable(p, b)) {
		client_complain("%s is not executable, because the build does not "
				"repackage it; add %s to %s, and build again",
				b->built,
				strcmp(b->file, "pom.xml") == 0
					? "spring-boot-maven-plugin with an execution of "
					  "the goal repackage"
					: "the plugin org.springframework.boot",
				b->file);
		return CLIENT_EXIT_USAGE;
	}
	p->kind = "a Spring Boot application";
	client_configuration_read(b, p->chosen, active_profiles);
	plan_web(p, b);
	if (can_extract(p, b))
		json_object_set_new(p->fields, "extract", json_true());
	return 0;
}
