/* SPDX-License-Identifier: BSD-2-Clause */
/* test-tags: long-runner */
/*
 * Instances as the kernel sees them: frozen while they are idle (W7), and with a lower
 * priority and a share of the CPU (W8).
 */

#include "config.h"

#include <signal.h>
#include <stdlib.h>
#include <sys/resource.h>

#include "instance_fixture.h"
#include "processes.h"
#include "runner/instance/instance_int.h"
#include "runner/runner_int.h"

/* After /spin a thread of it uses all CPU time that it gets. */
static const char spinner[] = HANDLER(
	AT("/spin", "new Thread(() -> { for (;;) Thread.onSpinWait(); }).start();"));

static struct jsl_runner__vm *vm_of(struct instance *t)
{
	jsl_list_foreach (it, &t->f->runner->vms.all) {
		struct jsl_runner__vm *vm =
			jsl_container_of(it, struct jsl_runner__vm, link);

		if (vm->owner.arg == t->i)
			return vm;
	}
	ck_abort_msg("the instance has ended: %s", t->message);
	return NULL;
}

static pid_t java_of(struct instance *t)
{
	pid_t pids[PIDS_MAX];

	while (vm_of(t)->box_pid == 0)
		turn(t->f);
	ck_assert_int_eq(descendants(vm_of(t)->box_pid, pids, 0), 1);
	return pids[0];
}

/** Run the loop for a moment, for a change that is no event of the runner. */
static void pass_time(struct fixture *f)
{
	struct timeval moment = {.tv_usec = 10000};

	event_base_loopexit(f->base, &moment);
	event_base_dispatch(f->base);
}

static void read_file(const char *path, char *text, size_t size)
{
	FILE *file = fopen(path, "re");

	ck_assert_msg(file != NULL, "%s", path);
	text[fread(text, 1, size - 1, file)] = '\0';
	fclose(file);
}

static bool is_stopped(pid_t pid)
{
	char path[64], text[1024];

	snprintf(path, sizeof(path), "/proc/%d/stat", pid);
	read_file(path, text, sizeof(text));
	return strrchr(text, ')')[2] == 'T';
}

static void wait_frozen(struct instance *t, pid_t java)
{
	while (!is_stopped(java))
		pass_time(t->f);
}

static void freezes_and_thaws(enum jsl_isolation isolation, enum jsl_cgroup cgroup)
{
	struct jsl_runner_opts opts = JSL_RUNNER_OPTS_INIT;
	struct instance t = {0};
	struct fixture f;
	pid_t java;

	opts.isolation = isolation;
	opts.cgroup = cgroup;
	if (!fixture_init_opts(&f, &opts))
		return;
	instance_start(&t, &f, spinner);
	java = java_of(&t);
	ck_assert_int_ge(getpriority(PRIO_PROCESS, (id_t)java),
			 JSL_RUNNER__BACKGROUND_NICE);
	wait_frozen(&t, java);
	expect_body(&t, "/spin", "fine");
	wait_frozen(&t, java);
	/* As a process would that the freeze has missed. */
	while (!t.ended && (kill(java, SIGCONT) == 0 || errno == ESRCH))
		pass_time(&f);
	expect_end(&t, JSL_STATUS_TIME_LIMIT,
		   "The instance used CPU time while it was frozen");
	jsl_instance_free(t.i);
	fixture_deinit(&f);
}

START_TEST(w7_an_idle_instance_is_frozen)
{
	freezes_and_thaws(JSL_ISOLATION_SANDBOX, JSL_CGROUP_NONE);
}
END_TEST

START_TEST(w7_an_idle_instance_is_frozen_in_a_control_group)
{
	freezes_and_thaws(JSL_ISOLATION_SANDBOX, JSL_CGROUP_AUTO);
}
END_TEST

START_TEST(w7_an_idle_instance_is_frozen_without_a_sandbox)
{
	freezes_and_thaws(JSL_ISOLATION_NONE, JSL_CGROUP_NONE);
}
END_TEST

START_TEST(w7_child_processes_freeze_and_end_with_their_instance)
{
	struct instance t = {0};
	pid_t pids[PIDS_MAX];
	struct fixture f;

	if (!fixture_init(&f))
		return;
	instance_start(
		&t, &f,
		HANDLER_WITH(
			"public static class Child { public static void main(String[] a)"
			"  throws Exception { System.out.println(); "
			"Thread.sleep(1000000); } }",
			"new ProcessBuilder(System.getProperty(\"java.home\") + "
			"\"/bin/java\","
			"  \"-Xmx16m\", \"-XX:+UseSerialGC\", \"-cp\", \"/jsl/classes\", "
			"\"H$Child\")"
			".start().getInputStream().read(); Thread.sleep(0);"));
	expect_body(&t, "/", "fine");
	ck_assert_int_eq(descendants(vm_of(&t)->box_pid, pids, 0), 2);
	wait_frozen(&t, pids[1]);
	jsl_instance_stop(t.i);
	expect_end(&t, JSL_STATUS_OK, "");
	expect_gone(pids, 2);
	jsl_instance_free(t.i);
	fixture_deinit(&f);
}
END_TEST

START_TEST(w5_a_call_that_a_killed_jvm_never_read_is_given_back)
{
	struct instance t = {0};
	struct fixture f;
	struct answer a;
	pid_t java;

	if (!fixture_init(&f))
		return;
	instance_start(&t, &f, spinner);
	expect_body(&t, "/", "fine");
	java = java_of(&t);
	ck_assert_int_eq(kill(java, SIGKILL), 0);
	expect_gone(&java, 1);
	send_get(&t, "/", &a);
	expect_end(&t, JSL_STATUS_SIGNAL, "The JVM died: signal 9 (SIGKILL)");
	ck_assert(!a.result.started);
	jsl_instance_free(t.i);
	fixture_deinit(&f);
}
END_TEST

/** Read @file of the group that shares the CPU with @t. Returns false if it has none. */
static bool read_group(struct instance *t, const char *file, char *text, size_t size)
{
	const struct jsl_runner__host *host = &t->f->runner->host;
	bool apart = host->cpu_groups.n_parents > 0;
	const struct jsl_runner__cgroups *g = apart ? &host->cpu_groups : &host->groups;
	char path[1024];

	if (g->n_parents == 0 || !g->parents[0].cpu)
		return false;
	snprintf(path, sizeof(path), "%s/jsl-box-%u/%s", g->parents[0].dir,
		 apart ? vm_of(t)->cpu_group.number : vm_of(t)->group.number, file);
	read_file(path, text, size);
	return true;
}

/** Wait until java is in its group, and the group has @weight of 1024. */
static void expect_weight(struct instance *t, int weight)
{
	bool v2 = t->f->runner->host.groups.v2;
	char text[256], pid[16];

	snprintf(pid, sizeof(pid), "%d\n", java_of(t));
	while (read_group(t, "cgroup.procs", text, sizeof(text)) &&
	       strstr(text, pid) == NULL)
		pass_time(t->f);
	while (read_group(t, v2 ? "cpu.weight" : "cpu.shares", text, sizeof(text)) &&
	       atoi(text) != (v2 ? weight * 100 / 1024 : weight))
		pass_time(t->f);
}

START_TEST(w8_owners_share_the_cpu_by_their_shares)
{
	struct instance t[] = {{.opts = {.owner = 1, .share = 1}},
			       {.opts = {.owner = 1, .share = 1}},
			       {.opts = {.owner = 2, .share = 3}},
			       {.opts = {.owner = 3, .share = 9}}};
	struct jsl_runner_opts opts = JSL_RUNNER_OPTS_INIT;
	struct answer a[JSL_COUNT(t)];
	struct fixture f;
	char text[64];

	opts.cgroup = JSL_CGROUP_AUTO;
	opts.limits.wall_ms = 1000000;
	if (!fixture_init_opts(&f, &opts))
		return;
	f.runner->host.applications.processors = 2;
	for (size_t i = 0; i < JSL_COUNT(t); i++) {
		instance_start(&t[i], &f, spinner);
		send_get(&t[i], t[i].opts.owner == 3 ? "/" : "/hang", &a[i]);
	}
	if (!read_group(&t[0], "cgroup.procs", text, sizeof(text)))
		fprintf(stderr, "SKIPPED: no control groups for the CPU\n");
	/* The third owner is frozen, and the others have the weight of two jobs. */
	expect_weight(&t[0], 256);
	expect_weight(&t[1], 256);
	expect_weight(&t[2], 1536);
	jsl_instance_free(t[2].i);
	t[2].i = NULL;
	expect_weight(&t[0], 1024);
	fixture_deinit(&f);
	for (size_t i = 0; i < JSL_COUNT(t); i++)
		jsl_instance_free(t[i].i);
}
END_TEST

START_TEST(w8_a_start_adds_weight_until_it_is_suspended)
{
	struct instance busy = {.opts.owner = 1}, starting = {.opts.owner = 2};
	struct jsl_runner_opts opts = JSL_RUNNER_OPTS_INIT;
	struct answer a;
	struct fixture f;

	opts.cgroup = JSL_CGROUP_AUTO;
	opts.limits.wall_ms = 1000000;
	if (!fixture_init_opts(&f, &opts))
		return;
	f.runner->host.applications.processors = 4;
	instance_start(&busy, &f, spinner);
	send_get(&busy, "/hang", &a);
	instance_begin(&starting, &f,
		       HANDLER_WITH("H() throws Exception { Thread.sleep(1000000); }",
				    "Thread.sleep(0);"));
	wait_until_running(&f, 2);
	expect_weight(&starting, (1024 + 512) / 2);
	expect_weight(&busy, (1024 + 512) / 2);
	jsl_instance_suspend_start(starting.i);
	expect_weight(&busy, 1024);
	starting.i->cpu.tenant = 1;
	jsl_instance_resume_start(starting.i);
	expect_weight(&starting, 512);
	expect_weight(&busy, 1024);
	jsl_instance_free(starting.i);
	instance_deinit(&busy);
}
END_TEST

/* Otherwise an owner could collect a whole weight with each of its instances. */
START_TEST(w8_idle_instances_that_are_not_frozen_share_the_cpu)
{
	static const char *const network[] = {"db.test:5432"};
	struct instance t[] = {{.opts = {.owner = 1, .share = 1}},
			       {.opts = {.owner = 1, .share = 1}},
			       {.opts = {.owner = 2, .share = 3}}};
	struct jsl_runner_opts opts = JSL_RUNNER_OPTS_INIT;
	struct answer a;
	struct fixture f;

	opts.cgroup = JSL_CGROUP_AUTO;
	opts.limits.wall_ms = 1000000;
	opts.network = network;
	opts.n_network = 1;
	if (!fixture_init_opts(&f, &opts))
		return;
	f.network = network;
	f.n_network = 1;
	for (size_t i = 0; i < JSL_COUNT(t); i++)
		instance_start(&t[i], &f, spinner);
	expect_weight(&t[0], 32);
	expect_weight(&t[2], 192);
	send_get(&t[2], "/hang", &a);
	expect_weight(&t[2], 1024);
	expect_weight(&t[1], 128);
	fixture_deinit(&f);
	for (size_t i = 0; i < JSL_COUNT(t); i++)
		jsl_instance_free(t[i].i);
}
END_TEST

START_TEST(a_call_postpones_the_class_archive)
{
	struct jsl_runner_opts opts = JSL_RUNNER_OPTS_INIT;
	struct instance t = {0};
	struct answer a;
	struct fixture f;

	if (!fixture_init_opts(&f, &opts))
		return;
	instance_start(&t, &f, spinner);
	while (!f.runner->archives.is_idle(f.runner))
		pass_time(&f);
	send_get(&t, "/hang", &a);
	ck_assert(!f.runner->archives.is_idle(f.runner));
	instance_deinit(&t);
}
END_TEST

SUITE_MAIN("runner instance idle", w7_an_idle_instance_is_frozen,
	   w7_an_idle_instance_is_frozen_in_a_control_group,
	   w7_an_idle_instance_is_frozen_without_a_sandbox,
	   w7_child_processes_freeze_and_end_with_their_instance,
	   w5_a_call_that_a_killed_jvm_never_read_is_given_back,
	   w8_a_start_adds_weight_until_it_is_suspended,
	   a_call_postpones_the_class_archive, w8_owners_share_the_cpu_by_their_shares,
	   w8_idle_instances_that_are_not_frozen_share_the_cpu)
