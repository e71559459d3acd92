/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * jsl-client backup. The answer goes into a temporary file beside the target, or into
 * memory for standard output. Only a backup with the right checksum is then renamed or
 * written, so a failure never replaces a good backup.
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
#include "app/store/backup/file.h"
#include "base/cleanup.h"
#include "base/util.h"

struct download {
	const char *name; /* of the target, for messages */
	char *path;	  /* of the target, without symbolic links; NULL: stdout */
	int fd;		  /* of the temporary file */
	uint8_t head[JSL_BACKUP_HEAD_LEN];
	size_t len;
	int err;      /* of a write */
	bool foreign; /* the answer is no backup, or goes on behind its end */
	char summary[JSL_BACKUP_WHY_MAX];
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
	if (d->fd >= 0)
		close(d->fd);
}

/* ---- the answer ---- */

static int take(void *arg, const char *data, size_t len)
{
	struct download *d = arg;

	if (d->len < sizeof(d->head))
		memcpy(d->head + d->len, data, jsl_min(len, sizeof(d->head) - d->len));
	while (len > 0) {
		ssize_t n = pwrite(d->fd, data, len, (off_t)d->len);

		if (n < 0)
			return d->err = -errno;
		d->len += (size_t)n;
		data += n;
		len -= (size_t)n;
	}
	d->foreign = d->len >= sizeof(d->head) &&
		     d->len > jsl_backup_length(d->head, sizeof(d->head));
	return d->foreign;
}

static int fetch(const struct client *c, struct download *d)
{
	/* The gateway is silent until it has the whole file from the leader. */
	const struct client_request req = {.path = "/backup",
					   .sink = take,
					   .arg = d,
					   .stream = true,
					   .timeout_s = CLIENT_TIMEOUT_S};
	struct client_retry retry = {0};

	for (;;) {
		client_autoreply struct client_reply reply = {0};

		d->len = 0;
		if (ftruncate(d->fd, 0) < 0)
			return complain(d, -errno);
		(void)client_fetch(c, &req, &reply);
		if (d->err != 0)
			return complain(d, d->err);
		if (reply.status == 200 || d->foreign)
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
static int check(const struct client *c, struct download *d, const uint8_t *file)
{
	char why[JSL_BACKUP_WHY_MAX];
	struct jsl_backup b;
	int r = jsl_backup_check(file, d->len, &b, why);

	if (r == JSL_E_VERSION) {
		snprintf(d->summary, sizeof(d->summary), "a backup of a later release");
	} else if (r == 0) {
		snprintf(d->summary, sizeof(d->summary),
			 "%" PRIu64 " job%s, %" PRIu64 " function%s, %" PRIu64 " key%s",
			 b.jobs, plural(b.jobs), b.functions, plural(b.functions), b.keys,
			 plural(b.keys));
	} else {
		client_complain("%s: the answer %s; no backup was written", c->gateway,
				why);
		return CLIENT_EXIT_CLUSTER;
	}
	return 0;
}

/* ---- the target ---- */

static int put_in_place(struct download *d)
{
	jsl_autofree char *copy = client_format("%s", d->path);
	jsl_autoclose int dir = open(dirname(copy), O_RDONLY | O_DIRECTORY | O_CLOEXEC);

	if (fsync(d->fd) < 0 || rename(temporary, d->path) < 0)
		return complain(d, -errno);
	free(jsl_steal(&temporary));
	/* Some directories cannot be read, and some file systems sync none. */
	if (dir < 0 || fsync(dir) == 0 || errno == EINVAL)
		return 0;
	client_complain("%s: the backup may not survive a power cut: %s", d->name,
			jsl_strerror(-errno));
	return CLIENT_EXIT_CLUSTER;
}

static int deliver(const struct client *c, struct download *d)
{
	size_t mapped = jsl_max(d->len, 1);
	uint8_t *file = mmap(NULL, mapped, PROT_READ, MAP_SHARED, d->fd, 0);
	int code;

	if (file == MAP_FAILED)
		return complain(d, -errno);
	code = check(c, d, file);
	if (code == 0 && d->path != NULL)
		code = put_in_place(d);
	else if (code == 0 && fwrite(file, 1, d->len, stdout) != d->len)
		code = complain(d, -errno);
	munmap(file, mapped);
	return code == 0 ? client_flush() : code;
}

int client_backup(const struct client *c, const struct client_line *line)
{
	__attribute__((cleanup(download_deinit))) struct download d = {
		.name = line->words[1], .fd = -1};
	int code = strcmp(d.name, "-") == 0 ? open_for_stdout(&d) : open_for_file(&d);

	if (code == 0)
		code = fetch(c, &d);
	if (code == 0)
		code = deliver(c, &d);
	if (code == 0)
		client_complain("%s: %s, %zu bytes", d.name, d.summary, d.len);
	return code;
}
