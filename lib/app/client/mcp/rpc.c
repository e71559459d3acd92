/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The messages and versions of the Model Context Protocol, without I/O. Since 2026-07-28
 * each request names its version in "_meta". Older versions agree on one in "initialize".
 * All versions get the same tool and results, because clients ignore unknown fields.
 */

#include "config.h"

#include <inttypes.h>
#include <string.h>

#include "app/client/mcp/mcp.h"
#include "base/util.h"

#define META	 "io.modelcontextprotocol/"
#define CACHE_MS 3600000 /* the tool changes only with this program */

/* The newest comes first. */
static const struct mcp_version {
	const char *name;
	bool handshake;
	bool batches;
	bool null_id; /* an error has the id null, instead of none, if the id is unknown
		       */
} versions[] = {
	{"2026-07-28", .handshake = false},
	{"2025-11-25", .handshake = true},
	{"2025-06-18", .handshake = true, .null_id = true},
	{"2025-03-26", .handshake = true, .null_id = true, .batches = true},
	{"2024-11-05", .handshake = true, .null_id = true},
};

/* A JSON string may contain NUL. */
static bool is_text(const json_t *value, const char *text)
{
	return json_is_string(value) && json_string_length(value) == strlen(text) &&
	       strcmp(json_string_value(value), text) == 0;
}

/* The version @name, or else the newest one of that kind. */
static const struct mcp_version *best_version(const json_t *name, bool handshake)
{
	const struct mcp_version *best = versions;

	while (best->handshake != handshake)
		best++;
	for (size_t i = 0; i < JSL_COUNT(versions); i++)
		if (versions[i].handshake == handshake && is_text(name, versions[i].name))
			best = &versions[i];
	return best;
}

/* The versions that a request may name in "_meta". */
static json_t *stateless_versions(void)
{
	json_t *names = json_array();

	for (size_t i = 0; !versions[i].handshake; i++)
		json_array_append_new(names, json_string(versions[i].name));
	return names;
}

bool mcp_has_batches(const struct mcp_session *session)
{
	return session->version != NULL && session->version->batches;
}

json_t *mcp_param(const json_t *request, const char *name)
{
	return json_object_get(json_object_get(request, "params"), name);
}

static json_t *own_version(const json_t *request)
{
	return json_object_get(mcp_param(request, "_meta"), META "protocolVersion");
}

static json_t *valid_id(const json_t *request)
{
	json_t *id = json_object_get(request, "id");

	return json_is_string(id) || json_is_integer(id) ? id : NULL;
}

static json_t *server_info(void)
{
	return json_pack("{ss ss}", "name", "jsl", "version", PACKAGE_VERSION);
}

json_t *mcp_response(const json_t *request, json_t *result)
{
	if (own_version(request) != NULL) {
		json_object_set_new(result, "resultType", json_string("complete"));
		json_object_set_new(result, "_meta",
				    json_pack("{so}", META "serverInfo", server_info()));
	}
	return json_pack("{ss sO so}", "jsonrpc", "2.0", "id", valid_id(request),
			 "result", result);
}

json_t *mcp_error(const struct mcp_session *session, const json_t *request,
		  enum mcp_code code, const char *text)
{
	json_t *id = valid_id(request), *data = NULL;

	if (id == NULL && session->version != NULL && session->version->null_id)
		id = json_null();
	if (code == MCP_UNSUPPORTED_VERSION)
		data = json_pack("{so sO}", "supported", stateless_versions(),
				 "requested", own_version(request));
	return json_pack("{ss sO* s{si ss so*}}", "jsonrpc", "2.0", "id", id, "error",
			 "code", code, "message", text, "data", data);
}

json_t *mcp_progress(const json_t *request, uint64_t seconds)
{
	json_t *token = json_object_get(mcp_param(request, "_meta"), "progressToken");

	if (!json_is_string(token) && !json_is_integer(token))
		return NULL;
	return json_pack(
		"{ss ss s{sO sI so}}", "jsonrpc", "2.0", "method",
		"notifications/progress", "params", "progressToken", token, "progress",
		(json_int_t)seconds, "message",
		json_sprintf("Waiting for the program for %" PRIu64 " s", seconds));
}

/* ---- methods: each returns its response, or NULL if the tool has to run ---- */

static json_t *initialize(struct mcp_session *session, const json_t *request)
{
	const json_t *name = mcp_param(request, "protocolVersion");

	if (!json_is_string(name))
		return mcp_error(session, request, MCP_INVALID_PARAMS,
				 "protocolVersion must be a string");
	session->version = best_version(name, true);
	return mcp_response(request, json_pack("{ss s{s{}} so}", "protocolVersion",
					       session->version->name, "capabilities",
					       "tools", "serverInfo", server_info()));
}

static json_t *ping(struct mcp_session *session, const json_t *request)
{
	(void)session;
	return mcp_response(request, json_object());
}

static json_t *cacheable(const json_t *request, json_t *result)
{
	if (own_version(request) != NULL) {
		json_object_set_new(result, "ttlMs", json_integer(CACHE_MS));
		json_object_set_new(result, "cacheScope", json_string("public"));
	}
	return mcp_response(request, result);
}

static json_t *discover(struct mcp_session *session, const json_t *request)
{
	(void)session;
	return cacheable(request,
			 json_pack("{so s{s{}}}", "supportedVersions",
				   stateless_versions(), "capabilities", "tools"));
}

static json_t *list_tools(struct mcp_session *session, const json_t *request)
{
	if (json_string_length(mcp_param(request, "cursor")) > 0)
		return mcp_error(session, request, MCP_INVALID_PARAMS,
				 "unknown cursor: the list has one page");
	return cacheable(request, json_pack("{s[o]}", "tools", mcp_tool()));
}

static json_t *call_tool(struct mcp_session *session, const json_t *request)
{
	const json_t *arguments = mcp_param(request, "arguments");

	if (!is_text(mcp_param(request, "name"), MCP_TOOL))
		return mcp_error(session, request, MCP_INVALID_PARAMS,
				 "unknown tool: the only one is " MCP_TOOL);
	if (arguments != NULL && !json_is_object(arguments))
		return mcp_error(session, request, MCP_INVALID_PARAMS,
				 "arguments must be an object");
	return NULL;
}

static const struct method {
	const char *name;
	json_t *(*answer)(struct mcp_session *session, const json_t *request);
	bool needs_version;
} methods[] = {
	{"initialize", initialize, false},   {"ping", ping, false},
	{"server/discover", discover, true}, {"tools/list", list_tools, true},
	{"tools/call", call_tool, true},
};

static json_t *apply(struct mcp_session *session, const json_t *request,
		     const struct method *method)
{
	const json_t *name = own_version(request), *meta = mcp_param(request, "_meta");

	if (name == NULL && (session->version != NULL || !method->needs_version))
		return method->answer(session, request);
	if (!json_is_string(name))
		return mcp_error(session, request, MCP_INVALID_PARAMS,
				 "_meta needs the string " META
				 "protocolVersion; older versions begin with initialize");
	if (!is_text(name, best_version(name, false)->name))
		return mcp_error(session, request, MCP_UNSUPPORTED_VERSION,
				 "unsupported protocol version; older versions begin "
				 "with initialize");
	if (!json_is_object(json_object_get(meta, META "clientCapabilities")))
		return mcp_error(session, request, MCP_INVALID_PARAMS,
				 "_meta needs the object " META "clientCapabilities");
	return method->answer(session, request);
}

static json_t *answer(struct mcp_session *session, const json_t *request)
{
	const json_t *params = json_object_get(request, "params");

	if (valid_id(request) == NULL)
		return mcp_error(session, request, MCP_INVALID_REQUEST,
				 "id must be a string or an integer");
	if (params != NULL && !json_is_null(params) && !json_is_object(params))
		return mcp_error(session, request, MCP_INVALID_PARAMS,
				 "params must be an object");
	for (size_t i = 0; i < JSL_COUNT(methods); i++)
		if (is_text(json_object_get(request, "method"), methods[i].name))
			return apply(session, request, &methods[i]);
	return mcp_error(session, request, MCP_NO_METHOD,
			 "unknown method: this server has only tools");
}

struct mcp_action mcp_receive(struct mcp_session *session, const json_t *message)
{
	const json_t *method = json_object_get(message, "method");
	struct mcp_action action = {0};

	/* Answering a response could start an endless exchange of errors. */
	if (method == NULL && (json_object_get(message, "result") != NULL ||
			       json_object_get(message, "error") != NULL))
		return action;
	if (!is_text(json_object_get(message, "jsonrpc"), "2.0") ||
	    !json_is_string(method)) {
		action.response = mcp_error(session, message, MCP_INVALID_REQUEST,
					    "a message must be an object with "
					    "\"jsonrpc\":\"2.0\" and a method");
	} else if (json_object_get(message, "id") != NULL) {
		action.response = answer(session, message);
		action.call = action.response == NULL;
	} else if (is_text(method, "notifications/cancelled")) {
		action.cancel = mcp_param(message, "requestId");
	}
	return action;
}
