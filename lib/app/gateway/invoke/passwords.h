/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_GATEWAY_INVOKE_PASSWORDS_H
#define JSL_GATEWAY_INVOKE_PASSWORDS_H

/*
 * HTTP Basic authentication (RFC 7617) in front of a function (W31). The user name is
 * ignored. A gateway computes the slow hash only until it has seen the right password.
 * From then on it compares tags, which are fast hashes under a random key of the process.
 */

#include "app/gateway/core/gateway_int.h"
#include "app/http/call.h"

/** @g is borrowed. Returns NULL on failure. */
struct jsl_passwords *jsl_passwords_new(struct jsl_gateway *g);

/** Call this after the hasher is freed, and before the catalog is. NULL is fine. */
void jsl_passwords_free(struct jsl_passwords *p);

/**
 * True if @req has the verified password of @e, and another site has not forged it.
 * Otherwise this writes *@ret_refusal. It changes nothing, so it can be repeated.
 */
bool jsl_passwords_check(const struct jsl_passwords *p, const struct jsl_http_req *req,
			 const Store__Endpoint *e, struct jsl_http_pass *ret_refusal);

/**
 * Count the password in @req as a guess. A gate must call this before it acts on the
 * check above. It replaces *@pass if the client has guessed too often, or has to wait for
 * a hash.
 */
void jsl_passwords_attempt(struct jsl_passwords *p, const struct jsl_http_req *req,
			   const Store__Endpoint *e, struct jsl_http_pass *pass);

#endif
