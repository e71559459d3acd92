/* SPDX-License-Identifier: BSD-2-Clause */
/* A file that appears completely or not at all; see download.h. */

#include "config.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <sys/stat.h>
#include <unistd.h>

#include "app/client/base/file.h"
#include "app/client/base/print.h"
#include "app/client/output/download.h"
#include "base/cleanup.h"
#include "base/util.h"

static char *temporary; /* the name of that file while it has one; for on_signal() */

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

int client_download_complain(const struct client_download *d, int err)
{
	client_complain("%s: %s; no %s was written", d->name, jsl_strerror(err), d->kind);
	return CLIENT_EXIT_CLUSTER;
}

int client_download_open(struct client_download *d)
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
		(void)client_download_complain(d, -errno);
		return CLIENT_EXIT_USAGE;
	}
	temporary = jsl_steal(&name);
	return 0;
}

int client_download_commit(struct client_download *d, const char *suffix)
{
	jsl_autofree char *path = client_format("%s%s", d->path, suffix);
	struct jsl_draft draft = {.dir = AT_FDCWD, .path = temporary, .fd = d->fd};
	int err = client_draft_commit(&draft, path);

	if (draft.path != NULL)
		return client_download_complain(d, err);
	free(jsl_steal(&temporary));
	if (err == 0)
		return 0;
	client_complain("%s: the %s may not survive a power cut: %s", d->name, d->kind,
			jsl_strerror(err));
	return CLIENT_EXIT_CLUSTER;
}

void client_download_deinit(struct client_download *d)
{
	if (temporary != NULL)
		unlink(temporary);
	free(jsl_steal(&temporary));
	free(d->path);
	if (d->fd >= 0)
		close(d->fd);
}
