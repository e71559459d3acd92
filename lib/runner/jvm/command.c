/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Command lines of boxes; see command.h. This file lists everything that is mounted in a
 * box.
 */

#include "config.h"

#include <errno.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include <jsl/instance.h>

#include "base/cleanup.h"
#include "base/format.h"
#include "base/util.h"
#include "runner/box/box_proto.h"
#include "runner/files/bundle.h"
#include "runner/files/files.h"
#include "runner/jvm/command.h"
#include "runner/network/sockets.h"

#define BOX_IN_BOX     "/jsl/jsl-box"
#define JAR_IN_BOX     "/jsl/agent.jar"
#define ARCHIVE_IN_BOX "/jsl/classes.jsa"

enum {
	JVM_THREADS = 40,  /* beside the program's threads: JIT, GC, signals, jsl-box … */
	JVM_DATA_MB = 512, /* beside the heap: code, metaspace, stacks, malloc */
	JVM_RSS_MB =
		128,	/* beside heap, metaspace and buffers: code, GC, stacks, files */
	KERNEL_MB = 64, /* page tables, stacks of threads, pipes, bwrap and jsl-box */
	BOX_PIDS = 8,	/* bwrap and jsl-box */
	SERVER_THREADS = 4, /* of the agent in an instance, beside one for each call */
	CALL_FILES = 4,	    /* further descriptors for each call */
	/*
	 * Times its size that a full stack may take: the JVM needs memory to unwind it.
	 * Measured with 64 MB: two threads that overflow use 430 to 690 MB.
	 */
	STACK_COST = 8,
	G1_MB_MIN = 128
};

_Static_assert(JSL_BOX_FILES + JSL_RUNNER__BUNDLE_PATH_MAX +
			       CALL_FILES * JSL_INSTANCE_CONCURRENCY_MAX <=
		       JSL_BOX_FILES_MAX,
	       "a waiting JVM must be able to get the descriptors of any instance");

__attribute__((format(printf, 2, 3))) static void add(struct jsl_runner__command *c,
						      const char *fmt, ...)
{
	va_list ap;

	if (c->failed || c->n == JSL_RUNNER__ARGS_MAX) {
		c->failed = true;
		return;
	}
	va_start(ap, fmt);
	if (vasprintf(&c->argv[c->n], fmt, ap) < 0) {
		c->argv[c->n] = NULL;
		c->failed = true;
	} else {
		c->n++;
	}
	va_end(ap);
}

static void add_all(struct jsl_runner__command *c, const char *const *words)
{
	for (; *words != NULL; words++)
		add(c, "%s", *words);
}

static void add_bind(struct jsl_runner__command *c, const char *how, const char *from,
		     const char *to)
{
	add(c, "%s", how);
	add(c, "%s", from);
	add(c, "%s", to);
}

/** Let bubblewrap copy the content of @fd to the read-only file @to. */
static void add_copy(struct jsl_runner__command *c, const char *mode, int fd,
		     const char *to)
{
	add_all(c, (const char *const[]){"--perms", mode, "--ro-bind-data", NULL});
	add(c, "%d", fd);
	add(c, "%s", to);
}

static const struct jsl_runner__jdk *jdk_of(const struct jsl_runner__host *host,
					    const struct jsl_runner__profile *p)
{
	return p->jdk != NULL ? p->jdk : &host->jdk;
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
		add(c, "--dir");
		add(c, "%s%s", target[0] == '/' ? "" : "/", target);
		add_bind(c, "--symlink", target, links[i]);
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
	if (host->jar_by_path && (p->archive != NULL || p->kind == JSL_VM_ARCHIVER))
		add_bind(c, "--ro-bind", host->jar, JAR_IN_BOX);
	else
		add_copy(c, "0444", JSL_BOX_FD_JAR, JAR_IN_BOX);
	if (p->archive != NULL)
		add_bind(c, "--ro-bind-try", p->archive, ARCHIVE_IN_BOX);
	for (size_t i = 0; i < host->classpath.n; i++)
		add_bind(c, "--ro-bind", host->classpath.jars[i].path,
			 host->classpath.jars[i].place);
	for (size_t i = 0; p->junit && i < JSL_RUNNER__JUNIT_JARS; i++)
		add_bind(c, "--ro-bind-try", jsl_runner__junit_jars[i],
			 jsl_runner__junit_jars[i]);
}

/** F5: a box sees only the files of its own job. Only an unpacker writes to a bundle. */
static void add_files(struct jsl_runner__command *c, const struct jsl_runner__profile *p)
{
	const char *how = p->unpacks ? "--bind" : "--ro-bind";

	if (p->bundle != NULL)
		add_bind(c, how, p->bundle->jars, JSL_BOX_JARS);
	if (p->bundle != NULL && p->bundle->has_archive)
		add_bind(c, how, p->bundle->task, JSL_BOX_TASK);
	for (size_t i = 0; p->files != NULL && i < p->files->n_shown; i++) {
		add(c, "--ro-bind");
		add(c, "%s", p->files->of[i].path);
		add(c, JSL_BOX_STORED, i);
	}
}

/** The files of fontconfig, so that programs can draw text. */
static void add_fonts(struct jsl_runner__command *c)
{
	static const char *const dirs[] = {"/etc/fonts", "/usr/share/fontconfig",
					   "/usr/share/fonts", "/usr/local/share/fonts"};

	for (size_t i = 0; i < JSL_COUNT(dirs); i++)
		add_bind(c, "--ro-bind-try", dirs[i], dirs[i]);
}

/** The names of hosts that a sandbox with sockets can resolve. */
static void add_names(struct jsl_runner__command *c, const struct jsl_runner__profile *p)
{
	if (!p->has_sockets)
		return;
	add_copy(c, "0444", JSL_BOX_FD_HOSTS, "/etc/hosts");
	add_copy(c, "0444", JSL_BOX_FD_NSSWITCH, "/etc/nsswitch.conf");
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
	const struct jsl_runner__jdk *jdk = jdk_of(host, p);

	for (size_t i = 0; i < jdk->n_paths; i++)
		add_bind(c, i < JSL_RUNNER__JDK_PATHS_MIN ? "--ro-bind" : "--ro-bind-try",
			 jdk->paths[i], jdk->paths[i]);
	add_library_links(c);
	add_bind(c, "--ro-bind", jdk->interpreter_real, jdk->interpreter);
	add_bind(c, "--ro-bind-try", "/usr/lib/locale/C.utf8", "/usr/lib/locale/C.utf8");
	if (p->kind == JSL_VM_RUN)
		add_fonts(c);
	for (size_t i = 0; i < JSL_COUNT(devices); i++)
		add_bind(c, "--dev-bind", devices[i], devices[i]);
	for (size_t i = 0; i < JSL_COUNT(links); i++)
		add_bind(c, "--symlink", links[i][0], links[i][1]);
	add_jar(c, host, p);
	add_files(c, p);
	add_names(c, p);
	add_copy(c, "0555", JSL_BOX_FD_SELF, BOX_IN_BOX);
	add_all(c, (const char *const[]){"--proc", "/proc", "--dir", "/tmp", "--dir",
					 JSL_BOX_CLASSES, "--remount-ro", "/", "--chdir",
					 "/", NULL});
}

static void add_bwrap(struct jsl_runner__command *c, const struct jsl_runner__host *host,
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

	add(c, "%s", host->bwrap);
	add_all(c, namespaces);
	add_tree(c, host, p);
	add(c, "--");
	add(c, BOX_IN_BOX);
}

/* The sizes of class data and direct buffers grow with the heap. */
static uint32_t metaspace_mb(const struct jsl_runner__profile *p)
{
	return 64 + p->memory_mb / 4;
}

static uint32_t direct_mb(const struct jsl_runner__profile *p)
{
	return 16 + p->memory_mb / 4;
}

/** The sum for the whole box, if every part is full. JVM_RSS_MB has stacks of 1 MB. */
static uint32_t rss_max_mb(const struct jsl_runner__profile *p)
{
	return p->memory_mb + metaspace_mb(p) + direct_mb(p) + JVM_RSS_MB +
	       STACK_COST * (p->stack_mb - 1);
}

/**
 * Limit for the data of one process. Each thread reserves its whole stack; JVM_DATA_MB
 * has room for stacks of 1 MB.
 */
static uint64_t data_max_mb(const struct jsl_runner__profile *p)
{
	return (uint64_t)p->memory_mb * 2 + JVM_DATA_MB +
	       (uint64_t)(p->stack_mb - 1) * (p->processes + JVM_THREADS);
}

uint64_t jsl_runner__group_memory(const struct jsl_runner__profile *p)
{
	return ((uint64_t)rss_max_mb(p) + p->disk_mb + KERNEL_MB) << 20;
}

uint64_t jsl_runner__group_pids(const struct jsl_runner__profile *p)
{
	return (uint64_t)p->processes + JVM_THREADS + BOX_PIDS;
}

void jsl_runner__serve_room(const struct jsl_runner__profile *p, uint32_t concurrency,
			    struct jsl_box_room *ret_room, uint64_t *ret_pids)
{
	uint64_t threads = (uint64_t)concurrency + SERVER_THREADS;

	*ret_room = (struct jsl_box_room){
		.processes = (uint64_t)p->processes + JVM_THREADS + threads,
		.files = jsl_runner__profile_descriptors(p) +
			 (uint64_t)concurrency * CALL_FILES,
		.data_bytes = (data_max_mb(p) + threads * p->stack_mb) << 20,
	};
	*ret_pids = jsl_runner__group_pids(p) + threads;
}

static void add_sockets(struct jsl_runner__command *c,
			const struct jsl_runner__sockets *s)
{
	char address[JSL_RUNNER__ADDRESS_MAX];

	add(c, JSL_BOX_SOCKETS);
	if (s->server)
		add(c, JSL_BOX_SERVER);
	for (size_t i = 0; i < s->n_to; i++)
		add(c, JSL_BOX_LISTEN "%s:%u", jsl_runner__sockets_address(s, i, address),
		    s->to[i].port);
}

static void add_box(struct jsl_runner__command *c, const struct jsl_runner__host *host,
		    const struct jsl_runner__profile *p)
{
	if (host->isolation == JSL_ISOLATION_NONE) {
		add(c, "%s", host->box);
		add(c, "%s", jsl_runner__profile_has_classes(p) ? "directory" : "none");
	} else {
		add_bwrap(c, host, p);
		add(c, "sandbox");
	}
	add(c, "%llu", (unsigned long long)p->disk_mb << 20);
	add(c, "%u", p->inodes);
	add(c, "%llu", (unsigned long long)p->processes + JVM_THREADS);
	add(c, "%llu", (unsigned long long)data_max_mb(p) << 20);
	add(c, "%llu", (unsigned long long)rss_max_mb(p) << 20);
	if (host->native && p->kind == JSL_VM_RUN && !p->unpacks)
		add(c, JSL_BOX_NATIVE);
	if (p->in_task)
		add(c, JSL_BOX_CHDIR "%s", jsl_runner__command_task(host, p->bundle));
	if (p->has_sockets)
		add_sockets(c, p->sockets);
	add(c, "--");
}

/** The bundle on the class path of @p, or NULL. */
static const struct jsl_runner__bundle *bundle_of(const struct jsl_runner__profile *p)
{
	return p->unpacks ? NULL : p->bundle;
}

/** The jars of the job, the runner and JUnit, each behind a ':' (given), or NULL. */
static char *list_jars(const struct jsl_runner__host *host,
		       const struct jsl_runner__profile *p)
{
	const struct jsl_runner__bundle *b = bundle_of(p);
	char *text = NULL;
	size_t size;
	FILE *out = open_memstream(&text, &size);

	if (out == NULL)
		return NULL;
	for (uint32_t i = 0; b != NULL && i < b->path_len; i++)
		fprintf(out, ":%s/%u.jar", jsl_runner__command_jars(host, b), i);
	if (host->classpath.n > 0)
		fprintf(out, ":%s", host->classpath.text);
	for (size_t i = 0; p->junit && i < JSL_RUNNER__JUNIT_JARS; i++)
		fprintf(out, ":%s", jsl_runner__junit_jars[i]);
	if (fclose(out) != 0)
		free(jsl_steal(&text));
	return text;
}

/**
 * A program has its classes, its working directory and the jars on the class path. The
 * classes come before the agent, so the JVM finds them without opening a jar. An archive
 * fits if the class path begins with that of its archiver, and the directory is empty at
 * the start. As with `java -jar`, a user's archive comes without the working directory.
 * With JUnit that directory comes last, so that the archive can have classes of the jars.
 */
static void add_class_path(struct jsl_runner__command *c,
			   const struct jsl_runner__host *host,
			   const struct jsl_runner__profile *p)
{
	const char *classes = host->isolation == JSL_ISOLATION_NONE
				      ? JSL_BOX_CLASSES_BESIDE
				      : JSL_BOX_CLASSES;
	const char *agent = jsl_runner__command_jar(host);
	const struct jsl_runner__bundle *b = bundle_of(p);
	jsl_autofree char *jars = list_jars(host, p);

	if (jars == NULL) {
		c->failed = true;
		return;
	}
	if (jars[0] != '\0' && !jsl_runner__profile_has_classes(p))
		add(c, "-Djsl.classpath=%s", jars + 1);
	if (b != NULL && b->grants) /* for Archive.java; it slows the start */
		add(c, "--add-exports=java.base/jdk.internal.module=ALL-UNNAMED");
	add(c, "-cp");
	if (p->junit && jsl_runner__profile_has_classes(p))
		add(c, "%s:%s%s%s", classes, agent, jars,
		    p->kind == JSL_VM_RUN ? ":." : "");
	else if (p->kind == JSL_VM_RUN)
		add(c, "%s:%s%s%s", classes, agent,
		    b != NULL && b->has_archive ? "" : ":.", jars);
	else if (jsl_runner__profile_has_classes(p))
		add(c, "%s:%s", classes, agent);
	else
		add(c, "%s", agent);
}

static void add_agent(struct jsl_runner__command *c, const struct jsl_runner__host *host,
		      const struct jsl_runner__profile *p)
{
	/* A JVM ignores an archive that does not fit. */
	if (p->archive != NULL)
		add(c, "-XX:SharedArchiveFile=%s",
		    host->isolation == JSL_ISOLATION_NONE ? p->archive : ARCHIVE_IN_BOX);
	add_class_path(c, host, p);
	add(c, "jsl.agent.Main");
	add(c, "%s", jsl_runner__command_mode(p->kind));
	if (p->kind != JSL_VM_ARCHIVER && jdk_of(host, p)->preview)
		add(c, "preview");
	if (p->kind == JSL_VM_ARCHIVER)
		add(c, "%s", jsl_runner__command_mode(p->archive_of));
	if (p->junit)
		add(c, "junit");
}

static void add_run(struct jsl_runner__command *c, const struct jsl_runner__profile *p)
{
	/*
	 * Most run JVMs live for a tenth of a second, so they compile less of their own
	 * start. Loops are compiled as early as by default, so programs that compute lose
	 * nothing. Without C2 they would run three times slower.
	 */
	static const char *const jit[] = {"-XX:Tier3InvocationThreshold=2000",
					  "-XX:Tier3MinInvocationThreshold=1000",
					  "-XX:Tier3CompileThreshold=20000", NULL};
	/*
	 * G1 starts with a fifth less CPU time, because only G1 maps the archived heap of
	 * JDK 17. A small initial heap touches a tenth fewer pages.
	 */
	static const char *const g1[] = {"-XX:+UseG1GC", "-XX:ParallelGCThreads=2",
					 "-XX:ConcGCThreads=1", "-Xms16m", NULL};
	/*
	 * Serial leaves more of a small heap to the program. An array must fit into its
	 * old generation, which therefore gets 15/16 of the heap.
	 */
	static const char *const serial[] = {"-XX:+UseSerialGC", "-XX:NewRatio=15", NULL};

	/* The locale C.UTF-8 has no country, and so no currency. */
	add_all(c,
		(const char *const[]){"-Duser.language=en", "-Duser.country=US", NULL});
	add_all(c, jit);
	add_all(c, p->memory_mb >= G1_MB_MIN ? g1 : serial);
	if (p->stack_mb > 1)
		add(c, "-Xss%um", p->stack_mb);
}

static void add_compiler(struct jsl_runner__command *c)
{
	/*
	 * Measured, CPU time of a compilation and RSS: C1 alone 14 ms and 148 MB; with C2
	 * 26 ms and 189 MB; with a small young generation 15 ms and 105 MB.
	 */
	static const char *const options[] = {
		"-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-Xms48m", "-Xmn24m",
		"-Xss8m", "-XX:+ExitOnOutOfMemoryError",
		"-XX:C1MaxInlineSize=10", /* less work for the JIT; javac is as fast */
		"-XX:+UseTransparentHugePages", /* halves the page faults of a start */
		/* It loads only javac and the agent. Java warns about this option. */
		"-XX:-PrintWarnings", "-XX:-BytecodeVerificationRemote",
		/* for Tasks.java */
		"--add-exports=jdk.compiler/com.sun.tools.javac.api=ALL-UNNAMED", NULL};

	add_all(c, options);
}

static void add_java(struct jsl_runner__command *c, const struct jsl_runner__host *host,
		     const struct jsl_runner__profile *p)
{
	static const char *const common[] = {
		"-XX:-UsePerfData", "-XX:-UseContainerSupport",
		"-XX:+DisableAttachMechanism",
		"-Xlog:disable", /* keeps warnings off the program's stdout */
		"-XX:+SuppressFatalErrorMessage", /* a crash is a signal, not a report */
		/*
		 * Map the archive of the JDK's classes at its own address. Relocating it
		 * touches and copies all of it, which is a fifth of a JVM's start. JDK 11
		 * lacks this option.
		 */
		"-XX:+IgnoreUnrecognizedVMOptions", "-XX:+UnlockDiagnosticVMOptions",
		"-XX:ArchiveRelocationMode=0", "-Djava.io.tmpdir=/tmp",
		/* In a box the user has no entry in /etc/passwd that names one. */
		"-Duser.home=/tmp", NULL};

	add(c, "%s", jdk_of(host, p)->java);
	add_all(c, common);
	if (p->kind == JSL_VM_COMPILER)
		add_compiler(c);
	else
		add_run(c, p);
	if (p->kind == JSL_VM_RUN && jdk_of(host, p)->preview)
		add(c, "--enable-preview");
	add(c, "-Xmx%um", p->memory_mb);
	add(c, "-XX:MaxMetaspaceSize=%um", metaspace_mb(p));
	add(c, "-XX:MaxDirectMemorySize=%um", direct_mb(p));
	add_agent(c, host, p);
}

uint64_t jsl_runner__profile_descriptors(const struct jsl_runner__profile *p)
{
	return JSL_BOX_FILES + (bundle_of(p) != NULL ? (uint64_t)p->bundle->path_len : 0);
}

const char *jsl_runner__command_mode(enum jsl_runner__kind kind)
{
	static const char *const modes[] = {[JSL_VM_COMPILER] = "compile",
					    [JSL_VM_RUN] = "run",
					    [JSL_VM_ARCHIVER] = "archive"};

	return modes[kind];
}

const char *jsl_runner__command_jar(const struct jsl_runner__host *host)
{
	return host->isolation == JSL_ISOLATION_NONE ? host->jar : JAR_IN_BOX;
}

const char *jsl_runner__command_task(const struct jsl_runner__host *host,
				     const struct jsl_runner__bundle *b)
{
	return host->isolation == JSL_ISOLATION_NONE ? b->task : JSL_BOX_TASK;
}

const char *jsl_runner__command_jars(const struct jsl_runner__host *host,
				     const struct jsl_runner__bundle *b)
{
	return host->isolation == JSL_ISOLATION_NONE ? b->jars : JSL_BOX_JARS;
}

char *jsl_runner__command_file(const struct jsl_runner__host *host,
			       const struct jsl_runner__files *files, size_t i)
{
	return host->isolation == JSL_ISOLATION_NONE ? strdup(files->of[i].path)
						     : jsl_format(JSL_BOX_STORED, i);
}

int jsl_runner__command_init(struct jsl_runner__command *c,
			     const struct jsl_runner__host *host,
			     const struct jsl_runner__profile *profile)
{
	memset(c, 0, sizeof(*c));
	add_box(c, host, profile);
	add_java(c, host, profile);
	return c->failed ? -ENOMEM : 0;
}

void jsl_runner__command_deinit(struct jsl_runner__command *c)
{
	for (size_t i = 0; i < c->n; i++)
		free(c->argv[i]);
	memset(c, 0, sizeof(*c));
}
