/* SPDX-License-Identifier: BSD-2-Clause */
/* The layout of a job's bundle; see layout.h. The other side is Layout.java. */

#include "config.h"

#include <errno.h>
#include <event2/buffer.h>
#include <string.h>

#include <jsl/err.h>

#include "base/big_endian.h"
#include "base/cleanup.h"
#include "base/format.h"
#include "base/util.h"
#include "runner/job/application.h"
#include "runner/job/layout.h"
#include "spec/spec.h"

enum {
	PATH_BYTES_MAX = 1024, /* as for the name of an entry in ZipTree.java */
	OLDEST_JAVA = 11       /* stands for a JDK whose version is unknown */
};

static bool is_set(const char *text)
{
	return text != NULL && text[0] != '\0';
}

static int put_number(struct evbuffer *to, uint8_t tag, uint32_t number)
{
	uint8_t field[sizeof(number)];

	jsl_put_be32(field, number);
	return jsl_runner__frame_put(to, tag, field, sizeof(field));
}

static int put_path(struct evbuffer *to, uint8_t tag, const char *path)
{
	if (path != NULL && strlen(path) > PATH_BYTES_MAX)
		return JSL_E_LIMIT;
	return jsl_runner__frame_put_text(to, tag, path);
}

static uint32_t archive_mb(const struct jsl_runner_job *job, const struct jsl_spec *spec)
{
	const struct jsl_runner__bundles *cache = job->jobs->bundles;

	if (!jsl_runner__is_application(job->host, spec))
		return JSL_RUNNER__ARCHIVE_MB;
	if (spec->archive_mb == 0)
		return cache->archive_mb;
	return (uint32_t)jsl_min(spec->archive_mb, (uint64_t)cache->archive_mb_max);
}

static int put_size_limit(struct evbuffer *to, const struct jsl_runner_job *job,
			  const struct jsl_spec *spec)
{
	jsl_autofree char *remedy =
		!jsl_runner__is_application(job->host, spec)
			? strdup("Only a function whose owner has hosting can raise this "
				 "limit, with --archive-mb")
			: jsl_format("Use --archive-mb to raise this limit. Above %u MB, "
				     "the operator must raise "
				     "functions { max-archive-mb } too",
				     job->jobs->bundles->archive_mb_max);
	int err = remedy != NULL ? 0 : -ENOMEM;

	if (err == 0)
		err = put_number(to, JSL_TAG_ARCHIVE_MB, archive_mb(job, spec));
	if (err == 0)
		err = jsl_runner__frame_put_text(to, JSL_TAG_SIZE_REMEDY, remedy);
	return err;
}

static int put_directory(struct evbuffer *to, const struct jsl_spec *spec)
{
	int err = put_number(to, JSL_TAG_ADDED_FILES, (uint32_t)spec->n_stored_files);

	if (err == 0 && is_set(spec->main_jar))
		err = put_path(to, JSL_TAG_MAIN_JAR, spec->main_jar);
	for (size_t i = 0; err == 0 && i < spec->n_class_path; i++)
		err = put_path(to, JSL_TAG_CLASS_PATH, spec->class_path[i]);
	return err;
}

/** The class of the handler is left out, so that the handlers of a jar share a bundle. */
static int put_handler(struct evbuffer *to, const struct jsl_runner_job *job,
		       const struct jsl_spec *spec)
{
	uint32_t java =
		jsl_runner__jdk_feature(job->jdk != NULL ? job->jdk : &job->host->jdk);
	uint8_t field[sizeof(java) + 1];

	jsl_put_be32(field, java != 0 ? java : OLDEST_JAVA);
	field[sizeof(java)] =
		is_set(spec->handler) && strstr(spec->handler, "::") != NULL;
	return jsl_runner__frame_put(to, JSL_TAG_FOR_HANDLER, field, sizeof(field));
}

static int put_layout(struct evbuffer *to, const struct jsl_runner_job *job,
		      const struct jsl_spec *spec)
{
	int err = put_size_limit(to, job, spec);

	if (err != 0 || spec->archive == NULL ||
	    !jsl_runner__is_application(job->host, spec))
		return err;
	if (jsl_spec__is_directory(spec))
		return put_directory(to, spec);
	if (spec->extract != 0)
		err = jsl_runner__frame_put_text(to, JSL_TAG_EXTRACT, "");
	if (err != 0 || spec->lambda_layout == 0)
		return err;
	if (is_set(spec->handler) || (spec->find_handler != 0 && !is_set(spec->main)))
		return put_handler(to, job, spec);
	return 0;
}

/** Returns the length of the list. */
static size_t list_files(const struct jsl_spec *spec, struct jsl_stored_file *files)
{
	size_t n = 0;

	if (spec->archive != NULL)
		files[n++] = *spec->archive;
	for (size_t i = 0; i < spec->n_jars; i++)
		files[n++] = spec->jars[i];
	for (size_t i = 0; jsl_spec__is_directory(spec) && i < spec->n_stored_files; i++)
		files[n++] = spec->stored_files[i];
	return n;
}

static int get_bundle(struct jsl_runner_job *job, const struct jsl_spec *spec,
		      struct evbuffer *fields)
{
	struct jsl_stored_file files[JSL_RUNNER__BUNDLE_FILES_MAX];
	const struct jsl_runner__layout layout = {
		.has_archive = spec->archive != NULL,
		.is_directory = jsl_spec__is_directory(spec),
		.archive_mb = archive_mb(job, spec),
		.fields = {evbuffer_pullup(fields, -1), evbuffer_get_length(fields)}};
	size_t n = list_files(spec, files);

	if (layout.fields.data == NULL)
		return -ENOMEM;
	return jsl_runner__bundle_get(&job->bundle, job->jobs->bundles, &layout, files,
				      n);
}

int jsl_runner__layout_apply(struct jsl_runner_job *job, const struct jsl_spec *spec)
{
	struct evbuffer *fields;
	int err;

	if (spec->archive == NULL && spec->n_jars == 0)
		return 0;
	fields = evbuffer_new();
	if (fields == NULL)
		return -ENOMEM;
	err = put_layout(fields, job, spec);
	if (err == 0)
		err = get_bundle(job, spec, fields);
	evbuffer_free(fields);
	job->in_task = spec->archive != NULL && is_set(spec->handler) &&
		       spec->n_files == 0 && spec->n_stored_files == 0 &&
		       spec->n_collect == 0;
	if (err != 0 || spec->archive != NULL)
		return err;
	/* The compiler skips this field. It makes the jars a part of the classes' key. */
	return jsl_runner__frame_put(job->sources, JSL_TAG_JARS, job->bundle->key,
				     sizeof(job->bundle->key));
}
