/* SPDX-License-Identifier: BSD-2-Clause */
/* Fetches a challenge from the local reverse proxy; see challenge_fetch.h. */

#include "config.h"

#include <netinet/in.h>
#include <stdlib.h>
#include <string.h>

#include <event2/buffer.h>
#include <event2/bufferevent.h>
#include <event2/event.h>

#include "app/functions/model/message.h"
#include "app/gateway/functions/challenge_fetch.h"
#include "app/store/model/domains.h"
#include "base/cleanup.h"
#include "base/clock.h"
#include "base/format.h"
#include "base/util.h"

#define PROXY_PORT   80
#define FETCHES_MAX  128
#define TOKEN_MIN    22 /* characters; RFC 8555 requires 128 bits */
#define TOKEN_MAX    128
#define RESPONSE_MAX 4096 /* bytes, with the head */

/* With HTTP/1.0, the response has no chunks, and ends with the connection. */
#define REQUEST                                                 \
	"GET /.well-known/acme-challenge/%s HTTP/1.0\r\nHost: " \
	"%s\r\n" JSL_CHALLENGE_RELAYED ": 1\r\n\r\n"

struct fetch {
	struct jsl_list node;
	struct jsl_challenge_fetcher *fetcher;
	uint64_t request_id;
	struct bufferevent *connection;
	struct event *timer;
	char token[TOKEN_MAX + 1];
};

/* ---- the messages ---- */

static bool is_base64url(const char *text, size_t len)
{
	static const char digits[] = "ABCDEFGHIJKLMNOPQRSTUVWXYZ"
				     "abcdefghijklmnopqrstuvwxyz0123456789-_";

	for (size_t i = 0; i < len; i++)
		if (memchr(digits, text[i], sizeof(digits) - 1) == NULL)
			return false;
	return true;
}

bool jsl_challenge_is_token(const char *text)
{
	size_t len = strlen(text);

	return len >= TOKEN_MIN && len <= TOKEN_MAX && is_base64url(text, len);
}

bool jsl_challenge_is_thumbprint(const void *data, size_t len)
{
	return len == JSL_CHALLENGE_THUMBPRINT_LEN && is_base64url(data, len);
}

/* The kind is followed by "HOST/TOKEN". */
struct jsl_blob *jsl_challenge_request(const char *host, const char *token)
{
	jsl_autofree char *text =
		jsl_format("%c%s/%s", JSL_MESSAGE_CHALLENGE, host, token);

	return text != NULL ? jsl_blob_new(text, strlen(text)) : NULL;
}

char *jsl_challenge_read_request(const struct jsl_blob *data, const char **ret_token)
{
	size_t len = jsl_blob_len(data) - 1;
	jsl_autofree char *host = NULL;
	char *slash;

	if (len > JSL_DOMAIN_HOST_MAX + 1 + TOKEN_MAX)
		return NULL;
	host = strndup((const char *)jsl_blob_data(data) + 1, len);
	slash = host != NULL ? strchr(host, '/') : NULL;
	if (slash == NULL)
		return NULL;
	*slash = '\0';
	if (!jsl_domain_is_host(host) || !jsl_challenge_is_token(slash + 1))
		return NULL;
	*ret_token = slash + 1;
	return jsl_steal(&host);
}

struct jsl_blob *jsl_challenge_read_response(const char *response, const char *token)
{
	const char *body = strstr(response, "\r\n\r\n");
	size_t len = strlen(token);

	if (body == NULL || !(strncmp(response, "HTTP/1.0 200 ", 13) == 0 ||
			      strncmp(response, "HTTP/1.1 200 ", 13) == 0))
		return NULL;
	body += 4;
	if (strncmp(body, token, len) != 0 || body[len] != '.')
		return NULL;
	body += len + 1;
	return jsl_challenge_is_thumbprint(body, strlen(body))
		       ? jsl_blob_new(body, JSL_CHALLENGE_THUMBPRINT_LEN)
		       : NULL;
}

/* ---- one fetch ---- */

/* Takes @thumbprint, which may be NULL. */
static void finish(struct fetch *f, struct jsl_blob *thumbprint)
{
	(void)jsl_node_reply(f->fetcher->node, f->request_id, thumbprint);
	jsl_blob_unref(thumbprint);
	if (f->connection != NULL)
		bufferevent_free(f->connection);
	if (f->timer != NULL)
		event_free(f->timer);
	jsl_list_remove(&f->node);
	f->fetcher->n--;
	free(f);
}

static void on_timeout(evutil_socket_t fd, short what, void *arg)
{
	(void)fd;
	(void)what;
	finish(arg, NULL);
}

static void on_data(struct bufferevent *connection, void *arg)
{
	if (evbuffer_get_length(bufferevent_get_input(connection)) > RESPONSE_MAX)
		finish(arg, NULL);
}

static void on_event(struct bufferevent *connection, short what, void *arg)
{
	struct fetch *f = arg;
	char response[RESPONSE_MAX + 1];

	if (what == BEV_EVENT_CONNECTED)
		return;
	response[bufferevent_read(connection, response, RESPONSE_MAX)] = '\0';
	finish(f, jsl_challenge_read_response(response, f->token));
}

static bool send_request(struct fetch *f, const char *host)
{
	const struct timeval timeout =
		jsl_timeval(JSL_CHALLENGE_FETCH_MS * UINT64_C(1000));
	struct sockaddr_in proxy = {.sin_family = AF_INET,
				    .sin_port = htons(PROXY_PORT),
				    .sin_addr = {htonl(INADDR_LOOPBACK)}};
	jsl_autoclose int fd =
		socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
	struct event_base *base = f->fetcher->base;

	if (fd < 0)
		return false;
	f->connection = bufferevent_socket_new(
		base, fd, BEV_OPT_CLOSE_ON_FREE | BEV_OPT_DEFER_CALLBACKS);
	if (f->connection == NULL)
		return false;
	(void)jsl_steal_fd(&fd);
	f->timer = evtimer_new(base, on_timeout, f);
	bufferevent_setcb(f->connection, on_data, NULL, on_event, f);
	return f->timer != NULL && event_add(f->timer, &timeout) == 0 &&
	       bufferevent_socket_connect(f->connection, (struct sockaddr *)&proxy,
					  sizeof(proxy)) == 0 &&
	       evbuffer_add_printf(bufferevent_get_output(f->connection), REQUEST,
				   f->token, host) > 0 &&
	       bufferevent_enable(f->connection, EV_READ) == 0;
}

void jsl_challenge_fetch(struct jsl_challenge_fetcher *fetcher,
			 const struct jsl_node_request *request)
{
	const char *token = NULL;
	jsl_autofree char *host = jsl_challenge_read_request(request->data, &token);
	struct fetch *f =
		host != NULL && fetcher->n < FETCHES_MAX ? calloc(1, sizeof(*f)) : NULL;

	if (f == NULL) {
		(void)jsl_node_reply(fetcher->node, request->id, NULL);
		return;
	}
	f->fetcher = fetcher;
	f->request_id = request->id;
	memcpy(f->token, token, strlen(token));
	jsl_list_push_back(&fetcher->fetches, &f->node);
	fetcher->n++;
	if (!send_request(f, host))
		finish(f, NULL);
}

void jsl_challenge_fetcher_init(struct jsl_challenge_fetcher *fetcher,
				struct event_base *base, struct jsl_node *node)
{
	*fetcher = (struct jsl_challenge_fetcher){.base = base, .node = node};
	jsl_list_init(&fetcher->fetches);
}

void jsl_challenge_fetcher_deinit(struct jsl_challenge_fetcher *fetcher)
{
	if (fetcher->n == 0)
		return;
	jsl_list_foreach_safe (it, &fetcher->fetches)
		finish(jsl_container_of(it, struct fetch, node), NULL);
}
