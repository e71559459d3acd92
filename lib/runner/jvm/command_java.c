/* SPDX-License-Identifier: BSD-2-Clause */
/* The arguments of java: the options of the JVM, and the agent. */

#include "config.h"

#include "runner/jvm/command_int.h"

enum { G1_MB_MIN = 128 };

static void add_agent(struct jsl_runner__command *c, const struct jsl_runner__host *host,
		      const struct jsl_runner__profile *p)
{
	/* A JVM ignores an archive that does not fit. */
	if (p->archive != NULL)
		jsl_runner__arg(c, "-XX:SharedArchiveFile=%s",
				host->isolation == JSL_ISOLATION_NONE ? p->archive
								      : ARCHIVE_IN_BOX);
	if (p->sharing == JSL_SHARING_MAPS)
		jsl_runner__args(c,
				 (const char *const[]){"-Xshare:on",
						       "-XX:+VerifySharedSpaces", NULL});
	if (p->sharing == JSL_SHARING_LISTS) /* see ClassList.java */
		jsl_runner__arg(c, "-XX:DumpLoadedClassList=/tmp/.jsl-classes");
	if (jsl_runner__command_has_twin(host, p))
		jsl_runner__arg(c, "-agentpath:" TWIN_IN_BOX);
	jsl_runner__add_class_path(c, host, p);
	jsl_runner__arg(c, "jsl.agent.Main");
	jsl_runner__arg(c, "%s", jsl_runner__command_mode(p->kind));
	if (p->kind != JSL_VM_ARCHIVER && jsl_runner__command_jdk(host, p)->preview)
		jsl_runner__arg(c, "preview");
	if (p->kind == JSL_VM_ARCHIVER)
		jsl_runner__arg(c, "%s", jsl_runner__command_mode(p->archive_of));
	if (p->junit)
		jsl_runner__arg(c, "junit");
	if (p->sharing == JSL_SHARING_LISTS)
		jsl_runner__arg(c, "lists");
}

static bool has_own_collector(const struct jsl_runner__profile *p)
{
	return p->application && p->launch->has_collector;
}

/**
 * Let the collection before a sleep shrink the heap, which never falls below its initial
 * size. Lower free ratios would shrink it further, but slow down the calls after a wake.
 */
static void add_shrinking(struct jsl_runner__command *c,
			  const struct jsl_runner__profile *p)
{
	jsl_runner__args(
		c, (const char *const[]){"-Xms16m", "-XX:-ShrinkHeapInSteps", NULL});
	/* With the default ratios of JDK 27, G1 would not shrink the heap. */
	if (!p->application || !p->launch->has_free_ratio) {
		jsl_runner__arg(c, "-XX:MinHeapFreeRatio=40");
		jsl_runner__arg(c, "-XX:MaxHeapFreeRatio=70");
	}
	/* With NewRatio=15, the young generation is too small to shrink as well. */
	if (!has_own_collector(p) && p->memory_mb < G1_MB_MIN)
		jsl_runner__arg(c, "-XX:NewSize=%uk", p->memory_mb * 1024 / 16);
}

static void add_run(struct jsl_runner__command *c, const struct jsl_runner__profile *p)
{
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
	jsl_runner__args(c, (const char *const[]){"-Duser.language=en",
						  "-Duser.country=US", NULL});
	if (!p->application || !p->launch->lacks_c1) /* it would interpret for longer */
		jsl_runner__args(c, jsl_runner__rules(p->application)->jit);
	if (!has_own_collector(p))
		jsl_runner__args(c, p->memory_mb >= G1_MB_MIN ? g1 : serial);
	if (p->hibernates)
		add_shrinking(c, p);
	if (p->stack_mb > 1)
		jsl_runner__arg(c, "-Xss%um", p->stack_mb);
}

/** The last of two options wins, so these follow the tuning and precede the limits. */
static void add_application(struct jsl_runner__command *c,
			    const struct jsl_runner__profile *p)
{
	jsl_runner__arg(c, "-XX:ActiveProcessorCount=%u", p->processors);
	jsl_runner__args(c, (const char *const *)p->launch->options);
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

	jsl_runner__args(c, options);
}

void jsl_runner__add_java(struct jsl_runner__command *c,
			  const struct jsl_runner__host *host,
			  const struct jsl_runner__profile *p)
{
	static const char *const common[] = {
		"-XX:-UsePerfData", "-XX:-UseContainerSupport",
		"-XX:+DisableAttachMechanism",
		"-Xlog:disable", /* keeps warnings off the program's stdout */
		/*
		 * Map the archive of the JDK's classes at its own address. Relocating it
		 * touches and copies all of it, which is a fifth of a JVM's start. JDK 11
		 * lacks this option.
		 */
		"-XX:+IgnoreUnrecognizedVMOptions", "-XX:+UnlockDiagnosticVMOptions",
		"-XX:ArchiveRelocationMode=0", "-Djava.io.tmpdir=/tmp",
		/* The user of a program has no entry in /etc/passwd that names one. */
		"-Duser.home=/tmp", NULL};

	jsl_runner__arg(c, "%s", jsl_runner__command_jdk(host, p)->java);
	jsl_runner__args(c, common);
	jsl_runner__args(c, jsl_runner__rules(p->application)->java);
	if (p->kind == JSL_VM_COMPILER)
		add_compiler(c);
	else
		add_run(c, p);
	if (p->kind == JSL_VM_RUN && jsl_runner__command_jdk(host, p)->preview)
		jsl_runner__arg(c, "--enable-preview");
	if (p->application)
		add_application(c, p);
	jsl_runner__arg(c, "-Xmx%um", p->memory_mb);
	jsl_runner__arg(c, "-XX:MaxMetaspaceSize=%um", jsl_runner__metaspace_mb(p));
	jsl_runner__arg(c, "-XX:MaxDirectMemorySize=%um", jsl_runner__direct_mb(p));
	add_agent(c, host, p);
}
