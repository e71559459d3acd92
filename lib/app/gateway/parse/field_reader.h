/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_GATEWAY_PARSE_FIELD_READER_H
#define JSL_GATEWAY_PARSE_FIELD_READER_H

/*
 * Reads JSON, headers and queries into messages, by the tables of fields.h. A message
 * borrows from the input and from its reader. Each function that returns false or NULL
 * has left a refusal in the reader; the first refusal stays.
 */

#include "app/gateway/parse/fields.h"
#include "app/gateway/parse/reader.h"

/** Read the JSON object @text, which is UTF-8. A field that is null counts as missing. */
bool jsl_reader_json(struct jsl_reader *r, const struct jsl_field *fields,
		     ProtobufCMessage *m, struct jsl_bytes text);

/** Read a header. A strict reader refuses it if its field is unknown or set. */
bool jsl_reader_header(struct jsl_reader *r, const struct jsl_field *fields,
		       ProtobufCMessage *m, const char *name, const char *value);

/** Read a query like "a=1&b=x%20y". */
bool jsl_reader_query(struct jsl_reader *r, const struct jsl_field *fields,
		      ProtobufCMessage *m, const char *query);

/*
 * JSON of another service's API, which has no table: the caller reads each value with one
 * of these functions. A text has at most 4096 values, nested at most 16 deep.
 */

/** Reads the value of the field @name, or an item of an array (@name is then ""). */
typedef bool (*jsl_reader_fn)(struct jsl_reader *r, const char *name, void *arg);

/** Call @fn for each field of the object @text, except those that are null. */
bool jsl_reader_walk(struct jsl_reader *r, struct jsl_bytes text, jsl_reader_fn fn,
		     void *arg);
bool jsl_reader_object(struct jsl_reader *r, jsl_reader_fn fn, void *arg);
bool jsl_reader_array(struct jsl_reader *r, size_t max, jsl_reader_fn fn, void *arg);
bool jsl_reader_string(struct jsl_reader *r, struct jsl_bytes *text);
/** A string as a C string. One with a null byte becomes "". */
bool jsl_reader_word(struct jsl_reader *r, const char **ret_word);
bool jsl_reader_real(struct jsl_reader *r, double *ret_n);
/** A string, or a number or a Boolean as it is written. */
bool jsl_reader_scalar(struct jsl_reader *r, struct jsl_bytes *text);
/** Skips the next value if it is "". False is no refusal here. */
bool jsl_reader_skip_empty(struct jsl_reader *r);
bool jsl_reader_skip(struct jsl_reader *r);

/** Replace *@b by the bytes that it encodes. */
bool jsl_reader_base64(struct jsl_reader *r, struct jsl_bytes *b);

/** From now on, null in a request or in its limits adds that field to r->resets. */
bool jsl_reader_expect_resets(struct jsl_reader *r);

#endif
