/* SPDX-License-Identifier: BSD-2-Clause */
/* Runs the verbs of a disk's driver; see driver.h. */

#include "config.h"

#include <ctype.h>
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <signal.h>
#include <spawn.h>
#include <stdio.h>
#include <string.h>
#include <sys/syscall.h>
#include <sys/wait.h>

#include <event2/event.h>

#include "app/peer/disks/driver.h"
#include "base/cleanup.h"
#include "base/clock.h"
#include "base/util.h"

#define SEARCH_PATH "PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"
#define OPTION	    "JSL_DISK_OPTION_"
#define READS_MAX   32 /* at a time, which empty a full pipe */

enum { VARIABLES_MAX = 6 + JSL_DISK_OPTIONS_MAX };

/* ---- output ---- */

static void close_event(struct event **event)
{
	int fd = *event != NULL ? event_get_fd(*event) : -1;

	if (*event != NULL)
		event_free(jsl_steal(event));
	if (fd >= 0)
		(void)close(fd);
}

static void read_output(struct driver_pipe *o)
{
	char bytes[PIPE_BUF];
	ssize_t n = 1;

	for (int i = 0; o->event != NULL && n > 0 && i < READS_MAX; i++) {
		n = read(event_get_fd(o->event), bytes, sizeof(bytes));
		if (n > 0)
			driver_output_add(&o->output, bytes, (size_t)n);
	}
	if (n == 0)
		close_event(&o->event);
}

static void on_output(evutil_socket_t fd, short what, void *arg)
{
	(void)fd;
	(void)what;
	read_output(arg);
}

/* A process that the driver has left behind may keep the pipe open. */
static void finish_output(struct driver_pipe *o)
{
	read_output(o);
	close_event(&o->event);
}

/* Returns the other end of the pipe, or -errno. */
static int open_output(const struct driver *d, struct driver_pipe *o)
{
	int ends[2];

	o->output = (struct driver_output){0};
	if (pipe2(ends, O_CLOEXEC) < 0)
		return -errno;
	o->event = event_new(d->owner->daemon->base, ends[0], EV_READ | EV_PERSIST,
			     on_output, o);
	if (o->event != NULL && fcntl(ends[0], F_SETFL, O_NONBLOCK) == 0 &&
	    event_add(o->event, NULL) == 0)
		return ends[1];
	if (o->event == NULL)
		(void)close(ends[0]);
	(void)close(ends[1]);
	return -ENOMEM;
}

/* ---- the end ---- */

/* A process that waits for a stalled disk may outlive its kill, so nobody waits for it.
 */
static void time_out(struct driver *d)
{
	(void)kill(-d->pid, SIGKILL);
	d->has_timed_out = true;
	(void)event_add(d->exit, NULL);
	snprintf(d->error, sizeof(d->error),
		 "the driver's %s has not finished within %" PRIu64
		 " ms; check the storage, or raise volumes { driver-timeout-ms }",
		 d->verb, d->owner->daemon->conf->volumes.driver_timeout_ms);
	d->on_end(d->arg, d->error);
}

static void on_exit_or_limit(evutil_socket_t fd, short what, void *arg)
{
	struct driver *d = arg;
	int status = -1;

	(void)fd;
	if ((what & EV_READ) == 0) {
		time_out(d);
		return;
	}
	(void)waitpid(d->pid, &status, 0);
	d->pid = 0;
	close_event(&d->exit);
	finish_output(&d->out);
	finish_output(&d->err);
	driver_output_explain(&d->err.output, d->verb, status, d->error);
	if (!d->has_timed_out)
		d->on_end(d->arg, status != 0 ? d->error : NULL);
}

void driver_deinit(struct driver *d)
{
	if (d->pid != 0) {
		(void)kill(-d->pid, SIGKILL);
		(void)waitpid(d->pid, NULL, WNOHANG);
	}
	d->pid = 0;
	close_event(&d->exit);
	close_event(&d->out.event);
	close_event(&d->err.event);
}

/* ---- the start ---- */

struct environment {
	char texts[VARIABLES_MAX]
		  [sizeof(OPTION) + JSL_DISK_NAME_MAX + 1 + JSL_DISK_VALUE_MAX];
	char *list[VARIABLES_MAX + 1];
	size_t n;
};

#define PUT(e, ...)                              \
	((e)->list[(e)->n] = (e)->texts[(e)->n], \
	 snprintf((e)->list[(e)->n++], sizeof((e)->texts[0]), __VA_ARGS__))

static void put_options(struct environment *e, const Store__Disk *disk)
{
	for (size_t i = 0; i < disk->n_options; i++) {
		PUT(e, OPTION "%s=%s", disk->options[i]->name, disk->options[i]->value);
		for (char *at = e->list[e->n - 1]; *at != '='; at++)
			*at = (char)toupper((unsigned char)*at);
	}
}

static const char *find_program(const struct jsl_conf *conf, const char *name,
				char ret_path[PATH_MAX])
{
	for (size_t i = 0; i < conf->n_drivers; i++)
		if (strcmp(conf->drivers[i].name, name) == 0)
			return conf->drivers[i].program;
	snprintf(ret_path, PATH_MAX, JSL_PKGLIBEXECDIR "/disk-drivers/%s", name);
	return access(ret_path, F_OK) == 0 ? ret_path : NULL;
}

/* It gets a session of its own, so that a kill reaches its children. Returns -errno. */
static int spawn(struct driver *d, const char *program, char *const *environment, int out,
		 int err)
{
	char *const argv[] = {(char *)program, (char *)d->verb, NULL};
	posix_spawn_file_actions_t files;
	posix_spawnattr_t attributes;
	sigset_t all, none;
	int r;

	sigfillset(&all);
	sigemptyset(&none);
	posix_spawnattr_init(&attributes);
	posix_spawnattr_setsigdefault(&attributes, &all);
	posix_spawnattr_setsigmask(&attributes, &none);
	posix_spawnattr_setflags(&attributes, POSIX_SPAWN_SETSID | POSIX_SPAWN_SETSIGDEF |
						      POSIX_SPAWN_SETSIGMASK);
	posix_spawn_file_actions_init(&files);
	if (posix_spawn_file_actions_addopen(&files, 0, "/dev/null", O_RDONLY, 0) != 0 ||
	    posix_spawn_file_actions_adddup2(&files, out, 1) != 0 ||
	    posix_spawn_file_actions_adddup2(&files, err, 2) != 0)
		r = ENOMEM;
	else
		r = posix_spawn(&d->pid, program, &files, &attributes, argv, environment);
	posix_spawn_file_actions_destroy(&files);
	posix_spawnattr_destroy(&attributes);
	return -r;
}

static int start(struct driver *d, const char *program, char *const *environment)
{
	struct timeval limit =
		jsl_timeval(d->owner->daemon->conf->volumes.driver_timeout_ms * 1000);
	jsl_autoclose int out = open_output(d, &d->out);
	jsl_autoclose int err = open_output(d, &d->err);
	jsl_autoclose int pidfd = -1;
	int r = out < 0 || err < 0 ? -EMFILE : spawn(d, program, environment, out, err);

	if (r < 0)
		return r;
	pidfd = (int)syscall(SYS_pidfd_open, d->pid, 0);
	if (pidfd < 0)
		return -errno;
	d->exit = event_new(d->owner->daemon->base, pidfd, EV_READ, on_exit_or_limit, d);
	if (d->exit == NULL)
		return -ENOMEM;
	(void)jsl_steal_fd(&pidfd);
	return event_add(d->exit, &limit) == 0 ? 0 : -ENOMEM;
}

const char *driver_run(struct driver *d, const char *verb, const Store__Disk *disk,
		       uint64_t epoch, uint32_t size_gb)
{
	char path[PATH_MAX];
	const char *program = find_program(d->owner->daemon->conf, disk->driver, path);
	struct environment e = {.n = 0};
	int r;

	if (program == NULL) {
		snprintf(d->error, sizeof(d->error),
			 "it has no driver %s; install the package of that driver, such "
			 "as jsl-disk-rbd, or name its program with disk-driver %s { "
			 "program } in jsl.conf",
			 disk->driver, disk->driver);
		return d->error;
	}
	PUT(&e, SEARCH_PATH);
	PUT(&e, "JSL_DISK_NAME=%s", disk->name);
	PUT(&e, "JSL_DISK_ID=%016" PRIx64, disk->id);
	PUT(&e, "JSL_DISK_EPOCH=%" PRIu64, epoch);
	PUT(&e, "JSL_DISK_SIZE_GB=%" PRIu32, size_gb);
	PUT(&e, "JSL_WORKER=%" PRIu64, d->owner->self->id);
	put_options(&e, disk);
	d->verb = verb;
	d->has_timed_out = false;
	r = start(d, program, e.list);
	if (r == 0)
		return NULL;
	driver_deinit(d);
	snprintf(d->error, sizeof(d->error), "it cannot run the driver %.255s: %s",
		 program, strerror(-r));
	return d->error;
}
