/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_HTTP_LEDGER_H
#define JSL_HTTP_LEDGER_H

/*
 * Counts how much of each shared resource each client holds, and decides who has to do
 * without. Each API key has an account. Administrators share one, and so do strangers.
 * A sixteenth of each resource is the reserve of the administrators.
 *
 * Some resources cannot be taken back. A key may hold seven eighths of what the reserve
 * and the other clients leave of them. So one key can use most of a server, and still
 * leaves room for the next. The other resources are taken back from their largest holder.
 *
 * Calls of functions may use half of the connections, uploads and answers. Each of these
 * halves is a further resource, whose bounds also hold for strangers and administrators.
 * The same holds for the streams of calls and their windows.
 *
 * The ledger does no I/O, and allocates only accounts.
 */

#include <stdbool.h>
#include <stdint.h>

#include "base/list.h"
#include "base/map.h"

#define JSL_LEDGER_KEY_LEN 32 /* bytes of a key's hash */

enum jsl_resource {
	/* These have a bound for each key. */
	JSL_RESOURCE_CONNECTIONS, /* with an open request */
	JSL_RESOURCE_UPLOADS,  /* bytes of bodies as announced; of a stream's buffers */
	JSL_RESOURCE_REQUESTS, /* bytes that wait for a reply of the leader */
	JSL_RESOURCE_ANSWERS,  /* bytes that clients have yet to read */
	JSL_RESOURCE_CALLS,    /* the part of CONNECTIONS that calls have */
	JSL_RESOURCE_NESTED_CALLS, /* calls by functions, beside CALLS and CONNECTIONS */
	JSL_RESOURCE_SERVICE_CONNECTIONS, /* which carry them, busy or idle */
	JSL_RESOURCE_CALL_UPLOADS,	  /* that of UPLOADS, until the call ends */
	JSL_RESOURCE_CALL_ANSWERS,	  /* that of ANSWERS */
	JSL_RESOURCE_STREAMS,	/* connections with an open stream, beside CONNECTIONS */
	JSL_RESOURCE_DOWNLOADS, /* stored files that are being sent */
	JSL_RESOURCES_BOUNDED,
	/* These are taken back. */
	JSL_RESOURCE_SPARE = JSL_RESOURCES_BOUNDED, /* all other open connections */
	JSL_RESOURCE_LINGERING,			    /* half-closed connections */
	JSL_RESOURCE_CACHE,			    /* bytes */
	JSL_RESOURCE_IDEMPOTENCY,		    /* bytes */
	/* This has a bound too, but a client at the bound is slowed and never refused. */
	JSL_RESOURCE_WINDOWS, /* bytes that streams may buffer beyond the smallest window
			       */
	JSL_RESOURCES
};

/** The account of a key exists while it has a charge. */
struct jsl_account {
	struct jsl_ledger *ledger;
	struct jsl_list list;
	struct jsl_map_node by_key;
	bool is_key;
	uint8_t key[JSL_LEDGER_KEY_LEN];
	size_t n_charges;
	uint64_t held[JSL_RESOURCES];
	struct jsl_list charges[JSL_RESOURCES]; /* with an amount, the oldest first */
	uint64_t quiet_until_us;		/* for the caller's log */
};

/** A part of the object that holds a resource. All zero: it holds nothing. */
struct jsl_charge {
	struct jsl_list list;
	struct jsl_account *account;
	enum jsl_resource resource;
	uint64_t amount;
};

struct jsl_ledger {
	uint64_t capacity[JSL_RESOURCES]; /* set by the owner of each resource */
	uint64_t total[JSL_RESOURCES];
	struct jsl_account strangers, admins;
	struct jsl_list accounts; /* all */
	struct jsl_map by_key;
};

void jsl_ledger_init(struct jsl_ledger *l);

/** All charges must have been released. */
void jsl_ledger_deinit(struct jsl_ledger *l);

/** The account of @key, or NULL without memory. The caller must charge it at once. */
struct jsl_account *jsl_ledger_account(struct jsl_ledger *l,
				       const uint8_t key[JSL_LEDGER_KEY_LEN]);

/** The part of @resource that no key can take from the administrators. */
uint64_t jsl_ledger_reserve(const struct jsl_ledger *l, enum jsl_resource resource);

/** The oldest charge of the largest holder of @resource, or NULL if nobody holds any. */
struct jsl_charge *jsl_ledger_victim(struct jsl_ledger *l, enum jsl_resource resource);

/** The most of @resource that @a may hold now, or UINT64_MAX. */
uint64_t jsl_account_bound(const struct jsl_account *a, enum jsl_resource resource);

/** The oldest charge of @a for @resource, or NULL. */
struct jsl_charge *jsl_account_oldest(const struct jsl_account *a,
				      enum jsl_resource resource);

/**
 * Make room for @amount of a resource that is taken back. @evict must release the charge
 * that it gets. It gets those of @a, unless another client holds more than @a would.
 *
 * Another charge must keep @a meanwhile. Returns false if @amount does not fit even so.
 */
bool jsl_account_make_room(struct jsl_account *a, enum jsl_resource resource,
			   uint64_t amount,
			   void (*evict)(void *arg, struct jsl_charge *c), void *arg);

/**
 * Make @c the newest charge of @a, in place of what it held. This checks no bound. An
 * @amount of 0 only keeps the account.
 */
void jsl_charge_set(struct jsl_charge *c, struct jsl_account *a,
		    enum jsl_resource resource, uint64_t amount);

/** Make @c, which has an amount, the newest charge of its account. */
void jsl_charge_touch(struct jsl_charge *c);

/** Give back what @c holds, if anything. This may free its account. */
void jsl_charge_release(struct jsl_charge *c);

#endif
