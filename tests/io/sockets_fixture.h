/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_TESTS_SOCKETS_FIXTURE_H
#define JSL_TESTS_SOCKETS_FIXTURE_H

/* Shared by the suites about sandboxes with sockets. */

#include "runner_fixture.h"
#include "../lib/suite.h"

/** A program whose @body may use the address `lo`, and print() for words. */
#define NET_MAIN(body)                                                                \
	"import java.io.*; import java.net.*; import java.nio.*; import java.util.*;" \
	"import java.nio.channels.*; import java.nio.file.*;"                         \
	"public class M { static InetAddress lo = InetAddress.getLoopbackAddress();"  \
	"static void print(Object o) { System.out.print(o + \" \"); }"                \
	"public static void main(String[] args) throws Exception {" body "} }"

/** A runner that allows a loopback, and jobs that ask for it. False as fixture_init(). */
static inline bool loopback_init(struct fixture *f)
{
	struct jsl_runner_opts opts = JSL_RUNNER_OPTS_INIT;

	opts.loopback = 1;
	if (!fixture_init_opts(f, &opts))
		return false;
	f->loopback = 1;
	return true;
}

static inline void expect_output(struct fixture *f, const char *source,
				 const char *output)
{
	run(f, source);
	ck_assert_msg(f->status == JSL_STATUS_OK, "%s: %.1500s%.1500s", f->message,
		      f->detail, f->error_output);
	ck_assert_str_eq(f->output, output);
}

#endif
