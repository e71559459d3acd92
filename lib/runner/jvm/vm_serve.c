/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * A run JVM as an instance. Any waiting JVM can become one: its limits, its priority and
 * its share of the CPU are set when it gets this role.
 *
 * W8: instances have a lower priority than the peer. With control groups, all that are
 * awake together weigh less than one job. Their owners divide that weight by their
 * shares, and an owner's instances get equal parts. Weights do this without a tree of
 * groups, which a JVM that started ahead could not enter with its memory. Idle instances
 * that are not frozen can still compute, so they divide a smaller weight in the same way.
 */

#include "config.h"

#include <assert.h>
#include <errno.h>
#include <fcntl.h>
#include <sys/mman.h>

#include "base/cleanup.h"
#include "base/util.h"
#include "runner/runner_int.h"

enum {
	AWAKE_WEIGHT = JSL_RUNNER__CGROUP_WEIGHT * 3 / 4,
	IDLE_WEIGHT = JSL_RUNNER__CGROUP_WEIGHT / 4,
	REWEIGH_MS = 50 /* keeps the control groups out of the way of a call */
};

/** True if @vm is an instance that can compute, and is @idle or else awake. */
static bool competes(const struct jsl_runner__vm *vm, bool idle)
{
	return vm->service.gauges != NULL && vm->state == JSL_VM_BUSY &&
	       vm->service.idle == idle && (!idle || !vm->service.freezes);
}

static uint32_t count_competing(const struct jsl_runner *r, uint64_t owner, bool idle)
{
	uint32_t n = 0;

	jsl_list_foreach (it, &r->vms) {
		const struct jsl_runner__vm *vm =
			jsl_container_of(it, struct jsl_runner__vm, link);

		n += competes(vm, idle) && vm->service.owner == owner;
	}
	return n;
}

static void set_weight(struct jsl_runner__vm *vm, uint32_t weight)
{
	if (vm->service.weight == weight)
		return;
	vm->service.weight = weight;
	jsl_runner__cgroup_set_weight(&vm->group, &vm->r->groups, weight);
	jsl_runner__cgroup_set_weight(&vm->service.group, &vm->r->cpu_groups, weight);
}

static void divide(struct jsl_runner *r, bool idle, uint32_t weight)
{
	double sum = 0;

	jsl_list_foreach (it, &r->vms) {
		struct jsl_runner__vm *vm =
			jsl_container_of(it, struct jsl_runner__vm, link);
		struct jsl_runner__service *s = &vm->service;

		if (!competes(vm, idle))
			continue;
		s->part = (double)s->share / count_competing(r, s->owner, idle);
		sum += s->part;
	}
	jsl_list_foreach (it, &r->vms) {
		struct jsl_runner__vm *vm =
			jsl_container_of(it, struct jsl_runner__vm, link);

		if (competes(vm, idle))
			set_weight(vm, (uint32_t)(weight * vm->service.part / sum));
	}
}

void jsl_runner__reweigh(evutil_socket_t fd, short what, void *arg)
{
	(void)fd;
	(void)what;
	divide(arg, false, AWAKE_WEIGHT);
	divide(arg, true, IDLE_WEIGHT);
}

static void reweigh_soon(struct jsl_runner *r)
{
	struct timeval tv = jsl_runner__timeval(REWEIGH_MS);

	if (r->groups.n_parents > 0 && !evtimer_pending(&r->reweigh, NULL))
		(void)event_add(&r->reweigh, &tv);
}

/** Map the gauges from the new file in memory @fd, which may be -1 with errno. */
static int map_gauges(struct jsl_runner__service *s, int fd)
{
	void *page;

	/* A file that shrinks would end this process with SIGBUS. */
	if (fd < 0 || ftruncate(fd, sizeof(*s->gauges)) < 0 ||
	    fcntl(fd, F_ADD_SEALS, F_SEAL_SHRINK) < 0)
		return -errno;
	page = mmap(NULL, sizeof(*s->gauges), PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0);
	if (page == MAP_FAILED)
		return -errno;
	s->gauges = page;
	return 0;
}

/** A runner without instances leaves the CPU controller alone. */
static int prepare_groups(struct jsl_runner__vm *vm, uint64_t pids)
{
	struct jsl_runner *r = vm->r;
	int err;

	if (!r->cpu_claimed)
		jsl_runner__cgroups_claim_cpu(&r->groups, &r->cpu_groups);
	r->cpu_claimed = true;
	err = jsl_runner__cgroup_set_pids(&vm->group, &r->groups, pids);
	if (err != 0)
		return err;
	return jsl_runner__cgroup_init(&vm->service.group, &r->cpu_groups, 0, 0);
}

static int send_serve(struct jsl_runner__vm *vm, uint32_t cpu_ms)
{
	const struct jsl_box_message m = {.type = JSL_BOX_SERVE, .cpu_ms = cpu_ms};
	const struct jsl_runner__cgroup *group = &vm->service.group;
	jsl_autoclose int gauges =
		memfd_create("jsl-gauges", MFD_CLOEXEC | MFD_ALLOW_SEALING);
	const int fds[] = {
		[JSL_BOX_SERVE_GAUGES] = gauges, [JSL_BOX_SERVE_GROUP] = group->procs[0]};
	int err = map_gauges(&vm->service, gauges);

	return err != 0 ? err : jsl_runner__vm_send(vm, &m, fds, 1 + group->n_procs);
}

int jsl_runner__vm_serve(struct jsl_runner__vm *vm, struct jsl_runner_job *job,
			 const struct jsl_instance_opts *opts)
{
	struct jsl_box_message classes = {.type = JSL_BOX_WRITE_CLASSES};
	struct jsl_runner__service *s = &vm->service;
	uint64_t pids;
	int err;

	jsl_runner__instance_room(&vm->profile, opts->concurrency, &classes.room, &pids);
	s->freezes = jsl_runner__sockets_allow_freezing(&job->sockets);
	s->owner = opts->owner;
	s->share = jsl_max(opts->share, 1);
	s->weight = JSL_RUNNER__CGROUP_WEIGHT;
	err = prepare_groups(vm, pids);
	/* The classes come first, so that the handler starts while java changes groups.
	 */
	if (err == 0)
		err = jsl_runner__vm_send(vm, &classes, NULL, 0);
	if (err == 0)
		err = send_serve(vm, job->limits.cpu_ms);
	jsl_runner__cgroup_close(&s->group);
	if (err != 0)
		return err;
	jsl_runner__vm_occupy(vm, job, JSL_RUNNER__NO_TIMEOUT); /* only calls have one */
	vm->background = false; /* its role now keeps the priority low */
	jsl_runner__vm_set_priority(vm);
	reweigh_soon(vm->r);
	return 0;
}

void jsl_runner__vm_set_idle(struct jsl_runner__vm *vm, bool idle)
{
	assert(vm->service.gauges != NULL);
	if (vm->service.idle == idle)
		return;
	vm->service.idle = idle;
	if (vm->service.freezes)
		jsl_runner__vm_tell(vm, idle ? JSL_BOX_FREEZE : JSL_BOX_THAW, 0);
	reweigh_soon(vm->r);
}

void jsl_runner__service_deinit(struct jsl_runner__vm *vm)
{
	struct jsl_runner__service *s = &vm->service;

	jsl_runner__cgroup_deinit(&s->group, &vm->r->cpu_groups);
	if (s->gauges == NULL)
		return;
	(void)munmap(s->gauges, sizeof(*s->gauges));
	reweigh_soon(vm->r);
}
