/* SPDX-License-Identifier: BSD-2-Clause */
/* The admission of applications; see applications.h. */

#include <inttypes.h>
#include <string.h>

#include "app/store/api/applications.h"
#include "app/store/api/merges.h"
#include "app/store/api/owners.h"
#include "app/store/api/validation.h"
#include "app/store/leader/grants.h"
#include "app/store/leader/store_int.h"
#include "app/store/model/features.h"
#include "app/store/model/fields.h"
#include "app/store/model/limits.h"
#include "app/store/model/sizes.h"
#include "app/store/state/endpoint.h"
#include "spec/jvm_options.h"

/* ---- combinations of fields ---- */

/* Explains why the fields of @r contradict each other, or returns NULL. */
static const char *find_conflict(const Store__Request *r)
{
	bool has_class_path = r->class_path != NULL && r->class_path->n_of > 0;

	if (r->port != 0 && !r->server)
		return "port: only a server has a port; add server (--server), or remove "
		       "port (--port)";
	if (r->main_jar != NULL && has_class_path)
		return "main_jar (--main-jar) cannot be given together with class_path "
		       "(--class-path); add the jar to the class path, and name its "
		       "class "
		       "with main (--main)";
	if ((r->main_jar != NULL || has_class_path) && !r->has_archive)
		return "main_jar (--main-jar) and class_path (--class-path) name paths "
		       "inside "
		       "an archive; deploy a directory or a zip instead of sources";
	if (r->extract && !r->has_archive)
		return "extract: only a Spring Boot jar can be extracted; deploy the jar "
		       "instead of sources, or remove extract (--extract)";
	if (r->extract && (r->main_jar != NULL || has_class_path))
		return "extract (--extract) cannot be given together with main_jar "
		       "(--main-jar) or class_path (--class-path); deploy the Spring "
		       "Boot "
		       "jar by itself, or remove extract";
	if (has_class_path && r->background && r->main == NULL)
		return "class_path: a background service also needs the class to start; "
		       "add main (--main)";
	if (has_class_path && r->server && r->main == NULL)
		return "class_path: a server also needs the class to start; add main "
		       "(--main)";
	return NULL;
}

static bool has_file(const Store__Files *files, const char *name, size_t len)
{
	for (size_t i = 0; files != NULL && i < files->n_of; i++)
		if (strncmp(files->of[i]->name, name, len) == 0 &&
		    files->of[i]->name[len] == '\0')
			return true;
	return false;
}

/* Only a worker can look for an agent inside an archive. */
static bool lacks_agent(const Store__Request *r, const char *option)
{
	size_t len = 0;
	const char *path = jsl_jvm_option_agent(option, &len);

	return path != NULL && !r->has_archive && !has_file(r->files, path, len) &&
	       !has_file(r->jars, path, len);
}

static void check_options(struct jsl_store *s, struct jsl_store_waiter *w,
			  const Store__Request *r)
{
	const char *collector = NULL;

	for (size_t i = 0; i < r->jvm_options->n_of && !w->replied; i++) {
		const char *option = r->jvm_options->of[i];
		bool is_collector = jsl_jvm_option_is_collector(option);

		if (lacks_agent(r, option))
			jsl_store__refuse(
				s, w, STORE__CODE__BAD_REQUEST,
				"jvm_options: '%.100s' names no file of the function; "
				"add the agent to files (--file)",
				option);
		else if (is_collector && collector != NULL &&
			 strcmp(collector, option) != 0)
			jsl_store__refuse(
				s, w, STORE__CODE__BAD_REQUEST,
				"jvm_options: %s and %s select two garbage collectors; "
				"remove one (--jvm-option)",
				collector, option);
		else if (is_collector)
			collector = option;
	}
}

static bool check_fields(struct jsl_store *s, struct jsl_store_waiter *w,
			 const Store__Request *r)
{
	const char *conflict = find_conflict(r);

	if (jsl_plan_has_tests(r))
		jsl_store__refuse(
			s, w, STORE__CODE__BAD_REQUEST,
			"%s cannot be given together with cases, support, checker or "
			"junit, because tasks run in the program profile",
			jsl_plan_application_field(r));
	else if (conflict != NULL)
		jsl_store__refuse(s, w, STORE__CODE__BAD_REQUEST, "%s", conflict);
	else if (r->jvm_options != NULL)
		check_options(s, w, r);
	return !w->replied;
}

/* ---- the cluster ---- */

/* While there is no worker at all, a request waits, as all jobs do. */
static bool lacks_worker(const struct jsl_store *s, uint64_t needs)
{
	return !s->opts.io->has_worker(s->opts.arg, needs) &&
	       s->opts.io->has_worker(s->opts.arg, 0);
}

static bool check_cluster(struct jsl_store *s, struct jsl_store_waiter *w,
			  const Store__Request *r, const struct jsl_state_owner *owner)
{
	const Store__Limits none = STORE__LIMITS__INIT;
	Store__Limits limits =
		jsl_limits_resolve(NULL, r->limits, &none, owner->key->limits);
	uint64_t needs = jsl_plan_application_needs(r, &limits);
	const char *field = jsl_plan_application_field(r);

	if (!s->opts.applications.enabled)
		jsl_store__refuse(
			s, w, STORE__CODE__FORBIDDEN,
			"%s needs the application profile, which is turned off; an "
			"operator can set functions.applications in jsl.conf",
			field);
	else if (lacks_worker(s, JSL_FEATURE_APPLICATIONS))
		jsl_store__refuse(s, w, STORE__CODE__UPGRADING,
				  "%s needs a worker of 0.4 with functions.applications; "
				  "upgrade the peers",
				  field);
	else if (r->extract &&
		 lacks_worker(s, JSL_FEATURE_APPLICATIONS | JSL_FEATURE_EXTRACT))
		jsl_store__refuse(s, w, STORE__CODE__UPGRADING,
				  "extract needs a worker of 0.6; upgrade the peers");
	else if (lacks_worker(s, needs & ~JSL_FEATURE_SIZES))
		jsl_store__refuse(
			s, w, STORE__CODE__FORBIDDEN,
			"native: no worker allows it. To allow it, add to jsl.conf on "
			"all peers: functions { allow-native = yes }");
	else if (lacks_worker(s, needs))
		jsl_store__refuse(
			s, w, STORE__CODE__BAD_REQUEST,
			"no worker has %" PRIu32
			" MB for the heap and the temporary disk of "
			"one instance; lower limits.memory_mb (--memory-mb) or "
			"limits.disk_mb (--disk-mb), or ask an operator to raise "
			"functions.memory-mb in jsl.conf",
			jsl_sizes_mb(needs));
	return !w->replied;
}

/* ---- requests ---- */

static bool check_server_fields(struct jsl_store *s, struct jsl_store_waiter *w,
				const Store__Request *r)
{
	if (r->health_path != NULL && !r->server)
		jsl_store__refuse(
			s, w, STORE__CODE__BAD_REQUEST,
			"health_path: only a server has a health path; add server "
			"(--server), or remove health_path (--health-path %s)",
			r->health_path);
	else if (r->has_health_port && !jsl_plan_has_health_path(r))
		jsl_store__refuse(
			s, w, STORE__CODE__BAD_REQUEST,
			"health_port: there is no path to check on port %" PRIu32
			"; add health_path (--health-path), or remove "
			"health_port (--health-port)",
			r->health_port);
	else if (r->loopback_clients && !r->server)
		jsl_store__refuse(
			s, w, STORE__CODE__BAD_REQUEST,
			"loopback_clients: only a server has this field; add server "
			"(--server), or remove loopback_clients (--loopback-clients)");
	return !w->replied;
}

/* Explains why @r cannot be a background service, or returns NULL. */
static const char *find_background_conflict(const Store__Request *r,
					    const Store__Settings *settings)
{
	if (r->hibernate)
		return "a background service is never idle; remove hibernate "
		       "(--hibernate)";
	if (settings->schedule != NULL && settings->schedule[0] != '\0')
		return "a background service runs all the time, so it cannot have a "
		       "schedule; remove the schedule, or background (--background)";
	if (r->has_event)
		return "only a handler has an event; remove event (--event)";
	if (jsl_plan_has_tests(r))
		return "a task cannot be a background service; remove background "
		       "(--background)";
	return NULL;
}

bool jsl_store__check_background(struct jsl_store *s, struct jsl_store_waiter *w,
				 const Store__Request *r, const Store__Settings *settings)
{
	const char *conflict;

	if (!r->background)
		return true;
	conflict = find_background_conflict(r, settings);
	if (conflict != NULL)
		jsl_store__refuse(s, w, STORE__CODE__BAD_REQUEST, "%s", conflict);
	else if (lacks_worker(s, JSL_FEATURE_BACKGROUND))
		jsl_store__refuse(s, w, STORE__CODE__UPGRADING,
				  "background needs a worker of 0.5; upgrade the peers");
	return !w->replied;
}

bool jsl_store__check_application(struct jsl_store *s, struct jsl_store_waiter *w,
				  const Store__Request *r,
				  const struct jsl_state_owner *owner)
{
	const char *field = jsl_plan_application_field(r);

	if (!check_server_fields(s, w, r))
		return false;
	if ((jsl_fields_features(r) & JSL_FEATURE_PRODUCTS) != 0 &&
	    lacks_worker(s, JSL_FEATURE_PRODUCTS)) {
		jsl_store__refuse(s, w, STORE__CODE__UPGRADING,
				  "health_port and plain_env need a worker of 0.5; "
				  "upgrade the peers");
		return false;
	}
	if (lacks_worker(s, jsl_plan_network_needs(r->network))) {
		jsl_store__refuse(
			s, w, STORE__CODE__UPGRADING,
			"* in network needs a worker of 0.6; upgrade the peers");
		return false;
	}
	return field == NULL || (jsl_store__require_hosting(s, w, owner, field) &&
				 check_fields(s, w, r) && check_cluster(s, w, r, owner));
}

bool jsl_store__profile_deployment(struct jsl_store *s, struct jsl_store_waiter *w,
				   struct jsl_plan *plan,
				   const struct jsl_state_version *base,
				   const struct jsl_state_owner **ret_owner)
{
	Store__Limits limits = jsl_plan_limits(plan, NULL);
	const struct jsl_state_owner *owner = w->caller;
	Store__Request r = plan->request;
	bool may_store;

	r.limits = &limits;
	if (!jsl_store__keeps_code(w, &r, base))
		plan->format = s->state.format;
	if (w->rpc->name != NULL && (owner = jsl_store__future_owner(s, w, &r)) == NULL)
		return false;
	*ret_owner = owner;
	may_store = jsl_state_may_read(w->caller, owner) &&
		    (base == NULL || jsl_state_may_read(w->caller, base->owner));
	if (may_store || !JSL_RULE(S39_DEPLOY)) {
		plan->application = jsl_endpoint_is_application(owner, &r);
		return jsl_store__check_application(s, w, &r, owner);
	}
	if (jsl_plan_application_field(&r) != NULL)
		jsl_store__refuse_change(s, w);
	return !w->replied;
}

bool jsl_store__check_profile(struct jsl_store *s, struct jsl_store_waiter *w,
			      const struct jsl_plan *plan,
			      const struct jsl_state_version *v)
{
	const char *missing = jsl_grant_missing(plan, v);

	if (jsl_store__check_application(s, w, v->request, v->owner) && missing != NULL)
		jsl_store__refuse(
			s, w, STORE__CODE__BAD_REQUEST,
			"the function %s has %s, which only its own code gets; send the "
			"job without code, or deploy that code as a function",
			v->meta->name, missing);
	return !w->replied;
}
