/* SPDX-License-Identifier: BSD-2-Clause */
/* Installs the shared settings and files; see install.h. */

#include "config.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>

#include "app/daemon/daemon.h"
#include "app/peer/machines/install.h"
#include "base/cleanup.h"
#include "base/clock.h"
#include "base/file.h"
#include "base/format.h"

#define SETTINGS_MAX (4 * JSL_NODE_PEERS_MAX + 2 * SHARED_ITEMS_MAX)

#define DRAFT	".jsl-new"
#define HEADING "# jsl-peer has written this file. jsl.conf(5) describes the settings.\n"

/* ---- files ---- */

/* The owner and the mode of a file that does not exist yet. */
static struct stat like_credential(const struct install *in)
{
	struct stat st = {.st_uid = geteuid(), .st_gid = getegid()}, dir;

	if (geteuid() == 0 && stat(in->data_dir, &dir) == 0)
		st = dir;
	st.st_mode = 0600;
	return st;
}

static int make_parents(char *path, const struct stat *like)
{
	int r = 0;

	for (char *slash = path; r == 0 && (slash = strchr(slash + 1, '/')) != NULL;) {
		*slash = '\0';
		if (mkdir(path, 0700) == 0)
			r = chown(path, like->st_uid, like->st_gid) == 0 ? 0 : -errno;
		else if (errno != EEXIST)
			r = -errno;
		*slash = '/';
	}
	return r;
}

static int write_draft(struct jsl_draft *draft, char *path, ProtobufCBinaryData data,
		       const struct stat *like)
{
	int r = make_parents(path, like);

	if (r == 0)
		r = jsl_draft_init(draft, AT_FDCWD, path, 0600);
	if (r < 0)
		return r;
	if ((geteuid() == 0 && fchown(draft->fd, like->st_uid, like->st_gid) < 0) ||
	    fchmod(draft->fd, like->st_mode & 0777) < 0)
		return -errno;
	return jsl_file_write_all(draft->fd, data.data, data.len);
}

static int keep_old(const struct install *in, const char *path, ProtobufCBinaryData data)
{
	const struct stat own = {
		.st_uid = geteuid(), .st_gid = getegid(), .st_mode = 0600};
	jsl_autofree char *name =
		jsl_format("replaced/%s.%" PRIu64, strrchr(path, '/') + 1, jsl_wall_us());
	jsl_autofree char *copy = name != NULL ? shared_beside(in->config, name) : NULL;
	jsl_autofree char *temporary = copy != NULL ? jsl_format("%s" DRAFT, copy) : NULL;
	jsl_autodraft struct jsl_draft draft = JSL_DRAFT_INIT;
	int r = temporary != NULL ? write_draft(&draft, temporary, data, &own) : -ENOMEM;

	return r < 0 ? r : jsl_draft_commit(&draft, copy, JSL_DRAFT_DURABLE);
}

/* A refused draft stays, because the message names one of its lines. */
static int check_draft(const struct install *in, struct jsl_draft *draft)
{
	char errmsg[JSL_CONF_ERRMSG_MAX] = "out of memory";
	struct jsl_conf *conf = NULL;

	if (jsl_conf_load(&conf, draft->path, errmsg, sizeof(errmsg)) == 0) {
		jsl_conf_free(conf);
		return 0;
	}
	draft->path = NULL;
	return daemon_fail(in->program, "the shared settings do not fit this machine: %s",
			   errmsg);
}

/* A link stays, and its target is replaced. */
int install_file(const struct install *in, const char *path, ProtobufCBinaryData data)
{
	jsl_autofree char *resolved = realpath(path, NULL);
	const char *target = resolved != NULL ? resolved : path;
	jsl_autofree char *temporary = jsl_format("%s" DRAFT, target);
	jsl_autodraft struct jsl_draft draft = JSL_DRAFT_INIT;
	struct stat like = like_credential(in);
	ProtobufCBinaryData old;
	int r = shared_read_file(target, &old);
	jsl_autofree uint8_t *old_data = old.data;

	if (r == 0 && jsl_store_same((ProtobufCBinaryData){old.len, old_data}, data))
		return 0;
	if (r == -ENOENT && path == in->config)
		like.st_mode = 0640;
	if (r == 0)
		r = stat(target, &like) == 0 ? keep_old(in, target, old) : -errno;
	if (r == 0 || r == -ENOENT)
		r = temporary != NULL ? write_draft(&draft, temporary, data, &like)
				      : -ENOMEM;
	if (r == 0 && path == in->config && check_draft(in, &draft) != 0)
		return EXIT_FAILURE;
	if (r == 0)
		r = jsl_draft_commit(&draft, target, JSL_DRAFT_DURABLE);
	if (r < 0)
		return daemon_fail(in->program, "cannot write %s: %s", path,
				   strerror(-r));
	fprintf(stderr, "Wrote %s.\n", path);
	return 0;
}

/* ---- places ---- */

struct place {
	const struct install *in;
	const Enroll__Shared *shared;
	const struct shared_place *place;
	char *path;
};

static int remove_if_obsolete(void *arg, const char *path)
{
	const struct place *p = arg;
	const char *own = path + strlen(p->path);
	ProtobufCBinaryData old;
	int r;

	for (size_t i = 0; i < p->shared->n_files; i++) {
		const char *rest = shared_rest(p->place, p->shared->files[i]->name);

		if (rest != NULL &&
		    strcmp(rest + strspn(rest, "/"), own + strspn(own, "/")) == 0)
			return 0;
	}
	r = shared_read_file(path, &old);
	if (r == 0)
		r = keep_old(p->in, path, old);
	free(old.data);
	return r == 0 && unlink(path) < 0 ? -errno : r;
}

/* *@ret_path is given, and is NULL if nothing is shared there. */
static int install_place(const struct install *in, const Enroll__Shared *shared,
			 size_t index, char **ret_path)
{
	const char *configured = shared_path(in->conf, in->self, index);
	const char *name = shared_places[index].name;
	jsl_autofree char *path = configured != NULL ? realpath(configured, NULL) : NULL;
	struct place p = {in, shared, &shared_places[index], NULL};
	bool has_any = false;
	int r = 0;

	if (path == NULL && (path = shared_beside(in->config, name)) == NULL)
		return daemon_fail(in->program, "out of memory");
	p.path = path;
	for (size_t i = 0; r == 0 && i < shared->n_files; i++) {
		const char *rest = shared_rest(p.place, shared->files[i]->name);
		jsl_autofree char *target =
			rest != NULL ? jsl_format("%s%s", path, rest) : NULL;

		if (rest == NULL)
			continue;
		has_any = true;
		r = target != NULL ? install_file(in, target, shared->files[i]->data)
				   : daemon_fail(in->program, "out of memory");
	}
	if (r == 0 && shared_places[index].is_dir && (has_any || configured == NULL) &&
	    shared_each_file(path, remove_if_obsolete, &p) < 0)
		r = daemon_fail(in->program, "cannot remove the obsolete files in %s",
				path);
	*ret_path = has_any ? jsl_steal(&path) : NULL;
	return r;
}

/* ---- the configuration ---- */

struct draft {
	const struct install *in;
	char *settings[SETTINGS_MAX];
	size_t n, n_found; /* of those, the ones that the present file has too */
	size_t n_present;
};

/* Takes @setting, which is NULL without memory. A later value replaces an earlier one. */
static int add(struct draft *d, char *setting)
{
	size_t at = 0;

	if (setting == NULL || d->n == SETTINGS_MAX) {
		free(setting);
		return -ENOMEM;
	}
	while (at < d->n &&
	       strncmp(d->settings[at], setting, strcspn(setting, "=") + 1) != 0)
		at++;
	if (at == d->n)
		d->n++;
	free(d->settings[at]);
	d->settings[at] = setting;
	return 0;
}

static bool is_setting(const char *setting, const char *name)
{
	return name != NULL && strncmp(setting, name, strlen(name)) == 0 &&
	       setting[strlen(name)] == '=';
}

static int add_if_local(void *arg, const char *setting)
{
	struct draft *d = arg;
	const struct install *in = d->in;
	bool is_of_node = setting[strcspn(setting, " .")] == ' ';

	if ((is_of_node && in->nodes != NULL) ||
	    shared_has_setting(setting, shared_gateway(in->conf, in->self)))
		return 0;
	for (size_t i = 0; i < SHARED_PLACES; i++)
		if (is_setting(setting, shared_places[i].setting))
			return 0;
	return add(d, strdup(setting));
}

static int add_shared(struct draft *d, const char *setting)
{
	const char *key = setting + strcspn(setting, ".=");

	if (!jsl_conf_is_setting(setting))
		return -EINVAL;
	if (strncmp(setting, "gateway.", strlen("gateway.")) != 0)
		return add(d, strdup(setting));
	if (d->in->gateway == 0)
		return 0;
	return add(d, jsl_format("gateway %" PRIu64 "%s", d->in->gateway, key));
}

static int add_path(struct draft *d, size_t index, const char *path)
{
	jsl_autofree char *value = jsl_conf_quote(path);
	const char *setting = shared_places[index].setting;
	const struct install *in = d->in;
	int r = value != NULL ? 0 : -ENOMEM;

	if (r == 0 && setting != NULL)
		return add(d, jsl_format("%s=%s", setting, value));
	if (r < 0 || index != SHARED_TOKEN || in->nodes == NULL)
		return r;
	r = add(d, jsl_format("peer %" PRIu64 ".token-file=%s", in->peer, value));
	if (r == 0)
		r = add(d, jsl_format("gateway %" PRIu64 ".token-file=%s", in->gateway,
				      value));
	return r;
}

static int count_present(void *arg, const char *setting)
{
	struct draft *d = arg;

	d->n_present++;
	for (size_t i = 0; i < d->n; i++)
		d->n_found += strcmp(d->settings[i], setting) == 0;
	return 0;
}

/* A file that already has these settings keeps its comments. */
static int write_conf(struct draft *d)
{
	jsl_autofree char *body = NULL, *text = NULL;
	size_t len;

	if (jsl_conf_each(d->in->conf, count_present, d) == 0 && d->n_found == d->n &&
	    d->n_present == d->n)
		return 0;
	if (jsl_conf_render((const char *const *)d->settings, d->n, &body, &len) == 0)
		text = jsl_format(HEADING "%s", body);
	if (text == NULL)
		return daemon_fail(d->in->program, "out of memory");
	return install_file(d->in, d->in->config,
			    (ProtobufCBinaryData){strlen(text), (uint8_t *)text});
}

static int install_all(struct draft *d, const Enroll__Shared *shared)
{
	const struct install *in = d->in;
	int r = jsl_conf_each(in->conf, add_if_local, d);

	for (size_t i = 0; r == 0 && in->nodes != NULL && in->nodes[i] != NULL; i++)
		r = add(d, strdup(in->nodes[i]));
	for (size_t i = 0; r == 0 && i < shared->n_settings; i++)
		r = add_shared(d, shared->settings[i]);
	for (size_t i = 0; r == 0 && i < SHARED_PLACES; i++) {
		jsl_autofree char *path = NULL;

		if (install_place(in, shared, i, &path) != 0)
			return EXIT_FAILURE;
		if (path != NULL)
			r = add_path(d, i, path);
	}
	if (r < 0)
		return daemon_fail(in->program, "cannot draft %s: %s", in->config,
				   strerror(-r));
	return write_conf(d);
}

int install_shared(const struct install *in, const Enroll__Shared *shared)
{
	jsl_autofree struct draft *d = calloc(1, sizeof(*d));
	int status;

	if (d == NULL)
		return daemon_fail(in->program, "out of memory");
	d->in = in;
	status = install_all(d, shared);
	for (size_t i = 0; i < d->n; i++)
		free(d->settings[i]);
	return status;
}
