/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * jsl-client backup. The answer is checked as it arrives, and goes into a temporary file
 * beside the target. Only a whole backup is then renamed to the target, so a failure
 * never replaces a good backup.
 *
 * For standard output the answer waits in memory, unless it has stored files. Those may
 * fit into no memory, so such a backup is passed on at once, and cannot be retried.
 */

#include "config.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <libgen.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

#include <jsl/err.h>

#include "app/client/api/request.h"
#include "app/client/base/print.h"
#include "app/client/cli/options.h"
#include "app/client/commands/commands.h"
#include "app/store/backup/reader.h"
#include "base/cleanup.h"
#include "base/util.h"

#define EXIT_INCOMPLETE 1
#define INCOMPLETE	".incomplete"

struct download {
	const char *name; /* of the target, for messages */
	char *path;	  /* of the target, without symbolic links; NULL: stdout */
	int fd;		  /* of the temporary file */
	bool passing;	  /* the answer goes straight to standard output */
	struct jsl_backup_reader reader;
	int err;       /* of a write */
	bool hopeless; /* the answer is no backup, or goes on behind its end */
};

static char *temporary; /* the name of that file while it has one; for on_signal() */

static int complain(const struct download *d, int err)
{
	client_complain("%s: %s; no backup was written", d->name, jsl_strerror(err));
	return CLIENT_EXIT_CLUSTER;
}

/* ---- the temporary file ---- */

static void on_signal(int number)
{
	if (temporary != NULL)
		unlink(temporary);
	raise(number);
}

static void catch_signals(void)
{
	static const int numbers[] = {SIGHUP, SIGINT, SIGTERM};
	struct sigaction catch = {.sa_handler = on_signal, .sa_flags = (int)SA_RESETHAND};
	struct sigaction was;

	for (size_t i = 0; i < JSL_COUNT(numbers); i++)
		if (sigaction(numbers[i], NULL, &was) == 0 && was.sa_handler != SIG_IGN)
			sigaction(numbers[i], &catch, NULL);
	signal(SIGXFSZ, SIG_IGN);
}

static int open_for_stdout(struct download *d)
{
	d->name = "standard output";
	if (isatty(STDOUT_FILENO) == 1) {
		client_complain("a backup is binary: redirect standard output, or name a "
				"file");
		return CLIENT_EXIT_USAGE;
	}
	d->fd = memfd_create("backup", MFD_CLOEXEC);
	return d->fd >= 0 ? 0 : complain(d, -errno);
}

static int open_for_file(struct download *d)
{
	jsl_autofree char *name = NULL;
	struct stat st;

	if (*d->name == '\0' || (stat(d->name, &st) == 0 && !S_ISREG(st.st_mode))) {
		client_complain("'%s' is not a regular file: name one, or - for standard "
				"output",
				d->name);
		return CLIENT_EXIT_USAGE;
	}
	d->path = realpath(d->name, NULL);
	if (d->path == NULL)
		d->path = client_format("%s", d->name);
	name = client_format("%s.part-XXXXXX", d->path);
	catch_signals();
	d->fd = mkostemp(name, O_CLOEXEC); /* with mode 0600 */
	if (d->fd < 0) {
		(void)complain(d, -errno);
		return CLIENT_EXIT_USAGE;
	}
	temporary = jsl_steal(&name);
	return 0;
}

static void download_deinit(struct download *d)
{
	if (temporary != NULL)
		unlink(temporary);
	free(jsl_steal(&temporary));
	free(d->path);
	jsl_backup_reader_deinit(&d->reader);
	if (d->fd >= 0)
		close(d->fd);
}

/* ---- the answer ---- */

static int write_all(int fd, const char *data, size_t len)
{
	while (len > 0) {
		ssize_t n = write(fd, data, len);

		if (n < 0)
			return -errno;
		data += n;
		len -= (size_t)n;
	}
	return 0;
}

/* Writes the bytes that waited in memory. */
static int begin_passing(struct download *d)
{
	char data[1 << 16];
	ssize_t n = 0;
	int err = 0;

	d->passing = true;
	for (off_t at = 0; err == 0 && (n = pread(d->fd, data, sizeof(data), at)) > 0;
	     at += n)
		err = write_all(STDOUT_FILENO, data, (size_t)n);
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
	if (d->path == NULL && !d->passing && d->reader.head.layout > JSL_BACKUP_PLAIN)
		d->err = begin_passing(d);
	if (d->err == 0)
		d->err = write_all(d->passing ? STDOUT_FILENO : d->fd, data, len);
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
		if (ftruncate(d->fd, 0) < 0 || lseek(d->fd, 0, SEEK_SET) < 0)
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
				d->name, b->length);
		return;
	}
	if (b->files > 0)
		snprintf(files, sizeof(files), " %" PRIu64 " file%s,", b->files,
			 plural(b->files));
	client_complain("%s%s: %" PRIu64 " job%s, %" PRIu64 " function%s, %" PRIu64
			" key%s,%s %" PRIu64 " bytes",
			d->name, suffix, b->jobs, plural(b->jobs), b->functions,
			plural(b->functions), b->keys, plural(b->keys), files, b->length);
}

static int report(const struct download *d)
{
	const struct jsl_backup_reader *r = &d->reader;
	char name[2 * sizeof(r->entry.sha256) + 1];

	summarise(d, r->n_missing > 0 && d->path != NULL ? INCOMPLETE : "");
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

/* The target may have the last copy of a missing file, so such a backup goes beside it.
 */
static int put_in_place(struct download *d)
{
	jsl_autofree char *path =
		client_format("%s%s", d->path, d->reader.n_missing > 0 ? INCOMPLETE : "");
	jsl_autofree char *copy = client_format("%s", d->path);
	jsl_autoclose int dir = open(dirname(copy), O_RDONLY | O_DIRECTORY | O_CLOEXEC);

	if (fsync(d->fd) < 0 || rename(temporary, path) < 0)
		return complain(d, -errno);
	free(jsl_steal(&temporary));
	/* Some directories cannot be read, and some file systems sync none. */
	if (dir < 0 || fsync(dir) == 0 || errno == EINVAL)
		return 0;
	client_complain("%s: the backup may not survive a power cut: %s", d->name,
			jsl_strerror(-errno));
	return CLIENT_EXIT_CLUSTER;
}

static int deliver(struct download *d)
{
	int err;

	if (d->path != NULL)
		return put_in_place(d);
	err = d->passing ? 0 : begin_passing(d);
	return err == 0 ? 0 : complain(d, err);
}

int client_backup(const struct client *c, const struct client_line *line)
{
	__attribute__((cleanup(download_deinit))) struct download d = {
		.name = line->words[1], .fd = -1};
	int code = strcmp(d.name, "-") == 0 ? open_for_stdout(&d) : open_for_file(&d);

	if (code == 0)
		code = fetch(c, &d);
	if (code == 0)
		code = check(c, &d);
	if (code == 0)
		code = deliver(&d);
	return code == 0 ? report(&d) : code;
}
