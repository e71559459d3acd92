/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Takes the first line of the input as a Content-Type and the rest as a text. A text that
 * is read without a complaint must be UTF-8, as jansson judges it. A converter must keep
 * no state between two texts, and UTF-8 must survive the way through UTF-16.
 */

#include "config.h"

#include <jansson.h>
#include <string.h>

#include "base/cleanup.h"
#include "fuzz.h"
#include "text/encoding.h"
#include "base/utf8.h"

static bool is_utf8(struct jsl_bytes text)
{
	json_auto_t *string = json_stringn(text.data, text.len);

	MUST((string != NULL) == jsl_utf8_is_valid(text));
	return string != NULL;
}

static void check_gives(struct jsl_encoding *e, struct jsl_bytes text,
			struct jsl_bytes charset, struct jsl_bytes expected)
{
	char why[JSL_ENCODING_TEXT_MAX];
	jsl_autofree char *memory = NULL;

	MUST(jsl_encoding_read(e, &text, charset, &memory, why) == 0);
	MUST(text.len == expected.len && memcmp(text.data, expected.data, text.len) == 0);
}

static void check_read(struct jsl_encoding *e, struct jsl_bytes text,
		       struct jsl_bytes charset)
{
	char why[JSL_ENCODING_TEXT_MAX];
	jsl_autofree char *memory = NULL;
	struct jsl_bytes got = text;
	int status = jsl_encoding_read(e, &got, charset, &memory, why);

	if (status != 0) {
		MUST((status == 400 || status == 415) && why[0] != '\0' &&
		     memory == NULL);
		return;
	}
	MUST(is_utf8(got) == (why[0] == '\0'));
	check_gives(e, text, charset, got);
}

/* The byte-order mark decides, whatever @charset says. */
static void check_utf16(struct jsl_encoding *e, struct jsl_bytes text,
			struct jsl_bytes charset)
{
	size_t left = text.len, room = 2 * text.len;
	jsl_autofree char *wide = malloc(room + 3);
	iconv_t converter = iconv_open("UTF-16BE", "UTF-8");
	char *from = (char *)text.data, *to;

	MUST(wide != NULL && converter != (iconv_t)-1);
	to = stpcpy(wide, "\xfe\xff");
	MUST(iconv(converter, &from, &left, &to, &room) == 0);
	iconv_close(converter);
	if (text.len < 3 || memcmp(text.data, "\xef\xbb\xbf", 3) != 0)
		check_gives(e, (struct jsl_bytes){wide, (size_t)(to - wide)}, charset,
			    text);
}

static void check_repair(struct jsl_bytes text)
{
	size_t len = 0, valid = jsl_utf8_valid(text), whole = jsl_utf8_whole(text);
	jsl_autofree char *clean = NULL;

	MUST(valid <= whole && whole <= text.len && text.len - whole <= 3);
	MUST(jsl_utf8_clean(&text, &clean, &len) == 0 &&
	     (clean == NULL) == is_utf8(text));
	if (clean != NULL)
		MUST(is_utf8((struct jsl_bytes){clean, len}) &&
		     memcmp(clean, text.data, valid) == 0);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	const uint8_t *eol = memchr(data, '\n', size);
	struct jsl_bytes charset, text;
	struct jsl_encoding e = {0};

	if (eol == NULL)
		return 0;
	charset = jsl_encoding_charset((struct jsl_bytes){data, (size_t)(eol - data)});
	text = (struct jsl_bytes){eol + 1, (size_t)(data + size - eol - 1)};
	check_repair(text);
	check_read(&e, text, charset);
	text.len = jsl_utf8_valid(text);
	check_utf16(&e, text, charset);
	jsl_encoding_deinit(&e);
	return 0;
}
