/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_GATEWAY_AWS_FUNCTIONS_H
#define JSL_GATEWAY_AWS_FUNCTIONS_H

/* The operations of Lambda's API that describe and list functions. */

#include "app/gateway/core/exchange.h"

/** GET /2015-03-31/functions/{name} */
void jsl_api_aws_function(struct jsl_exchange *x, struct jsl_reader *r);

/** GET /2015-03-31/functions/{name}/configuration */
void jsl_api_aws_configuration(struct jsl_exchange *x, struct jsl_reader *r);

/** GET /2015-03-31/functions */
void jsl_api_aws_functions(struct jsl_exchange *x, struct jsl_reader *r);

/** GET /2015-03-31/functions/{name}/versions */
void jsl_api_aws_versions(struct jsl_exchange *x, struct jsl_reader *r);

#endif
