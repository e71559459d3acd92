/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_STORE_MODEL_CODEC_H
#define JSL_STORE_MODEL_CODEC_H

/*
 * The limits and statuses of the messages of proto/store.proto, and functions to pack and
 * unpack them. The store and the gateway use the generated structs directly.
 */

#include <stdbool.h>

#include <jsl/blob.h>
#include <jsl/job.h>
#include <jsl/queue.h>

#include "app/store/model/id.h"
#include "fields.gen.h"
#include "spec/turns.h"
#include "store.pb-c.h"

/* The formats of commands and snapshots (S17). A new state has the first one. */
#define JSL_STORE_FORMAT_0_2 1
#define JSL_STORE_FORMAT_0_3 2
#define JSL_STORE_FORMAT_0_4 3
#define JSL_STORE_FORMAT_0_5 4
#define JSL_STORE_FORMAT_0_6 5
#define JSL_STORE_FORMAT     JSL_STORE_FORMAT_0_6 /* the newest */

#define JSL_STORE_HASH_LEN 32
/* Bytes of a packed Request. Its Job takes the rest of an entry of the journal. */
#define JSL_STORE_REQUEST_MAX  ((8u << 20) - (512u << 10))
#define JSL_STORE_TEXT_MAX     400  /* bytes of a label or a name */
#define JSL_STORE_LIST_MAX     1000 /* jobs of one reply */
#define JSL_STORE_VERSIONS_MAX 10   /* the newest of a function; they stay listed */
#define JSL_STORE_ALIASES_MAX  16   /* of one function */
#define JSL_STORE_ALIAS_MAX    64   /* bytes of the name of an alias */
/* The listed versions of one function (S29). */
#define JSL_STORE_LISTED_MAX (JSL_STORE_VERSIONS_MAX + JSL_STORE_ALIASES_MAX)
/* Bytes of replies that a gateway has not acknowledged (S12). Without this bound, many
 * readers of a large job would keep the leader copying for longer than its lease. */
#define JSL_STORE_WINDOW (4u << 20)

#define JSL_STORE_ENV_TOO_LARGE                                                       \
	"env: a function has at most 64 variables, with 64 KiB of names and values; " \
	"remove some with null"

/* Follows the name of a service in its host name (S47). */
#define JSL_STORE_SERVICE_SUFFIX ".jsl.internal"

/* The `owner` that stands for the administrators. No API key can have this name. */
#define JSL_STORE_ADMIN_NAME "@admin"

#define JSL_STORE_INSTANCES_DEFAULT 8  /* of a key on each worker */
#define JSL_STORE_INSTANCES_HOSTING 32 /* likewise, if the key has `hosting` */

#define JSL_STORE_KEY_MAX 1024 /* bytes of a packed ApiKey in an RPC, without domains */

#define JSL_STORE_PREFIX_MIN 4 /* hexadecimal digits that may stand for an id */

/* For so long after a probe, a gateway calls the keys that it lacks unknown (S14). */
#define JSL_STORE_KEYS_LEASE_MS 2000

#define JSL_STORE_SLACK_MAX_MS 30000 /* S19 */

#define JSL_STORE_JOB_WAIT_MS 86400000 /* the default queue_wait_ms of a stored job */

#define JSL_STORE_RPC(kind) STORE__RPC_REQUEST__KIND__##kind

/** The statuses of jobs and cases beside enum jsl_status. They are stored. */
enum jsl_store_status {
	JSL_STORE_WAITING = 100,
	JSL_STORE_RUNNING,
	JSL_STORE_WRONG_ANSWER,
	JSL_STORE_SKIPPED
};

/** The name of a status of either enum, as HTTP shows it. */
const char *jsl_store_status_str(uint32_t status);

/** Returns the packed message (given), or NULL without memory. */
struct jsl_blob *jsl_store_pack(const ProtobufCMessage *message);

/** Returns a message of @type (given), or NULL for bad @bytes or without memory. */
void *jsl_store_unpack(const ProtobufCMessageDescriptor *type, ProtobufCBinaryData bytes);

/** Returns a deep copy of @message (given), or NULL without memory. */
void *jsl_store_copy(const ProtobufCMessage *message);

/** The number of values that @message has for its @field: 0 or 1, unless it is repeated.
 */
size_t jsl_store_count_values(const ProtobufCMessage *message,
			      const ProtobufCFieldDescriptor *field);

/** Frees an unpacked message. NULL is fine. */
void jsl_store_release(void *message);

static inline void jsl_store__releasep(void *p)
{
	jsl_store_release(*(void **)p);
}

static inline void jsl_store__unrefp(struct jsl_blob **p)
{
	jsl_blob_unref(*p);
}

/* For local variables, like jsl_autofree. */
#define jsl_autorelease __attribute__((cleanup(jsl_store__releasep)))
#define jsl_autounref	__attribute__((cleanup(jsl_store__unrefp)))

/** Sets an optional field that has a `has_` flag. */
#define JSL_STORE_SET(message, field, value) \
	((message)->has_##field = true, (message)->field = (value))

/** The bytes of @blob (borrowed), which may be NULL. */
static inline ProtobufCBinaryData jsl_store_bytes(const struct jsl_blob *blob)
{
	return (ProtobufCBinaryData){jsl_blob_len(blob), (uint8_t *)jsl_blob_data(blob)};
}

/** The number of the present secret of @key. A later secret has a higher one. */
static inline uint64_t jsl_store_secret_number(const Store__ApiKey *key)
{
	return key->has_secret_number ? key->secret_number : key->number;
}

/** True if the caller of @rpc has neither an API key nor a token. */
static inline bool jsl_store_is_keyless(const Store__RpcRequest *rpc)
{
	return rpc->has_api_key_hash && rpc->api_key_hash.len == 0;
}

/** True if the version of @e is the newest or has an alias. Only then it stays warm. */
static inline bool jsl_store_is_current(const Store__Endpoint *e)
{
	return e->newest || e->n_aliases > 0;
}

/** True if @key sets a field that needs PUT_KEY_WITH_HOSTING. */
static inline bool jsl_store_key_has_hosting_fields(const Store__ApiKey *key)
{
	return key->has_instances || key->has_calls || key->has_hosting;
}

/** The most instances that the functions of @key have on each worker. */
static inline uint32_t jsl_store_key_instances(const Store__ApiKey *key)
{
	if (key->instances != 0)
		return key->instances;
	if (key->running != 0)
		return key->running;
	return key->hosting ? JSL_STORE_INSTANCES_HOSTING : JSL_STORE_INSTANCES_DEFAULT;
}

/* The seed of a hash that is stored, and so must be equal on all nodes. */
#define JSL_STORE_FIXED_SEED UINT64_C(0xcbf29ce484222325)

/** FNV-1a in 63 bits, because the key of an order must be below UINT64_MAX. */
uint64_t jsl_store_hash(uint64_t seed, const void *data, size_t len);

bool jsl_store_same(ProtobufCBinaryData a, ProtobufCBinaryData b);

/** A reader at the start of the bytes of @o. */
static inline struct jsl_turns jsl_store_turns(const Store__Output *o)
{
	return (struct jsl_turns){
		.outputs = {{o->output.data, o->output.len},
			    {o->error_output.data, o->error_output.len}},
		.turns = o->turns,
		.n_turns = o->n_turns,
	};
}

/** True for a letter and further letters, digits, '.', '_' or '-'. */
bool jsl_alias_is_name(const char *text);

/** The alias @name among @n @aliases, or NULL. */
const Store__Alias *jsl_alias_find(Store__Alias *const *aliases, size_t n,
				   const char *name);

#endif
