/* SPDX-License-Identifier: BSD-2-Clause */
/* The stored files of a job; see files.h. */

#include "config.h"

#include <assert.h>
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include <jsl/err.h>

#include "base/cleanup.h"
#include "base/format.h"
#include "base/util.h"
#include "runner/files/files.h"
#include "runner/files/stage.h"

int jsl_runner__source_init(struct jsl_runner__source *s,
			    struct jsl_runner__tempdirs *dirs,
			    const struct jsl_runner_opts *opts)
{
	*s = (struct jsl_runner__source){.host = dirs->host,
					 .dirs = dirs,
					 .get = opts->get_file,
					 .release = opts->release_file,
					 .arg = opts->files_arg};
	if ((s->get == NULL) != (s->release == NULL))
		return -EINVAL;
	if (opts->files_dir == NULL)
		return 0;
	s->dir = strdup(opts->files_dir);
	return s->dir != NULL ? 0 : -ENOMEM;
}

void jsl_runner__source_deinit(struct jsl_runner__source *s)
{
	free(s->dir);
}

int jsl_runner__files_add(struct jsl_runner__files *files,
			  struct jsl_runner__source *source,
			  const struct jsl_stored_file *file, bool shown)
{
	struct jsl_runner__file *all =
		reallocarray(files->of, files->n + 1, sizeof(*all));
	struct jsl_runner__file *f;

	assert(!files->asked && (!shown || files->n_shown == files->n));
	if (all == NULL)
		return -ENOMEM;
	files->of = all;
	f = &all[files->n];
	*f = (struct jsl_runner__file){.source = source, .id = *file};
	f->id.name = strndup(file->name != NULL ? file->name : "", JSL_FILE_NAME_MAX);
	if (f->id.name == NULL)
		return -ENOMEM;
	files->n++;
	if (shown && files->n_shown++ == 0)
		files->id = ++source->last_id;
	return 0;
}

static void on_answer(void *tag, int err, const char *path, const char *why)
{
	struct jsl_runner__file *f = tag;

	assert(f->path == NULL && f->err == 0 && err <= 0);
	/* No worker can get a file that the cluster has lost. */
	f->source->host->stats.disk_failures +=
		err != 0 && err != -ENOENT && err != -ENOMEM;
	f->err = err;
	if (err == 0 && path != NULL)
		f->path = strdup(path);
	else if (why != NULL)
		f->why = strdup(why);
	if (err == 0 && f->path == NULL)
		f->err = -ENOMEM;
	jsl_runner__kick(f->source->host);
}

static void find_in_dir(struct jsl_runner__file *f, const char *dir)
{
	char hex[2 * JSL_SHA256_LEN + 1];
	jsl_autofree char *path = NULL;
	jsl_autofree char *real = NULL;
	struct stat st;

	jsl_hex(f->id.sha256, JSL_SHA256_LEN, hex);
	path = jsl_format("%s/%s", dir, hex);
	real = path != NULL ? realpath(path, NULL) : NULL;
	if (real == NULL || stat(real, &st) < 0)
		on_answer(f, path != NULL ? -errno : -ENOMEM, NULL, NULL);
	else if (!S_ISREG(st.st_mode) || (uint64_t)st.st_size != f->id.size)
		on_answer(f, -EINVAL, NULL, "it has another size than the spec says");
	else
		on_answer(f, 0, real, NULL);
}

static void ask(struct jsl_runner__file *f)
{
	const struct jsl_runner__source *s = f->source;
	int err;

	if (s->get != NULL) {
		err = s->get(s->arg, &f->id, on_answer, f, &f->handle);
		f->held = err == 0;
		if (err != 0)
			f->err = err;
	} else if (s->dir != NULL) {
		find_in_dir(f, s->dir);
	} else {
		on_answer(f, -ENOENT, NULL, "this worker has no stored files");
	}
}

static int refuse(const struct jsl_runner__file *f, int err, const char *why,
		  char *errmsg, size_t size)
{
	char hex[2 * JSL_SHA256_LEN + 1];

	jsl_hex(f->id.sha256, JSL_SHA256_LEN, hex);
	return jsl_refuse(errmsg, size, err, "Could not get the file %s: %s", hex,
			  why != NULL ? why : jsl_strerror(err));
}

int jsl_runner__files_get(struct jsl_runner__files *files, char *errmsg, size_t size)
{
	const struct jsl_runner__file *failed = NULL;
	size_t n_there = 0;
	int rc;

	if (files->complete || files->n == 0)
		return 1;
	for (size_t i = 0; !files->asked && i < files->n; i++)
		ask(&files->of[i]);
	files->asked = true;
	for (size_t i = 0; i < files->n; i++) {
		const struct jsl_runner__file *f = &files->of[i];

		if (f->err != 0)
			return refuse(f, f->err, f->why, errmsg, size);
		n_there += f->path != NULL;
	}
	if (n_there < files->n)
		return 0;
	rc = jsl_runner__stage(&files->stage, files->of[0].source->dirs, files->of,
			       files->n_shown, &failed);
	files->complete = rc > 0;
	if (rc >= 0)
		return rc;
	failed->source->host->stats.disk_failures++;
	return refuse(failed, rc, NULL, errmsg, size);
}

void jsl_runner__files_deinit(struct jsl_runner__files *files)
{
	jsl_runner__stage_free(files->stage);
	for (size_t i = 0; i < files->n; i++) {
		struct jsl_runner__file *f = &files->of[i];

		if (f->held)
			f->source->release(f->source->arg, f->handle);
		free((char *)f->id.name);
		free(f->path);
		free(f->why);
	}
	free(files->of);
	*files = (struct jsl_runner__files){0};
}
