/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * GET /about. The gateway knows its configuration, the nodes and the voters. The leader
 * adds the queue, the store and the usage of the key; without a leader these are null.
 */

#include "config.h"

#include "app/functions/model/placement.h"
#include "app/gateway/admin/about.h"
#include "app/gateway/cluster/worker_jdks.h"
#include "app/gateway/core/auth.h"
#include "app/gateway/render/fields.h"
#include "app/gateway/render/store.h"
#include "app/store/model/limits.h"
#include "base/cleanup.h"

static json_t *unfit(const struct jsl_node_info *info, const Store__About *about)
{
	for (size_t i = 0; about != NULL && i < about->n_unfit; i++)
		if (about->unfit[i]->node == info->id && about->unfit[i]->why[0] != '\0')
			return jsl_json_text(about->unfit[i]->why);
	return jsl_placement_is_broken(info)
		       ? json_string("the log of the node has the reason")
		       : json_null();
}

static json_t *nodes(const struct jsl_node_info *infos, size_t n,
		     const Store__About *about)
{
	json_t *array = json_array();

	for (size_t i = 0; i < n; i++) {
		json_t *o = jsl_json_node(&infos[i]);

		jsl_json_set(&o, "slots", json_integer(infos[i].slots));
		jsl_json_set(&o, "unfit", unfit(&infos[i], about));
		jsl_json_append(&array, o);
	}
	return array;
}

/* Keys may not read GET /health, but must be able to tell that a voter is down. */
static json_t *voters(const struct jsl_gateway *g)
{
	uint64_t ids[JSL_ELECTION_VOTERS_MAX];
	size_t n = jsl_gateway__voters(g, ids);
	json_t *array = json_array();

	for (size_t i = 0; i < n; i++)
		jsl_json_append(&array, jsl_json_integer(ids[i]));
	return array;
}

static json_t *queue(const Store__About *about)
{
	json_t *o = json_object();

	jsl_json_set(&o, "waiting", jsl_json_integer(about->waiting));
	jsl_json_set(&o, "running", jsl_json_integer(about->running));
	jsl_json_set(&o, "slots", jsl_json_integer(about->slots));
	return o;
}

static json_t *store(const Store__About *about)
{
	json_t *o = json_object();

	jsl_json_set(&o, "jobs", jsl_json_integer(about->jobs));
	jsl_json_set(&o, "bytes", jsl_json_integer(about->bytes));
	jsl_json_set(&o, "max_bytes", jsl_json_integer(about->max_bytes));
	jsl_json_set(&o, "keep_ms", jsl_json_integer(about->keep_ms));
	return o;
}

static json_t *own_key(struct jsl_exchange *x, const Store__RpcReply *reply)
{
	const Store__ApiKey *key = jsl_auth_key(x->gateway, x->req);

	if (reply->n_keys > 0)
		return jsl_render_key(reply->keys[0]->key, reply->keys[0]);
	return key != NULL ? jsl_render_key(key, NULL) : json_null();
}

static json_t *limits_within(const struct jsl_application_limits *limits,
			     const Store__ApiKey *key)
{
	const Store__Limits none = STORE__LIMITS__INIT;
	Store__Limits l = jsl_limits_with(&none, limits);

	l = jsl_limits_resolve(NULL, NULL, &l, key != NULL ? key->limits : NULL);
	return jsl_fields_json(jsl_fields_limits, &l.base);
}

/* What the applications of the client get; null if it can have none. */
static json_t *applications(const struct jsl_exchange *x)
{
	const struct jsl_application_conf *conf = &x->gateway->applications;
	const Store__ApiKey *key = jsl_auth_key(x->gateway, x->req);

	if (!conf->enabled || (key != NULL && !key->hosting))
		return json_null();
	return json_pack("{s:o,s:o,s:b}", "defaults", limits_within(&conf->defaults, key),
			 "limits", limits_within(&conf->maxima, key), "native",
			 conf->allow_native);
}

static void show(struct jsl_exchange *x, const Store__RpcReply *reply)
{
	struct jsl_gateway *g = x->gateway;
	struct jsl_election_leader leader = g->cluster.leader(g->cluster.arg);
	Store__Limits bounds = jsl_auth_limits(g, x->req);
	const Store__About *about = reply->about;
	size_t n;
	jsl_autofree struct jsl_node_info *infos =
		jsl_gateway_cluster_members(&g->cluster, &n);
	json_t *o;

	if (infos == NULL) {
		jsl_exchange_respond(x, 503, NULL);
		return;
	}
	o = json_object();
	jsl_json_set(&o, "version", json_string(PACKAGE_VERSION));
	jsl_json_set(&o, "jdks", jsl_worker_jdks_json(infos, n));
	jsl_json_set(&o, "jars", json_incref(g->jars));
	jsl_json_set(&o, "limits", jsl_fields_json(jsl_fields_limits, &bounds.base));
	jsl_json_set(&o, "applications", applications(x));
	jsl_json_set(&o, "body_bytes",
		     jsl_json_integer(g->body_max < JSL_EXCHANGE_BODY_MAX
					      ? g->body_max
					      : JSL_EXCHANGE_BODY_MAX));
	jsl_json_set(&o, "key", own_key(x, reply));
	jsl_json_set(&o, "queue", about != NULL ? queue(about) : json_null());
	jsl_json_set(&o, "store", about != NULL ? store(about) : json_null());
	jsl_json_set(&o, "leader",
		     leader.epoch != 0 ? jsl_json_integer(leader.id) : json_null());
	jsl_json_set(&o, "nodes", nodes(infos, n, about));
	jsl_json_set(&o, "voters", voters(g));
	jsl_json_set(&o, "epoch", jsl_json_integer(leader.epoch));
	jsl_exchange_respond(x, 200, o);
}

static void on_refused(struct jsl_exchange *x, const Store__RpcReply *reply)
{
	if (reply->code == STORE__CODE__NO_KEY)
		jsl_exchange_refuse(x, reply);
	else
		show(x, reply);
}

void jsl_api_about(struct jsl_exchange *x, struct jsl_reader *r)
{
	static const Store__RpcReply nothing = STORE__RPC_REPLY__INIT;
	Store__RpcRequest q = STORE__RPC_REQUEST__INIT;

	(void)r;
	q.kind = STORE__RPC_REQUEST__KIND__ABOUT;
	x->on_refusal = on_refused;
	if (jsl_store_client_has_leader(x->gateway->store_client))
		jsl_exchange_rpc(x, &q, 0, show);
	else
		show(x, &nothing);
}
