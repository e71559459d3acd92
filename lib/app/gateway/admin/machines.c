/* SPDX-License-Identifier: BSD-2-Clause */
/* The routes for machines; see machines.h. */

#include "config.h"

#include <errno.h>
#include <inttypes.h>
#include <string.h>

#include <openssl/rand.h>

#include "app/daemon/invitation.h"
#include "app/gateway/admin/machines.h"
#include "app/gateway/core/audit.h"
#include "app/gateway/render/machine.h"
#include "base/cleanup.h"
#include "base/format.h"

#define ID_DIGITS 8 /* of an invitation */

const struct jsl_field jsl_fields_remove_machine[] = {
	{"lost", .kind = JSL_FIELD_BOOL, .member = "accept_loss"},
	{0},
};

/* An invitation leads to the cluster's secret, so an open gateway must not give one. */
static bool is_permitted(struct jsl_exchange *x, struct jsl_reader *r)
{
	return (x->gateway->change_voters && jsl_http_token(x->req) != 0) ||
	       jsl_reader_refuse(
		       r, 403,
		       "this gateway changes no machines: its section in jsl.conf "
		       "needs a token-file and change-voters = yes, which "
		       "jsl-setup --invite sets");
}

static void fetch(struct jsl_exchange *x, jsl_exchange_fn fn)
{
	Store__RpcRequest q = STORE__RPC_REQUEST__INIT;

	q.kind = JSL_STORE_RPC(MACHINES);
	jsl_exchange_rpc(x, &q, 0, fn);
}

/* ---- machines ---- */

static json_t *render_all(struct jsl_exchange *x, const Store__RpcReply *reply)
{
	size_t n = 0;
	jsl_autofree struct jsl_node_info *infos =
		jsl_gateway_cluster_members(&x->gateway->cluster, &n);

	return infos != NULL ? jsl_render_machines(reply, infos, n) : NULL;
}

static void show_machines(struct jsl_exchange *x, const Store__RpcReply *reply)
{
	jsl_exchange_respond(x, 200,
			     json_pack("{s:o,s:b}", "machines", render_all(x, reply),
				       "changes_voters", reply->changes_voters));
}

void jsl_api_machines(struct jsl_exchange *x, struct jsl_reader *r)
{
	(void)r;
	fetch(x, show_machines);
}

static void show_change(struct jsl_exchange *x, const Store__RpcReply *reply)
{
	json_auto_t *machines = render_all(x, reply);

	jsl_exchange_respond(x, 202, json_incref(json_array_get(machines, 0)));
}

static void change(struct jsl_exchange *x, struct jsl_reader *r, Store__RpcRequest q,
		   Store__RpcRequest__Kind kind)
{
	errno = 0;
	q.kind = kind;
	JSL_STORE_SET(&q, worker, strtoull(x->name, NULL, 10));
	if (errno != 0 || q.worker == 0 || q.worker == UINT64_MAX ||
	    x->name[strspn(x->name, "0123456789")] != '\0')
		jsl_reader_refuse(r, 400,
				  "a machine is named by the ID of its peer, as in 2");
	else if (is_permitted(x, r))
		jsl_audit_rpc(x, &q, show_change);
}

void jsl_api_drain_machine(struct jsl_exchange *x, struct jsl_reader *r)
{
	change(x, r, (Store__RpcRequest)STORE__RPC_REQUEST__INIT,
	       JSL_STORE_RPC(DRAIN_MACHINE));
}

void jsl_api_resume_machine(struct jsl_exchange *x, struct jsl_reader *r)
{
	change(x, r, (Store__RpcRequest)STORE__RPC_REQUEST__INIT,
	       JSL_STORE_RPC(RESUME_MACHINE));
}

void jsl_api_remove_machine(struct jsl_exchange *x, struct jsl_reader *r)
{
	Store__RpcRequest q = STORE__RPC_REQUEST__INIT;

	if (jsl_reader_query(r, jsl_fields_remove_machine, &q.base,
			     jsl_http_query(x->req)))
		change(x, r, q, JSL_STORE_RPC(REMOVE_MACHINE));
}

/* ---- invitations ---- */

static void show_invitations(struct jsl_exchange *x, const Store__RpcReply *reply)
{
	json_t *array = json_array();

	for (size_t i = 0; i < reply->n_invitations; i++)
		jsl_json_append(&array, jsl_render_invitation(reply->invitations[i]));
	jsl_exchange_respond(x, 200, json_pack("{s:o}", "invitations", array));
}

void jsl_api_invitations(struct jsl_exchange *x, struct jsl_reader *r)
{
	(void)r;
	fetch(x, show_invitations);
}

static void show_token(struct jsl_exchange *x, const Store__RpcReply *reply)
{
	const Store__Invitation *stored = reply->invitations[0];
	struct jsl_invitation i = {.id = stored->id,
				   .expires_s = (uint32_t)(stored->expires / 1000)};
	const char *address = reply->machines[0]->report->address;
	json_t *o = jsl_render_invitation(stored);
	char token[JSL_INVITATION_TOKEN_MAX];

	(void)jsl_addr_parse(&i.host, address);
	memcpy(i.key, stored->key.data, sizeof(i.key));
	jsl_invitation_format(&i, token);
	jsl_json_set(&o, "address", jsl_json_text(address));
	jsl_json_set(&o, "token", json_string(token));
	jsl_exchange_respond(x, 201, o);
}

/* The audit log names the invitation like the segment of a path. */
static void send_invitation(struct jsl_exchange *x, Store__RpcRequest__Kind kind,
			    struct jsl_invitation *i, jsl_exchange_fn fn)
{
	Store__Invitation invitation = STORE__INVITATION__INIT;
	Store__RpcRequest q = STORE__RPC_REQUEST__INIT;
	char *name = jsl_format("%08" PRIx32, i->id);

	if (name == NULL) {
		jsl_exchange_unavailable(x, "out of memory");
		return;
	}
	free(x->name);
	x->name = name;
	invitation.id = i->id;
	invitation.key = (ProtobufCBinaryData){sizeof(i->key), i->key};
	q.kind = kind;
	q.invitation = &invitation;
	JSL_STORE_SET(&q, worker, x->gateway->machine);
	jsl_audit_rpc(x, &q, fn);
}

void jsl_api_invite(struct jsl_exchange *x, struct jsl_reader *r)
{
	struct jsl_invitation i;

	if (RAND_bytes((uint8_t *)&i, sizeof(i)) != 1)
		jsl_reader_refuse(r, 503, "the gateway has no random numbers");
	else if (is_permitted(x, r))
		send_invitation(x, JSL_STORE_RPC(INVITE), &i, show_token);
}

void jsl_api_revoke_invitation(struct jsl_exchange *x, struct jsl_reader *r)
{
	struct jsl_invitation i = {.id = (uint32_t)strtoul(x->name, NULL, 16)};

	if (strlen(x->name) != ID_DIGITS ||
	    strspn(x->name, "0123456789abcdef") != ID_DIGITS)
		jsl_reader_refuse(
			r, 400,
			"an invitation is named by its ID of 8 hexadecimal digits, "
			"and not by its token");
	else if (is_permitted(x, r))
		send_invitation(x, JSL_STORE_RPC(REVOKE_INVITATION), &i,
				jsl_exchange_no_content);
}

/* ---- the probe ---- */

/* It needs no credential, so it gives no reason. */
void jsl_api_ready(void *arg, struct jsl_http_req *req)
{
	struct jsl_gateway *g = arg;
	bool is_ready = !jsl_machine_is_leaving(jsl_gateway__machine(g)) &&
			g->monitoring.check_gateway(g, JSL_READY_FOR_FUNCTIONS) == NULL;

	jsl_http_set(req, "Cache-Control", "no-store");
	jsl_http_reply_text(req, is_ready ? 200 : 503, is_ready ? "ready" : "not ready");
}
