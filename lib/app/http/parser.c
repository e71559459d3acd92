/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The syntax of a request; see parser.h. It follows RFC 9112 strictly: the answer is 400
 * if two parsers could disagree about the end of the request.
 */

#include "config.h"

#include <ctype.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "app/http/call.h"
#include "app/http/parser.h"
#include "base/util.h"

#define LENGTH_DIGITS_MAX     18
#define CHUNK_SIZE_DIGITS_MAX 16
#define METADATA_MAX	      16384 /* bytes of all chunk extensions and trailers */

/* ---- the common rules of RFC 9110, 5.6 ---- */

bool jsl_http__str_is(struct jsl_http__str s, const char *text)
{
	return s.len == strlen(text) && strncasecmp(s.p, text, s.len) == 0;
}

static struct jsl_http__str skip(struct jsl_http__str s, size_t n)
{
	return (struct jsl_http__str){s.p + n, s.len - n};
}

static struct jsl_http__str trim(struct jsl_http__str s)
{
	while (s.len > 0 && isblank((unsigned char)s.p[0]))
		s = skip(s, 1);
	while (s.len > 0 && isblank((unsigned char)s.p[s.len - 1]))
		s.len--;
	return s;
}

static bool is_token(struct jsl_http__str s)
{
	for (size_t i = 0; i < s.len; i++)
		if (!isalnum((unsigned char)s.p[i]) &&
		    (s.p[i] == '\0' || strchr("!#$%&'*+-.^_`|~", s.p[i]) == NULL))
			return false;
	return s.len > 0;
}

/* True if @s has no control characters except tabs. */
static bool is_text(struct jsl_http__str s)
{
	for (size_t i = 0; i < s.len; i++)
		if (((unsigned char)s.p[i] < 0x20 && s.p[i] != '\t') || s.p[i] == 0x7f)
			return false;
	return true;
}

bool jsl_http_is_field(struct jsl_bytes name, struct jsl_bytes value)
{
	return is_token((struct jsl_http__str){name.data, name.len}) &&
	       is_text((struct jsl_http__str){value.data, value.len});
}

/* The length of the quoted string at the start of @s; 0 if there is no complete one. */
static size_t quoted_len(struct jsl_http__str s)
{
	if (s.len == 0 || s.p[0] != '"')
		return 0;
	for (size_t i = 1; i < s.len; i += s.p[i] == '\\' ? 2 : 1)
		if (s.p[i] == '"')
			return i + 1;
	return 0;
}

struct jsl_http__str jsl_http__next_item(struct jsl_http__str *rest, char separator)
{
	struct jsl_http__str item = {rest->p, 0};

	while (item.len < rest->len && item.p[item.len] != separator) {
		size_t n =
			item.p[item.len] == '"' ? quoted_len(skip(*rest, item.len)) : 1;

		item.len = n > 0 ? item.len + n : rest->len;
	}
	*rest = skip(*rest, jsl_min(item.len + 1, rest->len));
	return trim(item);
}

/* A line of a head or a trailer. A folded line begins with a space, which is no token. */
static bool split_field(struct jsl_http__str line, struct jsl_http__str *ret_name,
			struct jsl_http__str *ret_value)
{
	const char *colon = memchr(line.p, ':', line.len);

	if (colon == NULL)
		return false;
	*ret_name = (struct jsl_http__str){line.p, (size_t)(colon - line.p)};
	*ret_value = trim(skip(line, ret_name->len + 1));
	return is_token(*ret_name) && is_text(*ret_value);
}

/* ---- the head ---- */

int jsl_http__head_end(const char *data, size_t len, size_t scanned, size_t max)
{
	size_t end = jsl_min(len, max);

	for (size_t i = scanned; i < end; i++) {
		const char *lf = memchr(data + i, '\n', end - i);
		size_t n = lf != NULL ? (size_t)(lf - data) - i : end - i;

		if (memchr(data + i, '\0', n) != NULL)
			return -400;
		if (lf == NULL)
			break;
		i += n;
		if (i == 0 || data[i - 1] != '\r')
			return -400;
		if (i >= 3 && data[i - 2] == '\n')
			return (int)i + 1;
		if (i == 1)
			return -400; /* more than one empty line before the request */
	}
	return len >= max ? -431 : 0;
}

struct jsl_http__str jsl_http__host_name(struct jsl_http__str host)
{
	const char *end = NULL;

	if (host.len > 0 && host.p[0] == '[') {
		end = memchr(host.p, ']', host.len);
		end = end != NULL ? end + 1 : NULL;
	} else {
		end = memchr(host.p, ':', host.len);
	}
	if (end != NULL)
		host.len = (size_t)(end - host.p);
	return host;
}

/* A host with an optional port. User names in a URI are refused (RFC 9110, 4.2.4). */
static bool is_authority(struct jsl_http__str s)
{
	struct jsl_http__str host = jsl_http__host_name(s);
	bool in_brackets = s.len > 0 && s.p[0] == '[';

	for (size_t i = 0; i < host.len; i++)
		if (!isalnum((unsigned char)host.p[i]) &&
		    strchr(in_brackets ? "[]:." : "-._~", host.p[i]) == NULL)
			return false;
	for (size_t i = host.len; i < s.len; i++)
		if (i == host.len ? s.p[i] != ':' : s.p[i] < '0' || s.p[i] > '9')
			return false;
	return host.len > 0 && (!in_brackets || host.p[host.len - 1] == ']');
}

/*
 * The absolute form, as for a proxy: "http://host/path" (RFC 9112, 3.2.2). Its host
 * counts and not the header Host. Returns the number of bytes before the path; 0 for
 * another form; -1 if it is malformed.
 */
static int take_authority(struct jsl_http__head *head, const char *p, size_t len)
{
	static const char *const schemes[] = {"http://", "https://"};

	for (size_t i = 0; i < JSL_COUNT(schemes); i++) {
		size_t n = strlen(schemes[i]), end = n;

		if (len < n || strncasecmp(p, schemes[i], n) != 0)
			continue;
		while (end < len && strchr("/?#", p[end]) == NULL)
			end++;
		head->authority = (struct jsl_http__str){p + n, end - n};
		return is_authority(head->authority) ? (int)end : -1;
	}
	return 0;
}

/* @target ends with a null byte. */
static int parse_target(struct jsl_http__head *head, char *target, size_t len)
{
	int authority;

	for (size_t i = 0; i < len; i++)
		if ((unsigned char)target[i] <= 0x20 || target[i] == 0x7f)
			return 400;
	authority = take_authority(head, target, len);
	if (len == 0 || authority < 0)
		return 400;
	target += authority;
	head->path = head->query = "";
	if (target[0] != '/')
		return 0; /* no path, or the authority or asterisk form: has no route */
	head->path = strsep(&target, "?");
	head->has_query = target != NULL;
	if (target != NULL)
		head->query = strsep(&target, "#");
	return 0;
}

static int parse_request_line(struct jsl_http__head *head, char *line)
{
	char *target;

	head->method = strsep(&line, " ");
	target = strsep(&line, " ");
	if (line == NULL ||
	    !is_token((struct jsl_http__str){head->method, strlen(head->method)}))
		return 400;
	if (strcmp(line, "HTTP/1.1") == 0)
		head->minor = 1;
	else if (strcmp(line, "HTTP/1.0") != 0)
		return 400;
	head->is_head = strcmp(head->method, "HEAD") == 0;
	return parse_target(head, target, strlen(target));
}

static int parse_length(struct jsl_http__head *head, struct jsl_http__str v)
{
	if (head->has_length || v.len == 0 || v.len > LENGTH_DIGITS_MAX)
		return 400;
	head->has_length = true;
	for (size_t i = 0; i < v.len; i++) {
		if (v.p[i] < '0' || v.p[i] > '9')
			return 400;
		head->length = head->length * 10 + (uint64_t)(v.p[i] - '0');
	}
	return 0;
}

static void parse_connection(struct jsl_http__head *head, struct jsl_http__str options)
{
	while (options.len > 0) {
		struct jsl_http__str option = jsl_http__next_item(&options, ',');

		head->close |= jsl_http__str_is(option, "close");
		head->keep_alive |= jsl_http__str_is(option, "keep-alive");
		head->upgrade |= jsl_http__str_is(option, "upgrade");
	}
}

static int take_header(struct jsl_http__head *head, struct jsl_http__str name,
		       struct jsl_http__str value)
{
	if (jsl_http__str_is(name, "Content-Length"))
		return parse_length(head, value);
	if (jsl_http__str_is(name, "Transfer-Encoding")) {
		if (head->chunked || head->minor == 0 ||
		    !jsl_http__str_is(value, "chunked"))
			return 400;
		head->chunked = true;
	} else if (jsl_http__str_is(name, "Connection")) {
		parse_connection(head, value);
	} else if (jsl_http__str_is(name, "Expect") && head->minor > 0) {
		head->expects_continue = jsl_http__str_is(value, "100-continue");
		head->expects_other |= !head->expects_continue;
	} else if (jsl_http__str_is(name, "Host")) {
		head->n_host++;
		head->host = value;
	} else if (jsl_http__str_is(name, "Origin")) {
		head->n_origin++;
		head->origin = value;
	} else if (jsl_http__str_is(name, "Authorization")) {
		head->n_auth++;
		head->auth = value;
	} else if (jsl_http__str_is(name, "Sec-Fetch-Site")) {
		head->own_page = jsl_http__str_is(value, "same-origin");
		head->other_site |= !head->own_page && !jsl_http__str_is(value, "none");
	} else if (jsl_http__str_is(name, "Access-Control-Request-Method")) {
		head->asks_method = true;
	}
	return 0;
}

static int parse_header(struct jsl_http__head *head, char *line, size_t len)
{
	struct jsl_http__str name, value;

	if (head->n_headers == JSL_HTTP__HEADERS_MAX ||
	    !split_field((struct jsl_http__str){line, len}, &name, &value))
		return 400;
	line[name.len] = '\0';
	line[value.p + value.len - line] = '\0';
	head->headers[head->n_headers].name = name.p;
	head->headers[head->n_headers++].value = value.p;
	return take_header(head, name, value);
}

int jsl_http__head_parse(struct jsl_http__head *head, char *text, size_t len)
{
	const char *end = text + len - 2; /* the empty line */

	for (char *line = text; line < end;) {
		/* jsl_http__head_end() has made sure of the CRLF. */
		char *cr = (char *)memchr(line, '\n', (size_t)(end - line)) - 1;
		int r;

		*cr = '\0';
		r = line == text ? parse_request_line(head, line)
				 : parse_header(head, line, (size_t)(cr - line));
		if (r != 0)
			return r;
		line = cr + 2;
	}
	if (head->chunked && head->has_length)
		return 400;
	if (head->n_host > 1 || (head->n_host == 0 && head->minor > 0))
		return 400;
	if (head->authority.len > 0) {
		head->host = head->authority;
		head->n_host = 1;
	}
	/* Some parsers read the body of a HEAD as the next request. */
	return head->is_head && jsl_http__has_body(head) ? 400 : 0;
}

/* ---- WebSocket ---- */

/* The value of the header @name, or "" unless there is exactly one. */
static const char *only_header(const struct jsl_http__head *head, const char *name)
{
	const char *value = NULL;

	for (size_t i = 0; i < head->n_headers; i++)
		if (strcasecmp(head->headers[i].name, name) == 0)
			value = value == NULL ? head->headers[i].value : "";
	return value != NULL ? value : "";
}

/* 16 bytes in Base64. */
static bool is_nonce(const char *text)
{
	size_t n = 0;

	while (isalnum((unsigned char)text[n]) || text[n] == '+' || text[n] == '/')
		n++;
	return n == 22 && strcmp(text + n, "==") == 0;
}

static bool offers_websocket(const char *upgrade)
{
	struct jsl_http__str protocols = {upgrade, strlen(upgrade)};

	while (protocols.len > 0)
		if (jsl_http__str_is(jsl_http__next_item(&protocols, ','), "websocket"))
			return true;
	return false;
}

bool jsl_http__is_handshake(const struct jsl_http__head *head)
{
	return head->upgrade && head->minor > 0 && strcmp(head->method, "GET") == 0 &&
	       !jsl_http__has_body(head) &&
	       offers_websocket(only_header(head, "Upgrade")) &&
	       strcmp(only_header(head, "Sec-WebSocket-Version"), "13") == 0 &&
	       is_nonce(only_header(head, "Sec-WebSocket-Key"));
}

/* ---- the body (RFC 9112, 7.1) ---- */

struct jsl_http__body jsl_http__body_start(const struct jsl_http__head *head,
					   uint64_t max)
{
	struct jsl_http__body body = {.state = JSL_HTTP__COMPLETE,
				      .chunked = head->chunked,
				      .left = head->length,
				      .announced = head->length,
				      .max = max};

	if (head->chunked)
		body.state = JSL_HTTP__AT_CHUNK_SIZE;
	else if (head->length > 0)
		body.state = JSL_HTTP__IN_CONTENT;
	return body;
}

/* NAME, NAME=TOKEN or NAME="TEXT". */
static bool is_extension(struct jsl_http__str s)
{
	bool has_value = memchr(s.p, '=', s.len) != NULL;

	if (!is_token(jsl_http__next_item(&s, '=')))
		return false;
	s = trim(s);
	return !has_value || is_token(s) || (s.len > 0 && quoted_len(s) == s.len);
}

/* The rest of a line after the size. Each extension follows a semicolon. */
static bool are_extensions(struct jsl_http__str s)
{
	if (s.len == 0)
		return true;
	if (!is_text(s) || strchr("; \t", s.p[s.len - 1]) != NULL ||
	    jsl_http__next_item(&s, ';').len > 0)
		return false;
	while (s.len > 0)
		if (!is_extension(jsl_http__next_item(&s, ';')))
			return false;
	return true;
}

static int parse_chunk_size(struct jsl_http__body *body, struct jsl_http__str line)
{
	size_t digits = 0;

	while (digits < line.len && isxdigit((unsigned char)line.p[digits]))
		digits++;
	if (digits == 0 || digits > CHUNK_SIZE_DIGITS_MAX ||
	    !are_extensions(skip(line, digits)))
		return 400;
	body->left = strtoull(line.p, NULL, 16); /* it ends with the digits */
	body->metadata += line.len - digits;
	body->announced += jsl_min(body->left, UINT64_MAX - body->announced);
	body->state = body->left > 0 ? JSL_HTTP__IN_CONTENT : JSL_HTTP__AT_TRAILER;
	return body->announced > body->max ? 413 : 0;
}

static int parse_trailer(struct jsl_http__body *body, struct jsl_http__str line)
{
	struct jsl_http__str name, value;

	if (line.len == 0) {
		body->state = JSL_HTTP__COMPLETE;
		return 0;
	}
	body->metadata += line.len;
	if (!split_field(line, &name, &value) ||
	    jsl_http__str_is(name, "Content-Length") ||
	    jsl_http__str_is(name, "Transfer-Encoding"))
		return 400;
	return 0;
}

static int take_line(struct jsl_http__body *body, struct jsl_http__str input)
{
	const char *lf = memchr(input.p, '\n', jsl_min(input.len, JSL_HTTP__LINE_MAX));
	struct jsl_http__str line = input;
	int r;

	if (lf == NULL)
		return input.len >= JSL_HTTP__LINE_MAX ? -400 : 0;
	if (lf == input.p || lf[-1] != '\r')
		return -400;
	line.len = (size_t)(lf - input.p) - 1;
	if (body->state == JSL_HTTP__AT_CHUNK_SIZE) {
		r = parse_chunk_size(body, line);
	} else if (body->state == JSL_HTTP__AT_TRAILER) {
		r = parse_trailer(body, line);
	} else {
		r = line.len > 0 ? 400 : 0;
		body->state = JSL_HTTP__AT_CHUNK_SIZE;
	}
	if (r == 0 && body->metadata > METADATA_MAX)
		r = 400;
	return r != 0 ? -r : (int)line.len + 2;
}

int jsl_http__body_next(struct jsl_http__body *body, struct jsl_http__str input,
			size_t room, struct jsl_http__str *ret_content)
{
	*ret_content = (struct jsl_http__str){input.p, 0};
	if (body->state == JSL_HTTP__COMPLETE || input.len == 0)
		return 0;
	if (body->state != JSL_HTTP__IN_CONTENT)
		return take_line(body, input);
	ret_content->len =
		jsl_min(jsl_min(input.len, body->left), jsl_min(room, INT_MAX));
	body->left -= ret_content->len;
	if (body->left == 0)
		body->state = body->chunked ? JSL_HTTP__AT_CHUNK_END : JSL_HTTP__COMPLETE;
	return (int)ret_content->len;
}
