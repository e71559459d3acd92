/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_RUNNER_JVM_COMMAND_H
#define JSL_RUNNER_JVM_COMMAND_H

/*
 * The command line of a box: [bwrap …] jsl-box … -- java …. It is an argument vector and
 * never passes through a shell. From a job it takes only numbers: the limits, the
 * length of its class path, and the ports of its destinations. The paths of its files are
 * those of the runner.
 */

#include <jsl/job.h>
#include <jsl/runner.h>

#include "runner/box/box_proto.h"
#include "runner/host/classpath.h"
#include "runner/host/jdk.h"

#define JSL_RUNNER__ARGS_MAX               \
	(280 + JSL_SPEC_DESTINATIONS_MAX + \
	 3 * (JSL_RUNNER_CLASSPATH_MAX + JSL_RUNNER__JUNIT_JARS + JSL_SPEC_FILES_MAX))

struct jsl_runner__bundle;
struct jsl_runner__files;
struct jsl_runner__sockets;

struct jsl_runner__command {
	char *argv[JSL_RUNNER__ARGS_MAX + 1];
	size_t n;
	bool failed; /* no memory, or too many arguments */
};

enum jsl_runner__kind {
	JSL_VM_COMPILER,
	JSL_VM_RUN,
	JSL_VM_ARCHIVER /* builds an archive for JVMs of another kind */
};

/**
 * The properties of a JVM and its box. JVMs with the same profile are interchangeable.
 */
struct jsl_runner__profile {
	enum jsl_runner__kind kind;
	enum jsl_runner__kind
		archive_of; /* for an archiver: the JVMs that will use the archive */
	const struct jsl_runner__jdk *jdk; /* NULL: the default JDK */
	uint32_t memory_mb;
	uint32_t processes;
	uint32_t disk_mb;
	uint32_t inodes;
	uint32_t stack_mb;   /* of each thread of a program */
	const char *archive; /* classes to map; NULL: none; does not count when profiles
				are compared */
	bool junit;	     /* see junit.h */
	struct jsl_runner__bundle *bundle; /* on its class path; NULL: none */
	bool opens;			   /* it fills the bundle instead */
	bool in_task;			   /* it works in the task root of the bundle */
	/* A JVM with stored files serves only the job that has them. */
	uint64_t files_id;		       /* 0: none */
	const struct jsl_runner__files *files; /* borrowed for the start */
	bool has_sockets; /* never without a sandbox: such a JVM has those of the host */
	bool is_server;	  /* with sockets: its filter differs */
	/* A JVM with destinations serves only the job that has them. */
	uint64_t network_id;			   /* 0: none */
	const struct jsl_runner__sockets *sockets; /* borrowed for the start */
};

/**
 * Make the profile that a job with the limits @l and usual stacks needs of a JVM of
 * @kind.
 */
void jsl_runner__profile_make(enum jsl_runner__kind kind,
			      const struct jsl_runner__jdk *jdk,
			      const struct jsl_limits *l,
			      struct jsl_runner__profile *ret_profile);

bool jsl_runner__profile_is_same(const struct jsl_runner__profile *a,
				 const struct jsl_runner__profile *b);

/** True if the JVM has files or destinations that came from a user. */
bool jsl_runner__profile_is_custom(const struct jsl_runner__profile *p);

/** The limit of open files: each jar of the class path needs one. */
uint64_t jsl_runner__profile_descriptors(const struct jsl_runner__profile *p);

/** True if the JVM has a directory for the classes of a job on its class path. */
bool jsl_runner__profile_has_classes(const struct jsl_runner__profile *p);

struct jsl_runner__host {
	struct jsl_runner__jdk jdk;   /* the default JDK */
	struct jsl_runner__jdk *jdks; /* the JDKs that jobs choose by name */
	size_t n_jdks;
	char *jdks_text; /* see jsl_runner_jdks() */
	struct jsl_runner__classpath classpath;
	enum jsl_isolation isolation;
	bool native; /* see jsl_runner_opts */
	char *bwrap; /* NULL: not installed */
	char *box;
	char *jar;
	bool jar_by_path; /* the box's user can reach the jar, as archives require */
};

/**
 * Look for bubblewrap again if it is missing: it may be installed while the runner lives.
 * Returns false if boxes cannot be built without it.
 */
bool jsl_runner__host_find_bwrap(struct jsl_runner__host *host);

/** Build the command. Returns 0 or -ENOMEM; call _deinit() in both cases. */
int jsl_runner__command_init(struct jsl_runner__command *c,
			     const struct jsl_runner__host *host,
			     const struct jsl_runner__profile *profile);
/** The agent's argument for a JVM of @kind, for example "compile". Static text. */
const char *jsl_runner__command_mode(enum jsl_runner__kind kind);

/** The path of the agent's jar inside the box. Borrowed from @host, or static. */
const char *jsl_runner__command_jar(const struct jsl_runner__host *host);

/** Where a JVM sees the directories of @b. Borrowed from @b, or static. */
const char *jsl_runner__command_task(const struct jsl_runner__host *host,
				     const struct jsl_runner__bundle *b);
const char *jsl_runner__command_jars(const struct jsl_runner__host *host,
				     const struct jsl_runner__bundle *b);

/** Where a JVM sees the stored file @i (given), or NULL without memory. */
char *jsl_runner__command_file(const struct jsl_runner__host *host,
			       const struct jsl_runner__files *files, size_t i);

void jsl_runner__command_deinit(struct jsl_runner__command *c);

/**
 * The limits of the box's control group. They are above the limits that jsl-box enforces,
 * because the group also counts the files in /tmp, kernel memory and every process.
 */
uint64_t jsl_runner__group_memory(const struct jsl_runner__profile *profile);
uint64_t jsl_runner__group_pids(const struct jsl_runner__profile *profile);

/**
 * W6: the limits of a box of @profile that serves @concurrency calls at once. @ret_pids
 * is for its control group.
 */
void jsl_runner__instance_room(const struct jsl_runner__profile *profile,
			       uint32_t concurrency, struct jsl_box_room *ret_room,
			       uint64_t *ret_pids);

#endif
