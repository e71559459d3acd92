/* SPDX-License-Identifier: BSD-2-Clause */
/* The transfer of a large file; see transfer.h. */

#include "config.h"

#include <errno.h>
#include <string.h>
#include <strings.h>
#include <unistd.h>
#include <zlib.h>

#include "app/client/base/print.h"
#include "app/client/output/transfer.h"
#include "base/file.h"
#include "base/util.h"

#define MB (1u << 20)

static bool shows_progress(const struct client_transfer *t)
{
	return t->verb != NULL && isatty(STDERR_FILENO) == 1;
}

/* The line is erased at the end of each attempt, before any message. */
void client_transfer_progress(void *transfer, uint64_t bytes, bool has_ended)
{
	struct client_transfer *t = transfer;

	if (has_ended) {
		if (t->bytes >= MB && shows_progress(t))
			fputs("\r\033[K", stderr);
		return;
	}
	if (bytes / MB != t->bytes / MB && shows_progress(t))
		fprintf(stderr, "\r%s: %llu MB", t->verb,
			(unsigned long long)(bytes / MB));
	t->bytes = bytes;
}

double client_transfer_mb(const struct client_transfer *t)
{
	return (double)t->bytes / MB;
}

const char *client_compression_of(const char *file)
{
	static const struct {
		const char *suffix, *compression;
	} formats[] = {
		{".gz", "gzip"}, {".tgz", "gzip"}, {".zst", "zstd"}, {".tzst", "zstd"},
		{".7z", NULL},	 {".bz2", NULL},   {".lz4", NULL},   {".tbz2", NULL},
		{".txz", NULL},	 {".xz", NULL},	   {".zip", NULL},
	};

	for (size_t i = 0; i < JSL_COUNT(formats); i++)
		if (client_has_suffix(file, formats[i].suffix))
			return formats[i].compression;
	return "none";
}

int client_transfer_open(struct client_download *d, const char *what)
{
	if (strcmp(d->name, "-") != 0)
		return client_download_open(d);
	d->name = "standard output";
	if (isatty(STDOUT_FILENO) != 1)
		return 0;
	client_complain("%s is binary: redirect standard output, or name a file", what);
	return CLIENT_EXIT_USAGE;
}

static int take_header(void *arg, const char *line, size_t len)
{
	static const char plain[] = "Content-Type: application/octet-stream";
	struct client_transfer *t = arg;

	if (len >= strlen(plain) && strncasecmp(line, plain, strlen(plain)) == 0)
		t->is_plain = t->unpack != NULL;
	return 0;
}

static int take(void *arg, const char *data, size_t len)
{
	struct client_transfer *t = arg;

	if (t->check != NULL && !t->is_plain)
		client_archive_check_feed(t->check, data, len);
	if (t->compresses && t->bytes == 0)
		t->gzip = gzdopen(dup(t->fd), "w1");
	if (t->terminal != NULL)
		client_out_write(t->terminal, data, len);
	else if (!t->compresses)
		t->err = jsl_file_write_all(t->fd, data, len);
	else if (gzfwrite(data, 1, len, t->gzip) != len)
		t->err = errno != 0 ? -errno : -EIO;
	client_transfer_progress(t, t->bytes + len, false);
	return t->err;
}

static int complain_of_cut(const struct client_transfer *t,
			   const struct client_download *d, const char *why)
{
	if (d->path != NULL)
		client_complain("%s: the %s was cut off (%s); no %s was written",
				t->subject, t->noun, why, d->kind);
	else
		client_complain("%s: the %s was cut off (%s); discard the output",
				t->subject, t->noun, why);
	return CLIENT_EXIT_CLUSTER;
}

static int save(const struct client_transfer *t, struct client_download *d)
{
	if (t->check != NULL && !t->is_plain &&
	    !client_archive_check_is_complete(t->check))
		return complain_of_cut(t, d, "the archive is incomplete");
	if (d->path == NULL)
		return 0;
	return t->unpack != NULL && !t->is_plain ? t->unpack(d)
						 : client_download_commit(d, "");
}

int client_transfer_receive(const struct client *c, struct client_transfer *t,
			    const char *path, struct client_download *d)
{
	const struct client_request req = {.method = t->method,
					   .path = path,
					   .head_sink = take_header,
					   .sink = take,
					   .progress = client_transfer_progress,
					   .arg = t,
					   .stream = true,
					   .timeout_s = CLIENT_RUN_TIMEOUT_S};
	struct client_retry retry = {.reached = true};

	t->fd = d->path != NULL ? d->fd : STDOUT_FILENO;
	if (d->path == NULL)
		t->verb = NULL; /* in a pipeline, other programs share the terminal */
	for (;;) {
		client_autoreply struct client_reply reply = {0};

		t->is_plain = false;
		(void)client_fetch(c, &req, &reply);
		if (t->gzip != NULL && gzclose(t->gzip) != Z_OK && t->err == 0)
			t->err = -errno;
		if (t->err != 0)
			return client_download_complain(d, t->err);
		if (reply.status == 200 && (t->bytes > 0 || t->check != NULL))
			return save(t, d);
		if (t->bytes > 0)
			return complain_of_cut(t, d, reply.error);
		if (t->method != NULL || !client_retry(c, &retry, &reply))
			return client_problem_since(c, &reply, t->subject,
						    t->unpack != NULL ? "0.6" : "0.5");
	}
}
