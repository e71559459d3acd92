/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Modes, modification times and extended attributes. Only attributes in the namespace
 * "user" are copied, because the others grant rights. Owners are never copied.
 */

#include "config.h"

#include <errno.h>
#include <fcntl.h>
#include <linux/limits.h>
#include <string.h>
#include <sys/xattr.h>

#include "runner/volume/helper/helper.h"

struct copy {
	int from, to;
	mode_t mode; /* that @to has now */
	bool has_changed;
};

bool is_user_xattr(const char *name)
{
	return strncmp(name, "user.", strlen("user.")) == 0;
}

void xattrs_each(int fd,
		 void (*fn)(void *arg, const char *name, const void *value, size_t len),
		 void *arg)
{
	static char list[XATTR_LIST_MAX], value[XATTR_SIZE_MAX];
	ssize_t n = flistxattr(fd, NULL, 0); /* cheaper, and most files have none */

	if (n > 0)
		n = flistxattr(fd, list, sizeof(list));
	if (n < 0 && errno != ENOTSUP)
		fail_to("read the attributes of");
	for (ssize_t at = 0; at < n; at += (ssize_t)strlen(list + at) + 1) {
		ssize_t len;

		if (!is_user_xattr(list + at))
			continue;
		len = fgetxattr(fd, list + at, value, sizeof(value));
		if (len >= 0)
			fn(arg, list + at, value, (size_t)len);
		else if (errno != ENODATA)
			fail_to("read the attributes of");
	}
}

/** Without capabilities, extended attributes need the permission to write. */
static void begin_change(struct copy *c)
{
	c->has_changed = true;
	if ((c->mode & S_IWUSR) != 0)
		return;
	c->mode |= S_IWUSR;
	if (fchmod(c->to, c->mode) < 0)
		fail_to("set the mode of");
}

static void drop_stale_xattr(void *arg, const char *name, const void *value, size_t len)
{
	static char wanted[XATTR_SIZE_MAX];
	struct copy *c = arg;

	if (fgetxattr(c->from, name, wanted, sizeof(wanted)) == (ssize_t)len &&
	    memcmp(wanted, value, len) == 0)
		return;
	begin_change(c);
	if (fremovexattr(c->to, name) < 0)
		fail_to("set the attributes of");
}

static void add_missing_xattr(void *arg, const char *name, const void *value, size_t len)
{
	struct copy *c = arg;

	if (fgetxattr(c->to, name, NULL, 0) >= 0)
		return;
	begin_change(c);
	claim_space(c->to, len);
	if (fsetxattr(c->to, name, value, len, 0) < 0)
		fail_to("set the attributes of");
}

bool copy_attributes(int from, int to, const struct stat *st)
{
	const struct timespec times[] = {{.tv_nsec = UTIME_OMIT}, st->st_mtim};
	struct copy c = {.from = from, .to = to};
	struct stat old;

	stat_open(to, &old);
	c.mode = old.st_mode & ALLPERMS;
	xattrs_each(to, drop_stale_xattr, &c);
	xattrs_each(from, add_missing_xattr, &c);
	if (c.mode != (st->st_mode & KEPT_MODE)) {
		c.has_changed = true;
		if (fchmod(to, st->st_mode & KEPT_MODE) < 0)
			fail_to("set the mode of");
	}
	if (to_ns(old.st_mtim) != to_ns(st->st_mtim)) {
		c.has_changed = true;
		if (futimens(to, times) < 0)
			fail_to("set the time of");
	}
	return c.has_changed;
}

void set_attributes(int dir, const char *name, mode_t mode, struct timespec mtime)
{
	const struct timespec times[] = {{.tv_nsec = UTIME_OMIT}, mtime};

	if (utimensat(dir, name, times, AT_SYMLINK_NOFOLLOW) < 0)
		fail_to("set the time of");
	if (!S_ISLNK(mode) && fchmodat(dir, name, mode & KEPT_MODE, 0) < 0)
		fail_to("set the mode of");
}
