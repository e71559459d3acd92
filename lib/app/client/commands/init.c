/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * jsl-client init, which writes jsl.json and, in an empty directory, a first handler. It
 * contacts no gateway. The only file that it ever replaces is jsl.json, with --force.
 */

#include "config.h"

#include <errno.h>
#include <string.h>
#include <sys/stat.h>

#include "app/client/base/file.h"
#include "app/client/base/json.h"
#include "app/client/base/print.h"
#include "app/client/cli/settings.h"
#include "app/client/commands/commands.h"
#include "app/client/init/detect.h"
#include "app/client/init/source.h"
#include "app/client/init/starter.h"
#include "app/client/project/resolve.h"
#include "base/cleanup.h"

#define NAME_BYTES_MAX 64

/* ---- the command line ---- */

static bool can_save(const char *option, json_t *value)
{
	json_auto_t *options = json_pack("{s:O}", option, value);
	const struct client_line line = {.options = options};
	json_auto_t *fields = client_option_fields(&line);

	return client_option_outside(&line, CLIENT_COMMON | CLIENT_JDK) == NULL ||
	       (json_object_size(fields) > 0 && strcmp(option, "owner") != 0);
}

static int check_options(const struct client_line *line)
{
	const char *option;
	json_t *value;

	json_object_foreach(line->options, option, value)
	{
		if (can_save(option, value))
			continue;
		client_complain("init does not save --%s; pass that option to deploy",
				option);
		return CLIENT_EXIT_USAGE;
	}
	return client_settings_check_volume(line, NULL);
}

static int check_name(const char *name)
{
	if (strlen(name) <= NAME_BYTES_MAX && client_matches(name, "[a-zA-Z0-9]*") &&
	    !client_matches(name, "*[!a-zA-Z0-9._-]* *.java *.[jw]ar *.zip"))
		return 0;
	client_complain("'%s' is not a function name such as my-shop; init works in the "
			"current directory, and takes a name before any files",
			name);
	return CLIENT_EXIT_USAGE;
}

static int check_words(const struct client_line *line)
{
	for (size_t i = 2; i < line->n_words; i++) {
		if (client_matches(line->words[i], "/* .. ../* */.. */../*")) {
			client_complain("%s: must be a relative path inside the project",
					line->words[i]);
			return CLIENT_EXIT_USAGE;
		}
	}
	return line->n_words > 1 ? check_name(line->words[1]) : 0;
}

static json_t *list_of(char *const *words, size_t n)
{
	json_t *list = json_array();

	for (size_t i = 0; i < n; i++)
		json_array_append_new(list, json_string_nocheck(words[i]));
	return list;
}

static json_t *chosen_fields(const struct client_line *line)
{
	json_t *fields = json_object();

	if (line->n_words > 1)
		json_object_set_new(fields, "name", json_string(line->words[1]));
	if (line->n_words == 3)
		json_object_set_new(fields, "artifact",
				    json_string_nocheck(line->words[2]));
	if (line->n_words > 3)
		json_object_set_new(fields, "artifact",
				    list_of(line->words + 2, line->n_words - 2));
	json_object_update_new(fields, client_option_fields(line));
	json_object_del(fields, "force");
	if (client_option(line, "jdk") != NULL)
		json_object_set(fields, "jdk", client_option(line, "jdk"));
	if (line->n_args > 0)
		json_object_set_new(fields, "args", list_of(line->args, line->n_args));
	return fields;
}

/* JVM options add up, and the JVM uses the last value of a property. */
static void apply_chosen(json_t *fields, json_t *chosen)
{
	if (json_array_extend(json_object_get(fields, "jvm_options"),
			      json_object_get(chosen, "jvm_options")) == 0)
		json_object_del(chosen, "jvm_options");
	json_object_update(fields, chosen);
}

/* ---- writing ---- */

/* Returns 0, or -errno without leaving a partial file. */
static int create(const char *path, const char *text)
{
	FILE *file = fopen(path, "wxe");
	int err;

	if (file == NULL)
		return -errno;
	fputs(text, file);
	err = client_file_close(file);
	if (err != 0)
		(void)unlink(path);
	return err;
}

static int write_file(const char *path, const char *text, bool force)
{
	jsl_autofree char *temporary = client_format(".%s.%d", path, (int)getpid());
	int err = force ? client_file_replace(path, temporary, text, 0666)
			: create(path, text);

	if (err != 0) {
		client_complain("cannot write %s: %s", path, jsl_strerror(err));
		return CLIENT_EXIT_USAGE;
	}
	client_complain("wrote %s", path);
	return 0;
}

static int write_starter(const char *name)
{
	jsl_autofree char *class = client_starter_class(name);
	jsl_autofree char *path = client_format("%s.java", class);
	jsl_autofree char *source = client_starter_source(name);

	return write_file(path, source, false);
}

static void print_advice(const struct client_plan *p)
{
	if (strcmp(client_string(p->fields, "access", ""), "public") == 0)
		client_complain(
			"the function will be public, so anyone can call it; to require "
			"an API key, set \"access\" to \"keys\"");
	if (json_is_true(json_object_get(p->fields, "hibernate")))
		client_complain(
			"it will hibernate when it is idle; if it has background work, "
			"add \"min_instances\": 1");
	for (size_t i = 0; i < json_array_size(p->notes); i++)
		client_complain("%s", json_string_value(json_array_get(p->notes, i)));
	if (p->build != NULL)
		client_complain("next, run: %s && jsl-client deploy", p->build);
	else
		client_complain("next, run: jsl-client deploy");
}

/* The options may have values that deploy would refuse. */
static bool is_valid(const char *text)
{
	struct jsl_project_file file = {0};
	int r = client_project_parse(&file, (struct jsl_bytes){text, strlen(text)});

	jsl_project_file_deinit(&file);
	return r == 0;
}

static int write_project(const struct client_plan *p, bool force)
{
	/* In ASCII, the text is also safe for a terminal. */
	jsl_autofree char *json =
		json_dumps(p->fields, JSON_INDENT(2) | JSON_ENSURE_ASCII);
	jsl_autofree char *text = NULL;

	if (json == NULL)
		return client_usage("the arguments of init must be UTF-8");
	text = client_format("%s\n", json);
	if (!is_valid(text)) {
		client_complain("nothing was written; correct the options of init");
		return CLIENT_EXIT_USAGE;
	}
	if (p->kind != NULL)
		client_complain("found %s", p->kind);
	if ((p->needs_starter &&
	     write_starter(client_string(p->fields, "name", "")) != 0) ||
	    write_file(JSL_PROJECT_FILE, text, force) != 0)
		return CLIENT_EXIT_USAGE;
	fputs(text, stdout);
	if (client_flush() != 0)
		return CLIENT_EXIT_CLUSTER;
	print_advice(p);
	return 0;
}

int client_init(const struct client *c, const struct client_line *line)
{
	jsl_autofree char *dir = get_current_dir_name();
	jsl_autofree char *name = client_starter_name(dir != NULL ? basename(dir) : "");
	json_auto_t *fields = json_pack("{s:s}", "name", name);
	json_auto_t *chosen = chosen_fields(line);
	json_auto_t *notes = json_array();
	struct client_plan plan = {.chosen = chosen, .fields = fields, .notes = notes};
	bool force = client_option(line, "force") != NULL;
	struct stat st;
	int r;

	(void)c;
	if (check_options(line) != 0 || check_words(line) != 0)
		return CLIENT_EXIT_USAGE;
	if (!force && lstat(JSL_PROJECT_FILE, &st) == 0) {
		client_complain(
			JSL_PROJECT_FILE
			" already exists; edit it, or replace it with init --force");
		return CLIENT_EXIT_USAGE;
	}
	if (line->n_words <= 2 && client_plan_detect(&plan) != 0)
		return CLIENT_EXIT_USAGE;
	apply_chosen(fields, chosen);
	r = write_project(&plan, force);
	free(plan.build);
	return r;
}
