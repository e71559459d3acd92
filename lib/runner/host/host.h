/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_RUNNER_HOST_HOST_H
#define JSL_RUNNER_HOST_HOST_H

/*
 * What all layers of a runner share: the event loop, the log, the counters, the
 * operator's limits, and what the runner has found on this machine. The host knows
 * nothing about JVMs or jobs. A layer that has news for the scheduler records it in its
 * own state and calls jsl_runner__kick().
 */

#include <event2/event.h>
#include <event2/event_struct.h>

#include <jsl/runner.h>

#include "runner/host/classpath.h"
#include "runner/host/jdk.h"
#include "runner/network/network.h"
#include "runner/sandbox/access.h"
#include "runner/sandbox/cgroup.h"
#include "runner/sandbox/child.h"

#define JSL_RUNNER__COMPILER_MB_MIN 64 /* the smallest heap with which it starts */
#define JSL_RUNNER__RUN_MB_MIN	    16
#define JSL_RUNNER__LAYERS_MAX	    20
#define JSL_RUNNER__FILTER_LAYER    "system-call-filter"
#define JSL_RUNNER__TWIN_FILE	    "jsl-twin.so" /* in the directory of jsl-box */

/** What this worker offers in the application profile. */
struct jsl_runner__applications {
	bool enabled;
	bool native; /* they may ask for native code */
	struct jsl_limits defaults, maxima;
	uint32_t processors;	 /* that each JVM sees */
	uint32_t owner_watchers; /* inotify instances of all JVMs of one owner */
};

struct jsl_runner__host {
	struct event_base *base; /* borrowed */
	struct event *work;	 /* runs the scheduler; borrowed */
	struct jsl_log log;
	struct jsl_runner_stats stats;

	struct jsl_limits limits;
	uint32_t stack_mb; /* the highest that a job may ask for */
	bool loopback;	   /* see jsl_runner_opts */
	struct jsl_runner__network network;
	struct jsl_runner__applications applications;

	struct jsl_runner__jdk jdk;   /* the default JDK */
	struct jsl_runner__jdk *jdks; /* the JDKs that jobs choose by name */
	size_t n_jdks;
	char *jdks_text; /* see jsl_runner_jdks() */
	struct jsl_runner__classpath classpath;
	enum jsl_isolation isolation;
	bool native; /* see jsl_runner_opts */
	char *bwrap; /* NULL: not installed */
	char *box;
	char *twin; /* jsl-twin.so; NULL: hibernating instances are only frozen */
	char *jar;
	bool jar_by_path; /* the box's user can reach the jar, as archives require */

	struct jsl_runner__user user;
	bool can_background;
	enum jsl_runner__pid_ns pid_ns; /* of sandboxes; the first start determines it */
	struct jsl_runner__cgroups groups;
	struct jsl_runner__cgroups cpu_groups; /* see jsl_runner__cgroups_claim_cpu() */
	bool cpu_claimed;
	const char *layers[JSL_RUNNER__LAYERS_MAX]; /* of isolation, by name */
	size_t n_layers;
};

/** The command `jsl-box MODE PATH [OPTION]`. */
struct jsl_runner__helper {
	const char *mode, *path, *option;
};

/** @host must be zeroed. */
void jsl_runner__host_init(struct jsl_runner__host *host,
			   const struct jsl_runner_opts *opts, struct event *work);
void jsl_runner__host_deinit(struct jsl_runner__host *host);

/** Find the user, the JDKs and jsl's own files. Returns as jsl_runner_new(). */
int jsl_runner__host_find(struct jsl_runner__host *host,
			  const struct jsl_runner_opts *opts, char *errmsg, size_t size);

/** Claim control groups and list the isolation layers. Returns as jsl_runner_new(). */
int jsl_runner__host_isolate(struct jsl_runner__host *host, enum jsl_cgroup wanted,
			     char *errmsg, size_t size);

/**
 * Look for bubblewrap again if it is missing: it may be installed while the runner lives.
 * Returns false if boxes cannot be built without it.
 */
bool jsl_runner__host_find_bwrap(struct jsl_runner__host *host);

/**
 * Start @helper outside a sandbox, with the rights of the runner. @in and @out are its
 * standard input and output (borrowed), or -1. Returns as jsl_runner__child_spawn().
 */
int jsl_runner__start_helper(const struct jsl_runner__host *host,
			     struct jsl_runner__child *ret_child,
			     const struct jsl_runner__helper *helper, int in, int out);

/** Something has changed: let the loop run the scheduler. */
static inline void jsl_runner__kick(struct jsl_runner__host *host)
{
	event_active(host->work, EV_TIMEOUT, 0);
}

static inline struct timeval jsl_runner__timeval(uint32_t ms)
{
	return (struct timeval){.tv_sec = ms / 1000, .tv_usec = ms % 1000 * 1000};
}

#endif
