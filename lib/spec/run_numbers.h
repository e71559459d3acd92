/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_SPEC_RUN_NUMBERS_H
#define JSL_SPEC_RUN_NUMBERS_H

/*
 * The numbers that are measured of a program's run, one row each:
 *
 *	X(member, key, kind, fact)
 *
 * member	a uint64_t of struct jsl_result; the field of Result in job.proto has the
 *		same name
 * key		its name in the gateway's JSON
 * kind		JSL_NUMBER_TIME: microseconds, which JSON has as milliseconds in "timing";
 *		JSL_NUMBER_PLAIN: JSON has it as it is
 * fact		the member of struct jsl_runner__facts that it comes from
 *
 * The runner, the wire and the gateway take their code for these numbers from here. So a
 * new one needs a member, a field in job.proto and a row, each behind those that exist.
 */
#define JSL_RUN_NUMBERS(X)                                \
	X(run_us, "run_ms", JSL_NUMBER_TIME, wall_us)     \
	X(cpu_us, "cpu_ms", JSL_NUMBER_TIME, used.cpu_us) \
	X(memory_bytes, "memory_bytes", JSL_NUMBER_PLAIN, used.memory_bytes)

enum jsl_number_kind { JSL_NUMBER_TIME, JSL_NUMBER_PLAIN };

#endif
