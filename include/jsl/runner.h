/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_RUNNER_H
#define JSL_RUNNER_H

/**
 * @file
 * Compiles and runs untrusted Java programs in sandboxes, on the event_base of the
 * program:
 *
 *	job -> [warm compiler JVM, sandboxed] -> classes -> [JVM started ahead, sandboxed,
 *	single use] -> result
 *
 * A runner works without a cluster. It watches its processes through pidfds and never
 * handles SIGCHLD, so it does not disturb other children of the process. There is no
 * global state. A runner belongs to one thread. Callbacks come from the loop, never from
 * inside a call. They may call any function of the runner, jsl_runner_free() included.
 */

#include <stdbool.h>

#include <jsl/addr.h>
#include <jsl/api.h>
#include <jsl/job.h>
#include <jsl/log.h>

#ifdef __cplusplus
extern "C" {
#endif

struct event_base;
struct jsl_stream;

/**
 * @defgroup jsl_runner_opts Options
 * Where a runner finds what it needs, and how it confines programs.
 * @{
 */

/** The ways to confine programs. */
enum jsl_isolation {
	/** With every isolation layer. A job is refused if one is missing. */
	JSL_ISOLATION_SANDBOX = 1,
	/** With none. Only for programs that you trust; the log warns about it. */
	JSL_ISOLATION_NONE
};

#define JSL_RUNNER_JDKS_MAX	 16   /**< Most JDKs besides the default one. */
#define JSL_RUNNER_JDK_NAME_MAX	 32   /**< Most bytes of a JDK's name. */
#define JSL_RUNNER_JDKS_TEXT_MAX 256  /**< Most bytes of jsl_runner_jdks(). */
#define JSL_RUNNER_CLASSPATH_MAX 64   /**< Most jars of the class path. */
#define JSL_RUNNER_NETWORK_MAX	 1024 /**< Most destinations that a runner allows. */
#define JSL_RUNNER_STACK_MB_MAX	 1024 /**< The highest stack_mb. */

/** A JDK besides the default one, for jobs that name it in jsl_spec.jdk. */
struct jsl_runner_jdk_opts {
	const char *name; /**< Its name (copied): see jsl_runner_jdk_name_ok(). */
	const char *home; /**< The directory that has bin/java (copied). */
};

/**
 * Whether each program gets a control group (cgroups(7)), in which the kernel limits
 * memory and processes. All other isolation layers work without.
 */
enum jsl_cgroup {
	JSL_CGROUP_NONE, /**< No control groups. */
	/**
	 * Control groups if the group of this process is delegated to it. In version 2,
	 * the process moves itself to a group "jsl-supervisor" below its own. So its
	 * group must contain no other process (systemd: Delegate=yes).
	 */
	JSL_CGROUP_AUTO,
	JSL_CGROUP_REQUIRED /**< As AUTO, but without them there is no runner. */
};

/**
 * Receives the answer to jsl_runner_opts.get_file. It only notes the answer, so it may be
 * called at any time in the runner's thread, also from inside get_file.
 *
 * @param tag  from get_file
 * @param err  0, or a negative error; then the job ends as JSL_STATUS_INTERNAL
 * @param path after success, the absolute path of the file (copied). The file must keep
 *             its content until release_file. If the user who runs the programs cannot
 *             read it by this path, each job gets a hard link or a copy in unpack_dir
 * @param why  after an error, the cause in one line; may be NULL; borrowed for the call
 */
typedef void (*jsl_runner_file_fn)(void *tag, int err, const char *path, const char *why);

/** A file for jsl_runner_opts.put_file. Later versions may add fields at the end. */
struct jsl_runner_collected {
	const char *name; /**< As in jsl_spec.collect; borrowed until release_put. */
	uint64_t owner;	  /**< jsl_spec.collect_owner. */
	uint64_t size;	  /**< Its bytes; at least 1. */
	/**
	 * A regular file that is open for reading; borrowed until release_put. The file
	 * of a sandbox is in memory, and no process can change it.
	 */
	int fd;
};

/**
 * Receives the answer to jsl_runner_opts.put_file. It only notes the answer, so it may be
 * called at any time in the runner's thread, also from inside put_file.
 *
 * @param tag    from put_file
 * @param sha256 the JSL_SHA256_LEN bytes of the file's hash (copied); NULL: the file was
 *               not kept. That does not change the status of the job
 * @param why    without a hash, the cause in one line (copied); may be NULL
 */
typedef void (*jsl_runner_put_fn)(void *tag, const uint8_t *sha256, const char *why);

/**
 * Tells whether an address is closed to all programs, even if jsl_runner_opts.network
 * has it. It is called for each address of each connection, and must not call the runner.
 *
 * @param arg  reserved_arg of the options
 * @param host the name of the destination, in lower case, or the address as text if the
 *             program has connected to it through "*"; borrowed for the call
 * @param addr one of its addresses, with the port; borrowed for the call
 * @param own  true if the address leads to this machine
 * @return true to refuse it as a port of the cluster
 */
typedef bool (*jsl_runner_reserved_fn)(void *arg, const char *host,
				       const struct jsl_addr *addr, bool own);

/**
 * Receives the result of jsl_runner_opts.open_service. Call it from the loop.
 *
 * @param tag   from open_service
 * @param input the bytes for the program (borrowed: the runner takes its own reference);
 *              NULL: the connection has failed
 * @param why   without input, the cause in one line for the program's log; borrowed
 */
typedef void (*jsl_runner_service_fn)(void *tag, struct jsl_stream *input,
				      const char *why);

/** The options of a runner. Start from JSL_RUNNER_OPTS_INIT and set base. */
struct jsl_runner_opts {
	size_t size;		  /**< Set by JSL_RUNNER_OPTS_INIT. */
	struct event_base *base;  /**< The loop; borrowed, must outlive the runner. */
	struct jsl_log log;	  /**< Where to log; nowhere by default. */
	uint32_t slots;		  /**< The most jobs at the same time; 0: one per core. */
	struct jsl_limits limits; /**< The limits of each job. 0 is the default. */
	enum jsl_isolation isolation; /**< SANDBOX by default. */
	enum jsl_cgroup cgroup;	      /**< NONE by default. */
	/**
	 * The user to run programs as, if this process runs as root (copied). It must be
	 * unprivileged. Without root, this is ignored.
	 */
	const char *user;
	/**
	 * The directory of the default JDK (copied). NULL: that of `java` in PATH, or
	 * that of the first of jdks.
	 */
	const char *java_home;
	/** Other JDKs (copied), by unique names. */
	const struct jsl_runner_jdk_opts *jdks;
	size_t n_jdks; /**< At most JSL_RUNNER_JDKS_MAX. */
	/** The file jsl-agent.jar (copied); NULL: as installed. */
	const char *agent_jar;
	const char *box; /**< The program jsl-box (copied); NULL: as installed. */
	size_t class_cache_bytes; /**< Memory for compiled classes, in bytes; 0: none. */
	/**
	 * A directory for archives of JDK classes (copied); NULL: none. With an archive,
	 * JVMs start with less CPU time. The runner builds one for each JDK in use, in a
	 * sandbox, when it has been warm for a while. If anything goes wrong with the
	 * directory, JVMs start without.
	 *
	 * The runner makes the directory, but not the one above it. Only this process and
	 * others with the same rights may write to it. The user who runs the programs
	 * must be able to read it and agent_jar by their paths.
	 */
	const char *cache_dir;
	/**
	 * How long the runner must rest before it builds an archive, in ms; 0: a minute.
	 * If it never rests, it builds one after ten times as long.
	 */
	uint32_t archive_after_ms;
	/**
	 * The runner has become unfit, or fit again. May be NULL. A new runner is fit. It
	 * becomes unfit when JVMs of the default JDK, with the limits of the runner,
	 * failed to start several times in a row, or when bubblewrap is missing. Then it
	 * refuses jobs.
	 *
	 * An unfit runner goes on trying to start a JVM, at least every 10 s, and is fit
	 * as soon as one has started. A runner that is not warm tries this only if fit is
	 * set. The runner logs each change as well.
	 *
	 * arg is fit_arg. why is the error that jobs get, empty if fit; borrowed for the
	 * call.
	 */
	void (*fit)(void *arg, bool fit, const char *why);
	void *fit_arg;	/**< Passed to fit; borrowed, must outlive the runner. */
	size_t headers; /**< Set by JSL_RUNNER_OPTS_INIT. */
	/**
	 * Jars that all programs can use: absolute paths without ':' (copied). The
	 * compilers and the programs see them read-only. The user who runs the programs
	 * must be able to read them. A jar may be replaced while the runner lives.
	 */
	const char *const *classpath;
	size_t n_classpath; /**< At most JSL_RUNNER_CLASSPATH_MAX. */
	/**
	 * The highest jsl_spec.stack_mb, in MiB, at most JSL_RUNNER_STACK_MB_MAX; 0: 1.
	 */
	uint64_t stack_mb;
	/**
	 * For each of jdks, whether its programs may use preview features of Java
	 * (copied); NULL: none may.
	 */
	const bool *jdks_preview;
	/**
	 * Gets a file that a spec names, and checks its hash; NULL: see files_dir. It
	 * returns 0, sets *ret_handle, and calls done with tag once, unless the handle is
	 * released before. Or it returns a negative error, and then nothing follows.
	 *
	 * arg is files_arg, and file is borrowed for the call. The wait counts for no
	 * limit of the job. Neither this nor release_file may call the runner.
	 */
	int (*get_file)(void *arg, const struct jsl_stored_file *file,
			jsl_runner_file_fn done, void *tag, void **ret_handle);
	/** The runner needs the file of a handle no longer. Required with get_file. */
	void (*release_file)(void *arg, void *handle);
	void *files_arg; /**< Passed to both; borrowed, must outlive the runner. */
	/**
	 * Without get_file: a directory in which each file has its SHA-256 in lower-case
	 * hex as its name (copied). The runner checks only the size. NULL: jobs that name
	 * a stored file end as JSL_STATUS_INTERNAL.
	 */
	const char *files_dir;
	/**
	 * A directory for unpacked archives and jars, and for large outputs that wait for
	 * a checker (copied); NULL: /tmp. The runner makes it, but not the one above it.
	 * Runners may share it. Others must not write to it, and the user who runs the
	 * programs must be able to read it by its path. Otherwise the runner warns, and
	 * uses /tmp.
	 */
	const char *unpack_dir;
	/** Room for unpacked archives that are not in use, in MiB; 0: 1024. */
	uint64_t unpack_mb;
	/** Room that stays free on the disk of unpack_dir, in MiB. */
	uint64_t unpack_reserve_mb;
	/** Not 0: programs may execute their own files, and load them as libraries. */
	uint64_t native;
	/**
	 * The entries for jsl_spec.network (copied). "HOST:PORT" allows that host at any
	 * address. An asterisk in place of HOST allows all hosts at public addresses,
	 * except those of this machine. The connections of all programs take at most a
	 * quarter of the descriptors that RLIMIT_NOFILE allows.
	 */
	const char *const *network;
	size_t n_network;		 /**< At most JSL_RUNNER_NETWORK_MAX. */
	jsl_runner_reserved_fn reserved; /**< Refuses further addresses; may be NULL. */
	void *reserved_arg; /**< Passed to reserved; borrowed, must outlive the runner. */
	/** Not 0: accept jsl_spec.loopback. Otherwise it ends as JSL_STATUS_SECURITY. */
	uint64_t loopback;
	/**
	 * Takes a file of jsl_spec.collect that is not empty; NULL: each such file gets
	 * an error. It returns 0, sets *ret_handle, and calls done with tag once, unless
	 * the handle is released before. Or it returns a negative error, and then nothing
	 * follows.
	 *
	 * arg is put_arg, and file is borrowed for the call. The job keeps its slot until
	 * all its files have an answer, for 100 s at most. Neither this nor release_put
	 * may call the runner.
	 */
	int (*put_file)(void *arg, const struct jsl_runner_collected *file,
			jsl_runner_put_fn done, void *tag, void **ret_handle);
	/** Ends a put_file, with or without an answer. Required with put_file. */
	void (*release_put)(void *arg, void *handle);
	void *put_arg;	       /**< Passed to both; borrowed, must outlive the runner. */
	uint64_t applications; /**< Not 0: honour jsl_spec.application. */
	/**
	 * The memory_mb, processes, disk_mb and inodes of an application that does not
	 * ask for a value (copied). NULL, or 0 in a field: as in limits.
	 */
	const struct jsl_limits *application_defaults;
	/** The highest values of these four limits (copied); NULL or 0: the defaults. */
	const struct jsl_limits *application_limits;
	uint64_t archive_mb;	 /**< The default of jsl_spec.archive_mb; 0: 250. */
	uint64_t archive_mb_max; /**< The highest jsl_spec.archive_mb; 0: the default. */
	/** Not 0: accept jsl_spec.native. With native, all programs have it anyway. */
	uint64_t application_native;
	/**
	 * Serves a connection of a program to one of jsl_spec.services; NULL: such a job
	 * ends as JSL_STATUS_SECURITY. It returns 0, sets *ret_handle, and calls done
	 * with tag once, unless the handle is cancelled before. Or it returns a negative
	 * error, and then nothing follows.
	 *
	 * arg is service_arg. The ticket and output, which has the bytes that the program
	 * writes (jsl/stream.h), are borrowed for the call. The connection lasts until
	 * both streams have ended, and a failed stream stands for a reset. Neither this
	 * nor cancel_service may call the runner.
	 */
	int (*open_service)(void *arg, struct jsl_bytes ticket, struct jsl_stream *output,
			    jsl_runner_service_fn done, void *tag, void **ret_handle);
	/** Ends an open_service that has no result yet. Required with open_service. */
	void (*cancel_service)(void *arg, void *handle);
	void *service_arg; /**< Passed to both; borrowed, must outlive the runner. */
	/**
	 * An existing directory on a disk, for the images of sleeping instances (copied).
	 * The images have no names, so runners may share it. NULL: instances that
	 * hibernate are only frozen. The runner expects jsl-pager and jsl-twin.so in the
	 * directory of box.
	 */
	const char *hibernation_dir;
	uint64_t
		hibernation_reserve_mb; /**< Disk space that images leave free, in MiB. */
	/**
	 * Disk space in cache_dir for the class archives of applications, in MiB; 0: they
	 * get none. The first instance of an application with an archive lists the
	 * classes that it loads, for at most archive_after_ms after its start. The runner
	 * then builds an archive of them, with which later instances start faster. It
	 * leaves unpack_reserve_mb free. See also jsl_spec.no_class_archive.
	 */
	uint64_t class_archives_mb;
};

/**
 * Default options: a sandbox, the user "nobody", and 16 MiB for compiled classes. Set
 * base as well.
 */
#define JSL_RUNNER_OPTS_INIT                                                    \
	JSL_OPTS(jsl_runner_opts, JSL_SET(isolation, JSL_ISOLATION_SANDBOX),    \
		 JSL_SET(user, "nobody"), JSL_SET(class_cache_bytes, 16 << 20), \
		 JSL_SET(headers, JSL_VERSION))

/** The default limits of a job. */
#define JSL_LIMITS_INIT                   \
	{                                 \
		.compile_wall_ms = 10000, \
		.compile_memory_mb = 256, \
		.wall_ms = 60000,         \
		.cpu_ms = 60000,          \
		.memory_mb = 256,         \
		.output_kb = 1024,        \
		.processes = 64,          \
		.disk_mb = 16,            \
		.inodes = 1000,           \
	}

/** @} */

/** An opaque runner. */
struct jsl_runner;

/**
 * Makes a runner. It starts no process yet: see jsl_runner_warm().
 *
 * @param[out] ret_r  the runner (given: free it with jsl_runner_free())
 * @param opts        borrowed for the call
 * @param[out] errmsg on most errors, one line that says more than the error; may be NULL
 * @param errmsg_size the size of @p errmsg in bytes
 * @return 0, or an error:
 *  - -EINVAL: an option is missing or out of range; the process runs as root, and user
 *    does not exist or is privileged; the name of a JDK is not allowed or not unique; a
 *    file of classpath is no jar; or an entry of network is malformed;
 *  - #JSL_E_NO_JDK: a JDK lacks a program, which errmsg names;
 *  - #JSL_E_SANDBOX: control groups are required, but not available;
 *  - #JSL_E_HEADERS: an option is set that this library does not have;
 *  - another -errno: agent_jar, box or a jar of classpath cannot be read;
 *  - -ENOMEM
 */
JSL_API int jsl_runner_new(struct jsl_runner **ret_r, const struct jsl_runner_opts *opts,
			   char *errmsg, size_t errmsg_size);

/**
 * Kills all programs and frees a runner. No callback follows. This waits until the
 * processes have ended, which takes milliseconds. On an overloaded machine it may take up
 * to 10 s for each.
 *
 * @param r the runner (taken), or NULL
 */
JSL_API void jsl_runner_free(struct jsl_runner *r);

/**
 * Makes a runner keep a compiler and some JVMs ready, at low CPU priority, or stop them.
 * A runner that is not warm also runs jobs, but more slowly. Other JDKs are warmed up
 * after the first job that requests them.
 *
 * @param r  the runner
 * @param on true: keep them ready; false, as at first: stop them
 */
JSL_API void jsl_runner_warm(struct jsl_runner *r, bool on);

/**
 * Lets instances keep their images after a wake, so that their next hibernation writes
 * only the pages that have changed. Beyond the limit, the instances that woke first lose
 * their images. All lose them if a save finds the disk full. The initial limit is 0.
 *
 * @param r     the runner
 * @param bytes the disk space for all images of instances that are awake
 */
JSL_API void jsl_runner_set_image_cache(struct jsl_runner *r, uint64_t bytes);

/**
 * Replaces jsl_runner_opts.network, also for running jobs and instances. Their
 * connections that the new list does not allow are reset.
 *
 * @param r       the runner
 * @param network the entries (copied)
 * @param n       their number
 * @return 0; -EINVAL: the list is malformed or too long; -ENOMEM. An error changes
 * nothing
 */
JSL_API int jsl_runner_set_network(struct jsl_runner *r, const char *const *network,
				   size_t n);

/**
 * Receives the result of a job. It is called from the loop, and may call any function of
 * the runner, jsl_runner_free() included.
 *
 * @param arg    from jsl_runner_run()
 * @param result borrowed for the call
 */
typedef void (*jsl_runner_done_fn)(void *arg, const struct jsl_result *result);

/** An opaque job of jsl_runner_run(). */
struct jsl_runner_job;

/**
 * Compiles and runs a program. If all slots are taken, it waits for one.
 *
 * @param r            the runner
 * @param spec         the program (copied)
 * @param done         called once, unless the job is cancelled or the runner is freed;
 *                     not NULL
 * @param arg          passed to @p done; borrowed until then
 * @param[out] ret_job the job, for jsl_runner_cancel(); borrowed until @p done is called
 *                     or the job is cancelled; not NULL
 * @return 0, or an error, and then @p done is not called:
 *  - #JSL_E_LIMIT, -EINVAL: as for jsl_spec_encode();
 *  - -EINVAL: the name of a file is too long, or has a part that is empty, "." or "..";
 *    the name of a variable is empty or has a "="; or the spec has try_start for a
 *    program, both handler and server, or a checker with try_start;
 *  - -EINVAL: the spec has junit beside main, handler, server, archive, checker or
 *    expected_file;
 *  - -EINVAL: a destination is not "HOST:PORT" with the name of a host;
 *  - #JSL_E_LIMIT: the variables have more than JSL_SPEC_VARIABLES_BYTES_MAX bytes;
 *  - #JSL_E_NO_JDK: this runner has no JDK of that name;
 *  - #JSL_E_HEADERS: the spec has a field that this library does not know;
 *  - -ENOMEM
 */
JSL_API int jsl_runner_run(struct jsl_runner *r, const struct jsl_spec *spec,
			   jsl_runner_done_fn done, void *arg,
			   struct jsl_runner_job **ret_job);

/**
 * Stops a job. Its callback is not called.
 *
 * @param r   the runner
 * @param job the job, whose callback was not called yet
 */
JSL_API void jsl_runner_cancel(struct jsl_runner *r, struct jsl_runner_job *job);

/** Whether the result of a job is due to the machine that ran it. */
enum jsl_runner_fault {
	JSL_RUNNER_FAULT_NONE, /**< No: it is the result of the program. */
	/** Another machine may do better. Other jobs are probably not affected. */
	JSL_RUNNER_FAULT_ISOLATED,
	/** The disk or the sandbox has failed, so other jobs would fail too. */
	JSL_RUNNER_FAULT_GENERAL
};

/**
 * Tells whether a job should be tried on another machine. Call this only from the
 * callback that receives the job's result, and before that callback frees the runner.
 *
 * @param job the job, which is valid for this function until the callback returns
 * @return the kind of the fault
 */
JSL_API enum jsl_runner_fault jsl_runner_job_fault(const struct jsl_runner_job *job);

/** The progress of a job. Later versions may add fields at the end. */
struct jsl_runner_output {
	bool compiled;		       /**< True once the sources have compiled. */
	struct jsl_bytes output;       /**< All of stdout so far. */
	struct jsl_bytes error_output; /**< All of stderr so far. */
	const uint32_t *turns;	       /**< Their order, as in struct jsl_result. */
	size_t n_turns;		       /**< At most JSL_RESULT_TURNS_MAX. */
};

/**
 * Learns that a job has compiled or printed. It is called from the loop, and may call any
 * function of the runner, jsl_runner_free() included.
 *
 * @param arg from jsl_runner_run()
 */
typedef void (*jsl_runner_output_fn)(void *arg);

/**
 * Returns what a program has printed so far. Later calls and the result of the job begin
 * with the same bytes. The output may end inside a character.
 *
 * @param r       the runner
 * @param job     the job, whose result has not arrived yet
 * @param changed called once after the next change, unless the job ends first. It
 *                replaces the function of an earlier call; may be NULL
 * @return the output, never NULL. Borrowed until the next call for this job, or until
 * the program returns to the loop
 */
JSL_API const struct jsl_runner_output *jsl_runner_output(struct jsl_runner *r,
							  struct jsl_runner_job *job,
							  jsl_runner_output_fn changed);

/**
 * Returns how many jobs a runner can run at the same time.
 *
 * @param r the runner
 * @return the number, never 0
 */
JSL_API uint32_t jsl_runner_slots(const struct jsl_runner *r);

/**
 * Returns the version of the default JDK.
 *
 * @param r the runner
 * @return text like "17.0.15". Borrowed until the program returns to the loop: the JDK
 * may be upgraded meanwhile
 */
JSL_API const char *jsl_runner_jdk(const struct jsl_runner *r);

/**
 * Returns the versions of all JDKs, as they were when the runner was made.
 *
 * @param r the runner
 * @return the version of the default JDK, then " NAME=VERSION" for each other one; at
 * most JSL_RUNNER_JDKS_TEXT_MAX bytes, borrowed from the runner
 */
JSL_API const char *jsl_runner_jdks(const struct jsl_runner *r);

/**
 * Tells whether a text can be the name of a JDK.
 *
 * @param name borrowed
 * @return true for 1 to JSL_RUNNER_JDK_NAME_MAX letters, digits and . _ + -
 */
JSL_API bool jsl_runner_jdk_name_ok(const char *name);

/**
 * The counters of a runner. Each one grows from 0, except those that say "now". Times are
 * sums.
 */
struct jsl_runner_stats {
	uint64_t jobs;		    /**< Finished jobs. */
	uint64_t compiles;	    /**< Jobs that a compiler compiled. */
	uint64_t class_hits;	    /**< Jobs whose classes were still in memory. */
	uint64_t class_bytes;	    /**< Bytes of compiled classes in memory now. */
	uint64_t compiler_starts;   /**< Started compilers. */
	uint64_t compiler_recycles; /**< Compilers replaced after enough work. */
	uint64_t pool_starts;	    /**< JVMs started to run one program each. */
	uint64_t starts_failed;	    /**< Failed starts of compilers and JVMs. */
	uint64_t pool_hits;	    /**< Jobs for which a JVM was ready. */
	uint64_t pool_misses;	    /**< Jobs that had to wait for a JVM. */
	uint64_t archive_builds;    /**< Built archives of classes: see cache_dir. */
	uint64_t archived_starts;   /**< JVMs that were started with an archive. */
	uint32_t pool_ready;	    /**< JVMs that are ready now. */
	/** JVMs that are ready now and have already loaded what most programs need. */
	uint32_t pool_rehearsed;
	uint32_t compilers_ready; /**< Compilers that are ready now. */
	uint32_t running;	  /**< Jobs that have a slot now. */
	bool fit; /**< True if JVMs can be started now: see jsl_runner_opts. */
	uint64_t compiler_start_us;    /**< Time until compilers were ready. */
	uint64_t pool_start_us;	       /**< Time until JVMs were ready. */
	uint64_t compile_us;	       /**< Time of compilations. */
	uint64_t run_us;	       /**< Time of runs. */
	uint64_t cpu_us;	       /**< CPU time of runs. */
	uint64_t relay_open;	       /**< Outbound connections of programs now. */
	uint64_t relay_connected;      /**< Those that reached their server. */
	uint64_t relay_refused;	       /**< Those whose addresses were not allowed. */
	uint64_t relay_failed;	       /**< Those that found no address or no server. */
	uint64_t relay_turned_away;    /**< Those beyond a limit of connections. */
	uint64_t relay_sent_bytes;     /**< Bytes from programs to servers. */
	uint64_t relay_received_bytes; /**< Bytes from servers to programs. */
	/**
	 * Failures to write or read the files of jobs on this machine. Errors that
	 * get_file answers count too, except for -ENOENT and -ENOMEM.
	 */
	uint64_t disk_failures;
};

/**
 * Reads the counters of a runner.
 *
 * @param r              the runner
 * @param[out] ret_stats the counters
 */
JSL_API void jsl_runner_stats(const struct jsl_runner *r,
			      struct jsl_runner_stats *ret_stats);

/**
 * Receives one line of jsl_runner_check(). It must not free the pointers that it gets.
 *
 * @param arg      from jsl_runner_check()
 * @param name     what was checked, such as "JDK"; borrowed for the call
 * @param ok       true if it can be used
 * @param required true if jobs that the options allow cannot run without it
 * @param text     the version or the problem; borrowed for the call
 */
typedef void (*jsl_runner_check_fn)(void *arg, const char *name, bool ok, bool required,
				    const char *text);

/**
 * Checks everything that a runner needs, as `jsl-peer --check` does. It uses an
 * event_base of its own, and blocks for some seconds, a minute at most.
 *
 * @param opts the options of the runner, borrowed for the call; base is ignored
 * @param fn   receives each line; may be NULL
 * @param arg  passed to @p fn
 * @return 0: nothing that is required is missing; #JSL_E_NO_JDK: a JDK is;
 * #JSL_E_SANDBOX: something else is; or another error of jsl_runner_new()
 */
JSL_API int jsl_runner_check(const struct jsl_runner_opts *opts, jsl_runner_check_fn fn,
			     void *arg);

/** @cond */
/*
 * Each call passes the size of the struct that the program was compiled with. So the
 * program also fits libraries of other versions.
 */
JSL_API int jsl_runner_run_sized(struct jsl_runner *r, const struct jsl_spec *spec,
				 jsl_runner_done_fn done, void *arg,
				 struct jsl_runner_job **ret_job, size_t spec_size);
JSL_API void jsl_runner_stats_sized(const struct jsl_runner *r,
				    struct jsl_runner_stats *ret_stats, size_t size);
#define jsl_runner_run(...) jsl_runner_run_sized(__VA_ARGS__, sizeof(struct jsl_spec))
#define jsl_runner_stats(...) \
	jsl_runner_stats_sized(__VA_ARGS__, sizeof(struct jsl_runner_stats))
/** @endcond */

#ifdef __cplusplus
}
#endif

#endif
