/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_RUNNER_RESULT_RESULT_H
#define JSL_RUNNER_RESULT_RESULT_H

/*
 * Turns the facts about a job into its result: the status and the messages. It uses no
 * process and no clock, so each row of the failure table is one unit test.
 * doc/reference/jobs.md promises the texts.
 */

#include <jsl/job.h>

#include "runner/jvm/vm_exit.h"
#include "runner/jvm/vm_frame.h"
#include "runner/result/output.h"
#include "runner/result/probe.h"

#define JSL_RUNNER__BAD_STATUS "The handler answered with a status outside 100 to 999"
#define JSL_RUNNER__NO_RESERVE                                                        \
	"The instance kept writing to its volume while the worker's disk was almost " \
	"full. The operator must free disk space"
#define JSL_RUNNER__BAD_FILE "The worker could not read the input or the expected output"

/** Why a start has timed out. */
enum jsl_runner__delay {
	JSL_DELAY_NONE,
	JSL_DELAY_COMPUTING,
	JSL_DELAY_STARVED, /* it was waiting for a processor */
	JSL_DELAY_WAITING  /* for anything else */
};

/** How a JVM ended, and what its agent reported before. */
struct jsl_runner__facts {
	struct jsl_runner__vm_exit jvm;
	bool entered;	  /* the program was entered, through @entry */
	bool ended;	  /* … and the agent reported @outcome */
	bool threw;	  /* … which is RETURNED, although a void run() threw */
	bool owes_answer; /* it is a handler that gets a call */
	bool runs_tests;  /* of JUnit */
	bool has_volume;
	uint32_t awaited_port;	 /* it is a server that is not ready there; else 0 */
	uint32_t other_port;	 /* … and listens on this one; 0: none */
	uint32_t probe;		 /* … and its last probe had this result */
	bool is_idle;		 /* … and it has stopped computing */
	const char *health_path; /* borrowed; NULL: none */
	uint32_t start_ms;	 /* for an instance: the limit that JSL_STOP_WALL means */
	enum jsl_runner__delay delay;
	enum jsl_entry entry;
	enum jsl_runner__run_outcome outcome;
};

/** A result under construction. It owns what @value points to. */
struct jsl_runner__result {
	struct jsl_result value;
	char *trace;	 /* from the agent; NULL: none */
	char *type_name; /* the type or file that an error is about; NULL: none */
	char *cause; /* why a handler failed, or a class is none; NULL: no such report */
	struct jsl_diagnostic *diagnostics;
	struct jsl_difference *difference; /* its texts follow it */
	char *message, *detail, *thread_exception, *handler;
	char **denied; /* JSL_BOX_DENIED_MAX, NULL for none */
	void *returned, *output, *error_output;
};

void jsl_runner__result_deinit(struct jsl_runner__result *res);

/**
 * Add the diagnostic of a DIAGNOSTIC field. A malformed field is skipped. Returns 0 or
 * -ENOMEM.
 */
int jsl_runner__result_add_diagnostic(struct jsl_runner__result *res,
				      const struct jsl_runner__field *f);

/** Replace the diagnostics by copies of @all. Returns 0 or -ENOMEM. */
int jsl_runner__result_set_diagnostics(struct jsl_runner__result *res,
				       const struct jsl_diagnostic *all, size_t n);

/** The compiler answered without classes. Returns 0 or -ENOMEM. */
int jsl_runner__result_compiled(struct jsl_runner__result *res,
				enum jsl_runner__compile_outcome outcome);

/** The files of the job, or those of its program, are too large. Returns 0 or -ENOMEM. */
int jsl_runner__result_disk_full(struct jsl_runner__result *res,
				 const struct jsl_limits *limits);

/** The compiler ended. Returns 0; -ENOMEM; 1: it was lost, try again. */
int jsl_runner__result_compiler_ended(struct jsl_runner__result *res,
				      const struct jsl_runner__facts *f,
				      const struct jsl_limits *limits);

/** The program ended. Returns 0; -ENOMEM; 1: its box was lost, try again. */
int jsl_runner__result_ran(struct jsl_runner__result *res,
			   const struct jsl_runner__facts *f,
			   const struct jsl_limits *limits);

/** The same for an instance that the runner has not ended. */
int jsl_runner__result_instance_ended(struct jsl_runner__result *res,
				      const struct jsl_runner__facts *f,
				      const struct jsl_limits *limits);

/**
 * Set status and message of a call, for which the agent reports @outcome and @cause.
 * @denied is the last denied system call of the instance, or "". Returns 0 or -ENOMEM.
 */
int jsl_runner__result_call_failed(struct jsl_runner__result *res,
				   enum jsl_runner__run_outcome outcome,
				   struct jsl_bytes cause, const char *denied,
				   const struct jsl_limits *limits, bool has_volume);

/**
 * Complete the result of a program by the account @o of its output, which must live as
 * long as the result. Returns 0 or -ENOMEM.
 */
int jsl_runner__result_printed(struct jsl_runner__result *res,
			       const struct jsl_runner__output *o);

/** Take the @fields of a THREAD_THREW frame, unless one came before or memory is short.
 */
void jsl_runner__result_thread_threw(struct jsl_runner__result *res,
				     struct jsl_runner__reader fields);

/** The output has the difference @d. Without memory only its line is kept. */
void jsl_runner__result_differs(struct jsl_runner__result *res,
				const struct jsl_difference *d);

/** Take the @fields of an AWAITS frame. */
void jsl_runner__facts_awaits(struct jsl_runner__facts *f,
			      struct jsl_runner__reader fields);

/** W13: true if the server counts as ready when its startup timeout expires. */
bool jsl_runner__facts_ignores_probe(const struct jsl_runner__facts *f);

/** True if a server listens on another port, which the kernel has not picked for it. */
bool jsl_runner__facts_has_fixed_port(const struct jsl_runner__facts *f);

/** With another open port, a redirect or a 4xx, more time is unlikely to help a start. */
bool jsl_runner__facts_needs_time(const struct jsl_runner__facts *f);

/** Returns 0 or -ENOMEM. */
int jsl_runner__result_set_detail(struct jsl_runner__result *res, const char *text);

/** Set status and message. Returns 0 or -ENOMEM. */
int jsl_runner__result_set(struct jsl_runner__result *res, enum jsl_status status,
			   const char *fmt, ...) __attribute__((format(printf, 3, 4)));

#endif
