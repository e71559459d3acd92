/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Reads sources, standard input and the token, up to a maximum size, and creates files. A
 * token goes into an HTTP header, so it must not contain spaces or control characters.
 */

#include "config.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <sys/stat.h>

#include "app/client/base/file.h"
#include "app/client/base/print.h"
#include "base/cleanup.h"
#include "base/util.h"
#include "text/credential.h"

bool client_ends_with(const char *text, const char *end)
{
	size_t len = strlen(text), n = strlen(end);

	return len >= n && strcmp(text + len - n, end) == 0;
}

bool client_has_suffix(const char *name, const char *suffix)
{
	const char *dot = strrchr(name, '.');

	return dot != NULL && strcasecmp(dot, suffix) == 0;
}

bool client_is_directory(const char *path)
{
	struct stat st;

	return stat(path, &st) == 0 && S_ISDIR(st.st_mode);
}

/* A pipe is not read here, because its bytes would be gone. */
bool client_is_archive(const char *path)
{
	static const char zip[] = "PK\3\4";
	jsl_autoclose int fd = -1;
	char head[sizeof(zip) - 1];
	struct stat st;

	if (stat(path, &st) != 0 || S_ISDIR(st.st_mode))
		return false;
	if (client_has_suffix(path, ".jar") || client_has_suffix(path, ".war") ||
	    client_has_suffix(path, ".zip"))
		return true;
	if (S_ISREG(st.st_mode))
		fd = open(path, O_RDONLY | O_CLOEXEC);
	return fd >= 0 && read(fd, head, sizeof(head)) == sizeof(head) &&
	       memcmp(head, zip, sizeof(head)) == 0;
}

int client_fd_read(int fd, size_t max, char **ret_data, size_t *ret_len)
{
	int err = jsl_file_read_all(fd, max, ret_data, ret_len);

	return err == -EBADF ? jsl_file_load("/dev/null", max, ret_data, ret_len) : err;
}

const char *client_input_name(const char *path)
{
	return strcmp(path, "-") == 0 ? "standard input" : path;
}

int client_input_read(const char *path, const char *kind, size_t max, char **ret_data,
		      size_t *ret_len)
{
	int err = strcmp(path, "-") == 0
			  ? client_fd_read(STDIN_FILENO, max, ret_data, ret_len)
			  : jsl_file_load(path, max, ret_data, ret_len);

	if (err == -EFBIG)
		client_complain("%s: too large: %s may have %zu MiB",
				client_input_name(path), kind, max >> 20);
	else if (err != 0)
		client_complain("%s: %s", client_input_name(path), jsl_strerror(err));
	return err == 0 ? 0 : CLIENT_EXIT_USAGE;
}

int client_make_parents(const char *path)
{
	jsl_autofree char *dir = client_format("%s", path);

	for (char *at = dir; (at = strchr(at, '/')) != NULL; *at++ = '/') {
		*at = '\0';
		if (at > dir && mkdir(dir, 0777) != 0 && errno != EEXIST)
			return -errno;
	}
	return 0;
}

FILE *client_file_create(const char *path, const char *mode)
{
	return client_make_parents(path) == 0 ? fopen(path, mode) : NULL;
}

/* Some directories cannot be read, and some file systems sync none. */
int client_draft_commit(struct jsl_draft *draft, const char *target)
{
	int err = jsl_draft_commit(draft, target, JSL_DRAFT_DURABLE);

	return draft->path == NULL && (err == -EACCES || err == -EINVAL) ? 0 : err;
}

int client_file_replace(const char *path, const char *temporary, const char *text,
			mode_t mode)
{
	jsl_autodraft struct jsl_draft draft = JSL_DRAFT_INIT;
	int err = jsl_draft_init(&draft, AT_FDCWD, temporary, mode);

	if (err == 0)
		err = jsl_file_write_all(draft.fd, text, strlen(text));
	return err < 0 ? err : client_draft_commit(&draft, path);
}

int client_file_close(FILE *file)
{
	struct client_out out = {.file = file};
	int err = client_out_finish(&out);

	return fclose(file) != 0 && err == 0 ? -errno : err;
}

const char *client_temp_dir(void)
{
	const char *dir = getenv("TMPDIR");

	return dir != NULL && *dir != '\0' ? dir : "/tmp";
}

void client_complain_of_temp(int err)
{
	client_complain("cannot write a temporary file: %s; TMPDIR selects its directory",
			jsl_strerror(err));
}

static ssize_t read_next(int fd, char *ret_data, size_t max)
{
	ssize_t n = TEMP_FAILURE_RETRY(read(fd, ret_data, max));

	return n < 0 ? -errno : n;
}

ssize_t client_range_read(struct client_range range, uint64_t at, char *ret_data,
			  size_t max)
{
	size_t len = jsl_min(max, range.size - at), done;
	int err;

	if (range.size == CLIENT_RANGE_TO_END)
		return read_next(range.fd, ret_data, max);
	err = jsl_file_read_at(range.fd, ret_data, len, range.offset + at, &done);
	if (err < 0)
		return err;
	return done < len ? -ENODATA : (ssize_t)len;
}

const char *client_range_error(int err)
{
	return err == -ENODATA ? "the file has changed while it was read"
			       : jsl_strerror(err);
}

bool client_is_token(const char *text, size_t len)
{
	for (size_t i = 0; i < len; i++)
		if (text[i] <= ' ' || text[i] > '~')
			return false;
	return len > 0 && len <= CLIENT_TOKEN_MAX;
}

int client_token_parse(const char *source, const char *text, size_t len, char **ret_token)
{
	static const char bom[] = "\xef\xbb\xbf", space[] = " \t\r\n";
	size_t start = strncmp(text, bom, strlen(bom)) == 0 ? strlen(bom) : 0;

	start += strspn(text + start, space);
	while (len > start && strchr(space, text[len - 1]) != NULL)
		len--;
	if (len == start) {
		client_complain("%s: no token found; expected an API key or admin token",
				source);
		return -1;
	}
	if (!client_is_token(text + start, len - start)) {
		client_complain("%s: the token has spaces or control characters, or is "
				"too long; expected one token on one line",
				source);
		return -1;
	}
	*ret_token = client_format("%.*s", (int)(len - start), text + start);
	return 0;
}

int client_token_read(const char *path, char **ret_token)
{
	jsl_autofree char *token = NULL;
	size_t len = 0;
	int err = jsl_file_load(path, CLIENT_TOKEN_MAX, &token, &len);

	if (err != 0 && jsl_credential_path(path, NULL) == NULL) {
		client_complain(
			"cannot read the token file: %s (--token-file and JSL_TOKEN_FILE "
			"take the name of a file, not the token itself; for a token, use "
			"login or JSL_TOKEN)",
			jsl_strerror(err));
		return -1;
	}
	if (token == NULL) {
		client_complain("%s: %s", path, jsl_strerror(err));
		return -1;
	}
	return client_token_parse(path, token, len, ret_token);
}
