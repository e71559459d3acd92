/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_CLIENT_MCP_MCP_H
#define JSL_CLIENT_MCP_MCP_H

/*
 * The parts of jsl-client mcp. JSON arguments are borrowed unless a comment says
 * otherwise, and JSON results are given.
 */

#include <sys/types.h>

#include "app/client/base/client.h"
#include "app/client/cli/options.h"

/* ---- parse.c ---- */

/**
 * Parse @len bytes of JSON, whose escapes of lone surrogates become those of U+FFFD.
 * Returns NULL and sets *@ret_at to the offset of an error.
 */
json_t *mcp_parse(const char *text, size_t len, int *ret_at);

/* ---- rpc.c ---- */

enum mcp_code {
	MCP_PARSE_ERROR = -32700,
	MCP_INVALID_REQUEST = -32600,
	MCP_NO_METHOD = -32601,
	MCP_INVALID_PARAMS = -32602,
	MCP_UNSUPPORTED_VERSION = -32022,
};

/** Start with zeros. */
struct mcp_session {
	const struct mcp_version *version; /* of "initialize"; NULL without a handshake */
};

/** The reaction of the server to a message. At most one field is set. */
struct mcp_action {
	json_t *response;     /* send this (given) */
	bool call;	      /* call the tool, and complete it with mcp_response() */
	const json_t *cancel; /* cancel the call with this id (part of the message) */
};

struct mcp_action mcp_receive(struct mcp_session *session, const json_t *message);

/** True if the version of @session allows arrays of messages. */
bool mcp_has_batches(const struct mcp_session *session);

/** The parameter @name of @request (borrowed), or NULL. */
json_t *mcp_param(const json_t *request, const char *name);

/** The response to @request with @result (taken). */
json_t *mcp_response(const json_t *request, json_t *result);

/** The notification that @request has run for @seconds; NULL if it asks for none. */
json_t *mcp_progress(const json_t *request, uint64_t seconds);

/** An error response. @request is NULL if it could not be read. */
json_t *mcp_error(const struct mcp_session *session, const json_t *request,
		  enum mcp_code code, const char *text);

/* ---- tool.c ---- */

#define MCP_TOOL "run_java"

/** The description of the tool, with its schemas. */
json_t *mcp_tool(void);

/** The body of POST /jobs for a call; NULL after an error message. */
json_t *mcp_tool_request(const struct client_line *line, json_t *arguments);

/** The result of a call whose @job has ended. */
json_t *mcp_tool_result(const json_t *job);

/** The result of a call without such a job. @text is cut at invalid UTF-8. */
json_t *mcp_tool_failure(const char *text);

/* ---- run.c ---- */

/** A child process that carries out one call. */
struct mcp_run {
	pid_t pid;
	int fd; /* readable when mcp_run_finish() is due */
};

/** Submit the job @body. Returns 0, or -1 after an error message. */
int mcp_run_start(struct mcp_run *run, const struct client *c, const json_t *body);

/** Begin to cancel the job. The run must still be finished. */
void mcp_run_cancel(const struct mcp_run *run);

/** Wait for the end of @run. Returns the result of the call. */
json_t *mcp_run_finish(const struct mcp_run *run);

#endif
