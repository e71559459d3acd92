/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The environment of restic. The password and the operator's variables arrive as
 * descriptors. The owner of a function reads restic's errors, so these values are masked.
 */

#include "config.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

#include "base/cleanup.h"
#include "base/util.h"
#include "runner/volume/helper/restic.h"
#include "text/dotenv.h"
#include "text/encoding.h"
#include "text/line_ends.h"

enum {
	FILE_MAX_BYTES = 64 << 10,
	SECRET_MIN_BYTES = 4 /* masking "1" or "yes" would only garble a message */
};

#define BLANKS " \t\r\n"

static struct buffer secrets; /* each with its null byte */

static void add_secret(const char *text, size_t len)
{
	if (len < SECRET_MIN_BYTES)
		return;
	buffer_add(&secrets, text, len);
	buffer_add(&secrets, "", 1);
}

void mask_credentials(char *text)
{
	for (size_t at = 0; at < secrets.len; at += strlen(secrets.bytes + at) + 1) {
		const char *secret = secrets.bytes + at;
		size_t len = strlen(secret);

		for (char *found = text; (found = strstr(found, secret)) != NULL;) {
			memmove(found + 3, found + len, strlen(found + len) + 1);
			memset(found, '*', 3);
		}
	}
}

/** Returns the text of @fd in UTF-8, with the line ends of Unix. */
static char *read_text(int fd, const char *what)
{
	static char bytes[FILE_MAX_BYTES];
	struct jsl_bytes text = {bytes, 0};
	char why[JSL_ENCODING_TEXT_MAX], *converted, *copy;
	struct jsl_encoding e = {0};
	ssize_t n;

	while ((n = read(fd, bytes + text.len, sizeof(bytes) - text.len)) > 0)
		text.len += (size_t)n;
	if (n < 0 || text.len == sizeof(bytes))
		fail(-ENOKEY, "cannot read %s: %s", what,
		     strerror(n < 0 ? errno : EFBIG));
	if (jsl_encoding_read(&e, &text, (struct jsl_bytes){0}, &converted, why) != 0 ||
	    (text.len > 0 && memchr(text.data, '\0', text.len) != NULL))
		fail(-ENOKEY, "%s is not a text file; save it as UTF-8", what);
	copy = allocate(text.len + 1);
	jsl_copy_with_unix_lines(text, copy);
	jsl_encoding_deinit(&e);
	free(converted);
	return copy;
}

void set_variable(const char *name, const char *value)
{
	if (setenv(name, value, 1) < 0)
		fail(-ENOMEM, "out of memory");
}

/* restic opens the file anew, which its user may be unable to do with the original. */
static void pass_password(void)
{
	char *text = read_text(JSL_VOLUME_FD_PASSWORD, "the password file"), name[32];
	const char *password = text + strspn(text, BLANKS);
	jsl_autoclose int file = memfd_create("password", MFD_CLOEXEC);
	int fd = fcntl(file, F_DUPFD, JSL_VOLUME_FDS); /* restic lacks the lower ones */

	if (*password == '\0')
		fail(-ENOKEY, "the password file is empty");
	if (fd < 0 || write(fd, password, strlen(password)) < 0)
		fail(-ENOMEM, "out of memory");
	add_secret(password, strcspn(password, "\n"));
	snprintf(name, sizeof(name), "/proc/self/fd/%d", fd);
	set_variable("RESTIC_PASSWORD_FILE", name);
	free(text);
}

static void add_variables(void)
{
	char *text = read_text(JSL_VOLUME_FD_ENVIRONMENT, "the environment file");
	struct jsl_dotenv reader = {.at = text, .line = 1};
	struct jsl_dotenv_entry e;

	while (jsl_dotenv_next(&reader, &e)) {
		struct buffer entry = {0};

		if (e.error != NULL)
			fail(-ENOKEY, "line %zu of the environment file: %s", e.line,
			     e.error);
		buffer_add(&entry, e.name.data, e.name.len);
		buffer_add(&entry, "", 1);
		buffer_add(&entry, e.value.data, e.value.len);
		buffer_add(&entry, "", 1);
		set_variable(entry.bytes, entry.bytes + e.name.len + 1);
		add_secret(e.value.data, e.value.len);
		free(entry.bytes);
	}
	free(text);
}

void set_location(const char *suffix)
{
	const char *location = request.restic.location;
	char text[2 * PATH_MAX];

	snprintf(text, sizeof(text), "%s%s",
		 location[0] == '/' ? place_of(JSL_VOLUME_DIR_REPOSITORY) : location,
		 suffix);
	set_variable("RESTIC_REPOSITORY", text);
}

/* A location such as rest:https://USER:PASSWORD@HOST/ has a credential too. */
static void pass_location(void)
{
	const char *location = request.restic.location;
	const char *user = strstr(location, "//"), *end = strrchr(location, '@');
	const char *colon = user != NULL ? strchr(user, ':') : NULL;

	if (colon != NULL && end != NULL && colon < end)
		add_secret(colon + 1, (size_t)(end - colon - 1));
	set_location("");
}

/* ssh finds its directory through the entry of its user, and ignores HOME. */
static void set_home(void)
{
	const char *home = request.restic.home[0] != '\0' ? request.restic.home : "/tmp";
	FILE *passwd = request.is_sandboxed ? fopen(JSL_VOLUME_PASSWD, "we") : NULL;

	set_variable("HOME", home);
	if (passwd == NULL)
		return;
	fprintf(passwd, "jsl:x:%u:%u::%s:/bin/sh\n", getuid(), getgid(), home);
	(void)fclose(passwd);
}

char **restic_environment(void)
{
	static const char *const conflicts[] = {
		"RESTIC_PASSWORD", "RESTIC_PASSWORD_COMMAND", "RESTIC_REPOSITORY_FILE"};
	static bool is_complete;

	if (is_complete)
		return environ;
	is_complete = true;
	set_variable("PATH", "/usr/local/bin:/usr/bin:/bin");
	set_variable("GOMEMLIMIT", "256MiB");
	set_variable("GOMAXPROCS",
		     jsl_volume_is_urgent(request.kind, request.restic.is_urgent) ? "2"
										  : "1");
	set_variable("RESTIC_CACHE_DIR", "/tmp/cache");
	set_home();
	add_variables();
	for (size_t i = 0; i < JSL_COUNT(conflicts); i++)
		(void)unsetenv(conflicts[i]);
	set_variable("TZ", "UTC");
	set_variable("RESTIC_PROGRESS_FPS", "2");
	pass_password();
	pass_location();
	return environ;
}
