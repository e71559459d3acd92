/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_GATEWAY_PARSE_REQUEST_H
#define JSL_GATEWAY_PARSE_REQUEST_H

/*
 * Reads the one type of request from the headers and the body of HTTP. The body is Java
 * source, a jar or zip, a form, or JSON. Results, attachments and refusals are those of
 * field_reader.h.
 */

#include "app/gateway/parse/field_reader.h"

#define JSL_REQUEST_KEY_MAX 255 /* bytes of an Idempotency-Key */

/** The Content-Types of a body that is a jar or zip; NULL follows the last one. */
extern const char *const jsl_request_archive_types[];

/** The standard headers that describe a request. The strings are borrowed from it. */
struct jsl_request_head {
	const char *type;	     /* the Content-Type, or NULL */
	const char *compression;     /* a Content-Encoding that compresses, or NULL */
	const char *idempotency_key; /* or NULL */
	bool no_cache;		     /* the client wants a run of its own */
};

/** Note a header in @head, if it is one of those. */
void jsl_request_note(struct jsl_reader *r, struct jsl_request_head *head,
		      const char *name, const char *value);

/** Read @body, which has the Content-Type @type or NULL, into the empty @request. */
bool jsl_request_read(struct jsl_reader *r, const char *type, struct jsl_bytes body,
		      Store__Request *request);

/** Convert *@text with the Content-Type @type or NULL to UTF-8; @what names it. */
bool jsl_request_text(struct jsl_reader *r, const char *type, const char *what,
		      struct jsl_bytes *text);

/** Refuse @files, the list @field or NULL, if a name is also that of a file or folder. */
bool jsl_request_check_names(struct jsl_reader *r, const char *field,
			     const Store__Files *files);

/** Returns the packed @request (given), or NULL: it is too large for the store. */
struct jsl_blob *jsl_request_pack(struct jsl_reader *r, const Store__Request *request);

#endif
