/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_GATEWAY_PARSE_VARIABLES_H
#define JSL_GATEWAY_PARSE_VARIABLES_H

/*
 * The rules for the variables in the field `env` (S28). A refusal never quotes a value.
 * It quotes a name only as far as the name is sound, because "NAME=value" is a usual
 * mistake.
 */

#include "app/gateway/parse/reader.h"

#define JSL_VARIABLES_NAME_MAX 128 /* bytes */
/* One request may remove all variables, and set as many others. */
#define JSL_VARIABLES_CHANGES_MAX (2 * JSL_SPEC_VARIABLES_MAX)
/* It stands for a value wherever a request is shown. */
#define JSL_VARIABLES_HIDDEN "(hidden)"

/** Append the variable @name to @env, without a value. NULL: @r has a refusal. */
Store__Variable *jsl_variables_add(struct jsl_reader *r, Store__Variables *env,
				   struct jsl_bytes name);

/** Give @variable its @value. False: @r has a refusal. */
bool jsl_variables_set(struct jsl_reader *r, Store__Variable *variable,
		       struct jsl_bytes value);

#define JSL_VARIABLES_USE_OPTIONS "pass each option with jvm_options (--jvm-option)"

/** True if start scripts take JVM options from the variable @name. A JVM ignores it. */
bool jsl_variables_is_for_scripts(const char *name);

#endif
