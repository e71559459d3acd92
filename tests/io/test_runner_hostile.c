/* SPDX-License-Identifier: BSD-2-Clause */
/* test-tags: ci plain */
/*
 * Runs the programs of share/hostile as jobs; see hostile.h.
 */

#include "config.h"

#include "hostile.h"
#include "../lib/suite.h"

static void run_program(struct fixture *f, const struct hostile_case *c)
{
	struct seen hostile;

	seen_start(f, &hostile, c->source, c->len, &c->limits);
	hostile_check_neighbour(f, c->name);
	seen_wait(&hostile);
	seen_expect(&hostile, c->name, &c->program);
}

HOSTILE_KIND(compile, run_program)
HOSTILE_KIND(cpu, run_program)
HOSTILE_KIND(memory, run_program)
HOSTILE_KIND(files, run_program)
HOSTILE_KIND(kernel, run_program)
HOSTILE_KIND(output, run_program)

SUITE_MAIN("hostile programs", compile_is_held, more_compile_is_held, cpu_is_held,
	   more_cpu_is_held, memory_is_held, more_memory_is_held, files_is_held,
	   more_files_is_held, kernel_is_held, more_kernel_is_held, output_is_held,
	   more_output_is_held)
