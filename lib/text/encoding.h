/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_TEXT_ENCODING_H
#define JSL_TEXT_ENCODING_H

/*
 * Converts text from the encoding in which a client sends it to UTF-8. A byte-order mark
 * decides before the charset that the client names. Compressed data is recognised.
 */

#include <iconv.h>

#include <jsl/job.h>

#define JSL_ENCODING_NAME_MAX	  40  /* characters of a charset's name, RFC 2978 */
#define JSL_ENCODING_TEXT_MAX	  320 /* bytes of a refusal */
#define JSL_ENCODING_CHARSETS_MAX 8   /* of one request: opening a charset takes time */

/** Converts the texts of one request. All zero is a new one. */
struct jsl_encoding {
	iconv_t converter; /* from @charset; unused while @opened is 0 */
	char charset[JSL_ENCODING_NAME_MAX + 1];
	unsigned int opened; /* charsets so far */
};

void jsl_encoding_deinit(struct jsl_encoding *e);

/**
 * Find the parameter charset in a Content-Type. Other parameters may be malformed.
 *
 * Returns the name, borrowed from @type. Its length is 0 if @type names no charset.
 */
struct jsl_bytes jsl_encoding_charset(struct jsl_bytes type);

/** The charset whose byte-order mark begins @text, or NULL. Sets the mark's length. */
const char *jsl_encoding_mark(struct jsl_bytes text, size_t *ret_len);

/**
 * Convert *@text, which the client calls @charset (length 0: it does not say), to UTF-8
 * without a byte-order mark. *@text may then lie in *@ret_memory (given; NULL if nothing
 * was converted).
 *
 * Returns 0, or the HTTP status of a refusal with its reason in @why. With 0, @why is ""
 * or says that *@text should be UTF-8 and is not; then it stays as it is.
 */
int jsl_encoding_read(struct jsl_encoding *e, struct jsl_bytes *text,
		      struct jsl_bytes charset, char **ret_memory,
		      char why[JSL_ENCODING_TEXT_MAX]);

#endif
