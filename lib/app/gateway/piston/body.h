/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_GATEWAY_PISTON_BODY_H
#define JSL_GATEWAY_PISTON_BODY_H

/*
 * The body of Piston's POST /api/v2/execute as a request for the store. Results and
 * refusals are those of field_reader.h.
 */

#include "app/gateway/parse/field_reader.h"

/**
 * Read the JSON @body into the empty @request. *@ret_version is the version of Java that
 * the client names, or a range of them, or "".
 */
bool jsl_piston_body_read(struct jsl_reader *r, struct jsl_bytes body,
			  Store__Request *request, const char **ret_version);

#endif
