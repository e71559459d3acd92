/* SPDX-License-Identifier: BSD-2-Clause */
/* Reads the options of a runner and examines the machine; see host.h. */

#include "config.h"

#include <assert.h>
#include <errno.h>
#include <fcntl.h>
#include <pwd.h>
#include <sched.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include <jsl/err.h>

#include "base/cleanup.h"
#include "base/file.h"
#include "base/format.h"
#include "base/log.h"
#include "base/util.h"
#include "base/which.h"
#include "runner/box/box_proto.h"
#include "runner/host/host.h"
#include "runner/network/relay.h"

enum {
	/* Frameworks size their pools by the processors, which all instances share. */
	PROCESSORS_MAX = 8,
	USUAL_WATCHERS = 128, /* the kernel's default for each user */
	WATCHER_SHARES = 4    /* an owner gets one of them */
};

static uint32_t or_default(uint32_t n, uint32_t otherwise)
{
	return n != 0 ? n : otherwise;
}

static void set_limits(struct jsl_limits *l, const struct jsl_limits *given)
{
	static const struct jsl_limits d = JSL_LIMITS_INIT;

	l->compile_wall_ms = or_default(given->compile_wall_ms, d.compile_wall_ms);
	l->compile_memory_mb = or_default(given->compile_memory_mb, d.compile_memory_mb);
	l->wall_ms = or_default(given->wall_ms, d.wall_ms);
	l->cpu_ms = or_default(given->cpu_ms, d.cpu_ms);
	l->memory_mb = or_default(given->memory_mb, d.memory_mb);
	l->output_kb = or_default(given->output_kb, d.output_kb);
	l->processes = or_default(given->processes, d.processes);
	l->disk_mb = or_default(given->disk_mb, d.disk_mb);
	l->inodes = or_default(given->inodes, d.inodes);
	if (l->compile_memory_mb < JSL_RUNNER__COMPILER_MB_MIN)
		l->compile_memory_mb = JSL_RUNNER__COMPILER_MB_MIN;
	if (l->memory_mb < JSL_RUNNER__RUN_MB_MIN)
		l->memory_mb = JSL_RUNNER__RUN_MB_MIN;
}

/** Returns @l with the sizes that @given (may be NULL) sets for applications. */
static struct jsl_limits with_sizes(struct jsl_limits l, const struct jsl_limits *given)
{
	if (given == NULL)
		return l;
	l.memory_mb = or_default(given->memory_mb, l.memory_mb);
	l.processes = or_default(given->processes, l.processes);
	l.disk_mb = or_default(given->disk_mb, l.disk_mb);
	l.inodes = or_default(given->inodes, l.inodes);
	return l;
}

static uint32_t count_processors(void)
{
	cpu_set_t set;

	if (sched_getaffinity(0, sizeof(set), &set) < 0)
		return PROCESSORS_MAX; /* there are too many for the set */
	return (uint32_t)jsl_min((uint32_t)CPU_COUNT(&set), PROCESSORS_MAX);
}

static uint32_t watchers_of_user(void)
{
	static const char path[] = "/proc/sys/fs/inotify/max_user_instances";
	char text[16];

	if (jsl_file_load_start(AT_FDCWD, path, text, sizeof(text)) <= 0)
		return USUAL_WATCHERS;
	return (uint32_t)strtoul(text, NULL, 10);
}

static void init_applications(struct jsl_runner__host *host,
			      const struct jsl_runner_opts *opts)
{
	struct jsl_runner__applications *a = &host->applications;

	a->enabled = opts->applications != 0;
	a->native = host->native || opts->application_native != 0;
	a->defaults = with_sizes(host->limits, opts->application_defaults);
	a->maxima = with_sizes(a->defaults, opts->application_limits);
	a->processors = count_processors();
	a->owner_watchers = watchers_of_user() / WATCHER_SHARES;
}

/**
 * Rule 11: root runs no program. Boxes are built by an unprivileged user, or not at all.
 */
static int find_user(struct jsl_runner__host *host, const char *user, char *errmsg,
		     size_t size)
{
	const struct passwd *pw;

	if (geteuid() != 0)
		return 0;
	pw = user != NULL ? getpwnam(user) : NULL;
	if (pw == NULL)
		return jsl_refuse(
			errmsg, size, -EINVAL,
			"runner: user \"%s\", who should run programs, does not exist",
			user != NULL ? user : "");
	if (pw->pw_uid == 0 || pw->pw_gid == 0)
		return jsl_refuse(
			errmsg, size, -EINVAL,
			"runner: user \"%s\" must not run programs: it has the uid "
			"or gid of root",
			user);
	host->user.drop = true;
	host->user.uid = pw->pw_uid;
	host->user.gid = pw->pw_gid;
	return 0;
}

static int find_file(char **ret_path, const char *given, const char *installed,
		     char *errmsg, size_t size)
{
	*ret_path = strdup(given != NULL ? given : installed);
	if (*ret_path == NULL)
		return -ENOMEM;
	if (access(*ret_path, R_OK) < 0) {
		int err = -errno;

		return jsl_refuse(errmsg, size, err, "runner: %s: %s", *ret_path,
				  jsl_strerror(err));
	}
	return 0;
}

/** Without the file, instances still start, and the check of hibernation names it. */
static int find_twin(struct jsl_runner__host *host)
{
	const char *slash = strrchr(host->box, '/');
	int dir_len = slash != NULL ? (int)(slash + 1 - host->box) : 0;
	jsl_autofree char *path =
		jsl_format("%.*s" JSL_RUNNER__TWIN_FILE, dir_len, host->box);

	if (path == NULL)
		return -ENOMEM;
	if (JSL_HAS_TWIN && access(path, R_OK) == 0)
		host->twin = jsl_steal(&path);
	return 0;
}

static int find_groups(struct jsl_runner__host *host, enum jsl_cgroup wanted,
		       char *errmsg, size_t size)
{
	int err;

	if (wanted == JSL_CGROUP_NONE)
		return 0;
	err = jsl_runner__cgroups_claim(&host->groups);
	if (err != 0 && wanted == JSL_CGROUP_REQUIRED)
		return jsl_refuse(
			errmsg, size, JSL_E_SANDBOX,
			"runner: control groups are required, but not available: %s",
			host->groups.why);
	if (err != 0)
		jsl_log_write(&host->log, JSL_LOG_VERBOSE, "runner",
			      "no control groups: %s", host->groups.why);
	return 0;
}

static void add_layer(struct jsl_runner__host *host, const char *name)
{
	assert(host->n_layers < JSL_RUNNER__LAYERS_MAX);
	host->layers[host->n_layers++] = name;
}

/** The layers of isolation that boxes have, as every result lists them (rule 5). */
static void find_layers(struct jsl_runner__host *host)
{
	static const char *const sandbox[] = {"user-namespace",
					      "pid-namespace",
					      "mount-namespace",
					      "network-namespace",
					      "ipc-namespace",
					      "uts-namespace",
					      "read-only-root",
					      "sized-tmpfs",
					      "no-capabilities",
					      "no-new-privileges",
					      JSL_RUNNER__FILTER_LAYER,
					      "resource-limits",
					      "memory-watch",
					      "clean-environment",
					      "new-session"};
	bool memory = false, pids = false;

	host->n_layers = 0;
	if (host->user.drop) /* only if there was another user to leave */
		add_layer(host, "unprivileged-user");
	if (host->isolation == JSL_ISOLATION_SANDBOX)
		for (size_t i = 0; i < JSL_COUNT(sandbox); i++)
			add_layer(host, sandbox[i]);
	for (size_t i = 0; i < host->groups.n_parents; i++) {
		memory = memory || host->groups.parents[i].memory;
		pids = pids || host->groups.parents[i].pids;
	}
	if (memory)
		add_layer(host, "memory-cgroup");
	if (pids)
		add_layer(host, "process-cgroup");
}

void jsl_runner__host_init(struct jsl_runner__host *host,
			   const struct jsl_runner_opts *opts, struct event *work)
{
	host->base = opts->base;
	host->work = work;
	host->log = opts->log;
	host->isolation = opts->isolation;
	host->native = opts->native != 0;
	host->loopback = opts->loopback != 0;
	host->can_background = jsl_runner__child_can_background();
	set_limits(&host->limits, &opts->limits);
	init_applications(host, opts);
	host->stack_mb = opts->stack_mb != 0 ? (uint32_t)opts->stack_mb : 1;
	jsl_runner__network_init(&host->network, opts, &host->stats);
}

void jsl_runner__host_deinit(struct jsl_runner__host *host)
{
	jsl_runner__relays_end(&host->network);
	jsl_runner__network_deinit(&host->network);
	jsl_runner__jdks_deinit(host);
	jsl_runner__classpath_deinit(&host->classpath);
	jsl_runner__cgroups_deinit(&host->groups);
	jsl_runner__cgroups_deinit(&host->cpu_groups);
	free(host->bwrap);
	free(host->box);
	free(host->jar);
	free(host->twin);
}

int jsl_runner__host_find(struct jsl_runner__host *host,
			  const struct jsl_runner_opts *opts, char *errmsg, size_t size)
{
	int err = find_user(host, opts->user, errmsg, size);

	if (err == 0)
		err = jsl_runner__network_allow(&host->network, opts, errmsg, size);
	if (err == 0)
		err = jsl_runner__classpath_find(host, opts, errmsg, size);
	if (err == 0)
		err = jsl_runner__jdks_find(host, opts, errmsg, size);
	if (err == 0)
		err = find_file(&host->jar, opts->agent_jar,
				JSL_PKGDATADIR "/jsl-agent.jar", errmsg, size);
	if (err == 0)
		err = find_file(&host->box, opts->box, JSL_PKGLIBEXECDIR "/jsl-box",
				errmsg, size);
	if (err == 0)
		err = find_twin(host);
	return err;
}

int jsl_runner__host_isolate(struct jsl_runner__host *host, enum jsl_cgroup wanted,
			     char *errmsg, size_t size)
{
	int err = find_groups(host, wanted, errmsg, size);

	if (err != 0)
		return err;
	host->groups.required = wanted == JSL_CGROUP_REQUIRED;
	find_layers(host);
	return 0;
}

bool jsl_runner__host_find_bwrap(struct jsl_runner__host *host)
{
	if (host->isolation != JSL_ISOLATION_SANDBOX)
		return true;
	if (host->bwrap != NULL && access(host->bwrap, X_OK) == 0)
		return true;
	free(host->bwrap);
	host->bwrap = jsl_which("bwrap");
	return host->bwrap != NULL;
}

int jsl_runner__start_helper(const struct jsl_runner__host *host,
			     struct jsl_runner__child *ret_child,
			     const struct jsl_runner__helper *helper, int in, int out)
{
	jsl_autoclose int null = open("/dev/null", O_RDWR | O_CLOEXEC);
	const int fds[] = {in >= 0 ? in : null, out >= 0 ? out : null, null};
	char *argv[] = {host->box, (char *)helper->mode, (char *)helper->path,
			(char *)helper->option, NULL};
	const struct jsl_runner__child_opts o = {.path = argv[0],
						 .argv = argv,
						 .fds = fds,
						 .n_fds = JSL_COUNT(fds),
						 .pid_ns = JSL_PID_NS_NONE};

	return null < 0 ? -errno : jsl_runner__child_spawn(ret_child, &o);
}
