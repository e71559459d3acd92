/* SPDX-License-Identifier: BSD-2-Clause */
/* Collects what the machines share; see shared.h. */

#include "config.h"

#include <errno.h>
#include <fcntl.h>
#include <fts.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>

#include "app/peer/machines/shared.h"
#include "base/cleanup.h"
#include "base/file.h"
#include "base/format.h"
#include "base/util.h"

const struct shared_place shared_places[SHARED_PLACES] = {
	[SHARED_SECRET] = {"secret", "cluster.secret-file"},
	[SHARED_TOKEN] = {"token"},
	{"snapshot-password", "volumes.password-file"},
	{"snapshot-env", "volumes.environment-file"},
	{"snapshot-credentials", "volumes.credentials-dir", .is_dir = true},
	{"shared", .is_dir = true},
};

/* The beginnings of the settings that describe the hardware or the files of a machine. */
static const char *const local_settings[] = {
	"peer ",
	"cluster.bootstrap=",
	"cluster.join=",
	"cluster.secret-file=",
	"runner.cgroup=",
	"runner.class-archives-mb=",
	"runner.classpath=",
	"runner.file-cache-mb=",
	"runner.jdk.",
	"runner.slots=",
	"runner.unpacked-mb=",
	"runner.user=",
	"functions.hibernation-dir=",
	"functions.hibernation-mb=",
	"functions.memory-mb=",
	"functions.reserve-mb=",
	"volumes.credentials-dir=",
	"volumes.dir=",
	"volumes.enabled=",
	"volumes.environment-file=",
	"volumes.password-file=",
	"volumes.restic=",
};

static const char *const shared_gateway_keys[] = {
	"certificates-need-hosting=",
	"forwarded-headers=",
	"functions-domain=",
	"origins=",
	"page=",
	"trusted-proxies=",
};

static bool begins_with_any(const char *text, const char *const *beginnings, size_t n)
{
	for (size_t i = 0; i < n; i++)
		if (strncmp(text, beginnings[i], strlen(beginnings[i])) == 0)
			return true;
	return false;
}

bool shared_has_setting(const char *setting, const struct jsl_conf_node *gateway)
{
	char *end;

	if (strncmp(setting, "gateway ", strlen("gateway ")) != 0)
		return !begins_with_any(setting, local_settings,
					JSL_COUNT(local_settings));
	return gateway != NULL &&
	       strtoull(setting + strlen("gateway "), &end, 10) == gateway->id &&
	       begins_with_any(end + 1, shared_gateway_keys,
			       JSL_COUNT(shared_gateway_keys));
}

const struct jsl_conf_node *shared_gateway(const struct jsl_conf *conf,
					   const struct jsl_conf_node *self)
{
	const struct jsl_conf_node *own =
		self != NULL ? jsl_conf_neighbour(conf, self, false) : NULL;

	return own != NULL || conf->n_gateways == 0 ? own : conf->gateways;
}

const char *shared_path(const struct jsl_conf *conf, const struct jsl_conf_node *self,
			size_t index)
{
	const struct jsl_conf_node *gateway = shared_gateway(conf, self);
	const char *paths[SHARED_PLACES] = {
		conf->cluster.secret_file,
		gateway != NULL ? gateway->token_file : NULL,
		conf->volumes.password_file,
		conf->volumes.environment_file,
		conf->volumes.credentials_dir,
	};

	if (paths[SHARED_TOKEN] == NULL && self != NULL)
		paths[SHARED_TOKEN] = self->token_file;
	return paths[index];
}

const char *shared_rest(const struct shared_place *place, const char *name)
{
	size_t len = strlen(place->name);

	if (strncmp(name, place->name, len) != 0 ||
	    name[len] != (place->is_dir ? '/' : '\0'))
		return NULL;
	for (const char *at = name; (at = strstr(at, "/..")) != NULL; at++)
		if (at[strlen("/..")] == '/' || at[strlen("/..")] == '\0')
			return NULL;
	return name + len;
}

char *shared_beside(const char *config, const char *name)
{
	const char *slash = strrchr(config, '/');

	return jsl_format("%.*s%s", slash != NULL ? (int)(slash - config) + 1 : 0, config,
			  name);
}

/* ---- files ---- */

int shared_read_file(const char *path, ProtobufCBinaryData *ret)
{
	struct stat st;
	jsl_autoclose int fd = jsl_file_open_regular(path, &st);
	char *data = NULL;
	size_t len = 0;
	int r = fd < 0 ? fd : jsl_file_read_all(fd, SHARED_BYTES_MAX, &data, &len);

	*ret = (ProtobufCBinaryData){len, (uint8_t *)data};
	return r;
}

static int by_name(const FTSENT **a, const FTSENT **b)
{
	return strcmp((*a)->fts_name, (*b)->fts_name);
}

int shared_each_file(const char *dir, int (*fn)(void *arg, const char *path), void *arg)
{
	FTS *walk = fts_open((char *[]){(char *)dir, NULL}, FTS_LOGICAL, by_name);
	const FTSENT *e;
	int r = 0;

	if (walk == NULL)
		return -errno;
	while (r == 0 && (e = fts_read(walk)) != NULL)
		if (e->fts_info == FTS_F && e->fts_level > 0)
			r = fn(arg, e->fts_path);
		else if ((e->fts_info == FTS_DNR || e->fts_info == FTS_NS) &&
			 e->fts_errno != ENOENT)
			r = -e->fts_errno;
	fts_close(walk);
	return r;
}

/* ---- collecting ---- */

struct collector {
	Enroll__Shared *shared;
	const struct jsl_conf_node *gateway;
	const char *name, *path; /* of the present place */
	size_t bytes;
};

static int add_setting(void *arg, const char *setting)
{
	struct collector *c = arg;
	const char *key = strchr(setting, '.');
	char *copy;

	if (!shared_has_setting(setting, c->gateway))
		return 0;
	if (c->shared->n_settings == SHARED_ITEMS_MAX)
		return -EFBIG;
	if (strncmp(setting, "gateway ", strlen("gateway ")) == 0)
		copy = jsl_format("gateway%s", key); /* each machine has its own ID */
	else
		copy = strdup(setting);
	if (copy == NULL)
		return -ENOMEM;
	c->shared->settings[c->shared->n_settings++] = copy;
	return 0;
}

static int add_file(void *arg, const char *path)
{
	struct collector *c = arg;
	const char *rest = path + strlen(c->path);
	Enroll__File *file;
	int r;

	if (c->shared->n_files == SHARED_ITEMS_MAX)
		return -EFBIG;
	file = malloc(sizeof(*file));
	if (file == NULL)
		return -ENOMEM;
	enroll__file__init(file);
	c->shared->files[c->shared->n_files++] = file;
	file->name = jsl_format("%s%s%s", c->name,
				*rest != '\0' && *rest != '/' ? "/" : "", rest);
	r = file->name != NULL ? shared_read_file(path, &file->data) : -ENOMEM;
	c->bytes += file->data.len;
	return r == 0 && c->bytes > SHARED_BYTES_MAX ? -EFBIG : r;
}

static int add_place(struct collector *c, const struct jsl_conf *conf,
		     const struct jsl_conf_node *self, size_t index, char *errmsg)
{
	const struct shared_place *place = &shared_places[index];
	jsl_autofree char *beside = shared_beside(conf->path, place->name);
	int r;

	c->name = place->name;
	c->path = index == SHARED_PLACES - 1 ? beside : shared_path(conf, self, index);
	if (c->path == NULL && index <= SHARED_TOKEN)
		return jsl_refuse(errmsg, JSL_CONF_ERRMSG_MAX, -ENOKEY,
				  "%s has no %s-file; run jsl-setup there first",
				  conf->path, place->name);
	if (c->path == NULL)
		return 0;
	r = place->is_dir ? shared_each_file(c->path, add_file, c) : add_file(c, c->path);
	if (r == 0)
		return 0;
	return jsl_refuse(
		errmsg, JSL_CONF_ERRMSG_MAX, r,
		"cannot read %s: %s. The peer's user must be able to read it, and "
		"all shared files together may have 1 MB",
		c->path, strerror(-r));
}

static int collect(Enroll__Shared *shared, const struct jsl_conf *conf, uint64_t id,
		   char *errmsg)
{
	struct collector c = {.shared = shared};
	const struct jsl_conf_node *self;
	int r = jsl_conf_pick(conf, false, id, &self, errmsg, JSL_CONF_ERRMSG_MAX);

	if (r < 0)
		return r;
	c.gateway = shared_gateway(conf, self);
	r = jsl_conf_each(conf, add_setting, &c);
	for (size_t i = 0; r == 0 && i < SHARED_PLACES; i++)
		r = add_place(&c, conf, self, i, errmsg);
	return r;
}

int shared_read(Enroll__Shared **ret_shared, const char *config, uint64_t id,
		char errmsg[JSL_CONF_ERRMSG_MAX])
{
	Enroll__Shared *shared = malloc(sizeof(*shared));
	struct jsl_conf *conf = NULL;
	int r = -ENOMEM;

	snprintf(errmsg, JSL_CONF_ERRMSG_MAX, "out of memory");
	if (shared == NULL)
		return r;
	*shared = (Enroll__Shared)ENROLL__SHARED__INIT;
	shared->settings = calloc(SHARED_ITEMS_MAX, sizeof(void *));
	shared->files = calloc(SHARED_ITEMS_MAX, sizeof(void *));
	if (shared->settings != NULL && shared->files != NULL)
		r = jsl_conf_load(&conf, config, errmsg, JSL_CONF_ERRMSG_MAX);
	if (r == 0)
		r = collect(shared, conf, id, errmsg);
	jsl_conf_free(conf);
	if (r < 0)
		shared_free(shared);
	else
		*ret_shared = shared;
	return r;
}

void shared_free(Enroll__Shared *shared)
{
	if (shared == NULL)
		return;
	for (size_t i = 0; i < shared->n_files; i++)
		if (shared->files[i]->data.len > 0)
			explicit_bzero(shared->files[i]->data.data,
				       shared->files[i]->data.len);
	enroll__shared__free_unpacked(shared, NULL);
}
