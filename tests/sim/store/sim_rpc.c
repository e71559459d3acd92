/* SPDX-License-Identifier: BSD-2-Clause */
/* RPCs as a gateway sends them; see sim.h. */

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "sim.h"

#define ALL(array) ((ProtobufCBinaryData){sizeof(array), array})

bool sim_take_line(struct sim_line *l)
{
	struct sim_node *g = l->gateway;

	if (g != NULL && g->cluster != NULL && g->life == l->life)
		return false;
	g = &sim.nodes[sim_between(PEERS, NODES - 1)];
	*l = (struct sim_line){g->cluster != NULL && g->paused_until < sim.now ? g : NULL,
			       g->life};
	return l->gateway != NULL;
}

ProtobufCBinaryData sim_text(const char *text)
{
	return (ProtobufCBinaryData){strlen(text), (uint8_t *)text};
}

struct sim_draft *sim_draft(Store__RpcRequest__Kind kind, const char *key)
{
	static struct sim_draft d;

	d = (struct sim_draft){.rpc = STORE__RPC_REQUEST__INIT,
			       .request = STORE__REQUEST__INIT,
			       .ceiling = STORE__LIMITS__INIT,
			       .limits = STORE__LIMITS__INIT,
			       .source = STORE__FILE__INIT,
			       .sources = STORE__FILES__INIT,
			       .cases = STORE__CASES__INIT,
			       .env = STORE__VARIABLES__INIT,
			       .key = STORE__API_KEY__INIT,
			       .cursor = STORE__CURSOR__INIT};
	for (size_t i = 0; i < JSL_STORE_ID_RANDOM_LEN; i++)
		d.id[i] = (uint8_t)sim_between(0, 255);
	d.rpc.kind = kind;
	JSL_STORE_SET(&d.rpc, id, ALL(d.id));
	d.ceiling.wall_ms = 60000;
	d.ceiling.output_kb = 1024;
	d.rpc.ceiling = &d.ceiling;
	d.rpc.cursor = &d.cursor;
	d.request.limits = &d.limits;
	if (key != NULL) {
		snprintf((char *)d.hash, sizeof(d.hash), "%s", key);
		JSL_STORE_SET(&d.rpc, api_key_hash, ALL(d.hash));
	}
	return &d;
}

struct sim_draft *sim_draft_job(const char *key, const char *source, const char *input)
{
	struct sim_draft *d = sim_draft(KIND(SUBMIT), key);

	if (input != NULL)
		JSL_STORE_SET(&d->request, input, sim_text(input));
	if (source == NULL)
		return d;
	d->source.name = (char *)"";
	d->source.text = sim_text(source);
	d->source_list = &d->source;
	d->sources.of = &d->source_list;
	d->sources.n_of = 1;
	d->request.sources = &d->sources;
	return d;
}

struct sim_draft *sim_draft_handler(const char *key, const char *name)
{
	struct sim_draft *d = sim_draft_job(key, SIM_HANDLER, NULL);

	d->rpc.kind = KIND(DEPLOY);
	d->rpc.name = (char *)name;
	d->request.handler = (char *)"Handler";
	return d;
}

struct sim_draft *sim_draft_release(const char *key, const char *name, const char *source)
{
	struct sim_draft *d = sim_draft_job(key, source, NULL);

	d->rpc.kind = KIND(RELEASE);
	d->rpc.name = (char *)name;
	d->request.limits = NULL;
	if (source != NULL)
		d->request.handler = (char *)"Handler";
	else
		JSL_STORE_SET(&d->rpc, merge, true);
	return d;
}

struct sim_draft *sim_draft_rollback(const char *key, const char *name, uint64_t version)
{
	struct sim_draft *d = sim_draft(KIND(ROLLBACK), key);

	d->rpc.name = (char *)name;
	JSL_STORE_SET(&d->rpc, version, version);
	return d;
}

struct sim_draft *sim_draft_alias(const char *key, const char *name, const char *alias,
				  uint64_t version)
{
	struct sim_draft *d =
		sim_draft(version != 0 ? KIND(PUT_ALIAS) : KIND(DELETE_ALIAS), key);

	d->rpc.name = (char *)name;
	d->rpc.alias = (char *)alias;
	JSL_STORE_SET(&d->rpc, version, version);
	return d;
}

struct sim_draft *sim_draft_task(const char *key, const char *name, size_t n)
{
	struct sim_draft *d = sim_draft(KIND(DEPLOY), key);

	d->rpc.name = (char *)name;
	JSL_STORE_SET(&d->request, is_private, true);
	for (size_t i = 0; i < n; i++)
		sim_add_case(d, "1 1 " SIM_UNTRACKED, SIM_UNTRACKED);
	return d;
}

struct sim_draft *sim_draft_inverse_task(const char *key, const char *name, size_t n)
{
	struct sim_draft *d = sim_draft_task(key, name, 0);

	for (size_t i = 0; i < n; i++)
		sim_add_case(d, "1 1 " SIM_UNTRACKED, "");
	return d;
}

struct sim_draft *sim_draft_transfer(const char *name, const char *owner)
{
	struct sim_draft *d = sim_draft(KIND(DEPLOY), NULL);

	d->rpc.name = (char *)name;
	d->request.owner = (char *)owner;
	d->request.limits = NULL;
	return d;
}

struct sim_draft *sim_draft_key(const char *name)
{
	struct sim_draft *d = sim_draft(KIND(PUT_KEY), NULL);

	snprintf((char *)d->secret, sizeof(d->secret), "%s", name);
	d->key.name = (char *)name;
	JSL_STORE_SET(&d->key, hash, ALL(d->secret));
	d->rpc.key = &d->key;
	return d;
}

void sim_add_case(struct sim_draft *d, const char *input, const char *expected)
{
	Store__Case *c = &d->each[d->cases.n_of];

	store__case__init(c);
	JSL_STORE_SET(c, input, sim_text(input));
	if (expected != NULL)
		JSL_STORE_SET(c, expected, sim_text(expected));
	d->case_list[d->cases.n_of++] = c;
	d->cases.of = d->case_list;
	d->request.cases = &d->cases;
}

void sim_add_variable(struct sim_draft *d, const char *name, const char *value)
{
	Store__Variable *v = &d->variables[d->env.n_of];

	store__variable__init(v);
	v->name = (char *)name;
	v->value = (char *)value;
	d->variable_list[d->env.n_of++] = v;
	d->env.of = d->variable_list;
	d->request.env = &d->env;
}

struct sim_draft *sim_with_option(struct sim_draft *d)
{
	static char *texts[] = {(char *)"-Da=b"};
	static Store__Texts options = STORE__TEXTS__INIT;

	options.of = texts;
	options.n_of = 1;
	d->request.jvm_options = &options;
	if (d->request.handler == NULL)
		d->request.main = (char *)SIM_NEEDS_OPTION;
	return d;
}

struct sim_draft *sim_with_domains(struct sim_draft *d, const char *first,
				   const char *second)
{
	store__texts__init(&d->domains);
	d->domains.of = d->domain_list;
	if (first != NULL)
		d->domain_list[d->domains.n_of++] = (char *)first;
	if (second != NULL)
		d->domain_list[d->domains.n_of++] = (char *)second;
	if (d->rpc.key != NULL)
		d->key.domains = &d->domains;
	else
		d->request.domains = &d->domains;
	return d;
}

void sim_set_idempotency(struct sim_draft *d, uint64_t number)
{
	memcpy(d->secret, &number, sizeof(number));
	JSL_STORE_SET(&d->rpc, idempotency, ALL(d->secret));
}

struct jsl_store_rpc *sim_send(struct sim_node *gateway, struct sim_draft *d,
			       uint64_t wait_us, jsl_store_reply_fn fn, void *arg)
{
	jsl_autounref struct jsl_blob *request = jsl_store_pack(&d->request.base);
	struct jsl_store_rpc *q;

	JSL_STORE_SET(&d->rpc, request, jsl_store_bytes(request));
	q = jsl_store_client_send(gateway->store_client, sim_time(gateway).now_us,
				  &d->rpc, wait_us, fn, arg);
	sim_arm(gateway);
	return q;
}

static void keep(void *arg, const Store__RpcReply *reply)
{
	jsl_autounref struct jsl_blob *packed = jsl_store_pack(&reply->base);

	*(void **)arg =
		jsl_store_unpack(&store__rpc_reply__descriptor, jsl_store_bytes(packed));
}

const Store__RpcReply *sim_await(struct sim_draft *d, uint64_t wait_us)
{
	static void *reply;

	sim_send(&sim.nodes[PEERS], d, wait_us, keep, &reply);
	jsl_store_release(reply);
	reply = NULL;
	for (uint64_t until = sim.now + wait_us + MS(600000); reply == NULL;) {
		if (sim.now > until || !sim_run_for(MS(1))) {
			printf("an RPC has no reply: %s\n", sim.failure);
			exit(EXIT_FAILURE);
		}
	}
	return reply;
}

const struct jsl_result *sim_result(const Store__Run *run)
{
	static struct jsl_result *result;

	jsl_result_free(result);
	if (jsl_result_decode(&result, run->result.data, run->result.len) < 0)
		abort();
	return result;
}
