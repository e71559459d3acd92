/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * GET /voters lists the voters. POST /voters changes them, if the configuration allows
 * it: clients that may run programs need not be operators. The body of a change is one
 * line: "add ID [HOST:PORT]", "remove ID" or "lead ID".
 */

#include "config.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <jsl/voters.h>

#include "app/gateway/admin/voters.h"
#include "app/gateway/core/audit.h"
#include "base/log.h"

static void list(struct jsl_gateway *g, struct jsl_http_req *req)
{
	char text[JSL_ELECTION_VOTERS_MAX * 24 + 32];
	uint64_t ids[JSL_ELECTION_VOTERS_MAX];
	size_t n = jsl_gateway__voters(g, ids);
	bool json = jsl_http_wants_json(req);
	size_t len = (size_t)sprintf(text, "%s", json ? "{\"voters\":[" : "");

	for (size_t i = 0; i < n; i++) {
		/* Many JSON parsers cannot hold larger integers. */
		const char *quote = json && ids[i] > INT64_MAX ? "\"" : "";

		len += (size_t)sprintf(
			text + len, "%s%s%llu%s%s", json && i > 0 ? "," : "", quote,
			(unsigned long long)ids[i], quote, json ? "" : "\n");
	}
	len += (size_t)sprintf(text + len, "%s", json ? "]}\n" : "");
	jsl_http_reply(req, 200, json ? JSL_HTTP_JSON : JSL_HTTP_TEXT, text, len);
}

static void on_gone(void *arg)
{
	struct jsl_gateway__change *c = arg;

	c->req = NULL;
}

static int code_of(enum jsl_node_change_end end)
{
	switch (end) {
	case JSL_NODE_CHANGE_DONE: return 200;
	case JSL_NODE_CHANGE_NO_LEADER:
	case JSL_NODE_CHANGE_HELD_BACK:
	case JSL_NODE_CHANGE_UNSETTLED:
	case JSL_NODE_CHANGE_BUSY: return 503;
	default: return 409; /* the voters or the node do not allow it */
	}
}

static const char *text_of(enum jsl_node_change_end end)
{
	switch (end) {
	case JSL_NODE_CHANGE_HELD_BACK: /* the store's only reason for that is F3 */
		return "too few of the next voters have all files yet: they are "
		       "copying them, so try again, or see jsl-client health";
	case JSL_NODE_CHANGE_UNSETTLED:
		return "the voters have changed, but not all of them have caught up: "
		       "do not stop a voter until jsl-client health reports ok";
	default: return jsl_node_change_str(end);
	}
}

static void done(void *arg, enum jsl_node_change_end end)
{
	struct jsl_gateway__change *c = arg;

	jsl_log_write(&c->gateway->log, JSL_LOG_INFO, "audit", "voters: \"%s\" by %s: %s",
		      c->line, c->client, text_of(end));
	if (c->req != NULL)
		jsl_http_reply_text(c->req, code_of(end), text_of(end));
	*c = (struct jsl_gateway__change){0};
}

static const char *const words[] = {[JSL_NODE_ADD_VOTER] = "add",
				    [JSL_NODE_REMOVE_VOTER] = "remove",
				    [JSL_NODE_LEAD] = "lead"};

/* Reads the line. Returns false if it is no change. */
static bool parse(const char *line, enum jsl_node_change *ret_change, uint64_t *ret_id,
		  char addr[JSL_GATEWAY__CHANGE_MAX])
{
	char word[8] = "", digits[21] = "", rest[2];
	int n;

	addr[0] = '\0';
	n = sscanf(line, "%7s %20[0-9] %299s %1s", word, digits, addr, rest);
	for (int i = JSL_NODE_ADD_VOTER; i <= JSL_NODE_LEAD; i++) {
		if (strcmp(word, words[i]) != 0)
			continue;
		*ret_change = (enum jsl_node_change)i;
		*ret_id =
			strtoull(digits, NULL, 10); /* one that is too large is refused */
		return n == 2 || (n == 3 && i == JSL_NODE_ADD_VOTER);
	}
	return false;
}

static void take_change(struct jsl_gateway *g, struct jsl_http_req *req)
{
	struct jsl_bytes body = jsl_http_body(req);
	char line[JSL_GATEWAY__CHANGE_MAX] = "", addr[JSL_GATEWAY__CHANGE_MAX];
	enum jsl_node_change change;
	struct jsl_gateway__change *c = NULL;
	uint64_t id;
	int r = -EBUSY;

	if (body.len < sizeof(line) && body.data != NULL)
		memcpy(line, body.data, body.len);
	if (!parse(line, &change, &id, addr)) {
		jsl_http_reply_text(req, 400,
				    "The body must be one line: add ID [HOST:PORT], "
				    "remove ID, or lead ID");
		return;
	}
	for (size_t i = 0; i < JSL_GATEWAY__CHANGES_MAX; i++)
		if (g->changes[i].gateway == NULL)
			c = &g->changes[i];
	if (c != NULL)
		r = g->cluster.change(g->cluster.arg, change, id,
				      addr[0] != '\0' ? addr : NULL, done, c);
	if (r == 0) {
		*c = (struct jsl_gateway__change){.gateway = g, .req = req};
		snprintf(c->line, sizeof(c->line), "%s %llu%s%.260s", words[change],
			 (unsigned long long)id, addr[0] != '\0' ? " " : "", addr);
		jsl_audit_client(g, req, c->client);
		jsl_http_on_gone(req, on_gone, c);
		return;
	}
	jsl_http_reply_text(req, r == -EINVAL ? 400 : 503,
			    r == -EINVAL ? "There is no such id or address"
					 : "Other changes are not complete");
}

void jsl_api_voters(void *arg, struct jsl_http_req *req)
{
	struct jsl_gateway *g = arg;

	if (!jsl_http_is_post(req))
		list(g, req);
	else if (g->change_voters)
		take_change(g, req);
	else
		jsl_http_reply_text(req, 403,
				    "This gateway changes no voters: its section needs "
				    "change-voters = true");
}
