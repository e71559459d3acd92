/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_STORE_MODEL_FIELDS_H
#define JSL_STORE_MODEL_FIELDS_H

/*
 * Operations on all fields of a request or an API key. The build generates them from
 * proto/fields.toml, so a new field takes part in them without further code. A function
 * that returns a name returns the static name that clients use, or NULL.
 */

#include "app/store/model/codec.h"
#include "app/store/model/formats.h"

/** The groups of fields that a request inherits together: the attribute `inherit`. */
enum jsl_inherit {
	JSL_INHERIT_ALWAYS = 1 << 0,
	JSL_INHERIT_CODE = 1 << 1,
	JSL_INHERIT_ENTRY = 1 << 2,
	JSL_INHERIT_INPUT = 1 << 3,
	JSL_INHERIT_COMPARISON = 1 << 4,
	JSL_INHERIT_RETRIES = 1 << 5,
	JSL_INHERIT_INSTANCE = 1 << 6,
};

/** Copies each field of @groups that @to lacks. Afterwards @to borrows from @from. */
void jsl_fields_inherit(Store__Request *to, const Store__Request *from, unsigned groups);

/** The first field of @r that only a function can have. */
const char *jsl_fields_of_function(const Store__Request *r);

/** The first field of @r that only a handler or a server can have. */
const char *jsl_fields_of_instance(const Store__Request *r);

/** A field of @r whose value needs an API key with `hosting` (S24). */
const char *jsl_fields_of_hosting(const Store__Request *r);

/** A field of @r, other than a limit, whose value needs the application profile. */
const char *jsl_fields_of_application(const Store__Request *r);

/** Removes the fields and limits that such a client may set. @r must have `limits`. */
void jsl_fields_clear_for_caller(Store__Request *r);
void jsl_fields_clear_for_student(Store__Request *r);

/** True if each number of @r is in its range, and no list is too long. */
bool jsl_fields_in_range(const Store__Request *r);
bool jsl_fields_case_in_range(const Store__Case *r);

/** The features that a worker needs for the fields of @r (W10). */
uint64_t jsl_fields_features(const Store__Request *r);

/** The format that a gateway must know for the fields of @r (S46); 0 if any will do. */
struct jsl_formats_need jsl_fields_of_gateways(const Store__Request *r);

/** Sets the effective settings of instances, for an owner with or without @hosting. */
void jsl_fields_fill_endpoint(Store__Endpoint *to, const Store__Request *r, bool hosting);

/* The next three handle numbers, words and booleans, which own no memory. */

/** Moves the settings of the whole function. Returns false if @from has none. */
bool jsl_fields_move_settings(Store__Settings *to, Store__Request *from);

/** Copies the settings that @from has. Returns true if that changes @to. */
bool jsl_fields_merge_settings(Store__Settings *to, const Store__Settings *from);

/** Copies the fields that @from has. */
void jsl_fields_merge_key(Store__ApiKey *to, const Store__ApiKey *from);

#endif
