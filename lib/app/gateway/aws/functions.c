/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * GetFunction, GetFunctionConfiguration, ListFunctions and ListVersionsByFunction of
 * Lambda's API. The newest version appears twice: as $LATEST, and with its number. A
 * stored function is ready, so AWS's waiters end at once.
 */

#include "config.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "app/functions/records.h"
#include "app/gateway/aws/functions.h"
#include "app/gateway/aws/service.h"
#include "app/gateway/cluster/worker_jdks.h"
#include "app/gateway/core/auth.h"
#include "app/gateway/functions/named_function.h"
#include "app/gateway/render/store.h"
#include "app/store/model/limits.h"
#include "base/cleanup.h"

#define PAGE_MAX 50 /* entries, as in Lambda */

/* A version under one of its qualifiers. */
struct entry {
	struct jsl_aws_name as;
	bool is_qualified; /* its ARN */
	const Store__FunctionView *view;
};

static struct entry entry_of(const Store__FunctionView *view, uint64_t version,
			     bool is_qualified)
{
	struct entry e = {{.qualifier.version = version}, is_qualified, view};

	snprintf(e.as.name, sizeof(e.as.name), "%s", view->version->name);
	return e;
}

/* ---- configurations ---- */

/* Lambda writes the zone as an offset. */
static json_t *time_json(uint64_t ms)
{
	json_auto_t *utc = jsl_render_time(ms);

	if (!json_is_string(utc))
		return json_incref(utc);
	return json_sprintf("%.*s+0000", (int)json_string_length(utc) - 1,
			    json_string_value(utc));
}

static void set_runtime(json_t **o, const json_t *jdks, const char *name)
{
	size_t i = name != NULL ? jsl_worker_jdks_find(jdks, "name", name) : 0;
	unsigned long feature =
		strtoul(jsl_worker_jdks_field(jdks, i, "version"), NULL, 10);

	if (feature > 0)
		jsl_json_set(o, "Runtime", json_sprintf("java%lu", feature));
}

/* The fields that only the owner and administrators get. */
static void set_private(json_t **o, const struct jsl_gateway *g, const json_t *jdks,
			const Store__FunctionView *view)
{
	const Store__Endpoint *e = view->endpoint;
	Store__Limits limits = jsl_limits_of_endpoint(e, &g->ceiling, &g->applications);

	set_runtime(o, jdks, e->jdk);
	if (view->handler != NULL)
		jsl_json_set(o, "Handler", jsl_json_text(view->handler));
	jsl_json_set(o, "Timeout", json_integer((limits.wall_ms + 999LL) / 1000));
	jsl_json_set(o, "MemorySize", json_integer(limits.memory_mb));
	if (view->has_code_bytes)
		jsl_json_set(o, "CodeSize", jsl_json_integer(view->code_bytes));
	if (view->has_archive)
		jsl_json_set(o, "CodeSha256",
			     jsl_json_base64((struct jsl_bytes){view->archive.data,
								view->archive.len}));
}

static json_t *configuration(const struct jsl_exchange *x, const json_t *jdks,
			     const struct entry *e)
{
	const Store__ApiKey *key = jsl_auth_key(x->gateway, x->req);
	const Store__Version *v = e->view->version;
	char text[JSL_DECIMAL_MAX];
	const char *version = jsl_aws_qualifier(e->as.qualifier.version, text);
	const char *alias = jsl_qualifier_alias(&e->as.qualifier);
	const char *qualifier = alias != NULL ? alias : version;
	json_t *o = json_pack(
		"{s:s,s:o,s:s,s:o,s:o,s:s,s:s,s:s}", "FunctionName", e->as.name,
		"FunctionArn",
		json_sprintf(JSL_AWS_ARN "%s%s%s", e->as.name, e->is_qualified ? ":" : "",
			     e->is_qualified ? qualifier : ""),
		"Version", version, "RevisionId", json_sprintf("%" PRIu64, v->version),
		"LastModified", time_json(v->created), "PackageType", "Zip", "State",
		"Active", "LastUpdateStatus", "Successful");

	if (e->view->endpoint != NULL &&
	    (jsl_http_key(x->req) == NULL || (key != NULL && key->number == v->owner)))
		set_private(&o, x->gateway, jdks, e->view);
	return o;
}

/* ---- one function ---- */

/* For an alias, the ARN has the alias and Version the number. */
static json_t *named_configuration(const struct jsl_exchange *x,
				   const Store__RpcReply *reply)
{
	json_auto_t *jdks = jsl_worker_jdks_list(&x->gateway->cluster);
	const Store__FunctionView *view = jsl_named_function_view(x, reply);
	bool is_qualified = !jsl_qualifier_is_newest(&x->qualifier);
	struct entry e =
		entry_of(view, is_qualified ? view->version->version : 0, is_qualified);

	strcpy(e.as.qualifier.alias, x->qualifier.alias);
	return configuration(x, jdks, &e);
}

static void show_configuration(struct jsl_exchange *x, const Store__RpcReply *reply)
{
	jsl_exchange_respond(x, 200, named_configuration(x, reply));
}

static void show_function(struct jsl_exchange *x, const Store__RpcReply *reply)
{
	jsl_exchange_respond(
		x, 200,
		json_pack("{s:o}", "Configuration", named_configuration(x, reply)));
}

/* Asks the store for the function @name, unless there is a @refusal. */
static void get(struct jsl_exchange *x, struct jsl_reader *r,
		const struct jsl_http_pass *refusal, const struct jsl_aws_name *name,
		jsl_exchange_fn fn)
{
	if (refusal != NULL) {
		jsl_reader_refuse(r, refusal->status, "%s", refusal->detail);
		return;
	}
	jsl_aws_set_function(x, name->name, &name->qualifier);
	jsl_named_function_fetch(x, fn);
}

void jsl_api_aws_function(struct jsl_exchange *x, struct jsl_reader *r)
{
	struct jsl_aws_name name;

	jsl_aws_set_id(x);
	get(x, r, jsl_aws_read_name(x->req, &name), &name, show_function);
}

void jsl_api_aws_configuration(struct jsl_exchange *x, struct jsl_reader *r)
{
	struct jsl_aws_name name;

	jsl_aws_set_id(x);
	get(x, r, jsl_aws_read_name(x->req, &name), &name, show_configuration);
}

/* ---- lists ---- */

/* A marker names the last entry of a page, so it stays valid while functions change. */
static bool is_marker(const char *text)
{
	struct jsl_aws_name name;

	return jsl_aws_name_parse(text, NULL, &name) == NULL &&
	       jsl_qualifier_alias(&name.qualifier) == NULL;
}

static bool is_all(const char *text)
{
	return strcmp(text, "ALL") == 0;
}

/* ListVersionsByFunction lacks the first two. */
static const struct jsl_field parameters[] = {
	{"MasterRegion", .kind = JSL_FIELD_TEXT, .member = "master_region",
	 .is_ok = jsl_fields_is_name, .rule = "a region or ALL"},
	{"FunctionVersion", .kind = JSL_FIELD_TEXT, .member = "function_version",
	 .is_ok = is_all, .rule = "ALL"},
	{"Marker", .kind = JSL_FIELD_TEXT, .member = "marker", .is_ok = is_marker,
	 .rule = "the NextMarker of an earlier answer"},
	{"MaxItems", .kind = JSL_FIELD_NUMBER, .member = "max_items", .min = 1,
	 .max = 10000},
	{0},
};

static bool read_parameters(struct jsl_exchange *x, struct jsl_reader *r,
			    const struct jsl_field *fields)
{
	Functions__AwsParameters asked = FUNCTIONS__AWS_PARAMETERS__INIT;

	return jsl_reader_query(r, fields, &asked.base, jsl_http_query(x->req)) &&
	       jsl_exchange_keep_parameters(x, r, &asked.base);
}

/* By name; $LATEST comes before the numbers. */
static int compare_names(const struct jsl_aws_name *a, const struct jsl_aws_name *b)
{
	uint64_t x = a->qualifier.version, y = b->qualifier.version;
	int r = strcmp(a->name, b->name);

	return r != 0 ? r : (x > y) - (x < y);
}

static int compare_entries(const void *a, const void *b)
{
	return compare_names(&((const struct entry *)a)->as,
			     &((const struct entry *)b)->as);
}

/* Writes up to two entries for each view, in their order. Returns their number. */
static size_t list_entries(const Store__RpcReply *reply, bool all, struct entry *ret)
{
	size_t n = 0;

	for (size_t i = 0; i < reply->n_functions; i++) {
		const Store__FunctionView *view = reply->functions[i];

		if (n == 0 || strcmp(ret[n - 1].as.name, view->version->name) != 0)
			ret[n++] = entry_of(view, 0, all);
		if (all)
			ret[n++] = entry_of(view, view->version->version, true);
	}
	qsort(ret, n, sizeof(*ret), compare_entries);
	return n;
}

static json_t *page_json(const struct jsl_exchange *x, const char *field,
			 const struct entry *entries, size_t n)
{
	const Functions__AwsParameters *asked = jsl_exchange_parameters(x);
	json_auto_t *jdks = jsl_worker_jdks_list(&x->gateway->cluster);
	json_t *array = json_array(), *o;
	struct jsl_aws_name after = {0};
	char text[JSL_DECIMAL_MAX];
	size_t i = 0, end;

	if (asked->marker != NULL)
		(void)jsl_aws_name_parse(asked->marker, NULL, &after);
	while (i < n && compare_names(&entries[i].as, &after) <= 0)
		i++;
	end = jsl_min(n, i + jsl_min(asked->max_items, PAGE_MAX));
	for (; i < end; i++)
		jsl_json_append(&array, configuration(x, jdks, &entries[i]));
	o = json_pack("{s:o}", field, array);
	if (end < n)
		jsl_json_set(&o, "NextMarker",
			     json_sprintf("%s:%s", entries[end - 1].as.name,
					  jsl_aws_qualifier(
						  entries[end - 1].as.qualifier.version,
						  text)));
	return o;
}

static void show_page(struct jsl_exchange *x, const Store__RpcReply *reply,
		      const char *field, bool all)
{
	jsl_autofree struct entry *entries =
		calloc(2 * reply->n_functions + 1, sizeof(*entries));

	if (entries == NULL)
		jsl_exchange_unavailable(x, "out of memory");
	else
		jsl_exchange_respond(
			x, 200,
			page_json(x, field, entries, list_entries(reply, all, entries)));
}

/* A leader of 0.2 ignores all_versions, and sends no endpoints. */
static void show_functions(struct jsl_exchange *x, const Store__RpcReply *reply)
{
	const Functions__AwsParameters *asked = jsl_exchange_parameters(x);
	bool all = asked->function_version != NULL;

	if (asked->master_region != NULL) /* it selects replicas for Lambda@Edge */
		jsl_exchange_respond(x, 200, json_pack("{s:[]}", "Functions"));
	else if (all && reply->n_functions > 0 && reply->functions[0]->endpoint == NULL)
		jsl_exchange_problem(
			x, 501, "too_old",
			"the leader runs 0.2, which cannot list all versions");
	else
		show_page(x, reply, "Functions", all);
}

void jsl_api_aws_functions(struct jsl_exchange *x, struct jsl_reader *r)
{
	Store__RpcRequest q = STORE__RPC_REQUEST__INIT;
	const Functions__AwsParameters *asked;

	jsl_aws_set_id(x);
	if (!read_parameters(x, r, parameters))
		return;
	asked = jsl_exchange_parameters(x);
	q.kind = JSL_STORE_RPC(FUNCTIONS);
	JSL_STORE_SET(&q, all_versions, asked->function_version != NULL);
	jsl_exchange_rpc(x, &q, 0, show_functions);
}

static void show_versions(struct jsl_exchange *x, const Store__RpcReply *reply)
{
	show_page(x, reply, "Versions", true);
}

void jsl_api_aws_versions(struct jsl_exchange *x, struct jsl_reader *r)
{
	struct jsl_aws_name name;

	jsl_aws_set_id(x);
	if (read_parameters(x, r, parameters + 2))
		get(x, r, jsl_aws_name_parse(x->name, NULL, &name), &name, show_versions);
}
