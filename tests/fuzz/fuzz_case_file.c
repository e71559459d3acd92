/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Takes the input as a file of a case, as jsl-client surveys and converts it. The result
 * must not depend on where the pieces of the file end. A converted text has no CR LF, and
 * has kept all other bytes. Its copy in UTF-16 must give the same result.
 */

#include "config.h"

#include <iconv.h>
#include <string.h>
#include <sys/mman.h>

#include "app/client/base/file.h"
#include "app/client/input/text.h"
#include "base/cleanup.h"
#include "fuzz.h"

#define PIECE_BYTES (64u << 10) /* as in text.c */

struct reading {
	struct client_text survey;
	char *text; /* NULL for binary data */
	size_t len;
};

static int append(void *arg, const char *data, size_t len)
{
	return fwrite(data, 1, len, arg) != len;
}

/* The file has @head and then @tail. Free the text of the result. */
static struct reading read_file(struct jsl_bytes head, struct jsl_bytes tail)
{
	jsl_autoclose int fd = memfd_create("case", 0);
	struct client_range file = {.fd = fd, .size = head.len + tail.len};
	struct reading r = {0};
	FILE *out;

	MUST(write(fd, head.data, head.len) == (ssize_t)head.len);
	MUST(write(fd, tail.data, tail.len) == (ssize_t)tail.len);
	MUST(client_text_survey(file, &r.survey) == 0);
	if (!r.survey.is_text)
		return r;
	out = open_memstream(&r.text, &r.len);
	MUST(out != NULL && client_text_convert(file, &r.survey, append, out) == 0);
	MUST(fclose(out) == 0);
	return r;
}

/* @other is like @r, apart from its first @skipped bytes. Frees its text. */
static void check_same(const struct reading *r, struct reading other, size_t skipped)
{
	MUST(other.survey.is_text == r->survey.is_text);
	if (r->survey.is_text) {
		MUST(other.survey.is_utf8 == r->survey.is_utf8);
		MUST(other.len == skipped + r->len);
		MUST(memcmp(other.text + skipped, r->text, r->len) == 0);
	}
	free(other.text);
}

/* Letters before the file move the end of the first piece into its middle. */
static void check_pieces(const struct reading *r, struct jsl_bytes file)
{
	static char letters[PIECE_BYTES];
	struct jsl_bytes head = {letters, PIECE_BYTES - file.len / 2 % PIECE_BYTES};

	memset(letters, 'a', sizeof(letters));
	check_same(r, read_file(head, file), head.len);
}

static void check_wide(const struct reading *r, struct jsl_bytes file)
{
	iconv_t converter = iconv_open("UTF-16BE", "UTF-8");
	size_t room = 2 * file.len;
	jsl_autofree char *wide = malloc(room + 1);
	char *in = (char *)file.data, *out = wide;

	MUST(converter != (iconv_t)-1 && wide != NULL);
	MUST(iconv(converter, &in, &file.len, &out, &room) == 0);
	(void)iconv_close(converter);
	check_same(r,
		   read_file((struct jsl_bytes){"\xfe\xff", 2},
			     (struct jsl_bytes){wide, (size_t)(out - wide)}),
		   0);
}

/* Apart from the CRs of @file, the conversion has kept each byte. */
static void check_kept(const struct reading *r, struct jsl_bytes file)
{
	const char *from = file.data;
	size_t at = 0;

	for (size_t i = 0; i < file.len; i++) {
		if (from[i] == r->text[at] || (from[i] == '\r' && !r->survey.has_lf))
			at++;
		else
			MUST(from[i] == '\r');
		MUST(at <= r->len);
	}
	MUST(at == r->len);
	MUST(r->len == file.len || client_text_needs_conversion(&r->survey));
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	struct jsl_bytes file = {data, size};
	struct reading r = read_file((struct jsl_bytes){"", 0}, file);

	MUST(!r.survey.is_text || strstr(r.text, "\r\n") == NULL);
	if (!r.survey.has_mark)
		check_pieces(&r, file);
	if (!r.survey.has_mark && r.survey.is_text) {
		check_kept(&r, file);
		if (r.survey.is_utf8)
			check_wide(&r, file);
	}
	free(r.text);
	return 0;
}
