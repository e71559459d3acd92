/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Requests for jobs, functions and keys; see request.h. If the first connection fails,
 * the address is probably wrong, so the client reports that at once.
 */

#include "config.h"

#include <ctype.h>
#include <errno.h>
#include <poll.h>
#include <string.h>
#include <sys/random.h>

#include "app/client/api/request.h"
#include "app/client/base/json.h"
#include "app/client/base/print.h"
#include "app/client/cli/options.h"
#include "base/cleanup.h"
#include "base/util.h"

#define PAUSE_MS	   125 /* before the first retry */
#define DOUBLINGS	   4   /* of that pause */
#define RETRY_AFTER_MAX_S  30
#define START_PAUSE_MS	   50
#define OPTIONAL_TIMEOUT_S 5

json_t *client_reply_json(const struct client_reply *reply)
{
	return json_loadb(reply->data, reply->len, JSON_ALLOW_NUL, NULL);
}

/* No answer, or one of a gateway that is busy or has no leader, or of a proxy. */
static bool may_pass(const struct client_reply *reply)
{
	return reply->status == 0 || reply->busy ||
	       (reply->status >= 502 && reply->status <= 504);
}

bool client_in_doubt(const struct client_reply *reply)
{
	return reply->sent && may_pass(reply);
}

static void announce_retry(const struct client *c, const struct client_reply *reply)
{
	json_auto_t *problem = client_reply_json(reply);
	const char *why = reply->status == 0 ? "the connection is lost"
					     : "the gateway is unavailable";

	client_complain("%s: %s; trying again", c->gateway,
			client_string(problem, "detail", why));
}

bool client_await_start(struct client_retry *retry, const struct client_reply *reply)
{
	if (!reply->refused || retry->reached || retry->start_ms < START_PAUSE_MS)
		return false;
	retry->start_ms -= START_PAUSE_MS;
	(void)poll(NULL, 0, START_PAUSE_MS);
	return true;
}

bool client_retry(const struct client *c, struct client_retry *retry,
		  const struct client_reply *reply)
{
	long pause_ms = PAUSE_MS << jsl_min(retry->failures, DOUBLINGS);
	time_t left_s;

	if (client_await_start(retry, reply))
		return true;
	retry->reached |= reply->sent;
	if (!may_pass(reply) || reply->is_final || !retry->reached)
		return false;
	if (retry->failures++ == 0)
		retry->since_s = client_now_s();
	left_s = retry->forever ? RETRY_AFTER_MAX_S
				: (time_t)c->retry_s - (client_now_s() - retry->since_s);
	if (left_s <= 0)
		return false;
	if (retry->failures == 1)
		announce_retry(c, reply);
	if (reply->retry_after_s > 0)
		pause_ms = 1000 * (long)jsl_min(reply->retry_after_s, RETRY_AFTER_MAX_S);
	(void)poll(NULL, 0, (int)jsl_min(pause_ms, 1000LL * left_s));
	return true;
}

int client_random_key(struct client_header *header)
{
	uint8_t bits[16];

	if (getentropy(bits, sizeof(bits)) != 0) {
		client_complain("no random numbers: %s", jsl_strerror(-errno));
		return CLIENT_EXIT_CLUSTER;
	}
	jsl_hex(bits, sizeof(bits), header->value);
	return 0;
}

/* Files take an hour to go, so an upload does not wait for room. */
static bool is_full(const struct client_reply *reply)
{
	json_auto_t *problem = client_reply_json(reply);

	return strcmp(client_string(problem, "code", ""), "full") == 0;
}

void client_send(const struct client *c, struct client_request req, const json_t *body,
		 struct client_retry *retry, struct client_reply *ret_reply)
{
	jsl_autofree char *text = body != NULL ? json_dumps(body, JSON_COMPACT) : NULL;

	if (req.accept == NULL)
		req.accept = "application/json";
	if (text != NULL) {
		req.content_type = "application/json";
		req.body = text;
		req.body_len = strlen(text);
	}
	for (;;) {
		(void)client_fetch(c, &req, ret_reply);
		if (req.stop != NULL && *req.stop)
			return;
		if (req.range != NULL && is_full(ret_reply))
			return;
		if (retry == NULL || !client_retry(c, retry, ret_reply))
			return;
		client_reply_free(ret_reply);
	}
}

/* The remedy for @reply, with "; " before it (given); or "". */
static char *remedy(const struct client *c, const struct client_reply *reply)
{
	if (reply->status != 401)
		return client_format("%s", "");
	if (c->token == NULL)
		return client_format("; run jsl-client login %s, set JSL_TOKEN, or use "
				     "--token-file FILE",
				     c->gateway);
	if (c->is_login)
		return client_format("; the saved credential is no longer valid, run "
				     "jsl-client login %s",
				     c->name);
	return client_format(
		"; the token in %s is not valid, see --token-file and jsl-client login",
		c->token_source);
}

int client_reply_complain(const struct client *c, const struct client_reply *reply)
{
	size_t line = reply->data != NULL ? strcspn(reply->data, "\r\n") : 0;
	jsl_autofree char *hint = remedy(c, reply);

	if (reply->status == 0)
		client_complain("%s: %s", c->gateway, reply->error);
	else if (line == 0 || reply->data[0] == '<')
		client_complain("%s: the gateway answered %ld%s", c->gateway,
				reply->status, hint);
	else
		client_complain("%s: the gateway answered %ld: %.*s%s", c->gateway,
				reply->status, (int)(line < 500 ? line : 500),
				reply->data, hint);
	return CLIENT_EXIT_CLUSTER;
}

/* The option whose field the gateway has refused as unknown, or NULL. */
static const char *unknown_option(const json_t *problem)
{
	const char *detail = client_string(problem, "detail", "");
	char field[64];

	if (strstr(detail, "' is unknown") == NULL ||
	    sscanf(detail, "the field '%63[^']", field) != 1)
		return NULL;
	return client_option_of_field(field);
}

int client_problem(const struct client *c, const struct client_reply *reply,
		   const char *subject)
{
	json_auto_t *problem = client_reply_json(reply);
	const char *code = client_string(problem, "code", NULL);
	const char *title = client_string(problem, "title", "refused");
	const char *option = unknown_option(problem);
	jsl_autofree char *hint = remedy(c, reply);

	if (option != NULL)
		client_complain("%s: the gateway is too old for --%s; upgrade it, or "
				"leave out the option",
				c->gateway, option);
	else if (code != NULL)
		client_complain("%s: %s (%s%s)", subject,
				client_string(problem, "detail", title), code, hint);
	else if (reply->status == 404)
		client_complain("%s: the server answered 404: it is no gateway, or one "
				"that is too old to store jobs",
				c->gateway);
	else
		return client_reply_complain(c, reply);
	return CLIENT_EXIT_CLUSTER;
}

bool client_lacks_route(const struct client_reply *reply)
{
	static const char no_route[] = "there is no such route";
	json_auto_t *problem = client_reply_json(reply);
	const char *detail = client_string(problem, "detail", no_route);

	return reply->status == 404 && strncmp(detail, no_route, strlen(no_route)) == 0;
}

int client_problem_since(const struct client *c, const struct client_reply *reply,
			 const char *subject, const char *version)
{
	if (!client_lacks_route(reply))
		return client_problem(c, reply, subject);
	client_complain("%s: the server answered 404: it is no gateway, or one that is "
			"older than %s",
			c->gateway, version);
	return CLIENT_EXIT_CLUSTER;
}

static void print_warnings(const json_t *warnings)
{
	for (size_t i = 0; json_is_string(json_array_get(warnings, i)); i++)
		client_complain("warning: %s",
				json_string_value(json_array_get(warnings, i)));
}

json_t *client_answer(const struct client *c, const struct client_reply *reply,
		      const char *subject, const char *field)
{
	json_auto_t *answer = client_reply_json(reply);

	print_warnings(json_object_get(answer, "warnings"));
	if (reply->status / 100 != 2)
		(void)client_problem(c, reply, subject);
	else if (json_object_get(answer, field) == NULL)
		client_complain("%s: this is not a jsl gateway", c->gateway);
	else
		return json_incref(answer);
	return NULL;
}

json_t *client_get(const struct client *c, const char *path, const char *subject,
		   const char *field)
{
	client_autoreply struct client_reply reply = {0};
	struct client_retry retry = {0};

	client_send(c, (struct client_request){.path = path}, NULL, &retry, &reply);
	return client_answer(c, &reply, subject, field);
}

json_t *client_try_get(const struct client *c, const char *path)
{
	client_autoreply struct client_reply reply = {0};
	struct client_request req = {.path = path, .timeout_s = OPTIONAL_TIMEOUT_S};

	client_send(c, req, NULL, NULL, &reply);
	return reply.status == 200 ? client_reply_json(&reply) : NULL;
}

int client_delete(const struct client *c, const char *before, const char *name)
{
	client_autoreply struct client_reply reply = {0};
	jsl_autofree char *path = client_path(before, name, "");
	struct client_request req = {.method = "DELETE", .path = path};

	if (path == NULL)
		return CLIENT_EXIT_USAGE;
	client_send(c, req, NULL, NULL, &reply);
	return reply.status == 204 ? 0 : client_problem(c, &reply, name);
}

char *client_escape(const char *text)
{
	char *escaped = client_alloc(3 * strlen(text) + 1), *at = escaped;

	for (; *text != '\0'; text++)
		if (isalnum((unsigned char)*text) || strchr("-._~@", *text) != NULL)
			*at++ = *text;
		else
			at += sprintf(at, "%%%02X", (unsigned char)*text);
	*at = '\0';
	return escaped;
}

void client_add_parameter(char **path, const char *name, const json_t *value)
{
	char number[CLIENT_ID_MAX];

	if (value != NULL) {
		jsl_autofree char *before = *path;
		jsl_autofree char *text = client_escape(client_id_text(value, number));

		*path = client_format("%s%c%s=%s", before,
				      strchr(before, '?') != NULL ? '&' : '?', name,
				      text);
	}
}

char *client_path(const char *before, const char *name, const char *after)
{
	jsl_autofree char *escaped = client_escape(name);

	/* "", "." and ".." would select another route. */
	if (name[strspn(name, ".")] != '\0')
		return client_format("%s%s%s", before, escaped, after);
	client_complain("'%s' is not a valid name or ID", name);
	return NULL;
}
