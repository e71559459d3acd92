/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * A read into a directory; see fetch.h. Only the disk's thread hashes the bytes. Both
 * attempts ask the sources in the same order, so the second one shows the damage to the
 * node that has it.
 */

#include "config.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <event2/util.h>

#include "app/disk/disk.h"
#include "app/transfer/fetch.h"
#include "app/transfer/read.h"
#include "base/cleanup.h"

#define WRITES_MAX 4 /* parts that wait for the disk */
#define WHY_MAX	   512

struct jsl_fetch {
	struct jsl_fetch_opts opts;
	struct jsl_disk_file file;
	uint64_t seed;
	enum jsl_read_checks checks;
	struct jsl_read *read;
	struct jsl_disk_writer *writer; /* NULL once it is being sealed */
	uint64_t received;
	unsigned int n_writes;
};

static void stop(struct jsl_fetch *f)
{
	jsl_read_free(jsl_steal(&f->read));
	jsl_disk_abort(jsl_steal(&f->writer));
	jsl_disk_forget(f->opts.disk, f);
}

void jsl_fetch_cancel(struct jsl_fetch *f)
{
	if (f != NULL)
		stop(f);
	free(f);
}

/* @why may lie in the read, or be NULL. */
static void end(void *arg, int err, const char *why)
{
	struct jsl_fetch *f = arg;
	struct jsl_fetch_opts opts = f->opts;
	char text[WHY_MAX];

	snprintf(text, sizeof(text), "%s", why != NULL ? why : strerror(-err));
	jsl_fetch_cancel(f);
	opts.done(opts.arg, err, text);
}

static bool begin(struct jsl_fetch *f);

static void on_sealed(void *arg, const struct jsl_disk_result *result)
{
	struct jsl_fetch *f = arg;

	if (result->err == 0 && f->opts.ret_mtime_ns != NULL)
		*f->opts.ret_mtime_ns = result->mtime_ns;
	if (result->err != -EBADMSG) {
		end(f, result->err, result->why);
	} else if (f->checks == JSL_READ_NO_CHECK) {
		f->checks = JSL_READ_SOURCES_CHECK;
		if (!begin(f))
			end(f, -ENOMEM, NULL);
	} else {
		end(f, -ENOENT, "the copies of the file arrive damaged");
	}
}

static void on_written(void *arg, const struct jsl_disk_result *result)
{
	struct jsl_fetch *f = arg;

	if (result->err < 0)
		end(f, result->err, result->why);
	else if (f->n_writes-- == WRITES_MAX && f->read != NULL)
		jsl_read_next(f->read);
}

static void seal(struct jsl_fetch *f)
{
	jsl_read_free(jsl_steal(&f->read));
	jsl_disk_seal(jsl_steal(&f->writer), &f->file, on_sealed, f);
}

static void on_piece(void *arg, struct jsl_bytes piece, struct jsl_blob *holder)
{
	size_t at =
		(size_t)((const char *)piece.data - (const char *)jsl_blob_data(holder));
	struct jsl_fetch *f = arg;
	int err = jsl_disk_write(f->writer, holder, at, piece.len, on_written, f);

	if (err < 0) {
		end(f, err, NULL);
		return;
	}
	f->received += piece.len;
	f->n_writes++;
	if (f->received == f->file.size)
		seal(f);
	else if (f->n_writes < WRITES_MAX)
		jsl_read_next(f->read);
}

/* Returns false without memory. */
static bool begin(struct jsl_fetch *f)
{
	struct jsl_read_opts read = {.net = f->opts.net,
				     .sha256 = f->file.sha256,
				     .size = f->file.size,
				     .len = f->file.size,
				     .checks = f->checks,
				     .seed = f->seed,
				     .on_piece = on_piece,
				     .on_error = end,
				     .arg = f};

	f->received = 0;
	if (jsl_disk_begin(f->opts.disk, &f->writer) < 0)
		return false;
	if (f->file.size == 0) {
		seal(f);
		return true;
	}
	f->read = jsl_read_new(&read);
	return f->read != NULL;
}

struct jsl_fetch *jsl_fetch_start(const struct jsl_fetch_opts *opts)
{
	struct jsl_fetch *f = calloc(1, sizeof(*f));

	if (f == NULL)
		return NULL;
	f->opts = *opts;
	memcpy(f->file.sha256, opts->sha256, JSL_SHA256_LEN);
	f->file.size = opts->size;
	f->checks = JSL_READ_NO_CHECK;
	evutil_secure_rng_get_bytes(&f->seed, sizeof(f->seed));
	if (begin(f))
		return f;
	jsl_fetch_cancel(f);
	return NULL;
}
