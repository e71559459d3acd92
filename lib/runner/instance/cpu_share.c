/* SPDX-License-Identifier: BSD-2-Clause */
/* The CPU weights of instances; see cpu_share.h. */

#include "config.h"

#include "base/util.h"
#include "runner/instance/cpu_share.h"
#include "runner/jvm/vm_serve.h"

enum {
	ACTIVE_WEIGHT = JSL_RUNNER__CGROUP_WEIGHT * 3 / 4,
	IDLE_WEIGHT = JSL_RUNNER__CGROUP_WEIGHT / 4,
	REWEIGH_MS = 50 /* keeps the control groups out of the way of a call */
};

static struct jsl_runner__cpu_share *member(const struct jsl_list *link)
{
	return jsl_container_of(link, struct jsl_runner__cpu_share, link);
}

static bool competes(const struct jsl_runner__cpu_share *s,
		     enum jsl_runner__activity activity)
{
	return s->activity == activity && s->vm->state == JSL_VM_ALIVE;
}

/** Count the instances that divide a share with @s, including @s itself. */
static uint32_t count_siblings(const struct jsl_runner__cpu_share *s)
{
	uint32_t n = 0;

	jsl_list_foreach (it, &s->all->members)
		n += competes(member(it), s->activity) && member(it)->tenant == s->tenant;
	return n;
}

static void set_weight(struct jsl_runner__cpu_share *s, uint32_t weight)
{
	if (s->weight == weight)
		return;
	s->weight = weight;
	jsl_runner__vm_set_weight(s->vm, weight);
}

static void divide(struct jsl_runner__cpu_shares *all, enum jsl_runner__activity activity,
		   uint32_t weight)
{
	double sum = 0;

	jsl_list_foreach (it, &all->members) {
		struct jsl_runner__cpu_share *s = member(it);

		if (!competes(s, activity))
			continue;
		s->part = (double)s->share / count_siblings(s);
		sum += s->part;
	}
	jsl_list_foreach (it, &all->members) {
		struct jsl_runner__cpu_share *s = member(it);

		if (competes(s, activity))
			set_weight(s, (uint32_t)(weight * s->part / sum));
	}
}

static void on_reweigh(evutil_socket_t fd, short what, void *arg)
{
	(void)fd;
	(void)what;
	divide(arg, JSL_CPU_ACTIVE, ACTIVE_WEIGHT);
	divide(arg, JSL_CPU_IDLE, IDLE_WEIGHT);
}

static void reweigh_soon(struct jsl_runner__cpu_shares *all)
{
	struct timeval tv = jsl_runner__timeval(REWEIGH_MS);

	if (all->host->groups.n_parents > 0 && !evtimer_pending(&all->reweigh, NULL))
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
	jsl_runner__cpu_share_set(s, JSL_CPU_ACTIVE);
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
