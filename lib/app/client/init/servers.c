/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The settings of a web application. A wrong health path makes every deployment fail,
 * whereas a server works without one, so the path is left out whenever there is doubt. No
 * port is needed, because the variables that jsl sets override the configuration files.
 */

#include "config.h"

#include <stdint.h>
#include <stdlib.h>

#include "app/client/base/print.h"
#include "app/client/init/servers.h"
#include "app/client/init/source.h"

#define DEFAULT_PORT 8080 /* of the field "port" */

char *client_url_join(const char *outer, const char *inner)
{
	char *path = client_format("/%s/%s", outer, inner), *to = path;

	for (const char *at = path; *at != '\0'; at++)
		if (at[0] != '/' || (at[1] != '/' && at[1] != '\0'))
			*to++ = *at;
	*to = '\0';
	return path;
}

bool client_plan_server(struct client_plan *p, bool has_server, const char *root)
{
	const json_t *chosen = json_object_get(p->chosen, "server");
	bool is_background = json_is_true(json_object_get(p->chosen, "background"));

	if (chosen == NULL && !has_server && !is_background)
		client_plan_note(
			p,
			"init found no web server, so the project runs as a program; "
			"if it does serve HTTP, use: jsl-client init --force --server");
	if (chosen != NULL ? json_is_false(chosen) : !has_server)
		return false;
	json_object_set_new(p->fields, "server", json_true());
	json_object_set_new(p->fields, "stream", json_true());
	if (!is_background)
		json_object_set_new(p->fields, "hibernate", json_true());
	client_plan_set(p, "access", "public");
	if (*root != '\0')
		client_plan_note(p,
				 "the application's pages are below %s/, so add that "
				 "path to its URL",
				 root);
	return true;
}

bool client_plan_is_other_port(const struct client_plan *p, const char *port)
{
	json_int_t chosen = json_integer_value(json_object_get(p->chosen, "port"));
	char *end;
	long number = strtol(port, &end, 10);

	return end != port && *end == '\0' &&
	       number != (chosen != 0 ? chosen : DEFAULT_PORT);
}

void client_plan_health(struct client_plan *p, const char *port, const char *path,
			const char *doubt)
{
	long number = port != NULL ? strtol(port, NULL, 10) : 0;

	if (json_object_get(p->chosen, "health_path") != NULL)
		return;
	if (doubt == NULL && client_matches(path, "*[!a-zA-Z0-9/._~-]*"))
		doubt = "has a variable path";
	if (doubt == NULL && port != NULL &&
	    (number <= 0 || number > UINT16_MAX || client_matches(port, "*[!0-9]*")))
		doubt = "has no fixed port";
	if (doubt != NULL) {
		client_plan_note(
			p, "\"health_path\" is not set, because the health endpoint %s",
			doubt);
		return;
	}
	client_plan_set(p, "health_path", *path != '\0' ? path : "/");
	if (port != NULL && client_plan_is_other_port(p, port))
		json_object_set_new(p->fields, "health_port", json_integer(number));
}

static void add_property(struct client_plan *p, const char *key, const char *value)
{
	if (json_object_get(p->fields, "jvm_options") == NULL)
		json_object_set_new(p->fields, "jvm_options", json_array());
	json_array_append_new(json_object_get(p->fields, "jvm_options"),
			      json_sprintf("-D%s=%s", key, value));
}

void client_plan_default(struct client_plan *p, const struct client_build *b,
			 const char *key, const char *value)
{
	if (client_build_setting(b, key, NULL) == NULL)
		add_property(p, key, value);
}

void client_plan_plain_http(struct client_plan *p, const char *key, const char *value,
			    bool checks_clients)
{
	if (checks_clients) {
		client_plan_note(
			p,
			"warning: the application checks TLS client certificates, but "
			"jsl sends it plain HTTP; authenticate its clients in another "
			"way, and then set %s=%s",
			key, value);
		return;
	}
	add_property(p, key, value);
	client_plan_note(p,
			 "the application is configured for TLS, but jsl sends it plain "
			 "HTTP, so \"jvm_options\" sets %s=%s",
			 key, value);
}

bool client_plan_lacks_executable(const struct client_plan *p,
				  const struct client_build *b)
{
	return b->built != NULL && json_object_get(p->chosen, "main") == NULL &&
	       (!b->inventory.has_main_class ||
		b->inventory.packaging == CLIENT_PACKAGING_THIN);
}
