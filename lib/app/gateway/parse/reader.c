/* SPDX-License-Identifier: BSD-2-Clause */
/* The memory and the error of a reader; see reader.h. */

#include "config.h"

#include <stdarg.h>
#include <stddef.h>
#include <stdio.h>
#include <string.h>

#include "app/gateway/parse/reader.h"
#include "base/cleanup.h"

struct jsl_reader_block {
	struct jsl_reader_block *next;
	max_align_t data[];
};

/* ---- refusals and memory ---- */

bool jsl_reader_refuse(struct jsl_reader *r, int status, const char *fmt, ...)
{
	va_list ap;

	if (r->status != 0)
		return false;
	r->status = status;
	va_start(ap, fmt);
	vsnprintf(r->why, sizeof(r->why), fmt, ap);
	va_end(ap);
	return false;
}

void *jsl_reader_alloc(struct jsl_reader *r, size_t size)
{
	struct jsl_reader_block *b = calloc(1, sizeof(*b) + size);

	if (b == NULL) {
		jsl_reader_refuse(r, 503, "out of memory");
		return NULL;
	}
	b->next = r->blocks;
	r->blocks = b;
	return b->data;
}

void jsl_reader_deinit(struct jsl_reader *r)
{
	while (r->blocks != NULL) {
		struct jsl_reader_block *b = r->blocks;

		r->blocks = b->next;
		free(b);
	}
}

char *jsl_reader_copy(struct jsl_reader *r, struct jsl_bytes bytes)
{
	char *text = jsl_reader_alloc(r, bytes.len + 1);

	if (text != NULL && bytes.len > 0)
		memcpy(text, bytes.data, bytes.len);
	return text;
}

void *jsl_reader_message(struct jsl_reader *r, const ProtobufCMessageDescriptor *type)
{
	void *m = jsl_reader_alloc(r, type->sizeof_message);

	if (m != NULL)
		protobuf_c_message_init(type, m);
	return m;
}

Store__Files *jsl_reader_files(struct jsl_reader *r, const struct jsl_bytes *texts,
			       size_t n)
{
	Store__Files *files = jsl_reader_message(r, &store__files__descriptor);
	Store__File **of = jsl_reader_alloc(r, n * sizeof(void *));

	if (files == NULL || of == NULL)
		return NULL;
	for (size_t i = 0; i < n; i++) {
		of[i] = jsl_reader_message(r, &store__file__descriptor);
		if (of[i] == NULL)
			return NULL;
		of[i]->text = jsl_reader_binary(texts[i]);
	}
	files->of = of;
	files->n_of = n;
	return files;
}

Store__Args *jsl_reader_args(struct jsl_reader *r, const struct jsl_bytes *texts,
			     size_t n)
{
	Store__Args *args = jsl_reader_message(r, &store__args__descriptor);
	ProtobufCBinaryData *of = jsl_reader_alloc(r, n * sizeof(*of));

	if (args == NULL || of == NULL)
		return NULL;
	for (size_t i = 0; i < n; i++)
		of[i] = jsl_reader_binary(texts[i]);
	args->of = of;
	args->n_of = n;
	return args;
}

/* ---- attachments ---- */

bool jsl_reader_is_zip(struct jsl_bytes bytes)
{
	/* The first entry, or the end of an empty archive. */
	return bytes.len >= 4 && (memcmp(bytes.data, "PK\3\4", 4) == 0 ||
				  memcmp(bytes.data, "PK\5\6", 4) == 0);
}

ProtobufCBinaryData jsl_reader_attach(struct jsl_reader *r, struct jsl_bytes bytes)
{
	struct jsl_attachment *e = jsl_reader_alloc(r, sizeof(*e));

	if (e == NULL)
		return (ProtobufCBinaryData){0};
	*e = (struct jsl_attachment){.next = r->attachments, .bytes = bytes};
	r->attachments = e;
	return (ProtobufCBinaryData){sizeof(e->sha256), e->sha256};
}

/* ---- encodings ---- */

const char *jsl_reader_convert(struct jsl_reader *r, struct jsl_encoding *e,
			       struct jsl_bytes type, const char *what,
			       struct jsl_bytes *text)
{
	char why[JSL_ENCODING_TEXT_MAX], fault[sizeof(r->why)];
	jsl_autofree char *memory = NULL;
	int status = jsl_encoding_read(e, text, jsl_encoding_charset(type), &memory, why);

	if (memory != NULL) {
		text->data = jsl_reader_copy(r, *text);
		text->len = text->data != NULL ? text->len : 0;
	}
	if (status != 0)
		jsl_reader_refuse(r, status, "%s: %s", what, why);
	if (status != 0 || why[0] == '\0')
		return NULL;
	snprintf(fault, sizeof(fault), "%s: %s", what, why);
	return jsl_reader_copy(r, (struct jsl_bytes){fault, strlen(fault)});
}

bool jsl_reader_source(struct jsl_reader *r, struct jsl_encoding *e,
		       struct jsl_bytes type, const char *what, struct jsl_bytes *text)
{
	const char *fault = jsl_reader_convert(r, e, type, what, text);

	if (fault != NULL && !r->lenient)
		jsl_reader_refuse(r, 400, "%s", fault);
	if (r->warning == NULL)
		r->warning = fault;
	return r->status == 0;
}
