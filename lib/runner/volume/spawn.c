/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The sandbox of jsl-volume; see spawn.h. Its directories are mounts, because ".." leads
 * out of a directory that is passed as a descriptor. Without isolation they are passed
 * that way, since the runner's user may be unable to reach them.
 */

#include "config.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <unistd.h>

#include "base/cleanup.h"
#include "base/file.h"
#include "base/format.h"
#include "base/util.h"
#include "io/release.h"
#include "runner/jvm/command_int.h"
#include "runner/volume/helper/volume_proto.h"
#include "runner/volume/spawn.h"

#define PROGRAM_IN_BOX "/jsl-volume"

struct start {
	struct jsl_runner__host *host;
	const struct jsl_volume_task_opts *opts;
	const char *dirs[JSL_VOLUME_DIRS]; /* NULL: the task does not have it */
	char parent[PATH_MAX];		   /* memory for one of them */
	int fds[JSL_VOLUME_FDS];	   /* of the child */
	bool has_home;			   /* credentials_dir can be mounted */
	struct jsl_runner__child_opts child;
	struct jsl_runner__command command;
};

static bool is_sandboxed(const struct start *s)
{
	return s->host->isolation != JSL_ISOLATION_NONE;
}

static bool has_remote_repository(const struct start *s)
{
	return s->opts->repository != NULL && s->opts->repository->location[0] != '/';
}

static void add_mount(struct start *s, const char *how, const char *path,
		      const char *place)
{
	jsl_runner__args_mount(
		&s->command, how,
		jsl_runner__shortcut(&s->child.shortcuts, &s->host->user, path), place);
}

static void add_dirs(struct start *s)
{
	static const char *const places[] = JSL_VOLUME_PLACES;

	for (int i = 0; i < JSL_VOLUME_DIRS; i++)
		if (s->dirs[i] != NULL)
			add_mount(s,
				  jsl_volume_writes(s->opts->kind, i) ? "--bind"
								      : "--ro-bind",
				  s->dirs[i], places[i]);
}

/** restic may start ssh or rclone. No directory here has the machine's secrets. */
static void add_restic(struct start *s)
{
	static const char *const system[] = {"/bin",
					     "/usr/bin",
					     "/usr/local/bin",
					     "/etc/hosts",
					     "/etc/nsswitch.conf",
					     "/etc/resolv.conf",
					     "/etc/ssl/certs",
					     "/usr/share/ca-certificates",
					     "/usr/local/share/ca-certificates"};
	static const char *const devices[] = {"/dev/null", "/dev/urandom"};
	const struct jsl_volume_repository *r = s->opts->repository;
	struct jsl_runner__command *c = &s->command;

	jsl_runner__args(c, (const char *const[]){"--hostname", r->host, "--proc",
						  "/proc", "--tmpfs", "/tmp", NULL});
	jsl_runner__args_mount(c, "--symlink", JSL_VOLUME_PASSWD, "/etc/passwd");
	for (size_t i = 0; i < JSL_COUNT(system); i++)
		jsl_runner__args_mount(c, "--ro-bind-try", system[i], system[i]);
	for (size_t i = 0; i < JSL_COUNT(devices); i++)
		jsl_runner__args_mount(c, "--dev-bind", devices[i], devices[i]);
	add_mount(s, "--ro-bind", r->restic, JSL_VOLUME_RESTIC);
	if (s->has_home)
		add_mount(s, "--ro-bind", r->credentials_dir, r->credentials_dir);
}

/**
 * There is no --new-session. The child already has a session without a terminal, and
 * signals and priorities must reach jsl-volume through that process group.
 */
static void add_bwrap(struct start *s)
{
	static const char *const namespaces[] = {
		"--unshare-user", "--unshare-pid", "--unshare-ipc", "--unshare-uts",
		"--unshare-cgroup-try", "--as-pid-1", "--die-with-parent", "--clearenv",
		"--uid", "1000", "--gid", "1000",
		/* These apply only to the files of the runner's user. */
		"--cap-add", "CAP_DAC_OVERRIDE", "--cap-add", "CAP_DAC_READ_SEARCH",
		"--cap-add", "CAP_FOWNER", NULL};
	static const char *const libraries[] = {"/lib",		  "/lib64",
						"/usr/lib",	  "/usr/lib64",
						"/usr/local/lib", "/etc/ld.so.cache"};
	struct jsl_runner__command *c = &s->command;

	jsl_runner__arg(c, "%s", s->host->bwrap);
	jsl_runner__args(c, namespaces);
	if (!has_remote_repository(s))
		jsl_runner__arg(c, "--unshare-net");
	for (size_t i = 0; i < JSL_COUNT(libraries); i++)
		jsl_runner__args_mount(c, "--ro-bind-try", libraries[i], libraries[i]);
	if (s->opts->repository != NULL)
		add_restic(s);
	add_dirs(s);
	jsl_runner__args(c, (const char *const[]){"--perms", "0555", "--file", NULL});
	jsl_runner__arg(c, "%d", JSL_VOLUME_FD_SELF);
	jsl_runner__args(c, (const char *const[]){PROGRAM_IN_BOX, "--remount-ro", "/",
						  "--chdir", "/", "--", PROGRAM_IN_BOX,
						  NULL});
}

static int open_program(struct start *s)
{
	const char *box = s->host->box, *slash = strrchr(box, '/');
	int dir_len = slash != NULL ? (int)(slash + 1 - box) : 0;
	jsl_autofree char *path = jsl_format("%.*sjsl-volume", dir_len, box);

	if (path == NULL)
		return -ENOMEM;
	s->fds[JSL_VOLUME_FD_SELF] = open(path, O_RDONLY | O_CLOEXEC);
	if (s->fds[JSL_VOLUME_FD_SELF] < 0)
		return errno == ENOENT ? -ENOPKG : -errno;
	return 0;
}

static int make_pair(int type, int *ret_ours, int *ret_theirs)
{
	int pair[2];

	if (socketpair(AF_UNIX, type | SOCK_CLOEXEC, 0, pair) < 0)
		return -errno;
	*ret_ours = pair[0];
	*ret_theirs = pair[1];
	return fcntl(pair[0], F_SETFL, O_NONBLOCK) < 0 ? -errno : 0;
}

/** Returns "" if the id is unknown. */
static void read_boot_id(char ret_id[JSL_VOLUME_BOOT_ID_BYTES])
{
	(void)jsl_file_load_start(AT_FDCWD, "/proc/sys/kernel/random/boot_id", ret_id,
				  JSL_VOLUME_BOOT_ID_BYTES);
}

/**
 * Returns a descriptor, or -1 for a @path of NULL. A failure is noted in @request, so
 * that the task fails in the same way with and without a sandbox.
 */
static int open_for(struct jsl_volume_request *request, const char *path, int flags,
		    const char *what)
{
	int fd = path != NULL ? open(path, flags | O_CLOEXEC) : -1;

	if (path != NULL && fd < 0 && request->open_err == 0) {
		request->open_err = (flags & O_DIRECTORY) != 0 ? -errno : -ENOKEY;
		snprintf(request->open_message, sizeof(request->open_message),
			 "cannot open %s: %s", what, strerror(errno));
	}
	return fd;
}

static void open_dirs(struct start *s, struct jsl_volume_request *request)
{
	for (size_t i = 0; i < JSL_VOLUME_DIRS; i++) {
		bool has_failed = request->open_err != 0;
		jsl_autoclose int fd = open_for(request, s->dirs[i], O_PATH | O_DIRECTORY,
						i == JSL_VOLUME_DIR_REPOSITORY
							? "the repository"
							: "a directory of the volume");

		if (fd < 0)
			s->dirs[i] = NULL;
		else if (!is_sandboxed(s))
			s->fds[JSL_VOLUME_FD_DIRS + i] = jsl_steal_fd(&fd);
		if (i == JSL_VOLUME_DIR_REPOSITORY && s->opts->snapshot != NULL &&
		    !has_failed && request->open_err == -ENOENT)
			snprintf(request->open_message, sizeof(request->open_message),
				 "the volume has no snapshots on this worker");
	}
}

static void find_home(struct start *s, struct jsl_volume_request *request)
{
	const char *dir = s->opts->repository->credentials_dir;

	if (dir == NULL || !is_sandboxed(s))
		return;
	s->has_home = access(dir, F_OK) == 0;
	if (s->has_home)
		return;
	request->open_err = -ENOKEY;
	snprintf(request->open_message, sizeof(request->open_message),
		 "cannot open the credentials directory %.300s: %s", dir,
		 strerror(errno));
}

#define COPY_TEXT(to, text) snprintf(to, sizeof(to), "%s", (text) != NULL ? (text) : "")

/** The credentials travel as descriptors, so that no command line has them. */
static void describe_restic(struct start *s, struct jsl_volume_request *request)
{
	const struct jsl_volume_task_opts *o = s->opts;
	const struct jsl_volume_repository *r = o->repository;
	struct jsl_volume_restic *to = &request->restic;

	*to = (struct jsl_volume_restic){.timeout_ms = r->timeout_ms,
					 .time_ms = o->time_ms,
					 .digest = o->digest,
					 .read_percent = o->read_percent,
					 .is_urgent = o->is_urgent,
					 .keep_last = o->keep_last,
					 .keep_hourly = o->keep_hourly,
					 .keep_daily = o->keep_daily,
					 .keep_weekly = o->keep_weekly};
	snprintf(to->program, sizeof(to->program), "%s",
		 is_sandboxed(s) ? JSL_VOLUME_RESTIC : r->restic);
	COPY_TEXT(to->location, r->location);
	COPY_TEXT(to->home, r->credentials_dir);
	COPY_TEXT(to->host, r->host);
	COPY_TEXT(to->former_host, o->former_host);
	COPY_TEXT(to->snapshot, o->snapshot);
	COPY_TEXT(to->tags,
		  o->kind == JSL_VOLUME_EXPIRE && o->forget != NULL ? "" : o->tags);
	COPY_TEXT(to->twin, o->twin);
	COPY_TEXT(to->witness, o->witness);
	COPY_TEXT(to->forget, o->forget);
	/* Only the directory of the repository is missing. */
	if (request->open_err == -ENOENT && o->kind == JSL_VOLUME_BACKUP &&
	    o->witness != NULL && (o->dir == NULL || s->dirs[JSL_VOLUME_DIR] != NULL))
		request->open_err = -ESTALE;
	find_home(s, request);
	s->fds[JSL_VOLUME_FD_PASSWORD] = open_for(
		request, r->password_file, O_RDONLY | O_NONBLOCK, "the password file");
	s->fds[JSL_VOLUME_FD_ENVIRONMENT] =
		open_for(request, r->environment_file, O_RDONLY | O_NONBLOCK,
			 "the environment file");
}

static void describe_entry(struct start *s, struct jsl_volume_request *request)
{
	const struct jsl_volume_task_opts *o = s->opts;

	COPY_TEXT(request->path, o->path);
	request->is_directory = o->is_directory;
	request->is_recursive = o->is_recursive;
	request->used_bytes = o->used_bytes;
	if (o->dir == NULL || !jsl_volume_moves_entry(o->kind))
		return;
	COPY_TEXT(request->dir_name, basename(o->dir));
	COPY_TEXT(request->index_name, basename(o->index));
	COPY_TEXT(s->parent, o->dir);
	*strrchr(s->parent, '/') = '\0';
	s->dirs[JSL_VOLUME_DIR] = s->parent;
}

static int send_request(struct start *s, int control)
{
	struct jsl_volume_request request = {.kind = s->opts->kind,
					     .compression = s->opts->compression,
					     .max_bytes = s->opts->max_bytes,
					     .reserve_bytes = s->opts->reserve_bytes,
					     .replicates = s->opts->replicates,
					     .is_sandboxed = is_sandboxed(s),
					     .has_dir = s->opts->dir != NULL};

	read_boot_id(request.boot_id);
	describe_entry(s, &request);
	open_dirs(s, &request);
	if (s->opts->repository != NULL)
		describe_restic(s, &request);
	return send(control, &request, sizeof(request), MSG_NOSIGNAL) < 0 ? -errno : 0;
}

/** A mirror task needs normal priority in the end; see run_in_background(). */
static bool is_background(const struct start *s)
{
	if (s->opts->kind == JSL_VOLUME_MIRROR)
		return s->host->can_background;
	return !jsl_volume_is_urgent(s->opts->kind, s->opts->is_urgent);
}

static enum jsl_runner__pid_ns pid_ns(const struct start *s)
{
	struct jsl_runner__host *host = s->host;

	if (!is_sandboxed(s))
		return JSL_PID_NS_NONE;
	if (host->pid_ns == JSL_PID_NS_NONE)
		host->pid_ns = jsl_runner__child_pid_ns(host->user.drop, host->user.uid,
							host->user.gid);
	return host->pid_ns;
}

static int start_child(struct start *s, struct jsl_runner__volume_process *p)
{
	jsl_autoclose int null = open("/dev/null", O_RDWR | O_CLOEXEC);
	int fds[JSL_VOLUME_FDS];

	if (null < 0)
		return -errno;
	if (is_sandboxed(s))
		add_bwrap(s);
	else
		jsl_runner__arg(&s->command, "/proc/self/fd/%d", JSL_VOLUME_FD_SELF);
	if (s->command.failed)
		return -ENOMEM;
	for (size_t i = 0; i < JSL_VOLUME_FDS; i++)
		fds[i] = s->fds[i] >= 0 ? s->fds[i] : null;
	fds[STDERR_FILENO] = p->errors;
	if (s->opts->lock_fd >= 0)
		fds[JSL_VOLUME_FD_LOCK] = (int)s->opts->lock_fd;
	s->child = (struct jsl_runner__child_opts){.path = s->command.argv[0],
						   .argv = s->command.argv,
						   .fds = fds,
						   .n_fds = JSL_VOLUME_FDS,
						   .drop = s->host->user.drop,
						   .uid = s->host->user.uid,
						   .gid = s->host->user.gid,
						   .background = is_background(s),
						   .pid_ns = pid_ns(s),
						   .shortcuts = s->child.shortcuts};
	return jsl_runner__child_spawn(&p->child, &s->child);
}

static int make_ends(struct start *s, struct jsl_runner__volume_process *p)
{
	int err = make_pair(SOCK_SEQPACKET, &p->control, &s->fds[JSL_VOLUME_FD_CONTROL]);

	if (err == 0)
		err = make_pair(SOCK_STREAM, &p->data, &s->fds[JSL_VOLUME_FD_DATA]);
	if (err != 0)
		return err;
	p->errors = memfd_create("jsl-errors", MFD_CLOEXEC);
	return p->errors < 0 ? -errno : 0;
}

int jsl_runner__volume_spawn(struct jsl_runner__volume_process *p,
			     struct jsl_runner__host *host,
			     const struct jsl_volume_task_opts *opts)
{
	struct start s = {.host = host, .opts = opts, .dirs = {opts->dir}};
	int err;

	*p = (struct jsl_runner__volume_process){
		.child.pidfd = -1, .control = -1, .data = -1, .errors = -1};
	if (!jsl_runner__host_find_bwrap(host))
		return -ENOPKG;
	if (opts->kind == JSL_VOLUME_MIRROR) {
		s.dirs[JSL_VOLUME_DIR_MIRROR] = opts->mirror;
		s.dirs[JSL_VOLUME_DIR_INDEX] = opts->index;
	}
	if (opts->repository != NULL && !has_remote_repository(&s))
		s.dirs[JSL_VOLUME_DIR_REPOSITORY] = opts->repository->location;
	for (size_t i = 0; i < JSL_VOLUME_FDS; i++)
		s.fds[i] = -1;
	err = open_program(&s);
	if (err == 0)
		err = make_ends(&s, p);
	if (err == 0)
		err = send_request(&s, p->control);
	if (err == 0)
		err = start_child(&s, p);
	jsl_runner__command_deinit(&s.command);
	for (size_t i = 0; i < JSL_VOLUME_FDS; i++)
		jsl_io_close(&s.fds[i]);
	return err;
}
