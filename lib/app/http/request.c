/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * A request as its handler sees it. The strings point into the connection's one copy of
 * the head.
 */

#include "config.h"

#include <assert.h>
#include <ctype.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "app/http/http_int.h"

const char *jsl_http__header(const struct jsl_http__head *head, const char *name)
{
	for (size_t i = 0; i < head->n_headers; i++)
		if (strcasecmp(head->headers[i].name, name) == 0)
			return head->headers[i].value;
	return NULL;
}

bool jsl_http_is_type(const char *type, const char *name)
{
	size_t n = strlen(name);

	if (strncasecmp(type, name, n) != 0)
		return false;
	type += n + strspn(type + n, " \t");
	return *type == '\0' || *type == ';';
}

const char *jsl_http_header(const struct jsl_http_req *req, const char *name)
{
	return jsl_http__header(&req->head, name);
}

void jsl_http_headers(const struct jsl_http_req *req,
		      void (*fn)(void *arg, const char *name, const char *value),
		      void *arg)
{
	for (size_t i = 0; i < req->head.n_headers; i++)
		fn(arg, req->head.headers[i].name, req->head.headers[i].value);
}

struct jsl_bytes jsl_http_body(struct jsl_http_req *req)
{
	struct evbuffer *content = req->conn->content;
	size_t len = evbuffer_get_length(content);

	if (len == 0)
		return (struct jsl_bytes){.data = "", .len = 0};
	return (struct jsl_bytes){.data = evbuffer_pullup(content, -1), .len = len};
}

void jsl_http_drop_body(struct jsl_http_req *req)
{
	if (req->match.is_streamed || req->upload.is_stream)
		return;
	jsl_http__clear(req->conn->content);
	jsl_charge_release(&req->conn->upload);
}

bool jsl_http_is_streamed(const struct jsl_http_req *req)
{
	return req->match.is_streamed;
}

uint64_t jsl_http_body_len(const struct jsl_http_req *req)
{
	return req->head.chunked ? JSL_HTTP_UNKNOWN_LEN : req->head.length;
}

void jsl_http_read_body(struct jsl_http_req *req, jsl_http_piece_fn fn)
{
	assert(req->match.is_streamed && req->gone != NULL);
	assert(req->conn->phase == JSL_HTTP__HANDLING && req->on_piece == NULL);
	req->on_piece = fn;
	jsl_http__conn_wake(req->conn);
}

void jsl_http_on_gone(struct jsl_http_req *req, jsl_http_gone_fn fn, void *arg)
{
	assert(req->conn->phase == JSL_HTTP__HANDLING && req->gone == NULL);
	req->gone = fn;
	req->arg = arg;
}

const char *jsl_http_method_name(const struct jsl_http_req *req)
{
	return req->head.method;
}

bool jsl_http_is_post(const struct jsl_http_req *req)
{
	return strcmp(req->head.method, "POST") == 0;
}

bool jsl_http_is_head(const struct jsl_http_req *req)
{
	return req->head.is_head;
}

const uint8_t *jsl_http_key(const struct jsl_http_req *req)
{
	return req->match.key_status != 0 ? req->match.key : NULL;
}

bool jsl_http_is_stranger(const struct jsl_http_req *req)
{
	return req->is_stranger;
}

int jsl_http_status(const struct jsl_http_req *req)
{
	return req->status;
}

unsigned int jsl_http_token(const struct jsl_http_req *req)
{
	return req->match.token;
}

struct jsl_addr jsl_http_client(const struct jsl_http_req *req)
{
	return req->conn->from;
}

const char *jsl_http_path(const struct jsl_http_req *req)
{
	return req->head.path;
}

const char *jsl_http_suffix(const struct jsl_http_req *req)
{
	return req->match.suffix;
}

const char *jsl_http_query(const struct jsl_http_req *req)
{
	return req->head.query;
}

char *jsl_http_unescape(struct jsl_bytes text, bool is_query, size_t *ret_len)
{
	const unsigned char *p = text.data;
	char *decoded = malloc(text.len + 1);
	size_t n = 0;

	if (decoded == NULL)
		return NULL;
	for (size_t i = 0; i < text.len; i++) {
		if (p[i] == '%' && text.len - i > 2 && isxdigit(p[i + 1]) &&
		    isxdigit(p[i + 2])) {
			const char digits[] = {(char)p[i + 1], (char)p[i + 2], '\0'};

			decoded[n++] = (char)strtoul(digits, NULL, 16);
			i += 2;
		} else {
			decoded[n++] = (char)(is_query && p[i] == '+' ? ' ' : p[i]);
		}
	}
	decoded[n] = '\0';
	*ret_len = n;
	return decoded;
}

static char *decode_segment(struct jsl_bytes raw)
{
	size_t len = 0;
	char *text = jsl_http_unescape(raw, false, &len);

	if (text != NULL && strlen(text) != len)
		text[0] = '\0';
	return text;
}

char *jsl_http_segment(const struct jsl_http_req *req)
{
	return decode_segment(jsl_http_raw_segment(req));
}

char *jsl_http_last_segment(const struct jsl_http_req *req)
{
	const char *slash = strrchr(jsl_http_path(req), '/');
	const char *last = slash != NULL ? slash + 1 : "";

	return decode_segment((struct jsl_bytes){last, strlen(last)});
}
