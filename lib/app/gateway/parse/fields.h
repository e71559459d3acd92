/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_GATEWAY_PARSE_FIELDS_H
#define JSL_GATEWAY_PARSE_FIELDS_H

/*
 * The fields that clients send, as tables. A row connects a name in JSON, in a header or
 * in a query with a member of a message of store.proto. The reader and the writer use
 * these rows, and openapi.json says what they mean.
 */

#include <jansson.h>

#include "app/store/model/codec.h"

#define JSL_FIELDS_NAME_MAX 64 /* bytes of the name of a function or a key */
#define JSL_FIELDS_NAME_RULE \
	"1 to 64 letters, digits, '.', '_' or '-', beginning with a letter or digit"
#define JSL_FIELDS_ALIAS_RULE \
	"1 to 64 letters, digits, '.', '_' or '-', beginning with a letter"
#define JSL_FIELDS_PATH_RULE \
	"a relative path of 1 to 255 bytes, without empty parts, . and .."

enum jsl_field_kind {
	JSL_FIELD_NUMBER, /* from min to max */
	JSL_FIELD_REAL,	  /* 0 or more */
	JSL_FIELD_BOOL,
	JSL_FIELD_TEXT,	    /* that passes is_ok() */
	JSL_FIELD_WORD,	    /* one of `words`; the member is its index */
	JSL_FIELD_FUNCTION, /* NAME; @3 or @prod set the member `version` or `alias` */
	JSL_FIELD_SCHEDULE, /* a crontab; the member is "" for null */
	JSL_FIELD_BYTES,
	JSL_FIELD_BASE64,
	JSL_FIELD_SHA256,    /* of a stored file, in hexadecimal digits */
	JSL_FIELD_SOURCE,    /* a string that stands for a list of one file */
	JSL_FIELD_VARIABLES, /* see variables.h; their values are never written */
	JSL_FIELD_OBJECT,    /* with the fields `of` */
	JSL_FIELD_LIST /* min to max objects with the fields `of`; without them, strings
			*/
};

/** A table ends with a row without a name. Rows with one member exclude each other. */
struct jsl_field {
	const char *name;
	enum jsl_field_kind kind;
	const char *member;	/* NULL: as the name */
	const char *instead_of; /* another member: it counts as that one's row */
	const char *header;	/* NULL: none */
	uint64_t min, max;
	bool required;	  /* this row, or another with its member */
	bool stored;	  /* only a stored job or function has it */
	bool of_function; /* only a function has it */
	bool (*is_ok)(const char *text);
	const char *const *words; /* from 0 to max */
	const char *rule;	  /* of is_ok() or of the words; it follows "must be" */
	const struct jsl_field *of;
	bool abbreviates; /* a string stands for an item with only the first of `of` */
};

extern const struct jsl_field jsl_fields_request[]; /* of a Store__Request */
extern const struct jsl_field jsl_fields_limits[];  /* of a Store__Limits */
extern const struct jsl_field jsl_fields_key[];	    /* of a Store__ApiKey */
extern const struct jsl_field jsl_fields_query[];  /* of a Store__RpcRequest for a list */
extern const struct jsl_field jsl_fields_cancel[]; /* of one that cancels jobs */
extern const struct jsl_field jsl_fields_alias[];  /* of one that sets an alias */
extern const struct jsl_field jsl_fields_results[]; /* of one that reads rows */
extern const struct jsl_field jsl_fields_logs[];    /* of a Functions__LogsParameters */
extern const char *const jsl_fields_access[STORE__ACCESS__ACCESS_PUBLIC + 1];
extern const char *const jsl_fields_events[STORE__EVENT__EVENT_HTTP_2 + 1];

bool jsl_fields_is_name(const char *text);
bool jsl_fields_is_label(const char *text);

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

/** The member of @m that @f stands for, its address, and whether it has a value. */
const ProtobufCFieldDescriptor *jsl_field_member(const struct jsl_field *f,
						 const ProtobufCMessage *m);
void *jsl_field_at(const struct jsl_field *f, const ProtobufCMessage *m);
bool jsl_field_is_set(const struct jsl_field *f, const ProtobufCMessage *m);

/** The members of @m that are set, as the reader takes them (given); or NULL. */
json_t *jsl_fields_json(const struct jsl_field *fields, const ProtobufCMessage *m);

/** The digits of @sha256, or null if it is empty (given); or NULL. */
json_t *jsl_fields_sha256_json(ProtobufCBinaryData sha256);

/** "NAME@3", or "NAME" for version 0 (given); or NULL. */
json_t *jsl_fields_function_json(const char *name, uint64_t version);

#endif
