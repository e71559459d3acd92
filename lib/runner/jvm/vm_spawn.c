/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Starts the process of a JVM's box, with its descriptors and its control group.
 *
 * The box's user may lack access to some files. The runner opens these and passes the
 * descriptors.
 */

#include "config.h"

#include <errno.h>
#include <event2/buffer.h>
#include <fcntl.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <unistd.h>

#include <jsl/err.h>

#include "base/cleanup.h"
#include "base/log.h"
#include "base/util.h"
#include "io/release.h"
#include "runner/box/box_proto.h"
#include "runner/jvm/command.h"
#include "runner/jvm/launch.h"
#include "runner/jvm/vm_int.h"
#include "runner/network/sockets.h"

enum { CHILD_FDS = JSL_BOX_FD_RESOLV + 1 };

_Static_assert(CHILD_FDS <= JSL_RUNNER__CHILD_FDS_MAX, "a child must get all of them");

static int set_nonblocking(int fd)
{
	return fcntl(fd, F_SETFL, O_NONBLOCK) < 0 ? -errno : 0;
}

/** The pair of sockets to jsl-box. The kernel adds the sender's pid to each message. */
static int make_control(struct jsl_runner__vm *vm, int *ret_theirs)
{
	int pair[2], on = 1;

	if (socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, pair) < 0)
		return -errno;
	vm->control = pair[0];
	*ret_theirs = pair[1];
	if (setsockopt(vm->control, SOL_SOCKET, SO_PASSCRED, &on, sizeof(on)) < 0)
		return -errno;
	return set_nonblocking(vm->control);
}

static int make_stdin(struct jsl_runner__vm *vm, int *ret_theirs)
{
	int ends[2];

	if (pipe2(ends, O_CLOEXEC) < 0)
		return -errno;
	vm->stdin_reader = ends[0];
	vm->stdin_fd = ends[1];
	*ret_theirs = fcntl(ends[0], F_DUPFD_CLOEXEC, 0);
	return *ret_theirs < 0 ? -errno : set_nonblocking(ends[1]);
}

static int make_classes(struct jsl_runner__vm *vm, int *ret_theirs)
{
	vm->classes_fd = memfd_create("jsl-classes", MFD_CLOEXEC);
	if (vm->classes_fd < 0)
		return -errno;
	*ret_theirs = fcntl(vm->classes_fd, F_DUPFD_CLOEXEC, 0);
	if (*ret_theirs < 0)
		return -errno;
	if (vm->profile.kind == JSL_VM_COMPILER) /* it never gets classes */
		jsl_io_close(&vm->classes_fd);
	return 0;
}

static int make_stream(struct jsl_runner__vm *vm, struct jsl_runner__stream *s,
		       int *ret_theirs)
{
	int ends[2];

	s->vm = vm;
	s->buf = evbuffer_new();
	if (s->buf == NULL)
		return -ENOMEM;
	if (pipe2(ends, O_CLOEXEC) < 0)
		return -errno;
	s->fd = ends[0];
	*ret_theirs = ends[1];
	return set_nonblocking(ends[0]);
}

static int open_file(const char *path, int *ret_fd)
{
	*ret_fd = open(path, O_RDONLY | O_CLOEXEC);
	return *ret_fd < 0 ? -errno : 0;
}

/** A file in memory with @len @bytes, which its reader gets from the start. */
static int make_file(const char *bytes, size_t len, int *ret_fd)
{
	ssize_t n;

	*ret_fd = memfd_create("jsl-text", MFD_CLOEXEC);
	if (*ret_fd < 0)
		return -errno;
	n = pwrite(*ret_fd, bytes, len, 0);
	return n < 0 ? -errno : (size_t)n < len ? -ENOMEM : 0;
}

static int make_text(const char *text, int *ret_fd)
{
	return make_file(text, strlen(text), ret_fd);
}

/** The filter lacks sendmmsg, with which the C library would send two queries at once. */
static int make_resolver_files(int *theirs)
{
	int err = make_text("nameserver " JSL_BOX_RESOLVER "\n"
			    "options single-request timeout:15 attempts:2\n",
			    &theirs[JSL_BOX_FD_RESOLV]);

	return err != 0 ? err
			: make_text("hosts: files dns\n", &theirs[JSL_BOX_FD_NSSWITCH]);
}

/** Without "*" the C library reads only /etc/hosts, so an unlisted name fails at once. */
static int make_names(const struct jsl_runner__sockets *sockets, int *theirs)
{
	jsl_autofree char *hosts = jsl_runner__sockets_hosts(sockets);
	int err = hosts != NULL ? make_text(hosts, &theirs[JSL_BOX_FD_HOSTS]) : -ENOMEM;

	if (err == 0 && sockets->any_host)
		return make_resolver_files(theirs);
	return err != 0 ? err : make_text("hosts: files\n", &theirs[JSL_BOX_FD_NSSWITCH]);
}

static int make_surroundings(const struct jsl_runner__launch *l, int *theirs)
{
	int err = make_text("jsl:x:1000:1000::/tmp:/bin/false\n",
			    &theirs[JSL_BOX_FD_PASSWD]);

	if (err == 0)
		err = make_text("jsl:x:1000:\n", &theirs[JSL_BOX_FD_GROUP]);
	if (err == 0)
		err = make_file(l->environment, l->environment_len,
				&theirs[JSL_BOX_FD_ENVIRONMENT]);
	return err;
}

/** The keeper holds the lock of the volume from before the sandbox exists; see
 * box/keep.c. */
static int start_keeper(struct jsl_runner__vm *vm, int *theirs)
{
	char *const argv[] = {vm->host->box, (char *)JSL_BOX_KEEP, NULL};
	const int null = theirs[0], lock = vm->profile.volume->lock_fd;
	int fds[] = {null, null, null, [JSL_BOX_FD_CONTROL] = -1, lock};
	const struct jsl_runner__child_opts o = {.path = argv[0],
						 .argv = argv,
						 .fds = fds,
						 .n_fds = JSL_COUNT(fds) - (lock < 0),
						 .survives = true};
	int pair[2], err;

	if (socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, pair) < 0)
		return -errno;
	fds[JSL_BOX_FD_CONTROL] = pair[0];
	theirs[JSL_BOX_FD_KEEPER] = pair[1];
	err = jsl_runner__child_spawn(&vm->keeper, &o);
	(void)close(pair[0]);
	return err;
}

/** The child's descriptors have no gaps, so it gets all up to the last that it needs. */
static size_t count_fds(const int *theirs)
{
	size_t n = CHILD_FDS;

	while (n > JSL_BOX_FD_HOSTS && theirs[n - 1] < 0)
		n--;
	return n;
}

static int fill_gaps(int *theirs)
{
	int err = 0;

	for (size_t fd = JSL_BOX_FD_HOSTS; err == 0 && fd < count_fds(theirs); fd++)
		if (theirs[fd] < 0)
			err = open_file("/dev/null", &theirs[fd]);
	return err;
}

static int make_streams(struct jsl_runner__vm *vm, int *theirs)
{
	int err = make_stream(vm, &vm->frames, &theirs[JSL_BOX_FD_REPORT]);

	if (err == 0)
		err = make_stream(vm, &vm->out, &theirs[JSL_BOX_FD_STDOUT]);
	if (err == 0)
		err = make_stream(vm, &vm->err, &theirs[JSL_BOX_FD_STDERR]);
	if (err == 0)
		err = make_stream(vm, &vm->setup, &theirs[2]);
	return err;
}

/**
 * The agent and programs open these pipes by their names in /proc, so the box's user must
 * own them. If fchown() fails, changing the user fails too, and that error is reported.
 */
static void give_pipes(const struct jsl_runner__host *host, const int *theirs)
{
	for (int fd = JSL_BOX_FD_REPORT; host->user.drop && fd <= JSL_BOX_FD_STDERR; fd++)
		(void)!fchown(theirs[fd], host->user.uid, host->user.gid);
}

/** Open all descriptors. theirs[i] becomes the child's descriptor i. */
static int make_ends(struct jsl_runner__vm *vm, int *theirs)
{
	int err = open_file("/dev/null", &theirs[0]);

	if (err == 0)
		err = make_control(vm, &theirs[JSL_BOX_FD_CONTROL]);
	if (err == 0)
		err = make_stdin(vm, &theirs[JSL_BOX_FD_STDIN]);
	if (err == 0)
		err = make_classes(vm, &theirs[JSL_BOX_FD_CLASSES]);
	if (err == 0)
		err = make_streams(vm, theirs);
	if (err == 0)
		give_pipes(vm->host, theirs);
	if (err == 0)
		err = open_file(vm->host->jar, &theirs[JSL_BOX_FD_JAR]);
	if (err == 0)
		err = open_file(vm->host->box, &theirs[JSL_BOX_FD_SELF]);
	if (err == 0 && (vm->profile.has_sockets || vm->profile.application))
		err = make_names(vm->profile.sockets, theirs);
	if (err == 0 && vm->profile.application)
		err = make_surroundings(vm->profile.launch, theirs);
	if (err == 0 && jsl_runner__command_has_twin(vm->host, &vm->profile))
		err = open_file(vm->host->twin, &theirs[JSL_BOX_FD_TWIN]);
	if (err == 0 && vm->profile.volume != NULL)
		err = start_keeper(vm, theirs);
	if (err == 0)
		err = fill_gaps(theirs);
	vm->to_vm = evbuffer_new();
	return err == 0 && vm->to_vm == NULL ? -ENOMEM : err;
}

/** Results no longer list the layers of control groups. They are the last ones. */
static void lose_groups(struct jsl_runner__host *host)
{
	while (host->n_layers > 0 &&
	       strstr(host->layers[host->n_layers - 1], "-cgroup") != NULL)
		host->n_layers--;
	jsl_log_write(&host->log, JSL_LOG_WARN, "runner",
		      "%s has vanished or lost its controllers: programs run on without "
		      "control groups until the next start",
		      host->groups.parents[0].dir);
}

static int make_group(struct jsl_runner__vm *vm)
{
	bool lost = vm->host->groups.lost;
	int err = jsl_runner__cgroup_init(&vm->group, &vm->host->groups,
					  jsl_runner__group_memory(&vm->profile),
					  jsl_runner__group_pids(&vm->profile));

	if (!lost && vm->host->groups.lost)
		lose_groups(vm->host);
	if (err == 0)
		return 0;
	jsl_log_write(&vm->host->log, JSL_LOG_WARN, "runner",
		      "cannot create a control group for a box: %s", jsl_strerror(err));
	return JSL_E_SANDBOX;
}

/**
 * For some milliseconds bubblewrap's child does not notice that bwrap has died. So the
 * first start looks for a PID namespace that ends both. Without one the next start looks
 * again, since the system may allow it later.
 */
static enum jsl_runner__pid_ns pid_ns(struct jsl_runner__host *host)
{
	if (host->isolation == JSL_ISOLATION_NONE)
		return JSL_PID_NS_NONE; /* jsl-box ends its processes */
	if (host->pid_ns == JSL_PID_NS_NONE)
		host->pid_ns = jsl_runner__child_pid_ns(host->user.drop, host->user.uid,
							host->user.gid);
	return host->pid_ns;
}

/** Build the command, and add the shortcuts that it needs to @o. */
static int make_command(const struct jsl_runner__vm *vm, struct jsl_runner__child_opts *o,
			struct jsl_runner__command *ret_c)
{
	struct jsl_runner__profile p = vm->profile;
	struct jsl_runner__volume seen;

	if (p.volume != NULL) {
		seen = *p.volume;
		seen.dir = (char *)jsl_runner__shortcut(&o->shortcuts, &vm->host->user,
							seen.dir);
		p.volume = &seen;
	}
	if (p.sharing == JSL_SHARING_MAPS)
		p.archive =
			jsl_runner__shortcut(&o->shortcuts, &vm->host->user, p.archive);
	return jsl_runner__command_init(ret_c, vm->host, &p);
}

static int spawn(struct jsl_runner__vm *vm, int *theirs)
{
	struct jsl_runner__host *host = vm->host;
	struct jsl_runner__child_opts o = {
		.fds = theirs,
		.n_fds = count_fds(theirs),
		.drop = host->user.drop,
		.uid = host->user.uid,
		.gid = host->user.gid,
		.background = vm->priority != JSL_PRIORITY_NORMAL,
		.groups = vm->group.procs,
		.n_groups = vm->group.n_procs,
		.pid_ns = pid_ns(host),
	};
	struct jsl_runner__command c;
	int stdout_fd = theirs[1], err;

	err = make_command(vm, &o, &c);
	if (err == 0) {
		o.path = c.argv[0];
		o.argv = c.argv;
		theirs[1] = theirs[2]; /* bwrap writes nothing but errors of the set-up */
		err = jsl_runner__child_spawn(&vm->child, &o);
		theirs[1] = stdout_fd;
	}
	jsl_runner__command_deinit(&c);
	return err;
}

int jsl_runner__vm_spawn(struct jsl_runner__vm *vm)
{
	int theirs[CHILD_FDS];
	int err;

	if (!jsl_runner__host_find_bwrap(vm->host))
		return -ENOPKG;
	for (int i = 0; i < CHILD_FDS; i++)
		theirs[i] = -1;
	err = make_ends(vm, theirs);
	if (err == 0)
		err = jsl_runner__outbound_init(vm);
	if (err == 0)
		err = make_group(vm);
	if (err == 0)
		err = spawn(vm, theirs);
	jsl_runner__cgroup_close(&vm->group);
	for (int i = 0; i < CHILD_FDS; i++)
		jsl_io_close(&theirs[i]);
	return err;
}
