/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_GATEWAY_AWS_NAMES_H
#define JSL_GATEWAY_AWS_NAMES_H

/*
 * The names of functions in the API of AWS Lambda, without I/O:
 *
 *	[[[arn:PARTITION:lambda:]REGION:]ACCOUNT:]function:NAME[:QUALIFIER]
 *	NAME[:QUALIFIER]
 *
 * A cluster has one namespace, so the partition, the region and the account do not count.
 * A qualifier is the number of a version, an alias, or $LATEST for the newest version.
 */

#include "app/gateway/parse/fields.h"
#include "app/http/call.h"
#include "base/util.h"

#define JSL_AWS_NAME_MAX 256 /* bytes of any spelling */
#define JSL_AWS_LATEST	 "$LATEST"
#define JSL_AWS_ARN	 "arn:aws:lambda:us-east-1:000000000000:function:"

struct jsl_aws_name {
	char name[JSL_FIELDS_NAME_MAX + 1];
	struct jsl_qualifier qualifier;
};

/**
 * Read @text and the parameter @qualifier, which may be NULL. Both are decoded. Returns
 * NULL, or the refusal: 404 for a name that only Lambda allows, else 400. It never
 * depends on the stored functions.
 */
const struct jsl_http_pass *jsl_aws_name_parse(const char *text, const char *qualifier,
					       struct jsl_aws_name *ret_name);

/** The qualifier of @version: a constant, or in @ret_text. */
const char *jsl_aws_qualifier(uint64_t version, char ret_text[JSL_DECIMAL_MAX]);

#endif
