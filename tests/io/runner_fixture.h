/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_TESTS_RUNNER_FIXTURE_H
#define JSL_TESTS_RUNNER_FIXTURE_H

/*
 * A runner with its own event loop, and a copy of the latest result for the test to
 * examine.
 */

#include <stdbool.h>
#include <stdint.h>

#include <event2/event.h>
#include <jsl/runner.h>

#include "copies.h"

struct fixture {
	struct event_base *base;
	struct jsl_runner *runner;
	struct copies copies;	  /* only without a sandbox */
	struct jsl_limits limits; /* of the next job */
	const char *input, *jdk, *main, *handler;
	uint64_t stack_mb, compile_only, assertions, find_handler, try_start;
	bool junit; /* the job then has no argument */
	const char *const *network;
	size_t n_network;
	uint64_t loopback;
	uint64_t application, native, concurrency;
	const char *const *jvm_options;
	size_t n_jvm_options;
	const struct jsl_variable *env;
	size_t n_env;
	const struct jsl_file *files;
	size_t n_files;
	const struct jsl_stored_file *input_file, *expected_file;
	enum jsl_compare compare;
	double tolerance;
	const char *checker; /* its source */
	int n_done;
	enum jsl_status status;
	enum jsl_entry entry;
	char *message, *detail, *returned, *output, *error_output; /* NUL-terminated */
	size_t output_len, error_len;
	bool has_returned, truncated;
	int exit_code, signal;
	uint64_t exit_codes; /* one bit for each exit code of all jobs so far */
	struct jsl_result
		numbers; /* use only its numbers: its pointers are no longer valid */
	size_t n_diagnostics, n_isolation;
	uint32_t line, column; /* of the first diagnostic */
	char *isolation;       /* all layers, each followed by a space */
	char *denied;	       /* all denied calls, likewise */
	char found_handler[64];
	char log[1024]; /* the last line */
};

/** Returns false, after printing the reason, if boxes cannot be built here. */
bool fixture_init(struct fixture *f);

/** The same with other options. */
bool fixture_init_opts(struct fixture *f, struct jsl_runner_opts *opts);
void fixture_deinit(struct fixture *f);

/** Submit @source without waiting. */
struct jsl_runner_job *submit(struct fixture *f, const char *source, size_t len);

/** Run the loop until @n jobs are done since the fixture was made. */
void wait_done(struct fixture *f, int n);

/** Submit @source with the argument "arg" and wait for its result. */
void run(struct fixture *f, const char *source);
void run_bytes(struct fixture *f, const char *source, size_t len);

/** Run @spec as it is, and wait for its result. */
void run_spec(struct fixture *f, const struct jsl_spec *spec);

#endif
