/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_GATEWAY_PARSE_RULES_H
#define JSL_GATEWAY_PARSE_RULES_H

/*
 * The rules for names, labels, paths and numbers in requests. They apply in the same way
 * to JSON, forms, headers, queries and the path of a URL.
 */

#include "app/store/model/codec.h"
#include "spec/jvm_options.h"
#include "spec/volume_path.h"

#define JSL_FIELDS_PATH_MAX 255 /* bytes of the name of a file */
#define JSL_FIELDS_NAME_MAX 64	/* bytes of the name of a function or a key */
#define JSL_FIELDS_NAME_RULE \
	"1 to 64 letters, digits, '.', '_' or '-', beginning with a letter or digit"
#define JSL_FIELDS_ALIAS_RULE \
	"1 to 64 letters, digits, '.', '_' or '-', beginning with a letter"

bool jsl_fields_is_name(const char *text);
bool jsl_fields_is_label(const char *text);
bool jsl_fields_is_owner(const char *text);
bool jsl_fields_is_class(const char *text);
bool jsl_fields_is_class_path(const char *text); /* one entry */
/** "none", or a target that can stand in an HTTP request line. */
bool jsl_fields_is_health_path(const char *text);
bool jsl_fields_is_handler(const char *text);
bool jsl_fields_is_variable(const char *text); /* its name */

/** Returns NULL if @text can be an item of `services`, or else the reason. */
const char *jsl_fields_service_refusal(const char *text);

/** True for a relative path that stays inside its directory, as a string or as bytes. */
bool jsl_fields_is_path(const char *text);
bool jsl_fields_is_file_name(struct jsl_bytes name);

/** Read decimal digits, up to 2^63 - 1. Returns false for any other text. */
bool jsl_fields_number(const char *text, uint64_t *ret_n);

/** Selects a version of a function. All zero: the newest. */
struct jsl_qualifier {
	uint64_t version;
	char alias[JSL_STORE_ALIAS_MAX + 1]; /* unless it is "", it decides */
};

/** The alias of @q (borrowed), or NULL. */
static inline const char *jsl_qualifier_alias(const struct jsl_qualifier *q)
{
	return q->alias[0] != '\0' ? q->alias : NULL;
}

static inline bool jsl_qualifier_is_newest(const struct jsl_qualifier *q)
{
	return q->version == 0 && q->alias[0] == '\0';
}

/** Lets @request name that version of the function @name. It borrows @name and @q. */
static inline void jsl_qualifier_apply(const struct jsl_qualifier *q, char *name,
				       Store__Request *request)
{
	request->function = name;
	request->alias = (char *)jsl_qualifier_alias(q);
	JSL_STORE_SET(request, version, q->version);
}

/** Read the number of a version, or an alias. Returns false for any other text. */
bool jsl_fields_qualifier(const char *text, struct jsl_qualifier *ret_qualifier);

/** Cut "@3" or "@prod" off @text, if it has one. False: @text names no function. */
bool jsl_fields_function(char *text, struct jsl_qualifier *ret_qualifier);

/** A place among the rows of a task: the name and the number of a key. */
struct jsl_place {
	char name[JSL_FIELDS_NAME_MAX + 1];
	uint64_t number;
};

/** Read "NAME~NUMBER". Returns false for any other text. */
bool jsl_fields_place(const char *text, struct jsl_place *ret_place);

#endif
