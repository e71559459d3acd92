/* SPDX-License-Identifier: BSD-2-Clause */
/* A sandbox whose JVM serves many calls; see vm_serve.h. */

#include "config.h"

#include <errno.h>
#include <fcntl.h>
#include <sys/mman.h>

#include "base/cleanup.h"
#include "runner/jvm/command.h"
#include "runner/jvm/vm_serve.h"

/** Map the gauges from the new file in memory @fd, which may be -1 with errno. */
static int map_gauges(struct jsl_box_gauges **ret_gauges, int fd)
{
	void *page;

	/* A file that shrinks would end this process with SIGBUS. */
	if (fd < 0 || ftruncate(fd, sizeof(**ret_gauges)) < 0 ||
	    fcntl(fd, F_ADD_SEALS, F_SEAL_SHRINK) < 0)
		return -errno;
	page = mmap(NULL, sizeof(**ret_gauges), PROT_READ | PROT_WRITE, MAP_SHARED, fd,
		    0);
	if (page == MAP_FAILED)
		return -errno;
	*ret_gauges = page;
	return 0;
}

/** The CPU controller is left alone until the first JVM needs it. */
static int join_cpu_group(struct jsl_runner__vm *vm)
{
	const struct jsl_box_message m = {.type = JSL_BOX_JOIN};
	struct jsl_runner__host *host = vm->host;
	int err;

	if (!host->cpu_claimed)
		jsl_runner__cgroups_claim_cpu(&host->groups, &host->cpu_groups);
	host->cpu_claimed = true;
	err = jsl_runner__cgroup_init(&vm->cpu_group, &host->cpu_groups, 0, 0);
	if (vm->cpu_group.n_procs > 0)
		err = jsl_runner__vm_send(vm, &m, vm->cpu_group.procs, 1);
	jsl_runner__cgroup_close(&vm->cpu_group);
	return err;
}

int jsl_runner__vm_install(struct jsl_runner__vm *vm, uint32_t concurrency)
{
	struct jsl_box_message m = {.type = JSL_BOX_WRITE_CLASSES};
	uint64_t pids;
	int err = 0;

	jsl_runner__serve_room(&vm->profile, concurrency, &m.room, &pids);
	if (concurrency != vm->profile.concurrency)
		err = jsl_runner__cgroup_set_pids(&vm->group, &vm->host->groups, pids);
	return err != 0 ? err : jsl_runner__vm_send(vm, &m, NULL, 0);
}

static int send_gauges(struct jsl_runner__vm *vm, uint32_t type, uint32_t cpu_ms,
		       struct jsl_box_gauges **gauges)
{
	const struct jsl_box_message m = {.type = type, .cpu_ms = cpu_ms};
	jsl_autoclose int fd =
		memfd_create("jsl-gauges", MFD_CLOEXEC | MFD_ALLOW_SEALING);
	int err = map_gauges(gauges, fd);

	return err != 0 ? err : jsl_runner__vm_send(vm, &m, &fd, 1);
}

int jsl_runner__vm_serve(struct jsl_runner__vm *vm, uint32_t concurrency, uint32_t cpu_ms,
			 struct jsl_box_gauges **gauges)
{
	int err = send_gauges(vm, JSL_BOX_SERVE, cpu_ms, gauges);

	/* The gauges are set before any code runs, and classes load while java changes
	 * groups. */
	if (err == 0)
		err = jsl_runner__vm_install(vm, concurrency);
	if (err == 0)
		err = join_cpu_group(vm);
	if (err == 0)
		jsl_runner__vm_set_priority(vm, JSL_PRIORITY_WEIGHTED);
	return err;
}

int jsl_runner__vm_try_start(struct jsl_runner__vm *vm, struct jsl_box_gauges **gauges)
{
	return send_gauges(vm, JSL_BOX_TRY_START, 0, gauges);
}

void jsl_runner__gauges_unmap(struct jsl_box_gauges **gauges)
{
	if (*gauges != NULL)
		(void)munmap(*gauges, sizeof(**gauges));
	*gauges = NULL;
}

void jsl_runner__vm_set_weight(struct jsl_runner__vm *vm, uint32_t weight)
{
	if (vm->cpu_group.number == 0) /* most jobs never need one */
		(void)join_cpu_group(vm);
	jsl_runner__cgroup_set_weight(&vm->group, &vm->host->groups, weight);
	jsl_runner__cgroup_set_weight(&vm->cpu_group, &vm->host->cpu_groups, weight);
}

void jsl_runner__vm_favor_jit(struct jsl_runner__vm *vm)
{
	bool has_weight =
		jsl_runner__cgroup_has_weight(&vm->group, &vm->host->groups) ||
		jsl_runner__cgroup_has_weight(&vm->cpu_group, &vm->host->cpu_groups);

	if (vm->profile.application && has_weight)
		jsl_runner__vm_tell(vm, JSL_BOX_FAVOR_JIT, 0);
}
