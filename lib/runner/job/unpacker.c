/* SPDX-License-Identifier: BSD-2-Clause */
/* The job that fills a bundle; see unpacker.h. */

#include "config.h"

#include <errno.h>
#include <event2/buffer.h>
#include <string.h>

#include <jsl/err.h>

#include "base/big_endian.h"
#include "base/clock.h"
#include "base/util.h"
#include "runner/job/program.h"
#include "runner/job/spec.h"
#include "runner/job/unpacker.h"

enum {
	MANIFEST_MAX = 64 << 10, /* bytes of its fields */
	LABEL_MAX = 400,	 /* bytes */
	UNPACKED_BYTES = 16	 /* of JSL_TAG_UNPACKED */
};

/* For the usual size limit. disk_mb bounds the size of each file that it writes. */
static const struct jsl_limits unpacker_limits = {.wall_ms = 120000,
						  .memory_mb = 256,
						  .output_kb = 64,
						  .processes = 1,
						  .disk_mb = 320,
						  .inodes = 16};

static struct jsl_limits limits_for(const struct jsl_runner__bundle *b)
{
	uint32_t times = 1 + (b->layout.archive_mb - 1) / JSL_RUNNER__ARCHIVE_MB;
	struct jsl_limits limits = unpacker_limits;

	limits.wall_ms *= times;
	limits.disk_mb *= times;
	return limits;
}

static void note_unpacked(struct jsl_runner__bundle *b, const uint8_t *data)
{
	uint32_t path_len = jsl_get_be32(data + 8);

	b->bytes = jsl_get_be64(data);
	b->path_len = path_len <= JSL_RUNNER__BUNDLE_PATH_MAX ? path_len : 0;
	b->java = jsl_get_be32(data + 12);
}

static void on_field(struct jsl_runner_job *job, const struct jsl_runner__field *f)
{
	struct jsl_runner__bundle *b = job->bundle;
	bool grant = f->tag == JSL_TAG_OPENS || f->tag == JSL_TAG_EXPORTS ||
		     f->tag == JSL_TAG_NATIVE_ACCESS || f->tag == JSL_TAG_LAUNCHER_AGENT;

	if (f->tag == JSL_TAG_UNPACKED && f->len == UNPACKED_BYTES) {
		note_unpacked(b, f->data);
	} else if (f->tag == JSL_TAG_NAME && b->newest == NULL) {
		b->newest = strndup((const char *)f->data,
				    jsl_min(f->len, (uint32_t)LABEL_MAX));
	} else if ((grant || f->tag == JSL_TAG_MAIN_CLASS) && f->len > 0) {
		b->grants = b->grants || grant;
		b->has_agent = b->has_agent || f->tag == JSL_TAG_LAUNCHER_AGENT;
		if (evbuffer_get_length(b->manifest) + f->len > MANIFEST_MAX ||
		    jsl_runner__frame_put(b->manifest, f->tag, f->data, f->len) != 0)
			b->incomplete = true;
	}
}

static void on_done(void *arg, const struct jsl_result *result)
{
	jsl_runner__bundle_unpacked(arg, result);
}

static const struct jsl_runner__job_type unpacker_type = {
	.frame = JSL_FRAME_UNPACK,
	.start = jsl_runner__program_start,
	.on_field = on_field,
};

/** An application keeps the time of its first unpacking, on which its archive depends. */
static uint64_t file_time_ms(const struct jsl_runner_job *user)
{
	const struct jsl_bytes key = {user->bundle->key, sizeof(user->bundle->key)};
	uint64_t now_ms = jsl_wall_us() / 1000;

	if (user->launch == NULL)
		return now_ms;
	return jsl_runner__app_archives_time(&user->jobs->pool->archives->applications,
					     key, now_ms);
}

static int put_u64(struct jsl_runner_job *job, uint8_t tag, uint64_t value)
{
	uint8_t bytes[sizeof(value)];

	jsl_put_be64(bytes, value);
	return jsl_runner__frame_put(job->program, tag, bytes, sizeof(bytes));
}

static int start(const struct jsl_runner_job *user)
{
	struct jsl_runner__jobs *jobs = user->jobs;
	struct jsl_runner__bundle *b = user->bundle;
	/* Java prints a warning for each line that a manifest repeats. */
	const struct jsl_spec spec = {.stored_files = b->files,
				      .n_stored_files = b->n_files,
				      .cut_error_output = 1};
	struct jsl_runner_job *job;
	int err = jsl_runner__job_make(&job, jobs, &unpacker_type, &spec, NULL);

	if (err != 0)
		return err;
	err = put_u64(job, JSL_TAG_RESERVE, jobs->dirs->reserve_bytes);
	if (err == 0)
		err = put_u64(job, JSL_TAG_FILE_TIME, file_time_ms(user));
	if (err == 0 &&
	    evbuffer_add(job->program, b->layout.fields.data, b->layout.fields.len) < 0)
		err = -ENOMEM;
	if (err != 0) {
		jsl_runner__job_free(job);
		return err;
	}
	job->bundle = b;
	job->unpacks = true;
	job->limits = limits_for(b);
	job->done = on_done;
	job->arg = b;
	jsl_runner__job_admit(job);
	jsl_runner__kick(jobs->host);
	return 0;
}

void jsl_runner__unpack(const struct jsl_runner_job *user)
{
	int err = start(user);

	if (err != 0)
		on_done(user->bundle, &(struct jsl_result){.status = JSL_STATUS_INTERNAL,
							   .message = jsl_strerror(err)});
}

static void cancel_unwanted(struct jsl_list *list)
{
	jsl_list_foreach_safe (it, list) {
		struct jsl_runner_job *job = jsl_runner__job_of(it);

		if (job->unpacks && job->bundle->n_jobs == 0)
			jsl_runner__job_cancel(job);
	}
}

void jsl_runner__unpackers_tidy(struct jsl_runner__jobs *jobs)
{
	cancel_unwanted(&jobs->active);
	cancel_unwanted(&jobs->finished);
}
