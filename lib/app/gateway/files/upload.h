/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_GATEWAY_FILES_UPLOAD_H
#define JSL_GATEWAY_FILES_UPLOAD_H

/*
 * Stores bytes of a request as a file of its client: it sends them to the voters, and
 * asks the leader to list the file (F1). An exchange has one upload at a time.
 *
 * A refusal goes to x->on_refusal and ends the exchange, also from inside these
 * functions. Otherwise @done goes on as a handler, with a new reader and with the hash
 * and the size in x->file. A body that is no stream is still there.
 */

#include "app/gateway/core/exchange.h"

typedef void (*jsl_upload_fn)(struct jsl_exchange *x, struct jsl_reader *r);

/** Store the streamed body. It must have the hash @sha256, unless that is NULL. */
void jsl_upload_body(struct jsl_exchange *x, const uint8_t *sha256, jsl_upload_fn done);

/** Store @bytes (copied), such as a part of a form. */
void jsl_upload_bytes(struct jsl_exchange *x, struct jsl_bytes bytes, jsl_upload_fn done);

/** Call this when @x ends. */
void jsl_upload_end(struct jsl_exchange *x);

#endif
