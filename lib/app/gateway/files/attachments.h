/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_GATEWAY_FILES_ATTACHMENTS_H
#define JSL_GATEWAY_FILES_ATTACHMENTS_H

/*
 * A body may be a jar or zip, and a form may have several. They become stored files, and
 * the request names them. So the route's handler runs twice: the first run checks the
 * request and starts the uploads, and the second has their hashes.
 */

#include "app/gateway/core/exchange.h"

/**
 * Returns true if the attachments that @r has read have their hashes now. Otherwise @r
 * has a refusal, or the uploads have begun. They may have ended @x.
 */
bool jsl_attachments_store(struct jsl_exchange *x, struct jsl_reader *r);

#endif
