/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * GET /health: the list of daemon/problems.h as JSON. The gateway needs no leader, so it
 * also answers while the cluster is down. The problems of functions are a separate list
 * of warnings, which affects the HTTP status only of a strict check (W18).
 */

#include "config.h"

#include <stdlib.h>
#include <string.h>

#include "app/gateway/admin/health.h"
#include "app/gateway/render/json.h"
#include "app/store/model/problems.h"
#include "base/util.h"

#define CLAIM_MAX_S 3600

struct query {
	bool is_strict, has_claim;
	uint32_t claim_s;
};

static bool read_parameter(struct jsl_reader *r, struct query *q, char *value)
{
	const char *name = strsep(&value, "=");

	if (strcmp(name, "strict") == 0) {
		q->is_strict = value != NULL && strcmp(value, "true") == 0;
		return q->is_strict || (value != NULL && strcmp(value, "false") == 0) ||
		       jsl_reader_refuse(r, 400, "strict must be true or false");
	}
	if (strcmp(name, "claim_s") != 0)
		return true; /* monitors may add their own parameters */
	if (value == NULL || *value == '\0' ||
	    value[strspn(value, "0123456789")] != '\0' ||
	    strtoul(value, NULL, 10) > CLAIM_MAX_S)
		return jsl_reader_refuse(r, 400, "claim_s must be a number from 0 to %d",
					 CLAIM_MAX_S);
	q->has_claim = true;
	q->claim_s = (uint32_t)strtoul(value, NULL, 10);
	return true;
}

static bool read_query(struct jsl_reader *r, struct query *q, const char *text)
{
	char *rest = jsl_reader_copy(r, (struct jsl_bytes){text, strlen(text)});

	while (rest != NULL)
		if (!read_parameter(r, q, strsep(&rest, "&")))
			return false;
	return r->status == 0;
}

/* A removed machine is about to be switched off, so it leaves the alerts to others. */
static const char *claim(struct jsl_gateway *g, uint32_t seconds)
{
	static const char *const names[] = {[JSL_SENDER_NONE] = "none",
					    [JSL_SENDER_THIS] = "this",
					    [JSL_SENDER_OTHER] = "other"};
	bool is_removed = jsl_machine_is_removed(jsl_gateway__machine(g));

	return names[jsl_health_claim(g->health, is_removed ? 0 : seconds)];
}

static json_t *id_or_null(uint64_t id)
{
	return id != 0 ? jsl_json_integer(id) : json_null();
}

static json_t *voters(const struct jsl_health_facts *facts)
{
	json_t *array = json_array();

	for (size_t i = 0; i < facts->n_voters; i++) {
		uint64_t id = facts->voters[i].id;
		const struct jsl_node_info *node = jsl_health_node(facts, id);
		const char *journal =
			node != NULL ? jsl_health_journal_str(node->journal) : NULL;

		jsl_json_append(&array,
				json_pack("{s:o,s:s,s:s?}", "id", jsl_json_integer(id),
					  "state", node != NULL ? "up" : "down",
					  "journal", journal));
	}
	return array;
}

static json_t *files(const struct jsl_files_health *h)
{
	char name[2 * JSL_FILES_HASH_LEN + 1];
	json_t *names = json_array();

	for (size_t i = 0; i < h->n_lost_names; i++) {
		jsl_hex(h->lost_names[i], JSL_FILES_HASH_LEN, name);
		jsl_json_append(&names, json_string(name));
	}
	return json_pack("{s:o,s:o,s:o,s:o}", "incomplete",
			 jsl_json_integer(h->incomplete), "endangered",
			 jsl_json_integer(h->endangered), "lost",
			 jsl_json_integer(h->lost), "lost_names", names);
}

static void add_problem(void *arg, const struct jsl_problem *p)
{
	const char *status = jsl_health_status_str(jsl_problem_status(p->code));

	jsl_json_append(arg, json_pack("{s:s,s:o,s:s*,s:s,s:s}", "code",
				       jsl_problem_str(p->code), "node",
				       id_or_null(p->node), "disk", p->disk, "status",
				       status, "detail", p->detail));
}

static void add_warnings(json_t **o, const Store__FunctionProblems *list)
{
	json_t *warnings = json_array();

	for (size_t i = 0; i < jsl_function_problems_count(list); i++) {
		const Store__FunctionProblem *p = list->of[i];

		jsl_json_append(&warnings,
				json_pack("{s:s,s:o,s:o}", "code",
					  jsl_function_problem_str(p->code), "function",
					  jsl_json_text(p->function), "detail",
					  jsl_json_text(p->message)));
	}
	jsl_json_set(o, "warnings", warnings);
	jsl_json_set(o, "warnings_omitted",
		     jsl_json_integer(jsl_function_problems_omitted(list)));
}

void jsl_api_health(struct jsl_exchange *x, struct jsl_reader *r)
{
	const Store__FunctionProblems *warnings;
	const struct jsl_health_facts *facts;
	enum jsl_health_status status;
	const char *sender;
	struct query q = {0};
	json_t *o, *problems;
	bool fails;

	if (!read_query(r, &q, jsl_http_query(x->req)))
		return;
	sender = q.has_claim ? claim(x->gateway, q.claim_s) : NULL;
	facts = jsl_health_look(x->gateway->health);
	if (facts == NULL) {
		jsl_reader_refuse(r, 503, "out of memory");
		return;
	}
	problems = json_array();
	status = jsl_problems_list(facts, add_problem, &problems).status;
	o = json_pack("{s:s,s:s*}", "status", jsl_health_status_str(status), "sender",
		      sender);
	jsl_json_set(&o, "leader", id_or_null(facts->leader));
	jsl_json_set(&o, "voters", voters(facts));
	jsl_json_set(&o, "problems", problems);
	jsl_json_set(&o, "files",
		     facts->leader != 0 ? files(&facts->files) : json_null());
	warnings = jsl_store_client_problems(x->gateway->store_client);
	add_warnings(&o, warnings);
	fails = q.is_strict ? status != JSL_HEALTH_OK ||
				      jsl_function_problems_count(warnings) > 0
			    : status == JSL_HEALTH_DOWN;
	jsl_exchange_respond_as(x, fails ? 503 : 200, JSL_HTTP_JSON, o);
}
