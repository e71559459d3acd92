/* SPDX-License-Identifier: BSD-2-Clause */
/* The program profile and the application profile; see rules.h. */

#include "config.h"

#include "runner/box/box_proto.h"
#include "runner/jvm/rules.h"

#define ARGS(...) ((const char *const[]){__VA_ARGS__, NULL})
#define NO_ARGS	  ((const char *const[]){NULL})

static const struct jsl_runner__rules program_rules = {
	.bwrap = NO_ARGS,
	.box = NO_ARGS,
	/* A crash is a signal, not a report. */
	.java = ARGS("-XX:+SuppressFatalErrorMessage"),
	/*
	 * Most run JVMs live for a tenth of a second, so they compile less of their own
	 * start. Loops are compiled as early as by default, so programs that compute lose
	 * nothing. Without C2 they would run three times slower.
	 */
	.jit = ARGS("-XX:Tier3InvocationThreshold=2000",
		    "-XX:Tier3MinInvocationThreshold=1000",
		    "-XX:Tier3CompileThreshold=20000"),
	.metaspace_mb = 64,
	.metaspace_percent = 25,
	.direct_mb = 16,
	.direct_percent = 25,
};

static const struct jsl_runner__rules application_rules = {
	/* Time zones for native code. jsl-box limits watches, then drops the capability.
	 */
	.bwrap = ARGS("--ro-bind-try", "/usr/share/zoneinfo", "/usr/share/zoneinfo",
		      "--cap-add", "CAP_SYS_RESOURCE"),
	/* The system calls of box/filter_application.c, and a real environment. */
	.box = ARGS(JSL_BOX_APPLICATION),
	/* A crash prints its summary. The full report would vanish with the sandbox. */
	.java = ARGS("-XX:ErrorFile=/dev/null", "-Djsl.application=true"),
	/*
	 * With the default thresholds, C2 takes two fifths of the CPU time of a
	 * framework's start, mostly for code that never runs again. Ten times as high,
	 * they halve that. Code that serves calls still reaches them, so the final speed
	 * is the same.
	 */
	.jit = ARGS("-XX:Tier4InvocationThreshold=50000",
		    "-XX:Tier4MinInvocationThreshold=6000",
		    "-XX:Tier4CompileThreshold=150000",
		    "-XX:Tier4BackEdgeThreshold=400000"),
	/* The classes of a framework need the same space with any heap. */
	.metaspace_mb = 192,
	.metaspace_percent = 25,
	.direct_mb = 32,
	.direct_percent = 50,
	/* The used part of a stack; a connection from a client and one to a database. */
	.thread_kb = 128,
	.thread_files = 2,
	/* A few groups with two event loops per processor, and the JVM's own threads. */
	.processor_threads = 8,
	.processor_files = 64,
};

const struct jsl_runner__rules *jsl_runner__rules(bool application)
{
	return application ? &application_rules : &program_rules;
}
