/* SPDX-License-Identifier: BSD-2-Clause */
/* The files that a job takes from its sandbox; see collect.h. */

#include "config.h"

#include <errno.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/uio.h>
#include <unistd.h>

#include "base/cleanup.h"
#include "io/release.h"
#include "runner/files/collect.h"

_Static_assert(JSL_BOX_COLLECT_MAX == JSL_SPEC_COLLECT_MAX &&
		       JSL_BOX_COLLECT_MAX <= JSL_BOX_FDS_MAX &&
		       JSL_FILE_NAME_MAX <= NAME_MAX,
	       "jsl-box has room for all names, and one message for all files");

int jsl_runner__collection_init(struct jsl_runner__collection *c,
				const char *const *names, size_t n)
{
	*c = (struct jsl_runner__collection){0};
	if (n == 0)
		return 0;
	c->of = calloc(n, sizeof(*c->of));
	if (c->of == NULL)
		return -ENOMEM;
	for (; c->n < n; c->n++) {
		c->of[c->n] =
			(struct jsl_runner__found){.name = strdup(names[c->n]), .fd = -1};
		if (c->of[c->n].name == NULL)
			return -ENOMEM;
	}
	return 0;
}

void jsl_runner__collection_deinit(struct jsl_runner__collection *c)
{
	jsl_runner__collection_clear(c);
	for (size_t i = 0; i < c->n; i++)
		free(c->of[i].name);
	free(c->of);
	*c = (struct jsl_runner__collection){0};
}

void jsl_runner__collection_clear(struct jsl_runner__collection *c)
{
	for (size_t i = 0; i < c->n; i++) {
		jsl_io_close(&c->of[i].fd);
		c->of[i].what = JSL_BOX_FOUND_NOTHING;
		c->of[i].size = 0;
	}
}

int jsl_runner__collection_names(const struct jsl_runner__collection *c)
{
	jsl_autoclose int fd = memfd_create("jsl-names", MFD_CLOEXEC);
	struct iovec names[JSL_SPEC_COLLECT_MAX];

	if (fd < 0)
		return -errno;
	for (size_t i = 0; i < c->n; i++)
		names[i] = (struct iovec){c->of[i].name, strlen(c->of[i].name) + 1};
	return writev(fd, names, (int)c->n) < 0 ? -errno : jsl_steal_fd(&fd);
}

void jsl_runner__collection_take(struct jsl_runner__collection *c,
				 const struct jsl_box_message *m, int *fds, size_t n_fds)
{
	size_t next = 0;

	for (size_t i = 0; i < c->n; i++) {
		struct jsl_runner__found *f = &c->of[i];
		struct stat st;

		f->what = m->found[i];
		if (f->what != JSL_BOX_FOUND_FILE)
			continue;
		/* The kernel drops the last descriptors if this process has too many. */
		if (next < n_fds && fstat(fds[next], &st) == 0 && S_ISREG(st.st_mode)) {
			f->size = (uint64_t)st.st_size;
			f->fd = fds[next];
			fds[next] = -1;
		} else {
			f->what = JSL_BOX_FOUND_UNREADABLE;
		}
		next++;
	}
}

size_t jsl_runner__collection_read(const struct jsl_runner__collection *c, size_t i,
				   void *buf, size_t max)
{
	ssize_t n = i < c->n && c->of[i].fd >= 0 ? pread(c->of[i].fd, buf, max, 0) : 0;

	return n > 0 ? (size_t)n : 0;
}
