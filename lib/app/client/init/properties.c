/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Reads application.properties and application.yml; see properties.h. Syntax errors are
 * left for the framework to report.
 */

#include "config.h"

#include <ctype.h>
#include <string.h>
#include <yaml.h>

#include "app/client/base/json.h"
#include "app/client/base/print.h"
#include "app/client/init/properties.h"
#include "app/client/init/source.h"
#include "base/cleanup.h"
#include "base/util.h"

#define DEPTH_MAX	64   /* of YAML; reading stops there */
#define KEY_MAX		256  /* bytes */
#define VALUE_MAX	1024 /* bytes of a list */
#define ACTIVE_PROFILES "spring.profiles.active"

static char *canonical_key(const char *key)
{
	char *canonical = client_format("%s", key), *to = canonical;

	for (; *key != '\0'; key++)
		if (*key != '-' && *key != '_')
			*to++ = (char)tolower((unsigned char)*key);
	*to = '\0';
	return canonical;
}

void client_property_set(json_t *properties, const char *key, const char *value)
{
	jsl_autofree char *canonical = canonical_key(key);
	const char *end = value + strlen(value), *colon = strchr(value, ':');

	while (end > value && isspace((unsigned char)end[-1]))
		end--;
	if (strncmp(value, "${", 2) == 0 && colon != NULL &&
	    strchr(value, '}') == end - 1) {
		value = colon + 1;
		end--;
	}
	json_object_set_new(properties, canonical,
			    json_stringn(value, (size_t)(end - value)));
}

const char *client_property(const json_t *properties, const char *key, const char *other)
{
	jsl_autofree char *canonical = canonical_key(key);
	jsl_autofree char *in_quarkus_profile = client_format("%%prod.%s", canonical);

	return client_string(properties, in_quarkus_profile,
			     client_string(properties, canonical, other));
}

static void end_document(json_t *properties, json_t *document)
{
	const char *active = client_property(properties, ACTIVE_PROFILES, "default");
	const char *profile =
		client_property(document, "spring.config.activate.on-profile", "");
	bool is_negated = *profile == '!';

	if ((strstr(active, profile + is_negated) != NULL) != is_negated)
		json_object_update(properties, document);
	json_object_clear(document);
}

void client_properties_parse(json_t *properties, const char *text)
{
	jsl_autofree char *copy = client_format("%s", text);
	json_auto_t *document = json_object();

	for (char *rest = copy; rest != NULL;) {
		char *line = strsep(&rest, "\n");
		char *value = line + strspn(line, " \t");
		const char *key = strsep(&value, " \t=:");

		if (strcmp(key, "#---") == 0)
			end_document(properties, document);
		else if (value != NULL && *key != '#' && *key != '!')
			client_property_set(document, key,
					    value + strspn(value, " \t=:"));
	}
	end_document(properties, document);
}

/* ---- YAML ---- */

struct reader {
	yaml_parser_t parser;
	yaml_event_t event;
	json_t *document;
	unsigned depth;
};

/* Read the next event. Returns false if it is @end, or if reading has stopped. */
static bool advance(struct reader *r, yaml_event_type_t end)
{
	yaml_event_delete(&r->event);
	return r->depth < DEPTH_MAX && yaml_parser_parse(&r->parser, &r->event) != 0 &&
	       r->event.type != end && r->event.type != YAML_NO_EVENT;
}

/* An alias is not resolved, so it looks like a variable without a default. */
static const char *scalar(const struct reader *r)
{
	return r->event.type == YAML_SCALAR_EVENT
		       ? (const char *)r->event.data.scalar.value
		       : "${}";
}

static void append_value(json_t *document, const char *key, const char *value)
{
	const char *earlier = client_property(document, key, "");
	jsl_autofree char *list = client_format("%.*s%s%s", VALUE_MAX, earlier,
						*earlier != '\0' ? "," : "", value);

	client_property_set(document, key, list);
}

static void read_node(struct reader *r, const char *key)
{
	r->depth++;
	if (r->event.type == YAML_MAPPING_START_EVENT) {
		while (advance(r, YAML_MAPPING_END_EVENT)) {
			jsl_autofree char *inner = client_format(
				"%.*s%s%.*s", KEY_MAX, key, *key != '\0' ? "." : "",
				KEY_MAX, scalar(r));

			if (advance(r, YAML_NO_EVENT))
				read_node(r, inner);
		}
	} else if (r->event.type == YAML_SEQUENCE_START_EVENT) {
		while (advance(r, YAML_SEQUENCE_END_EVENT))
			read_node(r, key);
	} else {
		append_value(r->document, key, scalar(r));
	}
	if (r->depth < DEPTH_MAX)
		r->depth--;
}

void client_properties_parse_yaml(json_t *properties, const char *text)
{
	jsl_autofree char *copy = client_format("%s", text);
	json_auto_t *document = json_object();
	struct reader r = {.document = document};

	/* Placeholders such as @project.name@ are invalid YAML until Maven replaces them.
	 */
	for (char *at = copy; (at = strchr(at, '@')) != NULL;)
		*at = '$';
	if (yaml_parser_initialize(&r.parser) == 0)
		return;
	yaml_parser_set_input_string(&r.parser, (unsigned char *)copy, strlen(copy));
	while (advance(&r, YAML_STREAM_END_EVENT)) {
		if (r.event.type == YAML_MAPPING_START_EVENT) {
			read_node(&r, "");
			end_document(properties, document);
		}
	}
	yaml_parser_delete(&r.parser);
}

/* ---- files ---- */

static void read_profile(json_t *properties, const char *profile)
{
	/* Later files take precedence. */
	static const char *const folders[] = {"", "config/"};
	static const char *const types[] = {"yaml", "yml", "properties"};

	for (size_t f = 0; f < JSL_COUNT(folders); f++) {
		for (size_t t = 0; t < JSL_COUNT(types); t++) {
			jsl_autofree char *path = client_format(
				"src/main/resources/%sapplication%s%s.%s", folders[f],
				*profile != '\0' ? "-" : "", profile, types[t]);
			jsl_autofree char *text = client_source_read(path);

			if (text != NULL && strcmp(types[t], "properties") == 0)
				client_properties_parse(properties, text);
			else if (text != NULL)
				client_properties_parse_yaml(properties, text);
		}
	}
}

void client_properties_read(json_t *properties, const char *profile)
{
	jsl_autofree char *active = NULL;

	read_profile(properties, "");
	active = client_format("%.*s", VALUE_MAX,
			       client_property(properties, ACTIVE_PROFILES, profile));
	for (char *rest = active; (profile = strtok_r(rest, ", ", &rest)) != NULL;)
		read_profile(properties, profile);
}
