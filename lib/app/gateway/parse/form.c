/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Reads a form; see form.h. Inputs are passed on byte for byte. So are the arguments of a
 * lenient reader, unless they name a charset.
 */

#include "config.h"

#include <openssl/crypto.h>
#include <stdio.h>
#include <string.h>
#include <strings.h>

#include "app/gateway/parse/form.h"
#include "app/gateway/parse/multipart.h"
#include "base/utf8.h"

#define IN "multipart/form-data: "

/* The parts of one name that are Java sources. */
struct sources {
	const char *part;
	struct jsl_bytes texts[JSL_SPEC_FILES_MAX], types[JSL_SPEC_FILES_MAX];
	char *names[JSL_SPEC_FILES_MAX]; /* NULL: no filename */
	size_t n;
};

/* The texts of a form before their conversion, borrowed from its body. */
struct form {
	struct jsl_reader *reader;
	struct sources sources, support, checker;
	struct jsl_bytes args[JSL_SPEC_ARGS_MAX], arg_types[JSL_SPEC_ARGS_MAX];
	size_t n_args;
	ProtobufCBinaryData archive; /* its hash; empty: none */
	Store__Files *jars;	     /* or NULL */
	Store__Cases *cases;	     /* one for each part stdin, or NULL */
};

static bool is(struct jsl_bytes b, const char *text)
{
	return b.len == strlen(text) && memcmp(b.data, text, b.len) == 0;
}

/*
 * Decode "UTF-8'en'caf%C3%A9" (RFC 8187) to @name. Returns the length, or -1 if it is
 * malformed, too long or in another charset.
 */
static int decode(struct jsl_bytes value, char name[JSL_FIELDS_PATH_MAX + 1])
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
			int high = end - at > 2 ? OPENSSL_hexchar2int(at[1]) : -1;
			int low = high >= 0 ? OPENSSL_hexchar2int(at[2]) : -1;

			if (low < 0)
				return -1;
			c = (char)(high * 16 + low);
			at += 2;
		}
		if (len == JSL_FIELDS_PATH_MAX)
			return -1;
		name[len++] = c;
	}
	return len;
}

/* ---- parts ---- */

static bool refuse(struct form *f, const char *why)
{
	jsl_reader_refuse(f->reader, 400, IN "%s", why);
	return false;
}

static bool read_name(struct form *f, const struct jsl_part *part, char **ret_name)
{
	struct jsl_bytes name = part->filename;
	char decoded[JSL_FIELDS_PATH_MAX + 1];

	if (part->extended.data != NULL) { /* it counts, and not filename (RFC 6266) */
		int len = decode(part->extended, decoded);

		if (len < 0)
			return refuse(f, "a filename* is no UTF-8 as in RFC 8187, "
					 "UTF-8''NAME, of 1 to 255 bytes");
		name = (struct jsl_bytes){decoded, (size_t)len};
	}
	*ret_name = NULL;
	if (name.data == NULL)
		return true;
	if (!jsl_fields_is_file_name(name))
		return refuse(f, "a filename is 1 to 255 bytes of UTF-8: a name, or a "
				 "relative path with / and without . and ..");
	*ret_name = jsl_reader_copy(f->reader, name);
	return *ret_name != NULL;
}

static bool too_many(struct form *f, int max, const char *name)
{
	return jsl_reader_refuse(f->reader, 400, IN "more than %d parts %s", max, name);
}

static bool add_archive(struct form *f, const struct jsl_part *part)
{
	if (f->archive.len > 0)
		return refuse(f, "several parts are the archive; name the part of a "
				 "library 'jar'");
	f->archive = jsl_reader_attach(f->reader, part->content);
	return f->archive.len > 0;
}

static bool add_jar(struct form *f, const struct jsl_part *part)
{
	struct jsl_reader *r = f->reader;
	Store__File *jar = jsl_reader_message(r, &store__file__descriptor);

	if (f->jars == NULL) {
		f->jars = jsl_reader_message(r, &store__files__descriptor);
		if (f->jars != NULL)
			f->jars->of =
				jsl_reader_alloc(r, JSL_SPEC_FILES_MAX * sizeof(void *));
	}
	if (jar == NULL || f->jars == NULL || f->jars->of == NULL)
		return false;
	if (f->jars->n_of == JSL_SPEC_FILES_MAX)
		return too_many(f, JSL_SPEC_FILES_MAX, "jar");
	JSL_STORE_SET(jar, file, jsl_reader_attach(r, part->content));
	f->jars->of[f->jars->n_of++] = jar;
	return r->status == 0 && read_name(f, part, &jar->name);
}

static bool add_source(struct form *f, struct sources *s, const struct jsl_part *part)
{
	char *name;

	if (jsl_reader_is_zip(part->content))
		return s == &f->sources
			       ? add_archive(f, part)
			       : jsl_reader_refuse(
					 f->reader, 400,
					 IN
					 "a part %s is a jar or zip; name the part of a "
					 "library 'jar'",
					 s->part);
	if (s->n == JSL_SPEC_FILES_MAX)
		return too_many(f, JSL_SPEC_FILES_MAX, s->part);
	if (!read_name(f, part, &name))
		return false;
	for (size_t i = 0; name != NULL && i < s->n; i++)
		if (s->names[i] != NULL && strcmp(name, s->names[i]) == 0)
			return jsl_reader_refuse(f->reader, 400,
						 IN "two parts %s have the same filename",
						 s->part);
	s->names[s->n] = name;
	s->types[s->n] = part->type;
	s->texts[s->n++] = part->content;
	return true;
}

static bool add_arg(struct form *f, const struct jsl_part *part)
{
	if (f->n_args == JSL_SPEC_ARGS_MAX)
		return too_many(f, JSL_SPEC_ARGS_MAX, "arg");
	f->arg_types[f->n_args] = part->type;
	f->args[f->n_args++] = part->content;
	return true;
}

static bool add_stdin(struct form *f, const struct jsl_part *part)
{
	struct jsl_reader *r = f->reader;
	size_t max = r->lenient ? 1 : JSL_FIELD_CASES_MAX;
	Store__Case *c = jsl_reader_message(r, &store__case__descriptor);
	char *name = jsl_reader_copy(r, part->filename);

	if (f->cases == NULL) {
		f->cases = jsl_reader_message(r, &store__cases__descriptor);
		if (f->cases != NULL)
			f->cases->of = jsl_reader_alloc(r, max * sizeof(void *));
	}
	if (c == NULL || name == NULL || f->cases == NULL || f->cases->of == NULL)
		return false;
	if (f->cases->n_of == max)
		return r->lenient ? refuse(f, "several parts stdin")
				  : too_many(f, JSL_FIELD_CASES_MAX, "stdin");
	c->name = jsl_fields_is_label(name) ? name : NULL;
	JSL_STORE_SET(c, input, jsl_reader_binary(part->content));
	f->cases->of[f->cases->n_of++] = c;
	return true;
}

static bool add_expected(struct form *f, const struct jsl_part *part)
{
	Store__Case *c = f->cases != NULL ? f->cases->of[f->cases->n_of - 1] : NULL;

	if (c == NULL || c->has_expected)
		return refuse(f, "each part expected needs a part stdin before it");
	JSL_STORE_SET(c, expected, jsl_reader_binary(part->content));
	return true;
}

static bool add_sample(struct form *f, const struct jsl_part *part)
{
	Store__Case *c = f->cases != NULL ? f->cases->of[f->cases->n_of - 1] : NULL;

	if (c == NULL || c->has_sample)
		return refuse(f, "each part sample needs a part stdin before it");
	if (!is(part->content, "true") && !is(part->content, "false"))
		return refuse(f, "a part sample must be true or false");
	JSL_STORE_SET(c, sample, is(part->content, "true"));
	return true;
}

static bool add(struct form *f, const struct jsl_part *part)
{
	if (is(part->name, "source"))
		return add_source(f, &f->sources, part);
	if (is(part->name, "archive"))
		return add_archive(f, part);
	if (is(part->name, "jar"))
		return add_jar(f, part);
	if (is(part->name, "arg"))
		return add_arg(f, part);
	if (is(part->name, "stdin"))
		return add_stdin(f, part);
	if (f->reader->lenient)
		return refuse(f, "a part is not called source, stdin or arg");
	if (is(part->name, "expected"))
		return add_expected(f, part);
	if (is(part->name, "sample"))
		return add_sample(f, part);
	if (is(part->name, "support"))
		return add_source(f, &f->support, part);
	if (is(part->name, "checker"))
		return add_source(f, &f->checker, part);
	return refuse(
		f, "a part is not called source, support, checker, archive, jar, stdin, "
		   "sample, expected or arg");
}

static bool read_parts(struct form *f, const char *type, struct jsl_bytes body)
{
	struct jsl_multipart m;
	struct jsl_part part;
	const char *refusal = jsl_multipart_init(&m, type, body);

	while (refusal == NULL && jsl_multipart_next(&m, &part, &refusal) > 0)
		if (!add(f, &part))
			return false;
	if (refusal != NULL)
		return jsl_reader_refuse(f->reader, 400, "%s", refusal);
	if (f->sources.n > 0 && f->archive.len > 0)
		return refuse(f, "an archive cannot be given together with sources; name "
				 "the part of a library 'jar'");
	return f->sources.n > 0 || f->archive.len > 0 || !f->reader->lenient ||
	       refuse(f, "no part source");
}

/* ---- the request ---- */

static bool convert_sources(struct jsl_reader *r, struct jsl_encoding *e,
			    struct sources *s)
{
	for (size_t i = 0; r->status == 0 && i < s->n; i++) {
		char numbered[32];

		snprintf(numbered, sizeof(numbered), "%s %zu", s->part, i + 1);
		jsl_reader_source(r, e, s->types[i], s->n > 1 ? numbered : s->part,
				  &s->texts[i]);
	}
	return r->status == 0;
}

static bool convert(struct form *f, struct jsl_encoding *e)
{
	struct jsl_reader *r = f->reader;

	for (size_t i = 0; r->status == 0 && i < f->n_args; i++) {
		char arg[32];

		snprintf(arg, sizeof(arg), "arg %zu", i + 1);
		if (jsl_encoding_charset(f->arg_types[i]).len > 0)
			jsl_reader_convert(r, e, f->arg_types[i], arg, &f->args[i]);
		if (!r->lenient && !jsl_utf8_is_valid(f->args[i]))
			jsl_reader_refuse(r, 400, "%s is no UTF-8: name its charset",
					  arg);
	}
	return convert_sources(r, e, &f->sources) && convert_sources(r, e, &f->support) &&
	       convert_sources(r, e, &f->checker);
}

/* NULL if there are no such parts, or no memory. */
static Store__Files *files_of(struct jsl_reader *r, const struct sources *s)
{
	Store__Files *files = s->n > 0 ? jsl_reader_files(r, s->texts, s->n) : NULL;

	for (size_t i = 0; files != NULL && i < s->n; i++)
		files->of[i]->name = s->names[i];
	return files;
}

static void fill(struct form *f, Store__Request *request)
{
	if (f->n_args > 0)
		request->args = jsl_reader_args(f->reader, f->args, f->n_args);
	request->sources = files_of(f->reader, &f->sources);
	request->support = files_of(f->reader, &f->support);
	request->checker = files_of(f->reader, &f->checker);
	if (f->archive.len > 0)
		JSL_STORE_SET(request, archive, f->archive);
	request->jars = f->jars;
	if (f->cases != NULL && f->cases->n_of == 1 && !f->cases->of[0]->has_expected &&
	    !f->cases->of[0]->has_sample && f->checker.n == 0)
		JSL_STORE_SET(request, input, f->cases->of[0]->input);
	else
		request->cases = f->cases;
}

bool jsl_form_read(struct jsl_reader *r, const char *type, struct jsl_bytes body,
		   Store__Request *request)
{
	struct jsl_encoding e = {0};
	struct form f; /* its arrays are too large to be zeroed for each request */

	f.reader = r;
	f.sources.part = "source";
	f.support.part = "support";
	f.checker.part = "checker";
	f.sources.n = f.support.n = f.checker.n = f.n_args = 0;
	f.archive = (ProtobufCBinaryData){0};
	f.jars = NULL;
	f.cases = NULL;
	if (read_parts(&f, type, body) && convert(&f, &e))
		fill(&f, request);
	jsl_encoding_deinit(&e);
	return r->status == 0;
}
