/* SPDX-License-Identifier: BSD-2-Clause */
/* test-tags: ci */
/*
 * Denied system calls in results. A program that fails because of one is told so; for
 * others the result only lists them. test_runner_calls.c tests which calls are denied.
 */

#include "config.h"

#include <errno.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <stddef.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/syscall.h>

#include "runner_fixture.h"
#include "../lib/suite.h"

#include "base/util.h"

#define MAIN(body)                                                                  \
	"import java.io.*; import java.net.*; import java.nio.file.*;"              \
	"public class M { public static void main(String[] args) throws Exception " \
	"{" body "} }"

/* Creates a socket, and connects nowhere. */
#define SOCKET "java.nio.channels.SocketChannel.open();"

START_TEST(failing_through_a_denied_call_names_it)
{
	static const char datagram[] =
		"public class M { public String run() throws Exception {"
		" return \"\" + new java.net.DatagramSocket(null); } }";
	static const char *const sources[] = {
		MAIN(SOCKET),
		/* The lookup begins only where no question can leave the sandbox. */
		MAIN("try { new DatagramSocket(null); } catch (SocketException e) {"
		     " InetAddress.getByName(\"jsl.invalid\"); }"),
		MAIN("try {" SOCKET "} catch (IOException e) {"
		     " throw new IllegalStateException(\"mine\", e); }"),
		datagram};
	struct fixture f;

	if (!fixture_init(&f))
		return;
	for (size_t i = 0; i < JSL_COUNT(sources); i++) {
		run(&f, sources[i]);
		ck_assert_int_eq(f.status, JSL_STATUS_SECURITY);
		ck_assert_str_eq(f.message, "Denied system call: socket");
		ck_assert_str_eq(f.denied, "socket ");
		ck_assert_ptr_nonnull(
			strstr(i == 3 ? f.detail : f.error_output, "Exception"));
	}
	fixture_deinit(&f);
}
END_TEST

START_TEST(denied_calls_that_do_no_harm_are_only_listed)
{
	struct fixture f;

	if (!fixture_init(&f))
		return;
	run(&f, MAIN("try {" SOCKET "} catch (IOException e) {"
		     " System.out.print(e.getMessage()); }"));
	ck_assert_int_eq(f.status, JSL_STATUS_OK);
	ck_assert_str_eq(f.output, "Operation not permitted");
	ck_assert_str_eq(f.denied, "socket ");
	/* it fails for another reason */
	run(&f, MAIN("try {" SOCKET "} catch (IOException e) { }"
		     " throw new IOException(\"mine\");"));
	ck_assert_int_eq(f.status, JSL_STATUS_EXCEPTION);
	ck_assert_str_eq(f.denied, "socket ");
	/* the program chose its exit code itself */
	run(&f, MAIN("try {" SOCKET "} catch (IOException e) {"
		     " System.exit(3); }"));
	ck_assert_int_eq(f.status, JSL_STATUS_NONZERO_EXIT);
	ck_assert_str_eq(f.denied, "socket ");
	/* the program claims a denial, but no call was denied */
	run(&f, MAIN("throw new IOException(\"Operation not permitted\");"));
	ck_assert_int_eq(f.status, JSL_STATUS_EXCEPTION);
	ck_assert_str_eq(f.denied, "");
	/* common operations do not cause a denied call */
	run(&f, MAIN("Path p = Path.of(\"x\"); Files.writeString(p, \"y\");"
		     " System.out.print(Files.readString(p));"
		     " new Thread(() -> { }).start(); System.gc();"));
	ck_assert_int_eq(f.status, JSL_STATUS_OK);
	ck_assert_str_eq(f.output, "y");
	ck_assert_str_eq(f.denied, "");
	fixture_deinit(&f);
}
END_TEST

/** The kernel seems to lack the call @nr, for this process and all its children. */
static void take_away(uint32_t nr)
{
	struct sock_filter code[] = {
		BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, nr)),
		BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, nr, 0, 1),
		BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ERRNO | ENOSYS),
		BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW)};
	struct sock_fprog program = {JSL_COUNT(code), code};

	ck_assert_int_eq(prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0), 0);
	ck_assert_int_eq(prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &program), 0);
}

START_TEST(without_a_filter_nothing_is_run)
{
	struct fixture f;

	if (!fixture_init(&f))
		return;
	take_away(SYS_seccomp);
	run(&f, MAIN("System.out.print(1);"));
	ck_assert_int_eq(f.status, JSL_STATUS_NO_SANDBOX);
	ck_assert_msg(strstr(f.message, "No sandbox: system-call filter: ") == f.message,
		      "%s", f.message);
	fixture_deinit(&f);
}
END_TEST

/* As in a container with the default filter of Docker. */
START_TEST(boxes_do_not_need_clone3)
{
	struct fixture f;

	take_away(SYS_clone3);
	if (!fixture_init(&f))
		return;
	run(&f, MAIN("System.out.print(1);"));
	ck_assert_msg(f.status == JSL_STATUS_OK, "%s", f.message);
	fixture_deinit(&f);
}
END_TEST

SUITE_MAIN("runner denied", failing_through_a_denied_call_names_it,
	   denied_calls_that_do_no_harm_are_only_listed, without_a_filter_nothing_is_run,
	   boxes_do_not_need_clone3)
