/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_GATEWAY_CORE_AUDIT_H
#define JSL_GATEWAY_CORE_AUDIT_H

/*
 * Writes the changes of keys, functions, volumes, files and voters to the summary log,
 * with the client that has made them. A change may still be applied after its client has
 * left, or after a timeout. Such a change is logged as possible, so that the log misses
 * none.
 */

#include "app/gateway/core/exchange.h"

/** Describes the client of @req, like "the key ann from 192.0.2.1:5000". */
void jsl_audit_client(const struct jsl_gateway *g, const struct jsl_http_req *req,
		      char ret_text[JSL_GATEWAY__CLIENT_MAX]);

/** As jsl_exchange_rpc(), for a @q that changes the key, function or volume x->name. */
void jsl_audit_rpc(struct jsl_exchange *x, const Store__RpcRequest *q,
		   jsl_exchange_fn fn);

/** Log the upload of a file. Without @is_certain, the leader may have listed it. */
void jsl_audit_file(const struct jsl_exchange *x, const uint8_t sha256[JSL_SHA256_LEN],
		    uint64_t size, bool is_certain);

/** Log that @client, from jsl_audit_client(), has read or replaced a volume's data. */
void jsl_audit_volume(const struct jsl_gateway *g, const char *name, const char *verb,
		      const char *client);

#endif
