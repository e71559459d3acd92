/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Access to functions; see access.h. A call is judged after its head, so that a refusal
 * is quick, and again after its body, because the function may have changed.
 */

#include "config.h"

#include <assert.h>
#include <string.h>

#include "app/gateway/core/auth.h"
#include "app/gateway/invoke/access.h"
#include "app/gateway/invoke/access_log.h"
#include "app/gateway/invoke/hosts.h"
#include "app/gateway/invoke/notes.h"
#include "app/gateway/invoke/passwords.h"
#include "app/gateway/stats/refusals.h"
#include "app/http/proxy.h"
#include "app/http/service.h"
#include "base/clock.h"
#include "base/util.h"

static const struct jsl_http_pass bad_name = JSL_HTTP_REFUSAL(
	400, "bad_request",
	"the name of a function must be " JSL_FIELDS_NAME_RULE "; @VERSION may follow");
static const struct jsl_http_pass tunnel = JSL_HTTP_REFUSAL(
	400, "bad_request", "a function cannot be called with the method CONNECT");
static const struct jsl_http_pass no_key =
	JSL_HTTP_REFUSAL(401, "no_key",
			 "no public function has this name: send a valid key or token as "
			 "Authorization: Bearer");
static const struct jsl_http_pass invalid_key =
	JSL_HTTP_REFUSAL(401, "no_key", "the key is unknown or deleted");
static const struct jsl_http_pass foreign = JSL_HTTP_REFUSAL(
	403, "forbidden",
	"pages of other sites can call only public functions, unless the site is "
	"in the gateway's origins");
static const struct jsl_http_pass not_owner =
	JSL_HTTP_REFUSAL(403, "forbidden", "only the owner of this function may call it");
static const struct jsl_http_pass other_key = JSL_HTTP_REFUSAL(
	403, "forbidden",
	"this function has a password, so it accepts no API key but its owner's");
static const struct jsl_http_pass student = JSL_HTTP_REFUSAL(
	403, "forbidden",
	"this function is a private task, so only its owner may call it; send your "
	"solution with POST /jobs");
static const struct jsl_http_pass no_hosting = JSL_HTTP_REFUSAL(
	403, "forbidden",
	"the owner of the calling function needs an API key with hosting");
static const struct jsl_http_pass other_owner =
	JSL_HTTP_REFUSAL(403, "forbidden",
			 "the service has another owner than when the caller listed it; "
			 "if you trust that owner, list it again (update --service)");
static const struct jsl_http_pass not_found =
	JSL_HTTP_REFUSAL(404, "not_found", "there is no such function or version");
static const struct jsl_http_pass unknown_host = JSL_HTTP_REFUSAL(
	404, "not_found",
	"no function has this host name; add it to a function with --domain, or to "
	"origins in jsl.conf if it is a name of the gateway");
static const struct jsl_http_pass superseded = JSL_HTTP_REFUSAL(
	409, "volume_conflict",
	"a function with a volume runs only its newest version; call it without a "
	"version, or make this version the newest with jsl-client rollback");
static const struct jsl_http_pass no_port = JSL_HTTP_REFUSAL(
	400, "bad_request",
	"this function is a background service that takes no calls; if it serves "
	"HTTP, add server (--server)");
static const struct jsl_http_pass unchecked_key =
	JSL_HTTP_REFUSAL(503, "no_leader", "the key cannot be checked without a leader");
static const struct jsl_http_pass unchecked = JSL_HTTP_REFUSAL(
	503, "no_leader", "the function cannot be looked up without a leader");
static const struct jsl_http_pass removed = JSL_HTTP_REFUSAL(
	503, "unavailable",
	"this machine has been removed from its cluster; use another address");

/* ---- names ---- */

/* Clients escape the "@" in a path. */
static bool read_name(const struct jsl_http_req *req, struct jsl_access *a)
{
	struct jsl_bytes raw = jsl_http_raw_segment(req);
	const unsigned char *p = raw.data;
	size_t n = 0;

	for (size_t i = 0; i < raw.len; i++) {
		bool is_at = raw.len - i >= 3 && memcmp(p + i, "%40", 3) == 0;

		if (n == sizeof(a->name) - 1)
			return false;
		a->name[n++] = (char)(is_at ? '@' : p[i]);
		i += is_at ? 2 : 0;
	}
	a->name[n] = '\0';
	return jsl_fields_function(a->name, &a->qualifier);
}

const Store__Endpoint *jsl_access_find(const struct jsl_gateway *g, const char *name,
				       const struct jsl_qualifier *qualifier)
{
	const struct jsl_catalog *catalog = jsl_store_client_catalog(g->store_client);

	if (jsl_store_client_has_old_leader(g->store_client) ||
	    !jsl_catalog_is_valid(catalog, jsl_now_us()))
		return NULL;
	if (qualifier == NULL)
		return jsl_catalog_find(catalog, name, 0);
	return jsl_catalog_select(catalog, name, qualifier->version,
				  jsl_qualifier_alias(qualifier));
}

bool jsl_access_knows_functions(const struct jsl_gateway *g, uint64_t now_us)
{
	const struct jsl_catalog *catalog = jsl_store_client_catalog(g->store_client);

	return !jsl_store_client_has_old_leader(g->store_client) &&
	       jsl_catalog_age_us(catalog, now_us) / 1000 < g->leaderless_ms;
}

bool jsl_access_has_handler(const struct jsl_gateway *g, const char *name)
{
	const struct jsl_catalog *catalog = jsl_store_client_catalog(g->store_client);
	const Store__Endpoint *e = NULL;

	while ((e = jsl_catalog_next(catalog, e != NULL ? e->number : 0)) != NULL)
		if (jsl_endpoint_is_handler(e) &&
		    (name == NULL || strcmp(e->name, name) == 0))
			return true;
	return false;
}

/* ---- callers ---- */

/* True if the gateway knows every public function and every handler. */
static bool knows_all(const struct jsl_gateway *g)
{
	return jsl_store_client_has_old_leader(g->store_client) ||
	       jsl_catalog_is_complete(jsl_store_client_catalog(g->store_client),
				       jsl_now_us());
}

/* Without tokens, another site must not make the user's browser an administrator. */
static bool is_stranger(const struct jsl_http_req *req)
{
	enum jsl_http_credential credential = jsl_http_credential(req);

	return credential == JSL_HTTP_NO_CREDENTIAL ||
	       (credential == JSL_HTTP_NONE_NEEDED && jsl_http_is_foreign(req));
}

/* Each check returns the refusal, or NULL. */
static const struct jsl_http_pass *check_access(const struct jsl_access *a)
{
	if (a->endpoint != NULL && a->endpoint->access == STORE__ACCESS__ACCESS_OWNER &&
	    !a->is_owner)
		return &not_owner;
	if (a->endpoint != NULL && a->endpoint->of_assignment && !a->is_owner)
		return &student;
	if (a->endpoint != NULL && a->endpoint->has_password_hash && !a->is_owner)
		return &other_key;
	return NULL;
}

static const struct jsl_http_pass *check_version(const struct jsl_gateway *g,
						 const Store__Endpoint *e)
{
	const struct jsl_catalog *catalog = jsl_store_client_catalog(g->store_client);

	if (e != NULL && e->volume != NULL && jsl_catalog_find(catalog, e->name, 0) != e)
		return &superseded;
	if (e != NULL && e->background && !e->server)
		return &no_port;
	return NULL;
}

bool jsl_access_is_superseded(const struct jsl_access *a)
{
	return a->pass.detail == superseded.detail;
}

/* With an outdated catalog, even the owner's key might have been deleted. */
static const struct jsl_http_pass *check_key_of_public(const struct jsl_access *a)
{
	if (!a->endpoint->has_password_hash || a->is_owner)
		return NULL;
	return a->key->number == a->endpoint->owner ? &unchecked_key : &other_key;
}

static const struct jsl_http_pass *check_caller(const struct jsl_gateway *g,
						const struct jsl_http_req *req,
						const struct jsl_access *a)
{
	enum jsl_http_credential credential = jsl_http_credential(req);

	if (credential == JSL_HTTP_UNCHECKED_KEY)
		return &unchecked_key;
	if (jsl_http_key(req) != NULL && a->key == NULL)
		return &invalid_key;
	if (jsl_endpoint_is_public(a->endpoint))
		return a->key != NULL ? check_key_of_public(a) : NULL;
	if (credential == JSL_HTTP_NO_CREDENTIAL)
		return knows_all(g) ? &no_key : &unchecked;
	if (jsl_http_is_foreign(req))
		return knows_all(g) ? &foreign : &unchecked;
	if (a->endpoint == NULL && !jsl_store_client_has_old_leader(g->store_client))
		return knows_all(g) ? &not_found : &unchecked;
	return check_access(a);
}

/* A call without a credential counts for the owner of the function. */
static struct jsl_http_pass pass_of_stranger(const struct jsl_gateway *g,
					     const Store__Endpoint *e)
{
	const Store__ApiKey *owner = jsl_store_client_owner(g->store_client, e->owner);

	return (struct jsl_http_pass){
		.is_stranger = true,
		.sponsor = owner != NULL ? owner->hash.data : NULL,
		.calls_max = owner != NULL ? owner->calls : 0,
	};
}

/*
 * W1. A gateway without a leader does not learn of deleted API keys. When its catalog is
 * no longer valid, it therefore serves only public functions, and no key is their owner.
 */
static void look_up(const struct jsl_gateway *g, struct jsl_access *a)
{
	const struct jsl_catalog *catalog = jsl_store_client_catalog(g->store_client);
	uint64_t now_us = jsl_now_us();
	bool is_valid = jsl_catalog_is_valid(catalog, now_us);
	const Store__Endpoint *e =
		jsl_catalog_select(catalog, a->name, a->qualifier.version,
				   jsl_qualifier_alias(&a->qualifier));

	if (e == NULL || !jsl_access_knows_functions(g, now_us))
		return;
	if (is_valid || jsl_endpoint_is_public(e))
		a->endpoint = e;
	a->is_owner = is_valid && a->key != NULL && a->key->number == e->owner;
}

/* A gateway without tokens asks too, although each of its clients is an administrator. */
static bool needs_password(const struct jsl_http_req *req, const Store__Endpoint *e)
{
	return jsl_endpoint_is_public(e) && e->has_password_hash &&
	       jsl_http_key(req) == NULL && jsl_http_token(req) == 0;
}

/* @a has the name and the qualifier. */
static void judge(const struct jsl_gateway *g, const struct jsl_http_req *req,
		  struct jsl_access *a)
{
	bool stranger = is_stranger(req);
	const struct jsl_http_pass *refusal;

	look_up(g, a);
	if (jsl_http_key(req) == NULL)
		a->is_owner = !stranger;
	a->needs_password = needs_password(req, a->endpoint);
	if (a->needs_password &&
	    !jsl_passwords_check(g->passwords, req, a->endpoint, &a->pass))
		return;
	refusal = jsl_machine_is_removed(jsl_gateway__machine(g))
			  ? &removed
			  : check_caller(g, req, a);
	if (refusal == NULL)
		refusal = check_version(g, a->endpoint);
	if (refusal != NULL)
		a->pass = *refusal;
	else if (strcmp(jsl_http_method_name(req), "CONNECT") == 0)
		a->pass = tunnel;
	else if (stranger && a->endpoint != NULL)
		a->pass = pass_of_stranger(g, a->endpoint);
	else if (a->key != NULL)
		a->pass.calls_max = a->key->calls;
}

static void judge_host(const struct jsl_gateway *g, const struct jsl_http_req *req,
		       struct jsl_access *a)
{
	struct jsl_bytes host = jsl_http_raw_segment(req);

	if (jsl_hosts_resolve(g, host, a->name, &a->qualifier))
		judge(g, req, a);
	else if (jsl_hosts_reserved_by(g, host) != NULL)
		a->pass = not_found;
	else
		a->pass = knows_all(g) ? unknown_host : unchecked;
}

static const struct jsl_http_pass *check_ticket(const struct jsl_gateway *g,
						const struct jsl_access_ticket *ticket,
						const struct jsl_access *a)
{
	if (ticket->caller_owner != 0 && (a->key == NULL || !a->key->hosting))
		return knows_all(g) ? &no_hosting : &unchecked_key;
	if (a->endpoint == NULL)
		return knows_all(g) ? &not_found : &unchecked;
	if (a->endpoint->owner != ticket->target_owner)
		return &other_owner;
	return check_access(a);
}

static void judge_ticket(const struct jsl_gateway *g, const struct jsl_http_req *req,
			 const struct jsl_access_ticket *ticket, struct jsl_access *a)
{
	const struct jsl_http_pass *refusal;

	strcpy(a->name, ticket->target);
	a->qualifier = ticket->qualifier;
	a->caller = ticket->caller;
	a->key = jsl_store_client_owner(g->store_client, ticket->caller_owner);
	look_up(g, a);
	a->is_owner |= ticket->caller_owner == 0;
	refusal = check_ticket(g, ticket, a);
	if (refusal == NULL)
		refusal = check_version(g, a->endpoint);
	a->is_owner = false; /* the caller might pass a trace on to its own clients */
	if (refusal != NULL)
		a->pass = *refusal;
	else if (strcmp(jsl_http_method_name(req), "CONNECT") == 0)
		a->pass = tunnel;
	else if (a->key != NULL)
		a->pass = (struct jsl_http_pass){.sponsor = a->key->hash.data,
						 .calls_max = a->key->calls};
}

void jsl_access_judge(const struct jsl_gateway *g, const struct jsl_http_req *req,
		      struct jsl_access *ret_access)
{
	const struct jsl_access_ticket *ticket = jsl_http_service_context(req);

	*ret_access = (struct jsl_access){.key = jsl_auth_key(g, req)};
	if (ticket != NULL)
		judge_ticket(g, req, ticket, ret_access);
	else if (jsl_http_has_own_host(req))
		judge_host(g, req, ret_access);
	else if (read_name(req, ret_access))
		judge(g, req, ret_access);
	else
		ret_access->pass = bad_name;
}

void jsl_access_judge_name(const struct jsl_gateway *g, const struct jsl_http_req *req,
			   const char *name, const struct jsl_qualifier *qualifier,
			   struct jsl_access *ret_access)
{
	assert(strlen(name) < sizeof(ret_access->name));
	*ret_access =
		(struct jsl_access){.key = jsl_auth_key(g, req), .qualifier = *qualifier};
	strcpy(ret_access->name, name);
	judge(g, req, ret_access);
}

/* On a gateway without tokens, everybody is an administrator, but has no credential. */
bool jsl_access_is_local(const struct jsl_access *a, const struct jsl_http_req *req)
{
	bool has_credential = a->key != NULL || jsl_http_token(req) != 0;

	return a->endpoint->server &&
	       ((a->is_owner && has_credential) || jsl_http_is_local(req));
}

/* ---- gates ---- */

/* A request id in a refusal would reveal a function that is not public. */
static void observe(struct jsl_gateway *g, struct jsl_access *a)
{
	const Store__Endpoint *e = a->endpoint;

	if (e == NULL)
		e = jsl_access_find(g, a->name, NULL); /* the version may be unknown */
	if (e == NULL || !e->access_log)
		return;
	a->pass.observer = jsl_access_log_observer(g->access_log, e);
	if (a->pass.status == 0 || jsl_endpoint_is_public(e))
		jsl_exchange_new_request_id(g, a->pass.observer.request_id);
}

void jsl_access_admit(struct jsl_gateway *g, const struct jsl_http_req *req,
		      struct jsl_access *a)
{
	if (a->needs_password)
		jsl_passwords_attempt(g->passwords, req, a->endpoint, &a->pass);
	observe(g, a);
}

static bool is_charged_to_owner(const struct jsl_access *a)
{
	return a->pass.is_stranger ||
	       a->endpoint->owner == (a->key != NULL ? a->key->number : 0);
}

struct jsl_http_pass jsl_access_pass(const struct jsl_gateway *g,
				     const struct jsl_access *a)
{
	const struct jsl_catalog *catalog = jsl_store_client_catalog(g->store_client);
	const Store__Endpoint *e = a->endpoint;
	struct jsl_http_pass pass = a->pass;

	if (pass.status != 0 || e == NULL)
		return pass;
	pass.target = (struct jsl_http_target){
		.function = jsl_counts_id(&g->counts, e->owner, e->name).lo,
		.version = e->number,
		.has_siblings = is_charged_to_owner(a) &&
				jsl_catalog_owns_several(catalog, e->owner),
		.on_refused = jsl_refusals_on_shortage,
		.arg = g->refusals,
		.on_too_large = jsl_notes_on_too_large,
		.too_large_arg = g->notes,
	};
	return pass;
}

/* What raises the limit of a request body. */
static const char *body_setting(const struct jsl_gateway *g, const Store__Endpoint *e)
{
	if (e->max_body_mb >= g->max_body_mb)
		return "functions.max-body-mb in jsl.conf";
	if (e->max_body_mb > 0)
		return "the function's --max-body-mb";
	return "body-kb in gateway-limits or the function's --max-body-mb";
}

/* W21. The operator may have lowered the maximum since the deployment. */
static struct jsl_http_pass pass_with_streams(const struct jsl_gateway *g,
					      const struct jsl_access *a)
{
	const Store__Endpoint *e = a->endpoint;
	struct jsl_http_pass pass = jsl_access_pass(g, a);

	if (pass.status != 0 || !jsl_endpoint_is_handler(e))
		return pass;
	pass.streaming = (struct jsl_http_streaming){
		.body_max = (uint64_t)jsl_min(e->max_body_mb, g->max_body_mb) << 20,
		.body_setting = body_setting(g, e),
		.is_eager = e->stream,
		.websocket = e->server,
		.detaches = e->server,
		.idle_ms = e->stream_idle_ms,
	};
	if (pass.is_stranger)
		pass.streaming.streams_max = e->owner_streams;
	else if (a->key != NULL)
		pass.streaming.streams_max = a->key->streams;
	return pass;
}

bool jsl_access_gate(void *arg, const struct jsl_http_req *req,
		     struct jsl_http_pass *ret_pass)
{
	const struct jsl_route_binding *b = arg;
	struct jsl_access a;

	jsl_access_judge(b->gateway, req, &a);
	jsl_access_admit(b->gateway, req, &a);
	*ret_pass = pass_with_streams(b->gateway, &a);
	return true;
}

/* A refusal as a call would tell a stranger that the name is that of a handler. */
bool jsl_access_gate_post(void *arg, const struct jsl_http_req *req,
			  struct jsl_http_pass *ret_pass)
{
	const struct jsl_route_binding *b = arg;
	struct jsl_access a;
	bool is_call;

	jsl_access_judge(b->gateway, req, &a);
	jsl_access_admit(b->gateway, req, &a);
	if (a.needs_password)
		is_call = true;
	else if (is_stranger(req) || (jsl_http_key(req) != NULL && a.key == NULL))
		is_call = a.pass.status == 0 || jsl_access_is_superseded(&a);
	else
		is_call = jsl_endpoint_is_handler(a.endpoint);
	if (is_call)
		*ret_pass = pass_with_streams(b->gateway, &a);
	else
		ret_pass->observer = a.pass.observer;
	return is_call;
}
