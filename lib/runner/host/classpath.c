/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The class path; see classpath.h. Each jar gets a directory of its own in the box, so
 * that two jars may have the same name.
 */

#include "config.h"

#include <assert.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/cleanup.h"
#include "base/format.h"
#include "runner/host/host.h"

enum {
	TEXT_MAX = 100000, /* Linux allows 128 KiB for one argument of a program */
	END_BYTES = 22,	   /* of the record at the end of a jar, without its comment */
	COMMENT_MAX = 65535
};

static int refuse(char *errmsg, size_t size, int err, const char *jar, const char *why)
{
	return jsl_refuse(errmsg, size, err, "runner: %s in classpath %s", jar, why);
}

/** True if the last bytes of a file have the record that ends each jar (and zip). */
static bool has_end(const uint8_t *tail, size_t len)
{
	for (size_t i = len; i >= END_BYTES; i--) {
		const uint8_t *at = tail + i - END_BYTES;

		if (memcmp(at, "PK\5\6", 4) == 0 &&
		    (size_t)(at[20] | at[21] << 8) <= len - i)
			return true;
	}
	return false;
}

/** Returns 0; -EINVAL if the file @path is no jar; another -errno. */
static int check_content(const char *path)
{
	jsl_autoclose int fd = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK | O_NOCTTY);
	jsl_autofree uint8_t *tail = NULL;
	struct stat st;
	off_t from;
	ssize_t n;

	if (fd < 0 || fstat(fd, &st) < 0)
		return -errno;
	if (!S_ISREG(st.st_mode))
		return -EINVAL;
	tail = malloc(END_BYTES + COMMENT_MAX);
	if (tail == NULL)
		return -ENOMEM;
	from = st.st_size > END_BYTES + COMMENT_MAX ? st.st_size - END_BYTES - COMMENT_MAX
						    : 0;
	n = pread(fd, tail, END_BYTES + COMMENT_MAX, from);
	if (n < 0)
		return -errno;
	return has_end(tail, (size_t)n) ? 0 : -EINVAL;
}

static int check(const struct jsl_runner__host *host, const char *path, const char *user,
		 char *errmsg, size_t size)
{
	char why[160];
	int err;

	if (path == NULL || path[0] != '/')
		return refuse(errmsg, size, -EINVAL, path != NULL ? path : "NULL",
			      "is not an absolute path");
	if (strchr(path, ':') != NULL)
		return refuse(errmsg, size, -EINVAL, path,
			      "has a ':': give each jar as a value of its own");
	err = jsl_runner__may_read(&host->user, path);
	if (err == -EACCES) {
		snprintf(why, sizeof(why),
			 "cannot be read by the user who runs programs (%s): give this "
			 "user access to the file and to each directory above it",
			 host->user.drop ? user : "that of this process");
		return refuse(errmsg, size, err, path, why);
	}
	if (err == 0)
		err = check_content(path);
	if (err == 0 || err == -ENOMEM)
		return err;
	if (err == -EINVAL)
		return refuse(errmsg, size, err, path, "is not a jar, or not complete");
	snprintf(why, sizeof(why), "cannot be read: %s", strerror(-err));
	return refuse(errmsg, size, err, path, why);
}

static int add(struct jsl_runner__host *host, const char *path)
{
	struct jsl_runner__classpath *cp = &host->classpath;
	struct jsl_runner__jar *jar = &cp->jars[cp->n];

	jar->path = strdup(path);
	if (jar->path == NULL)
		return -ENOMEM;
	jar->place = host->isolation == JSL_ISOLATION_NONE
			     ? strdup(path)
			     : jsl_format("/jsl/lib/%zu%s", cp->n, strrchr(path, '/'));
	if (jar->place == NULL) {
		free(jsl_steal(&jar->path));
		return -ENOMEM;
	}
	cp->n++;
	return 0;
}

static int write_text(struct jsl_runner__classpath *cp, char *errmsg, size_t size)
{
	size_t len = 0;
	char *end;

	for (size_t i = 0; i < cp->n; i++) {
		assert(cp->jars[i].place != NULL);
		len += strlen(cp->jars[i].place) + 1;
	}
	if (len > TEXT_MAX)
		return refuse(errmsg, size, -EINVAL, cp->jars[cp->n - 1].path,
			      "is too much: all paths together are too long");
	cp->text = end = calloc(1, len + 1);
	if (end == NULL)
		return -ENOMEM;
	for (size_t i = 0; i < cp->n; i++) {
		if (i > 0)
			*end++ = ':';
		end = stpcpy(end, cp->jars[i].place);
	}
	return 0;
}

int jsl_runner__classpath_find(struct jsl_runner__host *host,
			       const struct jsl_runner_opts *opts, char *errmsg,
			       size_t size)
{
	struct jsl_runner__classpath *cp = &host->classpath;
	int err = 0;

	assert(cp->jars == NULL);
	if (opts->n_classpath > JSL_RUNNER_CLASSPATH_MAX)
		return refuse(errmsg, size, -EINVAL,
			      opts->classpath[JSL_RUNNER_CLASSPATH_MAX],
			      "is too much: at most 64 jars are allowed");
	cp->jars = calloc(opts->n_classpath + 1, sizeof(*cp->jars));
	if (cp->jars == NULL)
		return -ENOMEM;
	for (size_t i = 0; err == 0 && i < opts->n_classpath; i++) {
		err = check(host, opts->classpath[i], opts->user, errmsg, size);
		if (err == 0)
			err = add(host, opts->classpath[i]);
	}
	return err != 0 ? err : write_text(cp, errmsg, size);
}

void jsl_runner__classpath_deinit(struct jsl_runner__classpath *cp)
{
	for (size_t i = 0; i < cp->n; i++) {
		free(cp->jars[i].path);
		free(cp->jars[i].place);
	}
	free(cp->jars);
	free(cp->text);
	*cp = (struct jsl_runner__classpath){0};
}
