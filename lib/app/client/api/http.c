/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Sends one request to the gateway. The body of a 200 goes to the sink piece by piece, if
 * there is one. Any other body is collected in memory, up to CLIENT_BODY_MAX; that of an
 * error has the reason.
 */

#include "config.h"

#include <ctype.h>
#include <curl/curl.h>
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "app/client/api/http.h"
#include "app/client/base/buffer.h"
#include "app/client/base/json.h"
#include "app/client/base/print.h"
#include "base/cleanup.h"
#include "base/clock.h"
#include "base/util.h"

struct transfer {
	CURL *curl;
	const struct client_request *req;
	struct client_reply *reply;
	struct curl_slist *headers;
	curl_mime *form;
	struct client_buffer kept; /* the reply owns its data */
	time_t heard_s;		   /* when the last piece of a body was handled */
	uint64_t sent;		   /* of the request's range */
	int read_err;		   /* of that range */
	bool too_large;		   /* replaces the vague error text of libcurl */
};

static void transfer_deinit(struct transfer *t)
{
	curl_mime_free(t->form);
	curl_slist_free_all(t->headers);
	curl_easy_cleanup(t->curl);
}

static int keep(struct transfer *t, const char *data, size_t len)
{
	int r = client_buffer_add(&t->kept, data, len, CLIENT_BODY_MAX);

	t->too_large = r == -EMSGSIZE;
	t->reply->data = t->kept.data;
	t->reply->len = t->kept.len;
	return r;
}

time_t client_now_s(void)
{
	return (time_t)(jsl_clock_us(CLOCK_MONOTONIC) / 1000000);
}

static long limit_s(const struct client_request *req)
{
	if (req->timeout_s != 0)
		return req->timeout_s;
	return req->stream ? CLIENT_SILENCE_S : CLIENT_TIMEOUT_S;
}

/* 0 before the response. */
static long status_of(const struct transfer *t)
{
	long status = 0;

	curl_easy_getinfo(t->curl, CURLINFO_RESPONSE_CODE, &status);
	return status;
}

/* Ends a silent stream. The lowest speed limit of libcurl would also end an idle one. */
static int on_progress(void *arg, curl_off_t to_get, curl_off_t got, curl_off_t to_send,
		       curl_off_t sent)
{
	struct transfer *t = arg;

	(void)to_get, (void)got, (void)to_send, (void)sent;
	if (t->req->on_wait != NULL && status_of(t) == 0)
		t->req->on_wait(t->req->arg);
	if (t->req->stop != NULL && *t->req->stop)
		return 1;
	return client_now_s() - t->heard_s > limit_s(t->req);
}

static bool has_header(CURL *curl, const char *name)
{
	struct curl_header *h;

	return curl_easy_header(curl, name, 0, CURLH_HEADER, -1, &h) == CURLHE_OK;
}

static bool is_from_handler(CURL *curl)
{
	return has_header(curl, "JSL-Request-Id") && !has_header(curl, "JSL-Error");
}

static bool is_for_sink(const struct transfer *t)
{
	const char *wanted = t->req->sink_type;
	char *type = NULL;

	curl_easy_getinfo(t->curl, CURLINFO_CONTENT_TYPE, &type);
	if (t->req->is_call && is_from_handler(t->curl))
		return true;
	if (t->req->sink == NULL || status_of(t) != 200)
		return false;
	return wanted == NULL ||
	       (type != NULL && strncasecmp(type, wanted, strlen(wanted)) == 0);
}

static size_t on_body(char *data, size_t size, size_t n, void *arg)
{
	struct transfer *t = arg;
	size_t len = size * n;
	int err;

	if (is_for_sink(t))
		err = t->req->sink(t->req->arg, data, len);
	else
		err = keep(t, data, len);
	t->heard_s = client_now_s();
	return err == 0 ? len : 0;
}

static size_t on_header(char *data, size_t size, size_t n, void *arg)
{
	const struct transfer *t = arg;

	return t->req->head_sink(t->req->arg, data, size * n) == 0 ? size * n : 0;
}

static int append_line(struct transfer *t, const char *line)
{
	struct curl_slist *grown = curl_slist_append(t->headers, line);

	if (grown == NULL)
		return -1;
	t->headers = grown;
	return 0;
}

/* Append "NAME: VALUE", unless the user has set that header. Returns 0 or -1. */
static int add_header(struct transfer *t, const char *name, const char *value)
{
	jsl_autofree char *line = client_format("%s%s", name, value);
	const json_t *own = t->req->user_headers;

	for (size_t i = 0; i < json_array_size(own); i++)
		if (strncasecmp(json_string_value(json_array_get(own, i)), line,
				strcspn(line, ":") + 1) == 0)
			return 0;
	return append_line(t, line);
}

static int set_body(struct transfer *t, const char *type, const void *data, size_t len)
{
	curl_easy_setopt(t->curl, CURLOPT_POST, 1L);
	curl_easy_setopt(t->curl, CURLOPT_POSTFIELDS, data);
	curl_easy_setopt(t->curl, CURLOPT_POSTFIELDSIZE_LARGE, (curl_off_t)len);
	return add_header(t, "Content-Type: ", type);
}

/* ---- a file as the body ---- */

static size_t on_read(char *data, size_t size, size_t n, void *arg)
{
	struct transfer *t = arg;
	ssize_t len = client_range_read(*t->req->range, t->sent, data, size * n);

	if (len < 0) {
		t->read_err = (int)len;
		return CURL_READFUNC_ABORT;
	}
	t->sent += (uint64_t)len;
	t->heard_s = client_now_s();
	if (t->req->progress != NULL)
		t->req->progress(t->req->arg, t->sent, false);
	return (size_t)len;
}

/*
 * For a large file libcurl sends "Expect: 100-continue", so a refusal comes first. It
 * sends a body of unknown size in chunks.
 */
static int set_range(struct transfer *t)
{
	uint64_t size = t->req->range->size;

	curl_easy_setopt(t->curl, CURLOPT_POST, 1L);
	curl_easy_setopt(t->curl, CURLOPT_POSTFIELDSIZE_LARGE,
			 size == CLIENT_RANGE_TO_END ? -1 : (curl_off_t)size);
	curl_easy_setopt(t->curl, CURLOPT_READFUNCTION, on_read);
	curl_easy_setopt(t->curl, CURLOPT_READDATA, t);
	return add_header(t, "Content-Type: ", t->req->content_type);
}

/* ---- a request as a form ---- */

/* The header for a limit such as wall_ms is JSL-Wall-Ms. */
static int add_limit(struct transfer *t, const char *field, const json_t *value)
{
	jsl_autofree char *line = client_format("JSL_%s: %lld", field,
						(long long)json_integer_value(value));

	for (char *at = line; (at = strchr(at, '_')) != NULL; at++) {
		at[0] = '-';
		at[1] = (char)toupper((unsigned char)at[1]);
	}
	return add_header(t, line, "");
}

/* The name of @source, or NULL if a form would have to escape it. */
static const char *plain_name(const json_t *source)
{
	const char *name = client_string(source, "name", NULL);

	for (const char *c = name; c != NULL && *c != '\0'; c++)
		if (*c < ' ' || *c > '~' || *c == '"')
			return NULL;
	return name;
}

static int add_part(curl_mime *form, const char *name, const json_t *text,
		    const char *filename)
{
	curl_mimepart *part = curl_mime_addpart(form);

	if (part == NULL || curl_mime_name(part, name) != CURLE_OK ||
	    curl_mime_filename(part, filename) != CURLE_OK ||
	    curl_mime_data(part, json_string_value(text), json_string_length(text)) !=
		    CURLE_OK)
		return -1;
	return 0;
}

/* A single source without arguments and input needs no parts: it is the body. */
static int set_form(struct transfer *t)
{
	const json_t *sources = json_object_get(t->req->form, "sources");
	const json_t *args = json_object_get(t->req->form, "args");
	const json_t *input = json_object_get(t->req->form, "stdin");
	json_t *limits = json_object_get(t->req->form, "limits"), *value;
	const char *field;
	int r = 0;

	json_object_foreach(limits, field, value)
	{
		r |= add_limit(t, field, value);
	}
	if (json_array_size(sources) == 1 && args == NULL && input == NULL) {
		value = json_object_get(json_array_get(sources, 0), "text");
		return r | set_body(t, "text/x-java-source", json_string_value(value),
				    json_string_length(value));
	}
	t->form = curl_mime_init(t->curl);
	for (size_t i = 0; i < json_array_size(sources); i++) {
		value = json_array_get(sources, i);
		r |= add_part(t->form, "source", json_object_get(value, "text"),
			      plain_name(value));
	}
	for (size_t i = 0; i < json_array_size(args); i++)
		r |= add_part(t->form, "arg", json_array_get(args, i), NULL);
	if (input != NULL)
		r |= add_part(t->form, "stdin", input, NULL);
	curl_easy_setopt(t->curl, CURLOPT_MIMEPOST, t->form);
	return r;
}

/* ---- the transfer ---- */

static int set_content(struct transfer *t)
{
	const struct client_request *req = t->req;

	if (req->range != NULL)
		return set_range(t);
	if (req->content_type == NULL && req->form == NULL)
		return 0;
	/* Leave out "Expect: 100-continue" to save a round trip. */
	if (add_header(t, "Expect:", "") != 0)
		return -1;
	if (req->form != NULL)
		return set_form(t);
	return set_body(t, req->content_type, req->body, req->body_len);
}

static int set_headers(struct transfer *t, const struct client *c)
{
	const struct client_request *req = t->req;

	if (req->accept != NULL && add_header(t, "Accept: ", req->accept) != 0)
		return -1;
	if (c->token != NULL && add_header(t, "Authorization: Bearer ", c->token) != 0)
		return -1;
	if (c->jdk != NULL && add_header(t, "JSL-JDK: ", c->jdk) != 0)
		return -1;
	for (size_t i = 0; i < req->n_headers; i++)
		if (add_header(t, req->headers[i].name, req->headers[i].value) != 0)
			return -1;
	for (size_t i = 0; i < json_array_size(req->user_headers); i++)
		if (append_line(t, json_string_value(
					   json_array_get(req->user_headers, i))) != 0)
			return -1;
	if (set_content(t) != 0)
		return -1;
	curl_easy_setopt(t->curl, CURLOPT_HTTPHEADER, t->headers);
	return 0;
}

static int set_url(CURL *curl, const struct client *c, const char *path)
{
	size_t len = strlen(c->url);
	jsl_autofree char *url = NULL;

	while (len > 0 && c->url[len - 1] == '/')
		len--;
	url = client_format("%.*s%s", (int)len, c->url, path);
	return curl_easy_setopt(curl, CURLOPT_URL, url) == CURLE_OK ? 0 : -1;
}

static void set_proxy(CURL *curl, const struct client *c)
{
	/* A proxy cannot reach the loopback of this host. The user may override this. */
	if (getenv("no_proxy") == NULL && getenv("NO_PROXY") == NULL)
		curl_easy_setopt(curl, CURLOPT_NOPROXY, "localhost,127.0.0.1,::1");
	/* Without TLS, a proxy would read the saved credential. */
	if (c->is_login && strncasecmp(c->url, "https:", strlen("https:")) != 0)
		curl_easy_setopt(curl, CURLOPT_NOPROXY, "*");
}

/* Redirects are never followed, so a credential reaches only the selected gateway. */
static void set_options(struct transfer *t, const struct client *c)
{
	CURL *curl = t->curl;

	if (c->ca_file != NULL)
		curl_easy_setopt(curl, CURLOPT_CAINFO, c->ca_file);
	curl_easy_setopt(curl, CURLOPT_NOSIGNAL, 1L);
	curl_easy_setopt(curl, CURLOPT_DEFAULT_PROTOCOL, "http");
	curl_easy_setopt(curl, CURLOPT_PROTOCOLS_STR, "http,https");
	curl_easy_setopt(curl, CURLOPT_CONNECTTIMEOUT, 10L);
	/* Probes detect a lost host during a long wait, and keep a NAT open. */
	curl_easy_setopt(curl, CURLOPT_TCP_KEEPALIVE, 1L);
	curl_easy_setopt(curl, CURLOPT_CUSTOMREQUEST, t->req->method);
	if (t->req->method != NULL && strcmp(t->req->method, "HEAD") == 0)
		curl_easy_setopt(curl, CURLOPT_NOBODY, 1L);
	if (t->req->stream || t->req->on_wait != NULL) {
		t->heard_s = client_now_s();
		curl_easy_setopt(curl, CURLOPT_XFERINFOFUNCTION, on_progress);
		curl_easy_setopt(curl, CURLOPT_XFERINFODATA, t);
		curl_easy_setopt(curl, CURLOPT_NOPROGRESS, 0L);
	}
	if (!t->req->stream)
		curl_easy_setopt(curl, CURLOPT_TIMEOUT, limit_s(t->req));
	curl_easy_setopt(curl, CURLOPT_USERAGENT, "jsl-client/" PACKAGE_VERSION);
	curl_easy_setopt(curl, CURLOPT_WRITEFUNCTION, on_body);
	curl_easy_setopt(curl, CURLOPT_WRITEDATA, t);
	if (t->req->head_sink != NULL) {
		curl_easy_setopt(curl, CURLOPT_HEADERFUNCTION, on_header);
		curl_easy_setopt(curl, CURLOPT_HEADERDATA, t);
		curl_easy_setopt(curl, CURLOPT_SUPPRESS_CONNECT_HEADERS, 1L);
	}
	set_proxy(curl, c);
}

static void set_error(struct client_reply *reply, const char *text, const char *hint)
{
	snprintf(reply->error, sizeof(reply->error), "%s%s", text, hint);
}

/* Quotas are not among these bounds: a user should learn of them at once. */
static bool is_busy(CURL *curl)
{
	static const char *const bounds[] = {
		"\"connections\"", "\"uploads\"", "\"requests\"", "\"answers\"",
		"\"calls\"",	   "\"open\"",	  "\"backlog\""};
	struct curl_header *h;

	if (curl_easy_header(curl, "RateLimit", 0, CURLH_HEADER, -1, &h) != CURLHE_OK)
		return false;
	for (size_t i = 0; i < JSL_COUNT(bounds); i++)
		if (strncmp(h->value, bounds[i], strlen(bounds[i])) == 0)
			return true;
	return false;
}

static void note_for_retry(CURL *curl, struct client_reply *reply)
{
	curl_off_t after_s = 0;
	long bytes = 0;

	curl_easy_getinfo(curl, CURLINFO_REQUEST_SIZE, &bytes);
	curl_easy_getinfo(curl, CURLINFO_RETRY_AFTER, &after_s);
	reply->sent = bytes > 0;
	reply->busy = is_busy(curl);
	reply->retry_after_s = (long)after_s;
}

static const char *remedy(CURLcode code)
{
	switch (code) {
	case CURLE_COULDNT_CONNECT:
		return " (is the gateway running? -g URL selects another)";
	case CURLE_COULDNT_RESOLVE_HOST:
		return " (jsl-client gateways lists the saved names)";
	case CURLE_PEER_FAILED_VERIFICATION:
		return " (for a private certificate authority, add --cacert FILE)";
	default: return "";
	}
}

static void explain(const struct transfer *t, CURLcode code, const char *text)
{
	struct client_reply *reply = t->reply;

	reply->refused = code == CURLE_COULDNT_CONNECT;
	reply->is_final = t->read_err != 0;
	reply->is_cut = is_for_sink(t);
	if (t->too_large)
		set_error(reply, "the answer is too large", "");
	else if (t->read_err != 0)
		set_error(reply, "the upload failed: ", client_range_error(t->read_err));
	else if (code == CURLE_ABORTED_BY_CALLBACK)
		set_error(reply, "the gateway has gone silent", "");
	else
		set_error(reply, *text != '\0' ? text : curl_easy_strerror(code),
			  remedy(code));
}

int client_fetch(const struct client *c, const struct client_request *req,
		 struct client_reply *ret_reply)
{
	CURL *curl = curl_easy_init();
	__attribute__((cleanup(transfer_deinit))) struct transfer t = {
		.curl = curl, .req = req, .reply = ret_reply};
	char text[CURL_ERROR_SIZE] = "";
	CURLcode code;

	*ret_reply = (struct client_reply){0};
	if (curl == NULL || keep(&t, "", 0) != 0 || set_url(curl, c, req->path) != 0 ||
	    set_headers(&t, c) != 0) {
		set_error(ret_reply, "out of memory", "");
		return -1;
	}
	set_options(&t, c);
	curl_easy_setopt(curl, CURLOPT_ERRORBUFFER, text);
	code = curl_easy_perform(curl);
	if (req->progress != NULL)
		req->progress(req->arg, t.sent, true);
	note_for_retry(curl, ret_reply);
	if (code == CURLE_OK) {
		curl_easy_getinfo(curl, CURLINFO_RESPONSE_CODE, &ret_reply->status);
		ret_reply->is_own = is_from_handler(curl);
		return 0;
	}
	explain(&t, code, text);
	return -1;
}

void client_reply_free(struct client_reply *reply)
{
	free(reply->data);
	reply->data = NULL;
}
