/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * CodeMirror from the system's directory; see codemirror.h. Each request compares the
 * status of the files with that of the last reading. So a running gateway follows the
 * installation, upgrade and removal of the package, and reads the files only then.
 */

#include "config.h"

#include <errno.h>
#include <fcntl.h>
#include <string.h>
#include <sys/stat.h>

#include "app/gateway/web/asset.h"
#include "app/gateway/web/codemirror.h"
#include "base/cleanup.h"
#include "base/file.h"
#include "base/format.h"
#include "base/log.h"
#include "base/util.h"

/* Each script follows those that it needs. */
static const struct {
	enum jsl_codemirror_part part;
	const char *name;
} files[] = {
	{JSL_CODEMIRROR_SCRIPT, "lib/codemirror.js"},
	{JSL_CODEMIRROR_SCRIPT, "mode/clike/clike.js"},
	{JSL_CODEMIRROR_SCRIPT, "addon/comment/comment.js"},
	{JSL_CODEMIRROR_SCRIPT, "addon/edit/closebrackets.js"},
	{JSL_CODEMIRROR_SCRIPT, "addon/edit/matchbrackets.js"},
	{JSL_CODEMIRROR_SCRIPT, "addon/search/searchcursor.js"},
	{JSL_CODEMIRROR_SCRIPT, "addon/selection/active-line.js"},
	{JSL_CODEMIRROR_STYLE, "lib/codemirror.css"},
};

static const char *const types[JSL_CODEMIRROR_PARTS] = {
	[JSL_CODEMIRROR_SCRIPT] = "text/javascript; charset=utf-8",
	[JSL_CODEMIRROR_STYLE] = "text/css; charset=utf-8",
};

#define FILES JSL_COUNT(files)

/* The status of a file. dpkg keeps the mtime of the package, so the ctime counts. */
struct status {
	int err; /* -errno: the file cannot be used, and the other fields are 0 */
	ino_t inode;
	size_t size;
	struct timespec changed;
};

struct jsl_codemirror {
	struct jsl_log log;
	char *paths[FILES];
	bool is_current; /* @assets are the result of reading the files as in @seen */
	struct status seen[FILES];
	struct jsl_asset *assets[JSL_CODEMIRROR_PARTS]; /* all or none */
};

static struct status status_of(const struct stat *st)
{
	if (!S_ISREG(st->st_mode))
		return (struct status){.err = S_ISDIR(st->st_mode) ? -EISDIR : -ENXIO};
	if (st->st_size == 0 || st->st_size > JSL_CODEMIRROR_FILE_MAX)
		return (struct status){.err = st->st_size == 0 ? -ENODATA : -EFBIG};
	return (struct status){0, st->st_ino, (size_t)st->st_size, st->st_ctim};
}

static bool is_same(struct status a, struct status b)
{
	return a.err == b.err && a.inode == b.inode && a.size == b.size &&
	       a.changed.tv_sec == b.changed.tv_sec &&
	       a.changed.tv_nsec == b.changed.tv_nsec;
}

/* Returns true if a file has changed since the last call. */
static bool look_at_files(struct jsl_codemirror *c)
{
	bool changed = false;

	for (size_t i = 0; i < FILES; i++) {
		struct status now = {0};
		struct stat st;

		if (stat(c->paths[i], &st) == 0)
			now = status_of(&st);
		else
			now.err = -errno;
		changed |= !is_same(now, c->seen[i]);
		c->seen[i] = now;
	}
	return changed;
}

/* Returns 0, or -errno. -EAGAIN means that the file is no longer as in @seen. */
static int read_file(const char *path, struct status seen, char *to)
{
	struct stat st;
	jsl_autoclose int fd = seen.err < 0 ? seen.err : jsl_file_open_regular(path, &st);
	size_t len;
	int err;

	if (fd < 0)
		return fd;
	if (!is_same(status_of(&st), seen))
		return -EAGAIN;
	err = jsl_file_read_at(fd, to, seen.size, 0, &len);
	return err == 0 && len < seen.size ? -EAGAIN : err;
}

/* Returns -EAGAIN if @err of the file @path may pass by itself; else logs it. */
static int give_up(const struct jsl_codemirror *c, const char *path, int err)
{
	if (err == -EAGAIN || err == -ENOMEM || err == -EMFILE || err == -ENFILE)
		return -EAGAIN;
	jsl_log_write(&c->log, JSL_LOG_WARN, "gateway",
		      "the web page uses a plain text area as its editor: %s: %s. "
		      "Install CodeMirror 5 (Debian: apt install libjs-codemirror)",
		      path, err == -ENXIO ? "Not a regular file" : strerror(-err));
	return -ENOENT;
}

/* A newline follows each file, whose last line may be a comment. */
static int read_part(struct jsl_codemirror *c, enum jsl_codemirror_part part)
{
	jsl_autofree char *text = NULL;
	size_t size = 0, len = 0;

	for (size_t i = 0; i < FILES; i++)
		size += c->seen[i].size + 1;
	text = malloc(size);
	if (text == NULL)
		return -EAGAIN;
	for (size_t i = 0; i < FILES; i++) {
		int r;

		if (files[i].part != part)
			continue;
		r = read_file(c->paths[i], c->seen[i], text + len);
		if (r < 0)
			return give_up(c, c->paths[i], r);
		len += c->seen[i].size;
		text[len++] = '\n';
	}
	c->assets[part] = jsl_asset_new(types[part], (struct jsl_bytes){text, len});
	return c->assets[part] != NULL ? 0 : -EAGAIN;
}

static void free_assets(struct jsl_codemirror *c)
{
	for (size_t part = 0; part < JSL_CODEMIRROR_PARTS; part++)
		jsl_asset_free(jsl_steal(&c->assets[part]));
}

/* The script is of no use without its style, so both parts exist or neither. */
static int read_parts(struct jsl_codemirror *c)
{
	int r;

	free_assets(c);
	r = read_part(c, JSL_CODEMIRROR_SCRIPT);
	if (r == 0)
		r = read_part(c, JSL_CODEMIRROR_STYLE);
	if (r < 0)
		free_assets(c);
	return r;
}

int jsl_codemirror_get(struct jsl_codemirror *c, enum jsl_codemirror_part part,
		       const struct jsl_asset **ret_asset)
{
	if (look_at_files(c) || !c->is_current)
		c->is_current = read_parts(c) != -EAGAIN;
	if (c->assets[part] == NULL)
		return c->is_current ? -ENOENT : -EAGAIN;
	*ret_asset = c->assets[part];
	return 0;
}

struct jsl_codemirror *jsl_codemirror_new(const char *dir, struct jsl_log log)
{
	struct jsl_codemirror *c = calloc(1, sizeof(*c));

	if (c == NULL)
		return NULL;
	c->log = log;
	for (size_t i = 0; i < FILES; i++) {
		c->paths[i] = jsl_format("%s/%s", dir != NULL ? dir : JSL_CODEMIRROR_DIR,
					 files[i].name);
		if (c->paths[i] == NULL) {
			jsl_codemirror_free(c);
			return NULL;
		}
	}
	return c;
}

void jsl_codemirror_free(struct jsl_codemirror *c)
{
	if (c == NULL)
		return;
	free_assets(c);
	for (size_t i = 0; i < FILES; i++)
		free(c->paths[i]);
	free(c);
}
