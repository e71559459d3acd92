/* SPDX-License-Identifier: BSD-2-Clause */
/* Keeps credentials out of error messages; see credential.h. */

#include "config.h"

#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "text/credential.h"

#define KEY_PREFIX "jsl_"
#define KEY_CHARS  43 /* after the prefix */
#define BASE64URL  "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_"
#define PATH_CHARS "abcdefghijklmnopqrstuvwxyz0123456789-_./"

const char *jsl_credential_path(const char *path, const char *instead)
{
	size_t len = strspn(path, "/");
	char first[PATH_MAX];

	/* A secret in base64 may begin with a slash too, but it has capital letters. */
	if (len > 0 && path[strspn(path, PATH_CHARS)] == '\0')
		return path;
	len += strcspn(path + len, "/");
	snprintf(first, sizeof(first), "%.*s", (int)len, path);
	return access(first, F_OK) == 0 ? path : instead;
}

static void move_string(char *to, const char *from)
{
	memmove(to, from, strlen(from) + 1);
}

void jsl_credential_mask_keys(char *text)
{
	while ((text = strstr(text, KEY_PREFIX)) != NULL) {
		text += strlen(KEY_PREFIX);
		if (strspn(text, BASE64URL) == KEY_CHARS)
			move_string(stpcpy(text, JSL_CREDENTIAL_MASK), text + KEY_CHARS);
	}
}

/* The last @ counts, because a password may have unescaped slashes and at signs. */
void jsl_credential_strip_url(char *url)
{
	char *scheme_end = strstr(url, "://");
	char *authority = scheme_end != NULL ? scheme_end + strlen("://") : url;
	const char *at = strrchr(authority, '@');

	if (at != NULL)
		move_string(authority, at + 1);
}
