/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_GATEWAY_FILES_DOWNLOAD_H
#define JSL_GATEWAY_FILES_DOWNLOAD_H

/*
 * Answers with a stored file, as fast as the client takes it. The answer begins with the
 * first piece, so a file that no peer delivers gets a refusal. After that, an error cuts
 * the connection before the last byte (F5).
 */

#include "app/gateway/core/exchange.h"

/** Respond to a GET or HEAD with a file that the client may read. This ends @x. */
void jsl_download_begin(struct jsl_exchange *x, const uint8_t sha256[JSL_SHA256_LEN],
			uint64_t size);

#endif
