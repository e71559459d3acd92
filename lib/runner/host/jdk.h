/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_RUNNER_HOST_JDK_H
#define JSL_RUNNER_HOST_JDK_H

/*
 * The JDKs of a runner, and the files that a box needs from this machine. They are found
 * when the runner is created. A JDK may be upgraded in place while the runner lives.
 */

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <sys/types.h>
#include <time.h>

#include <jsl/runner.h>

struct jsl_runner__classpath;
struct jsl_runner__host;

#define JSL_RUNNER__JDK_PATHS_MIN 2
#define JSL_RUNNER__JDK_PATHS_MAX 24

#define JSL_RUNNER__JUNIT_JARS 11
#define JSL_RUNNER__JUNIT_MS   600000 /* its JVMs stay warm after the last job */

/** The paths of the jars, on this machine and in a box. */
extern const char *const jsl_runner__junit_jars[JSL_RUNNER__JUNIT_JARS];

/* Identifies one version of a file. */
struct jsl_runner__jdk_stamp {
	dev_t dev;
	ino_t ino;
	struct timespec mtime;
};

/* The JVMs that share a class archive. */
enum jsl_runner__archive_kind {
	JSL_ARCHIVE_RUN,
	JSL_ARCHIVE_COMPILER,
	JSL_ARCHIVE_JUNIT,
	JSL_ARCHIVE_KINDS
};

struct jsl_runner__jdk {
	char *name;   /* the name by which jobs choose it; NULL: the default JDK */
	bool used;    /* a job has requested it: its JVMs are kept warm */
	bool preview; /* its programs may use preview features */
	char *home;   /* without symbolic links */
	char *java;
	char *version; /* "17.0.15", or "unknown" */
	struct jsl_runner__jdk_archive {
		char *path;		/* NULL: no archive in use */
		uint64_t not_before_us; /* no archive is built or used before this time */
	} archives[JSL_ARCHIVE_KINDS];
	uint64_t junit_until_us; /* its JVMs with JUnit are kept warm so long */
	/*
	 * The directories and files that java needs: the home, the C library's directory,
	 * and what links lead to. Links may lose their targets while the runner lives.
	 */
	char *paths[JSL_RUNNER__JDK_PATHS_MAX];
	size_t n_paths;
	struct jsl_runner__jdk_stamp stamps[3]; /* of files that an upgrade replaces */
	uint32_t edition;    /* grows when one of those files is replaced */
	uint64_t checked_us; /* when they were last looked at */
	const struct jsl_runner__classpath *classpath; /* borrowed; NULL: no jars */
	/* Of its jars, and in the last places of those of JUnit. */
	struct jsl_runner__jdk_stamp
		jars[JSL_RUNNER_CLASSPATH_MAX + JSL_RUNNER__JUNIT_JARS];
	char *interpreter;	/* the ELF interpreter, as programs name it */
	char *interpreter_real; /* the same file without links */
};

/**
 * Find the JDK at @home. If @home is NULL, find the JDK of the `java` in PATH.
 *
 * Returns 0; JSL_E_NO_JDK with a line in @errmsg; -ENOMEM. Call jsl_runner__jdk_deinit()
 * in each case.
 */
int jsl_runner__jdk_find(struct jsl_runner__jdk *jdk, const char *home, char *errmsg,
			 size_t errmsg_size);

/**
 * True if the JDK or a jar of its class path was replaced since the last call;
 * @jdk->version is then the new one. A file that is missing does not count as replaced.
 */
bool jsl_runner__jdk_was_replaced(struct jsl_runner__jdk *jdk);

void jsl_runner__jdk_deinit(struct jsl_runner__jdk *jdk);

/**
 * Fill jdk->paths and the interpreter. Returns 0; JSL_E_NO_JDK without a C library;
 * -ENOMEM; -E2BIG: links lead to too many places.
 */
int jsl_runner__jdk_add_paths(struct jsl_runner__jdk *jdk);

/** True if @path is @dir or below it. */
static inline bool jsl_runner__is_below(const char *path, const char *dir)
{
	size_t len = strlen(dir);

	return strncmp(path, dir, len) == 0 && (path[len] == '/' || path[len] == '\0');
}

/** The 17 of "17.0.15"; 0 if the version is unknown. */
static inline uint32_t jsl_runner__jdk_feature(const struct jsl_runner__jdk *jdk)
{
	return (uint32_t)strtoul(jdk->version, NULL, 10);
}

/** True if a job with junit has requested @jdk of late. */
bool jsl_runner__junit_is_used(const struct jsl_runner__jdk *jdk);

/** Find the JDK called @name; NULL is the default JDK. Returns 0 or JSL_E_NO_JDK. */
int jsl_runner__jdks_pick(struct jsl_runner__host *host, const char *name,
			  struct jsl_runner__jdk **ret_jdk);
/** Returns @jdk as a writable pointer, or the default JDK if @jdk is NULL. */
struct jsl_runner__jdk *jsl_runner__jdks_of(struct jsl_runner__host *host,
					    const struct jsl_runner__jdk *jdk);
/** Find the default JDK of @opts; see jsl_runner__jdk_find(). */
int jsl_runner__jdks_default(struct jsl_runner__jdk *jdk,
			     const struct jsl_runner_opts *opts, char *errmsg,
			     size_t size);
/**
 * Find all JDKs of @opts; see jsl_runner_new() for the errors. Call
 * jsl_runner__jdks_deinit() in each case.
 */
int jsl_runner__jdks_find(struct jsl_runner__host *host,
			  const struct jsl_runner_opts *opts, char *errmsg, size_t size);
void jsl_runner__jdks_deinit(struct jsl_runner__host *host);

#endif
