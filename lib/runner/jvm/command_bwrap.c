/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The arguments of bubblewrap. This file lists everything that is mounted in a sandbox,
 * except for the files of its job, which are in command_layout.c.
 */

#include "config.h"

#include <unistd.h>

#include "base/util.h"
#include "runner/jvm/command_int.h"
#include "runner/network/sockets.h"

#define BOX_IN_BOX "/jsl/jsl-box"

/** Let bubblewrap copy the content of @fd to the read-only file @to. */
static void add_copy(struct jsl_runner__command *c, const char *mode, int fd,
		     const char *to)
{
	jsl_runner__args(c,
			 (const char *const[]){"--perms", mode, "--ro-bind-data", NULL});
	jsl_runner__arg(c, "%d", fd);
	jsl_runner__arg(c, "%s", to);
}

/**
 * A copy of one of jsl's own files stays in memory while the JVM sleeps. So a hibernating
 * JVM gets a mount of @path instead, if the box's user can reach that path.
 */
static bool avoids_copy(const struct jsl_runner__host *host,
			const struct jsl_runner__profile *p, const char *path)
{
	return p->hibernates && path[0] == '/' &&
	       jsl_runner__may_read(&host->user, path) == 0;
}

static void add_programs(struct jsl_runner__command *c,
			 const struct jsl_runner__host *host,
			 const struct jsl_runner__profile *p)
{
	if (avoids_copy(host, p, host->box))
		jsl_runner__args_mount(c, "--ro-bind", host->box, BOX_IN_BOX);
	else
		add_copy(c, "0555", JSL_BOX_FD_SELF, BOX_IN_BOX);
	if (jsl_runner__command_has_twin(host, p))
		add_copy(c, "0555", JSL_BOX_FD_TWIN, TWIN_IN_BOX);
}

/** On most systems /lib and /lib64 are links, and java names its loader through one. */
static void add_library_links(struct jsl_runner__command *c)
{
	static const char *const links[] = {"/lib", "/lib64"};

	for (size_t i = 0; i < JSL_COUNT(links); i++) {
		char target[256];
		ssize_t n = readlink(links[i], target, sizeof(target) - 1);

		if (n <= 0)
			continue;
		target[n] = '\0';
		jsl_runner__arg(c, "--dir");
		jsl_runner__arg(c, "%s%s", target[0] == '/' ? "" : "/", target);
		jsl_runner__args_mount(c, "--symlink", target, links[i]);
	}
}

/**
 * Mount the jars. Of the agent's jar it is a copy, so that the box's user needs no access
 * to its directory. With an archive the jar itself is mounted, because Java compares its
 * time.
 */
static void add_jar(struct jsl_runner__command *c, const struct jsl_runner__host *host,
		    const struct jsl_runner__profile *p)
{
	bool for_archive = p->archive != NULL || p->kind == JSL_VM_ARCHIVER ||
			   p->sharing == JSL_SHARING_BUILDS;

	if ((host->jar_by_path && for_archive) || avoids_copy(host, p, host->jar))
		jsl_runner__args_mount(c, "--ro-bind", host->jar, JAR_IN_BOX);
	else
		add_copy(c, "0444", JSL_BOX_FD_JAR, JAR_IN_BOX);
	if (p->archive != NULL)
		jsl_runner__args_mount(c, "--ro-bind-try", p->archive, ARCHIVE_IN_BOX);
	for (size_t i = 0; i < host->classpath.n; i++)
		jsl_runner__args_mount(c, "--ro-bind", host->classpath.jars[i].path,
				       host->classpath.jars[i].place);
	for (size_t i = 0; p->junit && i < JSL_RUNNER__JUNIT_JARS; i++)
		jsl_runner__args_mount(c, "--ro-bind-try", jsl_runner__junit_jars[i],
				       jsl_runner__junit_jars[i]);
}

/** The files of fontconfig, so that programs can draw text. */
static void add_fonts(struct jsl_runner__command *c)
{
	static const char *const dirs[] = {"/etc/fonts", "/usr/share/fontconfig",
					   "/usr/share/fonts", "/usr/local/share/fonts"};

	for (size_t i = 0; i < JSL_COUNT(dirs); i++)
		jsl_runner__args_mount(c, "--ro-bind-try", dirs[i], dirs[i]);
}

/** The names of hosts for a sandbox with sockets, and of an application's user. */
static void add_names(struct jsl_runner__command *c, const struct jsl_runner__profile *p)
{
	if (!p->has_sockets)
		return;
	add_copy(c, "0444", JSL_BOX_FD_HOSTS, "/etc/hosts");
	add_copy(c, "0444", JSL_BOX_FD_NSSWITCH, "/etc/nsswitch.conf");
	if (p->sockets->any_host)
		add_copy(c, "0444", JSL_BOX_FD_RESOLV, "/etc/resolv.conf");
	if (!p->application)
		return;
	add_copy(c, "0444", JSL_BOX_FD_PASSWD, "/etc/passwd");
	add_copy(c, "0444", JSL_BOX_FD_GROUP, "/etc/group");
}

static void add_tree(struct jsl_runner__command *c, const struct jsl_runner__host *host,
		     const struct jsl_runner__profile *p)
{
	static const char *const devices[] = {"/dev/null", "/dev/zero", "/dev/random",
					      "/dev/urandom"};
	/* The kernel shows a process only its own descriptors there. */
	static const char *const links[][2] = {{"/proc/self/fd", "/dev/fd"},
					       {"/proc/self/fd/0", "/dev/stdin"},
					       {"/proc/self/fd/1", "/dev/stdout"},
					       {"/proc/self/fd/2", "/dev/stderr"}};
	const struct jsl_runner__jdk *jdk = jsl_runner__command_jdk(host, p);

	for (size_t i = 0; i < jdk->n_paths; i++)
		jsl_runner__args_mount(
			c, i < JSL_RUNNER__JDK_PATHS_MIN ? "--ro-bind" : "--ro-bind-try",
			jdk->paths[i], jdk->paths[i]);
	add_library_links(c);
	jsl_runner__args_mount(c, "--ro-bind", jdk->interpreter_real, jdk->interpreter);
	jsl_runner__args_mount(c, "--ro-bind-try", "/usr/lib/locale/C.utf8",
			       "/usr/lib/locale/C.utf8");
	if (p->kind == JSL_VM_RUN)
		add_fonts(c);
	if (jsl_runner__command_is_native(host, p))
		jsl_runner__args(c, (const char *const[]){"--dir", JSL_BOX_CGROUP, NULL});
	for (size_t i = 0; i < JSL_COUNT(devices); i++)
		jsl_runner__args_mount(c, "--dev-bind", devices[i], devices[i]);
	for (size_t i = 0; i < JSL_COUNT(links); i++)
		jsl_runner__args_mount(c, "--symlink", links[i][0], links[i][1]);
	add_jar(c, host, p);
	jsl_runner__add_files(c, p);
	add_names(c, p);
	add_programs(c, host, p);
	jsl_runner__args(c,
			 (const char *const[]){"--proc", "/proc", "--dir", "/tmp",
					       "--dir", JSL_BOX_CLASSES, "--remount-ro",
					       "/", "--chdir", "/", NULL});
}

void jsl_runner__add_bwrap(struct jsl_runner__command *c,
			   const struct jsl_runner__host *host,
			   const struct jsl_runner__profile *p)
{
	static const char *const namespaces[] = {
		"--unshare-user", "--unshare-pid", "--unshare-net", "--unshare-ipc",
		"--unshare-uts", "--unshare-cgroup-try", "--as-pid-1", "--new-session",
		"--die-with-parent", "--hostname", JSL_RUNNER__HOSTNAME, "--clearenv",
		/*
		 * jsl-box needs these to mount /tmp, to set up the network and to
		 * empty the bounding set. Then it drops them.
		 */
		"--cap-add", "CAP_SYS_ADMIN", "--cap-add", "CAP_NET_ADMIN", "--cap-add",
		"CAP_SETPCAP", "--uid", "1000", "--gid", "1000", NULL};

	jsl_runner__arg(c, "%s", host->bwrap);
	jsl_runner__args(c, namespaces);
	jsl_runner__args(c, jsl_runner__rules(p->application)->bwrap);
	add_tree(c, host, p);
	jsl_runner__arg(c, "--");
	jsl_runner__arg(c, BOX_IN_BOX);
}
