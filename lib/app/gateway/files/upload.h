/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_GATEWAY_FILES_UPLOAD_H
#define JSL_GATEWAY_FILES_UPLOAD_H

/*
 * Stores bytes of a request as a file of its client: it sends them to the voters, and
 * asks the leader to list the file (F1). An exchange has one upload at a time.
 *
 * A refusal goes to x->on_refusal and ends the exchange, also from inside these
 * functions. Otherwise @done is called as a handler with a new reader, and can use
 * jsl_upload_result(). A body that is not streamed is still available then.
 */

#include "app/gateway/core/exchange.h"

struct jsl_uploaded_file {
	uint8_t sha256[JSL_SHA256_LEN];
	uint64_t size;
};

typedef void (*jsl_upload_fn)(struct jsl_exchange *x, struct jsl_reader *r);

/** Store the streamed body. It must have the hash @sha256, unless that is NULL. */
void jsl_upload_body(struct jsl_exchange *x, const uint8_t *sha256, jsl_upload_fn done);

/** Store @bytes (copied), such as a part of a form. */
void jsl_upload_bytes(struct jsl_exchange *x, struct jsl_bytes bytes, jsl_upload_fn done);

/** The file (borrowed) that the last upload of @x has stored. */
const struct jsl_uploaded_file *jsl_upload_result(const struct jsl_exchange *x);

#endif
