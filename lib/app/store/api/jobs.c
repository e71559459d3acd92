/* SPDX-License-Identifier: BSD-2-Clause */
/* The RPCs about jobs and calls; see jobs.h. */

#include <jsl/instance.h>

#include "app/store/api/applications.h"
#include "app/store/api/assignments.h"
#include "app/store/api/functions.h"
#include "app/store/api/jobs.h"
#include "app/store/api/replies.h"
#include "app/store/api/validation.h"
#include "app/store/api/volume_rules.h"
#include "app/store/leader/capacity.h"
#include "app/store/leader/grants.h"
#include "app/store/leader/job_views.h"
#include "app/store/leader/live_output.h"
#include "app/store/leader/named_files.h"
#include "app/store/leader/redaction.h"
#include "app/store/leader/store_int.h"
#include "app/store/model/features.h"
#include "app/store/model/limits.h"
#include "app/store/model/references.h"
#include "app/store/model/results.h"
#include "app/store/objects/jobs.h"
#include "app/store/state/assignment.h"
#include "base/siphash.h"

#define NO_SUCH_JOB "there is no such job; it may have been deleted"

/* A new job or call. It points into itself. */
struct draft {
	struct jsl_plan plan;
	enum jsl_plan_mode mode;
	const struct jsl_state_version *function;
	const struct jsl_state_owner *owner; /* of the application, if the plan is one */
	struct jsl_settings settings;	     /* only for a trial */
	Store__Job job;
	Store__Limits limits;
	Store__Start start;
	Store__Run *runs[JSL_FIELD_CASES_MAX];
};

struct draft_run {
	Store__Run run;
	Store__Limits limits;
};

/* The key that bounds the limits. All students of an assignment get the same ones. */
static const Store__ApiKey *bounding_key(const struct jsl_store_waiter *w,
					 const struct draft *d)
{
	return d->job.has_teacher && JSL_RULE(S32_LIMITS) ? d->function->owner->key
							  : w->caller->key;
}

/* The limits of a run of the case @c, which may be NULL. */
static Store__Limits limits_of(const struct jsl_store *s,
			       const struct jsl_store_waiter *w, const struct draft *d,
			       const Store__Case *c)
{
	const Store__Limits *of_key = bounding_key(w, d)->limits;
	Store__Limits asked = jsl_plan_limits(&d->plan, c);
	Store__Limits limits = jsl_limits_resolve(&asked, NULL, w->rpc->ceiling, of_key);

	if (d->plan.application) { /* S39: the owner's key bounds it for all callers */
		Store__Limits bounds = jsl_limits_merge(of_key, NULL);

		bounds = jsl_limits_bounds(&bounds, d->owner->key->limits);
		jsl_limits_for_application(&limits, &s->opts.applications, &asked,
					   &bounds);
	}
	if (w->rpc->kind == JSL_STORE_RPC(TRY_HANDLER)) {
		/* These are the limits of an instance that starts. */
		limits.wall_ms = d->plan.request.start_ms;
		limits.cpu_ms = 0;
	}
	return limits;
}

/* Fixes all fields that depend on the configuration or on the clock. */
static void describe(const struct jsl_store *s, const struct jsl_store_waiter *w,
		     struct draft *d)
{
	const Store__Request *request = &d->plan.request;
	Store__Job *job = &d->job;

	job->limits = &d->limits;
	job->status = JSL_STORE_WAITING;
	job->label = request->label;
	job->priority = request->priority;
	job->created = s->time.wall_ms;
	job->ready_at = jsl_store__now(s);
	/* Store time is rounded down, and a delay must not end early. */
	if (request->delay_ms > 0)
		job->ready_at += (uint64_t)request->delay_ms + 1;
	job->keep_ms = request->has_keep_ms ? request->keep_ms : s->opts.keep_ms;
	job->with_cases = jsl_plan_count_cases(&d->plan) > 0;
	if (request->junit)
		JSL_STORE_SET(job, junit, true);
	if (w->scheduled != 0)
		JSL_STORE_SET(job, scheduled, w->scheduled);
	job->has_retries = request->has_retries;
	job->retries = request->retries;
	if (d->function == NULL)
		return;
	job->function = d->function->meta->name;
	job->version = d->function->meta->version;
	job->function_number = d->function->meta->number;
	if (jsl_store__gets_answer_only(s, w, d->function))
		JSL_STORE_SET(job, answer_only, true);
}

/* Sets the limits, and adds the runs. Returns their memory (given), or NULL. */
static struct draft_run *add_runs(const struct jsl_store *s,
				  const struct jsl_store_waiter *w, struct draft *d)
{
	size_t n = jsl_max(jsl_plan_count_cases(&d->plan), 1);
	struct draft_run *runs = calloc(n, sizeof(*runs));

	d->limits = limits_of(s, w, d, NULL);
	store__start__init(&d->start);
	for (size_t i = 0; runs != NULL && i < n; i++) {
		const Store__Case *c = jsl_plan_case(&d->plan, i);
		Store__Run *run = d->runs[i] = &runs[i].run;

		store__run__init(run);
		run->index = (uint32_t)i;
		run->name = c != NULL ? c->name : NULL;
		run->status = JSL_STORE_WAITING;
		run->start = &d->start;
		if (c != NULL && c->sample)
			JSL_STORE_SET(run, sample, true);
		if (c != NULL && c->limits != NULL) {
			runs[i].limits = limits_of(s, w, d, c);
			run->limits = &runs[i].limits;
		}
	}
	d->job.runs = d->runs;
	d->job.n_runs = n;
	return runs;
}

static void submit(struct jsl_store *s, struct jsl_store_waiter *w, struct draft *d,
		   struct jsl_store_account *a)
{
	struct jsl_store_context context = {
		.waiter = w->by_number.key,
		.reserved = jsl_state_job_cost(&d->job, w->rpc->request.len, NULL),
		.owner = w->owner,
		.account = a,
		.id = jsl_key_bytes(d->job.id.data)};
	Store__Command c = STORE__COMMAND__INIT;

	if (jsl_assignment_is_attempt(&d->job) && w->regrades == NULL &&
	    !jsl_store__admit_row(s, w, &d->job, &context))
		return;
	if (!jsl_store__admit(s, w, &context))
		return;
	c.kind = STORE__COMMAND__KIND__SUBMIT;
	c.job = &d->job;
	JSL_STORE_SET(&c, request, w->rpc->request);
	jsl_store__account_add_task(a);
	jsl_store__append(s, &c, &context);
	if (!JSL_RULE(S1_COMMIT))
		jsl_store__reply_call(s, w, &d->job, NULL, NULL);
}

/* W10: a gateway of 0.2 only compiles a function, and would store a handler as a program.
 * So the leader looks for a handler, and refuses the compilation if there is one. */
static bool may_hide_handler(const struct jsl_store *s, const struct draft *d)
{
	return !jsl_plan_has_instances(&d->plan.request) &&
	       jsl_plan_may_be_handler(&d->plan.request) &&
	       s->opts.io->has_worker(s->opts.arg, JSL_FEATURE_HANDLERS) &&
	       JSL_RULE(W10_GATEWAY);
}

static bool names_handler(const struct jsl_blob *encoded)
{
	struct jsl_result *r = NULL;
	bool found = jsl_result_decode(&r, jsl_blob_data(encoded),
				       jsl_blob_len(encoded)) == 0 &&
		     r->handler != NULL && r->handler[0] != '\0';

	jsl_result_free(r);
	return found;
}

static void reply_to_call(struct jsl_store *s, struct jsl_store_waiter *w)
{
	if (w->rpc->compile_only && names_handler(w->call->result))
		jsl_store__refuse(s, w, STORE__CODE__BAD_REQUEST,
				  "this function is a handler, and the gateway runs 0.2; "
				  "upgrade the gateway");
	else
		jsl_store__reply_call(s, w, w->call->job, w->call->result, NULL);
}

/* The gateway does not know the stored `main` or `junit`, which rule out a handler. */
static bool keeps_program(const struct jsl_store_waiter *w, const struct draft *d)
{
	return w->rpc->merge && (d->plan.request.main != NULL || d->plan.request.junit);
}

/* A call without a function is of /compileandrun or Piston, which promise the limit. */
static enum jsl_plan_mode mode_of(const struct jsl_store *s,
				  const struct jsl_store_waiter *w, const struct draft *d)
{
	if (w->rpc->kind == JSL_STORE_RPC(FIND_HANDLER))
		return keeps_program(w, d) ? JSL_PLAN_COMPILE_ONLY
					   : JSL_PLAN_FIND_HANDLER;
	if (w->rpc->kind == JSL_STORE_RPC(TRY_HANDLER))
		return JSL_PLAN_TRY_HANDLER;
	if (w->rpc->compile_only)
		return may_hide_handler(s, d) ? JSL_PLAN_FIND_HANDLER
					      : JSL_PLAN_COMPILE_ONLY;
	return d->function != NULL ? jsl_plan_job_mode(&d->plan) : JSL_PLAN_LIMIT_ERRORS;
}

/* W10: refuses @w if there are workers, and none of them can run @d. */
static bool has_worker(struct jsl_store *s, struct jsl_store_waiter *w,
		       const struct draft *d)
{
	uint64_t needs = jsl_plan_needs(&d->plan, &d->limits, d->mode);

	if (needs == 0 || s->opts.io->has_worker(s->opts.arg, needs) ||
	    !s->opts.io->has_worker(s->opts.arg, 0))
		return true;
	if (jsl_plan_jar_needs(&d->plan.request) != 0)
		jsl_store__refuse(s, w, STORE__CODE__UPGRADING,
				  "over 64 jars need a worker of 0.5; upgrade the peers");
	else if ((needs & (JSL_FEATURE_APPLICATIONS | JSL_FEATURE_VARIABLES)) != 0)
		jsl_store__refuse(
			s, w, STORE__CODE__UPGRADING,
			"the limits or environment variables of the function need a "
			"worker of 0.4; upgrade the peers");
	else if ((needs & JSL_FEATURE_SERVICES) != 0)
		jsl_store__refuse(s, w, STORE__CODE__UPGRADING,
				  "services need a worker of 0.4; upgrade the peers");
	else if ((needs & JSL_FEATURE_SAMPLES) != 0)
		jsl_store__refuse(
			s, w, STORE__CODE__UPGRADING,
			"try with JUnit needs a worker of 0.4; upgrade the peers");
	else if ((needs & JSL_FEATURE_FILES) != 0)
		jsl_store__refuse(s, w, STORE__CODE__UPGRADING,
				  "stored files need a worker of 0.3; upgrade the peers");
	else if ((needs & JSL_FEATURE_GRADING) != 0)
		jsl_store__refuse(s, w, STORE__CODE__UPGRADING,
				  "%s needs a worker of 0.3; upgrade the peers",
				  jsl_plan_grading_field(&d->plan.request));
	else if ((needs & JSL_FEATURE_WORLD) != 0)
		jsl_store__refuse(s, w, jsl_store_too_old(w->rpc),
				  "env, network and server need a worker of 0.3; upgrade "
				  "the peers");
	else
		jsl_store__refuse(s, w, jsl_store_too_old(w->rpc),
				  "handlers need a worker of 0.3; upgrade the peers");
	return false;
}

/* Q13. A startup check gets more time if it has to wait for a processor (W6). */
static uint64_t extra_ms(const struct draft *d)
{
	uint64_t ms = jsl_plan_extra_ms(&d->plan, NULL);

	if (d->mode == JSL_PLAN_TRY_HANDLER)
		ms += (JSL_INSTANCE_START_FACTOR - 1) * (uint64_t)d->limits.wall_ms;
	return ms;
}

static void call(struct jsl_store *s, struct jsl_store_waiter *w, struct draft *d,
		 struct jsl_store_account *a, bool admitted)
{
	jsl_autounref struct jsl_blob *packed = NULL;
	jsl_autounref struct jsl_blob *payload = NULL;
	Store__Job *copy;
	int r;

	d->plan.owner = a->owner;
	d->plan.share = a->share;
	r = jsl_plan_payload(&d->plan, NULL, &d->limits, d->mode, &payload);
	if (r < 0) {
		jsl_store__refuse(s, w, STORE__CODE__BAD_REQUEST,
				  "no worker can take this program");
		return;
	}
	if (!jsl_store__admit_call(s, w, a, jsl_blob_len(payload), admitted))
		return;
	d->job.number = s->state.last_number; /* it starts after the jobs so far */
	packed = jsl_store_pack(&d->job.base);
	copy = jsl_store__need(
		s, jsl_store_unpack(&store__job__descriptor, jsl_store_bytes(packed)));
	if (copy != NULL)
		w->call = jsl_store__task_new(s, NULL, copy, w->rpc->repeated);
	if (w->call == NULL)
		return;
	s->session.tasks.call_bytes += jsl_blob_len(payload);
	a->call_bytes += jsl_blob_len(payload);
	s->stats.calls++;
	w->call->payload = jsl_blob_ref(payload);
	w->call->needs = jsl_plan_needs(&d->plan, &d->limits, d->mode);
	w->call->extra_ms = extra_ms(d);
	jsl_store__pin_files(s, &w->call->pins, w->owner, &d->plan.request, d->function);
	if (d->mode == JSL_PLAN_TRY_HANDLER && !jsl_state_is_admin(w->caller))
		jsl_list_push_back(&a->trials, &w->call->in_trials);
	jsl_store__park(w, &w->call->waiters);
	jsl_store__schedule(s, w->call);
}

/* S14: a repeated RPC has passed the quotas if it runs already, or is in the outbox. */
static bool is_admitted(const struct jsl_store *s, const Store__RpcRequest *rpc)
{
	if (!rpc->repeated)
		return false;
	if (!JSL_RULE(S14_REPEAT))
		return true;
	return jsl_store__run(s, jsl_store_job_id(rpc->id.data)) != NULL ||
	       jsl_store__run(s, jsl_store_marked_id(rpc->id.data)) != NULL ||
	       jsl_store__is_submitting(s, rpc->id.data);
}

/* A handler on trial gets the name and the version that it will have. */
static void plan_call(const struct jsl_store *s, const struct jsl_store_waiter *w,
		      struct jsl_plan *plan)
{
	const struct jsl_state_version *last;

	plan->request.cases = NULL;
	plan->request.delay_ms = plan->request.retries = 0;
	plan->request.has_retries = false;
	if (w->rpc->kind != JSL_STORE_RPC(TRY_HANDLER) || w->rpc->name == NULL)
		return;
	last = jsl_state_function(&s->state, w->rpc->name, 0);
	plan->name = w->rpc->name;
	plan->version = last != NULL ? last->meta->version + 1 : 1;
}

static bool only_compiles(const Store__RpcRequest *rpc)
{
	return rpc->kind == JSL_STORE_RPC(FIND_HANDLER) ||
	       (rpc->kind == JSL_STORE_RPC(CALL) && rpc->compile_only);
}

/* A stored job gets its grants anew when a run starts. Returns false if @w is refused. */
static bool grant(struct jsl_store *s, struct jsl_store_waiter *w,
		  const Store__Request *own, struct draft *d)
{
	bool is_trial = d->mode == JSL_PLAN_TRY_HANDLER;

	if (!only_compiles(w->rpc) && d->plan.request.background) {
		jsl_store__refuse(s, w, STORE__CODE__BAD_REQUEST,
				  "a background service cannot run as a job; its owner "
				  "can run its code once with jsl-client exec");
		return false;
	}
	if (!only_compiles(w->rpc) &&
	    !jsl_store__check_run_without_volume(s, w, own, d->function))
		return false;
	if (is_trial &&
	    !jsl_store__grant_trial(s, w, &d->plan, d->function, &d->settings))
		return false;
	if (is_trial || only_compiles(w->rpc))
		return jsl_store__profile_deployment(s, w, &d->plan, d->function,
						     &d->owner);
	if (d->function == NULL)
		return true;
	d->owner = d->function->owner;
	jsl_grant_job(&d->plan, own, &d->job, d->function);
	return jsl_store__check_profile(s, w, &d->plan, d->function);
}

/* S31: the client has not asked for the default, so its job is stored also while the
 * format has no retries. */
static void plan_job(struct jsl_store *s, const Store__RpcRequest *rpc,
		     const Store__Request *own, struct draft *d)
{
	Store__Request *request = &d->plan.request;

	if (jsl_references_exist(own))
		JSL_STORE_SET(&d->job, names_files, true);
	if (rpc->has_default_retries && !request->has_retries && request->cases == NULL &&
	    jsl_store__raise_format(s, JSL_STORE_FORMAT_0_3))
		JSL_STORE_SET(request, retries, rpc->default_retries);
	/* An assignment is private, so it exists only in a format that has the marks. */
	if (d->function != NULL && jsl_store__raise_format(s, JSL_STORE_FORMAT_0_3))
		jsl_assignment_mark(&d->job, &s->state, own, d->function);
	if (d->job.has_teacher) /* the message of a failure could quote hidden data */
		request->has_retries = request->retries = 0;
}

/* A PUT checks its support and its checker also without a solution. */
static bool has_enough_code(const Store__RpcRequest *rpc, const Store__Request *r)
{
	return r->has_archive || (r->sources != NULL && r->sources->n_of > 0) ||
	       (only_compiles(rpc) && jsl_plan_has_hidden_code(r));
}

/* The gateway of a PATCH cannot know that a function has only cases, and nothing to
 * compile. */
static void reply_without_code(struct jsl_store *s, struct jsl_store_waiter *w,
			       struct draft *d)
{
	jsl_autounref struct jsl_blob *result = NULL;
	jsl_autofree struct draft_run *runs = NULL;

	if (!w->rpc->merge || !only_compiles(w->rpc)) {
		jsl_store__refuse(s, w, STORE__CODE__BAD_REQUEST,
				  "source: neither the request nor its function has one");
		return;
	}
	plan_call(s, w, &d->plan);
	describe(s, w, d);
	d->job.status = JSL_STATUS_OK;
	d->job.ended = d->job.created;
	result = jsl_store__need(s, jsl_results_encode_status(JSL_STATUS_OK));
	runs = jsl_store__need(s, add_runs(s, w, d));
	if (runs != NULL)
		jsl_store__reply_call(s, w, &d->job, result, NULL);
}

static void begin(struct jsl_store *s, struct jsl_store_waiter *w, struct draft *d)
{
	jsl_autorelease Store__Request *own =
		jsl_store_unpack(&store__request__descriptor, w->rpc->request);
	bool is_call = jsl_store_is_call(w->rpc);
	bool admitted = is_admitted(s, w->rpc) || w->regrades != NULL; /* S48 */
	struct jsl_store_account *a = jsl_store__account(s, w->caller->key);
	Store__Request *request = &d->plan.request;
	jsl_autofree struct draft_run *runs = NULL;

	if (a == NULL || !jsl_store__plan(s, w, own, &d->plan, &d->function))
		return;
	if (!has_enough_code(w->rpc, request)) {
		reply_without_code(s, w, d);
		return;
	}
	if (is_call)
		plan_call(s, w, &d->plan);
	else
		plan_job(s, w->rpc, own, d);
	d->mode = mode_of(s, w, d);
	describe(s, w, d);
	/* The files of a private function are not for other clients (S25). */
	if (!is_call && jsl_plan_collects(request) && !d->job.answer_only &&
	    !jsl_plan_has_nothing_to_try(&d->plan))
		JSL_STORE_SET(&d->job, collects, true);
	jsl_plan_collect(&d->plan, &d->job);
	if ((!admitted && !jsl_store__check_deadline(s, w, &d->job)) ||
	    !grant(s, w, own, d))
		return;
	runs = jsl_store__need(s, add_runs(s, w, d));
	if (runs == NULL ||
	    (!admitted && !(has_worker(s, w, d) && jsl_store__check_quota(s, w, a))))
		return;
	if (is_call)
		call(s, w, d, a, admitted);
	else
		submit(s, w, d, a);
	if (!admitted && !w->replied)
		a->this_minute += d->job.n_runs;
}

void jsl_store__serve_new(struct jsl_store *s, struct jsl_store_waiter *w)
{
	const Store__RpcRequest *rpc = w->rpc;
	struct jsl_state_effect repeat;
	struct draft d;

	store__job__init(&d.job);
	d.job.id = rpc->id;
	d.job.regrades = w->regrades;
	d.job.owner = w->caller->key->number;
	d.job.has_idempotency = rpc->has_idempotency && JSL_RULE(S1_REPEAT);
	d.job.idempotency = rpc->idempotency;
	if (w->call != NULL && w->call->result != NULL)
		reply_to_call(s, w);
	else if (w->call != NULL)
		jsl_store__park(w, &w->call->waiters);
	else if (jsl_state_is_repeat(&s->state, &d.job, rpc->request, &repeat))
		jsl_store__reply_effect(s, w, &repeat);
	else if (jsl_store__task(s, rpc->id.data) != NULL)
		jsl_store__refuse(s, w, STORE__CODE__BAD_REQUEST, "a call has this id");
	else if (jsl_store_is_call(rpc) && jsl_store__is_submitting(s, rpc->id.data))
		jsl_store__refuse(s, w, STORE__CODE__BAD_REQUEST, "a job has this id");
	else
		begin(s, w, &d);
}

/* The store has no source of random bytes, so the id is a hash under its random seed. */
static struct jsl_queue_id new_id(const struct jsl_store *s, uint64_t subject)
{
	const uint64_t occasion[] = {subject, s->time.now_us, s->time.wall_ms};
	uint64_t halves[2];

	for (size_t i = 0; i < JSL_COUNT(halves); i++) {
		const uint64_t key[] = {s->opts.seed, i};

		halves[i] = jsl_siphash((const uint8_t *)key, occasion, sizeof(occasion));
	}
	return jsl_store_job_id((const uint8_t *)halves);
}

void jsl_store__submit_as(struct jsl_store *s, struct jsl_store_waiter *w,
			  const Store__Request *request, Store__Limits ceiling,
			  uint64_t subject)
{
	jsl_autounref struct jsl_blob *packed =
		jsl_store__need(s, jsl_store_pack(&request->base));
	Store__RpcRequest rpc = STORE__RPC_REQUEST__INIT;
	struct jsl_queue_id id = new_id(s, subject);

	if (packed == NULL)
		return;
	ceiling.queue_wait_ms = JSL_STORE_JOB_WAIT_MS;
	rpc.kind = JSL_STORE_RPC(SUBMIT);
	rpc.ceiling = &ceiling;
	JSL_STORE_SET(&rpc, id, ((ProtobufCBinaryData){sizeof(id), id.bytes}));
	JSL_STORE_SET(&rpc, request, jsl_store_bytes(packed));
	w->owner = w->caller->key->number;
	w->rpc = &rpc;
	jsl_store__serve_new(s, w);
	w->rpc = NULL;
}

void jsl_store__serve_watch_call(struct jsl_store *s, struct jsl_store_waiter *w)
{
	struct jsl_store_task *t = jsl_store__task(s, w->rpc->id.data);

	if (t == NULL || !jsl_store__is_call(t) || t->result != NULL ||
	    t->job->owner != w->caller->key->number)
		jsl_store__refuse(s, w, STORE__CODE__NOT_FOUND,
				  "there is no such call; it may have ended");
	else
		jsl_store__watch(s, w, t);
}

/* ---- a stored job ---- */

/* The job that @w names. NULL if it does not exist, or if the caller may not read it. */
static struct jsl_state_job *find_job(const struct jsl_store *s,
				      const struct jsl_store_waiter *w)
{
	struct jsl_state_job *stored = jsl_state_job(&s->state, w->rpc->id);

	if (stored != NULL && !jsl_state_may_read_job(w->caller, stored) &&
	    JSL_RULE(S14_OWNER))
		return NULL;
	return stored;
}

/* The task of that job. If the job is missing or has ended, replies and returns NULL. */
static struct jsl_store_task *find_unfinished(struct jsl_store *s,
					      struct jsl_store_waiter *w)
{
	const struct jsl_state_job *stored = find_job(s, w);
	struct jsl_store_task *t = jsl_store__task(s, w->rpc->id.data);

	if (stored == NULL) {
		jsl_store__refuse(s, w, STORE__CODE__NOT_FOUND, NO_SUCH_JOB);
		return NULL;
	}
	if (t == NULL)
		jsl_store__reply_job(s, w, stored, NULL, NULL);
	return t;
}

void jsl_store__serve_job(struct jsl_store *s, struct jsl_store_waiter *w)
{
	struct jsl_store_task *t = find_unfinished(s, w);

	if (t == NULL)
		return;
	if (w->rpc->wait)
		jsl_store__await_news(s, w, &t->waiters);
	else
		jsl_store__reply_job(s, w, find_job(s, w), NULL, NULL);
}

void jsl_store__serve_watch(struct jsl_store *s, struct jsl_store_waiter *w)
{
	struct jsl_store_task *t = find_unfinished(s, w);

	if (t != NULL)
		jsl_store__watch(s, w, t);
}

void jsl_store__serve_cancel(struct jsl_store *s, struct jsl_store_waiter *w)
{
	struct jsl_store_task *t = find_unfinished(s, w);

	if (t == NULL)
		return;
	jsl_store__park(w, &t->waiters);
	jsl_store__cancel(s, t);
}

static void delete_job(struct jsl_store *s, struct jsl_store_waiter *w,
		       struct jsl_state_job *stored)
{
	Store__Command c = STORE__COMMAND__INIT;

	if (jsl_redaction_applies(stored->job, w->owner) && JSL_RULE(S32_DELETE))
		jsl_store__refuse(s, w, STORE__CODE__FORBIDDEN,
				  "only the owner of the task %s may delete its jobs",
				  stored->job->function);
	else if (!jsl_state_job_ended(stored->job))
		jsl_store__refuse(s, w, STORE__CODE__NOT_ENDED,
				  "the job has not ended; cancel it first");
	if (w->replied)
		return;
	c.kind = STORE__COMMAND__KIND__DELETE;
	c.ids = &stored->job->id;
	c.n_ids = 1;
	jsl_state_set_pending_delete(&s->state, stored, true);
	jsl_store__append(s, &c, &(struct jsl_store_context){.waiter = w->by_number.key});
}

void jsl_store__serve_delete(struct jsl_store *s, struct jsl_store_waiter *w)
{
	struct jsl_state_job *stored = find_job(s, w);
	Store__RpcReply reply = STORE__RPC_REPLY__INIT;

	if (stored != NULL)
		delete_job(s, w, stored);
	else if (w->rpc->repeated)
		jsl_store__reply(s, w, &reply); /* its first copy has deleted the job */
	else
		jsl_store__refuse(s, w, STORE__CODE__NOT_FOUND, NO_SUCH_JOB);
}

void jsl_store__serve_request(struct jsl_store *s, struct jsl_store_waiter *w)
{
	const struct jsl_state_job *stored = find_job(s, w);
	Store__RpcReply reply = STORE__RPC_REPLY__INIT;

	if (stored == NULL) {
		jsl_store__refuse(s, w, STORE__CODE__NOT_FOUND, NO_SUCH_JOB);
		return;
	}
	JSL_STORE_SET(&reply, request, jsl_store_bytes(stored->request));
	if (stored->job->names_files && !jsl_store__knows_files(w->from))
		jsl_store__refuse(s, w, STORE__CODE__BAD_REQUEST,
				  "this request names stored files, and the gateway runs "
				  "0.2; upgrade the gateway");
	else
		jsl_store__reply(s, w, &reply);
}

void jsl_store__serve_find(struct jsl_store *s, struct jsl_store_waiter *w)
{
	Store__RpcReply reply = STORE__RPC_REPLY__INIT;
	const struct jsl_state_job *stored = NULL;
	size_t n = jsl_state_find_prefix(&s->state, w->caller, w->rpc->id.data,
					 w->rpc->digits, &stored);

	if (n == 0) {
		jsl_store__refuse(s, w, STORE__CODE__NOT_FOUND, NO_SUCH_JOB);
	} else if (n > 1) {
		jsl_store__refuse(
			s, w, STORE__CODE__AMBIGUOUS,
			"the ids of %zu jobs begin with these digits; give more of them",
			n);
	} else {
		JSL_STORE_SET(&reply, id, stored->job->id);
		jsl_store__reply(s, w, &reply);
	}
}
