/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Text in any encoding becomes UTF-8; see encoding.h. iconv knows the charsets. UTF-16
 * and UTF-32 get their byte order here, because iconv would assume that of this machine.
 */

#include "config.h"

#include <errno.h>
#include <stdarg.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "base/utf8.h"
#include "base/util.h"
#include "text/encoding.h"

#define REMEDY                                                                      \
	"send UTF-8, or name the charset, as in Content-Type: text/x-java-source; " \
	"charset=ISO-8859-1"

/* The first bytes of some data, and its encoding. */
struct signature {
	const char *name;
	const char *bytes;
	size_t len;
};

/* The mark of UTF-32LE begins with that of UTF-16LE. */
static const struct signature marks[] = {
	{"UTF-8", JSL_UTF8_BOM, 3},	 {"UTF-32LE", "\xff\xfe\0\0", 4},
	{"UTF-32BE", "\0\0\xfe\xff", 4}, {"UTF-16LE", "\xff\xfe", 2},
	{"UTF-16BE", "\xfe\xff", 2},
};

static const struct signature compressions[] = {
	{"gzip", "\x1f\x8b", 2},  {"zstd", "\x28\xb5\x2f\xfd", 4},
	{"xz", "\xfd\x37zXZ", 5}, {"ZIP", "PK\3\4", 4},
	{"deflate", "x\x01", 2},  {"deflate", "x\x5e", 2},
	{"deflate", "x\x9c", 2},  {"deflate", "x\xda", 2},
};

void jsl_encoding_deinit(struct jsl_encoding *e)
{
	if (e->charset[0] != '\0')
		(void)iconv_close(e->converter);
	e->charset[0] = '\0';
}

/* Returns @code. */
__attribute__((format(printf, 3, 4))) static int refuse(char *why, int code,
							const char *fmt, ...)
{
	va_list ap;

	va_start(ap, fmt);
	vsnprintf(why, JSL_ENCODING_TEXT_MAX, fmt, ap);
	va_end(ap);
	return code;
}

static struct jsl_bytes from(struct jsl_bytes b, size_t at)
{
	return (struct jsl_bytes){.data = (const char *)b.data + at, .len = b.len - at};
}

static const struct signature *find(const struct signature *list, size_t n,
				    struct jsl_bytes text)
{
	for (size_t i = 0; i < n; i++)
		if (text.len >= list[i].len &&
		    memcmp(text.data, list[i].bytes, list[i].len) == 0)
			return &list[i];
	return NULL;
}

const char *jsl_encoding_mark(struct jsl_bytes text, size_t *ret_len)
{
	const struct signature *mark = find(marks, JSL_COUNT(marks), text);

	*ret_len = mark != NULL ? mark->len : 0;
	return mark != NULL ? mark->name : NULL;
}

/* ---- the parameter charset ---- */

/* The next parameter of a header's value: from *@at to a semicolon outside quotes. */
static struct jsl_bytes next_param(struct jsl_bytes value, size_t *at)
{
	const char *text = value.data;
	size_t start = *at;
	bool quoted = false;

	while (*at < value.len && (quoted || text[*at] != ';'))
		quoted ^= text[(*at)++] == '"';
	return (struct jsl_bytes){.data = text + start, .len = (*at)++ - start};
}

/* Without spaces around it, and without quotes of either kind. */
static struct jsl_bytes trim(struct jsl_bytes b)
{
	const char *text = b.data;

	while (b.len > 0 && strchr(" \t\"'", text[b.len - 1]) != NULL)
		b.len--;
	while (b.len > 0 && strchr(" \t\"'", *text) != NULL) {
		text++;
		b.len--;
	}
	return (struct jsl_bytes){.data = text, .len = b.len};
}

struct jsl_bytes jsl_encoding_charset(struct jsl_bytes type)
{
	static const char name[] = "charset=";
	size_t n = sizeof(name) - 1, at = 0;

	if (type.len > 0)
		(void)next_param(type, &at); /* the type itself */
	while (at < type.len) {
		struct jsl_bytes p = trim(next_param(type, &at));

		if (p.len >= n && strncasecmp(p.data, name, n) == 0)
			return trim(from(p, n));
	}
	return (struct jsl_bytes){.data = "", .len = 0};
}

/* ---- the converter ---- */

/* Whether iconv may see @name: it gives a meaning to slashes and to an empty name. */
static bool is_name(const char *name)
{
	static const char allowed[] = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwx"
				      "yz0123456789-_.:+()";

	return name[0] != '\0' && name[strspn(name, allowed)] == '\0';
}

static int open_charset(struct jsl_encoding *e, const char *name, char *why)
{
	iconv_t converter = (iconv_t)-1;

	if (strcasecmp(e->charset, name) == 0)
		return 0;
	if (e->opened == JSL_ENCODING_CHARSETS_MAX)
		return refuse(why, 400, "the form has more than %d charsets: send UTF-8",
			      JSL_ENCODING_CHARSETS_MAX);
	if (is_name(name))
		converter = iconv_open("UTF-8", name);
	if (converter == (iconv_t)-1)
		return refuse(why, 400,
			      "the charset %s is unknown: send UTF-8, or a charset that "
			      "iconv -l lists",
			      name);
	jsl_encoding_deinit(e);
	e->converter = converter;
	e->opened++;
	strcpy(e->charset, name);
	return 0;
}

struct output {
	char *data;
	size_t len, size;
};

static int grow(struct output *out, size_t size)
{
	char *data = realloc(out->data, size);

	if (data == NULL)
		return -ENOMEM;
	out->data = data;
	out->size = size;
	return 0;
}

/*
 * Convert @in to @out, whose memory is given in any case. Returns 0; -ENOMEM; -EILSEQ
 * with the offset of the first byte that does not fit in *@ret_at.
 */
static int convert(iconv_t converter, struct jsl_bytes in, struct output *out,
		   size_t *ret_at)
{
	char *at = (char *)(uintptr_t)in.data; /* iconv does not write there */
	bool over = false;		       /* what is left is the end of the output */
	int r = grow(out, in.len + in.len / 2 + 16);

	(void)iconv(converter, NULL, NULL, NULL, NULL);
	while (r == 0) {
		char *to = out->data + out->len;
		size_t room = out->size - out->len;
		size_t n = iconv(converter, over ? NULL : &at, &in.len, &to, &room);

		out->len = (size_t)(to - out->data);
		if (n != (size_t)-1 && over)
			return 0;
		if (n != (size_t)-1)
			over = true;
		else if (errno == E2BIG)
			r = grow(out, 2 * out->size);
		else
			r = -EILSEQ;
	}
	*ret_at = (size_t)(at - (const char *)in.data);
	return r;
}

/* Convert the part of *@text behind its mark, from the charset @name. */
static int decode(struct jsl_encoding *e, struct jsl_bytes *text, size_t mark,
		  const char *name, char **ret_memory, char *why)
{
	struct jsl_bytes in = from(*text, mark);
	struct output out = {0};
	size_t at = 0;
	int r = open_charset(e, name, why);

	if (r != 0)
		return r;
	r = convert(e->converter, in, &out, &at);
	if (r == 0) {
		*ret_memory = out.data;
		*text = (struct jsl_bytes){.data = out.data, .len = out.len};
		if (!jsl_utf8_is_valid(
			    *text)) /* UCS-4 has more characters than Unicode */
			(void)refuse(why, 0, "this %s is no Unicode text: send UTF-8",
				     name);
		return 0;
	}
	free(out.data);
	if (r == -ENOMEM)
		return refuse(why, 503, "Out of memory");
	if (at == in.len) /* some converters stop behind the bad character */
		return refuse(why, 400, "the last character is no %s: " REMEDY, name);
	return refuse(why, 400, "byte 0x%02x at offset %zu is no %s: " REMEDY,
		      ((const unsigned char *)in.data)[at], mark + at, name);
}

/* ---- the choice of an encoding ---- */

/* The encoding of a text that begins with an ASCII character and has zeros beside it. */
static const char *wide(struct jsl_bytes text)
{
	const char *p = text.data;

	if (text.len < 2 || (p[0] == '\0') == (p[1] == '\0'))
		return text.len >= 4 && memcmp(p, "\0\0\0", 3) == 0 && p[3] != '\0'
			       ? "UTF-32BE"
			       : NULL;
	if (p[0] == '\0')
		return "UTF-16BE";
	return text.len >= 4 && p[2] == '\0' && p[3] == '\0' ? "UTF-32LE" : "UTF-16LE";
}

/* The charset @name with its byte order. Without a mark that is the high byte first (RFC
 * 2781, 4.3), unless the text shows the other one. */
static const char *with_order(const char *name, struct jsl_bytes text)
{
	const char *shown = wide(text);
	bool is_16 = strcasecmp(name, "UTF-16") == 0;

	if (!is_16 && strcasecmp(name, "UTF-32") != 0)
		return name;
	if (shown != NULL && strncasecmp(shown, name, strlen(name)) == 0)
		return shown;
	return is_16 ? "UTF-16BE" : "UTF-32BE";
}

static bool is_utf8(const char *name)
{
	return strcasecmp(name, "UTF-8") == 0 || strcasecmp(name, "UTF8") == 0;
}

/* Say in @why where *@text is no UTF-8. The compiler refuses it. */
static int keep(struct jsl_bytes *text, size_t mark, char *why)
{
	size_t valid = jsl_utf8_valid(*text);

	if (valid < text->len)
		(void)refuse(why, 0, "byte 0x%02x at offset %zu is no UTF-8: " REMEDY,
			     ((const unsigned char *)text->data)[valid], valid);
	*text = from(*text, mark);
	return 0;
}

static int read_named(struct jsl_encoding *e, struct jsl_bytes *text,
		      struct jsl_bytes charset, char **ret_memory, char *why)
{
	char name[JSL_ENCODING_NAME_MAX + 1] = "";

	if (charset.len > JSL_ENCODING_NAME_MAX)
		return refuse(why, 400, "the name of the charset is longer than %d bytes",
			      JSL_ENCODING_NAME_MAX);
	memcpy(name, charset.data, charset.len);
	if (is_utf8(name))
		return keep(text, 0, why);
	return decode(e, text, 0, with_order(name, *text), ret_memory, why);
}

/* Text without a mark and a charset is UTF-8, unless it can only be UTF-16 or UTF-32. */
static int read_unnamed(struct jsl_encoding *e, struct jsl_bytes *text, char **ret_memory,
			char *why)
{
	const char *name = wide(*text);

	if (name != NULL && decode(e, text, 0, name, ret_memory, why) == 0)
		return 0;
	why[0] = '\0';
	return keep(text, 0, why);
}

int jsl_encoding_read(struct jsl_encoding *e, struct jsl_bytes *text,
		      struct jsl_bytes charset, char **ret_memory,
		      char why[JSL_ENCODING_TEXT_MAX])
{
	const struct signature *packed =
		find(compressions, JSL_COUNT(compressions), *text);
	const struct signature *mark = find(marks, JSL_COUNT(marks), *text);
	int r;

	*ret_memory = NULL;
	why[0] = '\0';
	if (packed != NULL && !jsl_utf8_is_valid(*text))
		return refuse(why, 415,
			      "the text is compressed (%s): send it uncompressed",
			      packed->name);
	if (mark != NULL && is_utf8(mark->name))
		return keep(text, mark->len, why);
	if (mark != NULL)
		r = decode(e, text, mark->len, mark->name, ret_memory, why);
	else if (charset.len > 0)
		r = read_named(e, text, charset, ret_memory, why);
	else
		r = read_unnamed(e, text, ret_memory, why);
	/* Some charsets have a mark that only the converted text shows. */
	mark = r == 0 ? find(marks, 1, *text) : NULL;
	if (mark != NULL)
		*text = from(*text, mark->len);
	return r;
}
