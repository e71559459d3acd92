/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_CLIENT_API_REQUEST_H
#define JSL_CLIENT_API_REQUEST_H

/*
 * Requests to the routes for jobs, functions and keys: their paths, their retries and
 * their problem documents.
 */

#include "app/client/api/http.h"

/** The failures of a request that is safe to repeat. Start with zeros. */
struct client_retry {
	bool reached; /* the gateway's address is known to be right */
	bool forever;
	unsigned start_ms; /* the rest of the wait for a gateway that does not listen yet
			    */
	unsigned failures; /* in a row */
	time_t since_s;	   /* the first of them */
};

/** True if @reply leaves open whether the cluster has carried out the request. */
bool client_in_doubt(const struct client_reply *reply);

/** True if @reply is a 404 for the route, and not for the object that it names. */
bool client_lacks_route(const struct client_reply *reply);

/** If the gateway may still be starting, wait a moment and return true. */
bool client_await_start(struct client_retry *retry, const struct client_reply *reply);

/** If the request that got @reply should be repeated, wait for that time and return true.
 */
bool client_retry(const struct client *c, struct client_retry *retry,
		  const struct client_reply *reply);

/** Make a value for Idempotency-Key. Returns 0, or an exit code after a message. */
int client_random_key(struct client_header *header);

/**
 * Send @req with @body (NULL: that of @req). It accepts JSON by default. With @retry,
 * repeat it after failures that may pass. Free the reply in any case.
 */
void client_send(const struct client *c, struct client_request req, const json_t *body,
		 struct client_retry *retry, struct client_reply *ret_reply);

/** The JSON in @reply (given), or NULL. */
json_t *client_reply_json(const struct client_reply *reply);

/**
 * The JSON of a successful @reply (given), which has the field @field. Otherwise NULL,
 * after an error message about @subject.
 */
json_t *client_answer(const struct client *c, const struct client_reply *reply,
		      const char *subject, const char *field);

/** GET @path with retries. Returns like client_answer(). */
json_t *client_get(const struct client *c, const char *path, const char *subject,
		   const char *field);

/** GET optional information (given), once and with a short timeout. Any failure gives
 * NULL, without a message. */
json_t *client_try_get(const struct client *c, const char *path);

/** Print why @reply is no result. Returns CLIENT_EXIT_CLUSTER. */
int client_reply_complain(const struct client *c, const struct client_reply *reply);

/** Print why the request about @subject failed. Returns CLIENT_EXIT_CLUSTER. */
int client_problem(const struct client *c, const struct client_reply *reply,
		   const char *subject);

/** Likewise, for a route that gateways have from @version on. */
int client_problem_since(const struct client *c, const struct client_reply *reply,
			 const char *subject, const char *version);

/** DELETE @name below the path @before, once. Returns the exit code. */
int client_delete(const struct client *c, const char *before, const char *name);

/** @text with percent-encoding (given). */
char *client_escape(const char *text);

/** The path with @name between two other parts (given); NULL after an error message. */
char *client_path(const char *before, const char *name, const char *after);

/** Add to the query of *@path (replaced). @value is a string, a number, or NULL for none.
 */
void client_add_parameter(char **path, const char *name, const json_t *value);

#endif
