/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * From facts to results, without a JVM: cases that are rare or hard to cause, and
 * reports that a program can forge. tests/io has the cases that real programs show.
 */

#include "config.h"

#include <signal.h>
#include <string.h>

#include <jsl/runner.h>

#include "runner/result/result.h"
#include "../lib/suite.h"

#define EXIT(code) ((code) << 8)

static const struct jsl_limits limits = JSL_LIMITS_INIT;

static void check(const struct jsl_runner__facts *f, enum jsl_status status,
		  const char *message)
{
	struct jsl_runner__result res = {.value = {.message = "", .detail = ""}};

	ck_assert_int_eq(jsl_runner__result_ran(&res, f, &limits), 0);
	ck_assert_int_eq(res.value.status, status);
	ck_assert_str_eq(res.value.message, message);
	jsl_runner__result_deinit(&res);
}

START_TEST(a_lost_box_is_no_result)
{
	struct jsl_runner__result res = {.value = {.message = "", .detail = ""}};
	struct jsl_runner__facts f = {.entered = true, .entry = JSL_ENTRY_MAIN};

	ck_assert_int_eq(jsl_runner__result_ran(&res, &f, &limits), 1);
	ck_assert_int_eq(jsl_runner__result_compiler_ended(&res, &f, &limits), 1);
	/* but if the runner killed it at a limit, the result is known */
	f.jvm.stop = JSL_STOP_WALL;
	check(&f, JSL_STATUS_TIME_LIMIT, "Wall time limit exceeded: 60000 ms");
	f.jvm.stop = JSL_STOP_OUTPUT;
	check(&f, JSL_STATUS_OUTPUT_LIMIT, "Output limit exceeded: 1024 KB");
	jsl_runner__result_deinit(&res);
}
END_TEST

START_TEST(exit_codes_and_signals_are_told_apart)
{
	struct jsl_runner__facts f = {
		.jvm.reported = true, .entered = true, .entry = JSL_ENTRY_MAIN};

	f.jvm.wait_status = EXIT(137);
	check(&f, JSL_STATUS_NONZERO_EXIT, "Exited with code 137");
	f.jvm.wait_status = SIGKILL;
	check(&f, JSL_STATUS_SIGNAL, "The JVM died: signal 9 (SIGKILL)");
	f.jvm.wait_status = SIGSEGV;
	check(&f, JSL_STATUS_SIGNAL, "The JVM died: signal 11 (SIGSEGV)");
	f.jvm.wait_status = EXIT(0);
	check(&f, JSL_STATUS_OK, "");
	f.entry = JSL_ENTRY_RUN_STRING; /* it ended before run() returned */
	check(&f, JSL_STATUS_NONZERO_EXIT, "Exited with code 0");
}
END_TEST

START_TEST(w13_a_server_that_has_not_listened_is_told_so)
{
	struct jsl_runner__facts f = {.jvm.reported = true,
				      .entry = JSL_ENTRY_RUN_STRING,
				      .jvm.wait_status = EXIT(1),
				      .awaited_port = 8080};

	check(&f, JSL_STATUS_NONZERO_EXIT,
	      "Exited with code 1. The server did not listen on $PORT (8080)");
	f.other_port = 8080;
	check(&f, JSL_STATUS_NONZERO_EXIT,
	      "Exited with code 1. The server listened on $PORT (8080) at another "
	      "address. Bind it to 0.0.0.0 or 127.0.0.1");
	f.other_port = 38397;
	ck_assert(!jsl_runner__facts_has_fixed_port(&f));
	f.other_port = 9000;
	ck_assert(jsl_runner__facts_has_fixed_port(&f));
	f.jvm.stop = JSL_STOP_WALL;
	check(&f, JSL_STATUS_TIME_LIMIT,
	      "Wall time limit exceeded: 60000 ms. The server listened on port 9000. It "
	      "must listen on $PORT (8080)");
	f.jvm.stop = JSL_STOP_OUTPUT; /* the port is not the cause */
	check(&f, JSL_STATUS_OUTPUT_LIMIT, "Output limit exceeded: 1024 KB");
}
END_TEST

START_TEST(cpu_limit_counts_what_the_kernel_counted)
{
	struct jsl_runner__facts f = {.jvm.reported = true,
				      .jvm.used.hit = JSL_BOX_HIT_CPU,
				      .jvm.wait_status = SIGKILL,
				      .entry = JSL_ENTRY_MAIN};

	check(&f, JSL_STATUS_TIME_LIMIT, "CPU time limit exceeded: 60000 ms");
	/* if run() returned in time, its result counts */
	f.entry = JSL_ENTRY_RUN_STRING;
	f.ended = true;
	f.outcome = JSL_RUN_RETURNED;
	check(&f, JSL_STATUS_OK, "");
}
END_TEST

START_TEST(a_denied_call_counts_where_both_sides_tell_of_it)
{
	struct jsl_runner__facts f = {.jvm.reported = true,
				      .entered = true,
				      .entry = JSL_ENTRY_MAIN,
				      .ended = true,
				      .outcome = JSL_RUN_NOT_PERMITTED,
				      .jvm.wait_status = EXIT(1)};

	check(&f, JSL_STATUS_EXCEPTION, "Uncaught exception");
	strcpy(f.jvm.denied[f.jvm.n_denied++], "bpf");
	strcpy(f.jvm.denied[f.jvm.n_denied++], "socket");
	strcpy(f.jvm.denied_last, "bpf"); /* again */
	check(&f, JSL_STATUS_SECURITY, "Denied system call: bpf");
	f.outcome = JSL_RUN_THREW;
	check(&f, JSL_STATUS_EXCEPTION, "Uncaught exception");
	/* a limit comes first */
	f.outcome = JSL_RUN_NOT_PERMITTED;
	f.jvm.used.hit = JSL_BOX_HIT_MEMORY;
	check(&f, JSL_STATUS_MEMORY_LIMIT, "Memory limit exceeded: 256 MB");
}
END_TEST

START_TEST(a_full_disk_is_told_by_what_it_is_full_of)
{
	struct jsl_runner__facts f = {.jvm.reported = true,
				      .entered = true,
				      .entry = JSL_ENTRY_RUN_VOID,
				      .ended = true,
				      .outcome = JSL_RUN_DISK_FULL,
				      .jvm.used.inodes_left = 1};

	check(&f, JSL_STATUS_DISK_LIMIT, "Disk limit exceeded: 16 MB");
	f.jvm.used.inodes_left = 0;
	check(&f, JSL_STATUS_DISK_LIMIT, "Disk limit exceeded: 1000 inodes");
	f.has_volume = true;
	check(&f, JSL_STATUS_DISK_LIMIT,
	      "Disk limit exceeded: 16 MB or 1000 inodes of temporary files, or the disk "
	      "with the volume is full");
}
END_TEST

START_TEST(forged_words_cannot_hide_how_main_ended)
{
	struct jsl_runner__facts f = {.jvm.reported = true,
				      .entered = true,
				      .entry = JSL_ENTRY_MAIN,
				      .ended = true,
				      .outcome = JSL_RUN_RETURNED,
				      .jvm.wait_status = EXIT(9)};

	/* main() never reports a return, so this is forged */
	check(&f, JSL_STATUS_NONZERO_EXIT, "Exited with code 9");
	f.outcome = JSL_RUN_TOO_LONG;
	check(&f, JSL_STATUS_NONZERO_EXIT, "Exited with code 9");
}
END_TEST

START_TEST(malformed_diagnostics_are_skipped)
{
	static const uint8_t shorter[10],
		longer[] = {0, 0, 0, 1, 0, 0, 0, 2, 0, 0, 9, 'a', 'b'};
	static const uint8_t good[] = {0, 0, 0, 3,   0,	  0,   0,  4,
				       1, 0, 1, 'f', 'm', 's', 'g'};
	struct jsl_runner__field f = {
		.tag = JSL_TAG_DIAGNOSTIC, .data = shorter, .len = sizeof(shorter)};
	struct jsl_runner__result res = {.value = {.message = "", .detail = ""}};

	ck_assert_int_eq(jsl_runner__result_add_diagnostic(&res, &f), 0);
	f.data = longer;
	f.len = sizeof(longer);
	ck_assert_int_eq(jsl_runner__result_add_diagnostic(&res, &f), 0);
	ck_assert_uint_eq(res.value.n_diagnostics, 0);
	f.data = good;
	f.len = sizeof(good);
	for (int i = 0; i < JSL_RESULT_DIAGS_MAX + 5; i++)
		ck_assert_int_eq(jsl_runner__result_add_diagnostic(&res, &f), 0);
	ck_assert_uint_eq(res.value.n_diagnostics, JSL_RESULT_DIAGS_MAX);
	ck_assert_uint_eq(res.value.diagnostics[0].line, 3);
	ck_assert_uint_eq(res.value.diagnostics[0].column, 4);
	ck_assert(res.value.diagnostics[0].warning);
	ck_assert_str_eq(res.value.diagnostics[0].file, "f");
	ck_assert_str_eq(res.value.diagnostics[0].message, "msg");
	jsl_runner__result_deinit(&res);
}
END_TEST

START_TEST(compiler_results_name_the_stage)
{
	struct jsl_runner__result res = {.value = {.message = "", .detail = ""}};
	struct jsl_runner__facts f = {.jvm.reported = true, .jvm.wait_status = EXIT(3)};

	ck_assert_int_eq(jsl_runner__result_compiler_ended(&res, &f, &limits), 0);
	ck_assert_str_eq(res.value.message, "Compile memory limit exceeded: 256 MB");
	f.jvm.wait_status = SIGKILL;
	f.jvm.used.hit = JSL_BOX_HIT_MEMORY;
	ck_assert_int_eq(jsl_runner__result_compiler_ended(&res, &f, &limits), 0);
	ck_assert_str_eq(res.value.message, "Compile memory limit exceeded: 256 MB");
	f.jvm.used.hit = JSL_BOX_HIT_NONE;
	f.jvm.wait_status = EXIT(1);
	ck_assert_int_eq(jsl_runner__result_compiler_ended(&res, &f, &limits), 1);
	ck_assert_int_eq(jsl_runner__result_compiled(&res, JSL_COMPILE_TOO_LARGE), 0);
	ck_assert_int_eq(res.value.status, JSL_STATUS_COMPILE_LIMIT);
	ck_assert_str_eq(res.value.message, "Compiled size limit exceeded: 16 MB");
	jsl_runner__result_deinit(&res);
}
END_TEST

SUITE_MAIN("runner result", a_lost_box_is_no_result,
	   exit_codes_and_signals_are_told_apart,
	   w13_a_server_that_has_not_listened_is_told_so,
	   cpu_limit_counts_what_the_kernel_counted,
	   a_denied_call_counts_where_both_sides_tell_of_it,
	   a_full_disk_is_told_by_what_it_is_full_of,
	   forged_words_cannot_hide_how_main_ended, malformed_diagnostics_are_skipped,
	   compiler_results_name_the_stage)
