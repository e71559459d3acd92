/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_GATEWAY_REQUEST_H
#define JSL_GATEWAY_REQUEST_H

/*
 * Reads the headers of a POST /compileandrun into a spec. Hashes a spec to the key that
 * identical requests share.
 */

#include <stdbool.h>

#include <openssl/evp.h>

#include <jsl/job.h>

#include "app/gateway/cache.h"
#include "app/http/http.h"
#include "app/store/codec.h"

#define JSL_REQUEST_KEY_MAX 255 /* bytes of an Idempotency-Key */

/** The headers of a request. The strings are borrowed from it. */
struct jsl_request {
	struct jsl_spec spec;	     /* without the parts that are in the body */
	const char *idempotency_key; /* or NULL */
	const char *type;	     /* the Content-Type */
	bool is_form;		     /* of the body, which is source otherwise */
	bool is_job;		     /* see jsl_form_read_job() */
	const char *compression;     /* a Content-Encoding that compresses, or NULL */
};

/**
 * Check the headers of @req and fill *@ret_request. A limit of at least @max becomes 0,
 * "as configured".
 *
 * Returns NULL, or the text of a 400 (static).
 */
const char *jsl_request_read(const struct jsl_http_req *req, const struct jsl_limits *max,
			     struct jsl_request *ret_request);

/** Likewise for a job: this skips the JSL- headers and takes every type, "" for none. */
const char *jsl_request_read_job(const struct jsl_http_req *req,
				 struct jsl_request *ret_request);

/** Whether @type is @name, in any case and with any parameters. */
bool jsl_request_type_is(const char *type, const char *name);

/** Whether @type is text/x-java-source, in any case and with any parameters. */
bool jsl_request_is_java(const char *type);

/**
 * Read a positive whole number. *@ret_limit is 0 if the number is @max or more.
 *
 * Returns 0 or -EINVAL.
 */
int jsl_request_limit(const char *text, uint32_t max, uint32_t *ret_limit);

/**
 * Hash all of @spec, with the length before each part. @ctx is reused.
 *
 * Returns 0 or -ENOMEM.
 */
int jsl_request_key(EVP_MD_CTX *ctx, const struct jsl_spec *spec,
		    struct jsl_cache_key *ret_key);

/** Hash the value of an Idempotency-Key header. Returns 0 or -ENOMEM. */
int jsl_request_idempotency_key(EVP_MD_CTX *ctx, const char *value,
				struct jsl_cache_key *ret_key);

/** Make *@hash that of the client with the key @client. Returns 0 or -ENOMEM. */
int jsl_request_bind(EVP_MD_CTX *ctx, const Store__ApiKey *client,
		     struct jsl_cache_key *hash);

#endif
