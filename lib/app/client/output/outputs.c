/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The files that a job has collected; see outputs.h. Their names come from the gateway,
 * so each one is checked: no file lands outside the directory. A file gets its name only
 * when it is whole, so a failure keeps an earlier file of that name.
 */

#include "config.h"

#include <errno.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "app/client/api/request.h"
#include "app/client/base/file.h"
#include "app/client/base/json.h"
#include "app/client/base/print.h"
#include "app/client/output/outputs.h"
#include "base/cleanup.h"

struct saving {
	const struct client *c;
	json_t *folders; /* the names that cases have got, as keys */
	size_t n_files;
	int code;
};

struct download {
	int fd, err;
	uint64_t left; /* bytes */
};

int client_outputs_check(const struct client_line *line)
{
	const char *dir = client_string(line->options, "outputs", NULL);
	struct stat st;

	if (dir == NULL)
		return 0;
	if (client_command_is(line, "submit") && client_option(line, "follow") == NULL)
		return client_usage("--outputs needs the end of the job: add -f");
	if (*dir != '\0' && (stat(dir, &st) == 0 ? S_ISDIR(st.st_mode) : errno == ENOENT))
		return 0;
	client_complain("--outputs '%s': name a directory, or a new one", dir);
	return CLIENT_EXIT_USAGE;
}

/* True if no part of @name is empty, "." or "..". */
static bool stays_below(const char *name)
{
	for (size_t len;; name += len + 1) {
		len = strcspn(name, "/");
		if (len <= 2 && strspn(name, ".") == len)
			return false;
		if (name[len] == '\0')
			return true;
	}
}

static int take(void *arg, const char *data, size_t len)
{
	struct download *d = arg;

	if (len > d->left)
		return 1;
	d->left -= len;
	d->err = jsl_file_write_all(d->fd, data, len);
	return d->err != 0;
}

/* A path (given) beside @path, which has a slash. */
static char *temporary_for(const char *path)
{
	return client_format("%.*s/.jsl-%ld.part", (int)(strrchr(path, '/') - path), path,
			     (long)getpid());
}

/* Returns true after a failure that may pass. Otherwise *@ret_code is the result. */
static bool try_file(const struct client *c, const char *path, const json_t *output,
		     struct client_retry *retry, int *ret_code)
{
	client_autoreply struct client_reply reply = {0};
	jsl_autofree char *hash = client_escape(client_string(output, "file", ""));
	jsl_autofree char *route = client_format("/files/%s", hash);
	jsl_autofree char *temporary = temporary_for(path);
	jsl_autodraft struct jsl_draft draft = JSL_DRAFT_INIT;
	struct download d = {
		.left = (uint64_t)json_integer_value(json_object_get(output, "size"))};
	const struct client_request req = {
		.path = route, .sink = take, .arg = &d, .stream = true};
	bool ok = d.left == 0;

	d.err = client_make_parents(temporary);
	if (d.err == 0)
		d.err = jsl_draft_init(&draft, AT_FDCWD, temporary, 0666);
	d.fd = draft.fd;
	if (d.err == 0 && !ok)
		ok = client_fetch(c, &req, &reply) == 0 && reply.status == 200 &&
		     d.left == 0;
	if (ok && d.err == 0)
		d.err = jsl_draft_commit(&draft, path, JSL_DRAFT_UNSYNCED);
	*ret_code = ok && d.err == 0 ? 0 : CLIENT_EXIT_CLUSTER;
	if (*ret_code == 0)
		return false;
	if (d.err != 0)
		client_complain("%s: %s", path, jsl_strerror(d.err));
	else if (reply.status == 200)
		client_complain("%s: the gateway has sent a file of another size", path);
	else if (client_retry(c, retry, &reply))
		return true;
	else
		(void)client_problem(c, &reply, path);
	return false;
}

static int save_file(const struct client *c, const char *name, const json_t *output)
{
	jsl_autofree char *path = client_format("%s/%s", c->outputs, name);
	struct client_retry retry = {.reached = true};
	int code = CLIENT_EXIT_CLUSTER;

	if (!stays_below(name))
		client_complain("the gateway has sent '%s' as the name of a file", name);
	else
		while (try_file(c, path, output, &retry, &code))
			continue;
	return code;
}

/* @folder is "", or ends with a slash. */
static void save_run(struct saving *s, const char *folder, const json_t *run)
{
	const json_t *outputs = json_object_get(run, "outputs");

	for (size_t i = 0; i < json_array_size(outputs); i++) {
		const json_t *output = json_array_get(outputs, i);
		const char *error = client_string(output, "error", NULL);
		jsl_autofree char *name =
			client_format("%s%s", folder, client_string(output, "name", ""));

		if (error != NULL)
			client_complain("%s was not kept: %s", name, error);
		s->n_files += error == NULL;
		if (s->c->outputs != NULL &&
		    (error != NULL || save_file(s->c, name, output) != 0))
			s->code = CLIENT_EXIT_CLUSTER;
	}
}

/* A case without a name of its own gets its number, as in the table. */
static char *folder_of(struct saving *s, const json_t *one, size_t index)
{
	const char *name = client_string(one, "name", "");
	bool is_usable = stays_below(name) && name[0] != '#' &&
			 json_object_get(s->folders, name) == NULL;

	json_object_set_new(s->folders, name, json_true());
	return is_usable ? client_format("%s/", name) : client_format("#%zu/", index + 1);
}

int client_outputs_save(const struct client *c, const json_t *job)
{
	const json_t *cases = json_object_get(job, "cases");
	json_auto_t *folders = json_object();
	struct saving s = {.c = c, .folders = folders};

	save_run(&s, "", job);
	for (size_t i = 0; i < json_array_size(cases); i++) {
		jsl_autofree char *folder = folder_of(&s, json_array_get(cases, i), i);

		save_run(&s, folder, json_array_get(cases, i));
	}
	if (c->outputs != NULL && s.n_files == 0 && s.code == 0)
		client_complain(
			"the job has no collected files, so nothing is saved in %s",
			c->outputs);
	if (c->outputs == NULL && s.n_files > 0 && !c->json)
		client_complain(
			"to save the %zu collected file%s, use: show --outputs DIR %s",
			s.n_files, s.n_files == 1 ? "" : "s",
			client_string(job, "id", ""));
	return s.code;
}
