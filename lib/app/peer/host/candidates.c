/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The reports of candidates to the leader (W14). The pool decides about their state, and
 * this adds what only the host knows: output, warnings and the result of a failed start.
 */

#include <stdlib.h>

#include "app/peer/host/host_int.h"
#include "base/cleanup.h"

/* The texts for jsl_pool_report.cause, which the owner of the function may see. */
static const char *cause_text(const struct host_version *v, enum jsl_pool_rejection cause)
{
	switch (cause) {
	case JSL_POOL_STOPPING: return "the worker is stopping";
	case JSL_POOL_UNABLE: return v->message;
	case JSL_POOL_NO_MEMORY:
		return "the worker has no memory for another instance: raise "
		       "functions.reserve-mb or functions.memory-mb";
	case JSL_POOL_OWNER_LIMIT:
		return "the function's API key has reached its limit of instances: raise "
		       "it with --instances";
	default: return NULL;
	}
}

static struct host_instance *first_instance(const struct host *h,
					    const struct host_version *v)
{
	jsl_list_foreach (it, &h->instances) {
		if (host_instance_of(it)->version == v)
			return host_instance_of(it);
	}
	return NULL;
}

void host__candidate_failed(const struct host_instance *i, const struct jsl_result *why)
{
	if (i->version->failure == NULL)
		i->version->failure = transcript_result(&i->transcript, why);
}

static void explain_contest(const struct host_instance *i)
{
	static const struct jsl_result why = {
		.status = JSL_STATUS_TIME_LIMIT,
		.message = "The start was stopped after a minute, because another API "
			   "key was waiting for the memory. Try again, or ask the "
			   "operator to raise functions.reserve-mb",
		.exit_code = -1,
	};

	host__candidate_failed(i, &why);
}

void host__report(struct host *h, const struct host_version *v)
{
	struct jsl_pool_report state = jsl_pool_report(h->pool, v->settings.number);
	Store__CandidateReport r = STORE__CANDIDATE_REPORT__INIT;
	struct host_instance *first = first_instance(h, v);
	jsl_autofree char *output = NULL;

	r.id = v->rollout;
	r.state = state.state;
	JSL_STORE_SET(&r, ready, state.ready);
	JSL_STORE_SET(&r, serving, state.serving);
	r.message = (char *)cause_text(v, state.cause);
	if (first != NULL && state.cause == 0) {
		output = transcript_take_new(&first->transcript, &r.output.len);
		r.output.data = (uint8_t *)output;
		r.has_output = output != NULL;
		r.message = (char *)jsl_instance_warning(first->jvm);
	}
	if (first != NULL && state.cause == JSL_POOL_WAITED)
		explain_contest(first);
	if (v->failure != NULL)
		JSL_STORE_SET(&r, result, jsl_store_bytes(v->failure));
	jsl_catalog_report(h->catalog, &r);
}

void host__report_output(struct host *h)
{
	jsl_list_foreach (it, &h->instances) {
		const struct host_instance *i = host_instance_of(it);

		if (i->transcript.n_new > 0 && i == first_instance(h, i->version))
			jsl_pool_request_report(h->pool, i->version->settings.number);
	}
}

void host__decline(struct host *h, uint64_t rollout, const char *why)
{
	Store__CandidateReport r = STORE__CANDIDATE_REPORT__INIT;

	r.id = rollout;
	r.state = STORE__CANDIDATE_REPORT__STATE__UNABLE;
	r.message = (char *)why;
	jsl_pool_abort(h->pool, jsl_pool_candidate_number(rollout));
	jsl_catalog_report(h->catalog, &r);
}

void host__move_instances(struct host *h, const struct host_version *from,
			  struct host_version *to)
{
	jsl_list_foreach (it, &h->instances) {
		struct host_instance *i = host_instance_of(it);

		if (i->version != from)
			continue;
		i->version = to;
		peer_claim_adopt(&i->volume.claim, host_revision_of(i));
		host__log_attach(i);
		jsl_record_count(to->record)->starts++;
		transcript_clear(&i->transcript);
	}
}
