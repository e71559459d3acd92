/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The options of the runner, and --check; see java.h.
 */

#include <inttypes.h>
#include <libgen.h>
#include <linux/magic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/statvfs.h>
#include <sys/vfs.h>
#include <unistd.h>

#include <jsl/err.h>

#include "app/daemon/daemon.h"
#include "app/peer/java.h"
#include "app/peer/volumes/check.h"
#include "base/util.h"

static void set_unpacking(const struct jsl_conf *conf, struct java_parts *parts,
			  const char *data_dir, struct jsl_runner_opts *opts)
{
	snprintf(parts->unpacked, sizeof(parts->unpacked), "%s/unpacked", data_dir);
	opts->unpack_dir = parts->unpacked;
	opts->unpack_mb = conf->runner.unpacked_mb;
	opts->unpack_reserve_mb = jsl_conf_disk_reserve(conf) >> 20;
	opts->native = conf->functions.native;
}

/* The data directory of --dev is often on tmpfs, and --check may run before it exists. */
static const char *hibernation_dir(const struct jsl_conf *conf, const char *data_dir)
{
	struct statfs fs;

	if (conf->functions.hibernation_mb == 0)
		return NULL;
	if (conf->functions.hibernation_dir != NULL)
		return conf->functions.hibernation_dir;
	if (statfs(data_dir, &fs) < 0 || fs.f_type == TMPFS_MAGIC)
		return "/var/tmp";
	return data_dir;
}

/* On tmpfs the archives would take memory. */
static uint64_t class_archives_mb(const struct jsl_conf *conf, const char *data_dir)
{
	enum { ON_TMPFS_MB = 256 };
	struct statfs fs;

	if (statfs(data_dir, &fs) == 0 && fs.f_type == TMPFS_MAGIC)
		return jsl_min(conf->runner.class_archives_mb, ON_TMPFS_MB);
	return conf->runner.class_archives_mb;
}

static struct jsl_limits limits_of(const struct jsl_application_limits *l,
				   uint32_t inodes)
{
	return (struct jsl_limits){.memory_mb = l->memory_mb,
				   .processes = l->processes,
				   .disk_mb = l->disk_mb,
				   .inodes = inodes};
}

static void set_applications(const struct jsl_conf *conf, struct java_parts *parts,
			     struct jsl_runner_opts *opts)
{
	const struct jsl_application_conf *a = &conf->functions.applications;

	parts->application_defaults = limits_of(&a->defaults, conf->functions.inodes);
	parts->application_limits = limits_of(&a->maxima, conf->functions.inodes);
	opts->applications = a->enabled;
	opts->application_defaults = &parts->application_defaults;
	opts->application_limits = &parts->application_limits;
	opts->archive_mb = a->defaults.archive_mb;
	opts->archive_mb_max = a->maxima.archive_mb;
	opts->application_native = a->allow_native;
}

void java_opts(const struct jsl_conf *conf, struct java_parts *parts,
	       const char *data_dir, struct jsl_runner_opts *ret_opts)
{
	*ret_opts = (struct jsl_runner_opts)JSL_RUNNER_OPTS_INIT;
	ret_opts->slots = conf->runner.slots;
	ret_opts->limits = conf->runner.limits;
	ret_opts->isolation = (enum jsl_isolation)conf->runner.isolation;
	ret_opts->cgroup = (enum jsl_cgroup)conf->runner.cgroup;
	ret_opts->user = conf->runner.user;
	ret_opts->jdks = parts->jdks;
	ret_opts->n_jdks = conf->runner.n_jdks;
	ret_opts->jdks_preview = parts->jdks_preview;
	for (size_t i = 0; i < conf->runner.n_jdks; i++) {
		parts->jdks[i] = (struct jsl_runner_jdk_opts){
			.name = conf->runner.jdks[i].name,
			.home = conf->runner.jdks[i].home,
		};
		parts->jdks_preview[i] = conf->runner.jdks[i].preview;
	}
	ret_opts->classpath = (const char *const *)conf->runner.classpath.items;
	ret_opts->n_classpath = conf->runner.classpath.n;
	ret_opts->network = (const char *const *)conf->functions.network.items;
	ret_opts->n_network = conf->functions.network.n;
	ret_opts->stack_mb = conf->runner.stack_mb;
	ret_opts->loopback = conf->runner.loopback;
	ret_opts->agent_jar =
		daemon_part("JSL_AGENT_JAR", "jsl-agent.jar", parts->agent_jar);
	ret_opts->box = daemon_part("JSL_BOX", "jsl-box", parts->box);
	snprintf(parts->archive, sizeof(parts->archive), "%s/archive", data_dir);
	if (conf->runner.archive)
		ret_opts->cache_dir = parts->archive;
	ret_opts->class_archives_mb = class_archives_mb(conf, data_dir);
	ret_opts->hibernation_dir = hibernation_dir(conf, data_dir);
	ret_opts->hibernation_reserve_mb = jsl_conf_disk_reserve(conf) >> 20;
	set_unpacking(conf, parts, data_dir, ret_opts);
	set_applications(conf, parts, ret_opts);
}

/* A summary of the printed lines, for the verdict. */
struct findings {
	char first_missing[128]; /* the name of a check, or "" */
	bool any_absent;
	bool has_failed_repository; /* that the configuration names */
};

static void print_line(void *arg, const char *name, bool ok, bool required,
		       const char *text)
{
	struct findings *f = arg;

	if (!ok && required && f->first_missing[0] == '\0')
		snprintf(f->first_missing, sizeof(f->first_missing), "%s", name);
	f->any_absent |= !ok && !required;
	printf("%-8s %-24s %s\n",
	       ok	  ? "ok"
	       : required ? "MISSING"
			  : "absent",
	       name, text);
}

/* Returns @path or its nearest parent that exists, usually in @buffer. */
static const char *existing_part(const char *path, char buffer[DAEMON_PATH_MAX])
{
	char *dir = buffer;

	snprintf(buffer, DAEMON_PATH_MAX, "%s", path);
	while (access(dir, F_OK) < 0 && strcmp(dir, ".") != 0 && strcmp(dir, "/") != 0)
		dir = dirname(dir);
	return dir;
}

static void check_room(const struct jsl_conf *conf, const char *dir, struct findings *f)
{
	uint64_t reserve_mb = jsl_conf_disk_reserve(conf) >> 20, free_mb;
	char text[DAEMON_PATH_MAX + 128];
	struct statvfs fs;

	if (statvfs(dir, &fs) < 0)
		return;
	free_mb = (uint64_t)fs.f_bavail * fs.f_frsize >> 20;
	snprintf(text, sizeof(text),
		 "%" PRIu64 " MB are free in %s; files leave %" PRIu64
		 " MB for the journal",
		 free_mb, dir, reserve_mb);
	print_line(f, "room for files", free_mb > reserve_mb, false, text);
}

static void check_volumes(const struct jsl_conf *conf, const struct jsl_runner_opts *opts,
			  const char *dir, struct findings *f)
{
	char text[DAEMON_PATH_MAX + 2 * JSL_CONF_ERRMSG_MAX];
	bool ok = peer_check_volumes(conf, opts, dir, text, sizeof(text));

	print_line(f, "volumes", ok, false, text);
	if (!conf->volumes.enabled || !conf->volumes.snapshots)
		return;
	ok = peer_check_snapshots(conf, opts, text, sizeof(text));
	print_line(f, "snapshots", ok, false, text);
	f->has_failed_repository = !ok && conf->volumes.repository != NULL;
}

/* @err: of jsl_runner_check() */
static void print_verdict(const struct jsl_conf *conf, const struct findings *f, int err)
{
	if (err != 0 && f->first_missing[0] != '\0')
		printf("This host cannot run programs. Begin with the line \"%s\".\n",
		       f->first_missing);
	else if (err != 0)
		printf("This host cannot run programs: %s.\n", jsl_strerror(err));
	else if (f->has_failed_repository)
		puts("This host can run programs, but cannot use the configured "
		     "repository. See the line \"snapshots\".");
	else if (conf->runner.isolation == JSL_ISOLATION_NONE)
		puts("This host can run programs, but without a sandbox.");
	else if (f->any_absent)
		puts("This host can run programs. The absent parts are optional.");
	else
		puts("This host can run programs.");
}

int java_check(const struct program *p, const struct options *o)
{
	struct jsl_conf *conf = daemon_load_conf(p->name, o->config);
	char state_dir[DAEMON_PATH_MAX], existing[DAEMON_PATH_MAX];
	struct jsl_runner_opts opts;
	struct findings findings = {0};
	struct java_parts parts;
	const char *data_dir;
	int r;

	if (conf == NULL)
		return EXIT_FAILURE;
	data_dir = o->data_dir != NULL ? o->data_dir
				       : options_state_dir(state_dir, sizeof(state_dir));
	java_opts(conf, &parts, data_dir, &opts);
	r = jsl_runner_check(&opts, print_line, &findings);
	if (opts.hibernation_dir == NULL)
		print_line(
			&findings, "hibernation", false, false,
			"instances only freeze, because functions.hibernation-mb is 0");
	data_dir = existing_part(data_dir, existing);
	check_room(conf, data_dir, &findings);
	if (r == 0)
		check_volumes(conf, &opts, data_dir, &findings);
	print_verdict(conf, &findings, r);
	jsl_conf_free(conf);
	return r == 0 && !findings.has_failed_repository ? EXIT_SUCCESS : EXIT_FAILURE;
}
