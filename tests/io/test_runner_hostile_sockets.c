/* SPDX-License-Identifier: BSD-2-Clause */
/* test-tags: ci */
/*
 * Programs that misuse the sockets of their sandbox. Each connects only to a listener of
 * its own. test_runner_calls.c has the system calls that Java cannot make.
 */

#include "config.h"

#include <string.h>

#include "sockets_fixture.h"

#define LISTEN \
	"var s = ServerSocketChannel.open().bind(new InetSocketAddress(lo, 0), 100);"
#define CONNECT "var c = SocketChannel.open(s.getLocalAddress());"

/* It never holds more than 11 descriptors, and waits to be ended. */
START_TEST(closed_connections_with_unread_data_count)
{
	struct fixture f;

	if (!loopback_init(&f))
		return;
	run(&f, NET_MAIN("var all = new ArrayList<Object>();"
			 "for (int i = 0; i < 10; i++) {" LISTEN "all.add(s);"
			 "  for (int k = 0; k < 90; k++) {" CONNECT
			 "    c.write(ByteBuffer.allocate(1000)); c.close(); } }"
			 "Thread.sleep(1000000); print(all);"));
	ck_assert_int_eq(f.status, JSL_STATUS_MEMORY_LIMIT);
	ck_assert_ptr_eq(strstr(f.message, "Socket limit exceeded: 640,"), f.message);
	fixture_deinit(&f);
}
END_TEST

/* All descriptors in use, many short connections, and far more data than buffers hold. */
START_TEST(busy_programs_stay_within_the_limit)
{
	struct fixture f;

	if (!loopback_init(&f))
		return;
	expect_output(&f,
		      NET_MAIN(LISTEN
			       "var all = new ArrayList<Object>();"
			       "for (int i = 0; i < 5000; i++) {" CONNECT
			       "  var p = s.accept();"
			       "  if (i < 110) all.add(List.of(c, p));"
			       "  else { c.close(); p.close(); } }" CONNECT
			       "new Thread(() -> { try (c) {"
			       "  for (int i = 0; i < 64; i++)"
			       "    c.write(ByteBuffer.allocate(1 << 20));"
			       "} catch (IOException e) { } }).start();"
			       "print(s.accept().socket().getInputStream()"
			       "  .transferTo(OutputStream.nullOutputStream()) >> 20);"
			       "print(all.size());"),
		      "64 110 ");
	fixture_deinit(&f);
}
END_TEST

#define TRY(what)                         \
	"try {" what "print(\"done\"); }" \
	"catch (IOException | UnsupportedOperationException e) { print(\"no\"); }"

/* A buffer may take one packet of 64 KB beyond its size. */
START_TEST(buffers_stay_small)
{
	struct fixture f;

	if (!loopback_init(&f))
		return;
	expect_output(
		&f,
		NET_MAIN(TRY("Files.writeString(Path.of(\"/proc/sys/net/ipv4/tcp_wmem\"),"
			     " \"4096 9000000 9000000\");") LISTEN CONNECT
			 "var p = s.accept(); long n = 0;"
			 "for (var end : List.of(c, p)) {"
			 "  int before = end.socket().getReceiveBufferSize();"
			 "  end.socket().setSendBufferSize(1 << 30);"
			 "  end.socket().setReceiveBufferSize(1 << 30);"
			 "  print(end.socket().getReceiveBufferSize() == before); }"
			 "c.configureBlocking(false);"
			 "for (int i = 0; i < 200; i++)"
			 "  n += c.write(ByteBuffer.allocate(1 << 16));"
			 "print(n <= 2 * (256 + 64) << 10);"),
		"no true true true ");
	fixture_deinit(&f);
}
END_TEST

#define URGENT LISTEN CONNECT "c.socket().sendUrgentData(1);"
#define JOIN                                                      \
	"DatagramChannel.open(StandardProtocolFamily.INET).join(" \
	"InetAddress.getByName(\"239.0.0.1\"), NetworkInterface.getByName(\"lo\"));"
#define RENAME "Files.writeString(Path.of(\"/etc/hosts\"), \"\");"
#define SHARE                                                      \
	"var own = ServerSocketChannel.open();"                    \
	"own.setOption(StandardSocketOptions.SO_REUSEADDR, true);" \
	"own.setOption(StandardSocketOptions.SO_REUSEPORT, true);" \
	"own.bind(new InetSocketAddress(\"db.test\", 5432));"

START_TEST(the_rest_of_the_network_is_closed)
{
	static const char *const network[] = {"db.test:5432"};
	struct jsl_runner_opts opts = JSL_RUNNER_OPTS_INIT;
	struct fixture f;

	opts.network = network;
	opts.n_network = 1;
	if (!fixture_init_opts(&f, &opts))
		return;
	f.network = network;
	f.n_network = 1;
	expect_output(&f, NET_MAIN(TRY(URGENT) TRY(JOIN) TRY(RENAME) TRY(SHARE)),
		      "no no no no ");
	ck_assert_str_eq(f.denied, "sendto setsockopt ");
	fixture_deinit(&f);
}
END_TEST

SUITE_MAIN("hostile sockets", closed_connections_with_unread_data_count,
	   busy_programs_stay_within_the_limit, buffers_stay_small,
	   the_rest_of_the_network_is_closed)
