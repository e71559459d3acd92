/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_GATEWAY_FUNCTIONS_CHALLENGE_FETCH_H
#define JSL_GATEWAY_FUNCTIONS_CHALLENGE_FETCH_H

/*
 * Asks this machine's reverse proxy for an HTTP-01 challenge (RFC 8555, 8.3), on behalf
 * of another gateway; challenges.h describes the sender.
 *
 * The address, the method and the path are fixed, so the sender chooses only a host name
 * and a token. The reply is the thumbprint of the proxy's ACME account, or empty. No
 * other part of the proxy's response leaves the machine.
 */

#include <jsl/blob.h>
#include <jsl/request.h>

#include "base/list.h"

/* Marks the request to the proxy, so that a gateway does not pass it on again. */
#define JSL_CHALLENGE_RELAYED "JSL-Relayed"

#define JSL_CHALLENGE_THUMBPRINT_LEN 43	  /* SHA-256 in base64url */
#define JSL_CHALLENGE_FETCH_MS	     2000 /* for the proxy's whole response */

struct event_base;

struct jsl_challenge_fetcher {
	/* Both are borrowed. */
	struct event_base *base;
	struct jsl_node *node;

	struct jsl_list fetches;
	size_t n;
};

bool jsl_challenge_is_token(const char *text);
bool jsl_challenge_is_thumbprint(const void *data, size_t len);

/** The request (given) for a valid @host and @token, or NULL without memory. */
struct jsl_blob *jsl_challenge_request(const char *host, const char *token);

/**
 * Returns the host (given) of the request @data, which has at least its kind, or NULL.
 * *@ret_token points into the same memory.
 */
char *jsl_challenge_read_request(const struct jsl_blob *data, const char **ret_token);

/** Returns the thumbprint (given) if @response has "TOKEN.THUMBPRINT", or else NULL. */
struct jsl_blob *jsl_challenge_read_response(const char *response, const char *token);

void jsl_challenge_fetcher_init(struct jsl_challenge_fetcher *fetcher,
				struct event_base *base, struct jsl_node *node);

/** Ends the open fetches with an empty reply. @fetcher may be all zero. */
void jsl_challenge_fetcher_deinit(struct jsl_challenge_fetcher *fetcher);

/** Replies to @request, which has the kind JSL_MESSAGE_CHALLENGE, now or later. */
void jsl_challenge_fetch(struct jsl_challenge_fetcher *fetcher,
			 const struct jsl_node_request *request);

#endif
