/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Bundles; see bundle.h. The opener has read hostile bytes, so its report is checked. A
 * bundle is freed only by the schedule, when neither a job nor a JVM uses it.
 */

#include "config.h"

#include <assert.h>
#include <errno.h>
#include <event2/buffer.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include <jsl/err.h>

#include "base/big_endian.h"
#include "base/cleanup.h"
#include "base/format.h"
#include "base/log.h"
#include "base/util.h"
#include "io/hash.h"
#include "runner/runner_int.h"

enum {
	USUAL_MB = 1024,
	MANIFEST_MAX = 64 << 10, /* bytes of its fields */
	LABEL_MAX = 400,	 /* bytes */
	UNPACKED_BYTES = 16	 /* of JSL_TAG_UNPACKED */
};

/* disk_mb bounds the size of each file that it writes. */
static const struct jsl_limits opener_limits = {.wall_ms = 120000,
						.memory_mb = 256,
						.output_kb = 64,
						.processes = 1,
						.disk_mb = 320,
						.inodes = 16};

static uint64_t bytes_of_mb(uint64_t mb)
{
	return jsl_min(mb, (uint64_t)UINT32_MAX) << 20;
}

void jsl_runner__bundles_init(struct jsl_runner__bundles *all,
			      const struct jsl_runner_opts *opts)
{
	jsl_list_init(&all->all);
	all->max_bytes = bytes_of_mb(opts->unpack_mb != 0 ? opts->unpack_mb : USUAL_MB);
	all->reserve_bytes = bytes_of_mb(opts->unpack_reserve_mb);
}

static void drop_dir(struct jsl_runner__bundle *b)
{
	if (b->lock >= 0)
		jsl_runner__shelf_return(b->r, b->lock);
	b->lock = -1;
	b->bytes = 0;
}

static void bundle_free(struct jsl_runner__bundle *b)
{
	assert(b->n_jobs == 0 && b->n_vms == 0);
	if (b->opener != NULL)
		jsl_runner__job_free(b->opener);
	jsl_runner__feed_end(&b->check);
	drop_dir(b);
	jsl_list_remove(&b->link);
	if (b->manifest != NULL)
		evbuffer_free(b->manifest);
	for (size_t i = 0; i < b->n_files; i++)
		free((char *)b->files[i].name);
	free(b->files);
	free(b->task);
	free(b->jars);
	free(b->newest);
	free(b->message);
	free(b);
}

void jsl_runner__bundles_deinit(struct jsl_runner *r)
{
	jsl_list_foreach_safe (it, &r->bundles.all)
		bundle_free(jsl_container_of(it, struct jsl_runner__bundle, link));
}

/** The archive and the jars as one list. Returns its length. */
static size_t list_files(const struct jsl_spec *spec, struct jsl_stored_file *files)
{
	size_t n = 0;

	if (spec->archive != NULL)
		files[n++] = *spec->archive;
	for (size_t i = 0; i < spec->n_jars; i++)
		files[n++] = spec->jars[i];
	return n;
}

static int make_key(uint8_t *ret_key, bool has_archive,
		    const struct jsl_stored_file *files, size_t n)
{
	struct jsl_bytes parts[1 + 3 * (1 + JSL_SPEC_FILES_MAX)] = {
		{&has_archive, sizeof(has_archive)}};

	for (size_t i = 0; i < n; i++) {
		const char *name = files[i].name != NULL ? files[i].name : "";

		parts[1 + 3 * i] = (struct jsl_bytes){files[i].sha256, JSL_SHA256_LEN};
		parts[2 + 3 * i] = (struct jsl_bytes){&files[i].size, sizeof(uint64_t)};
		parts[3 + 3 * i] = (struct jsl_bytes){name, strlen(name) + 1};
	}
	return jsl_io_sha256_parts(parts, 1 + 3 * n, ret_key);
}

/** @message is taken. */
static void settle(struct jsl_runner__bundle *b, enum jsl_runner__bundle_state state,
		   enum jsl_status status, char *message)
{
	b->state = state;
	b->status = status;
	b->message = message;
	jsl_runner__kick(b->r);
}

static void fail(struct jsl_runner__bundle *b, enum jsl_status status, const char *why)
{
	settle(b, JSL_BUNDLE_FAILED, status,
	       jsl_format("The worker could not open the %s: %s",
			  b->has_archive ? "archive" : "jars", why));
}

static void fail_for_disk(struct jsl_runner__bundle *b, const char *why)
{
	b->r->bundles.disk_failed = true;
	b->r->stats.disk_failures++;
	fail(b, JSL_STATUS_INTERNAL, why);
}

static struct jsl_runner__bundle *find(struct jsl_runner *r, const uint8_t *key)
{
	jsl_list_foreach (it, &r->bundles.all) {
		struct jsl_runner__bundle *b =
			jsl_container_of(it, struct jsl_runner__bundle, link);

		if (memcmp(b->key, key, sizeof(b->key)) == 0 &&
		    b->state != JSL_BUNDLE_DAMAGED && b->state != JSL_BUNDLE_FAILED)
			return b;
	}
	return NULL;
}

static void take_fingerprint(struct jsl_runner__bundle *b, uint64_t fingerprint)
{
	if (b->state == JSL_BUNDLE_OPENING)
		b->fingerprint = fingerprint;
	if (b->fingerprint == JSL_BOX_NO_FINGERPRINT) {
		fail_for_disk(b, "the unpacked files cannot be read");
	} else if (fingerprint == b->fingerprint) {
		settle(b, JSL_BUNDLE_OPEN, JSL_STATUS_OK, NULL);
	} else {
		jsl_log_write(&b->r->log, JSL_LOG_WARN, "runner",
			      "the unpacked files in %s or beside it have changed or "
			      "cannot be read; unpacking them again",
			      b->task);
		settle(b, JSL_BUNDLE_DAMAGED, JSL_STATUS_OK, NULL);
	}
}

static void on_fingerprint(void *arg, const struct jsl_bytes *piece)
{
	struct jsl_runner__bundle *b = arg;
	uint64_t fingerprint = JSL_BOX_NO_FINGERPRINT;

	if (piece != NULL && piece->len == sizeof(fingerprint))
		memcpy(&fingerprint, piece->data, sizeof(fingerprint));
	jsl_runner__feed_end(&b->check);
	take_fingerprint(b, fingerprint);
}

static void ask_for_fingerprint(struct jsl_runner__bundle *b)
{
	const struct jsl_runner__helper helper = {
		.mode = JSL_BOX_FINGERPRINT, .path = b->task, .option = b->jars};
	int err = jsl_runner__feed_of(&b->check, b->r, &helper, -1,
				      sizeof(b->fingerprint), on_fingerprint, b);

	if (err == 0)
		jsl_runner__feed_next(b->check);
	else
		fail(b, JSL_STATUS_INTERNAL, jsl_strerror(err));
}

static void on_opened(void *arg, const struct jsl_result *result)
{
	struct jsl_runner__bundle *b = arg;

	switch (result->status) {
	case JSL_STATUS_OK:
		if (b->path_len > 0 && !b->incomplete)
			ask_for_fingerprint(b);
		else
			fail(b, JSL_STATUS_INTERNAL, "the report is incomplete");
		break;
	case JSL_STATUS_COMPILE_ERROR:
		settle(b, JSL_BUNDLE_REFUSED, result->status, strdup(result->message));
		break;
	case JSL_STATUS_INTERNAL:
	case JSL_STATUS_NO_SANDBOX:
		settle(b, JSL_BUNDLE_FAILED, result->status, strdup(result->message));
		break;
	case JSL_STATUS_TIME_LIMIT:
	case JSL_STATUS_MEMORY_LIMIT:
		fail(b, JSL_STATUS_COMPILE_LIMIT, result->message);
		break;
	case JSL_STATUS_EXCEPTION: fail_for_disk(b, result->message); break;
	default: fail(b, JSL_STATUS_INTERNAL, result->message); break;
	}
}

static int make_opener(struct jsl_runner__bundle *b, const struct jsl_stored_file *files,
		       size_t n)
{
	/* Java prints a warning for each line that a manifest repeats. */
	const struct jsl_spec spec = {
		.stored_files = files, .n_stored_files = n, .cut_error_output = 1};
	uint8_t reserve[sizeof(uint64_t)];
	int err = jsl_runner__job_make(&b->opener, b->r, &spec, NULL);

	if (err != 0)
		return err;
	b->opener->bundle = b;
	b->opener->opens = true;
	b->opener->limits = opener_limits;
	b->opener->done = on_opened;
	b->opener->arg = b;
	jsl_put_be64(reserve, b->r->bundles.reserve_bytes);
	return jsl_runner__frame_put(b->opener->program, JSL_TAG_RESERVE, reserve,
				     sizeof(reserve));
}

static int copy_files(struct jsl_runner__bundle *b, const struct jsl_stored_file *files,
		      size_t n)
{
	assert(n > 0);
	b->files = calloc(n, sizeof(*files));
	if (b->files == NULL)
		return -ENOMEM;
	b->n_files = n;
	for (size_t i = 0; i < n; i++) {
		b->files[i] = files[i];
		b->files[i].name = strdup(files[i].name != NULL ? files[i].name : "");
		if (b->files[i].name == NULL)
			return -ENOMEM;
	}
	return 0;
}

static int bundle_new(struct jsl_runner__bundle **ret_bundle, struct jsl_runner *r,
		      const struct jsl_stored_file *files, size_t n)
{
	struct jsl_runner__bundle *b = malloc(sizeof(*b));
	int err;

	if (b == NULL)
		return -ENOMEM;
	*b = (struct jsl_runner__bundle){.r = r, .lock = -1, .manifest = evbuffer_new()};
	jsl_list_init(&b->link);
	err = b->manifest != NULL ? copy_files(b, files, n) : -ENOMEM;
	if (err == 0)
		err = make_opener(b, files, n);
	if (err != 0) {
		bundle_free(b);
		return err;
	}
	*ret_bundle = b;
	return 0;
}

static int get(struct jsl_runner__bundle **ret_bundle, struct jsl_runner *r,
	       bool has_archive, const struct jsl_stored_file *files, size_t n)
{
	uint8_t key[JSL_SHA256_LEN];
	int err = make_key(key, has_archive, files, n);
	struct jsl_runner__bundle *b = err == 0 ? find(r, key) : NULL;

	if (err == 0 && b == NULL)
		err = bundle_new(&b, r, files, n);
	if (err != 0)
		return err;
	memcpy(b->key, key, sizeof(key));
	b->has_archive = has_archive;
	b->n_jobs++;
	jsl_list_remove(&b->link);
	jsl_list_push_front(&r->bundles.all, &b->link);
	*ret_bundle = b;
	return 0;
}

int jsl_runner__bundle_get(struct jsl_runner__bundle **ret_bundle, struct jsl_runner *r,
			   const struct jsl_spec *spec)
{
	struct jsl_stored_file files[1 + JSL_SPEC_FILES_MAX];
	size_t n = list_files(spec, files);

	return get(ret_bundle, r, spec->archive != NULL, files, n);
}

int jsl_runner__bundle_replace(struct jsl_runner__bundle **bundle)
{
	struct jsl_runner__bundle *old = *bundle;
	int err = get(bundle, old->r, old->has_archive, old->files, old->n_files);

	if (err == 0)
		old->n_jobs--;
	return err;
}

static int make_dirs(struct jsl_runner__bundle *b)
{
	jsl_autofree char *dir = NULL;
	int lock = jsl_runner__shelf_take(b->r, &dir);

	if (lock < 0)
		return lock;
	b->lock = lock;
	b->task = jsl_format("%s/" JSL_RUNNER__SHELF_TASK, dir);
	b->jars = jsl_format("%s/" JSL_RUNNER__SHELF_JARS, dir);
	return b->task != NULL && b->jars != NULL ? 0 : -ENOMEM;
}

void jsl_runner__bundle_open(struct jsl_runner__bundle *b)
{
	int err;

	if (b->state == JSL_BUNDLE_OPEN) {
		b->state = JSL_BUNDLE_CHECKING;
		ask_for_fingerprint(b);
	}
	if (b->state != JSL_BUNDLE_NEW)
		return;
	err = make_dirs(b);
	if (err != 0) {
		fail_for_disk(b, jsl_strerror(err));
		return;
	}
	b->state = JSL_BUNDLE_OPENING;
	jsl_runner__job_admit(b->opener);
	jsl_runner__kick(b->r);
}

static void note_unpacked(struct jsl_runner__bundle *b, const uint8_t *data)
{
	uint32_t path_len = jsl_get_be32(data + 8);

	b->bytes = jsl_min(jsl_get_be64(data), (uint64_t)UINT32_MAX);
	b->path_len = path_len <= JSL_RUNNER__BUNDLE_PATH_MAX ? path_len : 0;
	b->java = jsl_get_be32(data + 12);
}

void jsl_runner__bundle_note(struct jsl_runner__bundle *b,
			     const struct jsl_runner__field *f)
{
	bool grant = f->tag == JSL_TAG_OPENS || f->tag == JSL_TAG_EXPORTS;

	if (f->tag == JSL_TAG_UNPACKED && f->len == UNPACKED_BYTES) {
		note_unpacked(b, f->data);
	} else if (f->tag == JSL_TAG_NAME && b->newest == NULL) {
		b->newest = strndup((const char *)f->data,
				    jsl_min(f->len, (uint32_t)LABEL_MAX));
	} else if ((grant || f->tag == JSL_TAG_MAIN_CLASS) && f->len > 0) {
		b->grants = b->grants || grant;
		if (evbuffer_get_length(b->manifest) + f->len > MANIFEST_MAX ||
		    jsl_runner__frame_put(b->manifest, f->tag, f->data, f->len) != 0)
			b->incomplete = true;
	}
}

/** True if the bundle, which no job uses, has no value for later jobs. */
static bool is_useless(const struct jsl_runner__bundle *b)
{
	return b->state != JSL_BUNDLE_CHECKING && b->state != JSL_BUNDLE_OPEN &&
	       b->state != JSL_BUNDLE_REFUSED;
}

/** No job finds the bundle again. It is freed when its JVMs have ended. */
static void give_up(struct jsl_runner__bundle *b)
{
	b->state = JSL_BUNDLE_FAILED;
	jsl_runner__feed_end(&b->check);
	if (b->opener != NULL)
		jsl_runner_cancel(b->r, b->opener);
	if (b->n_vms == 0) {
		bundle_free(b);
		return;
	}
	jsl_list_foreach (it, &b->r->vms) {
		struct jsl_runner__vm *vm =
			jsl_container_of(it, struct jsl_runner__vm, link);

		if (vm->profile.bundle == b)
			jsl_runner__vm_stop(vm, JSL_STOP_DISMISSED);
	}
}

void jsl_runner__bundles_tidy(struct jsl_runner *r)
{
	struct jsl_runner__bundles *all = &r->bundles;
	uint64_t bytes = 0;
	size_t n = 0;

	jsl_list_foreach_safe (it, &all->all) {
		struct jsl_runner__bundle *b =
			jsl_container_of(it, struct jsl_runner__bundle, link);

		if (b->state == JSL_BUNDLE_REFUSED && b->n_vms == 0)
			drop_dir(b);
		if (b->n_jobs > 0)
			continue;
		if (is_useless(b) || all->disk_failed || n == JSL_RUNNER__BUNDLES_MAX ||
		    b->bytes > all->max_bytes - bytes) {
			give_up(b);
			continue;
		}
		bytes += b->bytes;
		n++;
	}
	all->disk_failed = false;
	jsl_runner__shelf_sweep(r);
}
