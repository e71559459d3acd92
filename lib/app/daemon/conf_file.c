/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Reads the configuration file, and the files with the secrets of a cluster and with the
 * tokens of HTTP. Only regular files are read, and never more than a bound: a path may
 * name a FIFO or a device by mistake.
 *
 * A file of secrets or tokens has one in each line; the first one is used, the others are
 * accepted too. Anyone who can read the secrets can join the cluster, so only their owner
 * may. Clients may share a file of tokens.
 */

#include "config.h"

#include <assert.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "app/daemon/conf_int.h"
#include "app/http/http.h"
#include "base/cleanup.h"
#include "base/file.h"
#include "base/utf8.h"
#include "text/credential.h"

static_assert(JSL_NODE_SECRETS_MAX <= JSL_HTTP_TOKENS_MAX &&
		      JSL_CONF_TOKEN_MAX <= JSL_HTTP_TOKEN_MAX,
	      "the server has room for every file of tokens");

static int read_all(const char *path, bool private, size_t max, char **ret_text,
		    size_t *ret_len)
{
	struct stat st;
	jsl_autoclose int fd = jsl_file_open_regular(path, &st);

	if (fd < 0)
		return fd;
	if (private && (st.st_mode & (S_IRWXG | S_IRWXO)) != 0)
		return -EPERM;
	return jsl_file_read_all(fd, max, ret_text, ret_len);
}

/* Turn UTF-16, which begins with its byte-order mark, into UTF-8. */
static int from_utf16(char **text, size_t *len, struct jsl_conf__error *err)
{
	const unsigned char *p = (unsigned char *)*text, *end = p + *len;
	int high = p[0] == 0xfe ? 0 : 1; /* the place of the high byte */
	char *utf8 = calloc(1, *len / 2 * 3 + 1), *to = utf8;

	if (utf8 == NULL)
		return -ENOMEM;
	for (p += 2; end - p >= 2; p += 2) {
		uint32_t c = (uint32_t)(p[high] << 8 | p[1 - high]), low = 0;

		if (c >= 0xd800 && c < 0xdc00 && end - p >= 4) {
			p += 2;
			low = (uint32_t)(p[high] << 8 | p[1 - high]);
			c = low >= 0xdc00 && low < 0xe000
				    ? 0x10000 + ((c - 0xd800) << 10) + (low - 0xdc00)
				    : c;
		}
		if (c >= 0xd800 && c < 0xe000)
			break;
		to += jsl_utf8_encode(c, to);
	}
	explicit_bzero(*text, *len); /* it may be a secret */
	free(*text);
	*text = utf8;
	*len = (size_t)(to - utf8);
	return p == end ? 0
			: jsl_conf__fail(err, 0,
					 "the file is in UTF-16 and damaged: save it as "
					 "text in UTF-8");
}

int jsl_conf__decode(char **text, size_t *len, struct jsl_conf__error *err)
{
	size_t bom = jsl_utf8_bom_len((struct jsl_bytes){*text, *len});

	if (*len >= 2 &&
	    (memcmp(*text, "\xff\xfe", 2) == 0 || memcmp(*text, "\xfe\xff", 2) == 0))
		return from_utf16(text, len, err);
	*len -= bom;
	memmove(*text, *text + bom, *len);
	memset(*text + *len, 0, bom);
	return 0;
}

int jsl_conf__read_file(const char *path, bool private, size_t max, char **ret_text,
			size_t *ret_len, struct jsl_conf__error *err)
{
	int r = read_all(path, private, max, ret_text, ret_len);

	if (r == 0) {
		assert(*ret_text != NULL);
		return jsl_conf__decode(ret_text, ret_len, err);
	}
	if (private && r == -EPERM)
		jsl_conf__fail(err, 0,
			       "other users can read or write this file: chmod 600 it");
	else if (r == -EFBIG)
		jsl_conf__fail(err, 0, "the file is too large: at most %zu bytes", max);
	else if (r == -ENXIO)
		jsl_conf__fail(err, 0, "not a regular file");
	else
		jsl_conf__fail(err, 0, "cannot be read: %s", strerror(-r));
	return r;
}

/* All that is allowed, and room for comments. */
#define SECRETS_FILE_MAX 8192

struct kind {
	const char *name;
	const char *setting; /* shown in place of a path that may be the credential */
	size_t min, max;     /* characters */
	bool private; /* of no use to others: only its owner may read or write it */
};

static const struct kind secret = {"secret", "the file named by secret-file",
				   JSL_CONF_SECRET_MIN, JSL_NODE_SECRET_MAX, true};
static const struct kind token = {"token", "the file named by token-file",
				  JSL_CONF_TOKEN_MIN, JSL_CONF_TOKEN_MAX, false};

static int check_line(const struct kind *kind, const char *line, size_t len,
		      unsigned int n, struct jsl_conf__error *err)
{
	if (len < kind->min || len > kind->max)
		return jsl_conf__fail(err, n,
				      "a %s has %zu to %zu characters, this line has %zu",
				      kind->name, kind->min, kind->max, len);
	for (size_t i = 0; i < len; i++)
		if (line[i] <= 0x20 || line[i] >= 0x7f)
			return jsl_conf__fail(err, n,
					      "a %s is one line of printable ASCII "
					      "without spaces",
					      kind->name);
	return 0;
}

static int take_lines(struct jsl_conf_secrets *s, const struct kind *kind,
		      struct jsl_conf__error *err)
{
	unsigned int n = 0;
	size_t len;

	for (const char *line = s->text; *line != '\0'; line += len) {
		size_t end;
		int r;

		n++;
		end = len = strcspn(line, "\n");
		len += line[len] == '\n';
		if (end > 0 && line[end - 1] == '\r')
			end--;
		if (end == 0 || *line == '#')
			continue;
		r = check_line(kind, line, end, n, err);
		if (r < 0)
			return r;
		if (s->n == JSL_NODE_SECRETS_MAX)
			return jsl_conf__fail(err, n,
					      "more than %d %ss: remove the oldest",
					      JSL_NODE_SECRETS_MAX, kind->name);
		s->items[s->n++] = (struct jsl_bytes){line, end};
	}
	return s->n > 0 ? 0
			: jsl_conf__fail(err, 0, "there is no %s in this file",
					 kind->name);
}

static int read_lines(struct jsl_conf_secrets *ret_s, const struct kind *kind,
		      const char *path, char *errmsg, size_t errmsg_size)
{
	struct jsl_conf__error err = {.path = jsl_credential_path(path, kind->setting),
				      .text = errmsg,
				      .size = errmsg_size};
	struct jsl_conf_secrets s = {0};
	int r = jsl_conf__read_file(path, kind->private, SECRETS_FILE_MAX, &s.text,
				    &s.len, &err);

	if (r == 0 && strlen(s.text) != s.len)
		r = jsl_conf__fail(&err, 0,
				   "unexpected byte 0x00: save the file as text");
	if (r == 0)
		r = take_lines(&s, kind, &err);
	if (r == 0)
		*ret_s = s;
	else
		jsl_conf_secrets_deinit(&s);
	return r;
}

int jsl_conf_read_secrets(struct jsl_conf_secrets *ret_s, const char *path, char *errmsg,
			  size_t errmsg_size)
{
	return read_lines(ret_s, &secret, path, errmsg, errmsg_size);
}

int jsl_conf_read_tokens(struct jsl_conf_secrets *ret_s, const char *path, char *errmsg,
			 size_t errmsg_size)
{
	return read_lines(ret_s, &token, path, errmsg, errmsg_size);
}

void jsl_conf_secrets_deinit(struct jsl_conf_secrets *s)
{
	if (s->text != NULL)
		explicit_bzero(s->text, s->len);
	free(s->text);
	*s = (struct jsl_conf_secrets){0};
}

int jsl_conf_http_tokens(struct jsl_http_tokens *tokens, const char *path, char *errmsg,
			 size_t errmsg_size)
{
	struct jsl_conf_secrets file = {0};
	int r = jsl_conf_read_tokens(&file, path, errmsg, errmsg_size);

	if (r != 0)
		return r;
	tokens->n = file.n;
	for (size_t i = 0; i < file.n; i++)
		memcpy(tokens->items[i], file.items[i].data, file.items[i].len);
	jsl_conf_secrets_deinit(&file);
	return 0;
}
