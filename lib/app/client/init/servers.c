/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The settings for each web framework. A wrong health path makes every deployment fail,
 * whereas a server works without one, so the path is left out whenever there is doubt. No
 * port is needed, because the variables that jsl sets override the configuration files.
 */

#include "config.h"

#include <string.h>
#include <strings.h>

#include "app/client/base/print.h"
#include "app/client/init/properties.h"
#include "app/client/init/servers.h"
#include "app/client/init/source.h"
#include "base/cleanup.h"

#define OWN_PORT "has its own port"
#define DISABLED "may be disabled"
#define SECURED	 "may require a login"

static const char *setting(const struct client_build *b, const char *key,
			   const char *other)
{
	return client_property(b->properties, key, other);
}

/* Whether @key is set to anything but its @usual value. */
static bool differs(const struct client_build *b, const char *key, const char *usual)
{
	return strcasecmp(setting(b, key, usual), usual) != 0;
}

/* The @patterns are for keys in the form of properties.h. */
static bool configures(const struct client_build *b, const char *patterns)
{
	return client_has_matching_key(b->properties, patterns);
}

/* The absolute path (given) of @inner below @outer, without repeated or final slashes. */
static char *join(const char *outer, const char *inner)
{
	char *path = client_format("/%s/%s", outer, inner), *to = path;

	for (const char *at = path; *at != '\0'; at++)
		if (at[0] != '/' || (at[1] != '/' && at[1] != '\0'))
			*to++ = *at;
	*to = '\0';
	return path;
}

static void set_health_path(struct client_plan *p, const char *path, const char *doubt)
{
	if (doubt == NULL && client_matches(path, "*[!a-zA-Z0-9/._~-]*"))
		doubt = "has a variable path";
	if (doubt == NULL)
		client_plan_set(p, "health_path", *path != '\0' ? path : "/");
	else if (json_object_get(p->chosen, "health_path") == NULL)
		client_plan_note(
			p, "\"health_path\" is not set, because the health endpoint %s",
			doubt);
}

/* Returns whether the application is a server. @root is the path of its pages. */
static bool set_server(struct client_plan *p, bool has_server, const char *root)
{
	const json_t *chosen = json_object_get(p->chosen, "server");

	if (chosen == NULL && !has_server)
		client_plan_note(
			p,
			"the project has no web server, so it runs as a program; "
			"if it does serve HTTP, use: jsl-client init --force --server");
	if (chosen != NULL ? json_is_false(chosen) : !has_server)
		return false;
	json_object_set_new(p->fields, "server", json_true());
	json_object_set_new(p->fields, "stream", json_true());
	json_object_set_new(p->fields, "hibernate", json_true());
	client_plan_set(p, "access", "public");
	if (*root != '\0')
		client_plan_note(p,
				 "the application's pages are below %s/, so add that "
				 "path to its URL",
				 root);
	return true;
}

/* Behind HTTPS, redirects and secure cookies depend on the X-Forwarded-* headers. */
static void trust_gateway(struct client_plan *p, const struct client_build *b,
			  const char *key, const char *value)
{
	if (setting(b, key, NULL) == NULL)
		json_object_set_new(
			p->fields, "jvm_options",
			json_pack("[o]", json_sprintf("-D%s=%s", key, value)));
}

/* ---- Spring Boot ---- */

#define SPRING_SERVLET                                                                   \
	"spring-boot-starter-web spring-boot-starter-webmvc spring-boot-starter-jersey " \
	"spring-boot-starter-websocket spring-boot-starter-data-rest "                   \
	"spring-boot-starter-web*services vaadin-spring-boot-starter "                   \
	"spring-cloud-starter-gateway*mvc spring-webmvc-*.jar tomcat-embed-core*"
#define SPRING_REACTIVE \
	"spring-boot-starter-webflux spring-cloud-starter-gateway* spring-webflux-*.jar"

static bool lists_health(const char *endpoints)
{
	return strstr(endpoints, "health") != NULL || strchr(endpoints, '*') != NULL;
}

static const char *spring_doubt(const struct client_build *b)
{
	const char *access = setting(b, "management.endpoints.access.default", "");
	const char *enabled =
		setting(b, "management.endpoints.enabled-by-default", "true");

	if (configures(b, "management.server.port"))
		return OWN_PORT;
	if (client_build_uses(b,
			      "spring-*security spring-security-config* spring-*oauth2*"))
		return SECURED;
	if (!lists_health(setting(b, "management.endpoints.web.exposure.include", "*")) ||
	    lists_health(setting(b, "management.endpoints.web.exposure.exclude", "")) ||
	    strcasecmp(setting(b, "management.endpoint.health.access", access), "none") ==
		    0 ||
	    strcasecmp(setting(b, "management.endpoint.health.enabled", enabled),
		       "true") != 0 ||
	    configures(b,
		       "management.endpoints.web.exposure.*] management.*.maxpermitted"))
		return DISABLED;
	if (configures(b, "spring.config.import spring.profiles.include "
			  "spring.profiles.group.*") ||
	    strpbrk(setting(b, "spring.profiles.active", ""), "$@") != NULL ||
	    client_build_uses(b, "spring-boot-starter-jersey"))
		return "may be configured elsewhere";
	return NULL;
}

static char *spring_root(const struct client_build *b)
{
	if (client_build_uses(b, SPRING_REACTIVE) &&
	    (!client_build_uses(b, SPRING_SERVLET) ||
	     differs(b, "spring.main.web-application-type", "servlet")))
		return join(setting(b, "spring.webflux.base-path", ""), "");
	return join(setting(b, "server.servlet.context-path", ""),
		    setting(b, "spring.mvc.servlet.path", ""));
}

static void plan_spring(struct client_plan *p, const struct client_build *b)
{
	const char *type = setting(b, "spring.main.web-application-type", "");
	bool has_server = client_build_uses(b, SPRING_SERVLET " " SPRING_REACTIVE) &&
			  strcasecmp(type, "none") != 0;
	jsl_autofree char *root = spring_root(b);
	jsl_autofree char *base =
		join(root, setting(b, "management.endpoints.web.base-path", "actuator"));
	jsl_autofree char *health =
		join(base, setting(b, "management.endpoints.web.path-mapping.health",
				   "health"));

	p->kind = "a Spring Boot application";
	client_plan_set(p, "artifact", b->archive);
	if (!client_build_uses(b, "spring-boot-maven-plugin maven-shade-plugin "
				  "org.springframework.boot spring-boot-*.jar"))
		client_plan_note(
			p, "%s needs spring-boot-maven-plugin to build an executable jar",
			b->file);
	if (!set_server(p, has_server, root))
		return;
	if (client_build_uses(
		    b,
		    "spring-boot-starter-actuator spring-boot-actuator-autoconfigure*"))
		set_health_path(p, health, spring_doubt(b));
	trust_gateway(p, b, "server.forward-headers-strategy", "native");
}

/* ---- Quarkus ---- */

#define QUARKUS_WEB                                                                  \
	"quarkus-rest quarkus-rest-[!c]* quarkus-resteasy quarkus-resteasy-[!c]* "   \
	"quarkus-vertx-http quarkus-undertow quarkus-reactive-routes quarkus-*-web " \
	"quarkus-websockets* quarkus-smallrye-graphql quarkus-smallrye-health "      \
	"quarkus-funqy-http"

/* An absolute path in the configuration does not lie below @outer. */
static char *quarkus_path(const char *outer, const char *inner)
{
	return join(*inner == '/' ? "" : outer, inner);
}

static const char *quarkus_doubt(const struct client_build *b)
{
	if (differs(b, "quarkus.management.enabled", "false"))
		return OWN_PORT;
	if (configures(b, "*quarkus.http.auth.permission.*"))
		return SECURED;
	return differs(b, "quarkus.smallrye-health.enabled", "true") ? DISABLED : NULL;
}

static void set_quarkus_artifact(struct client_plan *p, const struct client_build *b)
{
	const char *type = setting(b, "quarkus.package.jar.type",
				   setting(b, "quarkus.package.type", ""));
	const char *suffix = setting(b, "quarkus.package.runner-suffix", "-runner");
	jsl_autofree char *artifact = NULL;

	if (differs(b, "quarkus.package.jar.add-runner-suffix", "true"))
		suffix = "";
	if (client_matches(type, "uber-jar legacy-jar")) {
		artifact = client_format("%s/*%s.jar", b->output, suffix);
	} else {
		artifact = client_format(
			"%s/%s", b->output,
			setting(b, "quarkus.package.output-directory", "quarkus-app"));
		client_plan_set(p, "main_jar", "quarkus-run.jar");
	}
	client_plan_set(p, "artifact", artifact);
}

/* A new Quarkus project has a start page only in its development mode. */
static void suggest_resource(struct client_plan *p)
{
	json_auto_t *sources = client_sources_read("src/main");
	const char *annotation = client_sources_find(sources, "@Path(\"/");
	char path[64];

	if (access("src/main/resources/META-INF/resources/index.html", F_OK) != 0 &&
	    annotation != NULL && sscanf(annotation, "@Path(\"/%63[^\"{]", path) == 1)
		client_plan_note(p,
				 "if the application has no start page, add a path such "
				 "as /%s to its URL",
				 path);
}

static void plan_quarkus(struct client_plan *p, const struct client_build *b)
{
	jsl_autofree char *root = join(setting(b, "quarkus.http.root-path", ""), "");
	jsl_autofree char *base = quarkus_path(
		root, setting(b, "quarkus.http.non-application-root-path", "q"));
	jsl_autofree char *health = quarkus_path(
		base, setting(b, "quarkus.smallrye-health.root-path", "health"));
	jsl_autofree char *ready = quarkus_path(
		health, setting(b, "quarkus.smallrye-health.readiness-path", "ready"));

	p->kind = "a Quarkus application";
	set_quarkus_artifact(p, b);
	if (!set_server(p, client_build_uses(b, QUARKUS_WEB), root))
		return;
	if (client_build_uses(b, "quarkus-smallrye-health"))
		set_health_path(p, ready, quarkus_doubt(b));
	trust_gateway(p, b, "quarkus.http.proxy.proxy-address-forwarding", "true");
	suggest_resource(p);
}

/* ---- Micronaut ---- */

/* With Gradle, a line such as runtime("netty") selects the server. */
#define MICRONAUT_WEB "micronaut-http-server-* netty tomcat jetty undertow"

static const char *micronaut_doubt(const struct client_build *b)
{
	if (configures(b, "endpoints.all.port"))
		return OWN_PORT;
	if (client_build_uses(b, "micronaut-security*") ||
	    differs(b, "endpoints.all.sensitive", "false") ||
	    differs(b, "endpoints.health.sensitive", "false"))
		return SECURED;
	if (differs(b, "endpoints.all.enabled", "true") ||
	    differs(b, "endpoints.health.enabled", "true"))
		return DISABLED;
	return configures(b, "endpoints.*path") ? "has a custom path" : NULL;
}

static void plan_micronaut(struct client_plan *p, const struct client_build *b)
{
	jsl_autofree char *root =
		join(setting(b, "micronaut.server.context-path", ""), "");
	jsl_autofree char *health = join(root, "health");

	p->kind = "a Micronaut application";
	client_plan_set(p, "artifact", b->bundle);
	if (set_server(p, client_build_uses(b, MICRONAUT_WEB), root) &&
	    client_build_uses(b, "micronaut-management"))
		set_health_path(p, health, micronaut_doubt(b));
}

int client_plan_server(struct client_plan *p, struct client_build *b)
{
	if (client_build_uses(b, "quarkus-* io.quarkus")) {
		client_properties_read(b->properties, "prod");
		plan_quarkus(p, b);
	} else if (client_build_uses(
			   b, "micronaut-parent micronaut-maven-plugin "
			      "micronaut-http-server-* io.micronaut.*application")) {
		if (b->bundle == NULL) {
			client_complain(
				"%s builds no jar that contains the dependencies; add "
				"Gradle's Shadow plugin or Maven's Shade plugin",
				b->file);
			return CLIENT_EXIT_USAGE;
		}
		client_properties_read(b->properties, "");
		plan_micronaut(p, b);
	} else if (client_build_uses(b, "spring-boot-* org.springframework.boot")) {
		client_properties_read(b->properties, "default");
		client_build_add_packaged(b);
		plan_spring(p, b);
	}
	return 0;
}
