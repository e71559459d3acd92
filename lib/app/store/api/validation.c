/* SPDX-License-Identifier: BSD-2-Clause */
/* Validates and authorizes requests; see validation.h. */

#include <inttypes.h>
#include <string.h>

#include "app/store/api/assignments.h"
#include "app/store/api/commands.h"
#include "app/store/api/merges.h"
#include "app/store/api/owners.h"
#include "app/store/api/validation.h"
#include "app/store/leader/named_files.h"
#include "app/store/leader/store_int.h"
#include "app/store/model/features.h"
#include "app/store/model/references.h"
#include "app/store/objects/aliases.h"
#include "app/store/state/assignment.h"
#include "app/store/state/endpoint.h"
#include "app/store/state/payload.h"

/* Refuses @w if there is no such function. */
static const struct jsl_state_version *find_function(struct jsl_store *s,
						     struct jsl_store_waiter *w,
						     const char *name, uint64_t version)
{
	const struct jsl_state_version *v = jsl_state_function(&s->state, name, version);

	if (v == NULL && version == 0)
		jsl_store__refuse(s, w, STORE__CODE__NOT_FOUND, "there is no function %s",
				  name);
	else if (v == NULL)
		jsl_store__refuse(s, w, STORE__CODE__NOT_FOUND,
				  "there is no function %s@%" PRIu64, name, version);
	return v;
}

const struct jsl_state_version *
jsl_store__find_version(struct jsl_store *s, struct jsl_store_waiter *w, const char *name,
			uint64_t version, const char *alias)
{
	const struct jsl_state_version *v;

	if (alias == NULL)
		return find_function(s, w, name, version);
	v = jsl_aliases_version(&s->state, name, alias);
	if (v == NULL && find_function(s, w, name, 0) != NULL)
		jsl_store__refuse(s, w, STORE__CODE__NOT_FOUND,
				  "the function %s has no alias %s", name, alias);
	return v;
}

/* ---- using a function ---- */

bool jsl_store__gets_answer_only(const struct jsl_store *s,
				 const struct jsl_store_waiter *w,
				 const struct jsl_state_version *v)
{
	return jsl_store_is_keyless(w->rpc) ||
	       (!jsl_state_may_read(w->caller, v->owner) &&
		jsl_state_is_private(&s->state, v) && !jsl_assignment_is(&s->state, v));
}

bool jsl_store__require_hosting(struct jsl_store *s, struct jsl_store_waiter *w,
				const struct jsl_state_owner *owner, const char *field)
{
	if (jsl_state_is_revoked(owner))
		jsl_store__refuse_orphan(s, w, owner);
	else if (!jsl_endpoint_has_hosting(owner))
		jsl_store__refuse(s, w, STORE__CODE__FORBIDDEN,
				  "%s needs the field hosting of the key %s, which an "
				  "administrator can set",
				  field, owner->key->name);
	return !w->replied;
}

static void refuse_non_owner(struct jsl_store *s, struct jsl_store_waiter *w,
			     const struct jsl_state_version *v)
{
	if (jsl_assignment_is(&s->state, v))
		jsl_store__refuse(s, w, STORE__CODE__FORBIDDEN,
				  "the task %s is closed, so this submission was not "
				  "accepted; only its owner can open it",
				  v->meta->name);
	else
		jsl_store__refuse(s, w, STORE__CODE__FORBIDDEN,
				  "only its owner may call the function %s",
				  v->meta->name);
}

/* W31: the gateway checks the password of a keyless caller, unless it is too old. */
static bool check_password(struct jsl_store *s, struct jsl_store_waiter *w,
			   const struct jsl_state_version *v)
{
	if (!jsl_endpoint_has_password(&s->state, v))
		return true;
	if (!jsl_state_may_read(w->caller, v->owner) ||
	    (jsl_store_is_keyless(w->rpc) && w->from->format < JSL_STORE_FORMAT_0_5))
		jsl_store__refuse(s, w, STORE__CODE__FORBIDDEN,
				  "the function %s has a password, so this request needs "
				  "the API key of its owner",
				  v->meta->name);
	return !w->replied;
}

/* True if the caller of @w may use @v with the request @own. Otherwise refuses @w. */
static bool may_use(struct jsl_store *s, struct jsl_store_waiter *w,
		    const Store__Request *own, const struct jsl_state_version *v)
{
	Store__Access access = jsl_endpoint_access(&s->state, v);
	const char *field = jsl_plan_owners_field(own);
	const char *intruder = jsl_plan_intruding_field(own, v->request);

	if (jsl_store_is_keyless(w->rpc) && access != STORE__ACCESS__ACCESS_PUBLIC &&
	    JSL_RULE(S24_PUBLIC))
		jsl_store__refuse(s, w, STORE__CODE__NO_KEY,
				  "the function %s is not public; send a key",
				  own->function);
	else if (access == STORE__ACCESS__ACCESS_OWNER &&
		 !jsl_state_may_read(w->caller, v->owner) && JSL_RULE(S24_OWNER))
		refuse_non_owner(s, w, v);
	else if (!check_password(s, w, v) || !jsl_store__check_student(s, w, own, v))
		return false;
	else if (field != NULL && jsl_store__gets_answer_only(s, w, v) &&
		 JSL_RULE(S25_FIELDS))
		jsl_store__refuse(
			s, w, STORE__CODE__FORBIDDEN,
			"%s: the function %s is private; other clients may give only "
			"stdin, stdin_file, label, priority, delay_ms, keep_ms, "
			"retries and limits.queue_wait_ms",
			field, own->function);
	else if (intruder != NULL && !jsl_state_may_read(w->caller, v->owner) &&
		 JSL_RULE(S27))
		jsl_store__refuse(s, w, STORE__CODE__FORBIDDEN,
				  "%s: only the owner of the function %s may give this "
				  "field beside its code",
				  intruder, own->function);
	return !w->replied;
}

/* The fields of a function must not reach a job, and need a kind that 0.2 refuses. A
 * caller without a key is charged to the owner of the function that its RPC names, and
 * must not name the files of that owner. */
static bool fits_its_rpc(const Store__RpcRequest *rpc, const Store__Request *own)
{
	if (jsl_store_is_keyless(rpc) &&
	    (own->function == NULL || strcmp(own->function, rpc->name) != 0 ||
	     jsl_references_exist(own)))
		return false;
	return !jsl_plan_has_function_fields(own) ||
	       jsl_rpc_type(rpc)->takes_function_fields;
}

/* S31: refuses @w if the retries of @plan could not count. */
static bool check_retries(struct jsl_store *s, struct jsl_store_waiter *w,
			  const struct jsl_plan *plan)
{
	if (plan->request.retries > 0 && plan->request.cases != NULL)
		jsl_store__refuse(
			s, w, STORE__CODE__BAD_REQUEST,
			"retries cannot be given together with cases, also those "
			"of a function; send each input as a job of its own");
	else if (plan->request.has_retries && JSL_RULE(S31_FORMAT) &&
		 !jsl_store__raise_format(s, JSL_STORE_FORMAT_0_3))
		jsl_store__refuse(s, w, STORE__CODE__UPGRADING,
				  "retries need the store's format of 0.3; upgrade and "
				  "start all voters");
	return !w->replied;
}

/* Refuses @w if @plan has a loopback that a later leader of 0.2 would drop, or that no
 * worker gives. Without any worker a job waits, as all jobs do. */
static bool check_loopback(struct jsl_store *s, struct jsl_store_waiter *w,
			   const struct jsl_plan *plan)
{
	if (!plan->request.loopback)
		return true;
	if (!jsl_store_is_call(w->rpc) &&
	    !jsl_store__raise_format(s, JSL_STORE_FORMAT_0_3))
		jsl_store__refuse(s, w, STORE__CODE__UPGRADING,
				  "loopback needs the store's format of 0.3; upgrade and "
				  "start all voters");
	else if (!s->opts.io->has_worker(s->opts.arg, JSL_FEATURE_LOOPBACK) &&
		 s->opts.io->has_worker(s->opts.arg, 0))
		jsl_store__refuse(s, w, STORE__CODE__FORBIDDEN,
				  "loopback: no worker allows it. To allow it, add to "
				  "jsl.conf on all peers: runner { loopback = yes }");
	return !w->replied;
}

static bool check_junit(struct jsl_store *s, struct jsl_store_waiter *w,
			const struct jsl_plan *plan)
{
	const char *field = jsl_plan_junit_conflict(&plan->request);

	if (field != NULL)
		jsl_store__refuse(
			s, w, STORE__CODE__BAD_REQUEST,
			"junit cannot be given together with %s, also that of a "
			"function: it runs all tests among the sources, and "
			"each test is a case",
			field);
	return !w->replied;
}

/* S17: refuses @w if a later leader of 0.2 could drop a field for grading of @plan. */
static bool check_grading(struct jsl_store *s, struct jsl_store_waiter *w,
			  const struct jsl_plan *plan)
{
	const char *field = jsl_plan_grading_field(&plan->request);

	if (field != NULL && !jsl_store__raise_format(s, JSL_STORE_FORMAT_0_3))
		jsl_store__refuse(s, w, STORE__CODE__UPGRADING,
				  "%s needs the store's format of 0.3; upgrade and "
				  "start all voters",
				  field);
	return !w->replied;
}

/* Refuses @w if @plan has support, and no compiler would see its code. */
static bool check_support(struct jsl_store *s, struct jsl_store_waiter *w,
			  const struct jsl_plan *plan)
{
	if (jsl_plan_has_support(&plan->request) && plan->request.has_archive)
		jsl_store__refuse(
			s, w, STORE__CODE__BAD_REQUEST,
			"support cannot be given together with an archive, also that "
			"of a function; send sources, and libraries as jars");
	return !w->replied;
}

/* S35: refuses @w if the checker of @plan, or a field of @own, would not count. */
static bool check_checker(struct jsl_store *s, struct jsl_store_waiter *w,
			  const Store__Request *own, const struct jsl_plan *plan)
{
	const char *field = jsl_plan_comparison_field(own);

	if (!jsl_plan_has_checker(&plan->request))
		return true;
	if (plan->request.cases == NULL)
		jsl_store__refuse(s, w, STORE__CODE__BAD_REQUEST,
				  "a checker needs cases, whose outputs it judges");
	else if (field != NULL)
		jsl_store__refuse(
			s, w, STORE__CODE__BAD_REQUEST,
			"%s cannot be given together with a checker, also that of "
			"a function: only the checker judges the outputs",
			field);
	return !w->replied;
}

/* S32: refuses @w if @own asks for a try, and is not a job for the tests of @v. */
static bool check_try(struct jsl_store *s, struct jsl_store_waiter *w,
		      const Store__Request *own, const struct jsl_state_version *v)
{
	if (!own->is_try)
		return true;
	if (w->rpc->kind != JSL_STORE_RPC(SUBMIT) || v == NULL)
		jsl_store__refuse(s, w, STORE__CODE__BAD_REQUEST,
				  "try: only a job that names a task as its function can "
				  "run the samples");
	else if (!jsl_plan_has_tests(v->request))
		jsl_store__refuse(s, w, STORE__CODE__BAD_REQUEST,
				  "try: the function %s has no test cases or tests, so "
				  "it has no samples",
				  own->function);
	else if (own->cases != NULL)
		jsl_store__refuse(
			s, w, STORE__CODE__BAD_REQUEST,
			"try: this runs the samples of %s, so omit your own test cases",
			own->function);
	return !w->replied;
}

/* Fills @ret_plan with @own and its function. Returns false if @w is refused. */
static bool complete(struct jsl_store *s, struct jsl_store_waiter *w,
		     const Store__Request *own, struct jsl_plan *ret_plan,
		     const struct jsl_state_version **ret_function)
{
	const struct jsl_state_version *v = NULL;

	if (jsl_store_is_merge(w->rpc)) {
		*ret_function = jsl_store__plan_merge(s, w, own, ret_plan);
		return *ret_function != NULL;
	}
	if (own->function != NULL &&
	    (v = jsl_store__find_version(s, w, own->function, own->version,
					 own->alias)) == NULL)
		return false;
	jsl_plan_init_in(ret_plan, &s->state, own, v);
	*ret_function = v;
	return true;
}

bool jsl_store__plan(struct jsl_store *s, struct jsl_store_waiter *w,
		     const Store__Request *own, struct jsl_plan *ret_plan,
		     const struct jsl_state_version **ret_function)
{
	const struct jsl_state_version *v = NULL;

	if (own != NULL && !complete(s, w, own, ret_plan, &v))
		return false;
	if (own == NULL || !jsl_plan_is_bounded(ret_plan) || !fits_its_rpc(w->rpc, own)) {
		jsl_store__refuse(s, w, STORE__CODE__BAD_REQUEST,
				  "the leader cannot read the request");
		return false;
	}
	if (!jsl_store__check_format(s, w, &own->base))
		return false;
	if ((v != NULL && own->function != NULL && !may_use(s, w, own, v)) ||
	    !jsl_store__has_files(s, w, own) || !check_retries(s, w, ret_plan) ||
	    !check_support(s, w, ret_plan) || !check_loopback(s, w, ret_plan) ||
	    !check_junit(s, w, ret_plan) || !check_checker(s, w, own, ret_plan) ||
	    !check_grading(s, w, ret_plan) || !check_try(s, w, own, v))
		return false;
	if (ret_plan->request.server &&
	    !jsl_store__require_hosting(
		    s, w, v != NULL && !own->server ? v->owner : w->caller, "server"))
		return false;
	*ret_function = v;
	/* A later leader of 0.2 would run a stored request without its assertions. */
	return !own->assertions || jsl_store_is_call(w->rpc) ||
	       jsl_store__require_format(s, w, JSL_STORE_FORMAT_0_3);
}
