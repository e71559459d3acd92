/* SPDX-License-Identifier: BSD-2-Clause */
/* test-tags: ci */
/*
 * A sandbox with a loopback: all usual ways of Java to use TCP and UDP work in it without
 * a denied call. Each program talks only to sockets of its own.
 */

#include "config.h"

#include <string.h>

#include "sockets_fixture.h"

/* Listens on a port below 1024, with each option that Java has for TCP. */
#define STREAMS                                                                       \
	"try (var s = new ServerSocket(80); var c = new Socket(\"LocalHost\", 80);"   \
	"     var p = s.accept()) {"                                                  \
	"  for (SocketOption o : c.supportedOptions()) {"                             \
	"    Object value = c.getOption(o);"                                          \
	"    if (!o.name().contains(\"NAPI\")) c.setOption(o, value); }"              \
	"  c.getOutputStream().write(42); c.shutdownOutput(); p.setSoTimeout(60000);" \
	"  print(p.getInputStream().read()); print(p.getInputStream().read()); }"

#define CHANNELS                                                                        \
	"try (var s = AsynchronousServerSocketChannel.open()"                           \
	"         .bind(new InetSocketAddress(lo, 0));"                                 \
	"     var c = SocketChannel.open(); var ready = Selector.open()) {"             \
	"  c.configureBlocking(false).register(ready, SelectionKey.OP_CONNECT);"        \
	"  if (!c.connect(s.getLocalAddress())) { ready.select(); c.finishConnect(); }" \
	"  c.write(new ByteBuffer[] {ByteBuffer.allocate(1), ByteBuffer.allocate(2)});" \
	"  print(s.accept().get().read(ByteBuffer.allocate(9)).get()); }"

#define DATAGRAMS                                                                   \
	"try (var s = new DatagramSocket(0, lo); var c = DatagramChannel.open()) {" \
	"  var packet = new DatagramPacket(new byte[9], 9);"                        \
	"  c.send(ByteBuffer.allocate(4), s.getLocalSocketAddress());"              \
	"  s.receive(packet); print(packet.getLength());"                           \
	"  s.connect(packet.getSocketAddress()); s.disconnect(); }"

#define NAMES                                                                     \
	"print(InetAddress.getLocalHost());"                                      \
	"print(InetAddress.getByAddress(lo.getAddress()).getHostName());"         \
	"for (var i : Collections.list(NetworkInterface.getNetworkInterfaces()))" \
	"  if (i.isUp() && i.getMTU() > 0 && i.getHardwareAddress() == null)"     \
	"    print(i.getName());"

START_TEST(tcp_udp_and_names_work)
{
	struct fixture f;

	if (!loopback_init(&f))
		return;
	expect_output(&f, NET_MAIN(STREAMS CHANNELS DATAGRAMS NAMES),
		      "42 -1 3 4 jsl/127.0.0.1 localhost lo ");
	ck_assert_str_eq(f.denied, "");
	ck_assert_ptr_nonnull(strstr(f.isolation, " system-call-filter-with-sockets "));
	ck_assert_ptr_null(strstr(f.isolation, "network-relay"));

	f.loopback = 0; /* the next job of the same runner */
	run(&f, NET_MAIN("print(new File(\"/etc/hosts\").exists());" STREAMS));
	ck_assert_str_eq(f.output, "false ");
	ck_assert_str_eq(f.message, "Denied system call: socket");
	ck_assert_ptr_nonnull(strstr(f.isolation, " system-call-filter "));
	fixture_deinit(&f);
}
END_TEST

START_TEST(the_operator_must_allow_it)
{
	struct jsl_runner_opts opts = JSL_RUNNER_OPTS_INIT;
	struct jsl_runner_stats stats;
	struct fixture f;

	if (!fixture_init_opts(&f, &opts))
		return;
	f.loopback = 1;
	run(&f, NET_MAIN(""));
	ck_assert_int_eq(f.status, JSL_STATUS_SECURITY);
	ck_assert_ptr_nonnull(strstr(f.message, "runner { loopback = yes }"));
	jsl_runner_stats(f.runner, &stats);
	ck_assert(stats.running == 0 && stats.pool_starts + stats.compiler_starts == 0);
	fixture_deinit(&f);
}
END_TEST

SUITE_MAIN("runner loopback", tcp_udp_and_names_work, the_operator_must_allow_it)
