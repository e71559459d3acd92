/* SPDX-License-Identifier: BSD-2-Clause */
/* test-tags: ci long-runner */
/*
 * Runs the cases of share/hostile as calls of instances; see hostile.h. The cases for the
 * compiler are left out, because it treats a handler like a program.
 */

#include "config.h"

#include <stdio.h>
#include <string.h>

#include <jsl/instance.h>

#include "hostile.h"
#include "../lib/suite.h"

struct attack {
	struct jsl_instance *instance;
	unsigned long calls_left;
	struct seen seen; /* of the last call, or else the end of the instance */
	bool is_final;
};

/** If the instance refuses the call, its end tells why. */
static void call(void *arg)
{
	static const struct jsl_call post = {.method = "POST", .target = "/"};
	struct attack *a = arg;

	a->calls_left--;
	(void)jsl_instance_call(a->instance, &post, NULL);
}

/** A gateway refuses such an answer. */
static bool breaks_lines(struct jsl_bytes headers)
{
	return headers.len > 0 && memchr(headers.data, '\n', headers.len) != NULL;
}

static void on_answer(void *arg, void *tag, const struct jsl_call_result *r)
{
	struct attack *a = arg;
	struct seen *s = &a->seen;

	(void)tag;
	if (!r->started)
		return;
	if (r->status == JSL_STATUS_OK && a->calls_left > 0) {
		call(a);
		return;
	}
	a->is_final = true;
	snprintf(s->status, sizeof(s->status), "%s",
		 breaks_lines(r->headers) ? "invalid_answer" : jsl_status_str(r->status));
	snprintf(s->message, sizeof(s->message), "%s", r->message);
	snprintf(s->detail, sizeof(s->detail), "%s", r->detail);
	seen_copy(s->output, sizeof(s->output), r->body.data, r->body.len);
	jsl_instance_stop(a->instance);
}

static void on_end(void *arg, const struct jsl_result *why)
{
	struct attack *a = arg;

	if (!a->is_final)
		seen_result(&a->seen, why);
	a->seen.done = true;
	event_base_loopbreak(a->seen.f->base);
}

static void run_handler(struct fixture *f, const struct hostile_case *c)
{
	struct jsl_instance_opts opts = JSL_INSTANCE_OPTS_INIT;
	struct attack a = {.calls_left = c->calls, .seen.f = f};
	struct jsl_bytes sources[2];
	struct jsl_spec spec = {
		.sources = sources, .limits = c->limits, .application = f->application};

	spec.n_sources = hostile_case_as_handler(c, sources, &spec.handler);
	opts.spec = &spec;
	opts.arg = &a;
	opts.on_ready = call;
	opts.on_answer = on_answer;
	opts.on_end = on_end;
	ck_assert_int_eq(jsl_instance_new(&a.instance, f->runner, &opts), 0);
	hostile_check_neighbour(f, c->name);
	seen_wait(&a.seen);
	seen_expect(&a.seen, c->name, &c->handler);
	jsl_instance_free(a.instance);
}

HOSTILE_KIND(cpu, run_handler)
HOSTILE_KIND(memory, run_handler)
HOSTILE_KIND(files, run_handler)
HOSTILE_KIND(kernel, run_handler)
HOSTILE_KIND(output, run_handler)
HOSTILE_KIND(handler, run_handler)

SUITE_MAIN("hostile handlers", cpu_is_held, more_cpu_is_held, memory_is_held,
	   more_memory_is_held, files_is_held, more_files_is_held, kernel_is_held,
	   more_kernel_is_held, output_is_held, more_output_is_held, handler_is_held,
	   more_handler_is_held)
