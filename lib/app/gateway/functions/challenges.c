/* SPDX-License-Identifier: BSD-2-Clause */
/* Passes an ACME challenge to the other entries; see challenges.h. */

#include "config.h"

#include <string.h>

#include "app/gateway/cluster/fanout.h"
#include "app/gateway/functions/challenge_fetch.h"
#include "app/gateway/functions/challenges.h"
#include "app/gateway/invoke/guesses.h"
#include "app/http/proxy.h"
#include "app/store/model/domains.h"
#include "app/store/model/features.h"
#include "base/cleanup.h"
#include "base/clock.h"
#include "base/format.h"
#include "base/util.h"

#define TIMEOUT_MS (JSL_CHALLENGE_FETCH_MS + 1000)

/* One client cannot use up the shared rate, and so cannot lock the authority out. */
#define CLIENT_BURST 50
#define CLIENT_US    UINT64_C(200000) /* for each further request */
#define SHARED_BURST 200
#define SHARED_US    UINT64_C(10000)

/* ---- the rate limit ---- */

/* Clients with the same hash share a budget. A proxy may omit @client. */
static uint64_t *budget_of(struct jsl_gateway *g, const char *client)
{
	jsl_autofree char *text = NULL;
	struct jsl_addr addr = {0};
	struct jsl_key key;

	if (client != NULL)
		text = strchr(client, ':') != NULL ? jsl_format("[%s]:0", client)
						   : jsl_format("%s:0", client);
	if (text != NULL)
		(void)jsl_addr_parse(&addr, text);
	key = jsl_guesses_client(addr);
	return &g->challenges.clients_us[(key.hi ^ key.lo) % JSL_GATEWAY__BUDGETS];
}

static bool is_spent(uint64_t refilled_us, uint64_t now_us, uint64_t burst,
		     uint64_t each_us)
{
	return refilled_us > now_us + (burst - 1) * each_us;
}

static bool admit(struct jsl_gateway *g, const char *client)
{
	uint64_t *own_us = budget_of(g, client), *shared_us = &g->challenges.shared_us;
	uint64_t now_us = jsl_now_us();

	if (is_spent(*own_us, now_us, CLIENT_BURST, CLIENT_US) ||
	    is_spent(*shared_us, now_us, SHARED_BURST, SHARED_US))
		return false;
	*own_us = jsl_max(*own_us, now_us) + CLIENT_US;
	*shared_us = jsl_max(*shared_us, now_us) + SHARED_US;
	return true;
}

static void refuse_rate(struct jsl_exchange *x)
{
	jsl_exchange_problem(x, 429, "too_many_challenges",
			     "too many ACME challenges have arrived; try again later");
}

/* ---- the other entries ---- */

static void cancel(struct jsl_exchange *x, void *context)
{
	struct jsl_fanout **fanout = context;

	(void)x;
	if (*fanout != NULL)
		jsl_fanout_cancel(*fanout);
}

static const struct jsl_context_type fanout_context = {
	.size = sizeof(struct jsl_fanout *),
	.cleanup = cancel,
};

/* The first hit ends the exchange, so an entry that hangs delays no certificate. */
static void on_reply(void *arg, uint64_t gateway, struct jsl_blob *reply)
{
	struct jsl_exchange *x = arg;
	jsl_autofree char *text = NULL;

	(void)gateway;
	if (!jsl_challenge_is_thumbprint(jsl_blob_data(reply), jsl_blob_len(reply)))
		return;
	text = jsl_format("%s.%.*s", x->name, JSL_CHALLENGE_THUMBPRINT_LEN,
			  (const char *)jsl_blob_data(reply));
	if (text == NULL)
		return;
	jsl_http_reply(x->req, 200, JSL_HTTP_TEXT, text, strlen(text));
	jsl_exchange_free(x);
}

static void on_end(void *arg, size_t missing)
{
	struct jsl_exchange *x = arg;
	struct jsl_fanout **fanout = jsl_exchange_context(x, &fanout_context);

	(void)missing;
	*fanout = NULL;
	jsl_exchange_problem(x, 404, "not_found", "no other entry has this challenge");
}

static void ask_entries(struct jsl_exchange *x, const char *host)
{
	struct jsl_fanout **fanout = jsl_exchange_attach(x, &fanout_context);
	jsl_autounref struct jsl_blob *request = jsl_challenge_request(host, x->name);
	const struct jsl_fanout_opts opts = {
		.base = x->gateway->base,
		.cluster = &x->gateway->cluster,
		.request = request,
		.timeout_ms = TIMEOUT_MS,
		.each = on_reply,
		.done = on_end,
		.arg = x,
		.feature = JSL_FEATURE_CHALLENGES,
	};

	if (fanout == NULL || request == NULL || jsl_fanout_start(&opts, fanout) < 0)
		jsl_exchange_unavailable(x, "out of memory");
}

/* A request that the proxy merely forwards has X-Forwarded-For, as on port 443. */
void jsl_api_challenge(struct jsl_exchange *x, struct jsl_reader *r)
{
	const char *host = jsl_http_header(x->req, "JSL-Domain");

	if (!jsl_http_is_from_proxy(x->req) || !jsl_http_is_local(x->req) ||
	    jsl_http_is_forwarded(x->req))
		jsl_reader_refuse(
			r, 403,
			"only a reverse proxy on this machine may use this route; "
			"add 127.0.0.1 to trusted-proxies in the gateway's "
			"section of jsl.conf");
	else if (host == NULL || !jsl_domain_is_host(host))
		jsl_reader_refuse(r, 400,
				  "JSL-Domain must be a full host name in lower case");
	else if (!jsl_challenge_is_token(x->name))
		jsl_reader_refuse(r, 400,
				  "the token must be 22 to 128 characters of base64url");
	else if (jsl_http_header(x->req, JSL_CHALLENGE_RELAYED) != NULL)
		jsl_exchange_problem(x, 404, "not_found",
				     "a challenge is passed on only once");
	else if (!admit(x->gateway, jsl_http_header(x->req, "JSL-Client")))
		refuse_rate(x);
	else
		ask_entries(x, host);
}
