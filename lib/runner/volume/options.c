/* SPDX-License-Identifier: BSD-2-Clause */
/* The options of a task; see options.h. */

#include "config.h"

#include <errno.h>
#include <fcntl.h>
#include <string.h>

#include "base/sized.h"
#include "runner/volume/helper/volume_proto.h"
#include "runner/volume/options.h"
#include "spec/volume_path.h"

static bool fits(const char *text, size_t size)
{
	return text != NULL && text[0] != '\0' && strlen(text) < size;
}

static bool is_absolute(const char *path)
{
	return fits(path, PATH_MAX) && path[0] == '/';
}

static bool begins_with_id(const char *text, size_t len)
{
	return len >= JSL_VOLUME_SHORT_ID_LEN && len < JSL_VOLUME_ID_BYTES &&
	       strspn(text, JSL_RUNNER__HEX_DIGITS) == len;
}

static bool is_snapshot_id(const char *id)
{
	return id != NULL && begins_with_id(id, strlen(id));
}

static bool are_snapshot_ids(const char *ids)
{
	for (size_t len, at = 0; ids[at] != '\0'; at += len + (ids[at + len] == ',')) {
		len = strcspn(ids + at, ",");
		if (!begins_with_id(ids + at, len))
			return false;
	}
	return strlen(ids) < JSL_VOLUME_FORGET_BYTES;
}

static bool is_valid_repository(const struct jsl_volume_repository *r)
{
	return is_absolute(r->restic) && fits(r->location, PATH_MAX) &&
	       r->password_file != NULL && fits(r->host, HOST_NAME_MAX + 1) &&
	       (r->credentials_dir == NULL || is_absolute(r->credentials_dir));
}

static bool is_entry(const char *path)
{
	char clean[JSL_VOLUME_ENTRY_SIZE];

	return path != NULL && jsl_volume_entry_clean(path, clean) &&
	       strcmp(path, clean) == 0;
}

static bool are_siblings(const char *a, const char *b)
{
	size_t len = (size_t)(basename(a) - a);

	return fits(a + len, NAME_MAX + 1) && strncmp(a, b, len) == 0 &&
	       basename(b) == b + len && fits(b + len, NAME_MAX + 1);
}

static bool suits_entry(const struct jsl_volume_task_opts *o)
{
	if (o->kind == JSL_VOLUME_STAGE && o->path == NULL)
		return o->archive == NULL;
	if (!is_entry(o->path))
		return false;
	if (jsl_volume_reads_entry(o->kind))
		return o->on_found != NULL &&
		       (o->snapshot != NULL || !jsl_volume_has_repository(o->kind));
	return o->path[0] != '\0' &&
	       (o->kind == JSL_VOLUME_STAGE ||
		(is_absolute(o->index) && are_siblings(o->dir, o->index)));
}

static bool suits_kind(const struct jsl_volume_task_opts *o)
{
	switch (o->kind) {
	case JSL_VOLUME_MEASURE:
	case JSL_VOLUME_EXPORT:
	case JSL_VOLUME_CLEAR: return is_absolute(o->dir);
	case JSL_VOLUME_MIRROR:
		return is_absolute(o->dir) && is_absolute(o->mirror) &&
		       is_absolute(o->index) && o->on_step != NULL;
	case JSL_VOLUME_IMPORT: return is_absolute(o->dir) && o->archive != NULL;
	case JSL_VOLUME_BACKUP: return o->dir == NULL || is_absolute(o->dir);
	case JSL_VOLUME_RESTORE:
		return is_absolute(o->dir) && is_snapshot_id(o->snapshot);
	case JSL_VOLUME_LIST: return o->dir == NULL && o->on_snapshot != NULL;
	case JSL_VOLUME_EXPIRE:
		if (o->forget != NULL)
			return o->dir == NULL && are_snapshot_ids(o->forget);
		return o->dir == NULL &&
		       (o->tags == NULL || (o->keep_last | o->keep_hourly |
					    o->keep_daily | o->keep_weekly) != 0);
	case JSL_VOLUME_VERIFY: return o->dir == NULL && o->read_percent <= 100;
	case JSL_VOLUME_READ_SNAPSHOT ... JSL_VOLUME_REMOVE:
		return is_absolute(o->dir) && suits_entry(o);
	default: return false;
	}
}

static bool is_valid(const struct jsl_volume_task_opts *o)
{
	if (o->lock_fd != -1 && (o->lock_fd < 0 || o->lock_fd > INT_MAX ||
				 fcntl((int)o->lock_fd, F_GETFD) < 0))
		return false;
	if (o->replicates != 0 && (o->on_step == NULL || (o->kind != JSL_VOLUME_MIRROR &&
							  o->kind != JSL_VOLUME_IMPORT)))
		return false;
	return suits_kind(o) && o->compression <= JSL_VOLUME_ZSTD && o->on_end != NULL &&
	       (o->tags == NULL || fits(o->tags, JSL_VOLUME_TAGS_BYTES)) &&
	       (o->former_host == NULL || fits(o->former_host, HOST_NAME_MAX + 1)) &&
	       (o->snapshot == NULL || is_snapshot_id(o->snapshot)) &&
	       (o->twin == NULL || is_snapshot_id(o->twin)) &&
	       (o->witness == NULL || is_snapshot_id(o->witness));
}

int jsl_runner__volume_options(struct jsl_volume_task_opts *ret_opts,
			       struct jsl_volume_repository *ret_repository,
			       const struct jsl_volume_task_opts *given)
{
	int err = jsl_opts__in(ret_opts, sizeof(*ret_opts), given,
			       JSL_SIZE_UP_TO(struct jsl_volume_task_opts, on_end));

	if (err != 0)
		return err;
	if (!is_valid(ret_opts))
		return -EINVAL;
	if (!jsl_volume_has_repository(ret_opts->kind)) {
		ret_opts->repository = NULL;
		return 0;
	}
	if (ret_opts->repository == NULL)
		return -EINVAL;
	err = jsl_opts__in(ret_repository, sizeof(*ret_repository), ret_opts->repository,
			   JSL_SIZE_UP_TO(struct jsl_volume_repository, timeout_ms));
	if (err != 0)
		return err;
	ret_opts->repository = ret_repository;
	return is_valid_repository(ret_repository) ? 0 : -EINVAL;
}
