/* SPDX-License-Identifier: BSD-2-Clause */
/* test-tags: ci */
/*
 * Jobs and instances with destinations. They connect only to servers of the test, by the
 * name localhost. Other names are only looked up inside the sandbox.
 */

#include "config.h"

#include <event2/listener.h>
#include <netinet/in.h>
#include <sys/socket.h>

#include "instance_fixture.h"
#include "processes.h"
#include "sockets_fixture.h"

/** A port of the test. If it listens, it greets each client with its letter. */
struct server {
	int fd, fd6;
	int port;
	char letter, destination[32];
	struct evconnlistener *listener;
};

struct world {
	struct fixture f;
	struct server a, b, down;
	const char *allowed[6];
};

static void greet(struct evconnlistener *listener, evutil_socket_t fd,
		  struct sockaddr *from, int len, void *arg)
{
	const struct server *s = arg;

	(void)listener;
	(void)from;
	(void)len;
	ck_assert_int_eq(write(fd, &s->letter, 1), 1);
	close(fd);
}

/** Take a port at both addresses of localhost, so that no other server can have it. */
static void reserve(struct server *s)
{
	struct sockaddr_in at = {AF_INET, .sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
	struct sockaddr_in6 at6 = {AF_INET6, .sin6_addr = IN6ADDR_LOOPBACK_INIT};
	socklen_t len = sizeof(at);

	s->fd = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
	ck_assert_int_eq(bind(s->fd, (struct sockaddr *)&at, len), 0);
	ck_assert_int_eq(getsockname(s->fd, (struct sockaddr *)&at, &len), 0);
	at6.sin6_port = at.sin_port;
	s->port = ntohs(at.sin_port);
	snprintf(s->destination, sizeof(s->destination), "localhost:%d", s->port);
	s->fd6 = socket(AF_INET6, SOCK_STREAM | SOCK_CLOEXEC, 0);
	if (bind(s->fd6, (struct sockaddr *)&at6, sizeof(at6)) == 0 ||
	    errno != EADDRINUSE)
		return;
	close(s->fd);
	close(s->fd6);
	reserve(s);
}

static void serve(struct server *s, struct event_base *base, char letter)
{
	s->letter = letter;
	s->listener = evconnlistener_new(base, greet, s, 0, -1, s->fd);
	ck_assert_ptr_nonnull(s->listener);
}

/** Jobs list all destinations that the operator allows, except that of the server b. */
static bool world_init(struct world *w, enum jsl_isolation isolation)
{
	struct jsl_runner_opts opts = JSL_RUNNER_OPTS_INIT;

	*w = (struct world){.allowed = {w->a.destination, w->down.destination,
					"DB.test:443", "db.test:5432", "jsl:80",
					w->b.destination}};
	reserve(&w->a);
	reserve(&w->b);
	reserve(&w->down);
	opts.isolation = isolation;
	opts.network = w->allowed;
	opts.n_network = JSL_COUNT(w->allowed);
	if (!fixture_init_opts(&w->f, &opts))
		return false;
	serve(&w->a, w->f.base, 'a');
	serve(&w->b, w->f.base, 'b');
	w->f.network = w->allowed;
	w->f.n_network = JSL_COUNT(w->allowed) - 1;
	return true;
}

static void world_deinit(struct world *w)
{
	evconnlistener_free(w->a.listener);
	evconnlistener_free(w->b.listener);
	fixture_deinit(&w->f);
}

#define ASK                                                                         \
	"String greeting; try (var s = new java.net.Socket(\"localhost\", port)) {" \
	"  greeting = \"\" + (char)s.getInputStream().read();"                      \
	"} catch (java.net.ConnectException e) { greeting = \"refused\";"           \
	"} catch (java.net.SocketException e) { greeting = \"reset\"; }"

/** A program asks the servers a and b, and the one that is down. */
static void expect_greetings(struct world *w, const char *greetings)
{
	char ports[32];

	snprintf(ports, sizeof(ports), "%d %d %d", w->a.port, w->b.port, w->down.port);
	w->f.input = ports;
	expect_output(&w->f,
		      NET_MAIN("for (var in = new Scanner(System.in); in.hasNext();) {"
			       "int port = in.nextInt();" ASK "print(greeting); }"),
		      greetings);
	w->f.input = NULL;
}

START_TEST(w12_a_job_reaches_only_its_own_destinations)
{
	struct world w;

	if (!world_init(&w, JSL_ISOLATION_SANDBOX))
		return;
	expect_greetings(&w, "a refused reset ");
	ck_assert_str_eq(w.f.denied, "");
	ck_assert_ptr_nonnull(strstr(w.f.isolation, "-with-sockets network-relay "));
	ck_assert_ptr_eq(strstr(w.f.error_output, "jsl: "), w.f.error_output);
	ck_assert_ptr_nonnull(strstr(w.f.error_output, w.down.destination));

	w.f.network = &w.allowed[JSL_COUNT(w.allowed) - 1];
	w.f.n_network = 1;
	expect_greetings(&w, "refused b refused ");
	ck_assert_str_eq(w.f.error_output, "");
	world_deinit(&w);
}
END_TEST

/* A port that the program cannot bind has a listener. */
#define LOOK                                                                             \
	"for (String name : List.of(\"db.TEST\", \"jsl\", \"other.test\"))"              \
	"  try { print(InetAddress.getByName(name).getHostAddress());"                   \
	"  } catch (UnknownHostException e) { print(\"unknown\"); }"                     \
	"for (int port : new int[] {443, 5432, 80})"                                     \
	"  try { new ServerSocket(port, 1, InetAddress.getByName(\"db.test\")).close();" \
	"  } catch (BindException e) { print(port); }"

/* The JDK keeps one socket for closing others. */
#define OWN_SOCKETS                                                                   \
	"for (File fd : new File(\"/proc/self/fd\").listFiles())"                     \
	"  try { String to = Files.readSymbolicLink(fd.toPath()).toString();"         \
	"    if (to.startsWith(\"socket:\") && !Files.readString(Path.of("            \
	"        \"/proc/self/net/unix\")).contains(to.replaceAll(\"\\\\D\", \"\")))" \
	"      print(to);"                                                            \
	"  } catch (NoSuchFileException e) { }"

START_TEST(each_host_has_an_address_and_java_holds_no_listener)
{
	struct world w;

	if (!world_init(&w, JSL_ISOLATION_SANDBOX))
		return;
	expect_output(&w.f, NET_MAIN(OWN_SOCKETS LOOK),
		      "127.0.1.3 127.0.1.5 unknown 443 5432 ");
	ck_assert_str_eq(w.f.denied, "");
	world_deinit(&w);
}
END_TEST

START_TEST(the_jdk_has_its_trust_store)
{
	struct world w;

	if (!world_init(&w, JSL_ISOLATION_SANDBOX))
		return;
	expect_output(
		&w.f,
		NET_MAIN(
			"var f = javax.net.ssl.TrustManagerFactory.getInstance(\"PKIX\");"
			"f.init((java.security.KeyStore)null);"
			"var m = (javax.net.ssl.X509TrustManager)f.getTrustManagers()[0];"
			"print(m.getAcceptedIssuers().length > 0);"),
		"true ");
	world_deinit(&w);
}
END_TEST

static void no_result(void *arg, const struct jsl_result *result)
{
	(void)arg;
	ck_abort_msg("%s", result->message);
}

static void refuses_what_is_not_allowed(enum jsl_isolation isolation)
{
	static const char *const unlisted[] = {"db.test:443", "db.test:22"};
	static const char *const malformed[] = {"db.test\n127.0.0.1 evil:80"};
	struct jsl_bytes source = {"", 0};
	struct jsl_spec spec = {&source, 1, .network = malformed, .n_network = 1};
	struct jsl_runner_job *job;
	struct instance t = {0};
	struct world w;

	if (!world_init(&w, isolation))
		return;
	w.f.network = unlisted;
	w.f.n_network = JSL_COUNT(unlisted);
	run(&w.f, NET_MAIN(""));
	ck_assert_int_eq(w.f.status, JSL_STATUS_SECURITY);
	ck_assert_ptr_nonnull(strstr(w.f.message, "network = {\"db.test:22\"}"));
	instance_begin(&t, &w.f, HANDLER(""));
	expect_end(&t, JSL_STATUS_SECURITY, w.f.message);
	jsl_instance_free(t.i);
	ck_assert_int_eq(jsl_runner_run(w.f.runner, &spec, no_result, NULL, &job),
			 -EINVAL);
	world_deinit(&w);
}

START_TEST(w12_the_runner_checks_its_own_list)
{
	refuses_what_is_not_allowed(JSL_ISOLATION_SANDBOX);
	refuses_what_is_not_allowed(JSL_ISOLATION_NONE);
}
END_TEST

START_TEST(without_a_sandbox_a_job_has_the_network_of_the_host)
{
	struct world w;

	if (!world_init(&w, JSL_ISOLATION_NONE))
		return;
	expect_greetings(&w, "a b refused ");
	ck_assert_ptr_null(strstr(w.f.isolation, "network"));
	world_deinit(&w);
}
END_TEST

/* It prints "awake" when no call has come for longer than a freeze takes to begin. */
static const char caller[] =
	HANDLER("int port = Integer.parseInt(path.substring(1));" ASK "answer = greeting;"
		"if (answer.equals(\"reset\")) new Timer().schedule(new TimerTask() {"
		"  public void run() { System.out.println(\"awake\"); } }, 2000);");

static void expect_call(struct instance *t, const struct server *s, const char *greeting)
{
	char target[16];

	snprintf(target, sizeof(target), "/%d", s->port);
	expect_body(t, target, greeting);
}

START_TEST(w7_an_instance_with_destinations_is_not_frozen)
{
	struct instance t = {0};
	struct world w;

	if (!world_init(&w, JSL_ISOLATION_SANDBOX))
		return;
	instance_start(&t, &w.f, caller);
	expect_call(&t, &w.a, "a");
	expect_call(&t, &w.b, "refused");
	expect_call(&t, &w.down, "reset");
	ck_assert_uint_eq(t.n_notes, 1);
	ck_assert_ptr_nonnull(strstr(t.log, w.down.destination));
	while (strstr(t.log, "awake") == NULL)
		turn(&w.f);
	expect_call(&t, &w.a, "a");
	jsl_instance_free(t.i);
	world_deinit(&w);
}
END_TEST

/** The runner does not warm, so it has no descriptor while it has no job. */
static void wait_for_descriptors(struct fixture *f, int n)
{
	while (count_descriptors() > n)
		turn(f);
}

START_TEST(the_listeners_end_with_their_jvm)
{
	struct instance t = {0};
	struct world w;
	int before;

	if (!world_init(&w, JSL_ISOLATION_SANDBOX))
		return;
	before = count_descriptors();
	run(&w.f, "does not compile"); /* its run JVM starts, and gets no job */
	ck_assert_int_eq(w.f.status, JSL_STATUS_COMPILE_ERROR);
	instance_start(&t, &w.f, caller);
	expect_call(&t, &w.a, "a");
	jsl_instance_free(t.i);
	wait_for_descriptors(&w.f, before);
	world_deinit(&w);
}
END_TEST

/* The first call floods a port. The second waits until that fails, and asks a port. */
/* clang-format off */
static const char flooder[] = HANDLER_WITH(
	"Thread flood;",
	"int port = Integer.parseInt(x.getRequestURI().getQuery());"
	"if (flood == null) {"
	"  var out = new java.net.Socket(\"localhost\", port).getOutputStream();"
	"  flood = new Thread(() -> {"
	"    try { for (;;) out.write(new byte[65536]); } catch (IOException e) {} });"
	"  flood.start();"
	"} else { flood.join();" ASK "answer = greeting; }");
/* clang-format on */

START_TEST(w23_a_sleep_resets_even_a_stalled_connection)
{
	struct instance t = {.opts.hibernate = 1};
	struct jsl_runner_stats stats;
	char target[32];
	struct world w;

	if (!world_init(&w, JSL_ISOLATION_SANDBOX))
		return;
	ck_assert_int_eq(listen(w.down.fd, 1), 0); /* and it never reads */
	instance_start(&t, &w.f, flooder);
	snprintf(target, sizeof(target), "/?%d", w.down.port);
	expect_body(&t, target, "fine");
	fall_asleep(&t, 0);
	jsl_runner_stats(w.f.runner, &stats);
	ck_assert_uint_eq(stats.relay_connected, 1);
	ck_assert_uint_eq(stats.relay_open, 0);
	wake(&t);
	snprintf(target, sizeof(target), "/?%d", w.a.port);
	expect_body(&t, target, "a");
	jsl_instance_free(t.i);
	world_deinit(&w);
}
END_TEST

/* The first call connects. The second judges the connection as HikariCP would. */
/* clang-format off */
static const char holder[] = HANDLER_WITH(
	"java.net.Socket kept; long usedNs;",
	"Thread.sleep(0); if (kept == null) {"
	"  kept = new java.net.Socket(\"localhost\","
	"      Integer.parseInt(x.getRequestURI().getQuery()));"
	"  usedNs = System.nanoTime();"
	"} else answer = System.nanoTime() - usedNs > 500_000_000 ? \"stale\" : \"fresh\";");
/* clang-format on */

START_TEST(w23_a_reset_connection_is_old_enough_to_be_validated)
{
	struct instance t = {.opts.hibernate = 1};
	char target[32];
	struct world w;

	if (!world_init(&w, JSL_ISOLATION_SANDBOX))
		return;
	ck_assert_int_eq(listen(w.down.fd, 1), 0);
	instance_start(&t, &w.f, holder);
	snprintf(target, sizeof(target), "/?%d", w.down.port);
	expect_body(&t, target, "fine");
	fall_asleep(&t, 0);
	wake(&t);
	expect_body(&t, target, "stale");
	jsl_instance_free(t.i);
	world_deinit(&w);
}
END_TEST

SUITE_MAIN("runner network", w12_a_job_reaches_only_its_own_destinations,
	   each_host_has_an_address_and_java_holds_no_listener,
	   the_jdk_has_its_trust_store, w12_the_runner_checks_its_own_list,
	   without_a_sandbox_a_job_has_the_network_of_the_host,
	   w7_an_instance_with_destinations_is_not_frozen,
	   the_listeners_end_with_their_jvm, w23_a_sleep_resets_even_a_stalled_connection,
	   w23_a_reset_connection_is_old_enough_to_be_validated)
