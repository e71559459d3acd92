/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_GATEWAY_INVOKE_ACCESS_H
#define JSL_GATEWAY_INVOKE_ACCESS_H

/*
 * Decides from the gateway's catalog whether a request may call a function (W1). A client
 * without a credential gets the same refusal for every name that is not public, so it
 * cannot tell which functions exist.
 */

#include "app/gateway/core/gateway_int.h"
#include "app/gateway/parse/fields.h"
#include "app/http/call.h"

/* Bytes of NAME@ALIAS with its null byte. */
#define JSL_ACCESS_NAME_MAX (JSL_FIELDS_NAME_MAX + JSL_STORE_ALIAS_MAX + 2)

/** W22: the context of a service connection. It replaces the host and the credential. */
struct jsl_access_ticket {
	char caller[JSL_FIELDS_NAME_MAX + 1], target[JSL_FIELDS_NAME_MAX + 1];
	char host[JSL_FIELDS_NAME_MAX + sizeof(JSL_STORE_SERVICE_SUFFIX)];
	struct jsl_qualifier qualifier;
	uint64_t caller_owner, target_owner; /* numbers of API keys; 0: administrators */
};

/** The pointers are borrowed until the next event of the service. */
struct jsl_access {
	struct jsl_http_pass pass; /* with a refusal, the other fields may be missing */
	char name[JSL_ACCESS_NAME_MAX];
	struct jsl_qualifier qualifier;
	/* NULL without a refusal: the leader runs 0.2, so the function is a program. */
	const Store__Endpoint *endpoint;
	const Store__ApiKey *key; /* of the caller, or NULL */
	const char *caller;	  /* the name of the calling function, or NULL */
	bool is_owner;		  /* or an administrator: the caller may see traces */
	bool needs_password;	  /* the caller has to send it (W31) */
};

/** Judge a call of the function that the path or the host of @req names. */
void jsl_access_judge(const struct jsl_gateway *g, const struct jsl_http_req *req,
		      struct jsl_access *ret_access);

/** Likewise for the valid @name, which the caller has read. */
void jsl_access_judge_name(const struct jsl_gateway *g, const struct jsl_http_req *req,
			   const char *name, const struct jsl_qualifier *qualifier,
			   struct jsl_access *ret_access);

/** W13: true if the call goes to a server that may see its client as localhost. */
bool jsl_access_is_local(const struct jsl_access *a, const struct jsl_http_req *req);

/** The endpoint of @name if calls may rely on it, or NULL. No @qualifier: the newest. */
const Store__Endpoint *jsl_access_find(const struct jsl_gateway *g, const char *name,
				       const struct jsl_qualifier *qualifier);

/** True if the catalog is recent enough for calls of public functions (W1). */
bool jsl_access_knows_functions(const struct jsl_gateway *g, uint64_t now_us);

/** True if a version of the function @name, or with NULL of any, is a handler. */
bool jsl_access_has_handler(const struct jsl_gateway *g, const char *name);

/**
 * Complete the judgement @a with the steps that only a gate takes: this verifies a new
 * password, limits guessing, and starts the line of the access log.
 */
void jsl_access_admit(struct jsl_gateway *g, const struct jsl_http_req *req,
		      struct jsl_access *a);

/** The pass of @a with its target, for a gate. */
struct jsl_http_pass jsl_access_pass(const struct jsl_gateway *g,
				     const struct jsl_access *a);

/** The gate of /fn/ and of the functions' hosts. @arg: a struct jsl_route_binding. */
bool jsl_access_gate(void *arg, const struct jsl_http_req *req,
		     struct jsl_http_pass *ret_pass);

/** The gate of POST /functions/NAME. It leaves programs to the rules of other routes. */
bool jsl_access_gate_post(void *arg, const struct jsl_http_req *req,
			  struct jsl_http_pass *ret_pass);

/** V2: true if the only obstacle is that a function with a volume has a newer version. */
bool jsl_access_is_superseded(const struct jsl_access *a);

static inline bool jsl_endpoint_is_handler(const Store__Endpoint *e)
{
	return e != NULL && e->kind == STORE__ENDPOINT__KIND__HANDLER;
}

static inline bool jsl_endpoint_is_public(const Store__Endpoint *e)
{
	return e != NULL && e->access == STORE__ACCESS__ACCESS_PUBLIC;
}

#endif
