/* SPDX-License-Identifier: BSD-2-Clause */
/* The CPU weights of instances and jobs; see cpu_share.h. */

#include "config.h"

#include "base/util.h"
#include "runner/jvm/cpu_share.h"
#include "runner/jvm/vm_serve.h"

enum {
	JOB_WEIGHT = JSL_RUNNER__CGROUP_WEIGHT,
	ACTIVE_WEIGHT = JSL_RUNNER__CGROUP_WEIGHT,
	START_WEIGHT = JSL_RUNNER__CGROUP_WEIGHT / 2, /* its clock stops while it waits */
	IDLE_WEIGHT = JSL_RUNNER__CGROUP_WEIGHT / 4,
	REWEIGH_MS = 50 /* keeps the control groups out of the way of a call */
};

static struct jsl_runner__cpu_share *member(const struct jsl_list *link)
{
	return jsl_container_of(link, struct jsl_runner__cpu_share, link);
}

/** True if @s divides the weight of the idle members, or else that of the busy ones. */
static bool competes(const struct jsl_runner__cpu_share *s, bool is_idle)
{
	return (s->activity == JSL_CPU_IDLE) == is_idle &&
	       s->activity != JSL_CPU_FROZEN && s->vm->state == JSL_VM_ALIVE;
}

static uint32_t own_weight(const struct jsl_runner__cpu_share *s)
{
	if (s->activity == JSL_CPU_STARTING)
		return START_WEIGHT;
	return s->activity == JSL_CPU_JOB ? JOB_WEIGHT : ACTIVE_WEIGHT;
}

/** The fraction of its tenant's share that @s gets. */
static double fraction_of(const struct jsl_runner__cpu_share *s, bool is_idle)
{
	double sum = 0;

	jsl_list_foreach (it, &s->all->members)
		if (competes(member(it), is_idle) && member(it)->tenant == s->tenant)
			sum += own_weight(member(it));
	return own_weight(s) / sum;
}

static void set_weight(struct jsl_runner__cpu_share *s, uint32_t weight)
{
	if (s->weight == weight)
		return;
	s->weight = weight;
	jsl_runner__vm_set_weight(s->vm, weight);
}

static void divide(struct jsl_runner__cpu_shares *all, bool is_idle, uint32_t weight)
{
	double sum = 0;

	jsl_list_foreach (it, &all->members) {
		struct jsl_runner__cpu_share *s = member(it);

		if (!competes(s, is_idle))
			continue;
		s->part = (double)s->share * fraction_of(s, is_idle);
		sum += s->part;
	}
	jsl_list_foreach (it, &all->members) {
		struct jsl_runner__cpu_share *s = member(it);

		if (competes(s, is_idle))
			set_weight(s, (uint32_t)(weight * s->part / sum));
	}
}

/** Without a busy instance, jobs are equal, because the leader shares out slots. */
static void reset_jobs(struct jsl_runner__cpu_shares *all)
{
	jsl_list_foreach (it, &all->members)
		if (competes(member(it), false))
			set_weight(member(it), JOB_WEIGHT);
}

static void divide_busy(struct jsl_runner__cpu_shares *all)
{
	uint32_t processors = all->host->applications.processors;
	uint32_t n[JSL_CPU_ACTIVITIES] = {0}, weight;

	jsl_list_foreach (it, &all->members)
		n[member(it)->activity] += competes(member(it), false);
	weight = ACTIVE_WEIGHT * (uint32_t)jsl_min(n[JSL_CPU_ACTIVE], processors) +
		 START_WEIGHT * (uint32_t)jsl_min(n[JSL_CPU_STARTING], processors);
	if (weight > 0)
		divide(all, false, weight + JOB_WEIGHT * n[JSL_CPU_JOB]);
	else
		reset_jobs(all);
}

static void on_reweigh(evutil_socket_t fd, short what, void *arg)
{
	(void)fd;
	(void)what;
	divide_busy(arg);
	divide(arg, true, IDLE_WEIGHT);
}

static void reweigh_soon(struct jsl_runner__cpu_shares *all)
{
	struct timeval tv = jsl_runner__timeval(REWEIGH_MS);

	if (all->host->cpu_claimed && all->host->groups.n_parents > 0 &&
	    !evtimer_pending(&all->reweigh, NULL))
		(void)event_add(&all->reweigh, &tv);
}

void jsl_runner__cpu_shares_init(struct jsl_runner__cpu_shares *all,
				 struct jsl_runner__host *host)
{
	all->host = host;
	jsl_list_init(&all->members);
	evtimer_assign(&all->reweigh, host->base, on_reweigh, all);
}

void jsl_runner__cpu_shares_deinit(struct jsl_runner__cpu_shares *all)
{
	event_del(&all->reweigh);
}

bool jsl_runner__cpu_shares_have_busy_instance(const struct jsl_runner__cpu_shares *all)
{
	jsl_list_foreach (it, &all->members)
		if (competes(member(it), false) && member(it)->activity != JSL_CPU_JOB &&
		    !member(it)->is_background)
			return true;
	return false;
}

void jsl_runner__cpu_share_join(struct jsl_runner__cpu_share *s,
				struct jsl_runner__cpu_shares *all,
				struct jsl_runner__vm *vm, uint64_t tenant,
				uint64_t share)
{
	*s = (struct jsl_runner__cpu_share){.all = all,
					    .vm = vm,
					    .tenant = tenant,
					    .share = jsl_max(share, 1),
					    .weight = JSL_RUNNER__CGROUP_WEIGHT};
	jsl_list_push_back(&all->members, &s->link);
}

void jsl_runner__cpu_share_leave(struct jsl_runner__cpu_share *s)
{
	if (s->all == NULL)
		return;
	jsl_list_remove(&s->link);
	reweigh_soon(s->all);
	*s = (struct jsl_runner__cpu_share){0};
}

void jsl_runner__cpu_share_set(struct jsl_runner__cpu_share *s,
			       enum jsl_runner__activity activity)
{
	s->activity = activity;
	reweigh_soon(s->all);
}
