/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_GATEWAY_PARSE_READER_H
#define JSL_GATEWAY_PARSE_READER_H

/*
 * The state of reading one request, which the parsers of all body types share: the memory
 * of the resulting message, the conversion of texts to UTF-8, and the first error.
 */

#include "app/store/model/codec.h"
#include "text/encoding.h"

/** A jar or zip in the body. The request can name it once it is a stored file. */
struct jsl_attachment {
	struct jsl_attachment *next;
	struct jsl_bytes bytes;
	uint8_t sha256[JSL_STORE_HASH_LEN]; /* the request points here; zero at first */
};

/** All zero is a new reader. */
struct jsl_reader {
	/*
	 * The rules of /compileandrun, whose request is never stored. The fields for
	 * stored jobs do not exist, an unknown header is ignored, and texts may have any
	 * bytes. Without this flag, every request can be shown as JSON and sent again.
	 */
	bool lenient;
	bool of_function;    /* it reads a function, which has more fields than a job */
	bool in_secret;	     /* a refusal must not quote the input here */
	const char *warning; /* about the first source that is no UTF-8, or NULL */
	int status;	     /* of HTTP; 0: nothing is refused */
	char why[1024];	     /* it names the field and its limit */
	char path[128];	     /* of the field that is being read, like "cases[3].stdin" */
	const char *start, *at, *end; /* of the JSON */
	Store__Texts *resets; /* of a PATCH, as in an RpcRequest; otherwise NULL */
	struct jsl_attachment *attachments;
	struct jsl_reader_block *blocks;
	unsigned int values, depth; /* of JSON without a table */
};

void jsl_reader_deinit(struct jsl_reader *r);

/** Returns false. */
__attribute__((format(printf, 3, 4))) bool
jsl_reader_refuse(struct jsl_reader *r, int status, const char *fmt, ...);

/** Memory of the reader: zeros, a copy with a final null byte, and an empty message. */
void *jsl_reader_alloc(struct jsl_reader *r, size_t size);
char *jsl_reader_copy(struct jsl_reader *r, struct jsl_bytes bytes);
void *jsl_reader_message(struct jsl_reader *r, const ProtobufCMessageDescriptor *type);

static inline ProtobufCBinaryData jsl_reader_binary(struct jsl_bytes bytes)
{
	return (ProtobufCBinaryData){bytes.len, (uint8_t *)bytes.data};
}

/**
 * Convert *@text to UTF-8, by its byte-order mark or by the charset in @type. @what names
 * it in a refusal. Returns what is wrong with a text that should be UTF-8 and is not, or
 * else NULL.
 */
const char *jsl_reader_convert(struct jsl_reader *r, struct jsl_encoding *e,
			       struct jsl_bytes type, const char *what,
			       struct jsl_bytes *text);

/** Likewise, but such a text is refused. A lenient reader keeps a warning instead. */
bool jsl_reader_source(struct jsl_reader *r, struct jsl_encoding *e,
		       struct jsl_bytes type, const char *what, struct jsl_bytes *text);

/** True if @bytes begin as a jar or zip does. No text begins so. */
bool jsl_reader_is_zip(struct jsl_bytes bytes);

/** Add @bytes (borrowed) to the attachments. Returns their future hash, for a request. */
ProtobufCBinaryData jsl_reader_attach(struct jsl_reader *r, struct jsl_bytes bytes);

/** A list of @n files without names, and one of @n arguments. They borrow the bytes. */
Store__Files *jsl_reader_files(struct jsl_reader *r, const struct jsl_bytes *texts,
			       size_t n);
Store__Args *jsl_reader_args(struct jsl_reader *r, const struct jsl_bytes *texts,
			     size_t n);

#endif
