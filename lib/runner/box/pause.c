/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Pauses all processes of a box, so that its files do not change; box_proto.h has the
 * messages. Unlike a freeze, a pause is confirmed. A thread stops only between two system
 * calls, so a stopped thread is not inside a write.
 *
 * waitpid() reports only on children, so this reads the states of all threads. No step
 * blocks, and a program that keeps continuing itself merely gets no confirmation.
 */

#include "config.h"

#include "box.h"

#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "base/clock.h"
#include "base/file.h"
#include "base/util.h"

enum { PATH_SIZE = 64 };

/** Without a sandbox, /proc also lists the processes of the host. */
static pid_t next_process(const struct box_opts *o, DIR *proc)
{
	pid_t pid;

	do
		pid = box_next_id(proc);
	while (pid != 0 && !o->sandbox && getsid(pid) != getsid(0));
	return pid;
}

/** After vfork, a thread cannot stop until its child runs. Neither can it continue. */
static bool awaits_vfork(pid_t thread)
{
	char text[32];
	long nr;

	box_read_proc(thread, "syscall", text, sizeof(text));
	if (sscanf(text, "%ld", &nr) != 1)
		return false;
#ifdef SYS_vfork
	if (nr == SYS_vfork)
		return true;
#endif
	return nr == SYS_clone || nr == SYS_clone3;
}

static bool has_stopped(pid_t thread)
{
	char state = box_thread_state(thread);

	return state == 'D' ? awaits_vfork(thread) : state != 'R' && state != 'S';
}

/** Returns true if all threads of @pid have stopped or ended. */
static bool stop_process(pid_t pid)
{
	char path[PATH_SIZE];
	DIR *threads;
	pid_t thread;

	snprintf(path, sizeof(path), "/proc/%d/task", (int)pid);
	if (kill(pid, SIGSTOP) < 0)
		return true;
	threads = opendir(path);
	if (threads == NULL)
		return false;
	do
		thread = box_next_id(threads);
	while (thread != 0 && has_stopped(thread));
	closedir(threads);
	return thread == 0;
}

/** The twin may finish its drop, because it changes no file. */
static bool stop_all(const struct box_sleep *s)
{
	DIR *proc = opendir("/proc");
	bool have_stopped = true;

	if (proc == NULL)
		return false;
	for (pid_t pid; (pid = next_process(s->opts, proc)) != 0;)
		if (pid != s->twin || s->phase != BOX_DROPPING)
			have_stopped &= stop_process(pid);
	closedir(proc);
	return have_stopped;
}

void box_pause_begin(struct box_pause *p, const struct box_sleep *s, uint32_t serial)
{
	s->instance->is_paused = true;
	p->serial = serial;
	p->look_ms = 1;
	p->look_us = 0;
	p->recent[p->n % BOX_PAUSES_MAX].from_us = jsl_clock_us(CLOCK_MONOTONIC);
}

void box_pause_step(struct box_pause *p, const struct box_sleep *s, uint64_t now_us)
{
	int passes = 0;

	if (p->look_ms == 0 || now_us < p->look_us)
		return;
	/* The second pass finds the children that were born during the first. */
	while (passes < 2 && stop_all(s))
		passes++;
	if (passes == 2) {
		p->look_ms = 0;
		box_send(&(struct jsl_box_message){.type = JSL_BOX_PAUSED,
						   .serial = p->serial});
		return;
	}
	p->look_us = now_us + (uint64_t)p->look_ms * 1000;
	p->look_ms = (int)jsl_min(2 * (uint64_t)p->look_ms, BOX_WATCH_MS);
}

/** The agent subtracts these times from its timeouts; see Pauses.java. */
static void publish(const struct box_pause *p, int classes)
{
	int fd = openat(classes, JSL_BOX_PAUSES,
			O_WRONLY | O_CREAT | O_TRUNC | O_NOFOLLOW | O_CLOEXEC, 0644);

	if (fd < 0)
		return;
	(void)jsl_file_write_all(fd, p->recent, sizeof(p->recent));
	close(fd);
}

/** Without a sandbox, a freeze or a sleep stops only java. */
static void continue_others(const struct box_sleep *s)
{
	DIR *proc = opendir("/proc");

	if (proc == NULL)
		return;
	for (pid_t pid; (pid = next_process(s->opts, proc)) != 0;)
		if (pid != s->java)
			kill(pid, SIGCONT);
	closedir(proc);
}

void box_pause_end(struct box_pause *p, const struct box_sleep *s, int classes)
{
	s->instance->is_paused = false;
	p->look_ms = 0;
	p->recent[p->n++ % BOX_PAUSES_MAX].to_us = jsl_clock_us(CLOCK_MONOTONIC);
	publish(p, classes);
	if (!s->opts->sandbox)
		continue_others(s);
	if (s->instance->frozen_look_ms == 0)
		box_instance_thaw(s->instance, s->opts, s->java);
}
