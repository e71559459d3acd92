/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * GET /health: the list of daemon/problems.h as JSON. The gateway needs no leader, so it
 * also answers while the cluster is down. The problems of functions are a separate list
 * of warnings, which never affects the status (W18).
 */

#include "config.h"

#include "app/gateway/admin/health.h"
#include "app/gateway/render/json.h"
#include "app/store/model/problems.h"
#include "base/util.h"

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

	jsl_json_append(arg,
			json_pack("{s:s,s:o,s:s,s:s}", "code", jsl_problem_str(p->code),
				  "node", id_or_null(p->node), "status", status, "detail",
				  p->detail));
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
	const struct jsl_health_facts *facts = jsl_health_look(x->gateway->health);
	enum jsl_health_status status;
	json_t *o, *problems;

	if (facts == NULL) {
		jsl_reader_refuse(r, 503, "out of memory");
		return;
	}
	problems = json_array();
	status = jsl_problems_list(facts, add_problem, &problems).status;
	o = json_pack("{s:s}", "status", jsl_health_status_str(status));
	jsl_json_set(&o, "leader", id_or_null(facts->leader));
	jsl_json_set(&o, "voters", voters(facts));
	jsl_json_set(&o, "problems", problems);
	jsl_json_set(&o, "files",
		     facts->leader != 0 ? files(&facts->files) : json_null());
	add_warnings(&o, jsl_store_client_problems(x->gateway->store_client));
	jsl_exchange_respond_as(x, status == JSL_HEALTH_DOWN ? 503 : 200, JSL_HTTP_JSON,
				o);
}
