/* SPDX-License-Identifier: BSD-2-Clause */
/* Text in sources and in the files of cases; see text.h. */

#include "config.h"

#include <errno.h>
#include <string.h>

#include "app/client/base/print.h"
#include "app/client/input/text.h"
#include "base/cleanup.h"
#include "base/utf8.h"
#include "text/encoding.h"
#include "text/line_ends.h"

#define PIECE_BYTES (64u << 10)
#define LEGACY	    "Windows-1252"

/* The state of a conversion of line ends. */
struct lines {
	char end;    /* the byte that ends a line */
	size_t held; /* CRs, which vanish if an LF follows */
	client_sink_fn sink;
	void *arg;
};

char *client_decode(struct jsl_bytes *text)
{
	char why[JSL_ENCODING_TEXT_MAX], *memory = NULL;
	struct jsl_encoding e = {0};

	(void)jsl_encoding_read(&e, text, (struct jsl_bytes){.data = ""}, &memory, why);
	jsl_encoding_deinit(&e);
	return memory;
}

char *client_with_unix_lines(struct jsl_bytes text)
{
	char *copy = client_alloc(text.len + 1);

	jsl_copy_with_unix_lines(text, copy);
	return copy;
}

/* ---- Windows-1252 ---- */

/* The encoding is a guess, so show its effect, preferably on a line with a literal. */
static void warn_of_legacy(struct jsl_bytes text, const char *path)
{
	jsl_autofree char *lines = client_with_unix_lines(text);
	const char *shown = "";
	char *rest = lines;

	while (rest != NULL && strchr(shown, '"') == NULL) {
		const char *line = strsep(&rest, "\n");
		bool is_ascii = jsl_utf8_count(line) == strlen(line);

		if (!is_ascii && (*shown == '\0' || strchr(line, '"') != NULL))
			shown = line;
	}
	client_complain("%s is not UTF-8, so it is read as " LEGACY
			"; save it as UTF-8 if this line looks wrong: %s",
			path, shown + strspn(shown, " \t"));
}

json_t *client_decode_legacy(struct jsl_bytes text, const char *path)
{
	const struct jsl_bytes charset = {LEGACY, strlen(LEGACY)};
	jsl_autofree char *memory = NULL;
	char why[JSL_ENCODING_TEXT_MAX];
	struct jsl_encoding e = {0};
	size_t mark;
	int status;

	if (jsl_utf8_is_valid(text) || jsl_encoding_mark(text, &mark) != NULL ||
	    memchr(text.data, '\0', text.len) != NULL)
		return NULL;
	status = jsl_encoding_read(&e, &text, charset, &memory, why);
	jsl_encoding_deinit(&e);
	if (status != 0)
		return NULL;
	warn_of_legacy(text, path);
	return json_stringn(text.data, text.len);
}

/* ---- reading whole characters ---- */

/* Returns 0 or an error. Sets *@len to the bytes that were used. */
static int pass_plain(char *piece, size_t *len, bool is_last, client_sink_fn sink,
		      void *arg)
{
	if (!is_last)
		*len = jsl_utf8_whole((struct jsl_bytes){piece, *len});
	return sink(arg, piece, *len);
}

/* Likewise; -EILSEQ if the data is not in the encoding of its mark. */
static int pass_wide(iconv_t converter, char *piece, size_t *len, client_sink_fn sink,
		     void *arg)
{
	size_t left = *len, room = 2 * left;
	jsl_autofree char *text = client_alloc(room);
	char *out = text;

	(void)iconv(converter, &piece, &left, &out, &room);
	if (left == *len)
		return -EILSEQ;
	*len -= left;
	return sink(arg, text, (size_t)(out - text));
}

/* Gives @file to @sink in UTF-8, from @at on. @converter is NULL if it needs none. */
static int pass(struct client_range file, uint64_t at, iconv_t *converter,
		client_sink_fn sink, void *arg)
{
	jsl_autofree char *piece = client_alloc(PIECE_BYTES);
	int err = 0;

	while (err == 0 && at < file.size) {
		ssize_t n = client_range_read(file, at, piece, PIECE_BYTES);
		size_t len = (size_t)n;

		if (n < 0)
			return (int)n;
		if (converter != NULL)
			err = pass_wide(*converter, piece, &len, sink, arg);
		else
			err = pass_plain(piece, &len, at + len == file.size, sink, arg);
		at += len;
	}
	return err;
}

static int read_text(struct client_range file, bool *ret_has_mark, client_sink_fn sink,
		     void *arg)
{
	char head[JSL_UTF8_CHAR_MAX];
	ssize_t n = client_range_read(file, 0, head, sizeof(head));
	const char *charset;
	iconv_t converter;
	size_t mark;
	int err;

	if (n < 0)
		return (int)n;
	charset = jsl_encoding_mark((struct jsl_bytes){head, (size_t)n}, &mark);
	*ret_has_mark = charset != NULL;
	if (charset == NULL || strcmp(charset, "UTF-8") == 0)
		return pass(file, mark, NULL, sink, arg);
	converter = iconv_open("UTF-8", charset);
	if (converter == (iconv_t)-1)
		return -errno;
	err = pass(file, mark, &converter, sink, arg);
	(void)iconv_close(converter);
	return err;
}

/* ---- the survey ---- */

static bool is_text(struct jsl_bytes bytes)
{
	const unsigned char *p = bytes.data;

	for (size_t i = 0; i < bytes.len; i++)
		if (p[i] == 0 || (p[i] < ' ' && strchr("\t\n\f\r\033", p[i]) == NULL))
			return false;
	return true;
}

/* Binary data ends the survey with -EILSEQ. */
static int survey_piece(void *arg, const char *data, size_t len)
{
	struct client_text *text = arg;
	struct jsl_bytes piece = {data, len};

	if (!is_text(piece))
		return -EILSEQ;
	text->is_utf8 = text->is_utf8 && jsl_utf8_is_valid(piece);
	text->has_cr = text->has_cr || memchr(data, '\r', len) != NULL;
	text->has_lf = text->has_lf || memchr(data, '\n', len) != NULL;
	return 0;
}

/* A row of small binary numbers looks the same. */
static bool may_be_wide(struct client_range file)
{
	jsl_autofree char *head = client_alloc(PIECE_BYTES);
	ssize_t n = client_range_read(file, 0, head, PIECE_BYTES);
	struct jsl_bytes text = {head, n > 0 ? (size_t)n : 0};
	jsl_autofree char *converted = client_decode(&text);

	return converted != NULL && is_text(text);
}

int client_text_survey(struct client_range file, struct client_text *ret_text)
{
	int err;

	*ret_text = (struct client_text){.is_utf8 = true};
	err = read_text(file, &ret_text->has_mark, survey_piece, ret_text);
	ret_text->is_text = err == 0;
	if (err != -EILSEQ)
		return err;
	ret_text->may_be_wide = !ret_text->has_mark && may_be_wide(file);
	return 0;
}

bool client_text_needs_conversion(const struct client_text *text)
{
	return text->is_text && (text->has_mark || text->has_cr);
}

/* ---- the conversion ---- */

static int release(struct lines *l)
{
	int err = 0;

	for (; err == 0 && l->held > 0; l->held--)
		err = l->sink(l->arg, "\r", 1);
	return err;
}

static int convert_piece(void *arg, const char *data, size_t len)
{
	struct lines *l = arg;
	int err = 0;

	for (size_t at = 0, n; err == 0 && at < len; at += n) {
		const char *cr = memchr(data + at, '\r', len - at);

		n = cr != NULL ? (size_t)(cr - data) - at : len - at;
		if (n > 0) {
			l->held = data[at] == '\n' ? 0 : l->held;
			err = release(l);
			err = err != 0 ? err : l->sink(l->arg, data + at, n);
			continue;
		}
		n = 1;
		if (l->end == '\r')
			err = l->sink(l->arg, "\n", 1);
		else
			l->held++;
	}
	return err;
}

/* A CR alone ends a line only in a text that has no LF. */
int client_text_convert(struct client_range file, const struct client_text *text,
			client_sink_fn sink, void *arg)
{
	struct lines l = {.end = text->has_lf ? '\n' : '\r', .sink = sink, .arg = arg};
	bool has_mark;
	int err = read_text(file, &has_mark, convert_piece, &l);

	return err != 0 ? err : release(&l);
}
