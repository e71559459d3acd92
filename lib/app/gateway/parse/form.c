/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Reads the parts of a form; see form.h.
 */

#include "config.h"

#include <assert.h>
#include <string.h>
#include <strings.h>

#include "app/gateway/parse/form.h"
#include "app/gateway/parse/multipart.h"
#include "base/utf8.h"

#define IN "multipart/form-data: "

static_assert(JSL_SPEC_FILES_MAX == 64 && JSL_SPEC_ARGS_MAX == 256,
	      "the texts below name these limits");

static bool is(struct jsl_bytes b, const char *text)
{
	return b.len == strlen(text) && memcmp(b.data, text, b.len) == 0;
}

bool jsl_form_is_path(struct jsl_bytes name)
{
	const char *at = name.data, *end = at + name.len;

	if (name.len == 0 || name.len > JSL_FORM_NAME_MAX || !jsl_utf8_is_valid(name))
		return false;
	for (const char *c = at; c < end; c++)
		if ((unsigned char)*c < 0x20 || *c == 0x7f || *c == '\\')
			return false;
	for (;;) {
		const char *slash = memchr(at, '/', (size_t)(end - at));
		struct jsl_bytes step = {
			.data = at, .len = (size_t)((slash != NULL ? slash : end) - at)};

		if (step.len == 0 || is(step, ".") || is(step, ".."))
			return false;
		if (slash == NULL)
			return true;
		at = slash + 1;
	}
}

static int hex_digit(char c)
{
	static const char digits[] = "0123456789abcdef0123456789ABCDEF";
	const char *at = c != '\0' ? strchr(digits, c) : NULL;

	return at != NULL ? (int)((at - digits) % 16) : -1;
}

/*
 * Decode "UTF-8'en'caf%C3%A9" (RFC 8187) to @name. Returns the length, or -1 if it is
 * malformed, too long or in another charset.
 */
static int decode(struct jsl_bytes value, char name[JSL_FORM_NAME_MAX + 1])
{
	static const char charset[] = "UTF-8'";
	const char *at = value.data, *end = at + value.len;
	int len = 0;

	if (value.len < sizeof(charset) ||
	    strncasecmp(at, charset, sizeof(charset) - 1) != 0)
		return -1;
	at = memchr(at + sizeof(charset) - 1, '\'', value.len - sizeof(charset) + 1);
	if (at == NULL)
		return -1;
	while (++at < end) {
		char c = *at;

		if (c == '%') {
			int high = end - at > 2 ? hex_digit(at[1]) : -1;
			int low = high >= 0 ? hex_digit(at[2]) : -1;

			if (low < 0)
				return -1;
			c = (char)(high * 16 + low);
			at += 2;
		}
		if (len == JSL_FORM_NAME_MAX)
			return -1;
		name[len++] = c;
	}
	return len;
}

static const char *add_source(struct jsl_form *form, const struct jsl_part *part)
{
	const struct jsl_bytes *name = &part->filename;
	struct jsl_bytes decoded;

	if (form->n_sources == JSL_SPEC_FILES_MAX)
		return IN "more than 64 parts source";
	if (part->extended.data != NULL) { /* it counts, and not filename (RFC 6266) */
		int len = decode(part->extended, form->decoded[form->n_sources]);

		if (len < 0)
			return IN "a filename* is no UTF-8 as in RFC 8187, "
				  "UTF-8''NAME, of 1 to 255 bytes";
		decoded = (struct jsl_bytes){.data = form->decoded[form->n_sources],
					     .len = (size_t)len};
		name = &decoded;
	}
	if (name->data != NULL && !jsl_form_is_path(*name))
		return IN "a filename is 1 to 255 bytes of UTF-8: a name, or a relative "
			  "path with / and without . and ..";
	for (size_t i = 0; name->data != NULL && i < form->n_sources; i++)
		if (form->names[i].len == name->len && form->names[i].data != NULL &&
		    memcmp(form->names[i].data, name->data, name->len) == 0)
			return IN "two parts source have the same filename";
	form->names[form->n_sources] = *name;
	form->source_types[form->n_sources] = part->type;
	form->sources[form->n_sources++] = part->content;
	return NULL;
}

static const char *add(struct jsl_form *form, const struct jsl_part *part, bool of_job)
{
	if (is(part->name, "source"))
		return add_source(form, part);
	if (is(part->name, "arg")) {
		if (form->n_args == JSL_SPEC_ARGS_MAX)
			return IN "more than 256 parts arg";
		form->arg_types[form->n_args] = part->type;
		form->args[form->n_args++] = part->content;
		return NULL;
	}
	if (of_job && (is(part->name, "stdin") || is(part->name, "expected")))
		return NULL;
	if (of_job)
		return IN "a part is not called source, stdin, expected or arg";
	if (!is(part->name, "stdin"))
		return IN "a part is not called source, stdin or arg";
	if (form->input.data != NULL)
		return IN "several parts stdin";
	form->input = part->content;
	return NULL;
}

static const char *read_parts(struct jsl_form *form, const char *type,
			      struct jsl_bytes body, bool of_job)
{
	struct jsl_multipart m;
	struct jsl_part part;
	const char *refusal = jsl_multipart_init(&m, type, body);

	form->n_sources = form->n_args = 0;
	form->input = (struct jsl_bytes){0};
	while (refusal == NULL && jsl_multipart_next(&m, &part, &refusal) > 0)
		refusal = add(form, &part, of_job);
	return refusal;
}

const char *jsl_form_read_job(struct jsl_form *form, const char *type,
			      struct jsl_bytes body)
{
	return read_parts(form, type, body, true);
}

const char *jsl_form_read(struct jsl_form *form, const char *type, struct jsl_bytes body)
{
	const char *refusal = read_parts(form, type, body, false);

	if (refusal == NULL && form->n_sources == 0)
		refusal = IN "no part source";
	return refusal;
}
