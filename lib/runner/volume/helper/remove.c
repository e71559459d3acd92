/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Removes trees of any depth, with bounded memory and without following "..". A directory
 * that is too deep is moved to the top of the tree, and removed from there.
 */

#include "config.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <unistd.h>

#include "base/cleanup.h"
#include "base/util.h"
#include "runner/volume/helper/helper.h"

enum { LEVELS_MAX = 32 };

static size_t remove_names(int top, int dir, size_t level);

static void move_to_top(int top, int dir, const char *name)
{
	static uint64_t last;
	char new_name[JSL_DECIMAL_MAX];
	struct stat st;

	do
		jsl_decimal(++last, new_name);
	while (stat_entry(top, new_name, &st));
	if (renameat(dir, name, top, new_name) < 0)
		fail_to("clear");
}

/** Without capabilities, only a directory with all permissions can be emptied. */
static void unlock(int dir)
{
	struct stat st;

	stat_open(dir, &st);
	if ((st.st_mode & S_IRWXU) != S_IRWXU && fchmod(dir, S_IRWXU) < 0)
		fail_to("clear");
}

/** Returns false if @name is a directory that is not empty. */
static bool try_to_remove(int dir, const char *name)
{
	if (unlinkat(dir, name, 0) == 0 || errno == ENOENT)
		return true;
	if (errno == EISDIR && unlinkat(dir, name, AT_REMOVEDIR) == 0)
		return true;
	if (errno != ENOTEMPTY && errno != EEXIST)
		fail_to("clear");
	return false;
}

static void remove_at_level(int top, int dir, const char *name, size_t level)
{
	while (!try_to_remove(dir, name)) {
		jsl_autoclose int fd = open_own(dir, name, O_RDONLY | O_DIRECTORY);

		unlock(fd);
		if (level == LEVELS_MAX)
			move_to_top(top, dir, name);
		else if (remove_names(top, fd, level + 1) == 0)
			fail(-ENOTEMPTY, "cannot remove a directory that seems empty");
	}
}

/** Returns the number of names that @dir had. */
static size_t remove_names(int top, int dir, size_t level)
{
	struct names names;
	size_t n;

	names_read(&names, dir);
	n = names.n;
	for (size_t i = 0; i < n; i++)
		remove_at_level(top, dir, names.list[i], level);
	names_free(&names);
	return n;
}

void clear(int dir)
{
	unlock(dir);
	while (remove_names(dir, dir, 0) > 0)
		continue;
}

void remove_entry(int dir, const char *name)
{
	jsl_autoclose int fd = -1;

	if (try_to_remove(dir, name))
		return;
	fd = open_own(dir, name, O_RDONLY | O_DIRECTORY);
	clear(fd);
	if (!try_to_remove(dir, name))
		fail_to("clear");
}
