/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_GATEWAY_ADMIN_VOTERS_H
#define JSL_GATEWAY_ADMIN_VOTERS_H

/* The routes that list and change the voters. */

#include "app/http/http.h"

/** The handler of GET and POST /voters; @arg: the gateway. */
void jsl_api_voters(void *arg, struct jsl_http_req *req);

#endif
