/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_CLIENT_INPUT_TEXT_H
#define JSL_CLIENT_INPUT_TEXT_H

/*
 * A program should get the same input whichever editor saved it. So text becomes UTF-8
 * with the line ends of Unix, and other data stays as it is. Files are read in pieces.
 */

#include "app/client/api/http.h"
#include "app/client/base/file.h"

/** What a file holds. */
struct client_text {
	bool is_text;
	bool is_utf8;	  /* after a conversion from UTF-16 or UTF-32 */
	bool may_be_wide; /* UTF-16 or UTF-32 without a mark; it counts as binary */
	bool has_mark;	  /* a byte-order mark */
	bool has_cr, has_lf;
};

/** Returns 0, or an error of client_range_read(). */
int client_text_survey(struct client_range file, struct client_text *ret_text);

/** Whether client_text_convert() may change the file. */
bool client_text_needs_conversion(const struct client_text *text);

/** Give the converted @file to @sink. Returns 0, or the error of reading or of @sink. */
int client_text_convert(struct client_range file, const struct client_text *text,
			client_sink_fn sink, void *arg);

/**
 * Convert *@text from UTF-16 or UTF-32, and remove its byte-order mark. It may then lie
 * in the returned memory (given, or NULL). Data in other encodings stays as it is.
 */
char *client_decode(struct jsl_bytes *text);

/**
 * If the source @text is in no Unicode encoding, convert it from Windows-1252 and warn
 * about the file @path. Returns a JSON string (given), or NULL if nothing was converted.
 */
json_t *client_decode_legacy(struct jsl_bytes text, const char *path);

/** A copy of @text (given), with LF in place of CR LF and CR. */
char *client_with_unix_lines(struct jsl_bytes text);

#endif
