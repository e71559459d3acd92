/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_JOB_H
#define JSL_JOB_H

/**
 * @file
 * Java programs as jobs: struct jsl_spec is a program with its input and limits, struct
 * jsl_result is its outcome. Encoded, they are the payloads of the work queue. The
 * functions keep no pointers. Any thread may call them, and callbacks too.
 */

#include <stdbool.h>

#include <jsl/api.h>
#include <jsl/blob.h>

#ifdef __cplusplus
extern "C" {
#endif

#define JSL_SPEC_FILES_MAX   64	 /**< Most items of each list of files of a spec. */
#define JSL_SPEC_ARGS_MAX    256 /**< Most arguments of a spec. */
#define JSL_SPEC_BYTES_MAX   (64u << 20) /**< Most bytes of an encoded spec. */
#define JSL_RESULT_BYTES_MAX (64u << 20) /**< Most bytes of an encoded result. */
#define JSL_RESULT_DIAGS_MAX 100	 /**< Most compiler messages of a result. */
/** Most environment variables of a spec. */
#define JSL_SPEC_VARIABLES_MAX 64
/** Most bytes of the names and values of all these variables. */
#define JSL_SPEC_VARIABLES_BYTES_MAX (64u << 10)
/** Most destinations in jsl_spec.network. */
#define JSL_SPEC_DESTINATIONS_MAX 16
/** Most items of jsl_spec.services. */
#define JSL_SPEC_SERVICES_MAX 16
/** Most bytes of jsl_spec_service.ticket. */
#define JSL_SPEC_TICKET_MAX 256
/** Most names in jsl_spec.collect. */
#define JSL_SPEC_COLLECT_MAX 16
/** Most items of jsl_spec.jvm_options. */
#define JSL_SPEC_JVM_OPTIONS_MAX 64
/** Most items of jsl_spec.class_path. */
#define JSL_SPEC_CLASS_PATH_MAX 512
/** Most bytes of jsl_spec.health_path. */
#define JSL_SPEC_HEALTH_PATH_MAX 255
/** The highest jsl_spec.shutdown_ms. */
#define JSL_SPEC_SHUTDOWN_MS_MAX 600000
/** Most isolation layers, and most denied system calls, of a result. */
#define JSL_RESULT_NAMES_MAX 32
/** Most tests that a result lists. */
#define JSL_RESULT_TESTS_MAX 1000
/** Most turns of a result: see jsl_result.turns. */
#define JSL_RESULT_TURNS_MAX 8192
/** Most characters of a struct jsl_excerpt on each side of its column. */
#define JSL_EXCERPT_REACH 100
/** Most bytes of the name of a struct jsl_file or a struct jsl_stored_file. */
#define JSL_FILE_NAME_MAX 255
/** Bytes of the hash that names a struct jsl_stored_file. */
#define JSL_SHA256_LEN 32

/** Borrowed bytes, without a final NUL. */
struct jsl_bytes {
	const void *data; /**< The first byte; NULL if there are none. */
	size_t len;	  /**< The number of bytes. */
};

/**
 * The limits of one job. In a spec, a limit of 0 is that of the worker, and so is every
 * limit above it. No value means "unlimited". JSL_LIMITS_INIT in jsl/runner.h has the
 * defaults.
 */
struct jsl_limits {
	uint32_t compile_wall_ms;   /**< Time for the compiler, in ms. */
	uint32_t compile_memory_mb; /**< Heap of the compiler, in MiB. */
	uint32_t wall_ms;	    /**< Time for the run, in ms. */
	uint32_t cpu_ms;	    /**< CPU time of all threads of the run, in ms. */
	uint32_t memory_mb;	    /**< Heap of the run, in MiB. */
	uint32_t output_kb;	    /**< stdout and stderr together, in KiB. */
	uint32_t processes;	    /**< Processes and threads of the run. */
	uint32_t disk_mb;	    /**< Size of the run's temporary files, in MiB. */
	uint32_t inodes;	    /**< Number of the run's temporary files. */
};

/**
 * Finds a limit by the name of its field. JSON requests use the same names.
 *
 * @param limits the limits
 * @param name   text like "wall_ms"; borrowed for the call
 * @return the field inside of limits, or NULL if no limit has this name
 */
JSL_API uint32_t *jsl_limits_field(struct jsl_limits *limits, const char *name);

/** A file that a program finds in its working directory. All pointers are borrowed. */
struct jsl_file {
	/**
	 * A relative path in UTF-8, of at most JSL_FILE_NAME_MAX bytes. It may have
	 * directories. No part of it is empty, "." or "..".
	 */
	const char *name;
	struct jsl_bytes data; /**< Its content. */
};

/**
 * A file that a spec names by its hash, so that it may have any size. The runner gets its
 * bytes from jsl_runner_opts.get_file.
 */
struct jsl_stored_file {
	/**
	 * In jsl_spec.stored_files: a path as in struct jsl_file. Elsewhere it only
	 * appears in messages, and may be NULL or "". Borrowed.
	 */
	const char *name;
	uint8_t sha256[JSL_SHA256_LEN]; /**< The SHA-256 of its content. */
	uint64_t size;			/**< The size of its content, in bytes. */
};

/** The ways to compare the output with jsl_spec.expected_file. */
enum jsl_compare {
	JSL_COMPARE_LINES, /**< Line by line; spaces at the end of a line do not count. */
	JSL_COMPARE_EXACT, /**< Byte by byte. */
	JSL_COMPARE_WORDS  /**< Word by word, and numbers with a tolerance. */
};

/** The form of an HTTP call for a handler of AWS Lambda. Its parameter decides first. */
enum jsl_event {
	JSL_EVENT_JSON,	    /**< The body as it is. */
	JSL_EVENT_HTTP_1_0, /**< An event of API Gateway in the format 1.0. */
	JSL_EVENT_HTTP_2_0  /**< An event of API Gateway in the format 2.0. */
};

/** An environment variable of a program. Both texts are borrowed. */
struct jsl_variable {
	const char *name;  /**< Its name, like "DB_PASSWORD". */
	const char *value; /**< Its value; NULL counts as "". */
};

/** A destination that jsl_runner_opts.open_service serves. Both fields are borrowed. */
struct jsl_spec_service {
	const char *destination; /**< As the run sees it, like "stock.internal:80". */
	/** Any bytes for open_service. The run never sees them. */
	struct jsl_bytes ticket;
};

/** One Java program. All pointers are borrowed. */
struct jsl_spec {
	const struct jsl_bytes *sources; /**< The source files, in order. */
	size_t n_sources; /**< From 1 to JSL_SPEC_FILES_MAX; 0 with an archive. */
	const struct jsl_bytes *args; /**< The arguments of main(). */
	size_t n_args;		      /**< At most JSL_SPEC_ARGS_MAX. */
	struct jsl_bytes input;	      /**< The standard input. */
	struct jsl_limits limits;     /**< Limits below those of the worker, or 0. */
	const char *jdk;	      /**< The name of a JDK; NULL or "": the default. */
	/**
	 * The stack of each thread of the run, in MiB; 0: 1. The worker lowers it to its
	 * own limit: see jsl_runner_opts.stack_mb.
	 */
	uint64_t stack_mb;
	/**
	 * The class to start, as `java` names it: one of the sources or of the class
	 * path. NULL or "": the runner looks for one in the sources, or takes the
	 * Main-Class of the archive.
	 */
	const char *main;
	/** Files for the working directory. They count for disk_mb and inodes. */
	const struct jsl_file *files;
	size_t n_files; /**< At most JSL_SPEC_FILES_MAX. */
	/** Not 0: compile and run nothing. JSL_STATUS_OK then means that it compiles. */
	uint64_t compile_only;
	/**
	 * Not 0: only stdout can exceed output_kb. The result keeps the first output_kb
	 * of stderr, 6 MiB at most. Further bytes set `truncated`, and the program goes
	 * on.
	 */
	uint64_t cut_error_output;
	/** Not 0: check `assert` statements, as `java -ea`. Older workers refuse it. */
	uint64_t assertions;
	/**
	 * The class of an HTTP handler; NULL or "": this is a program. The job is one
	 * `POST /` with the input as its body. The result has the answer's body in
	 * `returned`, and its status in `http_status`. Older workers refuse this field
	 * and the next two.
	 */
	const char *handler;
	/**
	 * Not 0, with compile_only: report the handler in jsl_result.handler. If
	 * `handler` names a class that is no handler, the status is
	 * JSL_STATUS_COMPILE_ERROR.
	 */
	uint64_t find_handler;
	/**
	 * Not 0, with handler: only load the class and run its constructor. JSL_STATUS_OK
	 * then means that the handler starts. wall_ms then acts as
	 * jsl_instance_opts.start_ms, and is the only limit of time.
	 */
	uint64_t try_start;
	/**
	 * A jar or zip that is the program, in place of sources; NULL: none. If it cannot
	 * be opened, or lacks the class to start, the status is JSL_STATUS_COMPILE_ERROR.
	 * Older workers refuse this field and all that follow.
	 */
	const struct jsl_stored_file *archive;
	/** Libraries for the compiler and the program, in the order of the class path. */
	const struct jsl_stored_file *jars;
	size_t n_jars; /**< At most JSL_SPEC_FILES_MAX. */
	/** Read-only files for the working directory. They do not count for disk_mb. */
	const struct jsl_stored_file *stored_files;
	size_t n_stored_files; /**< At most JSL_SPEC_FILES_MAX. */
	/** The standard input; NULL: none. With it, input must be empty. */
	const struct jsl_stored_file *input_file;
	/**
	 * The runner compares stdout, or the returned text, with this file; NULL: none.
	 * stdout may exceed output_kb while it matches. The result keeps its beginning.
	 */
	const struct jsl_stored_file *expected_file;
	uint64_t compare; /**< With expected_file: an enum jsl_compare. */
	/** With JSL_COMPARE_WORDS: the allowed absolute or relative error of a number. */
	double tolerance;
	uint64_t event; /**< With handler: an enum jsl_event. */
	/** With handler: the function's name for Lambda's Context; may be NULL or "". */
	const char *function_name;
	uint64_t function_version; /**< The function's version, from 1; 0: none. */
	/**
	 * Variables for System.getenv() of the run. The compiler never gets them. The
	 * runner overwrites values of 8 bytes or more with '*' in stderr, in the output
	 * of a handler, and in the message and the trace of a failure.
	 */
	const struct jsl_variable *env;
	size_t n_env; /**< At most JSL_SPEC_VARIABLES_MAX. */
	/**
	 * The destinations, like "db.example:5432", that the run may reach by TCP. With
	 * "*:443", it may resolve any name, and reach all public addresses at that port.
	 */
	const char *const *network;
	size_t n_network; /**< At most JSL_SPEC_DESTINATIONS_MAX. */
	/** Not 0: the run may use TCP and UDP on a loopback interface of its own. */
	uint64_t loopback;
	/**
	 * Not 0: the program is a server that answers HTTP on the port in $PORT. It
	 * excludes `handler`, and gets calls as a handler does. With try_start, the job
	 * ends when the server is ready; see http_probe.
	 */
	uint64_t server;
	/** Not 0, with expected_file: upper and lower case count as the same. */
	uint64_t ignore_case;
	/**
	 * A driver or tests, compiled with the sources, which cannot replace them. Their
	 * entry point comes first, and no diagnostic quotes them. With compile_only and
	 * without sources, only their syntax is checked.
	 */
	const struct jsl_bytes *support;
	size_t n_support; /**< At most JSL_SPEC_FILES_MAX. */
	/** Not 0: run the JUnit tests among the sources, in place of a program. */
	uint64_t junit;
	/**
	 * The sources of a program that judges the output, in place of a comparison. It
	 * runs in a sandbox of its own, with the jdk and the jars, if the program was ok.
	 * Its arguments are the paths of the input, the answer and a directory for
	 * judgemessage.txt and teammessage.txt. Its stdin is stdout, or the returned
	 * text. It exits with 42 or 43: see jsl_result.verdict. stdout may exceed
	 * output_kb by twice the size of the answer, or of the input if the answer is
	 * empty. With compile_only, the checker must compile and have an entry point, and
	 * the spec needs no sources.
	 */
	const struct jsl_bytes *checker;
	size_t n_checker; /**< At most JSL_SPEC_FILES_MAX. */
	/** The answer for the checker. With expected_file, it must be empty. */
	struct jsl_bytes expected;
	/**
	 * Files to take from the working directory when the program has ended, named as
	 * in struct jsl_file. See jsl_runner_opts.put_file and jsl_result.outputs.
	 */
	const char *const *collect;
	size_t n_collect;	/**< At most JSL_SPEC_COLLECT_MAX. */
	uint64_t collect_owner; /**< Any number; put_file gets it with these files. */
	/**
	 * Not 0: run in the application profile, which keeps every isolation layer but
	 * otherwise behaves like `java -jar` in a container. A runner without
	 * jsl_runner_opts.applications, and a worker of 0.3, use the program profile
	 * instead. They refuse the fields from jvm_options to archive_mb, which need this
	 * one.
	 */
	uint64_t application;
	/** Options for `java`, like "-Dstage=live". The runner has an allowlist. */
	const char *const *jvm_options;
	size_t n_jvm_options; /**< At most JSL_SPEC_JVM_OPTIONS_MAX. */
	/** Not 0: it may load native libraries; see jsl_runner_opts.application_native.
	 */
	uint64_t native;
	uint64_t port; /**< With server: the port on which it listens; 0: the default. */
	/**
	 * The path of the jar to start inside the archive, as for `java -jar`; NULL or
	 * "": none. With it or with class_path, the archive is the working directory.
	 */
	const char *main_jar;
	/**
	 * The class path inside the archive, as for `java -cp`: jars, directories, and an
	 * asterisk for all jars of a directory.
	 */
	const char *const *class_path;
	size_t n_class_path; /**< At most JSL_SPEC_CLASS_PATH_MAX. */
	/** The limit for the unpacked archive and jars, in MiB; 0: the runner's default.
	 */
	uint64_t archive_mb;
	/** With try_start: apply the limits of an instance with this concurrency. */
	uint64_t concurrency;
	/** The time for which a schedule created the job, in ms since 1970; 0: none. */
	uint64_t scheduled_ms;
	/**
	 * Not 0, with application: a jar with a handler for Lambda is unpacked, as on
	 * Lambda, even if its manifest has attributes that need a jar.
	 */
	uint64_t lambda_layout;
	/**
	 * Not 0, with server: the server is ready when it reacts to `OPTIONS *` in any
	 * way, or when its startup timeout expires with that request unanswered. With 0,
	 * and on a worker of 0.3, it is ready when its port accepts connections.
	 */
	uint64_t http_probe;
	/**
	 * With server, in place of http_probe: the server is ready and healthy while a
	 * GET of this path returns 2xx. It starts with '/' and is printable ASCII without
	 * spaces. NULL or "": none. Workers of 0.3 refuse this field and the next one.
	 */
	const char *health_path;
	/** The time for the shutdown hooks of an instance, in ms; 0: ten seconds. */
	uint64_t shutdown_ms;
	/** Destinations that need no network. Workers of 0.3 refuse them. */
	const struct jsl_spec_service *services;
	size_t n_services; /**< At most JSL_SPEC_SERVICES_MAX. */
	/**
	 * Not 0, with junit: run only the tests that are samples; see jsl_test.sample.
	 * The job is ok even if there are no samples. Workers of 0.3 refuse this field.
	 */
	uint64_t only_samples;
	/** The owner of a job, as in jsl_instance_opts.owner. An instance ignores it. */
	uint64_t owner;
	/**
	 * The owner's weight while the job competes with instances for the CPU, as in
	 * jsl_instance_opts.share. With 0, and on a worker of 0.4, the job has a fixed
	 * weight. A jsl_peer replaces 0 with JSL_SERVICE_OTHERS_SHARE.
	 */
	uint64_t share;
	/** The port of health_path; 0: the server's port. Workers of 0.4 refuse it. */
	uint64_t health_port;
	/**
	 * Not 0, with server: every call reaches the server from a loopback address, as
	 * it does without a sandbox and on a worker of 0.4. With 0, a call comes from a
	 * private address unless it has the header `JSL-Local`, which the server never
	 * sees.
	 */
	uint64_t loopback_clients;
	/**
	 * If bit i is set, env[i] is not secret, and its value is not masked. A worker of
	 * 0.4 masks all values.
	 */
	uint64_t plain_env;
	/**
	 * Not 0, in the job of a server: if the JVM exits before the server listens, the
	 * job ends as a program does. With 0, and on a worker of 0.4, the job fails.
	 */
	uint64_t may_exit;
	/**
	 * Not 0, with application and archive, and without main_jar and class_path: an
	 * executable Spring Boot jar runs from plain jars on the system class path. Other
	 * archives run as with 0. Workers of 0.5 refuse this field.
	 */
	uint64_t extract;
	/** Not 0: an application neither uses nor builds a class archive of its own. */
	uint64_t no_class_archive;
};

/** The ways in which a job can end. */
enum jsl_status {
	JSL_STATUS_OK = 1,	  /**< The program ended with exit code 0. */
	JSL_STATUS_COMPILE_ERROR, /**< It does not compile, or declares no type. */
	JSL_STATUS_COMPILE_LIMIT, /**< The compiler reached a limit. */
	JSL_STATUS_EXCEPTION,	  /**< It threw, or has no usable entry point. */
	/** It ended with another exit code, or its run() called System.exit(). */
	JSL_STATUS_NONZERO_EXIT,
	JSL_STATUS_SIGNAL,	  /**< A signal ended its JVM. */
	JSL_STATUS_TIME_LIMIT,	  /**< It reached wall_ms or cpu_ms. */
	JSL_STATUS_MEMORY_LIMIT,  /**< It reached memory_mb. */
	JSL_STATUS_OUTPUT_LIMIT,  /**< It reached output_kb. */
	JSL_STATUS_PROCESS_LIMIT, /**< It reached processes. */
	JSL_STATUS_DISK_LIMIT,	  /**< It reached disk_mb or inodes. */
	JSL_STATUS_SECURITY,	  /**< It failed because of a denied system call. */
	/** Too many workers died while they ran it, so it is not run again (Q6). */
	JSL_STATUS_QUARANTINED,
	JSL_STATUS_EXPIRED,   /**< No worker started it in time (Q8). */
	JSL_STATUS_CANCELLED, /**< It was cancelled, or the worker lacks its JDK. */
	JSL_STATUS_INTERNAL,  /**< Something failed that is not the program's fault. */
	/**
	 * The worker has no sandbox to run it in; the message names the missing layer.
	 * HTTP and JSON show "internal".
	 */
	JSL_STATUS_NO_SANDBOX,
	/**
	 * jsl_spec.checker does not compile, or ended without a verdict. The message and
	 * the detail are about the checker, and with compile_only the diagnostics too.
	 */
	JSL_STATUS_CHECKER_ERROR
};

/** What jsl_spec.checker has said about the output. */
enum jsl_verdict {
	JSL_VERDICT_NONE,     /**< There is no checker, or the status is not ok. */
	JSL_VERDICT_ACCEPTED, /**< It exited with 42. */
	JSL_VERDICT_REJECTED  /**< It exited with 43. */
};

/**
 * Returns the name of a status, as HTTP and JSON show it.
 *
 * @param status the status
 * @return text like "ok" or "compile_error", "internal" for unknown numbers; borrowed,
 * valid until the program ends
 */
JSL_API const char *jsl_status_str(enum jsl_status status);

/** The method with which the program was started. */
enum jsl_entry {
	JSL_ENTRY_NONE,	      /**< It was not started, or the method is unknown. */
	JSL_ENTRY_MAIN,	      /**< public static void main(String[]) */
	JSL_ENTRY_RUN_STRING, /**< public String run(), or the method of a handler */
	JSL_ENTRY_RUN_VOID    /**< public void run() */
};

/** One message of the compiler. */
struct jsl_diagnostic {
	uint32_t line;	 /**< The line, from 1; 0 if unknown. */
	uint32_t column; /**< The column, from 1; 0 if unknown. */
	bool warning;	 /**< True for a warning, false for an error. */
	/** The file, as "string:///pkg/path/Name.java" or "support:///Name.java". */
	const char *file;
	const char *message; /**< The text, in UTF-8. */
};

/** One side of a struct jsl_difference. */
struct jsl_excerpt {
	uint64_t line;	 /**< The line, from 1. */
	uint64_t column; /**< The first character that differs, from 1. */
	bool ended;	 /**< True if this side has ended before the line. */
	/**
	 * The line in UTF-8, with JSL_EXCERPT_REACH characters at most before the column,
	 * and as many from there on. U+2026 stands for a part that is cut off, and U+FFFD
	 * for an invalid byte. It has its newline only if that is the difference.
	 */
	struct jsl_bytes text;
};

/** The place where an output first differs from the expected one. */
struct jsl_difference {
	struct jsl_excerpt actual;   /**< The line of the output. */
	struct jsl_excerpt expected; /**< The line that was expected there. */
};

/** The ways in which a test of jsl_spec.junit can end. */
enum jsl_test_outcome {
	JSL_TEST_NOT_RUN,    /**< The run ended before this test. */
	JSL_TEST_UNFINISHED, /**< The run ended during this test; its status says why. */
	JSL_TEST_PASSED,     /**< It returned. */
	JSL_TEST_FAILED,     /**< An assertion failed. */
	JSL_TEST_THREW,	     /**< It threw another exception. */
	JSL_TEST_SKIPPED     /**< It is disabled; or, without support, aborted. */
};

/** One test of jsl_spec.junit. */
struct jsl_test {
	const char *name;	       /**< Its class, and its method or display name. */
	const char *class_name;	       /**< The binary name of its class. */
	const char *message;	       /**< Why it has not passed, or "". */
	uint64_t run_us;	       /**< Its time, in µs, as its JVM reports it. */
	enum jsl_test_outcome outcome; /**< How it ended. */
	bool sample;		       /**< True if it has the tag `sample`. */
};

/** A file of jsl_spec.collect that the program has left. Both texts are borrowed. */
struct jsl_output_file {
	const char *name; /**< As in jsl_spec.collect. */
	/** The SHA-256 of its content; all zero if it is empty or has an error. */
	uint8_t sha256[JSL_SHA256_LEN];
	uint64_t size;	   /**< The size of its content, in bytes. */
	const char *error; /**< Why it was not kept, in one line; NULL or "": it was. */
};

/**
 * The outcome of a job. Text is UTF-8, except what the program wrote itself (returned,
 * output, error_output): these are its bytes. All pointers are borrowed.
 */
struct jsl_result {
	enum jsl_status status; /**< How the job ended. */
	enum jsl_entry entry;	/**< How the program was started. */
	const char *message;	/**< The error message, without a final newline. */
	const char *detail;	/**< The compiler's output or the stack trace, or "". */
	bool has_returned;	/**< True if run() returned a String or null. */
	struct jsl_bytes returned;     /**< The returned String; "null" for null. */
	struct jsl_bytes output;       /**< stdout, up to the limit. */
	struct jsl_bytes error_output; /**< stderr, up to the limit. */
	bool truncated;		       /**< True if the limit cut the output. */
	int32_t exit_code;	       /**< The exit code; -1 if the JVM did not exit. */
	int32_t signal;		       /**< The signal that ended the JVM, or 0. */
	uint64_t compile_us; /**< Time of the compiler, in µs; 0 if it was not needed. */
	uint64_t run_us;     /**< Time of the run, in µs. */
	uint64_t cpu_us;     /**< CPU time of the run, in µs. */
	uint64_t memory_bytes; /**< The most memory that the run used, in bytes. */
	/** The compiler's messages, in its order. */
	const struct jsl_diagnostic *diagnostics;
	size_t n_diagnostics;	      /**< At most JSL_RESULT_DIAGS_MAX. */
	const char *const *isolation; /**< The names of the active isolation layers. */
	size_t n_isolation;	      /**< At most JSL_RESULT_NAMES_MAX. */
	const char *const *denied;    /**< The names of denied system calls. */
	size_t n_denied;	      /**< At most JSL_RESULT_NAMES_MAX. */
	/**
	 * The order in which the output arrived: so many bytes of stdout, then of stderr,
	 * then of stdout, and so on. The rest of stdout follows, and then that of stderr.
	 * A turn may be 0, and may reach beyond its output. Of bytes that arrive
	 * together, those of stdout come first.
	 */
	const uint32_t *turns;
	size_t n_turns; /**< At most JSL_RESULT_TURNS_MAX. */
	/**
	 * Not 0: a void run() threw an exception. The status is JSL_STATUS_OK even so,
	 * and the trace is at the end of stderr.
	 */
	uint64_t run_threw;
	/**
	 * The first uncaught exception of a thread that the program started, as one line
	 * with the name of the thread; NULL or "": none. It does not change the status.
	 */
	const char *thread_exception;
	/**
	 * After jsl_spec.find_handler: the class that the spec names, or else the only
	 * class that implements a handler's interface in sources without main() and
	 * run(). NULL or "": the sources are a program.
	 */
	const char *handler;
	/** The HTTP status with which a handler answered; 0: there is no answer. */
	uint64_t http_status;
	/** Not 0: the output was compared with jsl_spec.expected_file, for any status. */
	uint64_t compared;
	/** The line of the output with the first difference, from 1; 0: there is none. */
	uint64_t wrong_line;
	/** Both sides of that difference, or NULL. */
	const struct jsl_difference *difference;
	/** An enum jsl_verdict. With a verdict, the message is the checker's feedback. */
	uint64_t verdict;
	/** After jsl_spec.junit: the first tests, in the order of the run. */
	const struct jsl_test *tests;
	size_t n_tests;	       /**< At most JSL_RESULT_TESTS_MAX. */
	uint64_t tests_found;  /**< The number of all tests, listed or not. */
	uint64_t tests_passed; /**< The number of those that have passed. */
	/**
	 * Not 0: all tests have ended, and the first failure is that of an assertion. As
	 * after each failed test, the status is JSL_STATUS_EXCEPTION.
	 */
	uint64_t assertion_failed;
	/** The files of jsl_spec.collect that exist, in that order, for any status. */
	const struct jsl_output_file *outputs;
	size_t n_outputs; /**< At most JSL_SPEC_COLLECT_MAX. */
};

/**
 * Encodes a spec as the payload of a job.
 *
 * @param[out] ret_payload the payload (given: release it with jsl_blob_unref())
 * @param spec             borrowed for the call
 * @return 0, or an error:
 *  - #JSL_E_LIMIT: there is neither a source file nor an archive, or there are more
 *    files, arguments, variables, destinations or bytes than a spec may have;
 *  - -EINVAL: there are sources or support beside an archive, input beside input_file,
 *    expected beside expected_file, or extract beside main_jar or class_path; compare or
 *    event is unknown; port, health_path, health_port or shutdown_ms is invalid; or a
 *    field lacks the application, the archive, the server or the health_path that it
 *    needs;
 *  - #JSL_E_HEADERS: the spec has a field that this library does not know;
 *  - -ENOMEM
 */
JSL_API int jsl_spec_encode(struct jsl_blob **ret_payload, const struct jsl_spec *spec);

/**
 * Decodes a spec. The bytes may come from anyone.
 *
 * @param[out] ret_spec the spec with all that it points to (given: free it with
 *                      jsl_spec_free())
 * @param data          the payload, borrowed for the call
 * @param len           the number of bytes
 * @return 0, or an error:
 *  - #JSL_E_MALFORMED: the bytes are no spec;
 *  - #JSL_E_LIMIT: as for jsl_spec_encode();
 *  - -ENOMEM
 */
JSL_API int jsl_spec_decode(struct jsl_spec **ret_spec, const void *data, size_t len);

/**
 * Frees a spec of jsl_spec_decode(). Other specs must not be freed with this.
 *
 * @param spec the spec (taken), or NULL
 */
JSL_API void jsl_spec_free(struct jsl_spec *spec);

/**
 * Encodes a result as a payload.
 *
 * @param[out] ret_payload the payload (given: release it with jsl_blob_unref())
 * @param result           borrowed for the call; a text that is NULL counts as ""
 * @return 0, or an error:
 *  - #JSL_E_LIMIT: there are more compiler messages, names, turns, tests, outputs or
 *    bytes than a result may have;
 *  - #JSL_E_HEADERS: the result has a field that this library does not know;
 *  - -ENOMEM
 */
JSL_API int jsl_result_encode(struct jsl_blob **ret_payload,
			      const struct jsl_result *result);

/**
 * Decodes a result. The bytes may come from anyone.
 *
 * @param[out] ret_result the result with all that it points to (given: free it with
 *                        jsl_result_free())
 * @param data            the payload, borrowed for the call
 * @param len             the number of bytes
 * @return 0, or an error:
 *  - #JSL_E_MALFORMED: the bytes are no result;
 *  - #JSL_E_LIMIT: as for jsl_result_encode();
 *  - -ENOMEM
 */
JSL_API int jsl_result_decode(struct jsl_result **ret_result, const void *data,
			      size_t len);

/**
 * Frees a result of jsl_result_decode(). Other results must not be freed with this.
 *
 * @param result the result (taken), or NULL
 */
JSL_API void jsl_result_free(struct jsl_result *result);

/** @cond */
/*
 * Each call passes the size of the struct that the program was compiled with. So the
 * program also fits libraries of other versions.
 */
JSL_API int jsl_spec_encode_sized(struct jsl_blob **ret_payload,
				  const struct jsl_spec *spec, size_t size);
JSL_API int jsl_result_encode_sized(struct jsl_blob **ret_payload,
				    const struct jsl_result *result, size_t size);
#define jsl_spec_encode(...) jsl_spec_encode_sized(__VA_ARGS__, sizeof(struct jsl_spec))
#define jsl_result_encode(...) \
	jsl_result_encode_sized(__VA_ARGS__, sizeof(struct jsl_result))
/** @endcond */

#ifdef __cplusplus
}
#endif

#endif
