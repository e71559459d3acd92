/* SPDX-License-Identifier: BSD-2-Clause */
/* Paths of volumes; see volume_path.h. */

#include "config.h"

#include <assert.h>
#include <limits.h>
#include <string.h>

#include "base/utf8.h"
#include "base/util.h"
#include "spec/volume_path.h"

#define RESERVED(dir) {dir, "the sandbox reserves " dir}

static const struct {
	const char *dir, *why;
} reserved[] = {
	RESERVED("/bin"),  RESERVED("/dev"),   RESERVED("/etc"),   RESERVED("/jsl"),
	RESERVED("/lib"),  RESERVED("/lib32"), RESERVED("/lib64"), RESERVED("/libx32"),
	RESERVED("/proc"), RESERVED("/sbin"),  RESERVED("/sys"),   RESERVED("/usr"),
};

void jsl_volume_path_clean(const char *path, char ret_clean[JSL_VOLUME_PATH_SIZE])
{
	size_t n = 0;

	assert(strlen(path) <= JSL_VOLUME_PATH_MAX);
	if (jsl_volume_path_is_in(path, "."))
		path += 1 + strspn(path + 1, "/");
	for (; *path != '\0'; path++)
		if (path[0] != '/' || (path[1] != '/' && path[1] != '\0'))
			ret_clean[n++] = *path;
	ret_clean[n] = '\0';
}

static const char *check_characters(const char *path)
{
	struct jsl_bytes rest = {path, strlen(path)};

	while (rest.len > 0) {
		size_t len = jsl_utf8_char_len(rest);
		uint32_t c;

		if (len == 0)
			return "it is not valid UTF-8";
		c = jsl_utf8_decode(path, len);
		if (c < ' ' || (c >= 0x7f && c <= 0x9f) || jsl_utf8_is_layout_control(c))
			return "it contains a control character";
		path += len;
		rest = (struct jsl_bytes){path, rest.len - len};
	}
	return NULL;
}

static const char *check_names(const char *clean)
{
	for (const char *name = clean; *name != '\0'; name += strcspn(name, "/")) {
		name += *name == '/';
		if (jsl_volume_path_is_in(name, ".."))
			return "it contains '..'";
		if (jsl_volume_path_is_in(name, "."))
			return "it contains '.' as a directory name";
	}
	return NULL;
}

/** A volume may lie below /tmp and /var/task, which are the working directories. */
static const char *check_place(const char *clean)
{
	for (size_t i = 0; i < JSL_COUNT(reserved); i++)
		if (jsl_volume_path_is_in(clean, reserved[i].dir))
			return reserved[i].why;
	if (strcmp(clean, "/tmp") == 0)
		return "it would hide the temporary directory /tmp";
	if (jsl_volume_path_is_in("/var/task", clean))
		return "it would hide the deployed files in /var/task";
	return NULL;
}

const char *jsl_volume_path_check(const char *path)
{
	char clean[JSL_VOLUME_PATH_SIZE] = "";
	const char *why;

	if (path == NULL || path[0] == '\0')
		return "it is empty";
	if (strnlen(path, JSL_VOLUME_PATH_SIZE) > JSL_VOLUME_PATH_MAX)
		return "it is longer than 255 bytes";
	if (jsl_volume_path_is_in(path, "~"))
		return "it starts with '~', which is not expanded";
	jsl_volume_path_clean(path, clean);
	if (clean[0] == '\0')
		return path[0] == '/' ? "it is the root directory"
				      : "it is the working directory itself";
	why = check_characters(clean);
	if (why == NULL)
		why = check_names(clean);
	return why != NULL ? why : check_place(clean);
}

static const char *check_foreign_forms(const char *path)
{
	if (strpbrk(path, ":\\") != NULL)
		return "it contains ':' or '\\', but jsl mounts no directory of your "
		       "machine and has no mount options; name only the directory that "
		       "the application uses, such as /data, and fill it with jsl-client "
		       "volume NAME import";
	if (strchr(path, ',') != NULL)
		return "it contains ',', but a function has only one volume; name one "
		       "directory, such as /data, and keep the others below it";
	if (strchr(path, '$') != NULL)
		return "it contains '$', but variables are not expanded; write the path "
		       "itself, such as /data";
	if (path[0] == ' ' || path[strlen(path) - 1] == ' ' || strstr(path, " /") != NULL)
		return "it has a space at its start or at the end of a name; remove the "
		       "space";
	return NULL;
}

/* A volume keeps the clean path, so that must pass: "./~" becomes "~". */
const char *jsl_volume_path_check_new(const char *path)
{
	const char *why = jsl_volume_path_check(path);
	char clean[JSL_VOLUME_PATH_SIZE] = "";

	if (why != NULL)
		return why;
	jsl_volume_path_clean(path, clean);
	why = jsl_volume_path_check(clean);
	return why != NULL ? why : check_foreign_forms(clean);
}

bool jsl_volume_entry_clean(const char *path, char ret_clean[JSL_VOLUME_ENTRY_SIZE])
{
	char *end = ret_clean;

	*end = '\0';
	if (strlen(path) > JSL_VOLUME_ENTRY_MAX)
		return false;
	for (size_t len; *path != '\0'; path += len + (path[len] == '/')) {
		len = strcspn(path, "/");
		if (len > NAME_MAX || jsl_volume_path_is_in(path, ".."))
			return false;
		if (len == 0 || jsl_volume_path_is_in(path, "."))
			continue;
		if (end > ret_clean)
			*end++ = '/';
		end = mempcpy(end, path, len);
		*end = '\0';
	}
	return true;
}

const char *jsl_volume_check_path(const char *path)
{
	return jsl_volume_path_check(path);
}
