/* SPDX-License-Identifier: BSD-2-Clause */
/* The user's saved gateways; see saved.h. Messages never quote the file. */

#include "config.h"

#include <errno.h>
#include <string.h>
#include <sys/file.h>
#include <sys/stat.h>

#include "app/client/base/file.h"
#include "app/client/base/json.h"
#include "app/client/base/print.h"
#include "app/client/login/saved.h"
#include "app/client/login/url.h"
#include "base/cleanup.h"

#define FILE_MAX (1u << 20)
#define BOM	 "\xef\xbb\xbf"

void client_saved_deinit(struct client_saved *s)
{
	free(s->path);
	json_decref(s->root);
	if (s->lock != NULL)
		(void)fclose(s->lock);
}

/* As the XDG specification demands, a relative base directory is ignored. */
static char *file_path(void)
{
	const char *config = getenv("XDG_CONFIG_HOME"), *home = getenv("HOME");
	const char *own = getenv("JSL_CONFIG_DIR");

	if (own != NULL && *own != '\0')
		return client_format("%s/gateways.json", own);
	if (config != NULL && *config == '/')
		return client_format("%s/jsl/gateways.json", config);
	if (home != NULL && *home == '/')
		return client_format("%s/.config/jsl/gateways.json", home);
	return NULL;
}

static int fail(const char *action, const char *path, int err)
{
	client_complain("cannot %s %s: %s", action, path, jsl_strerror(err));
	return CLIENT_EXIT_USAGE;
}

/* ---- reading ---- */

static bool is_valid_gateway(json_t *gateway)
{
	const char *url, *token = NULL, *ca_file;

	return json_unpack(gateway, "{s:s,s?s,s?s}", "url", &url, "token", &token,
			   "cacert", &ca_file) == 0 &&
	       (token == NULL || client_is_token(token, strlen(token)));
}

/* What is wrong with the content of the file, or NULL. */
static const char *defect(json_t *root)
{
	json_t *gateways = json_object_get(root, "gateways"), *gateway;
	const char *name;

	if (!json_is_object(gateways))
		return "the object \"gateways\" is missing";
	json_object_foreach(gateways, name, gateway)
	{
		if (!is_valid_gateway(gateway))
			return "a gateway has an invalid url, token or cacert";
	}
	name = client_string(root, "default", CLIENT_LOCAL_NAME);
	if (strcmp(name, CLIENT_LOCAL_NAME) != 0 &&
	    json_object_get(gateways, name) == NULL)
		return "the default gateway is not listed";
	return NULL;
}

static int parse(struct client_saved *s)
{
	static const char remedy[] = "fix the file, or delete it and log in again";
	jsl_autofree char *text = NULL;
	json_error_t error;
	size_t len, skip;
	int err = jsl_file_load(s->path, FILE_MAX, &text, &len);

	if (err != 0)
		return fail("read", s->path, err);
	skip = strncmp(text, BOM, strlen(BOM)) == 0 ? strlen(BOM) : 0;
	s->root = json_loadb(text + skip, len - skip, JSON_REJECT_DUPLICATES, &error);
	if (s->root == NULL)
		client_complain("%s:%d: invalid JSON; %s", s->path, error.line, remedy);
	else if (defect(s->root) != NULL)
		client_complain("%s: %s; %s", s->path, defect(s->root), remedy);
	else
		return 0;
	return CLIENT_EXIT_USAGE;
}

/* A service may have no access to the directory in its $HOME. */
static bool is_absent(int error)
{
	return error == ENOENT || error == ENOTDIR || error == EACCES;
}

int client_saved_read(struct client_saved *s)
{
	struct stat st = {0};

	s->path = file_path();
	if (s->path == NULL || (stat(s->path, &st) != 0 && is_absent(errno)))
		s->root = json_pack("{s:{}}", "gateways");
	else if (parse(s) != 0)
		return CLIENT_EXIT_USAGE;
	if ((st.st_mode & 077) != 0 && s->lock == NULL)
		client_complain("warning: other users may be able to read your "
				"credentials; run: chmod 600 %s",
				s->path);
	s->gateways = json_object_get(s->root, "gateways");
	if (json_object_get(s->gateways, CLIENT_LOCAL_NAME) == NULL)
		json_object_set_new(s->gateways, CLIENT_LOCAL_NAME,
				    json_pack("{s:s}", "url", CLIENT_LOCAL_URL));
	return 0;
}

/* ---- writing ---- */

/* Like client_file_create(), with access for the user only. */
static FILE *create_private(const char *path, const char *mode)
{
	mode_t mask = umask(077);
	FILE *file = client_file_create(path, mode);

	umask(mask);
	return file;
}

int client_saved_lock(struct client_saved *s)
{
	jsl_autofree char *path = file_path();
	jsl_autofree char *lock_path = NULL;

	if (path == NULL) {
		client_complain("cannot save gateways: set HOME or XDG_CONFIG_HOME to an "
				"absolute path");
		return CLIENT_EXIT_USAGE;
	}
	lock_path = client_format("%s.lock", path);
	s->lock = create_private(lock_path, "ae");
	if (s->lock == NULL || flock(fileno(s->lock), LOCK_EX) != 0)
		return fail("write", path, -errno);
	return client_saved_read(s);
}

int client_saved_write(const struct client_saved *s)
{
	jsl_autofree char *link_target = realpath(s->path, NULL);
	const char *path = link_target != NULL ? link_target : s->path;
	jsl_autofree char *temporary = client_format("%s.new", path);
	jsl_autofree char *json = json_dumps(s->root, JSON_INDENT(2));
	jsl_autofree char *text = json != NULL ? client_format("%s\n", json) : NULL;
	int err =
		text != NULL ? client_file_replace(path, temporary, text, 0600) : -ENOMEM;

	return err == 0 ? 0 : fail("write", path, err);
}

/* ---- lookups ---- */

const char *client_saved_default(const struct client_saved *s)
{
	return client_string(s->root, "default", CLIENT_LOCAL_NAME);
}

const char *client_saved_field(const struct client_saved *s, const char *name,
			       const char *field)
{
	return client_string(json_object_get(s->gateways, name), field, NULL);
}

const char *client_saved_find(const struct client_saved *s, const char *word)
{
	const char *name, *found = NULL;
	json_t *gateway;

	json_object_foreach(s->gateways, name, gateway)
	{
		if (strcmp(name, word) == 0)
			return name;
		if (client_url_equal(client_string(gateway, "url", ""), word) &&
		    (client_saved_field(s, found, "token") == NULL ||
		     strcmp(name, client_saved_default(s)) == 0))
			found = name;
	}
	return found;
}
