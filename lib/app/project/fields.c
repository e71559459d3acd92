/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The fields of jsl.json; see fields.h. No message quotes the value of an unknown field,
 * because it could be a secret.
 */

#include "config.h"

#include <ctype.h>
#include <errno.h>
#include <string.h>

#include "app/project/fields.h"
#include "base/cleanup.h"
#include "base/format.h"
#include "base/util.h"
#include "text/nearest.h"

#define NAME_CHARS_MAX 64
#define RULE_MAX       128 /* bytes */
#define MISTAKES_MAX   200 /* of one object */
#define USE_ENV                                                                          \
	"set variables in the web console, or with jsl-client env or deploy --env-file " \
	"FILE"
#define USE_LOGIN                                                                \
	"choose the gateway and the credentials with jsl-client login, or with " \
	"JSL_GATEWAY and JSL_TOKEN"
#define USE_ARTIFACT "put the path of the code into \"artifact\""

const struct jsl_project_field jsl_project_fields[] = {
	{"$schema", "$schema", .type = JSL_PROJECT_TEXT},
	{"name", "name", .type = JSL_PROJECT_NAME},
	{"artifact", "artifact", .type = JSL_PROJECT_PATHS, .min = 1},
#include "project.gen.h"
	{0},
};

/* Names that users know from elsewhere. A row also covers names such as env_file. */
static const struct {
	const char *name, *remedy;
} excluded[] = {
	{"env", USE_ENV},
	{"environment", USE_ENV},
	{"secrets", USE_ENV},
	{"public", "write \"access\": \"public\""},
	{"password", "set it in the web console, or with jsl-client password"},
	{"url", USE_LOGIN},
	{"gateway", USE_LOGIN},
	{"token", USE_LOGIN},
	{"cacert", USE_LOGIN},
	{"owner", "use deploy --owner KEY"},
	{"force", "use deploy --force"},
	{"sample", "use deploy --sample PATTERN, or a folder sample/ among the cases"},
	{"function", "put the name of the function into \"name\""},
	{"stdin", "send the input with each call"},
	{"source", USE_ARTIFACT},
	{"sources", USE_ARTIFACT},
	{"archive", USE_ARTIFACT},
};

json_t *jsl_project_field_value(const struct jsl_project_field *field,
				const json_t *object)
{
	return json_object_get(field->is_limit ? json_object_get(object, "limits")
					       : object,
			       field->name);
}

bool jsl_project_field_has_paths(const struct jsl_project_field *field)
{
	return field->type == JSL_PROJECT_PATH || field->type == JSL_PROJECT_PATHS;
}

bool jsl_project_field_is_off(const struct jsl_project_field *field, const json_t *value)
{
	if (json_is_array(value))
		return json_array_size(value) == 0 && !field->is_shared;
	return json_is_false(value) && field->is_flag;
}

/* ---- values ---- */

static bool is_name(const char *text)
{
	for (const char *at = text; *at != '\0'; at++)
		if (!isalnum((unsigned char)*at) && strchr("._-", *at) == NULL)
			return false;
	return isalnum((unsigned char)*text) && strlen(text) <= NAME_CHARS_MAX;
}

static bool is_word(const struct jsl_project_field *field, const char *text)
{
	for (const char *const *word = field->words; *word != NULL; word++)
		if (strcmp(*word, text) == 0)
			return true;
	return false;
}

static bool is_list(const struct jsl_project_field *field, const json_t *list,
		    size_t min_len)
{
	for (size_t i = 0; i < json_array_size(list); i++) {
		const json_t *item = json_array_get(list, i);

		if (!json_is_string(item) || json_string_length(item) < min_len)
			return false;
	}
	return json_is_array(list) && json_array_size(list) >= field->min;
}

static bool has_only_objects(const json_t *list)
{
	for (size_t i = 0; i < json_array_size(list); i++)
		if (!json_is_object(json_array_get(list, i)))
			return false;
	return json_is_array(list);
}

static bool is_valid(const struct jsl_project_field *field, const json_t *value)
{
	const char *text = json_string_value(value);
	json_int_t n = json_integer_value(value);

	switch (field->type) {
	case JSL_PROJECT_BOOLEAN: return json_is_boolean(value);
	case JSL_PROJECT_INTEGER:
		return json_is_integer(value) && n >= field->min && n <= field->max;
	case JSL_PROJECT_REAL:
		return json_is_number(value) && json_number_value(value) >= 0;
	case JSL_PROJECT_WORD: return text != NULL && is_word(field, text);
	case JSL_PROJECT_NAME: return text != NULL && is_name(text);
	/* The JDK travels in a header, which a line break would end. */
	case JSL_PROJECT_TEXT: return text != NULL && strpbrk(text, "\r\n") == NULL;
	case JSL_PROJECT_TEXT_OR_NULL: return text != NULL || json_is_null(value);
	case JSL_PROJECT_TEXTS:
		return is_list(field, value, 0) && json_array_size(value) <= field->max;
	case JSL_PROJECT_PATH: return json_string_length(value) > 0;
	case JSL_PROJECT_PATHS:
		return json_string_length(value) > 0 || is_list(field, value, 1);
	case JSL_PROJECT_OBJECTS: return has_only_objects(value);
	default: return json_is_object(value);
	}
}

/* Says what the value of @field must be. */
static void write_rule(const struct jsl_project_field *field, FILE *out)
{
	static const char *const rules[] = {
		[JSL_PROJECT_BOOLEAN] = "true or false",
		[JSL_PROJECT_INTEGER] = "a whole number",
		[JSL_PROJECT_REAL] = "a number of 0 or more",
		[JSL_PROJECT_WORD] = "one of",
		[JSL_PROJECT_NAME] =
			"a letter or digit and up to 63 of A-Z a-z 0-9 . _ -",
		[JSL_PROJECT_TEXT] = "a string of one line",
		[JSL_PROJECT_TEXT_OR_NULL] = "a string or null",
		[JSL_PROJECT_TEXTS] = "a list in [ ]",
		[JSL_PROJECT_PATH] = "a path",
		[JSL_PROJECT_PATHS] = "a path or a list of paths",
		[JSL_PROJECT_OBJECT] = "an object such as {\"memory_mb\": 512}",
		[JSL_PROJECT_OBJECTS] = "a list of objects in [ ]",
	};

	fputs(rules[field->type], out);
	if (field->type == JSL_PROJECT_INTEGER)
		fprintf(out, " from %u to %u", field->min, field->max);
	if (field->type == JSL_PROJECT_TEXTS)
		fprintf(out, " of at most %u strings", field->max);
	for (size_t i = 0; field->words != NULL && field->words[i] != NULL; i++)
		fprintf(out, "%s \"%s\"", i > 0 ? "," : "", field->words[i]);
}

static int refuse_value(const struct jsl_project_file *f,
			const struct jsl_project_field *field, const json_t *value)
{
	jsl_autofree char *text = json_dumps(value, JSON_ENCODE_ANY);
	char rule[RULE_MAX] = "";
	FILE *out = fmemopen(rule, sizeof(rule), "w");

	if (out != NULL) {
		write_rule(field, out);
		(void)fclose(out);
	}
	return jsl_project_file_complain(f, field->location,
					 "\"%s\" is %.200s, but must be %s", field->name,
					 text != NULL ? text : "set", rule);
}

/* ---- names ---- */

const struct jsl_project_field *jsl_project_field_find(const char *name)
{
	for (const struct jsl_project_field *field = jsl_project_fields;
	     field->name != NULL; field++)
		if (strcmp(field->name, name) == 0)
			return field;
	return NULL;
}

/* The field whose name or option resembles @name most, or NULL. */
static const struct jsl_project_field *find_nearest(const char *name)
{
	struct jsl_nearest nearest = {.word = name};
	const struct jsl_project_field *best = NULL;

	for (const struct jsl_project_field *field = jsl_project_fields;
	     field->name != NULL; field++) {
		const char *before = nearest.name;

		jsl_nearest_offer(&nearest, field->name);
		jsl_nearest_offer(&nearest, field->location);
		if (field->option != NULL)
			jsl_nearest_offer(&nearest, field->option);
		/* The second case finds "main" for "mainClass". */
		if (nearest.name != before ||
		    (before == NULL &&
		     strncmp(name, field->name, strlen(field->name)) == 0))
			best = field;
	}
	return best;
}

static const char *remedy_for(const char *name)
{
	size_t len = strcspn(name, "-_");

	for (size_t i = 0; i < JSL_COUNT(excluded); i++)
		if (strlen(excluded[i].name) == len &&
		    strncmp(excluded[i].name, name, len) == 0)
			return excluded[i].remedy;
	return NULL;
}

static int refuse_name(const struct jsl_project_file *f, const char *name, bool in_limits)
{
	jsl_autofree char *at = jsl_format("%s%s", in_limits ? "limits." : "", name);
	const char *bare = name + strspn(name, "-");
	const struct jsl_project_field *nearest = find_nearest(bare);
	const char *side = in_limits ? " outside \"limits\"" : " inside \"limits\"";

	if (jsl_project_field_find(name) != NULL)
		return jsl_project_file_complain(f, at, "\"%s\" belongs%s", name, side);
	if (remedy_for(bare) != NULL)
		return jsl_project_file_complain(
			f, at, "\"%s\" is not allowed in a project file; %s", name,
			remedy_for(bare));
	if (nearest == NULL)
		return jsl_project_file_complain(
			f, at, "unknown field \"%s\"; see PROJECT FILE in jsl-client(1)",
			name);
	return jsl_project_file_complain(
		f, at, "unknown field \"%s\"; did you mean \"%s\"%s?", name,
		nearest->name, nearest->is_limit != in_limits ? side : "");
}

/* Projects are shared between systems, so both separators work on each of them. */
static void use_slashes(json_t *value)
{
	jsl_autofree char *path =
		json_is_string(value) ? strdup(json_string_value(value)) : NULL;

	for (size_t i = 0; i < json_array_size(value); i++)
		use_slashes(json_array_get(value, i));
	if (path == NULL)
		return;
	for (char *at = path; (at = strchr(at, '\\')) != NULL;)
		*at = '/';
	(void)json_string_set(value, path);
}

static int check_object(const struct jsl_project_file *f, json_t *object, bool in_limits);

static int check_member(const struct jsl_project_file *f, const char *name, json_t *value,
			bool in_limits)
{
	const struct jsl_project_field *field = jsl_project_field_find(name);

	if (field == NULL || field->is_limit != in_limits)
		return refuse_name(f, name, in_limits);
	if (!is_valid(field, value))
		return refuse_value(f, field, value);
	if (jsl_project_field_has_paths(field) || strcmp(name, "main_jar") == 0 ||
	    strcmp(name, "class_path") == 0)
		use_slashes(value);
	return json_is_object(value) ? check_object(f, value, true) : 0;
}

static int check_object(const struct jsl_project_file *f, json_t *object, bool in_limits)
{
	unsigned mistakes = 0;
	const char *name;
	json_t *value;

	json_object_foreach(object, name, value)
	{
		if (mistakes < MISTAKES_MAX)
			mistakes += check_member(f, name, value, in_limits) != 0;
	}
	return mistakes > 0 ? -EINVAL : 0;
}

int jsl_project_fields_check(const struct jsl_project_file *f)
{
	if (check_object(f, f->json, false) != 0)
		return -EINVAL;
	if (json_object_get(f->json, "name") == NULL)
		return jsl_project_file_complain(
			f, "", "\"name\" is missing; add it as in: \"name\": \"shop\"");
	/* The tests of a task make a complete version, even without a solution. */
	if (json_object_get(f->json, "artifact") == NULL &&
	    json_object_get(f->json, "cases") == NULL &&
	    json_object_get(f->json, "support") == NULL)
		return jsl_project_file_complain(f, "",
						 "\"artifact\" is missing; add it as in: "
						 "\"artifact\": \"target/shop-*.jar\"");
	return 0;
}
