/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Reads a request for Piston; see body.h. As in Piston, unknown fields are
 * ignored, the last of a repeated field counts, and the input always ends with a newline.
 * The first file is a source. A further one is data if it has a name without ".java".
 */

#include "config.h"

#include <openssl/crypto.h>
#include <string.h>
#include <strings.h>

#include "app/gateway/parse/form.h"
#include "app/gateway/parse/request.h"
#include "app/gateway/piston/body.h"
#include "base/util.h"

#define MB 1048576.0

struct file {
	struct jsl_bytes content;
	const char *name, *encoding;
};

struct body {
	const char *language, *version;
	struct jsl_bytes sources[JSL_SPEC_FILES_MAX], args[JSL_SPEC_ARGS_MAX], input;
	struct jsl_bytes data[JSL_SPEC_FILES_MAX];
	const char *data_names[JSL_SPEC_FILES_MAX];
	size_t n_sources, n_args, n_data;
	double run_ms, run_cpu_ms, compile_ms, compile_cpu_ms, memory_bytes;
};

static bool decode_hex(struct jsl_reader *r, struct jsl_bytes *b)
{
	unsigned char *out = jsl_reader_alloc(r, b->len / 2);
	const unsigned char *in = b->data;

	if (out == NULL)
		return false;
	for (size_t i = 0; i < b->len; i += 2) {
		int high = OPENSSL_hexchar2int(in[i]);
		int low = i + 1 < b->len ? OPENSSL_hexchar2int(in[i + 1]) : -1;

		if (high < 0 || low < 0)
			return jsl_reader_refuse(r, 400,
						 "%s must be pairs of hexadecimal digits",
						 r->path);
		out[i / 2] = (unsigned char)(high << 4 | low);
	}
	*b = (struct jsl_bytes){out, b->len / 2};
	return true;
}

static bool read_file_field(struct jsl_reader *r, const char *name, void *arg)
{
	struct file *f = arg;

	if (strcmp(name, "content") == 0)
		return jsl_reader_string(r, &f->content);
	if (strcmp(name, "name") == 0)
		return jsl_reader_word(r, &f->name);
	if (strcmp(name, "encoding") == 0)
		return jsl_reader_word(r, &f->encoding);
	return jsl_reader_skip(r);
}

static bool is_data(const struct body *b, const char *name)
{
	const char *suffix = strrchr(name, '.');

	return b->n_sources > 0 && name[0] != '\0' &&
	       (suffix == NULL || strcasecmp(suffix, ".java") != 0);
}

static bool add_data(struct jsl_reader *r, struct body *b, const struct file *f)
{
	const char *name = strncmp(f->name, "./", 2) == 0 ? f->name + 2 : f->name;

	if (!jsl_fields_is_path(name))
		return jsl_reader_refuse(r, 400, "%s.name must be " JSL_FIELDS_PATH_RULE,
					 r->path);
	b->data_names[b->n_data] = name;
	b->data[b->n_data++] = f->content;
	return true;
}

static bool read_file(struct jsl_reader *r, const char *name, void *arg)
{
	struct file f = {.name = "", .encoding = "utf8"};
	struct body *b = arg;

	(void)name;
	if (!jsl_reader_object(r, read_file_field, &f))
		return false;
	if (f.content.data == NULL)
		return jsl_reader_refuse(r, 400, "%s needs the field content", r->path);
	if ((strcmp(f.encoding, "base64") == 0 && !jsl_reader_base64(r, &f.content)) ||
	    (strcmp(f.encoding, "hex") == 0 && !decode_hex(r, &f.content)))
		return false;
	if (is_data(b, f.name))
		return add_data(r, b, &f);
	if (!jsl_request_text(r, NULL, "the body", &f.content))
		return false;
	b->sources[b->n_sources++] = f.content;
	return true;
}

static bool read_arg(struct jsl_reader *r, const char *name, void *arg)
{
	struct body *b = arg;

	(void)name;
	return jsl_reader_scalar(r, &b->args[b->n_args++]);
}

static bool read_field(struct jsl_reader *r, const char *name, void *arg)
{
	struct body *b = arg;
	const struct {
		const char *name;
		double *value;
	} limits[] = {
		{"run_timeout", &b->run_ms},
		{"run_cpu_time", &b->run_cpu_ms},
		{"compile_timeout", &b->compile_ms},
		{"compile_cpu_time", &b->compile_cpu_ms},
		{"run_memory_limit", &b->memory_bytes},
	};

	if (strcmp(name, "language") == 0)
		return jsl_reader_word(r, &b->language);
	if (strcmp(name, "version") == 0)
		return jsl_reader_word(r, &b->version);
	if (strcmp(name, "stdin") == 0)
		return jsl_reader_string(r, &b->input);
	if (strcmp(name, "files") == 0) {
		b->n_sources = b->n_data = 0;
		return jsl_reader_array(r, JSL_SPEC_FILES_MAX, read_file, b);
	}
	if (strcmp(name, "args") == 0) {
		b->n_args = 0;
		return jsl_reader_skip_empty(r) ||
		       jsl_reader_array(r, JSL_SPEC_ARGS_MAX, read_arg, b);
	}
	for (size_t i = 0; i < JSL_COUNT(limits); i++)
		if (strcmp(name, limits[i].name) == 0)
			return jsl_reader_real(r, limits[i].value);
	return jsl_reader_skip(r);
}

/* Rounds up. A number that is not positive means the highest limit. */
static uint32_t limit_of(double wanted)
{
	if (wanted <= 0 || wanted >= UINT32_MAX)
		return UINT32_MAX;
	return (uint32_t)wanted + (wanted > (uint32_t)wanted);
}

static Store__Limits *limits_of(struct jsl_reader *r, const struct body *b)
{
	Store__Limits *l = jsl_reader_message(r, &store__limits__descriptor);

	if (l == NULL)
		return NULL;
	/* The compiler has one limit for its time. */
	l->compile_wall_ms =
		jsl_min(limit_of(b->compile_cpu_ms), limit_of(b->compile_ms));
	l->wall_ms = limit_of(b->run_ms);
	l->cpu_ms = limit_of(b->run_cpu_ms);
	l->memory_mb = limit_of(b->memory_bytes / MB);
	return l;
}

static ProtobufCBinaryData with_newline(struct jsl_reader *r, struct jsl_bytes text)
{
	ProtobufCBinaryData line = {text.len, (uint8_t *)jsl_reader_copy(r, text)};

	if (line.data != NULL && (line.len == 0 || line.data[line.len - 1] != '\n'))
		line.data[line.len++] = '\n'; /* in place of the null byte */
	return line;
}

bool jsl_piston_body_read(struct jsl_reader *r, struct jsl_bytes body,
			  Store__Request *request, const char **ret_version)
{
	struct body b = {.language = "", .version = ""};

	if (!jsl_reader_walk(r, body, read_field, &b))
		return false;
	if (strcasecmp(b.language, "java") != 0)
		return jsl_reader_refuse(
			r, 400, "language is '%.64s': this service runs only java",
			b.language);
	if (b.n_sources == 0)
		return jsl_reader_refuse(r, 400, "files must have at least one file");
	request->sources = jsl_reader_files(r, b.sources, b.n_sources);
	request->args = jsl_reader_args(r, b.args, b.n_args);
	if (b.n_data > 0)
		request->files = jsl_reader_files(r, b.data, b.n_data);
	for (size_t i = 0; request->files != NULL && i < b.n_data; i++)
		request->files->of[i]->name = (char *)b.data_names[i];
	request->limits = limits_of(r, &b);
	JSL_STORE_SET(request, input, with_newline(r, b.input));
	*ret_version = b.version;
	return r->status == 0 && jsl_request_check_names(r, "data files", request->files);
}
