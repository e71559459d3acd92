/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_LOGS_FORMAT_H
#define JSL_LOGS_FORMAT_H

/*
 * A line of a log file: one flat JSON object. Log shippers read this format, so fields
 * may be added but never changed; doc/operations/monitoring.md describes them.
 */

#include "app/logs/line.h"

/** Bytes of an encoded line. The escape for one byte has up to 6 bytes. */
#define JSL_LOGS_ENCODED_MAX (6 * (size_t)JSL_LOGS_TEXT_MAX + 2048)
/** Every reader of JSON can represent the numbers up to here exactly. */
#define JSL_LOGS_SEQ_MAX (UINT64_C(1) << 53)

/**
 * Write @line and a newline to @ret_json, which has JSL_LOGS_ENCODED_MAX bytes. Invalid
 * UTF-8 becomes U+FFFD, and control characters are escaped. Returns the length.
 */
size_t jsl_logs_encode(const struct jsl_logs_key *key, const struct jsl_logs_line *line,
		       char *ret_json);

/**
 * Decode the string @json, which has no newline, in place. *@ret_entry points into it.
 * Returns false for a damaged line. This reads the output of jsl_logs_encode(), and skips
 * unknown fields with a string, a whole number or null; it is no general JSON parser.
 */
bool jsl_logs_decode(char *json, struct jsl_logs_entry *ret_entry);

#endif
