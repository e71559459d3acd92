/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * jsl-client backup. The answer is checked as it arrives. Only a whole backup replaces
 * the target (see download.h), so a failure never replaces a good backup.
 *
 * For standard output the answer waits in memory, unless it has stored files. Those may
 * fit into no memory, so such a backup is passed on at once, and cannot be retried.
 */

#include "config.h"

#include <errno.h>
#include <inttypes.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

#include <jsl/err.h>

#include "app/client/api/request.h"
#include "app/client/base/print.h"
#include "app/client/cli/options.h"
#include "app/client/commands/commands.h"
#include "app/client/output/download.h"
#include "app/store/backup/reader.h"
#include "base/cleanup.h"
#include "base/file.h"
#include "base/util.h"

#define EXIT_INCOMPLETE 1
#define INCOMPLETE	".incomplete"

struct download {
	struct client_download file; /* without a path for standard output */
	bool passing;		     /* the answer goes straight to standard output */
	struct jsl_backup_reader reader;
	int err;       /* of a write */
	bool hopeless; /* the answer is no backup, or goes on behind its end */
};

static int complain(const struct download *d, int err)
{
	return client_download_complain(&d->file, err);
}

static int open_for_stdout(struct download *d)
{
	d->file.name = "standard output";
	if (isatty(STDOUT_FILENO) == 1) {
		client_complain("a backup is binary: redirect standard output, or name a "
				"file");
		return CLIENT_EXIT_USAGE;
	}
	d->file.fd = memfd_create("backup", MFD_CLOEXEC);
	return d->file.fd >= 0 ? 0 : complain(d, -errno);
}

static void download_deinit(struct download *d)
{
	client_download_deinit(&d->file);
	jsl_backup_reader_deinit(&d->reader);
}

/* ---- the answer ---- */

/* Writes the bytes that waited in memory. */
static int begin_passing(struct download *d)
{
	char data[1 << 16];
	ssize_t n = 0;
	int err = 0;

	d->passing = true;
	for (off_t at = 0;
	     err == 0 && (n = pread(d->file.fd, data, sizeof(data), at)) > 0; at += n)
		err = jsl_file_write_all(STDOUT_FILENO, data, (size_t)n);
	return n < 0 ? -errno : err;
}

static int take(void *arg, const char *data, size_t len)
{
	struct download *d = arg;
	struct jsl_bytes piece = {data, len};
	enum jsl_backup_event event;

	do
		event = jsl_backup_read(&d->reader, &piece);
	while (event != JSL_BACKUP_NEEDS_MORE && event != JSL_BACKUP_HOPELESS);
	d->hopeless = event == JSL_BACKUP_HOPELESS;
	if (d->hopeless)
		return 1;
	if (d->file.path == NULL && !d->passing &&
	    d->reader.head.layout > JSL_BACKUP_PLAIN)
		d->err = begin_passing(d);
	if (d->err == 0)
		d->err = jsl_file_write_all(d->passing ? STDOUT_FILENO : d->file.fd, data,
					    len);
	return d->err;
}

static int fetch(const struct client *c, struct download *d)
{
	/* The gateway is silent until it has the whole state from the leader. */
	const struct client_request req = {.path = "/backup",
					   .sink = take,
					   .arg = d,
					   .stream = true,
					   .timeout_s = CLIENT_TIMEOUT_S};
	struct client_retry retry = {0};

	for (;;) {
		client_autoreply struct client_reply reply = {0};

		jsl_backup_reader_deinit(&d->reader);
		if (ftruncate(d->file.fd, 0) < 0 || lseek(d->file.fd, 0, SEEK_SET) < 0)
			return complain(d, -errno);
		(void)client_fetch(c, &req, &reply);
		if (d->err != 0)
			return complain(d, d->err);
		if (reply.status == 200 || d->hopeless || d->passing)
			return 0;
		if (!client_retry(c, &retry, &reply))
			return client_problem_since(c, &reply, "backup", "0.3");
	}
}

static const char *plural(uint64_t n)
{
	return n == 1 ? "" : "s";
}

/* A newer gateway may send a later layout. Its checksum is still ours to check. */
static int check(const struct client *c, const struct download *d)
{
	char why[JSL_BACKUP_WHY_MAX];
	int r = jsl_backup_reader_verdict(&d->reader, why);

	if (r == 0 || r == JSL_E_VERSION)
		return 0;
	client_complain("%s: the answer %s; %s", c->gateway, why,
			d->passing ? "discard the output" : "no backup was written");
	return CLIENT_EXIT_CLUSTER;
}

static void summarise(const struct download *d, const char *suffix)
{
	const struct jsl_backup *b = &d->reader.head;
	char files[48] = "";

	if (b->layout > JSL_BACKUP_WITH_FILES) {
		client_complain("%s: a backup of a later release, %" PRIu64 " bytes",
				d->file.name, b->length);
		return;
	}
	if (b->files > 0)
		snprintf(files, sizeof(files), " %" PRIu64 " file%s,", b->files,
			 plural(b->files));
	client_complain("%s%s: %" PRIu64 " job%s, %" PRIu64 " function%s, %" PRIu64
			" key%s,%s %" PRIu64 " bytes",
			d->file.name, suffix, b->jobs, plural(b->jobs), b->functions,
			plural(b->functions), b->keys, plural(b->keys), files, b->length);
}

static void mention_volumes(const struct client *c)
{
	json_auto_t *list = client_try_get(c, "/volumes");
	size_t n = json_array_size(json_object_get(list, "volumes"));

	if (n > 0)
		client_complain("the backup does not contain the data of %zu volume%s; "
				"jsl-client volumes shows where the snapshots are",
				n, plural(n));
}

static int report(const struct client *c, const struct download *d)
{
	const struct jsl_backup_reader *r = &d->reader;
	char name[2 * sizeof(r->entry.sha256) + 1];

	summarise(d, r->n_missing > 0 && d->file.path != NULL ? INCOMPLETE : "");
	mention_volumes(c);
	if (r->n_missing == 0)
		return 0;
	for (size_t i = 0; i < jsl_min(r->n_missing, JSL_COUNT(r->missing)); i++) {
		jsl_hex(r->missing[i].sha256, sizeof(r->missing[i].sha256), name);
		client_complain("missing: %s", name);
	}
	client_complain("the backup lacks %" PRIu64
			" file%s that no voter has delivered; "
			"keep the earlier backups, and see jsl-client health",
			r->n_missing, plural(r->n_missing));
	return EXIT_INCOMPLETE;
}

/* ---- the target ---- */

static int deliver(struct download *d)
{
	int err;

	/* The target may have the last copy of a missing file, so such a backup goes
	 * beside it. */
	if (d->file.path != NULL)
		return client_download_commit(&d->file,
					      d->reader.n_missing > 0 ? INCOMPLETE : "");
	err = d->passing ? 0 : begin_passing(d);
	return err == 0 ? 0 : complain(d, err);
}

int client_backup(const struct client *c, const struct client_line *line)
{
	__attribute__((cleanup(download_deinit))) struct download d = {
		.file = {.kind = "backup", .name = line->words[1], .fd = -1}};
	int code = strcmp(d.file.name, "-") == 0 ? open_for_stdout(&d)
						 : client_download_open(&d.file);

	if (code == 0)
		code = fetch(c, &d);
	if (code == 0)
		code = check(c, &d);
	if (code == 0)
		code = deliver(&d);
	return code == 0 ? report(c, &d) : code;
}
